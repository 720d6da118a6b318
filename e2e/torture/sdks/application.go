package sdks

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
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
}

var allSDKs = []sdk{
	java("1.4.8"),
	java("2.5.1"),
	{name: "go", command: []string{".cache/sdk/go-check", "outage-app"}},
	{name: "python-grpc", command: []string{".cache/sdk/python/bin/python", "e2e/sdk/python/outage_app.py", "grpc"}},
	{name: "python-http", command: []string{".cache/sdk/python-http/bin/python", "e2e/sdk/python/outage_app.py", "http"}},
	{name: "node", command: []string{"node", "e2e/sdk/node/outage_app.mjs"}},
}

func java(version string) sdk {
	return sdk{name: "java-" + version, command: javaCommand(version, "OutageApp")}
}

func javaCommand(version, class string, args ...string) []string {
	dir := ".cache/sdk/java/" + version
	return append([]string{"java", "-Xmx96m", "-cp", dir + "/classes:" + dir + "/lib/*", "nacre.sdk." + class}, args...)
}

// application is a process of the episode about configurations.
type application struct {
	process
	name      string
	proxy     *proxy
	backwards []error // guarded by mu
}

// startApplication starts a process whose output, snapshots and SDK logs are in a new folder in dir.
func startApplication(s sdk, name, dir string, p *proxy) (*application, error) {
	dir = filepath.Join(dir, name)
	cmd := exec.Command(s.command[0], s.command[1:]...)
	cmd.Args = append(cmd.Args, p.serverList(), p.source, dir)
	// Without a port of its own, a process with the Node SDK would use the client of another process.
	cmd.Env = append(os.Environ(), fmt.Sprint("NODE_CLUSTER_CLIENT_PORT=", 7000+p.number))
	a := &application{name: name, proxy: p}
	return a, a.start(cmd, dir, a.record)
}

func (a *application) record(subject, value string) {
	file, isContent := strings.CutPrefix(subject, "holds ")
	if isContent && number(value) < number(a.reported[subject]) {
		a.backwards = append(a.backwards, fmt.Errorf("went backwards from %q to %q in the file %q", a.reported[subject], value, file))
	}
}

// number returns 0 for a missing content or an error message.
func number(value string) int {
	n, _ := strconv.Atoi(value)
	return n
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
	a.kill()
	a.proxy.close()
}
