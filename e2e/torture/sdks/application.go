package sdks

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// The configurations that the applications use. Each content is a version number.
const (
	changingFile = "changing"
	newerFile    = "newer" // created while a node is cut off
	constantFile = "constant"
	optionalFile = "optional" // never exists
)

// sdk is a program that behaves as e2e/sdk/go/outage_app.go describes. Paths are relative to the repository.
type sdk struct {
	name    string
	command []string
	// ignoresRedirect is set if the SDK only moves to another node when its connection ends.
	ignoresRedirect bool
}

var allSDKs = []sdk{
	java("1.4.8"),
	java("2.5.1"),
	{name: "go", command: []string{".cache/sdk/go-check", "outage-app"}, ignoresRedirect: true},
	{name: "python-grpc", command: []string{".cache/sdk/python/bin/python", "e2e/sdk/python/outage_app.py", "grpc"}, ignoresRedirect: true},
	{name: "python-http", command: []string{".cache/sdk/python-http/bin/python", "e2e/sdk/python/outage_app.py", "http"}},
	{name: "node", command: []string{"node", "e2e/sdk/node/outage_app.mjs"}},
}

func java(version string) sdk {
	dir := ".cache/sdk/java/" + version
	return sdk{name: "java-" + version, command: []string{"java", "-Xmx96m", "-cp", dir + "/classes:" + dir + "/lib/*", "nacre.sdk.OutageApp"}}
}

// application is a running process with an SDK.
type application struct {
	name  string
	sdk   sdk
	proxy *proxy
	cmd   *exec.Cmd
	input io.Writer
	ended chan struct{}

	mu        sync.Mutex
	reported  map[string]string // the last value of each subject, such as "holds changing"
	backwards []error
}

// startApplication starts a process whose output, snapshots and SDK logs are in a new folder in dir.
func startApplication(s sdk, name, dir string, p *proxy) (*application, error) {
	dir = filepath.Join(dir, name)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return nil, err
	}
	cmd := exec.Command(s.command[0], s.command[1:]...)
	cmd.Args = append(cmd.Args, p.serverList(), p.source, dir)
	// Without a port of its own, a process with the Node SDK would use the client of another process.
	cmd.Env = append(os.Environ(), "no_proxy=*", "http_proxy=", "https_proxy=", fmt.Sprint("NODE_CLUSTER_CLIENT_PORT=", 7000+p.number))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // Python 0.1 starts a second process
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	log, err := os.Create(filepath.Join(dir, "output"))
	if err != nil {
		return nil, err
	}
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(err, log.Close())
	}
	a := &application{name: name, sdk: s, proxy: p, cmd: cmd, input: input, ended: make(chan struct{}), reported: map[string]string{}}
	go func() {
		defer close(a.ended)
		defer log.Close()
		for lines := bufio.NewScanner(io.TeeReader(output, log)); lines.Scan(); {
			a.record(lines.Text())
		}
	}()
	return a, nil
}

func (a *application) record(line string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	subject, value, _ := strings.Cut(line, "=")
	file, isContent := strings.CutPrefix(subject, "holds ")
	if isContent && number(value) < number(a.reported[subject]) {
		a.backwards = append(a.backwards, fmt.Errorf("went backwards from %q to %q in the file %q", a.reported[subject], value, file))
	}
	a.reported[subject] = value
}

// number returns 0 for a missing content or an error message.
func number(value string) int {
	n, _ := strconv.Atoi(value)
	return n
}

// last returns the last value of a subject, or an error if there is none yet.
func (a *application) last(subject string) (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	value, ok := a.reported[subject]
	if !ok {
		return "", fmt.Errorf("has not reported %q", subject)
	}
	return value, nil
}

func (a *application) expect(subject, want string) error {
	got, err := a.last(subject)
	if err == nil && got != want {
		return fmt.Errorf("%s: got %q, want %q", subject, got, want)
	}
	return err
}

// requestReads makes the application read constantFile and optionalFile again.
func (a *application) requestReads() error {
	a.mu.Lock()
	delete(a.reported, "read "+optionalFile)
	a.mu.Unlock()
	_, err := fmt.Fprintln(a.input)
	return err
}

func (a *application) checkReadsEnded() error {
	_, err := a.last("read " + optionalFile)
	return err
}

func (a *application) checkReads() error {
	return errors.Join(a.expect("read "+constantFile, "1"), a.expect("read "+optionalFile, ""))
}

// takeViolations prints the request counts, and returns the steps backwards and tight loops since the last call.
func (a *application) takeViolations() error {
	a.mu.Lock()
	err := errors.Join(a.backwards...)
	a.backwards = nil
	a.mu.Unlock()
	total, peak, kind := a.proxy.requests.take()
	fmt.Printf("       %-18s %5d requests, at most %4d of one kind in %v  %s\n", a.name, total, peak, loopWindow, kind)
	if peak > loopLimit {
		err = errors.Join(err, fmt.Errorf("tight loop: %d times %s in %v, the limit is %d", peak, kind, loopWindow, loopLimit))
	}
	return err
}

func (a *application) stop() {
	_ = syscall.Kill(-a.cmd.Process.Pid, syscall.SIGKILL)
	<-a.ended
	_ = a.cmd.Wait()
	a.proxy.close()
}
