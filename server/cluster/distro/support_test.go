package distro

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testCluster connects nodes through an in-memory network that can lose, delay, duplicate and reorder
// messages.
type testCluster struct {
	t       testing.TB
	mu      sync.Mutex
	random  *rand.Rand
	nodes   map[string]*node
	order   []string
	cut     map[[2]string]bool // from, to
	loss    float64            // probability of losing a request or a response
	doubled float64
	delay   time.Duration // maximum
	largest int
	calls   int
	late    sync.WaitGroup
	reach   map[string]naming.Answer // probe results by address; nil disables probing
}

// node is a member of a testCluster. setVisible controls which peers it considers up.
type node struct {
	*naming.Registry
	cluster *testCluster
	id      string
	sync    *Sync
	up      bool
	alive   map[string]bool
	changed chan struct{}
	stop    func()
}

// runCluster runs f with three nodes in a synctest bubble, so sleeps take no real time.
func runCluster(t *testing.T, f func(t *testing.T, g *testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.startAll()
		time.Sleep(time.Second)
		f(t, g)
		g.end()
	})
}

// pass lets time pass in the bubble of runCluster.
func (*testCluster) pass(d time.Duration) { time.Sleep(d) }

func newTestCluster(t testing.TB, ids ...string) *testCluster {
	g := &testCluster{t: t, random: rand.New(rand.NewPCG(1, 2)), nodes: make(map[string]*node), cut: make(map[[2]string]bool), delay: time.Millisecond, order: ids}
	return g
}

// start starts or restarts a node. Its peers see it as up immediately.
func (g *testCluster) start(id string) *node {
	g.t.Helper()
	n := &node{cluster: g, id: id, up: true, alive: make(map[string]bool), changed: make(chan struct{}, 1)}
	c := naming.Config{Node: id}
	if g.reach != nil {
		c.Hold = testHold
		c.IsMemberSilent = func() bool { return len(n.Alive()) < len(g.order)-1 }
		c.Probe = func(_ context.Context, address string) naming.Answer {
			g.mu.Lock()
			defer g.mu.Unlock()
			return g.reach[address]
		}
	}
	n.Registry, _ = naming.New(c)
	n.sync = New(Config{Source: n.Copies(), Clients: &n.HTTP, Peers: n, Members: n, Log: slog.New(slog.DiscardHandler)})
	n.HTTP.UseOwners(n.sync)
	g.mu.Lock()
	for _, o := range g.nodes {
		if o.up && o.id != id {
			n.alive[o.id], o.alive[id] = true, true
			o.nudge()
		}
	}
	g.nodes[id] = n
	g.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	all.Go(func() { _ = n.Run(ctx) })
	all.Go(func() { _ = n.sync.Run(ctx) })
	n.stop = func() { cancel(); all.Wait() }
	return n
}

func (g *testCluster) startAll() {
	for _, id := range g.order {
		g.start(id)
	}
}

// kill stops a node immediately, without notifying its peers.
func (g *testCluster) kill(id string) {
	g.mu.Lock()
	n := g.nodes[id]
	n.up = false
	g.mu.Unlock()
	n.stop()
}

// end stops all nodes and waits for messages in flight.
func (g *testCluster) end() {
	for _, n := range g.nodes {
		if n.up {
			g.kill(n.id)
		}
	}
	g.late.Wait()
}

// setVisible sets whether the nodes listed in `by` consider the node `id` to be up.
func (g *testCluster) setVisible(id string, up bool, by ...string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, name := range by {
		n := g.nodes[name]
		if n.alive[id] != up {
			n.alive[id] = up
			n.nudge()
		}
	}
}

// setReachability sets the probe result for the instance with this port.
func (g *testCluster) setReachability(port int, r naming.Answer) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.reach[fmt.Sprint("10.0.0.1:", port)] = r
}

// split partitions the given nodes from the rest. Without arguments it heals all links. Nodes don't detect
// either change until setVisible is called.
func (g *testCluster) split(part ...string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	clear(g.cut)
	for _, a := range g.order {
		for _, b := range g.order {
			if len(part) > 0 && slices.Contains(part, a) != slices.Contains(part, b) {
				g.cut[[2]string{a, b}] = true
			}
		}
	}
}

