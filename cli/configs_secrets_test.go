package cli_test

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// startWithCIUser starts a server with logins and a user "ci", who may do an action on everything.
func startWithCIUser(t *testing.T, action string) (*servertest.Server, *clitest.Shell) {
	t.Helper()
	const password = "correct horse battery staple"
	server := servertest.Start(t, servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true }))
	by := auth.Actor{User: "nacos"}
	if err := server.Users().Accounts.AddUser(t.Context(), by, "ci", password, "cis"); err != nil {
		t.Fatal(err)
	}
	if _, err := server.Users().Accounts.Permit(t.Context(), by, false, auth.Permission{Role: "cis", Resource: "*:*:*", Action: action}); err != nil {
		t.Fatal(err)
	}
	s := clitest.NewShell(t, server.URL)
	s.Environ = append(s.Environ, "NACRE_PASSWORD="+password)
	return server, s
}

func TestCommandsSayWhatHappensToSecrets(t *testing.T) {
	t.Parallel()
	server, s := startWithCIUser(t, auth.ViewWrite)
	dir := t.TempDir()
	s.Stdin = "host: db\npassword: hunter2\n"
	write(t, dir, map[string]string{"shop/db.yaml": s.Stdin})
	s.Want(0, []string{"apply", dir})
	first := server.Configs().Revision()

	const unsure = "secrets can't be compared"
	s.Want(4, []string{"apply", dir, "--dry-run", "--user", "ci"}, unsure)
	s.Want(0, []string{"import", dir, "--namespace", "public", "--policy", "skip", "--user", "ci"}, unsure)
	s.Want(0, clitest.Words("put shop/db.yaml --user ci"), unsure)
	s.Stdin = "host: other\npassword: hunter2\n"
	s.Want(0, clitest.Words("put shop/db.yaml --user ci"), "changed host; can't compare the secret password")

	s.Stdin = "host: other\npassword: hunter3\n"
	s.Want(0, clitest.Words("put shop/db.yaml"))
	s.Want(4, clitest.Words("diff shop/db.yaml --user ci"), unsure)
	s.Want(4, clitest.Words("diff shop/db.yaml --user ci -o json"), "unsure")
	if out := s.Want(4, clitest.Words(fmt.Sprintf("diff shop/db.yaml --revision %d --user ci -o json", first))); strings.Contains(out, "unsure") {
		t.Errorf("a visible difference is unsure: %s", out)
	}
	s.Want(0, clitest.Words(fmt.Sprintf("diff shop/db.yaml --revision %d --user ci", server.Configs().Revision())))
	s.Stdin = s.Want(0, clitest.Words("get shop/db.yaml --user ci"))
	s.Want(0, clitest.Words("diff shop/db.yaml - --user ci"))

	s.Want(0, clitest.Words("put shop/db.yaml --tag secret"))
	s.Want(0, clitest.Words("put shop/db.yaml --tag web"), "keeps the tag secret")
	write(t, dir, map[string]string{".metadata.yml": "metadata:\n- group: shop\n  dataId: db.yaml\n  type: yaml\n  configTags: other\n"})
	s.Want(0, []string{"apply", dir, "--overwrite"}, "keeps the tag secret")
	if out := s.Want(0, clitest.Words("get shop/db.yaml --user ci")); strings.Contains(out, "host") {
		t.Errorf("a viewer reads %q", out)
	}

	// The placeholders of a list name their version, and still count as unchanged in later ones.
	s.Stdin, dir = "- name: a\n  password: hunter2\n  port: 1\n", t.TempDir()
	s.Want(0, clitest.Words("put shop/list.yaml"))
	s.Stdin = strings.Replace(s.Want(0, clitest.Words("get shop/list.yaml --user ci")), "port: 1", "port: 2", 1)
	write(t, dir, map[string]string{"shop/list.yaml": s.Stdin})
	s.Want(0, []string{"apply", dir, "--user", "ci"})
	revision := server.Configs().Revision()
	for _, user := range []string{"ci", "nacos"} {
		s.Want(0, []string{"apply", dir, "--dry-run", "--user", user})
		s.Want(0, []string{"import", dir, "--namespace", "public", "--user", user})
		s.Want(0, []string{"put", "shop/list.yaml", "--user", user})
	}
	if !strings.Contains(s.Stdin, "((hidden-") || server.Configs().Revision() != revision {
		t.Errorf("%q was published again", s.Stdin)
	}
}

func TestImportAddsTheTagSecretToEqualContent(t *testing.T) {
	t.Parallel()
	server, s := startWithCIUser(t, auth.Write)
	archive := filepath.Join(t.TempDir(), "a.zip")
	s.Want(0, clitest.Words("put shop/license --content abc --tag secret"))
	s.Want(0, []string{"export", "--namespace", "public", "--out", archive})
	for _, user := range []string{"nacos", "ci"} {
		server.CreateNamespaces(t, user)
		s.Want(0, clitest.Words("put "+user+"/shop/license --content abc"))
		run := []string{"import", archive, "--namespace", user, "--user", user}
		s.Want(1, run, "only attributes differ: tags")
		s.Want(0, append(run, "--policy", "overwrite", "--yes"))
		if !server.Configs().Item(config.Key{Namespace: user, Group: "shop", DataID: "license"}).Formal.IsSecret() {
			t.Errorf("%s: the tag is missing", user)
		}
	}
	s.Want(0, clitest.Words("put nacos/shop/license --content abc --tag secret --tag other"))
	s.Want(0, []string{"import", archive, "--namespace", "nacos"}, "only attributes differ: tags")
}

