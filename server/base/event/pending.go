package event

import "sync"

// Pending is an unordered set of waiting elements. Element types embed Place, and an element can be in only one
// set at a time. The zero value is empty and ready to use.
type Pending[T interface {
	comparable
	place() *Place
}] struct {
	mu   sync.Mutex
	list []T
}

// Place is the position of an element in a Pending.
type Place struct{ at int32 } // starting at 1; 0 if it is in no set; guarded by the set's lock

func (p *Place) place() *Place { return p }

// Add adds e and reports whether the set was empty before.
func (s *Pending[T]) Add(e T) (first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e.place().at != 0 {
		return false
	}
	s.list = append(s.list, e)
	e.place().at = int32(len(s.list))
	return len(s.list) == 1
}

// Remove removes e if it is in the set.
func (s *Pending[T]) Remove(e T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := e.place().at
	if at == 0 {
		return
	}
	end := len(s.list) - 1
	last := s.list[end]
	s.list[at-1] = last
	last.place().at = at
	e.place().at = 0
	var none T
	s.list[end] = none
	s.list = s.list[:end]
	if cap(s.list) > 4096 && end < cap(s.list)/4 {
		s.list = append(make([]T, 0, 2*end), s.list...)
	}
}

// Len returns the number of elements.
func (s *Pending[T]) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.list)
}

// AppendTo appends the elements to dst.
func (s *Pending[T]) AppendTo(dst []T) []T {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append(dst, s.list...)
}
