package scenario

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// Session runs scenarios on one or several servers.
type Session struct {
	Specs []Spec
	Pause time.Duration // between runs
	// Start starts the server of a target before each run. It returns the target with its address, and a function that
	// stops the server. If it is nil, the servers must be running already. An error that wraps
	// openapi.ErrUnsupported skips the run.
	Start    func(ctx context.Context, spec Spec, target Target) (started Target, stop func(), err error)
	OnResult func(report.Result) error
}

// Run runs each scenario the given number of rounds, alternating between the targets. It stops when ctx ends.
func (s Session) Run(ctx context.Context, targets []Target, rounds int) ([]report.Comparison, error) {
	var names []string
	for _, t := range targets {
		names = append(names, t.Name)
	}
	var comparisons []report.Comparison
	for _, spec := range s.Specs {
		var results []report.Result
		for round := range rounds {
			for _, target := range targets {
				res, err := s.runOnce(ctx, spec, target)
				if err != nil {
					return comparisons, err
				}
				if rounds > 1 {
					res.Round = round + 1
				}
				if err := s.OnResult(res); err != nil {
					return comparisons, err
				}
				results = append(results, res)
				if res.Skipped == "" {
					time.Sleep(s.Pause)
				}
			}
		}
		comparisons = append(comparisons, report.Compare(spec.Label, names, results))
	}
	return comparisons, nil
}

func (s Session) runOnce(ctx context.Context, spec Spec, target Target) (report.Result, error) {
	if s.Start != nil {
		started, stop, err := s.Start(ctx, spec, target)
		if errors.Is(err, openapi.ErrUnsupported) {
			res := newResult(spec, target)
			res.Skipped = err.Error()
			return res, ctx.Err()
		}
		if err != nil {
			return report.Result{}, fmt.Errorf("start %s: %w", target.Name, err)
		}
		defer stop()
		target = started
	}
	res := Run(ctx, spec, target)
	return res, ctx.Err()
}
