package consensus

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/platform"
)

const (
	logFile = "raft.db"
	// growthStep is how much the file grows at a time. New space is filled with zeros, because an fsync takes
	// ten times as long if the file system must also allocate the space. Writes wait meanwhile, so it is small.
	growthStep, initialSize = 1 << 20, 4 << 20
	overwriteRoom           = 16 << 20 // space for the entries of a new leader, allocated before old ones are deleted
	// minFreeForEntries is the free space that the file needs before entries are stored, in bytes. Votes and
	// trims need only minFreeForOthers, so they still succeed when the disk is too full for new entries.
	minFreeForEntries = 1 << 20
	minFreeForOthers  = 256 << 10
	// mmapSize is bbolt's initial memory map: address space, not memory. Only larger files are remapped.
	mmapSize = 1 << 30
	// trimRecords limits how many records one transaction deletes, because other writes wait for it.
	trimRecords = 1024
	// maxReusedBuffer is the size limit of the buffer that is reused for the next write.
	maxReusedBuffer = 8 << 20
)

// logStore is raft's log and stable store in one bbolt file. Each record has a checksum, and a tail record covers
// the whole file. Data is durable when a write returns without an error. A failed write stops the node (see the
// field `fail`), because the state on disk is then unknown. A full disk is the exception: it is not fatal, because
// space is allocated before each transaction.
//
// The store is safe for concurrent use. Writes are serialized, and reads don't wait for them.
type logStore struct {
	path  string
	clock clock.Clock
	// fail ends the process. If it returns, as in tests, the store refuses all further writes.
	fail func(error)
	// onSync, if not nil, receives the duration of each durable write, including its fsyncs.
	onSync func(time.Duration)
	// commit commits a transaction. Tests inject faults here.
	commit func(*bbolt.Tx) error
	// extend grows the file to size bytes. Tests inject faults here.
	extend func(f *os.File, from, size int64) error
	// lost is Cluster.Lost, or nil.
	lost func() error
	// applied returns the index of the last applied entry. It is nil until the node is open.
	applied func() uint64

	mu     sync.Mutex // held during a write transaction
	closed bool
	db     *bbolt.DB
	file   *os.File // a second handle, used to grow the file
	size   int64    // of the file
	buf    []byte

	tail               atomic.Pointer[tail] // as of the last durable write
	failure            atomic.Pointer[error]
	full               atomic.Bool   // the last entries were refused for lack of space
	durable            atomic.Uint64 // the database is durable up to this index and doesn't need older log entries
	deletedFrom        atomic.Uint64 // while a new leader's entries replace old ones, the first deleted index; otherwise 0
	bytesSinceSnapshot atomic.Uint64 // bytes of records stored since the last snapshot
	growth             chan struct{} // signals that bytesSinceSnapshot grew; capacity 1
	stored             broadcaster   // notifies when entries are stored
	recent             recent        // empty for a standalone node

	syncs, writes, syncNanos atomic.Uint64

	busy operationTimer // running during a write
	// transfers holds the log indexes at which other nodes will resume replication after receiving a snapshot.
	transfers transferStarts

	values sync.Map // string → []byte: cache of the whole stable store
}

var (
	_ raft.LogStore          = (*logStore)(nil)
	_ raft.StableStore       = (*logStore)(nil)
	_ raft.MonotonicLogStore = (*logStore)(nil)
)

var (
	errNoRoom = errors.New("no disk space left for the log")
	errLost   = errors.New("the log is no longer in the data folder")
	errClosed = errors.New("the log is closed")
)

type logOptions struct {
	clock  clock.Clock
	fail   func(error)
	onSync func(time.Duration)
	// visit is called for each record when the log is opened.
	visit func(index uint64, bytes int)
}

