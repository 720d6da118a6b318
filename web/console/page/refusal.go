package page

// A handler may show a refusal itself, for example beside a field. If it returns the error instead, the user gets the page on which
// the form was, with the reason on top and the fields as they were sent.

import (
	"cmp"
	"net/url"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/views/components"
)

// refusal is a refused form whose page is being rendered again.
type refusal struct {
	reason string
	// action is the address to which the fields were sent.
	action string
	fields url.Values
}

type refusalKey struct{}

// refusal returns the form that this page is the answer to, nil for an ordinary request.
func (r *Request) refusal() *refusal {
	refused, _ := r.Ctx.Locals(refusalKey{}).(*refusal)
	return refused
}

// returnToForm responds to a refused form with its page. It returns false, and leaves the response alone, if that page is unknown or
// can't be shown, as after the deletion of its object. The page checks the user's permissions as always.
func (r *Request) returnToForm(status int, reason string) bool {
	isOwnForm := r.IsWrite() && r.User != nil && r.IsOwnForm()
	if !isOwnForm || !r.IsNavigation() {
		return false
	}
	address, err := url.Parse(r.formPage())
	if err != nil || r.pages[address.Path] == nil {
		return false
	}
	c := r.get(address.RequestURI())
	c.Locals(refusalKey{}, &refusal{reason: reason, action: r.Ctx.OriginalURL(), fields: r.Form()})
	r.Ctx.Response().Header.CopyTo(&c.Response().Header)
	if err := r.pages[address.Path](c.Status(fiber.StatusOK)); err != nil || c.Response().StatusCode() != fiber.StatusOK {
		return false
	}
	c.Status(status).Response().CopyTo(r.Ctx.Response())
	return true
}

// formPage returns the path and query of the page on which the submitted form was, "" if that is unknown.
func (r *Request) formPage() string {
	from, err := url.Parse(cmp.Or(r.Ctx.FormValue(components.FieldFormPage), r.Ctx.Get(fiber.HeaderReferer)))
	if err != nil || from.Path == "" {
		return ""
	}
	return LocalPath(from.RequestURI())
}

// addressOfAnswer returns the address that stands for this page if it answers a form, and otherwise "".
func (r *Request) addressOfAnswer() string {
	switch {
	case r.refusal() != nil:
		return r.Here()
	case r.IsWrite() && r.IsNavigation():
		return cmp.Or(r.address, r.formPage())
	}
	return ""
}

// get returns a GET request for an address, with the connection, headers and session of r. It can outlive r.
func (r *Request) get(address string) *fiber.Ctx {
	ctx := new(fasthttp.RequestCtx)
	ctx.Init2(r.Ctx.Context().Conn(), r.Ctx.Context().Logger(), false)
	r.Ctx.Context().VisitUserValuesAll(ctx.SetUserValue)
	header := &ctx.Request.Header
	r.Ctx.Request().Header.CopyTo(header)
	header.SetMethod(fiber.MethodGet)
	header.Del(fiber.HeaderContentType)
	header.SetContentLength(0)
	ctx.Request.SetRequestURI(address)
	return r.Ctx.App().AcquireCtx(ctx)
}
