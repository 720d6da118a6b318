package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nacre-server/nacre/server/base/settings"
)

// Config defines how nodes are started.
type Config struct {
	Binary string
	// Dir is the folder in which each node gets a folder for its data, its log and the offset of its clock.
	Dir string
	// Small puts each node's data, and the tables of a database, on a small file system of their own, which tests can fill.
	Small bool
	// Storage mysql or postgres makes all nodes share one database server, which the lab starts.
	Storage string
	// Points are the failpoints to set on every node.
	Points string
	// Env has further environment variables for every node, as NAME=VALUE.
	Env []string
}

// Lab is a cluster under test.
type Lab struct {
	*Network
	cfg Config
	// Database is the database that all nodes share, or nil if each node has its own storage.
	Database *Database
	clones   []*Node

	mu    sync.Mutex
	nodes map[int]*Node
}

// Node is one server and its data.
type Node struct {
	ID  int
	Dir string // data folder

	lab    *Lab
	home   string
	starts atomic.Int64

	mu   sync.Mutex
	cmd  *exec.Cmd
	done chan struct{}
	err  error // exit error of the process
}

// New creates nodes 1 to n without starting them.
func New(net *Network, n int, cfg Config) (*Lab, error) {
	l := &Lab{Network: net, cfg: cfg, nodes: map[int]*Node{}}
	if err := os.WriteFile(l.key(), []byte("the key that all nodes of this run share\n"), 0o600); err != nil {
		return nil, err
	}
	if settings.IsExternal(cfg.Storage) {
		if err := l.addDatabase(); err != nil {
			return nil, err
		}
	}
	for id := 1; id <= n; id++ {
		if err := l.AddNode(id); err != nil {
			return nil, err
		}
	}
	return l, nil
}

func (l *Lab) key() string { return filepath.Join(l.cfg.Dir, "cluster.key") }

// AddNode adds a node without starting it.
func (l *Lab) AddNode(id int) error {
	if err := l.Add(id); err != nil {
		return err
	}
	n := &Node{ID: id, lab: l, home: filepath.Join(l.cfg.Dir, fmt.Sprint("node", id))}
	n.Dir = filepath.Join(n.home, "data")
	if err := os.MkdirAll(n.Dir, 0o755); err != nil {
		return err
	}
	if l.cfg.Small {
		if err := syscall.Mount("torture", n.Dir, "tmpfs", 0, "size=128m"); err != nil {
			return fmt.Errorf("create small file system: %w", err)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes[id] = n
	return nil
}

// Drop removes a stopped node from the lab.
func (l *Lab) Drop(id int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.nodes, id)
}

// IDs returns the IDs of all nodes in ascending order.
func (l *Lab) IDs() []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []int
	for id := 1; len(out) < len(l.nodes); id++ {
		if l.nodes[id] != nil {
			out = append(out, id)
		}
	}
	return out
}

// Node returns a node, or nil if it doesn't exist.
func (l *Lab) Node(id int) *Node {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.nodes[id]
}

// URL returns the base URL of the node for clients.
func (l *Lab) URL(id int) string { return fmt.Sprintf("http://%s:%d", l.Control(id), l.port) }

// GRPC returns the gRPC address of the node for clients.
func (l *Lab) GRPC(id int) string { return fmt.Sprintf("%s:%d", l.Control(id), l.port+1000) }

// Address returns the address of the node for other nodes.
func (l *Lab) Address(id int) string { return fmt.Sprintf("%s:%d", l.Peer(id), l.port) }

// Binary returns the path of the nacre binary.
func (l *Lab) Binary() string { return l.cfg.Binary }

// Close kills all nodes and the database, and removes the network.
func (l *Lab) Close() {
	for _, clone := range l.clones {
		clone.Kill()
	}
	for _, id := range l.IDs() {
		l.Node(id).Kill()
	}
	if l.cfg.Small {
		for _, id := range l.IDs() {
			_ = syscall.Unmount(l.Node(id).Dir, syscall.MNT_DETACH)
		}
	}
	l.Database.close()
	l.Network.Close()
}

// LogPath returns the path of the file with the node's output.
func (n *Node) LogPath() string { return filepath.Join(n.home, "log") }

