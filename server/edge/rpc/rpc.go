// Package rpc serves the gRPC API of Nacos to SDKs: connections, requests, and pushes that clients
// acknowledge. It is the only package that serves clients over gRPC.
//
// A link is an HTTP/2 connection, served by package transport. A Conn is a link whose client has completed its
// setup. Requests are handled on the link's goroutine, unless they have to wait. A few workers send the pushes.
// A worker never waits for a client: the amount of unread data per client is limited, and further pushes stay
// pending in package delivery.
package rpc

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/edge/rpc/transport"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
)

// Limits restrict what clients may use. Zero values mean the defaults.
type Limits struct {
	// Message is the maximum size in bytes of a message from a client. Default 10 MiB, as in Nacos.
	Message int
	// Connections is the maximum number of open connections. Default 200,000.
	Connections int
	// PerIP is the maximum number of open connections from one address; 0 means no limit.
	PerIP int
	// Rate is the maximum number of requests per second on one connection; 0 means no limit.
	Rate int
}

// Config holds the dependencies and settings of a Server. Ops, Clock, Log and Ready are required.
type Config struct {
	Ops   *ops.Ops
	Clock clock.Clock
	Log   *slog.Logger
	// TLS is used for connections that start with a TLS handshake; nil turns TLS off. TLSOnly rejects
	// unencrypted connections.
	TLS     *tls.Config
	TLSOnly bool
	// Ready returns nil when requests can be handled.
	Ready func() error
	// AcceptsClients returns nil when a new client is accepted. It gets the address that the client reports. The server
	// hangs up on a client that it refuses. If AcceptsClients is nil, Ready decides, and the connection stays open.
	AcceptsClients func(address string) error
	// Peer returns the host and main port of another server that accepts clients, or "" if none is known. It may be nil.
	Peer func() (host, port string)
	// IsProxy reports whether an IP address is that of a trusted proxy. It may be nil if there are none.
	IsProxy func(ip string) bool
	Limits  Limits
	// Capacity is shared by all ports. The default knows no limits of the process.
	Capacity *capacity.Guard
	// Count, if not nil, counts configuration queries.
	Count interface{ Inc() }
	// Callers counts requests by application and type. It may be nil.
	Callers *callers.Counter
}

// Intervals and timeouts of connections.
const (
	silenceTimeout      = 20 * time.Second // silence after which a client is sent a detection request
	ownerSilenceTimeout = 6 * time.Second  // silenceTimeout for clients with registered instances
	detectTimeout       = 8 * time.Second  // deadline for the answer to a detection request
	stallThreshold      = time.Second      // if a tick is late by more than this, the process counts as stalled
	resetTimeout        = 3 * time.Second  // deadline for a client to acknowledge a reset
	unreadTimeout       = 5 * time.Minute  // how long a client may leave its stream unread
	messageStallTimeout = 30 * time.Second // how long an incomplete large message may make no progress
	setupTimeout        = 30 * time.Second // how long a connection may exist without completing its setup
	tick                = 500 * time.Millisecond
)

// handler handles requests of one type from connections that have completed their setup. It must not keep
// references to the message after it returns.
type handler func(ctx context.Context, c *Conn, m *payload.Message) reply

// Server is the gRPC API of a node. All its methods are safe for concurrent use.
type Server struct {
	cfg       Config
	epoch     time.Time
	transport *transport.Server
	handlers  map[string]handler
	// knownTypes turns the type of a request into a string without an allocation.
	knownTypes map[string]string
	pushes     *pusher
	bodies     *bodyCache
	size       sizeGuard

	configFuzzy  *fuzzyHandler[config.Key]
	serviceFuzzy *fuzzyHandler[naming.Key]

	// callContext is the context of requests that are handled without waiting.
	callContext context.Context
	ids         atomic.Uint64

	stopping     atomic.Bool     // true once Shutdown has been called; written with mu held
	closed       context.Context // a context that is canceled when Shutdown closes the connections
	markClosed   context.CancelFunc
	accepting    sync.WaitGroup // connections that were accepted but not yet started
	handshakes   atomic.Int64   // their number
	rejectionLog rate.Sometimes

	mu        sync.Mutex
	listeners []net.Listener
	links     map[*link]struct{}
	sockets   int // links, and connections in the TLS handshake
	perIP     map[string]int
	splits    splits

	sdks                                atomic.Int64
	accepted, refused, requests, failed atomic.Uint64
	serverErrors                        atomic.Uint64
	timedOut                            atomic.Uint64
}

