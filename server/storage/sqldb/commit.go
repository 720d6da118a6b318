package sqldb

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
)

const (
	// maxAttempts limits the retries of a transaction. It doesn't apply to conflicts with other transactions, which
	// are retried until the deadline.
	maxAttempts  = 6
	firstBackoff = 5 * time.Millisecond
	maxBackoff   = 200 * time.Millisecond
	// rollbackTime is how long a rollback may take before the connection is closed instead.
	rollbackTime = time.Second
)

// Commit implements journal.Committer: it executes the group and writes its changes in one transaction. After a
// deadlock or a lost connection, the rolled-back transaction is retried until the write timeout. If the tables
// can't store a command's values, or one of its rows stays locked, only that command fails, and the others are committed.
// If the transaction fails, Commit returns an Unavailable fault, which has fault.CodeUnconfirmed if the group may have
// taken effect.
func (m *DB) Commit(ctx context.Context, group []journal.Command) (results []journal.Result, err error) {
	err = m.exclusively(ctx, func(ctx context.Context) (err error) {
		results, err = m.commit(ctx, group, m.rowLockTimeout())
		return err
	})
	return results, m.writeFault(err)
}

// exclusively waits until no other write of this node is running, and then calls `write`. The write timeout covers both steps.
func (m *DB) exclusively(ctx context.Context, write func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, m.opts.WriteTimeout)
	defer cancel()
	return m.explainingWaits(ctx, func() error {
		select {
		// A node runs one write transaction at a time, because a second transaction would only wait for the lock on the
		// row of nacre_revision.
		case m.writing <- struct{}{}:
			defer func() { <-m.writing }()
			return write(ctx)
		case <-ctx.Done():
			return ctx.Err()
		}
	})
}

// commit writes a group of commands in one transaction. If the database refuses a value or the access to a table, or a row
// is still locked after lockTimeout, commit splits the group in halves until it has isolated the affected commands, and fails
// only these commands. A returned error is the database's own, not yet converted to a fault.
func (m *DB) commit(ctx context.Context, group []journal.Command, lockTimeout time.Duration) ([]journal.Result, error) {
	results, err := m.try(ctx, lockTimeout, func(t *transaction) error {
		write := func() error { return t.commit(group, m.opts.Node) }
		if lockTimeout == 0 {
			return t.withoutLockWaits(write)
		}
		return write()
	})
	if err == nil || !mayAcceptPart(group, err) {
		return results, err
	}
	results = nil
	if len(group) == 1 {
		m.opts.Log.Warn("database refused write", "database", m.name, "command", group[0].Kind, "error", err)
		outcome, err := m.refusal(group[0], m.writeFault(err))
		return []journal.Result{{Outcome: outcome}}, err
	}
	if IsLockedRow(err) {
		lockTimeout = 0
	}
	for _, half := range [][]journal.Command{group[:len(group)/2], group[len(group)/2:]} {
		part, err := m.commit(ctx, half, lockTimeout)
		if err != nil {
			// The first half may be committed, so its callers must get their results.
			if part, err = m.refusals(half, m.writeFault(err)); err != nil {
				return nil, err
			}
		}
		results = append(results, part...)
	}
	return results, nil
}

// mayAcceptPart reports whether the database may accept some commands of a group that has failed as a whole. That is
// possible if it refused a value, if a row is locked, or if it returned a permanent error for commands of different kinds,
// which may use different tables.
func mayAcceptPart(group []journal.Command, err error) bool {
	if causeOf(err).ofValue() {
		return true
	}
	if IsLockedRow(err) {
		return len(group) > 1
	}
	isRolledBack := fault.KindOf(err) == fault.Internal && serverErrorOf(err) != nil
	isMixed := slices.ContainsFunc(group, func(cmd journal.Command) bool { return cmd.Kind != group[0].Kind })
	return isRolledBack && isMixed && causeOf(err).permanent()
}

// refusal returns the outcome of a command that the database refused.
func (m *DB) refusal(cmd journal.Command, err error) (journal.Outcome, error) {
	t := &transaction{db: m}
	t.parts = t.newParts()
	commands, unknown := cmd.Parts()
	if unknown != nil {
		return nil, err
	}
	p, unknown := t.states.Of(commands[len(commands)-1].Kind)
	if unknown != nil {
		return nil, err
	}
	return p.Refused(fault.Wrap(fault.KindOf(err), err, "%s", fault.TextOf(err)).WithCode(fault.CodeOf(err))), nil
}

