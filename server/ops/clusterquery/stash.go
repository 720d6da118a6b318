package clusterquery

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// Limits of a stash, in bytes.
const (
	// stashPart is the largest value that all nodes get a copy of. Others are fetched in parts of this size.
	stashPart = 1 << 20
	// stashRoom is the space for all values except the largest.
	stashRoom = 32 << 20
	// stashOverhead is added to the size of each value, which limits their number.
	stashOverhead = 8 << 10
)

// StashKey names a value in the stash.
type StashKey struct{ Owner, Name string }

type stashPut struct {
	StashKey
	Value []byte
	Life  time.Duration
}

type stashGet struct {
	StashKey
	Offset int
}

type stashAnswer struct {
	Part []byte
	// Size is that of the whole value, 0 if the node doesn't have it.
	Size int
}

type stashed struct {
	StashKey
	value   []byte
	expires time.Time
	timer   *time.Timer
}

// stash keeps short-lived values in memory, so that the next request of a browser can reach any node.
type stash struct {
	put   Question[stashPut, empty]
	get   Question[stashGet, stashAnswer]
	clock clock.Clock

	mu     sync.Mutex
	values []*stashed // oldest first
}

func (s *stash) init(c clock.Clock) {
	s.clock = c
	s.put = Question[stashPut, empty]{"stash/put", func(_ context.Context, q stashPut) (empty, error) {
		s.store(q)
		return empty{}, nil
	}}
	s.get = Question[stashGet, stashAnswer]{"stash/get", func(_ context.Context, q stashGet) (stashAnswer, error) {
		value := s.find(q.StashKey)
		rest := value[min(max(q.Offset, 0), len(value)):]
		return stashAnswer{Part: rest[:min(len(rest), stashPart)], Size: len(value)}, nil
	}}
}

func (s *stash) store(q stashPut) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.removeLocked(func(v *stashed) bool { return v.StashKey == q.StashKey })
	if len(q.Value) == 0 {
		return
	}
	added := &stashed{StashKey: q.StashKey, value: q.Value, expires: s.clock.Now().Add(q.Life)}
	added.timer = time.AfterFunc(q.Life, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.removeLocked(func(v *stashed) bool { return v == added })
	})
	s.values = append(s.values, added)
	for s.isOverfullLocked() {
		owner := s.largestOwnerLocked()
		s.removeLocked(func(v *stashed) bool { return v.Owner == owner })
	}
}

// removeLocked removes the oldest value that matches.
func (s *stash) removeLocked(matches func(*stashed) bool) {
	if i := slices.IndexFunc(s.values, matches); i >= 0 {
		s.values[i].timer.Stop()
		s.values = slices.Delete(s.values, i, i+1)
	}
}

// clear removes all values, whose timers would otherwise keep a stopped server in memory.
func (s *stash) clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.values {
		v.timer.Stop()
	}
	s.values = nil
}

func (s *stash) isOverfullLocked() bool {
	var total, largest int
	for _, v := range s.values {
		total += len(v.value) + stashOverhead
		largest = max(largest, len(v.value))
	}
	return total-largest > stashRoom
}

// largestOwnerLocked returns the owner that uses the most space. The newest value doesn't count, so that it stays.
func (s *stash) largestOwnerLocked() (owner string) {
	used := make(map[string]int)
	for _, v := range s.values[:len(s.values)-1] {
		used[v.Owner] += len(v.value) + stashOverhead
		if used[v.Owner] > used[owner] {
			owner = v.Owner
		}
	}
	return owner
}

func (s *stash) find(k StashKey) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.values {
		if v.StashKey == k && s.clock.Now().Before(v.expires) {
			return v.value
		}
	}
	return nil
}

// Stash keeps a value for at most `life`, without the journal. A value of up to 1 MiB is copied to all nodes that
// respond, and replaces an earlier one there. An empty value deletes.
func (n *Nodes) Stash(ctx context.Context, k StashKey, value []byte, life time.Duration) {
	q := stashPut{k, value, life}
	if len(value) > stashPart {
		n.stash.store(q)
		return
	}
	Ask(ctx, &n.Fanout, &n.stash.put, q)
}

// Stashed returns a value of Stash from any node, nil if none that responds has it. The caller must not change it.
func (n *Nodes) Stashed(ctx context.Context, k StashKey) ([]byte, error) {
	if value := n.stash.find(k); value != nil {
		return value, nil
	}
	answers := AskWithin(ctx, &n.Fanout, &n.stash.get, stashGet{StashKey: k}, responseTimeout)
	i := slices.IndexFunc(answers, func(a Answer[stashAnswer]) bool { return a.Value.Size > 0 })
	if i < 0 {
		return nil, nil
	}
	size := answers[i].Value.Size
	value := append(make([]byte, 0, size), answers[i].Value.Part...)
	for len(value) < size {
		next, err := AskOneWithin(ctx, &n.Fanout, &n.stash.get, answers[i].ID, stashGet{k, len(value)}, responseTimeout)
		if err != nil || next.Size != size {
			return nil, err
		}
		value = append(value, next.Part...)
	}
	return value, nil
}
