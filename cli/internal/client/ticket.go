package client

// This file gets a ticket for backups, restores and other transfers of all data.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/installation"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/setuplink"
)

// errNoCredentials means that the command has nothing with which it could ask for a ticket.
var errNoCredentials = errors.New("no credentials")

// maxQuestions is how often AskForTicket asks before it gives up.
const maxQuestions = 3

// OpenTicket requests a ticket for exporting and importing all data. Its error names what is missing in the server's present state.
func (c *Client) OpenTicket(env *command.Env) error {
	return c.explainRefusal(env, c.tryCredentials(env))
}

// AskForTicket is like OpenTicket, but asks in a terminal for the setup link or the password if there is no valid one.
func (c *Client) AskForTicket(env *command.Env) error {
	err := c.tryCredentials(env)
	for asked := 0; asked < maxQuestions && env.IsInteractive() && lacksCredentials(err); asked++ {
		if !errors.Is(err, errNoCredentials) {
			fmt.Fprintf(env.Stderr, "nacre: %s\n", withoutAdvice(err))
		}
		ask := c.askForPassword
		if c.LacksAdministrator(env.Context()) {
			ask = c.askForLink
		}
		switch answered, askErr := ask(env); {
		case askErr != nil:
			return askErr
		case !answered:
			return c.explainRefusal(env, err)
		}
		err = c.tryCredentials(env)
	}
	return c.explainRefusal(env, err)
}

func (c *Client) askForLink(env *command.Env) (answered bool, _ error) {
	fmt.Fprintln(env.Stderr, "The server has no administrator yet. Its log has a setup link, which contains "+setuplink.Path+".")
	link, err := env.Prompt("Paste the latest setup link: ")
	if err != nil || link == "" {
		return false, env.Context().Err()
	}
	c.typedLink = link
	return true, nil
}

func (c *Client) askForPassword(env *command.Env) (answered bool, _ error) {
	if c.isUnready(env.Context()) {
		fmt.Fprintln(env.Stderr, whichPassword)
	}
	user, err := env.Prompt("Administrator [" + output.Printable(c.User) + "]: ")
	if err != nil {
		return false, env.Context().Err()
	}
	c.User = cmp.Or(user, c.User)
	password, err := env.ReadPassword("Password of "+output.Printable(c.User), false)
	if errors.Is(err, command.ErrNoPassword) {
		return false, nil
	}
	c.Password = password
	return err == nil, err
}

// tryCredentials tries the setup links, and then the login. A link works only while there are no users, and a login only afterwards.
func (c *Client) tryCredentials(env *command.Env) error {
	var refusal error
	given := cmp.Or(c.typedLink, env.Getenv("NACRE_SETUP_TOKEN"))
	for _, secret := range []string{setuplink.SecretOf(given), c.localSetupSecret(env)} {
		if secret == "" {
			continue
		}
		switch err := c.requestTicket(env.Context(), map[string]string{"setUp": secret}); {
		case HasKind(err, fault.Denied):
			refusal = err
		case !HasKind(err, fault.Conflict): // a conflict means that an administrator exists, as in a restore that is repeated
			return err
		}
	}
	if refusal != nil {
		return refusal
	}
	return c.tryLogin(env)
}

// localSetupSecret returns the secret of the setup link if the server runs on this machine and the user can read its data folder.
func (c *Client) localSetupSecret(env *command.Env) string {
	address, err := url.Parse(c.URL)
	if err != nil || len(c.Nodes) > 1 { // a request could fail over to another node
		return ""
	}
	if c.Transport.Proxy != nil {
		if proxy, err := c.Transport.Proxy(&http.Request{URL: address}); err != nil || proxy != nil {
			return ""
		}
	}
	for _, s := range LocalSettings(env) {
		if secret := setuplink.Find(s.DataDir, address.Host); secret != "" {
			return secret
		}
	}
	return ""
}

func (c *Client) tryLogin(env *command.Env) error {
	ctx, password := env.Context(), c.Password
	switch {
	case password != "":
	case c.Token != "":
		return c.requestTicket(ctx, map[string]string{"token": c.Token})
	case env.Getenv("NACRE_ADMIN_PASSWORD") != "" && c.isUnready(ctx):
		// In a pod that waits for a restore, nacre login is refused, and kubectl exec can't set a variable.
		password = env.Getenv("NACRE_ADMIN_PASSWORD")
	default:
		return c.withoutCredentials(ctx)
	}
	return c.requestTicket(ctx, map[string]string{"user": c.User, "password": password})
}

