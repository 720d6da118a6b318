package consensus

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/platform"
)

// This package's keys in the stable store, next to raft's.
var (
	keyNodeID = []byte("nacre/node")
	keyMark   = []byte("nacre/snapshot")
)

const snapshotDir = "snapshots"

// mark is the metadata of a snapshot. The state itself is the database, which is only copied when a snapshot
// must be sent. The mark is kept in the stable store, so that it has a checksum and can't be lost separately
// from the log.
type mark struct {
	ID            string `json:"id"`
	Index         uint64 `json:"index"`
	Term          uint64 `json:"term"`
	Configuration []byte `json:"configuration"` // in raft's encoding
	ConfigIndex   uint64 `json:"configIndex"`
	// DatabaseIndex is the index up to which the database was durable, or the index of a received copy. It can be
	// higher than Index. It can also be lower, if the entries in between change nothing.
	DatabaseIndex uint64 `json:"image"`
	// AtMs is when this node started the snapshot, in Unix milliseconds. A stored mark can lack it.
	AtMs int64 `json:"at,omitempty"`
	// Received means that the state is in the file named ID and has not replaced the database yet.
	Received bool `json:"received,omitempty"`
}

func (m *mark) meta(size int64) *raft.SnapshotMeta {
	return &raft.SnapshotMeta{
		Version: raft.SnapshotVersionMax, ID: m.ID, Index: m.Index, Term: m.Term,
		Configuration: raft.DecodeConfiguration(m.Configuration), ConfigurationIndex: m.ConfigIndex, Size: size,
	}
}

// snapshots implements raft.SnapshotStore on top of the database. It stores only the mark of the last snapshot.
type snapshots struct {
	dir      string // for copies that are being sent or received
	log      *logStore
	database Database
	// ctx ends when the node stops. That cancels long database calls.
	ctx context.Context
	// free returns the free disk space for dir in bytes.
	free func(dir string) (uint64, error)

	copies copies

	markMu sync.Mutex // held while a mark is written

	mu   sync.Mutex // guards last
	last *mark      // nil if there is none
}

var _ raft.SnapshotStore = (*snapshots)(nil)

