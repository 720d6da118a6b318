package incidents

import (
	"time"

	"github.com/nacre-server/nacre/server/domain/timeline"
)

// minGap is the usual time between two batches. A shorter pause is no gap.
const minGap = 10 * time.Second

// followsGap reports whether no node has observed the cluster for a while between the last batch and the start of this node's own
// observation.
func (r *Recorder) followsGap(stored timeline.Head) bool {
	usual := minGap
	if r.joinedLeader { // that leader was observing, and stores nothing between heartbeats unless something happens
		usual += heartbeat
	}
	return !stored.Idle && r.sinceMs-stored.AtMs > usual.Milliseconds()
}
