package login

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/clock"
)

// LogoutCmd ends a login and removes its context.
type LogoutCmd struct {
	Name string `arg:"" optional:"" complete:"context" help:"Name of the context (default: the current one)."`
	All  bool   `help:"Remove all contexts."`
}

// Help implements kong.HelpProvider.
func (*LogoutCmd) Help() string {
	return `Ends the login on the server, so that a copy of its token stops working, too. If the server can't end it, ` +
		`the context is still removed, and the command fails. A stored API token stays valid until you revoke it.`
}

// Run implements the command.
func (c *LogoutCmd) Run(env *command.Env) error {
	if c.All && c.Name != "" {
		return command.Usage("--all removes every context; omit it to remove only %s", c.Name)
	}
	removed := make(map[string]client.Context)
	err := client.UpdateContexts(env, func(all *client.Contexts) error {
		name := cmp.Or(c.Name, all.Current)
		saved, known := all.Servers[name]
		switch {
		case c.All:
			maps.Copy(removed, all.Servers)
			clear(all.Servers)
		case known:
			removed[name] = saved
			delete(all.Servers, name)
		case name == "":
			return errors.New("you are not logged in")
		default:
			return all.NotFoundError(name)
		}
		if _, ok := all.Servers[all.Current]; !ok {
			all.Current = ""
		}
		return nil
	})
	if err != nil {
		return err
	}
	names := slices.Sorted(maps.Keys(removed))
	_, err = fmt.Fprintf(env.Stdout, "Removed %s.\n", strings.Join(names, ", "))
	for _, name := range names {
		saved := removed[name]
		if failure := endLogin(env, &saved); failure != nil {
			// %v, because the advice for the cause would name a context that is gone.
			err = errors.Join(err, fmt.Errorf("the login of %s stays valid on the server%s: %v", name, loginEnd(&saved), failure))
		}
	}
	return err
}

// endLogin ends the login of a context on its server, unless the context has an API token or no valid login.
func endLogin(env *command.Env, saved *client.Context) error {
	hasExpired := saved.ExpiresMs != 0 && saved.ExpiresMs+tokenGrace.Milliseconds() <= clock.Millis(clock.System{})
	if hasExpired || !(&client.Client{Token: saved.Token}).HasExpiringLogin() {
		return nil
	}
	flags := client.ServerFlags{CACert: saved.CACert}
	server, err := flags.Connect(env, "the server", saved.URL)
	if err != nil {
		return err
	}
	server.Token = saved.Token
	return server.LogOut(env.Context())
}
