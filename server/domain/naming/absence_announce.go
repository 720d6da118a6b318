package naming

import (
	"cmp"
	"time"
)

// Copies say since when their instances are absent or held. So each node can show that, and a node that takes the place
// of their owner continues the absence or the hold with its original time limit. Held instances don't count as a new mass failure.

// announce implements absentee. With nil, it announces the end of the absence.
func (p *publication) announce(a *absence) {
	var absentSince, heldSince int64
	if a != nil {
		absentSince, heldSince = cmp.Or(a.since.Load(), -1), a.heldAt.Load() // 0 would mean not absent
	}
	wasAbsentSince, wasHeldSince := p.absentSince.Swap(absentSince), p.heldSince.Swap(heldSince)
	if wasAbsentSince == absentSince && wasHeldSince == heldSince {
		return
	}
	p.session.mu.Lock()
	defer p.session.mu.Unlock()
	if !p.session.closed {
		p.session.bumpRevision("")
	}
}

// announce implements absentee. Each node notices the loss of another one by itself, so copies record only a hold.
func (c *Session) announce(a *absence) {
	if c.table != nil && a != nil && !a.isHeld() {
		return
	}
	for _, p := range c.publications() {
		p.announce(a)
	}
}

// heldSince returns since when any node holds the client, 0 if none does.
func (c *Session) heldSince() (since int64) {
	for _, p := range c.publications() {
		since = cmp.Or(since, p.heldSince.Load())
	}
	return since
}

// msSince turns a registry time into a duration, because the clocks of the nodes differ. 0 stays 0.
func (r *Registry) msSince(at int64) int64 {
	if at == 0 {
		return 0
	}
	return max((r.mono()-at)/int64(time.Millisecond), 1)
}

// msAgo reverses msSince.
func (r *Registry) msAgo(ms int64) int64 {
	if ms <= 0 {
		return 0
	}
	return cmp.Or(r.mono()-ms*int64(time.Millisecond), -1)
}

// continues reports whether a hold that began at `since`, on any node, is still in effect.
func (h *Hold) continues(since int64) bool {
	return h.r.mono() < since+int64(h.r.cfg.Hold) && !h.paused()
}

// inheritAbsence continues the absence or the hold of an instance with heartbeats that this node has just taken over.
func (c *Session) inheritAbsence(k Key, absentSince, heldSince int64) {
	p, exists := c.publication(k)
	if !exists {
		return
	}
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	lastHeard := cmp.Or(absentSince, heldSince) // the two times aren't read in one step, so the hold can come alone
	p.heartbeat.last.Store(lastHeard)
	a := c.registry.newAbsence(p, heartbeatsStopped, lastHeard)
	a.heldAt.Store(heldSince)
	p.heartbeat.absence.Store(a)
	p.announce(a)
	c.registry.absences.add(a)
}
