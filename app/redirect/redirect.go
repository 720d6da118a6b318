// Package redirect sends clients to other nodes while this node is disconnected from the cluster.
package redirect

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// partitionGrace is how long a node must have been partitioned before clients are redirected. It is longer
	// than the other nodes need to elect a leader.
	partitionGrace = 1500 * time.Millisecond
	// clientRejectPeriod is the default of Redirector.RejectPeriod.
	clientRejectPeriod = 10 * time.Second
	// pollRejectPeriod is how long new long polls are rejected after each redirect.
	pollRejectPeriod = 3 * time.Second
	// redirectInterval is the pause before clients are redirected again. This affects clients that found no
	// other node and came back.
	redirectInterval = 30 * time.Second
)

var errPartitioned = fault.New(fault.Unavailable, "this node is disconnected from the cluster and may be out of date; try another node")

// Redirector sends clients to other nodes while this node is partitioned. This node still answers from
// memory, because there may be no other node, but it misses changes made elsewhere.
type Redirector struct {
	Partitioned func() bool
	// Disconnect asks all clients to reconnect to another node and returns their number.
	Disconnect func() int
	Log        *slog.Logger
	// RejectPeriod is how long new clients are rejected after the first redirect, so that each of them tries the
	// other nodes. Default 10 s.
	RejectPeriod time.Duration

	since atomic.Pointer[time.Time] // when clients were first redirected; nil if this node isn't partitioned
	last  atomic.Pointer[time.Time] // when clients were last redirected; nil if this node isn't partitioned
}

// AcceptClients returns nil if new gRPC clients are accepted.
func (r *Redirector) AcceptClients() error {
	return rejectFor(cmp.Or(r.RejectPeriod, clientRejectPeriod), &r.since)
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
	next := clock.Mono().Add(partitionGrace)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		now := clock.Mono()
		switch {
		case !r.Partitioned():
			next = now.Add(partitionGrace)
			r.since.Store(nil)
			r.last.Store(nil)
		case !now.Before(next):
			r.since.CompareAndSwap(nil, &now)
			r.last.Store(&now)
			if n := r.Disconnect(); n > 0 {
				r.Log.Warn("node disconnected from the cluster, redirecting clients", "clients", n)
			}
			next = now.Add(redirectInterval)
		}
	}
}
