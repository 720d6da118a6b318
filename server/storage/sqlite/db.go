// Package sqlite implements the database of embedded storage. The node executes commands in memory and
// answers as soon as the log is durable; the changes are written to the database later. The node loads the
// database at startup and copies it for snapshots. DESIGN.md explains the decisions.
package sqlite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"gorm.io/gorm"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/storage"
)

// errClosed is the error of operations on a closed database.
var errClosed = fault.New(fault.Unavailable, "the database is closed because the server is stopping")

// DB is an open database. Write queues the changes of each journal group in order. One goroutine writes the
// groups in large transactions, each of which also stores the index of its last group. Changes lost in a
// crash are still in the log and are written again from there. All methods can be called from any goroutine,
// but Write, Replace and Close only one at a time.
type DB struct {
	storage.Queries
	cfg Config

	gate sync.RWMutex // read-locked by queries; write-locked by Replace and Close
	// Only the writing goroutine may use files.writer. Hold the `checkpoints` lock while using files.checkpoint or files.pin.
	files       *files
	checkpoints sync.Mutex
	slots       chan struct{} // one for each running query
	heavy       chan struct{} // one for each running query that reads contents
	due         chan struct{} // signals the checkpointing goroutine that the write-ahead log is long
	jobs        chan job      // for the writing goroutine
	wake        chan struct{} // signals the writing goroutine that something is queued
	hurry       chan struct{} // signals that a caller waits for queued changes, or that the queue is large
	failed      chan struct{} // closed when err is set
	stop        chan struct{}
	done        sync.WaitGroup
	opened      atomic.Pointer[map[string]os.FileInfo] // the open files by path; nil during Replace

	mu       sync.Mutex // guards the fields below; held only briefly
	space    sync.Cond
	queue    []group
	stalled  []group     // the groups before `queue` that don't fit on the disk; nil if it has space
	behind   int         // bytes not yet written, including the current transaction
	queued   int         // bytes in queue
	oldest   time.Time   // when the oldest unwritten change was queued; zero if there is none
	came     []time.Time // when each group in queue was queued
	handed   uint64      // last index passed to Write
	written  uint64
	advanced chan struct{} // closed and replaced when `written` increases or `stalled` is set
	err      error
	closed   bool
	failFast bool // set by FailFast: Write returns an error instead of waiting
	stats    Stats
}

// Stats contains counters of a DB since it was opened.
type Stats struct {
	// Transactions and Groups count the written transactions and groups. Bytes is the size of their contents.
	Transactions, Groups, Bytes uint64
	// Checkpoints is how often the write-ahead log was moved into the database file.
	Checkpoints uint64
	// BehindGroups and BehindBytes are the number and size of pending groups.
	BehindGroups, BehindBytes uint64
}

type job struct {
	do   func(*writer) error
	done chan error
}

// Open opens the database at cfg.Path, creates it if it doesn't exist, and starts its goroutines, which Close
// stops. It returns a *CorruptError if the file is damaged, and a *storage.NewerError if a later version
// wrote it.
func Open(ctx context.Context, cfg Config) (*DB, error) {
	cfg = cfg.withDefaults()
	f, err := openFiles(ctx, cfg)
	if err != nil {
		return nil, err
	}
	i := &DB{
		cfg: cfg, files: f, slots: make(chan struct{}, cfg.MaxQueries), heavy: make(chan struct{}, (cfg.Readers+1)/2), due: make(chan struct{}, 1), jobs: make(chan job),
		wake: make(chan struct{}, 1), hurry: make(chan struct{}, 1), failed: make(chan struct{}), stop: make(chan struct{}),
		advanced: make(chan struct{}), handed: f.writer.meta.index, written: f.writer.meta.index,
	}
	i.Queries = storage.Queries{Session: i.session, Counts: new(storage.HistoryCounts)}
	i.space.L = &i.mu
	i.noteOpened()
	i.done.Go(i.write)
	i.done.Go(i.checkpointWhenDue)
	return i, nil
}

