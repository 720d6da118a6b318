// Package load runs operations in concurrent workers and measures them.
package load

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// errorPause is the pause of a worker after a failed operation.
const errorPause = 10 * time.Millisecond

// Worker runs one operation. n is the number of operations that it has run before.
type Worker func(n int) error

// Plan describes a run. Without a Rate, each worker starts its next operation when the previous one has finished.
type Plan struct {
	Concurrency int
	WarmUp      time.Duration
	Duration    time.Duration
	Operations  int // if not 0, each worker runs this many operations, however long they take
	Rate        int // if not 0, the workers together start this many operations per second
	NewWorker   func(id int) Worker
	OnMeasure   func() // called after the warm-up
	OnEnd       func() // called at the end of the measured time
}

// Outcome is the result of a run. Latency contains the successful operations that started and finished within the
// measured time. With a Rate, it contains those that were due within that time, each counted from when it was due.
// Errors also counts those during the warm-up.
type Outcome struct {
	Elapsed      time.Duration
	Latency      *hdrhistogram.Histogram // microseconds
	Errors       int64
	ErrorSamples []string
}

// Run runs the plan and returns when all workers have stopped.
func Run(ctx context.Context, plan Plan) Outcome {
	rec := newRecorder()
	start := time.Now().Add(plan.WarmUp)
	end, operations := start.Add(plan.Duration), math.MaxInt
	if plan.Operations > 0 {
		end, operations = start.AddDate(1, 0, 0), plan.Operations
	}
	paced := &schedule{rate: plan.Rate, begin: start.Add(-plan.WarmUp), start: start, end: end}
	var workers sync.WaitGroup
	for id := range plan.Concurrency {
		work := plan.NewWorker(id)
		if plan.Rate > 0 {
			workers.Go(func() { paced.loop(ctx, rec, id, work, operations) })
		} else {
			workers.Go(func() { loop(ctx, rec, id, work, start, end, operations) })
		}
	}
	call(ctx, time.Until(start), plan.OnMeasure)
	if plan.Operations > 0 {
		workers.Wait()
		end = time.Now()
	}
	call(ctx, time.Until(end), plan.OnEnd)
	workers.Wait()
	if plan.Rate > 0 { // a server that is too slow is still working off its backlog at the planned end
		end = time.Now()
	}
	return Outcome{
		Elapsed:      end.Sub(start),
		Latency:      rec.merged(),
		Errors:       rec.errs.count,
		ErrorSamples: rec.errs.samples,
	}
}

func loop(ctx context.Context, rec *recorder, id int, work Worker, start, end time.Time, operations int) {
	for n := 0; n < operations && ctx.Err() == nil; n++ {
		begin := time.Now()
		if !begin.Before(end) {
			return
		}
		err := work(n)
		done := time.Now()
		switch {
		case err != nil:
			rec.errs.add(err)
			time.Sleep(errorPause)
		case !begin.Before(start) && !done.After(end):
			rec.latency(id, done.Sub(begin))
		}
	}
}

func call(ctx context.Context, after time.Duration, f func()) {
	select {
	case <-ctx.Done():
	case <-time.After(after):
	}
	if f != nil {
		f()
	}
}
