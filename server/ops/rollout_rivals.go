package ops

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/rollout"
)

// shown returns a rollout as it is now, with the data IDs of the rivals that the caller may see instead of their IDs.
func (o Rollouts) shown(c Caller, r *rollout.Record) *rollout.Record {
	r = o.settled(r)
	if !slices.ContainsFunc(r.Events, func(e rollout.Event) bool { return e.Facts().Rivals != nil }) {
		return r
	}
	named := *r
	named.Events = slices.Clone(r.Events)
	for i := range named.Events {
		facts := named.Events[i].Facts()
		if facts.Rivals == nil {
			continue
		}
		facts.Rivals = slices.Clone(facts.Rivals)
		for n, id := range facts.Rivals {
			if other := o.d.Rollouts.Record(id); other != nil && c.seesRollout(other) {
				facts.Rivals[n] = other.Key.DataID
			}
		}
		named.Events[i].Evidence = &facts
	}
	return &named
}
