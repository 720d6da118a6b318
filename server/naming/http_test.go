package naming

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/fault"
	"github.com/nacre-server/nacre/server/naming/namingpb"
)

// testCluster connects nodes that query each other. owner owns all clients without a connection. Nodes in
// down don't respond.
type testCluster struct {
	nodes []*testRegistry
	owner string
	down  map[string]bool
	mu    sync.Mutex // of asked, while nodes are asked at the same time
	asked int
	// compared is how often all have compared what they know.
	compared int
}

type testOwners struct {
	*testCluster
	self string
}

func (c testOwners) Owner(string) string { return c.owner }

func (c testOwners) Others() (list []string) {
	for _, w := range c.nodes {
		if id := w.cfg.Node; id != c.self && !c.down[id] {
			list = append(list, id)
		}
	}
	return list
}

func (c testOwners) Forward(_ context.Context, node string, q *namingpb.Asked) (*namingpb.Answered, error) {
	if c.down[node] || c.down[c.self] {
		return nil, fault.New(fault.Unavailable, "node %s is down", node)
	}
	c.mu.Lock()
	c.asked++
	c.mu.Unlock()
	for _, w := range c.nodes {
		if w.cfg.Node == node {
			return w.HTTP.HandleForwarded(q), nil
		}
	}
	return nil, fmt.Errorf("there is no node %s", node)
}

func newTestCluster(t tester, n int) *testCluster {
	x := &testCluster{nodes: newPeers(t, n), owner: "n1", down: make(map[string]bool), compared: 1}
	for _, w := range x.nodes {
		w.HTTP.UseOwners(testOwners{x, w.cfg.Node})
	}
	return x
}

// replicate passes what changed to all nodes that are up.
func (x *testCluster) replicate() {
	for _, from := range x.nodes {
		said := from.pendingMessages()
		for _, to := range x.nodes {
			if !x.down[from.cfg.Node] && !x.down[to.cfg.Node] {
				to.merge(said...)
			}
		}
	}
}

// rebalance gives clients their owners, as often as that takes.
func (x *testCluster) rebalance() {
	for range requiredComparisons + 2 {
		x.compared++
		for _, w := range x.nodes {
			if !x.down[w.cfg.Node] {
				x.rebalanceNode(w)
			}
		}
		x.replicate()
	}
}

func (x *testCluster) rebalanceNode(w *testRegistry) (taken, left int) {
	return w.Copies().RebalanceClients(func(node string) int {
		if x.down[node] {
			return 0
		}
		return x.compared
	})
}

func (x *testCluster) expectAll(k Key, want string) {
	x.nodes[0].t.Helper()
	for _, w := range x.nodes {
		if !x.down[w.cfg.Node] {
			w.expect(k, Query{}, want)
		}
	}
}

func TestANodeHandsWhatItDoesNotOwnToTheOneThatDoes(t *testing.T) {
	x := newTestCluster(t, 3)
	b := x.nodes[1]
	k := key("orders")
	b.must(b.HTTP.Register(alice, k, at(1)))
	b.expect(k, Query{}, "1 ") // it sees at once what was registered at it
	x.replicate()
	x.expectAll(k, "1 ")
	for n, want := range []int64{1, 0, 0} {
		if s := x.nodes[n].Stats(); s.HeartbeatClients != want || s.Copies != 1-want {
			t.Errorf("node %d: %+v", n+1, s)
		}
	}
	if out, err := b.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known || out.IntervalMs != 5000 {
		t.Error(out, err)
	}
	if out, err := b.HTTP.Beat(alice, k, at(2), false); err != nil || out.Known {
		t.Error(out, err)
	}
	if out, err := b.HTTP.Beat(alice, k, at(2), true); err != nil || !out.Known {
		t.Error(out, err)
	}
	b.expect(k, Query{}, "1 2 ")
	b.must(b.RegisterPersistent(t.Context(), alice, key("lasting"), at(2)))
	x.nodes[0].must(x.nodes[0].RegisterPersistent(t.Context(), alice, key("lasting"), at(2)))
	if err := b.HTTP.Register(alice, key("lasting"), at(1)); fault.CodeOf(err) != CodeKind || fault.KindOf(err) != fault.Invalid {
		t.Errorf("refused there: %v", err)
	}
	asked := x.asked
	bad := at(1)
	bad.Port = 70_000
	if err := b.HTTP.Register(alice, k, bad); fault.CodeOf(err) != CodePort || x.asked != asked {
		t.Errorf("refused here: %v, asked %d times", err, x.asked-asked)
	}
	if !b.deregister(k, 1) || b.deregister(k, 9) {
		t.Error("deregistered, it was there: once")
	}
	b.expect(k, Query{}, "2 ")
	x.replicate()
	x.expectAll(k, "2 ")
}

func TestHeartbeatsAreMissedOnTheNodeThatOwnsThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTestCluster(t, 2)
		for _, w := range x.nodes {
			defer w.run()()
		}
		b := x.nodes[1]
		k := key("orders")
		for n := range 2 {
			b.must(b.HTTP.Register(alice, k, at(n+1)))
		}
		for range 4 {
			time.Sleep(5 * time.Second)
			if _, err := b.HTTP.Beat(alice, k, at(1), false); err != nil {
				t.Fatal(err)
			}
			x.replicate()
		}
		x.expectAll(k, "1 2- ")
		if out, err := b.HTTP.Beat(alice, k, at(2), false); err != nil || !out.Known {
			t.Error(out, err)
		}
		b.expect(k, Query{}, "1 2 ")
		time.Sleep(31 * time.Second)
		x.replicate()
		x.expectAll(k, "")
	})
}

