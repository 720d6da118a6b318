package distro

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
)

// testHold is the naming.Config.Hold of nodes that probe.
const testHold = 5 * time.Minute

func TestOrphanedInstancesStayWhileReachable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.reach = make(map[string]naming.Answer)
		g.startAll()
		defer g.end()
		k := key("orders")
		const late, dead, hidden, dies, never, withoutPort = 1, 2, 3, 4, 5, 0
		for port, answer := range map[int]naming.Answer{
			late: naming.Accepts, dead: naming.NoAnswer, hidden: naming.Unprobeable, dies: naming.Accepts, never: naming.Accepts,
			withoutPort: naming.Refuses, // it isn't probed
		} {
			g.setReachability(port, answer)
			g.nodes["n1"].register(g.nodes["n1"].connect(fmt.Sprint("c", port)), k, port)
		}
		time.Sleep(time.Second)
		g.kill("n1")
		g.setVisible("n1", false, "n2", "n3")
		killed := time.Now()
		expectAfter := func(d time.Duration, want string) {
			t.Helper()
			time.Sleep(time.Until(killed.Add(d)))
			g.expect(k, want)
		}
		// A node that restarts keeps the instances for the rest of their time.
		restart := func(id string) {
			g.kill(id)
			<-g.start(id).sync.Ready()
		}
		const margin = 2 * time.Second
		expectAfter(naming.Grace-margin, "0 1 2 3 4 5 ")
		expectAfter(naming.Grace+margin, "0 1 3 4 5 ")
		g.setReachability(dies, naming.NoAnswer)
		expectAfter(25*time.Second, "0 1 3 5 ")
		restart("n2")
		expectAfter(naming.ReturnTime-margin, "0 1 3 5 ")
		expectAfter(naming.ReturnTime+margin, "1 5 ")
		restart("n3")
		expectAfter(2*time.Minute, "1 5 ")
		restart("n2")
		expectAfter(testHold-margin, "1 5 ")
		g.nodes["n2"].register(g.nodes["n2"].connect("late"), k, late)
		expectAfter(testHold+margin, "1 ")
	})
}

func TestRestartAfterALongSilenceKeepsTheNodesProviders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.reach = make(map[string]naming.Answer)
		g.startAll()
		defer g.end()
		k := key("orders")
		g.setReachability(1, naming.Accepts)
		g.nodes["n1"].register(g.nodes["n1"].connect("slow"), k, 1)
		time.Sleep(time.Second)
		g.kill("n1")
		g.setVisible("n1", false, "n2", "n3")
		time.Sleep(2 * naming.ReturnTime)
		<-g.start("n1").sync.Ready()
		time.Sleep(naming.ReturnTime - 2*time.Second)
		g.expect(k, "1 ")
		time.Sleep(4 * time.Second)
		g.expect(k, "")
	})
}

// cutOffThirdNode separates n3 from n1 and n2, and lets both sides notice it.
func (g *testCluster) cutOffThirdNode() {
	g.split("n3")
	g.setVisible("n3", false, "n1", "n2")
	g.setVisible("n1", false, "n3")
	g.setVisible("n2", false, "n3")
}

func (g *testCluster) endPartition() {
	g.split()
	for _, id := range g.order {
		g.setVisible(id, true, g.order...)
	}
}

// The node that was cut off still keeps the provider that it has sent away, because it saw neither its arrival nor its end.
func TestProviderThatMovedAndEndedInAPartitionDoesNotReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.reach = make(map[string]naming.Answer)
		g.startAll()
		defer g.end()
		k := key("orders")
		const ends, comesLate = 1, 2
		var sentAway []*naming.Session
		for _, port := range []int{ends, comesLate} {
			g.setReachability(port, naming.Accepts)
			client := g.nodes["n3"].connect(fmt.Sprint("before ", port))
			g.nodes["n3"].register(client, k, port)
			sentAway = append(sentAway, client)
		}
		time.Sleep(time.Second)
		g.cutOffThirdNode()
		for _, client := range sentAway {
			client.MarkMoving()
		}
		moved := g.nodes["n1"].connect("after")
		g.nodes["n1"].register(moved, k, ends)
		time.Sleep(10 * time.Second)
		moved.Disconnect()
		time.Sleep(time.Second)
		g.endPartition()
		for second := range 30 {
			time.Sleep(time.Second)
			for _, id := range []string{"n1", "n2"} {
				if got, want := g.nodes[id].ports(k), "2 "; got != want {
					t.Fatalf("%d s after the partition, node %s shows %q, want %q", second+1, id, got, want)
				}
			}
		}
		g.nodes["n3"].register(g.nodes["n3"].connect("restarted"), k, ends)
		time.Sleep(naming.ReturnTime)
		g.expect(k, "1 ")
	})
}

func TestHungProviderWithHeartbeatsLeavesSoonAfterAPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.reach = make(map[string]naming.Answer)
		g.startAll()
		defer g.end()
		k := key("orders")
		time.Sleep(time.Second)
		for port := 1; port <= 6; port++ { // each node owns some
			g.setReachability(port, naming.Accepts)
			i := naming.Instance{IP: "10.0.0.1", Port: port, Weight: 1, Healthy: true, Enabled: true}
			if err := g.nodes["n1"].HTTP.Register(naming.Actor{}, k, i); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Second)
		g.cutOffThirdNode()
		time.Sleep(time.Minute)
		g.expect(k, "1 2 3 4 5 6 ")
		g.endPartition()
		time.Sleep(naming.Grace + 2*time.Second)
		g.expect(k, "")
	})
}

func TestPartitionCostsNoLiveProvider(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestCluster(t, "n1", "n2", "n3")
		g.reach = make(map[string]naming.Answer)
		g.startAll()
		defer g.end()
		k := key("orders")
		for n, id := range g.order {
			g.setReachability(n+1, naming.Accepts)
			g.nodes[id].register(g.nodes[id].connect("on "+id), k, n+1)
		}
		time.Sleep(time.Second)
		g.cutOffThirdNode()
		for range 4 * 60 {
			time.Sleep(time.Second)
			g.expect(k, "1 2 3 ")
		}
		g.endPartition()
		time.Sleep(2 * testHold)
		g.expect(k, "1 2 3 ")
	})
}
