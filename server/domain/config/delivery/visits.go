package delivery

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/recent"
	"github.com/nacre-server/nacre/server/domain/config"
)

const (
	// A connection that reads configurations is a visit if it ends within startTime without a subscription, or within
	// shortRun with one.
	startTime = 10 * time.Minute
	shortRun  = 2 * time.Minute
	// visitsKept is long enough to recognize a daily job.
	visitsKept = 25 * time.Hour
	// maxReads limits the reads that a session remembers, and maxVisitors the visitors that Visitors returns for a key.
	maxReads    = 32
	maxVisitors = 500
)

// firstRead is a configuration that a client read before it subscribed to it. They form a list.
type firstRead struct {
	hash   uint64 // of the key
	canary bool
	next   *firstRead
}

type visitKey struct {
	hash uint64
	id   process.ID
}

type visitLog struct {
	mu       sync.Mutex
	visitors recent.Map[visitKey, health.Visitor]
}

// Fetched records that the client read a configuration, or one of its canaries.
func (s *Session) Fetched(k config.Key, canary bool) {
	_, hash := s.ledger.shard(k)
	e := s.lockAndFind(k)
	defer s.mu.Unlock()
	if e != nil {
		return
	}
	n := 0
	for r := s.reads; r != nil; r = r.next {
		if r.hash == hash {
			return
		}
		n++
	}
	if n < maxReads {
		s.trace("reads", k.DataID, "")
		s.reads = &firstRead{hash, canary, s.reads}
	}
}

// startedWithCanary reports whether the client's first read of a key got a canary. The session must be locked.
func (s *Session) startedWithCanary(hash uint64) bool {
	for r := s.reads; r != nil; r = r.next {
		if r.hash == hash {
			return r.canary
		}
	}
	return false
}

// recordVisit is called when the session has ended. The session must be locked.
func (s *Session) recordVisit() {
	if s.reads == nil {
		return
	}
	visit := health.Visits{FirstMs: s.client.ConnectedMs, LastMs: s.client.ConnectedMs, Subscribed: s.entries.Len() > 0}
	age := time.Duration(s.ledger.wall()-visit.LastMs) * time.Millisecond
	ranBeforeChange := slices.ContainsFunc(s.entries.Items(), func(e *entry) bool { return e.flags&sawChange != 0 })
	if age > startTime || visit.Subscribed && age > shortRun || ranBeforeChange {
		return
	}
	log := &s.ledger.visits
	log.mu.Lock()
	defer log.mu.Unlock()
	for r := s.reads; r != nil; r = r.next {
		v := health.Visitor{Published: visit}
		if r.canary {
			v = health.Visitor{Canary: visit}
		}
		k := visitKey{r.hash, process.ID{IP: s.ip, App: process.AppName(s.client.App)}}
		log.visitors.Put(k, log.visitors.Get(k).Merge(v))
	}
}

// Visitor is an address that has read a configuration and left.
type Visitor struct {
	process.ID
	health.Visitor
}

// Visitors returns the latest visitors of each key on this node. The keys must differ.
func (l *Ledger) Visitors(keys []config.Key) [][]Visitor {
	index := make(map[uint64]int, len(keys))
	for i, k := range keys {
		_, hash := l.shard(k)
		index[hash] = i
	}
	found := make([][]Visitor, len(keys))
	oldestMs := l.wall() - visitsKept.Milliseconds()
	l.visits.mu.Lock()
	for k, v := range l.visits.visitors.All {
		if v.All().LastMs < oldestMs {
			l.visits.visitors.Delete(k)
		} else if i, wanted := index[k.hash]; wanted {
			found[i] = append(found[i], Visitor{k.id, v})
		}
	}
	l.visits.mu.Unlock()
	for i, list := range found {
		slices.SortFunc(list, func(a, b Visitor) int { return cmp.Compare(b.All().LastMs, a.All().LastMs) })
		found[i] = list[:min(len(list), maxVisitors)]
	}
	return found
}
