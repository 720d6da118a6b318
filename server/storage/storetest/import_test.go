package storetest

import (
	"archive/zip"
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// TestImportRejectsOnlyUnstorableConfigs uses tables with three-byte utf8, as created by the Nacos 2
// scripts.
func TestImportRejectsOnlyUnstorableConfigs(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	mustExec(t, openSQL(t, dsn), nacosSchema("2.1")...)
	configs, _ := configsOn(t, dsn)
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for name, content := range map[string]string{"a": "ä", "b": "🦪", "c": "c"} {
		w, err := z.Create("zip/" + name)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, content)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	o, by := callerOf(configs, journal.Actor{User: "u"})
	report, err := o.Import(t.Context(), by, ops.Upload{Namespace: "public", File: bytes.NewReader(file.Bytes()), Size: int64(file.Len())}, config.Overwrite, false)
	if err != nil || report.Succeeded != 2 || len(report.Failed) != 1 || report.Failed[0].DataID != "b" || !strings.Contains(report.Failed[0].Fault.Text, "utf8mb4") {
		t.Errorf("the import is %+v, %v", report, err)
	}
	for _, c := range []struct {
		policy config.IfPresent
		ids    string // "!" marks content that can't be stored
		want   string
	}{
		{config.Overwrite, "d e! zip f! g", "written refused written refused written"},
		{config.Skip, "h i! d j", "written refused there written"},
		{config.Abort, "k l! d m n! o", "written refused there left left left"},
	} {
		var drafts []ops.Change
		for id := range strings.FieldsSeq(c.ids) {
			name, odd := strings.CutSuffix(id, "!")
			content := "x"
			if odd {
				content = "🦪"
			}
			drafts = append(drafts, ops.Change{PublishRequest: config.PublishRequest{Key: config.Key{Namespace: "public", Group: "g", DataID: name}, Content: []byte(content)}})
		}
		plan, err := o.Apply(t.Context(), by, drafts, ops.Options{Each: true, Existing: c.policy}, "")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for i, o := range plan.Rows {
			word := "written"
			switch {
			case o.Fault != nil && o.Fault.Kind == fault.Invalid:
				word = "refused"
			case o.Existed:
				word = "there"
			case o.State == ops.Aborted:
				word = "left"
			}
			got = append(got, word)
			if held := configs.Item(drafts[i].Key); (held != nil) != (word == "written" || word == "there") {
				t.Errorf("%s is %s, and held is %v", drafts[i].Key, word, held)
			}
		}
		if diff := cmp.Diff(c.want, strings.Join(got, " ")); diff != "" {
			t.Error(diff)
		}
	}
}

// remoteHistory returns five history rows written by another server after the revision `first`. If `numbered` is
// set, their revisions collide with the next local ones; otherwise they have no revisions, as in Nacos.
func remoteHistory(k config.Key, first uint64, numbered bool) (rows []journal.Change) {
	for i := range uint64(5) {
		content := fmt.Appendf(nil, "%d", i)
		h := &config.History{
			Key: k, ConfigID: 1, Content: content, MD5: config.MD5(content), Op: config.OpUpdate, PublishType: config.PublishFormal,
			ExtInfo: `{"type":"text"}`, CreatedMs: 1_600_000_000_000, ModifiedMs: 1_600_000_000_000,
		}
		if numbered {
			h.Revision, h.ExtInfo = first+i+1, fmt.Sprintf(`{"type":"text","was":%d}`, first+i)
		}
		rows = append(rows, config.HistoryAdded{Row: h})
	}
	return rows
}

// TestOverwritingImportIsDistinctFromImportedHistory inserts another server's history rows between an overwriting
// import and the next local change.
func TestOverwritingImportIsDistinctFromImportedHistory(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		for name, numbered := range map[string]bool{"nacre": true, "nacos": false} {
			k := config.Key{Namespace: "public", Group: "g", DataID: name}
			first := n.publish(t, config.PublishRequest{Key: k, Content: []byte("0")})
			there := &config.Entry{Key: k, Content: []byte("5"), MD5: config.MD5([]byte("5")), Attributes: config.Attributes{Type: "text"}, CreatedMs: 1_600_000_000_000, ModifiedMs: 1_600_000_000_000, Revision: first + 5}
			for _, rows := range [][]journal.Change{{config.EntryChange{After: there}}, remoteHistory(k, first, numbered)} {
				if _, err := n.Adopt(t.Context(), alice, rows, true); err != nil {
					t.Fatal(err)
				}
			}
			imported := n.Item(k).Formal.Revision
			bad := n.publish(t, config.PublishRequest{Key: k, Content: []byte("bad")})
			n.publish(t, config.PublishRequest{Key: k, Content: []byte("worse")})
			for revision, want := range map[uint64]string{imported: "5", bad: "bad"} {
				if v, err := n.Versions.At(t.Context(), k, "", revision); err != nil || v == nil || !v.Known || string(v.After.Content) != want {
					t.Errorf("%s: revision %d is %+v, %v, not %s", name, revision, v, err, want)
				}
			}
			for most := 1; most < 9; most++ {
				var list []config.Version
				for before := uint64(0); ; {
					page, err := n.Versions.List(t.Context(), k, before, most)
					if err != nil {
						t.Fatal(err)
					}
					if list = append(list, page...); len(page) < most {
						break
					}
					rows, err := n.Queries.Revisions(t.Context(), k, before, most)
					if err != nil {
						t.Fatal(err)
					}
					if len(rows) == 0 {
						break
					}
					before = rows[len(rows)-1].At()
				}
				found := 0
				for _, v := range list {
					if v.Revision == imported && v.NID > 0 {
						if found++; v.MD5 != config.MD5([]byte("5")) {
							t.Errorf("%s: in pages of %d the import is %+v", name, most, v)
						}
					}
				}
				if found != 1 {
					t.Errorf("%s: in pages of %d the import is there %d times", name, most, found)
				}
			}
			if _, err := n.Restore(t.Context(), alice, k, "", imported, 0, config.Note{}); err != nil || string(n.Item(k).Formal.Content) != "5" {
				t.Errorf("%s: restored is %+v, %v", name, n.Item(k).Formal, err)
			}
		}
	})
}