func (m *DB) refusals(group []journal.Command, err error) ([]journal.Result, error) {
	results := make([]journal.Result, len(group))
	for i, cmd := range group {
		outcome, err := m.refusal(cmd, err)
		if err != nil {
			return nil, err
		}
		results[i].Outcome = outcome
	}
	return results, nil
}

// try retries a transaction that the database rolled back, until ctx ends, or until lockTimeout has passed if a row is
// locked. It returns the database's own error.
func (m *DB) try(ctx context.Context, lockTimeout time.Duration, work func(*transaction) error) ([]journal.Result, error) {
	backoff, begun := firstBackoff, clock.Mono()
	var conflict error // the last conflict between transactions, kept to explain a later timeout
	for attempt := 1; ; attempt++ {
		results, err := m.transact(ctx, work)
		c := causeOf(err)
		timedOut := ctx.Err() != nil && c == causeLost && fault.KindOf(err) == fault.Internal
		if timedOut && conflict != nil {
			return nil, conflict
		}
		if c == causeBusy {
			conflict = err
		}
		isFinal := err == nil || fault.KindOf(err) != fault.Internal || c.permanent()
		isLastAttempt := attempt >= maxAttempts && c != causeBusy || ctx.Err() != nil
		staysLocked := IsLockedRow(err) && clock.Mono().Sub(begun) >= lockTimeout
		if isFinal || isLastAttempt || staysLocked {
			return results, err
		}
		if c == causeDuplicate && attempt > 2 {
			return results, err // not a race with another insert: the collation treats two names as equal
		}
		if c == causeDuplicate {
			_ = m.dialect.advanceIDs(ctx) // the duplicate may be an id; Reconcile logs a failure
		}
		m.opts.Log.Debug("transaction failed, retrying", "database", m.name, "attempt", attempt, "error", err)
		// Nodes that write through different members of a Galera cluster cause each other's rollbacks. Jitter
		// keeps them from retrying in step.
		timer := time.NewTimer(backoff/2 + rand.N(backoff))
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return nil, err
		}
		backoff = min(2*backoff, maxBackoff)
	}
}

// transact runs work in a transaction and commits it, without retrying. If it returns an error that isn't a
// fault, nothing was written.
func (m *DB) transact(ctx context.Context, work func(*transaction) error) ([]journal.Result, error) {
	seen := m.seen.Load()
	tx, done, err := m.session(ctx)
	if err != nil {
		return nil, err
	}
	broken := true
	defer func() { done(broken) }()
	if err := m.begin(tx, writing); err != nil {
		return nil, err
	}
	c, err := m.readCounter(tx, seen, true)
	if err == nil && isOn(c.ServerReadOnly) {
		err = errReadOnly
	}
	if err != nil {
		broken = m.rollback(ctx, tx) != nil || causeOf(err) == causeReadOnly
		return nil, err
	}
	t := c.transaction(tx, m, false)
	if err = markLockedRow(work(t)); err == nil && t.changed() {
		err = m.trim(t)
	}
	if err == nil {
		err = ctx.Err() // check ctx before COMMIT: a timeout during COMMIT leaves the outcome unknown
	}
	if err != nil || !t.changed() {
		broken = m.rollback(ctx, tx) != nil || causeOf(err) == causeReadOnly
		return t.results, err
	}
	if t.probes {
		err := tx.Exec("COMMIT").Error
		broken = err != nil
		return nil, err
	}
	if err := tx.Exec("COMMIT").Error; err != nil {
		if c := causeOf(err); c == causeBusy || c == causeDuplicate {
			broken = m.rollback(ctx, tx) != nil
			return nil, err // the cluster rolled the transaction back after a conflict
		}
		if failpoint.Inject("bug/commit-in-doubt") != nil {
			return nil, err
		}
		if happened, failed := m.find(ctx, t); failed != nil {
			return nil, m.unknown(err)
		} else if !happened {
			return nil, err
		}
	} else {
		broken = false
	}
	m.saw(t.revision)
	if m.opts.Committed != nil {
		m.opts.Committed(Place{t.counted, t.countedBy}, Place{t.revision, string(t.attempt)}, t.changes)
	}
	return t.results, nil
}

// find determines whether a transaction with an unconfirmed COMMIT took effect. It retries until ctx ends.
func (m *DB) find(ctx context.Context, t *transaction) (happened bool, err error) {
	backoff := firstBackoff
	for {
		happened, err = m.happened(ctx, t)
		temporary := causeOf(err) == causeLost || IsBusy(err)
		if fault.KindOf(err) != fault.Internal || !temporary {
			return happened, err
		}
		timer := time.NewTimer(backoff)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return false, err
		}
		backoff = min(2*backoff, maxBackoff)
	}
}

