package consensus

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/fault"
	peercall "github.com/nacre-server/nacre/server/cluster/peer"
)

// closePeerPort makes the calls of some nodes to another one time out. Raft's own connections still work.
func (w *network) closePeerPort(of *member, callers ...*member) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.on = func(from, to, _ string, _ bool) error {
		if to == of.id && slices.ContainsFunc(callers, func(m *member) bool { return m.id == from }) {
			return fault.New(fault.Unavailable, "request to node at 192.0.2.1:9849 timed out").WithCode(peercall.NoAnswer)
		}
		return nil
	}
}

func TestLeaderThatMostVotersCannotReachHandsOver(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, useProductionTimeouts)
	old := c.leader(c.members...)
	rest := c.followers(old)
	c.network.closePeerPort(old, rest...)
	await.True(t, "another node leads", func() bool { return c.leader(c.members...) != old })
	await.True(t, "the node blames its own port", func() bool {
		return strings.Contains(fmt.Sprint(old.Ready()), "cannot reach the peer port of this node")
	})
	for i, m := range rest {
		await.Until(t, m.Ready)
		await.Until(t, func() error {
			_, err := m.group.Submit(t.Context(), command(uint64(i), 10))
			return err
		})
	}
	c.network.closePeerPort(old)
	await.Until(t, old.Ready)
}

// The node still gets the entries that others write, so only its calls show the fault.
func TestFollowerThatCannotReachLeaderSaysSo(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, useProductionTimeouts)
	leader := c.leader(c.members...)
	cut := c.followers(leader)[0]
	c.network.closePeerPort(leader, cut)
	w := c.write(leader)
	defer w.end()
	await.Until(t, func() error {
		const want = "this node cannot reach the leader: request to node at 192.0.2.1:9849 timed out"
		if err := cut.Ready(); err == nil || !strings.Contains(fault.TextOf(err), want) {
			return fmt.Errorf("Ready returns %v", err)
		}
		return nil
	})
	c.network.closePeerPort(leader)
	await.Until(t, cut.Ready)
}
