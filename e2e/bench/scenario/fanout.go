package scenario

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// ackPause gives the server time to process the last acknowledgements of a round.
const ackPause = 100 * time.Millisecond

// fanout measures how long it takes to notify n listeners of a change, several times.
type fanout struct {
	env     *Env
	n       int
	current atomic.Pointer[load.Round]

	spreads   []load.Spread
	changes   []time.Duration // response times of the changes
	cpu       cpuTimes
	delivered int64
	seconds   float64
}

func newFanout(e *Env, n int) *fanout {
	f := &fanout{env: e, n: n}
	f.current.Store(load.NewRound(n))
	return f
}

// round makes a change and waits until all listeners were notified, or for the timeout. Then it starts the next round.
func (f *fanout) round(res *report.Result, change func() error) error {
	round := f.current.Load()
	before := f.env.usage(res)
	begin := time.Now()
	round.Begin()
	if err := change(); err != nil {
		return err
	}
	f.changes = append(f.changes, time.Since(begin))
	round.Wait(f.env.opts.Timeout)
	time.Sleep(min(f.env.opts.Settle, ackPause))
	used := f.env.usage(res).since(before)
	f.cpu.server += used.server
	f.cpu.load += used.load

	spread := round.Spread()
	f.spreads = append(f.spreads, spread)
	f.delivered += int64(spread.Notified)
	f.seconds += spread.Last.Seconds()
	if spread.Missed > 0 {
		res.AddErrors(int64(spread.Missed), []string{
			fmt.Sprintf("%d of %d listeners not reached within %s", spread.Missed, f.n, f.env.opts.Timeout)})
	}
	f.current.Store(load.NewRound(f.n))
	round.End()
	return nil
}

// report adds the medians of all rounds and the maximum to the result.
func (f *fanout) report(res *report.Result, before usage) {
	res.Ops, res.Seconds = f.delivered, f.seconds
	if f.seconds > 0 {
		res.Add("deliveries_per_s", float64(f.delivered)/f.seconds, report.Higher)
	}
	res.Add("first_ms", f.median(func(s load.Spread) time.Duration { return s.First }), report.Lower)
	res.Add("p50_ms", f.median(func(s load.Spread) time.Duration { return s.P50 }), report.Lower)
	res.Add("p99_ms", f.median(func(s load.Spread) time.Duration { return s.P99 }), report.Lower)
	res.Add("last_ms", f.median(func(s load.Spread) time.Duration { return s.Last }), report.Lower)
	res.Add("worst_ms", f.worst(), report.Lower)
	res.Add("change_ms", millis(medianOf(f.changes)), report.Lower)
	f.env.addCPU(res, "op", f.cpu, f.delivered)
	f.env.addMemory(res, before)
}

// summarize adds the main figures to the result, for scenarios with several kinds of changes.
func (f *fanout) summarize(res *report.Result, kind string) {
	if len(f.spreads) == 0 {
		return
	}
	res.Add(kind+"_p50_ms", f.median(func(s load.Spread) time.Duration { return s.P50 }), report.Lower)
	res.Add(kind+"_last_ms", f.median(func(s load.Spread) time.Duration { return s.Last }), report.Lower)
	res.Add(kind+"_worst_ms", f.worst(), report.Lower)
	f.env.addCPU(res, kind+"_push", f.cpu, f.delivered)
}

// median returns the median of a time over all rounds, in milliseconds.
func (f *fanout) median(get func(load.Spread) time.Duration) float64 {
	var values []time.Duration
	for _, s := range f.spreads {
		values = append(values, get(s))
	}
	return millis(medianOf(values))
}

// worst returns the longest time until a listener was notified, in milliseconds.
func (f *fanout) worst() float64 {
	var worst time.Duration
	for _, s := range f.spreads {
		worst = max(worst, s.Last)
	}
	return millis(worst)
}

func medianOf(values []time.Duration) time.Duration {
	if len(values) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(values))
	return sorted[len(sorted)/2]
}

func millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
