package naming

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// RemoveMissing drops copies of clients that no longer exist on their node. `listed` has the clients of the given
// run at revision asOf, restricted to the ids for which `covered` returns true. A copy with such an id is dropped
// unless it is listed or newer than asOf.
func (c *Copies) RemoveMissing(node string, incarnation, asOf uint64, covered func(id string) bool, listed []Version) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if node == c.registry.node() && incarnation == c.registry.incarnation {
		return
	}
	t := c.getOrCreateRun(run{node, incarnation})
	current := make(map[string]bool, len(listed))
	for _, v := range listed {
		current[v.ID] = true
	}
	for id, s := range t.clients {
		if !current[id] && covered(id) && s.currentRevision() <= asOf {
			c.dropCopy(t, id, asOf, reasonUnknown)
		}
	}
}

// MarkComplete records that this node has all changes of a run up to revision asOf.
func (c *Copies) MarkComplete(node string, incarnation, asOf uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.runs[run{node, incarnation}]; t != nil {
		t.asOf = max(t.asOf, asOf)
	}
}

// CopiedRun is a run of another node whose clients are copied here. That node may be down.
type CopiedRun struct {
	Node        string
	Incarnation uint64
	Clients     int
	// DownFor is how long ago the run ended or its node went down. It is 0 while the run is alive.
	DownFor time.Duration
}

// CopiedRuns returns the runs of other nodes whose clients are copied here.
func (c *Copies) CopiedRuns() []CopiedRun {
	now := c.registry.mono()
	c.mu.Lock()
	defer c.mu.Unlock()
	var list []CopiedRun
	for _, t := range c.runs {
		h := CopiedRun{Node: t.node, Incarnation: t.incarnation, Clients: len(t.clients)}
		if t.orphaned.Load() {
			h.DownFor = max(t.downFor(now), time.Nanosecond)
		}
		list = append(list, h)
	}
	return list
}

// MarkDown marks a node as down. The instances of its clients are absent from now on.
func (c *Copies) MarkDown(node string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.runs {
		if t.node == node {
			c.orphanRun(t, 0)
		}
	}
}

// MarkRunDown records what another node has just reported: the runs of a node up to the given one have been down for
// some time.
func (c *Copies) MarkRunDown(node string, incarnation uint64, downFor time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.runs {
		if t.node == node && t.incarnation <= incarnation {
			c.orphanRun(t, downFor)
			t.heardAt.Store(c.registry.mono()) // a starting node loads clients in any order
		}
	}
}

// SinceSilence returns how long ago a member was last silent. It is many years if none has been.
func (c *Copies) SinceSilence() time.Duration {
	return time.Duration(c.registry.servedFor() - c.registry.absences.silentAt.Load())
}

// NoteSilence records the SinceSilence of another node. A starting node needs that to know the limits of the absent
// clients that it loads.
func (c *Copies) NoteSilence(ago time.Duration) {
	raiseTo(&c.registry.absences.silentAt, c.registry.servedFor()-int64(ago))
}

// MarkAlive records that a run of a node is alive, so that its clients are kept. The parameter newestRefMs is the
// ClientList.NewestRefMs that the node sent.
func (c *Copies) MarkAlive(node string, incarnation uint64, newestRefMs int64) {
	raiseTo(&c.registry.remoteRefMs, newestRefMs)
	c.mu.Lock()
	defer c.mu.Unlock()
	if key := (run{node, incarnation}); key.node != c.registry.node() {
		if t := c.getOrCreateRun(key); t == c.findRun(run{node: node}) {
			t.heardAt.Store(c.registry.mono())
			if t.orphaned.Swap(false) {
				for _, s := range t.clients {
					s.regainNode()
				}
			}
		}
	}
}

// loseNode begins or updates the absence of a copy whose run is orphaned. The caller holds Copies.mu.
func (c *Session) loseNode() {
	before, downAt, heldSince := c.absence.Load(), c.table.downAt.Load(), c.heldSince()
	why := ownerLost
	if c.client.Kind == GRPCClient {
		why = nodeLost
	}
	inheritsHold := why == nodeLost && heldSince != 0 && (before == nil || !before.isHeld())
	if before != nil && !inheritsHold {
		before.backdate(downAt)
		return
	}
	if inheritsHold {
		why = timedOut
	}
	a := c.newAbsence(why, downAt)
	if inheritsHold {
		a.heldAt.Store(heldSince)
	}
	c.absence.Store(a)
	c.registry.absences.add(a)
}

