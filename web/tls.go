package web

import (
	"bytes"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/web/httpconn"
	"github.com/nacre-server/nacre/web/mount"
)

// isTLS reports whether the request arrived over TLS at this server. If so, it sets the header that a TLS
// proxy would set, because Fiber doesn't recognize the TLS connections of package httpconn.
func (s *Server) isTLS(ctx *fasthttp.RequestCtx) bool {
	if s.cfg.TLS == nil {
		return false
	}
	c, ok := httpconn.Of(ctx)
	if !ok || !c.Secure() {
		return false
	}
	h := &ctx.Request.Header
	h.Del(fiber.HeaderXForwardedProtocol)
	h.Del(fiber.HeaderXUrlScheme)
	h.Set(fiber.HeaderXForwardedProto, "https")
	return true
}

// health reports whether path is a health endpoint. Health endpoints are served without TLS, too, because
// process supervisors request them that way.
func health(path []byte) bool { return string(path) == "/livez" || string(path) == "/readyz" }

// forwardsTLS reports whether a proxy says that it received the request over TLS.
func forwardsTLS(ctx *fasthttp.RequestCtx) bool {
	first, _, _ := strings.Cut(string(ctx.Request.Header.Peek(fiber.HeaderXForwardedProto)), ",") // each proxy may add its own
	return strings.EqualFold(first, "https")
}

// allowsPlaintext reports whether an unencrypted request is served in spite of tls-only: it is a health check, or a
// trusted proxy on this machine has decrypted it. Health checks through other proxies fail, like their other requests.
func (s *Server) allowsPlaintext(ctx *fasthttp.RequestCtx) bool {
	if forwardsTLS(ctx) {
		return ctx.RemoteIP().IsLoopback() && s.proxies.Via(ctx)
	}
	return health(ctx.Path())
}

// requiresTLS reports whether an unencrypted request must be redirected or refused.
func (s *Server) requiresTLS(ctx *fasthttp.RequestCtx) bool {
	if s.cfg.Settings.TLSOnly {
		return !s.allowsPlaintext(ctx)
	}
	return s.cfg.TLS != nil && isConsolePage(ctx.Path()) && s.crossesNetworkInPlaintext(ctx)
}

func isConsolePage(path []byte) bool {
	return string(path) == "/console" || bytes.HasPrefix(path, []byte("/console/"))
}

// isFromSecureContext reports whether a browser has sent the request to an address with https://, or to localhost. Only those
// get the headers of Fetch Metadata, so they also reveal a proxy that has ended TLS without saying so.
func isFromSecureContext(ctx *fasthttp.RequestCtx) bool {
	return len(ctx.Request.Header.Peek("Sec-Fetch-Mode")) > 0
}

// crossesNetworkInPlaintext reports whether an unencrypted request comes from another machine, and no proxy on this machine or
// in trusted-proxies may have ended TLS for it.
func (s *Server) crossesNetworkInPlaintext(ctx *fasthttp.RequestCtx) bool {
	isLocal := ctx.RemoteIP().IsLoopback()
	if !isLocal && !s.proxies.Via(ctx) {
		return !isFromSecureContext(ctx) || !isLocalhost(string(ctx.Host())) // localhost leads here through a container's port
	}
	switch h := &ctx.Request.Header; {
	case forwardsTLS(ctx) || isFromSecureContext(ctx):
		return false
	case len(h.Peek(fiber.HeaderXForwardedProto)) > 0:
		return true
	default: // a proxy that doesn't name the scheme would make a redirect loop, but a trusted network can have clients, too
		return !isLocal && !s.proxies.Singles().Via(ctx) && len(h.Peek(fiber.HeaderXForwardedFor)) == 0
	}
}

func isLocalhost(hostPort string) bool {
	host := (&url.URL{Host: hostPort}).Hostname()
	return host == "localhost" || strings.HasSuffix(host, ".localhost") || net.ParseIP(host).IsLoopback()
}

// hasCredentials reports whether a request has a token or password.
func hasCredentials(ctx *fasthttp.RequestCtx) bool {
	return slices.ContainsFunc([]string{fiber.HeaderAuthorization, "accessToken", "password"}, func(name string) bool {
		return len(ctx.Request.Header.Peek(name)) > 0 || ctx.QueryArgs().Has(name)
	})
}

// plainPort is the default port of http://, which browsers omit.
const plainPort = 80

// toTLS responds to an unencrypted request when TLS is required: it redirects browsers to https and returns
// an error to API clients.
func (s *Server) toTLS(ctx *fasthttp.RequestCtx, family family) {
	if forwardsTLS(ctx) || isFromSecureContext(ctx) && !isLocalhost(string(ctx.Host())) { // a redirect would loop
		text := "this server requires TLS: the proxy must connect with https://"
		if !s.cfg.Settings.TLSOnly {
			text = "the console requires TLS: the proxy must connect with https://, or be listed in trusted-proxies"
		}
		s.sendContainerError(ctx, fiber.StatusBadRequest, text)
		return
	}
	// Prometheus would follow a redirect, and keep sending its token unencrypted.
	leaksToken := string(ctx.Path()) == "/metrics" && hasCredentials(ctx)
	if family == familyOther && !leaksToken && ctx.IsGet() && len(ctx.Host()) > 0 {
		ctx.Response.Header.Set(fiber.HeaderCacheControl, "no-store")
		host := string(ctx.Host())
		if a, ok := ctx.LocalAddr().(*net.TCPAddr); ok && a.Port == plainPort && !strings.HasSuffix(host, ":"+strconv.Itoa(plainPort)) {
			host += ":" + strconv.Itoa(plainPort) // otherwise, the redirect would lead to port 443
		}
		ctx.Redirect("https://"+host+mount.Base(ctx)+string(ctx.RequestURI()), fiber.StatusFound)
		return
	}
	s.sendContainerError(ctx, fiber.StatusBadRequest, "this server requires TLS: use https://")
}
