// Package recent has a map of limited size that drops the entries that were written least recently.
package recent

import "iter"

// generation is the number of entries that a Map keeps at least. It keeps at most twice as many.
const generation = 10_000

// Map is ready to use when zero. It is not safe for concurrent use.
//
// It has no methods, because every package that can reach a Map would compile them again.
type Map[K comparable, V any] struct{ young, old map[K]V }

// Get returns the value of a key, or the zero value.
func Get[K comparable, V any](m *Map[K, V], k K) V {
	if v, ok := m.young[k]; ok {
		return v
	}
	return m.old[k]
}

// Put stores a value.
func Put[K comparable, V any](m *Map[K, V], k K, v V) {
	if m.young == nil || len(m.young) >= generation {
		m.old = m.young
		m.young = make(map[K]V)
	}
	delete(m.old, k)
	m.young[k] = v
}

// Delete removes a key.
func Delete[K comparable, V any](m *Map[K, V], k K) {
	delete(m.young, k)
	delete(m.old, k)
}

// All iterates over the entries in no particular order. The loop may call Delete.
func All[K comparable, V any](m *Map[K, V]) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for _, entries := range []map[K]V{m.young, m.old} {
			for k, v := range entries {
				if !yield(k, v) {
					return
				}
			}
		}
	}
}
