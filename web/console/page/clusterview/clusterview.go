// Package clusterview summarizes the state of the cluster for the console.
package clusterview

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// State is the state of a cluster as reported by its nodes.
type State struct {
	*checks.Report
	Here      *clusterquery.Node
	histories []clusterquery.NodeHistory
}

// Query queries all nodes. It takes at most two seconds. A standalone server is a cluster of one node.
func Query(r *page.Request) (*State, error) {
	report, err := r.Ops.Nodes.Check(r.Ctx.UserContext(), r.Caller())
	if err != nil {
		return nil, err
	}
	return newState(r, report)
}

// Recent is like Query, but doesn't wait for a late node. The state may be a few seconds old.
func Recent(r *page.Request) (*State, error) {
	report, err := r.Ops.Nodes.CheckRecent(r.Ctx.UserContext(), r.Caller())
	if err != nil {
		return nil, err
	}
	return newState(r, report)
}

func newState(r *page.Request, report *checks.Report) (*State, error) {
	for _, id := range report.UnknownVoters() {
		report.Answers = append(report.Answers, clusterquery.Answer[clusterquery.Node]{
			Member: clusterquery.Member{ID: id, Name: id},
			Err:    fault.New(fault.NotFound, "%s", cluster.TextsIn(r.Words).UnknownVoter),
		})
	}
	histories, err := r.Ops.Nodes.Histories(r.Caller())
	return &State{report, &report.Answers[0].Value, histories}, err
}

// History returns the time series of a node and its number in the charts. An unknown node has the number 0.
func (s *State) History(id string) (_ *clusterquery.NodeHistory, number int) {
	for i := range s.histories {
		if h := &s.histories[i]; h.ID == id && !h.Former {
			return h, i + 1
		}
	}
	return &clusterquery.NodeHistory{}, 0
}

// IsLeaderless reports whether this node belongs to a raft cluster, and knows of no leader.
func (s *State) IsLeaderless() bool {
	return s.Clustered && s.Here.Database == "" && s.Leader == nil && s.Here.LeaderID == ""
}

// Health returns the health of the server.
func Health(r *page.Request, s *State) cluster.Health { return r.Health(ConditionOf(r, s)) }

// ConditionOf collects the facts from which the console derives the cluster's health, such as the number of nodes that are up.
func ConditionOf(r *page.Request, s *State) page.Condition {
	c := page.Condition{NotReady: s.Here.NotReady, Members: len(s.Voters), Up: s.Up, Database: s.Here.Database}
	c.Removed = s.IsRemoved(s.Here.ID)
	c.ReadOnly = s.Here.ReadOnly
	c.RefusesReads = s.Here.RefusesReads
	c.Leaderless = s.IsLeaderless()
	c.DatabaseLost = !slices.ContainsFunc(s.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.Value.DatabaseDown == "" })
	for _, f := range s.Causes() {
		if !f.External {
			text := Describe(r, f)
			c.Problems = append(c.Problems, text.Problem+" "+text.Fix)
		}
	}
	return c
}

// Describe returns a finding in the user's language, with the name of its node.
func Describe(r *page.Request, f finding.Finding) finding.Text {
	text := f.In(r.Words.Tag)
	if f.Node != "" {
		text.Problem = i18n.Fill(cluster.TextsIn(r.Words).ProblemOf, f.DisplayName(), text.Problem)
	}
	return text
}
