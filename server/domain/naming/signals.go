package naming

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/recent"
)

const (
	reasonReplaced = "the client registered others in its place"
	// departuresKept covers the longest step of a rollout.
	departuresKept = 25 * time.Hour
)

// departures has the instances whose last removal was a deregistration, on any node. Its lock is a leaf.
type departures struct {
	mu   sync.Mutex
	last recent.Map[instanceName, departure]
	// vanished has, by the address of their client, when instances were last removed without a deregistration.
	vanished recent.Map[string, int64]
}

type departure struct {
	clientIP, app string
	atMs          int64
}

// noteDeparture records how an instance was removed. The caller holds s.mu.
func (s *service) noteDeparture(e *entry, reason string) {
	d := &s.registry.departures
	name := instanceName{s.key, e.registered.Of()}
	d.mu.Lock()
	defer d.mu.Unlock()
	if reason != reasonDeregistered && reason != reasonReplaced && s.registration(e.shown).IsOnline() {
		s.trace(e, "vanishes")
		recent.Delete(&d.last, name)
		recent.Put(&d.vanished, e.pub.session.client.IP, s.registry.wall())
		return
	}
	s.trace(e, "deregisters")
	recent.Put(&d.last, name, departure{e.pub.session.client.IP, e.reportedApp(), s.registry.wall()})
}

// possibleDepartures returns what would be recorded if the client deregistered all its instances now.
func (c *Session) possibleDepartures() map[instanceName]departure {
	pubs := c.publications()
	all := make(map[instanceName]departure)
	now := c.registry.wall()
	for _, p := range pubs {
		p.service.mu.Lock()
		for _, e := range p.entries {
			all[instanceName{p.service.key, e.registered.Of()}] = departure{c.client.IP, e.reportedApp(), now}
		}
		p.service.mu.Unlock()
	}
	return all
}

func (d *departures) add(more map[instanceName]departure) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for name, x := range more {
		recent.Put(&d.last, name, x)
	}
}

// removal tells how an instance that is no longer listed was removed.
func (r *Registry) removal(k Key, i *Instance) health.Registration {
	r.departures.mu.Lock()
	defer r.departures.mu.Unlock()
	if recent.Get(&r.departures.last, instanceName{k, i.Of()}).atMs != 0 {
		return health.Deregistered
	}
	return health.Lost
}

// HasLeft reports whether an instance was deregistered or taken offline.
func (q *Queries) HasLeft(k Key, i *Instance) bool {
	if s := q.r.lock(&k); s != nil {
		defer s.mu.Unlock()
		if e := s.get(i.Of()); e != nil {
			return !s.registration(e.shown).IsOnline()
		}
	}
	return q.r.removal(k, i) == health.Deregistered
}

// registration returns the state of a listed instance, regardless of a hold. The caller holds s.mu.
func (s *service) registration(i *Instance) health.Registration {
	switch {
	case s.overrides[i.Of()].takesOut():
		return health.Drained
	case !i.Enabled:
		return health.Disabled
	case !i.Healthy:
		return health.Unhealthy
	}
	return health.Serving
}

// takesOut reports whether an override drains its instance or takes it offline. o may be nil.
func (o *Override) takesOut() bool {
	return o != nil && (o.Drain != Drain{} || o.Enabled != nil && !*o.Enabled)
}

// endpoint returns the health endpoint of an instance. Its metadata wins over that of the service. The caller holds s.mu.
func (s *service) endpoint(i *Instance) health.Endpoint {
	return health.EndpointOf(i.Port, func(key string) string {
		value, ok := i.Metadata.Get(key)
		if !ok && s.settings != nil {
			value, _ = s.settings.Metadata.Get(key)
		}
		return value
	})
}

// Signals returns the listed instances of a service.
func (q *Queries) Signals(k Key) []*health.Instance {
	return q.appendSignals(nil, k, func(string) bool { return true })
}

// SignalsAt returns the instances of all namespaces whose address or client has an IP address that `wanted` accepts, all
// that don't serve, and Departed. `wanted` must not call the registry.
func (q *Queries) SignalsAt(wanted func(ip string) bool) (list []*health.Instance) {
	for _, k := range q.keys() {
		list = q.appendSignals(list, k, wanted)
	}
	return append(list, q.Departed()...)
}

