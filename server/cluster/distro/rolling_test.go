package distro

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
)

// loadOnly returns a new run of a node at the moment when it becomes ready. It sees n2 and n3 as up, but they
// send it nothing, as if gossip hadn't reached them yet.
func (g *testCluster) loadOnly(id string, change func(n *node, c *Config)) *node {
	n := &node{cluster: g, id: id, alive: map[string]bool{"n2": id != "n2", "n3": id != "n3"}}
	n.Registry, _ = naming.New(naming.Config{Node: id})
	c := Config{Source: n.Copies(), Clients: &n.HTTP, Peers: n, Members: n, Log: slog.New(slog.DiscardHandler)}
	if change != nil {
		change(n, &c)
	}
	n.sync = New(c)
	n.sync.load(context.Background())
	return n
}

func (n *node) expect(k naming.Key, want string) {
	n.cluster.t.Helper()
	if got := n.ports(k); got != want {
		n.cluster.t.Errorf("node %s lists %q in %s, want %q", n.id, got, k.Name, want)
	}
}

// observedPeers calls `before` before each call.
type observedPeers struct {
	Peers
	before func(method string)
}

func (p observedPeers) Call(ctx context.Context, to, method string, body []byte) ([]byte, error) {
	p.before(method)
	return p.Peers.Call(ctx, to, method, body)
}

// A stopping node still answers requests and comparisons while its clients disconnect.
func TestStoppingNodeKeepsInstancesOfDisconnectedClients(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k, n1 := key("orders"), g.nodes["n1"]
		c := n1.connect("c")
		n1.register(c, k, 1)
		time.Sleep(time.Second)
		n1.KeepInstances()
		c.Close("the connection ended")
		time.Sleep(2 * n1.sync.cfg.CompareInterval)
		g.expect(k, "1 ")
	})
}

// The client registers on the node from which the restarted node is loading, before each of its requests in turn.
func TestRestartedNodeLoadsClientThatMovesMeanwhile(t *testing.T) {
	for at, moved := 1, true; moved; at++ {
		runCluster(t, func(t *testing.T, g *testCluster) {
			k, n2 := key("orders"), g.nodes["n2"]
			g.nodes["n1"].register(g.nodes["n1"].connect("before"), k, 1)
			time.Sleep(time.Second)
			g.kill("n1")
			calls := 0
			n1 := g.loadOnly("n1", func(n *node, c *Config) {
				c.Peers = observedPeers{n, func(method string) {
					if method == methodHolders {
						return
					}
					if calls++; calls == at {
						n2.register(n2.connect("after"), k, 1)
					}
				}}
			})
			moved = calls >= at
			n1.expect(k, "1 ")
		})
	}
}

func TestRestartedNodeLoadsClientThatHasPartlyMoved(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		first, second, n1, n2 := key("first"), key("second"), g.nodes["n1"], g.nodes["n2"]
		before := n1.connect("before")
		n1.register(before, first, 1)
		n1.register(before, second, 1)
		time.Sleep(time.Second)
		g.kill("n1")
		g.setVisible("n1", false, "n2", "n3")
		time.Sleep(time.Second)
		after := n2.connect("after")
		n2.register(after, first, 1)
		time.Sleep(time.Second)
		after.Deregister(first)
		n1 = g.loadOnly("n1", nil)
		n1.expect(first, "")
		n1.expect(second, "1 ")
	})
}

// The owner was only unreachable, so its complete client must replace the incomplete copy.
func TestRelayedPartOfClientIsRepairedByItsOwner(t *testing.T) {
	// No revision is lower than a node's first one, so a part of that one is not relayed.
	for earlierChanges, relayed := range []string{"", "2 "} {
		runCluster(t, func(t *testing.T, g *testCluster) {
			k, n1, n2 := key("orders"), g.nodes["n1"], g.nodes["n2"]
			for range earlierChanges {
				n1.register(n1.connect("other"), key("other"), 3)
			}
			if err := n1.connect("before").RegisterBatch(k, []naming.Instance{instanceAt(1), instanceAt(2)}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			g.split("n1")
			g.setVisible("n1", false, "n2", "n3")
			time.Sleep(time.Second)
			after := n2.connect("after")
			n2.register(after, k, 1)
			after.Deregister(k)
			g.kill("n3")
			n3 := g.loadOnly("n3", nil)
			n3.expect(k, relayed)
			g.split()
			if _, err := n3.sync.compare(t.Context(), "n1", "n1", 0); err != nil {
				t.Fatal(err)
			}
			n3.expect(k, "1 2 ")
		})
	}
}

func TestEndedRunDoesNotEndTheNextRunOfItsNode(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k, ended := key("orders"), g.nodes["n1"].Copies().Incarnation()
		g.nodes["n1"].register(g.nodes["n1"].connect("dies"), k, 1)
		time.Sleep(time.Second)
		g.kill("n1")
		n1 := g.start("n1")
		n1.register(n1.connect("lives"), k, 2)
		time.Sleep(time.Second)
		g.kill("n2")
		n2 := g.loadOnly("n2", nil)
		// The order in which load compares the runs is random. This is the one with the ended run last.
		if _, err := n2.sync.compare(t.Context(), "n3", "n1", ended); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithTimeout(t.Context(), naming.Grace+time.Second)
		defer stop()
		_ = n2.Run(ctx) // it returns no errors
		n2.expect(k, "2 ")
	})
}

