package storetest

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/storage/dbtest"
	"github.com/nacre-server/nacre/server/storage/sqldb"
	"github.com/nacre-server/nacre/server/storage/sqlite"
)

// After a mistake, users need the previous content, even if it is older than the history retention.
func TestContentBeforeOldestHistoryRowCanBeRestored(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := public("a")
		first := n.publish(t, config.PublishRequest{Key: k, Content: []byte("stable"), Attributes: config.Attributes{Type: "yaml"}})
		n.publish(t, config.PublishRequest{Key: public("b"), Content: []byte("x")})
		n.trimLater(t, 2*time.Hour)
		mistake := n.publish(t, config.PublishRequest{Key: k, Content: []byte("mistake")})
		list, err := n.Versions.List(t.Context(), k, 0, 10)
		if err != nil || len(list) != 2 || list[0].Revision != mistake || !list[1].Known || list[1].MD5 != digest("stable") {
			t.Errorf("versions %+v, %v", list, err)
		}
		for _, at := range []uint64{first, list[1].Revision} {
			if _, err := n.Restore(t.Context(), alice, k, "", at, 0, config.Note{}); err != nil {
				t.Fatal(err)
			}
			if e := n.Item(k).Formal; string(e.Content) != "stable" || e.Type != "yaml" {
				t.Errorf("restored is %q, %s", e.Content, e.Type)
			}
		}
	})
}

func TestNacosHistoryCanBeListedAndRestored(t *testing.T) {
	t.Parallel()
	dsn := dbtest.Shared(t).Database(t)
	db := openSQL(t, dsn)
	mustExec(t, db, nacosSchema("2.5")...)
	mustExec(t, db, insertConfig("a", "", "now", "2021-01-01 00:00:00", "2.5"))
	row := func(op, content string) string {
		return fmt.Sprintf("INSERT INTO his_config_info (id, data_id, group_id, tenant_id, content, md5, op_type, src_user) VALUES (1, 'a', 'g', '', '%s', '%s', '%s', 'old')", content, digest(content), op)
	}
	for i := range 40 {
		mustExec(t, db, row("U", fmt.Sprint(i)))
	}
	m := open(t, dsn, sqldb.Options{Node: "a"})
	n := mysqlNode(t, m)
	n.publish(t, config.PublishRequest{Key: public("b"), Content: []byte("x")}) // any command reloads memory
	k := public("a")
	if e := n.Item(k).Formal; e.Revision == 0 {
		t.Error("what is there has the revision of nothing")
	}
	check := func(size int, want ...string) {
		t.Helper()
		if got := everyVersion(t, n, k, size); !slices.Equal(got, want) {
			t.Errorf("pages of %d: %v, want %v", size, got, want)
		}
	}
	old := []string{"now"}
	for i := 39; i >= 0; i-- {
		old = append(old, fmt.Sprint(i))
	}
	for _, size := range []int{1, 15, 42, 100} {
		check(size, old...)
	}
	ours := n.publish(t, config.PublishRequest{Key: k, Content: []byte("ours"), Attributes: config.Attributes{Tags: []string{"t"}, Type: "yaml"}})
	check(15, append([]string{"ours"}, old...)...)
	have := loadState(t, m)
	mustExec(t, db, "UPDATE config_info SET content = 'beside', md5 = '"+digest("beside")+"' WHERE data_id = 'a'", row("U", "ours"))
	reconcile(t, m, have, 1)
	n.publish(t, config.PublishRequest{Key: public("b"), Content: []byte("y")})
	check(15, append([]string{"beside", "ours"}, old...)...)
	n.publish(t, config.PublishRequest{Key: k, Content: []byte("ours again"), Attributes: config.Attributes{Type: "yaml"}, Keep: config.FieldTags})
	check(1, append([]string{"ours again", "beside", "ours"}, old...)...)
	checkSidesOfAll(t, n.Service, 100)
	list, err := n.Versions.List(t.Context(), k, 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := n.Restore(t.Context(), alice, k, "", list[5].Revision, 0, config.Note{}); err != nil {
		t.Fatal(err)
	}
	if e := n.Item(k).Formal; e.MD5 != list[5].MD5 || e.Type != "yaml" || !slices.Equal(e.Tags, []string{"t"}) {
		t.Errorf("restored is %+v", e)
	}
	if at, err := n.Versions.At(t.Context(), k, "", ours); err != nil || at == nil || string(at.After.Content) != "ours" {
		t.Errorf("what was ours is %+v, %v", at, err)
	}

	last := n.Item(k).Formal.Revision
	have = loadState(t, m)
	mustExec(t, db, "UPDATE config_info SET content = 'by hand' WHERE data_id = 'a'")
	reconcile(t, m, have, 1)
	n.publish(t, config.PublishRequest{Key: public("b"), Content: []byte("z")})
	if v, err := n.Versions.At(t.Context(), k, "", last); err != nil || v == nil || !v.Known || v.MD5 != list[5].MD5 {
		t.Errorf("the version that SQL replaced is %+v, %v", v, err)
	}
	if list, err = n.Versions.List(t.Context(), k, 0, 3); err != nil || !list[0].Live || list[0].MD5 != digest("by hand") || list[1].Revision != last || list[1].Live {
		t.Errorf("versions %+v, %v", list, err)
	}
}

// An import can add another server's history without replacing the local content.
func TestCurrentVersionStaysLiveAfterHistoryImport(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := public("a")
		n.publish(t, config.PublishRequest{Key: k, Content: []byte("1")})
		served := n.publish(t, config.PublishRequest{Key: k, Content: []byte("2")})
		past := func(revision uint64, op, content string) journal.Change {
			return config.HistoryAdded{Row: &config.History{
				Key: k, Revision: revision, Op: op, PublishType: config.PublishFormal, Content: []byte(content), MD5: digest(content), CreatedMs: 1, ModifiedMs: 1,
			}}
		}
		if _, err := n.Adopt(t.Context(), alice, []journal.Change{past(90, config.OpInsert, "there"), past(95, config.OpUpdate, "there")}, false); err != nil {
			t.Fatal(err)
		}
		list, err := n.Versions.List(t.Context(), k, 0, 10)
		if err != nil {
			t.Fatal(err)
		}
		var live []uint64
		for _, v := range list {
			if v.Live {
				live = append(live, v.Revision)
			}
		}
		if !slices.Equal(live, []uint64{served}) {
			t.Errorf("live are %v of %+v", live, list)
		}
		if v, err := n.Versions.At(t.Context(), k, "", served); err != nil || v == nil || v.After == nil || string(v.After.Content) != "2" {
			t.Errorf("what is served is %+v, %v", v, err)
		}
	})
}

