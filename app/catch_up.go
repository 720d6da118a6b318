package app

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// catchUpTimeout outlasts an election, and is below the 3 s that SDKs wait for a response.
	catchUpTimeout = 2500 * time.Millisecond
	// catchUpSpacing is the shortest time between the starts of two checks. It limits the work that requests with wrong
	// credentials cause on the leader or in the database.
	catchUpSpacing = 10 * time.Millisecond
	// outageAfter is the staleness from which no leader is expected soon.
	outageAfter = 5 * time.Second
)

// catchUp lets requests wait for what other nodes have acknowledged. One check runs at a time, and serves all requests
// that arrived before it began.
type catchUp struct {
	fresh *freshness
	ready func() error

	turn    chan struct{} // holds a token while a request checks, and guards the fields below
	checked time.Time     // start of the last check that had a result
	err     error         // that result
}

func newCatchUp(fresh *freshness, ready func() error) *catchUp {
	return &catchUp{fresh: fresh, ready: ready, turn: make(chan struct{}, 1)}
}

// Wait returns nil when this node has everything that was acknowledged before `since`, a time of clock.Mono. It gives
// up catchUpTimeout after that time, and at once in an outage. A nil catchUp never waits.
func (c *catchUp) Wait(ctx context.Context, since time.Time) error {
	if c == nil || c.fresh.isConfirmedSince(since) {
		return nil
	}
	if err := c.outage(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout-clock.Mono().Sub(since))
	defer cancel()
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return c.cause()
	}
	if !c.checked.Before(since) {
		return c.err
	}
	select {
	case <-time.After(catchUpSpacing - clock.Mono().Sub(c.checked)):
	case <-ctx.Done():
		return c.cause()
	}
	start := clock.Mono()
	err := c.fresh.Strong(ctx)
	if ctx.Err() == nil { // otherwise, later requests may still have time
		c.checked, c.err = start, err
	}
	return err
}

// outage returns an error if waiting is useless.
func (c *catchUp) outage() error {
	switch stale := c.fresh.Staleness(); {
	case stale > outageAfter:
		return c.cause()
	case stale < 0:
		return c.ready()
	}
	return nil
}

func (c *catchUp) cause() error {
	if err := c.ready(); err != nil {
		return err
	}
	return fault.New(fault.Unavailable, "this node could not confirm in time that it is up to date")
}

// catchUpForLogins returns auth.Options.CatchUp.
func (s *Server) catchUpForLogins() func(context.Context, time.Time) error {
	switch {
	case s.cluster != nil:
		return func(ctx context.Context, since time.Time) error { return s.catchUp.Wait(ctx, since) }
	case s.settings.External():
		return func(ctx context.Context, since time.Time) error {
			_ = s.catchUp.Wait(ctx, since) // without its database, the only node still has the latest users
			return nil
		}
	}
	return nil
}
