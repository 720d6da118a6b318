package check

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// stepsBackwards checks that a listener's value is only replaced by a later value or a later deletion, on whichever
// nodes it listens. A listener without a value may receive any value: nodes can't distinguish it from a new listener.
func stepsBackwards(b *indexedHistory) (bad []string) {
	deletions := b.deletions()
	last := map[listening]*history.Notification{}
	for _, next := range b.Notifications {
		id := listening{next.Listener, next.Key}
		previous := last[id]
		last[id] = next
		if previous == nil || previous.Value == "" {
			continue
		}
		from, to := b.revision[previous.Value], b.revision[next.Value]
		known, hasHistory := deletions[next.Key]
		explains := func(d deletion) bool { return d.revision > from && d.notBefore <= next.At }
		var received string
		switch {
		case to > 0 && to < from:
			received = fmt.Sprintf("revision %d", to)
		case next.Value == "" && hasHistory && !slices.ContainsFunc(known, explains):
			received = "a deletion that had not happened"
		default:
			continue
		}
		bad = append(bad, fmt.Sprintf("listener %d had revision %d of %s from node %d, and at %s received from node %d %s",
			next.Listener, from, next.Key, previous.Node, at(next.At), next.Node, received))
	}
	return bad
}

// deletion is a deletion in the history of a key.
type deletion struct {
	revision uint64
	// notBefore is the latest call of a write with this or a lower revision. The deletion itself may have had no answer.
	notBefore int64
}

// deletions has an entry for each key whose history was recorded.
func (b *indexedHistory) deletions() map[string][]deletion {
	acked := b.acked()
	out := map[string][]deletion{}
	for _, p := range b.Pasts {
		var list []deletion
		for _, v := range p.Versions {
			if v.Op != "D" {
				continue
			}
			d := deletion{revision: v.Revision}
			for _, o := range acked {
				if o.Revision <= v.Revision {
					d.notBefore = max(d.notBefore, o.Call)
				}
			}
			list = append(list, d)
		}
		out[p.Key] = list
	}
	return out
}
