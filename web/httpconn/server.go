// Package httpconn serves HTTP connections with fasthttp, and keeps idle connections without a goroutine and
// buffers.
//
// A connection is a Conn. While a request is read and handled, it has a goroutine and buffers. Between
// requests, it is only registered in an epoll set and uses about a kilobyte. Connections can also leave their
// server in three ways:
//
//   - Request heads of more than 16 KiB are rare, and buffers for them are large. If a head fills the normal
//     buffer, the connection moves to a second server with large buffers, together with the bytes read so far.
//     This server handles a limited number of requests at once. The connection returns after the response.
//   - A handler can take a connection away from the server (Detach) and return it later (Conn.Resume). Package
//     longpoll uses this for long polls.
//   - A connection that starts with the HTTP/2 preface is passed to another handler.
//
// All of these work in the same way: Conn.Read returns io.EOF, so fasthttp closes the connection, and
// Conn.Close hands it over instead.
package httpconn

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/rawio"
)

// Config configures a Server. Handler and ErrorHandler are required.
type Config struct {
	Handler fasthttp.RequestHandler
	// ErrorHandler responds to requests that could not be read. It must call Conn.HandOver first.
	ErrorHandler func(ctx *fasthttp.RequestCtx, err error)
	// HeaderReceived and ExpectHandler are passed to fasthttp.Server. They may be nil.
	HeaderReceived func(*fasthttp.RequestHeader) fasthttp.RequestConfig
	ExpectHandler  func(*fasthttp.RequestCtx) int
	// TLS is the configuration for clients that start a TLS handshake. If it is nil, TLS is not supported.
	TLS *tls.Config
	// HTTP2 handles HTTP/2 connections. If it is nil, they are refused with status 505.
	HTTP2 func(net.Conn)
	Log   *slog.Logger
	// Capacity is shared by all ports. The default knows no limits of the process.
	Capacity *capacity.Guard

	// HeadBuffer is the size in bytes of the read buffer of an active connection; default 16 KiB.
	HeadBuffer int
	// MaxHead is the maximum size of a request head in bytes; default 512 KiB.
	MaxHead int
	// MaxLargeHeads is the maximum number of concurrent requests with a head larger than HeadBuffer; default
	// 64.
	MaxLargeHeads int
	// MaxBody is the maximum size of a body in bytes; default 4 MiB.
	MaxBody int
	// FilesInMemory keeps uploaded files in memory. By default, files of more than 16 MiB are written to the
	// folder for temporary files.
	FilesInMemory bool
	// HeadTimeout is the timeout for reading a request's head and a small body, from the first byte; default
	// 10 s.
	HeadTimeout time.Duration
	// Stall is the maximum time that a client may send nothing while its request body is being read; default 12 s.
	// It applies only to bodies whose read deadline is more than Stall away.
	Stall time.Duration
	// Grace is how long a body may lag behind the minimum rate (Pace); default BodyGrace. It applies to the same
	// bodies as Stall.
	Grace time.Duration
	// Pace is the minimum rate of a body in bytes per second; default BodyPace. It applies to the same bodies
	// as Stall. Slower clients would occupy memory that others need.
	Pace int
	// IdleRelease is the idle time after which a connection releases its goroutine and buffers; default 5 s.
	IdleRelease time.Duration
	// IdleTimeout is the idle time after which a connection is closed; default 75 s.
	IdleTimeout time.Duration
}

const (
	// BodyPace is the default of Config.Pace in bytes per second.
	BodyPace = 128 << 10
	// BodyGrace is the default of Config.Grace.
	BodyGrace = 15 * time.Second
)

func (c Config) withDefaults() Config {
	set := func(p *int, v int) {
		if *p <= 0 {
			*p = v
		}
	}
	set(&c.HeadBuffer, 16<<10)
	set(&c.MaxHead, 512<<10)
	set(&c.MaxLargeHeads, 64)
	set(&c.MaxBody, 4<<20)
	set(&c.Pace, BodyPace)
	span := func(p *time.Duration, v time.Duration) {
		if *p <= 0 {
			*p = v
		}
	}
	span(&c.HeadTimeout, 10*time.Second)
	span(&c.Stall, 12*time.Second)
	span(&c.Grace, BodyGrace)
	span(&c.IdleRelease, 5*time.Second)
	span(&c.IdleTimeout, 75*time.Second)
	if c.Log == nil {
		c.Log = slog.Default()
	}
	if c.Capacity == nil {
		c.Capacity = capacity.New(c.Log, nil)
	}
	return c
}

