package datadir

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/platform"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// create writes files into dir. Each is NAME or NAME=CONTENT.
func create(t *testing.T, dir, files string) string {
	t.Helper()
	for _, file := range strings.Fields(files) {
		name, content, has := strings.Cut(file, "=")
		if !has {
			content = "x"
		}
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

func TestVerify(t *testing.T) {
	const sqlite, mysql, unused = `storage.json={"storage":"sqlite"} `, `storage.json={"storage":"mysql"} `, `storage.json={"storage":""} `
	const wasSQLite, wasMySQL, noLog, noID = "used with storage sqlite", "used with storage mysql", "raft.db is missing", "ID of the MySQL database is missing"
	for _, c := range []struct{ name, files, withSQLite, withMySQL string }{
		{"new", "", "", ""},
		{"prepared for a cluster", "token.key", "", ""},
		{"MySQL was never reached", unused + "node", "", ""},
		{"interrupted first start", unused + "nacre.db", "", ""},
		{"embedded", sqlite + "node raft.db nacre.db", "", wasSQLite},
		{"embedded with a stray ID", sqlite + "node raft.db nacre.db database", "", wasSQLite},
		{"both databases lost", sqlite + "node", noLog, wasSQLite},
		{"only the record is left", sqlite, noLog, wasSQLite},
		{"log emptied", sqlite + "node raft.db= nacre.db", noLog, wasSQLite},
		{"the log may rebuild the database", sqlite + "node raft.db", "", wasSQLite},
		{"MySQL", mysql + "node database", wasMySQL, ""},
		{"ID lost", mysql + "node", wasMySQL, noID},
		{"record not updated yet", unused + "node database", wasMySQL, ""},
		{"damaged record", "storage.json= node database", wasMySQL, ""},
		{"released, embedded", "node raft.db nacre.db", "", wasSQLite},
		{"released, log lost", "node nacre.db", noLog, wasSQLite},
		{"released, databases lost", "node token.key", noLog, ""},
		{"released, MySQL", "node database", wasMySQL, ""},
		{"released, ID emptied", "node database=", wasMySQL, noID},
		{"released, both storages", "node raft.db nacre.db database", "", ""},
	} {
		dir := create(t, t.TempDir(), c.files)
		for storage, want := range map[string]string{"sqlite": c.withSQLite, "mysql": c.withMySQL} {
			err := Verify(dir, storage)
			if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "data folder aside")) {
				t.Errorf("%s with %s: got %v, want %q", c.name, storage, err, want)
			}
		}
	}
}

type intact struct{}

func (intact) Moved() error { return nil }
func (intact) Full() bool   { return false }

const embeddedFiles = "node raft.db nacre.db token.key"

// watched returns a folder of embedded storage as a running server has it, and its log.
func watched(t *testing.T) (*Folder, *bytes.Buffer) {
	t.Helper()
	dir, log := filepath.Join(t.TempDir(), "data"), new(bytes.Buffer)
	must(t, os.Mkdir(dir, 0o700))
	f, err := Open(dir, "sqlite", slog.New(slog.NewTextHandler(log, nil)))
	must(t, err)
	create(t, dir, embeddedFiles)
	must(t, f.Watch(intact{}))
	t.Cleanup(func() { _ = f.Close() })
	must(t, f.Check())
	return f, log
}

func TestLostFolderIsNoticedUntilItIsBack(t *testing.T) {
	f, log := watched(t)
	lost := func(how string) {
		t.Helper()
		if err := f.Check(); fault.KindOf(err) != fault.Unavailable || f.Err() == nil || f.Lost() == nil {
			t.Errorf("%s: %v", how, err)
		}
	}
	must(t, os.Rename(f.dir, f.dir+".moved"))
	lost("moved")
	must(t, os.CopyFS(f.dir, os.DirFS(f.dir+".moved")))
	lost("replaced by a copy")
	must(t, os.RemoveAll(f.dir))
	must(t, os.Rename(f.dir+".moved", f.dir))
	must(t, f.Check())
	must(t, f.Err())
	if n := strings.Count(log.String(), "data folder unusable"); n != 1 {
		t.Errorf("logged %d times:\n%s", n, log)
	}
}

func TestFullDiskRefusesWritesOnlyWithEmbeddedStorage(t *testing.T) {
	f, _ := watched(t)
	f.full = func(string) bool { return true }
	if err := f.Check(); !strings.Contains(fault.TextOf(err), "disk") || f.Lost() != nil {
		t.Errorf("got %v", err)
	}
	f.full = func(string) bool { return false }
	must(t, f.Check())
	f.full = func(string) bool { return true }
	f.databases = nil
	must(t, f.Check())
}

func TestNextStartKnowsWhatTheFolderHad(t *testing.T) {
	f, log := watched(t)
	f.Maintain("release")
	must(t, os.Remove(filepath.Join(f.dir, "token.key")))
	next, err := Open(f.dir, "sqlite", f.log)
	must(t, err)
	if next.LastReady() != "release" || !strings.Contains(log.String(), "token.key") || !has(f.dir, reserveFile) {
		t.Errorf("last ready with %q, log:\n%s", next.LastReady(), log)
	}
}

func TestCheckInodes(t *testing.T) {
	for _, c := range []struct {
		all, free uint64
		want      finding.Severity
	}{
		{0, 0, ""}, {100, 50, ""}, {1e6, 1000, ""}, {1e6, 999, finding.Warning}, {1e6, 3, finding.Error}, {10, 0, finding.Error},
	} {
		var got finding.Severity
		for _, f := range CheckInodes(platform.Disk{Inodes: c.all, FreeInodes: c.free}) {
			got = f.Severity
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
