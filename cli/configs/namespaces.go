package configs

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// NamespacesCmd holds the commands for namespaces.
type NamespacesCmd struct {
	Ls     NamespacesLsCmd     `cmd:"" default:"withargs" help:"List namespaces."`
	Create NamespacesCreateCmd `cmd:"" help:"Create a namespace."`
	Rm     NamespacesRmCmd     `cmd:"" help:"Delete an empty namespace."`
}

// NamespacesLsCmd lists the namespaces.
type NamespacesLsCmd struct {
	output.Flags
	client.ServerFlags
}

// Run implements the command.
func (c *NamespacesLsCmd) Run(env *command.Env, server *client.Client) error {
	all, err := server.Namespaces(env.Context())
	if err != nil {
		return err
	}
	return c.Print(env.Stdout, all, func() error {
		t := output.NewColumns(env.Stdout, "ID", "NAME", "CONFIGURATIONS", "DESCRIPTION")
		for _, n := range all {
			t.Row(n.ID, n.Name, n.Configs, n.Desc)
		}
		return t.Flush()
	})
}

// NamespacesCreateCmd creates a namespace.
type NamespacesCreateCmd struct {
	ID   string `arg:"" help:"ID that applications use: letters, digits, _ and -. It can't be changed later."`
	Name string `placeholder:"NAME" empty:"allowed" help:"Name that the console shows (default: the ID)."`
	Desc string `placeholder:"TEXT" empty:"allowed" help:"Description."`
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*NamespacesCreateCmd) Help() string {
	return `Exit codes: 0 created, 5 the namespace already exists, 1 failed, 2 invalid usage.`
}

// Run implements the command.
func (c *NamespacesCreateCmd) Run(env *command.Env, server *client.Client) error {
	in := apitypes.CreateNamespaceBody{ID: c.ID, Name: cmp.Or(c.Name, c.ID), Desc: c.Desc}
	var created apitypes.NamespaceBody
	err := server.Call(env.Context(), http.MethodPost, "/namespaces", url.Values{"operator": {env.Getenv("USER")}}, in, &created)
	if client.HasKind(err, fault.Invalid) {
		return command.Usage("%w", err)
	}
	// The server's message about an existing namespace copies the wording of Nacos, so print a clearer message.
	if client.HasKind(err, fault.Conflict) {
		return command.Exit(command.ExitConflict, fmt.Errorf("namespace %s already exists", c.ID))
	}
	if err != nil {
		return err
	}
	if created.Warning != "" {
		server.Warn(created.Warning)
	}
	_, err = fmt.Fprintf(env.Stdout, "Created namespace %s.\n", c.ID)
	return err
}

// NamespacesRmCmd deletes a namespace.
type NamespacesRmCmd struct {
	Namespace string `arg:"" complete:"namespace" help:"Namespace ID or name."`
	Yes       bool   `short:"y" help:"Delete without confirmation."`
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*NamespacesRmCmd) Help() string {
	return `The permissions for the namespace's ID, and its open requests, schedules, exemptions, public MCP list, stage links and overrides
end with it. Its protections stay, and apply to a new namespace with the same ID. The command lists all of these.

Exit codes: 0 deleted, 3 not found, 5 the namespace is in use or has changed, 1 failed or not confirmed, 2 invalid usage.`
}

// Run implements the command.
func (c *NamespacesRmCmd) Run(env *command.Env, server *client.Client) error {
	id, err := server.ExistingNamespace(env.Context(), c.Namespace)
	if client.HasKind(err, fault.NotFound) { // a similar name is no good suggestion for a deletion
		return command.Exit(command.ExitNotFound, fmt.Errorf("namespace %s not found; one that an application created by publishing disappears with its last configuration", c.Namespace))
	}
	if err != nil {
		return err
	}
	if id == resource.DefaultNamespace {
		return command.Usage("the default namespace cannot be deleted")
	}
	if err := requireEmpty(env, server, id); err != nil {
		return err
	}
	var shown apitypes.NamespaceDeletion
	if !c.Yes && env.IsInteractive() {
		if shown, err = confirmDeletion(env, server, id); err != nil {
			return err
		}
	}
	done, err := deleteIfEmpty(env, server, id, shown.Preview)
	if err != nil {
		return err
	}
	if !done.Existed {
		return command.Exit(command.ExitConflict, fmt.Errorf("namespace %s is listed only because it is in use, and disappears with its last service", id))
	}
	_, err = fmt.Fprintf(env.Stdout, "Deleted namespace %s.\n%s", id, describeDeletion(&done, "Ended with it"))
	return err
}

// confirmDeletion shows what the deletion of a namespace does, and asks.
func confirmDeletion(env *command.Env, server *client.Client, id string) (shown apitypes.NamespaceDeletion, _ error) {
	err := server.Call(env.Context(), http.MethodDelete, "/namespaces/"+url.PathEscape(id), url.Values{"dryRun": {"true"}}, nil, &shown)
	if err != nil {
		return shown, client.AsConflict(err)
	}
	fmt.Fprint(env.Stderr, describeDeletion(&shown, "Ends with it"))
	if !env.Confirm(fmt.Sprintf("Delete namespace %s?", id)) {
		return shown, errors.New("nothing was deleted")
	}
	return shown, nil
}

// describeDeletion lists what ends under the heading `ends`, what stays, and the users.
func describeDeletion(d *apitypes.NamespaceDeletion, ends string) string {
	var b strings.Builder
	list := func(heading string, references []apitypes.NamespaceReference) {
		if len(references) > 0 {
			fmt.Fprintf(&b, "%s:\n", heading)
		}
		for _, ref := range references {
			fmt.Fprintf(&b, "  %s\n", output.Printable(ref.Text))
		}
	}
	list(ends, d.Ends)
	if len(d.LosingUsers) > 0 {
		fmt.Fprintf(&b, "Users who lose permissions: %s\n", output.Printable(strings.Join(d.LosingUsers, ", ")))
	}
	list("Kept for a new namespace with this ID", d.Stays)
	if len(d.Users) > 0 {
		fmt.Fprintf(&b, "Users who keep access to this ID: %s\n", output.Printable(strings.Join(d.Users, ", ")))
	}
	return b.String()
}

// requireEmpty returns an error with advice if a namespace has configurations.
func requireEmpty(env *command.Env, server *client.Client, id string) error {
	count, err := server.CountConfigs(env.Context(), id)
	if err != nil || count == 0 {
		return err
	}
	const text = "namespace %s still has %s\nList its configurations with `%s`, and delete them with `%s`."
	list, remove := server.Command("ls", "-q", "-n", id), server.Command("rm", "-n", id, "NAME")
	return command.Exit(command.ExitConflict, fmt.Errorf(text, id, output.Plural(count, "configuration", "configurations"), list, remove))
}

// deleteIfEmpty deletes a namespace unless it has got a configuration since the question, or `preview` is outdated.
func deleteIfEmpty(env *command.Env, server *client.Client, id, preview string) (answer apitypes.NamespaceDeletion, err error) {
	path, query := "/namespaces/"+url.PathEscape(id), url.Values{"operator": {env.Getenv("USER")}, "ifEmpty": {"true"}}
	if preview != "" {
		query.Set("preview", preview)
	}
	err = server.Call(env.Context(), http.MethodDelete, path, query, nil, &answer)
	return answer, client.AsConflict(err)
}
