package clusterquery

import (
	"cmp"
	"context"
	"net"
	"slices"
	"time"
)

// Load is the load of a node.
type Load struct {
	// Address is the host:port for HTTP, by which clients know the node.
	Address string `json:"address"`
	// Connections is the total number of gRPC connections. SDKs is the number of connections from SDK clients,
	// which can be redirected.
	Connections int `json:"connections"`
	SDKs        int `json:"sdks"`
	// Load is the machine's load average and CPU its processor utilization; both are "-1" if unknown.
	Load string `json:"load"`
	CPU  string `json:"cpu"`
}

// Loads returns the load of all nodes.
func (n *Nodes) Loads(ctx context.Context) []Answer[Load] {
	return Ask(ctx, &n.Fanout, &n.load, empty{})
}

type redirectRequest struct {
	Keep int    `json:"keep"`
	IP   string `json:"ip"`
	Port string `json:"port"`
}

// move is a number of clients to redirect from one node to another.
type move struct {
	from  Member
	keep  int
	count int
	to    string
}

// planMoves plans how to redirect clients. Afterwards, no node should have more clients than the mean plus
// the given share (0.1 for 10 %). Nodes that receive clients should not exceed the mean. Each node redirects
// clients to only one other node per round, so several rounds may be needed.
func planMoves(loads []Answer[Load], share float64) []move {
	var nodes []Answer[Load]
	total := 0
	for _, a := range loads {
		if a.Err == nil {
			nodes, total = append(nodes, a), total+a.Value.SDKs
		}
	}
	if len(nodes) < 2 {
		return nil
	}
	mean := total / len(nodes)
	limit := int(float64(mean) * (1 + share))
	slices.SortFunc(nodes, func(a, b Answer[Load]) int {
		return cmp.Or(cmp.Compare(b.Value.SDKs, a.Value.SDKs), cmp.Compare(a.ID, b.ID))
	})
	var out []move
	low := len(nodes) - 1
	for high := 0; high < low && nodes[high].Value.SDKs > limit; high++ {
		capacity := mean - nodes[low].Value.SDKs
		if capacity <= 0 {
			break
		}
		count := min(nodes[high].Value.SDKs-mean, capacity)
		out = append(out, move{from: nodes[high].Member, keep: nodes[high].Value.SDKs - count, count: count, to: nodes[low].Value.Address})
		low--
	}
	return out
}

// Balance redirects clients from overloaded nodes to the nodes with the fewest clients. A node is overloaded if its
// client count exceeds the mean by more than the fraction `share`. Balance returns how many clients were asked to
// move. Nodes that don't respond are ignored.
func (n *Nodes) Balance(ctx context.Context, share float64) (redirected int, err error) {
	for _, m := range planMoves(n.Loads(ctx), share) {
		host, port, e := net.SplitHostPort(m.to)
		if e != nil {
			continue
		}
		if _, e = AskOne(ctx, &n.Fanout, &n.keep, m.from.ID, redirectRequest{m.keep, host, port}); e != nil {
			err = e
			continue
		}
		redirected += m.count
		n.cfg.Log.Info("redirecting clients to another node", "from", m.from.Name, "to", m.to, "clients", m.count)
	}
	return redirected, err
}

const (
	// balanceInterval is how often the distribution of clients is checked.
	balanceInterval = time.Minute
	// minAutomaticMoves is the minimum number of clients to move automatically. Fewer are not worth the
	// reconnects.
	minAutomaticMoves = 20
)

// balanceBySkew redirects clients if this node is the leader and the imbalance between nodes exceeds the configured
// skew.
func (n *Nodes) balanceBySkew(ctx context.Context) {
	if !n.cfg.Node().Leader {
		return
	}
	share := float64(n.cfg.Skew) / 100
	plan := planMoves(n.Loads(ctx), share)
	if len(plan) == 0 || plan[0].count < minAutomaticMoves {
		return
	}
	if _, err := n.Balance(ctx, share); err != nil {
		n.cfg.Log.Warn("redirect request to node failed", "error", err)
	}
}
