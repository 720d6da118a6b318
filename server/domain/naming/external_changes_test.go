package naming

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/journal"
)

// TestApplyExternalReproducesState runs commands on one registry. A second registry applies each
// change at once, and a third applies the current rows from time to time. All must end in the same state, and
// applying a change twice must emit no events.
func TestApplyExternalReproducesState(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, near, far := newTestRegistry(t, replayConfig), newTestRegistry(t, replayConfig), newTestRegistry(t, replayConfig)
		var pending []journal.Change
		catchUp := func() {
			rows := make(map[any]journal.Change)
			for _, c := range a.state.Rows() {
				rows[rowKey(c)] = c
			}
			for range 2 {
				for _, c := range pending {
					now, removed := rows[rowKey(c)], combineChanges(beforeOf(c), nil)
					switch {
					case now != nil:
						far.state.ApplyExternal(now)
					case removed != nil:
						far.state.ApplyExternal(removed)
					}
				}
			}
			pending = nil
		}
		for _, cmd := range rapid.SliceOfN(rapid.Custom(anyCommand), 1, 60).Draw(t, "commands") {
			_, changes, err := a.state.Decide(cmd)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range changes {
				near.state.ApplyExternal(c)
			}
			events := a.takeEventKinds()
			if got := near.takeEventKinds(); !reflect.DeepEqual(got, events) && !changesNothing(changes) {
				t.Fatalf("events %v, want %v for %+v", got, events, changes)
			}
			for _, c := range changes {
				near.state.ApplyExternal(c)
			}
			if got := near.takeEventKinds(); len(got) != 0 {
				t.Fatalf("events %v for changes that were applied already", got)
			}
			pending = append(pending, changes...)
			if rapid.IntRange(0, 3).Draw(t, "look") == 0 {
				catchUp()
			}
		}
		catchUp()
		for _, w := range []*testRegistry{near, far} {
			if !reflect.DeepEqual(a.state.Rows(), w.state.Rows()) {
				t.Fatalf("rows are\n%+v, want\n%+v", w.state.Rows(), a.state.Rows())
			}
			if w.state.persistent != a.state.persistent || w.state.described != a.state.described || w.state.overrides != a.state.overrides {
				t.Fatal("the counts differ")
			}
			w.checkConsistent(t, "after it took all")
		}
	})
}

// changesNothing reports whether any of the changes is a no-op. Decide emits events for such a change, but
// ApplyExternal doesn't.
func changesNothing(changes []journal.Change) bool {
	for _, c := range changes {
		if combineChanges(beforeOf(c), c) == nil {
			return true
		}
	}
	return false
}
