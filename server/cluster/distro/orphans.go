package distro

import (
	"context"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
)

// Reachability is the result of connecting to an instance.
type Reachability uint8

const (
	// Unreachable means that the instance doesn't answer in time.
	Unreachable Reachability = iota
	// Reachable means that the instance accepts the connection.
	Reachable
	// Unknown means that this node has no route to the instance, or is not permitted to connect to it.
	Unknown
	// Refused means that the machine of the instance refuses the connection.
	Refused
)

const (
	// probeOrphansInterval is how often clients whose node is down are checked.
	probeOrphansInterval = 5 * time.Second
	// maxOrphanProbes is the maximum number of concurrent connections to instances.
	maxOrphanProbes = 256
)

// probeOrphans periodically probes orphans (clients whose node is down) until ctx ends. A client may need half a
// minute to register on another node, so its instances are kept while they respond. Instances that went down with
// the node must be removed sooner.
func (s *Sync) probeOrphans(ctx context.Context) {
	for pause(ctx, probeOrphansInterval) {
		var probes sync.WaitGroup
		slots := make(chan struct{}, maxOrphanProbes)
		for _, o := range s.cfg.Source.Orphans() {
			slots <- struct{}{}
			probes.Go(func() {
				defer func() { <-slots }()
				if r := s.probe(ctx, o); ctx.Err() == nil {
					o.SetAnswer(r == Reachable, r == Refused)
					s.cfg.Source.SetOrphanAlive(o, r == Reachable || r == Unknown)
				}
			})
		}
		probes.Wait()
	}
}

// probe returns Reachable if one of a client's instances responds, and Unknown if none of them can be probed. An
// instance that doesn't respond is tried twice, because a packet may have been lost.
func (s *Sync) probe(ctx context.Context, o naming.Orphan) Reachability {
	result := Unknown
	for range 2 {
		for _, address := range o.Addresses {
			switch r := s.cfg.Probe(ctx, address); {
			case r == Reachable:
				return r
			case r == Unreachable, r == Refused && result == Unknown:
				result = r
			}
		}
	}
	return result
}
