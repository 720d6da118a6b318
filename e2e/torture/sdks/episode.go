package sdks

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/lab"
	"github.com/nacre-server/nacre/e2e/torture/load"
)

// patience is the limit of all waits. It only detects a hang, and is shorter than the three to five minutes after
// which SDKs listen to all their configurations again.
const patience = 90 * time.Second

const (
	nodes = 3
	// healthyNode receives all writes, and runs during the full outage.
	healthyNode = 1
	cutOffNode  = 3
)

// episode is a cluster with its applications.
type episode struct {
	lab     *lab.Lab
	dir     string
	apps    []*application
	version int // of the last write
}

// playConfigs plays the scenes about configurations, prints a line for each, and reports whether all passed.
func playConfigs(ctx context.Context, l *lab.Lab, cfg lab.Config) (passed bool) {
	e := &episode{lab: l, dir: cfg.Dir}
	defer func() {
		for _, a := range e.apps {
			a.stop()
		}
	}()
	passed = true
	for _, s := range e.scenes() {
		begin := time.Now()
		err := errors.Join(s.play(ctx), each(e.apps, (*application).takeViolations))
		title := fmt.Sprintf("%s: %s (%.1f s)", cfg.Storage, s.name, time.Since(begin).Seconds())
		printResult(title, "", err)
		passed = passed && err == nil
	}
	return passed
}

// each calls f for all applications, and adds their names to the errors.
func each(apps []*application, f func(*application) error) (failed error) {
	for _, a := range apps {
		if err := f(a); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", a.name, err))
		}
	}
	return failed
}

const checkInterval = 200 * time.Millisecond

// eventually repeats a check until it passes, and returns its last error if that takes too long.
func eventually(check func() error) error {
	for end := time.Now().Add(patience); ; time.Sleep(checkInterval) {
		err := check()
		if err == nil || time.Now().After(end) {
			return err
		}
	}
}

// throughout repeats a check for the whole duration, and returns its first error.
func throughout(d time.Duration, check func() error) (first error) {
	for begin := time.Now(); time.Since(begin) < d; time.Sleep(checkInterval) {
		if err := check(); err != nil && first == nil {
			first = fmt.Errorf("after %.1f s: %w", time.Since(begin).Seconds(), err)
		}
	}
	return first
}

func (e *episode) awaitAll(check func(*application) error) error {
	return eventually(func() error { return each(e.apps, check) })
}

// startNodes starts the nodes that don't run, and waits until all are ready.
func (e *episode) startNodes(ctx context.Context) error {
	if err := startNodes(e.lab); err != nil {
		return err
	}
	return errors.Join(e.syncPorts(), awaitNodes(ctx, e.lab))
}

func (e *episode) syncPorts() error {
	return each(e.apps, func(a *application) error { return a.proxy.syncPorts() })
}

// startApplications starts an application for each SDK, and checks its first reads. They start one after another,
// because SDKs that compete for the processors exceed their own timeouts. With node 0, each SDK chooses its node.
func (e *episode) startApplications(prefix string, node int) (started []*application, failed error) {
	for _, s := range allSDKs {
		p, err := newProxy(e.lab, len(e.apps)+1)
		if err != nil {
			return nil, err
		}
		p.pin(node)
		if err := p.syncPorts(); err != nil {
			p.close()
			return nil, err
		}
		a, err := startApplication(s, prefix+s.name, e.dir, p)
		if err != nil {
			p.close()
			return nil, err
		}
		e.apps, started = append(e.apps, a), append(started, a)
		if err := eventually(func() error { return a.expect("started", "true") }); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", a.name, err))
		}
	}
	return started, errors.Join(failed, each(started, (*application).checkReads))
}

// publish writes the next version to the files, and waits until all applications have received it.
func (e *episode) publish(ctx context.Context, files ...string) error {
	e.version++
	content := strconv.Itoa(e.version)
	publisher := load.NewApplication(e.lab, healthyNode)
	for _, file := range files {
		if err := eventually(func() error { return publisher.Publish(ctx, file, content) }); err != nil {
			return err
		}
	}
	return e.awaitAll(func(a *application) (err error) {
		for _, file := range files {
			err = errors.Join(err, a.expect("holds "+file, content))
		}
		return err
	})
}

// readAgain makes all applications read, and waits until each has a result or an error.
func (e *episode) readAgain() error {
	if err := each(e.apps, (*application).requestReads); err != nil {
		return err
	}
	return e.awaitAll((*application).checkReadsEnded)
}
