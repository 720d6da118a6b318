package app

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// catchUpPatience is how long a request waits in spite of failed checks. It outlasts an election, and is below the
	// 3 s that SDKs wait for a response.
	catchUpPatience = 2500 * time.Millisecond
	// catchUpTimeout only guards against a hang, because the storage limits each check to about 3 s.
	catchUpTimeout = time.Minute
	// readinessInterval is how often a request that has run out of patience looks whether the node is still ready.
	readinessInterval = 100 * time.Millisecond
	// catchUpSpacing is the shortest time between the starts of two checks. It limits the work that requests with wrong
	// credentials cause on the leader or in the database.
	catchUpSpacing = 10 * time.Millisecond
	// freshnessInterval is the time between two checks if no request waits.
	freshnessInterval = time.Second
	// outageAfter is the staleness from which a failure isn't expected to end soon.
	outageAfter = 5 * time.Second
)

// catchUp confirms regularly that this node is up to date, and lets requests wait for the next confirmation. One check
// runs at a time, and serves all requests that arrived before it began.
type catchUp struct {
	fresh *freshness
	ready func() error

	wanted  chan struct{} // holds a token if a request waits for the next check
	stopped chan struct{} // closed when Run returns
	last    atomic.Pointer[finishedCheck]
}

// finishedCheck is the result of a check.
type finishedCheck struct {
	began time.Time
	err   error
	// next is closed when the following check has finished.
	next chan struct{}
}

func newCatchUp(fresh *freshness, ready func() error) *catchUp {
	c := &catchUp{fresh: fresh, ready: ready, wanted: make(chan struct{}, 1), stopped: make(chan struct{})}
	c.last.Store(&finishedCheck{next: make(chan struct{})})
	return c
}

// Run makes the checks until ctx ends. They don't end with a request, so a slow check still serves the other requests.
func (c *catchUp) Run(ctx context.Context) error {
	if c == nil {
		return nil
	}
	defer close(c.stopped)
	tick := time.NewTicker(freshnessInterval)
	defer tick.Stop()
	for {
		began := clock.Mono()
		err := c.fresh.Strong(ctx)
		close(c.last.Swap(&finishedCheck{began: began, err: err, next: make(chan struct{})}).next)
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-c.wanted:
		}
		time.Sleep(catchUpSpacing - clock.Mono().Sub(began))
	}
}

// Wait returns nil when this node has everything that was acknowledged before `since`, a time of clock.Mono. It gives
// up only because of a failure, and not because the node is slow. A nil catchUp never waits.
func (c *catchUp) Wait(ctx context.Context, since time.Time) error {
	if c == nil || c.fresh.isConfirmedSince(since) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	for {
		last := c.last.Load()
		if c.fresh.isConfirmedSince(since) {
			return nil
		}
		if err := c.reasonToGiveUp(last, since); err != nil {
			return err
		}
		select {
		case c.wanted <- struct{}{}:
		default:
		}
		patience := catchUpPatience - clock.Mono().Sub(since)
		if patience <= 0 {
			patience = readinessInterval
		}
		select {
		case <-last.next:
		case <-time.After(patience):
		case <-c.stopped:
			return errStopping
		case <-ctx.Done():
			return fault.Wrap(fault.Unavailable, ctx.Err(), "this node could not confirm in time that it is up to date")
		}
	}
}

// reasonToGiveUp returns the failure that ends the wait of a request that arrived at `since`, or nil.
func (c *catchUp) reasonToGiveUp(last *finishedCheck, since time.Time) error {
	if last.err != nil && !last.began.Before(since) {
		return last.err
	}
	stale := c.fresh.Staleness()
	if stale > outageAfter || clock.Mono().Sub(since) >= catchUpPatience {
		return cmp.Or(c.ready(), last.err)
	}
	if stale < 0 { // the node is starting
		return c.ready()
	}
	return nil
}

// catchUpForLogins returns auth.Options.CatchUp.
func (s *Server) catchUpForLogins() func(context.Context, time.Time) error {
	switch {
	case s.cluster != nil:
		return func(ctx context.Context, since time.Time) error { return s.catchUp.Wait(ctx, since) }
	case s.settings.External():
		return func(ctx context.Context, since time.Time) error {
			ctx, cancel := context.WithTimeout(ctx, catchUpPatience-clock.Mono().Sub(since))
			defer cancel()
			_ = s.catchUp.Wait(ctx, since) // without its database, the only node still has the latest users
			return nil
		}
	}
	return nil
}