// New returns a server. Call Run and Serve to start it.
func New(cfg Config) *Server {
	set := func(p *int, v int) {
		if *p <= 0 {
			*p = v
		}
	}
	set(&cfg.Limits.Message, 10<<20)
	set(&cfg.Limits.Connections, 200_000)
	if cfg.Capacity == nil {
		cfg.Capacity = capacity.New(cfg.Log, nil)
	}
	if cfg.TLS != nil {
		cfg.TLS = cfg.TLS.Clone()
		cfg.TLS.NextProtos = []string{"h2"} // gRPC is the only protocol on the gRPC port
	}
	s := &Server{
		cfg: cfg, epoch: clock.Mono(), handlers: make(map[string]handler), links: make(map[*link]struct{}),
		perIP: make(map[string]int), bodies: newBodyCache(),
		callContext: journal.WithSource(context.Background(), journal.ByGRPC),
	}
	s.closed, s.markClosed = context.WithCancel(context.Background())
	s.rejectionLog.Interval = acceptLogInterval
	s.size.max = max(sdkMaxMessage, cfg.Ops.Configs.MaxContent())
	s.transport = transport.NewServer(transport.Config{
		UnaryPath: "/Request/request", StreamPath: "/BiRequestStream/requestBiStream", MaxMessage: cfg.Limits.Message,
		Capacity: cfg.Capacity,
	})
	s.pushes = newPusher(s)
	s.handlers["HealthCheckRequest"] = healthCheck
	registerConfigs(s)
	registerFuzzy(s)
	registerNaming(s)
	registerLocks(s)
	registerAI(s)
	s.knownTypes = make(map[string]string)
	for _, typ := range append(s.RequestTypes(), "ServerCheckRequest") {
		s.knownTypes[typ] = typ
	}
	return s
}

// Run monitors connections and sends pushes until Shutdown. It also returns when ctx ends, but leaves the
// connections open then.
func (s *Server) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer context.AfterFunc(s.closed, stop)()
	var all sync.WaitGroup
	for range pushWorkers() {
		all.Go(func() { s.pushes.work(ctx) })
	}
	s.monitor(ctx)
	all.Wait()
	return nil
}

// Shutdown closes the ports and hangs up on all connections, as a crash would. It waits briefly for them to end, or until
// ctx ends. Further calls return nil immediately.
func (s *Server) Shutdown(ctx context.Context) error {
	// The ports are closed before the connections, because a gRPC client reconnects as soon as its connection ends.
	if !s.stopAccepting() {
		return nil
	}
	for _, c := range s.Conns() {
		c.Disconnect()
	}
	s.closeAll(ctx)
	return nil
}

func (s *Server) mono() int64 { return int64(clock.Mono().Sub(s.epoch)) }

// nextID returns the id of a request to a client. All clients share one counter, as in Nacos.
func (s *Server) nextID() uint64 { return s.ids.Add(1) }

func (s *Server) addLink(l *link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.links[l] = struct{}{}
	s.accepted.Add(1)
}

func (s *Server) removeLink(l *link) {
	s.mu.Lock()
	delete(s.links, l)
	s.mu.Unlock()
	s.removeSocket(l.files)
	s.cfg.Capacity.Leave(&l.seat)
	if c := l.registered.Load(); c != nil {
		c.end()
	}
}

// admit checks the limits for a new client and counts it. If the client is rejected, it returns the reason,
// otherwise "".
func (s *Server) admit(c *Conn) string {
	if !c.sdk {
		return ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	lim := s.cfg.Limits
	if n := int(s.sdks.Load()); n >= lim.Connections {
		return "there are " + strconv.Itoa(n) + " connections, at most " + strconv.Itoa(lim.Connections) + " may be (setting grpc-max-connections)"
	}
	if n := s.perIP[c.Client.IP]; lim.PerIP > 0 && n >= lim.PerIP {
		return "there are " + strconv.Itoa(n) + " connections from " + c.Client.IP + ", at most " + strconv.Itoa(lim.PerIP) + " may be (setting grpc-max-connections-per-ip)"
	}
	s.sdks.Add(1)
	s.perIP[c.Client.IP]++
	return ""
}

func (s *Server) removeClient(c *Conn) {
	if !c.sdk {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sdks.Add(-1)
	if s.perIP[c.Client.IP]--; s.perIP[c.Client.IP] <= 0 {
		delete(s.perIP, c.Client.IP)
	}
}

// Stats holds the server's metrics.
type Stats struct {
	// Open is the number of open connections. Registered counts only those that have completed their setup.
	Open, Registered int64
	// Accepted counts accepted connections. Refused counts connections rejected because of a limit. TimedOut
	// counts connections that the server closed because the client didn't respond.
	Accepted, Refused, TimedOut uint64
	// Requests counts unary requests. Failed counts the failed ones.
	Requests, Failed uint64
	// ServerErrors counts the requests that failed because the server was broken or unavailable.
	ServerErrors uint64
}

// Stats returns the current metrics.
func (s *Server) Stats() Stats {
	s.mu.Lock()
	open := int64(len(s.links))
	registered := int64(0)
	for l := range s.links {
		if l.registered.Load() != nil {
			registered++
		}
	}
	s.mu.Unlock()
	return Stats{
		Open: open, Registered: registered, Accepted: s.accepted.Load(), Refused: s.refused.Load(), TimedOut: s.timedOut.Load(),
		Requests: s.requests.Load(), Failed: s.failed.Load(), ServerErrors: s.serverErrors.Load(),
	}
}

// Conns returns the connections that have completed their setup, in no particular order.
func (s *Server) Conns() []*Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]*Conn, 0, len(s.links))
	for l := range s.links {
		if c := l.registered.Load(); c != nil {
			out = append(out, c)
		}
	}
	return out
}

// Conn returns the connection with this id, or nil if it is unknown or hasn't completed its setup.
func (s *Server) Conn(id string) *Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	for l := range s.links {
		if l.id == id {
			return l.registered.Load()
		}
	}
	return nil
}
