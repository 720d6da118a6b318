package demo

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

// node is a server in a child process. Only one goroutine may start and kill it.
type node struct {
	// number is the node's position in the order of addresses, starting at 1. It appears in the paths of the node's files,
	// while the console shows only the address.
	number int
	port   int

	process *os.Process
	// orders is the standard input of the node's process, to which the demo writes commands. replies receives the answers
	// from its standard output.
	orders  io.Writer
	replies replies
	// isBusy means that the demo hasn't yet read the node's reply to the last command.
	isBusy bool
	// exited is closed when the process has ended. Only then can `log` be read.
	exited chan struct{}
	log    lastLine
}

func (n *node) address() string { return loopback(n.port) }

func (n *node) url() string { return "http://" + n.address() }

// path returns the path of one of the node's files or folders.
func (n *node) path(dir, name string) string {
	return filepath.Join(dir, fmt.Sprintf("node%d-%s", n.number, name))
}

func (n *node) settingsFile(dir string) string { return n.path(dir, "settings.yml") }

// start starts the process with a clock that is `ago` behind the machine's.
func (n *node) start(dir string, environ []string, ago time.Duration) error {
	binary, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command(binary, "demo", "--node", n.settingsFile(dir), "--ago", ago.String())
	cmd.Env = environ
	n.replies = make(replies, 1)
	n.isBusy = false
	cmd.Stdout = n.replies
	cmd.Stderr = &n.log
	platform.Detach(cmd)
	n.orders, err = cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	n.process = cmd.Process
	n.exited = exited
	go func() {
		_ = cmd.Wait() // the log has the cause
		close(exited)
	}()
	return nil
}

// kill ends the process as a crash does, and waits for that.
func (n *node) kill() {
	if n.process != nil {
		_ = n.process.Kill() // it may have exited
		<-n.exited
	}
}

// stop ends the process in an orderly way, and waits for that.
func (n *node) stop(ctx context.Context) error {
	// The write fails only if the node has exited.
	_, _ = fmt.Fprintln(n.orders, orderStop)
	select {
	case <-n.exited:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(waitLimit):
		return fmt.Errorf("node %d doesn't stop", n.number)
	}
}

// failure returns an error if the process has ended.
func (n *node) failure() error {
	select {
	case <-n.exited:
		return fmt.Errorf("node %d exited: %s", n.number, n.log)
	default:
		return nil
	}
}

// lastLine keeps the last line that is written to it.
type lastLine string

func (l *lastLine) Write(b []byte) (int, error) {
	text := strings.TrimSpace(string(b))
	*l = lastLine(text[strings.LastIndexByte(text, '\n')+1:])
	return len(b), nil
}

// stopLimit is how long a node without a demo waits for its server to stop.
const stopLimit = 10 * time.Second

// runNode is the child process. Its standard input ends if the demo is killed, on every operating system. Each node then
// stops and deletes the demo's folder, so that the last one leaves nothing.
func runNode(env *command.Env, file string, ago time.Duration) error {
	dir := filepath.Dir(file)
	if !isDemoFolder(dir) {
		return command.Usage("%s belongs to no demo; run nacre demo without --node", file)
	}
	s, _, err := settings.Load(settings.Input{Flags: map[string]string{"config": file}, Environ: env.Environ})
	if err != nil {
		return err
	}
	level := new(slog.LevelVar)
	log := command.NewLogger(s.LogFormat, level, env.Stderr)
	ctx, stop := context.WithCancel(env.Context())
	defer stop()
	stopped := make(chan error, 1)
	c := newControls(ago, stop)
	go func() { stopped <- env.ServeDemo(ctx, s, log, level, &c.now, c.record, c.backfill) }()
	orphaned := make(chan struct{})
	go func() {
		c.followOrders(ctx, env.Stdin, env.ChildStdout())
		close(orphaned)
	}()

	select {
	case err := <-stopped:
		return err
	case <-orphaned:
	}
	stop()
	select {
	case <-stopped:
	case <-time.After(stopLimit):
	}
	return removeFolder(dir)
}