// openLog opens the log in dir or creates an empty one. It reads and verifies the whole file and returns a
// *CorruptError if it is damaged.
func openLog(dir string, o logOptions) (*logStore, error) {
	path := filepath.Join(dir, logFile)
	if err := os.Remove(path + ".new"); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		if err := createLog(path); err != nil {
			return nil, fmt.Errorf("create %s: %w", path, err)
		}
	}
	s := &logStore{path: path, clock: o.clock, fail: o.fail, onSync: o.onSync, growth: make(chan struct{}, 1),
		commit: (*bbolt.Tx).Commit, extend: writeZeros}
	var err error
	if s.file, err = os.OpenFile(path, os.O_RDWR, 0); err != nil {
		return nil, err
	}
	info, err := s.file.Stat()
	if err != nil {
		s.file.Close()
		return nil, err
	}
	s.size = info.Size()
	h, err := verify(path, s.file, s.size, o.visit)
	if err != nil {
		s.file.Close()
		return nil, err
	}
	for k, v := range h.stable {
		s.values.Store(k, v)
	}
	s.tail.Store(&h.tail)
	if err := s.guard(func() (err error) { s.db, err = bbolt.Open(path, 0o600, boltOptions()); return err }); err != nil {
		s.file.Close()
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return s, nil
}

func boltOptions() *bbolt.Options {
	mapped := mmapSize
	if platform.MapGrowsFile {
		mapped = initialSize
	}
	return &bbolt.Options{
		Timeout:         time.Second, // never waits: the data folder is already locked
		NoFreelistSync:  true,
		FreelistType:    bbolt.FreelistMapType,
		InitialMmapSize: mapped,
		NoSync:          failpoint.Inject("bug/ack-before-fsync") != nil,
	}
}

// createLog creates an empty log under a temporary name and renames it to path when it is complete and durable.
func createLog(path string) (err error) {
	fresh := path + ".new"
	defer func() {
		if err != nil {
			_ = os.Remove(fresh)
		}
	}()
	db, err := bbolt.Open(fresh, 0o600, boltOptions())
	if err != nil {
		return err
	}
	for range 2 { // twice, so that both meta pages are from our transactions
		err := db.Update(func(tx *bbolt.Tx) error {
			for _, name := range [][]byte{logBucket, stableBucket, tailBucket} {
				if _, err := tx.CreateBucketIfNotExists(name); err != nil {
					return err
				}
			}
			t := tail{tx: uint64(tx.ID())}
			return tx.Bucket(tailBucket).Put(tailKey, t.encode())
		})
		if err != nil {
			_ = db.Close()
			return err
		}
	}
	var used int64
	err = db.View(func(tx *bbolt.Tx) error { used = tx.Size(); return nil })
	if err = errors.Join(err, db.Close()); err != nil {
		return err
	}
	f, err := os.OpenFile(fresh, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	// bbolt has extended the file with a hole, which reserves no disk space. Replace the hole with zeros.
	// Otherwise, a full disk would only be noticed during a transaction.
	err = f.Truncate(used)
	if err == nil {
		err = writeZeros(f, used, initialSize)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(fresh, path); err != nil {
		return err
	}
	return platform.SyncDir(filepath.Dir(path))
}

// guard runs f, which uses bbolt. It converts panics of bbolt and read errors of the mapped file into errors.
func (s *logStore) guard(f func() error) (err error) {
	old := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(old)
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("read %s: %v; %s", s.path, r, recoveryHint)
		}
	}()
	return f()
}

// Close closes the file. Later and concurrent calls, such as raft's own for its metrics, may fail.
func (s *logStore) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.db == nil || s.closed {
		return nil
	}
	s.closed = true
	s.failure.CompareAndSwap(nil, &errClosed) // first, so that reads of the closed file aren't reported as damage
	return errors.Join(s.db.Close(), s.file.Close())
}

// IsMonotonic returns true: entries must be stored without gaps.
func (s *logStore) IsMonotonic() bool { return true }

// FirstIndex returns the index of the first entry, or 0 if the log is empty.
func (s *logStore) FirstIndex() (uint64, error) { return s.tail.Load().first, nil }

// LastIndex returns the index of the last entry, or 0 if the log is empty.
func (s *logStore) LastIndex() (uint64, error) { return s.tail.Load().last, nil }

