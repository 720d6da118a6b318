package naming

import (
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

const (
	// removalRetention is how long the removal of a client is remembered. Older messages that still arrive in
	// that time don't restore the client.
	removalRetention = time.Minute
	// maxPartial is the maximum number of partially received clients per run.
	maxPartial = 64
)

// runCopies has the copies of the clients of one run of a node. Copies.mu guards all fields except the atomic ones.
type runCopies struct {
	run
	// orphaned means that the run has ended or its node is down, since downAt. heardAt is when this node last heard
	// of the run. Both are in registry time.
	orphaned        atomic.Bool
	downAt, heardAt atomic.Int64
	// asOf is the revision up to which all changes of the run have been received.
	asOf    uint64
	clients map[string]*Session
	removed map[string]removedClient
	partial map[string]*partialClient
}

// removedClient records at which revision a client was removed.
type removedClient struct {
	revision uint64
	at       int64 // in registry time
	// unexplained has its instances if a comparison has overtaken the message that says why they were removed.
	unexplained map[instanceName]departure
}

const reasonUnknown = "its node no longer knows the client"

// partialClient is a partially received client.
type partialClient struct {
	revision uint64
	missing  int
	parts    []*namingpb.Copy
}

// findRun returns the copies of a run, nil when there are none. Incarnation 0 means the latest run. The
// caller holds c.mu.
func (c *Copies) findRun(key run) *runCopies {
	if key.incarnation != 0 {
		return c.runs[key]
	}
	var last *runCopies
	for _, t := range c.runs {
		if t.node == key.node && (last == nil || t.incarnation > last.incarnation) {
			last = t
		}
	}
	return last
}

// getOrCreateRun returns the copies of a run, and creates them when there are none. It marks all runs of the
// node except the latest as ended. The caller holds c.mu.
func (c *Copies) getOrCreateRun(key run) *runCopies {
	if t := c.runs[key]; t != nil {
		return t
	}
	t := &runCopies{run: key, clients: make(map[string]*Session), removed: make(map[string]removedClient), partial: make(map[string]*partialClient)}
	c.runs[key] = t
	last := key.incarnation
	if key.node == c.registry.node() {
		last = c.registry.incarnation
	}
	for x := range c.runs {
		if x.node == key.node {
			last = max(last, x.incarnation)
		}
	}
	for _, t := range c.runs {
		if t.node == key.node && t.incarnation != last {
			c.orphanRun(t, 0)
		}
	}
	return t
}

// Merge applies a message that Encode returned on another node. It returns an Invalid fault if the message
// can't be decoded.
func (c *Copies) Merge(b []byte) error {
	m := new(namingpb.Copy)
	if err := proto.Unmarshal(b, m); err != nil {
		return fault.Wrap(fault.Invalid, err, "invalid copy of a client")
	}
	return c.merge(m)
}

func (c *Copies) merge(m *namingpb.Copy) error {
	key := run{m.GetNode(), m.GetIncarnation()}
	if key.node == "" || key.incarnation == 0 || m.GetId() == "" || m.GetPart() >= m.GetParts() || m.GetParts() > 1<<16 {
		return fault.New(fault.Invalid, "copy of a client without an owner")
	}
	raiseTo(&c.registry.remoteRefMs, m.GetNewestRefMs())
	if key == (run{c.registry.node(), c.registry.incarnation}) {
		return nil // a copy of this node's own client is never newer
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.getOrCreateRun(key)
	defer func() { t.heardAt.Store(c.registry.mono()) }() // after the arrival of the instances in m
	if m.GetGone() && m.GetWhy() == reasonDeregistered {
		c.registry.departures.add(t.removed[m.GetId()].unexplained)
	}
	if !c.isLatestRun(t, m.GetId()) || m.GetRevision() <= t.removed[m.GetId()].revision {
		return nil
	}
	if m.GetGone() {
		if s := c.registry.session(m.GetId()); s != nil && failpoint.Inject("bug/unfenced-owner") != nil {
			s.Close(m.GetWhy())
		}
		c.dropCopy(t, m.GetId(), m.GetRevision(), m.GetWhy())
		c.dropEarlier(t, m.GetId())
		return nil
	}
	if s := t.clients[m.GetId()]; s != nil && m.GetRevision() <= s.currentRevision() {
		return nil
	}
	if pubs, complete := t.assemble(m); complete {
		c.putCopy(t, m, pubs)
		c.dropEarlier(t, m.GetId())
	}
	return nil
}

// isLatestRun reports whether t is the latest run of its node that has, or had, a client with this id.
func (c *Copies) isLatestRun(t *runCopies, id string) bool {
	for _, x := range c.runs {
		if x.node == t.node && x.incarnation > t.incarnation {
			if _, removed := x.removed[id]; removed || x.clients[id] != nil {
				return false
			}
		}
	}
	return true
}

// assemble adds m to the received parts of a client. Once all parts have arrived, it returns the client's
// publications and true.
func (t *runCopies) assemble(m *namingpb.Copy) (pubs []*namingpb.Publication, complete bool) {
	if m.GetParts() == 1 {
		return m.GetPublications(), true
	}
	p := t.partial[m.GetId()]
	if p == nil || p.revision != m.GetRevision() || len(p.parts) != int(m.GetParts()) {
		if p != nil && p.revision > m.GetRevision() {
			return nil, false
		}
		if p == nil && len(t.partial) >= maxPartial {
			clear(t.partial) // the next comparison requests the missing clients again
		}
		p = &partialClient{revision: m.GetRevision(), missing: int(m.GetParts()), parts: make([]*namingpb.Copy, m.GetParts())}
		t.partial[m.GetId()] = p
	}
	if p.parts[m.GetPart()] == nil {
		p.missing--
	}
	p.parts[m.GetPart()] = m
	if p.missing > 0 {
		return nil, false
	}
	delete(t.partial, m.GetId())
	for _, part := range p.parts {
		pubs = append(pubs, part.GetPublications()...)
	}
	return pubs, true
}

// putCopy replaces the publications of a client's copy with pubs. It creates the copy if there is none.
func (c *Copies) putCopy(t *runCopies, m *namingpb.Copy, pubs []*namingpb.Publication) {
	r := c.registry
	s := t.clients[m.GetId()]
	if s == nil {
		s = &Session{registry: r, client: r.clientOf(m), table: t}
		t.clients[m.GetId()] = s
		r.counts.copies.Add(1)
	}
	s.setApplication(m.GetWho().GetApp(), m.GetWho().GetSdk())
	s.registersItself.Store(m.GetWho().GetRegistersItself())
	if m.GetWho().GetHasReturned() { // a starting node may never see the registration that the client has replaced
		s.markReturned()
	}
	s.RecordActivity()
	lost, incomplete := s.lostBefore(m), false
	s.mu.Lock()
	s.revision, s.partial = 0, false // no revision while the copy is being changed
	s.mu.Unlock()
	type published struct {
		since  int64
		source *namingpb.Publication
		list   []*Instance
		seqs   []uint64
	}
	want := make(map[Key]*published, len(pubs))
	for _, p := range pubs {
		k := keyOf(p.GetKey())
		x := want[k]
		for _, i := range p.GetInstances() {
			instance := instanceOf(i.GetInstance())
			if lost[lostInstance{k, instance.Of()}] {
				incomplete = true
				continue
			}
			if x == nil {
				x = &published{since: p.GetSinceMs(), source: p}
				want[k] = x
			}
			instance.Ephemeral, instance.Cluster, instance.Metadata = true, r.interner.text(instance.Cluster), r.interner.metadata(instance.Metadata)
			x.list, x.seqs = append(x.list, &instance), append(x.seqs, i.GetRank())
		}
	}
	for _, p := range s.publications() {
		if want[p.service.key] == nil {
			s.unpublishCopy(p, "deregistered")
		}
	}
	for k, x := range want {
		svc, err := r.getOrCreateLocked(&k, true)
		if err != nil {
			continue // can't happen: the limit is ignored
		}
		s.mu.Lock()
		p, exists := s.pubs.Find(k)
		if exists && p.service != svc { // the service was dropped and created again in the meantime
			s.pubs.Remove(k)
			exists = false
		}
		if !exists {
			p = &publication{session: s, service: svc, sinceMs: x.since}
			s.pubs.Add(p)
		}
		s.mu.Unlock()
		p.absentSince.Store(r.msAgo(x.source.GetAbsentMs()))
		p.heldSince.Store(r.msAgo(x.source.GetHeldMs()))
		if svc.put(p, x.list, x.seqs, s.client.ID) {
			svc.changed()
		}
		r.release(svc)
	}
	s.mu.Lock()
	s.relayable = m.GetRevision() > partialRevision
	if s.partial = s.partial || incomplete; !s.partial {
		s.revision = m.GetRevision()
	}
	s.mu.Unlock()
	if t.orphaned.Load() {
		s.loseNode()
	}
}

// dropEarlier drops the copies of a client that belong to earlier runs of the same node.
func (c *Copies) dropEarlier(t *runCopies, id string) {
	for _, x := range c.runs {
		if x.node == t.node && x.incarnation < t.incarnation {
			c.dropCopy(x, id, 0, "the client came again")
		}
	}
}

// dropCopy removes the copy of a client unless it is newer than the given revision, and records the removal. With
// revision 0, it removes the copy unconditionally and records nothing.
func (c *Copies) dropCopy(t *runCopies, id string, revision uint64, reason string) {
	var unexplained map[instanceName]departure
	if s := t.clients[id]; s != nil && (revision == 0 || s.currentRevision() <= revision) {
		if reason == reasonUnknown || reason == "" {
			unexplained = s.possibleDepartures()
		}
		delete(t.clients, id)
		s.closeCopy(reason)
	}
	if p := t.partial[id]; p != nil && p.revision <= revision {
		delete(t.partial, id)
	}
	if revision > t.removed[id].revision {
		t.removed[id] = removedClient{revision, c.registry.mono(), unexplained}
	}
}

// closeCopy ends a session that is a copy of another node's client, and removes its instances.
func (c *Session) closeCopy(reason string) {
	r := c.registry
	c.mu.Lock()
	pubs := c.pubs.Items()
	c.pubs, c.closed = publications{}, true
	c.mu.Unlock()
	r.counts.copies.Add(-1)
	for _, p := range pubs {
		p.service.mu.Lock()
		p.service.unpublishLocked(p, reason, c.client.ID)
		r.release(p.service)
	}
}

// unpublishCopy removes the instances that a copied client has in one service.
func (c *Session) unpublishCopy(p *publication, reason string) {
	p.service.mu.Lock()
	c.mu.Lock()
	c.pubs.Remove(p.service.key)
	c.mu.Unlock()
	p.service.unpublishLocked(p, reason, c.client.ID)
	c.registry.release(p.service)
}
