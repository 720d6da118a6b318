package naming

import (
	"cmp"
	"time"
)

// absence returns the absence of the client on this node, or nil if it has none.
func (p *publication) absence() *absence {
	if p.heartbeat == nil {
		return p.session.absence.Load()
	}
	if a := p.heartbeat.absence.Load(); a != nil && p.heartbeat.last.Load() <= a.since.Load() {
		return a
	}
	return nil
}

// noContactSince returns since when no node has been in contact with the client, in registry time. It returns 0 if one is.
func (p *publication) noContactSince() int64 {
	var reported, noticed int64
	if p.session.table != nil {
		reported = cmp.Or(p.absentSince.Load(), p.heldSince.Load())
	}
	if a := p.absence(); a != nil {
		noticed = cmp.Or(a.since.Load(), -1)
	}
	return cmp.Or(reported, noticed)
}

// Absent returns the instances of a service that are listed although no node is in contact with their clients, and for
// how long that has been so. It includes those that are remembered from before a restart.
func (q *Queries) Absent(k Key) map[InstanceID]time.Duration {
	s := q.r.lock(&k)
	if s == nil {
		return nil
	}
	defer s.mu.Unlock()
	return s.absent()
}

// absent is Queries.Absent for a caller that holds s.mu.
func (s *service) absent() (found map[InstanceID]time.Duration) {
	now := s.registry.mono()
	add := func(id InstanceID, since int64) {
		if found == nil {
			found = make(map[InstanceID]time.Duration)
		}
		found[id] = time.Duration(now - since)
	}
	for id, x := range s.remembered {
		add(id, x.client.absence.since.Load())
	}
	for e := range s.shownEntries {
		if since := e.pub.noContactSince(); since != 0 {
			add(e.registered.Of(), since)
		}
	}
	return found
}

// CountAbsent returns the number of absent instances in all services. It passes over all instances.
func (q *Queries) CountAbsent() (n int) {
	for _, k := range q.consumerKeys() {
		n += len(q.Absent(k))
	}
	return n
}
