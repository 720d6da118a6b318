package distro

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestChangeReplicatesToAllNodes(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		c := g.nodes["n1"].connect("c1")
		g.nodes["n1"].register(c, k, 1)
		time.Sleep(60 * time.Millisecond)
		g.expect(k, "1 ")
		c.Close("test")
		time.Sleep(60 * time.Millisecond)
		g.expect(k, "")
		for _, s := range g.nodes["n1"].sync.States() {
			if s.Pending != 0 || s.Failure != "" || s.Sent.IsZero() || s.Compared.IsZero() {
				t.Errorf("%+v", s)
			}
		}
	})
}

func TestChangesAreBatched(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		before := g.count()
		for n := range 100 {
			g.nodes["n1"].register(g.nodes["n1"].connect(fmt.Sprint("c", n)), key("orders"), n)
		}
		time.Sleep(100 * time.Millisecond)
		if n := len(g.nodes["n3"].Lookup(key("orders"), naming.Query{}).Hosts); n != 100 {
			t.Errorf("%d instances", n)
		}
		if n := g.count() - before; n > 4 {
			t.Errorf("%d calls", n)
		}
	})
}

// TestNodesConvergeOverUnreliableNetwork registers and deregisters clients on three nodes while messages are
// lost, delayed, duplicated and reordered. It then heals the network and compares the nodes.
func TestNodesConvergeOverUnreliableNetwork(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		g.mu.Lock()
		g.loss, g.doubled, g.delay = 0.3, 0.3, time.Second
		g.mu.Unlock()
		keys := []naming.Key{key("a"), key("b"), key("c")}
		clients := make(map[string]*naming.Session)
		for step := range 600 {
			id := fmt.Sprint("c", g.pick(40))
			n := g.nodes[g.order[step%3]]
			c := clients[id]
			switch {
			case c == nil:
				c = n.connect(id)
				clients[id] = c
				fallthrough
			case g.pick(3) > 0:
				n.register(c, keys[g.pick(3)], g.pick(50))
			case g.pick(2) > 0:
				c.Deregister(keys[g.pick(3)])
			default:
				c.Close("test")
				delete(clients, id)
			}
			time.Sleep(g.randomDelay(100 * time.Millisecond))
		}
		g.mu.Lock()
		g.loss, g.doubled, g.delay = 0, 0, time.Millisecond
		g.mu.Unlock()
		time.Sleep(15 * time.Second)
		for _, k := range keys {
			g.expect(k, g.nodes["n1"].ports(k))
		}
		repaired, instances := 0, 0
		for _, id := range g.order {
			for _, s := range g.nodes[id].sync.States() {
				repaired += s.Repaired
			}
		}
		for _, c := range clients {
			state, _ := g.nodes["n1"].Queries.ClientOf(c.Client().ID)
			instances += len(state.Published)
		}
		for _, id := range g.order {
			if s := g.nodes[id].Stats(); int(s.Instances) != instances {
				t.Errorf("node %s has %d instances, want %d", id, s.Instances, instances)
			}
		}
		if repaired == 0 {
			t.Error("nothing was lost")
		}
	})
}

func TestInstancesOfDeadNodeStayWhileClientsReconnect(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		for n := range 20 {
			g.nodes["n1"].register(g.nodes["n1"].connect(fmt.Sprint("c", n)), k, n)
		}
		time.Sleep(time.Second)
		all := g.nodes["n2"].ports(k)
		g.kill("n1")
		time.Sleep(3 * time.Second)
		g.setVisible("n1", false, "n2", "n3")
		for n := range 10 { // half of the clients reconnect to other nodes, one at a time
			other := g.nodes[g.order[1+n%2]]
			other.register(other.connect(fmt.Sprint("again", n)), k, n)
			g.expect(k, all)
			time.Sleep(time.Second)
			g.expect(k, all)
		}
		time.Sleep(naming.Grace - 10*time.Second + checkInterval)
		g.expect(k, "0 1 2 3 4 5 6 7 8 9 ")
	})
}

func TestBriefOutageKeepsInstances(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		g.nodes["n1"].register(g.nodes["n1"].connect("c1"), k, 1)
		time.Sleep(time.Second)
		g.setVisible("n1", false, "n2", "n3")
		time.Sleep(naming.Grace / 2)
		g.setVisible("n1", true, "n2", "n3")
		time.Sleep(2 * naming.Grace)
		g.expect(k, "1 ")
	})
}

