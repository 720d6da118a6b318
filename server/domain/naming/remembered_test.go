package naming

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/fuzzy"
)

func TestRememberedInstancesAreListedUntilTheyReturnOrTimeOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		busy, silent := Key{Namespace: "public", Group: "g", Name: "busy"}, Key{Namespace: "public", Group: "g", Name: "silent"}
		at := func(port int) *Instance {
			return &Instance{IP: "127.0.0.1", Port: port, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true, Ephemeral: true}
		}
		lists := func(k Key, want ...int) {
			t.Helper()
			var got []int
			for _, i := range w.Lookup(k, Query{}).Hosts {
				got = append(got, i.Port)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s has %v, want %v", k, got, want)
			}
			names, _ := w.Services(k.Namespace, k.Group, 1, 10)
			catalog, _ := w.Queries.Catalog(Filter{Namespace: k.Namespace, Name: k.Name, Remembered: true}, 1, 10)
			listed := []bool{slices.Contains(names, k.Name), len(catalog) > 0, w.Lookup(k, Query{}).Exists}
			if slices.Contains(listed, len(want) == 0) || len(w.KnownInstances(k)) != len(want) {
				t.Errorf("%s with %v is in the names, catalog and view: %v, and has %v", k, want, listed, w.KnownInstances(k))
			}
		}
		w.Remember([]ServiceInstances{{Key: busy, Instances: []*Instance{at(1), at(2), at(3)}}, {Key: silent, Instances: []*Instance{at(4)}}})
		if keys := slices.Collect(w.Queries.Each); len(keys) != 2 || len(w.Instances(busy, "")) > 0 {
			t.Errorf("DNS finds %v, and operators see %v", keys, w.Instances(busy, ""))
		}
		if err := w.Open(Client{ID: "returned"}, nil).Register(busy, *at(2)); err != nil {
			t.Fatal(err)
		}
		lists(busy, 1, 2, 3)
		w.Open(Client{ID: "stopping"}, nil).DeregisterInstance(busy, *at(3))
		lists(busy, 1, 2)
		time.Sleep(ReturnTime - time.Second)
		lists(busy, 1, 2)
		lists(silent, 4)
		time.Sleep(2 * time.Second)
		lists(busy, 2)
		lists(silent)
		if n := w.counts.services.Load(); n != 1 {
			t.Errorf("%d services are left in memory", n)
		}
	})
}

func TestWatchLearnsThatARememberedServiceDidNotReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		instance := at(1)
		w.Remember([]ServiceInstances{{Key: key("orders"), Instances: []*Instance{&instance}}})
		p, err := fuzzy.Parse("public>>DEFAULT_GROUP>>orders*")
		w.must(err)
		watch, _, err := w.Watch(p, nil, false, func() {})
		w.must(err)
		defer watch.Cancel()
		exists := func() (last bool) {
			t.Helper()
			changes := 0
			for m, more := watch.Next(); more; m, more = watch.Next() {
				for _, change := range m.Changes {
					last = change.Exists
					changes++
				}
				watch.Done(true)
			}
			if changes == 0 {
				t.Fatal("the watch got no change")
			}
			return last
		}
		if !exists() {
			t.Error("the watch doesn't list the remembered service")
		}
		time.Sleep(ReturnTime + time.Second)
		if exists() {
			t.Error("the watch still lists the service")
		}
	})
}

func TestOverrideAppliesToARememberedInstance(t *testing.T) {
	w := newTestRegistry(t, Config{})
	k := key("orders")
	w.remember(k, 1, 2)
	w.expect(k, Query{}, "1 2 ")
	w.applyOverride(k, at(1).withCluster().Of(), &Override{Key: k, Enabled: new(bool)}, alice)
	w.expect(k, Query{}, "2 ")
}

func TestDrainOfARememberedInstanceEndsOffline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestRegistry(t, Config{})
		defer w.run()()
		k := key("orders")
		w.remember(k, 1, 2)
		w.must(w.drain(t.Context(), alice, k, at(1).withCluster().Of(), time.Second, time.Second))
		w.expect(k, Query{}, "1 2 ")
		time.Sleep(3 * time.Second)
		w.expect(k, Query{}, "2 ")
		w.expect(k, Query{Disabled: true, Remembered: true}, "1x 2 ")
	})
}

func TestRememberedInstancesTimeOutTogetherOnAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, joined := newTestRegistry(t, Config{}), newTestRegistry(t, Config{})
		defer first.run()()
		defer joined.run()()
		orders, provider := key("orders"), at(1)
		first.Remember([]ServiceInstances{{Key: orders, Instances: []*Instance{&provider}}})
		time.Sleep(ReturnTime - 3*time.Second)
		joined.Remember(first.Remembered())
		for _, want := range []int{1, 0} {
			time.Sleep(2 * time.Second)
			if hosts := joined.Lookup(orders, Query{}).Hosts; len(hosts) != want {
				t.Errorf("the node that joined lists %d instances, want %d", len(hosts), want)
			}
		}
	})
}
