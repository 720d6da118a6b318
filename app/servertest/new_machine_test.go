package servertest

import (
	"encoding/base64"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// keyFile returns an option for a server with a new key file, and a function that replaces the file's content.
func keyFile(t *testing.T, key string) (_ Option, replace func(string)) {
	path := filepath.Join(t.TempDir(), "master.key")
	replace = func(text string) { succeed(t, os.WriteFile(path, []byte(text+"\n"), 0o600)) }
	replace(key)
	return With(func(s *settings.Settings) { s.MasterKeyFile = path }), replace
}

// wantOnlyKey checks that a server starts with nothing but this master key, and serves the restored data, which is encrypted.
func wantOnlyKey(t *testing.T, s *Server, key string) {
	t.Helper()
	succeed(t, s.Stop())
	s = Start(t, InDir(s.Dir), withMaster(key))
	wantStatus(t, s, http.StatusOK, "a: 7", pathOfApp7)
	wantCommand(t, s, 0, "secrets status", `Contents are encrypted`, `\n[1-9]\d* of `)
}

func TestNewServerTakesTheKeyOfItsBackup(t *testing.T) {
	t.Parallel()
	dir, file := lostServer(t, withMaster(masterA))
	for _, c := range []struct {
		name            string
		waits, restarts bool
	}{
		{name: "waiting", waits: true},
		{name: "waiting and restarted", waits: true, restarts: true},
		{name: "serving"},
		{name: "serving and restarted", restarts: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			keyed, replace := keyFile(t, masterB)
			opts := []Option{keyed, AdminPassword("correct horse battery")}
			if c.waits {
				own := t.TempDir()
				succeed(t, os.CopyFS(own, os.DirFS(dir)))
				opts = append(opts, backupsIn(own)...)
			}
			s := start(t, opts...)
			s.waitAdmin(t)
			wantCommand(t, s, 1, "restore --yes "+file, `nothing was changed`, `replace its key in \S+master.key, and try again`)
			replace(masterA)
			if c.restarts {
				succeed(t, s.Stop())
				s = start(t, append(opts, InDir(s.Dir))...)
				s.waitAdmin(t)
			}
			wantCommand(t, s, 0, "restore --yes "+file)
			wantOnlyKey(t, s, masterA)
		})
	}
}

func TestServerWithDataKeepsItsKey(t *testing.T) {
	t.Parallel()
	_, file := lostServer(t, withMaster(masterA))
	keyed, replace := keyFile(t, masterB)
	s := Start(t, keyed, AdminPassword("correct horse battery"))
	s.mustPublish(t, "a", "1")
	wantCommand(t, s, 1, "restore --yes "+file, `Keep that one, add the missing key as a further line to \S+master.key, and try again`)
	replace(masterB + "\n" + masterA)
	const needsOtherKey = "its next backups need the master key"
	wantCommand(t, s, 0, "restore --yes "+file, needsOtherKey)

	replace(masterA + "\n" + masterB)
	beforeRotation := export(t, s, admin)
	wantCommand(t, s, 0, "secrets rotate", "The master key is now")
	for name, own := range map[string]string{"in use": file, "that a rotation has replaced": beforeRotation} {
		if out, code := nacre(t, s, admin, "restore", "--dry-run", own); code != 0 || strings.Contains(out, needsOtherKey) {
			t.Errorf("the preview of a backup with the key %s: exit %d, want 0 and no warning:\n%s", name, code, out)
		}
	}
	wantOnlyKey(t, s, masterA)
}

func TestBackupOfEmptyServerIsEncrypted(t *testing.T) {
	t.Parallel()
	s := Start(t, withMaster(masterA), AdminPassword("correct horse battery"))
	wantCommand(t, s, 0, "secrets status", "Contents are encrypted with the master key")
	if rows := rowsOf(t, export(t, s, admin)); strings.Contains(rows, "$2a$") || !strings.Contains(rows, "sealedWith") {
		t.Errorf("the backup of an empty server with a master key has its user in clear:\n%s", rows)
	}
}

func TestWaitingClusterTakesTheKeyOfItsBackup(t *testing.T) {
	t.Parallel()
	dir, file := lostServer(t, withMaster(masterA))
	c := &Nodes{t: t, conf: filepath.Join(t.TempDir(), "cluster.conf"), key: "the key of a cluster with a new master key", size: 2}
	t.Cleanup(c.stopAll)
	var replace []func(string)
	for _, own := range []string{dir, t.TempDir()} {
		keyed, replaceOwn := keyFile(t, masterB)
		replace = append(replace, replaceOwn)
		c.Nodes = append(c.Nodes, c.start(append(backupsIn(own), keyed)...))
	}
	c.List()
	for _, s := range c.Nodes {
		wantWaiting(t, s)
	}
	first := c.Nodes[0]
	first.waitAdmin(t)
	wantCommand(t, first, 1, "restore --yes "+file, `replace its key in \S+ on each node`)
	replace[0](masterA)
	wantCommand(t, first, 1, "restore --yes "+file, "would be stored in clear")
	replace[1](masterA)
	wantCommand(t, first, 0, "restore --yes "+file, "now serves clients")
	c.WaitReady()
	c.Nodes[1].awaitAnswer(t, pathOfApp7, "a: 7")
	wantCommand(t, c.Nodes[1], 0, "secrets status", "Contents are encrypted")
}

