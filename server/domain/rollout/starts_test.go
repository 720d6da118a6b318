package rollout

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/process"
)

func TestStartsOfPollingClientsAreNeitherClaimedNorAwaited(t *testing.T) {
	const size = 2
	for polling := range size + 1 {
		f := &fleet{size: size, each: func(a *app) { a.Polling = a.number < polling }}
		sees := f.play(t).Events[0].Facts().Sees[0].String()
		if strings.Contains(sees, "crashes, failed starts") != (polling == 0) {
			t.Errorf("%d clients poll: %s", polling, sees)
		}
		f.plan.AwaitStart = true
		_, err := (&Record{Plan: f.plan}).Begin(Event{}, f.observe(), 0)
		if (err != nil) != (polling == size) {
			t.Errorf("%d clients poll: waiting for a start returned %v", polling, err)
		}
	}
}

func TestInterruptedStartDoesNotHideAnAwaitedOne(t *testing.T) {
	const startAt = 20 * time.Minute
	f := &fleet{plan: DefaultPlan(), size: 2}
	f.plan.AwaitStart = true
	f.edit = func(c *Observation, at time.Duration, _ int) {
		v := health.Visitor{Published: health.Visits{FirstMs: startMs - 60_000, LastMs: startMs - 60_000}}
		if at > startAt {
			v.Canary.LastMs = startMs + startAt.Milliseconds()
		}
		c.Visitors[process.ID{IP: "9"}] = v
	}
	if r := f.play(t); r.Last().Cause != FailedStarts {
		t.Error(course(r))
	}
}
