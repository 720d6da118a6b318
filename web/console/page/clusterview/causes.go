package clusterview

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/web/console/page"
)

// Causes returns the findings without those that only repeat the cause of another one. For example, a node whose disk is
// full also has little free space, and isn't ready.
func (s *State) Causes() []finding.Finding {
	return slices.DeleteFunc(slices.Clone(s.Findings), func(f finding.Finding) bool {
		folder, isUnusable := s.FolderProblem(f.NodeID)
		switch f.ID {
		case finding.NotReady.ID:
			return isUnusable
		case finding.DiskLow.ID:
			return isUnusable && isFullDisk(folder)
		}
		return false
	})
}

// MergeNodes joins the findings that several nodes have with the same text into one, which names all these nodes.
func MergeNodes(list []finding.Finding) (distinct []finding.Finding) {
	for _, f := range list {
		switch i := slices.IndexFunc(distinct, func(x finding.Finding) bool { return x.EN == f.EN }); {
		case i < 0:
			distinct = append(distinct, f)
		case !slices.Contains(strings.Split(distinct[i].DisplayName(), ", "), f.DisplayName()):
			distinct[i].NodeName = distinct[i].DisplayName() + ", " + f.DisplayName()
		}
	}
	return distinct
}

// FolderProblem returns the finding of a node that can't write to its data folder.
func (s *State) FolderProblem(nodeID string) (_ finding.Finding, found bool) {
	for _, f := range s.Findings {
		if f.ID == finding.FolderUnusable.ID && f.NodeID == nodeID {
			return f, true
		}
	}
	return finding.Finding{}, false
}

func isFullDisk(folder finding.Finding) bool {
	return strings.Contains(folder.EN.Problem, finding.DiskFull)
}

// Runbook returns the part of the manual that the fix of a finding refers to, "" for none.
func Runbook(f finding.Finding) string {
	switch f.ID {
	case finding.FolderUnusable.ID:
		if isFullDisk(f) {
			return page.HelpFullDisk
		}
		return page.HelpLostFolder
	case finding.Emptied.ID:
		return page.HelpQuorum
	case finding.Differs.ID, finding.Damaged.ID:
		return page.HelpDiverged
	case finding.DatabaseLostChanges.ID:
		return page.HelpLostChanges
	}
	return ""
}

// RunbookLink returns the link to a runbook. It is zero if `part` is "".
func RunbookLink(r *page.Request, part string) components.Tab {
	if part == "" {
		return components.Tab{}
	}
	return components.Tab{Href: r.ManualLink(part).Href, Text: cluster.TextsIn(r.Words).Runbook}
}
