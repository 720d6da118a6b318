package servertest

import (
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/naming"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func TestNodesShareTheProbesAndTakeThemOver(t *testing.T) {
	t.Run("with the state in the log", func(t *testing.T) { shareProbes(t) })
	t.Run("with the state in MySQL", func(t *testing.T) { shareProbes(t, OnMySQL(mariadbtest.Shared(t).Database(t))) })
}

// allUp returns an error where a node does not see all others take requests.
func (c *Nodes) allUp() error {
	for i, s := range c.Nodes {
		for _, m := range s.Members().All() {
			if m.State != cluster.Up {
				return fmt.Errorf("node %d sees %s as %s", i, m.Addr(), m.State)
			}
		}
	}
	return nil
}

func shareProbes(t *testing.T, opts ...Option) {
	c := Cluster(t, 3, opts...)
	eventually(t, c.allUp) // until then who probes what changes
	const count = 60
	lns := make([]net.Listener, count)
	ids := make([]naming.InstanceID, count)
	for i := range lns {
		var err error
		if lns[i], err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
		defer lns[i].Close()
		one := naming.Instance{IP: "127.0.0.1", Port: lns[i].Addr().(*net.TCPAddr).Port, Cluster: "DEFAULT", Weight: 1, Healthy: true, Enabled: true}
		ids[i] = one.Of()
		if err := c.Nodes[i%3].Naming().RegisterPersistent(t.Context(), naming.Actor{User: "test"}, orders, one); err != nil {
			t.Fatal(err)
		}
	}
	// Who probes an instance owns its address, and has a result among what happened to it. So may one that took the owner for down for a moment.
	probes := func(node, i int) bool {
		m := c.Nodes[node].Members()
		return m.Owner(lns[i].Addr().String()) == m.Self().ID &&
			slices.ContainsFunc(c.Nodes[node].Naming().Queries.Diagnose(orders, ids[i]).Notes, func(n naming.HistoryEntry) bool { return n.What == naming.Probed })
	}
	of := make([]int, count)
	eventually(t, func() error {
		share := make([]int, 3)
		for i := range ids {
			of[i] = -1
			for node := range c.Nodes {
				if probes(node, i) {
					if of[i] >= 0 {
						return fmt.Errorf("nodes %d and %d probe instance %d", of[i], node, i)
					}
					of[i] = node
					share[node]++
				}
			}
			if of[i] < 0 {
				return fmt.Errorf("nobody probes instance %d", i)
			}
		}
		if slices.Contains(share, 0) { // by chance once in 10 billion times
			return fmt.Errorf("nodes probe %v instances", share)
		}
		return nil
	})
	healthy := func(node int) (list []int) {
		for i, id := range ids {
			if w := c.Nodes[node].Naming().Queries.Diagnose(orders, id); w.Registered != nil && w.Registered.Healthy {
				list = append(list, i)
			}
		}
		return list
	}
	// What a node probed that is gone, the others find out, and all of them see it.
	gone := c.Leader()
	if err := c.Nodes[gone].Stop(); err != nil {
		t.Fatal(err)
	}
	var left []int
	for i, node := range of {
		if node == gone {
			if err := lns[i].Close(); err != nil {
				t.Fatal(err)
			}
		} else {
			left = append(left, i)
		}
	}
	eventually(t, func() error {
		for node := range c.Nodes {
			if got := healthy(node); node != gone && !slices.Equal(got, left) {
				return fmt.Errorf("node %d shows %v as healthy, want %v", node, got, left)
			}
		}
		return nil
	})
}

func TestWhatANodeAloneKnowsOfAClientIsToldByAll(t *testing.T) {
	c := Cluster(t, 3)
	sub := connect(t, c.Nodes[0], "shop", 1)
	payments := naming.Key{Namespace: "public", Group: "DEFAULT_GROUP", Name: "payments"}
	if _, err := sub.Subscribe(payments, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := over(c.Nodes[1], http.MethodPost, "/nacos/v1/ns/instance", 7); err != nil {
		t.Fatal(err)
	}
	for _, s := range c.Nodes {
		eventually(t, func() error {
			if _, body := ask(t, "GET", s.URL+"/nacos/v2/ns/client/subscribe/list?clientId=shop", ""); !strings.Contains(body, `"serviceName":"payments"`) {
				return fmt.Errorf("it subscribes to %s", body)
			}
			if _, body := ask(t, "GET", s.URL+"/nacos/v2/ns/client/publish/list?clientId=shop", ""); !strings.Contains(body, `"serviceName":"orders"`) {
				return fmt.Errorf("it registered %s", body)
			}
			// The node that hears the heartbeats of an instance is one of the three.
			if _, body := ask(t, "GET", s.URL+"/nacre/v1/naming/instances/events?service=orders&ip=10.0.0.1&port=7", ""); !strings.Contains(body, `"lastBeatMs":1`) {
				return fmt.Errorf("it is as it is because %s", body)
			}
			return nil
		})
	}
}
