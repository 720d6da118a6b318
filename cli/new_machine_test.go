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

func TestPutWarnsOfAGroupThatIsNamedLikeANamespace(t *testing.T) {
	t.Parallel()
	s := adminShell(t)
	s.Want(0, clitest.Words("namespaces create prod"))
	s.Want(0, clitest.Words("namespaces create test"))
	for _, c := range []struct {
		name, args string
		warns      bool
	}{
		{name: "first file of the group", args: "prod/app.yaml", warns: true},
		{name: "same file again", args: "prod/app.yaml"},
		{name: "group in use", args: "prod/other.yaml"},
		{name: "explicit namespace", args: "public/test/app.yaml"},
		{name: "no such namespace", args: "shop/app.yaml"},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, _, stderr := s.Run("put", c.args, "--content", "a: 1")
			namesTarget := strings.Contains(stderr, "prod/DEFAULT_GROUP/app.yaml")
			if code != 0 || strings.Contains(stderr, "did you mean") != c.warns || namesTarget != c.warns {
				t.Errorf("put %s: exit %d, want 0 and a warning: %t\n%s", c.args, code, c.warns, stderr)
			}
		})
	}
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
