package rollout

import (
	"fmt"
	"strconv"
	"time"

	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
)

// plannedSteps returns steps that haven't begun. Without sizes, which some stored records lack, they show percentages.
func plannedSteps(r *page.Request, plan *guarded.Plan, sizes []int) []publish.Step {
	steps := make([]publish.Step, len(plan.Steps))
	for i := range steps {
		steps[i].Name = i18n.Fill(publish.EvidenceTextsIn(r.Words).Steps.Name, strconv.Itoa(i+1))
		steps[i].Clients = strconv.Itoa(plan.Steps[i]) + "%"
		if i < len(sizes) {
			steps[i].Clients = i18n.Fill(publish.TextsIn(r.Words).Clients, r.Count(sizes[i]))
		}
	}
	return steps
}

// Steps returns the steps of a rollout as they are now.
func Steps(r *page.Request, of *guarded.Record) []publish.Step {
	w := &publish.EvidenceTextsIn(r.Words).Steps
	e := of.Last()
	steps := plannedSteps(r, of.Plan, of.StepSizes())
	for i := range steps {
		s := &steps[i]
		s.Current = i == e.Step && of.IsActive()
		switch {
		case i >= e.Step && e.State == guarded.Completed && e.Cause == guarded.ByUser:
			s.Status = w.Skipped
			continue
		case i > e.Step:
			continue
		case i < e.Step, e.State == guarded.Completed:
			s.Kind, s.Status = "good", w.Done
		case e.State == guarded.Paused:
			s.Kind, s.Status = "warn", w.Paused
		case e.State.WentBack():
			s.Kind, s.Status = "bad", w.RolledBack
		default:
			countDown(r, s, of)
			continue
		}
		s.Percent = 100
	}
	return steps
}

// Delay says why the current step of a rollout lasts longer than planned. It is "" if the step is on time.
func Delay(r *page.Request, of *guarded.Record) string {
	return wording(r).Delays[r.Ops.Rollouts.Delay(r.Ctx.UserContext(), r.Caller(), of)]
}

// countDown gives the running step its time. It lasts longer if clients are slow, or the leader has changed.
func countDown(r *page.Request, s *publish.Step, of *guarded.Record) {
	w := &publish.EvidenceTextsIn(r.Words).Steps
	passed := min(max(r.Now.Sub(time.UnixMilli(of.Last().AtMs)), 0), of.Plan.Step())
	s.Kind = "wait"
	s.Percent = int(100 * passed / of.Plan.Step())
	seconds := int((of.Plan.Step() - passed).Round(time.Second).Seconds())
	switch {
	case seconds == 0:
		s.Status = w.Overdue
	case seconds < 3600:
		s.Status = i18n.Fill(w.Left, fmt.Sprintf("%d:%02d", seconds/60, seconds%60))
	default:
		s.Status = i18n.Fill(w.Left, fmt.Sprintf("%d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60))
	}
}
