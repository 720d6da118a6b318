// Package authz checks permissions before the API handlers run.
//
// A table defines the permission that each path requires. For paths that are not in the table, reads
// require permission to read everything, and changes require an administrator. New paths are therefore
// closed by default.
//
// The guard must check the same resource that the handler uses later. Therefore, it parses keys with the
// same functions and parameter names as the handlers, and rejects requests that contain such a parameter
// more than once.
package authz

import (
	"cmp"
	"encoding/base64"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/mount"
)

// Config configures a Guard. All fields except Person are required.
type Config struct {
	Ops      *ops.Ops
	Clock    clock.Clock
	ClientIP func(*fiber.Ctx) string
	// Person returns the user who is signed in to the console, or nil. It is only used for read requests, which
	// console pages send. Changes require other credentials, because browsers also send the session cookie with
	// cross-site form submissions.
	Person func(*fiber.Ctx) (*auth.User, *auth.Session)
	// Namespace is nacos.Deps.ResolveNamespace.
	Namespace func(*fiber.Ctx) (namespace.Match, error)
}

// Guard checks requests.
type Guard struct{ Config }

// Add installs the guard in front of all routes that are added to r later. If authentication is off, it only
// protects the APIs for users, permissions, API tokens, approvals and the audit log.
func Add(r fiber.Router, on bool, cfg Config) {
	g := &Guard{cfg}
	if !on {
		r.Use("/nacos/v1/auth", g.serve)
		r.Use("/nacos/v3/auth", g.serve)
		r.Get("/nacre/v1/audit", g.serve)
		r.Get("/nacre/v1/tokens", g.serve)
		r.Post("/nacre/v1/tokens", g.serve)
		r.Delete("/nacre/v1/tokens/:id", g.serve)
		r.Put("/nacre/v1/approvals", g.serve)
		r.Post("/nacre/v1/requests", g.serve)
		r.Post("/nacre/v1/requests/:id", g.serve)
		return
	}
	r.Use("/nacos/", g.serve)
	r.Use("/nacre/", g.serve)
	r.Use("/metrics", g.serve)
}

// AddToConsolePort installs the guard for the API of Nacos 3's console port at console-addr. It is needed in addition
// to Add if authentication is off: Nacos requires a login there regardless of its setting for applications.
func AddToConsolePort(r fiber.Router, cfg Config) {
	g := &Guard{cfg}
	r.Use(func(c *fiber.Ctx) error {
		if mount.IsConsole(c.Context()) && mount.IsConsoleAPI(c.Path()) && !strings.HasPrefix(c.Path()[len("/nacos/v3"):], "/auth/") {
			return g.serve(c)
		}
		return c.Next() // Add guards /auth
	})
}

func (g *Guard) serve(c *fiber.Ctx) error {
	if err := g.admit(c); err != nil {
		return g.refuse(c, err)
	}
	return c.Next()
}

// admit returns nil if a request may proceed to its handler.
func (g *Guard) admit(c *fiber.Ctx) error {
	p, err := nacos.ParamsOf(c)
	defer p.Release()
	// Return the error only for Nacos' APIs. The others don't read forms.
	if err != nil && strings.HasPrefix(c.Path(), "/nacos/") {
		return err
	}
	need, err := requirementOf(c, p)
	if err != nil || need.audience == everyone {
		return err
	}
	return g.check(c, p, need)
}

// check authenticates the user of a request and returns an error unless the user has the required permission.
func (g *Guard) check(c *fiber.Ctx, p *nacos.Params, need requirement) error {
	login, err := g.identify(c, p)
	if err != nil {
		return err
	}
	u := login.User
	nacos.SetLogin(c, login)
	if u.Token != nil {
		c.SetUserContext(journal.WithToken(c.UserContext(), u.Token.Name))
	}
	var ns namespace.Match
	if !strings.HasPrefix(c.Path(), "/nacos/") { // permissions apply to the ID, so resolve a name first
		if ns, err = g.Namespace(c); err != nil {
			return err
		}
		if need, err = requirementOf(c, p); err != nil {
			return err
		}
	}
	if err = g.allow(c, u, need); err == nil {
		return nil
	}
	err = g.Ops.Logins.RecordRejection(c.UserContext(), auth.Attempt{Name: u.Name, IP: g.ClientIP(c), Request: c.Method() + " " + c.Path(), Resource: need.resource}, err)
	if ns.Nearest != "" {
		return fault.Wrap(fault.KindOf(err), err, "%s; %s", fault.TextOf(err), ns.Problem()).WithCode(fault.CodeOf(err))
	}
	return err
}

