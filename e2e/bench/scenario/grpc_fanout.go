package scenario

import (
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
	id := e.name("watched", 0)
	text := payload.Of(id, 0, e.opts.Size)
	if err := e.publishAndRead(s, id, text); err != nil {
		return err
	}
	defer e.cleanup(1, func(int) error { return s.remove(0, id) })

	before := e.usage(res)
	fan := newFanout(e, e.opts.Concurrency)
	conns, err := e.dialGRPC(e.opts.Concurrency, "config", func(i int, kind string, push *wire.Push, at time.Time) {
		if kind == wire.KindConfigChanged && push.DataID == id {
			fan.current.Load().Notified(i, at)
		}
	})
	if err != nil {
		return err
	}
	defer closeAll(conns)

	for r := range e.opts.Repeats {
		if err := e.listenAll(conns, []string{id}, []string{payload.MD5(text)}); err != nil {
			return err
		}
		time.Sleep(e.opts.Settle)
		text = payload.Of(id, r+1, e.opts.Size)
		if err := fan.round(res, func() error { return s.publish(0, id, text) }); err != nil {
			return err
		}
		e.spotCheck(res, conns, id, text)
	}
	fan.report(res, before)
	reportLost(res, conns)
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