func (n *node) nudge() {
	select {
	case n.changed <- struct{}{}:
	default:
	}
}

// Self, Alive, Owner and Changed implement Members.
func (n *node) Self() string { return n.id }

func (n *node) Alive() (list []string) {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	for id, up := range n.alive {
		if up {
			list = append(list, id)
		}
	}
	slices.Sort(list)
	return list
}

func (n *node) Owner(key string) (best string) {
	var most uint64
	for _, id := range append(n.Alive(), n.id) {
		if h := hashOf(id + key); best == "" || h > most {
			best, most = id, h
		}
	}
	return best
}

func (n *node) Changed() <-chan struct{} { return n.changed }

var errLost = errors.New("no answer")

// Call implements Peers.
func (n *node) Call(ctx context.Context, to, method string, body []byte) ([]byte, error) {
	g := n.cluster
	if !g.deliver(ctx, n.id, to) {
		<-ctx.Done()
		return nil, errLost
	}
	g.mu.Lock()
	g.calls++
	g.largest = max(g.largest, len(body))
	other := g.nodes[to]
	again := g.random.Float64() < g.doubled
	g.mu.Unlock()
	answer := func(ctx context.Context) ([]byte, error) {
		g.mu.Lock()
		up := other != nil && other.up
		g.mu.Unlock()
		if !up {
			return nil, fmt.Errorf("node %s: connection refused", to)
		}
		return other.sync.Handlers()[method](ctx, n.id, slices.Clone(body))
	}
	if again {
		g.late.Go(func() {
			time.Sleep(g.randomDelay(3 * time.Second))
			_, _ = answer(context.Background())
		})
	}
	b, err := answer(ctx)
	g.mu.Lock()
	g.largest = max(g.largest, len(b))
	g.mu.Unlock()
	if !g.deliver(ctx, to, n.id) {
		<-ctx.Done()
		return nil, errLost
	}
	return b, err
}

// deliver waits for the simulated network delay and reports whether the message arrives.
func (g *testCluster) deliver(ctx context.Context, from, to string) bool {
	if !pause(ctx, g.randomDelay(0)) {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.cut[[2]string{from, to}] && g.random.Float64() >= g.loss
}

// randomDelay returns a random duration up to the given limit, or up to the network delay if the limit is 0.
func (g *testCluster) randomDelay(most time.Duration) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	most = cmp.Or(most, g.delay)
	return time.Duration(g.random.Int64N(int64(most)) + 1)
}

func (g *testCluster) pick(n int) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.random.IntN(n)
}

func (g *testCluster) count() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.calls
}

func key(name string) naming.Key {
	return naming.Key{Namespace: "public", Group: resource.DefaultGroup, Name: name}
}

func instanceAt(port int) naming.Instance {
	return naming.Instance{IP: "10.0.0.1", Port: port, Weight: 1, Healthy: true, Enabled: true}
}

func (n *node) connect(id string) *naming.Session {
	return n.Open(naming.Client{ID: id, IP: "10.0.0.1", SDK: "Nacos-Java-Client:v3.1.1"}, nil)
}

func (n *node) register(s *naming.Session, k naming.Key, port int) {
	n.cluster.t.Helper()
	if err := s.Register(k, instanceAt(port)); err != nil {
		n.cluster.t.Fatal(err)
	}
}

// ports lists the ports of a service's instances on this node. Unhealthy instances are followed by "-".
func (n *node) ports(k naming.Key) string {
	var b strings.Builder
	for _, h := range n.Lookup(k, naming.Query{}).Hosts {
		fmt.Fprint(&b, h.Port)
		if !h.Healthy {
			b.WriteByte('-')
		}
		b.WriteByte(' ')
	}
	return b.String()
}

// expect checks that every running node lists these ports for the service.
func (g *testCluster) expect(k naming.Key, want string) {
	g.t.Helper()
	for _, id := range g.order {
		if n := g.nodes[id]; n.up {
			if got := n.ports(k); got != want {
				g.t.Errorf("node %s shows %q, want %q", id, got, want)
			}
		}
	}
}
