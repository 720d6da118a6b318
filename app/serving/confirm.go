package serving

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// Patience is how long a request waits for the node to confirm that it is up to date. After this time, the
	// request fails if the node is unready or its last check has failed, and otherwise keeps waiting. The time is longer
	// than an election, and shorter than the 3 s that SDKs wait for a response.
	Patience = 2500 * time.Millisecond
	// waitTimeout is the longest time that a request waits for the node to catch up. It only guards against a hang,
	// because the storage already limits each check to about 3 s.
	waitTimeout = time.Minute
	// readinessInterval is how often a request that has waited longer than Patience checks whether the node is still ready.
	readinessInterval = 100 * time.Millisecond
	// checkSpacing is the shortest time between the starts of two checks that the node is up to date. Requests with wrong
	// credentials trigger such checks, so the spacing limits the load that they cause on the leader or in the database.
	// Only ConfirmRead starts a check sooner.
	checkSpacing = 10 * time.Millisecond
	// checkInterval is how often the node checks that it is up to date while no request is waiting for such a check.
	// After a failure, retryInterval applies.
	checkInterval, retryInterval = time.Second, 250 * time.Millisecond
	// recentPeriod is how long a confirmation counts as recent. After that, requests fail at once instead of waiting if
	// the node is unready or its last check has failed.
	recentPeriod = 5 * time.Second
	// pauseWait is how long reads wait for a check after the process was paused.
	pauseWait = time.Second
)

// Config has the dependencies of a Confirmer. All functions are required.
type Config struct {
	// Check waits until this node has everything that was acknowledged on any node before the call.
	Check func(context.Context) error
	// Ready returns an error while the storage accepts no writes. It must not block.
	Ready func() error
	// PeerConfirmed asks the other nodes whether one of them has had a confirmation since a time of clock.Mono.
	PeerConfirmed func(ctx context.Context, since time.Time) bool
	// MinReadPatience raises ReadPatience. Only tests set it.
	MinReadPatience time.Duration
}

// Confirmer checks regularly that this node is up to date, and lets requests wait for the next confirmation. One check
// runs at a time, and serves all requests that arrived before it began.
//
// A heartbeat from the leader is no confirmation: entries may lag behind it, and the leader may already have been
// replaced. So the check is that of a strong read, and a confirmation is as old as the start of its check.
type Confirmer struct {
	cfg       Config
	started   time.Time
	confirmed atomic.Int64 // start of the last successful check, in ns after `started`; 0 if none
	last      atomic.Pointer[finishedCheck]
	peer      atomic.Pointer[peerReports] // nil until another node is found to be up to date

	wanted  chan struct{} // holds a token if a request waits for the next check
	urgent  chan struct{} // the same for a read, whose check doesn't wait for checkSpacing
	stopped chan struct{} // closed when Run returns
}

// finishedCheck is the result of one check that this node is up to date.
type finishedCheck struct {
	began, ended time.Time
	err          error
	// failingSince is the end of the first check that has failed since the last confirmation.
	failingSince time.Time
	// next is closed when the check after this one has finished, which wakes the waiting requests.
	next chan struct{}
	// waitEnd returns until when reads wait for the next check after a pause. The first such read sets it.
	waitEnd func() time.Time
}

func newFinishedCheck(began time.Time, err error) *finishedCheck {
	waitEnd := sync.OnceValue(func() time.Time { return clock.Mono().Add(pauseWait) })
	return &finishedCheck{began: began, ended: clock.Mono(), err: err, next: make(chan struct{}), waitEnd: waitEnd}
}

// NewConfirmer returns a Confirmer that checks once Run is called.
func NewConfirmer(cfg Config) *Confirmer {
	c := &Confirmer{cfg: cfg, started: clock.Mono(), stopped: make(chan struct{})}
	c.wanted, c.urgent = make(chan struct{}, 1), make(chan struct{}, 1)
	c.last.Store(newFinishedCheck(c.started, nil))
	return c
}

// Run checks that the node is up to date, regularly and on demand, until ctx ends. A check isn't canceled when the request
// that asked for it gives up, so a slow check still serves the other waiting requests.
func (c *Confirmer) Run(ctx context.Context) error {
	var asking sync.WaitGroup
	defer asking.Wait()
	defer close(c.stopped)
	asking.Go(func() { c.watchPeers(ctx) })
	for ctx.Err() == nil {
		c.pauseAfter(ctx, c.check(ctx))
	}
	return nil
}

