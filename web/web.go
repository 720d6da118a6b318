// Package web is the HTTP server. It owns the Fiber app, its connections and the shutdown.
//
// Features that apply to all paths are implemented in a wrapper around the Fiber app, not as middleware: panic
// recovery, access log, counters, the cache headers of Nacos' paths, responses to requests without a route, and
// limits on request sizes. The packages below web/api register the routes.
package web

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
	"github.com/nacre-server/nacre/web/clientip"
	"github.com/nacre-server/nacre/web/httpconn"
	"github.com/nacre-server/nacre/web/longpoll"
	"github.com/nacre-server/nacre/web/mount"
	"github.com/nacre-server/nacre/web/origin"
)

// Config configures a Server. Settings must be valid; all other fields are optional.
type Config struct {
	// Settings are the settings of the server.
	Settings settings.Settings
	Clock    clock.Clock
	Log      *slog.Logger
	// Capacity is shared by all ports. The default knows no limits of the process.
	Capacity *capacity.Guard
	// Requests is the access log; default Log.
	Requests *slog.Logger
	// Ready returns the reasons why the server is not ready, or none if it is. It must not block.
	Ready func() []string
	// CheckOpen returns an error while the server has no data to serve. Requests that need data are then
	// rejected, because some clients never check the readiness endpoint. It is called for each request, and
	// may be nil.
	CheckOpen func() error
	// ReadyForReads answers /readyz?for=reads. It must not block, and may be nil.
	ReadyForReads func() error
	// Storage is the name of the storage backend, for /readyz.
	Storage string
	// Count is called for each response, with the kind of path ("v1", "v2", "v3", "nacos", "nacre", "other")
	// and the status. It must not block.
	Count func(kind string, status int)
	// Callers counts the same responses by application and route. It may be nil.
	Callers *callers.Counter
	// PollHeader contains the header lines for responses to waiting long polls. "" means the default of
	// package longpoll.
	PollHeader string
	// TLS is the configuration for clients that start a TLS handshake. If it is nil, TLS is not supported.
	TLS *tls.Config
	// HTTP2 handles connections that start with the HTTP/2 preface. If it is nil, they are refused.
	HTTP2 func(net.Conn)
	// OnShutdown is called during a shutdown, after the context returned by Server.Draining has ended. It
	// blocks until the clients of streams and WebSockets have received their last messages, or until ctx
	// ends. It may be nil.
	OnShutdown func(ctx context.Context)
}

// shutdownGrace is the timeout for Config.OnShutdown.
const shutdownGrace = 2 * time.Second

// Server is the HTTP server. Routes are registered on App between New and Serve.
type Server struct {
	cfg     Config
	app     *fiber.App
	handler fasthttp.RequestHandler
	conns   *httpconn.Server
	// consoleConns serves the connections to console-addr.
	consoleConns *httpconn.Server
	parker       *longpoll.Parker
	proxies      clientip.Proxies
	paths        mount.Paths
	access       *accessLog
	uploads      *uploads
	parked       atomic.Int64
	starting     string // why all requests are refused; see RefuseWhileStarting

	draining context.Context
	drain    context.CancelFunc
	stopping atomic.Bool
	build    sync.Once
}

