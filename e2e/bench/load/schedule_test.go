package load

import (
	"sync/atomic"
	"testing"
	"time"
)

func TestRateDecidesTheNumberOfOperations(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	outcome := Run(t.Context(), Plan{
		Concurrency: 4, Rate: 1000, WarmUp: 20 * time.Millisecond, Duration: 50 * time.Millisecond,
		NewWorker: func(int) Worker {
			return func(int) error {
				calls.Add(1)
				return nil
			}
		},
	})
	if measured := outcome.Latency.TotalCount(); calls.Load() != 70 || measured != 50 || outcome.Errors > 0 {
		t.Errorf("%d operations, %d of them measured, want 70 and 50; errors: %v", calls.Load(), measured, outcome.ErrorSamples)
	}
}

func TestStallDelaysAllOperationsThatWereDue(t *testing.T) {
	t.Parallel()
	const duration, stall = 50 * time.Millisecond, 100 * time.Millisecond
	outcome := Run(t.Context(), Plan{
		Concurrency: 1, Rate: 1000, Duration: duration,
		NewWorker: func(int) Worker {
			return func(n int) error {
				if n == 0 {
					time.Sleep(stall) // not a wait: the server stalls until after the end of the run
				}
				return nil
			}
		},
	})
	fastest := time.Duration(outcome.Latency.Min()) * time.Microsecond
	if n := outcome.Latency.TotalCount(); n != 50 || fastest < stall-duration || outcome.Elapsed < stall {
		t.Errorf("%d operations in %s, the fastest in %s; want 50, each delayed by the stall", n, outcome.Elapsed, fastest)
	}
}
