package released

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
)

// storeVersion8 stores the kinds of data that format version 8 added, and returns the paths that show them.
func storeVersion8(admin client, f *facts) []string {
	admin.ok("PUT /nacre/v1/config?dataId=commented.json", `{"content":"{\n  // seconds\n  \"timeout\": 5\n}\n","type":"json"}`)

	// A recording can't wait for the retention, but a server adopts the expiry of the history that it imports.
	backup := filepath.Join(admin.t.TempDir(), "expired.gz")
	f.ExpiredSet = writeExpiredBackup(admin.t, backup)
	execute(admin.t, *recordData, "import", "--everything", backup, "-y", "--server", admin.base, "--user", "nacos")
	admin.expect(http.StatusNotFound, "GET /nacre/v1/changes?set="+f.ExpiredSet, "")
	return []string{"/nacre/v1/config?dataId=commented.json", keptVersions}
}

// keptVersions lists the versions of a file that have outlived the retention.
const keptVersions = "/nacre/v1/versions?namespace=legacy&dataId=rare.yml"

// writeExpiredBackup writes a backup whose history has expired, except for the last ten versions of rare.yml. It returns
// the ID of the change set that has the last one.
func writeExpiredBackup(t *testing.T, path string) (setID string) {
	const month = 31 * 24 * time.Hour
	now := clock.NewFixed(time.Now().Add(-2 * month))
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { log.Close() })
	// The server has no administrator, who would conflict with that of the importing server. Its log has a setup token instead.
	s := servertest.Start(t, servertest.OnClock(now), servertest.LogTo(slog.NewTextHandler(log, nil)))
	admin := client{t: t, base: s.URL}
	admin.ok("POST /nacre/v1/namespaces", `{"id":"legacy","name":"legacy"}`)
	for i := range 12 {
		publishYAML(admin, "legacy", "rare.yml", fmt.Sprintf("pool: %d\n", i))
	}
	const set = `{"changes":[{"group":"DEFAULT_GROUP","dataId":"rare.yml","content":"pool: 12\n"},{"group":"DEFAULT_GROUP","dataId":"other.yml","content":"a: 1\n"}]}`
	setID = admin.find(admin.ok("POST /nacre/v1/changes?namespace=legacy", set), `"set":"([^"]+)"`)
	admin.ok("GET /nacre/v1/changes?set="+setID, "")

	retention := s.Configs().Retention()
	for _, elapsed := range []time.Duration{0, month, month} {
		now.Add(elapsed)
		if _, err := retention.Trim(t.Context(), elapsed); err != nil {
			t.Fatal(err)
		}
	}
	backup := exec.Command(*recordData, "backup", path, "--server", s.URL)
	backup.Env = append(os.Environ(), "NACRE_SETUP_TOKEN="+admin.find(string(execute(t, "cat", log.Name())), `no administrator.* url=\S+/([\w-]+)`))
	if out, err := backup.CombinedOutput(); err != nil {
		t.Fatalf("backup: %v\n%s", err, out)
	}
	return setID
}

func useVersion8(t *testing.T, base string, rec recording) {
	admin := clientOf(t, base, "nacos")
	admin.ok("GET /nacre/v1/config/keys?dataId=commented.json&key=timeout", "", "5")

	// The kept versions still name their change set. It counts as expired, because other rows of it may be missing.
	admin.ok("GET "+keptVersions, "", rec.ExpiredSet)
	admin.expect(http.StatusNotFound, "GET /nacre/v1/changes?set="+rec.ExpiredSet, "")
}

// recordRestoredFolder lets an empty server wait for a restore, and restores it. The server stores both as facts.
func (r release) recordRestoredFolder(t *testing.T) {
	dir := t.TempDir()
	backups := filepath.Join(dir, "backups")
	file := filepath.Join(backups, "rescue.gz")
	execute(t, "mkdir", backups)
	lost, admin := r.startRecording(t, filepath.Join(dir, "lost"))
	publishYAML(admin, "public", "rescued.yml", "pool: 1\n")
	execute(t, *recordData, "backup", file, "--server", lost.URL, "--user", "nacos")
	lost.Terminate(t)

	port, err := porttest.Free(1000)
	if err != nil {
		t.Fatal(err)
	}
	config := process.Config{
		Binary: *recordData, Dir: filepath.Join(dir, "data"), HTTP: fmt.Sprint("127.0.0.1:", port), GRPC: fmt.Sprint("127.0.0.1:", port+1000),
		Args: []string{"--auth", "on", "--master-key-file", r.path("master.key"), "--backup-dir", backups},
		Env:  []string{"NACRE_ADMIN_PASSWORD=" + password},
	}
	restored := make(chan error, 1)
	go func() { // process.Start returns only after the restore
		restored <- await.Poll(func() error {
			c := exec.Command(*recordData, "restore", file, "-y", "--server", "http://"+config.HTTP, "--user", "nacos")
			c.Env = append(os.Environ(), "NACRE_PASSWORD="+password)
			return c.Run()
		})
	}()
	p := process.Start(t, config)
	if err := <-restored; err != nil {
		t.Fatalf("restore: %v", err)
	}
	p.Terminate(t)
	execute(t, "tar", "-czf", r.path("restored-folder.tgz"), "-C", dir, "data", "backups")
}

// A server that knew only that it had waited would take its data for an incomplete restore, and wait again.
func TestReleasedRestoreStaysComplete(t *testing.T) {
	forEachRelease(t, func(t *testing.T, r release) {
		if r.format < 8 {
			return
		}
		dir := t.TempDir()
		unpack(t, r.path("restored-folder.tgz"), dir)
		s := r.start(t, r.recording(t, ofFolder), servertest.InDir(filepath.Join(dir, "data")),
			servertest.With(func(s *settings.Settings) { s.BackupDir = filepath.Join(dir, "backups") }))
		awaitText(clientOf(t, s.URL, "nacos"), "/nacre/v1/config?dataId=rescued.yml", "pool: 1")
	})
}
