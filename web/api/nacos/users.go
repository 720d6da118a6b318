package nacos

import (
	"bytes"
	"cmp"
	"errors"
	"mime/multipart"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	"github.com/nacre-server/nacre/web/localhost"
)

// loginKey is the key of the Login in a request's context.
type loginKey struct{}

// Login is how a request was authenticated.
type Login struct {
	// Missing means that a request to the MCP registry has no credentials, and may see only what is public.
	Missing bool
	User    *auth.User
	// Session is the ID of the console session, "" for other credentials.
	Session string
	// Password means that the request contained the user's password, not only a token or a session.
	Password bool
	// Optional means that the request would have been served without credentials, too.
	Optional bool
}

// SetLogin stores how a request was authenticated.
func SetLogin(c *fiber.Ctx, l *Login) { c.Locals(loginKey{}, l) }

// LoginOf returns how a request was authenticated. The result is zero if it wasn't.
func LoginOf(c *fiber.Ctx) Login {
	if l, ok := c.Locals(loginKey{}).(*Login); ok {
		return *l
	}
	return Login{}
}

// Caller returns the sender of a request.
func (d *Deps) Caller(c *fiber.Ctx) ops.Caller { return d.CallerAs(c, "") }

// CallerAs is like Caller for a request that names its operator. That name counts only if authentication is off.
func (d *Deps) CallerAs(c *fiber.Ctx, operator string) ops.Caller {
	l, via := LoginOf(c), journal.ByConsole
	if l.Session == "" {
		via = journal.SourceOf(c.UserContext())
	}
	client := ClientOf(c, d.ClientIP(c), "")
	reason := string(c.Request().Header.PeekCanonical([]byte(ops.HeaderReason)))
	return d.Ops.CallerOf(l.User, ops.Origin{
		IP: client.IP, App: client.App, SDK: client.SDK, Via: via, Session: l.Session,
		Operator: operator, Reason: reason, OtherHost: localhost.IsOtherHost(c), OptionalLogin: l.Optional, Request: Exchange{c},
		Precheck: string(c.Request().Header.PeekCanonical([]byte(ops.HeaderPrecheck))) == "true", AssumesNamespace: isLiteral(c),
	})
}

// ClientOf describes the sender of a request. The result is valid only during the request.
func ClientOf(c *fiber.Ctx, ip, user string) diagnosis.Client {
	h := &c.Request().Header
	app := textOf(h.PeekCanonical([]byte("Client-Appname")))
	isSDK := app != "" || bytes.HasPrefix(h.UserAgent(), []byte("Nacos-"))
	if isSDK && app == "" {
		// SDKs of version 1.x send the application's name as a query parameter in their service discovery requests.
		app = textOf(c.Context().QueryArgs().Peek("app"))
	}
	return diagnosis.Client{IP: ip, App: app, User: user, SDK: isSDK}
}

// Exchange is an HTTP request and its response. It implements ops.Request.
type Exchange struct{ Ctx *fiber.Ctx }

// Describe returns the method and the path.
func (x Exchange) Describe() string { return x.Ctx.Method() + " " + x.Ctx.Path() }

// maxWarnings keeps the headers of a response below the limits of proxies.
const maxWarnings = 10

// Warn adds a HeaderWarning to the response, unless it has that one already.
func (x Exchange) Warn(text string, commands ...advice.Command) {
	h := &x.Ctx.Response().Header
	if all := h.PeekAll(HeaderWarning); len(all) < maxWarnings && !slices.ContainsFunc(all, func(b []byte) bool { return string(b) == text }) {
		h.Add(HeaderWarning, text)
		for _, c := range commands {
			h.Add(advice.Header, c.HeaderValue())
		}
	}
}

// AccessToken returns the access token in the headers or the query string of a request, "" for none.
func AccessToken(c *fiber.Ctx) string {
	if scheme, token, _ := strings.Cut(c.Get(fiber.HeaderAuthorization), " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(token)
	}
	return cmp.Or(c.Get("accessToken"), c.Query("accessToken"))
}

// origin contains the sources of a request's parameters. It is used to explain why a parameter is missing or
// damaged. It is valid as long as the request.
type origin struct {
	query, form []byte
	// other is a body that is not a form and therefore has no parameters.
	other  []byte
	files  map[string][]*multipart.FileHeader
	broken []string // parameters dropped because of an invalid '%' escape
}

// useForm is the advice for bodies in the wrong format.
const useForm = "send the parameters as a form, for example with curl --data-urlencode 'content@app.yaml'"

// missingCause explains why a parameter was not found although the client apparently sent it. It returns "" if it
// finds no likely cause. `refusal` is the error message about the missing parameter.
func (p *Params) missingCause(refusal string) string {
	quoted := func(name string) bool { return strings.Contains(refusal, "'"+name+"'") }
	for _, name := range p.origin.broken {
		if quoted(name) {
			return "its value has a '%' that is not followed by two hexadecimal digits, so it is not URL-encoded; send it with curl --data-urlencode, or write %25"
		}
	}
	for name := range p.origin.files {
		if quoted(name) {
			return "it was uploaded as a file; send it as a field, with curl -F '" + name + "=<FILE' rather than -F '" + name + "=@FILE'"
		}
	}
	form, content := bytes.TrimSpace(p.origin.form), quoted("content")
	switch body := bytes.TrimSpace(p.origin.other); {
	case isJSON(body) || isJSON(form):
		return "the body is JSON, which this API does not read; " + useForm
	case content && len(p.origin.files) > 0:
		return "a file was uploaded under another name; send its content with curl -F 'content=<FILE'"
	case content && len(form) > 0 && parametersIn(form) == 0:
		return "the body has no field with this name; " + useForm
	case bytes.HasPrefix(body, []byte("[")):
	case bytes.Contains(body, []byte("=")):
		return "the body has no Content-Type of a form (application/x-www-form-urlencoded), so it was not read"
	case len(body) > 0:
		return "the body is no form, so it was not read; " + useForm
	}
	return ""
}

// isJSON reports whether a body looks like a JSON object. JSON lists don't count, because some paths expect
// a list in the body in addition to parameters.
func isJSON(body []byte) bool { return len(body) > 1 && body[0] == '{' && body[len(body)-1] == '}' }

// Explain adds the cause to an error message about a missing parameter, if missingCause finds one.
func (p *Params) Explain(text string) string {
	if cause := p.missingCause(text); cause != "" {
		return strings.TrimSuffix(text, ".") + ": " + cause
	}
	return text
}

// Explained is like Explain, but for a Refusal about a missing parameter. Other errors are returned unchanged.
func (p *Params) Explained(err error) error {
	var r *Refusal
	if errors.As(err, &r) && r.Code == ParameterMissing {
		return Refuse(r.Status, r.Code, p.Explain(r.Text))
	}
	return err
}