// New returns a server that is not listening yet. Shutdown must be called at the end, even if Serve was not.
func New(cfg Config) (*Server, error) {
	if cfg.Clock == nil {
		cfg.Clock = clock.System{}
	}
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.Requests == nil {
		cfg.Requests = cfg.Log
	}
	proxies, err := clientip.Parse(cfg.Settings.TrustedProxies)
	if err != nil {
		return nil, fmt.Errorf("trusted-proxies: %w", err)
	}
	s := &Server{
		cfg: cfg, proxies: proxies,
		access:  newAccessLog(cfg.Requests, cfg.Settings.AccessLog, cfg.Settings.AccessLogRate),
		uploads: newUploads(int64(cfg.Settings.BodyLimit())),
		paths:   mount.New(mount.Config{Prefix: cfg.Settings.PathPrefix, ContextPath: cfg.Settings.ContextPath, Trusted: proxies.Via}),
	}
	s.draining, s.drain = context.WithCancel(context.Background())
	s.app = fiber.New(fiber.Config{
		AppName:               "nacre",
		BodyLimit:             cfg.Settings.BodyLimit(),
		CaseSensitive:         true,
		StrictRouting:         true,
		Immutable:             true,
		Network:               fiber.NetworkTCP,
		DisableStartupMessage: true,
		ErrorHandler:          s.onError,
	})
	s.app.Use(noteRoute, recordAPI)
	s.health()
	conns := httpconn.Config{
		Handler: s.serve, ErrorHandler: s.onUnreadable, Capacity: cfg.Capacity,
		HeaderReceived: s.uploads.received, ExpectHandler: s.onExpect,
		TLS: cfg.TLS, HTTP2: cfg.HTTP2, Log: cfg.Log, MaxBody: cfg.Settings.BodyLimit(), MaxHead: maxHead, IdleTimeout: cfg.Settings.HTTPIdleTimeout,
		FilesInMemory: cfg.Settings.HasMasterKey(), // uploaded configurations must not be stored as plaintext
	}
	if s.conns, err = httpconn.New(conns); err != nil {
		return nil, err
	}
	conns.Handler, conns.HTTP2 = s.serveConsole, nil
	if s.consoleConns, err = httpconn.New(conns); err != nil {
		return nil, errors.Join(err, s.conns.Shutdown(context.Background()))
	}
	s.parker = longpoll.New(longpoll.Config{MaxWaiting: cfg.Settings.LongPollMaxWaiting, Header: cfg.PollHeader, Log: cfg.Log})
	return s, nil
}

// auditContexts holds one context per family of paths. It tells the audit log which API a change came
// through.
var auditContexts = [families]context.Context{
	familyOther: journal.WithSource(context.Background(), journal.ByConsole),
	familyV1:    journal.WithSource(context.Background(), journal.ByV1),
	familyV2:    journal.WithSource(context.Background(), journal.ByV2),
	familyV3:    journal.WithSource(context.Background(), journal.ByV3),
	familyNacos: context.Background(),
	familyOwn:   journal.WithSource(context.Background(), journal.ByOwnAPI),
}

// recordAPI sets the request's context from auditContexts, unless the method is GET, which changes nothing.
func recordAPI(c *fiber.Ctx) error {
	if c.Method() != fiber.MethodGet {
		c.SetUserContext(auditContexts[familyOf(c.Context().Path())])
	}
	return c.Next()
}

// App returns the Fiber app. Routes must be registered before Serve.
func (s *Server) App() *fiber.App { return s.app }

// Parker returns the parker, which keeps long polls waiting.
func (s *Server) Parker() *longpoll.Parker { return s.parker }

// Draining returns a context that ends when the server starts to shut down. Handlers that wait must then
// finish their responses.
func (s *Server) Draining() context.Context { return s.draining }

// ClientIP returns the address of the client; see package clientip. The string remains valid after the
// request.
func (s *Server) ClientIP(c *fiber.Ctx) string { return s.proxies.Of(c) }

// IsProxy reports whether an IP address is that of a trusted proxy.
func (s *Server) IsProxy(ip string) bool { return s.proxies.Trusts(ip) }

// HidesClient reports whether ClientIP is too uncertain to grant access. That is so if a trusted proxy doesn't forward the
// client's address, if the proxy isn't trusted, or if it is trusted only as a part of a range, such as that of all pods.
func (s *Server) HidesClient(c *fiber.Ctx) bool {
	if s.proxies.Via(c.Context()) {
		return s.IsProxy(s.proxies.Singles().Of(c))
	}
	return clientip.HasProxyHeaders(c)
}

// Listen opens a TCP listener on addr, host:port.
func Listen(addr string) (net.Listener, error) {
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", addr, err)
	}
	return ln, nil
}

