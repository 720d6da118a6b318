package load

import (
	"sync"
	"sync/atomic"
	"time"
)

// Batch calls do(worker, i) once for each i below n, using up to `concurrency` workers, and times each call.
func Batch(n, concurrency int, do func(worker, i int) error) Outcome {
	rec := newRecorder()
	begin := time.Now()
	var next atomic.Int64
	var workers sync.WaitGroup
	for id := range min(n, concurrency) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				started := time.Now()
				if err := do(id, i); err != nil {
					rec.errs.add(err)
					continue
				}
				rec.latency(id, time.Since(started))
			}
		})
	}
	workers.Wait()
	return Outcome{
		Elapsed:      time.Since(begin),
		Latency:      rec.merged(),
		Errors:       rec.errs.count,
		ErrorSamples: rec.errs.samples,
	}
}
