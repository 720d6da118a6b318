package page

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/errorpage"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/origin"
)

// answer renders the error of a handler. It does nothing if err is nil.
func (r *Request) answer(err error) error {
	if err == nil {
		return nil
	}
	status := StatusOf(err)
	if status == fiber.StatusInternalServerError {
		r.Log.Error("page failed", "path", r.Ctx.Path(), "error", err)
	}
	if fault.KindOf(err) == fault.Denied {
		return r.deniedPage(err)
	}
	return r.ErrorPage(status, r.ErrorText(err))
}

// deniedPage responds that the user lacks a permission. A refused form keeps the cause, because it can concern one of many objects.
func (r *Request) deniedPage(err error) error {
	text := r.ErrorText(err)
	if r.User != nil && !r.WantsJSON() {
		r.leaveHiddenNamespace()
		if !r.IsWrite() && fault.CodeOf(err) == auth.CodeMayNot {
			text = i18n.Fill(errorpage.TextsIn(r.Words).CannotView, r.User.ShortName())
		}
	}
	return r.errorPage(fiber.StatusForbidden, r.Words.Faults.DeniedTitle, text)
}

// ErrorPage responds with an error, as JSON if the request asks for it. A refused form gets its own page back; see returnToForm.
func (r *Request) ErrorPage(status int, text string) error {
	title := r.Words.Faults.Title
	if status == fiber.StatusNotFound {
		title = r.Words.Faults.NotFoundTitle
	}
	return r.errorPage(status, title, text)
}

func (r *Request) errorPage(status int, title, text string) error {
	if r.WantsJSON() {
		return r.JSON(status, fiber.Map{"error": text})
	}
	if r.returnToForm(status, text) {
		return nil
	}
	return r.RenderStatus(status, errorpage.Page(errorpage.Model{Page: r.Frame(title, ""), Text: text}))
}

// NotFound responds that the page doesn't exist.
func (r *Request) NotFound() error {
	return r.ErrorPage(fiber.StatusNotFound, r.Words.Faults.PageMissing)
}

// RejectForm responds to a form that may come from another site. If a proxy can be the cause, it names the remedy.
func (r *Request) RejectForm() error {
	text := r.Words.Faults.Forged
	if r.MayBeBehindProxy() {
		from := excerpt.LimitBytes(r.Ctx.Get(fiber.HeaderOrigin), maxAddress)
		text = i18n.Fill(r.Words.Faults.OtherHost, from, excerpt.LimitBytes(r.Ctx.Hostname(), maxAddress))
	}
	return r.ErrorPage(fiber.StatusForbidden, text)
}

// MayBeBehindProxy reports whether only its Host header speaks against a request.
func (r *Request) MayBeBehindProxy() bool {
	return !r.IsFromOwnPage() && origin.Own(&r.Ctx.Request().Header, origin.Evidence{Token: true})
}

// StatusOf returns the HTTP status for an error.
func StatusOf(err error) int {
	switch fault.KindOf(err) {
	case fault.Invalid:
		return fiber.StatusBadRequest
	case fault.NotFound:
		return fiber.StatusNotFound
	case fault.Conflict:
		return fiber.StatusConflict
	case fault.Denied:
		return fiber.StatusForbidden
	case fault.Limited:
		return fiber.StatusTooManyRequests
	case fault.Unavailable:
		return fiber.StatusServiceUnavailable
	}
	return fiber.StatusInternalServerError
}

// FaultText returns the text of an error, with the names of nodes instead of their IDs.
func (r *Request) FaultText(err error) string { return r.Ops.Nodes.WithNames(fault.TextOf(err)) }

// ErrorText returns the text of an error for the user. In languages other than English, it is the translated
// kind of error followed by the original English text.
func (r *Request) ErrorText(err error) string {
	w := &r.Words.Faults
	if r.Words.Tag == i18n.All[0].Tag && fault.KindOf(err) != fault.Internal {
		return r.FaultText(err)
	}
	kind := map[fault.Kind]string{
		fault.Invalid: w.Invalid, fault.NotFound: w.NotFound, fault.Conflict: w.Conflict,
		fault.Denied: w.Denied, fault.Limited: w.Limited, fault.Unavailable: w.Unavailable,
	}[fault.KindOf(err)]
	if fault.CodeOf(err) == fault.CodeUnconfirmed {
		kind = w.Unconfirmed
	}
	if kind == "" {
		return w.Internal
	}
	return kind + " " + i18n.Fill(w.Detail, r.FaultText(err))
}
