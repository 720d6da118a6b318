package naming

import (
	"cmp"
	"slices"
	"time"
)

// Copies say since when their instances are held. A node that takes the place of their owner continues the hold
// with its original time limit. Such instances don't count as a new mass failure.

// markHeld records since when the instances are held, or with 0 that they are not. If this node owns them, it
// notifies the other nodes.
func (p *publication) markHeld(since int64) {
	if p.heldSince.Swap(since) == since {
		return
	}
	p.session.mu.Lock()
	defer p.session.mu.Unlock()
	if !p.session.closed {
		p.session.bumpRevision("")
	}
}

// markHeld calls markHeld for each publication of the client.
func (c *Session) markHeld(since int64) {
	c.mu.Lock()
	pubs := slices.Clone(c.pubs.Items())
	c.mu.Unlock()
	for _, p := range pubs {
		p.markHeld(since)
	}
}

// heldMs returns for how long the instances have been held, 0 if they are not. Nodes exchange this duration, because
// their clocks differ.
func (p *publication) heldMs() int64 {
	since := p.heldSince.Load()
	if since == 0 {
		return 0
	}
	return max((p.service.registry.mono()-since)/int64(time.Millisecond), 1)
}

// setHeldMs applies the result of heldMs on another node to a copy.
func (p *publication) setHeldMs(ms int64) {
	var since int64
	if ms > 0 {
		since = cmp.Or(p.service.registry.mono()-ms*int64(time.Millisecond), -1) // 0 would mean not held
	}
	p.heldSince.Store(since)
}

// continues reports whether a hold that another node began at `since` is still in effect.
func (h *Hold) continues(since int64) bool {
	return h.r.mono() < since+int64(h.r.cfg.Hold) && !h.paused()
}

// inheritHeld continues the hold of the gRPC clients of a run, if that has ended or its node is down. The caller
// holds c.mu.
func (c *Copies) inheritHeld(t *runCopies) {
	if !t.orphaned.Load() {
		return
	}
	for id, s := range t.clients {
		if s.client.Kind != GRPCClient || s.heldAt.Load() != 0 {
			continue
		}
		var since int64
		s.mu.Lock()
		for _, p := range s.pubs.Items() {
			since = cmp.Or(since, p.heldSince.Load())
		}
		s.mu.Unlock()
		switch {
		case since == 0 || s.countInstances() == 0:
		case c.registry.Hold.continues(since):
			s.heldAt.Store(since)
			c.registry.Hold.add(heldOrphan{Session: s, inherited: true}, true)
		default:
			c.dropOrphan(t, id)
		}
	}
}

// inheritHeldHeartbeat continues the hold of an instance that this node has just taken over.
func (c *Session) inheritHeldHeartbeat(k Key, since int64) {
	r := c.registry
	c.mu.Lock()
	p, exists := c.pubs.Find(k)
	c.mu.Unlock()
	if !exists {
		return
	}
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	b, times := p.heartbeat, p.heartbeat.settings.Load()
	b.last.Store(since - min(times.TimeoutMs, times.DeleteMs)*int64(time.Millisecond))
	b.heldAt.Store(r.mono())
	p.markHeld(since)
	r.Hold.add(heldHeartbeat{p}, true)
}
