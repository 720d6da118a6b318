package cli_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

func link(t *testing.T, dir, name, target string) {
	t.Helper()
	if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
		t.Fatal(err)
	}
}

func TestApplyAccountsForEveryFile(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	write(t, dir, map[string]string{"..1/g/a": "a", "..1/g/gbk": "\xb6\xcb\xbf\xda", "..1/g/a~": "x", "..1/top": "\xff\xfet\x00", ".git/config": "x"})
	link(t, dir, "..data", "..1") // as Kubernetes mounts a ConfigMap
	link(t, dir, "g", "..data/g")
	link(t, dir, "top", "..data/top")
	s.Want(0, clitest.Words("put g/.env --content x --tag apply"))
	write(t, dir, map[string]string{"g/.env": "y"})
	prune := []string{"apply", dir, "--prune", "--encoding", "gbk"}
	s.Want(0, prune, "Applied 3 changes.", ".git (hidden)", "g/a~ (editor backup)")
	s.Want(0, clitest.Words("get g/gbk"), "端口")
	s.Want(0, clitest.Words("get g/.env"), "x") // ignored, but not gone
	s.Want(0, prune, "3 configurations are unchanged")

	for name, target := range map[string]string{"self": "self", "g/up": dir, "all": "/", "gone": "nowhere"} {
		link(t, dir, name, target)
	}
	write(t, dir, map[string]string{"g/a": "", "new": "n", "latin": "caf\xe9"})
	s.Want(1, prune, "self: cannot follow", "g/up: the link leads in a circle", "all: the link", "gone: cannot follow", "latin: line 1 is not valid GBK", "Nothing was changed")
	s.Want(0, clitest.Words("get g/a"))
	s.Want(3, clitest.Words("get new"))
}

func TestCommandsResolveNamespacesAndDryRunsReportRefusals(t *testing.T) {
	t.Parallel()
	const password = "correct horse battery"
	server := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) {
		s.Auth, s.CapacityCheck, s.QuotaNamespace, s.QuotaMaxSize = true, true, 3, 100
	}))
	api := func(user string, status int, request, body string) {
		t.Helper()
		method, path, _ := strings.Cut(request, " ")
		req, err := http.NewRequestWithContext(t.Context(), method, server.URL+"/nacre/v1"+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.SetBasicAuth(user, password)
		req.Close = true
		res, err := http.DefaultTransport.RoundTrip(req)
		if err != nil {
			t.Fatal(err)
		}
		if res.Body.Close(); res.StatusCode != status {
			t.Errorf("%s as %s: status %d, want %d", request, user, res.StatusCode, status)
		}
	}
	api("nacos", 200, "POST /namespaces", `{"id":"a1","name":"staging"}`)
	api("nacos", 200, "POST /namespaces", `{"id":"b2","name":"payments"}`)
	api("nacos", 200, "PUT /schemas/ports", `{"namespaces":["staging"],"dataId":"*.json","schema":"{\"required\":[\"port\"]}","enforced":true}`)
	accounts, by := server.Users().Accounts, auth.Actor{User: "nacos"}
	if err := accounts.AddUser(t.Context(), by, "ci", password, "ci"); err != nil {
		t.Fatal(err)
	}
	for resource, action := range map[string]string{"a1:*:*": auth.Read, "a1:g:*": auth.Write, "payments:*:*": auth.ReadWrite} {
		if _, err := accounts.Permit(t.Context(), by, false, auth.Permission{Role: "ci", Resource: resource, Action: action}); err != nil {
			t.Fatal(err)
		}
	}
	api("ci", 200, "PUT /config?namespace=staging&group=g&dataId=a", `{"content":"1"}`)
	api("ci", 200, "GET /config?namespace=a1&group=g&dataId=a", "")
	api("ci", 403, "PUT /config?namespace=staging&group=other&dataId=a", `{"content":"1"}`)
	api("ci", 404, "GET /configs?namespace=payments", "") // a permission for this ID doesn't cover the namespace with this name
	api("nacos", 404, "GET /naming/services?namespace=stagin", "")
	api("nacos", 404, "GET /export?namespace=stagin", "")
	api("nacos", 200, "GET /configs?namespace=stagin&size=1", "") // the previous release's nacre import needs this

	s, dir := clitest.NewShell(t, server.URL), t.TempDir()
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+password)
	s.Want(0, clitest.Words("put g/a --content 2 -n staging --user ci"), "Updated a1/g/a")
	s.Want(0, clitest.Words("get staging/g/a -n a1"), "2")
	s.Want(1, clitest.Words("ls -n stagin --user ci"), "did you mean staging (ID a1)?")
	s.Want(1, clitest.Words("get g/a -n stagin --user ci"), "did you mean staging (ID a1)?")
	for _, command := range []string{"ls -q", "services", "search a", "get g/a", "history g/a", "diff --with staging"} {
		s.Want(3, clitest.Words(command+" -n stagin"), "namespace stagin not found, did you mean staging (ID a1)?")
	}
	s.Want(1, clitest.Words("put a --content 1 -n stagin"), "namespace stagin not found, did you mean staging (ID a1)?")
	publishAsApplication(s, "stagin/DEFAULT_GROUP/a")
	s.Want(0, clitest.Words("rm a -n stagin"))
	s.Want(0, clitest.Words("rollback a -n stagin"), "restored") // the history outlives the namespace

	write(t, dir, map[string]string{"g/b": "b", "g/c": "c", "g/d": "d", "g/big": strings.Repeat("x", 101), "g/r.json": "{}", "other/x": "x"})
	for _, command := range []string{"apply", "import"} {
		s.Want(1, []string{command, dir, "--dry-run", "--namespace", "staging", "--user", "ci"}, "the quota is 3", "allows 100", "ports", "may not change")
	}
	s.Want(1, []string{"import", dir, "--dry-run", "--namespace", "payments", "--create-namespace", "--user", "ci"}, "ROLE_ADMIN")
	write(t, dir, map[string]string{"g/d": "", "g/big": "", "g/r.json": "", "other/x": ""})
	dryRun := []string{"apply", dir, "--dry-run", "-n", "staging", "--user", "ci"}
	s.Want(4, dryRun)
	api("nacos", 200, "PUT /approvals?namespace=staging&required=true", "")
	s.Want(1, dryRun, "require an approval")
	s.Want(4, append(dryRun, "--request"))
	if n := server.Configs().CountIn("a1"); n != 1 {
		t.Errorf("after the dry runs, the namespace has %d configurations", n)
	}
}

func TestDocumentsOfGitRepositoryAreIgnored(t *testing.T) {
	t.Parallel()
	s, dir := clitest.NewShell(t, servertest.Start(t).URL), t.TempDir()
	write(t, dir, map[string]string{"README.md": "1", "license.txt": "1", "g/README.md": "1"})
	s.Want(0, []string{"apply", dir, "--name", "git"})
	write(t, dir, map[string]string{".git/HEAD": "1", "LICENSE": "2", "README.md": "2", "license.txt": "2", "g/README.md": "2"})
	s.Want(0, []string{"apply", dir, "--name", "git", "--prune"})
	s.Want(0, []string{"import", dir, "-n", "public"}, "LICENSE (documentation)")
	s.Want(3, clitest.Words("get LICENSE"))
	for name, want := range map[string]string{"README.md": "1", "license.txt": "2", "g/README.md": "2"} {
		s.Want(0, []string{"get", name}, want)
	}
}