// Close writes the queued changes, moves the write-ahead log into the database file and closes it.
func (i *DB) Close() error {
	i.mu.Lock()
	if i.closed {
		i.mu.Unlock()
		return nil
	}
	i.closed = true
	i.space.Broadcast()
	i.mu.Unlock()
	close(i.stop)
	i.done.Wait()
	i.gate.Lock()
	defer i.gate.Unlock()
	i.checkpoints.Lock()
	defer i.checkpoints.Unlock()
	err := i.Err()
	if err == nil {
		_, err = i.files.writer.checkpoint()
	}
	err = errors.Join(err, i.files.close())
	i.files = &files{}
	return err
}

// Write implements consensus.Database: it queues the changes of the group at index. It returns at once unless
// the writer is further behind than Config allows. In that case it blocks until the writer has caught up or
// FailFast is called. After an error, nothing more can be written, so the node must stop.
func (i *DB) Write(index uint64, changes []journal.Change) error {
	g := group{index: index, changes: changes}
	for _, c := range changes {
		g.bytes += storage.SizeOf(c)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	for i.err == nil && !i.closed && i.late() && !i.failFast {
		i.space.Wait()
	}
	switch {
	case i.err != nil:
		return i.err
	case i.failFast && i.late():
		return errHasty
	case i.closed:
		return errClosed
	case index <= i.handed:
		return fmt.Errorf("group %d was written after group %d", index, i.handed)
	}
	now := clock.System{}.Now()
	if i.oldest.IsZero() {
		i.oldest = now
	}
	i.queue, i.came = append(i.queue, g), append(i.came, now)
	i.behind += g.bytes
	i.queued += g.bytes
	i.handed = index
	if len(i.queue) == 1 {
		signal(i.wake)
	}
	if i.queued >= i.cfg.MaxBehindBytes/2 {
		signal(i.hurry)
	}
	return nil
}

// errHasty is returned by Write if FailFast was called and the writer is too far behind.
var errHasty = errors.New("the database is behind and the server no longer waits for it")

// FailFast implements consensus.Database: from now on, Write returns an error instead of waiting for the writer.
func (i *DB) FailFast() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.failFast = true
	i.space.Broadcast()
}

// late reports whether Write must wait. The caller holds mu.
func (i *DB) late() bool {
	if i.oldest.IsZero() {
		return false
	}
	if i.stalled != nil {
		return i.behind >= fullBacklog*i.cfg.MaxBehindBytes
	}
	return i.behind >= i.cfg.MaxBehindBytes || clock.Since(clock.System{}, i.oldest) > i.cfg.MaxBehind
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Written implements consensus.Database: it returns the highest index that queries can see.
func (i *DB) Written() uint64 {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.written
}

// Failed returns a channel that is closed when the database can no longer be written. Err returns the reason.
// The node must stop then.
func (i *DB) Failed() <-chan struct{} { return i.failed }

// Err returns the reason why the database can no longer be written, nil if it can.
func (i *DB) Err() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.err
}

// Stats returns the counters since the database was opened.
func (i *DB) Stats() Stats {
	i.mu.Lock()
	defer i.mu.Unlock()
	s := i.stats
	s.BehindGroups, s.BehindBytes = uint64(len(i.queue)), uint64(i.behind)
	return s
}

// WaitFor implements consensus.Database: it blocks until queries can see the changes of the group at index, and
// makes the writer start at once.
func (i *DB) WaitFor(ctx context.Context, index uint64) error { return i.waitFor(ctx, index, true) }

