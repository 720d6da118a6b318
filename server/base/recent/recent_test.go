package recent

import (
	"maps"
	"testing"
)

func TestMapKeepsRecentEntries(t *testing.T) {
	var m Map[int, bool]
	for i := range 5 * generation {
		Put(&m, i, true)
		Put(&m, -1, true)
	}
	Delete(&m, 5*generation-1)
	if n := len(maps.Collect(All(&m))); n < generation || n > 2*generation {
		t.Errorf("%d entries", n)
	}
	for key, want := range map[int]bool{-1: true, 0: false, 4*generation + 1: true, 5*generation - 1: false} {
		if Get(&m, key) != want {
			t.Errorf("key %d: want %v", key, want)
		}
	}
}
