package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

const (
	instancesPerService = 100
	beatEvery           = 4 * time.Second // instances become unhealthy after 15 s without a heartbeat
	beatsPerWorker      = 4
	listedServices      = 10
)

// instance returns the nth instance of a service.
func instance(service string, n int) openapi.Instance {
	return openapi.Instance{Service: service, IP: fmt.Sprintf("10.1.%d.%d", n/250, 1+n%250), Port: 8000 + n%1000}
}

func registerHTTP(e *Env, res *report.Result) error {
	version, err := e.http.NamingVersion()
	if err != nil {
		return err
	}
	workers := e.opts.Concurrency
	perWorker := max(e.opts.Services*instancesPerService/workers, 1)
	instances := make([]openapi.Instance, workers*perWorker)
	for i := range instances {
		instances[i] = instance(e.name("service", i/instancesPerService), i%instancesPerService)
	}
	last := make([]int, workers) // last instance that each worker registered, -1 for none
	registered := make([]bool, len(instances))

	e.runWorkers(res, func(w int) load.Worker {
		last[w] = -1
		return func(n int) error {
			i := w*perWorker + n%perWorker
			in := instances[i]
			in.Tag = strconv.Itoa(n)
			if err := e.http.Register(version, in); err != nil {
				return err
			}
			last[w], registered[i] = i, true
			return nil
		}
	})

	for _, i := range last {
		if i >= 0 {
			verifyListed(e, res, version, instances[i])
		}
	}
	e.cleanup(len(registered), func(i int) error {
		if !registered[i] {
			return nil
		}
		return e.http.Deregister(version, instances[i])
	})
	return nil
}

// verifyListed checks that the list of a service contains a registered instance.
func verifyListed(e *Env, res *report.Result, version openapi.Version, in openapi.Instance) {
	want := in.IP + ":" + strconv.Itoa(in.Port)
	err := e.eventually(func() error {
		addrs, err := e.http.List(version, in.Service)
		if err == nil && !slices.Contains(addrs, want) {
			err = fmt.Errorf("%s is not among the %d instances of %s", want, len(addrs), in.Service)
		}
		return err
	})
	if err != nil {
		res.Fail(fmt.Errorf("list after register: %w", err))
	}
}

func beatHTTP(e *Env, res *report.Result) error {
	version, err := e.http.BeatVersion()
	if err != nil {
		return err
	}
	instances, done, err := registeredInstances(e, max(e.opts.Concurrency*beatsPerWorker/instancesPerService, 1), instancesPerService)
	if err != nil {
		return err
	}
	defer done()
	e.runWorkers(res, func(w int) load.Worker {
		return func(n int) error {
			return e.http.Beat(version, instances[(w+n*e.opts.Concurrency)%len(instances)])
		}
	})
	return nil
}

func listHTTP(e *Env, res *report.Result) error {
	if _, err := e.http.BeatVersion(); err != nil {
		return err
	}
	version, err := e.http.NamingVersion()
	if err != nil {
		return err
	}
	_, done, err := registeredInstances(e, listedServices, e.opts.Instances)
	if err != nil {
		return err
	}
	defer done()
	services := e.names("service", listedServices)
	for _, service := range services {
		if err := e.eventually(func() error { return fullyListed(e, version, service) }); err != nil {
			return err
		}
	}
	e.runWorkers(res, func(w int) load.Worker {
		return func(n int) error {
			return e.http.ListCount(version, services[(w+n)%listedServices], e.opts.Instances)
		}
	})
	return nil
}

// fullyListed checks that the list of a service contains all of its instances.
func fullyListed(e *Env, version openapi.Version, service string) error {
	addrs, err := e.http.List(version, service)
	if err != nil {
		return err
	}
	for n := range e.opts.Instances {
		in := instance(service, n)
		if !slices.Contains(addrs, in.IP+":"+strconv.Itoa(in.Port)) {
			return fmt.Errorf("%s lists %d instances, without %s:%d", service, len(addrs), in.IP, in.Port)
		}
	}
	return nil
}

// registeredInstances registers instances and sends their heartbeats until the returned `done` function is called.
func registeredInstances(e *Env, services, perService int) (instances []openapi.Instance, done func(), err error) {
	version, err := e.http.NamingVersion()
	if err != nil {
		return nil, nil, err
	}
	beat, err := e.http.BeatVersion()
	if err != nil {
		return nil, nil, err
	}
	for s := range services {
		for n := range perService {
			instances = append(instances, instance(e.name("service", s), n))
		}
	}
	if len(instances) == 0 {
		return nil, nil, errors.New("no instances to register")
	}
	if err := e.setup(len(instances), func(i int) error { return e.http.Register(version, instances[i]) }); err != nil {
		return nil, nil, err
	}
	stop := make(chan struct{})
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		e.http.KeepAlive(beat, instances, beatEvery, stop)
	}()
	return instances, func() {
		close(stop)
		<-stopped
		e.cleanup(len(instances), func(i int) error { return e.http.Deregister(version, instances[i]) })
	}, nil
}
