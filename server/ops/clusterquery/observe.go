package clusterquery

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

type rollRequest struct {
	delivery.RollCall
	// Revision is the last revision on the requesting node.
	Revision uint64
}

type rollAnswer struct {
	delivery.Roll
	// Reregistered is only set for RollCall.List; see naming.Queries.Reregistered.
	Reregistered []*health.Instance `json:",omitzero"`
	// ReconnectWait is only set for RollCall.List; see Config.ReconnectWait.
	ReconnectWait time.Duration `json:",omitzero"`
}

// reregisteredWithin is how far back an observation looks for instances that have registered again. It is longer than the time between two
// observations of a rollout, so that no restart is missed.
const reregisteredWithin = 15 * time.Second

func (n *Nodes) roll(ctx context.Context, call delivery.RollCall) []Answer[rollAnswer] {
	q := rollRequest{RollCall: call}
	if n.cfg.Revision != nil {
		q.Revision = n.cfg.Revision()
	}
	return Ask(ctx, &n.Fanout, &n.rollCall, q)
}

// catchUp fails on a node that lags, whose clients would count as in sync with a change that they don't have.
func (n *Nodes) catchUp(ctx context.Context, revision uint64) error {
	ctx, cancel := context.WithTimeout(ctx, max(catchUpTimeout, n.MinTimeout))
	defer cancel()
	if !n.waitForRevision(ctx, revision) {
		return fault.New(fault.Unavailable, "the node lags behind")
	}
	return nil
}

func (n *Nodes) localRoll(ctx context.Context, q rollRequest) (rollAnswer, error) {
	if err := n.catchUp(ctx, q.Revision); err != nil {
		return rollAnswer{}, err
	}
	answer := rollAnswer{Roll: n.cfg.Ledger.Roll(q.RollCall)}
	if q.List {
		answer.Reregistered = n.cfg.Naming.Queries.Reregistered(reregisteredWithin)
	}
	if q.List && n.cfg.ReconnectWait != nil {
		answer.ReconnectWait = n.cfg.ReconnectWait()
	}
	return answer, nil
}

// Observe returns the clients that subscribe to `keys` on all nodes, and the service instances at these clients' IP addresses.
// If `canary` isn't nil, the result also marks the clients that this canary would select.
func (n *Nodes) Observe(ctx context.Context, keys []config.Key, canary *config.GrayTarget) *rollout.Observation {
	c := &rollout.Observation{AtMs: clock.Millis(n.cfg.Clock), Visitors: make(map[process.ID]health.Visitor)}
	var reregistered []*health.Instance
	for _, k := range keys {
		c.DataIDs = append(c.DataIDs, k.DataID)
		answers := n.roll(ctx, delivery.RollCall{Key: k, List: true, Canary: canary})
		addRoll(c, answers)
		for _, a := range answers {
			reregistered = append(reregistered, a.Value.Reregistered...)
			c.ReconnectWait = max(c.ReconnectWait, a.Value.ReconnectWait)
		}
	}
	c.Instances = make(map[string][]*health.Instance, len(c.Clients))
	for id, client := range c.Clients {
		c.Connections += client.Shared + 1
		c.Instances[id.IP] = nil
	}
	subscribes := func(ip string) bool {
		_, ok := c.Instances[ip]
		return ok
	}
	for _, i := range append(n.cfg.Naming.Queries.SignalsAt(subscribes), reregistered...) {
		if subscribes(i.IP) {
			c.AddInstance(i.IP, i)
			continue
		}
		if !subscribes(i.ClientIP) && i.IP != i.ClientIP { // its client is gone, and may have reported either address
			c.AddInstance(i.IP, new(*i))
		}
		c.AddInstance(i.ClientIP, i)
	}
	if n.cfg.Apps != nil {
		c.Checker = checker{n.cfg.Apps, ctx}
	}
	return c
}

// checker runs the health checks of an observation with the context of the request that made the observation, so that waiting for them ends
// with that request.
type checker struct {
	*probe.Apps
	ctx context.Context
}

func (c checker) Await(list []*health.Instance, limit time.Duration) {
	ctx, cancel := context.WithTimeout(c.ctx, limit)
	defer cancel()
	c.Apps.Await(ctx, list)
}