// ClockPath returns the path of the file with the offset of the node's clock.
func (n *Node) ClockPath() string { return filepath.Join(n.home, "clock") }

// Starts returns the number of times the node was started.
func (n *Node) Starts() int { return int(n.starts.Load()) }

// Start starts the node without waiting until it is ready. `points` lists failpoints to set in addition to
// Config.Points.
func (n *Node) Start(points ...string) error {
	l := n.lab
	args := []string{"serve", "--data-dir", n.Dir, "--http-addr", fmt.Sprintf("%s:%d", l.Listen(n.ID), l.port), "--insecure", "--access-log", "off"}
	args = append(args, "--backup-dir", "off") // faults replace single files, and the checks compare whole data folders
	if ids := l.IDs(); len(ids) > 1 {
		var members []string
		for _, id := range ids {
			members = append(members, l.Address(id))
		}
		args = append(args, "--mode", "cluster", "--advertise-addr", l.Peer(n.ID), "--members", strings.Join(members, ","), "--cluster-key-file", l.key())
	}
	args = append(args, l.Database.args()...)
	log, err := os.OpenFile(n.LogPath(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := l.Command(n.ID, l.cfg.Binary, args...)
	cmd.Env = slices.Concat(withoutOwn(os.Environ()), l.cfg.Env, []string{"NACRE_TEST_CLOCK_OFFSET=" + n.ClockPath(), "NACRE_FAILPOINTS=" + strings.Join(append(points, l.cfg.Points), ",")})
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := cmd.Start(); err != nil {
		return err
	}
	n.starts.Add(1)
	done := make(chan struct{})
	n.cmd, n.done = cmd, done
	go func() { // ends with the process, which Close kills
		err := cmd.Wait()
		n.mu.Lock()
		n.err = err
		n.mu.Unlock()
		close(done)
	}()
	return nil
}

// withoutOwn returns the environment without the insideEnv variable, which this program sets for itself.
func withoutOwn(env []string) []string {
	return slices.DeleteFunc(env, func(v string) bool { return strings.HasPrefix(v, insideEnv+"=") })
}

// Signal sends a signal to the node's process.
func (n *Node) Signal(s syscall.Signal) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cmd != nil {
		_ = n.cmd.Process.Signal(s)
	}
}

// PID returns the process ID of the node.
func (n *Node) PID() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.cmd.Process.Pid
}

// Kill kills the process and waits until it has ended.
func (n *Node) Kill() {
	n.Signal(syscall.SIGKILL)
	_, _ = n.Ended(context.Background())
}