// Serve serves connections from ln, a TCP listener, until Shutdown is called. It closes ln at the end.
func (s *Server) Serve(ln net.Listener) error {
	s.routes()
	return s.conns.Serve(ln)
}

// routes builds the handler from the routes registered so far.
func (s *Server) routes() { s.build.Do(func() { s.handler = s.app.Handler() }) }

// ServeConsole is like Serve, but clients of ln can only use the console; see console.Separate.
func (s *Server) ServeConsole(ln net.Listener) error {
	s.routes()
	return s.consoleConns.Serve(ln)
}

// Shutdown stops the server. It marks the server as not ready, ends all waiting polls with an empty response, and
// stops accepting connections. It then waits for requests in flight until ctx ends or the drain timeout expires,
// and closes all connections, including hijacked ones. It returns an error if requests were cut off. A second call
// returns nil immediately.
func (s *Server) Shutdown(ctx context.Context) error {
	if s.stopping.Swap(true) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Settings.DrainTimeout)
	defer cancel()
	s.drain()
	pollErr := s.parker.Drain(ctx)
	if s.cfg.OnShutdown != nil { // hijacked connections are closed below, even if they are still in use
		words, done := context.WithTimeout(ctx, shutdownGrace)
		s.cfg.OnShutdown(words)
		done()
	}
	console := make(chan error, 1)
	go func() { console <- s.consoleConns.Shutdown(ctx) }()
	err := errors.Join(s.conns.Shutdown(ctx), <-console)
	s.parker.Close()
	s.access.flush()
	if err == nil {
		err = pollErr
	}
	return err
}

// serve maps the path that the client sent to the path of a route (see package mount) and handles the
// request.
func (s *Server) serve(ctx *fasthttp.RequestCtx) {
	s.paths.RewriteRequest(ctx)
	s.handle(ctx)
	s.paths.RewriteResponse(ctx)
	unchunk(ctx)
	if delay := refusalDelay(ctx); delay > 0 {
		s.parker.DelayRefusal(ctx, delay)
	}
}

// refusalDelay returns how long to hold back a response. Some SDKs repeat a refused poll or read without a pause. The
// delay of reads is short, because Java 1.x allows 3 s for trying all nodes.
func refusalDelay(ctx *fasthttp.RequestCtx) time.Duration {
	switch {
	case ctx.Response.StatusCode() != fiber.StatusServiceUnavailable:
		return 0
	case ctx.IsPost() && bytes.HasSuffix(ctx.Path(), []byte("/v1/cs/configs/listener")):
		return time.Second
	case ctx.IsGet() && bytes.HasSuffix(ctx.Path(), []byte("/v1/cs/configs")):
		return 250 * time.Millisecond
	}
	return 0
}

// serveConsole handles a request to the console's own address, console-addr.
func (s *Server) serveConsole(ctx *fasthttp.RequestCtx) {
	mount.MarkConsole(ctx)
	// Nacos 3 serves the health checks of its console without a context path, and its Kubernetes manifests use them.
	if path := ctx.Path(); bytes.HasPrefix(path, []byte("/v3/console/health/")) {
		ctx.URI().SetPath(mount.Context + string(path))
	}
	s.serve(ctx)
}

