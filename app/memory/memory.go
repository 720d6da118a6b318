// Package memory keeps the Go heap small and within the memory limit of a container.
package memory

import (
	"context"
	"log/slog"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// gcHeadroom is how much the heap may grow beyond its live objects before a collection.
	gcHeadroom = 20 << 20
	// minGCPercent and maxGCPercent limit the resulting GC percentage: a large heap may always grow by a fifth
	// before a collection, and a small heap at most to 3.5 times its size.
	minGCPercent, maxGCPercent = 20, 250
	gcTuneInterval             = time.Second
)

const (
	// limitShare is the share of a container's memory limit that Go may use. SQLite and kernel buffers need
	// the rest.
	limitShare = 0.9
	// limitInterval is how often the limit is read again, because Kubernetes can change it at runtime.
	limitInterval = time.Minute
)

// Limit keeps the Go heap below the container's memory limit (cgroup v1 or v2) until ctx ends, so that
// the kernel doesn't kill the process. GOMEMLIMIT takes precedence.
func Limit(ctx context.Context, log *slog.Logger) {
	limit, err := memlimit.Set(memlimit.WithRatio(limitShare), memlimit.WithRefreshInterval(ctx, limitInterval))
	switch {
	case err != nil:
		log.Debug("no memory limit found", "error", err)
	case limit < math.MaxInt64:
		log.Info("memory limit set", "mib", limit>>20, "GOMEMLIMIT", os.Getenv("GOMEMLIMIT"))
	}
}

// Tune lets the heap grow by a constant amount instead of a percentage, until ctx ends. Live memory is
// mostly configuration content, which is cheap to scan, so doubling it would be a waste. Only the part with pointers,
// as of a large fleet, gets more room, because it makes each collection expensive. If GOGC is set, Tune does nothing.
func Tune(ctx context.Context) error {
	if os.Getenv("GOGC") != "" {
		return nil
	}
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	set := 100
	defer debug.SetGCPercent(set)
	// A percentage that is a second old would multiply a burst of live memory, so each collection renews it, too.
	collected := make(chan struct{}, 1)
	collected <- struct{}{}
	for {
		metrics.Read(heap)
		if p := gcPercent(heap[0].Value.Uint64(), heap[1].Value.Uint64()); p != set {
			debug.SetGCPercent(p)
			set = p
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(gcTuneInterval):
		case <-collected:
			runtime.AddCleanup(new(*byte), func(c chan struct{}) { c <- struct{}{} }, collected)
		}
	}
}

// gcPercent returns the GC percentage for the live and the scannable bytes of the heap. The result changes in steps,
// because each change causes a brief stop-the-world pause.
func gcPercent(live, scannable uint64) int {
	// The scannable bytes include the garbage since the last collection, which must not postpone the next one forever.
	headroom := max(gcHeadroom, min(scannable/2, live))
	p := int(100 * headroom / max(live, 1<<20))
	p -= p % 5
	return min(max(p, minGCPercent), maxGCPercent)
}

// CurrentLimit returns the limit of Go's memory in bytes, or 0 if there is none.
func CurrentLimit() int64 {
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
		return limit
	}
	return 0
}

// Usage returns the memory that a garbage collection can't free.
func Usage() capacity.Memory {
	samples := []metrics.Sample{
		{Name: "/gc/cycles/total:gc-cycles"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"},
		{Name: "/memory/classes/metadata/other:bytes"},
		{Name: "/memory/classes/other:bytes"},
	}
	metrics.Read(samples)
	m := capacity.Memory{Collections: samples[0].Value.Uint64()}
	for _, s := range samples[1:] {
		m.Live += int64(s.Value.Uint64())
	}
	return m
}
