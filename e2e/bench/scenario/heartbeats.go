package scenario

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// heartbeatTick is the shortest pause between heartbeats. Those that became due meanwhile are sent together.
const heartbeatTick = time.Millisecond

// heartbeats sends a health check on each connection once per interval, evenly spread. It doesn't wait for
// responses, so a slow server gets the same load as a fast one.
type heartbeats struct {
	env      *Env
	conns    []atomic.Pointer[wire.Conn]
	stopping chan struct{}
	active   sync.WaitGroup // the sender and the unanswered heartbeats
	answered atomic.Int64
	errs     failures
}

// startHeartbeats starts the heartbeats of n connections, which are added later. The caller must call stop.
func (e *Env) startHeartbeats(n int) *heartbeats {
	h := &heartbeats{env: e, conns: make([]atomic.Pointer[wire.Conn], n), stopping: make(chan struct{})}
	if e.opts.Heartbeat > 0 && n > 0 {
		h.active.Go(h.run)
	}
	return h
}

func (h *heartbeats) add(i int, conn *wire.Conn) { h.conns[i].Store(conn) }

func (h *heartbeats) run() {
	gap := max(h.env.opts.Heartbeat/time.Duration(len(h.conns)), 1)
	begin := time.Now()
	ticker := time.NewTicker(max(gap, heartbeatTick))
	defer ticker.Stop()
	done := h.done
	for next := 0; ; {
		select {
		case <-h.stopping:
			return
		case <-ticker.C:
		}
		for due := int(time.Since(begin) / gap); next < due; next++ {
			if conn := h.conns[next%len(h.conns)].Load(); conn != nil {
				h.active.Add(1)
				conn.StartHealthCheck(done)
			}
		}
	}
}

func (h *heartbeats) done(err error) {
	defer h.active.Done()
	if err != nil {
		h.errs.add(fmt.Errorf("heartbeat: %w", err))
		return
	}
	h.answered.Add(1)
}

// measure runs the `idle` function, and adds the heartbeat rate and CPU time during that call to the result.
func (h *heartbeats) measure(res *report.Result, idle func()) {
	before, first, begin := h.env.usage(res), h.answered.Load(), time.Now()
	idle()
	answered := h.answered.Load() - first
	res.Add("heartbeats_per_s", float64(answered)/time.Since(begin).Seconds(), report.Neutral)
	h.env.addCPU(res, "heartbeat", h.env.usage(res).since(before), answered)
}

// stop waits for the last responses, and adds all errors to the result.
func (h *heartbeats) stop(res *report.Result) {
	close(h.stopping)
	h.active.Wait()
	h.errs.into(res)
}
