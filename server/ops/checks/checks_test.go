package checks

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// healthy returns a cluster of the nodes n0, n1 and so on.
func healthy(size int) Facts {
	f := Facts{Clustered: true}
	var voters []string
	for i := range size {
		voters = append(voters, fmt.Sprint("n", i))
	}
	for i, id := range voters {
		f.Answers = append(f.Answers, answer{Member: clusterquery.Member{ID: id, Name: id}, Value: clusterquery.Node{
			Leader: i == 0, Voters: voters, Version: "1", NowMs: 1000, DiskFree: 50 << 30, DiskTotal: 1000 << 30,
			Passed: []finding.Passed{{Check: finding.CheckKeys, Text: "fine"}},
		}})
	}
	return f
}

func summary(list []finding.Finding) string {
	var parts []string
	for _, f := range list {
		parts = append(parts, strings.TrimSpace(fmt.Sprint(f.Severity, " ", f.ID, " ", f.Node)))
	}
	return strings.Join(parts, ", ")
}

func TestFindings(t *testing.T) {
	down := func(nodes ...int) func(*Facts) {
		return func(f *Facts) {
			for _, i := range nodes {
				f.Answers[i].Err = errors.New("timeout")
			}
		}
	}
	second := func(change func(*clusterquery.Node)) func(*Facts) {
		return func(f *Facts) { change(&f.Answers[1].Value) }
	}
	disk := func(free, total uint64) func(*Facts) {
		return second(func(n *clusterquery.Node) { n.DiskFree, n.DiskTotal = free, total })
	}
	certificate := func(untilMs int64) func(*Facts) {
		return second(func(n *clusterquery.Node) { n.CertDue, n.CertUntilMs = true, untilMs })
	}
	for _, c := range []struct {
		name   string
		size   int
		change func(*Facts)
		want   string
	}{
		{"healthy", 3, down(), ""},
		{"standalone", 1, func(f *Facts) { f.Clustered = false }, ""},
		{"one node by choice", 1, func(f *Facts) { f.SingleNodeWanted = true }, ""},
		{"one node after a recovery", 1, down(), "warning too-few-nodes"},
		{"two nodes", 2, down(), "warning too-few-nodes"},
		{"two nodes on MySQL", 2, func(f *Facts) { f.Answers[0].Value.Database = "db" }, ""},
		{"one of three down", 3, down(2), "warning node-unreachable n2, warning quorum-at-risk"},
		{"one of five down", 5, down(2), "warning node-unreachable n2"},
		{"two of three down", 3, down(1, 2), "error no-quorum, warning node-unreachable n1, warning node-unreachable n2"},
		{"one down and one emptied", 3, func(f *Facts) {
			down(1, 2)(f)
			joining := clusterquery.Node{Version: "1", NotReady: "joining"}
			f.Answers = append(f.Answers, answer{Member: clusterquery.Member{ID: "new", Name: "n1"}, Value: joining})
		}, "error node-emptied n1, error no-quorum, warning node-unreachable n2"},
		{name: "too old", size: 3, change: func(f *Facts) {
			f.Outsiders = []Outsider{{Address: "x", Refused: true, TooOld: true}}
		}, want: "error member-too-old x"},
		{"another cluster", 3, func(f *Facts) { f.Outsiders = []Outsider{{Address: "x", Reason: "other key", Refused: true}} }, "error member-refused x"},
		{"one of three refused", 3, func(f *Facts) {
			down(2)(f)
			f.Outsiders = []Outsider{{ID: f.Answers[2].ID, Address: "n2", Reason: "other key", Refused: true}}
		}, "error member-refused n2, warning quorum-at-risk"},
		{"small empty disk", 3, disk(900<<20, 1<<30), ""},
		{"disk of unknown size", 3, disk(0, 0), ""},
		{"low disk", 3, disk(1<<30, 20<<30), "warning disk-low n1"},
		{"almost full disk", 3, disk(50<<20, 200<<20), "error disk-low n1"},
		{"expiring certificate", 3, certificate(2000), "warning certificate-expires n1"},
		{"expired certificate", 3, certificate(500), "error certificate-expired n1"},
		{"held instances", 3, second(func(n *clusterquery.Node) { n.Hold.Instances = 60 }), "warning instances-held n1"},
		{"upgrade", 3, second(func(n *clusterquery.Node) { n.Version = "2" }), "warning mixed-versions"},
		{"damaged node", 3, func(f *Facts) {
			f.Differences = []clusterquery.Difference{{Member: f.Answers[2].Member, Sure: true}}
		}, "error data-damaged n2"},
		{"application refused by all nodes", 3, func(f *Facts) {
			for i := range f.Answers {
				f.Answers[i].Value.Findings = []finding.Finding{finding.LoginRefused.New("shop", "shop", "no login")}
			}
		}, "warning login-refused"},
	} {
		facts := healthy(c.size)
		c.change(&facts)
		r := Run(facts)
		if got := summary(r.Findings); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
		for _, f := range r.Findings {
			if strings.Contains(f.EN.Problem+f.EN.Fix+f.ZH.Problem+f.ZH.Fix, "{") || f.EN.Fix == "" || f.ZH.Fix == "" {
				t.Errorf("%s: incomplete texts in %+v", c.name, f)
			}
			for _, p := range r.Passed() {
				if p.Check == f.Check {
					t.Errorf("%s: %s has passed", c.name, p.Check)
				}
			}
		}
	}
}

func TestPassedChecksNameUncheckedNodes(t *testing.T) {
	f := healthy(5)
	f.Answers[1].Err = errors.New("timeout")
	f.Answers[3].Value.DiskFree = 0
	r := Run(f)
	if passed := r.Passed(); passed[len(passed)-1].Text != "fine (not checked on n1)" {
		t.Errorf("passed: %v", passed)
	}
	if got := summary(r.Own()); got != "warning node-unreachable n1" {
		t.Errorf("own findings: %s", got)
	}
}

func TestSameConfigurationsNeedComparison(t *testing.T) {
	for _, c := range []struct {
		indexes, sums [3]uint64
		agreeing      []string
		want          string
	}{
		{indexes: [3]uint64{4, 4, 4}, want: "all nodes have the same configurations"},
		{indexes: [3]uint64{4, 4, 5}, want: "2 of 3 nodes were compared, and have the same configurations (not checked on n2)"},
		{indexes: [3]uint64{4, 4, 5}, agreeing: []string{"n2"}, want: "all nodes have the same configurations"},
		{indexes: [3]uint64{4, 5, 6}, want: "not checked: no other node could be compared with this one (not checked on n1, n2)"},
		{indexes: [3]uint64{4, 4, 4}, sums: [3]uint64{2: 1}, agreeing: []string{"n2"}, want: "error data-differs n2"},
	} {
		f := healthy(3)
		f.Agreeing = c.agreeing
		for i, index := range c.indexes {
			f.Answers[i].Value.Sums.InLog = []config.LogSum{{Index: index, State: config.Sum{Sum: c.sums[i]}}}
		}
		r := Run(f)
		got := summary(r.Findings)
		for _, p := range r.Passed() {
			if p.Check == finding.CheckConsistency {
				got += p.Text
			}
		}
		if got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
