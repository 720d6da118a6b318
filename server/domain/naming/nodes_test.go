package naming

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// deregister removes the instance at 10.0.0.1 and a port, and reports whether it existed.
func (w *testRegistry) deregister(k Key, port int) bool {
	w.t.Helper()
	known, err := w.HTTP.Deregister(alice, k, "10.0.0.1", port)
	w.must(err)
	return known
}

// SDKs ignore a view unless its timestamp is later than that of the previous view, even if the two come from
// different nodes.
func TestLastRefMsIncreasesAcrossNodes(t *testing.T) {
	now := time.UnixMilli(1_700_000_000_000)
	fast := newTestRegistry(t, Config{Node: "n1", Clock: clock.NewFixed(now.Add(time.Hour))})
	slow := newTestRegistry(t, Config{Node: "n2", Clock: clock.NewFixed(now)})
	third := newTestRegistry(t, Config{Node: "n3", Clock: clock.NewFixed(now)})
	for _, w := range []*testRegistry{fast, slow, third} {
		w.Copies()
	}
	k := key("orders")
	c, _ := fast.connect("c1")
	fast.must(c.Register(k, at(1)))
	slow.merge(fast.pendingMessages()...)
	was := fast.Lookup(k, Query{}).LastRefMs
	d, _ := slow.connect("c2")
	slow.must(d.Register(k, at(2)))
	if now := slow.Lookup(k, Query{}).LastRefMs; now <= was {
		t.Errorf("the next node reports a change at %d, after one at %d", now, was)
	}
	// A node without any copies learns the timestamp when it compares its data with another node's.
	known, _ := fast.Copies().ClientsOfRun("n1", 0)
	third.Copies().MarkAlive("n1", known.Incarnation, known.NewestRefMs)
	e, _ := third.connect("c3")
	third.must(e.Register(k, at(3)))
	if now := third.Lookup(k, Query{}).LastRefMs; now <= was {
		t.Errorf("the third node reports a change at %d, after one at %d", now, was)
	}
}

func TestIncarnationIncreasesWhenClockIsSetBack(t *testing.T) {
	r, _ := New(Config{})
	last := r.Copies().Incarnation() + 1<<40 // as if the clock was set back
	r.UseNode("n1", last)
	if got := r.Copies().Incarnation(); got <= last {
		t.Errorf("the incarnation after %d is %d", last, got)
	}
}

func TestStaleNodeDeregistersThroughJournal(t *testing.T) {
	ahead, behind := newTestRegistry(t, Config{}), newTestRegistry(t, Config{})
	behind.Use(ahead.journal)
	ctx, k := context.Background(), key("orders")
	for port := 1; port <= 2; port++ {
		i := at(port)
		i.Healthy = true
		ahead.must(ahead.RegisterPersistent(ctx, alice, k, i))
	}
	ahead.must(ahead.Commands.SetCluster(ctx, alice, Cluster{Key: k, Name: "DEFAULT", Checker: Checker{Type: CheckNone}}))
	if was, err := behind.DeregisterPersistent(ctx, alice, k, "10.0.0.1", 1); !was || err != nil {
		t.Errorf("it was there: %t, %v", was, err)
	}
	ahead.expect(k, Query{}, "2 ")
}

func TestDeregisterFailsWhileOwnerIsUnreachable(t *testing.T) {
	x := newTestCluster(t, 3)
	a, b := x.nodes[0], x.nodes[1]
	k := key("orders")
	a.must(a.HTTP.Register(alice, k, at(1)))
	x.replicate()
	x.down["n1"] = true // not detected yet
	if _, err := b.HTTP.Deregister(alice, k, "10.0.0.1", 1); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("got %v", err)
	}
	c := x.nodes[2]
	b.Copies().MarkDown("n1")
	c.Copies().MarkDown("n1")
	x.owner = "n2"
	if !b.deregister(k, 1) {
		t.Error("the instance was not found")
	}
	x.rebalanceNode(b)
	b.expect(k, Query{}, "")
	c.expect(k, Query{}, "")
}

func TestDeregistrationReachesNodeThatWronglyTakesOver(t *testing.T) {
	for _, takesOverFirst := range []bool{true, false} {
		x := newTestCluster(t, 3)
		owner, other := x.nodes[0], x.nodes[2]
		k := key("orders")
		owner.must(owner.HTTP.Register(alice, k, at(1)))
		x.replicate()
		takeOver := func() {
			x.owner = "n3" // only this node thinks so
			x.rebalanceNode(other)
			x.owner = "n1"
		}
		if takesOverFirst {
			takeOver()
		}
		if !owner.deregister(k, 1) {
			t.Error("the instance was not found")
		}
		takeOver()
		x.replicate()
		x.expectAll(k, "")
	}
}

// In this test, another client takes over the last instance of a copy and disconnects, so the service is
// dropped.
func TestCopyRecreatesDroppedService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 2)
		a, b := w[0], w[1]
		stop := b.run()
		defer stop()
		k := key("orders")
		c, _ := a.connect("c1")
		a.must(c.Register(k, at(1)))
		b.merge(a.pendingMessages()...)
		b.Copies().MarkDown("n1")
		again, _ := b.connect("again")
		b.must(again.Register(k, at(1)))
		again.Deregister(k)
		again.Close("test")
		b.must(b.Commands.RemoveService(context.Background(), alice, k))
		time.Sleep(time.Second)
		if b.find(&k) != nil {
			t.Fatal("the service was not dropped")
		}
		a.must(c.Register(k, at(2)))
		b.Copies().MarkAlive("n1", a.incarnation, 0)
		b.merge(a.pendingMessages()...)
		b.expect(k, Query{}, "2 ")
		b.checkCounters(t)
		c.Close("test")
		b.merge(a.pendingMessages()...)
		b.expect(k, Query{}, "")
		b.checkCounters(t)
	})
}

func TestEmptyServiceAcceptsEitherKindOfInstance(t *testing.T) {
	ctx := context.Background()
	for _, persistent := range []bool{true, false} {
		w := newTestRegistry(t, Config{})
		k := key("orders")
		w.must(w.Commands.CreateService(ctx, alice, Service{Key: k, Ephemeral: !persistent}))
		if s, _ := w.Queries.Summary(k); s.Ephemeral == persistent {
			t.Errorf("created for ephemeral instances: %t, shown: %t", !persistent, s.Ephemeral)
		}
		if persistent {
			c, _ := w.connect("c")
			w.must(c.Register(k, at(1)))
		} else {
			w.must(w.RegisterPersistent(ctx, alice, k, at(1)))
		}
		w.expect(k, Query{}, "1 ")
		if s, _ := w.Queries.Summary(k); s.Ephemeral != persistent {
			t.Errorf("has ephemeral instances: %t, shown: %t", persistent, s.Ephemeral)
		}
		// Another server can adopt all rows.
		rows, other := w.state.Rows(), newTestRegistry(t, Config{})
		adopted, err := other.Commands.Adopt(ctx, alice, rows, false)
		w.must(err)
		if slices.Contains(adopted, journal.AdoptedConflict) {
			t.Errorf("of %d rows some can't be taken over: %v", len(rows), adopted)
		}
	}
}
