package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
)

func TestRestoreAsksForWhatItLacks(t *testing.T) {
	t.Parallel()
	rightKey, keyFile := strings.Repeat("a", 40), filepath.Join(t.TempDir(), "master.key")
	setKey := func(key string) { write(t, filepath.Dir(keyFile), map[string]string{"master.key": key}) }
	keyed := servertest.With(func(s *settings.Settings) { s.MasterKeyFile = keyFile })
	setKey(rightKey)
	old, file := servertest.Start(t, servertest.AdminPassword(adminPassword), keyed), filepath.Join(t.TempDir(), "all.gz")
	admin := clitest.NewShell(t, old.URL)
	admin.Environ = append(admin.Environ, "NACRE_PASSWORD="+adminPassword)
	admin.Want(0, clitest.Words("put a --content 1"))
	admin.Want(0, []string{"backup", file})

	setKey(strings.Repeat("b", 40))
	fresh := servertest.Start(t, keyed)
	shell := clitest.NewShell(t, fresh.URL)
	first := shell.InTerminal("restore", file)
	first.Await("Paste the latest setup link: ", fresh.URL+"/console/setup/EARLIER")
	first.Await("this link has expired", "")
	first.Await("Paste the latest setup link: ", fresh.URL+"/console/setup/"+fresh.Users().Setup.Token())
	first.Await("replace its key in "+keyFile, "")
	setKey(rightKey)
	first.Await("press Enter to try again", " ")
	first.Await("Make these changes?", "y")
	first.Exit(0)

	again := shell.InTerminal("restore", file)
	again.Await("Administrator [nacos]: ", " ")
	again.Await("Password of nacos: ", "wrong")
	again.Await("incorrect user name or password", "")
	again.Await("Administrator [nacos]: ", "nacos")
	again.Await("Password of nacos: ", adminPassword)
	again.Await("already matches the backup", "")
	again.Exit(0)
}

func TestPutRefusesANewGroupThatIsNamedLikeANamespace(t *testing.T) {
	t.Parallel()
	s := adminShell(t)
	s.Want(0, clitest.Words("namespaces create prod"))
	for _, line := range []string{"put prod/app.yaml --content 1", "edit prod/app.yaml"} {
		s.Want(2, clitest.Words(line), "write prod/DEFAULT_GROUP/app.yaml for the namespace prod, or public/prod/app.yaml for a new group")
	}
	s.Want(0, clitest.Words("put public/prod/app.yaml --content 1"), "Created")
	s.Want(0, clitest.Words("put prod/app.yaml --content 2"), "Updated")
	s.Want(0, clitest.Words("put prod/other.yaml --content 1"), "Created")
	s.Want(0, clitest.Words("put shop/app.yaml --content 1"), "Created")
}

func TestDoctorAdvisesNoLoginWithoutAdministrator(t *testing.T) {
	t.Parallel()
	s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.Auth = true }))
	if out := clitest.NewShell(t, s.URL).Want(1, []string{"doctor"}, "open the setup link"); strings.Contains(out, "nacre login") {
		t.Errorf("doctor advises a login that can't work:\n%s", out)
	}
}

func TestDoctorNamesHelmOnlyInKubernetes(t *testing.T) {
	s := servertest.Start(t, servertest.With(func(s *settings.Settings) { s.BackupDir = t.TempDir() }))
	t.Setenv("NOTIFY_SOCKET", "")
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	if _, out, _ := clitest.NewShell(t, s.URL).Run("doctor"); !strings.Contains(out, "another disk") || strings.Contains(out, "Helm") {
		t.Errorf("doctor outside Kubernetes: want the advice of another disk without Helm:\n%s", out)
	}
}
