package consensus

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Database is the SQLite projection of the log, updated after writes are acknowledged. Sync and Copy may run during
// Write. Apart from that, Write, Sync and Replace are never called concurrently.
type Database interface {
	// Write queues the changes of the group at index. Groups arrive in order. It returns immediately unless the
	// writer is too far behind, in which case it blocks. An error is fatal for the node.
	Write(index uint64, changes []journal.Change) error
	// FailFast makes Write return an error instead of blocking, from now on. It is called at shutdown; unwritten
	// changes are still in the log.
	FailFast()
	// Written returns the highest index that is visible to queries.
	Written() uint64
	// Sync makes all changes up to the given index durable in the database file. It returns the highest durable
	// index, which may be greater than the requested one.
	Sync(ctx context.Context, index uint64) (uint64, error)
	// Copy writes a consistent copy of the database to a new file at path, and returns the index of the copy's last
	// entry.
	Copy(ctx context.Context, path string) (uint64, error)
	// Verify verifies all checksums in the copy at path, which must not be open.
	Verify(ctx context.Context, path string) error
	// VerifyHistory verifies the checksums of the data that is only in the database and not in memory.
	VerifyHistory(ctx context.Context) error
	// Replace verifies the copy at path and durably replaces the database with it.
	Replace(ctx context.Context, path string) error
}

// fsm connects raft to the applier and the database. Raft calls it from one goroutine.
type fsm struct {
	applier  journal.Applier
	database Database
	reload   func() error
	snaps    *snapshots
	log      *logStore
	// fail ends the process. If it returns, no further entries are applied.
	fail func(error)
	// onApplied, if set, is called with each log index that the in-memory state reaches.
	onApplied func(index uint64)
	// pendingGroups tracks this node's pending groups; nil for a standalone node.
	pendingGroups *pendingGroups

	begun    atomic.Uint64  // index of the entry that is being applied, or of the last one
	applied  atomic.Uint64  // highest index applied in memory and passed to the database
	term     atomic.Uint64  // term of the last entry applied since the start
	advanced broadcaster    // notifies when `applied` or `term` increases
	busy     operationTimer // running while the database is written
	failure  error
}

var (
	_ raft.FSM                = (*fsm)(nil)
	_ raft.ConfigurationStore = (*fsm)(nil)
)

// operationTimer measures how long the current operation of one goroutine has been running.
type operationTimer struct {
	since atomic.Int64 // start time in ns after `epoch`; 0 if idle
}

// epoch is earlier than any start time that an operationTimer stores, so that 0 can mean that nothing is
// running.
var epoch = clock.Mono().Add(-time.Second)

func (t *operationTimer) begin() { t.since.Store(int64(clock.Mono().Sub(epoch))) }

func (t *operationTimer) end() { t.since.Store(0) }

func (t *operationTimer) longerThan(d time.Duration) bool {
	since := t.since.Load()
	return since != 0 && clock.Mono().Sub(epoch)-time.Duration(since) > d
}

var errStopped = errors.New("the node has stopped")

// Apply applies a group of commands. It returns []journal.Result or an error.
func (f *fsm) Apply(l *raft.Log) any {
	if f.failure != nil {
		return errStopped
	}
	if l.Index <= f.applied.Load() {
		return nil // already applied: memory was loaded from the database
	}
	f.begun.Store(l.Index)
	results, err := f.apply(l)
	if err != nil {
		f.failPermanently(err)
		return errStopped
	}
	return results
}

func (f *fsm) apply(l *raft.Log) ([]journal.Result, error) {
	origin, group, err := journal.DecodeEntry(l.Data)
	if err != nil {
		return nil, fmt.Errorf("apply log entry %d: %w", l.Index, err)
	}
	var results []journal.Result
	var changes []journal.Change
	void := origin.Term != 0 && origin.Term != l.Term
	if !void && len(group) > 0 {
		if results, changes, err = f.applier.Apply(l.Index, group); err != nil {
			return nil, err
		}
	}
	if err := f.write(l.Index, changes); err != nil {
		return nil, err
	}
	if f.pendingGroups != nil {
		// Store the term after delivering the results. A waiter that sees a later term but no results then knows
		// that none will follow.
		f.pendingGroups.arrived(origin, results, void)
		f.term.Store(l.Term)
	}
	f.advanced.notify()
	return results, nil
}

