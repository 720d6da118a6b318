package scenario

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// busy publishes at a fixed rate to a fleet on three nodes, during a deployment. It measures each change from its publish
// until its last listener has the content. Then it changes a configuration that all applications read.
func busy(e *Env, res *report.Result) error {
	n := e.opts.Apps
	s, err := e.startSite(peer.Options{Cluster: true, AllowUnsynced: true}, 2*n+2*e.opts.Replicas)
	if err != nil {
		return err
	}
	defer s.stop()
	l, err := s.publishLayout(n)
	if err != nil {
		return err
	}
	changes, err := l.choose(int(float64(e.opts.Rate) * e.opts.Duration.Seconds()))
	if err != nil {
		return err
	}
	all := s.newApps(l, 0, n)
	service, old := s.newService(n)
	subscribers := min(e.opts.Subscribers, n)
	for i := range subscribers {
		a := all[i*n/subscribers]
		a.Services = append(a.Services, service)
	}
	if err := s.rampUp(slices.Concat(old, all)); err != nil {
		return err
	}
	var publishers []*wire.Conn
	for _, node := range s.fleet.Nodes {
		conn, err := node.GRPC.Dial(s.appsCtx, "config", nil)
		if err != nil {
			return err
		}
		publishers = append(publishers, conn)
	}
	change := func(i int, c *apps.Config) error {
		content := payload.Of(c.ID, 1, e.opts.Size)
		c.Expect(content)
		return publishers[i%len(publishers)].Publish(c.ID, content)
	}

	err = s.measure(res, len(changes), Target{Nodes: s.server.Nodes}.pids(), func() error {
		deployed := make(chan error, 1)
		go func() { deployed <- s.deploy(service, old) }()
		err := s.pace(len(changes), func(i int) error { return change(i, changes[i]) })
		if err := errors.Join(err, <-deployed); err != nil {
			return err
		}
		return s.await(all)
	})
	if err != nil {
		return err
	}
	addDeliveryTimes(res, changes)

	shared := l.configs[0]
	if err := change(0, shared); err != nil {
		return err
	}
	err = s.await(all)
	res.Add("to_all_ms", millis(shared.DeliveryTime()), report.Lower)
	return err
}

// choose returns n different configurations of single services, the same ones in each run.
func (l *layout) choose(n int) ([]*apps.Config, error) {
	own := slices.Clone(l.configs[sharedConfigs:])
	if n < 1 || n > len(own) {
		return nil, fmt.Errorf("-rate and -duration give %d changes; there must be 1 to %d", n, len(own))
	}
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(own), func(i, j int) { own[i], own[j] = own[j], own[i] })
	return own[:n], nil
}

func addDeliveryTimes(res *report.Result, changes []*apps.Config) {
	var times []time.Duration
	for _, c := range changes {
		times = append(times, c.DeliveryTime())
	}
	slices.Sort(times)
	if times[0] == 0 {
		res.Fail(errors.New("a change reached no listener"))
	}
	for _, percent := range []int{50, 90, 99} {
		res.Add(fmt.Sprintf("p%d_ms", percent), millis(load.NearestRank(times, percent)), report.Lower)
	}
	res.Add("max_ms", millis(times[len(times)-1]), report.Lower)
}
