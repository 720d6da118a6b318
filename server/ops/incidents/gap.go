package incidents

import "github.com/nacre-server/nacre/server/domain/timeline"

// followsGap reports whether no node has observed the cluster for a while between the last batch and the start of this node's own
// observation. The time between two batches is too short to count.
func (r *Recorder) followsGap(stored timeline.Head) bool {
	usual := r.cfg.Interval
	if r.joinedLeader { // that leader was observing, and stores nothing between heartbeats unless something happens
		usual += heartbeat
	}
	return !stored.Idle && r.sinceMs-stored.AtMs > usual.Milliseconds()
}
