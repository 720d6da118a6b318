package naming

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
)

// service is one service. mu guards all fields except registry, key and cache.
type service struct {
	registry *Registry
	key      Key

	mu      sync.Mutex
	dropped bool // no longer in its shard
	// exists means that the service has instances, had some recently, or was created explicitly. See
	// resetIfEmpty.
	exists bool
	// dirty means that changes are waiting to be pushed to subscribers.
	dirty bool
	// pausedUntil is the earliest time of the next push, in registry time; see pausePerInstance.
	pausedUntil int64
	// kind is that of the instances that the service has, or had last. It is reset to anyKind when the service has
	// been empty for Config.EmptyServiceTTL. See also presentKind.
	kind kind
	// sorted has the instances of all publications, sorted by name, which is the address, port and cluster.
	// Among instances with the same name, the latest registration comes first; see compareEntries.
	sorted []*entry
	// remembered has the instances from before a restart that haven't registered again.
	remembered map[InstanceID]rememberedInstance
	subs       []*subscription
	settings   *Service
	selector   []string // names of the labels in its selector
	overrides  map[InstanceID]*Override
	// revision and lastRefMs grow with each change, and lastRefMs also with new subscribers; see viewNewerThan.
	revision  uint64
	lastRefMs int64
	changedMs int64  // the lastRefMs of the last change
	emptiedAt int64  // when the last instance was removed, in registry time; see mono
	timer     *timer // resets the service when it has been empty for Config.EmptyServiceTTL
	drain     *timer // applies the next step of a drain
	// takenOverAt is when a heartbeat client of this service last moved from a failed node to a running one, in
	// nanoseconds since the registry was created. It is 0 if that has never happened.
	takenOverAt int64
	// previous has the views from before the last change. Views whose content is still the same are reused.
	previous *cache
	cache    atomic.Pointer[cache] // nil after a change
}

// kind says which instances a service accepts.
type kind uint8

const (
	anyKind kind = iota
	ephemeralKind
	persistentKind
)

func kindOf(ephemeral bool) kind {
	if ephemeral {
		return ephemeralKind
	}
	return persistentKind
}

// entry is one instance of one publication. The service's lock guards it.
type entry struct {
	pub        *publication
	registered *Instance
	// shown is the registered instance with its override applied.
	shown *Instance
	// seq orders registrations of the same instance across nodes. It is higher than all revisions of the
	// service that the registering node knew at that time.
	seq uint64
}

// missesHeartbeats reports whether e is kept alive by heartbeats, and its node no longer receives them.
func (e *entry) missesHeartbeats() bool {
	return e.pub.session.client.Kind == HeartbeatClient && !e.registered.Healthy
}

// compareEntries orders instances by address, port and cluster. If several clients registered the same instance,
// the registration to show comes first: registrations that miss heartbeats sort last, and otherwise the latest
// sorts first.
func compareEntries(a, b *entry) int {
	c := compareIDs(a.registered, b.registered)
	if silent := a.missesHeartbeats(); c == 0 && silent != b.missesHeartbeats() {
		if c = -1; silent {
			c = 1
		}
	}
	if c = cmp.Or(c, cmp.Compare(b.seq, a.seq)); c != 0 || a.pub == b.pub {
		return c
	}
	// The instance was registered on two nodes at the same time. All nodes must show the same registration.
	x, y := a.pub.session.client, b.pub.session.client
	return cmp.Or(cmp.Compare(x.Node, y.Node), cmp.Compare(y.Incarnation, x.Incarnation), cmp.Compare(x.ID, y.ID))
}

func compareIDs(a, b *Instance) int {
	if a.IP != b.IP {
		if a.IP < b.IP {
			return -1
		}
		return 1
	}
	if a.Port != b.Port {
		return cmp.Compare(a.Port, b.Port)
	}
	return cmp.Compare(a.Cluster, b.Cluster)
}

