package delivery

import (
	"cmp"
	"hash/maphash"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/recent"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

const (
	// A connection that reads configurations is a visit if it ends within startTime without a subscription, or within
	// shortRun with one.
	startTime = 10 * time.Minute
	shortRun  = 2 * time.Minute
	// A process that starts sends its first request within firstRequestWithin of connecting.
	firstRequestWithin = time.Minute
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
	// content is the hash of the MD5 that it got. It is 0 unless the connection is younger than that version.
	content uint32
	next    *firstRead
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
	s.noteRequest()
	n := 0
	for r := s.reads; r != nil; r = r.next {
		if r.hash == hash {
			return
		}
		n++
	}
	if n < maxReads {
		s.trace("reads", k.DataID, "")
		s.reads = &firstRead{hash, canary, s.startContent(k, canary), s.reads}
	}
}

// Published records that the client publishes a configuration. Some programs never read one.
func (s *Session) Published() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteRequest()
}

// noteRequest records the start of a client that has connected in order to read or publish. The session must be locked.
func (s *Session) noteRequest() {
	if !s.hasStarted && s.entries.Len() == 0 {
		s.hasStarted = s.ledger.wall()-s.client.ConnectedMs <= firstRequestWithin.Milliseconds()
	}
}

// noteEmptyStart records the start of a client that subscribes without reading first. It has no content for any of its subscriptions,
// although some of these files exist.
func (s *Session) noteEmptyStart(ws []Watch) {
	if s.pollClient != nil || slices.ContainsFunc(ws, func(w Watch) bool { return w.MD5 != "" || w.NoMD5 }) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasStarted = s.hasStarted || s.entries.Len() == len(ws)
}

// startContent returns firstRead.content for a read that has just happened. The session must be locked.
func (s *Session) startContent(k config.Key, canary bool) uint32 {
	it := s.ledger.cfg.Item(k)
	if it == nil {
		return 0
	}
	var md5 string
	var modifiedMs int64
	switch g := it.Match(s.ruleClient()); {
	case canary && g != nil:
		md5, modifiedMs = g.MD5, g.ModifiedMs
	case !canary && g == nil && it.Formal != nil:
		md5, modifiedMs = it.Formal.MD5, it.Formal.ModifiedMs
	}
	if md5 == "" || modifiedMs > s.client.ConnectedMs {
		return 0
	}
	return s.ledger.contentHash(md5)
}

// contentHash is never 0.
func (l *Ledger) contentHash(md5 string) uint32 { return uint32(maphash.String(l.seed, md5)) | 1 }

// firstReadOf returns the zero value if the client didn't read a key before it subscribed. The session must be locked.
func (s *Session) firstReadOf(hash uint64) firstRead {
	for r := s.reads; r != nil; r = r.next {
		if r.hash == hash {
			return *r
		}
	}
	return firstRead{}
}

// Starts says whether the listeners of a version have started with its content: they read it before they subscribed, on a
// connection that is younger than it. A reconnect doesn't read.
type Starts struct {
	Any bool `json:"a,omitzero"`
	// UnseenMs is the latest time at which a listener may have started without this node seeing what it read.
	UnseenMs int64 `json:"u,omitzero"`
}

// Merge returns the starts of the listeners of both.
func (s Starts) Merge(other Starts) Starts {
	return Starts{s.Any || other.Any, max(s.UnseenMs, other.UnseenMs)}
}

// startOf returns the Starts of one listener of it.
func (l *Ledger) startOf(p *Presence, read firstRead, it *config.Item, c canary.Client) Starts {
	switch {
	case p.Polling: // it can restart at any time without a new connection
		return Starts{UnseenMs: math.MaxInt64}
	case read.content == 0:
		return Starts{UnseenMs: p.ConnectedMs}
	}
	return Starts{Any: read.content == l.contentHash(it.MD5For(c))}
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
		recent.Put(&log.visitors, k, recent.Get(&log.visitors, k).Merge(v))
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
	for k, v := range recent.All(&l.visits.visitors) {
		if v.All().LastMs < oldestMs {
			recent.Delete(&l.visits.visitors, k)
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
