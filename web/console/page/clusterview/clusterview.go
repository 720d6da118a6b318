// Package clusterview summarizes the state of the cluster for the console.
package clusterview

import (
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// maxLag is the number of log entries a node may lag behind before it needs attention.
const maxLag = 1000

// State is the state of a cluster as reported by its nodes.
type State struct {
	Answers     []clusterquery.Answer[clusterquery.Node]
	Differences []clusterquery.Difference
	Here        *clusterquery.Node
	// Leader is the current leader, nil if no responding node is the leader.
	Leader *clusterquery.Node
	// Voters contains the IDs of the voting members. Up is the number of voters that respond. Needed is the quorum.
	Voters     []string
	Up, Needed int
}

// Query queries all nodes. It takes at most two seconds. A standalone server is a cluster of one node.
func Query(r *page.Request) (*State, error) {
	answers, differences, err := r.Ops.Nodes.States(r.Ctx.UserContext(), r.Caller())
	if err != nil {
		return nil, err
	}
	s := &State{Answers: answers, Differences: differences}
	s.Here = &s.Answers[0].Value
	if !r.Ops.Nodes.Clustered() {
		s.Answers[0].Name = s.Here.HTTPAddr
		s.Voters, s.Up, s.Needed = []string{s.Here.ID}, 1, 1
		return s, nil
	}
	for i := range s.Answers {
		if a := &s.Answers[i]; a.Err == nil && a.Value.Leader && (s.Leader == nil || a.Value.Term > s.Leader.Term) {
			s.Leader = &a.Value
		}
	}
	s.Voters = s.Here.Voters
	if s.Leader != nil && len(s.Leader.Voters) > 0 {
		s.Voters = s.Leader.Voters
	}
	if s.Here.Database != "" { // with MySQL storage every node can write
		for i := range s.Answers {
			if s.Voters = append(s.Voters, s.Answers[i].ID); s.Answers[i].Err == nil {
				s.Up++
			}
		}
		s.Needed = 1
		return s, nil
	}
	for _, id := range s.Voters {
		i := slices.IndexFunc(s.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.ID == id })
		if i >= 0 && s.Answers[i].Err == nil {
			s.Up++
		}
		if i < 0 { // no longer a configured member, but still a voter
			s.Answers = append(s.Answers,
				clusterquery.Answer[clusterquery.Node]{Member: clusterquery.Member{ID: id, Name: id},
					Err: fault.New(fault.NotFound, "%s", cluster.TextsIn(r.Words).UnknownVoter)})
		}
	}
	s.Needed = page.Majority(len(s.Voters))
	s.Here = &s.Answers[0].Value
	return s, nil
}

// Health returns the health of the server, with all problems that need attention.
func Health(r *page.Request, s *State) cluster.Health {
	c := page.Condition{NotReady: s.Here.NotReady, Members: len(s.Voters), Up: s.Up, Quorum: s.Needed, Database: s.Here.Database}
	c.Leaderless = r.Ops.Nodes.Clustered() && c.Database == "" && s.Leader == nil && s.Here.LeaderID == ""
	for i := range s.Answers {
		a := &s.Answers[i]
		for _, problem := range Problems(r, s, a) {
			c.Problems = append(c.Problems, i18n.Fill(cluster.TextsIn(r.Words).ProblemOf, a.Name, problem))
		}
	}
	return r.Health(c)
}

// Problems returns what needs attention on a node.
func Problems(r *page.Request, s *State, a *clusterquery.Answer[clusterquery.Node]) (list []string) {
	w, n := cluster.TextsIn(r.Words), &a.Value
	add := func(text string, values ...any) { list = append(list, i18n.Fill(text, values...)) }
	for _, d := range s.Differences {
		switch revision := r.Words.Number(int64(d.Revision)); {
		case d.ID != a.ID:
		case d.Sure:
			add(w.Damaged, revision)
		default:
			add(w.Differs, revision)
		}
	}
	if a.Err != nil {
		return append(list, w.Unreachable)
	}
	if lag := s.Lag(n); lag >= maxLag {
		add(w.Lags, r.Words.Number(int64(lag)))
	}
	if DiskLow(n) {
		add(w.DiskLow, r.Words.Size(int64(n.DiskFree)), PercentFree(n))
	}
	if h := n.Hold; h.Instances > 0 {
		add(w.Holds, r.Count(h.Instances), r.Words.Time.For(max(time.Duration(h.UntilMs-n.NowMs)*time.Millisecond, time.Second)))
	}
	if n.CertProblem != "" {
		add(w.CertificateUnusable, n.CertProblem)
	}
	switch left := time.Duration(n.CertUntilMs-n.NowMs) * time.Millisecond; {
	case n.CertDue && left <= 0:
		add(w.CertificateExpired, r.Words.Time.For(-left))
	case n.CertDue:
		add(w.CertificateExpires, r.Words.Time.For(left))
	}
	return list
}

// Lag returns how many log entries a node is behind the leader.
func (s *State) Lag(n *clusterquery.Node) uint64 {
	if s.Leader == nil || n.AppliedIndex >= s.Leader.CommitIndex {
		return 0
	}
	return s.Leader.CommitIndex - n.AppliedIndex
}

// Without returns the cluster state after removing a member: the number of voters, how many of them are up,
// and the quorum.
func (s *State) Without(id string) (left, there, needed int) {
	left, there = len(s.Voters), s.Up
	if slices.Contains(s.Voters, id) {
		left--
		if slices.ContainsFunc(s.Answers, func(a clusterquery.Answer[clusterquery.Node]) bool { return a.ID == id && a.Err == nil }) {
			there--
		}
	}
	return left, there, page.Majority(left)
}

// Disk space is low if the free space is below both limits.
const (
	lowDiskPercent = 15
	lowDiskBytes   = 5 << 30
)

// DiskLow reports whether the disk of a node's data directory is nearly full.
func DiskLow(n *clusterquery.Node) bool {
	return n.DiskFree < lowDiskBytes && n.DiskFree*100 < n.DiskTotal*lowDiskPercent
}

// PercentFree returns the percentage of free disk space.
func PercentFree(n *clusterquery.Node) string {
	return fmt.Sprintf("%d %%", n.DiskFree*100/n.DiskTotal)
}