// bytes returns the total size of all records.
func (s *logStore) bytes() uint64 { return s.tail.Load().bytes }

// GetLog reads an entry into l. A damaged entry stops the node.
func (s *logStore) GetLog(index uint64, l *raft.Log) error {
	if t := s.tail.Load(); index < t.first || index > t.last || t.first == 0 {
		return raft.ErrLogNotFound
	}
	if s.recent.get(index, l) {
		return nil
	}
	err := s.guard(func() error {
		return s.db.View(func(tx *bbolt.Tx) error { return s.get(tx, index, l) })
	})
	if err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		s.failWith(err)
	}
	return err
}

func (s *logStore) get(tx *bbolt.Tx, index uint64, l *raft.Log) error {
	key := logKey(index, 0)
	c := tx.Bucket(logBucket).Cursor()
	k, v := c.Seek(key)
	if k == nil || string(k) != string(key) {
		return raft.ErrLogNotFound // trimmed in the meantime
	}
	first, err := parseRecord(k, v)
	if err != nil {
		return s.damagedEntry(index, err)
	}
	data := make([]byte, 0, int(first.parts)*len(first.payload))
	data = append(data, first.payload...)
	for part := uint16(1); part < first.parts; part++ {
		k, v := c.Next()
		r, err := parseRecord(k, v)
		if err == nil && (r.index != index || r.part != part || r.term != first.term) {
			err = fmt.Errorf("part %d of entry %d follows part %d", r.part+1, r.index, part)
		}
		if err != nil {
			return s.damagedEntry(index, err)
		}
		data = append(data, r.payload...)
	}
	if err := first.fill(l, data); err != nil {
		return s.damagedEntry(index, err)
	}
	return nil
}

func (s *logStore) damagedEntry(index uint64, err error) error {
	return fmt.Errorf("%s is damaged at entry %d: %w; %s", s.path, index, err, recoveryHint)
}

// failWith stops the node. All later writes fail.
func (s *logStore) failWith(err error) {
	if s.failure.CompareAndSwap(nil, &err) && s.fail != nil {
		s.fail(err)
	}
}

// update runs the callback in a transaction and stores the tail as updated by the callback. Both are durable when
// update returns. `space` is the approximate number of bytes that the transaction needs in the file. The caller
// must hold mu.
func (s *logStore) update(space int, change func(tx *bbolt.Tx, t *tail) error) error {
	if dead := s.failure.Load(); dead != nil {
		return *dead
	}
	s.busy.begin()
	defer s.busy.end()
	if err := s.makeRoom(int64(space)); err != nil {
		return fmt.Errorf("%s: %w", s.path, err)
	}
	start := s.clock.Now()
	t := *s.tail.Load()
	err := s.guard(func() error {
		tx, err := s.db.Begin(true)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback() }() // does nothing after a commit
		if t.tx++; t.tx != uint64(tx.ID()) {
			return errors.New("another program has overwritten the file")
		}
		tx.Bucket(logBucket).FillPercent = 1 // entries are only added at the end
		if err := change(tx, &t); err != nil {
			return err
		}
		if err := tx.Bucket(tailBucket).Put(tailKey, t.encode()); err != nil {
			return err
		}
		return s.commit(tx)
	})
	if err != nil {
		// The state on disk is unknown now, and a failed fsync must not be retried.
		err = fmt.Errorf("write %s: %w", s.path, err)
		s.failWith(err)
		return err
	}
	s.tail.Store(&t)
	elapsed := clock.Since(s.clock, start)
	s.syncs.Add(2) // by bbolt: data pages, then the meta page
	s.writes.Add(1)
	s.syncNanos.Add(uint64(max(elapsed, 0)))
	if s.onSync != nil {
		s.onSync(elapsed)
	}
	return nil
}

