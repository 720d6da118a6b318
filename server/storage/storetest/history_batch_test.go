package storetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/domain/config"
)

// checkSidesOfAll compares a batch with single reads, for all changes and for every other one, whose next rows aren't in the batch.
func checkSidesOfAll(t rapid.TB, s *config.Service, maxSize int) {
	t.Helper()
	ctx := context.Background()
	rows, err := s.Queries.HistoryAfter(ctx, 0, 10_000)
	if err != nil {
		t.Fatal(err)
	}
	isLarge := func(v *config.Version) bool { return v != nil && len(v.After.Content) > maxSize }
	for step := 1; step <= 2; step++ {
		var nids []int64
		want := make(map[int64][2]*config.Version)
		for i := 0; i < len(rows); i += step {
			row, err := s.Queries.HistoryRow(ctx, rows[i].NID)
			if err != nil {
				t.Fatal(err)
			}
			sides, known, err := s.Versions.Sides(ctx, row)
			if err != nil {
				t.Fatal(err)
			}
			nids = append(nids, row.NID)
			if known && !slices.ContainsFunc(sides[:], isLarge) {
				want[row.NID] = sides
			}
		}
		got, err := s.Versions.SidesOfAll(ctx, nids, maxSize)
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" || err != nil {
			t.Fatalf("sides of the rows %v: %v (-want +got):\n%s", nids, err, diff)
		}
	}
}

func TestSidesOfManyChangesAreReadTogether(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		for version := range 2 {
			list := make([]config.PublishRequest, 251)
			for _, content := range []string{"a", "b"} {
				for i := range list {
					list[i] = config.PublishRequest{Key: public(fmt.Sprint("file-", i)), Content: fmt.Append(nil, content, version, i)}
				}
				if _, err := n.PublishMany(t.Context(), alice, list, config.Overwrite); err != nil {
					t.Fatal(err)
				}
			}
		}
		n.play(t, public("large"), "1 "+strings.Repeat("x", 101)+" 2 "+strings.Repeat("y", 100)+" 3 "+strings.Repeat("z", 5000)+" 4")
		checkSidesOfAll(t, n.Service, 100)
	})
}

func TestKeysAreFoundInHistory(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		kept, deleted, secret := public("kept"), public("deleted"), public("secret")
		n.play(t, kept, "1 2")
		n.play(t, deleted, "1 delete")
		n.publish(t, config.PublishRequest{Key: secret, Content: []byte("1"), Attributes: config.Attributes{Tags: []string{"Secret"}}})
		n.play(t, secret, "delete 2")
		keys := []config.Key{kept, deleted, secret, public("KEPT"), public("new"), {Namespace: "dev", Group: kept.Group, DataID: kept.DataID}}
		check := func(name string, found map[config.Key]bool, err error, want ...config.Key) {
			got := slices.DeleteFunc(slices.Clone(keys), func(k config.Key) bool { return !found[k] })
			if !slices.Equal(got, want) || err != nil {
				t.Errorf("%s = %v, %v; want %v", name, got, err, want)
			}
		}
		found, err := n.Queries.KeysWithHistory(t.Context(), keys)
		check("KeysWithHistory", found, err, kept, deleted, secret)
		found, err = n.Queries.KeysWithRemoval(t.Context(), keys, config.TagSecret)
		check("KeysWithRemoval", found, err, secret)
	})
}
