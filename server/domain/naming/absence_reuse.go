package naming

import (
	"net"
	"slices"
)

// Addresses of pods are reused. If an unknown instance registers at the address of an absent one, a probe would reach
// the new process, so the absent instance is removed. A client that returns doesn't count: it may have several services
// at its address, and registers them one after the other. Neither does a client that registers another address than its
// own, because several services may share that of a balancer.

const reasonAddressReused = "another service registered at its address"

// noteArrival records whether new entries of one publication are unknown instances, or take over registrations that
// this node knows. It must be called before the previous registrations are removed. The caller holds s.mu.
func (s *service) noteArrival(added []*entry) {
	p := added[0].pub
	if len(added) == len(p.entries) {
		p.arrivedAt = s.registry.mono()
	}
	for _, e := range added {
		others := s.entriesNamed(e.registered)
		if len(others) > 1 {
			p.arrivedAt = 0
		}
		hasMoved := slices.ContainsFunc(others, func(o *entry) bool { return o != e && (o.orphaned() || involvesCopy(e, o)) })
		if hasMoved {
			p.noteReturn()
			return
		}
	}
}

// noteReturn records that the client of p has registered an instance again, which it had on another node or before a
// restart. The caller holds the service's lock.
func (p *publication) noteReturn() {
	p.arrivedAt = 0
	if c := p.session; c.client.Kind == GRPCClient {
		c.markReturned()
	}
}

func (c *Session) markReturned() {
	c.returnedAt.Store(c.registry.mono() + 1) // 0 would mean never
}

// newcomers has the addresses at which unknown instances have registered, with the latest registry time.
type newcomers map[addr]int64

// tookAddress reports whether an instance has registered at an address since its previous client was last seen.
func (n newcomers) tookAddress(a addr, lastSeen int64) bool {
	at, found := n[a]
	return found && at > lastSeen
}

// findNewcomers passes over all instances.
func (r *Registry) findNewcomers() newcomers {
	found := make(newcomers)
	for _, k := range r.Queries.keys() {
		s := r.lock(&k)
		if s == nil {
			continue
		}
		for _, e := range s.sorted {
			if at := e.pub.arrivedAt; at != 0 && e.isNewcomer() {
				a := addrOfInstance(e.registered)
				found[a] = max(found[a], at)
			}
		}
		s.mu.Unlock()
	}
	return found
}

// isNewcomer reports whether e shows that a new process listens at its address. The caller holds the service's lock.
func (e *entry) isNewcomer() bool {
	if !e.registered.Ephemeral || e.registered.Port == 0 || e.orphaned() {
		return false
	}
	return e.pub.session.returnedAt.Load() == 0 && e.pub.session.runsAt(e.registered.IP)
}

// runsAt reports whether the client is known to run at an IP address.
func (c *Session) runsAt(ip string) bool {
	if c.client.Kind == HeartbeatClient {
		return c.registersItself.Load()
	}
	socketIP, _, _ := net.SplitHostPort(c.client.Remote)
	return ip == c.client.IP || ip == socketIP
}

// dropReusedAddresses removes the absent instances whose addresses belong to new processes.
func (r *Registry) dropReusedAddresses(all []*absence) {
	all = slices.DeleteFunc(slices.Clone(all), func(a *absence) bool { return !a.facts().needsProbe() })
	if len(all) == 0 {
		return
	}
	found := r.findNewcomers()
	for _, a := range all {
		a.client.dropReused(a, found)
	}
}

// dropReused implements absentee.
func (c *Session) dropReused(a *absence, found newcomers) {
	lastContact := a.since.Load()
	if c.table != nil {
		lastContact = c.table.heardAt.Load() // the loss of its node was noticed later
	}
	for _, p := range c.publications() {
		s := p.service
		s.mu.Lock()
		var reused []*entry
		for _, e := range p.entries {
			if e.orphaned() && found.tookAddress(addrOfInstance(e.registered), lastContact) {
				reused = append(reused, e)
			}
		}
		s.dropMoved(reused, reasonAddressReused, c.client.ID)
		s.registry.release(s)
	}
}
