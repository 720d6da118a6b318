package naming

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// rememberFor is how long remembered instances are listed if probes say nothing about them.
const rememberFor = 30 * time.Second

// ServiceInstances has instances of one service.
type ServiceInstances struct {
	Key       Key
	Instances []*Instance
	// TimeLeft is how much of rememberFor is left on another node, and negative once that has passed. It is 0 in the
	// file, which stands for all of it.
	TimeLeft time.Duration `json:",omitzero"`
}

// remembered has the ephemeral instances from before a restart that haven't registered again. Only consumers see them,
// which would otherwise drop providers that are still running. Its lock is taken after that of a service.
type remembered struct {
	active   atomic.Bool
	mu       sync.Mutex
	services map[Key]*rememberedService
	answers  map[addr]Answer
	// since is when the instances became absent, as a result of Registry.servedFor.
	since time.Duration
}

type rememberedService struct {
	instances map[InstanceID]*Instance
}

// Remember lists instances to consumers until they register again or time out. They replace those of an earlier call.
func (r *Registry) Remember(all []ServiceInstances) {
	m := &r.remembered
	previous := make(map[Key]bool)
	for _, k := range m.keys() {
		previous[k] = true
	}
	m.mu.Lock()
	m.answers = make(map[addr]Answer)
	m.since = r.servedFor()
	if len(all) > 0 {
		m.since -= rememberFor - cmp.Or(all[0].TimeLeft, rememberFor)
	}
	m.mu.Unlock()
	for _, known := range all {
		s, err := r.getOrCreateLocked(&known.Key, false)
		if err != nil {
			break // the limit of services was lowered
		}
		s.remember(known.Instances)
		delete(previous, s.key)
		r.release(s)
	}
	for k := range previous {
		m.with(k, func(x *rememberedService) { clear(x.instances) })
		r.forgotten(k)
	}
}

// remember makes the given instances the remembered ones, unless they have returned already. The caller holds s.mu.
func (s *service) remember(instances []*Instance) {
	x := &rememberedService{instances: make(map[InstanceID]*Instance)}
	for _, i := range instances {
		if i == nil {
			continue
		}
		if e := s.get(i.Of()); e != nil {
			e.pub.noteReturn()
		} else {
			x.instances[i.Of()] = i
		}
	}
	m := &s.registry.remembered
	m.mu.Lock()
	if m.services == nil {
		m.services = make(map[Key]*rememberedService)
	}
	m.services[s.key] = x
	m.active.Store(true)
	m.mu.Unlock()
	s.changed()
}

// Remembered returns the instances that haven't registered again, for a node that starts without any.
func (r *Registry) Remembered() (all []ServiceInstances) {
	m := &r.remembered
	m.mu.Lock()
	defer m.mu.Unlock()
	left := cmp.Or(rememberFor-(r.servedFor()-m.since), -time.Nanosecond)
	for k, x := range m.services {
		if len(x.instances) > 0 {
			all = append(all, ServiceInstances{Key: k, Instances: slices.Collect(maps.Values(x.instances)), TimeLeft: left})
		}
	}
	return all
}

// has reports whether an instance is remembered.
func (m *remembered) has(k Key, id InstanceID) (found bool) {
	m.with(k, func(x *rememberedService) { found = x.instances[id] != nil })
	return found
}

// probeTargets returns each address of the remembered instances once.
func (m *remembered) probeTargets() (targets []probeTarget) {
	m.mu.Lock()
	defer m.mu.Unlock()
	answers, listed := m.answers, make(map[addr]bool)
	for _, x := range m.services {
		for id := range x.instances {
			a := addr{id.IP, id.Port}
			if listed[a] {
				continue
			}
			listed[a] = true
			target := probeTarget{record: func(answer Answer) {
				m.mu.Lock()
				defer m.mu.Unlock()
				answers[a] = answer
			}}
			if id.Port != 0 {
				target.addresses = []string{id.Address()}
			}
			targets = append(targets, target)
		}
	}
	return targets
}

// remembers reports whether a service has instances from before the restart that may still register.
func (r *Registry) remembers(k Key) bool {
	found := false
	r.remembered.with(k, func(x *rememberedService) { found = len(x.instances) > 0 })
	return found
}

// Ephemeral returns the healthy ephemeral instances, including remembered ones, and a number that changes with them.
// If that number equals `unless`, it returns no instances.
func (r *Registry) Ephemeral(unless uint64) (all []ServiceInstances, version uint64) {
	version = r.changes.Load()
	if version == unless {
		return nil, version
	}
	for n := range r.services {
		shard := &r.services[n]
		shard.mu.RLock()
		services := slices.Collect(maps.Values(shard.m))
		shard.mu.RUnlock()
		for _, s := range services {
			if list := s.ephemeralInstances(); len(list) > 0 {
				all = append(all, ServiceInstances{Key: s.key, Instances: list})
			}
		}
	}
	return all, version
}

