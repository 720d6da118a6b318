// Package authz authenticates API requests, and closes each path to all but an audience, such as administrators. The
// permissions for configurations, services and locks are up to package ops.
//
// For paths that are not listed, reads require permission to read everything, and changes require an administrator. New
// paths are therefore closed by default.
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
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	"github.com/nacre-server/nacre/web/api/apierror"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/localhost"
	"github.com/nacre-server/nacre/web/mount"
)

// Config configures a Guard. All fields except Person, CheckOpen and HidesClient are required.
type Config struct {
	Ops      *ops.Ops
	Clock    clock.Clock
	ClientIP func(*fiber.Ctx) string
	// Person returns the user who is signed in to the console, or nil. It is only used for read requests, which
	// console pages send. Changes require other credentials, because browsers also send the session cookie with
	// cross-site form submissions.
	Person func(*fiber.Ctx) (*auth.User, *auth.Session)
	// CheckOpen returns an error while the node has no data to serve.
	CheckOpen func() error
	// HidesClient reports whether ClientIP returns only a proxy's address, so that the real client is unknown. If
	// HidesClient is nil, no client is admitted without a login because of its IP address (the setting network-users).
	HidesClient func(*fiber.Ctx) bool
}

// Guard checks requests.
type Guard struct{ Config }

