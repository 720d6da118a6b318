package app

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/cluster/link"
)

func TestMustYield(t *testing.T) {
	type status = link.ClusterStatus
	alone, starting, three := status{Voters: 1}, status{Voters: 1, Waiting: true}, status{Voters: 3}
	recovered := status{Voters: 1, Replaces: "own"}
	for name, tt := range map[string]struct {
		self, rival                   status
		established, leaderless, want bool
	}{
		"starts beside a cluster":        {self: starting, rival: three, established: true, want: true},
		"starts beside a serving node":   {self: starting, rival: alone, want: true},
		"both start for the first time":  {self: starting, rival: starting, want: true},
		"restarts beside a stray":        {self: starting, rival: starting, established: true},
		"a stray appears":                {self: alone, rival: starting},
		"a cluster appears":              {self: alone, rival: three, want: true},
		"both serve, with the higher ID": {self: alone, rival: alone, want: true},
		"member of a cluster":            {self: status{Voters: 3, Waiting: true}, rival: alone},
		"lost node returns":              {self: status{Voters: 3, Waiting: true}, rival: recovered, want: true},
		"other survivor":                 {self: three, rival: recovered, leaderless: true, want: true},
		"mistaken recovery":              {self: three, rival: recovered},
		"recovered node":                 {self: status{Voters: 1, Waiting: true, Replaces: "other"}, rival: three},
	} {
		self := link.Identity{Node: "b", Cluster: "own", ClusterStatus: tt.self}
		if got := mustYield(self, link.Identity{Node: "a", Cluster: "other", ClusterStatus: tt.rival}, tt.established, !tt.leaderless); got != tt.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAllNodesAdviseToEmptyOnlyTheNodeFromBeforeARecovery(t *testing.T) {
	list := []finding.Finding{otherCluster.New("old", "old"), leftBehind.New("old", "old"), otherCluster.New("stray", "stray")}
	shareLeftBehind(list)
	for i, want := range []finding.Kind{leftBehind, leftBehind, otherCluster} {
		if list[i].EN.Fix != want.EN.Fix {
			t.Errorf("advice %d about %s = %q, want %q", i, list[i].Subject, list[i].EN.Fix, want.EN.Fix)
		}
	}
}
