// Package process runs the nacre binary in end-to-end tests. It builds the binary, and starts, stops and
// kills servers.
package process

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
)

// BinaryEnv is an environment variable with the absolute path of a binary with failpoints. The Makefile sets it,
// so that all packages share one build.
const BinaryEnv = "NACRE_TEST_BINARY"

// Main sets *binary to the path of a binary with failpoints, and runs the tests of the package. Without BinaryEnv,
// it builds one. It returns the exit code for TestMain.
func Main(m interface{ Run() int }, binary *string) int {
	if *binary = os.Getenv(BinaryEnv); *binary != "" {
		return m.Run()
	}
	dir, err := os.MkdirTemp("", "nacre-e2e")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	*binary = filepath.Join(dir, "nacre")
	build := exec.Command("go", "build", "-tags", "failpoint", "-o", *binary, "github.com/nacre-server/nacre")
	if out, err := build.CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "go build: %v\n%s", err, out)
		return 1
	}
	return m.Run()
}

// Config defines how a process is started. Binary and Dir are required.
type Config struct {
	Binary string
	// Dir is the data folder.
	Dir string
	// HTTP and GRPC are the addresses to listen on. If both are empty, the process gets free loopback ports.
	HTTP, GRPC string
	// Args are appended to the default arguments. Env is added to the test's environment. Logins are off unless
	// one of them sets auth.
	Args, Env []string
	// Files limits the open files of the process, unless it is 0.
	Files int
}

// Process is a running server.
type Process struct {
	// URL is the base URL, http://host:port. GRPC is the address for gRPC clients.
	URL, GRPC string
	// Token is the access token for Body, Get and Metric, if the server requires a login.
	Token string

	cmd  *exec.Cmd
	log  *lockedBuffer
	done chan error
}

// lockedBuffer collects the output of a process while tests read it.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// Start starts a server and returns when it is ready. The server is killed when the test ends.
func Start(t *testing.T, c Config) *Process {
	t.Helper()
	p, err := Try(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	return p
}

// Try starts a server and returns when it is ready. If the server exits instead, the error contains its
// output.
func Try(c Config) (*Process, error) {
	if c.HTTP != "" || c.GRPC != "" {
		return try(c)
	}
	for again := 2; ; again-- {
		port, err := porttest.Free(1000)
		if err != nil {
			return nil, err
		}
		c.HTTP, c.GRPC = loopback(port), loopback(port+1000)
		p, err := try(c)
		// Try again with another port if another process has taken this one.
		if err == nil || again == 0 || !strings.Contains(err.Error(), "address already in use") {
			return p, err
		}
	}
}

func try(c Config) (*Process, error) {
	p := &Process{log: &lockedBuffer{}, done: make(chan error, 1)}
	p.URL, p.GRPC = "http://"+c.HTTP, c.GRPC
	args := []string{"serve", "--data-dir", c.Dir, "--http-addr", c.HTTP, "--grpc-addr", c.GRPC, "--access-log", "off", "--log-level", "warn"}
	p.cmd = exec.Command(c.Binary, append(args, c.Args...)...)
	if c.Files > 0 {
		script := fmt.Sprintf(`ulimit -n %d && exec "$0" "$@"`, c.Files)
		p.cmd = exec.Command("sh", append([]string{"-c", script}, p.cmd.Args...)...)
	}
	// Tests register made-up addresses. Only those on the loopback interface may get health checks.
	p.cmd.Env = append(append(os.Environ(), "NACRE_PROBE_NETWORKS=127.0.0.0/8", "NACRE_AUTH=off"), c.Env...)
	p.cmd.Stdout, p.cmd.Stderr = p.log, p.log
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() { p.done <- p.cmd.Wait() }()
	return p, p.waitReady()
}

func (p *Process) waitReady() error {
	client := &http.Client{Timeout: await.Limit, Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	var ended error
	err := await.Poll(func() error {
		select {
		case err := <-p.done:
			p.done <- err
			ended = fmt.Errorf("the server ended at its start: %v\n%s", err, p.log)
			return nil
		default:
		}
		res, err := client.Get(p.URL + "/readyz")
		if err != nil {
			return err
		}
		res.Body.Close()
		if res.StatusCode != http.StatusOK {
			return errors.New(res.Status)
		}
		return nil
	})
	if err != nil {
		p.Kill()
		return fmt.Errorf("the server was not ready within %v: %w\n%s", await.Limit, err, p.log)
	}
	return ended
}

// Log returns the output of the process so far.
func (p *Process) Log() string { return p.log.String() }

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Signal sends a signal to the process.
func (p *Process) Signal(s syscall.Signal) error { return p.cmd.Process.Signal(s) }

// Kill kills the process with SIGKILL. Data that was written but not synced survives, unlike in a power failure.
func (p *Process) Kill() {
	_ = p.cmd.Process.Signal(syscall.SIGKILL)
	err := <-p.done
	p.done <- err
}

// Stop stops the process with SIGTERM and returns its exit error. It kills a process that hangs.
func (p *Process) Stop() error {
	_ = p.Signal(syscall.SIGTERM)
	limit := time.AfterFunc(await.Limit, func() { _ = p.Signal(syscall.SIGKILL) })
	defer limit.Stop()
	err := <-p.done
	p.done <- err
	return err
}

// Wait waits until the process exits, and returns its exit error. The test fails if this takes longer than
// limit.
func (p *Process) Wait(t *testing.T, limit time.Duration) error {
	t.Helper()
	select {
	case err := <-p.done:
		p.done <- err
		return err
	case <-time.After(limit):
		t.Fatalf("the process still runs after %v\n%s", limit, p.log)
		return nil
	}
}

// Terminate stops the process with SIGTERM. The test fails if the process returns an error or hangs.
func (p *Process) Terminate(t *testing.T) {
	t.Helper()
	_ = p.Signal(syscall.SIGTERM)
	if err := p.Wait(t, await.Limit); err != nil {
		t.Fatalf("after SIGTERM the server ended with %v\n%s", err, p.log)
	}
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }
