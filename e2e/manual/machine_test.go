package manual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
)

// machine stands for a machine with the package of Nacre. Its files are below a temporary folder, and the test plays
// the part of systemd.
type machine struct {
	t       *testing.T
	root    string
	address string
	systemd *httptest.Server

	mu     sync.Mutex
	server *exec.Cmd
	exited chan struct{}
}

// machinePrograms are the programs that runbooks may use besides `programs`.
var machinePrograms = strings.Fields("df du mktemp timeout truncate xargs")

// newMachines returns n machines with running servers, which form a cluster if n is more than 1. prepare, if not
// nil, is called before the start.
func newMachines(t *testing.T, n int, prepare func(*machine)) []*machine {
	t.Helper()
	var all []*machine
	var members []string
	for range n {
		m := newMachine(t)
		all, members = append(all, m), append(members, m.address)
	}
	for _, m := range all {
		if n > 1 {
			m.write("/etc/nacre/cluster.key", "the key that the nodes of this test share\n")
			m.set("mode: cluster\ncluster-key-file: /etc/nacre/cluster.key\nmembers: " + strings.Join(members, ","))
		}
		if prepare != nil {
			prepare(m)
		}
	}
	together(t, all, func(m *machine) error { return m.start("NACRE_ADMIN_PASSWORD=" + password) })
	for _, m := range all {
		m.await("nacre put app.yaml --content 'port: 8080' && nacre backup - >/dev/null") // the backup needs the administrator
	}
	return all
}

