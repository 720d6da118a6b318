package app

import (
	"context"
	"sync"

	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/lastknown"
)

// keepLastKnown restores the ephemeral instances of the previous run, and saves the current ones until stop is called.
// On a server that waits for a restore, both begin when clients are admitted.
func (s *node) keepLastKnown(ctx context.Context) (stop func()) {
	file := lastknown.New(s.settings.DataDir, s.naming, lastKnownPeers{s}, s.clock, s.log)
	restored := make(chan struct{})
	s.emptyGuard.BeforeServing(func(waited bool) {
		defer close(restored)
		file.Restore(ctx, !waited)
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

// lastKnownPeers implements lastknown.Peers.
type lastKnownPeers struct{ *node }

func (s lastKnownPeers) Remembered(ctx context.Context) []naming.ServiceInstances {
	if s.cluster == nil {
		return nil
	}
	for _, m := range s.cluster.members.All() {
		responds := m.State == cluster.Up || m.State == cluster.Starting
		if m.Self || !responds {
			continue
		}
		if services, err := s.nodes.Remembered(ctx, m.ID); err == nil && len(services) > 0 {
			return services
		}
	}
	return nil
}

func (s lastKnownPeers) RunSince(ms int64) bool {
	if s.cluster == nil {
		return false
	}
	for _, m := range s.cluster.members.All() {
		if !m.Self && m.State == cluster.Up && m.StartedBefore(ms) {
			return true
		}
	}
	return false
}
