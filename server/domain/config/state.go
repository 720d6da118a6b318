package config

import (
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

const shardCount = 256

// State holds all configurations in memory and executes commands. Only the goroutine that applies the journal
// (the applying goroutine) may call methods that write: Decide, ApplyExternal, Reach, Replace, and the Load
// and Set functions. Get, Each and the counts are safe for concurrent use.
//
// With MySQL, a short-lived State holds only the rows that a group of commands needs.
type State struct {
	keys   *secret.Keyring // nil for a state whose rows stay encrypted
	seed   maphash.Seed
	shards [shardCount]shard

	// Only the applying goroutine uses these fields.
	nextID      int64
	nextHistory int64
	databaseIDs bool
	changed     func(Key, *Item, *Item)
	stored      func(Key, *Item, *Item) // like `changed`, but for every change; may be nil
	sums        sums
	locked      lockedRows

	// The callbacks of Options, which may be nil, and what they need. Only the applying goroutine uses these fields, too.
	onEvent      func(Event)
	onUnrecorded func(revision uint64)
	onReplace    func()
	position     Position         // of the last event
	unrecorded   map[variant]bool // changed by ApplyExternal, whose history rows may still come
	gap          uint64           // the revision of an Unrecorded change that has not been reported

	deleted deletedSecrets

	revision atomic.Uint64
	bytes    atomic.Int64
	grays    atomic.Int64

	mu       sync.RWMutex // guards the maps below
	total    int64
	perNS    map[string]int64
	perGroup map[string]int64 // only the default namespace, because Nacos has group quotas only there
	capacity map[capacityKey]*Capacity
}

type capacityKey struct{ namespace, group string }

type shard struct {
	mu    sync.RWMutex
	items map[Key]*Item
}

// Counters are the last revision and the next row IDs of a State. They are loaded like a row, as a
// journal.Change.
type Counters struct {
	Revision    uint64
	NextID      int64
	NextHistory int64
}

// Size implements journal.Change.
func (Counters) Size() int { return 0 }

// NewState returns an empty state whose IDs start at 1. The callback `changed` may be nil. It runs on the applying
// goroutine whenever a key's MD5 or rules change for any client, after the change is visible to readers. It must
// not block.
func NewState(changed func(key Key, before, after *Item)) *State {
	s := &State{
		seed: maphash.MakeSeed(), nextID: 1, nextHistory: 1, changed: changed, deleted: deletedSecrets{keys: make(map[Key]bool)},
		perNS: make(map[string]int64), perGroup: make(map[string]int64), capacity: make(map[capacityKey]*Capacity),
		unrecorded: make(map[variant]bool),
	}
	for i := range s.shards {
		s.shards[i].items = make(map[Key]*Item)
	}
	return s
}

// NewPartialState returns a state for a database that assigns row IDs itself. The caller loads the rows it needs.
// Decide leaves the IDs of new rows at 0.
func NewPartialState() *State {
	s := NewState(nil)
	s.databaseIDs = true
	return s
}

func (s *State) shard(k Key) *shard {
	return &s.shards[maphash.String(s.seed, k.DataID)%shardCount]
}

// Get returns the item of k, nil if there is none.
func (s *State) Get(k Key) *Item {
	sh := s.shard(k)
	sh.mu.RLock()
	it := sh.items[k]
	sh.mu.RUnlock()
	return it
}

// Each calls f for every item, in no particular order, until f returns false. If an item changes during the
// call, f may receive its old or its new version.
func (s *State) Each(f func(Key, *Item) bool) {
	for i := range s.shards {
		sh := &s.shards[i]
		sh.mu.RLock()
		keys := make([]Key, 0, len(sh.items))
		items := make([]*Item, 0, len(sh.items))
		for k, it := range sh.items {
			keys, items = append(keys, k), append(items, it)
		}
		sh.mu.RUnlock()
		for j, k := range keys {
			if !f(k, items[j]) {
				return
			}
		}
	}
}

// Revision returns the revision of the last change.
func (s *State) Revision() uint64 { return s.revision.Load() }

// Counters returns the current counters. Only the applying goroutine may call it.
func (s *State) Counters() Counters {
	return Counters{Revision: s.revision.Load(), NextID: s.nextID, NextHistory: s.nextHistory}
}

// SetCounters sets the counters. Only the applying goroutine may call it.
func (s *State) SetCounters(c Counters) {
	s.revision.Store(c.Revision)
	s.nextID, s.nextHistory = max(c.NextID, 1), max(c.NextHistory, 1)
	s.sums.reset(c.Revision, s.nextRowID())
}

// Stats has the number and size of the configurations in a State.
type Stats struct {
	Configs int64
	Grays   int64
	// Bytes is the total size of the contents, including canaries.
	Bytes int64
}

// Stats returns the current numbers.
func (s *State) Stats() Stats {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return Stats{Configs: s.total, Grays: s.grays.Load(), Bytes: s.bytes.Load()}
}

// CountIn returns the number of formal configurations in a namespace.
func (s *State) CountIn(namespace string) int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.perNS[namespace]
}

// Namespaces returns the IDs of all namespaces with formal configurations, in no particular order.
func (s *State) Namespaces() []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Keys(s.perNS))
}

// Usage returns the number of configurations in a namespace, or in a group of the default namespace. If both
// are empty, it returns the number in the cluster.
func (s *State) Usage(namespace, group string) int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.usage(namespace, group)
}

func (s *State) usage(namespace, group string) int64 {
	switch {
	case namespace != "":
		return s.perNS[namespace]
	case group != "":
		return s.perGroup[group]
	}
	return s.total
}

