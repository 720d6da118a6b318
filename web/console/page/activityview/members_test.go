package activityview

import (
	"fmt"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

func TestCombinedRowListsGreatestLossesFirst(t *testing.T) {
	t.Parallel()
	event := func(name string, up, down int) ops.Occurrence {
		return ops.Occurrence{Event: &timeline.Event{Key: naming.Key{Name: name}, Up: up, Down: down}}
	}
	sums, total := sumMembers([]ops.Occurrence{
		event("e", 9, 0), event("d", 0, 2), event("b", 1, 3), event("c", 0, 2), event("a", 0, 1), event("b", 1, 1), event("f", 0, 5),
	})
	var got []string
	for _, s := range worst(sums, 3) {
		got = append(got, fmt.Sprintf("%s +%d -%d", s.key.Name, s.up, s.down))
	}
	if want := []string{"f +0 -5", "b +2 -4", "c +0 -2"}; !slices.Equal(got, want) {
		t.Errorf("listed %q, want %q", got, want)
	}
	if len(sums) != 6 || total.up != 11 || total.down != 14 {
		t.Errorf("%d services with the total %+v", len(sums), total)
	}
}
