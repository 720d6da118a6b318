package distro

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
)

func TestOrphanedInstancesStayWhileReachable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.reach = make(map[string]Reachability)
		g.startAll()
		defer g.end()
		k := key("orders")
		const late, dead, hidden, dies, never = 1, 2, 3, 4, 5
		for port, r := range map[int]Reachability{late: Reachable, dead: Unreachable, hidden: Unknown, dies: Reachable, never: Reachable} {
			g.setReachability(port, r)
			g.nodes["n1"].register(g.nodes["n1"].connect(fmt.Sprint("c", port)), k, port)
		}
		time.Sleep(time.Second)
		g.kill("n1")
		g.setVisible("n1", false, "n2", "n3")
		time.Sleep(naming.Grace - 2*time.Second)
		g.expect(k, "1 2 3 4 5 ")
		time.Sleep(4 * time.Second)
		g.expect(k, "1 3 4 5 ")
		g.setReachability(dies, Unreachable)
		time.Sleep(probeOrphansInterval + 2*checkInterval)
		g.expect(k, "1 3 5 ")
		g.kill("n2") // a node that restarts in the meantime keeps them too
		<-g.start("n2").sync.Ready()
		time.Sleep(10 * time.Second)
		g.expect(k, "1 3 5 ")
		g.nodes["n2"].register(g.nodes["n2"].connect("late"), k, late)
		g.nodes["n3"].register(g.nodes["n3"].connect("hidden"), k, hidden)
		time.Sleep(naming.ReturnTime)
		g.expect(k, "1 3 ")
	})
}

func TestOrphanProbeSamplesFewAddressesPerClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2")
		g.reach = make(map[string]Reachability)
		g.startAll()
		defer g.end()
		batch := make([]naming.Instance, 1000)
		for n := range batch {
			batch[n] = instanceAt(n) // the first instance has port 0
		}
		if err := g.nodes["n1"].connect("gateway").RegisterBatch(key("orders"), batch); err != nil {
			t.Fatal(err)
		}
		consumer := g.nodes["n1"].connect("consumer")
		g.nodes["n1"].register(consumer, key("consumers"), 0)
		time.Sleep(time.Second)
		g.kill("n1")
		g.setVisible("n1", false, "n2")
		time.Sleep(probeOrphansInterval)
		for _, o := range g.nodes["n2"].Copies().Orphans() {
			if n := len(o.Addresses); n > 3 {
				t.Errorf("%d addresses of one client", n)
			}
		}
		time.Sleep(naming.Grace)
		if s := g.nodes["n2"].Stats(); s.Instances != 1 {
			t.Errorf("%d instances are left, want the one without a port, which can't be asked", s.Instances)
		}
	})
}