// regainNode ends the absence of a copy whose node is back. The caller holds Copies.mu.
func (c *Session) regainNode() {
	if a := c.absence.Swap(nil); a != nil && a.cause == nodeLost && a.isHeld() {
		c.announce(nil) // only this node has held it
	}
}

// orphanRun records that a run has been down for some time. If a client has registered an instance again on another
// node, the old registration is dropped at once, even if the client has since deregistered it there.
func (c *Copies) orphanRun(t *runCopies, downFor time.Duration) {
	at := c.registry.mono() - int64(downFor)
	wasOrphaned := t.orphaned.Load()
	if wasOrphaned {
		at = min(at, t.downAt.Load())
	}
	t.downAt.Store(at)
	t.orphaned.Store(true)
	for _, s := range t.clients {
		s.loseNode()
		if !wasOrphaned {
			c.dropSuperseded(s)
		}
	}
}

// downFor returns how long an orphaned run has been down.
func (t *runCopies) downFor(now int64) time.Duration { return time.Duration(now - t.downAt.Load()) }

// dropSuperseded drops an orphaned client's instances if they were registered again on another node, even if they
// have since been deregistered there.
func (c *Copies) dropSuperseded(s *Session) {
	for _, p := range s.publications() {
		p.service.mu.Lock()
		var removed []*entry // registered and then deregistered on another node
		remaining, _ := p.service.supersede(p.entries)
		for _, e := range remaining {
			if c.superseded.has(e, c.registry.mono()) {
				removed = append(removed, e)
			}
		}
		p.service.dropMoved(removed, "deregistered on another node", s.client.ID)
		c.registry.release(p.service)
	}
}

// Expire deletes the records of ended runs and removed clients that are no longer needed.
func (c *Copies) Expire() {
	now := c.registry.mono()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.superseded.trim(now)
	for key, t := range c.runs {
		if t.orphaned.Load() && t.downFor(now) >= Grace && len(t.clients) == 0 {
			delete(c.runs, key)
			continue
		}
		for id, g := range t.removed {
			if g.at+int64(removalRetention) <= now {
				delete(t.removed, id)
			}
		}
	}
}

// dropOrphan drops a copy at the end of its absence, unless its node has returned.
func (c *Copies) dropOrphan(s *Session, a *absence) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := s.table; t.clients[s.client.ID] == s && s.absence.Load() == a {
		c.dropCopy(t, s.client.ID, 0, "its node "+t.node+" is down, and it did not come to another")
		t.asOf = 0 // incomplete now; nodes that still reach it must keep its clients
	}
}

// orphaned reports whether the client of e has lost its node or its connection.
func (e *entry) orphaned() bool {
	c := e.pub.session
	if c.table != nil {
		return c.table.orphaned.Load()
	}
	return c.absence.Load() != nil
}

// hasMovedFrom reports whether e belongs to a client that is moving on, and had come from the node of o. That node is
// about to remove o, so e must stay.
func (e *entry) hasMovedFrom(o *entry) bool {
	a := e.pub.session.absence.Load()
	isMoving := a != nil && (a.cause == moved || a.cause == reconnecting)
	return isMoving && o.pub.session.table != nil && o.seq < e.seq
}

// involvesCopy reports whether a or b belongs to a client of another node.
func involvesCopy(a, b *entry) bool { return a.pub.session.table != nil || b.pub.session.table != nil }

// supersede removes old registrations of instances whose clients have moved to another node. If both an orphaned
// and a non-orphaned client have registered an instance, the orphaned client's registration is removed.
// It is also removed if the client had come to this node, and is already moving on.
//
// It checks only `entries`, which belong to s, and returns those that remain. `unreplicated` has the remaining
// entries that no other node had registered with the same content. The caller holds s.mu.
func (s *service) supersede(entries []*entry) (remaining, unreplicated []*entry) {
	var removed []*entry
	for _, e := range entries {
		replicated, remains, orphaned := false, true, e.orphaned()
		for _, o := range s.entriesNamed(e.registered) {
			if o == e {
				continue
			}
			replicated = replicated || involvesCopy(e, o) && o.registered.same(e.registered)
			if was := o.orphaned(); was && !orphaned {
				removed = append(removed, o)
			} else if orphaned && (!was || o.hasMovedFrom(e)) && !e.hasMovedFrom(o) {
				if o.pub.heartbeat != nil && e.registered.Healthy && e.pub.absentSince.Load() == 0 {
					o.pub.recordHeartbeat() // the other node has received the latest heartbeats
				}
				removed, remains = append(removed, e), false
				break
			}
		}
		if remains {
			remaining = append(remaining, e)
		}
		if remains && !replicated {
			unreplicated = append(unreplicated, e)
		}
	}
	if len(removed) > 0 {
		s.noteTakeover(removed)
		s.removeSorted(removed)
		s.registry.unpublishOrphaned(removed)
		s.registry.counts.instances.Add(-int64(len(removed)))
		s.changed()
	}
	return remaining, unreplicated
}