// Add installs the guard in front of all routes that are added to r later. If authentication is off, it requires a
// login only for other host names (see package localhost), and for the APIs for users, permissions, API tokens, approvals
// and the audit log.
func Add(r fiber.Router, on bool, cfg Config) {
	g := &Guard{cfg}
	if !on {
		r.Use([]string{"/nacos/", "/nacre/", "/metrics"}, g.serveOpen)
		r.Use("/nacos/v1/auth", g.serve)
		r.Use("/nacos/v3/auth", g.serve)
		r.Get("/nacre/v1/users", g.serve)
		r.Post("/nacre/v1/users", g.serve)
		r.Patch("/nacre/v1/users", g.serve)
		r.Delete("/nacre/v1/users", g.serve)
		r.Get("/nacre/v1/audit", g.serve)
		r.Get("/nacre/v1/bridges/rows", g.serve)
		r.Post("/nacre/v1/bridges/rows", g.serve)
		r.Delete("/nacre/v1/login", g.serve)
		r.Get("/nacre/v1/tokens", g.serve)
		r.Post("/nacre/v1/tokens", g.serve)
		r.Delete("/nacre/v1/tokens/:id", g.serve)
		r.Put("/nacre/v1/approvals", g.serve)
		r.Patch("/nacre/v1/access", g.serve)
		r.Put("/nacre/v1/stages", g.serve)
		r.Post("/nacre/v1/promotions", func(c *fiber.Ctx) error {
			if c.Get(fiber.HeaderAuthorization) != "" { // a target may need a request for approval, and that an author
				return g.serve(c)
			}
			return c.Next()
		})
		r.Post("/nacre/v1/requests", g.serve)
		r.Post("/nacre/v1/requests/:id", g.serve)
		r.Patch("/nacre/v1/config/keys", g.serveIfRequest)
		r.Post("/nacre/v1/rollback", g.serveIfRequest)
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

// serveIfRequest requires a login if the query parameter "request" is true. The call then opens an approval request, which
// needs an author.
func (g *Guard) serveIfRequest(c *fiber.Ctx) error {
	if c.QueryBool("request") {
		return g.serve(c)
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
	gate := gateOf(c.Path())
	who := gate.write
	if reads(c) || gate == accounts && c.Method() != fiber.MethodPut {
		who = gate.read
	}
	if who == ops.ForEveryone {
		return nil
	}
	if reads(c) && mount.IsRegistry(c.Path()) && !localhost.IsOtherHost(c) && !g.hasCredentials(c, p) {
		nacos.SetLogin(c, &nacos.Login{Missing: true})
		return nil
	}
	login, err := g.identify(c, p)
	if err == nil && g.require(c, login.User, who) != nil {
		if err = g.Ops.Logins.CatchUp(c.UserContext(), auth.Miss{}); err == nil {
			// Identify the user again, because catching up with the cluster may have brought new roles.
			login, err = g.identify(c, p)
		}
	}
	if err != nil {
		return err
	}
	u := login.User
	setLogin(c, login)
	if err = g.require(c, u, who); err == nil {
		return nil
	}
	return g.Ops.Logins.RecordRejection(c.UserContext(), auth.Attempt{Name: u.Name, IP: g.ClientIP(c), Request: c.Method() + " " + c.Path()}, err)
}

func setLogin(c *fiber.Ctx, login *nacos.Login) {
	nacos.SetLogin(c, login)
	if name := login.User.CredentialName(); name != "" {
		c.SetUserContext(journal.WithToken(c.UserContext(), name))
	}
}

// decodeBasic returns the user and the password of basic authentication.
func decodeBasic(encoded string) (name, password string) {
	pair, _ := base64.StdEncoding.DecodeString(strings.TrimSpace(encoded))
	name, password, _ = strings.Cut(string(pair), ":")
	return name, password
}

func (g *Guard) require(c *fiber.Ctx, u *auth.User, who ops.Audience) error {
	action := auth.Read
	if strings.HasPrefix(c.Path(), "/nacre/") { // this API hides secrets
		action = auth.View
	}
	return g.Ops.CallerOf(u, ops.Origin{}).Require(who, action)
}

// person returns the user who is signed in to the console. If this node doesn't know the session, it first catches up with
// the cluster, because another node may have just created the session.
func (g *Guard) person(c *fiber.Ctx) (*auth.User, *auth.Session, error) {
	if g.Person == nil {
		return nil, nil, nil
	}
	var err error
	if token := cookie.Session(c); token != "" {
		err = g.Ops.Logins.Sessions.Await(c.UserContext(), token)
	}
	u, session := g.Person(c)
	return u, session, err
}

func reads(c *fiber.Ctx) bool { return c.Method() == fiber.MethodGet || c.Method() == fiber.MethodHead }

func (g *Guard) hasCredentials(c *fiber.Ctx, p *nacos.Params) bool {
	if u, _, err := g.person(c); u != nil || err != nil {
		return true
	}
	return cmp.Or(c.Get(fiber.HeaderAuthorization), either(c, p, "accessToken"), either(c, p, "username")) != ""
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
		said.Name, said.Password = decodeBasic(rest)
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
	if reads(c) {
		switch u, session, err := g.person(c); {
		case u != nil:
			return &nacos.Login{User: u, Session: session.ID}, nil
		case err != nil && cmp.Or(said.Token, bearer, said.Name) == "":
			return nil, err
		}
	}
	if g.CheckOpen != nil && g.Ops.Logins.Setup.Needed() {
		if err := g.CheckOpen(); err != nil { // the users aren't loaded, so the credentials may be right
			return nil, err
		}
	}
	said.Token, said.OtherHost = cmp.Or(said.Token, bearer), localhost.IsOtherHost(c) && !mount.IsConsole(c.Context())
	said.Probe = c.Path() == "/nacre/v1/status" // `nacre login` asks in this way whether the server requires a login
	if g.HidesClient != nil && isForApplications(c) {
		said.AllowNetwork, said.FromProxy = true, g.HidesClient(c)
	}
	u, err := g.Ops.Logins.Identify(c.UserContext(), said)
	if strings.HasPrefix(c.Path(), "/nacos/") {
		namespace := cmp.Or(either(c, p, "tenant"), either(c, p, "namespaceId"))
		reason := err
		if auth.IsNoLogin(err) && nacos.CannotLogIn(c) {
			reason = errLoginUnsupported
		}
		g.Ops.Clients.NoteLogin(nacos.ClientOf(c, said.IP, said.Name), namespace, reason)
	}
	if err == nil && u.LoginExpiresMs != 0 { // the token was valid after all, so the password hasn't been checked
		return &nacos.Login{User: u, Password: g.sentPassword(c, u, said)}, nil
	}
	return &nacos.Login{User: u, Password: said.Password != "" && err == nil && u.CredentialName() == ""}, err
}

var errLoginUnsupported = fault.New(fault.Denied, diagnosis.LoginUnsupportedText)

// isForApplications reports whether the setting network-users, which admits clients by their address, applies to a
// request. The setting covers the APIs of Nacos, except the APIs for consoles and accounts. It doesn't cover the MCP
// registry either, because scripts on any website may read the registry's responses.
func isForApplications(c *fiber.Ctx) bool {
	path := c.Path()
	isForPeople := mount.IsConsole(c.Context()) || mount.IsConsoleAPI(path)
	return strings.HasPrefix(path, "/nacos/") && !isForPeople && !mount.IsRegistry(path)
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
	return nacos.SendJSON(c, status, nacos.JSON, apierror.Answer(err))
}
