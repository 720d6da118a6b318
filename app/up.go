package app

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/ops/checks"
)

// shownState returns the state of a member for operators, and its reason. Gossip only knows whether a process runs, so
// a member that runs but is not up is shown as suspicious.
func shownState(m cluster.Member, report *checks.Report) (cluster.State, string) {
	if report.IsRemoved(m.ID) {
		return cluster.Isolation, cluster.ReasonRemoved
	}
	state := m.ShownState()
	runs := state == cluster.Up || report.Stalls(m.ID) > 0 || hasDiverged(report, m.ID)
	if why := report.WhyNotUp(m.ID); runs && why != "" {
		return cluster.Suspicious, why
	}
	return state, m.Reason
}

// storageQuorum returns an Unavailable fault if the latest check found too few voters that can store writes.
func (c *checked) storageQuorum() error {
	report := c.report.Load()
	if report == nil {
		return nil
	}
	if storing, needed, ok := report.StorageQuorum(""); !ok {
		return fault.New(fault.Unavailable, "no quorum: %d of %d voters can store writes and %d must; check the disks and data folders of the others",
			storing, len(report.Voters), needed)
	}
	return nil
}

// size returns the number of nodes that count for writes, and how many of them must work.
func (s *node) size() (members, needed int) {
	switch {
	case s.cluster == nil:
		return 1, 1
	case s.backend.Database() != nil:
		return 1 + len(s.nodes.Others()), 1
	}
	voters := len(s.backend.Voters())
	return voters, quorum.Majority(voters)
}
