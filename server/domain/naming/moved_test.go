package naming

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// In this test, a client deregisters on its new node before it has registered there, or before that registration
// was replicated.
func TestMovedClientDeregistersInstanceOnOldNode(t *testing.T) {
	for name, move := range map[string]func(c *Session, others ...*testRegistry){
		"its node is down": func(_ *Session, others ...*testRegistry) {
			for _, w := range others {
				w.Copies().MarkDown("n1")
			}
		},
		"its node redirected it": func(c *Session, _ ...*testRegistry) { c.MarkMoving() },
	} {
		for _, again := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { // stops the clock: the result depends on replicationDelay
					x := newTestCluster(t, 3)
					a, b, c := x.nodes[0], x.nodes[1], x.nodes[2]
					k := key("orders")
					before, _ := a.connect("before")
					a.must(before.RegisterBatch(k, []Instance{at(1), at(2)}))
					x.replicate()
					move(before, b, c)
					after, _ := b.connect("after")
					if again { // deregistered before it is replicated
						b.must(after.Register(k, at(1)))
					}
					if !after.DeregisterInstance(k, at(1)) {
						t.Error("there was no instance")
					}
					x.replicate()
					b.expect(k, Query{}, "2 ")
					c.expect(k, Query{}, "2 ")
					stranger, _ := b.connect("stranger")
					live, _ := b.connect("live")
					b.must(live.Register(k, at(3)))
					x.replicate()
					if stranger.DeregisterInstance(k, at(3)) {
						t.Error("a client deregistered another one's instance")
					}
					c.expect(k, Query{}, "2 3 ")
				})
			})
		}
	}
}

func TestDeregistrationAppliesWhenNodeFailureIsDetectedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTestCluster(t, 3)
		a, b, c := x.nodes[0], x.nodes[1], x.nodes[2]
		k := key("orders")
		before, _ := a.connect("before")
		a.must(before.Register(k, at(1)))
		x.replicate()
		x.down["n1"] = true
		after, _ := b.connect("after")
		after.DeregisterInstance(k, at(1))
		for _, w := range []*testRegistry{b, c} {
			w.Copies().MarkDown("n1")
			w.expect(k, Query{}, "")
		}
	})
}

func TestStartingNodeDoesNotLoadInstanceThatMovedAndDeregistered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 3)
		a, b, starting := w[0], w[1], w[2]
		k := key("orders")
		before, _ := a.connect("before")
		a.must(before.Register(k, at(1))) // takes the revision that partial copies have
		a.must(before.RegisterBatch(k, []Instance{at(1), at(2)}))
		whole := a.pendingMessages()
		b.merge(whole...)
		time.Sleep(replicationDelay) // a has died, but doesn't count as down yet
		after, _ := b.connect("after")
		b.must(after.Register(k, at(1)))
		after.Close("the connection ended")
		starting.merge(b.Copies().Encode("n1", a.Copies().Incarnation(), ClientChange{ID: "before"}, 1<<20)...)
		starting.expect(k, Query{}, "2 ")

		// If the node is alive after all, its own copy replaces the relayed one.
		starting.merge(whole...)
		starting.expect(k, Query{}, "1 2 ")
		starting.checkCounters(t)
	})
}

func TestMovingClientIsKeptUntilItRegistersElsewhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 2)
		a, b := w[0], w[1]
		k := key("orders")
		c, _ := a.connect("before")
		a.must(c.Register(k, at(1)))
		b.merge(a.pendingMessages()...)
		c.MarkMoving()
		a.expect(k, Query{}, "1 ")
		again, _ := b.connect("again")
		b.must(again.Register(k, at(1)))
		a.merge(b.pendingMessages()...)
		time.Sleep(time.Second)
		again.Deregister(k)
		a.merge(b.pendingMessages()...)
		b.merge(a.pendingMessages()...)
		a.expect(k, Query{}, "")
		b.expect(k, Query{}, "")
		a.reviewAbsences(t.Context())
		if !c.isClosed() || len(a.absences.all()) != 0 {
			t.Error("the session of a client that has moved all its instances is kept")
		}
		a.checkCounters(t)
		b.checkCounters(t)
	})
}

