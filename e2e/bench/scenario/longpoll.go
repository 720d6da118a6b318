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
	return withPolledConfig(e, func(id, text string, _ store) error {
		var errs failures
		before := e.steadyUsage(res)
		begin := time.Now()
		group, err := newPollGroup(e, id, payload.MD5(text), errs.add)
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
	return withPolledConfig(e, func(id, text string, s store) error {
		var errs failures
		before := e.usage(res)
		fan := newFanout(e, e.opts.Concurrency)
		group, err := newPollGroup(e, id, payload.MD5(text), errs.add)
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
		for r := range e.opts.Repeats {
			group.waitUntilPolling(e.opts.Settle, e.opts.Timeout)
			group.waiting.Store(0)
			next := payload.Of(id, r+1, e.opts.Size)
			sum := payload.MD5(next)
			err := fan.round(res, func() error {
				err := s.publish(0, id, next)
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
func withPolledConfig(e *Env, do func(id, text string, s store) error) error {
	if _, err := e.http.ListenVersion(); err != nil {
		return err
	}
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	id := e.name("watched", 0)
	text := payload.Of(id, 0, e.opts.Size)
	if err := e.publishAndRead(s, id, text); err != nil {
		return err
	}
	defer e.cleanup(1, func(int) error { return s.remove(0, id) })
	return do(id, text, s)
}

// publishAndRead publishes a configuration and waits until reads return the content.
func (e *Env) publishAndRead(s store, id, text string) error {
	if err := s.publish(0, id, text); err != nil {
		return err
	}
	return e.eventually(func() error {
		got, err := s.get(0, id)
		if err != nil {
			return err
		}
		return payload.Same(id, got, text)
	})
}