func (s *service) ephemeralInstances() []*Instance {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := s.registry.remembered.instances(s.key)
	for _, e := range s.sorted {
		if e.registered.Ephemeral && e.registered.Healthy {
			list = append(list, e.registered)
		}
	}
	return list
}

// with calls f with the lock held, if the service is remembered.
func (m *remembered) with(k Key, f func(*rememberedService)) {
	if !m.active.Load() {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if x := m.services[k]; x != nil {
		f(x)
	}
}

func (m *remembered) instances(k Key) (list []*Instance) {
	m.with(k, func(x *rememberedService) {
		for _, i := range x.instances {
			list = append(list, i)
		}
	})
	return list
}

// keys returns the keys of the services that have instances remembered from before a restart of the server, in any order.
func (m *remembered) keys() (keys []Key) {
	if !m.active.Load() {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for k, x := range m.services {
		if len(x.instances) > 0 {
			keys = append(keys, k)
		}
	}
	return keys
}

// KnownInstances returns all instances of a service, including disabled instances and the instances that are remembered from before a
// restart of the server.
func (r *Registry) KnownInstances(k Key) []*Instance {
	return r.Lookup(k, Query{Disabled: true, Remembered: true}).Hosts
}

// addRemembered adds the remembered instances of some clusters to a view: as consumers get them or, with `disabled`, as
// operators see them. The caller holds s.mu.
func (s *service) addRemembered(v *View, clusters []string, disabled bool) {
	list := s.registry.remembered.instances(s.key)
	if len(list) == 0 {
		return
	}
	v.Exists = true
	for _, i := range list {
		if len(clusters) > 0 && !slices.Contains(clusters, i.Cluster) {
			continue
		}
		switch shown := s.withOverride(i); {
		case disabled:
			v.Hosts = append(v.Hosts, shown)
		case shown.Enabled:
			v.Hosts = append(v.Hosts, forConsumers(shown, i))
		}
	}
	slices.SortFunc(v.Hosts, compareIDs)
}

// replaceRemembered drops the remembered instances that have registered again. The caller holds s.mu.
func (s *service) replaceRemembered(added []*entry) {
	s.registry.remembered.with(s.key, func(x *rememberedService) {
		for _, e := range added {
			if id := e.registered.Of(); x.instances[id] != nil {
				delete(x.instances, id)
				e.pub.noteReturn()
			}
		}
	})
}

// forgetAddress drops a remembered instance that deregisters without having registered again, and reports whether
// there was one.
func (r *Registry) forgetAddress(k Key, a addr) (found bool) {
	r.remembered.with(k, func(x *rememberedService) {
		found = x.deleteIf(func(at addr) bool { return at == a })
	})
	if found {
		r.forgotten(k)
	}
	return found
}

// deleteIf deletes the instances at some addresses, and reports whether there were any.
func (x *rememberedService) deleteIf(matches func(addr) bool) bool {
	before := len(x.instances)
	maps.DeleteFunc(x.instances, func(id InstanceID, _ *Instance) bool { return matches(addr{id.IP, id.Port}) })
	return len(x.instances) < before
}

// forgotten notifies the subscribers of a service that has lost remembered instances, and its watches if none is left.
func (r *Registry) forgotten(k Key) {
	s := r.lock(&k)
	if s == nil {
		return
	}
	s.changed()
	if len(s.sorted) == 0 && !r.remembers(k) {
		r.events.add(r, Event{Kind: ServiceGone, Key: s.key})
	}
	r.release(s)
}

// expireRemembered drops the remembered instances that have timed out.
func (r *Registry) expireRemembered() {
	m, now := &r.remembered, r.servedFor()
	r.forgetIf(func(a addr) bool { return now-m.since >= r.absenceLimit(afterRestart, m.answers[a]) })
}

// forgetIf drops the remembered instances at some addresses. It calls `matches` with the lock of r.remembered held.
func (r *Registry) forgetIf(matches func(addr) bool) {
	m := &r.remembered
	if !m.active.Load() {
		return
	}
	var changed []Key
	m.mu.Lock()
	for k, x := range m.services {
		if x.deleteIf(matches) {
			changed = append(changed, k)
		}
		if len(x.instances) == 0 {
			delete(m.services, k)
		}
	}
	if len(m.services) == 0 {
		m.active.Store(false)
		m.services, m.answers = nil, make(map[addr]Answer) // maps never shrink
	}
	m.mu.Unlock()
	for _, k := range changed {
		r.forgotten(k)
	}
}
