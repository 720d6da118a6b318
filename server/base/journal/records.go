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
type Records[T any] struct {
	key     func(*T) string
	changed func(key string, after *T)

	mu   sync.RWMutex
	rows map[string]*T
}

// NewRecords returns empty Records. `changed` may be nil. It is called after each change, also during loading.
func NewRecords[T any](key func(*T) string, changed func(key string, after *T)) *Records[T] {
	if changed == nil {
		changed = func(string, *T) {}
	}
	return &Records[T]{key: key, changed: changed, rows: make(map[string]*T)}
}

// Get returns the row with this key, or nil if there is none.
func (r *Records[T]) Get(key string) *T {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.rows[key]
}

// Len returns the number of rows.
func (r *Records[T]) Len() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.rows)
}

// Each iterates over all rows in no particular order. The loop must not call r.
func (r *Records[T]) Each(yield func(*T) bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	maps.Values(r.rows)(yield)
}

// All returns all rows, sorted by key.
func (r *Records[T]) All() []*T {
	return slices.SortedFunc(r.Each, func(a, b *T) int { return cmp.Compare(r.key(a), r.key(b)) })
}

// Put stores a row, or deletes the key if `after` is nil, and returns the change. It is for the domain's commands only.
func (r *Records[T]) Put(key string, after *T) RecordChange[T] {
	r.mu.Lock()
	before := r.rows[key]
	if r.rows[key] = after; after == nil {
		delete(r.rows, key)
	}
	r.mu.Unlock()
	r.changed(key, after)
	return RecordChange[T]{before, after}
}

// Load implements Domain.
func (r *Records[T]) Load(c Change) { r.ApplyExternal(c) }

// ApplyExternal implements Domain.
func (r *Records[T]) ApplyExternal(changes ...Change) {
	for _, c := range changes {
		if c, ok := c.(RecordChange[T]); ok {
			r.Put(r.key(cmp.Or(c.After, c.Before)), c.After)
		}
	}
}

// Replace implements Domain. Readers see all rows change at once.
func (r *Records[T]) Replace(loaded Domain) {
	touched, rows := r.rows, loaded.(interface{ records() *Records[T] }).records().rows
	r.mu.Lock()
	r.rows = rows
	r.mu.Unlock()
	maps.Copy(touched, rows)
	for key := range touched {
		r.changed(key, rows[key])
	}
}

func (r *Records[T]) records() *Records[T] { return r }