// In this test, node b drops the unreachable clients of node a, which it considers down. Node c must keep these
// clients after it compares its data with b's.
func TestExpiredOrphansStayOnOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 3)
		a, b, c := w[0], w[1], w[2]
		k := key("orders")
		for port := 1; port <= 2; port++ {
			s, _ := a.connect(fmt.Sprint("c", port))
			a.must(s.Register(k, at(port)))
		}
		messages := a.pendingMessages()
		b.merge(messages...)
		c.merge(messages...)
		own, _ := a.Copies().ClientsOfRun("n1", 0)
		b.Copies().MarkComplete("n1", own.Incarnation, own.AsOf)
		b.Copies().MarkDown("n1")
		b.copies.findCopy("c1").absence.Load().answer.Store(uint32(Accepts))
		b.copies.findCopy("c2").absence.Load().answer.Store(uint32(Refuses))
		time.Sleep(Grace)
		b.reviewAbsences(t.Context())
		b.expect(k, Query{}, "1 ")
		known, _ := b.Copies().ClientsOfRun("n1", 0)
		c.Copies().RemoveMissing("n1", known.Incarnation, known.AsOf, func(string) bool { return true }, known.Versions)
		c.expect(k, Query{}, "1 2 ")
	})
}

// In this test, a third node relays a client of a down node after the client has registered and deregistered
// here.
func TestMovedInstancesStayRemovedWhenTheirOldCopyArrivesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newPeers(t, 3)
		a, b, c := w[0], w[1], w[2]
		k := key("orders")
		before, _ := a.connect("before")
		a.must(before.RegisterBatch(k, []Instance{at(1), at(2)}))
		messages := a.pendingMessages()
		b.merge(messages...)
		c.merge(messages...)
		b.Copies().MarkDown("n1")
		after, _ := b.connect("after")
		b.must(after.Register(k, at(1)))
		time.Sleep(2 * replicationDelay)
		after.DeregisterInstance(k, at(1))
		b.expect(k, Query{}, "2 ")
		relayed := c.Copies().Encode("n1", a.Copies().Incarnation(), ClientChange{ID: before.client.ID}, 1<<20)
		if len(relayed) != 1 {
			t.Fatalf("the third node has %d messages about the client", len(relayed))
		}
		b.merge(relayed...)
		b.expect(k, Query{}, "2 ")
		b.checkCounters(t)

		// If the node was only unreachable and still has the client, the instance is restored.
		b.Copies().MarkAlive("n1", a.Copies().Incarnation(), 0)
		b.merge(relayed...)
		b.expect(k, Query{}, "1 2 ")
		b.checkCounters(t)
	})
}

func TestChangeDuringMarkMovingLeavesNothingPending(t *testing.T) {
	w := newTestRegistry(t, Config{})
	c, _ := w.connect("moving")
	first, second := key("first"), key("second")
	for _, k := range []Key{first, second} {
		_, err := c.Subscribe(k, "")
		w.must(err)
	}
	w.must(w.HTTP.Register(alice, second, at(1)))
	// The queued event is delivered when MarkMoving unlocks the first service.
	changed := false
	w.cfg.Events = func(Event) {
		w.find(&second).updateSubscribers(nil, w.mono())
		changed = true
	}
	w.Registry.events.add(w.Registry, Event{Kind: InstanceUp})
	c.MarkMoving()
	if !changed {
		t.Fatal("the second service did not change during MarkMoving")
	}
	if pushes, s := c.TakePending(nil, 9), w.Stats(); len(pushes) != 0 || s.PendingClients != 0 || s.Subscriptions != 0 {
		t.Errorf("pushes %+v, stats %+v; want nothing pending and no subscriptions", pushes, s)
	}
}
