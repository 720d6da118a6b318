// Package login has the commands login, logout, context and token.
package login

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
)

// Cmd logs in to a server and saves it as a context.
type Cmd struct {
	Server    string `arg:"" optional:"" complete:"context" help:"Server address, several separated by commas, or the name of a context to log in to again (default: the current context)."`
	Name      string `placeholder:"NAME" help:"Name of the context (default: host and port)."`
	User      string `short:"u" placeholder:"NAME" help:"User name; asked for in a terminal."`
	Namespace string `short:"n" placeholder:"ID" help:"Default namespace of the context."`
	CACert    string `name:"ca-cert" placeholder:"FILE" help:"PEM file with additional CA certificates to trust; implies HTTPS. Must stay in place."`
	Token     bool   `help:"Log in with an API token, which is read from NACRE_TOKEN or asked for, instead of a password."`

	KeepCurrent bool `help:"Don't make this context the current one."`
}

// Help implements kong.HelpProvider.
func (*Cmd) Help() string {
	return `Asks for the password, or reads it from NACRE_PASSWORD or the first line of standard input. Only the access token that the server returns is stored, in ~/.config/nacre/contexts.yml, which only you can read.

A server that requires no login from applications still needs one for administration and approvals. There, an empty password saves the server without a login, and a script reads standard input only with --user or --token.

All commands then use this server, unless you add --keep-current. Use another one with --server NAME, NACRE_SERVER or nacre context use NAME.`
}

// Run implements the command.
func (c *Cmd) Run(env *command.Env) error {
	all, err := client.ReadContexts(env)
	if err != nil {
		return err
	}
	name, saved, err := c.target(all)
	if err != nil {
		return err
	}
	flags := client.ServerFlags{CACert: saved.CACert}
	server, err := flags.Connect(env, "the server", saved.URL)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(all.Names(), func(other string) bool { return other != name }) {
		env.NameServer(server.Label(name))
	}
	saved.URL = strings.Join(server.Nodes, ",")
	if saved.LoginOptional, err = server.IsOpen(env.Context()); err != nil {
		return err
	}
	if saved.LoginOptional {
		err = c.logInIfWanted(env, server, &saved)
	} else {
		err = c.logIn(env, server, &saved)
	}
	if err != nil {
		return err
	}
	if c.Namespace != "" {
		server.Password, server.Token = "", saved.Token
		if saved.Namespace, err = server.FindNamespace(env.Context(), c.Namespace); err != nil {
			return err
		}
		if err := server.UnknownNamespace(saved.Namespace); err != nil {
			fmt.Fprintf(env.Stderr, "nacre: warning: %v\n", err)
		}
	}
	err = client.UpdateContexts(env, func(all *client.Contexts) error {
		all.Servers[name] = saved
		if !c.KeepCurrent {
			all.Current = name
		}
		return nil
	})
	if err != nil {
		return err
	}
	return c.report(env, name, &saved)
}

func (c *Cmd) logIn(env *command.Env, server *client.Client, saved *client.Context) error {
	if c.Token {
		return c.logInWithToken(env, server, saved)
	}
	return c.authenticate(env, server, saved)
}

// logInIfWanted logs in to a server that requires a login only for administration and approvals. Without credentials, it
// skips the login. A failed login is an error if a person typed the credentials at the prompt. Otherwise it is only a
// warning, because scripts rely on `nacre login` saving such a server as a context even with wrong credentials.
func (c *Cmd) logInIfWanted(env *command.Env, server *client.Client, saved *client.Context) error {
	secret := env.Getenv("NACRE_PASSWORD")
	if c.Token {
		secret = env.Getenv("NACRE_TOKEN")
	}
	asks := secret == "" && env.IsInteractive()
	if asks {
		fmt.Fprintln(env.Stderr, "This server requires a login only for administration and approvals. To continue without one, leave the answers empty.")
	}
	err := command.ErrNoPassword
	if asks || secret != "" || c.User != "" || c.Token {
		err = c.logIn(env, server, saved)
	}
	switch {
	case errors.Is(err, command.ErrNoPassword):
	case err == nil || asks:
		return err
	default:
		server.Warn(err.Error())
	}
	saved.User, saved.Token, saved.ExpiresMs = "", "", 0
	return nil
}

// target returns the name and the settings of the context to log in to.
func (c *Cmd) target(all *client.Contexts) (name string, saved client.Context, err error) {
	server := c.Server
	known, isName := all.Servers[cmp.Or(server, all.Current)]
	switch {
	case isName:
		name, saved = cmp.Or(server, all.Current), known
	case server == "":
		server = client.DefaultServer
	case !strings.Contains(server, "://"):
		if strings.Trim(server, "0123456789.:[]") != "" && !strings.ContainsAny(server, ".:") && server != "localhost" {
			return "", saved, command.Usage("%q is not a server address such as %s%s", server, client.DefaultServer, all.NamesHint())
		}
		server = client.CompleteAddresses(server) // as in server-addr of Nacos' clients
	}
	if !isName {
		if name = all.FindURL(server); name != "" {
			saved = all.Servers[name]
		}
		saved.URL = strings.TrimRight(server, "/")
		first, _, _ := strings.Cut(server, ",")
		u, err := url.Parse(strings.TrimSpace(first))
		if strings.Contains(server, "@") { // the context would contain the password
			return "", saved, command.Usage("the server address must not contain a user or password: set --user, and type the password or set NACRE_PASSWORD")
		}
		if name == "" && err == nil {
			name = u.Host
		}
	}
	if c.Name != "" {
		name = c.Name
	}
	if strings.Contains(name, "://") {
		return "", saved, command.Usage("--name is %q, must not be an address", name)
	}
	if c.KeepCurrent && name == all.Current && all.FindURL(saved.URL) != name {
		return "", saved, command.Usage("the current context %s has another address; choose a name for this server with --name", name)
	}
	if c.CACert != "" {
		if saved.CACert, err = filepath.Abs(c.CACert); err != nil {
			return "", saved, err
		}
	}
	return name, saved, nil
}