func TestExportPutsNoPlaceholderOverSecret(t *testing.T) {
	t.Parallel()
	_, s := startWithCIUser(t, auth.ViewWrite)
	dir := t.TempDir()
	write(t, dir, map[string]string{"db.yaml": "password: hunter2\n", "plain.yaml": "port: 1\n"})
	s.Want(0, []string{"apply", dir})
	const hidden = "1 configuration has hidden secrets"
	s.Want(0, []string{"export", "--user", "ci", "--out", filepath.Join(t.TempDir(), "all.zip")}, hidden)

	export := []string{"export", "--user", "ci", "--out", dir}
	s.Want(1, export, hidden, "db.yaml has a secret that the placeholder ((hidden)) would replace")
	s.Want(0, []string{"apply", dir, "--dry-run"}, "2 configurations are unchanged")
	s.Want(0, append(export, "--force"), "to be replaced (1)\n  db.yaml")
	s.Want(0, clitest.Words("set db.yaml port=2"))
	s.Want(0, export, "to be replaced (1)\n  db.yaml") // a placeholder may replace a placeholder
}

func TestApplyPrintsNoSecret(t *testing.T) {
	t.Parallel()
	s := clitest.NewShell(t, servertest.Start(t, servertest.With(func(s *settings.Settings) { s.SecretKeys = "code" })).URL)
	dir := t.TempDir()
	for n, c := range []struct{ stored, local, tag, says string }{
		{"password: Tulip1\npool: 20\n", "password: ((hidden))\npool: 30\n", "", "changed pool\n"},
		{"url: mysql://u:Tulip1@a/\npool: 20\n", "url: mysql://u:((hidden))@a/\npool: 30\n", "", "changed pool\n"},
		{"password: Tulip1\n", "password: Tulip2\n", "", "+password: ((hidden-changed))"},
		{"code: Tulip1\n", "code: Tulip2\n", "", "changed code\n"},
		{"password: Tulip1\n", "word: Tulip1\n", "", "+word: ((hidden))"},
		{"", "password: Tulip1\n", "", "+password: ((hidden))"},
		{"Tulip1: a\n", "Tulip2: b\n", "secret", "secret content"},
		{"a: 1\n", "Tulip1: a\nTulip1: b\n", "secret", "duplicate key"},
		{"password: Tulip1\n", "password: *Tulip2\n", "", "not valid"},
		{"password: Tulip1\n", "password: \"Tulip2\nport: 1\n", "", "not valid"},
	} {
		name := fmt.Sprintf("shop/%d.yaml", n)
		if s.Stdin = c.stored; c.stored != "" {
			s.Want(0, clitest.Words("put "+name+" --tag "+cmp.Or(c.tag, "web")))
		}
		folder := filepath.Join(dir, fmt.Sprint(n))
		write(t, folder, map[string]string{name: c.local})
		for _, command := range []string{"apply --dry-run --diff", "apply --dry-run --diff -o json", "import -n public --dry-run"} {
			_, stdout, stderr := s.Run(append(clitest.Words(command), folder)...)
			out := stdout + stderr
			if c.tag != "" && strings.HasPrefix(command, "import") { // the folder lacks the tag
				continue
			}
			if strings.Contains(out, "Tulip") || command == "apply --dry-run --diff" && !strings.Contains(out, c.says) {
				t.Errorf("%s of %q over %q prints\n%s\nwant %q and no secret", command, c.local, c.stored, out, c.says)
			}
		}
	}
	s.Stdin = "password: ((hidden))\npool: 30\n"
	s.Want(0, clitest.Words("put shop/0.yaml"), "changed pool\n")
}

// TestSecretsStayWithTheirBlocks changes a file as a user who can't read its passwords.
func TestSecretsStayWithTheirBlocks(t *testing.T) {
	t.Parallel()
	_, s := startWithCIUser(t, auth.ViewWrite)
	block := func(name, host, password string) string {
		return fmt.Sprintf("%s:\n  url: %s\n  user: u%[2]s\n  password: %s\n", name, host, password)
	}
	check := func(step, want string) {
		t.Helper()
		if got := s.Want(0, clitest.Words("get shop/db.yaml")); got != want {
			t.Fatalf("after %s, the file is %q, want %q", step, got, want)
		}
	}
	const hidden = "((hidden))"
	s.Stdin = block("master", "m", "m-zebra") + block("slave", "s", "s}zebra")
	s.Want(0, clitest.Words("put shop/db.yaml"))
	export := s.Want(0, clitest.Words("get shop/db.yaml --user ci"))
	if want := block("master", "m", hidden) + block("slave", "s", hidden); export != want {
		t.Fatalf("the viewer gets %q, want %q", export, want)
	}

	dir := t.TempDir()
	write(t, dir, map[string]string{"shop/db.yaml": block("slave", "m", hidden) + block("master", "s", hidden)})
	for range 2 {
		s.Want(0, []string{"apply", dir, "--user", "ci"})
		check("applying swapped names", block("slave", "m", "m-zebra")+block("master", "s", "s}zebra"))
	}
	s.Want(0, clitest.Words("set shop/db.yaml slave.url=s slave.user=us master.url=m master.user=um --user ci"))
	check("setting keys", block("slave", "s", "m-zebra")+block("master", "m", "s}zebra"))

	s.Stdin = "master: {url: s, user: new, password: ((hidden))}\n"
	s.Want(1, clitest.Words("put shop/db.yaml --user ci"), "line 1", "in line 8 or in line 4", "enter the value")
	s.Stdin = "master: {url: m, user: um, password: ((hidden))}\n"
	s.Want(0, clitest.Words("put shop/db.yaml --user ci"))
	check("putting it in brackets", "master: {url: m, user: um, password: \"s}zebra\"}\n")
}
