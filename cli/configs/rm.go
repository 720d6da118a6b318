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

// RmCmd deletes configurations.
type RmCmd struct {
	Names   []string `arg:"" name:"name" complete:"config" help:"Configurations: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID."`
	Canary  string   `placeholder:"NAME" help:"Delete only this canary release."`
	Force   bool     `short:"f" help:"Ignore missing configurations, and delete without confirmation."`
	Yes     bool     `short:"y" help:"Delete without confirmation."`
	Request bool     `help:"Request an approval instead of deleting; another user must approve it."`
	changeFlags
	output.Flags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*RmCmd) Help() string {
	return `Deletes configurations with their canary releases. nacre rollback restores them.

Exit codes: 0 deleted, 3 a configuration does not exist (the others are deleted), 1 failed, 2 invalid usage.`
}

// Run implements the command.
func (c *RmCmd) Run(env *command.Env, server *client.Client) error {
	var err error
	keys := make([]resource.ConfigKey, len(c.Names))
	for i, name := range c.Names {
		if keys[i], err = c.Key(env.Context(), server, name); err != nil {
			return err
		}
	}
	if c.Request {
		return c.request(env, server, keys)
	}
	what := keys[0].String()
	if len(keys) > 1 {
		what = fmt.Sprintf("%d configurations", len(keys))
	}
	if !c.Yes && !c.Force && env.IsInteractive() {
		c.warnInAdvance(env, server, keys)
		if !env.Confirm(fmt.Sprintf("Delete %s?", what)) {
			return errors.New("nothing was deleted")
		}
	}
	all, missing := []*changeResult{}, []error{}
	var late, failed error
	for i, k := range keys {
		query := c.query(k, env)
		if c.Canary != "" {
			query.Set("gray", c.Canary)
		}
		var resp apitypes.RemoveAnswer
		if err := server.Call(env.Context(), http.MethodDelete, "/config", query, nil, &resp); err != nil {
			failed = fmt.Errorf("delete %s: %w", k, err)
			if rest := c.Names[i+1:]; len(rest) > 0 {
				failed = fmt.Errorf("%w\nNot deleted: %s", failed, strings.Join(rest, ", "))
			}
			break
		}
		if !resp.Existed {
			server.WarnIfUnknown(k.Namespace, k.String()+" was not deleted")
			missing = append(missing, fmt.Errorf("configuration %s not found", k))
			continue
		}
		done := &changeResult{
			Result: resultDeleted, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, Revision: resp.Revision,
			Changes: []string{}, SyncAnswer: resp.SyncAnswer, Disturbs: resp.Disturbs,
		}
		all, late = append(all, done), cmp.Or(late, done.syncError())
		if c.IsText() {
			if err := done.writeText(env.Stdout); err != nil {
				return err
			}
		}
	}
	if failed == nil || len(all) > 0 {
		failed = errors.Join(failed, c.PrintData(env.Stdout, all))
	}
	if failed != nil {
		return errors.Join(append(missing, failed)...)
	}
	if len(missing) > 0 && !c.Force {
		return command.Exit(command.ExitNotFound, errors.Join(missing...))
	}
	return late
}

// request opens one request for all deletions, or finds an open one with the same changes.
func (c *RmCmd) request(env *command.Env, server *client.Client, keys []resource.ConfigKey) error {
	if c.Wait != 0 || c.Canary != "" {
		return command.Usage("--wait and --canary cannot be combined with --request")
	}
	namespace := keys[0].Namespace
	var changes []apitypes.ChangeBody
	all := []*changeResult{}
	for _, k := range keys {
		if k.Namespace != namespace {
			return command.Usage("a request belongs to one namespace, but the names are in %s and %s", namespace, k.Namespace)
		}
		err := client.AsNotFound(server.ReadLatest(env.Context(), "/config", client.KeyQuery(k), &struct{}{}))
		if c.Force && client.HasKind(err, fault.NotFound) {
			continue
		}
		if err != nil {
			return fmt.Errorf("%w\nNo request was opened.", err)
		}
		changes = append(changes, apitypes.ChangeBody{Group: k.Group, DataID: k.DataID, Delete: true})
		all = append(all, &changeResult{Result: resultRequested, Namespace: namespace, Group: k.Group, DataID: k.DataID, Changes: []string{}})
	}
	if len(changes) == 0 {
		return c.PrintData(env.Stdout, all)
	}
	id, err := c.openRequest(env, server, namespace, changes...)
	if err != nil {
		return err
	}
	for _, done := range all {
		done.Request = id
		if err := done.writeText(env.Progress(c.Flags).Stdout); err != nil {
			return err
		}
	}
	return c.PrintData(env.Stdout, all)
}

// warnInAdvance prints warnings about what deleting the configurations would affect, such as a running rollout. It ignores
// errors, because the deletion itself reports them.
func (c *RmCmd) warnInAdvance(env *command.Env, server *client.Client, keys []resource.ConfigKey) {
	if c.Canary != "" {
		return
	}
	for _, k := range keys {
		deletion := []apitypes.ChangeBody{{Group: k.Group, DataID: k.DataID, Delete: true}}
		rows, err := planChanges(env, server, url.Values{"namespace": {k.Namespace}}, deletion, nil)
		if err != nil {
			return
		}
		for _, d := range rows[0].Disturbs {
			server.Warn(d.Text)
		}
	}
}
