package scenario

import (
	"fmt"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

const verifyAtMost = 50 // maximum number of configurations to read back

func publishHTTP(e *Env, res *report.Result) error {
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	return publishLoad(e, res, s)
}

func publishGRPC(e *Env, res *report.Result) error {
	s, err := newGRPCStore(e)
	if err != nil {
		return err
	}
	return publishLoad(e, res, s)
}

// publishLoad publishes configurations. Workers don't share configurations, so the last content of each one is
// known.
func publishLoad(e *Env, res *report.Result, s store) error {
	defer s.close()
	workers := e.opts.Concurrency
	perWorker := max(e.opts.Configs/workers, 1)
	last := make([]string, workers*perWorker)
	ids := e.names("publish", len(last))

	e.runWorkers(res, func(w int) load.Worker {
		return func(n int) error {
			i := w*perWorker + n%perWorker
			text := payload.Of(ids[i], n, e.opts.Size)
			last[i] = ""
			if err := s.publish(w, ids[i], text); err != nil {
				return err
			}
			last[i] = text
			return nil
		}
	})

	e.verifyPublished(res, s, func(i int) string { return ids[i] }, last)
	e.cleanup(len(last), func(i int) error { return s.remove(i, ids[i]) })
	return nil
}

// verifyPublished reads a sample of the configurations and compares their contents with `want`. An empty entry in
// `want` means that the content is unknown, and is skipped.
func (e *Env) verifyPublished(res *report.Result, s store, id func(int) string, want []string) {
	step := max(len(want)/verifyAtMost, 1)
	for i := 0; i < len(want); i += step {
		if want[i] == "" {
			continue
		}
		err := e.eventually(func() error {
			got, err := s.get(i, id(i))
			if err != nil {
				return err
			}
			return payload.Same(id(i), got, want[i])
		})
		if err != nil {
			res.Fail(fmt.Errorf("read back after publish: %w", err))
		}
	}
}
