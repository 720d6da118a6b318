package cli_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/cli/internal/clitest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/ops"
)

// twoServers is a user with the contexts test and production. The latter is current, and any request to it fails the test.
type twoServers struct {
	*clitest.Shell
	// aim has the flags, and `variables` the environment, with which the user selects Test.
	aim       string
	variables []string
	// byDefault means that the user makes Test the current context for each command instead.
	byDefault bool
}

func newTwoServers(t *testing.T, url string) *twoServers {
	production := serve(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("Production got %s %s", r.Method, r.URL) })
	address := strings.TrimPrefix(production.Environ[0], "NACRE_SERVER=")
	home := t.TempDir()
	write(t, home, map[string]string{
		"nacre/contexts.yml": "{current: production, contexts: {production: {url: '" + address + "'}, test: {url: '" + url + "', token: expired}}}",
		"it's temporary/a":   "1",
	})
	environ := []string{"XDG_CONFIG_HOME=" + home, "TMPDIR=" + filepath.Join(home, "it's temporary")}
	return &twoServers{Shell: &clitest.Shell{T: t, Environ: environ, Stdin: password}, aim: "--server test"}
}

// onTest runs a command that is aimed at Test, and returns all its output.
func (u *twoServers) onTest(line string) string {
	if u.byDefault {
		u.Want(0, clitest.Words("context use test"))
		defer u.Want(0, clitest.Words("context use production"))
	}
	shell := clitest.Shell{T: u.T, Environ: slices.Concat(u.Environ, u.variables)}
	_, stdout, stderr := shell.Run(clitest.Words(line + " " + u.aim)...)
	return stdout + stderr
}

// paste runs the advised command that begins with `start`, and expects a text in its output.
func (u *twoServers) paste(output, start, want string) {
	u.T.Helper()
	u.Want(0, u.advised(output, start), want)
	u.Want(0, clitest.Words("context"), "*  production")
}

// advised returns the arguments of the advised command that begins with `start`.
func (u *twoServers) advised(output, start string) []string {
	u.T.Helper()
	found := regexp.MustCompile("nacre (" + start + ".*?)(`|\n| deletes it| undoes all| with --to)").FindStringSubmatch(output)
	if found == nil {
		u.T.Fatalf("no advice to run %s in\n%s", start, output)
	}
	args := regexp.MustCompile(`(?:'[^']*'|\\'|[^ '])+`).FindAllString(found[1], -1)
	for i := range args {
		args[i] = strings.NewReplacer(`\'`, "'", "'", "").Replace(args[i])
	}
	return args
}

func TestAdviceLeavesTheOtherServerUntouched(t *testing.T) {
	t.Parallel()
	for name, choose := range map[string]func(u *twoServers, url string){
		"context":  func(*twoServers, string) {},
		"address":  func(u *twoServers, url string) { u.aim = "--server " + url },
		"variable": func(u *twoServers, _ string) { u.aim, u.variables = "", []string{"NACRE_SERVER=test"} },
		"default":  func(u *twoServers, _ string) { u.aim, u.byDefault = "", true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server, dir := servertest.Start(t, withLogin()...), t.TempDir()
			server.CreateNamespaces(t, "test", "prod")
			u := newTwoServers(t, server.URL)
			choose(u, server.URL)
			u.Environ = append(u.Environ, editor(t, `echo edited >"$1"; exit 1`)...)
			write(t, dir, map[string]string{"g/a": "1", "g/b": "1"})

			u.paste(u.onTest("ls"), "login", "Logged in to "+server.URL)
			u.paste(u.onTest("edit -n test -g g a"), "put", "Created test/g/a")
			u.paste(u.onTest("rollback -n test -g g a"), "rm", "Deleted test/g/a")
			u.onTest("put test/g/a --content 0")
			u.onTest("put test/g/a --content 0 --desc described")
			u.paste(u.onTest("rollback -n test -g g a"), "history", "REVISION")
			u.paste(u.onTest("namespaces rm test"), "ls", "test/g/a")
			u.onTest("put test/g/b --content 0")
			u.onTest("apply -n test " + dir)
			u.paste(u.onTest("rollback -n test -g g a --dry-run"), "rollback -n", "g/b")

			u.onTest("put prod/g/c --content 1")
			u.onTest("put test/DEFAULT_GROUP/NAME --content 1")
			imported := u.onTest("import -n test --policy overwrite " + dir)
			u.paste(imported, "rm", "Deleted test/DEFAULT_GROUP/NAME")
			u.paste(imported, "promote", "prod")

			u.onTest("put g/a --content 1")
			startApps(server, 0, 10)
			u.paste(u.onTest("put g/a --content 2 --rollout 10,100 --step 1h --wait 1ms"), "rollout ls", "public/g/a")
			u.paste(u.onTest("put -g g a --content 1"), "rollout rollback", "rolled back")
		})
	}
}

