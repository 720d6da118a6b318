package scenario

import (
	"fmt"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/report"
)

// schedule times the steps of a scenario. If Options.StartAt is set, steps start at fixed times, so that several
// load generators run them simultaneously. Otherwise, each step starts after a pause of Options.Settle.
type schedule struct {
	env  *Env
	next time.Time // zero without fixed times
}

func newSchedule(e *Env) schedule {
	if e.opts.StartAt == 0 {
		return schedule{env: e}
	}
	return schedule{env: e, next: time.Unix(e.opts.StartAt, 0)}
}

// stepGap is the gap between steps. It keeps a step that uses its full time from delaying the next one.
const stepGap = 250 * time.Millisecond

// wait blocks until the next step starts. `length` is the duration of that step. A late start counts as an error.
func (s *schedule) wait(res *report.Result, length time.Duration) {
	pause := s.env.opts.Settle
	if !s.next.IsZero() {
		if pause = time.Until(s.next); pause < 0 {
			res.Fail(fmt.Errorf("step starts %s late; increase -start-at or -step", -pause.Round(time.Millisecond)))
		}
		s.next = s.next.Add(length + stepGap)
	}
	select {
	case <-s.env.ctx.Done():
	case <-time.After(pause):
	}
}
