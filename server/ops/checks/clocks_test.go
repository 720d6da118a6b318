package checks

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// withClocks returns a cluster whose nodes are ahead of the true time by these durations.
func withClocks(ahead ...time.Duration) Facts {
	f := healthy(len(ahead))
	for i := range f.Answers {
		for j, to := range f.Answers {
			if j != i {
				link := clusterquery.Reach{ID: to.ID, OK: true, Timed: true, AheadMs: (ahead[j] - ahead[i]).Milliseconds()}
				f.Answers[i].Value.Reaches = append(f.Answers[i].Value.Reaches, link)
			}
		}
	}
	return f
}

func TestClocks(t *testing.T) {
	for _, c := range []struct {
		ahead []time.Duration
		want  string
	}{
		{[]time.Duration{0, time.Second, -time.Second / 2}, ""},
		{[]time.Duration{0, 3 * time.Second / 2, 3 * time.Second}, ""}, // each agrees with the one in the middle
		{[]time.Duration{0, 0, 5 * time.Second}, "warning clock-skew n2"},
		{[]time.Duration{8 * time.Hour, 0, 0}, "error clock-skew n0"},
		{[]time.Duration{0, -time.Hour, 0, time.Hour, 0}, "error clock-skew n1, error clock-skew n3"},
		{[]time.Duration{0, time.Hour}, "error clock-skew n0, error clock-skew n1, warning too-few-nodes"},
	} {
		if got := summary(Run(withClocks(c.ahead...)).Findings); got != c.want {
			t.Errorf("%v: %q, want %q", c.ahead, got, c.want)
		}
	}
}

func TestWrongClockIsNotBlamedOnApplications(t *testing.T) {
	f := withClocks(0, 0, 8*time.Hour)
	f.Answers[2].Value.Findings = []finding.Finding{finding.LoginNotRenewed.New("shop", "shop")}
	if found := Run(f).Findings; len(found) != 1 || found[0].EN.Problem != "Its clock is 8h0m0s ahead of n0." {
		t.Errorf("%+v", found)
	}
}

func TestClockFindingNamesTheDirection(t *testing.T) {
	if found := Run(withClocks(0, 0, -time.Hour)).Findings; len(found) != 1 || found[0].EN.Problem != "Its clock is 1h0m0s behind n0." {
		t.Errorf("%+v", found)
	}
}
