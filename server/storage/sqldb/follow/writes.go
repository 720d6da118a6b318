package follow

// This file decides whether the node reports a write outage. It never keeps a write from being tried.

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

const (
	// probeEvery is how often a node without real writes makes a test write to the database. Config.ReconcileEvery applies
	// if it is shorter.
	probeEvery = 10 * time.Second
	// The node reports a write outage, and so becomes unready, when all publishes have failed for the duration
	// outageAfter. The outage ends by itself when no publish has failed for the duration outageLasts. Waiting for a
	// successful publish could take forever, because a load balancer sends no requests to an unready node.
	outageAfter, outageLasts = 5 * time.Second, 15 * time.Second
)

// writes has the results of recent test writes (probes) and real writes to the database. Its times are from clock.Mono.
type writes struct {
	triedAt      time.Time // time of the last test write or successful commit
	failedSince  bool      // whether a write has failed since triedAt
	failedProbes int       // number of test writes that have failed in a row since the last commit
	probeErr     error
	// refused tracks failed writes of any kind. publishes tracks the publishes that have failed since the last successful
	// publish. Both leave out failures that a test write detects too, such as a read-only database.
	refused, publishes failures
}

// failures is a series of failed writes, with the error of the last one.
type failures struct {
	first, last time.Time
	err         error
}

func (f *failures) add(now time.Time, err error) {
	if now.Sub(f.last) >= outageLasts {
		f.first = now
	}
	f.last, f.err = now, err
}

func (w *writes) probed(now time.Time, err error) {
	w.triedAt, w.failedSince = now, false
	w.probeErr = err
	w.failedProbes++
	if err == nil {
		w.failedProbes = 0
	}
}

func (w *writes) committed(now time.Time, changes []journal.Change) {
	w.probed(now, nil)
	if slices.ContainsFunc(changes, func(c journal.Change) bool { _, ok := c.(config.EntryChange); return ok }) {
		w.publishes = failures{}
	}
}

func (w *writes) failed(now time.Time, group []journal.Command, err error) {
	w.failedSince = true
	if sqldb.AffectsAllWrites(err) || fault.CodeOf(err) == sqldb.CodeOtherDatabase {
		return
	}
	w.refused.add(now, err)
	if sqldb.IsLockedRow(err) {
		return // other configurations can still be published
	}
	if slices.ContainsFunc(group, func(cmd journal.Command) bool { return cmd.Kind == config.KindPublish }) {
		w.publishes.add(now, err)
	}
}

// outage returns why the node isn't ready for writes, or nil if it is ready. A single failed test write isn't an outage,
// because a brief lock may have caused it.
func (w *writes) outage(now time.Time) error {
	switch p := w.publishes; {
	case p.last.Sub(p.first) >= outageAfter && now.Sub(p.last) < outageLasts:
		return p.err
	case w.failedProbes > 1:
		return w.probeErr
	}
	return nil
}

// isProbeDue reports whether it is time for the next test write. Normally, that is `interval` after the last write. After
// a failure, the wait starts at one second and grows to four seconds, but never exceeds `interval`.
func (w *writes) isProbeDue(now time.Time, interval time.Duration) bool {
	if w.failedSince || w.failedProbes > 0 {
		interval = min(interval, time.Second<<min(w.failedProbes/2, 2))
	}
	return now.Sub(w.triedAt) >= interval
}

// noteWrites lets `note` record the result of a write under the node's lock, and then updates whether the node reports the
// database as available.
func (n *Node) noteWrites(note func(w *writes, now time.Time)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	note(&n.health.writes, clock.Mono())
	n.updateStateLocked()
}

// watchWrites makes test writes to the database whenever they are due, until ctx ends.
func (n *Node) watchWrites(ctx context.Context) error {
	return n.every(ctx, tailEvery, func() {
		h := n.lastHealth()
		if h.refusal() == nil && h.writes.isProbeDue(clock.Mono(), min(probeEvery, n.cfg.ReconcileEvery)) {
			n.probe(ctx)
		}
	})
}

func (n *Node) probe(ctx context.Context) {
	err := n.silence.read(ctx, n.db.Load().Probe)
	if ctx.Err() == nil {
		n.noteWrites(func(w *writes, now time.Time) { w.probed(now, err) })
	}
}

// RefusedWrite returns the error of a write that the database has refused in the last minute, or nil. It ignores the
// failures that affect all writes, such as a read-only database.
func (n *Node) RefusedWrite() error {
	if f := n.lastHealth().writes.refused; clock.Mono().Sub(f.last) < time.Minute {
		return f.err
	}
	return nil
}
