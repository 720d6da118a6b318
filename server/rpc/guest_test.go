package rpc

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/clock"
	"github.com/nacre-server/nacre/server/rpc/rpctest"
)

// startServer runs a server over memory on a free port until the test ends.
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

// patience is how long tests wait: for less than silenceTimeout, after which the server does by itself what tests
// make it do.
const patience = 15 * time.Second

// testClient is a client of a test with what it was sent.
type testClient struct {
	*rpctest.Client
	t    testing.TB
	sent chan rpctest.Message
}

// connectClient connects a client; mute ones acknowledge nothing.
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

// next waits for a message of the server of this type.
func (p *testClient) next(typ string) rpctest.Message {
	p.t.Helper()
	for limit := time.After(patience); ; {
		select {
		case m := <-p.sent:
			if m.Type == typ {
				return m
			}
		case <-limit:
			p.t.Fatalf("no %s came within %v", typ, patience)
		}
	}
}

// waitEnd waits for the end of the client's stream and returns why it ended.
func (p *testClient) waitEnd() error {
	p.t.Helper()
	select {
	case <-p.Ended():
		return p.Err()
	case <-time.After(patience):
		p.t.Fatalf("the stream did not end within %v", patience)
		return nil
	}
}

// monitorAfter looks through the connections as if d had passed, or more on a slow machine: use it for what must have
// happened by then.
func monitorAfter(s *Server, d time.Duration) { monitorAt(s, s.mono()+int64(d)) }

// monitorAfterActivity looks through the connections as if the last sign of life of every client were exactly d
// ago: use it for what must not have happened yet.
func monitorAfterActivity(s *Server, d time.Duration) { monitorAt(s, recordActivity(s)+int64(d)) }

// recordActivity notes a sign of life of every client, and more of each message that is not complete, and
// returns when that was.
func recordActivity(s *Server) int64 {
	now := s.mono()
	for _, l := range s.allLinks() {
		l.active.Store(now)
		l.frames.mu.Lock()
		l.frames.lastGrowth = now
		l.frames.mu.Unlock()
	}
	return now
}

// monitorAt looks through the connections as if the time on Server.mono were now.
func monitorAt(s *Server, now int64) {
	links := s.allLinks()
	for _, l := range links {
		if c := l.registered.Load(); c != nil {
			c.expireQuestions(now)
		}
	}
	s.checkLinks(links, now)
}

// until waits for a condition that says what is still wrong.
func until(t testing.TB, what func() error) {
	t.Helper()
	for end := clock.Mono().Add(patience); ; time.Sleep(2 * time.Millisecond) {
		err := what()
		if err == nil {
			return
		}
		if clock.Mono().After(end) {
			t.Fatal(err)
		}
	}
}

func registered(t testing.TB, s *Server, n int64) {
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
