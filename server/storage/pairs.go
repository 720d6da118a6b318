package storage

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
)

// SizeOf estimates the size of c in bytes. It is used to limit the write queue and the amount that is read at
// a time.
func SizeOf(c journal.Change) int { return 256 + c.Size() }

// Pair is a row before and after a batch, nil if it doesn't exist.
type Pair[T any] struct{ Before, After *T }

// Pairs merges the changes of a batch. For each row, it keeps the first Before and the last After.
type Pairs[K comparable, T any] struct {
	byKey map[K]*Pair[T]
	keys  []K
}

// Add adds a change of the row with this key.
func (p *Pairs[K, T]) Add(key K, before, after *T) {
	if held := p.byKey[key]; held != nil {
		held.After = after
		return
	}
	if p.byKey == nil {
		p.byKey = make(map[K]*Pair[T])
	}
	p.byKey[key] = &Pair[T]{before, after}
	p.keys = append(p.keys, key)
}

// Reset removes all changes.
func (p *Pairs[K, T]) Reset() {
	clear(p.byKey)
	p.keys = p.keys[:0]
}

// Sorted calls f for each changed row in the order of keys, because writing neighboring rows together touches
// fewer pages. It skips rows that exist neither before nor after the batch.
func Sorted[K cmp.Ordered, T any](p *Pairs[K, T], f func(key K, p *Pair[T]) error) error {
	slices.Sort(p.keys)
	for _, key := range p.keys {
		if pair := p.byKey[key]; pair.Before != nil || pair.After != nil {
			if err := f(key, pair); err != nil {
				return err
			}
		}
	}
	return nil
}
