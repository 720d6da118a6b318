package login

import (
	"cmp"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
)

// ContextCmd holds the commands for contexts.
type ContextCmd struct {
	Ls  ContextLsCmd  `cmd:"" default:"withargs" help:"List the contexts."`
	Use ContextUseCmd `cmd:"" help:"Select the context that commands use without --server."`
}

// ContextLsCmd lists the contexts.
type ContextLsCmd struct {
	output.Flags
}

// contextRow is a context without its token.
type contextRow struct {
	Name      string `json:"name"`
	Current   bool   `json:"current"`
	URL       string `json:"url"`
	User      string `json:"user"`
	Namespace string `json:"namespace"`
	ExpiresMs int64  `json:"expiresMs"`
}

// Run implements the command.
func (c *ContextLsCmd) Run(env *command.Env) error {
	all, err := client.ReadContexts(env)
	if err != nil {
		return err
	}
	rows := make([]contextRow, 0, len(all.Servers))
	for _, name := range all.Names() {
		s := all.Servers[name]
		rows = append(rows, contextRow{name, name == all.Current, s.URL, s.User, s.Namespace, s.ExpiresMs})
	}
	return c.Print(env.Stdout, rows, func() error {
		if len(rows) == 0 {
			_, err := fmt.Fprintln(env.Stdout, "No contexts. Log in with `nacre login URL`.")
			return err
		}
		t := output.NewColumns(env.Stdout, "", "NAME", "SERVER", "USER", "NAMESPACE", "LOGIN")
		now := clock.Millis(clock.System{})
		for _, r := range rows {
			mark, state := " ", "not required"
			if r.Current {
				mark = "*"
			}
			if r.User != "" {
				state = "until " + time.UnixMilli(r.ExpiresMs).Format("2006-01-02 15:04")
				if r.ExpiresMs <= now {
					state = "expired"
				}
			}
			t.Row(mark, r.Name, r.URL, output.OrDash(r.User), cmp.Or(r.Namespace, resource.DefaultNamespace), state)
		}
		return t.Flush()
	})
}

// ContextUseCmd selects the current context.
type ContextUseCmd struct {
	Name      string `arg:"" complete:"context" help:"Name of the context."`
	Namespace string `short:"n" placeholder:"ID" help:"New default namespace of the context."`
}

// Run implements the command.
func (c *ContextUseCmd) Run(env *command.Env) error {
	err := client.UpdateContexts(env, func(all *client.Contexts) error {
		s, ok := all.Servers[c.Name]
		if !ok {
			return all.NotFoundError(c.Name)
		}
		s.Namespace = cmp.Or(c.Namespace, s.Namespace)
		all.Servers[c.Name], all.Current = s, c.Name
		return nil
	})
	if err != nil {
		return err
	}
	if c.Namespace != "" {
		c.checkNamespace(env)
	}
	_, err = fmt.Fprintf(env.Stdout, "Context %s is now the current one.\n", c.Name)
	return err
}

// checkNamespace warns if the server doesn't know the new default namespace. Contexts also work without a
// connection, so it is no error.
func (c *ContextUseCmd) checkNamespace(env *command.Env) {
	server, err := (&client.ServerFlags{Server: c.Name, User: client.DefaultUser}).ProvideClient(env)
	if err == nil {
		_, err = server.ExistingNamespace(env.Context(), c.Namespace)
	}
	if client.StatusCode(err) != 0 {
		fmt.Fprintf(env.Stderr, "nacre: warning: %v\n", err)
	}
}
