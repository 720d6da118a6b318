package servertest

import (
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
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

func TestDefaultServerBacksUpToItsDataFolder(t *testing.T) {
	t.Parallel()
	byDefault := []Option{AdminPassword(loginPassword), With(func(s *settings.Settings) { s.BackupDir, s.BackupInterval = "", time.Second })}
	s := Start(t, byDefault...)
	if _, err := os.Stat(filepath.Join(s.Dir, "nacre.db")); err != nil {
		t.Skip("only embedded storage has default backups")
	}
	awaitPrinted(t, s, "share the data's file system", "doctor")
	s.mustPublish(t, "a", "kept")
	dir := filepath.Join(s.Dir, "backups")
	var files []string
	await.True(t, "a backup is written", func() bool {
		files, _ = filepath.Glob(dir + "/nacre-*.gz")
		return len(files) > 0
	})
	for _, path := range []string{dir, files[0]} {
		if info, err := os.Stat(path); err != nil || info.Mode()&0o077 != 0 && runtime.GOOS != "windows" {
			t.Errorf("%s: %v, %v; want access only for its owner", path, info, err)
		}
	}
	succeed(t, s.Stop())

	next := t.TempDir()
	succeed(t, os.Rename(dir, filepath.Join(next, "backups")))
	wantWaiting(t, start(t, append(byDefault, InDir(next))...))
}

func TestBackupWithoutConfigurationsDeletesNoneUnasked(t *testing.T) {
	t.Parallel()
	s, password := Start(t, AdminPassword(loginPassword)), "NACRE_PASSWORD="+loginPassword
	succeed(t, s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "bob", loginPassword, auth.RoleAdmin))
	path := export(t, s, password)
	wantRestore(t, s, password, 0, "--yes "+path, "already matches")
	s.mustPublish(t, "a", "1")
	wantRestore(t, s, password, 1, "--yes "+path, "would delete all")
	wantRestore(t, s, password, 0, "--yes --allow-empty "+path, "1 deleted")
}
