package servertest

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

func copyOfFolder(t *testing.T, dir string) string {
	to := filepath.Join(t.TempDir(), "data")
	succeed(t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

// digestsOf returns the digest of each file below dir.
func digestsOf(t *testing.T, dir string) map[string][sha256.Size]byte {
	digests := make(map[string][sha256.Size]byte)
	succeed(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		digests[path] = sha256.Sum256(content)
		return err
	}))
	return digests
}

// wantRefusalTwice starts a server twice. Both starts must fail with the same error, and change no file.
func wantRefusalTwice(t *testing.T, set settings.Settings, want string) {
	t.Helper()
	before := digestsOf(t, set.DataDir)
	var refusals []string
	for range 2 {
		ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
		defer cancel()
		fatal := func(err error) { t.Errorf("it ran, and stopped with: %v", err); cancel() }
		s, err := app.New(ctx, set, app.Options{Log: slog.New(slog.DiscardHandler), Tuning: app.Tuning{Fatal: fatal}})
		if err == nil {
			err = s.Run(ctx)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
		refusals = append(refusals, err.Error())
		if diff := cmp.Diff(before, digestsOf(t, set.DataDir)); diff != "" {
			t.Fatalf("start %d changed files:\n%s", len(refusals), diff)
		}
	}
	if refusals[0] != refusals[1] {
		t.Errorf("the refusals differ: %q", refusals)
	}
}

// folderCase changes a copy of a data folder, or the settings, so that a start is refused.
type folderCase struct {
	t *testing.T
	*settings.Settings
}

func (c folderCase) path(name string) string { return filepath.Join(c.DataDir, name) }

func (c folderCase) write(name string, content []byte) {
	succeed(c.t, os.WriteFile(c.path(name), content, 0o600))
}

func (c folderCase) takeFrom(dir, name string) {
	content, err := os.ReadFile(filepath.Join(dir, name))
	succeed(c.t, err)
	c.write(name, content)
}

func (c folderCase) remove(names ...string) {
	for _, name := range names {
		succeed(c.t, os.Remove(c.path(name)))
	}
}

func (c folderCase) inCluster() {
	c.Mode, c.ClusterKey, c.Members = settings.ModeCluster, "the key of a cluster in a test", []string{"127.0.0.1:1"}
}

func TestRefusedStartWritesNothing(t *testing.T) {
	t.Parallel()
	if settings.IsExternal(os.Getenv(StorageEnv)) {
		t.Skip("only for embedded storage")
	}
	s := Start(t, withMaster(masterA))
	s.mustPublish(t, "a", "early")
	succeed(t, s.Stop())
	older := copyOfFolder(t, s.Dir)
	// Without a snapshot, the journal is complete, and a start rightly rebuilds an older database from it.
	s = Start(t, withMaster(masterA), InDir(s.Dir), func(o *options) { o.server.Tuning.SnapshotEntries = 1 })
	s.mustPublish(t, "a", "late")
	late := s.srv.NodeState().LastLog
	s.mustPublish(t, "a", "later")
	s.mustPublish(t, "a", "latest")
	await.True(t, "a snapshot is newer than the copy", func() bool { return s.srv.NodeState().SnapshotIndex >= late })
	succeed(t, s.Stop())
	stranger := Start(t)
	succeed(t, stranger.Stop())
	junk := []byte(strings.Repeat("junk", 4096))

	for name, c := range map[string]struct {
		prepare func(folderCase)
		want    string
	}{
		"older journal":           {func(c folderCase) { c.takeFrom(older, "raft.db") }, "an older copy was restored"},
		"older database":          {func(c folderCase) { c.takeFrom(older, "nacre.db") }, "an older copy was restored"},
		"older database, cluster": {func(c folderCase) { c.takeFrom(older, "nacre.db"); c.inCluster() }, "an older copy was restored"},
		"missing journal":         {func(c folderCase) { c.remove("raft.db") }, "raft.db is missing"},
		"missing database":        {func(c folderCase) { c.remove("nacre.db") }, "the database is at entry 0"},
		"missing both":            {func(c folderCase) { c.remove("raft.db", "nacre.db", "storage.json") }, "raft.db is missing"},
		"only a write-ahead log":  {func(c folderCase) { c.remove("nacre.db"); c.write("nacre.db-wal", junk) }, "its write-ahead log exists"},
		"damaged journal":         {func(c folderCase) { c.write("raft.db", junk) }, "raft.db is damaged"},
		"damaged database":        {func(c folderCase) { c.write("nacre.db", junk) }, "is damaged"},
		"empty database":          {func(c folderCase) { c.write("nacre.db", nil) }, "is damaged"},
		"damaged node ID":         {func(c folderCase) { c.write("node", junk) }, "invalid node ID"},
		"ID of another node":      {func(c folderCase) { c.takeFrom(stranger.Dir, "node") }, "node ID mismatch"},
		"another storage":         {func(c folderCase) { c.Storage = settings.StorageMySQL }, "was used with storage sqlite"},
		"no master key":           {func(c folderCase) { c.MasterKey = "" }, "master key"},
		"another master key":      {func(c folderCase) { c.MasterKey = masterB }, "master key"},
		"newer version":           {func(c folderCase) { c.migrateToFuture() }, "9999"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			set := settings.Default()
			set.HTTPAddr, set.DataDir, set.MasterKey = "127.0.0.1:0", copyOfFolder(t, s.Dir), masterA
			c.prepare(folderCase{t, &set})
			wantRefusalTwice(t, set, c.want)
		})
	}
}

