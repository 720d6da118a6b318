package page

import (
	"net/url"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/views/errorpage"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/cookie"
)

// File is a download.
type File struct {
	Name    string
	Content []byte
}

// SendFile responds with a download, under the rule of Download.
func (r *Request) SendFile(f *File) error {
	r.File = nil
	return Download(func(r *Request) error {
		r.Ctx.Set(fiber.HeaderContentType, fiber.MIMEOctetStream)
		r.Ctx.Set(fiber.HeaderContentDisposition, "attachment; filename*=UTF-8''"+url.PathEscape(strings.ReplaceAll(f.Name, "/", "_")))
		return Send(r.Ctx.Status(fiber.StatusOK), f.Content)
	})(r)
}

// Lasting returns a copy of a GET request that may outlive its handler, to produce a long download. Its context ends when the server
// shuts down.
func (r *Request) Lasting() *Request {
	lasting := *r
	lasting.Ctx = r.get(r.Here())
	lasting.Ctx.SetUserContext(r.Draining)
	return &lasting
}

// Download guards a handler that sends a file. A link on another site only leads to a page with a button.
func Download(serve Handler) Handler {
	return func(r *Request) error {
		if r.IsWrite() || !cookie.CrossSite(r.Ctx) {
			return serve(r)
		}
		w := &r.Words.Faults
		SetSecurityHeaders(r.Ctx, r.nonce)
		text := i18n.Fill(w.DownloadText, r.Ctx.Path())
		next := errorpage.Link{Href: r.Here(), Text: w.Download}
		return r.Render(errorpage.Page(errorpage.Model{Page: r.Frame(w.DownloadTitle, ""), Text: text, Next: next}))
	}
}