// together calls f for all machines at once. A node that starts alone waits ten seconds for the others.
func together(t *testing.T, all []*machine, f func(*machine) error) {
	t.Helper()
	failed := make([]error, len(all))
	var wg sync.WaitGroup
	for i, m := range all {
		wg.Go(func() { failed[i] = f(m) })
	}
	wg.Wait()
	if err := errors.Join(failed...); err != nil {
		t.Fatal(err)
	}
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	port, err := porttest.Free(1000, 1001, -1000, -999)
	if err != nil {
		t.Fatal(err)
	}
	m := &machine{t: t, root: t.TempDir(), address: fmt.Sprint("127.0.0.1:", port)}
	m.systemd = httptest.NewServer(http.HandlerFunc(m.systemctl))
	t.Cleanup(func() {
		m.systemd.Close()
		m.stop(syscall.SIGKILL)
		if t.Failed() {
			t.Logf("log of %s:\n%s", m.address, m.read("/journal"))
		}
	})
	m.write("/journal", "")
	m.write("/etc/nacre/nacre.yml", "")
	m.set("data-dir: /var/lib/nacre\nauth: off\naccess-log: off\nprobe-networks: 127.0.0.0/8\nhttp-addr: " + m.address)
	curl, err := exec.LookPath("curl")
	if err != nil {
		t.Skip("curl is not installed")
	}
	syscall.ForkLock.RLock() // see newShell
	defer syscall.ForkLock.RUnlock()
	m.write("/bin/curl", "#!/bin/sh\nexec '"+curl+"' --noproxy '*' \"$@\"\n")
	m.write("/bin/systemctl", "#!/bin/sh\n[ \"$2\" = nacre ] && curl -fsS \""+m.systemd.URL+"/$1\"\n")
	m.write("/bin/chgrp", "#!/bin/sh\n[ -e \"$2\" ]\n") // there is no group nacre
	m.write("/bin/journalctl", "#!/bin/sh\ncat '"+m.root+"/journal'\n")
	err = os.Symlink(binary, m.root+"/bin/nacre")
	for _, name := range append(machinePrograms, programs...) {
		path, notFound := exec.LookPath(name)
		err = errors.Join(err, notFound, os.Symlink(path, m.root+"/bin/"+name))
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// systemctl starts, stops or restarts the server. As with systemd, a start is done when the server answers, even if
// it is not ready.
func (m *machine) systemctl(w http.ResponseWriter, r *http.Request) {
	var err error
	switch r.URL.Path {
	case "/stop":
		m.stop(syscall.SIGTERM)
	case "/restart":
		m.stop(syscall.SIGTERM)
		err = m.start()
	case "/reload":
		err = m.server.Process.Signal(syscall.SIGHUP)
	case "/start":
		err = m.start()
	default:
		err = errors.New("unknown command")
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

// start starts the server with additional environment variables.
func (m *machine) start(env ...string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	log, err := os.OpenFile(m.root+"/journal", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd, exited := exec.Command(binary, "serve", "--config", m.root+"/etc/nacre/nacre.yml"), make(chan struct{})
	cmd.Env, cmd.Stderr = append(os.Environ(), env...), log
	if err := cmd.Start(); err != nil {
		return err
	}
	m.server, m.exited = cmd, exited
	go func() {
		_ = cmd.Wait() // the log has the reason
		close(exited)
	}()
	var failed error
	err = await.Poll(func() error {
		select {
		case <-exited:
			failed = errors.New("the server exited")
			return nil
		default:
		}
		res, err := m.systemd.Client().Get("http://" + m.address + "/readyz")
		if err != nil {
			return err
		}
		defer res.Body.Close()
		body, err := io.ReadAll(res.Body)
		if strings.Contains(string(body), "the server is starting") {
			return errors.New("the server is starting")
		}
		return err
	})
	return errors.Join(err, failed)
}

func (m *machine) stop(signal syscall.Signal) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.server != nil {
		_ = m.server.Process.Signal(signal) // it may have exited
		<-m.exited
	}
}

// local replaces the paths and the address in a text with those of the machine.
func (m *machine) local(text string) string {
	return strings.NewReplacer("/var/", m.root+"/var/", "/etc/", m.root+"/etc/", "127.0.0.1:8848", m.address).Replace(text)
}

// set adds lines to the settings file.
func (m *machine) set(lines string) {
	m.write("/etc/nacre/nacre.yml", m.read("/etc/nacre/nacre.yml")+m.local(lines)+"\n")
}

func (m *machine) write(path, text string) {
	m.t.Helper()
	path = m.root + path
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o700)); err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) read(path string) string {
	m.t.Helper()
	b, err := os.ReadFile(m.root + path)
	if err != nil {
		m.t.Fatal(err)
	}
	return string(b)
}

// run runs a script in a shell of the machine's administrator, and returns its output.
func (m *machine) run(script string) (string, error) {
	ctx, cancel := context.WithTimeout(m.t.Context(), 2*await.Limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, m.root+"/bin/sh", "-ec", m.local(script))
	cmd.Dir, cmd.WaitDelay = m.root, await.Limit
	cmd.Env = []string{"PATH=" + m.root + "/bin", "HOME=" + m.root, "NACRE_SERVER=http://" + m.address, "NACRE_PASSWORD=" + password}
	if strings.Contains(script, "nacre restore") { // on a real machine, the command finds the service's settings itself
		cmd.Env = append(cmd.Env, m.local("NACRE_CONFIG=/etc/nacre/nacre.yml"))
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.Process != nil {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // background jobs, if there are any
	}
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", script, err, out)
	}
	return string(out), err
}

// must runs a script that must succeed and print each of the texts in `want`.
func (m *machine) must(script string, want ...string) {
	m.t.Helper()
	if err := m.try(script, want); err != nil {
		m.t.Fatal(err)
	}
}

// await repeats a script until it succeeds and prints each of the texts in `want`.
func (m *machine) await(script string, want ...string) {
	m.t.Helper()
	if err := await.Poll(func() error { return m.try(script, want) }); err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) try(script string, want []string) error {
	out, err := m.run(script)
	for _, text := range want {
		if err == nil && !strings.Contains(out, text) {
			err = fmt.Errorf("%s: the output lacks %q:\n%s", script, text, out)
		}
	}
	return err
}

// mustNotStart checks that the server exits at its start, with a message that contains `why`.
func (m *machine) mustNotStart(why string) {
	m.t.Helper()
	m.must("if systemctl start nacre; then exit 1; fi; journalctl -u nacre", why)
}

// mustWork checks that the server has the configuration from before the failure, and accepts writes.
func (m *machine) mustWork() {
	m.t.Helper()
	m.await("nacre get app.yaml && nacre put after.yaml --content 'node: "+m.address+"'", "port: 8080")
}
