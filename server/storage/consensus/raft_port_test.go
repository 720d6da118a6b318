package consensus

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
)

// firewalledStream is a Stream that can't connect to other nodes until `open` is set.
type firewalledStream struct {
	Stream
	open *atomic.Bool
}

func (s firewalledStream) Dial(id string, timeout time.Duration) (net.Conn, error) {
	if !s.open.Load() {
		return nil, errors.New("connection refused")
	}
	return s.Stream.Dial(id, timeout)
}

func TestNodeWithClosedRaftPortGetsNoVoteAndNamesPort(t *testing.T) {
	t.Parallel()
	var open atomic.Bool
	c := newCluster(t, 1, func(cfg *Config) { cfg.Cluster.Stream = firewalledStream{cfg.Cluster.Stream, &open} })
	leader, joining := c.members[0], c.start(fastDir(t))
	if err := errors.Join(joining.Adopt(leader.ClusterID()), leader.add(joining.id)); err != nil {
		t.Fatal(err)
	}
	address, _ := c.network.addressOf(joining.id)
	hasVote := func() bool { return len(leader.Voters()) == 2 }
	// The port is named after cutOffTimeout, which is longer than promotionDelay.
	await.True(t, "the node names its port", func() bool {
		return hasVote() || strings.Contains(fmt.Sprint(joining.Ready()), "raft port of this node at "+address)
	})
	if hasVote() {
		t.Fatal("a node without the log became a voter")
	}
	leader.publish(t, 0, 5, 10)

	open.Store(true)
	await.True(t, "the node is a voter", hasVote)
	await.Until(t, joining.Ready)
	checkSequence(t, c.waitEqual(leader, joining), 0, 5)
}
