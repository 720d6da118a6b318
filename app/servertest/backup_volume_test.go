package servertest

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestDoctorHintsAtBackupsOnTheDataVolume(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword), With(func(s *settings.Settings) { s.BackupDir = t.TempDir() }))
	awaitPrinted(t, s, "share the data's file system", "doctor")
}

func TestWaitingServerIsRestoredWithItsOwnVariables(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	backups := With(func(s *settings.Settings) { s.BackupDir = dir })
	lost := Start(t, AdminPassword(loginPassword))
	lost.mustPublish(t, "a", "kept")
	succeed(t, lost.Stop())
	lost = Start(t, InDir(lost.Dir), backups)
	var files []string
	await.True(t, "a backup is written", func() bool {
		files, _ = filepath.Glob(dir + "/nacre-*.gz")
		return len(files) > 0
	})
	succeed(t, lost.Stop())

	s := start(t, AdminPassword(loginPassword), backups)
	wantStatus(t, s, http.StatusServiceUnavailable, "waits for a restore", "/readyz")
	if out, code := nacre(t, s, "NACRE_ADMIN_PASSWORD="+loginPassword, "restore", files[0], "--yes"); code != 0 {
		t.Fatal(out)
	}
	wantStatus(t, s, http.StatusOK, "kept", readsOfA[0])
}
