package journal

import (
	"cmp"
	"maps"
	"slices"
	"sync"
)

// RecordChange is a change of a row. Before is nil for a new row. After is nil for a deleted one.
type RecordChange[T any] struct{ Before, After *T }

// Size implements Change.
func (RecordChange[T]) Size() int { return 0 }

// Records holds immutable rows by key. A state that embeds it gets Load, Replace and ApplyExternal of Domain. Only one
// goroutine may write; reads are safe at any time.
//
// It is an interface so that the packages that import a domain don't compile its methods again.
type Records[T any] interface {
	// Get returns the row with this key, or nil if there is none.
	Get(key string) *T
	// Len returns the number of rows.
	Len() int
	// Each iterates over all rows in no particular order. The loop must not call another method.
	Each(yield func(*T) bool)
	// All returns all rows, sorted by key.
	All() []*T
	// Put stores a row, or deletes the key if `after` is nil, and returns the change. It is for the domain's commands only.
	Put(key string, after *T) RecordChange[T]

	// Load implements Domain.
	Load(Change)
	// ApplyExternal implements Domain.
	ApplyExternal(...Change)
	// Replace implements Domain. Readers see all rows change at once.
	Replace(loaded Domain)

	byKey() map[string]*T
}

// RecordMap implements Records. Embed it instead if a hot path builds keys, which the interface would move to the heap.
type RecordMap[T any] struct {
	key     func(*T) string
	changed func(key string, after *T)

	mu   sync.RWMutex
	rows map[string]*T
}

// NewRecords returns empty Records. `changed` may be nil. It is called after each change, also during loading.
func NewRecords[T any](key func(*T) string, changed func(key string, after *T)) *RecordMap[T] {
	if changed == nil {
		changed = func(string, *T) {}
	}
	return &RecordMap[T]{key: key, changed: changed, rows: make(map[string]*T)}
}

// Get implements Records.
func (r *RecordMap[T]) Get(key string) *T {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.rows[key]
}

// Len implements Records.
func (r *RecordMap[T]) Len() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.rows)
}

// Each implements Records.
func (r *RecordMap[T]) Each(yield func(*T) bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	maps.Values(r.rows)(yield)
}

// All implements Records.
func (r *RecordMap[T]) All() []*T {
	return slices.SortedFunc(r.Each, func(a, b *T) int { return cmp.Compare(r.key(a), r.key(b)) })
}

// Put implements Records.
func (r *RecordMap[T]) Put(key string, after *T) RecordChange[T] {
	r.mu.Lock()
	before := r.rows[key]
	if r.rows[key] = after; after == nil {
		delete(r.rows, key)
	}
	r.mu.Unlock()
	r.changed(key, after)
	return RecordChange[T]{before, after}
}

// Load implements Records.
func (r *RecordMap[T]) Load(c Change) { r.ApplyExternal(c) }

// ApplyExternal implements Records.
func (r *RecordMap[T]) ApplyExternal(changes ...Change) {
	for _, c := range changes {
		if c, ok := c.(RecordChange[T]); ok {
			r.Put(r.key(cmp.Or(c.After, c.Before)), c.After)
		}
	}
}

// Replace implements Records.
func (r *RecordMap[T]) Replace(loaded Domain) {
	touched, rows := r.rows, loaded.(interface{ byKey() map[string]*T }).byKey()
	r.mu.Lock()
	r.rows = rows
	r.mu.Unlock()
	maps.Copy(touched, rows)
	for key := range touched {
		r.changed(key, rows[key])
	}
}

func (r *RecordMap[T]) byKey() map[string]*T { return r.rows }
