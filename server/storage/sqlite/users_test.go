package sqlite

import (
	"database/sql"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pressly/goose/v3"

	"github.com/nacre-server/nacre/migrations"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/draft/draftpb"
	"github.com/nacre-server/nacre/server/storage"
)

func draftOf(dataID, content string) journal.Command {
	d := draft.Draft{Content: []byte(content), Type: "text"}
	return command(draft.KindSave, &draftpb.Save{
		Of:      &draftpb.Of{User: "admin", Namespace: "public", Group: "g", DataId: dataID},
		Content: d.Content, Type: d.Type, Digest: d.Digest(), AtMs: 7, BaseRevision: 3, BaseMd5: "m",
	})
}

func TestDraftRoundTrip(t *testing.T) {
	t.Parallel()
	i, m := openDB(t, Config{}), newMachine()
	key := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	if d, err := i.Draft(testCtx(t), "admin", key); d != nil || err != nil {
		t.Fatal(d, err)
	}
	if err := i.Write(m.apply(t, []journal.Command{draftOf("a", "a\x00b\xff")})); err != nil {
		t.Fatal(err)
	}
	d, err := i.Draft(testCtx(t), "admin", key)
	if err != nil || string(d.Content) != "a\x00b\xff" || d.Type != "text" || d.Version != 7 || d.SavedMs != 7 || d.BaseRevision != 3 || d.BaseMD5 != "m" || d.Key != key || d.User != "admin" {
		t.Fatalf("%+v %v", d, err)
	}
	if d, err := i.Draft(testCtx(t), "eve", key); d != nil || err != nil {
		t.Fatal("another user reads it:", d, err)
	}
}

func TestCorruptDraftIsDetected(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "nacre.db")
	i, m := openDB(t, Config{Path: path}), newMachine()
	if err := i.Write(m.apply(t, []journal.Command{draftOf("a", "text")})); err != nil {
		t.Fatal(err)
	}
	if _, err := i.Sync(testCtx(t), 1); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite3", path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, damage := range []string{
		"UPDATE nacre_draft SET content = x'00'", "UPDATE nacre_draft SET content = x'74657874', c_desc = 'x'",
	} {
		if _, err := db.Exec(damage); err != nil {
			t.Fatal(err)
		}
		var corrupt *CorruptError
		if err := i.VerifyHistory(testCtx(t)); !errors.As(err, &corrupt) || corrupt.Table != "nacre_draft" {
			t.Errorf("%s: the check says %v", damage, err)
		}
		if d, err := i.Draft(testCtx(t), "admin", config.Key{Namespace: "public", Group: "g", DataID: "a"}); err == nil {
			t.Errorf("%s: read as %+v", damage, d)
		}
	}
}

func TestOpenMigratesFirstSchemaVersion(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "nacre.db")
	db, err := sql.Open("sqlite3", path)
	if err != nil {
		t.Fatal(err)
	}
	p, err := goose.NewProvider(goose.DialectSQLite3, db, migrations.SQLite(), goose.WithDisableGlobalRegistry(true))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.UpTo(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	var s storage.Checksum
	m := newMeta()
	m.index = 5
	m.each(func(name string, value int64) {
		if table, _, ofTable := strings.Cut(name, "."); ofTable { // later migrations add the values for their own tables
			var n int
			if err := db.QueryRow("SELECT count(*) FROM sqlite_master WHERE name = ?", table).Scan(&n); err != nil || n == 0 {
				return
			}
		}
		if _, err := db.Exec("INSERT INTO nacre_meta VALUES (?,?,?)", name, value, int64(metaSum(&s, name, value))); err != nil {
			t.Fatal(err)
		}
	})
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	i := openDB(t, Config{Path: path})
	node := loadMachine(t, i)
	if node.index != 5 || i.Written() != 5 {
		t.Fatalf("it is at %d, loaded at %d", i.Written(), node.index)
	}
	index, changes := node.apply(t, []journal.Command{draftOf("a", "x"),
		command(auth.KindAddFirst, &authpb.AddFirst{Name: "admin", Hash: "h", Session: &authpb.Session{Id: "s", User: "admin"}})})
	if err := i.Write(index, changes); err != nil {
		t.Fatal(err)
	}
	if err := i.WaitFor(testCtx(t), index); err != nil {
		t.Fatal(err)
	}
	if diff := differences(node, loadMachine(t, i)); diff != "" {
		t.Error(diff)
	}
	if err := i.VerifyHistory(testCtx(t)); err != nil {
		t.Error(err)
	}
}
