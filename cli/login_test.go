package cli_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

const password = "correct horse battery"

func withLogin() []servertest.Option {
	return []servertest.Option{servertest.AdminPassword(password), servertest.With(func(s *settings.Settings) { s.Auth = true })}
}

func TestLoginSavesTokenForLaterCommands(t *testing.T) {
	t.Parallel()
	closed, open := servertest.Start(t, append(withLogin(), servertest.OnOwnHost())...), servertest.Start(t)
	home := t.TempDir()
	s := &clitest.Shell{T: t, Environ: []string{"HOME=" + home}}
	s.Want(0, clitest.Words("context"), "No contexts")
	s.Want(1, []string{"ls", "--server", closed.URL}, "nacre login "+closed.URL, "NACRE_PASSWORD")
	s.Want(2, []string{"login", strings.Replace(closed.URL, "//", "//nacos:secret@", 1)}, "must not contain a user or password")
	s.Stdin = "wrong\n"
	s.Want(1, []string{"login", closed.URL}, "login of nacos failed")
	s.Stdin = password + "\n"
	s.Want(0, []string{"login", closed.URL + "/", "--name", "prod", "-n", "public"}, "Logged in to "+closed.URL+" as nacos until ", "Context prod")
	s.Want(0, clitest.Words("ls"), "No configurations")
	s.Want(0, clitest.Words("put a --content 1"))
	s.Want(0, clitest.Words("get a -o json"), `"modifiedBy": "nacos"`)
	s.Want(0, []string{"ls", "--server", closed.URL}, "a")
	s.Want(0, clitest.Words("export --everything --out -"), "exported all data")
	if err := closed.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "guest", password, "guests"); err != nil {
		t.Fatal(err)
	}
	guest := &clitest.Shell{T: t, Environ: []string{"HOME=" + t.TempDir(), "NACRE_SERVER=" + closed.URL, "NACRE_PASSWORD=" + password}}
	for _, command := range []string{"import . --namespace prod", "apply . -n prod", "diff --with prod"} {
		guest.Want(1, append(clitest.Words(command), "--user", "guest"), `user "guest" may not view`)
	}
	s.Want(1, clitest.Words("doctor"), "logged in as nacos") // test servers use a non-default gRPC port

	file := filepath.Join(home, ".config/nacre/contexts.yml")
	text, err := os.ReadFile(file)
	if err != nil || strings.Contains(string(text), password) {
		t.Errorf("the file with the contexts: %v\n%s", err, text)
	}
	if info, _ := os.Stat(file); info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v", info.Mode())
	}

	s.Want(0, []string{"login", open.URL, "--name", "test"}, "requires no login", "NACRE_PASSWORD")
	s.Want(3, clitest.Words("get a"), "not found")
	s.Want(0, clitest.Words("get a --server prod"), "1")
	s.Want(2, clitest.Words("get a --server prd"), "your contexts are prod, test")
	s.Want(0, clitest.Words("context use prod"))
	s.Want(0, clitest.Words("get a"), "1")
	s.Want(0, clitest.Words("context"), "*  prod", "test")
	s.Environ = append(s.Environ, "NACRE_SERVER="+open.URL)
	s.Want(3, clitest.Words("get a"), "not found")
	s.Environ = []string{"HOME=" + home, "NACRE_PASSWORD=wrong"}
	s.Want(1, clitest.Words("get a"), "the password in NACRE_PASSWORD")
	s.Environ = s.Environ[:1]

	stale := strings.Replace(string(text), "token: ", "token: x", 1)
	if err := os.WriteFile(file, []byte(stale), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Want(1, clitest.Words("ls"), "Your login to prod has expired. Log in again with `nacre login prod`.")
	s.Want(0, clitest.Words("login prod"), "Logged in")
	s.Want(0, clitest.Words("ls"))
	s.Want(2, clitest.Words("logout prod --all"), "omit it to remove only prod")
	copied, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	useCopy := func() {
		if err := os.WriteFile(file, copied, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s.Want(0, clitest.Words("logout"), "Removed prod")
	s.Want(1, clitest.Words("logout"), "not logged in")
	useCopy()
	s.Want(1, clitest.Words("ls"), "Log in again with `nacre login prod`.")
	s.Want(0, clitest.Words("logout"), "Removed prod")
	useCopy()
	if err := closed.Stop(); err != nil {
		t.Fatal(err)
	}
	s.Want(1, clitest.Words("logout"), "the login of prod stays valid on the server until ")
	s.Want(1, clitest.Words("logout"), "not logged in")

	if err := os.WriteFile(file, []byte("contexts: [\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Want(1, clitest.Words("ls"), file)
	s.Want(0, []string{"ls", "--server", open.URL})
}

func TestConcurrentLoginsSaveAllContexts(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t)
	s := &clitest.Shell{T: t, Environ: []string{"XDG_CONFIG_HOME=" + t.TempDir()}}
	var all sync.WaitGroup
	for _, name := range []string{"a", "b", "c", "d"} {
		all.Go(func() { s.Run("login", server.URL, "--name", name) })
	}
	all.Wait()
	s.Want(0, clitest.Words("context -o json"), `"a"`, `"b"`, `"c"`, `"d"`)
}

func TestLoginPromptsForPassword(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, withLogin()...)
	s := &clitest.Shell{T: t, Environ: []string{"HOME=" + t.TempDir()}}
	x := s.InTerminal("login", server.URL)
	x.Await("User [nacos]: ", "nacos")
	x.Await("Password of nacos: ", password)
	x.Await("Logged in to "+server.URL, "")
	x.Exit(0)
	x.Mu.Lock()
	defer x.Mu.Unlock()
	if strings.Contains(x.All.String(), password) {
		t.Error("the password was echoed")
	}
}

func TestAdvisedLoginWorksOnOpenServer(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, servertest.AdminPassword(password))
	home := t.TempDir()
	s := &clitest.Shell{T: t, Environ: []string{"HOME=" + home, "NACRE_SERVER=" + server.URL}}
	backup := []string{"backup", filepath.Join(home, "backup.gz")}
	advice := "`nacre login " + server.URL + " --keep-current`"
	s.Want(2, backup, advice)
	s.Want(1, clitest.Words("user ls --user anna"), "`nacre login "+server.URL+" --keep-current --user anna`")

	typePassword := func(typed, answer string, code int) {
		x := s.InTerminal("login", server.URL)
		x.Await("User [nacos]: ", "nacos")
		x.Await("Password of nacos: ", typed)
		x.Await(answer, "")
		x.Exit(code)
	}
	typePassword("wrong", "incorrect user name or password", 1)
	typePassword("\n", "No login was stored", 0)
	s.Want(1, clitest.Words("user ls"), strings.Replace(advice, "http://", "", 1)) // the name of the context
	typePassword(password, "Logged in to", 0)
	s.Want(0, backup)
	s.Want(0, clitest.Words("user ls"), "nacos")

	// A script gets the same output and exit code, whether or not its login succeeds.
	want := "Connected to " + server.URL + ", which requires no login.\nContext ci is now the current one.\n"
	for _, c := range []struct {
		stdin string
		code  int
	}{{"", 1}, {"wrong", 1}, {password, 0}} {
		s.Stdin = c.stdin
		if got := s.Want(0, []string{"login", server.URL, "--name", "ci", "--user", "nacos"}); got != want {
			t.Errorf("with the password %q: %s", c.stdin, got)
		}
		s.Want(c.code, clitest.Words("user ls"))
	}

	file := filepath.Join(home, ".config/nacre/contexts.yml")
	text, err := os.ReadFile(file)
	if err != nil || strings.Contains(string(text), password) {
		t.Fatalf("the file with the contexts: %v\n%s", err, text)
	}
	expired := regexp.MustCompile(`expires-ms: \d+`).ReplaceAll(text, []byte("expires-ms: 1"))
	if err := os.WriteFile(file, expired, 0o600); err != nil {
		t.Fatal(err)
	}
	s.Want(0, clitest.Words("ls"))
	s.Want(1, clitest.Words("user ls"), "`nacre login ci --keep-current`")
}

func TestLoginOnOpenServerOnlyAddsRights(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, servertest.AdminPassword(password))
	with := func(variable string) *clitest.Shell {
		return &clitest.Shell{T: t, Environ: []string{"NACRE_SERVER=" + server.URL, variable}, Stdin: password}
	}
	anonymous, person := with("USER=alice"), with("NACRE_PASSWORD="+password)
	person.Want(0, clitest.Words("user add viewer public=v"))
	reader := with("NACRE_TOKEN=" + person.Want(0, clitest.Words("token create reader --namespace public --access read")))
	admin := with("NACRE_TOKEN=" + person.Want(0, clitest.Words("token create admin --access admin")))
	check := func(s *clitest.Shell, line string, wantCode, hints int) {
		t.Helper()
		code, _, stderr := s.Run(clitest.Words(line)...)
		misleads := strings.Contains(stderr, "nacre login") || strings.Contains(stderr, "ran as")
		if code != wantCode || strings.Count(stderr, "your login") != hints || misleads {
			t.Errorf("%s: exit %d, want %d with %d hints about the login\n%s", line, code, wantCode, hints, stderr)
		}
	}
	check(anonymous, "put a --content 1", 0, 0)
	check(reader, "put a --content 2", 0, 0)
	check(person, "get a --user viewer", 0, 0)
	check(with("NACRE_TOKEN=wrong"), "get a", 0, 0)
	check(person, "token ls --user viewer", 0, 0)
	check(person, "get a", 0, 0)
	check(admin, "get a", 0, 0)
	check(with("NACRE_PASSWORD=wrong"), "get a", 0, 0)

	for _, path := range []string{"rollout-default?namespace=public&guarded=true", "approvals?namespace=public&required=true"} {
		for user, want := range map[string]int{"viewer": http.StatusForbidden, "nacos": http.StatusOK} {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, server.URL+"/nacre/v1/"+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.SetBasicAuth(user, password)
			req.Close = true
			resp, err := http.DefaultClient.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			resp.Body.Close()
			if resp.StatusCode != want {
				t.Errorf("%s as %s: %s, want %d", path, user, resp.Status, want)
			}
		}
	}
	check(anonymous, "put a --content 3", 1, 0)
	check(with("NACRE_TOKEN=wrong"), "put a --content 3", 1, 1)
	person.Want(1, clitest.Words("put a --content 3"))
	person.Want(1, clitest.Words("put a --content 3 --emergency urgent --user viewer"))
	person.Environ = append(person.Environ, "USER=claimed")
	check(person, "put a --content 3 --emergency urgent", 0, 0)
	if history := person.Want(0, clitest.Words("history a"), "urgent"); strings.Contains(history, "claimed") {
		t.Errorf("an approval was skipped under another name:\n%s", history)
	}
	anonymous.Want(1, clitest.Words("rollback a --request"), "nacre login")
	person.Want(0, clitest.Words("rollback a --request"), "Opened request")
}

func TestWriteNamesTheUserOfAVariable(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, withLogin()...)
	s := &clitest.Shell{T: t, Environ: []string{"HOME=" + t.TempDir()}, Stdin: password + "\n"}
	s.Want(0, []string{"login", server.URL, "--name", "prod"})
	token := strings.TrimSpace(s.Want(0, clitest.Words("token create ci --access write -n public")))
	for variable, want := range map[string]string{
		"UNRELATED=x":                "",
		"NACRE_PASSWORD=" + password: "Server: prod (" + server.URL + "), as nacos with NACRE_PASSWORD\n",
		"NACRE_TOKEN=" + token:       "Server: prod (" + server.URL + "), as nacos with NACRE_TOKEN\n",
	} {
		with := &clitest.Shell{T: t, Environ: append([]string{variable}, s.Environ...)}
		if _, _, got := with.Run("put", "a.txt", "--content", variable[:7]); got != want {
			t.Errorf("a write prints %q, want %q", got, want)
		}
		if _, _, got := with.Run("get", "a.txt"); got != "" {
			t.Errorf("a read prints %q, want nothing", got)
		}
	}
}
