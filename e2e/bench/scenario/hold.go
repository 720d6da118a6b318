package scenario

import (
	"time"

	"github.com/nacre-server/nacre/e2e/bench/report"
)

// hold leaves the connections idle for Options.Duration, and adds the server's memory and CPU time to the result.
// `before` is the usage before the clients connected, and `connecting` is how long they took to connect.
func (e *Env) hold(res *report.Result, before usage, connecting time.Duration) {
	connected := e.usage(res)
	begin := time.Now()
	select {
	case <-e.ctx.Done():
	case <-time.After(e.opts.Duration):
	}
	held := time.Since(begin)
	after := e.usage(res)

	res.Ops, res.Seconds = int64(e.opts.Concurrency), held.Seconds()
	res.Add("connect_s", connecting.Seconds(), report.Lower)
	if e.watch == nil {
		return
	}
	res.Add("bytes_per_conn", growthPer(before.Anon, after.Anon, e.opts.Concurrency), report.Lower)
	res.Add("idle_cpu_percent", 100*(after.CPU-connected.CPU).Seconds()/held.Seconds(), report.Lower)
	res.Add("connect_cpu_s", (connected.CPU - before.CPU).Seconds(), report.Lower)
	res.Add("rss_after_mib", mib(after.RSS()), report.Lower)
	e.addMemory(res, before)
}