// Held returns the instances that a hold keeps listed as healthy.
func (q *Queries) Held() (list []*health.Instance) {
	for _, k := range q.keys() {
		if q.hasHeld(k) {
			list = q.appendSignals(list, k, func(string) bool { return false })
		}
	}
	return slices.DeleteFunc(list, func(i *health.Instance) bool { return i.Registration != health.Held })
}

func (q *Queries) hasHeld(k Key) bool {
	s := q.r.lock(&k)
	if s == nil {
		return false
	}
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.sorted, func(e *entry) bool { return e.pub.heldSince.Load() != 0 })
}

// Departed returns the instances whose last removal was a deregistration. They may be back.
func (q *Queries) Departed() []*health.Instance { return q.departedSince(0) }

func (q *Queries) departedSince(sinceMs int64) (list []*health.Instance) {
	oldestMs := q.r.wall() - departuresKept.Milliseconds()
	all := &q.r.departures
	all.mu.Lock()
	defer all.mu.Unlock()
	for name, d := range recent.All(&all.last) {
		if d.atMs < oldestMs {
			recent.Delete(&all.last, name)
		} else if d.atMs >= sinceMs {
			list = append(list, &health.Instance{
				Service: name.key, IP: name.id.IP, Port: name.id.Port, ClientIP: d.clientIP, App: d.app,
				Registration: health.Deregistered, DeregisteredMs: d.atMs,
			})
		}
	}
	return list
}

// VanishedMs returns when an instance of a client at this address was last removed without a deregistration, 0 for never.
func (q *Queries) VanishedMs(clientIP string) int64 {
	all := &q.r.departures
	all.mu.Lock()
	defer all.mu.Unlock()
	return recent.Get(&all.vanished, clientIP)
}

// Reregistered returns the recent part of Departed that clients of this node have registered again. Other nodes may not
// know of these deregistrations, because they receive only the latest state of a client.
func (q *Queries) Reregistered(within time.Duration) (list []*health.Instance) {
	byService := make(map[Key]map[addr]*health.Instance)
	for _, i := range q.departedSince(q.r.wall() - within.Milliseconds()) {
		if byService[i.Service] == nil {
			byService[i.Service] = make(map[addr]*health.Instance)
		}
		byService[i.Service][addr{i.IP, i.Port}] = i
	}
	for k, departed := range byService {
		s := q.r.lock(&k)
		if s == nil {
			continue
		}
		for _, e := range s.sorted {
			if i := departed[addr{e.registered.IP, e.registered.Port}]; i != nil && e.pub.session.table == nil {
				list = append(list, i)
			}
		}
		s.mu.Unlock()
	}
	return list
}

func (q *Queries) appendSignals(list []*health.Instance, k Key, wanted func(ip string) bool) []*health.Instance {
	s := q.r.lock(&k)
	if s == nil {
		return list
	}
	defer s.mu.Unlock()
	for n, e := range s.sorted {
		i, client := e.shown, e.pub.session.client
		if n > 0 && compareIDs(s.sorted[n-1].shown, i) == 0 {
			continue // another registration of the same instance, which is not shown
		}
		r := s.registration(i)
		if r == health.Serving && e.pub.heldSince.Load() != 0 {
			r = health.Held
		}
		if r == health.Serving && !wanted(i.IP) && !wanted(client.IP) {
			continue
		}
		x := &health.Instance{
			Service: k, IP: i.IP, Port: i.Port, ClientIP: client.IP, App: e.reportedApp(),
			Registration: r, Endpoint: s.endpoint(i), ConnectedMs: client.ConnectedMs,
		}
		list = append(list, x)
	}
	return list
}

// trace records what a client of this node does with an instance; see failpoint.Trace.
func (s *service) trace(e *entry, verb string) {
	if !failpoint.CanTrace || e.pub.session.table != nil {
		return
	}
	i := e.shown
	if verb == "registers" && !i.Enabled {
		verb = "disables"
	}
	app := cmp.Or(e.reportedApp(), "unknown")
	failpoint.Trace(s.registry.wall(), i.Of().Address(), verb, s.key.Group+"/"+s.key.Name, app, s.endpoint(i).Path)
}
