package incidents

import (
	"context"
	"hash/maphash"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// census is a result of subjectsOf. Counts share it, so it must not be changed.
type census struct {
	subjects     map[naming.Key]*usage
	unregistered map[string][]resource.ConfigKey
	digest       uint64 // of the clients before the census
	isExact      bool   // no instance changed while it was taken, so the digest describes it
	took         time.Duration
}

// takeCensus returns the last census if the clients are still the same. Grouping them again would be the largest cost of a
// quiet server. `partial` is set if a node didn't respond.
func (r *Recorder) takeCensus(ctx context.Context) (_ *census, partial bool) {
	began := clock.Mono()
	nodes, partial := r.cfg.Usage(ctx)
	digest := digestOf(nodes, r.cfg.Naming)
	if last := r.apps.census; last != nil && last.isExact && last.digest == digest {
		return last, partial
	}
	next := &census{digest: digest}
	next.subjects, next.unregistered = subjectsOf(nodes, r.cfg.Naming)
	next.isExact = digest == digestOf(nodes, r.cfg.Naming)
	next.took = clock.Mono().Sub(began)
	return next, partial
}

var digestSeed = maphash.MakeSeed()

// digestOf returns a digest of everything that subjectsOf reads. The order of the clients doesn't matter.
func digestOf(nodes []delivery.Usage, registry *naming.Queries) uint64 {
	var sum uint64
	var h maphash.Hash
	h.SetSeed(digestSeed)
	for _, n := range nodes {
		for _, c := range n.Clients {
			h.Reset()
			maphash.WriteComparable(&h, [...]string{c.IP, c.App, c.Tenant, c.Language})
			for _, i := range c.Keys {
				maphash.WriteComparable(&h, n.Keys[i])
			}
			sum += h.Sum64()
		}
	}
	registry.EachPublisher(func(c *naming.Client, services []naming.Key) {
		h.Reset()
		maphash.WriteComparable(&h, [...]string{c.IP, c.App, c.SDK})
		for _, k := range services {
			maphash.WriteComparable(&h, k)
		}
		sum += h.Sum64()
	})
	return sum
}
