package scenario

import (
	"fmt"
	"math"
	"os"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/proc"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

func mib(bytes uint64) float64 { return float64(bytes) / (1 << 20) }

// runWorkers runs the workers, and adds rate, latency, CPU and memory to the result.
func (e *Env) runWorkers(res *report.Result, newWorker func(id int) load.Worker) {
	var before, after usage
	first := e.usage(res)
	outcome := load.Run(e.ctx, load.Plan{
		Concurrency: e.opts.Concurrency,
		WarmUp:      e.opts.WarmUp,
		Duration:    e.opts.Duration,
		Operations:  e.opts.operations,
		Rate:        e.opts.Pace,
		NewWorker:   newWorker,
		OnMeasure:   func() { before = e.usage(res) },
		OnEnd:       func() { after = e.usage(res) },
	})
	addOutcome(res, outcome)
	e.addCPU(res, "op", after.since(before), res.Ops)
	e.addMemory(res, first)
}

func addOutcome(res *report.Result, outcome load.Outcome) {
	res.Ops = outcome.Latency.TotalCount()
	res.Seconds = outcome.Elapsed.Seconds()
	res.AddErrors(outcome.Errors, outcome.ErrorSamples)
	res.Add("ops_per_s", float64(res.Ops)/outcome.Elapsed.Seconds(), report.Higher)
	addLatency(res, "", outcome.Latency)
	if res.Ops == 0 {
		res.Fail(fmt.Errorf("no operation succeeded within %s", outcome.Elapsed))
	}
}

// addLatency adds percentiles, whose names start with the prefix.
func addLatency(res *report.Result, prefix string, h *hdrhistogram.Histogram) {
	res.Add(prefix+"p50_ms", float64(h.ValueAtQuantile(50))/1000, report.Lower)
	res.Add(prefix+"p90_ms", float64(h.ValueAtQuantile(90))/1000, report.Lower)
	res.Add(prefix+"p99_ms", float64(h.ValueAtQuantile(99))/1000, report.Lower)
	res.Add(prefix+"max_ms", float64(h.Max())/1000, report.Lower)
}

// usage is the resource usage of the server and the load generator. The server's usage is zero if its process ID is
// unknown.
type usage struct {
	proc.Usage
	loadCPU time.Duration
}

func (e *Env) usage(res *report.Result) usage {
	if e.watch == nil {
		return usage{}
	}
	now, err := e.watch.Now()
	if err != nil {
		res.Fail(fmt.Errorf("server process: %w", err))
	}
	own, err := proc.CPU(os.Getpid())
	if err != nil {
		res.Fail(err)
	}
	return usage{now, own}
}

func (e *Env) activity(res *report.Result) proc.Activity {
	if e.watch == nil {
		return proc.Activity{}
	}
	did, err := e.watch.Activity()
	if err != nil {
		res.Fail(fmt.Errorf("server process: %w", err))
	}
	return did
}

// cpuTimes are the CPU times of the server and the load generator.
type cpuTimes struct{ server, load time.Duration }

func (u usage) since(before usage) cpuTimes {
	return cpuTimes{u.CPU - before.CPU, u.loadCPU - before.loadCPU}
}

const (
	steadySamples = 10    // maximum number of samples, Options.Settle apart
	steadyChange  = 0.005 // maximum relative change of the memory between two samples
)

// steadyUsage returns the usage when the anonymous memory of the server no longer changes.
func (e *Env) steadyUsage(res *report.Result) usage {
	last := e.usage(res)
	if e.watch == nil {
		return last
	}
	for range steadySamples {
		time.Sleep(e.opts.Settle)
		now := e.usage(res)
		change := math.Abs(float64(now.Anon) - float64(last.Anon))
		last = now
		if change <= steadyChange*float64(now.Anon) {
			break
		}
	}
	e.watch.ResetPeak()
	return last
}

// growthPer returns the growth from one number of bytes to another, divided by n. It can be negative.
func growthPer(before, after uint64, n int) float64 {
	return (float64(after) - float64(before)) / float64(n)
}

// addCPU adds the CPU times per operation. unit is the name of the operation.
func (e *Env) addCPU(res *report.Result, unit string, cpu cpuTimes, ops int64) {
	if e.watch == nil || ops == 0 {
		return
	}
	res.Add("cpu_us_per_"+unit, cpu.server.Seconds()*1e6/float64(ops), report.Lower)
	res.Add("load_cpu_us_per_"+unit, cpu.load.Seconds()*1e6/float64(ops), report.Neutral)
}

// addMemory adds the server's memory before the load, at its peak and now, at its end.
func (e *Env) addMemory(res *report.Result, before usage) {
	if e.watch == nil {
		return
	}
	end, peak := e.usage(res), e.watch.Peak()
	res.Add("rss_before_mib", mib(before.RSS()), report.Lower)
	res.Add("rss_peak_mib", mib(peak.RSS), report.Lower)
	res.Add("anon_before_mib", mib(before.Anon), report.Lower)
	res.Add("anon_peak_mib", mib(peak.Anon), report.Lower)
	res.Add("anon_end_mib", mib(end.Anon), report.Lower)
	res.Add("file_before_mib", mib(before.File), report.Neutral)
	res.Add("file_end_mib", mib(end.File), report.Neutral)
	e.restResult = res
}

// rest leaves the server without load for Options.Rest, and adds its memory to the result of addMemory. It does so only
// once: before the scenario deletes its data, or else when the scenario has ended.
func (e *Env) rest() {
	res := e.restResult
	if res == nil || e.opts.Rest <= 0 {
		return
	}
	e.restResult = nil
	select {
	case <-e.ctx.Done():
		return
	case <-time.After(e.opts.Rest):
	}
	now := e.usage(res)
	res.Add("anon_rest_mib", mib(now.Anon), report.Lower)
	res.Add("file_rest_mib", mib(now.File), report.Neutral)
}