func TestLostMessageIsRetried(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		time.Sleep(4500 * time.Millisecond) // just after the next comparison
		g.split("n1")
		g.nodes["n1"].register(g.nodes["n1"].connect("c1"), k, 1)
		time.Sleep(100 * time.Millisecond)
		g.split()
		time.Sleep(4200 * time.Millisecond) // ends before the following comparison
		g.expect(k, "1 ")
	})
}

func TestStartingNodeLoadsAllInstancesBeforeReady(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		for n := range 9 {
			w := g.nodes[g.order[n%3]]
			w.register(w.connect(fmt.Sprint("c", n)), k, n)
		}
		time.Sleep(time.Second)
		g.kill("n3") // restarts before the failure is detected; its clients may reconnect
		n := g.start("n3")
		<-n.sync.Ready()
		g.expect(k, "0 1 2 3 4 5 6 7 8 ")
		n.register(n.connect("again"), k, 2)
		time.Sleep(naming.Grace + 2*checkInterval)
		g.expect(k, "0 1 2 3 4 6 7 ")
	})
}

func TestNodesStartingTogetherLoadFromRunningPeer(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		for n := range 9 {
			w := g.nodes[g.order[n%3]]
			w.register(w.connect(fmt.Sprint("c", n)), k, n)
		}
		time.Sleep(time.Second)
		g.kill("n1")
		g.kill("n2")
		one, two := g.start("n1"), g.start("n2")
		<-one.sync.Ready()
		<-two.sync.Ready()
		g.expect(k, "0 1 2 3 4 5 6 7 8 ")
	})
}

func TestNodeBecomesReadyWithoutReachablePeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2")
		n := g.start("n1")
		synctest.Wait()
		if !n.sync.Loaded() {
			t.Error("it waits for nobody")
		}
		g.split("n1")
		start := time.Now()
		n = g.start("n2") // sees n1 as up, but n1 doesn't respond
		<-n.sync.Ready()
		if d := time.Since(start); d != 10*time.Second {
			t.Errorf("it waited for %v", d)
		}
		g.end()
	})
}

func TestNodesConvergeAfterPartitionHeals(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		a, b := g.nodes["n1"], g.nodes["n2"]
		stays := a.connect("stays")
		a.register(stays, k, 1)
		moves := a.connect("moves")
		a.register(moves, k, 2)
		goes := b.connect("goes")
		b.register(goes, k, 3)
		time.Sleep(time.Second)
		g.split("n1")
		time.Sleep(2 * time.Second)
		b.register(b.connect("moved"), k, 2)
		g.setVisible("n1", false, "n2", "n3")
		g.setVisible("n2", false, "n1")
		g.setVisible("n3", false, "n1")
		goes.Close("test")
		a.register(stays, key("other"), 1)
		time.Sleep(naming.Grace + 2*checkInterval)
		for id, want := range map[string]string{"n1": "1 2 ", "n2": "2 ", "n3": "2 "} {
			if got := g.nodes[id].ports(k); got != want {
				t.Errorf("cut off, node %s shows %q, want %q", id, got, want)
			}
		}
		g.split()
		g.setVisible("n1", true, "n2", "n3")
		g.setVisible("n2", true, "n1")
		g.setVisible("n3", true, "n1")
		time.Sleep(time.Second)
		g.expect(k, "1 2 ")
		g.expect(key("other"), "1 ")
		moves.Close("its connection was dead all the time")
		time.Sleep(time.Second)
		g.expect(k, "1 2 ")
	})
}

func TestPartitionedPairSyncsThroughThirdNode(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		g.mu.Lock()
		g.cut[[2]string{"n1", "n3"}], g.cut[[2]string{"n3", "n1"}] = true, true
		g.mu.Unlock()
		c, other := g.nodes["n1"].connect("c1"), g.nodes["n3"].connect("c3")
		g.nodes["n1"].register(c, k, 1)
		g.nodes["n3"].register(other, k, 3)
		time.Sleep(5 * time.Second) // both pushes fail, so both nodes query the third
		g.expect(k, "1 3 ")
		other.Close("test")
		c.Close("test")
		time.Sleep(20 * time.Second)
		g.expect(k, "")
	})
}

// TestOneSidedChangeSyncsThroughThirdNode changes only one node of a partitioned pair, at different
// times between two comparisons.
func TestOneSidedChangeSyncsThroughThirdNode(t *testing.T) {
	for phase := range 10 {
		runCluster(t, func(t *testing.T, g *testCluster) {
			k := key("orders")
			g.mu.Lock()
			g.cut[[2]string{"n1", "n3"}], g.cut[[2]string{"n3", "n1"}] = true, true
			g.mu.Unlock()
			time.Sleep(time.Duration(phase) * 500 * time.Millisecond)
			g.nodes["n1"].register(g.nodes["n1"].connect("c1"), k, 1)
			time.Sleep(5*time.Second + fallbackDelay + 100*time.Millisecond)
			g.expect(k, "1 ")
		})
	}
}