// presentKind returns the kind that a new instance must have. A service without instances accepts either.
func (s *service) presentKind() kind {
	if len(s.sorted) == 0 {
		return anyKind
	}
	return s.kind
}

// shownKind returns the kind that users see: ephemeral or persistent. If the service accepts either kind,
// this is the kind that it was created for.
func (s *service) shownKind() kind {
	if s.kind != anyKind || s.settings == nil {
		return s.kind
	}
	return kindOf(s.settings.Ephemeral)
}

// changed records a change of the service's instances or settings, and schedules a push to its subscribers.
func (s *service) changed() {
	s.revision++
	s.registry.changes.Add(1)
	s.lastRefMs = max(s.lastRefMs+1, s.registry.remoteRefMs.Load()+1, s.registry.wall())
	s.changedMs = s.lastRefMs
	raiseTo(&s.registry.localRefMs, s.lastRefMs)
	if old := s.cache.Swap(nil); old != nil {
		s.previous = nil
		if len(s.subs) > 0 {
			s.previous = old
		}
	}
	if len(s.subs) > 0 && !s.dirty {
		s.dirty = true
		s.registry.dirty.add(s)
	}
}

// put replaces the instances of p with `list`, and reports whether anything changed. No two instances in `list` may
// have the same address, port and cluster. The registration is attributed to the given actor. For a copy of another
// node's client, `seqs` has the entry.seq of each instance. For a client of this node, it is nil.
func (s *service) put(p *publication, list []*Instance, seqs []uint64, by string) bool {
	if len(p.entries) == 1 && len(list) == 1 && compareIDs(p.entries[0].registered, list[0]) == 0 {
		moved := false
		if seqs != nil {
			moved, s.revision = s.setSeqs(p.entries, seqs), max(s.revision, seqs[0])
		}
		return s.updateEntry(p.entries[0], list[0], by) || moved
	}
	var previous map[InstanceID]*entry
	if len(p.entries) > 0 {
		previous = make(map[InstanceID]*entry, len(p.entries))
		for _, e := range p.entries {
			previous[e.registered.Of()] = e
		}
	}
	entries := make([]*entry, len(list))
	var reused, added []*entry
	var reusedSeqs []uint64
	for n, i := range list {
		e := previous[i.Of()]
		if e != nil {
			delete(previous, i.Of())
			if seqs != nil {
				reused, reusedSeqs = append(reused, e), append(reusedSeqs, seqs[n])
			}
		} else {
			e = &entry{pub: p, registered: i, shown: s.withOverride(i), seq: s.revision + 1}
			if seqs != nil {
				e.seq = seqs[n]
			}
			added = append(added, e)
		}
		entries[n] = e
	}
	var removed []*entry
	for _, e := range p.entries {
		if previous[e.registered.Of()] == e {
			removed = append(removed, e)
		}
	}
	changed := s.setSeqs(reused, reusedSeqs)
	for n, e := range entries {
		changed = s.updateEntry(e, list[n], by) || changed
	}
	for _, seq := range seqs {
		s.revision = max(s.revision, seq)
	}
	p.entries = entries
	s.insert(added, by) // insert first, so the service is never briefly empty
	s.remove(removed, reasonReplaced, by)
	s.collectRemovable(removed)
	return changed || len(removed) > 0 || len(added) > 0
}

// updateEntry replaces the instance of e with i, and reports whether they differ. Both have the same address,
// port and cluster.
func (s *service) updateEntry(e *entry, i *Instance, by string) bool {
	if e.registered.same(i) {
		return false
	}
	before := e.shown
	s.replace(e, i)
	s.noteChange(e, before, by)
	return true
}

// replace sets the instance of e to i, and keeps the list sorted. Both have the same address, port and
// cluster.
func (s *service) replace(e *entry, i *Instance) {
	if e.registered.Healthy == i.Healthy || e.pub.session.client.Kind != HeartbeatClient {
		e.registered = i
	} else {
		s.reorder([]*entry{e}, func(int) { e.registered = i })
	}
	e.shown = s.withOverride(i)
}

