// Package audit writes the node's audit log: who changed what, and which requests were denied. Lines are only
// appended. Each contains a hash of itself and the previous line, which reveals changed, removed and inserted
// lines.
//
// The log wraps the journal, so it records every command submitted on this node, whatever API it came through.
// Callers only append to a queue; one goroutine writes the lines. DESIGN.md describes what is logged and what
// the log can't prove.
package audit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
)

const (
	// writeInterval is the maximum delay before a line is written.
	writeInterval = 100 * time.Millisecond
	// syncInterval is the maximum delay before a written line is durable.
	syncInterval = time.Second
	// maxQueuedEvents and maxQueuedBytes limit the queue, by number of events and by size of their commands.
	// When the queue is full, callers wait for at most queueFullTimeout.
	maxQueuedEvents = 16 << 10
	maxQueuedBytes  = 32 << 20
	// queueFullTimeout is how long callers wait for space in the queue. After that, the disk is considered hung,
	// and further events are dropped and counted.
	queueFullTimeout = time.Second
	// closeTimeout is how long Close waits for a hanging disk.
	closeTimeout = 3 * time.Second
	// flushThreshold is the queue length at which events are written immediately.
	flushThreshold = maxQueuedEvents / 4
)

// diskTimeouts limit how long callers wait for the disk: in Written, for space in the queue, and in Close.
type diskTimeouts struct{ written, queueFull, close time.Duration }

func defaultDiskTimeouts() diskTimeouts {
	return diskTimeouts{written: syncInterval, queueFull: queueFullTimeout, close: closeTimeout}
}

// Options configure a Log.
type Options struct {
	// Dir is the folder of the log files.
	Dir string
	// Keep is how long lines are kept, and MaxSize the maximum total size in bytes. The oldest lines are
	// deleted first. 0 means no limit.
	Keep    time.Duration
	MaxSize int64
	// Records returns the audit records for a command, or none if no user submitted the command. It is called by the
	// writing goroutine.
	Records func(via string, cmd journal.Command, out journal.Outcome) []journal.AuditRecord
	Clock   clock.Clock
	// Log receives errors about writing the audit log. Default: they are discarded.
	Log *slog.Logger

	newFile func(dir string, first uint64) (file, string, error) // replaced in tests
	mono    func() time.Time                                     // for durations; default clock.Mono
}

// Log is the audit log of a node. Start Run before events are logged. Otherwise, the queue fills up, callers
// wait, and further events are dropped.
type Log struct {
	opts     Options
	timeouts diskTimeouts

	mu         sync.Mutex // guards the fields below; only held briefly
	spaceFreed sync.Cond  // signals callers that wait for space in the queue
	queue      []event
	bytes      int
	closed     bool // callers no longer wait for space
	diskHangs  bool // callers don't wait for space; reset by the next successful write
	dropped    uint64
	running    atomic.Bool // Run has been called

	notEmpty      chan struct{}      // the queue is not empty
	flushNow      chan struct{}      // the queue must be written immediately
	flushRequests chan chan struct{} // requests to write the queue; the channel is closed when done
	stopped       chan struct{}      // closed when Run returns

	w     writer  // used only by the goroutine of Run
	first []event // events to write before the queue

	end     atomic.Pointer[lastLine] // last written line; nil if there is none
	checker checker
	health  health
}

// event is a queued event, which becomes zero or more lines.
type event struct {
	ms  int64
	via string
	// token is the name of the API token that was used.
	token string
	// An event is either a command or an action without a command. A command is stored in `cmd`, with its result in
	// `out` and `err`. Any other action is stored in `deed`.
	cmd  journal.Command
	out  journal.Outcome
	err  error
	deed *journal.AuditRecord
}

// Open opens the log in a folder and continues after its last line. If a crash left an incomplete last line,
// that line is removed and the removal is logged.
func Open(o Options) (*Log, error) {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.newFile == nil {
		o.newFile = newFile
	}
	if o.mono == nil {
		o.mono = clock.Mono
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, err
	}
	l := &Log{opts: o, timeouts: defaultDiskTimeouts(), notEmpty: make(chan struct{}, 1), flushNow: make(chan struct{}, 1), flushRequests: make(chan chan struct{}), stopped: make(chan struct{})}
	l.spaceFreed.L = &l.mu
	files, at, err := recoverEnd(o.Dir)
	if err != nil {
		return nil, err
	}
	l.w = writer{opts: &l.opts, end: &l.end, health: &l.health, files: files, next: at.next, after: at.after, retention: retention{last: o.mono(), newest: at.next - 1}}
	if at.damaged != "" {
		o.Log.Error("audit log ends unexpectedly, continuing in a new file; run nacre audit verify", "file", at.damaged)
	}
	if n := len(files); n > 0 && at.damaged == "" {
		if err := l.w.reopen(); err != nil {
			return nil, err
		}
		l.w.began = startTimeOf(files[n-1].path)
	}
	if at.incompleteBytes > 0 {
		l.first = []event{{ms: clock.Millis(o.Clock), deed: &journal.AuditRecord{
			Action: ActionCut, Part: fmt.Sprintf("removed %d bytes of an incomplete last line after an unclean shutdown", at.incompleteBytes),
		}}}
	}
	return l, nil
}

