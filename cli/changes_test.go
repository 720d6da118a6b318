package cli_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

func TestCreateAndDeleteNamespace(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(0, clitest.Words("namespace create stg --name Staging --desc trials"), "Created namespace stg.")
	s.Want(0, clitest.Words("namespaces -o json"), `"id": "stg"`, `"name": "Staging"`, `"desc": "trials"`)
	s.Want(5, clitest.Words("namespaces create stg"), "already exists")
	s.Want(2, clitest.Words("namespaces create a/b"))
	s.Want(2, []string{"namespaces", "create", ""}, "empty")
	s.Want(2, []string{"namespaces", "rm", ""}, "empty")
	s.Want(2, clitest.Words("namespaces rm public"), "cannot be deleted")

	s.Want(0, clitest.Words("put -n stg a --content 1"))
	s.Want(5, clitest.Words("namespaces rm stg"), "still has 1 configuration", "nacre ls -q -n stg")
	s.Want(0, clitest.Words("rm "+s.Want(0, clitest.Words("ls -q -n stg"))))
	x := s.InTerminal("namespaces", "rm", "Staging")
	x.Await("Delete namespace stg? [y/N]", "n")
	x.Exit(1)
	s.Want(0, clitest.Words("namespaces rm Staging"), "Deleted namespace stg.")
	s.Want(3, clitest.Words("namespaces rm stg"), "not found")
}

func TestDeletionOfNamespaceSaysWhatEndsAndStays(t *testing.T) {
	t.Parallel()
	server, admin := servertest.Start(t), review.Actor{User: "nacos"}
	s := clitest.NewShell(t, server.URL)
	s.Want(0, clitest.Words("namespaces create shop"))
	setAccess := func(ch review.AccessChange) {
		if err := server.Requests().SetAccess(t.Context(), admin, "shop", ch); err != nil {
			t.Fatal(err)
		}
	}
	setAccess(review.AccessChange{PublicMCP: new(true), Networks: []string{"10.0.0.0/8"}})
	x := s.InTerminal("namespaces", "rm", "shop")
	for _, line := range []string{"Ends with it:", "public MCP list", "Kept for", "networks of instances (only 10.0.0.0/8)"} {
		x.Await(line, "")
	}
	x.Await("Delete namespace shop? [y/N]", "n")
	x.Exit(1)
	s.Want(0, clitest.Words("namespaces rm shop"), "Deleted namespace shop.\nEnded with it:\n  public MCP list\nKept for")
}

func TestRefusedApplyIsAuditedButNotItsDryRun(t *testing.T) {
	t.Parallel()
	server, dir := servertest.Start(t), t.TempDir()
	s := clitest.NewShell(t, server.URL)
	s.Want(0, clitest.Words("namespaces create shop"))
	err := os.WriteFile(filepath.Join(dir, "a.yml"), []byte("a: 1\n"), 0o600)
	if err := errors.Join(err, server.Requests().SetPolicy(t.Context(), review.Actor{User: "nacos"}, "shop", true)); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		command string
		entries int
	}{
		{command: "apply --dry-run"}, {command: "import --dry-run"},
		{command: "apply --yes", entries: 1}, {command: "import --yes", entries: 2},
	} {
		_, stdout, stderr := s.Run(append(clitest.Words(step.command+" -n shop"), dir)...)
		page, err := server.Audit().Find(t.Context(), audit.Filter{Action: "access.denied"}, 0, 9)
		if err != nil || len(page.Entries) != step.entries || !strings.Contains(stdout+stderr, "require an approval") {
			t.Errorf("%s printed %s%s and left the refusals %+v (%v), want %d",
				step.command, stdout, stderr, page.Entries, err, step.entries)
		}
	}
}

func TestSecondRollbackChangesNothing(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t).URL)
	s.Want(3, clitest.Words("rollback a"))
	const undone = "has already undone the last change; to go back further, use --to"
	for _, step := range []struct {
		line, says, content string
		code                int
	}{
		{line: "put a --content first", content: "first"},
		{line: "put a --content good", content: "good"},
		{line: "put a --content bad", content: "bad"},
		{line: "rollback a --yes", says: "restored from", content: "good"},
		{line: "rollback a --dry-run", says: undone, content: "good"},
		{line: "rollback a --yes --wait 30s", says: undone, content: "good"},
		{line: "put a --content other", content: "other"},
		{line: "rollback a --to 1", content: "first"},
		{line: "rollback a --yes", code: 1, says: "would undo an undo", content: "first"},
	} {
		s.Want(step.code, clitest.Words(step.line), step.says)
		if got := s.Want(0, clitest.Words("get a")); got != step.content {
			t.Fatalf("content after %q = %q, want %q", step.line, got, step.content)
		}
	}
}

func TestRequestedDeletion(t *testing.T) {
	t.Parallel()
	_, run := startWithLogins(t)
	run(0, "namespaces create dev")
	run(0, "put dev/g/a --content 1")
	run(0, "put dev/g/b --content 1")
	run(0, "user add anna dev=rw")
	run(2, "rm dev/g/a public/g/a --request", "one namespace")
	run(2, "rm dev/g/a --request --canary beta", "cannot be combined")
	run(3, "rm dev/g/a dev/g/c --request", "No request was opened")
	run(0, "rm dev/g/a --request --user anna", "Opened request 1 for dev/g/a")
	run(5, "request publish 1", "another user must approve it")
	run(0, "put dev/g/a --content 2", "Updated")
	run(5, "request publish 1", "request 1 is stale")
	run(0, "rm dev/g/a dev/g/b dev/g/c --force --request --user anna -o json", `"request": 2`)
	run(0, "request approve 2")
	run(0, "request publish 2")
	run(3, "get dev/g/b")
	run(0, "namespaces rm dev")
	run(3, "namespaces rm dev", "disappears with its last configuration")
}

func TestFileWithOnlyACanaryIsExplained(t *testing.T) {
	t.Parallel()
	s := newServer(t)
	s.browser = http.DefaultClient
	s.send("POST", "/nacos/v1/cs/configs", "application/x-www-form-urlencoded", "dataId=pay&group=g&content=1&tag=blue")
	s.shell.Want(3, clitest.Words("get g/pay"), "only a canary")
	for line, want := range map[string]bool{"ls": true, "ls -A g/pa": true, "ls other": false, "ls h/": false} {
		_, stdout, stderr := s.shell.Run(clitest.Words(line)...)
		if stdout != "" || strings.Contains(stderr, "public/g/pay is not listed") != want {
			t.Errorf("%s: %s%s", line, stdout, stderr)
		}
	}
}
