package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// alarming are the findings and notifications which say that a node or the cluster doesn't work. Others, such as a slow
// node or low disk space, can be true in a test without any fault.
var alarming = []string{
	"no-quorum", "quorum-at-risk", "node-unreachable", "node-not-ready", "node-unstable", "link-down", "folder-unusable",
	"data-differs", "data-damaged", "node.down", history.Outage, history.WrongClock, "node-blocked",
}

// untrueGreen checks that no node calls a node up, or counts it as a reserve, after a fault has impaired it for
// Limits.Untrue.
func untrueGreen(b *indexedHistory) (bad []string) {
	for _, f := range b.Faults {
		impaired := slices.Concat(f.Impaired, f.Cut)
		from := f.CutFrom + int64(b.limits.Untrue)
		if len(impaired) == 0 || f.CutUntil <= from {
			continue
		}
		asked := 0
		for _, c := range b.Claims {
			if c.Call < from || c.Return > f.CutUntil {
				continue
			}
			asked++
			if what := b.greenIn(c, f, impaired); what != "" {
				bad = append(bad, fmt.Sprintf("at %s, node %d says %s, but nodes %v have had %s since %s", at(c.Call), c.Node, what, impaired, f.Name, at(f.CutFrom)))
			}
		}
		if asked == 0 {
			bad = append(bad, fmt.Sprintf("no node reported its status from %s to %s, during %s", at(from), at(f.CutUntil), f.Name))
		}
	}
	return bad
}

// greenIn returns what a claim says although these nodes are impaired, or "".
func (b *indexedHistory) greenIn(c *history.Claim, f *history.Fault, impaired []int) string {
	reserve := max(b.Run.Nodes-len(impaired)-(b.Run.Nodes/2+1), 0)
	switch {
	case c.Ready && slices.Contains(impaired, c.Node) && !f.Stalls: // between its stalls, a node does accept writes
		return "that it is ready"
	case slices.ContainsFunc(c.Up, func(id int) bool { return slices.Contains(impaired, id) }):
		return fmt.Sprintf("that nodes %v are up", c.Up)
	case c.Tolerance > reserve:
		return fmt.Sprintf("that %d more failures are tolerated", c.Tolerance)
	case c.Passed && b.Run.Nodes > 1:
		return "that the cluster has no problem"
	}
	return ""
}

// falseAlarms checks that no node reports a problem for Limits.Untrue that no fault explains.
func falseAlarms(b *indexedHistory) (bad []string) {
	since := map[int]map[history.Subject]int64{} // by the reporting node
	for _, c := range b.Claims {
		before := since[c.Node]
		since[c.Node] = map[history.Subject]int64{}
		for _, s := range problemsIn(c) {
			if b.explains(s, c.Call, c.Return) || b.explains(history.Subject{Node: c.Node}, c.Call, c.Return) {
				continue
			}
			first, known := before[s]
			if !known {
				first = c.Return
			}
			since[c.Node][s] = first
			if time.Duration(c.Call-first) >= b.limits.Untrue {
				bad = append(bad, fmt.Sprintf("node %d reports %s of node %d from %s to %s without a fault", c.Node, s.What, s.Node, at(first), at(c.Call)))
			}
		}
	}
	return bad
}

func problemsIn(c *history.Claim) (list []history.Subject) {
	if !c.Ready {
		list = append(list, history.Subject{What: "not ready", Node: c.Node})
	}
	for _, id := range c.NotUp {
		list = append(list, history.Subject{What: "not up", Node: id})
	}
	for _, s := range c.Findings {
		if slices.Contains(alarming, s.What) {
			list = append(list, s)
		}
	}
	return list
}

// explains reports whether a fault on the subject's node, or on any for the cluster, lasted at some time in a period.
func (b *indexedHistory) explains(s history.Subject, begin, end int64) bool {
	return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
		until := f.End
		if f.Stalls {
			until += int64(b.limits.Unstable)
		}
		return f.Begin <= end && begin <= until && (s.Node == 0 || slices.Contains(f.Nodes, s.Node))
	})
}

// falseNotifications checks that each notification has a fault as its cause, and that no outage of the cluster is
// announced while it acknowledges writes.
func falseNotifications(b *indexedHistory) (bad []string) {
	const (
		// An outage is announced after 15 s without writes. The margins allow for the delivery.
		silentFrom, silentUntil = int64(10 * time.Second), int64(3 * time.Second)
		// delay is how long after a fault its notification may arrive.
		delay = int64(30 * time.Second)
	)
	for _, a := range b.Alarms {
		contradicts := func(o *history.Op) bool {
			return o.Writes() && o.Outcome == history.OK && o.Call > a.At-silentFrom && o.Return < a.At-silentUntil
		}
		switch {
		case !slices.Contains(alarming, a.What):
		case a.What == history.Outage && a.Node == 0 && slices.ContainsFunc(b.Ops, contradicts):
			bad = append(bad, fmt.Sprintf("an outage of the cluster was announced at %s, although it acknowledged writes", at(a.At)))
		case !b.explains(a.Subject, a.At-delay, a.At):
			bad = append(bad, fmt.Sprintf("%s of node %d was announced at %s without a fault", a.What, a.Node, at(a.At)))
		}
	}
	return bad
}