// SetUsage sets the number of configurations that count against a quota row. Use it if the state is only
// partly loaded.
func (s *State) SetUsage(namespace, group string, n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case namespace != "":
		s.perNS[namespace] = n
	case group != "":
		s.perGroup[group] = n
	default:
		s.total = n
	}
}

// Capacity returns the quota row of a namespace, or of a group if namespace is empty; nil if there is none.
func (s *State) Capacity(namespace, group string) *Capacity {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.capacity[capacityKey{namespace, group}]
}

// LoadEntry loads stored formal content without calling the `changed` callback.
func (s *State) LoadEntry(e *Entry) {
	it := s.Get(e.Key)
	n := &Item{Formal: e}
	if it != nil {
		n.Grays = it.Grays
	}
	s.put(e.Key, it, n)
}

// LoadGray loads a stored canary without calling the `changed` callback.
func (s *State) LoadGray(g *Gray) {
	it := s.Get(g.Key)
	s.put(g.Key, it, withGray(it, g))
}

// LoadCapacity loads a stored quota row.
func (s *State) LoadCapacity(c *Capacity) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.capacity[capacityKey{c.Namespace, c.Group}] = c
}

// Replace replaces the contents of s with those of `loaded`, and calls the `changed` callback for each key whose
// MD5 changed for any client. Only the applying goroutine may call it. `loaded` must not be used afterwards.
func (s *State) Replace(loaded journal.Domain) {
	from := loaded.(*State)
	s.deleted.reset()
	if told := s.changed; failpoint.Inject("bug/snapshot-without-wake") != nil {
		s.changed = nil
		defer func() { s.changed = told }()
	}
	var gone []Key
	s.Each(func(k Key, _ *Item) bool {
		if from.Get(k) == nil {
			gone = append(gone, k)
		}
		return true
	})
	for _, k := range gone {
		s.set(k, nil)
	}
	from.Each(func(k Key, it *Item) bool {
		s.set(k, it)
		return true
	})
	s.mu.Lock()
	s.capacity = from.capacity
	s.mu.Unlock()
	s.SetCounters(from.Counters())
	s.position = Position{}
	clear(s.unrecorded)
	if s.onReplace != nil {
		s.onReplace()
	}
	s.gap = from.gap
	s.reportGap()
}

// set replaces the item of k and calls the `changed` callback if the MD5 may differ for any client.
func (s *State) set(k Key, it *Item) {
	before := s.Get(k)
	s.put(k, before, it)
	if s.stored != nil {
		s.stored(k, before, it)
	}
	if s.changed != nil && differs(before, it) {
		s.changed(k, before, it)
	}
}

// put replaces the item of k and updates the counts.
func (s *State) put(k Key, before, after *Item) {
	if failpoint.Inject("bug/memory-not-changed") != nil {
		return
	}
	sh := s.shard(k)
	sh.mu.Lock()
	if after == nil || after.Formal == nil && len(after.Grays) == 0 {
		after = nil
		delete(sh.items, k)
	} else {
		sh.items[k] = after
	}
	sh.mu.Unlock()
	s.sums.replace(k, before, after)
	s.bytes.Add(after.size() - before.size())
	s.grays.Add(int64(after.grayCount() - before.grayCount()))
	if had, has := before.hasFormal(), after.hasFormal(); had != has {
		by := int64(1)
		if had {
			by = -1
		}
		s.count(k, by)
	}
}

func (s *State) count(k Key, by int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total += by
	if s.perNS[k.Namespace] += by; s.perNS[k.Namespace] == 0 {
		delete(s.perNS, k.Namespace)
	}
	if capacityOf(k).namespace == "" {
		if s.perGroup[k.Group] += by; s.perGroup[k.Group] == 0 {
			delete(s.perGroup, k.Group)
		}
	}
}

func (i *Item) hasFormal() bool { return i != nil && i.Formal != nil }

func (i *Item) grayCount() int {
	if i == nil {
		return 0
	}
	return len(i.Grays)
}

func (i *Item) size() int64 {
	if i == nil {
		return 0
	}
	n := 0
	if i.Formal != nil {
		n = len(i.Formal.Content)
	}
	for _, g := range i.Grays {
		n += len(g.Content)
	}
	return int64(n)
}

// differs reports whether any client may get a different MD5 from the two items.
func differs(before, after *Item) bool {
	if before.MD5For(canary.Client{}) != after.MD5For(canary.Client{}) || before.grayCount() != after.grayCount() {
		return true
	}
	for i := range before.grayCount() {
		b, a := before.Grays[i], after.Grays[i]
		if b.MD5 != a.MD5 || b.Rule != a.Rule {
			return true
		}
	}
	return false
}

func withGray(it *Item, g *Gray) *Item {
	n := &Item{}
	if it != nil {
		n.Formal = it.Formal
		n.Grays = slices.DeleteFunc(slices.Clone(it.Grays), func(o *Gray) bool { return o.Name == g.Name })
	}
	n.Grays = append(n.Grays, g)
	slices.SortFunc(n.Grays, func(a, b *Gray) int {
		if a.Rule.Priority != b.Rule.Priority {
			if a.Rule.Priority > b.Rule.Priority {
				return -1
			}
			return 1
		}
		return strings.Compare(a.Name, b.Name)
	})
	return n
}

func withoutGray(it *Item, name string) *Item {
	return &Item{Formal: it.Formal, Grays: slices.DeleteFunc(slices.Clone(it.Grays), func(o *Gray) bool { return o.Name == name })}
}
