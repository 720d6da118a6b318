package scenario

import (
	"time"

	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// hold leaves the connections idle for Options.Duration, and adds the server's memory and CPU time to the result.
// `before` is the usage before the clients connected, and `connecting` is how long they took to connect.
func (e *Env) hold(res *report.Result, before usage, connecting time.Duration) {
	connected := e.usage(res)
	e.idle(res)
	after := e.usage(res)

	res.Ops = int64(e.opts.Concurrency)
	res.Add("connect_s", connecting.Seconds(), report.Lower)
	if e.watch == nil {
		return
	}
	res.Add("bytes_per_conn", growthPer(before.Anon, after.Anon, e.opts.Concurrency), report.Lower)
	res.Add("connect_cpu_s", (connected.CPU - before.CPU).Seconds(), report.Lower)
	res.Add("rss_after_mib", mib(after.RSS()), report.Lower)
	e.addMemory(res, before)
}

// idle waits for Options.Duration, and adds what the server did meanwhile to the result.
func (e *Env) idle(res *report.Result) {
	before, didBefore := e.usage(res), e.activity(res)
	begin := time.Now()
	apps.Sleep(e.ctx, e.opts.Duration)
	res.Seconds = time.Since(begin).Seconds()
	if e.watch == nil {
		return
	}
	cpu, did := e.usage(res).since(before), e.activity(res)
	res.Add("idle_cpu_percent", 100*cpu.server.Seconds()/res.Seconds, report.Lower)
	res.Add("wake_ups_per_s", (float64(did.WakeUps)-float64(didBefore.WakeUps))/res.Seconds, report.Lower)
	res.Add("disk_bytes_per_s", float64(did.Written-didBefore.Written)/res.Seconds, report.Lower)
}