// withoutCredentials returns errNoCredentials, unless the server is out of reach: then asking for them wouldn't help.
// Scripts expect the exit code of a usage error for missing credentials, whatever the server's state is.
func (c *Client) withoutCredentials(ctx context.Context) error {
	if _, _, err := c.Probe(ctx, "/readyz"); err == nil {
		return errNoCredentials
	}
	unreachable := c.Call(ctx, http.MethodGet, "/status", nil, nil, new(struct{})) // its error names the address and the way onward
	if _, refused := errors.AsType[*apiError](unreachable); refused || unreachable == nil {
		return errNoCredentials // the server has just started
	}
	return command.Usage("%v\nIf the server has an administrator, this also needs a login or NACRE_PASSWORD.", unreachable)
}

func (c *Client) requestTicket(ctx context.Context, credentials map[string]string) error {
	var resp struct{ Ticket, Server string }
	c.ticket = ""
	if err := c.Call(ctx, http.MethodPost, "/archive/tickets", nil, credentials, &resp); err != nil {
		return err
	}
	c.ticket, c.ServerID = resp.Ticket, resp.Server
	return nil
}

// LacksAdministrator reports whether the server is known to have no users yet. Only such a server calls a setup link wrong
// instead of used.
func (c *Client) LacksAdministrator(ctx context.Context) bool {
	err := c.Anonymous().CallOnce(ctx, nil, http.MethodPost, "/archive/tickets", nil, map[string]string{"setUp": "none"}, new(struct{}))
	return HasKind(err, fault.Denied)
}

func (c *Client) isUnready(ctx context.Context) bool {
	status, _, _ := c.Probe(ctx, "/readyz") // the status is 0 after an error
	return status == http.StatusServiceUnavailable
}

// lacksCredentials reports whether other credentials could get a ticket.
func lacksCredentials(err error) bool {
	return errors.Is(err, errNoCredentials) || HasKind(err, fault.Denied)
}

// withoutAdvice returns the first line of an error. The following ones advise a login, whatever the server's state is.
func withoutAdvice(err error) string {
	text, _, _ := strings.Cut(err.Error(), "\n")
	return text
}

const (
	whichPassword = "An administrator exists: the one from the setup link or NACRE_ADMIN_PASSWORD or, after a restore, that of the backup."
	useLink       = "The server has no administrator yet, so set NACRE_SETUP_TOKEN to the latest setup link in its log."
	usePassword   = "Set --user and the password in NACRE_PASSWORD, or set NACRE_TOKEN to an API token with the access admin."
)

func adviseReset() string {
	if installation.HasService() {
		return "If you can't log in, stop the service and run `nacre user reset-password --config " + settings.ServiceFile + "`."
	}
	return "If you can't log in, stop the server and run `nacre user reset-password` with the server's settings."
}

// explainRefusal adds the way onward to an error of tryCredentials. Only a server that is ready and has users is sure to accept a login.
func (c *Client) explainRefusal(env *command.Env, err error) error {
	if !lacksCredentials(err) {
		return err
	}
	hasNone := errors.Is(err, errNoCredentials)
	var advice string
	switch {
	case c.LacksAdministrator(env.Context()):
		advice = useLink
	case c.isUnready(env.Context()):
		advice = whichPassword + "\n" + usePassword + "\n" + adviseReset()
	case hasNone && env.Getenv("HOME") == "/": // as in the image, where no login can be saved
		advice = usePassword + "\nIn a container, pass the variable with `exec -e`. In a terminal, the command asks for the password."
	case hasNone:
		return command.Usage("this requires an administrator: run `%s`, set NACRE_TOKEN to an API token with the access admin, "+
			"or set --user and the password in NACRE_PASSWORD", c.LoginCommand())
	default:
		return err
	}
	if hasNone {
		return command.Usage("this requires an administrator.\n%s", advice)
	}
	refusal, _ := errors.AsType[*apiError](err)
	advised := *refusal
	advised.Message = withoutAdvice(err) + "\n" + advice
	return &advised
}

// CloseTicket deletes the ticket. If that fails, the ticket expires on its own.
func (c *Client) CloseTicket() {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	var resp struct{ Existed bool }
	_ = c.Call(ctx, http.MethodDelete, "/archive/tickets", nil, nil, &resp)
}
