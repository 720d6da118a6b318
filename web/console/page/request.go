package page

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/localhost"
)

// Request is a browser request to the console. It must not outlive its handler.
type Request struct {
	*Server
	Format
	Ctx *fiber.Ctx
	// Namespace is the ID of the page's namespace. If all namespaces are selected, it is the one selected last. Lists
	// use Scope instead.
	Namespace string

	// User and Session are nil if no user is signed in. Token is the secret session token.
	User    *auth.User
	Session *auth.Session
	Token   string

	// Notices are warnings that Render shows above the page.
	Notices []string

	// Lens hides the secrets in configuration content until Reveal is called.
	Lens ops.Lens

	// File is sent instead of the page, nil for none.
	File *File

	all      bool // the page is about all namespaces
	keepsAll bool // the menu leads to all namespaces, even if this page is about one

	address    string // set by KeepForm
	loadedForm bool   // set by LoadForm

	nonce     string // for the content security policy
	formToken string // cached result of the CSRF method

	unknownNamespace string // warning about a namespace that the user typed, "" for none
	ambiguous        error  // the URL has a name that several namespaces share
}

func (s *Server) newRequest(c *fiber.Ctx) *Request {
	r := &Request{Server: s, Ctx: c, Format: Format{Now: s.Clock.Now(), Zone: ZoneOf(c)}, nonce: NewSecret()}
	SetSecurityHeaders(c, r.nonce)
	c.Set(fiber.HeaderCacheControl, "no-store")
	r.Words = i18n.For(chosenLanguage(c), c.Get(fiber.HeaderAcceptLanguage))
	if token := cookie.Session(c); token != "" {
		enter := s.Ops.Logins.Sessions.Use
		if c.Get(components.HeaderAutoRefresh) != "" { // automatic refreshes must not extend the session
			enter = s.Ops.Logins.Sessions.Find
		}
		if user, session, ok := enter(token); ok {
			r.SetSession(user, session, token)
		}
	}
	r.chooseNamespace()
	r.chooseScope()
	return r
}

// SetSession signs the user in for this request.
func (r *Request) SetSession(user *auth.User, session *auth.Session, token string) {
	r.User, r.Session, r.Token, r.formToken = user, session, token, ""
}

// IsWrite reports whether the request may change state, that is, whether it isn't GET or HEAD.
func (r *Request) IsWrite() bool {
	return r.Ctx.Method() != fiber.MethodGet && r.Ctx.Method() != fiber.MethodHead
}

// WantsJSON reports whether the request comes from a script that expects errors as JSON.
func (r *Request) WantsJSON() bool {
	return strings.HasPrefix(r.Ctx.Get(fiber.HeaderAccept), fiber.MIMEApplicationJSON)
}

// JSON responds with body encoded as JSON.
func (r *Request) JSON(status int, body any) error { return r.Ctx.Status(status).JSON(body) }

// Redirect sends the browser to another page with status 303, so that it uses GET. That page shows the warnings about
// this request.
func (r *Request) Redirect(path string) error {
	if len(r.Ctx.Response().Header.Peek(nacos.HeaderWarning)) > 0 {
		r.SetFlash(Flash{})
	}
	return r.Ctx.Redirect(path, fiber.StatusSeeOther)
}

// Caller returns the signed-in user for operations. Without one, it may do nothing.
func (r *Request) Caller() ops.Caller {
	if r.User == nil {
		return ops.Caller{}
	}
	from := ops.Origin{
		IP: r.ClientIP(r.Ctx), Via: journal.ByConsole, Session: r.Session.ID,
		OtherHost: localhost.IsOtherHost(r.Ctx), Request: nacos.Exchange{Ctx: r.Ctx},
	}
	if r.IsWrite() {
		from.Reason = r.emergencyReason()
		from.Translator = r
	}
	return r.Ops.CallerOf(r.User, from)
}

// SignedInUser returns a function that looks up the signed-in user of a request, or returns nil if there is none.
// The lookup doesn't extend the session. A link on another site opens pages, but gets no user here, because the APIs show secrets.
func SignedInUser(logins *ops.Logins) func(*fiber.Ctx) (*auth.User, *auth.Session) {
	return func(c *fiber.Ctx) (*auth.User, *auth.Session) {
		token := cookie.Session(c)
		if token == "" || cookie.CrossSite(c) {
			return nil, nil
		}
		return logins.UserOfSession(token)
	}
}
