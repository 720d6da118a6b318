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

type records[T any] struct {
	key     func(*T) string
	changed func(key string, after *T)

	mu   sync.RWMutex
	rows map[string]*T
}

// NewRecords returns empty Records. `changed` may be nil. It is called after each change, also during loading.
func NewRecords[T any](key func(*T) string, changed func(key string, after *T)) Records[T] {
	if changed == nil {
		changed = func(string, *T) {}
	}
	return &records[T]{key: key, changed: changed, rows: make(map[string]*T)}
}

func (r *records[T]) Get(key string) *T {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.rows[key]
}

func (r *records[T]) Len() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.rows)
}

func (r *records[T]) Each(yield func(*T) bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	maps.Values(r.rows)(yield)
}

func (r *records[T]) All() []*T {
	return slices.SortedFunc(r.Each, func(a, b *T) int { return cmp.Compare(r.key(a), r.key(b)) })
}

func (r *records[T]) Put(key string, after *T) RecordChange[T] {
	r.mu.Lock()
	before := r.rows[key]
	if r.rows[key] = after; after == nil {
		delete(r.rows, key)
	}
	r.mu.Unlock()
	r.changed(key, after)
	return RecordChange[T]{before, after}
}

func (r *records[T]) Load(c Change) { r.ApplyExternal(c) }

func (r *records[T]) ApplyExternal(changes ...Change) {
	for _, c := range changes {
		if c, ok := c.(RecordChange[T]); ok {
			r.Put(r.key(cmp.Or(c.After, c.Before)), c.After)
		}
	}
}

func (r *records[T]) Replace(loaded Domain) {
	touched, rows := r.rows, loaded.(interface{ byKey() map[string]*T }).byKey()
	r.mu.Lock()
	r.rows = rows
	r.mu.Unlock()
	maps.Copy(touched, rows)
	for key := range touched {
		r.changed(key, rows[key])
	}
}

func (r *records[T]) byKey() map[string]*T { return r.rows }
