//nacre:test system

// Package manual tests the commands in the documentation: the README and the pages in docs and packaging.
//
// The tests run each code block marked ```sh. If a ```text block follows directly, the output must match it, where …
// stands for any text. The guides run in the README's order, in one folder and on the tutorial's server, which replaces
// all server addresses in the commands. Only nacos.example.com and production.example.com are other servers,
// and the guide for moving from Nacos has an empty one.
// `nacre serve` doesn't start a server, but checks the settings.
//
// Each guide starts without variables or a stored login, so it must say how to log in. `nacre login` gets the
// administrator's password on its standard input.
//
// Blocks marked ```sh check need other programs or machines. The tests don't run them, but check that their commands,
// flags and paths exist.
//
// The runbooks and the blocks marked ```sh trial, ```sh quickstart, ```sh mirror or ```sh watch have tests of their own.
// e2e/rehearsal runs the blocks marked ```sh production, and packaging/test-single-server.sh those marked ```sh server.
package manual

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/internal/testutil/await"
)

const (
	root = "../.."
	// maxUnrun is the maximum number of ```sh check blocks in all pages.
	maxUnrun = 20
	password = "mother of pearl 42"
)

var binary string

func TestMain(m *testing.M) {
	if binary = os.Getenv("NACRE"); binary != "" {
		os.Exit(m.Run())
	}
	os.Exit(process.Main(m, &binary))
}

// programs lists the programs that the commands may use, besides curl and nacre. Other programs could modify the
// machine.
var programs = strings.Fields("sh base64 cat chmod cp cut date diff env find grep gzip head ls md5sum mkdir mv od openssl rm sed sleep sort tail tee touch tr true wc zcat")

// pages returns the paths of all pages, relative to the root of the repository.
func pages(t *testing.T) []string {
	t.Helper()
	var all []string
	for _, pattern := range []string{"README*.md", "docs/*.md", "docs/reference/*.md", "packaging/*.md"} {
		paths, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			page, err := filepath.Rel(root, path)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, filepath.ToSlash(page))
		}
	}
	return all
}

var pageLink = regexp.MustCompile(`\]\((docs/[^)#]+\.md)\)`)

// guides returns the pages in the README's table of contents, in its order.
func guides(t *testing.T) []string {
	t.Helper()
	_, contents, _ := strings.Cut(read(t, "README.md"), "\n## Documentation\n")
	var all []string
	for _, m := range pageLink.FindAllStringSubmatch(contents, -1) {
		all = append(all, m[1])
	}
	if len(all) == 0 || all[0] != tutorial {
		t.Fatalf("the README lists the pages %q, want the tutorial first", all)
	}
	return all
}

func TestGuidesWorkInOrder(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	followTutorial(t, s)
	for _, page := range guides(t)[1:] {
		switch page {
		case runbooks:
		case "docs/migrate-from-nacos.md": // its first step starts an empty server
			newShell(t).follow(t, page)
		default:
			s.follow(t, page)
		}
	}
}

// TestOtherPagesWork runs the pages that the table of contents doesn't list, such as the README, each on a new server.
func TestOtherPagesWork(t *testing.T) {
	t.Parallel()
	listed := guides(t)
	for _, page := range pages(t) {
		if slices.Contains(listed, page) || len(parse(read(t, page)).run) == 0 {
			continue
		}
		t.Run(page, func(t *testing.T) {
			t.Parallel()
			newShell(t).follow(t, page)
		})
	}
}

// follow runs the blocks of a page, without the variables and logins of earlier pages.
func (s *shell) follow(t *testing.T, page string) {
	t.Helper()
	s.home = t.TempDir()
	for _, b := range parse(read(t, page)).run {
		got, err := s.run(t, b.script)
		if err != nil {
			t.Errorf("%s:%d: %v\n%s\n%s", page, b.line, err, b.script, got)
		} else if b.output != nil && !matches(*b.output, got) {
			t.Errorf("%s:%d: the output is\n%s\nthe page shows\n%s", page, b.line, got, *b.output)
		}
	}
}

// shell runs commands as if a user pasted them into a terminal.
type shell struct {
	server *process.Process
	nacos  string // address that replaces http://nacos.example.com:8848, "" until a block needs it
	prod   string // likewise for productionAddress
	dir    string // working directory
	bin    string // the only folder in PATH
	home   string // folder with the stored logins, and the variables that earlier blocks exported
}

