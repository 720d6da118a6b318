package clusterquery

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
)

const (
	// stallTick is how often the process checks that it runs.
	stallTick = 500 * time.Millisecond
	// stallThreshold is the default of Config.StallThreshold.
	stallThreshold = time.Second
	// A node is unstable from unstableStalls stalls within stallWindow, until it has had none for stableAfter.
	unstableStalls = 3
	stallWindow    = time.Minute
	stableAfter    = 30 * time.Second
	// stallMemory is how long a silent node counts as stalled again, and not as down, if it was unstable before.
	stallMemory = 10 * time.Second
)

// stallMeter notices when this process doesn't run, for example while its machine swaps or is throttled. The node
// measures this itself, because its peers can't tell its stalls from their own.
type stallMeter struct {
	mu       sync.Mutex
	lastTick time.Time
	stalls   []time.Time // when each ended, oldest first
	unstable bool
}

// watchStalls runs the stall meter until ctx ends.
func (n *Nodes) watchStalls(ctx context.Context) {
	for {
		n.stalls.tick(clock.Mono(), cmp.Or(n.cfg.StallThreshold, stallThreshold))
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(stallTick):
		}
	}
}

// tick records a stall if the call is at least `threshold` late.
func (m *stallMeter) tick(now time.Time, threshold time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.lastTick.IsZero() && now.Sub(m.lastTick) >= stallTick+threshold {
		m.stalls = append(m.stalls, now)
	}
	m.lastTick = now
	if m.unstable && failpoint.Inject("bug/unstable-forever") != nil {
		return
	}
	m.stalls = slices.DeleteFunc(m.stalls, func(at time.Time) bool { return now.Sub(at) > stallWindow })
	hasRecent := len(m.stalls) > 0 && now.Sub(m.stalls[len(m.stalls)-1]) < stableAfter
	m.unstable = hasRecent && (m.unstable || len(m.stalls) >= unstableStalls)
}

// count returns the number of stalls in the last minute, or 0 if the node is stable.
func (m *stallMeter) count() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.unstable || failpoint.Inject("bug/blind-to-stalls") != nil {
		return 0
	}
	return len(m.stalls)
}