// The end of a client's old connection is not a deregistration of what it has registered on its new one.
func TestClientThatMovedIsKeptWhenItsNewNodeStops(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k, n1, n2 := key("orders"), g.nodes["n1"], g.nodes["n2"]
		before := n1.connect("before")
		n1.register(before, k, 1)
		time.Sleep(time.Second)
		n2.register(n2.connect("after"), k, 1)
		time.Sleep(time.Second)
		before.Close("the connection ended")
		time.Sleep(time.Second)
		g.kill("n2")
		g.setVisible("n2", false, "n1", "n3")
		time.Sleep(time.Second)
		g.expect(k, "1 ")
	})
}

func TestRestartedNodeWaitsForGossipIfOthersRun(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		g.nodes["n2"].register(g.nodes["n2"].connect("c"), k, 1)
		g.kill("n1")
		g.loadOnly("n1", func(n *node, c *Config) {
			clear(n.alive)
			c.OthersRun = func() bool { return true }
			g.late.Go(func() {
				time.Sleep(3 * time.Second)
				g.mu.Lock()
				defer g.mu.Unlock()
				n.alive["n2"] = true
			})
		}).expect(k, "1 ")
	})
}

// The starting node never sees the old registration of the first service, so the new one looks like that of another process.
func TestStartingNodeKeepsAllServicesOfClientThatIsReturning(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		first, second, n1, n2 := key("first"), key("second"), g.nodes["n1"], g.nodes["n2"]
		old := n1.connect("old")
		n1.register(old, first, 1)
		n1.register(old, second, 1)
		time.Sleep(time.Second)
		g.kill("n1")
		g.setVisible("n1", false, "n2", "n3")
		n2.register(n2.connect("new"), first, 1)
		time.Sleep(time.Second)

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		started := g.loadOnly("n1", func(n *node, c *Config) {
			g.late.Go(func() { _ = n.Run(ctx) })
			// The load is so slow that the node reviews its absent clients between its two passes.
			c.Peers = observedPeers{n, func(string) { time.Sleep(600 * time.Millisecond) }}
			c.LoadTimeout = time.Minute
		})
		started.expect(first, "1 ")
		started.expect(second, "1 ")
		n2.expect(second, "1 ")
	})
}

// TestRollingRestartKeepsLiveInstances restarts each node twice, with varying delays. Clients with connections register
// again one service at a time, and the others keep sending heartbeats. Each ready node must always list all of them.
func TestRollingRestartKeepsLiveInstances(t *testing.T) {
	for seed := range uint64(10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { restartInTurn(t, rand.New(rand.NewPCG(seed, 1))) })
		})
	}
}

func restartInTurn(t *testing.T, random *rand.Rand) {
	const step, connected, beating = 10 * time.Millisecond, 6, 3
	g := newTestCluster(t, "n1", "n2", "n3")
	g.delay = 100 * time.Millisecond
	g.startAll()
	defer g.end()
	var beats sync.WaitGroup
	defer beats.Wait()
	services, stopping := []naming.Key{key("first"), key("second")}, ""
	anyNode := func() *node {
		for {
			if n := g.nodes[g.order[random.IntN(len(g.order))]]; n.up && n.id != stopping && n.sync.Loaded() {
				return n
			}
		}
	}
	type client struct {
		node       *node
		session    *naming.Session
		registered int // number of services
	}
	clients, connections, now := make([]client, connected), 0, time.Duration(0)
	advance := func(d time.Duration, check bool) {
		for end := now + d; now <= end; now += step {
			time.Sleep(step)
			for i := range clients {
				switch c := &clients[i]; {
				case c.registered == len(services) || random.IntN(40) > 0:
				case c.session == nil:
					connections++
					c.node = anyNode()
					c.session = c.node.connect(fmt.Sprint("c", connections))
				default:
					c.node.register(c.session, services[c.registered], i+1)
					c.registered++
				}
			}
			if i := int(now % (3 * time.Second) / step); i < beating {
				n := anyNode()
				beats.Go(func() { _, _ = n.HTTP.Beat(naming.Actor{}, services[0], instanceAt(connected+i+1), true) })
			}
			for _, n := range g.nodes {
				count := func(k naming.Key) int { return len(n.Lookup(k, naming.Query{}).Hosts) }
				if check && n.up && n.sync.Loaded() && (count(services[0]) != connected+beating || count(services[1]) != connected) {
					t.Fatalf("after %v, node %s lists %q and %q", now, n.id, n.ports(services[0]), n.ports(services[1]))
				}
			}
		}
	}
	upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
	time.Sleep(2 * time.Second)
	advance(7*time.Second, false)
	for round := range 2 * len(g.order) {
		stopping = g.order[round%len(g.order)]
		n := g.nodes[stopping]
		n.KeepInstances()
		for i, c := range clients {
			if c.node == n {
				c.session.Close("the connection ended")
				clients[i] = client{}
			}
		}
		advance(upTo(300*time.Millisecond), true)
		g.kill(n.id)
		advance(upTo(300*time.Millisecond), true)
		if random.IntN(3) > 0 { // otherwise it is back before the others notice
			g.setVisible(n.id, false, g.order...)
			advance(upTo(time.Second), true)
		}
		for n, stopping = g.start(n.id), ""; !n.sync.Loaded(); {
			advance(0, true)
		}
		advance(upTo(2*time.Second), true)
	}
	advance(naming.Grace+5*time.Second, true)
}
