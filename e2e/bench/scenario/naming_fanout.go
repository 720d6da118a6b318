package scenario

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

func namingFanout(e *Env, res *report.Result) error {
	provider, err := e.dialGRPC(1, "naming", nil)
	if err != nil {
		return err
	}
	defer closeAll(provider)
	service := e.name("fanout", 0)

	before := e.usage(res)
	fan := newFanout(e, e.opts.Concurrency)
	var port atomic.Int64 // port of the instance that the push must contain
	conns, err := e.dialGRPC(e.opts.Concurrency, "naming", func(i int, kind string, push *wire.Push, at time.Time) {
		if kind == wire.KindNotifySubscriber && hasPort(push.Service.Hosts, int(port.Load())) {
			fan.current.Load().Notified(i, at)
		}
	})
	if err != nil {
		return err
	}
	defer closeAll(conns)
	if err := e.setup(len(conns), func(i int) error { return conns[i].Subscribe(service) }); err != nil {
		return err
	}

	for r := range e.opts.Repeats {
		time.Sleep(e.opts.Settle)
		in := instance(service, r)
		in.Tag = "fanout"
		port.Store(int64(in.Port))
		if err := fan.round(res, func() error { return provider[0].Register(in) }); err != nil {
			return err
		}
		if err := provider[0].Deregister(in); err != nil {
			return err
		}
	}
	fan.report(res, before)
	reportLost(res, conns)
	return nil
}

// hasPort reports whether one of the instances has this port.
func hasPort(hosts []wire.Instance, port int) bool {
	return slices.ContainsFunc(hosts, func(host wire.Instance) bool { return host.Port == port })
}
