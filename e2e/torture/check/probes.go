package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// noReadableNode checks that some node passes the check for reads while any node has the data.
func noReadableNode(b *indexedHistory) (bad []string) {
	var first *history.Probe // of those in a row that found no node
	for _, p := range b.Probes {
		switch {
		case len(p.Readable) > 0 || b.withoutData(p):
			first = nil
		case first == nil:
			first = p
		case time.Duration(p.Call-first.Return) >= b.limits.Unreadable:
			bad = append(bad, fmt.Sprintf("no node passed the check for reads from %s to %s", at(first.Return), at(p.Call)))
			first = nil
		}
	}
	return bad
}

// withoutData reports whether a fault may have stopped all nodes during a probe.
func (b *indexedHistory) withoutData(p *history.Probe) bool {
	return slices.ContainsFunc(b.Faults, func(f *history.Fault) bool {
		stopsAll := f.AllDown || b.Run.Nodes == 1
		return stopsAll && f.Begin <= p.Return && p.Call <= f.End
	})
}

// greenWithoutWrites checks that no node stays ready for Limits.Green while all its writes fail.
func greenWithoutWrites(b *indexedHistory) (bad []string) {
	writes := map[int][]*history.Op{} // by node
	for _, o := range b.Ops {
		if o.Writes() {
			writes[o.Node] = append(writes[o.Node], o)
		}
	}
	for _, node := range slices.Sorted(maps.Keys(writes)) {
		slices.SortFunc(writes[node], func(x, y *history.Op) int { return cmp.Compare(x.Return, y.Return) })
		var first *history.Op // of those in a row that failed
		for _, o := range writes[node] {
			switch {
			case o.Outcome == history.OK:
				first = nil
			case o.Outcome == history.No:
			case first == nil:
				first = o
			case time.Duration(o.Return-first.Return) < b.limits.Green:
			case b.stayedReady(node, o.Return-int64(b.limits.Green), o.Return):
				bad = append(bad, fmt.Sprintf("node %d is still ready at %s, but its writes have failed since %s: %s", node, at(o.Return), at(first.Return), o.Text))
				first = nil
			}
		}
	}
	return bad
}

// stayedReady reports whether a node failed no probe in a period.
func (b *indexedHistory) stayedReady(node int, from, until int64) bool {
	return !slices.ContainsFunc(b.Probes, func(p *history.Probe) bool {
		return from <= p.Return && p.Call <= until && !slices.Contains(p.Ready, node)
	})
}