// openSnapshots reads the last mark and deletes leftover files of interrupted transfers.
func openSnapshots(dir string, log *logStore, database Database) (*snapshots, error) {
	s := &snapshots{dir: filepath.Join(dir, snapshotDir), log: log, database: database, ctx: context.Background(), free: freeDiskSpace}
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	b, err := log.Get(keyMark)
	if err != nil {
		return nil, err
	}
	if len(b) > 0 {
		s.last = &mark{}
		if err := json.Unmarshal(b, s.last); err != nil {
			return nil, fmt.Errorf("read last snapshot mark: %w", err)
		}
	}
	files, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		if s.last != nil && s.last.Received && (f.Name() == s.last.ID || strings.HasPrefix(f.Name(), s.last.ID+"-")) {
			continue // the received snapshot and SQLite's files next to it
		}
		// An interrupted transfer to another node leaves a folder with a copy.
		if err := os.RemoveAll(filepath.Join(s.dir, f.Name())); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func freeDiskSpace(dir string) (uint64, error) {
	d, err := platform.DiskOf(dir)
	return d.Free, err
}

// storeMark stores m as the last mark. It returns an error if m is older than the last mark, which happens if
// a snapshot was received in the meantime.
func (s *snapshots) storeMark(m mark) error {
	s.markMu.Lock()
	defer s.markMu.Unlock()
	if last := s.mark(); last != nil && m.Index < last.Index {
		return fmt.Errorf("the snapshot at entry %d is older than the last one, at entry %d", m.Index, last.Index)
	}
	b, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if err := s.log.Set(keyMark, b); err != nil {
		return err
	}
	s.mu.Lock()
	s.last = &m
	s.mu.Unlock()
	return nil
}

// mark returns the mark of the last snapshot, or nil if there is none.
func (s *snapshots) mark() *mark {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.last
}

// Create starts a snapshot. If the sink is closed without data, the snapshot is this node's own database.
// Otherwise, the snapshot was received from the leader.
func (s *snapshots) Create(_ raft.SnapshotVersion, index, term uint64, configuration raft.Configuration,
	configIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &sink{s: s, mark: mark{
		ID: fmt.Sprintf("%d-%d", term, index), Index: index, Term: term,
		Configuration: raft.EncodeConfiguration(configuration), ConfigIndex: configIndex, AtMs: clock.Millis(s.log.clock),
	}}, nil
}

// List returns the last snapshot.
func (s *snapshots) List() ([]*raft.SnapshotMeta, error) {
	if m := s.mark(); m != nil {
		return []*raft.SnapshotMeta{m.meta(0)}, nil
	}
	return nil, nil
}

// Open returns the snapshot's content: a copy of the current database, which may be newer than the snapshot.
// The receiver skips log entries that the copy already contains. For a received snapshot that has not replaced
// the database yet, it returns only the mark.
func (s *snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	m := s.mark()
	if m == nil || m.ID != id {
		return nil, nil, fmt.Errorf("snapshot %s not found", id)
	}
	if m.Received {
		// Don't open the file here: closing it after it has become the database would release SQLite's locks.
		return m.meta(0), &reader{Reader: bytes.NewReader(nil), close: func() error { return nil }, mark: *m}, nil
	}
	return s.copy(*m)
}

func (s *snapshots) copy(m mark) (*raft.SnapshotMeta, io.ReadCloser, error) {
	end := s.log.transfers.at(m.Index)
	f, dir, index, err := s.openCopy(m.DatabaseIndex)
	if err != nil {
		end()
		return nil, nil, err
	}
	info, err := f.Stat()
	if err != nil {
		end()
		return nil, nil, errors.Join(err, f.Close())
	}
	// Use the newest mark that the copy covers. Raft continues with the log from there, and older entries may
	// already be trimmed.
	if now := s.mark(); now != nil && !now.Received && now.DatabaseIndex <= index && now.Index > m.Index {
		m = *now
	}
	size, sum := info.Size(), crc32.New(castagnoli)
	return m.meta(frameHead + size + frameEnd), &reader{
		Reader: io.MultiReader(
			bytes.NewReader(encodeFrame(index, size)),
			io.TeeReader(io.LimitReader(f, size), sum),
			&lazyReader{func() []byte { return binary.LittleEndian.AppendUint32(nil, sum.Sum32()) }, nil},
		),
		close: sync.OnceValue(func() error { end(); return f.Close() }),
		mark:  m, copy: dir,
	}, nil
}

// reader is an open snapshot.
type reader struct {
	io.Reader
	close func() error
	mark  mark
	copy  string // folder of the copy being read; empty for a received snapshot
}

// Close closes the snapshot. It can be called more than once.
func (r *reader) Close() error { return r.close() }

// lazyReader calls its `make` function on the first read and serves the bytes that it returns.
type lazyReader struct {
	make func() []byte
	r    *bytes.Reader
}

func (l *lazyReader) Read(b []byte) (int, error) {
	if l.r == nil {
		l.r = bytes.NewReader(l.make())
	}
	return l.r.Read(b)
}

// Snapshots are sent in a frame: "NACRESNP", version u32, CRC32C u32 of the rest of the header, index of the
// database u64, size of the copy u64, the copy, its CRC32C u32; all little endian.
const (
	frameMagic   = "NACRESNP"
	frameVersion = 1
	frameHead    = 32
	frameEnd     = 4
)

func encodeFrame(index uint64, size int64) []byte {
	b := append(make([]byte, 0, frameHead), frameMagic...)
	b = binary.LittleEndian.AppendUint32(b, frameVersion)
	b = binary.LittleEndian.AppendUint32(b, 0)
	b = binary.LittleEndian.AppendUint64(b, index)
	b = binary.LittleEndian.AppendUint64(b, uint64(size))
	binary.LittleEndian.PutUint32(b[12:], crc32.Checksum(b[16:], castagnoli))
	return b
}

// checkFrame verifies a complete frame and returns the index of the database in it.
func checkFrame(name string, f io.ReaderAt, total int64) (index uint64, err error) {
	damage := func(at int64, detail string) error { return &CorruptError{File: name, Offset: at, Detail: detail} }
	head := make([]byte, frameHead)
	if n, err := f.ReadAt(head, 0); n < frameHead {
		return 0, errors.Join(damage(int64(n), "truncated snapshot header"), err)
	}
	switch {
	case string(head[:8]) != frameMagic || binary.LittleEndian.Uint32(head[8:]) != frameVersion:
		return 0, damage(0, "unsupported snapshot format")
	case binary.LittleEndian.Uint32(head[12:]) != crc32.Checksum(head[16:], castagnoli):
		return 0, damage(12, "snapshot header checksum mismatch")
	}
	size := binary.LittleEndian.Uint64(head[24:])
	if total < frameHead+frameEnd || size != uint64(total-frameHead-frameEnd) {
		return 0, damage(total, fmt.Sprintf("the snapshot has %d bytes, but its database should have %d", total, size))
	}
	sum := crc32.New(castagnoli)
	if _, err := io.Copy(sum, io.NewSectionReader(f, frameHead, int64(size))); err != nil {
		return 0, err
	}
	end := make([]byte, frameEnd)
	if _, err := f.ReadAt(end, frameHead+int64(size)); err != nil && err != io.EOF {
		return 0, err
	}
	if binary.LittleEndian.Uint32(end) != sum.Sum32() {
		return 0, damage(frameHead, "snapshot database checksum mismatch")
	}
	return binary.LittleEndian.Uint64(head[16:]), nil
}

// receivedSnapshot describes a snapshot that was received and verified. Raft gets this value as JSON instead
// of the content, so that it isn't blocked while the content is copied and verified.
type receivedSnapshot struct {
	File          string `json:"file"`  // in the snapshots folder: the database without its frame
	DatabaseIndex uint64 `json:"image"` // last entry in the database
}

// verifyReceived verifies the received snapshot of size bytes in f and closes f. It changes no data of this
// node, so a rejected snapshot has no effect.
func (s *snapshots) verifyReceived(f *os.File, size int64) (receivedSnapshot, error) {
	name := f.Name()
	index, err := checkFrame(name, f, size)
	if err == nil {
		err = removeFrame(f, size)
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return receivedSnapshot{}, err
	}
	return receivedSnapshot{File: filepath.Base(name), DatabaseIndex: index}, s.database.Verify(s.ctx, name)
}

// removeFrame removes the frame around the database in f and syncs the file. It moves the data within the file,
// because the disk may not have room for a second copy.
func removeFrame(f *os.File, size int64) error {
	database := size - frameHead - frameEnd
	if _, err := io.Copy(io.NewOffsetWriter(f, 0), io.NewSectionReader(f, frameHead, database)); err != nil {
		return err
	}
	return errors.Join(f.Truncate(database), f.Sync())
}

// install replaces the database with a received snapshot and records that in the mark. It can be repeated after
// a crash.
func (s *snapshots) install(database Database, m mark) error {
	path := filepath.Join(s.dir, m.ID)
	_, err := os.Stat(path)
	if installed := errors.Is(err, os.ErrNotExist) && database.Written() == m.DatabaseIndex; !installed {
		if err := database.Replace(s.ctx, path); err != nil {
			return err
		}
	}
	if got := database.Written(); got != m.DatabaseIndex {
		return fmt.Errorf("the database is at entry %d after the restore, expected %d", got, m.DatabaseIndex)
	}
	m.Received = false
	return s.storeMark(m)
}

// sink receives a snapshot.
type sink struct {
	s             *snapshots
	mark          mark
	databaseIndex uint64 // for a snapshot of this node: index up to which the database is durable

	received []byte // the JSON of the receivedSnapshot; empty for a snapshot of this node
	closed   bool
}

// ID returns the snapshot's ID.
func (k *sink) ID() string { return k.mark.ID }

// Write appends to the JSON of the receivedSnapshot.
func (k *sink) Write(b []byte) (n int, err error) {
	k.received = append(k.received, b...)
	return len(b), nil
}

// Close stores the mark of the snapshot. The file of a received snapshot is already complete.
func (k *sink) Close() error {
	if k.closed {
		return nil
	}
	k.closed = true
	if len(k.received) == 0 {
		k.mark.DatabaseIndex = k.databaseIndex
		return k.s.storeMark(k.mark)
	}
	return k.receive()
}

func (k *sink) receive() error {
	var a receivedSnapshot
	if err := json.Unmarshal(k.received, &a); err != nil {
		return fmt.Errorf("unexpected snapshot received: %w", err)
	}
	path := filepath.Join(k.s.dir, k.mark.ID)
	if err := os.Rename(filepath.Join(k.s.dir, a.File), path); err != nil {
		return err
	}
	k.mark.DatabaseIndex, k.mark.Received = a.DatabaseIndex, true
	err := platform.SyncDir(k.s.dir)
	if err == nil {
		err = k.s.storeMark(k.mark)
	}
	if err != nil {
		_ = os.Remove(path)
	}
	return err
}

// Cancel discards the snapshot.
func (k *sink) Cancel() error {
	k.closed = true
	return nil
}
