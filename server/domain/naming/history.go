package naming

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/excerpt"
)

// HistoryKind is the kind of an entry in an instance's history.
type HistoryKind uint8

// The kinds of history entries.
const (
	Registered HistoryKind = iota
	// Reregistered means that the instance was registered again with other attributes.
	Reregistered
	Unhealthy
	Healthy
	Removed
	// Probed is the result of a health check that did not change the health, or the reason why the health is
	// unknown.
	Probed
	// OverrideSet means that an override was set. OverrideRemoved means that it was removed.
	OverrideSet
	OverrideRemoved
)

// String returns the kind's name in Nacre's own API.
func (w HistoryKind) String() string {
	return [...]string{"registered", "reregistered", "unhealthy", "healthy", "removed", "probed", "overridden", "uncovered"}[w&7]
}

// HistoryEntry is an entry in an instance's history.
type HistoryEntry struct {
	AtMs int64
	What HistoryKind
	// Detail describes the entry in words. By is the client, user or address that caused it.
	Detail, By string
}

const (
	// maxHistoryEntries is the maximum number of entries that are kept for an instance. The oldest are
	// dropped first.
	maxHistoryEntries = 16
	// maxProbeEntries is the maximum number of an instance's entries that may be results of probes.
	maxProbeEntries = 6
	// removedRetention is how long the history of a removed instance is kept.
	removedRetention = 10 * time.Minute
	// historyShards is the number of shards, each with its own lock.
	historyShards = 16
)

// history keeps the histories of a limited number of instances. When the limit is reached, the least recently
// updated history is dropped.
type history struct {
	seed   maphash.Seed
	limit  int
	shards [historyShards]historyShard
}

type historyShard struct {
	mu sync.Mutex
	// m has the histories, keyed by a hash of the instance's service, address, port and cluster. A hash collision
	// is very unlikely; if one occurs, the most recently updated history replaces the other.
	m          map[uint64]*instanceHistory
	head, tail *instanceHistory // list sorted by the time of the latest entry; head is dropped first
}

// instanceHistory is the history of one instance.
type instanceHistory struct {
	key        Key
	id         InstanceID
	hash       uint64
	removedMs  int64 // 0 while the instance exists
	entries    []HistoryEntry
	prev, next *instanceHistory
}

type instanceName struct {
	key Key
	id  InstanceID
}

func (h *history) init(limit int) {
	h.seed, h.limit = maphash.MakeSeed(), max(limit/historyShards, 1)
	for i := range h.shards {
		h.shards[i].m = make(map[uint64]*instanceHistory)
	}
}

func (h *history) add(k Key, id InstanceID, n HistoryEntry) {
	hash := maphash.Comparable(h.seed, instanceName{k, id})
	sh := &h.shards[hash%historyShards]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	p := sh.m[hash]
	if p != nil && (p.key != k || p.id != id) {
		sh.drop(p)
		p = nil
	}
	if p == nil {
		if len(sh.m) >= h.limit {
			sh.drop(sh.head)
		}
		p = &instanceHistory{key: k, id: id, hash: hash}
		sh.m[hash] = p
	} else {
		sh.unlink(p)
	}
	sh.link(p)
	p.add(n)
	switch n.What {
	case Removed:
		p.removedMs = n.AtMs
	case Registered:
		p.removedMs = 0
	}
}

// add appends an entry. Health checks add entries every few seconds. At most maxProbeEntries of these are
// kept, so that they don't displace all other entries.
func (p *instanceHistory) add(n HistoryEntry) {
	drop := -1
	if len(p.entries) >= maxHistoryEntries {
		drop = 0
	}
	if n.What == Probed {
		if last := len(p.entries) - 1; last >= 0 && p.entries[last].What == Probed && p.entries[last].Detail == n.Detail {
			p.entries[last] = n
			return
		}
		probed, first := 0, -1
		for i := range p.entries {
			if p.entries[i].What == Probed {
				if probed++; first < 0 {
					first = i
				}
			}
		}
		if probed >= maxProbeEntries {
			drop = first
		}
	}
	if drop >= 0 {
		p.entries = slices.Delete(p.entries, drop, drop+1)
	}
	p.entries = append(p.entries, n)
}

