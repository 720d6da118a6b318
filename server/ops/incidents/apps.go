package incidents

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// AppsKept is how long an application without clients stays listed.
const AppsKept = 7 * 24 * time.Hour

// restFactor limits the share of time that counting clients takes: the next count waits this many times as long as the
// last census took, but at most maxRest.
const (
	restFactor = 100
	maxRest    = time.Minute
)

// appCounts is the result of the leader's latest count of each application's clients.
type appCounts struct {
	clients map[naming.Key]map[string]bool // IP addresses by application; nil before the first count
	present map[naming.Key]bool            // subjects with clients
	// users counts the applications that subscribe to each configuration.
	users map[resource.ConfigKey]int
	// unregistered has the subscriptions of the IP addresses without an instance.
	unregistered map[string][]resource.ConfigKey
	atMs, dueMs  int64
	census       *census
}

// usage is what the clients of a subject use.
type usage struct {
	configs  map[resource.ConfigKey]bool
	services map[naming.Key]bool
	clients  map[string]bool
}

// addApps counts the clients, and adds the applications and services whose clients or subscriptions have changed.
func (r *Recorder) addApps(ctx context.Context, b *batch) {
	if b.nowMs < r.apps.dueMs && r.apps.dueMs-b.nowMs <= maxRest.Milliseconds() {
		return
	}
	latest, partial := r.takeCensus(ctx)
	found := latest.subjects
	next := appCounts{
		clients: make(map[naming.Key]map[string]bool), present: make(map[naming.Key]bool, len(found)),
		users: make(map[resource.ConfigKey]int), unregistered: latest.unregistered, atMs: b.nowMs,
		dueMs: b.nowMs + min(restFactor*latest.took, maxRest).Milliseconds(), census: latest,
	}
	settling := b.nowMs-r.sinceMs < health.ReconnectTime.Milliseconds() // clients may still be reconnecting
	room := timeline.MaxSubjects + maxRows - len(r.cfg.Timeline.Subjects())
	for k, u := range found {
		if next.present[k] = true; u.clients != nil {
			next.clients[k] = u.clients
			for file := range u.configs {
				next.users[file]++
			}
		}
		stored := r.cfg.Timeline.Subject(k)
		s := stored.Observed(b.nowMs, u.configs, slices.SortedFunc(maps.Keys(u.services), naming.Key.Compare), partial || settling)
		isNew := !r.cfg.Timeline.Knows(k)
		if (s != stored || isNew && s.IsApp()) && len(b.Subjects) < maxRows && (!isNew || len(b.Subjects) < room) {
			b.Subjects = append(b.Subjects, s)
		}
	}
	if partial {
		r.apps.present, r.apps.dueMs, r.apps.census = next.present, next.dueMs, latest
		return
	}
	for _, s := range r.cfg.Timeline.Subjects() {
		if s.GoneMs == 0 && !next.present[s.Key] && !settling && len(b.Subjects) < maxRows {
			gone := *s
			gone.GoneMs = b.nowMs
			b.Subjects = append(b.Subjects, &gone)
		}
	}
	if r.apps.clients != nil {
		if events := clientEvents(b.nowMs, r.apps.clients, next.clients); len(events) > 0 {
			r.pending = append(r.pending, sample{atMs: b.nowMs, events: events})
		}
	}
	r.apps = next
}

// subjectsOf groups connections into processes, and returns what those of each application and service use.
func subjectsOf(nodes []delivery.Usage, registry *naming.Queries) (_ map[naming.Key]*usage, unregistered map[string][]resource.ConfigKey) {
	type used struct {
		tenant   string
		configs  []resource.ConfigKey
		services []naming.Key
	}
	var connections []process.Connection
	var uses []used
	unregistered = make(map[string][]resource.ConfigKey)
	for _, n := range nodes {
		for _, c := range n.Clients {
			u := used{tenant: c.Tenant, configs: make([]resource.ConfigKey, len(c.Keys))}
			dataIDs := make([]string, len(c.Keys))
			for at, i := range c.Keys {
				u.configs[at] = n.Keys[i]
				dataIDs[at] = n.Keys[i].DataID
			}
			unregistered[c.IP] = append(unregistered[c.IP], u.configs...)
			connections = append(connections, process.Connection{IP: c.IP, App: c.App, DataIDs: dataIDs, Language: c.Language})
			uses = append(uses, u)
		}
	}
	registry.EachPublisher(func(c *naming.Client, services []naming.Key) {
		delete(unregistered, c.IP)
		first := slices.MinFunc(services, func(a, b naming.Key) int { return cmp.Compare(a.Name, b.Name) })
		connections = append(connections, process.Connection{IP: c.IP, App: c.App, Service: first.Name, Language: process.LanguageOf(c.SDK)})
		uses = append(uses, used{services: slices.Clone(services)})
	})
	processes := make(map[process.ID]used, len(uses))
	for i, id := range process.Group(connections) {
		p, u := processes[id], uses[i]
		processes[id] = used{cmp.Or(p.tenant, u.tenant), append(p.configs, u.configs...), append(p.services, u.services...)}
	}
	found := make(map[naming.Key]*usage)
	of := func(k naming.Key) *usage {
		if found[k] == nil {
			found[k] = &usage{configs: make(map[resource.ConfigKey]bool)}
		}
		return found[k]
	}
	for id, p := range processes {
		if id.App == "" {
			continue
		}
		suspects := p.configs
		if len(suspects) == 0 { // any unnamed subscriber on its host may be this process
			suspects = processes[process.ID{IP: id.IP}].configs
		}
		app := func(namespace string) *usage {
			u := of(naming.Key{Namespace: namespace, Name: id.App})
			if u.clients == nil {
				u.clients, u.services = make(map[string]bool), make(map[naming.Key]bool)
			}
			u.clients[id.IP] = true
			return u
		}
		if len(p.configs)+len(p.services) == 0 {
			app(cmp.Or(p.tenant, resource.DefaultNamespace))
		}
		for _, k := range p.configs {
			app(k.Namespace).configs[k] = true
		}
		for _, s := range p.services {
			app(s.Namespace).services[s] = true
			service := of(s)
			for _, k := range suspects {
				service.configs[k] = true
			}
		}
	}
	return found, unregistered
}

// clientEvents returns an event for each application whose clients differ.
func clientEvents(nowMs int64, before, after map[naming.Key]map[string]bool) (events []timeline.Event) {
	compare := func(k naming.Key) {
		was, is := before[k], after[k]
		e := timeline.Event{Kind: timeline.Clients, AtMs: nowMs, Key: k, Before: len(was), Low: min(len(was), len(is)), After: len(is)}
		for n, sets := range [][2]map[string]bool{{was, is}, {is, was}} {
			for ip := range sets[0] {
				if !sets[1][ip] {
					e.Note("-+"[n], func() string { return ip })
				}
			}
		}
		if slices.Sort(e.Addresses); e.Up+e.Down > 0 {
			events = append(events, e)
		}
	}
	for k := range before {
		compare(k)
	}
	for k := range after {
		if before[k] == nil {
			compare(k)
		}
	}
	return events
}
