package naming

import (
	"sync"
	"testing"
)

// A starting node that got no copy of a client would become ready without it.
func TestCopyIsRelayedWhileItChanges(t *testing.T) {
	w := newPeers(t, 2)
	a, b := w[0], w[1]
	k := key("orders")
	c, _ := a.connect("c")
	a.must(c.Register(k, at(1)))
	b.merge(a.pendingMessages()...)
	relay := func() bool {
		return len(b.Copies().Encode("n1", a.Copies().Incarnation(), ClientChange{ID: "c"}, 1<<20)) == 1
	}
	var relays sync.WaitGroup
	defer relays.Wait()
	for port := 2; port < 2000; port++ {
		a.must(c.Register(k, at(port)))
		messages := a.pendingMessages()
		relays.Go(func() {
			for range 5 {
				if !relay() {
					t.Error("the copy was not relayed")
				}
			}
		})
		b.merge(messages...)
	}
}

func TestStoppingRegistryEndsOnlySubscriptions(t *testing.T) {
	w := newTestRegistry(t, Config{})
	k := key("orders")
	c, _ := w.connect("c")
	w.must(c.Register(k, at(1)))
	_, err := c.Subscribe(k, "")
	w.must(err)
	w.KeepInstances()
	c.Close("the connection ended")
	w.expect(k, Query{}, "1 ")
	if n := w.Stats().Subscriptions; n != 0 {
		t.Errorf("%d subscriptions are left", n)
	}
	w.connect("c") // a connection with the same ID still replaces the session
	w.expect(k, Query{}, "")
}
