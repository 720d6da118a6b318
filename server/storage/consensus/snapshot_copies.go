package consensus

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// firstCopyPause is the first pause before the database is copied again. The pause applies to a node that
	// did not accept the previous copy, or to all nodes if copying failed. It doubles each time, up to
	// maxCopyPause. Without the pause, raft would retry every few ms.
	firstCopyPause = time.Second
	maxCopyPause   = 2 * time.Minute
	// copyTTL is how long a copy is kept after it was last opened, so that a retried transfer can reuse it.
	copyTTL = 5 * time.Minute

	// catchUpTimeout is how long the log entries that follow a snapshot are kept for the node that received it.
	catchUpTimeout = time.Minute
	// maxRetainedLog limits how much of the log is kept for nodes that received a snapshot, in bytes.
	maxRetainedLog = 1 << 30
)

// nextPause returns the next pause of the backoff.
func nextPause(pause time.Duration) time.Duration {
	return min(max(2*pause, firstCopyPause), maxCopyPause)
}

// transferStarts records, for each snapshot being sent, the log index at which the receiver will resume. The index
// is recorded before the database is copied. If the log were trimmed past it in the meantime, the receiver would
// need another snapshot, and this could repeat forever.
type transferStarts struct {
	mu  sync.Mutex
	all []*transferStart
}

type transferStart struct {
	index uint64
	ended time.Time // zero until the snapshot has been sent
}

// at registers a transfer whose receiver will resume at index. The caller must call `end` when the snapshot has
// been sent or has failed.
func (s *transferStarts) at(index uint64) (end func()) {
	b := &transferStart{index: index}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, b)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		b.ended = clock.Mono()
	}
}

// oldest returns the lowest index that a node may still need. ok is false if there is none.
func (s *transferStarts) oldest() (index uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(b *transferStart) bool { return !b.ended.IsZero() && elapsed(b.ended) > catchUpTimeout })
	for _, b := range s.all {
		if !ok || b.index < index {
			index, ok = b.index, true
		}
	}
	return index, ok
}

// copies manages the copies of the database that are sent to other nodes. It keeps the last copy until a node
// has accepted it, because a copy costs as much disk space and time as the whole database.
type copies struct {
	makeMu sync.Mutex // held while a copy is made and during the pause before it

	mu     sync.Mutex // guards the fields below
	dir    string     // folder of the last copy; empty if there is none
	index  uint64     // last entry in the copy
	expiry *time.Timer
	pause  time.Duration // backoff after a failed attempt
	ended  time.Time     // when the attempt failed
}

const copyFile = "image"

// openCopy opens a copy of the database that contains all entries up to minIndex. It also returns the copy's
// folder and index.
func (s *snapshots) openCopy(minIndex uint64) (f *os.File, dir string, index uint64, err error) {
	c := &s.copies
	c.makeMu.Lock()
	defer c.makeMu.Unlock()
	if f, dir, index = c.open(minIndex); f != nil {
		return f, dir, index, nil
	}
	if err := s.waitBackoff(); err != nil {
		return nil, "", 0, err
	}
	c.drop("") // delete the old copy first, because the disk may not have room for two
	if dir, err = os.MkdirTemp(s.dir, "send-"); err != nil {
		return nil, "", 0, err
	}
	path := filepath.Join(dir, copyFile)
	index, err = s.database.Copy(s.ctx, path)
	if err == nil {
		f, err = os.Open(path)
	}
	c.recordAttempt(dir, index, err == nil)
	return f, dir, index, err
}

// waitBackoff waits for the backoff after a failed copy.
func (s *snapshots) waitBackoff() error {
	c := &s.copies
	c.mu.Lock()
	left := c.pause - elapsed(c.ended)
	c.mu.Unlock()
	over := time.NewTimer(left)
	defer over.Stop()
	select {
	case <-over.C:
		return nil
	case <-s.ctx.Done():
		return s.ctx.Err()
	}
}

// open opens the last copy if it contains all entries up to minIndex.
func (c *copies) open(minIndex uint64) (f *os.File, dir string, index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.dir == "" || c.index < minIndex {
		return nil, "", 0
	}
	f, err := os.Open(filepath.Join(c.dir, copyFile))
	if err != nil {
		return nil, "", 0
	}
	c.expiry.Reset(copyTTL)
	return f, c.dir, c.index
}

// recordAttempt records the result of an attempt to make a copy.
func (c *copies) recordAttempt(dir string, index uint64, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !ok {
		c.pause, c.ended = nextPause(c.pause), clock.Mono()
		_ = os.RemoveAll(dir)
		return
	}
	c.dir, c.index, c.pause = dir, index, 0
	c.expiry = time.AfterFunc(copyTTL, func() { c.drop(dir) })
}

// covers reports whether there is a copy that contains all entries up to minIndex.
func (c *copies) covers(minIndex uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.dir != "" && c.index >= minIndex
}

// drop deletes the copy in dir, or any copy if dir is "". Open files of the copy remain readable.
func (c *copies) drop(dir string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.dir == "" || dir != "" && dir != c.dir {
		return
	}
	c.expiry.Stop()
	_ = os.RemoveAll(c.dir)
	c.dir = ""
}