func TestSkippedImportKeepsLocalVersion(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		for name, numbered := range map[string]bool{"nacre": true, "nacos": false} {
			k := config.Key{Namespace: "public", Group: "g", DataID: name}
			first := n.publish(t, config.PublishRequest{Key: k, Content: []byte("0")})
			ours := n.publish(t, config.PublishRequest{Key: k, Content: []byte("ours")})
			if _, err := n.Adopt(t.Context(), alice, remoteHistory(k, first, numbered), false); err != nil {
				t.Fatal(err)
			}
			n.publish(t, config.PublishRequest{Key: k, Content: []byte("bad")})
			if v, err := n.Versions.At(t.Context(), k, "", ours); err != nil || v == nil || !v.Known || string(v.After.Content) != "ours" {
				t.Errorf("%s: what was here is %+v, %v", name, v, err)
			}
		}
	})
}

// TestSecondImportKeepsVersionOfFirst imports history whose revisions collide with the local revisions that the
// imports create.
func TestSecondImportKeepsVersionOfFirst(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := config.Key{Namespace: "public", Group: "g", DataID: "k"}
		first := n.publish(t, config.PublishRequest{Key: k, Content: []byte("0")})
		take := func(content string, revision uint64, past []journal.Change) uint64 {
			t.Helper()
			e := &config.Entry{Key: k, Content: []byte(content), MD5: config.MD5([]byte(content)), Attributes: config.Attributes{Type: "text"}, CreatedMs: 1_600_000_000_000, ModifiedMs: 1_600_000_000_000, Revision: revision}
			for _, rows := range [][]journal.Change{{config.EntryChange{After: e}}, past} {
				if _, err := n.Adopt(t.Context(), alice, rows, true); err != nil {
					t.Fatal(err)
				}
			}
			return n.Item(k).Formal.Revision
		}
		past := remoteHistory(k, first, true)
		imported := take("1", first+1, past[:1])
		take("3", first+3, past[1:3])
		if v, err := n.Versions.At(t.Context(), k, "", imported); err != nil || v == nil || !v.Known || string(v.After.Content) != "1" {
			t.Errorf("the first import is %+v, %v", v, err)
		}
		if _, err := n.Restore(t.Context(), alice, k, "", imported, 0, config.Note{}); err != nil || string(n.Item(k).Formal.Content) != "1" {
			t.Errorf("restored is %+v, %v", n.Item(k).Formal, err)
		}
	})
}