// StoreLog stores one entry.
func (s *logStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries durably. They must directly follow the last one.
func (s *logStore) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	if err := failpoint.Inject("replica/before-log-write"); err != nil {
		s.failWith(err)
		return err
	}
	// Skip the check for a lost data folder if these entries replace deleted ones, because DeleteRange has just made that
	// check.
	replacesDeleted := s.deletedFrom.Swap(0) == logs[0].Index
	if !replacesDeleted && s.isLost() {
		return errLost
	}
	s.mu.Lock()
	err := s.storeLogs(logs)
	s.full.Store(errors.Is(err, errNoRoom))
	s.mu.Unlock()
	if err != nil {
		return err
	}
	if err := failpoint.Inject("replica/after-log-write"); err != nil {
		s.failWith(err)
		return err
	}
	s.recent.add(logs)
	s.stored.notify()
	select {
	case s.growth <- struct{}{}:
	default:
	}
	return nil
}

func (s *logStore) isLost() bool { return s.lost != nil && s.lost() != nil }

func (s *logStore) storeLogs(logs []*raft.Log) error {
	next := s.tail.Load().last + 1
	if next == 1 {
		next = logs[0].Index // an empty log can start at any index
	}
	size := 0
	for i, l := range logs {
		n := len(l.Data) + len(l.Extensions)
		if l.Index != next+uint64(i) {
			return fmt.Errorf("entry %d cannot follow entry %d in the log", l.Index, next+uint64(i)-1)
		}
		if n > maxEntry {
			return fmt.Errorf("entry %d has %d bytes, the limit is %d", l.Index, n, maxEntry)
		}
		size += n + partsOf(n)*(recordHeader+recordKey+leafElement)
	}
	before := s.tail.Load().bytes
	err := s.update(size+size/4+minFreeForEntries, func(tx *bbolt.Tx, t *tail) error {
		b := tx.Bucket(logBucket)
		if cap(s.buf) < size {
			s.buf = make([]byte, 0, size)
		}
		buf := s.buf[:0]
		for _, l := range logs {
			start := len(buf)
			buf = appendRecords(buf, l)
			recs := buf[start:]
			for part := uint16(0); len(recs) > 0; part++ {
				rec := recs[:min(len(recs), recordHeader+payloadOf(sizeOf(l)))]
				recs = recs[len(rec):]
				if err := b.Put(logKey(l.Index, part), rec); err != nil {
					return err
				}
				t.records++
				t.bytes += uint64(len(rec))
				t.sum += uint64(binary.LittleEndian.Uint32(rec[4:]))
			}
		}
		if t.first == 0 {
			t.first = logs[0].Index
		}
		t.last = logs[len(logs)-1].Index
		return nil
	})
	if cap(s.buf) > maxReusedBuffer {
		s.buf = nil
	}
	if err == nil {
		s.bytesSinceSnapshot.Add(s.tail.Load().bytes - before)
	}
	return err
}

// setDurable records that the database is durable up to index, so the log may be trimmed to there.
func (s *logStore) setDurable(index uint64) {
	for {
		old := s.durable.Load()
		if old >= index || s.durable.CompareAndSwap(old, index) {
			return
		}
	}
}

