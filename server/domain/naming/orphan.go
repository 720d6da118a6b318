package naming

import (
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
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
	// ExpiresIn is the maximum remaining time before the clients are dropped, if their run has ended or their node
	// is down. It is 0 while the run is alive.
	ExpiresIn time.Duration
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
			h.ExpiresIn = max(time.Duration(t.expiresAtLatest-now), time.Millisecond)
		}
		list = append(list, h)
	}
	return list
}

// MarkDown marks a node as down. Its clients have ReturnTime to reconnect to another node, or only Grace if
// their instances no longer respond. maxWait shortens both periods if another node noticed the failure
// earlier.
func (c *Copies) MarkDown(node string, maxWait time.Duration) {
	c.MarkRunDown(node, math.MaxUint64, maxWait)
}

// MarkRunDown is like MarkDown, but doesn't affect the runs after the given one.
func (c *Copies) MarkRunDown(node string, incarnation uint64, maxWait time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.runs {
		if t.node == node && t.incarnation <= incarnation {
			c.orphanRun(t, maxWait)
		}
	}
}

// MarkAlive records that a run of a node is alive, so that its clients are kept. The parameter newestRefMs is the
// ClientList.NewestRefMs that the node sent.
func (c *Copies) MarkAlive(node string, incarnation uint64, newestRefMs int64) {
	raiseTo(&c.registry.remoteRefMs, newestRefMs)
	c.mu.Lock()
	defer c.mu.Unlock()
	if key := (run{node, incarnation}); key.node != c.registry.node() {
		if t := c.getOrCreateRun(key); t == c.findRun(run{node: node}) {
			t.orphaned.Store(false)
		}
	}
}

// orphanRun makes the clients of a run expire, as described at MarkDown. If a client has registered an instance
// again on another node, the old registration is dropped at once, even if the client has since deregistered it
// there.
func (c *Copies) orphanRun(t *runCopies, left time.Duration) {
	now := c.registry.mono()
	until, last := now+int64(min(left, Grace)), now+int64(min(left, ReturnTime))
	if at := until - int64(SilenceNotice); !t.orphaned.Load() || at < t.silentAt.Load() {
		t.silentAt.Store(at)
	}
	if t.orphaned.Swap(true) {
		t.expiresAt, t.expiresAtLatest = min(t.expiresAt, until), min(t.expiresAtLatest, last)
		return
	}
	t.expiresAt, t.expiresAtLatest = until, last
	for _, s := range t.clients {
		s.probed.Store(false)
		s.responds.Store(false)
		s.refuses.Store(false)
		c.dropSuperseded(s)
	}
}