func TestQuestionsAndWritesNameTheirServer(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, withLogin()...)
	server.CreateNamespaces(t, "dev")
	u, label := newTwoServers(t, server.URL), "test ("+server.URL+")"
	x := u.InTerminal("login", "test", "--keep-current", "--user", "nacos")
	x.Await("On "+label+": Password of nacos: ", password)
	x.Exit(0)

	const file = "advice_test.go"
	x = u.InTerminal("put", "--server", "test", "-n", "dev", "-g", "g", "-m", "run nacre rm a", file)
	x.Await(file+" "+file+"`", "")
	x.Exit(2)
	x.Mu.Lock()
	screen := x.All.String()
	x.Mu.Unlock()
	u.paste(screen, "put", "Created dev/g/"+file)
	u.Want(0, clitest.Words("history --server test -o json dev/g/"+file), `"run nacre rm a"`)
	content, err := os.ReadFile(file)
	if err != nil || u.onTest("get dev/g/"+file) != string(content) {
		t.Errorf("get prints more than the content, or another one: %v", err)
	}

	for _, line := range []string{"put a.yml --content x:", "set a.yml y=1 -o json", "namespaces create qa", "token create ci --access admin"} {
		code, stdout, stderr := u.Run(clitest.Words(line + " --server test")...)
		if code != 0 || strings.Contains(stdout, label) || strings.Count(stderr, "Server: "+label+"\n") != 1 {
			t.Errorf("%s: exit %d\nstdout: %sstderr: %s", line, code, stdout, stderr)
		}
	}
	x = u.InTerminal("rm", "a.yml", "--server", server.URL)
	x.Await("On "+label+": Delete public/DEFAULT_GROUP/a.yml? [y/N]", "n")
	x.Exit(1)

	u.Want(2, []string{"login", server.URL, "--name", "production", "--keep-current"}, "has another address")
	// Scripts rely on a plain login selecting the server, also one that is already stored.
	u.Want(0, clitest.Words("login test"), "Context test is now the current one.")
	u.Want(0, clitest.Words("get a.yml"))
	u.Environ = append(u.Environ, "NACRE_PASSWORD=of production")
	u.Want(1, clitest.Words("login test"), "came from NACRE_PASSWORD")
	u.Want(1, clitest.Words("ls"), "Unset it to use your login to test")
}

func TestAdviceForAdministratorsKeepsItsServer(t *testing.T) {
	t.Parallel()
	backupDir := servertest.With(func(s *settings.Settings) { s.BackupDir = t.TempDir() })
	server := servertest.Start(t, append(withLogin(), backupDir)...)
	u := newTwoServers(t, server.URL)
	u.paste(u.onTest("doctor"), "login", "Logged in to "+server.URL)
	u.Want(3, u.advised(u.onTest("restore a b"), "backups"), "no backups found")

	u.Want(0, clitest.Words("user add anna --server test"))
	u.paste(strings.Replace(u.onTest("user revoke anna public=w"), "RESOURCE=ACTIONS", "public=r", 1), "user grant", "anna")

	source := servertest.Start(t)
	status := u.advised(u.onTest("migrate follow --instances --once "+source.URL), "migrate status")
	u.Want(4, status, "Nacre refuses them without one") // only Test requires a login

	newToken := func(name string) string {
		return regexp.MustCompile(`nacre_\w+`).FindString(u.onTest("token create --access admin " + name))
	}
	first, second := newToken("first"), newToken("second")
	u.variables = []string{"NACRE_PASSWORD=" + password}
	u.onTest("token create first --user anna -n public")
	u.paste(u.onTest("token revoke first"), "token ls", "anna")

	u.Stdin = first
	u.Want(2, clitest.Words("login test --token --user anna"), "the API token belongs to nacos")
	u.Want(0, clitest.Words("login test --token --keep-current"))
	u.onTest("token revoke first --owner nacos")
	u.variables, u.Stdin = nil, second
	for _, refusal := range []string{u.onTest("ls"), u.onTest("doctor")} {
		if !strings.Contains(refusal, "no longer valid") {
			t.Errorf("a revoked token is reported as:\n%s", refusal)
		}
		u.paste(refusal, "login test --token", "Logged in to "+server.URL)
	}
}

//nacre:test programs
func TestAdviceOfEditRespectsOtherChangesAndApprovals(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, withLogin()...)
	u := newTwoServers(t, server.URL)
	u.paste(u.onTest("ls"), "login", "Logged in")
	u.onTest("put a --content base")
	colleague := clitest.AsNacre + "=1 '" + clitest.Executable(t) + "' put a --content theirs --server test"
	u.Environ = append(u.Environ, editor(t, `echo mine >"$1"; `+colleague)...)
	conflict := u.onTest("edit a")
	if !strings.Contains(conflict, "would overwrite the other change") {
		t.Errorf("no warning in\n%s", conflict)
	}
	u.Want(4, u.advised(conflict, "diff"), "-theirs", "+mine")
	u.onTest("put a --content later")
	u.Want(5, u.advised(conflict, "put"))
	u.paste(u.onTest("edit a"), "put", "Updated")

	u.onTest("put a --content theirs")
	o := server.Ops()
	admin := o.CallerOf(server.Users().User("nacos"), ops.Origin{})
	if err := o.Requests.SetPolicy(t.Context(), admin, "public", true); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"user add anna --server test", "user grant anna public=rw --server test", "login test --user anna --keep-current"} {
		u.Want(0, clitest.Words(line))
	}
	u.Want(1, clitest.Words("put a --content mine --server test"), "by adding --request to your put")
	u.paste(u.onTest("edit a"), "put", "Opened request 1")
}