func TestWhoOwnsAClientChangesAndNobodyMissesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTestCluster(t, 3)
		for _, w := range x.nodes {
			defer w.run()()
		}
		a, b, c := x.nodes[0], x.nodes[1], x.nodes[2]
		k := key("orders")
		a.must(a.HTTP.Register(alice, k, at(1)))
		x.replicate()
		time.Sleep(14 * time.Second)
		x.owner = "n2"
		x.rebalance()
		x.expectAll(k, "1 ")
		if a.Stats().HeartbeatClients != 0 || b.Stats().HeartbeatClients != 1 {
			t.Errorf("owned by %d, %d", a.Stats().HeartbeatClients, b.Stats().HeartbeatClients)
		}
		time.Sleep(14 * time.Second) // its clock began anew
		x.replicate()
		x.expectAll(k, "1 ")
		if out, err := a.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
			t.Error(out, err)
		}
		// Its owner dies: the next one has it, with the first heartbeat that comes or before.
		x.down["n2"], x.owner = true, "n3"
		for _, w := range []*testRegistry{a, c} {
			w.Copies().MarkDown("n2", Grace)
		}
		if out, err := a.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
			t.Error(out, err)
		}
		x.replicate()
		x.rebalance()
		time.Sleep(Grace - time.Second)
		for _, w := range []*testRegistry{a, c} {
			w.Copies().Expire()
		}
		x.expectAll(k, "1 ")
		if c.Stats().HeartbeatClients != 1 {
			t.Errorf("%+v", c.Stats())
		}
		time.Sleep(20 * time.Second)
		x.replicate()
		x.expectAll(k, "")
	})
}

func TestOneThatCannotAskTakesTheClientItself(t *testing.T) {
	x := newTestCluster(t, 3)
	a, b := x.nodes[0], x.nodes[1]
	k := key("orders")
	x.down["n1"] = true
	b.must(b.HTTP.Register(alice, k, at(1)))
	if out, err := b.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
		t.Error(out, err)
	}
	b.pendingMessages() // n1 hears nothing of it
	delete(x.down, "n1")
	a.must(a.HTTP.Register(alice, key("other"), at(1)))
	b.must(b.HTTP.Register(alice, key("third"), at(1)))
	x.replicate()
	x.rebalance()
	for _, name := range []string{"orders", "other", "third"} {
		x.expectAll(key(name), "1 ")
	}
	if a.Stats().HeartbeatClients != 1 || b.Stats().HeartbeatClients != 0 {
		t.Errorf("owned by %d, %d", a.Stats().HeartbeatClients, b.Stats().HeartbeatClients)
	}
	for _, w := range x.nodes {
		w.checkCounters(t)
	}
}

// TestAClientIsLetGoOfAfterComparisonsAlone has the node that is to own a client lose its heartbeats, and what
// another knows of it be older.
func TestAClientIsLetGoOfAfterComparisonsAlone(t *testing.T) {
	x := newTestCluster(t, 2)
	a, b := x.nodes[0], x.nodes[1]
	k := key("orders")
	a.must(a.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.down["n1"] = true
	if out, err := b.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
		t.Fatal(out, err)
	}
	for _, reached := range []bool{false, true} { // one that was reached again is not compared with yet
		x.down["n1"] = !reached
		for range 10 {
			if _, left := x.rebalanceNode(b); left > 0 {
				t.Fatal("a client went to a node of which nothing new is known")
			}
		}
	}
	x.rebalance()
	if a.Stats().HeartbeatClients != 1 || b.Stats().HeartbeatClients != 0 {
		t.Errorf("owned by %d, %d", a.Stats().HeartbeatClients, b.Stats().HeartbeatClients)
	}
}

func TestWhatIsDeregisteredWhileItMovesStaysAway(t *testing.T) {
	x := newTestCluster(t, 3)
	a, b, c := x.nodes[0], x.nodes[1], x.nodes[2]
	k := key("orders")
	a.must(a.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.owner = "n2"
	x.rebalanceNode(b)
	x.replicate() // both own it
	if !c.deregister(k, 1) {
		t.Error("it was not there")
	}
	x.replicate()
	x.rebalance()
	x.expectAll(k, "")
	// It goes at the node that has it until now, before the one that is to own it took it over, or said so.
	for _, taken := range []bool{false, true} {
		x.owner = "n1"
		a.must(a.HTTP.Register(alice, k, at(1)))
		x.replicate()
		x.owner = "n2"
		if taken {
			x.rebalanceNode(b)
		}
		if !a.deregister(k, 1) {
			t.Error("it was not there")
		}
		x.rebalanceNode(b)
		x.replicate()
		x.rebalance()
		x.expectAll(k, "")
	}
	// It goes at a third node, which has not heard that another took it over, or was about to.
	for _, taken := range []bool{true, false} {
		x.owner = "n1"
		a.must(a.HTTP.Register(alice, k, at(1)))
		x.replicate()
		x.owner = "n2"
		if taken {
			x.rebalanceNode(b)
		}
		x.owner = "n3"
		if !c.deregister(k, 1) {
			t.Error("it was not there")
		}
		x.owner = "n2"
		x.rebalanceNode(b)
		x.replicate()
		x.rebalance()
		x.expectAll(k, "")
	}
	// The same of a client whose node is down.
	b.must(b.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.down["n2"], x.owner = true, "n1"
	a.Copies().MarkDown("n2", Grace)
	a.HTTP.Deregister(alice, k, "10.0.0.1", 1)
	x.rebalanceNode(a)
	a.expect(k, Query{}, "")
	for _, w := range x.nodes {
		w.checkCounters(t)
	}
}