const (
	// idleWorkers is the maximum number of worker goroutines that wait for a connection. Idle workers keep their
	// enlarged stacks for the next request, so this limit bounds stack memory.
	idleWorkers = 64
	// idleWorker is how long a worker waits for a connection before it ends.
	idleWorker = 10 * time.Second

	// Limits for lingerClose: the duration and the bytes read per connection, and the number of concurrent
	// connections.
	lingerTime  = 3 * time.Second
	lingerBytes = 64 << 20
	lingerConns = 64
)

// Server accepts and serves connections. All its methods are safe for concurrent use.
type Server struct {
	cfg        Config
	epoch      time.Time
	headBuffer int
	small      *fasthttp.Server
	large      *fasthttp.Server
	waiter     *waiter

	draining      atomic.Bool
	active        atomic.Int64 // connections that have a goroutine
	handshakes    atomic.Int64 // connections in Conn.open
	idle          atomic.Int64 // workers without a connection
	jobs          chan *Conn
	throttleEnded chan struct{}
	stop          chan struct{}
	largeSlots    chan struct{}
	lingers       chan struct{}

	workers sync.WaitGroup // goroutines that serve connections
	taking  sync.WaitGroup // detached connections not yet handed to their owner
	loops   sync.WaitGroup // goroutines that accept connections, poll waiting ones, and close idle ones

	mu           sync.Mutex
	conns        map[*Conn]struct{}
	ln           net.Listener
	shuttingDown bool // Shutdown was called
	ended        bool // no new goroutines may be started

	accepted, refusedHeads, largeHeads atomic.Int64
}

// Stats contains figures for metrics.
type Stats struct {
	// Open is the number of connections, Active the number of those with a goroutine.
	Open, Active int64
	// Accepted is the number of connections since the start. LargeHeads is the number of requests handled by the
	// large-buffer server. RefusedHeads is the number of requests refused because the large-buffer server was busy.
	Accepted, LargeHeads, RefusedHeads int64
}

// New returns a server; call Serve to start it. Errors come from the operating system.
func New(cfg Config) (*Server, error) {
	cfg = cfg.withDefaults()
	s := &Server{
		cfg: cfg, epoch: clock.Mono(), headBuffer: cfg.HeadBuffer,
		jobs: make(chan *Conn), throttleEnded: make(chan struct{}, 1), stop: make(chan struct{}),
		largeSlots: make(chan struct{}, cfg.MaxLargeHeads), lingers: make(chan struct{}, lingerConns),
		conns: make(map[*Conn]struct{}),
	}
	s.small = s.server(cfg.HeadBuffer)
	s.large = s.server(cfg.MaxHead)
	var err error
	s.waiter, err = newWaiter(s)
	return s, err
}

func (s *Server) server(buffer int) *fasthttp.Server {
	return &fasthttp.Server{
		Handler:               s.handle,
		ErrorHandler:          s.cfg.ErrorHandler,
		HeaderReceived:        s.cfg.HeaderReceived,
		ExpectHandler:         s.cfg.ExpectHandler,
		ConnState:             connState,
		ReadBufferSize:        buffer,
		WriteBufferSize:       writeBuffer,
		ReadTimeout:           s.cfg.HeadTimeout,
		IdleTimeout:           s.cfg.IdleRelease,
		MaxRequestBodySize:    s.cfg.MaxBody,
		NoDefaultServerHeader: true,
		SecureErrorLogMessage: true,
		Logger:                quiet{},
		Concurrency:           1 << 30,

		DisablePreParseMultipartForm: s.cfg.FilesInMemory,
	}
}

// quiet discards fasthttp's messages about single connections, most of which are disconnects.
type quiet struct{}

func (quiet) Printf(string, ...any) {}

// connState records whether a connection is in the middle of a request.
func connState(nc net.Conn, state fasthttp.ConnState) {
	switch state {
	case fasthttp.StateActive:
		nc.(*Conn).idle = false
	case fasthttp.StateIdle:
		c := nc.(*Conn)
		c.idle = true
		c.full = nil
		c.endAllotment()
	}
}

// Serve accepts connections from ln, a TCP listener, until Shutdown is called. After a Shutdown, it closes
// ln and returns nil. Serve may be called only once.
func (s *Server) Serve(ln net.Listener) error {
	s.mu.Lock()
	if stopping := s.shuttingDown; stopping || s.ln != nil {
		s.mu.Unlock()
		_ = ln.Close()
		if stopping {
			return nil
		}
		return errors.New("the server was already started")
	}
	s.ln = ln
	s.loops.Add(3)
	s.mu.Unlock()
	go func() {
		defer s.loops.Done()
		s.waiter.run()
	}()
	go func() {
		defer s.loops.Done()
		s.sweep()
	}()
	defer s.loops.Done()
	return s.accept(ln)
}

