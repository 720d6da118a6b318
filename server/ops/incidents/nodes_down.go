package incidents

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// restartNoticeTime is how long a node waits for the leader to store the restart of a node that it saw going down. Without a
// restart, the node may only have been out of this node's reach, so its failure isn't stored.
const restartNoticeTime = time.Minute

// witnessed is a node that went down while this node couldn't store anything.
type witnessed struct {
	timeline.Node
	// lastDownMs is when it was last known to be down.
	lastDownMs int64
}

// noteNodesDown remembers the nodes that go down during an outage. The failure that costs the quorum can't be stored until a
// node is back, and the leader of that time may be the very node that failed.
func (r *Recorder) noteNodesDown() {
	if r.cfg.UnstoredDown == nil {
		return
	}
	for _, n := range r.cfg.UnstoredDown() {
		r.witnessed[n.ID] = witnessed{n, clock.Millis(r.cfg.Clock)}
	}
}

// storeNodesDown stores the witnessed failures of the nodes that have restarted since. The leader stores those of nodes that are
// still down.
func (r *Recorder) storeNodesDown(ctx context.Context) error {
	if len(r.witnessed) == 0 {
		return nil
	}
	if err := r.cfg.Strong(ctx); err != nil {
		return err
	}
	stored := r.cfg.Timeline.Head().Nodes
	for _, id := range slices.Sorted(maps.Keys(r.witnessed)) {
		w := r.witnessed[id]
		i := slices.IndexFunc(stored, func(n timeline.Node) bool { return n.ID == id })
		switch {
		case i < 0, stored[i].DownMs != 0:
		case stored[i].StartedMs != w.StartedMs:
			if err := r.cfg.Timeline.AddNodeDown(ctx, w.Node); err != nil {
				return err
			}
		case clock.Millis(r.cfg.Clock)-w.lastDownMs < restartNoticeTime.Milliseconds():
			continue
		}
		delete(r.witnessed, id)
	}
	return nil
}

// downTime returns the time for the event of a node that the leader finds down. Unless the leader has witnessed the failure, it
// may not have seen the node for a long time, and only knows that the failure is recent.
func (r *Recorder) downTime(nowMs int64, n *timeline.Node) int64 {
	if w, ok := r.witnessed[n.ID]; ok {
		return w.DownMs
	}
	return max(n.DownMs, nowMs-health.FailureWindow.Milliseconds())
}
