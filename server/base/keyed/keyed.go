// Package keyed has a list with lookup by key, for collections that are usually short, such as the subscriptions
// of a client. Unlike a map, a short list needs only one pointer per element.
package keyed

// indexThreshold is the length above which a list has an index.
const indexThreshold = 16

// List is an unordered list with at most one element per key. The zero value is empty.
type List[K comparable, V interface{ Key() K }] struct {
	items []V
	index map[K]int32 // positions in items; nil until the length exceeds indexThreshold
}

// Items returns the elements. The slice must not be modified, and is valid until the next Add or Remove.
func (l *List[K, V]) Items() []V { return l.items }

// Len returns the number of elements.
func (l *List[K, V]) Len() int { return len(l.items) }

// Find returns the element with a key.
func (l *List[K, V]) Find(key K) (v V, ok bool) {
	if i, ok := l.position(key); ok {
		return l.items[i], true
	}
	return v, false
}

func (l *List[K, V]) position(key K) (int32, bool) {
	if l.index != nil {
		i, ok := l.index[key]
		return i, ok
	}
	for i, v := range l.items {
		if v.Key() == key {
			return int32(i), true
		}
	}
	return 0, false
}

// Add adds v. The list must not have an element with the same key.
func (l *List[K, V]) Add(v V) {
	l.items = append(l.items, v)
	switch n := len(l.items); {
	case l.index != nil:
		l.index[v.Key()] = int32(n - 1)
	case n > indexThreshold:
		l.index = make(map[K]int32, 2*n)
		for i, v := range l.items {
			l.index[v.Key()] = int32(i)
		}
	}
}

// Remove removes the element with a key, if there is one.
func (l *List[K, V]) Remove(key K) {
	i, ok := l.position(key)
	if !ok {
		return
	}
	last := len(l.items) - 1
	l.items[i] = l.items[last]
	if l.index != nil {
		l.index[l.items[i].Key()] = i
		delete(l.index, key)
	}
	clear(l.items[last:])
	l.items = l.items[:last]
}
