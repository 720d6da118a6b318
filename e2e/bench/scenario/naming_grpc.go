package scenario

import (
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/report"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

const verifiedWorkers = 8 // number of workers whose last registration is checked

// errOldMetadata is reported as a note, not as an error, because some servers never update the metadata.
var errOldMetadata = errors.New("registering an instance again does not update its metadata")

// registerGRPC registers instances with new metadata. Each worker has its own services, because a connection can have
// only one instance per service.
func registerGRPC(e *Env, res *report.Result) error {
	conns, err := e.dialGRPC(e.opts.Connections, "naming", nil)
	if err != nil {
		return err
	}
	defer closeAll(conns)
	workers := e.opts.Concurrency
	perWorker := max(e.opts.Services/workers, 1)
	services := e.names("service", workers*perWorker)
	service := func(w, n int) string { return services[w*perWorker+n%perWorker] }
	last := make([]int, workers) // last successful operation of each worker, -1 for none

	e.runWorkers(res, func(w int) load.Worker {
		last[w] = -1
		in := instance("", w)
		return func(n int) error {
			in.Service, in.Tag = service(w, n), strconv.Itoa(n)
			if err := conns[w%len(conns)].Register(in); err != nil {
				return err
			}
			last[w] = n
			return nil
		}
	})

	var old atomic.Bool
	err = e.each(min(workers, verifiedWorkers), func(w int) error {
		if last[w] < 0 {
			return nil
		}
		err := e.verifyRegistered(conns[0], service(w, last[w]), w, strconv.Itoa(last[w]))
		if errors.Is(err, errOldMetadata) {
			old.Store(true)
			return nil
		}
		return err
	})
	if err != nil {
		res.Fail(fmt.Errorf("query after register: %w", err))
	}
	if old.Load() {
		res.Note(errOldMetadata.Error())
	}
	e.rest() // closing the connections deregisters the instances
	return nil
}

// verifyRegistered queries the service until the nth instance is its only one and has the tag.
func (e *Env) verifyRegistered(conn *wire.Conn, service string, n int, tag string) error {
	want := instance(service, n)
	return e.eventually(func() error {
		hosts, err := conn.Instances(service)
		if err != nil {
			return err
		}
		if len(hosts) != 1 || hosts[0].IP != want.IP || hosts[0].Port != want.Port {
			return fmt.Errorf("%s has %d instances instead of %s:%d alone: %v", service, len(hosts), want.IP, want.Port, hosts)
		}
		if hosts[0].Metadata["tag"] != tag {
			return errOldMetadata
		}
		return nil
	})
}
