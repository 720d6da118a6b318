package storetest

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestWholeHistoriesHaveTheRowsOfSingleReads(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		keys := []config.Key{public("edited"), public("deleted"), public("new"), {Namespace: "dev", Group: "other", DataID: "edited"}}
		n.play(t, keys[0], "1 2 3")
		n.play(t, keys[1], "4 delete")
		n.play(t, keys[3], "5 6")
		n.play(t, public("EDITED"), "7")
		want := make(config.Histories)
		for _, key := range keys {
			rows, err := n.Queries.Revisions(t.Context(), key, 0, 100)
			if err != nil {
				t.Fatal(err)
			}
			want[key] = nil
			for i := range rows {
				row, err := n.Queries.HistoryRow(t.Context(), rows[i].NID)
				if err != nil {
					t.Fatal(err)
				}
				want[key] = append(want[key], row)
			}
		}
		got, err := n.Queries.WholeHistories(t.Context(), keys, 100, 1000)
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" || err != nil {
			t.Errorf("whole histories: %v (-want +got):\n%s", err, diff)
		}
		if got, err := n.Queries.WholeHistories(t.Context(), keys, 6, 1000); got != nil || err != nil {
			t.Errorf("with too many rows: got %v and %v, want nothing", got, err)
		}
		if got, err := n.Queries.WholeHistories(t.Context(), keys, 100, 6); got != nil || err != nil {
			t.Errorf("with too many bytes: got %v and %v, want nothing", got, err)
		}
	})
}
