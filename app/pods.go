package app

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// scaleDownChecks is for how many seconds a pod must be missing before it is removed. One that was only slow to restart
	// joins again.
	scaleDownChecks = 15
	// minVoters is the size below which only an operator shrinks a cluster, because it then tolerates no failure.
	minVoters = 3
)

// removeScaledAway removes the pods that a smaller StatefulSet has left as members, until ctx ends.
func (n *clusterNode) removeScaledAway(ctx context.Context) error {
	if n.settings.NodeName == "" {
		return nil
	}
	var missing map[string]int // consecutive checks, by ID
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(time.Second):
		}
		before := missing
		missing = make(map[string]int)
		all := n.members.All()
		for _, m := range all {
			if m.IsScaledAway(all) {
				missing[m.ID] = before[m.ID] + 1
			}
			if missing[m.ID] >= scaleDownChecks {
				n.removePod(ctx, m.ID)
			}
		}
	}
}

func (n *clusterNode) removePod(ctx context.Context, id string) {
	if n.backend.Database() == nil {
		remaining := slices.DeleteFunc(n.backend.Voters(), func(voter string) bool { return voter == id })
		if n.backend.Leader() != n.backend.ID() || len(remaining) < minVoters {
			return
		}
	}
	if err := n.backend.Remove(ctx, id, false); err != nil && fault.KindOf(err) != fault.NotFound {
		n.log.Warn("removing a pod after a scale-down failed, retrying", "node", id, "error", err)
		return
	}
	n.log.Info("removed a pod after a scale-down", "node", id)
	n.members.Forget(id)
}

// joining returns an Unavailable fault until a new member has a vote. Whoever waits for readiness may stop the next node,
// which the cluster doesn't tolerate before that.
func (n *clusterNode) joining() error {
	if voters := n.backend.Voters(); len(voters) > 0 && !slices.Contains(voters, n.backend.ID()) {
		return fault.New(fault.Unavailable, "joined the cluster, waiting to become a voter")
	}
	return nil
}
