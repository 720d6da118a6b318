package web

import (
	"bytes"
	"context"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/web/httpconn"
)

// family is the API or area that a request path belongs to. Requests are counted per family.
type family uint8

const (
	familyOther family = iota
	familyV1
	familyV2
	familyV3
	familyNacos // paths under /nacos without an API version
	familyOwn
	families
)

var familyNames = [families]string{"other", "v1", "v2", "v3", "nacos", "nacre"}

func familyOf(path []byte) family {
	rest, ok := bytes.CutPrefix(path, []byte("/nacos/"))
	if !ok {
		if bytes.HasPrefix(path, []byte("/nacre/")) {
			return familyOwn
		}
		return familyOther
	}
	if len(rest) > 2 && rest[0] == 'v' && rest[2] == '/' && rest[1] >= '1' && rest[1] <= '3' {
		return familyV1 + family(rest[1]-'1')
	}
	return familyNacos
}

// isProbe reports whether a path is one of the server's own health checks, including those that Nacos has.
func isProbe(path []byte) bool {
	switch string(path) {
	case "/livez", "/readyz", "/nacos/actuator/health",
		"/nacos/v1/console/health/liveness", "/nacos/v1/console/health/readiness",
		"/nacos/v2/console/health/liveness", "/nacos/v2/console/health/readiness",
		"/nacos/v3/console/health/liveness", "/nacos/v3/console/health/readiness",
		"/nacos/v3/admin/core/state/liveness", "/nacos/v3/admin/core/state/readiness":
		return true
	}
	return false
}

// isRoutine reports whether a request is an ordinary one of the console or the command line, which show their results themselves.
func isRoutine(ctx *fasthttp.RequestCtx, family family, status int) bool {
	h := &ctx.Request.Header
	isOK := status < fiber.StatusBadRequest
	switch {
	case family == familyOther:
		return isOK && string(ctx.Path()) != "/metrics"
	case family != familyOwn:
		return false
	case len(h.Peek("Nacre-Namespace")) > 0: // the command line, which also asks whether something exists
		return isOK || status == fiber.StatusNotFound
	}
	return isOK && len(h.Peek(fiber.HeaderCookie)) > 0 // the console's scripts
}

// accessLog logs requests. In sampled mode, it logs at most `rate` requests per second and reserves half of that
// for errors. It also logs how many requests it omitted.
type accessLog struct {
	log     *slog.Logger
	every   bool
	rate    int64
	plain   int64 // share of `rate` available to successful requests
	second  atomic.Int64
	shown   atomic.Int64 // requests logged in the current second
	dropped atomic.Int64 // requests omitted since the last flush
	total   atomic.Int64
}

func newAccessLog(log *slog.Logger, mode string, rate int) *accessLog {
	a := &accessLog{log: log}
	switch mode {
	case settings.AccessOn:
		a.every = true
	case settings.AccessSampled:
		a.rate = max(int64(rate), 0)
		a.plain = (a.rate + 1) / 2
	}
	return a
}

// wants reports whether to log a request that started at t.
func (a *accessLog) wants(t time.Time, status int) bool {
	if a.every || a.rate == 0 {
		return a.every
	}
	if now := t.Unix(); now > a.second.Load() {
		if last := a.second.Swap(now); last < now {
			a.shown.Store(0)
			a.flush()
		}
	}
	limit := a.plain
	if status >= 400 {
		limit = a.rate
	}
	if a.shown.Load() < limit && a.shown.Add(1) <= limit {
		return true
	}
	a.dropped.Add(1)
	a.total.Add(1)
	return false
}

// flush logs the number of omitted requests.
func (a *accessLog) flush() {
	if n := a.dropped.Swap(0); n > 0 {
		a.log.Info("requests omitted from log", "count", n)
	}
}

// write logs a request without its query string, which may contain tokens and contents.
func (a *accessLog) write(ctx *fasthttp.RequestCtx, status int, duration time.Duration) {
	peer := ""
	if c, ok := httpconn.Of(ctx); ok {
		peer = c.PeerIP()
	}
	attrs := []slog.Attr{slog.String("method", string(ctx.Method())), slog.String("path", string(ctx.Path())),
		slog.Int("status", status), slog.Duration("took", duration.Round(time.Microsecond)), slog.String("peer", peer)}
	if via := ctx.Request.Header.Peek(fiber.HeaderXForwardedFor); len(via) > 0 {
		attrs = append(attrs, slog.String("forwarded", string(via)))
	}
	if ctx.Hijacked() {
		attrs = append(attrs, slog.Bool("waits", true))
	}
	if status == fiber.StatusServiceUnavailable && string(ctx.Path()) == "/readyz" { // such lines fill the end of an unready pod's log
		attrs = append(attrs, slog.String("answer", string(ctx.Response.Body())))
	}
	a.log.LogAttrs(context.Background(), slog.LevelInfo, "request", attrs...)
}

// serveHTTP adapts a net/http handler to Fiber.
func serveHTTP(h http.Handler) fiber.Handler {
	fast := fasthttpadaptor.NewFastHTTPHandler(h)
	return func(c *fiber.Ctx) error {
		fast(c.Context())
		return nil
	}
}
