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

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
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

// SendLogin sends the login request of an SDK and returns the response with any status. code may be empty.
func (c *Client) SendLogin(ctx context.Context, user, password, code string) (*http.Response, error) {
	return c.sendLogin(ctx, user, password, code, false)
}

func (c *Client) sendLogin(ctx context.Context, user, password, code string, opensSession bool) (*http.Response, error) {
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
	if opensSession {
		req.Header.Set(apitypes.HeaderLogin, apitypes.LoginSession)
	}
	return c.do(req)
}

// LogIn exchanges a password for an access token and its lifetime. It returns ErrNeedsCode if the user also needs a code.
func (c *Client) LogIn(ctx context.Context, user, password, code string) (token string, ttl time.Duration, err error) {
	resp, err := c.sendLogin(ctx, user, password, code, true)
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

// LogOut ends the login whose access token the client sends. A login that has ended already is no error.
func (c *Client) LogOut(ctx context.Context) error {
	err := c.CollectWarnings(new([]string)).Call(ctx, http.MethodDelete, "/login", nil, nil, new(apitypes.Logout))
	switch StatusCode(err) {
	case http.StatusUnauthorized:
		return nil
	case http.StatusForbidden:
		return errors.New("the server has no session for it, so only a new password ends it earlier")
	}
	return err
}

// apiTokenPrefix is the start of every API token.
const apiTokenPrefix = "nacre_"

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
