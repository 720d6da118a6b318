package consensus

import (
	"math"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// Raft keeps contacting a removed node for a while. A node that starts in that time finds a leader, and gets its removal
// while it catches up. It must not count as having been ready, because only a node that never was asks to rejoin.
func TestNodeThatCatchesUpWithItsRemovalIsNeverReady(t *testing.T) {
	t.Parallel()
	// Raft tries only once to send the removal. That works if no idle request is in flight and no connection is stale.
	c := newStableCluster(t, func(cfg *Config) { cfg.commitTimeout = time.Hour })
	leader := c.leader(c.members...)
	gone := c.followers(leader)[0]
	c.kill(gone)
	leader.net.CloseStreams()

	c.network.disconnect(methodIndex, math.MaxInt64) // keeps the node from catching up
	gone = c.restart(gone)
	leader.publish(t, 0, 1, 10)
	await.True(t, "the node has the leader's log", func() bool {
		return leader.net.hasAcked(raft.ServerID(gone.id), leader.raft.Load().LastIndex())
	})
	await.True(t, "the node is catching up", func() bool { return gone.reads.failureOf(leader.id) != nil })

	if err := leader.Remove(t.Context(), gone.id, false); err != nil {
		t.Fatal(err)
	}
	c.network.disconnect(methodIndex, 0)
	await.True(t, "the node knows that it was removed", gone.Removed)
	if gone.WasReady() {
		t.Error("the removed node was ready for a moment; want never")
	}
}