// Run writes the queue until ctx ends, and then the remaining events. Events that arrive later are written by
// Close.
func (l *Log) Run(ctx context.Context) {
	l.running.Store(true)
	defer close(l.stopped)
	l.w.write(append(l.first, event{ms: clock.Millis(l.opts.Clock), deed: &journal.AuditRecord{Action: ActionStart}}))
	l.first = nil
	sync := clock.NextTick(syncInterval)
	trim := time.NewTicker(time.Hour)
	defer trim.Stop()
	var spare []event
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
			continue
		case <-sync:
			sync = clock.NextTick(syncInterval)
			l.w.sync()
			l.w.checkPath()
			if !l.w.hasGap() {
				continue
			}
		case <-trim.C:
			l.w.trim()
			continue
		case done := <-l.flushRequests:
			spare = l.write(spare)
			close(done)
			continue
		case <-l.notEmpty:
			waitForBatch(ctx, l.flushNow)
		}
		spare = l.write(spare)
	}
	l.mu.Lock()
	l.closed = true
	l.spaceFreed.Broadcast()
	l.mu.Unlock()
	l.write(spare)
	l.w.sync()
}

// waitForBatch waits for writeInterval. It returns early if ctx ends, or if the `lots` channel signals that the
// queue must be written immediately.
func waitForBatch(ctx context.Context, lots <-chan struct{}) {
	t := time.NewTimer(writeInterval)
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-lots:
	case <-t.C:
	}
}

// write writes the queue. It returns a slice that can be reused for the next queue.
func (l *Log) write(spare []event) []event {
	l.mu.Lock()
	all := l.queue
	dropped := l.dropped
	l.queue, l.bytes, l.dropped = spare[:0], 0, 0
	l.spaceFreed.Broadcast()
	l.mu.Unlock()
	if dropped > 0 {
		l.w.writeFailed(errDiskHangs)
		l.w.recordLost(dropped)
	}
	l.w.write(all)
	l.mu.Lock()
	l.diskHangs = false
	l.mu.Unlock()
	clear(all)
	return all
}

// Written blocks until all previously queued events have been written or have failed. It returns early if ctx ends,
// and waits at most one second, because the disk may hang.
func (l *Log) Written(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, l.timeouts.written)
	defer cancel()
	done := make(chan struct{})
	signal(l.flushNow)
	select {
	case l.flushRequests <- done:
	case <-l.stopped:
		return
	case <-ctx.Done():
		return
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

var errDiskHangs = errors.New("writing to the disk timed out")

// Close writes the remaining events and closes the files. Call it once, after the context of Run has ended. It
// gives up if the disk hangs.
func (l *Log) Close() error {
	if l.running.Load() {
		late := time.NewTimer(l.timeouts.close)
		defer late.Stop()
		select {
		case <-l.stopped:
			l.Note("", journal.AuditRecord{Action: ActionStop}, nil)
		case <-late.C:
			return fmt.Errorf("write end of audit log: %w", errDiskHangs)
		}
	} else {
		l.w.write(l.first)
	}
	l.write(nil)
	l.w.sync()
	if l.w.file == nil {
		return nil
	}
	return l.w.file.Close()
}

// Note logs an action without a command. err is the reason if the action was denied, otherwise nil. It blocks
// only while the queue is full, for at most a second.
func (l *Log) Note(via string, d journal.AuditRecord, err error) {
	l.enqueue(event{via: via, deed: &d, err: err})
}

func (l *Log) enqueue(e event) {
	e.ms = clock.Millis(l.opts.Clock)
	l.mu.Lock()
	if !l.closed && l.queueFull() && !l.hasRoom() {
		l.dropped++
		l.mu.Unlock()
		return
	}
	l.queue = append(l.queue, e)
	l.bytes += len(e.cmd.Body)
	n, bytes := len(l.queue), l.bytes
	l.mu.Unlock()
	if n == 1 {
		signal(l.notEmpty)
	}
	if n == flushThreshold || bytes > maxQueuedBytes/4 {
		signal(l.flushNow)
	}
}

func (l *Log) queueFull() bool { return len(l.queue) >= maxQueuedEvents || l.bytes > maxQueuedBytes }

// hasRoom waits for space in the queue and reports whether there is any. The caller must hold mu.
func (l *Log) hasRoom() bool {
	late := false
	t := time.AfterFunc(l.timeouts.queueFull, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		late = true
		l.spaceFreed.Broadcast()
	})
	defer t.Stop()
	for !l.closed && l.queueFull() && !l.diskHangs {
		if late {
			l.health.setFailure(errDiskHangs, l.opts.mono())
			l.diskHangs = true // other callers don't have to wait either
			l.spaceFreed.Broadcast()
			break
		}
		l.spaceFreed.Wait()
	}
	return l.closed || !l.queueFull()
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Find searches this log, including all events queued before the call. See the function Find.
func (l *Log) Find(ctx context.Context, f Filter, before uint64, most int) (Page, error) {
	l.Written(ctx)
	return Find(l.opts.Dir, f, before, most)
}
