package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
)

func newServer(t *testing.T) *stage {
	s := &stage{t: t, server: servertest.Start(t, servertest.AdminPassword(stagePassword))}
	s.shell = clitest.NewShell(t, s.server.URL)
	s.shell.Environ = append(s.shell.Environ, "NACRE_PASSWORD="+stagePassword)
	return s
}

func TestReleaseTravelsAsAFile(t *testing.T) {
	t.Parallel()
	test, prod := newServer(t), newServer(t)
	zip := filepath.Join(t.TempDir(), "release.zip")
	carry := func(says ...string) {
		t.Helper()
		test.shell.Want(0, []string{"export", "--out", zip, "--force"})
		prod.shell.Want(0, append(clitest.Words("import -n test --create-namespace --policy overwrite --yes"), zip), says...)
	}
	prod.publish("public", "pay.yml", "host: prod\nretries: 3\n")
	test.publish("public", "pay.yml", "host: test\nretries: 3\n")
	test.publish("public", "mocks.yml", "mock: true\n")
	carry("test → public: 0 pending")

	test.publish("public", "refunds.yml", "days: 14\n") // the only change of this release
	carry("test → public: 1 pending", "nacre promote --from test --to public")
	test.do("set pay.yml retries=5")
	carry("test → public: 2 pending")
	prod.do("promote --from test --to public --yes")
	prod.has("public", "pay.yml", "host: prod\nretries: 5\n")
	prod.has("public", "refunds.yml", "days: 14\n")
	prod.has("public", "mocks.yml", "-")
	if out := prod.shell.Want(0, clitest.Words("history -n test refunds.yml"), "alice"); strings.Contains(out, "from revision") {
		t.Errorf("the history calls the import a copy: %s", out)
	}
}

func TestFileThatTheLatestImportLacksNeedsADecision(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	s.publish("prod", "pay.yml", "x: 1\n")
	ship := func(names, flags string, says ...string) {
		t.Helper()
		dir := t.TempDir()
		for _, name := range strings.Fields(names) {
			write(t, dir, map[string]string{name: "x: 1\n"})
		}
		s.shell.Want(0, append(clitest.Words("import -n test --create-namespace "+flags), dir), says...)
	}
	const question = "the latest import lacks the file"
	ship("pay.yml", "")
	ship("pay.yml trial.yml", "")
	ship("pay.yml", "--dry-run", "not in this import (1)", "DEFAULT_GROUP/trial.yml")
	s.promote(4, "--dry-run", "create")
	ship("pay.yml", "-o json", `"absent"`, "DEFAULT_GROUP/trial.yml")
	s.promote(1, "--yes", question)
	s.has("test", "trial.yml", "x: 1\n")
	ship("pay.yml trial.yml", "")
	s.promote(4, "--dry-run", "create")

	s.publish("test", "typed.yml", "x: 1\n")
	ship("pay.yml part.yml", "", "not in this import (2)")
	s.promote(1, "--yes", question)
	s.has("prod", "typed.yml", "x: 1\n")
	s.has("prod", "part.yml", "x: 1\n")
	s.has("prod", "trial.yml", "-")
	s.promote(0, "--include trial.yml:")
	s.has("prod", "trial.yml", "x: 1\n")
}

func TestOnlyTheFirstImportIsABaseline(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	s.publish("prod", "pay.yml", "x: 1\n")
	importAlone := func(name, says string) {
		t.Helper()
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), []byte("x: 1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		s.shell.Want(0, []string{"import", dir, "-n", "test", "--create-namespace"}, says)
	}
	importAlone("pay.yml", "0 pending")
	importAlone("second-part.yml", "0 pending")
	s.do("rm -n test second-part.yml --yes, set -n test pay.yml x=2")
	importAlone("later.yml", "2 pending")
}

func TestPromotingToAServerPointsToTheRecipe(t *testing.T) {
	t.Parallel()
	s := newStages(t)
	s.do("login " + s.server.URL + " --name live")
	for _, to := range []string{"live", "http://127.0.0.1:8848", "127.0.0.1:8848"} {
		s.shell.Want(3, clitest.Words("promote --from test --to "+to), to+" is a server", s.server.URL+"/console/docs/environments#production-on-another-server")
	}
	s.do("login " + s.server.URL + " --name test")
	if _, _, said := s.shell.Run("promote", "--from", "test", "--to", "test2"); strings.Contains(said, "is a server") {
		t.Errorf("a typo is taken for a server: %s", said)
	}
}