func (s *Server) accept(ln net.Listener) error {
	var logged time.Time
	for {
		s.awaitRoom()
		nc, err := ln.Accept()
		if err != nil {
			if s.draining.Load() || errors.Is(err, net.ErrClosed) {
				return nil
			}
			// Either there are no free file descriptors, or the connection failed while it was queued. In
			// both cases, accepting later connections may succeed.
			if now := clock.Mono(); now.Sub(logged) > 10*time.Second {
				logged = now
				s.cfg.Log.Error("accept connection failed", "error", err)
			}
			select {
			case <-s.stop:
				return nil
			case <-time.After(20 * time.Millisecond):
			}
			continue
		}
		tcp, ok := nc.(*net.TCPConn)
		if !ok {
			_ = nc.Close()
			return fmt.Errorf("%T is not a TCP connection", nc)
		}
		s.accepted.Add(1)
		s.cfg.Capacity.AddSockets(1)
		c := &Conn{tcp: rawio.NewConn(tcp), srv: s, idle: true, fd: -1}
		c.phase.Store(waiting)
		s.mu.Lock()
		s.conns[c] = struct{}{}
		s.mu.Unlock()
		if err := s.waiter.add(c); err != nil || s.draining.Load() {
			c.closeNow()
		}
	}
}

// wait passes a connection that left its server to the waiter.
func (s *Server) wait(c *Conn) {
	if c.flushDecrypted(); c.ready() {
		s.dispatch(c)
		return
	}
	if c.phase.CompareAndSwap(serving, waiting) {
		s.waiter.wait(c)
		if s.draining.Load() {
			s.waiter.sweep(true)
		}
	}
}

// forget removes a closed connection. Only Conn.closeNow may call it.
func (s *Server) forget(c *Conn) {
	s.waiter.forget(c)
	s.cfg.Capacity.Leave(&c.seat)
	s.cfg.Capacity.AddSockets(-1)
	s.mu.Lock()
	delete(s.conns, c)
	s.mu.Unlock()
}

// dispatch serves a connection on a worker goroutine. The connection must be in the `serving` phase.
func (s *Server) dispatch(c *Conn) {
	s.active.Add(1)
	select {
	case s.jobs <- c:
		return
	default:
	}
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		s.active.Add(-1)
		c.closeNow()
		return
	}
	s.workers.Add(1)
	s.mu.Unlock()
	go s.work(c)
}

func (s *Server) work(c *Conn) {
	defer s.workers.Done()
	var timer *time.Timer
	for {
		s.serve(c)
		if s.active.Add(-1) < softLimit {
			select {
			case s.throttleEnded <- struct{}{}:
			default:
			}
		}
		if s.idle.Add(1) > idleWorkers {
			s.idle.Add(-1)
			return
		}
		if timer == nil {
			timer = time.NewTimer(idleWorker)
			defer timer.Stop()
		} else {
			timer.Reset(idleWorker)
		}
		c = nil
		select {
		case c = <-s.jobs:
		case <-timer.C:
		case <-s.stop:
		}
		s.idle.Add(-1)
		if c == nil {
			return
		}
	}
}

func (s *Server) serve(c *Conn) {
	if s.cfg.TLS != nil && !c.opened && !c.open() {
		c.closeNow()
		return
	}
	if !c.big {
		_ = s.small.ServeConn(c)
		return
	}
	select {
	case s.largeSlots <- struct{}{}:
	default:
		s.refusedHeads.Add(1)
		c.big, c.prefix, c.linger = false, nil, true
		answer(c, "503 Service Unavailable", fmt.Sprintf("too many concurrent requests with headers above %d bytes, try again\n", s.headBuffer))
		return
	}
	s.largeHeads.Add(1)
	_ = s.large.ServeConn(c)
	<-s.largeSlots
}

// serveHTTP2 passes a connection to the HTTP/2 handler, which gets the preface again from c.prefix.
func (s *Server) serveHTTP2(c *Conn) {
	c.preface = decided
	if s.cfg.HTTP2 != nil {
		_ = c.tcp.SetDeadline(time.Time{})
		h := &hijackedConn{Conn: c.tcp, c: c, first: c.prefix}
		if c.prefix = nil; c.secured != nil {
			c.secured.free = true
			h.Conn = c.secured.Conn
		}
		s.cfg.HTTP2(h)
		return
	}
	c.prefix, c.linger = nil, true
	answer(c, "505 HTTP Version Not Supported", "HTTP/2 is not served on this port, use HTTP/1.1\n")
}

// hijackedConn is a connection that another handler serves. Shutdown closes it at the end.
type hijackedConn struct {
	net.Conn // the socket, or TLS on it
	c        *Conn
	first    []byte
}

// Secure reports whether the connection is encrypted.
func (h *hijackedConn) Secure() bool { return h.c.Secure() }

