package scenario

import (
	"fmt"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/report"
)

// schedule starts the steps of a scenario. With the option StartAt, they start at fixed times, so that
// several load generators run them together. Otherwise, each starts after the pause Settle.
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

// stepGap separates steps, so that one that uses all of its time doesn't delay the next.
const stepGap = 250 * time.Millisecond

// wait returns at the start of the next step, which has this length. A late start is an error.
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
