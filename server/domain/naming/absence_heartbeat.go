package naming

import "time"

// A client without a connection doesn't notice that its node is cut off, because that node still answers its
// heartbeats. So an instance whose heartbeats time out is absent if a member has been silent since the last one, or if
// the timeout may be part of a mass failure. It stays healthy meanwhile, and its timer is not set.

// becomeAbsent begins the absence of an instance whose heartbeats have timed out, and reports whether there is a reason
// for one. The caller holds the service's lock.
func (p *publication) becomeAbsent(lastHeard int64) bool {
	r := p.service.registry
	a := r.newAbsence(p, heartbeatsStopped, lastHeard)
	if !a.facts().needsProbe() && (p.session.local.Load() || !r.Hold.possible()) {
		return false
	}
	p.heartbeat.absence.Store(a)
	r.absences.add(a)
	return true
}

// hasReturned implements absentee.
func (p *publication) hasReturned(a *absence) bool {
	return p.heartbeat.last.Load() > a.since.Load() || p.countInstances() == 0
}

// countInstances implements absentee.
func (p *publication) countInstances() int {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	return len(p.entries)
}

// addresses implements absentee.
func (p *publication) addresses() []string {
	return addr{p.session.client.IP, p.session.client.Port}.probed()
}

// dropReused implements absentee. Until a heartbeat is due, nothing suggests that the process is gone, so a service that
// registers at its address counts as one of the same process.
func (p *publication) dropReused(a *absence, found newcomers) {
	intervalMs := p.service.registry.switches.Get().ClientBeatInterval
	if times := p.heartbeat.settings.Load(); times.CustomInterval {
		intervalMs = times.IntervalMs
	}
	dueAt := a.since.Load() + intervalMs*int64(time.Millisecond)
	if c := p.session.client; found.tookAddress(addr{c.IP, c.Port}, dueAt) {
		a.end()
	}
}

// endAbsence implements absentee. The timeouts of the instance apply again.
func (p *publication) endAbsence(a *absence) {
	r := p.service.registry
	p.service.mu.Lock()
	defer r.release(p.service)
	if p.heartbeat.absence.CompareAndSwap(a, nil) {
		p.announce(nil)
		r.HTTP.checkHeartbeatLocked(p, r.mono(), false)
	}
}
