// Package forwarded recognizes requests that a proxy forwards from another machine to a loopback address, where
// requests need no login by default.
package forwarded

import (
	"bytes"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/web/httpconn"
	"github.com/nacre-server/nacre/web/mount"
)

// memory is how long a proxy counts as present after its last request.
const memory = 24 * time.Hour

// Watch looks for forwarded requests on a server that listens only on loopback addresses.
type Watch struct {
	Clock clock.Clock
	// RequireLogin makes forwarded requests need a login. Otherwise, they are only noticed.
	RequireLogin bool

	lastMs atomic.Int64
}

type loginKey struct{}

// Handle is the middleware. It must come before the guards.
func (w *Watch) Handle(c *fiber.Ctx) error {
	if !mount.IsConsole(c.Context()) && isForwarded(&c.Request().Header, isTLS(c)) { // console-addr always needs a login
		w.lastMs.Store(clock.Millis(w.Clock))
		if w.RequireLogin {
			c.Locals(loginKey{}, true)
		}
	}
	return c.Next()
}

// Seen reports whether a request was forwarded recently.
func (w *Watch) Seen() bool {
	last := w.lastMs.Load()
	return last != 0 && clock.Millis(w.Clock)-last < memory.Milliseconds()
}

// NeedsLogin reports whether a request must be treated as if authentication were on.
func NeedsLogin(c *fiber.Ctx) bool { return c.Locals(loginKey{}) != nil }

func isTLS(c *fiber.Ctx) bool {
	conn, ok := httpconn.Of(c.Context())
	return ok && conn.Secure()
}

// proxyHeaders are the request headers that reveal a proxy. They are spelled as fasthttp normalizes them.
var proxyHeaders = []string{"X-Forwarded-For", "X-Real-Ip", "Forwarded", "X-Forwarded-Host", "Via"}

// isForwarded reports whether a request shows signs of a proxy. The client's address in a header doesn't matter: a proxy
// passes on the headers that it doesn't set, so any client could claim to be local.
func isForwarded(h *fasthttp.RequestHeader, overTLS bool) bool {
	return hasProxyHeaders(h, overTLS) || isRemoteAddress(h.Host())
}

// HasProxyHeaders reports whether a request has a header that proxies add, such as X-Forwarded-For or Via.
func HasProxyHeaders(c *fiber.Ctx) bool { return hasProxyHeaders(&c.Request().Header, isTLS(c)) }

func hasProxyHeaders(h *fasthttp.RequestHeader, overTLS bool) bool {
	// X-Forwarded-Proto reveals a proxy only without TLS, because the server itself adds this header to TLS requests.
	if !overTLS && len(h.PeekCanonical([]byte(fiber.HeaderXForwardedProto))) > 0 {
		return true
	}
	for _, name := range proxyHeaders {
		if len(h.PeekCanonical([]byte(name))) > 0 {
			return true
		}
	}
	// A bare proxy_pass of nginx adds only this, which is redundant in HTTP/1.0.
	return !h.IsHTTP11() && bytes.Contains(h.RawHeaders(), []byte("Connection: close"))
}

// isRemoteAddress reports whether a Host header has an IP address that can't lead directly to a loopback listener. Names
// prove nothing, because developers map them to 127.0.0.1.
func isRemoteAddress(header []byte) bool {
	if bytes.HasPrefix(header, []byte("127.")) || bytes.HasPrefix(header, []byte("localhost")) {
		return false // without an allocation
	}
	host, _, err := net.SplitHostPort(string(header))
	if err != nil {
		host = strings.Trim(string(header), "[]")
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && !ip.IsLoopback() && !ip.IsUnspecified()
}