func (m *DB) rollback(ctx context.Context, tx *gorm.DB) error {
	if ctx.Err() != nil {
		return ctx.Err() // no time left; closing the connection rolls back, too
	}
	ctx, cancel := context.WithTimeout(ctx, rollbackTime)
	defer cancel()
	return tx.WithContext(ctx).Exec("ROLLBACK").Error
}

// transaction is one attempt to commit a group.
type transaction struct {
	tx *gorm.DB
	db *DB
	// reads marks a read-only transaction, which locks no rows.
	reads bool
	// attempt identifies this attempt in the change log.
	attempt []byte

	// `counted` is the database's revision before this transaction, and `countedBy` identifies the attempt that
	// committed it. `revision` is the revision of this group.
	counted   uint64
	countedBy string
	revision  uint64
	// tenant is the tenant_id of new rows in the default namespace.
	tenant string
	totals naming.Totals
	// parts hold the rows that the group touches, one part per domain. configs and naming are also in parts.
	parts   []part
	states  journal.Domains // of the parts
	configs *configPart
	naming  *namingPart
	changes []journal.Change
	results []journal.Result
	// external is the number of rows that other programs have changed. The first `stored` changes record them, and are in
	// the database already.
	external, stored int
	// authors has the rows of a scan as they were in memory before it, to recognize those that were renamed.
	authors map[rowAuthor]bool
	// deletions is nil unless the transaction belongs to a scan.
	deletions *deletions
	// repaired means that the transaction must be committed even without changes.
	repaired bool
	// probes marks a transaction that only tests whether the database accepts writes. It is committed without a new revision.
	probes bool
}

func (t *transaction) changed() bool { return len(t.changes) > 0 || t.repaired || t.probes }

func (t *transaction) commit(group []journal.Command, node string) error {
	if err := t.decide(group); err != nil || !t.changed() {
		return err
	}
	return t.write(node)
}

// decide loads and locks the rows that the group touches, and executes its commands on them in memory. The
// caller holds the lock on the row of nacre_revision, so that transactions commit in the order of their
// revisions.
func (t *transaction) decide(group []journal.Command) error {
	err := t.hold(func() error {
		t.configs.pullsOld = true
		for _, cmd := range group {
			if err := t.touch(cmd); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	t.revision = t.counted
	if err := t.recordBeforeWrite(t.db.opts.Held); err != nil {
		return err
	}
	t.stored = len(t.changes)
	t.configs.SetCounters(config.Counters{Revision: t.revision})
	for _, cmd := range group {
		outcome, changes, err := t.states.Execute(cmd)
		if err != nil {
			return err
		}
		t.results = append(t.results, journal.Result{Outcome: outcome})
		t.changes = append(t.changes, changes...)
	}
	t.totals = t.naming.Totals()
	t.revision = t.configs.Revision()
	if t.changed() && t.revision == t.counted {
		t.revision++ // every change must increment the revision, which other nodes poll
	}
	for i := range t.results {
		t.results[i].Index = t.revision
	}
	return nil
}

// write writes the changes, and sets the ids assigned by the database in changes and results.
func (t *transaction) write(node string) error {
	for _, c := range t.changes[t.stored:] {
		if err := t.add(c); err != nil {
			return err
		}
	}
	for _, p := range t.parts {
		if err := p.flush(t); err != nil {
			return err
		}
	}
	for i, r := range t.results {
		t.results[i].Outcome = t.withIDs(r.Outcome)
	}
	return t.logChanges(node)
}

// withIDs returns an outcome with the ids that the database assigned.
func (t *transaction) withIDs(out journal.Outcome) journal.Outcome {
	switch o := out.(type) {
	case config.Outcome:
		t.configs.fill(&o)
		return o
	case journal.GuardedOutcome:
		o.Outcome = t.withIDs(o.Outcome)
		return o
	}
	return out
}

// add passes a change to the part of its domain.
func (t *transaction) add(c journal.Change) error {
	for _, p := range t.parts {
		if mine, err := p.add(c); mine || err != nil {
			return err
		}
	}
	return fmt.Errorf("no table for changes of type %T", c)
}

// rows starts a query of rows, which are locked unless the transaction is read-only.
func (t *transaction) rows() *gorm.DB {
	if t.reads {
		return t.tx
	}
	return t.db.dialect.lockRows(t.tx)
}
