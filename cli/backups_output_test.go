package cli_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

const adminPassword = "correct horse battery"

// adminShell returns a shell with the administrator's password for a new server.
func adminShell(t *testing.T) *clitest.Shell {
	s := clitest.NewShell(t, servertest.Start(t, servertest.AdminPassword(adminPassword)).URL)
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+adminPassword)
	return s
}

func TestBackupsCountsEachNamespaceOnce(t *testing.T) {
	t.Parallel()
	s, file := adminShell(t), filepath.Join(t.TempDir(), "all.gz")
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "a.txt"), []byte("1"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, created := range []string{"dev", "empty"} {
		s.Want(0, []string{"import", folder, "--namespace", created, "--create-namespace"})
	}
	publishAsApplication(s, "implicit/g/a")
	publishAsApplication(s, "gone/g/a")
	for _, line := range []string{
		"rm -n empty a.txt",
		"put implicit/g/b --content 1",
		"rm gone/g/a",
		"put a --content 1",
	} {
		s.Want(0, clitest.Words(line))
	}
	s.Want(0, []string{"backup", file})
	s.Want(0, []string{"backups", file, "-o", "json"}, `"configs": 4`, `"namespaces": 3`)
}

func TestRestoreListsOnlyKindsThatHaveRows(t *testing.T) {
	t.Parallel()
	s, file := adminShell(t), filepath.Join(t.TempDir(), "all.gz")
	s.Want(0, clitest.Words("put a --content 1"))
	s.Want(0, []string{"backup", file})
	emptyKind := regexp.MustCompile(`(?m)^ *quota +0 +0 `)
	checksum := regexp.MustCompile(`(?m)^ *config +1 +1 +\w+ +\w+ +same$`)
	for flags, wantEmpty := range map[string]int{"--yes": 0, "--yes --verbose": 1} {
		s.Want(0, clitest.Words("rm a"))
		out := s.Want(0, append(clitest.Words("restore "+flags), file), "Restored: 1 added")
		if len(emptyKind.FindAllString(out, -1)) != wantEmpty || !checksum.MatchString(out) {
			t.Errorf("%s: want the checksum of configurations, and %d rows for quotas:\n%s", flags, wantEmpty, out)
		}
	}
}

func TestRestoreNamesSetupTokenOnlyAfterFailedLogin(t *testing.T) {
	t.Parallel()
	admin := adminShell(t)
	admin.Stdin = adminPassword
	admin.Want(0, clitest.Words("user add anna public=rw"))
	fresh := servertest.Start(t).URL
	for flags, wantHint := range map[string]bool{"--user anna": false, "--server " + fresh: true} {
		code, _, stderr := clitest.Run(t, admin.Environ, clitest.Words("restore --start-empty "+flags)...)
		if code != 1 || strings.Contains(stderr, "set NACRE_SETUP_TOKEN") != wantHint {
			t.Errorf("%s: exit %d, want the hint: %t\n%s", flags, code, wantHint, stderr)
		}
	}
}
