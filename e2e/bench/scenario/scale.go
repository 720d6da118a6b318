package scenario

import (
	"fmt"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"

	"github.com/HdrHistogram/hdrhistogram-go"
)

const steps = 10

// scaleLoad publishes many configurations and measures how rate, memory and search depend on their number.
func scaleLoad(e *Env, res *report.Result) error {
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	before := e.steadyUsage(res)
	id := func(i int) string { return e.name("scale", i) }
	perStep := max(e.opts.Total/steps, 1)
	total := perStep * steps

	latency := hdrhistogram.New(1, int64(2*time.Minute/time.Microsecond), 3)
	var rates []float64
	var elapsed time.Duration
	for step := range steps {
		outcome := load.Batch(perStep, e.opts.Concurrency, func(w, i int) error {
			i += step * perStep
			return s.publish(w, id(i), payload.Of(id(i), i, e.opts.Size))
		})
		latency.Merge(outcome.Latency)
		res.AddErrors(outcome.Errors, outcome.ErrorSamples)
		rates = append(rates, float64(perStep)/outcome.Elapsed.Seconds())
		elapsed += outcome.Elapsed
	}
	published := e.usage(res)
	res.Ops, res.Seconds = latency.TotalCount(), elapsed.Seconds()
	res.Add("ops_per_s", float64(res.Ops)/elapsed.Seconds(), report.Higher)
	addLatency(res, "", latency)
	e.addCPU(res, "op", published.since(before), res.Ops)
	for step, rate := range rates {
		res.Add(fmt.Sprintf("rate_at_%d_percent_per_s", (step+1)*100/steps), rate, report.Higher)
	}

	want := make([]string, total)
	for i := range want {
		want[i] = payload.Of(id(i), i, e.opts.Size)
	}
	e.verifyPublished(res, s, id, want)
	e.addGrowth(res, before, total)
	if err := e.timeSearches(res, total); err != nil {
		res.Fail(err)
	}
	e.cleanup(total, func(i int) error { return s.remove(i, id(i)) })
	return nil
}

func (e *Env) addGrowth(res *report.Result, before usage, configs int) {
	if e.watch == nil {
		return
	}
	time.Sleep(e.opts.Settle)
	after := e.usage(res)
	res.Add("bytes_per_config", growthPer(before.Anon, after.Anon, configs), report.Lower)
	res.Add("rss_bytes_per_config", growthPer(before.RSS(), after.RSS(), configs), report.Lower)
	e.addMemory(res, before)
}
