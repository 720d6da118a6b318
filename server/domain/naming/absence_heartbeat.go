package naming

import "time"

// A client without a connection doesn't notice that its node is cut off, because that node still answers its
// heartbeats. While a node is down, an instance whose heartbeats are missing is therefore probed, and each accepted
// connection counts as a heartbeat.

// probeTargets returns the instances of this node that may be sending their heartbeats to a node that is down.
func (h *HTTPClients) probeTargets() (targets []probeTarget) {
	r := h.r
	if _, isNodeDown := r.copies.lastNodeLoss(); !isNodeDown {
		return nil
	}
	now := r.mono()
	var late []*publication
	earliest := now
	r.copies.each(func(c *Session) {
		for _, p := range c.publications() {
			if p.missesHeartbeat(now) {
				late = append(late, p)
				earliest = min(earliest, p.heartbeatDueAt())
			}
		}
	})
	if len(late) == 0 {
		return nil
	}
	newcomers := r.newcomersSince(earliest)
	for _, p := range late {
		client := p.session.client
		at := addr{client.IP, client.Port}
		if client.Port == 0 || newcomers.tookAddress(at, p.heartbeatDueAt()) {
			continue
		}
		address := InstanceID{IP: client.IP, Port: client.Port}.Address()
		targets = append(targets, probeTarget{[]string{address}, func(a Answer) {
			if a == Accepts {
				p.substituteHeartbeat(now)
			}
		}})
	}
	return targets
}

// heartbeatDueAt returns the registry time at which the client should have sent its next heartbeat. Until then nothing
// suggests that its process is gone, so a service that registers at its address counts as one of the same process.
func (p *publication) heartbeatDueAt() int64 {
	intervalMs := p.service.registry.switches.Get().ClientBeatInterval
	if times := p.heartbeat.settings.Load(); times.CustomInterval {
		intervalMs = times.IntervalMs
	}
	return p.heartbeat.received.Load() + intervalMs*int64(time.Millisecond)
}

// missesHeartbeat reports whether a healthy instance is so late that it may time out before the next round of probes
// has ended.
func (p *publication) missesHeartbeat(now int64) bool {
	b := p.heartbeat
	if b == nil || b.unhealthy.Load() || b.heldAt.Load() != 0 {
		return false
	}
	times := b.settings.Load()
	timeout := time.Duration(min(times.TimeoutMs, times.DeleteMs)) * time.Millisecond
	quiet := time.Duration(now - b.last.Load())
	return quiet > max(timeout-2*probeInterval, timeout/3)
}

// substituteHeartbeat counts a probe that began at the given registry time as a heartbeat. The instance is
// unconfirmed, as after a takeover.
func (p *publication) substituteHeartbeat(at int64) {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	raiseTo(&p.heartbeat.last, at)
	p.service.takenOverAt = p.service.registry.mono()
}
