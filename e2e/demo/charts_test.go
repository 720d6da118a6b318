package demo

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// nodeCharts is the last hour of a node's time series. A missing value is nil.
type nodeCharts struct {
	StartMs, StepMs int64
	RestartsMs      []int64
	Series          []struct {
		Name   string
		Values []*float64
	}
}

// at returns the value of a series at a time, or NaN.
func (c *nodeCharts) at(name string, ms int64) float64 {
	for _, s := range c.Series {
		i := int((ms - c.StartMs) / c.StepMs)
		isInRange := ms >= c.StartMs && i < len(s.Values)
		if s.Name == name && isInRange && s.Values[i] != nil {
			return *s.Values[i]
		}
	}
	return math.NaN()
}

// peak returns the highest value of a series on any node, from one time to another.
func peak(nodes []nodeCharts, name string, fromMs, toMs int64) (highest float64) {
	for _, n := range nodes {
		for ms := fromMs; ms <= toMs; ms += n.StepMs {
			if value := n.at(name, ms); value > highest {
				highest = value
			}
		}
	}
	return highest
}

const minuteMs = int64(time.Minute / time.Millisecond)

// checkCharts checks that the nodes have the last hour in their time series, and that these agree with the activity.
func checkCharts(t *testing.T, server string) {
	t.Helper()
	var cluster struct{ Members []struct{ ID string } }
	get(t, server+"/nacre/v1/cluster", &cluster)
	nodes := make([]nodeCharts, len(cluster.Members))
	var restarts []int64
	for i, m := range cluster.Members {
		get(t, server+"/nacre/v1/series?range=1h&node="+m.ID, &nodes[i])
		checkComplete(t, m.ID, &nodes[i])
		restarts = append(restarts, nodes[i].RestartsMs...)
	}
	if len(restarts) != 1 {
		t.Fatalf("the charts have the restarts %v, want one", restarts)
	}
	for _, n := range nodes {
		before, after := n.at("leader", restarts[0]-2*minuteMs), n.at("leader", restarts[0]+2*minuteMs)
		if hasRestarted := len(n.RestartsMs) > 0; hasRestarted && (before != 1 || after != 0) {
			t.Errorf("the restarted node has leader = %v before and %v after its restart, want 1 and 0", before, after)
		}
	}

	var feed struct {
		Rows []struct {
			AtMs               int64
			Kind, Action, Name string
		}
	}
	get(t, server+"/nacre/v1/activity?namespace=prod&kind=change&kind=incident", &feed)
	checked := make(map[string]bool)
	for _, r := range feed.Rows {
		name := map[string]string{"change": "publishes", "incident": "failing"}[r.Kind]
		if r.AtMs < nodes[0].StartMs || r.Action == "recovered" {
			continue
		}
		checked[name] = true
		if peak(nodes, name, r.AtMs-minuteMs, r.AtMs+minuteMs) == 0 {
			t.Errorf("the activity has a %s of %s at %d, but the series %s is 0 then", r.Kind, r.Name, r.AtMs, name)
		}
	}
	if len(checked) != 2 {
		t.Errorf("the activity of the last hour covers only the series %v, want publishes and failing", checked)
	}
	const clients = "cluster_processes"
	before := peak(nodes, clients, restarts[0]-2*minuteMs, restarts[0]-minuteMs)
	// A sample can catch a client between two nodes. The old connections of the restarted node would count in all later samples.
	lowest := math.Inf(1)
	for ms := restarts[0] + 2*minuteMs; ms < restarts[0]+20*minuteMs; ms += minuteMs {
		lowest = min(lowest, peak(nodes, clients, ms, ms+minuteMs))
	}
	if lowest != before {
		t.Errorf("the restart of the leader changes the clients from %v to at least %v, want the same number", before, lowest)
	}
	if got := peak(nodes, "failing", restarts[0], restarts[0]+25*minuteMs); got != 0 {
		t.Errorf("%v instances fail after the restart of the leader, want 0", got)
	}
}

// checkComplete checks that a node has a whole hour, no empty series, and no gap other than that before a restart.
func checkComplete(t *testing.T, node string, c *nodeCharts) {
	t.Helper()
	hasLed := peak([]nodeCharts{*c}, "leader", c.StartMs, c.StartMs+60*minuteMs) > 0
	for _, s := range c.Series {
		if got := int64(len(s.Values)) * c.StepMs; got != 60*minuteMs {
			t.Errorf("node %s has %d ms of %s, want an hour", node, got, s.Name)
		}
		onlyOfLeader := s.Name == "failing"
		if !slices.ContainsFunc(s.Values, func(v *float64) bool { return v != nil }) && (hasLed || !onlyOfLeader) {
			t.Errorf("the series %s of node %s is empty", s.Name, node)
		}
		if s.Name != "requests" {
			continue
		}
		for i, v := range s.Values {
			ms := c.StartMs + int64(i)*c.StepMs
			isRestarting := slices.ContainsFunc(c.RestartsMs, func(restartMs int64) bool { return max(ms-restartMs, restartMs-ms) < 3*minuteMs })
			if v == nil && !isRestarting {
				t.Errorf("node %s has no sample at %d", node, ms)
			}
		}
	}
}

// checkFailingCount checks that the chart of the tour's incident counts each address once, although stock has three services.
func checkFailingCount(t *testing.T, server string) {
	t.Helper()
	const want = 11 // the 13 instances of orders, payments and stock, without the two on the drained host
	var cluster struct{ Members []struct{ ID string } }
	get(t, server+"/nacre/v1/cluster", &cluster)
	await.Until(t, func() error {
		nodes := make([]nodeCharts, len(cluster.Members))
		for i, m := range cluster.Members {
			get(t, server+"/nacre/v1/series?range=15m&node="+m.ID, &nodes[i])
		}
		if got := peak(nodes, "failing", nodes[0].StartMs, nodes[0].StartMs+16*minuteMs); got != want {
			return fmt.Errorf("the chart has %v failing instances, want %d", got, want)
		}
		return nil
	})
}