// unpublishOrphaned removes instances from the publications of their orphaned clients. The caller holds the
// service's lock.
func (r *Registry) unpublishOrphaned(removed []*entry) {
	set, done := entrySet(removed), make(map[*publication]bool)
	for _, e := range removed {
		p, c := e.pub, e.pub.session
		if c.table != nil {
			c.mu.Lock()
			c.recordLost(e)
			c.mu.Unlock()
		}
		if done[p] {
			continue
		}
		done[p] = true
		p.entries = removeEntries(r, slices.Clone(p.entries), set)
		c.mu.Lock()
		if c.table != nil {
			c.revision, c.partial = 0, true // incomplete: requested again if the node comes back
		} else {
			if len(p.entries) == 0 {
				c.pubs.Remove(p.service.key)
			}
			c.bumpRevision("the client went to another server")
		}
		c.mu.Unlock()
	}
}

// lostInstances are the instances that were removed from a copy because their client had moved to another node.
// They are remembered because, while the client's original node is down, a third node may still send the copy as it
// was before the move.
type lostInstances struct {
	list     map[lostInstance]bool
	revision uint64 // the latest revision at which the copy had them
}

type lostInstance struct {
	service  Key
	instance InstanceID
}

// recordLost records that a copy loses an instance. The caller holds c.mu.
func (c *Session) recordLost(e *entry) {
	if c.lost == nil {
		c.lost = &lostInstances{list: make(map[lostInstance]bool)}
	}
	c.lost.revision = max(c.lost.revision, c.revision)
	c.lost.list[lostInstance{e.pub.service.key, e.registered.Of()}] = true
}

// lostBefore returns the instances that the copy in m must not restore. That applies if a third node relays an old state, and if
// the client's own node still waits for it: a client that has moved never returns to its old connection.
func (c *Session) lostBefore(m *namingpb.Copy) map[lostInstance]bool {
	isAbsent := func(p *namingpb.Publication) bool { return p.GetAbsentMs() != 0 }
	hasLeft := c.client.Kind == GRPCClient && slices.ContainsFunc(m.GetPublications(), isAbsent)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lost == nil {
		return nil
	}
	isOldState := m.GetRevision() <= c.lost.revision && c.table.orphaned.Load()
	if !isOldState && !hasLeft {
		c.lost = nil
		return nil
	}
	return maps.Clone(c.lost.list)
}

// maxSuperseded is the maximum number of instances that supersededEntries remembers.
const maxSuperseded = 100_000

// supersededEntries remembers a registration if the same instance was registered and then deregistered on another
// node. If the original node turns out to be down, that registration must be removed at once, because its client
// has already moved and deregistered.
type supersededEntries struct {
	mu    sync.Mutex
	until map[*entry]int64 // in registry time
}

// record is called after an instance was removed from s. It records registrations of the same instance that
// remain on other nodes, except for later ones: the client has moved there.
func (o *supersededEntries) record(s *service, removed *entry) {
	if removed.pub.session.client.Kind == HeartbeatClient {
		return // heartbeat clients don't move on their own; the cluster reassigns them
	}
	for _, e := range s.entriesNamed(removed.registered) {
		if e.seq > removed.seq {
			continue
		}
		if c := e.pub.session; (c.table != nil || c.client.Kind == GRPCClient) && c.client.Node != removed.pub.session.client.Node {
			o.add(e, s.registry.mono())
		}
	}
}

func (o *supersededEntries) add(e *entry, now int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.until == nil {
		o.until = make(map[*entry]int64)
	}
	if len(o.until) < maxSuperseded {
		o.until[e] = now + int64(Grace)
	}
}

// has reports whether e was recorded within Grace.
func (o *supersededEntries) has(e *entry, now int64) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	until, recorded := o.until[e]
	return recorded && now < until
}

// trim deletes the records that are older than Grace.
func (o *supersededEntries) trim(now int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if maps.DeleteFunc(o.until, func(_ *entry, until int64) bool { return until <= now }); len(o.until) == 0 {
		o.until = nil // maps never shrink
	}
}
