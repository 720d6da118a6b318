package overview

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

const (
	// shortLife is the cache time of results that can change without notice, such as the health of instances.
	// longLife is the maximum cache time of all results.
	shortLife = 2 * time.Second
	longLife  = time.Minute

	maxChanges = 10
)

// counts caches results that are expensive to compute, because open pages refresh every few seconds. Users
// with the same roles share the cached results.
type counts struct {
	configs  cache[*configCounts]
	services cache[naming.Health]
	clients  cache[clientCounts]
}

// configCounts contains the numbers and latest changes of the configurations that a user may read.
type configCounts struct {
	revision uint64
	// changed is the number of configurations that were changed in the last 24 hours.
	total, changed int
	// latest contains the most recently changed configurations, newest first.
	latest []change
}

type change struct {
	revision uint64
	key      config.Key
	ms       int64
	user, ip string
}

func (c *counts) readableConfigs(v *view) *configCounts {
	keep := v.Access().ReadableConfigs("")
	changed := func(held *configCounts) bool { return held.revision != v.Configs.Revision() }
	return c.configs.get(v, keep != nil, 0, changed, func() *configCounts { return countConfigs(v.Configs, keep, v.Now.Add(-24*time.Hour).UnixMilli()) })
}

func (c *counts) readableServices(v *view) naming.Health {
	keep := v.Access().ReadableServices("")
	changed := func(naming.Health) bool { return true }
	return c.services.get(v, keep != nil, shortLife, changed, func() naming.Health { return v.Naming.Queries.Health(keep) })
}

// clientCounts contains the number of clients on all nodes, how many of them are out of date, and how many
// have been out of date for more than a minute.
type clientCounts struct{ total, behind, longBehind int }

func (c *counts) allClients(v *view, nodes ops.Inspector) clientCounts {
	changed := func(clientCounts) bool { return true }
	return c.clients.get(v, false, shortLife, changed, func() (n clientCounts) {
		ctx, all := v.Ctx.UserContext(), v.Ops.Clients.Visible(v.Caller())
		count := func(behind bool) int { // must agree with the list of clients
			_, listening, _ := all.Clients(ctx, delivery.ClientFilter{Behind: behind, Services: behind}, 1, 1)
			_, others := all.RegistryClients(naming.ClientFilter{Behind: behind, Unconnected: true}, 0, 0)
			return listening + others
		}
		if n.total = count(false); n.total > 0 {
			n.behind, n.longBehind = count(true), nodes.LongBehind(ctx, time.Minute.Milliseconds())
		}
		return n
	})
}

// cache stores a result per group of users. The zero value is empty.
type cache[T any] struct {
	mu      sync.Mutex
	results map[string]*result[T]
}

type result[T any] struct {
	mu    sync.Mutex // held while the value is computed, so that concurrent requests compute it only once
	at    time.Time
	took  time.Duration
	value T
}

// get returns the cached value. It first recomputes the value if it is older than longLife, or if it is older than
// `life` and `changed` returns true.
//
// `part` means that the user may read only part of the data. Such users share a cached value if they have the same
// roles. Users who may read everything all share one value. Permission checks are slow, so if `part` is set, `life`
// is raised to at least 100 times the duration of the last computation.
func (c *cache[T]) get(v *view, part bool, life time.Duration, changed func(T) bool, compute func() T) T {
	roles := ""
	if part {
		roles = "part:" + strings.Join(v.User.Roles, "\x00")
	}
	c.mu.Lock()
	r := c.results[roles]
	if r == nil {
		if c.results == nil || len(c.results) > 1000 {
			c.results = map[string]*result[T]{}
		}
		r = &result[T]{}
		c.results[roles] = r
	}
	c.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	if part {
		life = max(life, 100*r.took)
	}
	if age := v.Now.Sub(r.at).Abs(); r.at.IsZero() || age >= longLife || age >= life && changed(r.value) {
		begin := clock.Mono()
		r.at, r.value = v.Now, compute()
		r.took = clock.Mono().Sub(begin)
	}
	return r.value
}

// countConfigs counts the configurations for which keep returns true, or all configurations if keep is nil.
// Changes since sinceMs count as recent. It scans all configurations, which takes about 10 ms for 100,000.
func countConfigs(configs *config.Service, keep func(config.Key) bool, sinceMs int64) *configCounts {
	out := &configCounts{revision: configs.Revision(), latest: make([]change, 0, maxChanges+1)}
	configs.Each(func(k config.Key, it *config.Item) bool {
		if keep != nil && !keep(k) {
			return true
		}
		c := change{key: k}
		if e := it.Formal; e != nil {
			c.revision, c.ms, c.user, c.ip = e.Revision, e.ModifiedMs, e.SrcUser, e.SrcIP
		}
		for _, g := range it.Grays {
			if g.Revision > c.revision {
				c.revision, c.ms, c.user, c.ip = g.Revision, g.ModifiedMs, g.SrcUser, g.SrcIP
			}
		}
		if out.total++; c.ms >= sinceMs {
			out.changed++
		}
		if len(out.latest) == maxChanges && c.revision < out.latest[maxChanges-1].revision {
			return true
		}
		at, _ := slices.BinarySearchFunc(out.latest, c.revision, func(held change, revision uint64) int {
			return cmp.Compare(revision, held.revision)
		})
		out.latest = slices.Insert(out.latest, at, c)
		out.latest = out.latest[:min(len(out.latest), maxChanges)]
		return true
	})
	return out
}
