package event

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

type waiter struct {
	Place
	name int
}

func TestPendingContainsEachElementOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var set Pending[*waiter]
		all := make([]*waiter, 20)
		for i := range all {
			all[i] = &waiter{name: i}
		}
		held := map[*waiter]bool{}
		for range rapid.IntRange(0, 100).Draw(t, "steps") {
			w := rapid.SampledFrom(all).Draw(t, "element")
			if rapid.Bool().Draw(t, "add") {
				if first := set.Add(w); first != (len(held) == 0) {
					t.Fatalf("first of %d: %t", len(held), first)
				}
				held[w] = true
			} else {
				set.Remove(w)
				delete(held, w)
			}
			got := set.AppendTo(nil)
			if set.Len() != len(held) || len(got) != len(held) || slices.ContainsFunc(got, func(w *waiter) bool { return !held[w] }) {
				t.Fatalf("has %d elements, want %d", len(got), len(held))
			}
		}
	})
}
