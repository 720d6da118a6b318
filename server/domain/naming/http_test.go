package naming

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/naming/namingpb"
)

// testCluster connects nodes that query each other. `owner` is the node that owns all connectionless clients. Nodes
// in `down` don't respond.
type testCluster struct {
	nodes []*testRegistry
	owner string
	down  map[string]bool
	mu    sync.Mutex // guards `asked` during concurrent requests
	asked int
	// compared is the number of rounds in which the nodes have compared their data.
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

// replicate sends all changes to the nodes that are up.
func (x *testCluster) replicate() {
	for _, from := range x.nodes {
		messages := from.pendingMessages()
		for _, to := range x.nodes {
			if !x.down[from.cfg.Node] && !x.down[to.cfg.Node] {
				to.merge(messages...)
			}
		}
	}
}

// rebalance runs enough rounds to move all clients to their owners.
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

func TestRequestsAreForwardedToOwner(t *testing.T) {
	x := newTestCluster(t, 3)
	b := x.nodes[1]
	k := key("orders")
	b.must(b.HTTP.Register(alice, k, at(1)))
	b.expect(k, Query{}, "1 ") // the forwarding node lists it at once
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
	b.must(b.RegisterPersistent(t.Context(), alice, key("persistent"), at(2)))
	x.nodes[0].must(x.nodes[0].RegisterPersistent(t.Context(), alice, key("persistent"), at(2)))
	if err := b.HTTP.Register(alice, key("persistent"), at(1)); fault.CodeOf(err) != CodeKind || fault.KindOf(err) != fault.Invalid {
		t.Errorf("refused there: %v", err)
	}
	asked := x.asked
	bad := at(1)
	bad.Port = 70_000
	if err := b.HTTP.Register(alice, k, bad); fault.CodeOf(err) != CodePort || x.asked != asked {
		t.Errorf("refused here: %v, asked %d times", err, x.asked-asked)
	}
	if !b.deregister(k, 1) || b.deregister(k, 9) {
		t.Error("only the registered instance must be reported as removed")
	}
	b.expect(k, Query{}, "2 ")
	x.replicate()
	x.expectAll(k, "2 ")
}

func TestOwnerDetectsMissedHeartbeats(t *testing.T) {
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

func TestInstanceStaysListedWhenOwnerChanges(t *testing.T) {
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
		time.Sleep(14 * time.Second) // the new owner restarted the timeouts
		x.replicate()
		x.expectAll(k, "1 ")
		if out, err := a.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
			t.Error(out, err)
		}
		// The owner fails. The next owner takes over, at the latest with the first heartbeat.
		x.down["n2"], x.owner = true, "n3"
		for _, w := range []*testRegistry{a, c} {
			w.Copies().MarkDown("n2")
		}
		if out, err := a.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
			t.Error(out, err)
		}
		x.replicate()
		x.rebalance()
		time.Sleep(Grace - time.Second)
		for _, w := range []*testRegistry{a, c} {
			w.expireCopies()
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

func TestNodeTakesOverClientOfUnreachableOwner(t *testing.T) {
	x := newTestCluster(t, 3)
	a, b := x.nodes[0], x.nodes[1]
	k := key("orders")
	x.down["n1"] = true
	b.must(b.HTTP.Register(alice, k, at(1)))
	if out, err := b.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
		t.Error(out, err)
	}
	b.pendingMessages() // n1 never gets these messages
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

// Until the old owner releases a client, its registration gets no heartbeats.
func TestInstanceStaysWhenItsNewOwnerFailsBeforeTheRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTestCluster(t, 2)
		a, b := x.nodes[0], x.nodes[1]
		defer b.run()()
		k := key("orders")
		x.down["n1"] = true
		b.must(b.HTTP.Register(alice, k, at(1)))
		delete(x.down, "n1")
		x.replicate()
		x.rebalanceNode(a)
		x.replicate()
		time.Sleep(14 * time.Second)
		b.Copies().MarkDown("n1")
		time.Sleep(14 * time.Second)
		b.expect(k, Query{}, "1 ")
		time.Sleep(2 * time.Second)
		b.expect(k, Query{}, "1- ")
	})
}

// In this test, the owner misses a client's heartbeats, so its data is older than that of the node that took
// over.
func TestClientIsReleasedOnlyAfterComparisons(t *testing.T) {
	x := newTestCluster(t, 2)
	a, b := x.nodes[0], x.nodes[1]
	k := key("orders")
	a.must(a.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.down["n1"] = true
	if out, err := b.HTTP.Beat(alice, k, at(1), false); err != nil || !out.Known {
		t.Fatal(out, err)
	}
	for _, reached := range []bool{false, true} { // a node that is reachable again has not been compared yet
		x.down["n1"] = !reached
		for range 10 {
			if _, left := x.rebalanceNode(b); left > 0 {
				t.Fatal("a client was released without a new comparison")
			}
		}
	}
	x.rebalance()
	if a.Stats().HeartbeatClients != 1 || b.Stats().HeartbeatClients != 0 {
		t.Errorf("owned by %d, %d", a.Stats().HeartbeatClients, b.Stats().HeartbeatClients)
	}
}

func TestDeregistrationDuringOwnerChangeIsKept(t *testing.T) {
	x := newTestCluster(t, 3)
	a, b, c := x.nodes[0], x.nodes[1], x.nodes[2]
	k := key("orders")
	a.must(a.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.owner = "n2"
	x.rebalanceNode(b)
	x.replicate() // both own it
	if !c.deregister(k, 1) {
		t.Error("the instance was not found")
	}
	x.replicate()
	x.rebalance()
	x.expectAll(k, "")
	// Deregister on the old owner, before the new owner takes over or announces it.
	for _, taken := range []bool{false, true} {
		x.owner = "n1"
		a.must(a.HTTP.Register(alice, k, at(1)))
		x.replicate()
		x.owner = "n2"
		if taken {
			x.rebalanceNode(b)
		}
		if !a.deregister(k, 1) {
			t.Error("the instance was not found")
		}
		x.rebalanceNode(b)
		x.replicate()
		x.rebalance()
		x.expectAll(k, "")
	}
	// Deregister on a third node that doesn't know about the takeover.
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
			t.Error("the instance was not found")
		}
		x.owner = "n2"
		x.rebalanceNode(b)
		x.replicate()
		x.rebalance()
		x.expectAll(k, "")
	}
	// Deregister a client whose node is down.
	b.must(b.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.down["n2"], x.owner = true, "n1"
	a.Copies().MarkDown("n2")
	a.HTTP.Deregister(alice, k, "10.0.0.1", 1)
	x.rebalanceNode(a)
	a.expect(k, Query{}, "")
	for _, w := range x.nodes {
		w.checkCounters(t)
	}
}