func (g *Guard) allow(c *fiber.Ctx, u *auth.User, need requirement) error {
	if need.action != auth.Write && nacos.HidesSecrets(c.Path()) {
		need.action = auth.View
	}
	return g.Ops.CallerOf(u, ops.Origin{}).Require(need.audience, need.action, need.resource)
}

// identify returns the user who sent a request. A valid access token or console session takes precedence over a
// password in the Authorization header, because that header may be intended for a proxy in front of the server. If
// none of the credentials are valid, identify returns an error.
func (g *Guard) identify(c *fiber.Ctx, p *nacos.Params) (*nacos.Login, error) {
	said := auth.Credentials{IP: g.ClientIP(c), Token: either(c, p, "accessToken")}
	scheme, rest, _ := strings.Cut(c.Get(fiber.HeaderAuthorization), " ")
	bearer := ""
	switch {
	case strings.EqualFold(scheme, "Bearer"):
		bearer = strings.TrimSpace(rest)
	case strings.EqualFold(scheme, "Basic"):
		b, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(rest))
		said.Name, said.Password, _ = strings.Cut(string(b), ":")
	case said.Token == "":
		said.Name, said.Password = either(c, p, "username"), either(c, p, "password")
	}
	for _, token := range []string{said.Token, bearer} {
		if token == "" {
			continue
		}
		if u, err := g.Ops.Logins.AccessTokens.Verify(token); err == nil {
			return &nacos.Login{User: u, Password: g.sentPassword(c, u, said)}, nil
		}
	}
	if g.Person != nil && reads(c) {
		if u, session := g.Person(c); u != nil {
			return &nacos.Login{User: u, Session: session.ID}, nil
		}
	}
	said.Token = cmp.Or(said.Token, bearer)
	u, err := g.Ops.Logins.Identify(c.UserContext(), said)
	return &nacos.Login{User: u, Password: said.Password != "" && err == nil && u.Token == nil}, err
}

// sentPassword reports whether a request with a token of u also contains u's password.
func (g *Guard) sentPassword(c *fiber.Ctx, u *auth.User, said auth.Credentials) bool {
	if said.Name != u.Name && said.Name != u.ShortName() || reads(c) {
		return false
	}
	u, err := g.Ops.Logins.Clients.Check(c.UserContext(), said.Name, said.Password, said.IP)
	return err == nil && u.Token == nil
}

// either returns the value of a header or, if it is missing, of the parameter with the same name.
func either(c *fiber.Ctx, p *nacos.Params, name string) string {
	if v := c.Get(name); v != "" {
		return v
	}
	v, _ := p.First(name)
	return v
}

// refuse sends the error response. Nacos' APIs use Nacos' format. All other paths use Nacre's format, which
// includes the reason.
func (g *Guard) refuse(c *fiber.Ctx, err error) error {
	status, text := fiber.StatusForbidden, auth.Refusal(err)
	if text == "" {
		r := nacos.RefusalOf(err)
		status, text = r.Status, r.Text
	}
	if strings.HasPrefix(c.Path(), "/nacos/") {
		return nacos.SendContainerError(c, g.Clock, status, text)
	}
	if fault.CodeOf(err) != auth.CodeMayNot && status == fiber.StatusForbidden {
		status = fiber.StatusUnauthorized
		c.Set(fiber.HeaderWWWAuthenticate, "Bearer") // not Basic, because browsers would show a login dialog
	}
	return nacos.SendJSON(c, status, nacos.JSON, fiber.Map{"error": fiber.Map{"kind": fault.KindOf(err).String(), "message": fault.TextOf(err)}})
}
