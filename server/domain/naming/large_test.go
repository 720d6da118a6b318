package naming

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/race"
	"github.com/nacre-server/nacre/server/base/fault"
)

// TestLargeServicesAndClients checks the limits with a service of 100,000 instances, a client in 10,000
// services and a batch of a million instances. It logs the duration of each step.
func TestLargeServicesAndClients(t *testing.T) {
	size := 100_000
	if race.Enabled(t) || testing.Short() {
		size = 10_000
	}
	w := newTestRegistry(t, Config{})
	took := func(what string, f func()) {
		t.Helper()
		from := time.Now()
		f()
		t.Logf("%s: %v", what, time.Since(from))
	}
	all := make([]Instance, size)
	for n := range all {
		all[n] = typicalInstance(n, n)
	}
	k := key("large")
	c, _ := w.connect("1")
	took("registering all at once", func() { w.must(c.RegisterBatch(k, all)) })
	took("again, the same", func() { w.must(c.RegisterBatch(k, all)) })
	took("1,000 one by one", func() {
		for n := range 1000 {
			i := typicalInstance(n*97%size, n)
			i.IP = fmt.Sprint("11.0.", n>>8, ".", n&255)
			if err := w.HTTP.Register(alice, k, i); fault.CodeOf(err) != CodeLimit && size == 100_000 {
				t.Fatalf("one too many: %v", err)
			}
		}
	})
	took("50 changes with lookups", func() {
		small, _ := w.connect("2")
		w.must(c.RegisterBatch(k, all[:size-1]))
		for n := range 50 {
			i := all[size-1]
			i.Weight = float64(n)
			w.must(small.Register(k, i))
			w.Lookup(k, Query{})
		}
	})
	took("a million at once", func() {
		if err := c.RegisterBatch(k, make([]Instance, 1_000_000)); fault.CodeOf(err) != CodeLimit {
			t.Errorf("a million at once: %v", err)
		}
	})
	took("the end of the client", func() { c.Close("test") })
	many, _ := w.connect("3")
	took("one client in 10,000 services", func() {
		for n := range 10_000 {
			w.must(many.Register(key(fmt.Sprint("s", n)), all[0]))
		}
		if err := many.Register(key("one-more"), all[0]); fault.CodeOf(err) != CodeLimit {
			t.Errorf("one more service: %v", err)
		}
	})
	took("its end", func() { many.Close("test") })
	// Each distinct list of clusters needs its own view.
	w.must(w.Open(Client{ID: "4"}, discardNotifier{}).RegisterBatch(k, all[:1000]))
	for n := range 2000 {
		if _, err := w.Open(Client{ID: fmt.Sprint("sub", n)}, discardNotifier{}).Subscribe(k, fmt.Sprint("DEFAULT,c", n)); err != nil {
			t.Fatal(err)
		}
	}
	took("notifying 2,000 subscribers with distinct cluster lists", func() {
		work := runLoop{registry: w.Registry}
		i := all[2]
		i.IP = "12.0.0.1"
		w.must(w.HTTP.Register(alice, k, i))
		work.notifySubscribers(w.mono() + int64(w.cfg.Delay))
	})
}