// setSeqs updates entry.seq of a copy's instances to the values from the owning node, and reports whether any
// changed.
func (s *service) setSeqs(entries []*entry, seqs []uint64) bool {
	var moved []*entry
	var to []uint64
	for n, e := range entries {
		if e.seq != seqs[n] {
			moved, to = append(moved, e), append(to, seqs[n])
		}
	}
	s.reorder(moved, func(n int) { moved[n].seq = to[n] })
	return len(moved) > 0
}

// insert adds instances to the service, and records their registration.
func (s *service) insert(added []*entry, by string) {
	if len(added) == 0 {
		return
	}
	r := s.registry
	if len(s.sorted) == 0 {
		s.prepareFirstInstance(added[0])
	}
	r.counts.instances.Add(int64(len(added)))
	s.insertSorted(added)
	s.noteArrival(added)
	s.replaceRemembered(added)
	if r.copies.enabled.Load() || r.hadOrphans.Load() {
		_, added = s.supersede(added)
	}
	for _, e := range added {
		s.noteRegistered(e, by)
	}
}

// prepareFirstInstance updates a service that is about to get its first instance.
func (s *service) prepareFirstInstance(first *entry) {
	s.kind = kindOf(first.registered.Ephemeral)
	if !s.exists {
		s.exists = true
		s.registry.Queries.keyCache.invalidate()
	}
	if s.timer != nil {
		s.registry.wheel.remove(s.timer)
		s.timer = nil
	}
	s.registry.events.add(s.registry, Event{Kind: ServiceAppeared, Key: s.key})
}

// remove removes instances that no longer belong to a publication. The history records the given reason and
// actor.
func (s *service) remove(removed []*entry, reason, by string) {
	if len(removed) == 0 {
		return
	}
	r := s.registry
	s.removeSorted(removed)
	r.counts.instances.Add(-int64(len(removed)))
	for _, e := range removed {
		s.noteRemoved(e, reason, by)
		if r.copies.enabled.Load() {
			r.copies.superseded.record(s, e)
		}
	}
	if len(s.sorted) == 0 {
		r.events.add(r, Event{Kind: ServiceGone, Key: s.key})
		s.emptiedAt = r.mono()
		if s.timer == nil {
			s.timer = &timer{service: s}
			r.wheel.set(s.timer, s.emptiedAt+int64(r.cfg.EmptyServiceTTL))
		}
	}
}

// resetIfEmpty resets a service that has been empty for EmptyServiceTTL. It returns how much longer to wait in ns,
// 0 when there is nothing to wait for.
func (s *service) resetIfEmpty(now int64) (wait int64) {
	s.timer = nil
	if len(s.sorted) > 0 {
		return 0
	}
	if left := s.emptiedAt + int64(s.registry.cfg.EmptyServiceTTL) - now; left > 0 {
		return left
	}
	s.kind = anyKind
	if s.settings == nil && s.exists {
		s.exists = false
		s.registry.Queries.keyCache.invalidate()
	}
	return 0
}

// drop removes s from its shard. The caller holds s.mu, and must not use s afterwards.
func (s *service) drop() {
	s.dropped = true
	sh := s.registry.shard(&s.key)
	sh.mu.Lock()
	delete(sh.m, s.key)
	sh.mu.Unlock()
	s.registry.counts.services.Add(-1)
	if s.timer != nil {
		s.registry.wheel.remove(s.timer)
		s.timer = nil
	}
	if s.drain != nil {
		s.registry.wheel.remove(s.drain)
		s.drain = nil
	}
}

// maxSingleMoves is the largest number of instances that are moved one by one within the list of their
// service. For more instances, the whole list is changed in a single pass, because moving them one by one
// would lock the service for too long.
const maxSingleMoves = 32