func TestHeartbeatsSurviveNodeFailure(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		all := ""
		for n := range 30 {
			all += fmt.Sprint(n+10, " ")
			if err := g.nodes[g.order[n%3]].HTTP.Register(naming.Actor{}, k, instanceAt(n+10)); err != nil {
				t.Fatal(err)
			}
		}
		beat := func(skip int) {
			for n := range 30 {
				w := g.nodes[g.order[n%3]]
				if !w.up {
					w = g.nodes["n2"]
				}
				if n == skip {
					continue
				}
				if out, err := w.HTTP.Beat(naming.Actor{}, k, instanceAt(n+10), false); err != nil || !out.Known {
					t.Errorf("a heartbeat of %d at %s: %+v, %v", n+10, w.id, out, err)
				}
			}
		}
		owned := func() (list []int64) {
			for _, id := range g.order {
				list = append(list, g.nodes[id].Stats().HeartbeatClients)
			}
			return list
		}
		time.Sleep(time.Second)
		g.expect(k, all)
		if n := owned(); n[0]+n[1]+n[2] != 30 || n[0] == 0 || n[1] == 0 || n[2] == 0 {
			t.Errorf("owned: %v", n)
		}
		beat(-1)
		g.kill("n1")
		for range 10 {
			time.Sleep(5 * time.Second)
			g.setVisible("n1", false, "n2", "n3")
			beat(7)
			g.expect(k, g.nodes["n2"].ports(k))
		}
		if n := owned(); n[1]+n[2] != 29 {
			t.Errorf("owned: %v", n)
		}
		g.start("n1")
		for range 10 {
			time.Sleep(5 * time.Second)
			beat(7)
		}
		if n := owned(); n[0]+n[1]+n[2] != 29 || n[0] == 0 {
			t.Errorf("owned: %v", n)
		}
		time.Sleep(40 * time.Second)
		g.expect(k, "")
	})
}

func TestClientsReregisterAfterFullClusterRestart(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		const clients = 2000
		k := key("orders")
		for n := range clients {
			w := g.nodes[g.order[n%3]]
			w.register(w.connect(fmt.Sprint("c", n)), k, n)
		}
		for _, id := range g.order {
			g.kill(id)
		}
		for _, id := range g.order {
			g.start(id)
		}
		for n := range clients {
			w := g.nodes[g.order[(n+n/7)%3]]
			w.register(w.connect(fmt.Sprint("again", n)), k, n)
			if n%100 == 0 {
				time.Sleep(100 * time.Millisecond)
			}
		}
		time.Sleep(time.Second)
		for _, id := range g.order {
			if n := len(g.nodes[id].Lookup(k, naming.Query{}).Hosts); n != clients {
				t.Errorf("node %s shows %d", id, n)
			}
		}
		time.Sleep(time.Minute)
		for _, id := range g.order {
			if s := g.nodes[id].Stats(); s.Instances != clients || s.Copies+s.Connections != clients {
				t.Errorf("node %s: %+v", id, s)
			}
		}
	})
}

func TestMessagesStayWithinSizeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 5000
		g := newTestCluster(t, "n1", "n2")
		a := g.start("n1")
		c := a.connect("large")
		var list []naming.Instance
		for n := range size {
			i := instanceAt(n)
			i.Metadata = naming.MetadataOf(map[string]string{"version": fmt.Sprint(n), "zone": strings.Repeat("a", 400)})
			list = append(list, i)
		}
		if err := c.RegisterBatch(key("large"), list); err != nil {
			t.Fatal(err)
		}
		for n := range size {
			a.register(a.connect(fmt.Sprint(strings.Repeat("long-", 50), n)), key("many"), n)
		}
		b := g.start("n2")
		<-b.sync.Ready()
		if got, want := len(b.Lookup(key("large"), naming.Query{}).Hosts), size; got != want {
			t.Errorf("%d of the large one", got)
		}
		if got, want := len(b.Lookup(key("many"), naming.Query{}).Hosts), size; got != want {
			t.Errorf("%d of the many", got)
		}
		if err := c.RegisterBatch(key("large"), list[1:]); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if got := len(b.Lookup(key("large"), naming.Query{}).Hosts); got != size-1 {
			t.Errorf("%d of the large one, changed", got)
		}
		g.end()
		if g.largest > 1<<20 {
			t.Errorf("a message has %d bytes", g.largest)
		}
	})
}

