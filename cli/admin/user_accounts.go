package admin

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
)

// accountFlags are the flags of the commands that manage the users of a running server.
type accountFlags struct {
	output.Flags
	client.ServerFlags
}

func printUsers(env *command.Env, users ...apitypes.User) error {
	t := output.NewColumns(env.Stdout, "NAME", "LOGIN", "PERMISSIONS", "ROLES")
	for _, u := range users {
		var permissions []string
		for _, p := range u.Effective {
			permissions = append(permissions, strings.TrimSuffix(p.Resource, ":*:*")+"="+p.Action)
		}
		t.Row(u.Name, u.Login, output.OrDash(strings.Join(permissions, " ")), strings.Join(u.Roles, " "))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if slices.ContainsFunc(users, func(u apitypes.User) bool { return u.ReadsAll }) {
		fmt.Fprintln(env.Stderr, "Authentication is off, so users with a password can also read everything, including secrets.")
		fmt.Fprintln(env.Stderr, "Anyone who reaches the API can read and change all configurations and services, even without a login.")
	}
	return nil
}

// change sends a change, and prints the user as it is afterwards.
func (f *accountFlags) change(env *command.Env, server *client.Client, method string, query url.Values, body any) error {
	var u apitypes.User
	if err := server.Call(env.Context(), method, "/users", query, body, &u); err != nil {
		return client.AsNotFound(err)
	}
	return f.Print(env.Stdout, u, func() error { return printUsers(env, u) })
}

// resourceOf returns the resource for a namespace or a resource. The namespace can be given by its name.
func resourceOf(env *command.Env, server *client.Client, text string) (string, error) {
	namespace, rest, isResource := strings.Cut(text, ":")
	if !isResource {
		rest = "*:*"
	}
	if namespace == "" {
		return "", command.Usage("%q names no namespace; the default one is public", text)
	}
	if strings.Contains(namespace, "*") {
		return namespace + ":" + rest, nil
	}
	id, err := server.FindNamespace(env.Context(), namespace)
	return id + ":" + rest, err
}

// UserLsCmd lists users.
type UserLsCmd struct{ accountFlags }

// Run implements the command.
func (c *UserLsCmd) Run(env *command.Env, server *client.Client) error {
	var list apitypes.UserList
	if err := server.Get(env.Context(), "/users", nil, &list); err != nil {
		return err
	}
	return c.Print(env.Stdout, list.Users, func() error { return printUsers(env, list.Users...) })
}

// UserGrantCmd gives a user permissions and roles.
type UserGrantCmd struct {
	Name        string   `arg:"" help:"User name."`
	Permissions []string `arg:"" optional:"" help:"NAMESPACE=ACTIONS or RESOURCE=ACTIONS, such as dev=rw or 'prod:shop:config/*=r'."`
	Role        []string `placeholder:"ROLE" help:"Existing role to assign, such as ROLE_ADMIN."`
	accountFlags
}

const actionsHelp = `The actions are r (read), v (view with secrets hidden), w (write) and e (publish without approval).`

// Help implements kong.HelpProvider.
func (*UserGrantCmd) Help() string {
	return actionsHelp + ` They replace the user's actions on that namespace or resource.

Permissions add up: with '*=rw', granting prod=v takes nothing away. The output shows all actions that the user has on each resource.`
}

func (c *UserGrantCmd) grants(env *command.Env, server *client.Client) (apitypes.UserChange, error) {
	ch := apitypes.UserChange{AddRoles: c.Role}
	for _, text := range c.Permissions {
		target, action, _ := strings.Cut(text, "=")
		if action == "" {
			return ch, command.Usage("%q is not a permission such as dev=rw; assign a role with --role", text)
		}
		resource, err := resourceOf(env, server, target)
		if err != nil {
			return ch, err
		}
		ch.Permissions = append(ch.Permissions, apitypes.Permission{Resource: resource, Action: strings.ToLower(action)})
	}
	return ch, nil
}

// Run implements the command.
func (c *UserGrantCmd) Run(env *command.Env, server *client.Client) error {
	if len(c.Permissions)+len(c.Role) == 0 {
		return command.Usage("name a permission such as dev=rw, or a role with --role")
	}
	ch, err := c.grants(env, server)
	if err != nil {
		return err
	}
	return c.change(env, server, http.MethodPatch, url.Values{"name": {c.Name}}, ch)
}

// UserAddCmd creates a user.
type UserAddCmd UserGrantCmd

// Help implements kong.HelpProvider.
func (*UserAddCmd) Help() string {
	return `Asks for the new user's password, or reads it from standard input. ` + actionsHelp
}

// Run implements the command.
func (c *UserAddCmd) Run(env *command.Env, server *client.Client) error {
	ch, err := (*UserGrantCmd)(c).grants(env, server)
	if err != nil {
		return err
	}
	password, err := env.ReadPassword(fmt.Sprintf("Password for %s (at least 12 characters)", c.Name), true)
	if err != nil {
		return err
	}
	return c.change(env, server, http.MethodPost, nil, apitypes.NewUser{Name: c.Name, Password: password, UserChange: ch})
}

// UserRevokeCmd revokes permissions and roles of a user.
type UserRevokeCmd struct {
	Name      string   `arg:"" help:"User name."`
	Resources []string `arg:"" optional:"" help:"Namespaces or resources, as nacre user ls shows them, without the actions."`
	Role      []string `placeholder:"ROLE" help:"Role to revoke."`
	accountFlags
}

// Run implements the command.
func (c *UserRevokeCmd) Run(env *command.Env, server *client.Client) error {
	if len(c.Resources)+len(c.Role) == 0 {
		return command.Usage("name a namespace or a resource, or a role with --role")
	}
	if slices.ContainsFunc(c.Resources, func(text string) bool { return strings.Contains(text, "=") }) {
		return command.Usage("name the namespace or resource without actions; to keep some, grant these with `%s`", server.Command("user", "grant", c.Name, "RESOURCE=ACTIONS"))
	}
	ch := apitypes.UserChange{RemoveRoles: c.Role}
	for _, text := range c.Resources {
		resource, err := resourceOf(env, server, text)
		if err != nil {
			return err
		}
		ch.Permissions = append(ch.Permissions, apitypes.Permission{Resource: resource})
	}
	if err := c.change(env, server, http.MethodPatch, url.Values{"name": {c.Name}}, ch); err != nil {
		return err
	}
	fmt.Fprintf(env.Stderr, "Revoked %s.\n", output.Printable(strings.Join(slices.Concat(c.Resources, c.Role), ", ")))
	return nil
}

// UserRmCmd deletes a user.
type UserRmCmd struct {
	Name string `arg:"" help:"User name."`
	Yes  bool   `short:"y" help:"Don't ask for confirmation."`
	accountFlags
}

// Run implements the command.
func (c *UserRmCmd) Run(env *command.Env, server *client.Client) error {
	if !c.Yes && !env.Confirm(fmt.Sprintf("Delete the user %s, and disconnect its applications?", c.Name)) {
		return fmt.Errorf("the user %s was not deleted", c.Name)
	}
	var ended apitypes.DeletedUser
	if err := server.Call(env.Context(), http.MethodDelete, "/users", url.Values{"name": {c.Name}}, nil, &ended); err != nil {
		return client.AsNotFound(err)
	}
	return c.Print(env.Stdout, ended, func() error {
		fmt.Fprintf(env.Stdout, "Deleted user %s and ended %s.\n", output.Printable(c.Name), output.Plural(ended.Sessions, "session", "sessions"))
		for _, token := range ended.Tokens {
			fmt.Fprintf(env.Stdout, "Revoked API token %s.\n", output.Printable(token))
		}
		for _, token := range ended.KeptTokens {
			fmt.Fprintf(env.Stdout, "The API token %s, which the user created, stays valid. Replace it.\n", output.Printable(token))
		}
		return nil
	})
}