// insertSorted inserts entries into the list of the service. The caller holds s.mu.
func (s *service) insertSorted(added []*entry) {
	if len(added) > maxSingleMoves {
		s.sorted = append(s.sorted, added...)
		s.sort()
		return
	}
	for _, e := range added {
		at, _ := slices.BinarySearchFunc(s.sorted, e, compareEntries)
		s.sorted = slices.Insert(s.sorted, at, e)
		s.registry.counts.passes.Add(1)
	}
}

func (s *service) sort() {
	slices.SortFunc(s.sorted, compareEntries)
	s.registry.counts.passes.Add(1)
}

// removeSorted removes entries from the list of the service, which must have all of them. The caller holds
// s.mu.
func (s *service) removeSorted(removed []*entry) {
	if len(removed) > maxSingleMoves {
		s.sorted = removeEntries(s.registry, s.sorted, entrySet(removed))
	} else {
		for _, e := range removed {
			at, _ := slices.BinarySearchFunc(s.sorted, e, compareEntries)
			s.sorted = slices.Delete(s.sorted, at, at+1)
			s.registry.counts.passes.Add(1)
		}
	}
	if cap(s.sorted) > 64 && len(s.sorted) < cap(s.sorted)/4 {
		s.sorted = slices.Clone(s.sorted)
	}
}

// reorder applies changes that may affect the sort order of entries. It calls `change` with each index into
// `entries`, and the callback modifies that entry. The caller holds s.mu.
func (s *service) reorder(entries []*entry, change func(n int)) {
	if len(entries) > maxSingleMoves {
		for n := range entries {
			change(n)
		}
		s.sort()
		return
	}
	for n, e := range entries {
		at, _ := slices.BinarySearchFunc(s.sorted, e, compareEntries)
		s.sorted = slices.Delete(s.sorted, at, at+1)
		change(n)
		at, _ = slices.BinarySearchFunc(s.sorted, e, compareEntries)
		s.sorted = slices.Insert(s.sorted, at, e)
		s.registry.counts.passes.Add(1)
	}
}

func entrySet(entries []*entry) map[*entry]bool {
	set := make(map[*entry]bool, len(entries))
	for _, e := range entries {
		set[e] = true
	}
	return set
}

// removeEntries removes entries from a list in place.
func removeEntries(r *Registry, list []*entry, removed map[*entry]bool) []*entry {
	r.counts.passes.Add(1)
	return slices.DeleteFunc(list, func(e *entry) bool { return removed[e] })
}

// entriesNamed returns all registrations of the instance with the address, port and cluster of i. The one to
// show comes first. The result is a part of s.sorted, and valid only until that list changes.
func (s *service) entriesNamed(i *Instance) []*entry {
	from, _ := slices.BinarySearchFunc(s.sorted, i, func(e *entry, i *Instance) int { return cmp.Or(compareIDs(e.registered, i), 1) })
	to := from
	for to < len(s.sorted) && compareIDs(s.sorted[to].registered, i) == 0 {
		to++
	}
	return s.sorted[from:to]
}

// shownEntries yields the registration that is shown of each instance, in order. The caller holds s.mu.
func (s *service) shownEntries(yield func(*entry) bool) {
	for n, e := range s.sorted {
		if isShown(s.sorted, n) && !yield(e) {
			return
		}
	}
}

// isShown reports whether sorted[n] is the first registration of its instance.
func isShown(sorted []*entry, n int) bool {
	return n == 0 || compareIDs(sorted[n-1].registered, sorted[n].registered) != 0
}

// replacementFor returns the registration to show after another registration of the same instance was
// removed, or nil if none is left.
func (s *service) replacementFor(removed *Instance) *entry {
	if same := s.entriesNamed(removed); len(same) > 0 {
		return same[0]
	}
	return nil
}

// get returns the registration to show for an instance, or nil if there is none.
func (s *service) get(id InstanceID) *entry {
	return s.replacementFor(&Instance{IP: id.IP, Port: id.Port, Cluster: id.Cluster})
}
