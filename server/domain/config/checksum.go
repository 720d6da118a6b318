package config

import (
	"math/bits"
	"sync"
)

// Sum is a checksum of all configurations at one revision: the sum, modulo 2^64, of one fingerprint per
// configuration. A change updates it by subtracting the old fingerprint and adding the new one, without a
// scan.
type Sum struct {
	Revision uint64 `json:"revision"`
	// NextID is the ID of the next row, 0 if a database assigns IDs. It is needed because imported rows keep
	// their revisions, so several states can have the same revision.
	NextID int64  `json:"nextId,omitempty"`
	Sum    uint64 `json:"sum"`
}

// Sums are the checksums that two nodes compare: the current one, and those of some earlier revisions (oldest
// first). Nodes under load are rarely at the same revision, so all nodes keep checksums of the same earlier
// revisions.
type Sums struct {
	Now   Sum   `json:"current"`
	Marks []Sum `json:"earlier"`
	// InLog has the checksums at some recent entries of the raft log. It is empty with an external database.
	InLog []LogSum `json:"inLog,omitempty"`
}

// LogSum is the checksum after the log entry with the given index was applied.
type LogSum struct {
	Index uint64 `json:"index"`
	State Sum    `json:"state"`
}

// Compare returns the newest revision for which both sides have a checksum, and whether the checksums are equal. `found`
// is false if there is no such revision.
//
// Nodes with a raft log are compared at the same log index instead of the same revision, because nodes that have diverged
// may never be at the same revision.
func (s Sums) Compare(o Sums) (revision uint64, same, found bool) {
	if len(s.InLog) > 0 && len(o.InLog) > 0 {
		return s.compareInLog(o)
	}
	for _, a := range append(s.Marks[:len(s.Marks):len(s.Marks)], s.Now) {
		for _, b := range append(o.Marks[:len(o.Marks):len(o.Marks)], o.Now) {
			if a.Revision == b.Revision && (a.NextID == b.NextID || a.NextID == 0 || b.NextID == 0) && (!found || a.Revision >= revision) {
				revision, same, found = a.Revision, a.Sum == b.Sum, true
			}
		}
	}
	return revision, same, found
}

func (s Sums) compareInLog(o Sums) (revision uint64, same, found bool) {
	var newest uint64
	for _, a := range s.InLog {
		for _, b := range o.InLog {
			if a.Index == b.Index && a.Index > newest {
				newest = a.Index
				revision = max(a.State.Revision, b.State.Revision)
				same = a.State.Sum == b.State.Sum && a.State.Revision == b.State.Revision
			}
		}
	}
	return revision, same, newest > 0
}

const (
	// markInterval is the approximate number of revisions between two earlier checksums in Sums.Marks.
	markInterval = 1024
	// markCount is the number of earlier checksums that are kept. It is enough for a node that is seconds
	// behind under the heaviest load.
	markCount = 64
)

// sums keeps the checksums. Only the applying goroutine writes them.
type sums struct {
	running uint64 // checksum of the current state; used only by the applying goroutine

	mu    sync.Mutex
	now   Sum
	marks []Sum
	// inLog[n] is the checksum at the latest raft log index that ends in exactly n zero bits. At index 13, for example,
	// it has the checksums at 13, 10, 12 and 8: many recent ones and few old ones. So even if one node lags d entries
	// behind another, both have a checksum to compare at one of the slower node's last 2d entries.
	inLog [65]LogSum
}

// replace updates the running sum when the item `before` is replaced by `after`.
func (s *sums) replace(k Key, before, after *Item) {
	s.running += fingerprint(k, after) - fingerprint(k, before)
}

// record stores the running sum as the checksum of revision. It is called after each command.
func (s *sums) record(revision uint64, nextID int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if revision/markInterval != s.now.Revision/markInterval && revision > s.now.Revision {
		if len(s.marks) == markCount {
			s.marks = append(s.marks[:0], s.marks[1:]...)
		}
		s.marks = append(s.marks, Sum{revision, nextID, s.running})
	}
	s.now = Sum{revision, nextID, s.running}
}

// reset discards the earlier checksums. It is called after a state was loaded.
func (s *sums) reset(revision uint64, nextID int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.marks, s.now = nil, Sum{revision, nextID, s.running}
	clear(s.inLog[:])
}

// ReachedIndex records the current checksum as the one for the raft log entry with the given index. Only the goroutine
// that applies log entries may call it, after it has applied that entry.
func (s *State) ReachedIndex(index uint64) {
	s.sums.mu.Lock()
	defer s.sums.mu.Unlock()
	s.sums.inLog[bits.TrailingZeros64(index)] = LogSum{index, Sum{Revision: s.Revision(), Sum: s.sums.running}}
}

// Sums returns the current and earlier checksums.
func (s *State) Sums() Sums {
	s.sums.mu.Lock()
	defer s.sums.mu.Unlock()
	all := Sums{Now: s.sums.now, Marks: append([]Sum{}, s.sums.marks...)}
	for _, sum := range &s.sums.inLog {
		if sum.Index > 0 {
			all.InLog = append(all.InLog, sum)
		}
	}
	return all
}

// Sums returns the current and earlier checksums.
func (s *Service) Sums() Sums { return s.state.Sums() }

// fingerprint returns the hash that one configuration adds to the node's checksum, or 0 if the item is nil or empty. It
// must be the same on every node, regardless of the Go version and the processor. It excludes times, because nodes may
// read a shared database in different time zones.
//
// A node stops serving if its checksum differs from those of its peers. So a release that changes this hash must rename
// the JSON fields of Sums, to keep old and new nodes from comparing their checksums during an upgrade.
func fingerprint(k Key, it *Item) uint64 {
	if it == nil || it.Formal == nil && len(it.Grays) == 0 {
		return 0
	}
	h := fnv(offset64)
	h.text(k.Namespace).text(k.Group).text(k.DataID)
	if e := it.Formal; e != nil {
		h.number(e.Revision).number(uint64(e.ID)).text(e.MD5).text(e.Type).text(e.AppName)
		for i := range AttributeFields {
			if f := &AttributeFields[i]; f.Later && e.Has(f.ID) {
				h.text(f.Name).text(e.Get(f.ID))
			}
		}
	}
	for _, g := range it.Grays {
		h.number(g.Revision).number(uint64(g.ID)).text(g.Name).text(g.MD5).text(g.Rule.Type).text(g.Rule.Expr)
	}
	return h.finalize()
}

// fnv is a 64-bit FNV-1a hash.
type fnv uint64

const (
	offset64 = 14695981039346656037
	prime64  = 1099511628211
)

func (h *fnv) text(s string) *fnv {
	x := uint64(*h)
	for i := range len(s) {
		x = (x ^ uint64(s[i])) * prime64
	}
	*h = fnv((x ^ 0xff) * prime64) // terminates the text; 0xff never occurs in UTF-8
	return h
}

func (h *fnv) number(n uint64) *fnv {
	x := uint64(*h)
	for range 8 {
		x = (x ^ n&0xff) * prime64
		n >>= 8
	}
	*h = fnv(x)
	return h
}

// finalize spreads the hash over all bits. Otherwise, differences in the low bits could cancel out in the
// sum.
func (h *fnv) finalize() uint64 {
	x := uint64(*h)
	x = (x ^ x>>33) * 0xff51afd7ed558ccd
	x = (x ^ x>>33) * 0xc4ceb9fe1a85ec53
	return x ^ x>>33
}
