package rpc

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

// startServer runs an in-memory server on a free port until the test ends.
func startServer(t testing.TB, changes ...func(*Config)) (*Server, string) {
	t.Helper()
	cfg := inMemory(t).cfg
	for _, change := range changes {
		change(&cfg)
	}
	s := New(cfg)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() {
		if err := s.Serve(ln); err != nil {
			t.Error(err)
		}
	})
	all.Go(func() { _ = s.Run(ctx) })
	all.Go(func() { _ = cfg.Ledger.Run(ctx) })
	t.Cleanup(func() {
		end, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := s.Shutdown(end); err != nil {
			t.Error(err)
		}
		stop()
		all.Wait()
	})
	return s, ln.Addr().String()
}

// waitTimeout is the timeout for waits in tests. It is below silenceTimeout, so that a test can't pass merely
// because the server's own timer fired.
const waitTimeout = 15 * time.Second

// testClient is a client with a queue of the messages it has received.
type testClient struct {
	*rpctest.Client
	t    testing.TB
	sent chan rpctest.Message
}

// connectClient connects a client. A mute client acknowledges no pushes.
func connectClient(t testing.TB, addr string, mute bool, o rpctest.Options) *testClient {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	p := &testClient{t: t, sent: make(chan rpctest.Message, 5000)}
	if o.Push == nil {
		o.Push = func(m rpctest.Message) bool { p.sent <- m; return !mute }
	}
	c, err := rpctest.Dial(ctx, addr, o)
	if err != nil {
		t.Fatal(err)
	}
	p.Client = c
	t.Cleanup(c.Close)
	return p
}

func (p *testClient) call(typ, body string) rpctest.Message {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	m, err := p.Call(ctx, typ, []byte(body))
	if err != nil {
		p.t.Fatalf("%s: %v", typ, err)
	}
	return m
}

// next waits for the next server message of the given type.
func (p *testClient) next(typ string) rpctest.Message {
	p.t.Helper()
	for limit := time.After(waitTimeout); ; {
		select {
		case m := <-p.sent:
			if m.Type == typ {
				return m
			}
		case <-limit:
			p.t.Fatalf("no %s came within %v", typ, waitTimeout)
		}
	}
}

// waitEnd waits for the end of the client's stream and returns why it ended.
func (p *testClient) waitEnd() error {
	p.t.Helper()
	select {
	case <-p.Ended():
		return p.Err()
	case <-time.After(waitTimeout):
		p.t.Fatalf("the stream did not end within %v", waitTimeout)
		return nil
	}
}

// monitorAfter runs the connection monitor as if at least d had passed. Use it to check what must have
// happened by then.
func monitorAfter(s *Server, d time.Duration) { monitorAt(s, s.mono()+int64(d)) }

// monitorAfterActivity runs the connection monitor as if every client was last active exactly d ago. Use it
// to check what must not have happened yet.
func monitorAfterActivity(s *Server, d time.Duration) { monitorAt(s, recordActivity(s)+int64(d)) }

// recordActivity marks all clients as active, and returns the time.
func recordActivity(s *Server) int64 {
	now := s.mono()
	for _, l := range s.appendLinks(nil) {
		l.active.Store(now)
	}
	return now
}

// monitorAt runs the connection monitor as if Server.mono returned the time `now`.
func monitorAt(s *Server, now int64) { s.checkLinks(s.appendLinks(nil), now) }

// until polls the callback until it returns nil. On timeout the test fails with the last error.
func until(t testing.TB, what func() error) {
	t.Helper()
	for end := clock.Mono().Add(waitTimeout); ; time.Sleep(2 * time.Millisecond) {
		err := what()
		if err == nil {
			return
		}
		if clock.Mono().After(end) {
			t.Fatal(err)
		}
	}
}

func waitRegistered(t testing.TB, s *Server, n int64) {
	t.Helper()
	until(t, func() error {
		if got := s.Stats().Registered; got != n {
			return fmt.Errorf("%d clients are registered, not %d", got, n)
		}
		return nil
	})
}

func setupWith(abilities any, labels map[string]string) map[string]any {
	set := map[string]any{"clientVersion": "Nacos-Go-Client:v2.3.5", "tenant": "", "labels": labels}
	if abilities != nil {
		set["abilityTable"] = abilities
	}
	return set
}

var sdk = map[string]string{"source": "sdk", "module": "config"}