// addRoll merges the nodes' answers about one configuration into the observation c: its subscribers, the processes that have
// read it, and the names of the nodes that didn't answer.
func addRoll(c *rollout.Observation, answers []Answer[rollAnswer]) {
	clients := make(map[process.ID]rollout.Client, len(answers)*len(answers[0].Value.Present))
	for _, a := range answers {
		if a.Err != nil && !slices.Contains(c.Missing, a.Name) {
			c.Missing = append(c.Missing, a.Name)
		}
		for _, v := range a.Value.Visitors {
			c.Visitors[v.ID] = c.Visitors[v.ID].Merge(v.Visitor)
		}
		for _, p := range a.Value.Present {
			id := process.ID{IP: p.IP, App: process.AppName(p.App)}
			x := rollout.Client{
				Percentile: p.Percentile, Selected: p.Selected, Behind: p.Behind, BehindMs: p.BehindMs, IdleMs: p.IdleMs,
				OldestMs: p.ConnectedMs, NewestMs: p.ConnectedMs, Polling: p.Polling, LeftMs: p.LeftMs, Started: p.Started,
			}
			if other, known := clients[id]; known {
				x = combined(x, other)
				if p.IdleMs == 0 && other.IdleMs == 0 {
					x.Shared++
				}
			}
			clients[id] = x
		}
	}
	for id, other := range c.Clients {
		x, known := clients[id]
		if !known {
			clients[id] = other
			continue
		}
		separate := !x.Polling && (x.OldestMs > other.NewestMs || x.NewestMs < other.OldestMs)
		both := combined(x, other)
		if separate { // each file has its own processes
			both.Shared = x.Shared + other.Shared + 1
		}
		clients[id] = both
	}
	c.Clients = clients
}

// combined returns a client with the connections of a and b. A polling client leaves idle ones behind on other nodes.
func combined(a, b rollout.Client) rollout.Client {
	if b.IdleMs < a.IdleMs {
		a, b = b, a
	}
	if a.IdleMs == b.IdleMs {
		a.Behind, a.BehindMs = a.Behind || b.Behind, max(a.BehindMs, b.BehindMs)
	}
	a.Percentile, a.Selected, a.Polling = min(a.Percentile, b.Percentile), a.Selected || b.Selected, a.Polling || b.Polling
	a.OldestMs, a.NewestMs, a.LeftMs = min(a.OldestMs, b.OldestMs), max(a.NewestMs, b.NewestMs), max(a.LeftMs, b.LeftMs)
	a.Shared = max(a.Shared, b.Shared)
	a.Started = a.Started || b.Started
	return a
}

// Delivery counts the listeners of a configuration on all nodes that respond.
type Delivery struct {
	// Versions counts them by the name of their canary, "" for the published version.
	Versions map[string]delivery.SyncCounts
	// Starts has the same keys.
	Starts map[string]delivery.Starts
	// Lost is the number of listeners that disconnected soon after the last change, without deregistering, and are not back.
	Lost int
	// LostOf counts them by the version that they were served, and LostClients names them.
	LostOf      map[string]int
	LostClients []process.ID
	// LostPollers has those of LostClients that polled, and have stopped.
	LostPollers []process.ID
	// LostSpared is the part of Lost that the last change can't have caused: the change was to a canary, and these
	// listeners weren't in that canary.
	LostSpared int
	// Crashed means that the listeners in Lost seem to have crashed, and CrashedEarlier the same for LostEarlier.
	Crashed, CrashedEarlier bool
	// LostEarlier is the number of listeners that the change before the last one has lost, of which Back have returned.
	LostEarlier, Back int
	Missing           []MissingNode
}

// Total counts the connected listeners of all versions.
func (d *Delivery) Total() (all delivery.SyncCounts) {
	for _, counts := range d.Versions {
		all = sumCounts(all, counts)
	}
	return all
}

// Delivery counts the listeners of k by version.
func (n *Nodes) Delivery(ctx context.Context, k config.Key) Delivery {
	n.ComparePolls(ctx)
	list := func() []Answer[rollAnswer] { return n.roll(ctx, delivery.RollCall{Key: k, List: true}) }
	return n.deliveryOf(n.roll(ctx, delivery.RollCall{Key: k}), list)
}

