package page

import (
	"bytes"
	"compress/gzip"
	"io"
	"sync"

	"github.com/a-h/templ"
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/static"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/web/mount"
)

// SetSecurityHeaders restricts a page to resources of this server. Inline scripts and styles need the given
// nonce. If the nonce is empty, they are blocked. The editor needs a nonce for its styles.
func SetSecurityHeaders(c *fiber.Ctx, nonce string) {
	own := "'self'"
	if nonce != "" {
		own += " 'nonce-" + nonce + "'"
	}
	c.Set(fiber.HeaderContentSecurityPolicy, "default-src 'self'; script-src "+own+"; style-src "+own+
		"; connect-src 'self'; img-src 'self' data:; object-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'")
	c.Set(fiber.HeaderXContentTypeOptions, "nosniff")
	c.Set(fiber.HeaderReferrerPolicy, "same-origin")
	c.Set("Cross-Origin-Opener-Policy", "same-origin")
	c.Set("Cross-Origin-Resource-Policy", "same-origin")
}

// Render responds with a page, or with File if it is set.
func (r *Request) Render(view templ.Component) error {
	if r.File != nil {
		return r.SendFile(r.File)
	}
	var b bytes.Buffer
	ctx := components.WithFormPage(layout.WithNotices(r.Ctx.UserContext(), r.Notices), r.addressOfAnswer())
	if err := view.Render(ctx, &b); err != nil {
		return err
	}
	if refused := r.refusal(); refused != nil {
		if err := refused.refill(&b); err != nil {
			return err
		}
	}
	r.Ctx.Set(fiber.HeaderVary, "Accept-Language, Cookie")
	r.Ctx.Set(fiber.HeaderContentType, "text/html; charset=utf-8")
	return Send(r.Ctx, mount.HTML(b.Bytes(), mount.Base(r.Ctx.Context())))
}

// RenderStatus is like Render, with the given HTTP status.
func (r *Request) RenderStatus(status int, view templ.Component) error {
	r.Ctx.Status(status)
	return r.Render(view)
}

func serveStatic(c *fiber.Ctx) error {
	content, contentType, ok := static.File(c.Params("name"))
	if !ok {
		return fiber.ErrNotFound
	}
	SetSecurityHeaders(c, "")
	c.Set(fiber.HeaderContentType, contentType)
	c.Set(fiber.HeaderCacheControl, "public, max-age=31536000, immutable")
	return Send(c, content)
}

// minCompressed is the minimum response size in bytes for compression.
const minCompressed = 1400

var compressors = sync.Pool{New: func() any {
	w, err := gzip.NewWriterLevel(io.Discard, gzip.BestSpeed)
	if err != nil {
		panic(err) // can't happen, because the level is valid
	}
	return w
}}

// Send responds with text, compressed if the client accepts gzip. This doesn't expose the CSRF token to
// compression attacks such as BREACH because the token is masked differently on each page.
func Send(c *fiber.Ctx, text []byte) error {
	c.Append(fiber.HeaderVary, fiber.HeaderAcceptEncoding)
	if len(text) < minCompressed || !c.Context().Request.Header.HasAcceptEncoding("gzip") {
		return c.Send(text)
	}
	var b bytes.Buffer
	w := compressors.Get().(*gzip.Writer)
	defer compressors.Put(w)
	w.Reset(&b)
	if _, err := w.Write(text); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	c.Set(fiber.HeaderContentEncoding, "gzip")
	return c.Send(b.Bytes())
}
