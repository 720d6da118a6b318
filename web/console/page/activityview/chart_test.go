package activityview

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
)

func TestChartSkipsWarmUpAndFollowsIncidents(t *testing.T) {
	s := &ops.HealthSeries{StepMs: 60, Healthy: []int{-1, 0, 14, 14, 8, 8}, Changes: []int64{275, 70}, Incidents: []*timeline.Incident{{StartMs: 280}}}
	skipWarmUp(s)
	if s.FromMs != 120 || !slices.Equal(s.Healthy, []int{14, 14, 8, 8}) || !slices.Equal(s.Changes, []int64{275}) {
		t.Errorf("after the warm-up: %+v", s)
	}
	for bar, want := range []int64{120, 180, 280, 300, 360} {
		if got := barStart(s, bar); got != want {
			t.Errorf("bar %d begins at %d, want %d", bar, got, want)
		}
	}
	s.Incidents[0].EndMs = 320
	s.Healthy = append(s.Healthy, 14)
	if got := barStart(s, 4); got != 320 {
		t.Errorf("the bar after the recovery begins at %d, want 320", got)
	}

	outage := &ops.HealthSeries{StepMs: 60, Healthy: []int{-1, 0, 14, 14, 14, 14}, Incidents: []*timeline.Incident{{StartMs: 70}}}
	if skipWarmUp(outage); outage.FromMs != 0 {
		t.Errorf("an outage was skipped: %+v", outage)
	}
}
