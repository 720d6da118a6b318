package app

import (
	"context"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/naming/lastknown"
)

// keepLastKnown restores the ephemeral instances of the previous run, and saves the current ones until stop is called.
// On a server that waits for a restore, both begin when clients are admitted.
func (s *Server) keepLastKnown(ctx context.Context) (stop func()) {
	file := lastknown.New(s.settings.DataDir, s.naming, s.opts.Clock, s.opts.Log)
	restored := make(chan struct{})
	s.emptyGuard.BeforeServing(func(waited bool) {
		defer close(restored)
		if !file.Restore(func(ms int64) bool { return !waited && s.hasPeerSince(ms) }) {
			s.rememberLikePeers(ctx)
		}
	})
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var saving sync.WaitGroup
	saving.Go(func() {
		select {
		case <-restored:
			withLabel(running, "last known instances", file.Run)
		case <-running.Done():
		}
	})
	return func() {
		cancel()
		saving.Wait()
	}
}

// rememberLikePeers takes over the instances that a restarted peer is still waiting for. An empty node that joins it
// would otherwise tell consumers that there are no providers.
func (s *Server) rememberLikePeers(ctx context.Context) {
	if s.cluster == nil {
		return
	}
	for _, m := range s.cluster.members.All() {
		responds := m.State == cluster.Up || m.State == cluster.Starting
		if m.Self || !responds {
			continue
		}
		// A peer of an earlier release returns an error.
		if services, err := s.nodes.Remembered(ctx, m.ID); err == nil && len(services) > 0 {
			s.naming.Remember(services)
			return
		}
	}
}

// hasPeerSince reports whether another member has been running since a time, or long enough for all clients to register.
func (s *Server) hasPeerSince(ms int64) bool {
	if s.cluster == nil {
		return false
	}
	ms = max(ms, clock.Millis(s.opts.Clock)-time.Minute.Milliseconds())
	for _, m := range s.cluster.members.All() {
		if !m.Self && m.State == cluster.Up && m.StartedBefore(ms) {
			return true
		}
	}
	return false
}
