package cli_test

import (
	"errors"
	"io"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app"
	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

// serviceUser returns the ID of the user nobody, who stands for the service. It skips the test unless it runs as root.
func serviceUser(t *testing.T) int {
	t.Helper()
	nobody, err := user.Lookup("nobody")
	if err != nil || os.Geteuid() != 0 {
		t.Skip("only root can give files to the user nobody")
	}
	id, _ := strconv.Atoi(nobody.Uid)
	return id
}

// sharedDir returns a folder that all users can enter.
func sharedDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "nacre-shared-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	return dir
}

func setOwner(t *testing.T, path string, owner int, mode os.FileMode) {
	t.Helper()
	if err := errors.Join(os.Chown(path, owner, -1), os.Chmod(path, mode)); err != nil {
		t.Fatal(err)
	}
}

func TestRootsBackupBelongsToTheServiceOnlyInItsFolder(t *testing.T) {
	t.Parallel()
	service, backups, home := serviceUser(t), t.TempDir(), t.TempDir()
	setOwner(t, backups, service, 0o750)
	setOwner(t, home, service, 0o750)
	withBackups := servertest.With(func(s *settings.Settings) { s.BackupDir = backups })
	server := servertest.Start(t, servertest.AdminPassword(adminPassword), withBackups)
	shell := clitest.NewShell(t, server.URL)
	shell.Environ = append(shell.Environ, "NACRE_PASSWORD="+adminPassword)
	for _, c := range []struct {
		name, command, file string
		want                int
	}{
		{name: "backup", command: "backup", file: backups + "/manual.gz", want: service},
		{name: "rescue", command: "backup --stale", file: backups + "/rescue.gz", want: service},
		{name: "export", command: "export --everything --out", file: backups + "/all.gz", want: service},
		{name: "another folder", command: "backup", file: home + "/manual.gz", want: 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			shell.Want(0, append(clitest.Words(c.command), c.file))
			info, err := os.Stat(c.file)
			if err != nil {
				t.Fatal(err)
			}
			if owner, _ := platform.OwnerOf(info); owner.UID != c.want || info.Mode() != 0o600 {
				t.Errorf("%s has the owner %d and the mode %v, want %d and 600", c.file, owner.UID, info.Mode(), c.want)
			}
		})
	}
}

func TestConfigCheckJudgesAsTheService(t *testing.T) {
	t.Parallel()
	service := serviceUser(t)
	for _, c := range []struct {
		name, unit, closed string
		code               int
		want               string
	}{
		{name: "all usable", unit: "User=nobody", want: "The settings are valid"},
		{name: "key", unit: "User=nobody", closed: "keys/master.key", code: 2, want: "the service's user nobody can't read this file"},
		{name: "folder of the key", unit: "User=nobody", closed: "keys", code: 2, want: "can't enter the folder"},
		{name: "settings", unit: "User=nobody", closed: "etc/nacre/nacre.yml", code: 2, want: "can't read this file"},
		{name: "backup folder", unit: "User=nobody", closed: "backups", code: 2, want: "can't read and write this folder"},
		{name: "further group", unit: "User=nobody\nSupplementaryGroups=0", closed: "keys/master.key", want: "The settings are valid"},
		{name: "read-only folder", unit: "User=nobody\nProtectSystem=strict", want: "add ReadWritePaths="},
		{name: "no unit", closed: "keys/master.key", want: "the user nobody, who owns data-dir, can't read this file"},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := sharedDir(t)
			files := map[string]string{
				"etc/nacre/nacre.yml": "data-dir: " + root + "/data\nbackup-dir: " + root + "/backups\nmaster-key-file: " + root + "/keys/master.key\n",
				"keys/master.key":     strings.Repeat("a", 40),
				"data/file":           "-",
				"backups/file":        "-",

				"usr/lib/systemd/system/nacre.service": "[Service]\n" + c.unit + "\n",
			}
			write(t, root, files)
			for name := range files {
				for path := filepath.Join(root, name); path != root; path = filepath.Dir(path) {
					setOwner(t, path, service, 0o750)
				}
			}
			if c.closed != "" {
				setOwner(t, filepath.Join(root, c.closed), 0, 0o750)
			}
			var out strings.Builder
			env := cli.Env{Stdout: io.Discard, Stderr: &out, CheckStorage: app.CheckStorage}
			code := cli.Main(t.Context(), []string{"config", "check", "--config", root + "/etc/nacre/nacre.yml"}, env)
			stderr := out.String()
			isClean := c.want == "The settings are valid"
			if code != c.code || !strings.Contains(stderr, c.want) || isClean && strings.Contains(stderr, "warning") {
				t.Errorf("config check: exit %d, want %d and %q:\n%s", code, c.code, c.want, stderr)
			}
		})
	}
}
