package redirect

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestClientsAreRedirectedWhilePartitioned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var partitioned atomic.Bool
		var redirects atomic.Int64
		r := &Redirector{MissesChanges: partitioned.Load, Disconnect: func() int { return int(redirects.Add(1)) }, Log: slog.New(slog.DiscardHandler)}
		r.OthersWork = func() bool { return false }
		serving := make(chan struct{})
		close(serving)
		go func() { _ = r.Run(t.Context(), serving) }()
		for _, step := range []struct {
			name           string
			partitioned    bool
			lasts          time.Duration
			redirects      int64
			clients, polls bool // are accepted
		}{
			{"connected", false, time.Minute, 0, true, true},
			{"an election", true, time.Second, 0, true, true},
			{"a partition", true, time.Second, 1, false, false},
			{"3 s later", true, 3 * time.Second, 1, false, true},
			{"9 s later", true, 6 * time.Second, 1, false, true},
			{"10 s later", true, time.Second, 1, true, true},
			{"30 s later", true, 20 * time.Second, 2, true, false},
			{"connected again", false, time.Second, 2, true, true},
			{"another partition", true, 2 * time.Second, 3, false, false},
		} {
			partitioned.Store(step.partitioned)
			time.Sleep(step.lasts)
			synctest.Wait()
			if n, clients, polls := redirects.Load(), r.AcceptClient("a", false) == nil, r.AcceptPolls() == nil; n != step.redirects || clients != step.clients || polls != step.polls {
				t.Errorf("%s: %d redirects, accepts clients: %t, polls: %t; want %d, %t, %t", step.name, n, clients, polls, step.redirects, step.clients, step.polls)
			}
		}
	})
}

func TestClientsStayDuringALongElection(t *testing.T) {
	for _, c := range []struct {
		name      string
		electing  func(ctx context.Context) bool
		redirects int64
	}{
		{"the others have no leader either", func(context.Context) bool { return true }, 0},
		{"one of the others hangs", func(ctx context.Context) bool { <-ctx.Done(); return true }, 0},
		{"the others have a leader", func(context.Context) bool { return false }, 1},
		{"nobody responds", func(ctx context.Context) bool { <-ctx.Done(); return false }, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var redirects atomic.Int64
			r := &Redirector{
				MissesChanges: func() bool { return true }, OthersWork: func() bool { return false },
				Electing:   func(ctx context.Context, _ time.Time) bool { return c.electing(ctx) },
				Disconnect: func() int { return int(redirects.Add(1)) }, Log: slog.New(slog.DiscardHandler),
			}
			serving := make(chan struct{})
			close(serving)
			go func() { _ = r.Run(t.Context(), serving) }()
			for _, wait := range []time.Duration{2 * time.Second, 20 * time.Second} {
				time.Sleep(wait)
				if n := redirects.Load(); n != c.redirects {
					t.Errorf("%s: %d redirects after another %s, want %d", c.name, n, wait, c.redirects)
				}
			}
		})
	}
}

func TestClientsWithAnAlternativeAreRejected(t *testing.T) {
	for _, c := range []struct {
		name                              string
		partitioned, othersWork, viaProxy bool
		accepted                          string // for each attempt in a row
	}{
		{"healthy", false, false, true, "yyyy"},
		{"no quorum", true, false, false, "yyyy"},
		{"no quorum or cut off, behind a proxy", true, false, true, "nnyy"},
		{"full disk", false, true, false, "nnyy"},
		{"full disk, behind a proxy", false, true, true, "nnnn"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := &Redirector{
				MissesChanges: func() bool { return c.partitioned }, OthersWork: func() bool { return c.othersWork },
				Disconnect: func() int { return 0 },
			}
			serving := make(chan struct{})
			close(serving)
			go func() { _ = r.Run(t.Context(), serving) }()
			for range 2 {
				time.Sleep(15 * time.Second)
				for _, client := range []string{"a", "b"} {
					got := ""
					for range len(c.accepted) {
						got += map[bool]string{true: "y", false: "n"}[r.AcceptClient(client, c.viaProxy) == nil]
						time.Sleep(time.Second)
					}
					if got != c.accepted {
						t.Errorf("%s: client %s got %s, want %s", c.name, client, got, c.accepted)
					}
				}
			}
		})
	}
}

func TestClientsThatStayAreEvictedOnlyAfterRedirect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var partitioned atomic.Bool
		var evictions atomic.Int64
		r := &Redirector{
			MissesChanges: partitioned.Load, OthersWork: partitioned.Load,
			Disconnect: func() int { return 0 }, Evict: func() { evictions.Add(1) },
		}
		serving := make(chan struct{})
		close(serving)
		go func() { _ = r.Run(t.Context(), serving) }()
		for _, want := range []int64{0, 2, 0} {
			partitioned.Store(want > 0)
			time.Sleep(10 * time.Second)
			if got := evictions.Swap(0); got != want {
				t.Errorf("%d evictions, want %d", got, want)
			}
		}
	})
}