// DeleteRange deletes the entries in the range [low, high], which must be at the start or end of the log. At the
// start, it keeps entries that are not durable in the database yet. It uses small transactions, so that writes can
// continue in between. The log has no gaps after any of these transactions.
func (s *logStore) DeleteRange(low, high uint64) error {
	t := s.tail.Load()
	if t.first == 0 || high < t.first || low > t.last || low > high {
		return nil
	}
	durable := s.durable.Load()
	if fromBegin := low <= t.first && (high < t.last || low <= durable); fromBegin {
		if err := failpoint.Inject("replica/before-log-trim"); err != nil {
			return err
		}
		for high = min(high, durable); ; {
			done, err := s.deleteBatch(func(t *tail) (uint64, uint64) { return t.first, s.trimmableTo(t, high) }, false)
			if done || err != nil {
				return err
			}
		}
	}
	if high < t.last {
		return fmt.Errorf("entries %d to %d are in the middle of the log", low, high)
	}
	if s.applied != nil && low <= s.applied() {
		// Applied entries must never be deleted, because they were acknowledged to clients. A leader can only lack them if
		// a majority of the nodes has lost data.
		err := fmt.Errorf("the leader lacks the acknowledged entries from %d on, and %s may be their last copy; the other nodes have lost data. "+
			"Keep this data folder, and see Snapshots and clones in the runbooks", low, s.path)
		s.failWith(err)
		return err
	}
	// Check the data folder and allocate space before deleting. When a new leader overwrites entries, raft deletes the old
	// entries and then stores the new ones. If storing failed, raft would assume that the old entries still exist, and the
	// node would never catch up.
	if s.isLost() {
		return errLost
	}
	s.mu.Lock()
	err := s.makeRoom(overwriteRoom)
	s.mu.Unlock()
	if err != nil {
		return fmt.Errorf("%s: %w", s.path, err)
	}
	s.recent.forget()
	s.deletedFrom.Store(low)
	for {
		done, err := s.deleteBatch(func(t *tail) (uint64, uint64) { return max(low, t.first), t.last }, true)
		if done || err != nil {
			return err
		}
	}
}

// trimmableTo returns the highest index up to which the log can be trimmed, capped at `high`. If a snapshot
// replaces the whole log, all entries can be deleted. Otherwise, entries that other nodes still need are kept,
// unless the log has become too large.
func (s *logStore) trimmableTo(t *tail, high uint64) uint64 {
	if high >= t.last {
		return t.last
	}
	if failpoint.Inject("replica/small-log") != nil {
		return high
	}
	if from, ok := s.transfers.oldest(); ok && t.bytes < maxRetainedLog {
		return min(high, max(from, 1)-1) // raft also needs the entry at that index
	}
	return high
}

// deleteBatch deletes a batch of entries from the range that the callback returns. If `backwards` is true, it
// starts at the end of the range. `done` reports whether the whole range is deleted.
func (s *logStore) deleteBatch(which func(*tail) (low, high uint64), backwards bool) (done bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.tail.Load()
	low, high := which(now)
	if now.first == 0 || low > high {
		return true, nil
	}
	err = s.update(minFreeForOthers, func(tx *bbolt.Tx, t *tail) error {
		b := tx.Bucket(logBucket)
		c := b.Cursor()
		keys := make([]byte, 0, trimRecords*recordKey)
		step, from := c.Next, func() ([]byte, []byte) { return c.Seek(logKey(low, 0)) }
		if backwards {
			step, from = c.Prev, c.Last
		}
		edge := uint64(0) // last entry that had records deleted
		for k, v := from(); k != nil; k, v = step() {
			index, _ := splitKey(k)
			// Delete only whole entries, until the limit is reached.
			if index < low || index > high || index != edge && len(keys) >= trimRecords*recordKey {
				break
			}
			edge = index
			keys = append(keys, k...)
			t.records--
			t.bytes -= uint64(len(v))
			t.sum -= uint64(binary.LittleEndian.Uint32(v[4:]))
		}
		for ; len(keys) > 0; keys = keys[recordKey:] {
			if err := b.Delete(keys[:recordKey]); err != nil {
				return err
			}
		}
		switch {
		case t.records == 0:
			t.first, t.last = 0, 0
		case backwards:
			t.last = edge - 1
		default:
			t.first = edge + 1
		}
		done = edge == high && !backwards || edge == low && backwards
		return nil
	})
	return done, err
}

// releasePages releases the file's pages that were read through bbolt's memory map. They stay in the system's
// page cache but no longer count as memory of this process.
func (s *logStore) releasePages() {
	_ = s.db.View(func(tx *bbolt.Tx) error { // a transaction prevents bbolt from remapping the file
		data := (*byte)(unsafe.Add(unsafe.Pointer(nil), s.db.Info().Data))
		return platform.ReleasePages(unsafe.Slice(data, tx.Size()))
	})
}
