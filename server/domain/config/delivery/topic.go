package delivery

import (
	"hash/maphash"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

const shardCount = 256

// shard holds and guards a part of the topics. The hash of a key determines the shard of its topic.
type shard struct {
	mu sync.Mutex
	// topics maps the hash of a key to its topic. Topics with the same hash are chained.
	topics map[uint64]*topic
	// departed outlasts topics, which end with their last listener. sweptMs is when its old entries were deleted.
	departed map[config.Key]departures
	sweptMs  int64
}

// topic is a key with at least one listener. It is guarded by its shard, except for key, which never changes.
type topic struct {
	key        config.Key
	next       *topic
	item       *config.Item
	revision   uint64
	entries    []*entry
	waiters    chan struct{} // closed when all listeners are in sync; nil if no goroutine waits
	behind     int
	superseded int32 // the number of entries that don't count
	reportSync bool  // emit ConfigInSync when all listeners have the last change
	// changedMs is when the key last changed while it had listeners. syncedMs is when all listeners had received
	// that change. Both are in ms since 1970, or 0 if it hasn't happened.
	changedMs, syncedMs int64
}

// listeners returns the number of subscriptions that count.
func (t *topic) listeners() int { return len(t.entries) - int(t.superseded) }

// addBehind changes the number of t's listeners that are out of date. The shard must be locked.
func (l *Ledger) addBehind(t *topic, n int) {
	t.behind += n
	l.behind.Add(int64(n))
	if t.behind == 0 {
		l.topicInSync(t)
	}
}

func (l *Ledger) shard(k config.Key) (*shard, uint64) {
	hash := maphash.Comparable(l.seed, k)
	return &l.shards[hash%shardCount], hash
}

func (sh *shard) find(hash uint64, k config.Key) *topic {
	t := sh.topics[hash]
	for t != nil && t.key != k {
		t = t.next
	}
	return t
}

// findOrCreate returns the topic of k and updates its item. It creates the topic if necessary.
func (sh *shard) findOrCreate(l *Ledger, hash uint64, k config.Key) *topic {
	t := sh.find(hash, k)
	if t == nil {
		t = &topic{next: sh.topics[hash]}
		sh.topics[hash] = t
	}
	t.item = l.cfg.Item(k)
	t.revision = max(t.revision, latestRevision(t.item))
	if t.key.DataID == "" { // a new topic: copy the strings, so that the memory of the request can be freed
		if t.item != nil && t.item.Formal != nil {
			t.key = t.item.Formal.Key
		} else {
			t.key = config.Key{Namespace: strings.Clone(k.Namespace), Group: strings.Clone(k.Group), DataID: strings.Clone(k.DataID)}
		}
	}
	return t
}

// removeEntry removes e from its topic, and also the topic if e was its last entry. wasBehind tells whether e
// was counted as out of date.
func (sh *shard) removeEntry(l *Ledger, hash uint64, e *entry, wasBehind bool) {
	t := e.topic
	if e.flags&sawChange != 0 {
		sh.recordDeparture(e, wasBehind, l.wall())
	}
	last := len(t.entries) - 1
	t.entries[e.topicIndex] = t.entries[last]
	t.entries[e.topicIndex].topicIndex = e.topicIndex
	t.entries[last] = nil
	t.entries = t.entries[:last]
	if cap(t.entries) > 64 && last < cap(t.entries)/4 {
		t.entries = append(make([]*entry, 0, last*2), t.entries...)
	}
	l.listenings.Add(-1)
	if e.isSuperseded() {
		l.addSuperseded(t, -1)
	}
	if wasBehind {
		l.addBehind(t, -1)
	}
	if last == 0 {
		sh.removeTopic(hash, t)
	}
}

func (sh *shard) removeTopic(hash uint64, t *topic) {
	if sh.topics[hash] == t {
		if t.next == nil {
			delete(sh.topics, hash)
		} else {
			sh.topics[hash] = t.next
		}
		return
	}
	for p := sh.topics[hash]; p != nil; p = p.next {
		if p.next == t {
			p.next = t.next
			return
		}
	}
}

// topicInSync is called when all listeners of t are in sync. The shard must be locked.
func (l *Ledger) topicInSync(t *topic) {
	if t.waiters != nil {
		close(t.waiters)
		t.waiters = nil
	}
	if t.reportSync {
		t.reportSync, t.syncedMs = false, l.wall()
		if t.listeners() > 0 {
			l.events.add(l, Event{Kind: ConfigInSync, Key: t.key, Revision: t.revision, MD5: t.item.MD5For(canary.Client{}),
				InSync: t.listeners(), Listeners: t.listeners()})
		}
	}
}
