package load

import (
	"context"
	"sync/atomic"
	"time"
)

// schedule spreads operations evenly over time, however fast the server responds. The next free worker takes the next one.
type schedule struct {
	rate              int // operations per second
	begin, start, end time.Time
	taken             atomic.Int64
}

// next returns when the next operation is due.
func (s *schedule) next() time.Time {
	n := time.Duration(s.taken.Add(1) - 1)
	return s.begin.Add(n * time.Second / time.Duration(s.rate))
}

// loop runs operations until none is due before the end. An operation that had to wait for a worker counts from when it was
// due. Otherwise, a stall of the server would show in only one operation per worker.
func (s *schedule) loop(ctx context.Context, rec *recorder, id int, work Worker, operations int) {
	timer, err := newAlarm()
	if err != nil {
		rec.errs.add(err)
		return
	}
	defer timer.close()
	for n := 0; n < operations && ctx.Err() == nil; n++ {
		due := s.next()
		if !due.Before(s.end) {
			return
		}
		err := timer.sleepUntil(due)
		if err == nil {
			err = work(n)
		}
		if err != nil {
			rec.errs.add(err)
		} else if !due.Before(s.start) {
			rec.latency(id, time.Since(due))
		}
	}
}
