package app

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/checks"
)

var divergedNode = finding.Kind{
	ID: "node-diverged", Check: finding.CheckConsistency, Severity: finding.Error,
	EN: finding.Text{
		Problem: "Has diverged from its cluster, and serves no clients. It may have the only copy of some changes.",
		Fix:     "Keep its data folder, and see Snapshots and clones in the runbooks.",
	},
	ZH: finding.Text{
		Problem: "数据已与集群不一致，不再为客户端提供服务。部分变更可能只存在于该节点。",
		Fix:     "请保留其数据目录，详见应急手册的“快照与克隆”。",
	},
}

// diverged returns an Unavailable fault if the data in this node's embedded storage differs from the data of the rest of
// the cluster.
func diverged(b backend) error {
	if e, ok := b.(*embedded); ok && e.Diverged() != nil {
		return fault.New(fault.Unavailable, "%s", fault.TextOf(e.Diverged())).WithCode(backup.CodeDiverged)
	}
	return nil
}

func (s *store) checkDiverged() []finding.Finding {
	if diverged(s.backend) == nil {
		return nil
	}
	return []finding.Finding{divergedNode.New(s.cluster.members.Self().Addr())}
}

func hasDiverged(report *checks.Report, id string) bool {
	return slices.ContainsFunc(report.Findings, func(f finding.Finding) bool { return f.ID == divergedNode.ID && f.NodeID == id })
}

// markOutvoted marks this node's embedded storage as diverged. It is called when most nodes have different configurations
// than this node at the same revision.
func (s *store) markOutvoted(revision uint64) {
	if e, ok := s.backend.(*embedded); ok {
		e.MarkDiverged(fmt.Sprintf("its configurations differ from those of most nodes at revision %d", revision))
	}
}
