package checks

import (
	"errors"
	"testing"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

func TestRemovedNodeIsToldFromJoiningNode(t *testing.T) {
	const stillRuns, joins = "warning node-removed x", "warning node-not-ready x"
	voters := []string{"n0", "n1", "n2"}
	for _, c := range []struct {
		name      string
		node      clusterquery.Node
		err       error
		isLearner bool
		isRemoved bool
		findings  string
	}{
		{name: "knows of its removal", node: clusterquery.Node{Removed: true, Voters: voters}, isRemoved: true, findings: stillRuns},
		{name: "missed its removal", node: clusterquery.Node{Voters: []string{"n0", "x"}}, isRemoved: true, findings: stillRuns},
		{name: "removed and stopped", err: errors.New("timeout"), isRemoved: true},
		{name: "asks to join", findings: joins},
		{name: "joined after the leader answered", node: clusterquery.Node{Voters: voters}, findings: joins},
		{name: "loaded a snapshot from before its join", node: clusterquery.Node{Removed: true}, isLearner: true, findings: joins},
		{name: "failed while joining", err: errors.New("timeout"), isLearner: true, findings: "warning node-unreachable x"},
	} {
		f := healthy(3)
		leader := &f.Answers[0].Value
		leader.Servers = []clusterquery.ServerState{{ID: "n0", Voter: true}, {ID: "n1", Voter: true}, {ID: "n2", Voter: true}}
		if c.isLearner {
			leader.Servers = append(leader.Servers, clusterquery.ServerState{ID: "x"})
		}
		c.node.Version, c.node.NotReady = "1", "no leader"
		f.Answers = append(f.Answers, answer{Member: clusterquery.Member{ID: "x", Name: "x"}, Value: c.node, Err: c.err})
		r := Run(f)
		isShown := r.answerOf("x") != nil
		if r.IsRemoved("x") != c.isRemoved || isShown == c.isRemoved || summary(r.Findings) != c.findings {
			t.Errorf("%s: removed %t, shown %t, findings %q; want removed %t, findings %q",
				c.name, r.IsRemoved("x"), isShown, summary(r.Findings), c.isRemoved, c.findings)
		}
	}
}