func TestEncryptedBackupIsNotRestoredInClearWhileANodeIsDown(t *testing.T) {
	t.Parallel()
	dir, file := lostServer(t, withMaster(masterA))
	c := &Nodes{t: t, conf: filepath.Join(t.TempDir(), "cluster.conf"), key: "the key of a cluster that loses a node", size: 3}
	t.Cleanup(c.stopAll)
	for _, own := range []string{dir, t.TempDir(), t.TempDir()} {
		c.Nodes = append(c.Nodes, c.start(append(backupsIn(own), withMaster(masterA))...))
	}
	c.List()
	for _, s := range c.Nodes {
		wantWaiting(t, s)
	}
	first, gone := c.Nodes[0], c.Nodes[2]
	first.waitAdmin(t)
	id := gone.Members().Self().ID
	succeed(t, gone.Stop())
	wantCommand(t, first, 1, "restore --yes "+file, "would be stored in clear", "Start all nodes")

	wantCommand(t, first, 0, "cluster remove "+id)
	wantCommand(t, first, 0, "restore --yes "+file, "now serves clients")
	wantCommand(t, first, 0, "secrets status", "Contents are encrypted")
}

// startWaiting starts a server without an administrator beside a backup. It returns the backup's path and the setup link.
func startWaiting(t *testing.T) (s *Server, file, link string) {
	dir, file := lostServer(t)
	log := &setupLog{}
	s = start(t, LogTo(log), With(func(s *settings.Settings) { s.BackupDir = dir }))
	link = s.URL + "/console/setup/" + log.await(t)
	wantWaiting(t, s)
	return s, file, link
}

func TestRestoreAdvisesOnlyWhatAWaitingServerAccepts(t *testing.T) {
	t.Parallel()
	s, file, link := startWaiting(t)
	preview := func(variable string, wantCode int, want string) {
		t.Helper()
		out, code := nacre(t, s, variable, "restore", "--dry-run", file)
		if code != wantCode || !strings.Contains(out, want) || strings.Contains(out, "nacre login") || strings.Contains(out, "log in instead") {
			t.Errorf("restore with %s: exit %d, want %d and %q, and no advice to log in:\n%s", variable, code, wantCode, want, out)
		}
	}
	const useLink, usePassword = "set NACRE_SETUP_TOKEN to the latest setup link", "the password in NACRE_PASSWORD"
	preview("X=", 2, useLink)
	preview(admin, 1, useLink)
	preview("NACRE_TOKEN=earlier", 1, useLink)
	preview("NACRE_SETUP_TOKEN=EARLIER", 1, useLink)
	preview("NACRE_SETUP_TOKEN="+link, 0, "Dry run")
	if runtime.GOOS == "linux" {
		preview("NACRE_DATA_DIR="+s.Dir, 0, "Dry run")
	}

	_, err := s.Users().Setup.AddFirst(t.Context(), "nacos", "correct horse battery")
	succeed(t, err)
	preview("X=", 2, usePassword)
	preview("NACRE_SETUP_TOKEN="+link, 2, usePassword)
	preview("NACRE_DATA_DIR="+s.Dir, 2, usePassword)
	preview("NACRE_TOKEN=earlier", 1, usePassword)
	preview("NACRE_PASSWORD=wrong", 1, "nacre user reset-password")
	preview(admin, 0, "Dry run")
}

func TestSetupPageSaysWhatTheServerWaitsFor(t *testing.T) {
	t.Parallel()
	s, file, link := startWaiting(t)
	for _, address := range []string{link, s.URL + "/console/login"} {
		_, page := get(t, address)
		for _, want := range []string{"Waiting for a restore", "nacre restore FILE", filepath.Dir(file)} {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %q:\n%s", address, want, page)
			}
		}
	}
	if out, code := nacre(t, s, "NACRE_SETUP_TOKEN="+link, "restore", "--start-empty"); code != 0 {
		t.Fatalf("restore --start-empty: exit %d\n%s", code, out)
	}
	await.True(t, "the setup page no longer mentions the wait", func() bool {
		_, page := get(t, link)
		return strings.Contains(page, "Create administrator") && !strings.Contains(page, "Waiting for a restore")
	})
}

