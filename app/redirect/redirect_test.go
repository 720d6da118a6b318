package redirect

import (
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
		r := &Redirector{Partitioned: partitioned.Load, Disconnect: func() int { return int(redirects.Add(1)) }, Log: slog.New(slog.DiscardHandler)}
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
			if n, clients, polls := redirects.Load(), r.AcceptClients() == nil, r.AcceptPolls() == nil; n != step.redirects || clients != step.clients || polls != step.polls {
				t.Errorf("%s: %d redirects, accepts clients: %t, polls: %t; want %d, %t, %t", step.name, n, clients, polls, step.redirects, step.clients, step.polls)
			}
		}
	})
}
