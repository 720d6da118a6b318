package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/internal/testutil/porttest"
	"github.com/nacre-server/nacre/server/cluster/link"
	"github.com/nacre-server/nacre/server/cluster/peer"
)

func TestMain(m *testing.M) {
	code := m.Run()
	// memberlist doesn't abort a running probe when it shuts down, so its goroutine can end seconds later.
	if err := await.Poll(func() error { return goleak.Find() }); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

const testKey = "a key that is long enough"

// fakeGroup is a fake raft group that only tracks the cluster ID and the bootstrap state.
type fakeGroup struct {
	mu         sync.Mutex
	fresh      bool
	id         string
	voters     []string
	bootstraps int
	cluster    *testCluster
	refuses    error
}

func (g *fakeGroup) Fresh() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.fresh
}

func (g *fakeGroup) ClusterID() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.id
}

func (g *fakeGroup) Bootstrap(id string, voters []string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.id, g.voters, g.fresh, g.bootstraps = id, voters, false, g.bootstraps+1
	return nil
}

func (g *fakeGroup) Campaign() error {
	g.mu.Lock()
	voters := g.voters
	g.mu.Unlock()
	for _, id := range voters {
		if n := g.cluster.node(id); n != nil && n.group.ClusterID() == "" {
			return fmt.Errorf("the election began before %s knew the ID of the cluster", id)
		}
	}
	return nil
}

func (*fakeGroup) CheckRaftPort() error { return nil }

func (g *fakeGroup) Adopt(id string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.id = id
	return nil
}

func (g *fakeGroup) Join(_ context.Context, id string) error {
	g.mu.Lock()
	err := g.refuses
	g.mu.Unlock()
	if err != nil {
		return err
	}
	n := g.cluster.node(id)
	if n == nil {
		return fmt.Errorf("node %s has stopped", id)
	}
	other := n.group
	other.mu.Lock()
	defer other.mu.Unlock()
	other.fresh = false
	return nil
}

// clusters counts the test clusters. Each has its own loopback address, so that a node of another test can't take
// the port of a stopped node and respond in its place.
var clusters atomic.Uint32

type testCluster struct {
	host  string
	mu    sync.Mutex
	nodes []*node
}

func (w *testCluster) node(id string) *node {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.IndexFunc(w.nodes, func(n *node) bool { return n.id == id && !n.stopped })
	if i < 0 {
		return nil
	}
	return w.nodes[i]
}

// node is a cluster member with real sockets and a fake raft group.
type node struct {
	id           string
	conf         string // the path of its cluster.conf
	dir          string
	members      *Members
	bootstrapper *Bootstrapper
	group        *fakeGroup
	log          *logBuffer
	entry        string
	stopped      bool
	stop         func()
	kill         func()
}

type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

type options struct {
	key, cluster, dir string
	size              int
	port              int  // default: a new one
	mysql             bool // the node has no raft port
	level, oldest     int  // as in Config
}

// start runs a node until the test ends. Use writeMemberLists to set its member list.
func (w *testCluster) start(t *testing.T, id string, o options) *node {
	t.Helper()
	if w.host == "" {
		w.host = fmt.Sprint("127.0.1.", 1+clusters.Add(1)%250)
	}
	if o.key == "" {
		o.key = testKey
	}
	if o.dir == "" {
		o.dir = t.TempDir()
	}
	n := &node{id: id, dir: o.dir, conf: filepath.Join(o.dir, "cluster.conf"), log: &logBuffer{}}
	n.group = &fakeGroup{fresh: o.cluster == "", id: o.cluster, cluster: w}
	to := slog.New(slog.NewTextHandler(io.MultiWriter(n.log, t.Output()), &slog.HandlerOptions{Level: slog.LevelInfo}))
	port, err := porttest.Free() // a restarted node must get another port
	if err != nil {
		t.Fatal(err)
	}
	if o.port != 0 {
		port = o.port
	}
	ln, err := net.Listen("tcp", fmt.Sprint(w.host, ":", port))
	if err != nil {
		t.Fatal(err)
	}
	l, err := link.New(link.Config{Key: []byte(o.key), Log: to, CheckCaller: func(id string) error { return n.members.CheckCaller(id) },
		Self: func() link.Identity { return link.Identity{Node: id, Cluster: n.group.ClusterID()} }})
	if err != nil {
		t.Fatal(err)
	}
	peers := peer.New(peer.Config{Link: l, Log: to, AddressOf: func(id string) (string, bool) { return n.members.PeerAddr(id) }})
	raftPort := port
	if o.mysql {
		raftPort = 0
	}
	n.members, err = New(Config{
		Self:    Member{ID: id, Host: w.host, Port: port, GRPCPort: port, PeerPort: port, RaftPort: raftPort, Version: "1", Level: o.level},
		Cluster: n.group.ClusterID, Peers: peers, Gossip: w.host + ":0", Key: []byte(o.key), Log: to, Dir: o.dir,
		Lookup: NewLookup(LookupConfig{File: n.conf}), Oldest: o.oldest, originalTimeout: await.Limit,
	})
	if err != nil {
		t.Fatal(err)
	}
	n.entry = fmt.Sprintf("%s:%d?peer_port=%d", w.host, port, port)
	n.bootstrapper = NewBootstrapper(n.members, n.group, o.size)
	for _, handlers := range []map[string]Handler{n.members.Handlers(), n.bootstrapper.Handlers()} {
		for method, h := range handlers {
			peers.Handle(method, h)
		}
	}
	w.mu.Lock()
	w.nodes = append(w.nodes, n)
	w.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() { _ = peers.Serve(l.Listen(ln)) })
	all.Go(func() {
		if err := n.members.Run(ctx); err != nil {
			t.Errorf("members of %s: %v", id, err)
		}
	})
	all.Go(func() {
		if err := n.bootstrapper.Run(ctx); err != nil {
			t.Errorf("forming of %s: %v", id, err)
		}
	})
	n.members.SetAvailable()
	end := func(leave bool) func() {
		return func() {
			w.mu.Lock()
			was := n.stopped
			n.stopped = true
			w.mu.Unlock()
			if was {
				return
			}
			if !leave {
				_ = n.members.Close() // stop gossip without announcing a leave
			}
			cancel()
			peers.Close()
			all.Wait()
		}
	}
	n.stop, n.kill = end(true), end(false)
	t.Cleanup(n.stop)
	return n
}

// writeMemberLists writes entries to the cluster.conf of each of the given nodes.
func writeMemberLists(t *testing.T, who []*node, entries ...*node) {
	t.Helper()
	var text strings.Builder
	text.WriteString("# members\n")
	for _, n := range entries {
		text.WriteString(n.entry + "\n")
	}
	for _, n := range who {
		if err := os.WriteFile(n.conf, []byte(text.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// checkStates checks that n sees exactly these peers, in these states.
func (n *node) checkStates(want map[string]State) error {
	got := map[string]State{}
	for _, m := range n.members.All() {
		if !m.Self {
			got[m.ID] = m.State
		}
	}
	for id, state := range want {
		if got[id] != state {
			return fmt.Errorf("%s sees %v, want %v", n.id, got, want)
		}
	}
	if len(got) != len(want) {
		return fmt.Errorf("%s sees %v, want %v", n.id, got, want)
	}
	return nil
}

func firstError(checks ...error) error { return errors.Join(checks...) }