// tokenLife is the lifetime of an access token. A server accepts it for tokenGrace longer.
const tokenLife, tokenGrace = 5 * time.Hour, 10 * time.Minute

// authenticate asks for the user and the password, and exchanges them for an access token.
func (c *Cmd) authenticate(env *command.Env, server *client.Client, saved *client.Context) error {
	if u, err := url.Parse(server.URL); err == nil && u.Scheme == "http" && !client.IsLoopback(server.URL) {
		fmt.Fprintf(env.Stderr, "nacre: warning: the connection to %s is not encrypted; others on the network can read the password\n", server.URL)
	}
	user, password := cmp.Or(c.User, saved.User, client.DefaultUser), env.Getenv("NACRE_PASSWORD")
	if password == "" {
		if c.User == "" && output.IsTerminal(env.Stdin) {
			line, err := env.Prompt(fmt.Sprintf("User [%s]: ", user))
			if err != nil {
				return err
			}
			user = cmp.Or(line, user)
		}
		var err error
		if password, err = env.ReadPassword(fmt.Sprintf("Password of %s", user), false); err != nil {
			return err
		}
	}
	token, ttl, err := server.LogIn(env.Context(), user, password, "")
	if errors.Is(err, client.ErrNeedsCode) {
		var code string
		if code, err = secondFactor(env, user); err == nil {
			token, ttl, err = server.LogIn(env.Context(), user, password, code)
		}
	} else if err != nil && env.Getenv("NACRE_PASSWORD") != "" {
		// Asking instead wouldn't help, because later commands would send the variable's password, too.
		err = fmt.Errorf("%w\nThe password came from NACRE_PASSWORD, which also overrides stored logins. To type another one, unset the variable.", err)
	}
	if err != nil {
		return err
	}
	// A server on which logins are optional reports a shorter token lifetime than the real one, so that SDKs log in again soon.
	if saved.LoginOptional {
		ttl = tokenLife
	}
	saved.User, saved.Token, saved.ExpiresMs = user, token, clock.Millis(clock.System{})+ttl.Milliseconds()
	return nil
}

func (c *Cmd) report(env *command.Env, name string, saved *client.Context) error {
	text := fmt.Sprintf("Logged in to %s as %s%s.\n", saved.URL, saved.User, loginEnd(saved))
	if saved.Token == "" {
		text = "No login was stored. For administration and approvals, log in with --user and a password, or set NACRE_PASSWORD.\n"
	}
	// If the login is optional, its result goes to standard error, so that scripts get the same standard output with and
	// without a login.
	if saved.LoginOptional {
		fmt.Fprint(env.Stderr, text)
		text = fmt.Sprintf("Connected to %s, which requires no login.\n", saved.URL)
	}
	state := "is now the current one"
	if c.KeepCurrent {
		state = "is saved. The default server is unchanged"
	}
	_, err := fmt.Fprintf(env.Stdout, "%sContext %s %s.\n", text, name, state)
	return err
}

// logInWithToken stores an API token in a context after checking it with the server.
func (c *Cmd) logInWithToken(env *command.Env, server *client.Client, saved *client.Context) error {
	server.Token = env.Getenv("NACRE_TOKEN")
	if server.Token == "" {
		var err error
		if server.Token, err = env.ReadPassword("API token", false); err != nil {
			return err
		}
	}
	all, err := listTokens(env, server, "")
	if err != nil {
		return err
	}
	i := slices.IndexFunc(all, func(t apiToken) bool { return t.Current })
	if i < 0 {
		return command.Usage("this is not an API token; create one with `%s`, or in the console under your account", server.Command("token", "create", "NAME"))
	}
	if c.User != "" && c.User != all[i].Owner {
		return command.Usage("the API token belongs to %s, not to %s; omit --user, or use a token of that user", all[i].Owner, c.User)
	}
	saved.User, saved.Token, saved.ExpiresMs = all[i].Owner, server.Token, all[i].ExpiresMs
	return nil
}

// secondFactor returns the code of the user's authenticator app after the server has asked for it.
func secondFactor(env *command.Env, user string) (string, error) {
	if !output.IsTerminal(env.Stdin) {
		return "", fmt.Errorf("%s logs in with a second factor: scripts need an API token in NACRE_TOKEN, which you create in the console under your account", user)
	}
	return env.Prompt("Code of your authenticator app: ")
}

// loginEnd describes how long a login is valid.
func loginEnd(saved *client.Context) string {
	switch at := time.UnixMilli(saved.ExpiresMs); {
	case saved.ExpiresMs == 0:
		return ""
	case saved.ExpiresMs-clock.Millis(clock.System{}) > (24 * time.Hour).Milliseconds():
		return " until " + at.Format(time.DateOnly)
	default:
		return " until " + at.Format("15:04")
	}
}
