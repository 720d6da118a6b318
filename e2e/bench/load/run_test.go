package load

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestRunCountsOnlyTheMeasuredTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		started := time.Now()
		var measured, ended time.Duration
		outcome := Run(t.Context(), Plan{
			Concurrency: 2,
			WarmUp:      50 * time.Millisecond,
			Duration:    100 * time.Millisecond,
			NewWorker: func(id int) Worker {
				return func(int) error {
					time.Sleep(5 * time.Millisecond)
					if id == 1 {
						return errors.New("always fails")
					}
					return nil
				}
			},
			OnMeasure: func() { measured = time.Since(started) },
			OnEnd:     func() { ended = time.Since(started) },
		})
		if n := outcome.Latency.TotalCount(); n != 20 {
			t.Errorf("%d operations of 5 ms in 100 ms", n)
		}
		if outcome.Errors != 10 || len(outcome.ErrorSamples) != 1 {
			t.Errorf("%d errors %v", outcome.Errors, outcome.ErrorSamples)
		}
		if measured != 50*time.Millisecond || ended != 150*time.Millisecond {
			t.Errorf("measured from %s to %s", measured, ended)
		}
	})
}

func TestRunEndsAfterItsOperations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outcome := Run(t.Context(), Plan{
			Concurrency: 2, Duration: time.Millisecond, Operations: 3,
			NewWorker: func(int) Worker { return func(int) error { time.Sleep(time.Second); return nil } },
		})
		if n := outcome.Latency.TotalCount(); n != 6 || outcome.Elapsed != 3*time.Second {
			t.Errorf("%d operations in %s", n, outcome.Elapsed)
		}
	})
}

func TestBatchRunsEachItemOnce(t *testing.T) {
	seen := make([]int, 1000)
	outcome := Batch(len(seen), 8, func(_, i int) error {
		seen[i]++
		return nil
	})
	for i, n := range seen {
		if n != 1 {
			t.Fatalf("item %d ran %d times", i, n)
		}
	}
	if outcome.Latency.TotalCount() != 1000 {
		t.Errorf("%d latencies", outcome.Latency.TotalCount())
	}
}
