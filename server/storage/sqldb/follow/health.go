package follow

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/storage/sqldb"
)

const (
	// checkEvery is how often the node checks that the database still has its tables and configurations.
	// Config.ReconcileEvery applies if it is shorter.
	checkEvery = 2 * time.Second
	// checkTimeout limits a check, and lastCheckTimeout the one that delays the end of Run.
	checkTimeout, lastCheckTimeout = 15 * time.Second, time.Second
)

// health has the latest results of reading the database's change log, checking its contents, and writing to it. These are
// separate tasks, because a locked table can block one task while the other tasks work.
type health struct {
	reading  error // error of the last read of the change log
	contents error // problem that the last check of the tables found
	writes   writes
}

// refusal returns an error if the node must not even try to write: it can't read the database's change log, or the
// database has lost data, and a new write would hide that loss.
func (h *health) refusal() error {
	if h.reading == nil && isLost(h.contents) {
		return h.contents
	}
	return h.reading
}

// why returns the reason that the database can't be used, "" if it can.
func (h *health) why(loaded bool) string {
	err := cmp.Or(h.reading, h.contents, h.writes.outage(clock.Mono()))
	if err == nil {
		return ""
	}
	why := strings.TrimSuffix(fault.TextOf(err), sqldb.NothingWritten)
	if fault.KindOf(err) == fault.Internal {
		why = "unexpected database error: " + err.Error()
	}
	if !loaded {
		return "the server is waiting for its database: " + why
	}
	return why
}

// setHealth stores the result of a read or a check in one field of n.health, and then updates whether the node reports the
// database as available.
func (n *Node) setHealth(field *error, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	*field = err
	if field == &n.health.reading && err == nil {
		n.state.Seen = n.cfg.Clock.Now()
	}
	n.updateStateLocked()
}

// updateStateLocked derives from n.health whether the database is available, and logs each change of that state. The
// caller holds n.mu.
func (n *Node) updateStateLocked() {
	why := n.health.why(n.loaded.Load())
	if why == n.state.Why {
		return
	}
	if (why == "") != (n.state.Why == "") {
		n.state.Since = n.cfg.Clock.Now()
	}
	n.state.Why = why
	switch {
	case why == "":
		n.cfg.Log.Info("database available", "database", n.state.Name, "revision", n.position.Revision)
	case n.health.refusal() != nil:
		n.cfg.Log.Warn("database unavailable, serving reads from memory and refusing writes", "why", why)
	default:
		n.cfg.Log.Warn("database unavailable, serving reads from memory and still trying writes", "why", why)
	}
}

func (n *Node) lastHealth() health {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.health
}

// every waits until the node has loaded its data, and then calls f at the given interval until ctx ends.
func (n *Node) every(ctx context.Context, interval time.Duration, f func()) error {
	if n.WaitReady(ctx) != nil {
		return nil
	}
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		f()
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// watch checks regularly, until ctx ends, that the database still has its tables and configurations.
func (n *Node) watch(ctx context.Context) error {
	return n.every(ctx, min(checkEvery, n.cfg.ReconcileEvery), func() { n.check(ctx) })
}

// check tests whether the database has lost tables or configurations, and stores the result in health.contents. If the
// database doesn't answer, the previous result stays.
func (n *Node) check(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	problem, err := n.db.Load().Check(ctx)
	if err == nil {
		n.setHealth(&n.health.contents, n.saveIfLost(ctx, problem))
	}
	if err == nil && problem == nil {
		err = n.verifyRescueFiles(ctx)
	}
	if err != nil {
		n.cfg.Log.Debug("database check failed, retrying", "error", err)
	}
}

// isLost reports whether err says that the database has lost its configurations.
func isLost(err error) bool { return fault.CodeOf(err) == sqldb.CodeLost }

// ClockAhead returns how far the database's clock was ahead of this machine's clock at the last check. It returns 0 until
// the database is open.
func (n *Node) ClockAhead() time.Duration {
	if db := n.db.Load(); db != nil {
		return db.ClockAhead()
	}
	return 0
}

// Crowded returns the database's error message if the database has refused a connection in the last minute because of its
// connection limit. Otherwise it returns "".
func (n *Node) Crowded() string {
	if db := n.db.Load(); db != nil {
		return db.Crowded()
	}
	return ""
}

// whileAnswering runs a read, which may take long, or hang because the database is down. To tell the two apart, it
// keeps asking for the revision meanwhile, and ends the read if that fails.
func (n *Node) whileAnswering(ctx context.Context, read func(context.Context) error) error {
	watched, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	slow := time.AfterFunc(tailEvery, func() { cancel(n.askUntilFailure(watched)) })
	defer slow.Stop()
	err := read(watched)
	if err != nil && watched.Err() != nil && ctx.Err() == nil {
		return context.Cause(watched)
	}
	return err
}

func (n *Node) askUntilFailure(ctx context.Context) error {
	tick := time.NewTicker(tailEvery)
	defer tick.Stop()
	for {
		if _, err := n.ask(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
}
