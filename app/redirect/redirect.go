// Package redirect sends clients to other nodes while this node is disconnected from the cluster.
package redirect

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// partitionGrace is how long a node must have been partitioned before its clients are redirected to other nodes. The
	// period starts over each time the node learns that the cluster is electing a leader.
	partitionGrace = 1500 * time.Millisecond
	// rejectPeriod is how long the clients of a round are rejected, so that a load balancer can't bring them straight back.
	// The Go SDK makes five attempts in that time, and each may reach this node again.
	rejectPeriod = 5 * time.Second
	// roundInterval is the default of Redirector.Interval.
	roundInterval = 30 * time.Second
)

var errPartitioned = fault.New(fault.Unavailable, "this node is disconnected from the cluster and may be out of date; try another node")

// Connection is the gRPC connection of an SDK.
type Connection struct {
	// Address is the IP address that the client reports.
	Address string
	// Since is when the client connected, a time of clock.Mono.
	Since time.Time
	// Disconnect hangs up, and keeps the client's instances.
	Disconnect func()
}

// Redirector disconnects clients while serving.Verdict.Redirect is set, because they stay connected even if their requests
// are refused. A node that refuses reads disconnects all of them. Any other node can't tell isolation from a full outage,
// so it disconnects each gRPC client once, and keeps those that come back, unless they are few.
type Redirector struct {
	// Verdict returns what the node serves now.
	Verdict func() serving.Verdict
	// Electing asks the other nodes whether a quorum has been without a leader since `since`, a time of clock.Mono.
	Electing func(ctx context.Context, since time.Time) bool
	// Connections returns the connected SDKs.
	Connections func() []Connection
	// ReleasePolls answers all long polls, and returns their number.
	ReleasePolls func() int
	Log          *slog.Logger
	// Interval is the time between rounds. A new application has at least that long to start before it is disconnected,
	// and a client has twice as long to come back. Default 30 s.
	Interval time.Duration

	last atomic.Pointer[round] // nil if this node isn't redirecting
}

// AcceptClient returns an error if the gRPC clients of this address have just been disconnected. Others are never
// rejected, so that applications can start in a full outage.
func (r *Redirector) AcceptClient(address string) error {
	last := r.last.Load()
	if last != nil && isRecent(last.disconnected[address]) {
		return errPartitioned
	}
	return nil
}

// RejectsClients reports whether AcceptClient rejects any address now.
func (r *Redirector) RejectsClients() bool {
	last := r.last.Load()
	return last != nil && slices.ContainsFunc(slices.Collect(maps.Values(last.disconnected)), isRecent)
}

// AcceptPolls returns nil if new long polls are accepted. Polling clients only switch to another node when
// they are rejected.
func (r *Redirector) AcceptPolls() error {
	last := r.last.Load()
	if last != nil && isRecent(last.at) {
		return errPartitioned
	}
	return nil
}

func isRecent(t time.Time) bool { return clock.Mono().Sub(t) < rejectPeriod }

// Run redirects clients until ctx ends. It starts when the `started` channel is closed, whether or not the node is
// ready.
func (r *Redirector) Run(ctx context.Context, started <-chan struct{}) error {
	select {
	case <-ctx.Done():
		return nil
	case <-started:
	}
	tick := time.NewTicker(partitionGrace / 5)
	defer tick.Stop()
	interval := cmp.Or(r.Interval, roundInterval)
	connected := clock.Mono()
	graceEnd := connected.Add(partitionGrace)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		electing := r.awaitsElection(ctx, connected)
		now, verdict, last := clock.Mono(), r.Verdict(), r.last.Load()
		switch {
		case !verdict.Redirect:
			connected, graceEnd = now, now.Add(partitionGrace)
			r.last.Store(nil)
		case electing:
			graceEnd = now.Add(partitionGrace)
		case now.Before(graceEnd):
		case verdict.Reads != nil:
			r.disconnect(r.Connections())
		case last == nil || now.Sub(last.at) >= interval:
			next, due := nextRound(last, r.Connections(), now, interval)
			r.last.Store(next)
			r.disconnect(due)
		}
	}
}

// disconnect ends the given connections and all long polls.
func (r *Redirector) disconnect(conns []Connection) {
	for _, c := range conns {
		c.Disconnect()
	}
	if n := len(conns) + r.ReleasePolls(); n > 0 {
		r.Log.Warn("node disconnected from the cluster, redirecting clients", "clients", n)
	}
}

// awaitsElection reports whether the node only seems partitioned because the cluster is electing a leader. Clients aren't
// redirected then: they would find no better node, and their reconnections would slow the election down.
func (r *Redirector) awaitsElection(ctx context.Context, since time.Time) bool {
	verdict := r.Verdict()
	isRedirecting := r.last.Load() != nil
	if !verdict.Redirect || verdict.Reads != nil || isRedirecting {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, partitionGrace)
	defer cancel()
	return r.Electing(ctx, since)
}
