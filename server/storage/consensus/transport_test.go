package consensus

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"
)

// The deadlock of raft's pipeline depends on a select within raft, so a test can't force it.
func TestReplicationIsNotPipelined(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	leader := c.leader(c.members...)
	id := c.followers(leader)[0].id
	p, err := leader.net.AppendEntriesPipeline(raft.ServerID(id), raft.ServerAddress(id))
	if err == nil {
		defer p.Close()
	}
	if !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
		t.Errorf("opening a pipeline returned %v", err)
	}
}
