// Package origin distinguishes browser requests that come from this server's own pages from those that come
// from other sites. Clients that are not browsers don't send an origin and are not restricted.
package origin

import (
	"bytes"
	"net/url"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

// Evidence is what the caller knows about a request. Unlike the Host header, it passes a proxy unchanged.
type Evidence struct {
	// Token means that the request has a secret that only the pages of its session know.
	Token bool
	// Address is an origin under which this browser is known to reach the server, "" for none.
	Address string
}

// Own reports whether a request comes from a page of this server, directly from the user, or from a client that
// isn't a browser. Browsers state the source in the Sec-Fetch-Site header, which pages can't modify. Over plain
// HTTP, browsers send this header only to localhost, and for WebSockets it is unreliable. But they send the Origin header
// with all requests that could change something.
func Own(h *fasthttp.RequestHeader, e Evidence) bool {
	from := h.PeekCanonical([]byte(headerFrom))
	switch {
	case len(from) > 0 && len(h.Peek(fiber.HeaderSecWebSocketKey)) == 0:
		return own(from)
	case e.Token:
		return true
	case e.Address != "" && e.Address == string(h.Peek(fiber.HeaderOrigin)):
		return true
	}
	return matchesHost(h)
}

// IsStated reports whether a browser has named the source of a request.
func IsStated(h *fasthttp.RequestHeader) bool {
	return len(h.PeekCanonical([]byte(headerFrom))) > 0 || len(h.Peek(fiber.HeaderOrigin)) > 0
}

// OfScript returns the origin that the console's script has sent, "" for none. A page of another origin can't send
// that header, because the server allows it in no CORS preflight.
func OfScript(h *fasthttp.RequestHeader) string { return string(h.Peek("Nacre-Origin")) }

// CrossSite reports whether another site made the browser send a request, for example with a link. `hasStrictCookie`
// tells whether a cookie with SameSite=Strict has arrived, which is the only evidence over plain HTTP.
func CrossSite(h *fasthttp.RequestHeader, hasStrictCookie bool) bool {
	if from := h.PeekCanonical([]byte(headerFrom)); len(from) > 0 {
		return string(from) == "cross-site"
	}
	return isBrowser(h) && !hasStrictCookie
}

// OwnGet is like Own, but for the state-changing GET requests in Nacos' API. Browsers send no Origin with a GET
// request and, over plain HTTP, no Sec-Fetch-Site either. Any site could therefore trigger such a request with an
// image. Without Sec-Fetch-Site, OwnGet accepts only clients that are not browsers.
func OwnGet(h *fasthttp.RequestHeader) bool {
	if from := h.PeekCanonical([]byte(headerFrom)); len(from) > 0 {
		return own(from)
	}
	return !isBrowser(h)
}

func isBrowser(h *fasthttp.RequestHeader) bool {
	return bytes.HasPrefix(h.UserAgent(), []byte("Mozilla/"))
}

const headerFrom = "Sec-Fetch-Site"

func own(from []byte) bool { return string(from) == "same-origin" || string(from) == "none" }

// matchesHost reports whether the Origin header is missing, or names the requested host or the one in X-Forwarded-Host.
// Other sites can't make a browser send X-Forwarded-Host.
func matchesHost(h *fasthttp.RequestHeader) bool {
	origin := h.Peek(fiber.HeaderOrigin)
	if len(origin) == 0 {
		return true
	}
	u, err := url.Parse(string(origin))
	if err != nil || u.Host == "" {
		return false
	}
	asked, _, _ := bytes.Cut(h.Peek(fiber.HeaderXForwardedHost), []byte(","))
	return strings.EqualFold(u.Host, string(h.Host())) || strings.EqualFold(u.Host, string(bytes.TrimSpace(asked)))
}

// Harmless reports whether an API may respond to a request. Changes must satisfy Own. Reads may also come
// from a link on another site, because that site can't see the response. Reads by scripts, images or styles
// of another site are rejected.
func Harmless(h *fasthttp.RequestHeader) bool {
	if !h.IsGet() && !h.IsHead() {
		return Own(h, Evidence{})
	}
	from := h.PeekCanonical([]byte(headerFrom))
	return len(from) == 0 || own(from) || string(h.Peek("Sec-Fetch-Mode")) == "navigate"
}

// Foreign reports whether a script or an element of another site sent a request.
func Foreign(h *fasthttp.RequestHeader) bool { return !Harmless(h) || !matchesHost(h) }

// Share lets the script of another site read the response, unless it made the browser add cookies. It answers a CORS
// preflight, and reports whether the request was one.
func Share(ctx *fasthttp.RequestCtx) (preflight bool) {
	h := &ctx.Response.Header
	h.Set(fiber.HeaderVary, fiber.HeaderOrigin)
	if Foreign(&ctx.Request.Header) {
		h.Set(fiber.HeaderAccessControlAllowOrigin, "*")
	}
	if !ctx.IsOptions() {
		return false
	}
	h.Set(fiber.HeaderAccessControlAllowMethods, "GET, OPTIONS")
	h.Set(fiber.HeaderAccessControlAllowHeaders, "Authorization, Content-Type")
	ctx.SetStatusCode(fiber.StatusNoContent)
	return true
}
