package naming

import (
	"cmp"
	"slices"
	"time"
)

// The instances from before a restart belong to absent clients of the previous run, one for each address. They are kept
// beside the registered ones, because the catalogs and the other nodes must not take them for registrations.

// timeLeftBase is the time against which ServiceInstances.TimeLeft is counted, in messages between nodes.
const timeLeftBase = 30 * time.Second

// ServiceInstances has instances of one service.
type ServiceInstances struct {
	Key       Key
	Instances []*Instance
	// TimeLeft is timeLeftBase minus the time for which another node has waited for them. It is 0 in the file, which
	// stands for all of it.
	TimeLeft time.Duration `json:",omitzero"`
}

// rememberedInstance is an ephemeral instance from before a restart that hasn't registered again.
type rememberedInstance struct {
	*Instance
	client *rememberedClient
}

// rememberedClient is an address that had instances before a restart. It is immutable once its absence has begun.
type rememberedClient struct {
	address addr
	names   []instanceName
	absence *absence
}

// Remember lists instances to consumers until they register again or time out. They replace those of an earlier call.
func (r *Registry) Remember(all []ServiceInstances) {
	previous := r.rememberedClients()
	clients := make(map[addr]*rememberedClient)
	for _, known := range all {
		since := r.mono() - int64(timeLeftBase-cmp.Or(known.TimeLeft, timeLeftBase))
		s, err := r.getOrCreateLocked(&known.Key, false)
		if err != nil {
			break // the limit of services was lowered
		}
		for _, i := range known.Instances {
			if i == nil {
				continue
			}
			if e := s.get(i.Of()); e != nil {
				e.pub.noteReturn()
				continue
			}
			c := clients[addrOfInstance(i)]
			if c == nil {
				c = &rememberedClient{address: addrOfInstance(i)}
				c.absence = r.newAbsence(c, restarted, since)
				clients[c.address] = c
			}
			c.names = append(c.names, instanceName{s.key, i.Of()})
			if s.remembered == nil {
				s.remembered = make(map[InstanceID]rememberedInstance)
			}
			s.remembered[i.Of()] = rememberedInstance{i, c}
		}
		s.changed()
		r.release(s)
	}
	for _, c := range clients {
		r.absences.add(c.absence)
	}
	for _, c := range previous {
		c.absence.end()
	}
}

func (r *Registry) rememberedClients() (clients []*rememberedClient) {
	for _, a := range r.absences.all() {
		if c, isRemembered := a.client.(*rememberedClient); isRemembered {
			clients = append(clients, c)
		}
	}
	return clients
}

// Remembered returns the instances that haven't registered again, for a node that starts without any.
func (r *Registry) Remembered() (all []ServiceInstances) {
	for _, k := range r.rememberedKeys() {
		s := r.lock(&k)
		if s == nil {
			continue
		}
		known := ServiceInstances{Key: k}
		for _, x := range s.remembered {
			known.Instances = append(known.Instances, x.Instance)
			known.TimeLeft = cmp.Or(timeLeftBase-x.client.absence.waited(), -time.Nanosecond)
		}
		s.mu.Unlock()
		all = append(all, known)
	}
	return all
}

// rememberedKeys returns the keys of the services that have remembered instances, in any order.
func (r *Registry) rememberedKeys() (keys []Key) {
	seen := make(map[Key]bool)
	for _, c := range r.rememberedClients() {
		for _, name := range c.names {
			if !seen[name.key] && r.remembers(name.key) {
				keys = append(keys, name.key)
			}
			seen[name.key] = true
		}
	}
	return keys
}

// each calls f for each instance that is still remembered, with the lock of its service held.
func (c *rememberedClient) each(f func(*service, InstanceID)) {
	r := c.absence.registry
	for _, name := range c.names {
		if s := r.lock(&name.key); s != nil {
			if s.remembered[name.id].client == c {
				f(s, name.id)
			}
			r.release(s)
		}
	}
}

// hasReturned implements absentee.
func (c *rememberedClient) hasReturned(*absence) bool { return c.countInstances() == 0 }