// pauseAfter waits until the next check is due, or ctx ends.
func (c *Confirmer) pauseAfter(ctx context.Context, check *finishedCheck) {
	interval := checkInterval
	if check.err != nil {
		interval = retryInterval
		time.Sleep(checkSpacing - age(check.began)) // also for reads, because a failure may take no time at all
	}
	select {
	case <-ctx.Done():
	case <-time.After(interval - age(check.began)):
	case <-c.urgent:
	case <-c.wanted:
		select {
		case <-time.After(checkSpacing - age(check.began)):
		case <-c.urgent:
		}
	}
}

// check runs one check, and wakes the requests that wait for it.
func (c *Confirmer) check(ctx context.Context) *finishedCheck {
	began := clock.Mono()
	check := newFinishedCheck(began, c.Strong(ctx))
	before := c.last.Load()
	check.failingSince = check.ended
	if c.isFailing(before) {
		check.failingSince = before.failingSince
	}
	if check.isOutdated() {
		check.waitEnd = before.waitEnd
	}
	c.last.Store(check)
	close(before.next)
	return check
}

// isFailing reports whether a check has failed, and no strong read has confirmed the node since the failures began.
func (c *Confirmer) isFailing(check *finishedCheck) bool {
	return check.err != nil && !c.IsConfirmedSince(check.failingSince)
}

// Strong runs a check of its own. It waits until this node has everything that was acknowledged before the call.
func (c *Confirmer) Strong(ctx context.Context) error {
	start := max(int64(age(c.started)), 1)
	if err := c.cfg.Check(ctx); err != nil {
		return err
	}
	for {
		before := c.confirmed.Load()
		if before >= start || c.confirmed.CompareAndSwap(before, start) {
			return nil
		}
	}
}

// IsConfirmedSince reports whether a check that began at t or later has confirmed that this node is up to date. t is a
// time of clock.Mono.
func (c *Confirmer) IsConfirmedSince(t time.Time) bool {
	confirmed := c.confirmed.Load()
	return confirmed != 0 && confirmed >= int64(t.Sub(c.started))
}

// Staleness returns the time since this node was last confirmed to be up to date. It is negative if there has been
// no confirmation since startup.
func (c *Confirmer) Staleness() time.Duration {
	confirmed := c.confirmed.Load()
	if confirmed == 0 {
		return -1
	}
	return max(age(c.started)-time.Duration(confirmed), 0)
}

// Facts returns the results of the checks as of now.
func (c *Confirmer) Facts() Confirmation {
	stale := c.Staleness()
	last := c.last.Load()
	return Confirmation{Ever: stale >= 0, Recent: stale >= 0 && stale <= recentPeriod, Failure: last.err, PeerIsCurrent: c.isPeerCurrent(last)}
}

// Wait returns nil when this node has everything that was acknowledged before `since`, a time of clock.Mono. It returns an
// error if reasonToGiveUp finds one, if the server stops, or if ctx or waitTimeout expires.
func (c *Confirmer) Wait(ctx context.Context, since time.Time) error {
	if c.IsConfirmedSince(since) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	return c.wait(ctx, since, c.wanted)
}

// wait is Wait without waitTimeout. It asks for checks on the channel `request`.
func (c *Confirmer) wait(ctx context.Context, since time.Time, request chan<- struct{}) error {
	for {
		last := c.last.Load()
		if c.IsConfirmedSince(since) {
			return nil
		}
		if err := c.reasonToGiveUp(last, since); err != nil {
			return err
		}
		select {
		case request <- struct{}{}:
		default:
		}
		patience := Patience - age(since)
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
func (c *Confirmer) reasonToGiveUp(last *finishedCheck, since time.Time) error {
	if last.err != nil && !last.began.Before(since) {
		return last.err
	}
	stale := c.Staleness()
	switch {
	case age(since) >= Patience || stale > recentPeriod:
		return cmp.Or(c.cfg.Ready(), last.err)
	case stale < 0: // the node is starting
		return c.cfg.Ready()
	}
	return nil
}

// WasPaused reports whether a read should first call AwaitCheck. That is so for a second if no check has finished
// recently, for example because the virtual machine was suspended.
func (c *Confirmer) WasPaused() bool {
	last := c.last.Load()
	return last.isOutdated() && age(last.waitEnd()) < 0
}

// AwaitCheck waits up to a second for the result of a check that began after a pause.
func (c *Confirmer) AwaitCheck() {
	last := c.last.Load()
	if !last.isOutdated() {
		return
	}
	timeout := time.After(-age(last.waitEnd()))
	for last.isOutdated() {
		select {
		case <-last.next:
			last = c.last.Load()
		case <-timeout:
			return
		}
	}
}

// isOutdated reports whether the process may have been paused during or after the check.
func (f *finishedCheck) isOutdated() bool {
	return age(f.ended) > recentPeriod || f.ended.Sub(f.began) > recentPeriod
}

func age(t time.Time) time.Duration { return clock.Mono().Sub(t) }
