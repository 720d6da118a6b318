package scenario

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

func longPollIdle(e *Env, res *report.Result) error {
	return withPolledConfig(e, func(w *watchedConfig) error {
		var errs failures
		before := e.steadyUsage(res)
		begin := time.Now()
		group, err := newPollGroup(e, w.id, payload.MD5(w.content()), errs.add)
		if err != nil {
			return err
		}
		defer group.close()
		round := load.NewRound(e.opts.Concurrency)
		var holding atomic.Bool
		group.start(func() *load.Round { return round }, func(int, *load.Round, time.Time) <-chan struct{} {
			if holding.Load() {
				errs.add(errors.New("long poll reported a change, but nothing changed"))
			}
			return nil
		})
		group.waitUntilPolling(e.opts.Settle, e.opts.Timeout)
		connected := time.Since(begin) - e.opts.Settle
		holding.Store(true)
		e.hold(res, before, connected)
		errs.into(res)
		return nil
	})
}

func longPollFanout(e *Env, res *report.Result) error {
	return withPolledConfig(e, func(w *watchedConfig) error {
		var errs failures
		before := e.usage(res)
		fan := newFanout(e, e.opts.Concurrency)
		group, err := newPollGroup(e, w.id, payload.MD5(w.content()), errs.add)
		if err != nil {
			return err
		}
		defer group.close()
		group.start(fan.current.Load, func(i int, sentIn *load.Round, at time.Time) <-chan struct{} {
			if sentIn != fan.current.Load() || !sentIn.Notified(i, at) {
				return nil
			}
			return sentIn.Done()
		})
		for range e.opts.Repeats {
			group.waitUntilPolling(e.opts.Settle, e.opts.Timeout)
			group.waiting.Store(0)
			next := w.nextContent()
			sum := payload.MD5(next)
			err := fan.round(res, func() error {
				err := w.store.publish(0, w.id, next)
				group.md5.Store(&sum)
				return err
			})
			if err != nil {
				// Listeners that were notified wait for the end of the round. End it, or closing the group would hang.
				fan.current.Load().End()
				return err
			}
		}
		fan.report(res, before)
		errs.into(res)
		return nil
	})
}

// withPolledConfig publishes a configuration for long polls and then calls `do`.
func withPolledConfig(e *Env, do func(w *watchedConfig) error) error {
	if _, err := e.http.ListenVersion(); err != nil {
		return err
	}
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	w, err := e.publishWatched(s)
	if err != nil {
		return err
	}
	defer w.remove()
	return do(w)
}
