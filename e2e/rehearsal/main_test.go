//nacre:test rehearsal

// Package rehearsal tests the installation of docs/production.md with real applications. See README.md.
package rehearsal

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/e2e/process"
	"github.com/nacre-server/nacre/server/base/settings"
)

const (
	// insideEnv marks the test process that runs in namespaces of its own.
	insideEnv = "NACRE_TEST_REHEARSAL"
	// waitLimit only detects hangs. It is longer than the delays of alerts and incidents.
	waitLimit = 3 * time.Minute
)

var (
	storage = flag.String("storage", "sqlite", "storage of the nodes: sqlite, mysql or postgres")
	binary  string
	root    string // of the repository
)

func TestMain(m *testing.M) {
	flag.Parse()
	dir, err := filepath.Abs("../..")
	if err != nil {
		panic(err)
	}
	root = dir
	if os.Getenv(insideEnv) != "" {
		os.Exit(process.Main(m, &binary))
	}
	os.Exit(process.Main(isolated{}, &binary))
}

// isolated runs the tests in namespaces that have no route to the outside, and whose processes end with the tests.
type isolated struct{}

func (isolated) Run() int {
	if *storage != "sqlite" && !onDatabase() {
		fmt.Fprintf(os.Stderr, "-storage %q: must be sqlite, mysql or postgres\n", *storage)
		return 2
	}
	if _, err := os.Stat(cache("rehearsal/apps/sum")); err != nil || os.Getuid() != 0 {
		fmt.Fprintln(os.Stderr, "the rehearsal is not set up: run make rehearsal as root")
		return 2
	}
	// The shell is the init process, which reaps the services.
	const network = `ip link set lo up
		ip link add lan address 02:00:00:00:00:01 type bridge
		ip address add ` + testIP + `/16 dev lan
		ip link set lan up
		"$@" || exit 1`
	args := []string{"--net", "--mount", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", network, "init"}
	cmd := exec.Command("unshare", append(args, os.Args...)...)
	cmd.Env = append(os.Environ(), insideEnv+"=1", process.BinaryEnv+"="+binary)
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // Pdeathsig follows the thread
	if err := cmd.Run(); err != nil {
		fmt.Fprintf(os.Stderr, "rehearsal failed: %v; the logs are in %s\n", err, cache("rehearsal/"+*storage))
		return 1
	}
	return 0
}

func cache(name string) string { return filepath.Join(root, ".cache", name) }

func onDatabase() bool { return settings.IsExternal(*storage) }

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	noError(t, err)
	return string(b)
}

// eventually waits until check returns nil. It polls less often than package await, because checks start processes.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(waitLimit)
	for pause := 100 * time.Millisecond; ; pause = min(pause+pause/4, 2*time.Second) {
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("after %v: %v", waitLimit, err)
		}
		<-time.After(pause)
	}
}