func (h *history) get(k Key, id InstanceID) (notes []HistoryEntry, goneMs int64) {
	hash := maphash.Comparable(h.seed, instanceName{k, id})
	sh := &h.shards[hash%historyShards]
	sh.mu.Lock()
	defer sh.mu.Unlock()
	p := sh.m[hash]
	if p == nil || p.key != k || p.id != id {
		return nil, 0
	}
	return slices.Clone(p.entries), p.removedMs
}

// sweep drops the histories of instances that were removed at or before the given time.
func (h *history) sweep(ms int64) {
	for i := range h.shards {
		sh := &h.shards[i]
		sh.mu.Lock()
		for p := sh.head; p != nil; {
			next := p.next
			if p.removedMs != 0 && p.removedMs <= ms {
				sh.drop(p)
			}
			p = next
		}
		sh.mu.Unlock()
	}
}

func (sh *historyShard) link(p *instanceHistory) {
	p.prev, p.next = sh.tail, nil
	if sh.tail == nil {
		sh.head = p
	} else {
		sh.tail.next = p
	}
	sh.tail = p
}

func (sh *historyShard) unlink(p *instanceHistory) {
	if p.prev == nil {
		sh.head = p.next
	} else {
		p.prev.next = p.next
	}
	if p.next == nil {
		sh.tail = p.prev
	} else {
		p.next.prev = p.prev
	}
}

func (sh *historyShard) drop(p *instanceHistory) {
	sh.unlink(p)
	delete(sh.m, p.hash)
}

// Diagnosis explains the current state of an instance.
type Diagnosis struct {
	// Notes are the latest entries of the instance's history, the oldest first.
	Notes []HistoryEntry
	// GoneMs is when the instance was removed, in ms since 1970. It is 0 while the instance exists, and for
	// an unknown instance.
	GoneMs int64
	// Shown is the instance as clients see it, with its override applied. Registered is the instance without
	// the override. Both are nil if the instance does not exist. ClientID is the client that registered the
	// instance. SinceMs is when this client first registered an instance in the service.
	Shown, Registered *Instance
	ClientID          string
	SinceMs           int64
	// LastBeatMs is when the instance's last heartbeat was received, 0 for instances without heartbeats.
	LastBeatMs int64
	// Override is the override of the instance, or nil if there is none.
	Override *Override
	// Others are the ids of other clients that registered the same instance. Their registrations are not
	// shown.
	Others []string
}

// Diagnose explains the current state of an instance. For a removed instance, it returns the history for ten
// minutes.
func (q *Queries) Diagnose(k Key, id InstanceID) Diagnosis {
	var w Diagnosis
	if w.Notes, w.GoneMs = q.r.history.get(k, id); w.GoneMs != 0 && w.GoneMs <= q.r.wall()-removedRetention.Milliseconds() {
		w.Notes, w.GoneMs = nil, 0
	}
	w.Override = q.r.state.Override(k, id)
	s := q.r.lock(&k)
	if s == nil {
		return w
	}
	defer s.mu.Unlock()
	e := s.get(id)
	if e == nil {
		return w
	}
	w.GoneMs, w.Shown, w.Registered, w.ClientID, w.SinceMs = 0, e.shown, e.registered, e.pub.session.client.ID, e.pub.sinceMs
	if b := e.pub.heartbeat; b != nil {
		w.LastBeatMs = q.r.wall() - (q.r.mono()-b.last.Load())/int64(time.Millisecond)
	}
	for _, o := range s.entriesNamed(e.registered)[1:] {
		w.Others = append(w.Others, o.pub.session.client.ID)
	}
	return w
}

// addHistory adds an entry to the history of an instance. The caller holds s.mu.
func (s *service) addHistory(i *Instance, kind HistoryKind, detail, by string) {
	r := s.registry
	n := HistoryEntry{AtMs: r.loading.Load(), What: kind, Detail: detail, By: by}
	if n.AtMs == 0 {
		n.AtMs = r.wall()
	}
	r.history.add(s.key, i.Of(), n)
}

