package scenario

import (
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

const spotChecks = 10 // number of listeners that read the content after a push

func grpcFanout(e *Env, res *report.Result) error {
	s, err := newGRPCStore(e)
	if err != nil {
		return err
	}
	defer s.close()
	w, err := e.publishWatched(s)
	if err != nil {
		return err
	}
	defer w.remove()

	before := e.usage(res)
	fan := newFanout(e, e.opts.Concurrency)
	var errs failures
	var readers atomic.Pointer[[]*wire.Conn] // set before they listen
	conns, err := e.dialGRPC(e.opts.Concurrency, "config", func(i int, kind string, push *wire.Push, at time.Time) {
		round := fan.current.Load()
		switch {
		case kind != wire.KindConfigChanged || push.DataID != w.id:
		case e.opts.Read:
			go func() {
				if content, err := (*readers.Load())[i].Query(w.id); err != nil {
					errs.add(err)
				} else if content == w.content() {
					round.Notified(i, time.Now())
				}
			}()
		default:
			round.Notified(i, at)
		}
	})
	if err != nil {
		return err
	}
	defer closeAll(conns)
	readers.Store(&conns)

	for range e.opts.Repeats {
		if err := w.listenAndChange(res, fan, conns); err != nil {
			return err
		}
		e.spotCheck(res, conns, w.id, w.content())
	}
	fan.report(res, before)
	reportLost(res, conns)
	errs.into(res)
	return nil
}

// spotCheck reads the configuration on some connections and compares the content.
func (e *Env) spotCheck(res *report.Result, conns []*wire.Conn, id, want string) {
	for i := range min(spotChecks, len(conns)) {
		err := e.eventually(func() error {
			got, err := conns[i].Query(id)
			if err != nil {
				return err
			}
			return payload.Same(id, got, want)
		})
		if err != nil {
			res.Fail(err)
		}
	}
}