func (f *fsm) write(index uint64, changes []journal.Change) error {
	if err := failpoint.Inject("replica/before-image-write"); err != nil {
		return err
	}
	if failpoint.Inject("bug/index-without-content") != nil {
		changes = nil
	}
	f.busy.begin()
	defer f.busy.end()
	if err := f.database.Write(index, changes); err != nil {
		return fmt.Errorf("write entry %d to the database: %w", index, err)
	}
	f.setApplied(index)
	return nil
}

func (f *fsm) setApplied(index uint64) {
	if f.onApplied != nil {
		f.onApplied(index)
	}
	f.applied.Store(index)
}

func (f *fsm) failPermanently(err error) {
	if f.failure != nil {
		return
	}
	f.failure = err
	if f.snaps.ctx != nil && f.snaps.ctx.Err() != nil {
		return // the node is stopping and did not wait for the database
	}
	f.fail(err)
}

// StoreConfiguration is called for a membership change. Raft stores the members itself; only the database's
// index is advanced.
func (f *fsm) StoreConfiguration(index uint64, _ raft.Configuration) {
	if f.failure != nil || index <= f.applied.Load() {
		return
	}
	if err := f.write(index, nil); err != nil {
		f.failPermanently(err)
		return
	}
	f.advanced.notify()
}

// Snapshot records the index up to which the database must be durable. Persist then makes the database
// durable.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if f.failure != nil {
		return nil, errStopped
	}
	return &snapshot{f: f, index: f.applied.Load()}, nil
}

type snapshot struct {
	f     *fsm
	index uint64
}

// Persist makes the database durable and closes the sink, which stores the snapshot's mark.
func (s *snapshot) Persist(to raft.SnapshotSink) error {
	out, ok := to.(*sink)
	if !ok {
		return fmt.Errorf("unsupported snapshot sink %T", to)
	}
	durable, err := s.f.database.Sync(s.f.snaps.ctx, s.index)
	if err != nil {
		err = fmt.Errorf("sync the database up to entry %d: %w", s.index, err)
		if s.f.snaps.ctx.Err() == nil {
			s.f.fail(err) // never retry a failed fsync
		}
		return err
	}
	if durable < s.index {
		return fmt.Errorf("the database is durable up to entry %d, expected %d", durable, s.index)
	}
	if err := failpoint.Inject("replica/mid-snapshot"); err != nil {
		return err
	}
	out.databaseIndex = durable
	if err := out.Close(); err != nil {
		return err
	}
	s.f.log.setDurable(durable)
	return nil
}

// Release does nothing, because a snapshot holds no resources.
func (s *snapshot) Release() {}

// Restore replaces the database with a received snapshot and reloads memory from it.
func (f *fsm) Restore(from io.ReadCloser) error {
	if w, ok := from.(raft.ReadCloserWrapper); ok {
		from = w.WrappedReadCloser()
	}
	r, ok := from.(*reader)
	if !ok || !r.mark.Received {
		return fmt.Errorf("unsupported snapshot source %T", from)
	}
	err := f.replace(r.mark)
	switch {
	case err == nil:
	case f.snaps.ctx.Err() != nil:
		f.failure = err // the node is stopping; the next start installs the snapshot
	default:
		// Memory and database may now be from different snapshots.
		f.failPermanently(err)
	}
	return err
}

// replace replaces the database with the received snapshot m.
func (f *fsm) replace(m mark) error {
	if err := f.snaps.install(f.database, m); err != nil {
		return fmt.Errorf("install snapshot of entry %d: %w", m.Index, err)
	}
	if f.reload != nil {
		if err := f.reload(); err != nil {
			return fmt.Errorf("load snapshot of entry %d: %w", m.Index, err)
		}
	}
	f.setApplied(m.DatabaseIndex)
	f.log.setDurable(max(m.DatabaseIndex, m.Index))
	if f.pendingGroups != nil {
		f.pendingGroups.skipped() // the database may contain these groups, but not their results
	}
	f.advanced.notify()
	return nil
}