// countInstances implements absentee.
func (c *rememberedClient) countInstances() (n int) {
	c.each(func(*service, InstanceID) { n++ })
	return n
}

// addresses implements absentee.
func (c *rememberedClient) addresses() []string { return c.address.probed() }

// announce implements absentee. Each node remembers by itself.
func (*rememberedClient) announce(*absence) {}

// dropReused implements absentee.
func (c *rememberedClient) dropReused(a *absence, found newcomers) {
	if found.tookAddress(c.address, 0) {
		a.end()
	}
}

// endAbsence implements absentee.
func (c *rememberedClient) endAbsence(*absence) { c.each((*service).forget) }

// forget drops a remembered instance, and notifies the subscribers, and the watches if no instance is left. The caller
// holds s.mu.
func (s *service) forget(id InstanceID) {
	delete(s.remembered, id)
	s.changed()
	if len(s.sorted)+len(s.remembered) == 0 {
		s.registry.events.add(s.registry, Event{Kind: ServiceGone, Key: s.key})
	}
}

// forgetAddress drops a remembered instance that deregisters without having registered again, and reports whether
// there was one.
func (r *Registry) forgetAddress(k Key, a addr) (found bool) {
	s := r.lock(&k)
	if s == nil {
		return false
	}
	defer r.release(s)
	for id, x := range s.remembered {
		if x.client.address == a {
			s.forget(id)
			found = true
		}
	}
	return found
}

// replaceRemembered drops the remembered instances that have registered again. The caller holds s.mu.
func (s *service) replaceRemembered(added []*entry) {
	for _, e := range added {
		if id := e.registered.Of(); s.remembered[id].Instance != nil {
			delete(s.remembered, id)
			e.pub.noteReturn()
		}
	}
	if len(s.remembered) == 0 {
		s.remembered = nil // maps never shrink
	}
}

// remembers reports whether a service has instances from before the restart that may still register.
func (r *Registry) remembers(k Key) bool {
	s := r.lock(&k)
	if s == nil {
		return false
	}
	defer s.mu.Unlock()
	return len(s.remembered) > 0
}

// rememberedInstances returns them in any order. The caller holds s.mu.
func (s *service) rememberedInstances() (list []*Instance) {
	for _, x := range s.remembered {
		list = append(list, x.Instance)
	}
	return list
}

// Ephemeral returns the healthy ephemeral instances, including remembered ones, and a number that changes with them.
// If that number equals `unless`, it returns no instances.
func (r *Registry) Ephemeral(unless uint64) (all []ServiceInstances, version uint64) {
	version = r.changes.Load()
	if version == unless {
		return nil, version
	}
	for _, k := range r.Queries.consumerKeys() {
		s := r.lock(&k)
		if s == nil {
			continue
		}
		list := s.rememberedInstances()
		for _, e := range s.sorted {
			if e.registered.Ephemeral && e.registered.Healthy {
				list = append(list, e.registered)
			}
		}
		s.mu.Unlock()
		if len(list) > 0 {
			all = append(all, ServiceInstances{Key: k, Instances: list})
		}
	}
	return all, version
}

// KnownInstances returns all instances of a service, including disabled instances and the instances that are remembered from before a
// restart of the server.
func (r *Registry) KnownInstances(k Key) []*Instance {
	return r.Lookup(k, Query{Disabled: true, Remembered: true}).Hosts
}

// addRemembered adds the remembered instances of some clusters to a view: as consumers get them or, with `disabled`, as
// operators see them. The caller holds s.mu.
func (s *service) addRemembered(v *View, clusters []string, disabled bool) {
	if len(s.remembered) == 0 {
		return
	}
	v.Exists = true
	for _, x := range s.remembered {
		if len(clusters) > 0 && !slices.Contains(clusters, x.Cluster) {
			continue
		}
		switch shown := s.withOverride(x.Instance); {
		case disabled:
			v.Hosts = append(v.Hosts, shown)
		case shown.Enabled:
			v.Hosts = append(v.Hosts, forConsumers(shown, x.Instance))
		}
	}
	slices.SortFunc(v.Hosts, compareIDs)
}