// startHeartbeats sends one heartbeat for each of 20 clients in the background. `home` picks the node for each
// client.
func (g *testCluster) startHeartbeats(k naming.Key, home func(n int) string) {
	for n := range 20 {
		w := g.nodes[home(n)]
		g.late.Go(func() {
			if _, err := w.HTTP.Beat(naming.Actor{}, k, instanceAt(n+10), true); err != nil {
				g.t.Error(err)
			}
		})
	}
}

// runAndCheck sends heartbeats every two seconds for the given number of seconds, and runs each event in `happens`
// at its scheduled second. It fails if a node selected by `shown` is ever missing an instance.
func (g *testCluster) runAndCheck(k naming.Key, seconds int, home func(n int) string, happens map[int]func(), shown func(id string) bool) {
	g.t.Helper()
	all := ""
	for n := range 20 {
		all += fmt.Sprint(n+10, " ")
	}
	for second := range seconds {
		if f := happens[second]; f != nil {
			f()
		}
		if second%2 == 0 {
			g.startHeartbeats(k, home)
		}
		for range 10 {
			time.Sleep(100 * time.Millisecond)
			for _, id := range g.order {
				if got := g.nodes[id].ports(k); shown(id) && got != all {
					g.t.Errorf("node %s shows %q in second %d", id, got, second)
					return
				}
			}
		}
	}
}

func allNodes(string) bool { return true }

// TestFalseFailureDetectionLosesNoHeartbeat makes two nodes wrongly consider the third one down for a while.
// They take over its clients and then hand them back.
func TestFalseFailureDetectionLosesNoHeartbeat(t *testing.T) {
	for _, n := range []struct{ first, second int }{{1, 1}, {2, 2}, {2, 5}, {3, 1}, {5, 9}, {12, 12}, {1, 6}} {
		t.Run(fmt.Sprintf("for %d and %d s", n.first, n.second), func(t *testing.T) {
			runCluster(t, func(t *testing.T, g *testCluster) {
				home := func(n int) string { return g.order[n%3] }
				g.startHeartbeats(key("orders"), home)
				time.Sleep(time.Second)
				g.runAndCheck(key("orders"), 80, home, map[int]func(){
					0:            func() { g.setVisible("n1", false, "n2", "n3") },
					n.first:      func() { g.setVisible("n1", true, "n2") },
					n.second + 1: func() { g.setVisible("n1", true, "n3") },
				}, allNodes)
			})
		})
	}
}

// TestHeartbeatsFailOverDuringPartition isolates a node and moves its clients to the other nodes. The
// isolated node considers itself the owner of all clients in the meantime.
func TestHeartbeatsFailOverDuringPartition(t *testing.T) {
	for _, seconds := range []int{3, 7, 12, 20, 35, 60} {
		t.Run(fmt.Sprintf("for %d s", seconds), func(t *testing.T) {
			runCluster(t, func(t *testing.T, g *testCluster) {
				cut := true
				home := func(n int) string {
					if id := g.order[n%3]; id != "n1" || !cut {
						return id
					}
					return g.order[1+n%2]
				}
				g.startHeartbeats(key("orders"), func(n int) string { return g.order[n%3] })
				time.Sleep(time.Second)
				others := func(id string) bool { return id != "n1" }
				g.split("n1")
				g.runAndCheck(key("orders"), seconds, home, map[int]func(){
					3: func() { g.setVisible("n1", false, "n2", "n3") },
					4: func() { g.setVisible("n2", false, "n1") },
					5: func() { g.setVisible("n3", false, "n1") },
				}, others)
				g.split()
				g.runAndCheck(key("orders"), 3, home, map[int]func(){
					0: func() { g.setVisible("n1", true, "n2") },
					1: func() { g.setVisible("n2", true, "n1"); g.setVisible("n3", true, "n1") },
					2: func() { g.setVisible("n1", true, "n3") },
				}, others)
				cut = false
				g.runAndCheck(key("orders"), 60, home, nil, allNodes)
				owned := 0
				for _, id := range g.order {
					owned += int(g.nodes[id].Stats().HeartbeatClients)
				}
				if owned != 20 {
					t.Errorf("%d clients are owned", owned)
				}
				time.Sleep(40 * time.Second)
				g.expect(key("orders"), "")
			})
		})
	}
}
