package overview

import (
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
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
	configs  cache[*ops.Tally]
	services cache[naming.Health]
	clients  cache[clientCounts]
}

func (c *counts) readableConfigs(v *view) *ops.Tally {
	_, all := v.Ops.Configs.Total(v.Caller(), "")
	changed := func(held *ops.Tally) bool { return held.Revision != v.Ops.Configs.Revision() }
	return c.configs.get(v, !all, 0, changed, func() *ops.Tally {
		return v.Ops.Configs.Tally(v.Caller(), v.Now.Add(-24*time.Hour).UnixMilli(), maxChanges)
	})
}

func (c *counts) readableServices(v *view) naming.Health {
	part := !v.Caller().May(auth.Read, auth.All(auth.Services))
	changed := func(naming.Health) bool { return true }
	return c.services.get(v, part, shortLife, changed, v.Ops.Services.Visible(v.Caller()).Health)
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
			_, others := v.Ops.Services.Visible(v.Caller()).Clients(naming.ClientFilter{Behind: behind, Unconnected: true}, 0, 0)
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