// handle runs the checks that apply to all requests, calls the Fiber app, and records the request. The path
// must already be mapped.
func (s *Server) handle(ctx *fasthttp.RequestCtx) {
	defer s.recoverPanic(ctx)
	family := familyOf(ctx.Path())
	if family != familyOther {
		noCache(&ctx.Response.Header)
	}
	// Remove the header, so that Fiber and fasthttp don't decompress the body. They would do so without a
	// size limit. Tomcat doesn't decompress bodies either.
	ctx.Request.Header.Del(fiber.HeaderContentEncoding)
	encrypted := s.isTLS(ctx)
	// Editors read the MCP registry from an origin of their own.
	shared := family == familyNacos && mount.IsRegistry(string(ctx.Path()))
	switch {
	case !encrypted && s.requiresTLS(ctx):
		s.toTLS(ctx, family)
	case shared && origin.Share(ctx):
	case family != familyOther && !shared && !origin.Harmless(&ctx.Request.Header):
		s.sendContainerError(ctx, fiber.StatusForbidden, "cross-site browser requests are not allowed")
	case family == familyOther && tooManyPairs(ctx):
		s.sendContainerError(ctx, fiber.StatusBadRequest, fmt.Sprintf("the request has too many parameters: at most %d are allowed", maxPairs))
	default:
		if reason := s.unavailableReason(ctx, family); reason != nil {
			s.sendContainerFault(ctx, fiber.StatusServiceUnavailable, reason)
			break
		}
		s.handler(ctx)
	}
	if s.stopping.Load() || s.starting != "" {
		ctx.SetConnectionClose()
	}
	s.uploads.release(ctx)
	s.recordRequest(ctx, family)
	keepEventSourceAlive(ctx)
}

// unavailableReason returns why a request can't be served yet, or nil if it can. Requests that need data are
// rejected while the server has none. Otherwise clients would conclude that all their configurations and
// services were removed.
func (s *Server) unavailableReason(ctx *fasthttp.RequestCtx, family family) error {
	if s.starting != "" && !health(ctx.Path()) {
		return fault.New(fault.Unavailable, "%s", s.starting)
	}
	if s.cfg.CheckOpen == nil || family == familyOther {
		return nil
	}
	err := s.cfg.CheckOpen()
	if err == nil {
		return nil
	}
	open := !hasAny(ctx.Path(), "/cs/", "/ns/", "/namespace", "/prometheus", "/auth/", "/ai/") && !mount.IsRegistry(string(ctx.Path()))
	if family == familyOwn {
		open = hasAny(ctx.Path(), "/status", "/cluster", "/openapi.json") || isPartOfRestore(ctx.Path(), err) || isPartOfRescue(ctx.Path(), err)
	}
	if open {
		return nil
	}
	return fault.New(fault.Unavailable, "%s", fault.TextOf(err)).WithCode(fault.CodeOf(err))
}

// isPartOfRestore reports whether a request can end the wait for a restore that err stands for.
func isPartOfRestore(path []byte, err error) bool {
	return fault.CodeOf(err) == backup.CodeAwaited && hasAny(path, "/archive/tickets", "/archive/parts", "/archive/restore", "/archive/backups")
}

// isPartOfRescue reports whether a request is for a backup, and err says that this node has data that it must not serve.
// Such a request is served in spite of the error, so that the operator can save the node's data.
func isPartOfRescue(path []byte, err error) bool {
	isBackup := bytes.HasSuffix(path, []byte("/archive")) || hasAny(path, "/archive/tickets")
	return isBackup && backup.AllowsRescue(err)
}

func hasAny(path []byte, parts ...string) bool {
	for _, part := range parts {
		if bytes.Contains(path, []byte(part)) {
			return true
		}
	}
	return false
}

// noCache sets the headers that Nacos' framework adds to every response. Handlers replace them where the
// protocol requires it.
func noCache(h *fasthttp.ResponseHeader) {
	h.SetCanonical(headerCacheControl, valueNoCache)
	h.SetCanonical(headerPragma, valuePragma)
	h.SetCanonical(headerExpires, valueExpires)
}

var (
	headerCacheControl = []byte(fiber.HeaderCacheControl)
	headerPragma       = []byte(fiber.HeaderPragma)
	headerExpires      = []byte(fiber.HeaderExpires)
	valueNoCache       = []byte("no-cache, no-store, max-age=0, must-revalidate")
	valuePragma        = []byte("no-cache")
	valueExpires       = []byte("0")
)

