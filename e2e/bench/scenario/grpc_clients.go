package scenario

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// extraPort is the port of the instance that changes. No other instance has it.
const extraPort = 7000

// clients is a large number of SDK clients. Each sends heartbeats, registers one instance and listens to a
// shared configuration. The first ones also subscribe to the first service.
type clients struct {
	env      *Env
	conns    []*wire.Conn
	provider *wire.Conn // registers and deregisters the extra instance
	beats    *heartbeats
	steps    schedule

	config   *watchedConfig
	service  string
	hasExtra atomic.Bool

	configChange, serviceChange *fanout
}

func grpcClients(e *Env, res *report.Result) error {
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
	n := e.opts.Concurrency
	c := &clients{
		env: e, config: w, conns: make([]*wire.Conn, n), service: e.name("service", 0),
		configChange: newFanout(e, n), serviceChange: newFanout(e, min(e.opts.Subscribers, n)),
		steps: newSchedule(e),
	}
	if c.provider, err = e.grpc.Dial(e.ctx, "naming", nil); err != nil {
		return err
	}
	defer c.provider.Close()
	defer closeAll(c.conns)

	before := e.steadyUsage(res)
	c.beats = e.startHeartbeats(n)
	defer c.beats.stop(res)
	begin := time.Now()
	if err := c.connect(); err != nil {
		return err
	}
	connecting := time.Since(begin)

	c.steps.wait(res, e.opts.Duration)
	c.beats.measure(res, func() { e.hold(res, before, connecting) })
	for r := range e.opts.Repeats {
		if err := c.change(res, r); err != nil {
			return err
		}
	}
	c.steps.wait(res, 0) // other load generators may still measure
	c.serviceChange.summarize(res, "service")
	c.configChange.summarize(res, "config")
	if e.watch != nil {
		peak := e.watch.Peak()
		res.Add("rss_changes_peak_mib", mib(peak.RSS), report.Lower)
		res.Add("anon_changes_peak_mib", mib(peak.Anon), report.Lower)
	}
	reportLost(res, c.conns)
	return nil
}

// connect sets up all clients, and checks that the server lists all instances.
func (c *clients) connect() error {
	e, md5 := c.env, payload.MD5(c.config.content())
	services := e.names("service", (len(c.conns)+instancesPerService-1)/instancesPerService)
	err := e.setup(len(c.conns), func(i int) (err error) {
		if c.conns[i] == nil {
			if c.conns[i], err = e.dialOne(i, "naming", c.onPush); err != nil {
				return err
			}
			c.beats.add(i, c.conns[i])
		}
		in := instance(services[i/instancesPerService], i%instancesPerService)
		in.Tag = "client"
		if err := c.conns[i].Register(in); err != nil {
			return err
		}
		return e.listenGRPC(c.conns[i], []string{c.config.id}, []string{md5})
	})
	if err != nil {
		return err
	}
	err = e.each(len(services), func(s int) error {
		return e.eventually(func() error {
			hosts, err := c.provider.Instances(services[s])
			if want := c.serviceSize(s); err == nil && len(hosts) != want {
				err = fmt.Errorf("%s has %d instances instead of %d", services[s], len(hosts), want)
			}
			return err
		})
	})
	if err != nil {
		return err
	}
	return e.setup(c.serviceChange.n, func(i int) error { return c.conns[i].Subscribe(c.service) })
}

// serviceSize returns the number of clients that register an instance of service number s.
func (c *clients) serviceSize(s int) int {
	return min(instancesPerService, len(c.conns)-s*instancesPerService)
}

func (c *clients) onPush(i int, kind string, push *wire.Push, at time.Time) {
	switch {
	case kind == wire.KindConfigChanged && push.DataID == c.config.id:
		c.configChange.current.Load().Notified(i, at)
	case kind == wire.KindNotifySubscriber && i < c.serviceChange.n && c.isCurrent(push.Service.Hosts):
		c.serviceChange.current.Load().Notified(i, at)
	}
}

// isCurrent reports whether the instances reflect the last change of the service.
func (c *clients) isCurrent(hosts []wire.Instance) bool {
	want, hasExtra := c.serviceSize(0), c.hasExtra.Load()
	if hasExtra {
		want++
	}
	return len(hosts) == want && hasPort(hosts, extraPort) == hasExtra
}

// change runs a round of three steps: the service changes, the configuration changes, and all clients listen
// again with the new MD5.
func (c *clients) change(res *report.Result, round int) error {
	e := c.env
	c.steps.wait(res, e.opts.Step)
	if c.serviceChange.n > 0 {
		extra := instance(c.service, instancesPerService)
		extra.Port, extra.Tag = extraPort, "extra"
		apply := c.provider.Register
		if c.hasExtra.Swap(round%2 == 0) {
			apply = c.provider.Deregister
		}
		if err := c.serviceChange.round(res, func() error { return apply(extra) }); err != nil {
			return err
		}
	}

	c.steps.wait(res, e.opts.Step)
	if err := c.config.change(res, c.configChange); err != nil {
		return err
	}

	c.steps.wait(res, e.opts.Step)
	e.spotCheck(res, c.conns, c.config.id, c.config.content())
	return c.config.listen(c.conns)
}