// everyVersion returns the contents of all versions of k, newest first, read in pages.
func everyVersion(t *testing.T, n *node, k config.Key, size int) (texts []string) {
	t.Helper()
	for before := uint64(0); ; {
		list, err := n.Versions.List(t.Context(), k, before, size)
		if err != nil || len(texts) > 1000 {
			t.Fatalf("%d versions: %v", len(texts), err)
		}
		if len(list) == 0 {
			return texts
		}
		for _, v := range list {
			at, err := n.Versions.At(t.Context(), k, v.GrayName, v.Revision)
			if err != nil || at == nil || at.After == nil || at.After.MD5 != v.MD5 {
				t.Fatalf("version %+v is %+v, %v", v, at, err)
			}
			if v.Live != (len(texts) == 0) {
				t.Errorf("version %+v after %d others", v, len(texts))
			}
			texts = append(texts, string(at.After.Content))
		}
		before = list[len(list)-1].Revision
	}
}

// A merge needs the exact version that the edit was based on, so a later one must not be returned in its
// place.
func TestTrimmedVersionIsNotFound(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := public("a")
		first := n.publish(t, config.PublishRequest{Key: k, Content: []byte("A")})
		second := n.publish(t, config.PublishRequest{Key: k, Content: []byte("B")})
		n.trimLater(t, 2*time.Hour)
		n.publish(t, config.PublishRequest{Key: k, Content: []byte("C")})
		if v, err := n.Versions.At(t.Context(), k, "", first); v != nil || err != nil {
			t.Errorf("the first is %+v, %v", v, err)
		}
		if v, err := n.Versions.At(t.Context(), k, "", second); err != nil || v == nil || string(v.After.Content) != "B" {
			t.Errorf("the second is %+v, %v", v, err)
		}
		for _, size := range []int{1, 2, 3} {
			if got := everyVersion(t, n, k, size); !slices.Equal(got, []string{"C", "B"}) {
				t.Errorf("versions %v", got)
			}
		}
	})
}

// An overwriting import also replaces the creation time. The database must still pass its checks on load.
func TestDatabaseLoadsAfterOverwritingImport(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "image.db")
	n, done := openSQLiteNode(t, path)
	k := public("a")
	n.publish(t, config.PublishRequest{Key: k, Content: []byte("here")})
	n.publish(t, config.PublishRequest{Key: k, Content: []byte("here"), Gray: beta("10.0.0.1")})
	e, g := *n.Item(k).Formal, *n.Item(k).Gray(canary.GrayBeta)
	e.Content, e.MD5, e.CreatedMs = []byte("there"), digest("there"), 1_600_000_000_000
	g.Content, g.MD5, g.CreatedMs = e.Content, e.MD5, e.CreatedMs
	adopted, err := n.Adopt(t.Context(), alice, []journal.Change{config.EntryChange{After: &e}, config.GrayChange{After: &g}}, true)
	if err != nil || !slices.Equal(adopted, []journal.Adopted{journal.AdoptedReplaced, journal.AdoptedReplaced}) {
		t.Fatal(adopted, err)
	}
	done()
	image, err := sqlite.Open(t.Context(), sqlite.Config{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	defer image.Close()
	state := config.NewState(nil)
	if _, err := image.Load(t.Context(), state.Load); err != nil {
		t.Fatal(err)
	}
	if it := state.Get(k); it.Formal.CreatedMs != e.CreatedMs || string(it.Formal.Content) != "there" || it.Grays[0].CreatedMs != e.CreatedMs {
		t.Errorf("held is %+v", it)
	}
}

func TestRemovalsAreFoundByRevisionAndWord(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, n *node) {
		k := public("a")
		var revisions []uint64
		for _, tag := range []string{"Secret", "web"} {
			revisions = append(revisions, n.publish(t, config.PublishRequest{Key: k, Content: []byte("x"), Attributes: config.Attributes{Tags: []string{tag}}}))
			if _, err := n.Remove(t.Context(), alice, k, "", config.Note{}); err != nil {
				t.Fatal(err)
			}
		}
		for since, want := range map[uint64]int{0: 1, revisions[0]: 1, revisions[1]: 0} {
			if rows, err := n.Queries.Removals(t.Context(), k, since, config.TagSecret); err != nil || len(rows) != want {
				t.Errorf("since %d: %d rows, %v", since, len(rows), err)
			}
		}
		if rows, err := n.Queries.Removals(t.Context(), config.Key{}, 0, config.TagSecret); err != nil || len(rows) != 1 || rows[0].Key != k {
			t.Errorf("of all configurations: %+v, %v", rows, err)
		}
	})
}