// dropSuperseded drops an orphaned client's instances if they were registered again on another node, even if they
// have since been deregistered there.
func (c *Copies) dropSuperseded(s *Session) {
	s.mu.Lock()
	pubs := slices.Clone(s.pubs.Items())
	s.mu.Unlock()
	for _, p := range pubs {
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

// Expire drops the clients of nodes that have been down for too long. It also deletes records of removed and
// moved clients that are no longer needed.
func (c *Copies) Expire() {
	now := c.registry.mono()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.superseded.trim(now)
	c.moved = slices.DeleteFunc(c.moved, (*Session).isClosed)
	for key, t := range c.runs {
		c.inheritHeld(t)
		if t.orphaned.Load() && t.expiresAt <= now {
			for id, s := range t.clients {
				switch {
				case !t.expired(s, now) || s.heldAt.Load() != 0:
				case s.client.Kind == GRPCClient && !s.refuses.Load() && c.registry.Hold.possible():
					s.heldAt.Store(now)
					c.registry.Hold.offer(heldOrphan{Session: s})
				default:
					c.dropOrphan(t, id)
				}
			}
			if len(t.clients) == 0 {
				delete(c.runs, key)
				continue
			}
		}
		for id, g := range t.removed {
			if g.at+int64(removalRetention) <= now {
				delete(t.removed, id)
			}
		}
	}
}

// expired reports whether a client of the run has had enough time to register on another node. The caller holds
// Copies.mu.
func (t *runCopies) expired(s *Session, now int64) bool {
	return t.orphaned.Load() && t.expiresAt <= now && (t.expiresAtLatest <= now || !s.responds.Load())
}

// dropOrphan drops an expired client. The caller holds c.mu.
func (c *Copies) dropOrphan(t *runCopies, id string) {
	c.dropCopy(t, id, 0, "its node "+t.node+" is down, and it did not come to another")
	t.asOf = 0 // incomplete now; nodes that still reach it must keep its clients
}

// Orphan is a client whose node is down, or a client of this node that moved to another one. The client may
// need some time to register again, so its instances are kept if they respond.
type Orphan struct {
	session *Session
	// Addresses are the host:port of some of its instances. The list is empty if no instance has a port.
	Addresses []string
}

// maxOrphanAddresses is the maximum number of addresses of an Orphan. Even if a client has thousands of
// instances, a few are enough to tell whether it is alive.
const maxOrphanAddresses = 3

// Orphans returns the gRPC clients whose node is down, and those that this node asked to move elsewhere. Each is
// kept for up to ReturnTime, unless SetOrphanAlive reports that it doesn't respond.
func (c *Copies) Orphans() (list []Orphan) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.runs {
		if !t.orphaned.Load() {
			continue
		}
		for _, s := range t.clients {
			if s.client.Kind != GRPCClient {
				continue // heartbeats show whether such a client is alive
			}
			if !s.probed.Swap(true) {
				s.responds.Store(true) // the client counts as alive until SetOrphanAlive is called
			}
			list = append(list, Orphan{s, s.addresses()})
		}
	}
	for _, s := range c.moved {
		if s.Publishes() {
			list = append(list, Orphan{s, s.addresses()})
		} else {
			s.responds.Store(false)
		}
	}
	return list
}

// SetOrphanAlive records whether an orphaned client is considered alive.
func (c *Copies) SetOrphanAlive(o Orphan, alive bool) { o.session.responds.Store(alive) }

// SetAnswer records whether one of the instances accepts connections, or else whether they refuse them. Only a
// refusal shows that the client is dead: without an answer, the network may be at fault.
func (o Orphan) SetAnswer(accepts, refuses bool) {
	o.session.accepts.Store(accepts)
	o.session.refuses.Store(refuses)
}

// addresses returns up to maxOrphanAddresses different addresses of instances that the client published.
func (c *Session) addresses() (list []string) {
	c.mu.Lock()
	pubs := slices.Clone(c.pubs.Items())
	c.mu.Unlock()
	for _, p := range pubs {
		p.service.mu.Lock()
		step := max(len(p.entries)/maxOrphanAddresses, 1)
		for n := 0; n < len(p.entries) && len(list) < maxOrphanAddresses; n += step {
			if id := p.entries[n].registered.Of(); id.Port != 0 && !slices.Contains(list, id.Address()) {
				list = append(list, id.Address())
			}
		}
		p.service.mu.Unlock()
		if len(list) == maxOrphanAddresses {
			break
		}
	}
	return list
}

// orphaned reports whether the client of e is moving to another node, because its node is down or asked it to
// move, or has lost its connection and is held.
func (e *entry) orphaned() bool {
	c := e.pub.session
	if c.table != nil {
		return c.table.orphaned.Load()
	}
	return c.moved.Load() || c.heldAt.Load() != 0
}

// involvesCopy reports whether a or b belongs to a client of another node.
func involvesCopy(a, b *entry) bool { return a.pub.session.table != nil || b.pub.session.table != nil }

// supersede removes old registrations of instances whose clients have moved to another node. If both an orphaned
// and a non-orphaned client have registered an instance, the orphaned client's registration is removed.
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
			} else if orphaned && !was {
				if o.pub.heartbeat != nil && e.registered.Healthy {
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

// lostBefore returns the instances that must not be restored by a copy with this revision.
func (c *Session) lostBefore(revision uint64) map[lostInstance]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lost == nil || revision > c.lost.revision || !c.table.orphaned.Load() {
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

// Clients move to another node when their node fails or asks them to. Some SDKs register again only after
// half a minute. Until then their instances stay on the old node, unless the client deregisters them or no
// longer responds.

// addMoved records that a client of this node has moved to another node.
func (c *Copies) addMoved(s *Session) {
	if s.moved.Swap(true) || !c.enabled.Load() {
		return
	}
	s.responds.Store(true) // the client counts as alive until SetOrphanAlive is called
	c.mu.Lock()
	c.moved = append(c.moved, s)
	c.mu.Unlock()
	c.dropSuperseded(s)
}

// HasUnmovedInstances reports whether a client that moved to another node is alive, and still has instances
// that it has not registered there yet.
func (c *Session) HasUnmovedInstances() bool { return c.responds.Load() }

// AcceptsConnections reports whether the last probe of a moved client reached one of its instances.
func (c *Session) AcceptsConnections() bool { return c.accepts.Load() }

func (c *Session) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

// replicationDelay is how long it may take until other nodes know of a new registration.
const replicationDelay = time.Second

// DeregisterInstance does the same as Deregister, except that it removes only the given instance of a batch. It also
// finds an instance that the client registered on another node before it moved to this one. It may wait for other
// nodes.
func (c *Session) DeregisterInstance(k Key, i Instance) bool {
	r := c.registry
	r.forgetAddress(k, i.IP, i.Port)
	c.mu.Lock()
	p, exists := c.pubs.Find(k)
	replicated := exists && r.wall()-p.sinceMs > replicationDelay.Milliseconds()
	c.mu.Unlock()
	existed, batch := c.deregisterFromBatch(k, &i)
	if !batch {
		existed = c.Deregister(k)
	}
	own, err := r.validatedCopy(Instance{IP: i.IP, Port: i.Port, Cluster: i.Cluster}, true)
	if replicated || err != nil {
		return existed
	}
	existed = r.deregisterMoved(k, own, c.client.ID) || existed
	if r.HTTP.owners == nil {
		return existed
	}
	var requests sync.WaitGroup
	var found atomic.Bool
	q := newForwardRequest(namingpb.Asked_DEREGISTER_MOVED, Actor{Client: c.client.ID}, k, own)
	for _, node := range r.HTTP.owners.Others() {
		requests.Go(func() {
			// If a node can't be reached, the instance is removed once it no longer responds.
			if out, ok := r.HTTP.forward(node, q); ok && out.GetKnown() {
				found.Store(true)
			}
		})
	}
	requests.Wait()
	return existed || found.Load()
}

// deregisterMoved drops an instance of a client that is moving between nodes, and reports whether there was
// one.
func (r *Registry) deregisterMoved(k Key, i *Instance, by string) bool {
	s := r.lock(&k)
	if s == nil {
		return false
	}
	defer r.release(s)
	var removed []*entry
	for _, e := range s.entriesNamed(i) {
		if e.orphaned() {
			removed = append(removed, e)
		} else if e.pub.session.client.Kind == GRPCClient {
			r.copies.superseded.add(e, r.mono()) // the client's node may be down but not yet detected
		}
	}
	s.dropMoved(removed, reasonDeregistered, by)
	return len(removed) > 0
}

// dropMoved removes instances of orphaned clients. The caller holds s.mu.
func (s *service) dropMoved(removed []*entry, reason, by string) {
	if len(removed) == 0 {
		return
	}
	s.registry.unpublishOrphaned(removed)
	s.remove(removed, reason, by)
	s.changed()
}
