package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/fault"
)

// IsOpen reports whether the server requires no login.
func (c *Client) IsOpen(ctx context.Context) (bool, error) {
	var status struct{ Version string }
	err := c.Get(ctx, "/status", nil, &status)
	if code := StatusCode(err); code == http.StatusUnauthorized || code == http.StatusForbidden {
		return false, nil
	}
	return err == nil, err
}

// ErrNeedsCode means that the user also needs a code of an authenticator app.
var ErrNeedsCode = errors.New("enter a code of your authenticator app")

// SendLogin sends a login request and returns the response with any status. code may be empty.
func (c *Client) SendLogin(ctx context.Context, user, password, code string) (*http.Response, error) {
	form := url.Values{"username": {user}, "password": {password}}
	if code != "" {
		form.Set("code", code)
	}
	body := strings.NewReader(form.Encode())
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL+"/nacos/v3/auth/user/login", body)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return c.do(req)
}

// LogIn exchanges a password for an access token and its lifetime. It returns ErrNeedsCode if the user also needs a code.
func (c *Client) LogIn(ctx context.Context, user, password, code string) (token string, ttl time.Duration, err error) {
	resp, err := c.SendLogin(ctx, user, password, code)
	if err != nil {
		return "", 0, c.ConnectionError(ctx, err)
	}
	defer resp.Body.Close()
	var out struct {
		AccessToken string
		TokenTTL    int64 `json:"tokenTtl"` // seconds
		Message     string
	}
	err = json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&out)
	// A server that requires no login answers wrong credentials with this placeholder token instead of an error.
	isPlaceholder := out.AccessToken == "AUTH_DISABLED"
	switch {
	case resp.StatusCode == http.StatusOK && err == nil && out.AccessToken != "" && !isPlaceholder:
		return out.AccessToken, time.Duration(out.TokenTTL) * time.Second, nil
	case code == "" && resp.Header.Get("Nacre-Login") == "code":
		return "", 0, ErrNeedsCode
	case isPlaceholder || resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden:
		return "", 0, fmt.Errorf("login of %s failed: %s", user, cmp.Or(out.Message, "incorrect user name or password"))
	}
	return "", 0, fmt.Errorf("login of %s failed: %s returned status %d %s", user, c.URL, resp.StatusCode, output.Printable(out.Message))
}

// apiTokenPrefix is the start of every API token.
const apiTokenPrefix = "nacre_"

// OpenTicket requests a ticket for exporting and importing all data.
func (c *Client) OpenTicket(env *command.Env) error {
	setUp := env.Getenv("NACRE_SETUP_TOKEN")
	err := c.openTicket(env, setUp)
	isLinkUsed := setUp != "" && HasKind(err, fault.Conflict)
	if isLinkUsed && (c.Password != "" || c.Token != "") { // as in a restore that is repeated
		return c.openTicket(env, "")
	}
	isLoginRefused := CodeOf(err) == fault.CodeLogin
	if setUp == "" && c.Password != "" && isLoginRefused {
		return fmt.Errorf("%w\nIf the server has no administrator yet, set NACRE_SETUP_TOKEN to the secret at the end of the setup link in its log.", err)
	}
	return err
}

func (c *Client) isUnready(ctx context.Context) bool {
	status, _, _ := c.Probe(ctx, "/readyz") // the status is 0 after an error
	return status == http.StatusServiceUnavailable
}

func (c *Client) openTicket(env *command.Env, setUp string) error {
	in := map[string]string{"user": c.User, "password": c.Password}
	switch {
	case setUp != "":
		in = map[string]string{"setUp": setUp}
	case c.Password == "" && c.Token != "":
		in = map[string]string{"token": c.Token}
	case c.Password == "" && env.Getenv("NACRE_ADMIN_PASSWORD") != "" && c.isUnready(env.Context()):
		// In a pod that waits for a restore, nacre login is refused, and kubectl exec can't set a variable.
		in["password"] = env.Getenv("NACRE_ADMIN_PASSWORD")
	case c.Password == "":
		return command.Usage("this requires an administrator: run `%s`, set NACRE_TOKEN to an API token with the access admin, or set --user and the password in NACRE_PASSWORD. If no administrator exists yet, set NACRE_SETUP_TOKEN to the secret at the end of the setup link in the server log", c.LoginCommand())
	}
	var resp struct{ Ticket, Server string }
	err := c.Call(env.Context(), http.MethodPost, "/archive/tickets", nil, in, &resp)
	if in["token"] != "" && HasKind(err, fault.Invalid) { // earlier releases accept only an API token, as its owner's password
		if !strings.HasPrefix(c.Token, apiTokenPrefix) {
			return command.Usage("the version of this server requires a password here: set --user and the password in NACRE_PASSWORD")
		}
		err = c.Call(env.Context(), http.MethodPost, "/archive/tickets", nil, map[string]string{"user": cmp.Or(c.tokenOwner(env.Context()), c.User), "password": c.Token}, &resp)
	}
	if err != nil {
		return err
	}
	c.ticket, c.ServerID = resp.Ticket, resp.Server
	return nil
}

// tokenOwner returns the owner of the API token in use, or "" if the server doesn't name one.
func (c *Client) tokenOwner(ctx context.Context) string {
	all, _ := AllPages[struct {
		Owner   string
		Current bool
	}](ctx, c, "/tokens", url.Values{}, "tokens") // the next request reports an invalid token
	for _, t := range all {
		if t.Current {
			return t.Owner
		}
	}
	return ""
}

// UsesEnvToken reports whether requests carry the token in NACRE_TOKEN, whose user is not known.
func (c *Client) UsesEnvToken() bool { return c.Password == "" && c.Token != "" && c.context == "" }

// HasExpiringLogin reports whether requests carry an access token, which can't be renewed without the password.
func (c *Client) HasExpiringLogin() bool {
	return c.Password == "" && c.Token != "" && !strings.HasPrefix(c.Token, apiTokenPrefix)
}

// CloseTicket deletes the ticket. If that fails, the ticket expires on its own.
func (c *Client) CloseTicket() {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	var resp struct{ Existed bool }
	_ = c.Call(ctx, http.MethodDelete, "/archive/tickets", nil, nil, &resp)
}
