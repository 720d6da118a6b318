package storetest

import (
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
)

// exported returns the rows that a full export contains for a configuration: its content and its history.
func exported(t *testing.T, n *node, k config.Key) (content, past []journal.Change) {
	t.Helper()
	page, err := n.Queries.History(t.Context(), k, "", 1, 100)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range slices.Backward(page.Items) {
		h, err := n.Queries.HistoryRow(t.Context(), row.NID)
		if err != nil {
			t.Fatal(err)
		}
		past = append(past, config.HistoryAdded{Row: h})
	}
	if it := n.Item(k); it != nil {
		content = append(content, config.EntryChange{After: it.Formal})
	}
	return content, past
}

// Two servers use the same revision numbers. After an import, each version must still show and restore its
// own content.
func TestImportedHistoryWithCollidingRevisions(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name    string
		replace bool
		removed bool // deleted locally before the import
		later   []string
		want    []string // "" means that the content is unknown
	}{
		{name: "skip", want: []string{"", "A3", "A2", "A1", "B3", "B2", "B1"}},
		{name: "overwrite", replace: true, want: []string{"", "A3", "A2", "A1", "A4", "B3", "B2", "B1"}},
		{name: "skip, then changed", later: []string{"B4", "B5"}, want: []string{"B5", "B4", "", "A3", "A2", "A1", "B3", "B2", "B1"}},
		{name: "overwrite, then changed", replace: true, later: []string{"B4", "B5"}, want: []string{"B5", "B4", "", "A3", "A2", "A1", "A4", "B3", "B2", "B1"}},
		{name: "removed here before", removed: true, later: []string{"B4"}, want: []string{"B4", "A4", "A3", "A2", "A1", "deleted", "B3", "B2", "B1"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			a, b := newSQLiteNode(t), newSQLiteNode(t)
			k := public("a")
			for _, s := range []string{"A1", "A2", "A3", "A4"} {
				a.publish(t, config.PublishRequest{Key: k, Content: []byte(s)})
			}
			b.now.Add(time.Hour)
			for _, s := range []string{"B1", "B2", "B3"} {
				b.publish(t, config.PublishRequest{Key: k, Content: []byte(s)})
			}
			if tt.removed {
				b.remove(t, k)
			}
			content, past := exported(t, a, k)
			for _, rows := range [][]journal.Change{content, past} {
				if _, err := b.Adopt(t.Context(), alice, rows, tt.replace); err != nil {
					t.Fatal(err)
				}
			}
			for _, s := range tt.later {
				b.publish(t, config.PublishRequest{Key: k, Content: []byte(s)})
			}
			checkSidesOfAll(t, b.Service, 100)
			for _, size := range []int{1, 2, 3, 100} {
				var got []string
				var all []config.Version
				for before := uint64(0); len(all) < 50; before = all[len(all)-1].Revision {
					page, err := b.Versions.List(t.Context(), k, before, size)
					if err != nil {
						t.Fatal(err)
					}
					if len(page) == 0 {
						break
					}
					all = append(all, page...)
				}
				for _, v := range all {
					at, err := b.Versions.At(t.Context(), k, "", v.Revision)
					if err != nil || at == nil || at.Known != v.Known || at.MD5 != v.MD5 {
						t.Fatalf("version %+v is %+v, %v", v, at, err)
					}
					switch {
					case v.Op == config.OpDelete:
						got = append(got, "deleted")
					case at.After == nil:
						got = append(got, "")
					default:
						got = append(got, string(at.After.Content))
					}
				}
				if !slices.Equal(got, tt.want) {
					t.Errorf("pages of %d: %q, want %q", size, got, tt.want)
				}
			}
			list, err := b.Versions.List(t.Context(), k, 0, 100)
			if err != nil {
				t.Fatal(err)
			}
			for i, v := range list {
				if want := tt.want[i]; want != "" && want != "deleted" {
					if _, err := b.Restore(t.Context(), alice, k, "", v.Revision, 0, config.Note{}); err != nil || string(b.Item(k).Formal.Content) != want {
						t.Errorf("restored is %q, want %q; %v", b.Item(k).Formal.Content, want, err)
					}
				}
			}
		})
	}
}

// The current version may have no history row, and its revision may be higher than that of any row.
func TestVersionPaginationTerminates(t *testing.T) {
	t.Parallel()
	for _, revision := range []uint64{1, 2, 5000} {
		n := newSQLiteNode(t)
		k := public("a")
		n.publish(t, config.PublishRequest{Key: k, Content: []byte("b1"), Gray: beta("10.0.0.1")})
		n.publish(t, config.PublishRequest{Key: k, Content: []byte("b2"), Gray: beta("10.0.0.1")})
		n.remove(t, k)
		e := &config.Entry{Key: k, Content: []byte("5"), MD5: digest("5"), Attributes: config.Attributes{Type: "text"}, CreatedMs: 1_600_000_000_000, ModifiedMs: 1_600_000_000_000, Revision: revision}
		if _, err := n.Adopt(t.Context(), alice, []journal.Change{config.EntryChange{After: e}}, false); err != nil {
			t.Fatal(err)
		}
		for _, size := range []int{1, 2, 3, 10} {
			seen := 0
			for before := uint64(0); ; {
				list, err := n.Versions.List(t.Context(), k, before, size)
				if err != nil {
					t.Fatal(err)
				}
				if len(list) == 0 {
					break
				}
				if seen += len(list); seen > 20 {
					t.Fatalf("held at %d, pages of %d go on and on", revision, size)
				}
				before = list[len(list)-1].Revision
			}
			if seen != 4 {
				t.Errorf("held at %d, pages of %d have %d versions, want 4", revision, size, seen)
			}
		}
	}
}

// newSQLiteNode returns a node on SQLite, for tests that don't depend on the storage engine.
func newSQLiteNode(t *testing.T) *node {
	n, done := openSQLiteNode(t, t.TempDir()+"/image.db")
	t.Cleanup(done)
	return n
}
