package audit

import (
	"context"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
)

// blockedFile is a file whose writes block until the `disk` channel is closed.
type blockedFile struct {
	file
	disk chan struct{}
}

func (f blockedFile) Write(p []byte) (int, error) {
	<-f.disk
	return f.file.Write(p)
}

// runWithBlockedDisk runs a log whose writes block until the `disk` channel is closed. `cancel` stops Run, and
// `ended` is closed when Run returns.
func runWithBlockedDisk(t *testing.T) (l *Log, disk chan struct{}, cancel context.CancelFunc, ended chan struct{}) {
	disk, ended = make(chan struct{}), make(chan struct{})
	l = open(t, Options{Dir: t.TempDir(), newFile: func(dir string, first uint64) (file, string, error) {
		f, path, err := newFile(dir, first)
		return blockedFile{f, disk}, path, err
	}})
	l.timeouts = defaultDiskTimeouts()
	ctx, cancel := context.WithCancel(t.Context())
	go func() { defer close(ended); l.Run(ctx) }()
	synctest.Wait()
	return l, disk, cancel, ended
}

func TestHungDiskBlocksWritersOnlyBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, disk, cancel, ended := runWithBlockedDisk(t)
		began := time.Now()
		for range maxQueuedEvents + 100 {
			l.Note("", journal.AuditRecord{Action: "login"}, nil)
		}
		if took := time.Since(began); took > 2*queueFullTimeout {
			t.Errorf("it took %v", took)
		}
		close(disk)
		synctest.Wait()
		l.Written(t.Context())
		cancel()
		<-ended
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		mustVerify(t, l.opts.Dir)
		page, err := Find(l.opts.Dir, Filter{Action: ActionGap}, 0, 10)
		if err != nil || len(page.Entries) != 1 || !strings.HasPrefix(page.Entries[0].Part, "100 lines") {
			t.Errorf("noted is %v, %v", page.Entries, err)
		}
	})
}

func TestHungDiskDoesNotBlockShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, disk, cancel, ended := runWithBlockedDisk(t)
		cancel()
		if err := l.Close(); err == nil {
			t.Error("all is said to be written")
		}
		close(disk)
		<-ended
	})
}

func TestEmptyLastFileIsNotTampering(t *testing.T) {
	dir := t.TempDir()
	l := open(t, Options{Dir: dir})
	stop := startLog(t, l)
	l.Note("", journal.AuditRecord{Action: "login"}, nil)
	stop()
	if err := os.WriteFile(pathOf(dir, mustVerify(t, dir).Lines+1), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	startLog(t, open(t, Options{Dir: dir}))()
	mustVerify(t, dir)
}

func TestTimeFilterHandlesClockGoingBack(t *testing.T) {
	now := clock.NewFixed(time.Unix(1e9, 0))
	l := open(t, Options{Clock: now})
	stop := startLog(t, l)
	for _, at := range []time.Duration{10 * time.Hour, 6 * time.Hour, 12 * time.Hour} {
		now.Set(time.Unix(1e9, 0).Add(at))
		l.Note("", journal.AuditRecord{Action: "login"}, nil)
	}
	stop()
	page, err := Find(l.opts.Dir, Filter{Action: "login", FromMs: time.Unix(1e9, 0).Add(8 * time.Hour).UnixMilli()}, 0, 10)
	if err != nil || len(page.Entries) != 2 {
		t.Errorf("found are %d, %v", len(page.Entries), err)
	}
}
