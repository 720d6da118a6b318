package platform

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	writeBackStep  = 512 << 10
	writeBackPause = 5 * time.Millisecond
	// A step that ends within cleanStepTime had nothing to write.
	cleanStepTime = 100 * time.Microsecond
)

// WriteBack sends the changed pages of f to the disk in small steps with pauses, so that syncs of other files don't queue
// behind all of them. It makes nothing durable: a sync must follow. Treat an error like one of that sync.
func WriteBack(f *os.File) error {
	info, err := f.Stat()
	for at := int64(0); err == nil && at < info.Size(); at += writeBackStep {
		begin := clock.Mono()
		err = unix.SyncFileRange(int(f.Fd()), at, writeBackStep, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
		if clock.Mono().Sub(begin) > cleanStepTime {
			time.Sleep(writeBackPause)
		}
	}
	if errors.Is(err, unix.EIO) || IsFull(err) {
		return err
	}
	return nil // sandboxes and some file systems lack the call
}
