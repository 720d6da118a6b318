package rpc

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/edge/rpc/payload"
	"github.com/nacre-server/nacre/server/ops"
)

// memoryDomains returns domains for configurations that have no storage.
func memoryDomains() ops.Deps {
	var state *config.State
	ledger := delivery.New(delivery.Config{
		Clock: clock.System{},
		Item:  func(k config.Key) *config.Item { return state.Get(k) }, Revision: func() uint64 { return state.Revision() },
	})
	configs, state := config.New(clock.System{}, config.Options{Changed: []func(config.Key, *config.Item, *config.Item){ledger.Changed}})
	configs.Use(journaltest.New(state), nil)
	return ops.Deps{Configs: configs, Delivery: ledger}
}

// withNaming is like memoryDomains, but adds a service registry.
func withNaming() ops.Deps {
	d := memoryDomains()
	d.Naming, _ = naming.New(naming.Config{Hold: time.Minute})
	return d
}

// serverOn returns a server for these domains. It is neither listening nor running.
func serverOn(d ops.Deps, changes ...func(*Config)) *Server {
	cfg := Config{Ops: ops.New(d), Clock: clock.System{}, Log: slog.New(slog.DiscardHandler), Ready: func() error { return nil }}
	for _, change := range changes {
		change(&cfg)
	}
	return New(cfg)
}

// inMemory is serverOn with new memoryDomains.
func inMemory() *Server { return serverOn(memoryDomains()) }

// sink is a stream that accepts every message and keeps the last one.
type sink struct{ last []byte }

func (s *sink) Send(message []byte) error {
	s.last = message
	return nil
}

func (s *sink) End(error) {}

func (s *sink) Ended() bool { return false }

// attachClient returns a registered client connection without a socket.
func attachClient(s *Server, ip string) (*link, *Conn) {
	l := &link{srv: s, conn: s.transport.NewConn(nil, nil), id: "1_" + ip + "_5", remote: ip + ":5", ip: ip}
	c := &Conn{srv: s, link: l, sdk: true, stream: &sink{}, Client: delivery.Client{ID: l.id, Transport: delivery.GRPC, IP: ip}}
	c.Session = s.cfg.Ops.Configs.Connect(c.Client, c, c.latestCaller)
	l.registered.Store(c)
	return l, c
}

func request(typ, body string) *payload.Message {
	m, err := payload.Decode(payload.Encode(typ, "10.1.2.3", []byte(body)))
	if err != nil {
		panic(err)
	}
	return &m
}

// serve serves s on a loopback port until the test ends. The connection monitor doesn't run, so timeouts expire
// only when the test calls monitorAt. Failed pushes are not retried.
func serve(tb testing.TB, s *Server) (addr string) {
	tb.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	for range pushWorkers() {
		background(tb, func(ctx context.Context) error { s.pushes.work(ctx); return nil })
	}
	background(tb, func(context.Context) error { return s.Serve(ln) })
	tb.Cleanup(func() { shutDown(tb, s) })
	return ln.Addr().String()
}

// background calls run on a goroutine. When the test ends, it cancels the context and waits for run.
func background(tb testing.TB, run func(context.Context) error) {
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()
	tb.Cleanup(func() {
		stop()
		if err := await.Receive(tb, "the end of a background task", ended); err != nil {
			tb.Error(err)
		}
	})
}

func shutDown(tb testing.TB, s *Server) {
	ctx, cancel := context.WithTimeout(context.Background(), await.Limit)
	defer cancel()
	if err := s.Shutdown(ctx); err != nil {
		tb.Error(err)
	}
}

// Simulated is a server on in-memory sockets, with simulated time. Its timeouts expire only while all goroutines
// wait, however slow the machine is.
type Simulated struct {
	*Server
	Registry *naming.Registry
}

// Simulate runs test with a Simulated server without storage.
func Simulate(t *testing.T, test func(*testing.T, Simulated), changes ...func(*Config)) {
	synctest.Test(t, func(t *testing.T) {
		d := withNaming()
		s := serverOn(d, changes...)
		background(t, s.Run)
		background(t, d.Delivery.Run)
		background(t, d.Naming.Run)
		t.Cleanup(func() { shutDown(t, s) })
		test(t, Simulated{s, d.Naming})
	})
}

// Dial is an rpctest.Options.Dial that ignores the address.
func (s Simulated) Dial(context.Context, string) (net.Conn, error) { return s.connect(), nil }

func (s Simulated) connect() net.Conn {
	near, far := net.Pipe()
	s.Handle(loopbackPipe{far, int(s.nextID())})
	return near
}

// loopbackPipe gives a pipe a remote address of its own, which is part of the connection ID.
type loopbackPipe struct {
	net.Conn
	port int
}

func (p loopbackPipe) RemoteAddr() net.Addr {
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: p.port}
}
