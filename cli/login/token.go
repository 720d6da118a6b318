package login

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// TokenCmd holds the commands for API tokens.
type TokenCmd struct {
	Create TokenCreateCmd `cmd:"" help:"Create an API token and print it."`
	Ls     TokenLsCmd     `cmd:"" help:"List API tokens."`
	Revoke TokenRevokeCmd `cmd:"" help:"Revoke an API token on all nodes."`
}

// apiToken is an API token as the server returns it. Token is only set when it was just created.
type apiToken struct {
	ID         string   `json:"id"`
	Name       string   `json:"name"`
	Owner      string   `json:"owner"`
	Access     string   `json:"access"`
	Namespaces []string `json:"namespaces"`
	CreatedBy  string   `json:"createdBy"`
	CreatedMs  int64    `json:"createdMs"`
	ExpiresMs  int64    `json:"expiresMs"`
	UsedMs     int64    `json:"usedMs"`
	Current    bool     `json:"current,omitempty"`
	Token      string   `json:"token,omitempty"`
}

// scope describes the namespaces of a token.
func (t *apiToken) scope() string {
	switch {
	case t.Access == "admin" || slices.Contains(t.Namespaces, "*"):
		return "all"
	case len(t.Namespaces) == 0:
		return "none"
	}
	return strings.Join(t.Namespaces, ",")
}

// TokenCreateCmd creates an API token.
type TokenCreateCmd struct {
	Name      string   `arg:"" help:"Name of the token, which the audit log and the history show."`
	Namespace []string `short:"n" placeholder:"ID" help:"Namespace that the token can access; repeat it for several, or use '*' for all. Without it, the token can't access configurations or services."`
	Access    string   `enum:"read,write,admin" default:"read" help:"What the token permits: read, write, or admin for everything that its owner may do."`
	Days      int      `default:"90" empty:"allowed" help:"Days until the token expires, 0 for never."`
	Owner     string   `placeholder:"USER" help:"Owner of the token, whose permissions limit it (default: you). Only administrators can choose another user."`
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*TokenCreateCmd) Help() string {
	return `Prints only the token, so that scripts can store it. It can't be shown again.

Use it as NACRE_TOKEN for this command line, as "Authorization: Bearer" for HTTP, or as the password of its owner in SDKs.`
}

// namespaceCodes are the API's codes for a text that names no single namespace.
var namespaceCodes = []fault.Code{"namespaceAmbiguous", "namespaceAbsent", fault.CodeNamespaceHidden}

// Run implements the command.
func (c *TokenCreateCmd) Run(env *command.Env) error {
	if c.Days < 0 || c.Days > 36500 {
		return command.Usage("--days is %d, must be 0 to 36500", c.Days)
	}
	server, err := c.ProvideClient(env)
	if err != nil {
		return err
	}
	expires := int64(0)
	if c.Days > 0 {
		expires = clock.Millis(clock.System{}) + int64(c.Days)*(24*time.Hour).Milliseconds()
	}
	in := apitypes.CreateTokenBody{Name: c.Name, Owner: c.Owner, Access: c.Access, Namespaces: append([]string{}, c.Namespace...), ExpiresMs: &expires}
	var t apiToken
	err = server.Call(env.Context(), http.MethodPost, "/tokens", nil, in, &t)
	if slices.Contains(namespaceCodes, client.CodeOf(err)) {
		return command.Usage("%w", err)
	}
	if err != nil {
		return err
	}
	return c.Print(env.Stdout, t, func() error {
		if t.scope() == "none" {
			fmt.Fprintln(env.Stderr, "nacre: warning: this token can't access configurations or services; to allow that, create one with --namespace ID")
		}
		_, err := fmt.Fprintln(env.Stdout, t.Token)
		return err
	})
}

// TokenLsCmd lists API tokens.
type TokenLsCmd struct {
	Owner string `placeholder:"USER" help:"Only tokens of this user."`
	output.Flags
	client.ServerFlags
}

// Run implements the command.
func (c *TokenLsCmd) Run(env *command.Env, server *client.Client) error {
	all, err := listTokens(env, server, c.Owner)
	if err != nil {
		return err
	}
	return c.Print(env.Stdout, all, func() error {
		w := tabwriter.NewWriter(env.Stdout, 0, 0, 2, ' ', 0)
		fmt.Fprintln(w, "ID\tNAME\tOWNER\tACCESS\tNAMESPACES\tEXPIRES\tLAST USE\tCREATED BY")
		for _, t := range all {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", t.ID, t.Name, t.Owner, t.Access, t.scope(),
				timeOrNever(t.ExpiresMs), timeOrNever(t.UsedMs), output.Printable(t.CreatedBy))
		}
		return w.Flush()
	})
}

// timeOrNever returns a time for a table, or "never" for 0.
func timeOrNever(ms int64) string {
	if ms == 0 {
		return "never"
	}
	return time.UnixMilli(ms).Format("2006-01-02 15:04")
}

// listTokens returns the API tokens that the user can see, or only those of owner.
func listTokens(env *command.Env, server *client.Client, owner string) ([]apiToken, error) {
	query := url.Values{}
	if owner != "" {
		query.Set("user", owner)
	}
	return client.AllPages[apiToken](env.Context(), server, "/tokens", query, "tokens")
}

// TokenRevokeCmd revokes an API token.
type TokenRevokeCmd struct {
	Token string `arg:"" help:"Name or ID of the token."`
	Owner string `placeholder:"USER" help:"Owner of the token, if several users have a token of this name."`
	client.ServerFlags
}

// Run implements the command.
func (c *TokenRevokeCmd) Run(env *command.Env, server *client.Client) error {
	all, err := listTokens(env, server, c.Owner)
	if err != nil {
		return err
	}
	found := slices.DeleteFunc(all, func(t apiToken) bool { return t.Name != c.Token && t.ID != c.Token })
	switch len(found) {
	case 0:
		return command.Exit(command.ExitNotFound, fmt.Errorf("API token %q not found", c.Token))
	case 1:
	default:
		return command.Usage("%d users have a token named %q: add --owner, or use the ID from `%s`", len(found), c.Token, server.Command("token", "ls"))
	}
	var done apitypes.RevokedToken
	if err := server.Call(env.Context(), http.MethodDelete, "/tokens/"+url.PathEscape(found[0].ID), nil, nil, &done); err != nil {
		return err
	}
	fmt.Fprintf(env.Stdout, "Revoked the token %s of %s.\n", found[0].Name, found[0].Owner)
	for _, label := range done.Derived {
		fmt.Fprintf(env.Stdout, "Revoked %s, which was created with it.\n", output.Printable(label))
	}
	return nil
}
