package scenario

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// deployment replaces the instances of a service, and measures until all subscribers have exactly the new ones.
func deployment(e *Env, res *report.Result) error {
	n := e.opts.Replicas
	s, err := e.startSite(peer.Options{}, 2*n+e.opts.Subscribers)
	if err != nil {
		return err
	}
	defer s.stop()
	service, old := s.newService(0)
	var subscribers []*apps.App
	for i := range e.opts.Subscribers {
		a := s.newApp(2*n+i, "consumer")
		a.Port = 0
		a.Services = []*apps.Service{service}
		subscribers = append(subscribers, a)
	}
	if err := s.rampUp(slices.Concat(old, subscribers)); err != nil {
		return err
	}

	return s.measure(res, n, []int{s.server.PID}, func() error {
		if err := s.deploy(service, old); err != nil {
			return err
		}
		replaced := time.Now()
		err := s.await(subscribers)
		res.Add("last_notified_ms", time.Since(replaced).Seconds()*1000, report.Lower)
		return err
	})
}

// newService returns a service to deploy, with its applications from number `first` on.
func (s *site) newService(first int) (*apps.Service, []*apps.App) {
	service := &apps.Service{Name: s.name("deployed", 0)}
	service.Expect(firstAppPort+first, s.opts.Replicas)
	var replicas []*apps.App
	for i := range s.opts.Replicas {
		replicas = append(replicas, s.newApp(first+i, service.Name))
	}
	return service, replicas
}

// deploy replaces the instances of a service at an even pace: an old one stops when its successor has registered.
func (s *site) deploy(service *apps.Service, old []*apps.App) error {
	n := len(old)
	service.Expect(old[0].Port+n, n)
	return s.pace(n, func(i int) error { return s.replace(old[i], s.newApp(old[i].Number+n, service.Name)) })
}

// pace starts n calls at even intervals within Options.Duration, however long each takes. It returns the first error.
func (s *site) pace(n int, do func(i int) error) error {
	errs := make([]error, n)
	var running sync.WaitGroup
	for i := range n {
		running.Go(func() {
			apps.Sleep(s.ctx, s.opts.Duration*time.Duration(i)/time.Duration(n))
			errs[i] = do(i)
		})
	}
	running.Wait()
	return cmp.Or(errs...)
}

func (s *site) replace(old, successor *apps.App) error {
	s.fleet.Start(s.appsCtx, successor)
	if err := s.await([]*apps.App{successor, old}); err != nil {
		return err
	}
	return old.Stop()
}