// newShell starts a server, which gets the variables in `env`.
func newShell(t *testing.T, env ...string) *shell {
	t.Helper()
	curl, err := exec.LookPath("curl")
	if err != nil {
		t.Skip("curl is not installed")
	}
	s := &shell{dir: t.TempDir(), bin: t.TempDir(), home: t.TempDir()}
	s.server = process.Start(t, process.Config{Binary: binary, Dir: t.TempDir(), Env: append(env, "NACRE_ADMIN_PASSWORD="+password)})
	for _, name := range programs {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(path, filepath.Join(s.bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	address := strings.TrimPrefix(s.server.URL, "http://")
	// A process that is forked meanwhile would keep a script open for writing, and then it can't be executed.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	for name, script := range map[string]string{
		"curl": fmt.Sprintf("exec '%s' --noproxy '*' --connect-to '::%s' \"$@\"", curl, address),
		"nacre": `[ "$1" != serve ] || { shift; exec '` + binary + `' config check "$@" >/dev/null; }
[ "$1" != login ] || { echo '` + password + `' | '` + binary + `' "$@" --user nacos; exit; }
exec '` + binary + `' "$@"`,
	} {
		if err := os.WriteFile(filepath.Join(s.bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// serverAddress matches the addresses of servers in examples.
var serverAddress = regexp.MustCompile(`https?://[a-z0-9.-]+:8848`)

// run returns the standard output of a script, or all output if it fails.
func (s *shell) run(t *testing.T, script string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), await.Limit)
	defer cancel()
	cmd := s.command(ctx, t, script)
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stdout.String() + stderr.String(), err
	}
	return stdout.String(), nil
}

// start runs a script in another terminal, with its standard output in the file `log`. The result presses Ctrl+C there.
func (s *shell) start(t *testing.T, script, log string) (interrupt func()) {
	t.Helper()
	cmd := s.command(t.Context(), t, "exec >"+log+"\n"+script)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	interrupt = sync.OnceFunc(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) // it may have ended
		_ = cmd.Wait()                                     // the signal is its error
	})
	t.Cleanup(interrupt)
	return interrupt
}

func (s *shell) command(ctx context.Context, t *testing.T, script string) *exec.Cmd {
	t.Helper()
	if strings.Contains(script, nacosAddress) && s.nacos == "" {
		s.nacos = startNacos(t)
	}
	if strings.Contains(script, productionAddress) && s.prod == "" {
		s.prod = process.Start(t, process.Config{Binary: binary, Dir: t.TempDir(), Env: []string{"NACRE_ADMIN_PASSWORD=" + password}}).URL
	}
	script = strings.ReplaceAll(script, productionAddress, s.prod)
	script = strings.ReplaceAll(script, " --ca-cert ca.pem", "") // the servers of these tests have no TLS
	script = serverAddress.ReplaceAllString(strings.ReplaceAll(script, nacosAddress, s.nacos), s.server.URL)
	cmd := exec.CommandContext(ctx, filepath.Join(s.bin, "sh"), "-ec", "[ ! -e \"$ENV_FILE\" ] || . \"$ENV_FILE\"\n"+script+"\nexport -p >\"$ENV_FILE\"")
	cmd.WaitDelay = await.Limit
	cmd.Dir = s.dir
	// NACRE_SERVER stands for the default address, because the server has a random port.
	cmd.Env = []string{"PATH=" + s.bin, "ENV_FILE=" + filepath.Join(s.home, "env"), "HOME=" + s.home, "USER=reader", "LC_ALL=C.UTF-8", "NACRE_SERVER=" + s.server.URL}
	return cmd
}

// must is like run, but ends the test if the script fails.
func (s *shell) must(t *testing.T, script string) string {
	t.Helper()
	out, err := s.run(t, script)
	if err != nil {
		t.Fatalf("%v\n%s\n%s", err, script, out)
	}
	return out
}

// productionAddress is the address of the second server in the examples for environments.
const productionAddress = "https://production.example.com:8848"

// nacosAddress is the address of the Nacos server in the examples for migrating from Nacos.
const nacosAddress = "http://nacos.example.com:8848"

// startNacos starts a Nacre server in the role of the Nacos server at nacosAddress, and publishes a configuration there.
func startNacos(t *testing.T) string {
	t.Helper()
	s := process.Start(t, process.Config{Binary: binary, Dir: t.TempDir(), Env: []string{"NACRE_ADMIN_PASSWORD=" + password}})
	res, err := http.PostForm(s.URL+"/nacos/v1/cs/configs", url.Values{"dataId": {"orders.yaml"}, "group": {"DEFAULT_GROUP"}, "content": {"workers: 4"}})
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		t.Fatalf("publish at %s: status %d", s.URL, res.StatusCode)
	}
	return s.URL
}

// matches reports whether output matches the text of a page, where … stands for any text.
func matches(text, output string) bool {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(text)), "…", ".*")
	return regexp.MustCompile(`(?s)^` + pattern + `$`).MatchString(strings.TrimSpace(output))
}

func read(t *testing.T, page string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