// deliveryOf sums the answers to a roll call. If listeners have left, it calls `list` for the answers with all subscriptions.
func (n *Nodes) deliveryOf(answers []Answer[rollAnswer], list func() []Answer[rollAnswer]) Delivery {
	out, lost := Delivery{Versions: make(map[string]delivery.SyncCounts), Missing: absent(answers)}, make(map[process.ID]int)
	out.Starts = make(map[string]delivery.Starts)
	out.LostOf = make(map[string]int)
	canaryOf := make(map[process.ID]string)
	spared := make(map[process.ID]int)
	var departed, earlier []delivery.Departure
	pollers, earlierPollers := make(departedPollers), make(departedPollers)
	for _, a := range answers {
		for _, d := range earlierPollers.distinct(a.Value.DepartedEarlier) {
			if !d.Spared {
				earlier = append(earlier, d)
			}
		}
		for name, counts := range a.Value.Versions {
			out.Versions[name] = sumCounts(out.Versions[name], counts)
			out.Starts[name] = out.Starts[name].Merge(a.Value.Starts[name])
		}
		for _, d := range pollers.distinct(a.Value.Departed) {
			lost[d.ID]++
			if d.Spared {
				spared[d.ID]++
			}
			departed = append(departed, d)
			canaryOf[d.ID] = max(canaryOf[d.ID], d.Canary)
		}
	}
	if len(lost) == 0 && len(earlier) == 0 {
		return out
	}
	lists := list()
	if out.Missing == nil { // the clients that have moved to a silent node only seem to be lost
		out.Missing = absent(lists)
	}
	var present []delivery.Presence
	replacements := make(map[string]int) // by application, because a new pod has a new address
	for _, a := range lists {
		present = append(present, a.Value.Present...)
		for _, p := range a.Value.Present {
			id := process.ID{IP: p.IP, App: p.App}
			switch {
			case p.Polling:
				delete(lost, id)
			case p.Joined && lost[id] > 0:
				lost[id]--
			case p.Joined && p.App != "":
				replacements[p.App]++
			}
		}
	}
	leftInOrder := make(map[string]int)
	oldestMs := clock.Millis(n.cfg.Clock) - delivery.DepartureKept.Milliseconds()
	for _, i := range n.cfg.Naming.Queries.Departed() {
		if i.DeregisteredMs >= oldestMs {
			leftInOrder[i.ClientIP]++
		}
	}
	for id, count := range lost {
		if count > leftInOrder[id.IP] {
			replacements[id.App] -= count - leftInOrder[id.IP]
			out.LostClients = append(out.LostClients, id)
		}
	}
	out.LostClients = slices.DeleteFunc(out.LostClients, func(id process.ID) bool { return replacements[id.App] >= 0 })
	// It is unknown whom a new listener replaces, so those of a canary are the last to count as replaced.
	slices.SortFunc(out.LostClients, func(a, b process.ID) int { return strings.Compare(canaryOf[b], canaryOf[a]) })
	for _, id := range out.LostClients {
		count := min(lost[id]-leftInOrder[id.IP], -replacements[id.App])
		replacements[id.App] += count
		out.LostOf[canaryOf[id]] += count
		out.Lost += count
		if pollers[id] > 0 {
			out.LostPollers = append(out.LostPollers, id)
		}
		out.LostSpared += min(count, spared[id])
	}
	departed = slices.DeleteFunc(departed, func(d delivery.Departure) bool { return lost[d.ID] <= leftInOrder[d.IP] })
	earlier = slices.DeleteFunc(earlier, func(d delivery.Departure) bool { return leftInOrder[d.IP] > 0 })
	out.Crashed = out.Lost > 0 && n.suggestCrash(departed, oldestMs)
	out.CrashedEarlier = n.suggestCrash(earlier, oldestMs)
	out.LostEarlier, out.Back = countReturns(earlier, present)
	return out
}

// suggestCrash reports whether the departures after a change look like crashes. People stop single programs all the time, so
// it takes two that may have fetched the change, a client of a canary, or an instance that has vanished since oldestMs.
func (n *Nodes) suggestCrash(list []delivery.Departure, oldestMs int64) bool {
	withChange := 0
	for _, d := range list {
		if d.Canary != "" || n.cfg.Naming.Queries.VanishedMs(d.IP) >= oldestMs {
			return true
		}
		if !d.WithoutChange {
			withChange++
		}
	}
	return withChange > 1
}

// departedPollers has, for each address and application, the highest number of polling clients that left one node.
type departedPollers map[process.ID]int

// distinct returns the departures of one more node, without the polling clients that may also have left earlier nodes.
func (most departedPollers) distinct(list []delivery.Departure) []delivery.Departure {
	here := make(map[process.ID]int)
	return slices.DeleteFunc(slices.Clone(list), func(d delivery.Departure) bool {
		if !d.Polling {
			return false
		}
		here[d.ID]++
		isKnown := here[d.ID] <= most[d.ID]
		most[d.ID] = max(most[d.ID], here[d.ID])
		return isKnown
	})
}

// countReturns counts the departed listeners, and those that are back. A new listener of the same application stands in
// for one, because a restarted pod has a new address.
func countReturns(departed []delivery.Departure, present []delivery.Presence) (lost, back int) {
	byID := make(map[process.ID]int)
	for _, d := range departed {
		byID[d.ID]++
	}
	returned := make(map[string]int)
	for _, p := range present {
		id := process.ID{IP: p.IP, App: p.App}
		if p.Polling && byID[id] > 1 { // it has left several nodes
			byID[id] = 1
		}
		if !p.Superseded && (p.Joined || byID[id] > 0) {
			returned[p.App]++
		}
	}
	for id, count := range byID {
		found := min(count, returned[id.App])
		returned[id.App] -= found
		lost += count
		back += found
	}
	return lost, back
}