// SyscallConn implements syscall.Conn. It fails for TLS connections, as the data on the socket is encrypted.
func (h *hijackedConn) SyscallConn() (syscall.RawConn, error) {
	if h.c.Secure() {
		return nil, errors.ErrUnsupported
	}
	return h.c.tcp.SyscallConn()
}

// CloseWrite closes the sending side of the connection.
func (h *hijackedConn) CloseWrite() error {
	return h.Conn.(interface{ CloseWrite() error }).CloseWrite()
}

// Unread returns the bytes that were already read from the connection. Read doesn't return them again.
func (h *hijackedConn) Unread() []byte {
	first := h.first
	h.first = nil
	return first
}

// Read implements net.Conn. It first returns the bytes that were already read.
func (h *hijackedConn) Read(p []byte) (int, error) {
	if len(h.first) == 0 {
		return h.Conn.Read(p)
	}
	n := copy(p, h.first)
	h.first = h.first[n:]
	return n, nil
}

// Close closes the connection.
func (h *hijackedConn) Close() error {
	h.c.closeNow()
	return nil
}

// answer sends a complete response and closes the connection.
func answer(c *Conn, status, text string) {
	_, _ = fmt.Fprintf(c, "HTTP/1.1 %s\r\nConnection: close\r\nContent-Type: text/plain;charset=UTF-8\r\nContent-Length: %d\r\n\r\n%s", status, len(text), text)
	_ = c.Close()
}

// lingerClose closes the sending side and continues to read for a moment. Closing a socket with unread bytes
// resets the connection, and the client would lose the response.
func (s *Server) lingerClose(c *Conn) {
	select {
	case s.lingers <- struct{}{}:
	default:
		c.closeNow()
		return
	}
	defer func() { <-s.lingers; c.closeNow() }()
	if c.sendCloseNotify(); c.tcp.CloseWrite() != nil || c.tcp.SetReadDeadline(s.at(s.now()+int64(lingerTime))) != nil {
		return
	}
	buf := make([]byte, 32<<10)
	for read := 0; read < lingerBytes && !s.draining.Load(); {
		n, err := c.tcp.Read(buf)
		if err != nil {
			return
		}
		read += n
	}
}

// throttle delays the next requests briefly while at least softLimit connections are active.
func (s *Server) throttle() {
	if s.active.Load() < softLimit {
		return
	}
	select {
	case <-s.throttleEnded:
	default:
	}
	t := time.NewTimer(2 * time.Millisecond)
	defer t.Stop()
	for s.active.Load() >= softLimit {
		select {
		case <-s.throttleEnded:
		case <-t.C:
			return
		}
	}
}

// Draining reports whether Shutdown was called. Responses should then close their connection.
func (s *Server) Draining() bool { return s.draining.Load() }

// Stats returns the current figures.
func (s *Server) Stats() Stats {
	s.mu.Lock()
	open := len(s.conns)
	s.mu.Unlock()
	return Stats{Open: int64(open), Active: s.active.Load(), Accepted: s.accepted.Load(),
		LargeHeads: s.largeHeads.Load(), RefusedHeads: s.refusedHeads.Load()}
}

// Shutdown stops accepting connections, closes idle ones, waits for requests in flight until ctx ends, and then
// closes all connections. Owners should resume their connections first. If requests were interrupted, it returns
// ctx's error. A second call returns nil immediately.
//
// Shutdown returns only after all goroutines have ended. It therefore also waits for handlers that continue after
// their connection was closed.
func (s *Server) Shutdown(ctx context.Context) error {
	s.draining.Store(true)
	s.mu.Lock()
	if s.shuttingDown {
		s.mu.Unlock()
		return nil
	}
	s.shuttingDown = true
	if s.ln != nil {
		_ = s.ln.Close()
	}
	list := make([]*Conn, 0, len(s.conns))
	for c := range s.conns {
		list = append(list, c)
	}
	s.mu.Unlock()
	s.waiter.sweep(true)
	for _, c := range list {
		if c.phase.Load() == serving {
			_ = c.tcp.SetReadDeadline(s.epoch) // interrupts connections that wait for a request
		}
	}
	err := s.drain(ctx)
	s.mu.Lock()
	s.ended = true
	clear(list)
	list = list[:0]
	for c := range s.conns {
		list = append(list, c)
	}
	s.mu.Unlock()
	for _, c := range list {
		c.closeNow()
	}
	close(s.stop)
	s.workers.Wait()
	s.taking.Wait()
	s.waiter.close()
	s.loops.Wait()
	return err
}

// drain waits until no connection is being served, or ctx ends.
func (s *Server) drain(ctx context.Context) error {
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for s.active.Load() > 0 {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%d requests interrupted: %w", s.active.Load(), ctx.Err())
		case <-tick.C:
		}
	}
	return nil
}

var _ net.Conn = (*Conn)(nil)
var _ io.ReadWriteCloser = (*Conn)(nil)
