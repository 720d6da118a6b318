package clusterview

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// Members returns the states of the nodes. Those that need attention come first.
func Members(r *page.Request, s *State) []cluster.Member {
	list := make([]cluster.Member, len(s.Answers))
	for i := range s.Answers {
		list[i] = member(r, s, &s.Answers[i])
	}
	rank := map[string]int{cluster.Down: 0, cluster.Degraded: 1, cluster.Healthy: 2}
	slices.SortFunc(list, func(a, b cluster.Member) int {
		return cmp.Or(cmp.Compare(rank[a.State.Kind], rank[b.State.Kind]), cmp.Compare(a.Number, b.Number))
	})
	return list
}

type answer = clusterquery.Answer[clusterquery.Node]

func member(r *page.Request, s *State, a *answer) cluster.Member {
	w, n := cluster.TextsIn(r.Words), &a.Value
	history, number := s.History(a.ID)
	m := cluster.Member{ID: a.ID, Name: a.DisplayName(), Number: number, Leader: s.Leader != nil && s.Leader.ID == a.ID}
	if s.IsRemoved(a.ID) {
		m.State = components.State{Kind: cluster.Down, Text: cluster.RemoveTextsIn(r.Words).State}
		return m
	}
	joining := a.Err == nil && n.Database == "" && !slices.Contains(s.Voters, a.ID)
	switch {
	case joining:
		m.Role = w.NonVoter
	case s.Clustered:
		m.Role = map[string]string{"leader": w.Leader, "follower": w.Follower, "candidate": w.Candidate, "starting": w.Starting}[n.State]
	}
	m.State = components.State{Kind: cluster.Degraded, Text: w.Degraded}
	reason, hasFinding := s.reason(w, a)
	switch {
	case s.IsRefused(a.ID):
		m.State = components.State{Kind: cluster.Down, Text: w.Down}
		m.Reason = w.Refused
		m.SinceMs = s.unreachableSince(a.ID)
	case s.Stalls(a.ID) > 0:
		m.Reason = w.Unstable
		m.SinceMs = history.RoseMs("findings")
	case a.Err != nil && s.isReachedByOthers(a.ID):
		m.Reason = w.LinkDown
		m.SinceMs = s.unreachableSince(a.ID)
	case a.Err != nil:
		m.State = components.State{Kind: cluster.Down, Text: w.Down}
		m.SinceMs = s.unreachableSince(a.ID)
	case n.ReadOnly && !n.RefusesReads && !joining:
		m.State.Text = w.RunningReadOnly
		m.Reason = reason
		m.SinceMs = history.RoseMs("outage")
	case n.NotReady != "":
		m.Reason = cmp.Or(reason, w.NotReady)
		m.SinceMs = history.RoseMs("outage")
	case reason == w.LinkDown:
		m.Reason = reason
		m.SinceMs = s.linkDownSince(n)
	case hasFinding:
		m.Reason = reason
		m.SinceMs = history.RoseMs("findings")
	default:
		m.State = components.State{Kind: cluster.Healthy, Text: w.Healthy}
	}
	if m.SinceMs != 0 {
		m.For = i18n.Fill(w.DownFor, r.Since(m.SinceMs))
		m.Since = i18n.Fill(w.Since, r.Moment(m.SinceMs).Clock)
	}
	return m
}

// reason names a node's most urgent problem that has a short name.
func (s *State) reason(w *cluster.Texts, a *answer) (reason string, hasFinding bool) {
	short := map[string]string{
		finding.SlowNode.ID: w.Slow, finding.SlowDisk.ID: w.SlowDisk, finding.Lags.ID: w.Lagging, finding.LinkDown.ID: w.LinkDown,
		finding.Blocked.ID: w.LinkDown, finding.DiskStalls.ID: w.SlowDisk,
		finding.DiskLow.ID: w.DiskLow, finding.FolderUnusable.ID: w.DiskUnusable,
		finding.NoFilesForClients.ID: w.Full, finding.NoMemoryForClients.ID: w.Full,
	}
	switch {
	case a.Value.DatabaseDown != "":
		reason = w.NoDatabase
	case a.Value.ReadOnly && a.Value.LeaderID == "" && s.Leader != nil:
		reason = w.CutOff
	}
	for _, f := range s.Findings {
		if f.NodeID == a.ID {
			reason = cmp.Or(reason, short[f.ID])
			hasFinding = true
		}
	}
	return reason, hasFinding
}

// noticeMs is the time in which all nodes notice that one has stopped.
const noticeMs = 5000

// isReachedByOthers reports whether a node that this one can't reach is known to be running.
func (s *State) isReachedByOthers(id string) bool {
	own, known := s.Here.ReachOf(id)
	if !known || own.OK || s.Here.NowMs-own.SinceMs < noticeMs {
		return false
	}
	return slices.ContainsFunc(s.Answers, func(a answer) bool {
		link, _ := a.Value.ReachOf(id)
		return link.OK
	})
}

// unreachableSince returns when this node lost contact with another, 0 if it hasn't noticed yet.
func (s *State) unreachableSince(id string) int64 {
	link, known := s.Here.ReachOf(id)
	if !known || link.OK {
		return 0
	}
	history, _ := s.History(id)
	if endMs := history.Hour.EndMs(); endMs != 0 && endMs < s.Here.StartedMs {
		return endMs
	}
	return link.SinceMs
}

// linkDownSince returns when a node lost contact with one that is running, by this node's clock.
func (s *State) linkDownSince(n *clusterquery.Node) int64 {
	var longestMs int64
	for _, link := range n.Reaches {
		if !link.OK && s.Responds(link.ID) {
			longestMs = max(longestMs, n.NowMs-link.SinceMs)
		}
	}
	return s.Here.NowMs - longestMs
}
