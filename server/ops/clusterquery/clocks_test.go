package clusterquery

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

func TestSlowResponseIsNoClockSkew(t *testing.T) {
	for _, c := range []struct{ peer, sent, received, want int64 }{
		{1000, 1000, 9000, 0},
		{9000, 1000, 9000, 0},
		{9500, 1000, 9000, 500},
		{400, 1000, 9000, -600},
		{9000, 9000, 1000, 0}, // the local clock was set back meanwhile
	} {
		if got := leastAhead(c.peer, c.sent, c.received); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}

func TestMajorityTimeOutlastsRestartsOfOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		right := clock.Mono()
		local := clock.NewFixed(right.Add(8 * time.Hour))
		n := &Nodes{cfg: Config{Clock: local}}
		behind, same := Reach{Timed: true, AheadMs: -8 * time.Hour.Milliseconds()}, Reach{Timed: true}
		for i, step := range []struct {
			links []Reach
			want  time.Time
		}{
			{[]Reach{behind}, local.Now()}, // one against one
			{[]Reach{behind, behind}, right},
			{[]Reach{behind, {}}, right},
			{[]Reach{{}, {}}, right},
			{[]Reach{behind, same}, local.Now()},
		} {
			n.followMajority(step.links)
			if got := n.MajorityTime(); !got.Equal(step.want) {
				t.Errorf("step %d: %v, want %v", i, got, step.want)
			}
		}
	})
}