// Ended waits for the process to exit, and returns its exit error as exitErr. If ctx ends first, it returns the
// context's error as timeoutErr.
func (n *Node) Ended(ctx context.Context) (exitErr, timeoutErr error) {
	n.mu.Lock()
	done := n.done
	n.mu.Unlock()
	if done == nil {
		return nil, nil
	}
	select {
	case <-done:
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.err, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Running reports whether the process is running.
func (n *Node) Running() bool {
	n.mu.Lock()
	done := n.done
	n.mu.Unlock()
	if done == nil {
		return false
	}
	select {
	case <-done:
		return false
	default:
		return true
	}
}

// ErrEnded means that a node's process ended instead of becoming ready.
var ErrEnded = errors.New("the node exited")

var probe = &http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

// Ready returns nil if the node reports that it is ready, otherwise the reason.
func (n *Node) Ready(ctx context.Context) error { return n.passes(ctx, "/readyz") }

// Readable is Ready for reads.
func (n *Node) Readable(ctx context.Context) error { return n.passes(ctx, "/readyz?for=reads") }

func (n *Node) passes(ctx context.Context, path string) error {
	code, body, err := n.get(ctx, path)
	if err == nil && code != http.StatusOK {
		err = fmt.Errorf("%d %.500s", code, body)
	}
	return err
}

func (n *Node) get(ctx context.Context, path string) (code int, body []byte, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, n.lab.URL(n.ID)+path, nil)
	if err != nil {
		return 0, nil, err
	}
	res, err := probe.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer res.Body.Close()
	body, err = io.ReadAll(io.LimitReader(res.Body, 64<<10))
	return res.StatusCode, body, err
}

// Leader returns the node that reports itself as the leader, or 0 if none does.
func (l *Lab) Leader(ctx context.Context) int {
	for _, id := range l.IDs() {
		var status struct{ Node struct{ Role string } }
		if code, body, err := l.Node(id).get(ctx, "/nacre/v1/status"); err == nil && code == http.StatusOK && json.Unmarshal(body, &status) == nil && status.Node.Role == "leader" {
			return id
		}
	}
	return 0
}

// WaitRecovered waits until the voters are exactly the lab's nodes. Only then can the cluster tolerate another
// failure. If the nodes share a database, there are no voters, and it returns immediately.
func (l *Lab) WaitRecovered(ctx context.Context) error {
	for len(l.IDs()) > 1 && l.Database == nil {
		reason := l.missing(ctx)
		if reason == "" {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the cluster did not recover in time: %s", reason)
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}

// missing returns why the cluster hasn't recovered completely, or "" if it has.
func (l *Lab) missing(ctx context.Context) string {
	id := l.Leader(ctx)
	if id == 0 {
		return "no node leads"
	}
	var s struct {
		Voters, Reached int
		Members         []struct{ Role, Why string }
	}
	if code, body, err := l.Node(id).get(ctx, "/nacre/v1/cluster"); err != nil || code != http.StatusOK || json.Unmarshal(body, &s) != nil {
		return fmt.Sprintf("node %d does not return the cluster state: %d %v", id, code, err)
	}
	// A node whose data was deleted joins as a new member. Until it has joined, its old entry is still a
	// voter.
	joining := 0
	for _, m := range s.Members {
		if m.Role == "learner" {
			joining++
		}
		if strings.HasPrefix(m.Why, "unstable") { // it works again, but is shown so for 30 s
			s.Reached++
		}
	}
	if n := len(l.IDs()); s.Voters != n || s.Reached != n || joining > 0 {
		return fmt.Sprintf("%d nodes: %d voters, %d of them reachable, %d waiting to become voters", n, s.Voters, s.Reached, joining)
	}
	return ""
}

// WaitReady waits until the node is ready. It returns ErrEnded if the process ends, and an error if ctx ends.
func (n *Node) WaitReady(ctx context.Context) error {
	for {
		err := n.Ready(ctx)
		switch {
		case err == nil:
			return nil
		case !n.Running():
			return fmt.Errorf("node %d: %w: %s", n.ID, ErrEnded, n.Tail(3))
		case ctx.Err() != nil:
			return fmt.Errorf("node %d was not ready in time: %w", n.ID, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Tail returns the last lines of the node's output.
func (n *Node) Tail(lines int) string {
	b, _ := os.ReadFile(n.LogPath())
	all := strings.Split(strings.TrimSpace(string(b)), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

// SetClock sets the node's clock ahead of the real time by d, which may be negative.
func (n *Node) SetClock(d time.Duration) error {
	return os.WriteFile(n.ClockPath(), []byte(d.String()), 0o644)
}

// Wipe deletes everything in the node's data folder. The node must be stopped.
func (n *Node) Wipe() error {
	files, err := os.ReadDir(n.Dir)
	if err != nil {
		return err
	}
	for _, f := range files {
		err = errors.Join(err, os.RemoveAll(filepath.Join(n.Dir, f.Name())))
	}
	return err
}

// Save copies the node's data folder for Restore. The node must be stopped.
func (n *Node) Save() error {
	if err := os.RemoveAll(n.saved()); err != nil {
		return err
	}
	return os.CopyFS(n.saved(), os.DirFS(n.Dir))
}

func (n *Node) saved() string { return filepath.Join(n.home, "saved") }

// Restore replaces the node's data by the copy that Save made. If names are given, it restores only these
// files. The node must be stopped.
func (n *Node) Restore(names ...string) error {
	if len(names) == 0 {
		if err := n.Wipe(); err != nil {
			return err
		}
		return os.CopyFS(n.Dir, os.DirFS(n.saved()))
	}
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(n.saved(), name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(n.Dir, name), b, 0o600); err != nil {
			return err
		}
	}
	return nil
}
