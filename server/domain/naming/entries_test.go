package naming

import (
	"fmt"
	"testing"
)

// TestBulkChangesNeedFewListPasses uses a service with thousands of instances. One pass per
// instance would block the service for seconds.
func TestBulkChangesNeedFewListPasses(t *testing.T) {
	const size = 2000
	batch := func(from int, healthy bool) []Instance {
		list := make([]Instance, size)
		for n := range list {
			i := from + n
			list[n] = Instance{IP: fmt.Sprintf("10.%d.%d.1", i/250, i%250), Port: 80, Weight: 1, Healthy: healthy, Enabled: true}
		}
		return list
	}
	k := key("s")
	for _, x := range []struct {
		name string
		// change returns the node to check, and the number of instances that it must list.
		change func(a, b *testRegistry, c *Session, count func(func())) (*testRegistry, int)
	}{
		{"registered", func(a, _ *testRegistry, _ *Session, count func(func())) (*testRegistry, int) {
			other, _ := a.connect("other")
			count(func() { a.must(other.RegisterBatch(k, batch(size, true))) })
			return a, 2 * size
		}},
		{"all unhealthy", func(a, _ *testRegistry, c *Session, count func(func())) (*testRegistry, int) {
			count(func() { a.must(c.RegisterBatch(k, batch(0, false))) })
			return a, size
		}},
		{"half of them replaced", func(a, _ *testRegistry, c *Session, count func(func())) (*testRegistry, int) {
			count(func() { a.must(c.RegisterBatch(k, batch(size/2, true))) })
			return a, size
		}},
		{"deregistered", func(a, _ *testRegistry, c *Session, count func(func())) (*testRegistry, int) {
			count(func() { c.Deregister(k) })
			return a, 0
		}},
		{"connection closed", func(a, _ *testRegistry, c *Session, count func(func())) (*testRegistry, int) {
			count(func() { c.Close("test") })
			return a, 0
		}},
		{"copied", func(a, b *testRegistry, c *Session, count func(func())) (*testRegistry, int) {
			a.must(c.RegisterBatch(k, batch(size/2, true)))
			messages := a.pendingMessages()
			count(func() { b.merge(messages...) })
			return b, size
		}},
		{"registered again, which changes the ranks of copies", func(a, b *testRegistry, c *Session, count func(func())) (*testRegistry, int) {
			c.Deregister(k)
			a.must(c.RegisterBatch(k, batch(0, true)))
			messages := a.pendingMessages()
			count(func() { b.merge(messages...) })
			return b, size
		}},
		{"node down, then registered on another", func(_, b *testRegistry, _ *Session, count func(func())) (*testRegistry, int) {
			again, _ := b.connect("again")
			count(func() {
				b.Copies().MarkDown("n1")
				b.must(again.RegisterBatch(k, batch(0, true)))
			})
			return b, size
		}},
		{"registered on another node, then node down", func(_, b *testRegistry, _ *Session, count func(func())) (*testRegistry, int) {
			again, _ := b.connect("again")
			count(func() {
				b.must(again.RegisterBatch(k, batch(0, true)))
				b.Copies().MarkDown("n1")
			})
			return b, size
		}},
		{"registered on another node and closed there, then node down", func(_, b *testRegistry, _ *Session, count func(func())) (*testRegistry, int) {
			again, _ := b.connect("again")
			count(func() {
				b.must(again.RegisterBatch(k, batch(0, true)))
				again.Close("test")
				b.Copies().MarkDown("n1")
			})
			return b, 0
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			w := newPeers(t, 2)
			c, _ := w[0].connect("c")
			w[0].must(c.RegisterBatch(k, batch(0, true)))
			w[1].merge(w[0].pendingMessages()...)
			passes := uint64(0)
			at, want := x.change(w[0], w[1], c, func(f func()) {
				before := w[0].counts.passes.Load() + w[1].counts.passes.Load()
				f()
				passes = w[0].counts.passes.Load() + w[1].counts.passes.Load() - before
			})
			if got := len(at.Lookup(k, Query{}).Hosts); got != want {
				t.Errorf("%d instances are shown, want %d", got, want)
			}
			if passes > 10 {
				t.Errorf("%d passes through lists of %d instances", passes, size)
			}
		})
	}
}

func TestReplacingOnlyInstanceKeepsService(t *testing.T) {
	k := key("s")
	for _, x := range []struct {
		name    string
		replace func(w *testRegistry, c *Session)
	}{
		{"another port", func(w *testRegistry, c *Session) { w.must(c.Register(k, at(2))) }},
		{"a batch of others", func(w *testRegistry, c *Session) { w.must(c.RegisterBatch(k, []Instance{at(2), at(3)})) }},
		{"another cluster", func(w *testRegistry, c *Session) {
			i := at(1)
			i.Cluster = "b"
			w.must(c.Register(k, i))
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			w := newTestRegistry(t, Config{})
			c, _ := w.connect("a")
			w.must(c.Register(k, at(1)))
			w.takeEventKinds()
			x.replace(w, c)
			for _, kind := range w.takeEventKinds() {
				if kind <= ServiceGone {
					t.Errorf("event %d: the service had an instance all the time", kind)
				}
			}
		})
	}
	t.Run("a persistent instance in another cluster", func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		i := at(1)
		w.must(w.RegisterPersistent(t.Context(), alice, k, i))
		w.takeEventKinds()
		i.Cluster = "b"
		w.must(w.RegisterPersistent(t.Context(), alice, k, i))
		for _, kind := range w.takeEventKinds() {
			if kind <= ServiceGone {
				t.Errorf("event %d: the service had an instance all the time", kind)
			}
		}
	})
}
