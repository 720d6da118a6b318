package readers

import "sync/atomic"

// The sizes of a hashSet, which are powers of two. The largest takes 4 MB.
const minSlots, maxSlots = 1 << 10, 1 << 19

// hashSet is a set of hashes that can be read without a lock. Only one goroutine may add to it at a time.
type hashSet struct {
	slots []atomic.Uint64 // 0 is a free slot
	count int
}

func newHashSet(slots int) *hashSet { return &hashSet{slots: make([]atomic.Uint64, slots)} }

// slot returns the slot that has a hash, or the free one in which it belongs, and whether it has the hash.
func (s *hashSet) slot(hash uint64) (*atomic.Uint64, bool) {
	for i := hash >> 32; ; i++ {
		slot := &s.slots[i&uint64(len(s.slots)-1)]
		if found := slot.Load(); found == 0 || found == hash|1 {
			return slot, found != 0
		}
	}
}

func (s *hashSet) has(hash uint64) bool {
	_, found := s.slot(hash)
	return found
}

// with adds a hash, and returns the set to use from now on. A set of the largest size starts again when it is half full.
func (s *hashSet) with(hash uint64) *hashSet {
	if s.count >= len(s.slots)/2 {
		full := s
		s = newHashSet(min(2*len(full.slots), maxSlots))
		for i := 0; i < len(full.slots) && len(full.slots) < maxSlots; i++ {
			if kept := full.slots[i].Load(); kept != 0 {
				s.with(kept)
			}
		}
	}
	if slot, found := s.slot(hash); !found {
		slot.Store(hash | 1)
		s.count++
	}
	return s
}