func (s *service) emitEvent(kind EventKind, e *entry, detail, by string) {
	r, i, node := s.registry, e.shown, ""
	if c := e.pub.session.client; c.Kind != PersistentClient {
		node = c.Node
	}
	r.events.add(r, Event{Kind: kind, Key: s.key, Of: i.Of(), Node: node, Detail: detail, By: by, Healthy: i.Healthy, Enabled: i.Enabled, Weight: i.Weight})
}

// noteRegistered records the registration of e in the history, and emits an event.
func (s *service) noteRegistered(e *entry, by string) {
	s.trace(e, "registers")
	s.registry.counts.registered.Add(1)
	detail := ""
	if !e.registered.Healthy {
		detail = "as unhealthy"
	}
	s.addHistory(e.registered, Registered, detail, by)
	kind := InstanceUp
	if !e.registered.Healthy {
		kind = InstanceDown
	}
	s.emitEvent(kind, e, detail, by)
}

// noteChange records that e was registered again with other values, and emits an event.
func (s *service) noteChange(e *entry, before *Instance, by string) {
	s.trace(e, "registers")
	detail := s.registry.difference(before, e.shown)
	entryKind, eventKind := Reregistered, InstanceChanged
	if before.Healthy != e.shown.Healthy {
		rest := *before
		rest.Healthy = e.shown.Healthy
		only := rest.same(e.shown)
		if eventKind = InstanceDown; e.shown.Healthy {
			eventKind = InstanceUp
		}
		if only {
			detail = ""
			if entryKind = Unhealthy; e.shown.Healthy {
				entryKind = Healthy
			}
		}
	}
	s.addHistory(e.registered, entryKind, detail, by)
	s.emitEvent(eventKind, e, detail, by)
}

// noteRemoved records the removal of e in the history, and emits an event. If another registration of the
// same instance remains, that registration is shown instead.
func (s *service) noteRemoved(e *entry, reason, by string) {
	s.registry.counts.deregistered.Add(1)
	if o := s.replacementFor(e.registered); o != nil {
		if involvesCopy(e, o) && o.registered.same(e.registered) {
			return
		}
		s.addHistory(e.registered, Reregistered, "one of two registrations ended ("+reason+"); that of "+o.pub.session.client.ID+" is shown", by)
		s.emitEvent(InstanceChanged, o, reason, by)
		return
	}
	s.noteDeparture(e, reason)
	s.addHistory(e.registered, Removed, reason, by)
	s.emitEvent(InstanceRemoved, e, reason, by)
}

// maxDetail is the maximum length of the text that difference returns, in bytes.
const maxDetail = 400

// difference describes in words how an instance changed from a to b. It hides secrets, because the text goes to logs and to all viewers.
func (r *Registry) difference(a, b *Instance) string {
	var parts []string
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	if a.Healthy != b.Healthy {
		add("healthy %t → %t", a.Healthy, b.Healthy)
	}
	if a.Enabled != b.Enabled {
		add("enabled %t → %t", a.Enabled, b.Enabled)
	}
	if a.Weight != b.Weight {
		add("weight %s → %s", strconv.FormatFloat(a.Weight, 'g', -1, 64), strconv.FormatFloat(b.Weight, 'g', -1, 64))
	}
	for _, p := range b.Metadata {
		if was, existed := a.Metadata.Get(p.Key); !existed {
			add("+%s=%s", p.Key, r.cfg.Secrets.HideValue(p.Key, p.Value))
		} else if was != p.Value {
			add("%s %s → %s", p.Key, r.cfg.Secrets.HideValue(p.Key, was), r.cfg.Secrets.HideValue(p.Key, p.Value))
		}
	}
	for _, p := range a.Metadata {
		if _, exists := b.Metadata.Get(p.Key); !exists {
			add("−%s", p.Key)
		}
	}
	if len(parts) == 0 && (a.ID != b.ID || a.IDForm != b.IDForm) {
		return "another instanceId"
	}
	text := strings.Join(parts, ", ")
	if len(text) > maxDetail {
		text = excerpt.LimitBytes(text, maxDetail) + " …"
	}
	return text
}
