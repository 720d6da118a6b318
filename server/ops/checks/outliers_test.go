package checks

import (
	"testing"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

func TestOutliers(t *testing.T) {
	const nowMs = 100_000
	type links = map[string]int64 // by the two nodes: ms of a round trip or, if negative, since it failed
	for _, c := range []struct {
		name  string
		links links
		fsync [3]float64
		want  string
	}{
		{name: "slow node", links: links{"n0n2": 200, "n1n2": 200}, want: "warning node-slow n2"},
		{name: "this node is slow", links: links{"n0n1": 200, "n0n2": 200}, want: "warning node-slow n0"},
		{name: "node in the next region", links: links{"n0n2": 40, "n1n2": 40}},
		{name: "all far apart", links: links{"n0n1": 90, "n0n2": 200, "n1n2": 200}},
		{name: "one slow link", links: links{"n1n2": 200}},
		{name: "slow disk", fsync: [3]float64{2, 90, 3}, want: "warning disk-slow n1"},
		{name: "all disks slow", fsync: [3]float64{60, 90, 70}},
		{name: "nothing to compare with", fsync: [3]float64{0, 90, 0}},
		{name: "link down", links: links{"n1n2": -30_000}, want: "warning link-down n1, warning link-down n2"},
		{name: "closed port", links: links{"n1>n0": -30_000, "n2>n0": -30_000}, want: "error node-blocked n0"},
		{name: "port closed for one node", links: links{"n1>n0": -30_000}, want: "warning link-down n1"},
		{name: "one lost ping", links: links{"n1n2": -1000}},
		{name: "node has just returned", links: links{"n0n2": -30_000, "n1n2": -30_000}},
	} {
		f := healthy(3)
		for i := range f.Answers {
			n := &f.Answers[i].Value
			n.ID = f.Answers[i].ID
			n.NowMs = nowMs
			n.FsyncMedian = c.fsync[i]
			for _, to := range n.Voters {
				switch ms := c.links[min(n.ID, to)+max(n.ID, to)] + c.links[n.ID+">"+to]; {
				case to == n.ID:
				case ms < 0:
					n.Reaches = append(n.Reaches, clusterquery.Reach{ID: to, SinceMs: nowMs + ms})
				default:
					n.Reaches = append(n.Reaches, clusterquery.Reach{ID: to, OK: true, MedianMicros: 300 + ms*1000})
				}
			}
		}
		if got := summary(Run(f).Findings); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
