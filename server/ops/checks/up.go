package checks

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/quorum"
)

// WhyNotUp returns why the node with this ID can't store, vote and serve, or "" if it can. This is the only definition
// of "up". A missing leader is not held against a node, because it is not that node's fault.
func (r *Report) WhyNotUp(id string) string {
	a := r.answerOf(id)
	switch {
	case a == nil:
		return "not seen since this node started"
	case r.Stalls(id) > 0:
		return fmt.Sprintf("unstable: %d stalls in the last minute", r.Stalls(id))
	case a.Err != nil:
		return "unreachable from this node"
	case failpoint.Inject("bug/up-if-responding") != nil:
		return ""
	case r.usesRaft() && r.Leader == nil && !r.LacksStorage(id):
		return ""
	}
	return a.Value.NotReady
}

// IsUp reports whether the node with this ID can store, vote and serve.
func (r *Report) IsUp(id string) bool { return r.WhyNotUp(id) == "" }

// LacksStorage reports whether a node says that its disk is full or its data folder is lost.
func (r *Report) LacksStorage(id string) bool {
	a := r.answerOf(id)
	return a != nil && slices.ContainsFunc(a.Value.Findings, func(f finding.Finding) bool { return f.ID == finding.FolderUnusable.ID })
}

// Stalls returns how often an unstable node stalled in the last minute, also during a stall. It is 0 for other nodes.
func (r *Report) Stalls(id string) int {
	if a := r.answerOf(id); a != nil && a.Err == nil {
		return a.Value.Stalls
	}
	link, _ := r.Answers[0].Value.ReachOf(id)
	return link.Stalls
}

// Count returns the number of voters, and how many of them are up.
func (r *Report) Count() quorum.Count {
	return quorum.Count{Voters: len(r.Voters), Up: r.Up, SharesDatabase: r.Answers[0].Value.Database != ""}
}

// CountWithout returns what Count would be after the removal of the node with this ID.
func (r *Report) CountWithout(id string) quorum.Count {
	if !slices.Contains(r.Voters, id) {
		return r.Count()
	}
	return r.Count().WithoutVoter(r.IsUp(id))
}

// Tolerance returns how many more nodes can fail without stopping writes.
func (r *Report) Tolerance() int {
	if !r.acceptsWrites() {
		return 0
	}
	return r.Count().Tolerance()
}

// StorageQuorum returns how many voters can store writes without the node with this ID, and how many must. It reports
// false if there are too few because of a full disk or a lost data folder. Raft doesn't notice that: such voters still
// answer its heartbeats.
func (r *Report) StorageQuorum(without string) (storing, needed int, ok bool) {
	voters, lacking := 0, 0
	for _, id := range r.Voters {
		if id == without {
			continue
		}
		voters++
		if r.LacksStorage(id) {
			lacking++
		} else if r.Responds(id) {
			storing++
		}
	}
	needed = quorum.Majority(voters)
	return storing, needed, !r.usesRaft() || lacking == 0 || storing >= needed
}

func (r *Report) acceptsWrites() bool {
	return slices.ContainsFunc(r.Answers, func(a answer) bool { return a.Err == nil && a.Value.NotReady == "" })
}

// answerOf returns nil for a node that is not known as a member.
func (r *Report) answerOf(id string) *answer {
	for i := range r.Answers {
		if r.Answers[i].ID == id {
			return &r.Answers[i]
		}
	}
	return nil
}