// recoverPanic recovers from a panic, logs it, and responds with status 500.
func (s *Server) recoverPanic(ctx *fasthttp.RequestCtx) {
	p := recover()
	if p == nil {
		return
	}
	s.cfg.Log.Error("request panicked", "method", string(ctx.Method()), "path", string(ctx.Path()),
		"panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	ctx.Response.Reset()
	s.sendContainerError(ctx, fiber.StatusInternalServerError, "internal error")
	s.uploads.release(ctx)
	s.recordRequest(ctx, familyOf(ctx.Path()))
}

// recordRequest counts and logs a request. It is called after the response, or after the connection was hijacked,
// for example for a long poll.
func (s *Server) recordRequest(ctx *fasthttp.RequestCtx, family family) {
	status := ctx.Response.StatusCode()
	if ctx.Hijacked() {
		s.parked.Add(1) // hijacked: the response, if any, is sent later
	} else if s.cfg.Count != nil {
		s.cfg.Count(familyNames[family], status)
		s.cfg.Callers.Count(callOf(ctx), family != familyOther && status >= fiber.StatusInternalServerError)
	}
	if status == fiber.StatusOK && isProbe(ctx.Path()) {
		return
	}
	isQuiet := s.cfg.Settings.AtTerminal && !s.access.every
	if isQuiet && isRoutine(ctx, family, status) {
		return
	}
	if start := ctx.Time(); s.access.wants(start, status) {
		duration := time.Duration(0)
		if !start.IsZero() {
			duration = clock.Mono().Sub(start)
		}
		s.access.write(ctx, status, duration)
	}
}

func (s *Server) health() {
	s.app.Get("/livez", func(c *fiber.Ctx) error {
		c.Set(fiber.HeaderCacheControl, "no-store")
		return c.SendString("ok\n")
	})
	storage := ""
	if s.cfg.Storage != "" {
		storage = "storage: " + s.cfg.Storage + "\n"
	}
	s.app.Get("/readyz", func(c *fiber.Ctx) error {
		c.Set(fiber.HeaderCacheControl, "no-store")
		reasons := s.NotReady()
		switch purpose := c.Query("for"); {
		case purpose != "" && purpose != "reads":
			return c.Status(fiber.StatusBadRequest).SendString("the parameter for must be reads, or left out\n")
		case purpose == "reads" && s.cfg.ReadyForReads != nil && s.draining.Err() == nil:
			reasons = nil
			if err := s.cfg.ReadyForReads(); err != nil {
				reasons = []string{fault.TextOf(err)}
			}
		}
		if len(reasons) == 0 {
			return c.SendString("ready\n" + storage)
		}
		c.Status(fiber.StatusServiceUnavailable)
		text := "not ready\n"
		for _, r := range reasons {
			text += "- " + r + "\n"
		}
		addAdvice(c.Context(), advice.ForStatus(text))
		return c.SendString(text + storage)
	})
}

// ServeMetrics serves /metrics with h. Access control must have been registered on App before.
func (s *Server) ServeMetrics(h http.Handler) { s.app.Get("/metrics", serveHTTP(h)) }

// NotReady returns the reasons why the server is not ready, or none if it is. Nacos' readiness endpoints use
// it, too.
func (s *Server) NotReady() []string {
	if s.draining.Err() != nil {
		return []string{"the server is stopping"}
	}
	if s.cfg.Ready == nil {
		return nil
	}
	return s.cfg.Ready()
}

// Stats contains the HTTP server's figures for metrics.
type Stats struct {
	Conns httpconn.Stats
	Polls longpoll.Stats
	// Parked is the number of requests that became waiting polls, AccessLogDropped the number of requests
	// that the access log omitted.
	Parked, AccessLogDropped int64
}

// Stats returns the current figures.
func (s *Server) Stats() Stats {
	conns, console := s.conns.Stats(), s.consoleConns.Stats()
	conns.Open, conns.Accepted = conns.Open+console.Open, conns.Accepted+console.Accepted
	return Stats{Conns: conns, Polls: s.parker.Stats(), Parked: s.parked.Load(), AccessLogDropped: s.access.total.Load()}
}

// readTimeout returns the read timeout for a body of size bytes.
func readTimeout(size int64) time.Duration {
	return httpconn.BodyGrace + time.Duration(size)*time.Second/httpconn.BodyPace
}
