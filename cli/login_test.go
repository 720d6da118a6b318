package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/server/auth"
	"github.com/nacre-server/nacre/server/servertest"
	"github.com/nacre-server/nacre/server/settings"
)

const password = "correct horse battery"

func withLogin() []servertest.Option {
	return []servertest.Option{servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true })}
}

func TestLoginSavesATokenThatCommandsUse(t *testing.T) {
	closed, open := servertest.Start(t, withLogin()...), servertest.Start(t)
	home := t.TempDir()
	s := &shell{t: t, env: []string{"HOME=" + home}}
	s.want(0, words("context"), "No contexts")
	s.want(1, []string{"ls", "--server", closed.URL}, "nacre login "+closed.URL, "NACRE_PASSWORD")
	s.want(2, []string{"login", strings.Replace(closed.URL, "//", "//nacos:secret@", 1)}, "must not contain a user or password")
	s.stdin = "wrong\n"
	s.want(1, []string{"login", closed.URL}, "login of nacos failed")
	s.stdin = password + "\n"
	s.want(0, []string{"login", closed.URL + "/", "--name", "prod", "-n", "public"}, "Logged in to "+closed.URL+" as nacos until ", "Context prod")
	s.want(0, words("ls"), "No configurations")
	s.want(0, words("put a --content 1"))
	s.want(0, words("get a -o json"), `"modifiedBy": "nacos"`)
	s.want(0, []string{"ls", "--server", closed.URL}, "a")
	s.want(2, words("export --everything"), "set --user and the password in NACRE_PASSWORD")
	if err := closed.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "guest", password, "guests"); err != nil {
		t.Fatal(err)
	}
	guest := &shell{t: t, env: []string{"HOME=" + t.TempDir(), "NACRE_SERVER=" + closed.URL, "NACRE_PASSWORD=" + password}}
	for _, command := range []string{"import . --namespace prod", "apply . -n prod", "diff --with prod"} {
		guest.want(1, append(words(command), "--user", "guest"), `user "guest" may not read`)
	}
	s.want(1, words("doctor"), "logged in as nacos") // gRPC of test servers has another port

	file := filepath.Join(home, ".config/nacre/contexts.yml")
	text, err := os.ReadFile(file)
	if err != nil || strings.Contains(string(text), password) {
		t.Errorf("the file with the contexts: %v\n%s", err, text)
	}
	if info, _ := os.Stat(file); info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v", info.Mode())
	}

	s.want(0, []string{"login", open.URL, "--name", "test"}, "requires no login")
	s.want(3, words("get a"), "not found")
	s.want(0, words("get a --server prod"), "1")
	s.want(2, words("get a --server prd"), "your contexts are prod, test")
	s.want(0, words("context use prod"))
	s.want(0, words("get a"), "1")
	s.want(0, words("context"), "*  prod", "test")
	s.env = append(s.env, "NACRE_SERVER="+open.URL)
	s.want(3, words("get a"), "not found")
	s.env = []string{"HOME=" + home, "NACRE_PASSWORD=wrong"}
	s.want(1, words("get a"), "the password in NACRE_PASSWORD")
	s.env = s.env[:1]

	stale := strings.Replace(string(text), "token: ", "token: x", 1)
	if err := os.WriteFile(file, []byte(stale), 0o600); err != nil {
		t.Fatal(err)
	}
	s.want(1, words("ls"), "Your login to prod has expired. Log in again with `nacre login prod`.")
	s.want(0, words("login prod"), "Logged in")
	s.want(0, words("ls"))
	s.want(0, words("logout"), "Removed prod")
	s.want(1, words("logout"), "not logged in")

	if err := os.WriteFile(file, []byte("contexts: [\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.want(1, words("ls"), file)
	s.want(0, []string{"ls", "--server", open.URL})
}

func TestConcurrentLoginsKeepEachOther(t *testing.T) {
	server := servertest.Start(t)
	s := &shell{t: t, env: []string{"XDG_CONFIG_HOME=" + t.TempDir()}}
	var all sync.WaitGroup
	for _, name := range []string{"a", "b", "c", "d"} {
		all.Go(func() { s.run("login", server.URL, "--name", name) })
	}
	all.Wait()
	s.want(0, words("context -o json"), `"a"`, `"b"`, `"c"`, `"d"`)
}

func TestWordsOfOtherTools(t *testing.T) {
	s := newShell(t, servertest.Start(t))
	file := filepath.Join(t.TempDir(), "f")
	if err := os.WriteFile(file, []byte("x: 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.want(0, []string{"config-set", "a.yaml", "orders", "-f", file}, "Created public/orders/a.yaml")
	s.want(0, words("config-get a.yaml orders"), "x: 1")
	s.want(0, words("config-list -q"), "public/orders/a.yaml")
	s.want(0, words("kv get orders/a.yaml"), "x: 1")
	s.want(0, words("kv delete orders/a.yaml"), "Deleted")
	s.want(0, words("config list"))
}