func (c folderCase) migrateToFuture() {
	db, err := sql.Open("sqlite3", c.path("nacre.db"))
	succeed(c.t, err)
	_, err = db.ExecContext(c.t.Context(), "INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, 1)")
	succeed(c.t, err, db.Close())
}

func TestRefusedStartOfClusterNodeWritesNothing(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3)
	i := (c.Leader() + 1) % 3
	succeed(t, c.Nodes[i].Stop())
	set := settings.Default()
	set.HTTPAddr, set.DataDir = "127.0.0.1:0", copyOfFolder(t, c.Nodes[i].Dir)
	set.BackupDir = settings.BackupsOff // as the node had it
	wantRefusalTwice(t, set, "start it with mode cluster")

	s := c.Restart(i)
	c.List()
	c.WaitReady()
	succeed(t, publish(s, "a", "acknowledged"))
	// A node that gets the leadership is first asked for its state, and so for the number of its writes.
	wantCommand(t, s, 0, "cluster transfer-leader "+strings.TrimPrefix(s.URL, "http://"))
	succeed(t, s.Stop())
	set.Mode, set.ClusterConf, set.ClusterKey = settings.ModeCluster, c.conf, c.key
	wantRefusalTwice(t, set, "but another node of the cluster has seen")
}

func TestServerOnOlderVolumeSaysSoUntilRestore(t *testing.T) {
	t.Parallel()
	if settings.IsExternal(os.Getenv(StorageEnv)) {
		t.Skip("only for embedded storage")
	}
	const found = `nacre_findings{check="backup",severity="error"} 1`
	s := Start(t, AdminPassword(loginPassword))
	s.mustPublish(t, "a", "early")
	succeed(t, s.Stop())
	older, backups := copyOfFolder(t, s.Dir), t.TempDir()
	s = Start(t, InDir(s.Dir))
	s.mustPublish(t, "a", "late")
	succeed(t, s.Stop())
	s = Start(t, append(backupsIn(backups), InDir(s.Dir))...)
	s.awaitAnswer(t, "/metrics", `nacre_backup_age_seconds \d`)
	succeed(t, s.Stop())
	files, err := filepath.Glob(filepath.Join(backups, "*"))
	succeed(t, err)

	s = Start(t, append(backupsIn(backups), InDir(older), NotifyInterval(50*time.Millisecond))...)
	s.awaitAnswer(t, "/metrics", regexp.QuoteMeta(found))
	wantCommand(t, s, 1, "doctor", "older copy", regexp.QuoteMeta(files[0]))
	wantCommand(t, s, 0, "restore --yes "+files[0])
	succeed(t, s.holds(t, "a", "late"))
	await.True(t, "the finding ends", func() bool {
		_, metrics := get(t, s.URL+"/metrics")
		return !strings.Contains(metrics, found)
	})
}

func TestStoppingServerSavesDataOfLostFolder(t *testing.T) {
	t.Parallel()
	if settings.IsExternal(os.Getenv(StorageEnv)) {
		t.Skip("only for embedded storage")
	}
	parent := t.TempDir()
	s := Start(t, InDir(filepath.Join(parent, "data")))
	s.mustPublish(t, "a", "last copy")
	// Move the folder first: RemoveAll fails if the server creates a file meanwhile.
	moved := filepath.Join(parent, "moved")
	succeed(t, os.Rename(s.Dir, moved), os.RemoveAll(moved))
	succeed(t, s.Stop())
	files, err := filepath.Glob(filepath.Join(parent, "nacre-*-rescued-*.gz"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	s = Start(t, AdminPassword(loginPassword))
	wantCommand(t, s, 0, "restore --yes "+files[0])
	succeed(t, s.holds(t, "a", "last copy"))
}
