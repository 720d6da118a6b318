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
	// catchUpPatience is how long a request waits for the node to confirm that it is up to date. After this time, the
	// request fails if the node is unready or its last check has failed, and otherwise keeps waiting. The time is longer
	// than an election, and shorter than the 3 s that SDKs wait for a response.
	catchUpPatience = 2500 * time.Millisecond
	// catchUpTimeout is the longest time that a request waits for the node to catch up. It only guards against a hang,
	// because the storage already limits each check to about 3 s.
	catchUpTimeout = time.Minute
	// readinessInterval is how often a request that has waited longer than catchUpPatience checks whether the node is still ready.
	readinessInterval = 100 * time.Millisecond
	// catchUpSpacing is the shortest time between the starts of two checks that the node is up to date. Requests with wrong
	// credentials trigger such checks, so the spacing limits the load that they cause on the leader or in the database.
	catchUpSpacing = 10 * time.Millisecond
	// freshnessInterval is how often the node checks that it is up to date while no request is waiting for such a check.
	freshnessInterval = time.Second
	// outageAfter is how long the node can go without a confirmation that it is up to date. After that, requests fail at
	// once instead of waiting if the node is unready or its last check has failed.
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

// finishedCheck is the result of one check that this node is up to date.
type finishedCheck struct {
	began time.Time
	err   error
	// next is closed when the check after this one has finished, which wakes the waiting requests.
	next chan struct{}
}

func newCatchUp(fresh *freshness, ready func() error) *catchUp {
	c := &catchUp{fresh: fresh, ready: ready, wanted: make(chan struct{}, 1), stopped: make(chan struct{})}
	c.last.Store(&finishedCheck{next: make(chan struct{})})
	return c
}

// Run checks that the node is up to date, regularly and on demand, until ctx ends. A check isn't canceled when the request
// that asked for it gives up, so a slow check still serves the other waiting requests.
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

// Wait returns nil when this node has everything that was acknowledged before `since`, a time of clock.Mono. It returns an
// error if reasonToGiveUp finds one, if the server stops, or if ctx or catchUpTimeout expires. A nil catchUp never waits.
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

// reasonToGiveUp returns an error if a request that arrived at `since` should stop waiting for the node to catch up. It
// returns nil if the request should keep waiting.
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

// catchUpForLogins returns the function with which authentication waits until this node has the latest users and
// permissions. It returns nil for a single server with embedded storage, which is always up to date.
func (s *Server) catchUpForLogins() func(context.Context, time.Time) error {
	switch {
	case s.cluster != nil:
		return func(ctx context.Context, since time.Time) error { return s.catchUp.Wait(ctx, since) }
	case s.settings.External():
		return func(ctx context.Context, since time.Time) error {
			ctx, cancel := context.WithTimeout(ctx, catchUpPatience-clock.Mono().Sub(since))
			defer cancel()
			// The error is ignored, because a single server has the latest users in memory even while its database is down.
			_ = s.catchUp.Wait(ctx, since)
			return nil
		}
	}
	return nil
}