func TestSetupPageNamesLateBackups(t *testing.T) {
	t.Parallel()
	lost, _ := lostServer(t)
	dir, log := filepath.Join(t.TempDir(), "backups"), &setupLog{}
	s := start(t, LogTo(log), With(func(s *settings.Settings) { s.BackupDir = dir }))
	path := "/console/setup/" + log.await(t)
	s.awaitAnswer(t, path, "Create administrator")
	succeed(t, os.Rename(lost, dir))
	s.awaitAnswer(t, path, "Waiting for a restore")
}

func TestRestoreWarnsThatTheKeyInUseWasReplaced(t *testing.T) {
	t.Parallel()
	_, file := lostServer(t, withMaster(masterA))
	keyed, replace := keyFile(t, masterB)
	s := Start(t, keyed, AdminPassword("correct horse battery"))
	s.mustPublish(t, "a", "1")
	replace(masterA)
	wantCommand(t, s, 0, "restore --yes "+file, "warning: .*next start won't find the master key")
}

func TestRestoreNamesTheCauseOfARefusal(t *testing.T) {
	t.Parallel()
	_, file := lostServer(t)
	s := Start(t, AdminPassword("correct horse battery"))
	succeed(t, s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "dev", "correct horse battery"))
	wantCommand(t, s, 1, "restore --yes --user dev "+file, "only administrators")
	await.True(t, "the audit log has the refusal", func() bool {
		login := "Basic " + base64.StdEncoding.EncodeToString([]byte("nacos:correct horse battery"))
		_, entries := httpDo(t, http.MethodGet, s.URL+"/nacre/v1/audit?action=access.denied", "", "Authorization", login)
		return strings.Count(entries, `"user":"dev"`) == 1
	})

	out, code := nacre(t, s, "HOME=/", "restore", "--yes", file)
	if code != 2 || !strings.Contains(out, "NACRE_PASSWORD") || strings.Contains(out, "nacre login") {
		t.Errorf("restore without a home folder: exit %d, want 2 and the advice of a password, not of a login:\n%s", code, out)
	}

	succeed(t, s.Stop())
	if out, code := nacre(t, s, "X=", "restore", "--yes", file); code != 2 || !strings.Contains(out, "cannot connect") {
		t.Errorf("restore to a stopped server without credentials: exit %d, want 2 and \"cannot connect\":\n%s", code, out)
	}
}

func TestKeyEncryptsTheHistoryOfAnEmptiedServer(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword("correct horse battery"))
	s.mustPublish(t, "a", "1")
	wantCommand(t, s, 0, "rm g/a --yes")
	succeed(t, s.Stop())
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	succeed(t, err)
	t.Cleanup(func() { log.Close() })
	Start(t, InDir(s.Dir), withMaster(masterA), LogTo(slog.NewTextHandler(log, nil)))
	await.True(t, "the server has encrypted its history without waiting for a write", func() bool {
		text, _ := os.ReadFile(log.Name())
		return strings.Contains(string(text), "all stored contents are encrypted")
	})
}

func TestRestoreSaysThatItHasEndedItsOwnLogin(t *testing.T) {
	t.Parallel()
	_, file := lostServer(t)
	s := Start(t, AdminPassword(loginPassword))
	s.waitAdmin(t)
	environ := []string{"HOME=" + t.TempDir(), "XDG_CONFIG_HOME=" + t.TempDir()}
	run := func(args ...string) (string, int) {
		var out strings.Builder
		env := cli.Env{Stdin: strings.NewReader(loginPassword + "\n"), Stdout: &out, Stderr: &out, Environ: environ, HintTimeout: await.Limit}
		code := cli.Main(t.Context(), args, env)
		return out.String(), code
	}
	if out, code := run("login", s.URL, "--user", "nacos"); code != 0 {
		t.Fatalf("the login: exit %d, want 0:\n%s", code, out)
	}
	if out, code := run("restore", "--yes", file); code != 0 || !strings.Contains(out, "passwords are now those of the backup") {
		t.Fatalf("the first restore: exit %d, want 0 and a note about passwords:\n%s", code, out)
	}
	if out, code := run("restore", "--yes", file); code != 1 || !strings.Contains(out, "Log in again with `nacre login") {
		t.Errorf("the second restore: exit %d, want 1 and the advice to log in again:\n%s", code, out)
	}
}

func TestDoctorAdvisesNoLoginWhileTheServerWaits(t *testing.T) {
	t.Parallel()
	dir, _ := lostServer(t)
	s := start(t, append(backupsIn(dir), withAuth(true))...)
	s.waitAdmin(t)
	s.awaitAnswer(t, "/readyz", waitsForRestore)
	if out, code := nacre(t, s, "X=", "doctor"); code != 1 || !strings.Contains(out, waitsForRestore) || strings.Contains(out, "nacre login") {
		t.Errorf("doctor: exit %d, want 1 and the wait, but no advice to log in:\n%s", code, out)
	}
}