// waitFor is WaitFor. Unless `forSpace` is set, it returns errFull instead of waiting for disk space.
func (i *DB) waitFor(ctx context.Context, index uint64, forSpace bool) error {
	for {
		i.mu.Lock()
		written, err, advanced, closed, full := i.written, i.err, i.advanced, i.closed, i.stalled != nil
		i.mu.Unlock()
		switch {
		case written >= index:
			return nil
		case err != nil:
			return err
		case closed:
			return errClosed
		case full && !forSpace:
			return errFull
		}
		signal(i.hurry)
		select {
		case <-advanced:
		case <-i.failed:
		case <-i.stop:
			// The database is closing, but queued changes are still written.
			i.done.Wait()
		case <-ctx.Done():
			return fault.Wrap(fault.Unavailable, ctx.Err(), "timed out waiting for the database to catch up")
		}
	}
}

// waitForHanded blocks until queries can see all changes that were queued before the call. It returns errFull
// or errMoved at once if they can't.
func (i *DB) waitForHanded(ctx context.Context) error {
	if i.Moved() != nil {
		return errMoved
	}
	i.mu.Lock()
	handed := i.handed
	i.mu.Unlock()
	return i.waitFor(ctx, handed, false)
}

func (i *DB) fail(err error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.err != nil {
		return
	}
	i.err = fmt.Errorf("write database %s: %w", i.cfg.Path, damage(i.cfg.Path, err))
	close(i.failed)
	i.space.Broadcast()
}

// write is the writing goroutine. It runs until the database is closed or a write fails.
func (i *DB) write() {
	for {
		select {
		case j := <-i.jobs:
			j.done <- j.do(i.files.writer)
			continue
		case <-i.wake:
		case <-i.stop:
		}
		i.gather()
		i.writeNext()
		if i.Err() != nil {
			i.refuseJobs()
			return
		}
		select {
		case <-i.stop:
			for i.writeNext() {
			}
			return
		default:
		}
	}
}

// refuseJobs answers jobs with the error after a failure, until the database is closed.
func (i *DB) refuseJobs() {
	for {
		select {
		case j := <-i.jobs:
			j.done <- i.Err()
		case <-i.stop:
			return
		}
	}
}

// maxGathers limits the wait for more groups, as a multiple of Config.Gather. Under load, large transactions write
// each page of an index once instead of many times.
const maxGathers = 40

// gather waits for more groups to join the transaction. It returns when none has arrived for Config.Gather, when the
// oldest has waited too long, when a caller waits for the changes, or when the queue is large.
func (i *DB) gather() {
	for left := i.gatherLeft(); left > 0; left = i.gatherLeft() {
		select {
		case <-time.After(left):
		case j := <-i.jobs: // the end of a checkpoint must not wait for the next transaction, and then have to move it
			j.done <- j.do(i.files.writer)
		case <-i.hurry:
			return
		case <-i.stop:
			return
		}
	}
}

func (i *DB) gatherLeft() time.Duration {
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.came) == 0 {
		return 0
	}
	now := clock.System{}.Now()
	return min(i.came[len(i.came)-1].Add(i.cfg.Gather).Sub(now), i.came[0].Add(maxGathers*i.cfg.Gather).Sub(now))
}

// writeNext writes all queued groups in one transaction and reports whether it wrote anything.
func (i *DB) writeNext() bool {
	i.mu.Lock()
	groups, came := i.queue, i.came
	i.queue, i.came = nil, nil
	i.queued = 0
	i.mu.Unlock()
	if len(groups) == 0 || i.Err() != nil {
		return false
	}
	if err := i.writeWhenRoom(groups); err != nil {
		i.fail(err)
		return false
	}
	bytes := 0
	for _, g := range groups {
		bytes += g.bytes
	}
	i.mu.Lock()
	i.written = groups[len(groups)-1].index
	i.behind -= bytes
	i.oldest = time.Time{}
	more := len(i.queue) > 0
	if more {
		i.oldest = i.came[0]
	} else {
		clear(groups)
		i.queue, i.came = groups[:0], came[:0]
	}
	i.stats.Transactions++
	i.stats.Groups += uint64(len(groups))
	i.stats.Bytes += uint64(bytes)
	close(i.advanced)
	i.advanced = make(chan struct{})
	i.space.Broadcast()
	i.mu.Unlock()
	if more {
		signal(i.wake)
	}
	if pages, err := i.files.writer.behind(); err != nil {
		i.fail(err)
	} else if pages > i.cfg.CheckpointPages {
		signal(i.due)
	}
	return true
}

