package scenario

import (
	"errors"
	"math/rand/v2"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

func steadyHTTP(e *Env, res *report.Result) error {
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	return steady(e, res, s)
}

func steadyGRPC(e *Env, res *report.Result) error {
	s, err := newGRPCStore(e)
	if err != nil {
		return err
	}
	return steady(e, res, s)
}

// steady reads and publishes at fixed rates, so that all servers get the same load. The usual figures are those of the
// reads, except that the CPU time includes the publishes.
func steady(e *Env, res *report.Result, s store) error {
	defer s.close()
	if e.opts.Rate < 1 {
		return errors.New("-rate must be at least 1")
	}
	ids, _, err := preload(e, s, e.opts.Configs)
	if err != nil {
		return err
	}
	published := make(chan load.Outcome)
	go func() { published <- publishSteadily(e, s, ids) }()
	e.runWorkers(res, func(w int) load.Worker {
		random := rand.New(rand.NewPCG(1, uint64(w)))
		return func(int) error {
			id := ids[random.IntN(len(ids))]
			got, err := s.get(w, id)
			if err != nil {
				return err
			}
			return payload.BelongsTo(got, id, e.opts.Size)
		}
	})
	publishes := <-published
	res.AddErrors(publishes.Errors, publishes.ErrorSamples)
	res.Add("publishes_per_s", float64(publishes.Latency.TotalCount())/publishes.Elapsed.Seconds(), report.Neutral)
	addLatency(res, "publish_", publishes.Latency)
	err = e.addSyncTimes(res)
	e.cleanup(len(ids), func(i int) error { return s.remove(i, ids[i]) })
	return err
}

// publishSteadily gives Options.Rate random configurations a new content each second.
func publishSteadily(e *Env, s store, ids []string) load.Outcome {
	return load.Run(e.ctx, load.Plan{
		Concurrency: e.opts.Concurrency,
		WarmUp:      e.opts.WarmUp,
		Duration:    e.opts.Duration,
		Operations:  e.opts.operations,
		Rate:        e.opts.Rate,
		NewWorker: func(w int) load.Worker {
			random := rand.New(rand.NewPCG(2, uint64(w)))
			return func(n int) error {
				id := ids[random.IntN(len(ids))]
				version := len(ids) + n*e.opts.Concurrency + w
				return s.publish(w, id, payload.Of(id, version, e.opts.Size))
			}
		},
	})
}
