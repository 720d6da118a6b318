// Package redirect sends clients to other nodes while this node is disconnected from the cluster.
package redirect

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// partitionGrace is how long a node must have been partitioned before its clients are redirected to other nodes. The
	// period starts over each time the node learns that the cluster is electing a leader.
	partitionGrace = 1500 * time.Millisecond
	// clientRejectPeriod is the default of Redirector.RejectPeriod.
	clientRejectPeriod = 10 * time.Second
	// pollRejectPeriod is how long new long polls are rejected after each redirect.
	pollRejectPeriod = 3 * time.Second
	// redirectInterval is the pause before clients are redirected again. This affects clients that found no
	// other node and came back.
	redirectInterval = 30 * time.Second
	// evictInterval is the time between calls of Redirector.Evict.
	evictInterval = 3 * time.Second
	// bounces is how often in a row a client that may have an alternative is rejected. SDKs try three times before
	// their first request fails.
	bounces = 2
	// bounceMemory is the longest pause between attempts in a row.
	bounceMemory = 5 * time.Second
	// maxBounced limits the number of clients whose attempts are remembered.
	maxBounced = 50_000
)

var errPartitioned = fault.New(fault.Unavailable, "this node is disconnected from the cluster and may be out of date; try another node")

// Redirector sends clients to other nodes while this node is partitioned, or alone in refusing writes. Nothing else
// moves gRPC clients: they stay connected even if their requests are refused.
type Redirector struct {
	// MissesChanges returns serving.Verdict.Redirect.
	MissesChanges func() bool
	// OthersWork reports whether the other nodes are known to accept writes without this one.
	OthersWork func() bool
	// Electing asks the other nodes whether a quorum has been without a leader since `since`, a time of clock.Mono.
	// Electing may be nil.
	Electing func(ctx context.Context, since time.Time) bool
	// Disconnect asks all clients to reconnect to another node and returns their number.
	Disconnect func() int
	// Evict, if not nil, is called regularly after a redirect, for the clients that have stayed or come back.
	Evict func()
	Log   *slog.Logger
	// RejectPeriod is how long new clients are rejected after the first redirect, so that each of them tries the
	// other nodes. Default 10 s.
	RejectPeriod time.Duration

	since atomic.Pointer[time.Time] // when clients were first redirected; nil if this node isn't partitioned
	last  atomic.Pointer[time.Time] // when clients were last redirected; nil if this node isn't partitioned

	mu      sync.Mutex
	bounced map[string]attempts // by client
}

// attempts are the rejected attempts of a client in a row.
type attempts struct {
	count int
	last  time.Time
}

// AcceptClient returns nil if a new gRPC client is accepted. A proxy sends each attempt to another node, so a client
// that keeps coming back shows that no other node takes it.
func (r *Redirector) AcceptClient(client string, viaProxy bool) error {
	if r.since.Load() == nil {
		return nil
	}
	if err := rejectFor(cmp.Or(r.RejectPeriod, clientRejectPeriod), &r.since); err != nil {
		return err
	}
	switch othersWork := r.OthersWork(); {
	case viaProxy && othersWork:
		return errPartitioned
	case viaProxy || othersWork:
		return r.bounce(client)
	}
	return nil
}

// bounce rejects the first attempts of a client.
func (r *Redirector) bounce(client string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	a, known := r.bounced[client]
	if a.count >= bounces || !known && len(r.bounced) >= maxBounced {
		return nil
	}
	if r.bounced == nil {
		r.bounced = make(map[string]attempts)
	}
	r.bounced[client] = attempts{a.count + 1, clock.Mono()}
	return errPartitioned
}

// forgetAttempts drops the clients that have not come back.
func (r *Redirector) forgetAttempts(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.bounced, func(_ string, a attempts) bool { return now.Sub(a.last) > bounceMemory })
}

// AcceptPolls returns nil if new long polls are accepted. Polling clients only switch to another node when
// they are rejected.
func (r *Redirector) AcceptPolls() error { return rejectFor(pollRejectPeriod, &r.last) }

func rejectFor(period time.Duration, start *atomic.Pointer[time.Time]) error {
	if t := start.Load(); t != nil && clock.Mono().Sub(*t) < period {
		return errPartitioned
	}
	return nil
}

// Run redirects clients until ctx ends. It starts when the `serving` channel is closed, whether or not the node is
// ready.
func (r *Redirector) Run(ctx context.Context, serving <-chan struct{}) error {
	select {
	case <-ctx.Done():
		return nil
	case <-serving:
	}
	tick := time.NewTicker(partitionGrace / 5)
	defer tick.Stop()
	connected := clock.Mono()
	next := connected.Add(partitionGrace)
	var nextEviction time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		electing := r.awaitsElection(ctx, connected)
		now := clock.Mono()
		r.forgetAttempts(now)
		switch {
		case !r.MissesChanges() && !r.OthersWork():
			connected, next = now, now.Add(partitionGrace)
			r.since.Store(nil)
			r.last.Store(nil)
		case electing:
			next = now.Add(partitionGrace)
		case !now.Before(next):
			r.since.CompareAndSwap(nil, &now)
			r.last.Store(&now)
			if n := r.Disconnect(); n > 0 {
				r.Log.Warn("node disconnected from the cluster, redirecting clients", "clients", n)
			}
			next = now.Add(redirectInterval)
			nextEviction = now.Add(evictInterval)
		case r.Evict != nil && r.since.Load() != nil && !now.Before(nextEviction):
			r.Evict()
			nextEviction = now.Add(evictInterval)
		}
	}
}

// awaitsElection reports whether the node only seems partitioned because the cluster is electing a leader. Clients aren't
// redirected then: they would find no better node, and their reconnections would slow the election down.
func (r *Redirector) awaitsElection(ctx context.Context, since time.Time) bool {
	isRedirecting := r.since.Load() != nil
	if r.Electing == nil || isRedirecting || !r.MissesChanges() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, partitionGrace)
	defer cancel()
	return r.Electing(ctx, since)
}
