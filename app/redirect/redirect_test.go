package redirect

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/clock"
)

var (
	healthy  = serving.Verdict{}
	noLeader = serving.Verdict{Redirect: true}
	behind   = serving.Verdict{Redirect: true, Reads: errPartitioned}
)

// node runs a Redirector in simulated time.
type node struct {
	*Redirector
	t        *testing.T
	releases atomic.Int64

	mu      sync.Mutex
	verdict serving.Verdict
	conns   map[string]Connection // by name
}

func startNode(t *testing.T, electing func(context.Context) bool) *node {
	n := &node{t: t, conns: map[string]Connection{}}
	n.Redirector = &Redirector{
		Verdict: func() serving.Verdict {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.verdict
		},
		Electing: func(ctx context.Context, _ time.Time) bool { return electing(ctx) },
		Connections: func() []Connection {
			n.mu.Lock()
			defer n.mu.Unlock()
			return slices.Collect(maps.Values(n.conns))
		},
		ReleasePolls: func() int { return int(n.releases.Add(1)) },
		Log:          slog.New(slog.DiscardHandler),
	}
	started := make(chan struct{})
	close(started)
	go func() { _ = n.Run(t.Context(), started) }()
	return n
}

func notElecting(context.Context) bool { return false }

func (n *node) become(v serving.Verdict) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.verdict = v
}

// connect adds a connection. Its address is the name up to the first slash.
func (n *node) connect(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	address, _, _ := strings.Cut(name, "/")
	n.conns[name] = Connection{Address: address, Since: clock.Mono(), Disconnect: func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.conns, name)
	}}
}

// wantAfter lets time pass, and checks which connections are left.
func (n *node) wantAfter(d time.Duration, want ...string) {
	n.t.Helper()
	time.Sleep(d)
	synctest.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	if got := slices.Sorted(maps.Keys(n.conns)); !slices.Equal(got, want) {
		n.t.Errorf("after another %s, the connections are %q, want %q", d, got, want)
	}
}

func TestNodeWithoutLeaderDisconnectsClientsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, notElecting)
		n.connect("a")
		n.connect("slow")
		n.wantAfter(time.Minute, "a", "slow")
		n.become(noLeader)
		n.wantAfter(time.Second, "a", "slow")
		n.wantAfter(time.Second)
		time.Sleep(rejectPeriod)
		n.connect("a")
		time.Sleep(45 * time.Second)
		n.connect("slow")
		n.wantAfter(time.Hour, "a", "slow")

		n.become(healthy)
		n.wantAfter(time.Second, "a", "slow")
		n.become(noLeader)
		n.wantAfter(2 * time.Second)
	})
}

// A round-robin proxy brings back a third of the clients that are too busy to reconnect while they are rejected.
func TestFewClientsThatComeBackAreDisconnectedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, notElecting)
		for _, name := range []string{"a/1", "a/2", "b", "c", "d"} {
			n.connect(name)
		}
		n.become(noLeader)
		n.wantAfter(8 * time.Second)
		n.connect("a/1")
		n.connect("b")
		n.wantAfter(45*time.Second, "a/1", "b")
		n.wantAfter(15 * time.Second)

		n.connect("a/1")
		n.connect("b")
		n.wantAfter(time.Hour, "a/1", "b")
	})
}

func TestNewApplicationIsDisconnectedOnceAfterItsStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, notElecting)
		n.connect("a/old")
		n.become(noLeader)
		n.wantAfter(5 * time.Second)
		n.connect("a/old")
		time.Sleep(70 * time.Second)
		n.connect("a/new")
		n.connect("b/config")
		n.wantAfter(29*time.Second, "a/new", "a/old", "b/config")
		n.connect("b/naming")
		n.wantAfter(20*time.Second, "a/old")
		n.connect("b/config")
		n.connect("b/naming")
		n.wantAfter(time.Hour, "a/old", "b/config", "b/naming")
	})
}

func TestOnlyDisconnectedClientsAreRejectedBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, notElecting)
		n.connect("old")
		for _, step := range []struct {
			name       string
			verdict    serving.Verdict
			lasts      time.Duration
			releases   int64
			old, polls bool // are accepted
		}{
			{"connected", healthy, time.Minute, 0, true, true},
			{"an election", noLeader, time.Second, 0, true, true},
			{"a partition", noLeader, time.Second, 1, false, false},
			{"4 s later", noLeader, 4 * time.Second, 1, false, false},
			{"5 s later", noLeader, time.Second, 1, true, true},
			{"30 s later", noLeader, 25 * time.Second, 2, true, false},
			{"connected again", healthy, time.Second / 2, 2, true, true},
		} {
			n.become(step.verdict)
			time.Sleep(step.lasts)
			synctest.Wait()
			if got := n.releases.Load(); got != step.releases {
				t.Errorf("%s: polls were released %d times, want %d", step.name, got, step.releases)
			}
			if got := n.AcceptPolls() == nil; got != step.polls {
				t.Errorf("%s: accepts polls: %t, want %t", step.name, got, step.polls)
			}
			if got := n.AcceptClient("old") == nil; got != step.old {
				t.Errorf("%s: accepts its former client: %t, want %t", step.name, got, step.old)
			}
			if got := n.RejectsClients(); got == step.old {
				t.Errorf("%s: rejects clients: %t, want %t", step.name, got, !step.old)
			}
			if err := n.AcceptClient("new"); err != nil {
				t.Errorf("%s: a new client got %q, want it to be accepted", step.name, err)
			}
		}
	})
}

func TestNodeThatRefusesReadsKeepsNoClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, notElecting)
		n.connect("a")
		n.become(behind)
		n.wantAfter(time.Second, "a")
		n.wantAfter(time.Second)

		n.connect("a")
		n.become(noLeader)
		n.wantAfter(5 * time.Second)
		n.connect("a")
		n.wantAfter(time.Minute, "a")
		n.become(behind)
		n.wantAfter(time.Second)
	})
}

func TestClientsStayDuringALongElection(t *testing.T) {
	for _, c := range []struct {
		name     string
		electing func(ctx context.Context) bool
		left     []string
	}{
		{"the others have no leader either", func(context.Context) bool { return true }, []string{"a"}},
		{"one of the others hangs", func(ctx context.Context) bool { <-ctx.Done(); return true }, []string{"a"}},
		{"the others have a leader", notElecting, nil},
		{"no peer responds", func(ctx context.Context) bool { <-ctx.Done(); return false }, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := startNode(t, c.electing)
				n.connect("a")
				n.become(noLeader)
				n.wantAfter(2*time.Second, c.left...)
				n.wantAfter(20*time.Second, c.left...)
			})
		})
	}
}
