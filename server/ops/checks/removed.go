package checks

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// IsRemoved reports whether the node with this ID was removed from the cluster. Unless it is this node, it has none of the Answers.
func (r *Report) IsRemoved(id string) bool { return slices.Contains(r.removed, id) }

// HasJoined reports whether the leader knows the node with this ID as a member, with or without a vote. It is true for all nodes
// if there is no raft leader to ask.
func (r *Report) HasJoined(id string) bool {
	return !r.knowsMembers() || slices.ContainsFunc(r.Leader.Servers, func(s clusterquery.ServerState) bool { return s.ID == id })
}

func (r *Report) knowsMembers() bool {
	return r.usesRaft() && r.Leader != nil && len(r.Leader.Servers) > 0
}

// dropRemoved takes the removed nodes out of the answers, so that no check or page counts them or advises to start them. A removed
// node that still runs gets a finding.
func (r *Report) dropRemoved() {
	kept := make([]answer, 0, len(r.Answers))
	for i := range r.Answers {
		a := &r.Answers[i]
		wasRemoved := r.wasRemoved(a)
		if wasRemoved {
			r.removed = append(r.removed, a.ID)
		}
		if wasRemoved && a.Err == nil {
			r.add(a.Member, finding.Removed.New(a.Name))
		}
		if !wasRemoved || i == 0 {
			kept = append(kept, *a)
		}
	}
	r.Answers = kept
}

// wasRemoved tells a removed node from one that has yet to join. The leader knows neither.
func (r *Report) wasRemoved(a *answer) bool {
	switch {
	case !r.knowsMembers():
		return a.Value.Removed
	case r.HasJoined(a.ID), r.IsRefused(a.ID):
		return false
	}
	missedRemoval := slices.Contains(a.Value.Voters, a.ID) // raft doesn't ensure that a node gets the entry that removes it
	return a.Err != nil || a.Value.Removed || missedRemoval
}
