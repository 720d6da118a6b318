package distro

import (
	"testing"
	"time"
)

// TestRestartedNodeDoesNotReviveDisconnectedClient kills a node. Before the failure is detected, its client
// reconnects to another node and then disconnects. When the killed node restarts, the client's old
// registration must not reappear.
func TestRestartedNodeDoesNotReviveDisconnectedClient(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		g.nodes["n1"].register(g.nodes["n1"].connect("c"), k, 1)
		g.nodes["n3"].register(g.nodes["n3"].connect("stays"), k, 2)
		g.pass(time.Second)
		g.expect(k, "1 2 ")
		g.kill("n1")
		again := g.nodes["n2"].connect("again")
		g.nodes["n2"].register(again, k, 1)
		g.pass(time.Second)
		again.Close("the client crashed")
		g.pass(200 * time.Millisecond)
		g.start("n1")
		g.pass(2 * time.Second)
		g.expect(k, "2 ")
	})
}

// TestLateStartAnnouncementDoesNotEndCurrentRun delivers a node's start announcement when its peers already
// know clients of that run. If they treated the run as ended, a client's older registration on another node
// would win, and the instance would disappear when that connection closes.
func TestLateStartAnnouncementDoesNotEndCurrentRun(t *testing.T) {
	runCluster(t, func(t *testing.T, g *testCluster) {
		k := key("orders")
		before := g.nodes["n3"].connect("before")
		g.nodes["n3"].register(before, k, 1)
		g.nodes["n1"].register(g.nodes["n1"].connect("stays"), k, 2)
		g.pass(time.Second)
		for _, late := range []string{"n2", "n3"} {
			if _, err := g.nodes["n1"].sync.holders(t.Context(), late); err != nil {
				t.Fatal(err)
			}
		}
		g.nodes["n1"].register(g.nodes["n1"].connect("moved"), k, 1)
		g.pass(200 * time.Millisecond)
		before.Close("the client moved")
		g.pass(200 * time.Millisecond)
		g.expect(k, "1 2 ")
	})
}
