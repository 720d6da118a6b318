package memory

import (
	"context"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/platform"
)

const (
	// loadInterval is the time over which the CPU time of the process is measured.
	loadInterval = time.Second
	// minLoad is the CPU time per interval from which the process counts as loaded.
	minLoad = 30 * time.Millisecond
	// A load has ended after quietIntervals in a row with less than its peak divided by quietShare. The limit is
	// relative, because heartbeats keep a large server busy all the time.
	quietIntervals, quietShare = 3, 4
	// workPerRelease limits the cost of releases, which grows with the heap: between two of them, the process
	// must have used this multiple of the first one's CPU time.
	workPerRelease = 3
)

// Release returns unused memory to the operating system whenever a load has ended, until ctx ends. Go alone would
// keep the garbage for two minutes, and room for further garbage forever.
func Release(ctx context.Context) {
	var l load
	for last := time.Duration(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(loadInterval):
		}
		now := platform.CPUTime()
		ended := l.add(now - last)
		if last = now; ended {
			runtime.GC() // pools are emptied by the second collection
			debug.FreeOSMemory()
			last = platform.CPUTime()
			l = load{lastRelease: last - now}
		}
	}
}

// load describes the CPU time that the process has used since the last release.
type load struct {
	total, peak time.Duration
	quiet       int           // intervals since the last one near the peak
	lastRelease time.Duration // CPU time of that release
}

// add records the CPU time of an interval, and reports whether memory should be released now.
func (l *load) add(used time.Duration) (ended bool) {
	l.total += used
	l.peak = max(l.peak, used)
	if l.quiet++; used >= l.peak/quietShare {
		l.quiet = 0
	}
	return l.quiet >= quietIntervals && l.peak >= minLoad && l.total >= workPerRelease*l.lastRelease
}
