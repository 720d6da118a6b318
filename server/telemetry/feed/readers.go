package feed

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

// MaxReaders is the limit of concurrent readers. Each has a connection, a goroutine and buffers.
const MaxReaders = 500

type readers struct {
	active       atomic.Int64
	disconnected atomic.Uint64
}

// Enter counts a new reader. Call the returned function when the reader ends; further calls have no effect.
// Enter returns a Limited fault if there are too many readers.
func (f *Feed) Enter() (leave func(), err error) {
	if n := f.readers.active.Add(1); n > MaxReaders {
		f.readers.active.Add(-1)
		return nil, fault.New(fault.Limited, "limit of %d live feed readers reached", MaxReaders)
	}
	var once sync.Once
	return func() { once.Do(func() { f.readers.active.Add(-1) }) }, nil
}

// Full reports whether no more readers can enter.
func (f *Feed) Full() bool { return f.readers.active.Load() >= MaxReaders }

// Drained waits until there are no readers, or ctx ends.
func (f *Feed) Drained(ctx context.Context) {
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for f.readers.active.Load() > 0 {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// CutOff counts a reader that was disconnected because it was too slow.
func (f *Feed) CutOff() { f.readers.disconnected.Add(1) }

// Readers returns the number of current readers, and how many were disconnected as too slow since the start.
func (f *Feed) Readers() (now int64, cut uint64) {
	return f.readers.active.Load(), f.readers.disconnected.Load()
}