// onWriter runs the given function on the writing goroutine, between transactions.
func (i *DB) onWriter(ctx context.Context, do func(*writer) error) error {
	j := job{do: do, done: make(chan error, 1)}
	select {
	case i.jobs <- j:
		return <-j.done
	case <-i.stop:
		return errClosed
	case <-ctx.Done():
		return fault.Wrap(fault.Unavailable, ctx.Err(), "the database was busy for too long")
	}
}

// Sync implements consensus.Database: it makes everything up to index durable in the database file itself,
// without the write-ahead log, and returns the durable index. After a failed fsync the database can no longer
// be written.
func (i *DB) Sync(ctx context.Context, index uint64) (uint64, error) {
	if err := i.WaitFor(ctx, index); err != nil {
		return 0, err
	}
	for {
		durable, done, err := i.checkpoint(ctx)
		switch {
		case IsFull(err): // retry, because there may be space later
		case err != nil && fault.KindOf(err) == fault.Internal:
			i.fail(err)
			return 0, i.Err()
		case err != nil:
			return 0, err
		case done && durable >= index:
			return durable, nil
		}
		t := time.NewTimer(20 * time.Millisecond) // a reader still needs the log
		select {
		case <-t.C:
		case <-ctx.Done():
			t.Stop()
			return 0, fault.Wrap(fault.Unavailable, ctx.Err(), "timed out syncing the database while a long query was running")
		}
	}
}

var _ config.Queries = (*DB)(nil)

// session blocks until all queued changes are visible, and reserves one of the limited number of query slots.
func (i *DB) session(ctx context.Context, heavy bool) (*gorm.DB, func(error) error, error) {
	select {
	case i.slots <- struct{}{}:
	default:
		return nil, nil, fault.New(fault.Unavailable, "server limit match.")
	}
	ctx, cancel := context.WithTimeout(ctx, i.cfg.QueryTime)
	release := func() { cancel(); <-i.slots }
	if err := i.waitForHanded(ctx); err != nil {
		release()
		return nil, nil, err
	}
	if heavy {
		select {
		case i.heavy <- struct{}{}:
		case <-ctx.Done():
			release()
			return nil, nil, readFault(ctx, ctx.Err())
		}
	}
	i.gate.RLock()
	done := func(err error) error {
		i.gate.RUnlock()
		if heavy {
			<-i.heavy
		}
		if isCorrupt(err) {
			i.fail(err) // other queries may miss rows, too
		}
		err = readFault(ctx, err)
		release()
		return err
	}
	if i.files.read == nil {
		return nil, nil, done(errClosed)
	}
	return i.files.read.WithContext(ctx), done, nil
}

var _ draft.Contents = (*DB)(nil)

// Draft implements draft.Contents.
func (i *DB) Draft(ctx context.Context, user string, key resource.ConfigKey) (*draft.Draft, error) {
	db, done, err := i.session(ctx, false)
	if err != nil {
		return nil, err
	}
	rows, err := storage.Find(db.Where("username = ? AND data_id = ? AND group_id = ? AND tenant_id = ?", user, key.DataID, key.Group, key.Namespace), &storage.WholeDrafts)
	if err == nil && len(rows) > 0 && rows[0].Full.DataKey == "" && rows[0].Full.Digest() != rows[0].Digest {
		err = &CorruptError{Path: i.cfg.Path, Table: storage.DraftTable.Name, What: "a draft's digest does not match"}
	}
	if err := done(err); err != nil || len(rows) == 0 {
		return nil, err
	}
	return rows[0].Draft(), nil
}
