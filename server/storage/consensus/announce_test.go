package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
)

// newAnnouncingCluster returns three nodes whose followers can learn of the last commit only from an announcement: raft's
// timer never fires, and requests for the read index fail.
func newAnnouncingCluster(t *testing.T) (c *testCluster, leader *member) {
	c = newStableCluster(t, func(c *Config) { c.commitTimeout = time.Hour })
	leader = c.leader(c.members...)
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.network.on = func(_, _, method string, _ bool) error {
		if method == methodIndex {
			return errors.New("no read index in this test")
		}
		return nil
	}
	return c, leader
}

// awaitQuiet waits until the leader will announce its next commit to the followers.
func (m *member) awaitQuiet(t *testing.T, followers ...*member) {
	t.Helper()
	for _, f := range followers {
		await.True(t, "the follower has acknowledged all entries, and none for a while", func() bool {
			isComplete := m.net.hasAcked(raft.ServerID(f.id), m.log.tail.Load().last)
			m.net.mu.Lock()
			defer m.net.mu.Unlock()
			return isComplete && m.net.wasQuiet(raft.ServerID(f.id), clock.Mono())
		})
	}
}

func TestQuietLeaderAnnouncesCommits(t *testing.T) {
	t.Parallel()
	c, leader := newAnnouncingCluster(t)
	followers := c.followers(leader)
	const writes = 5
	before := leader.log.tail.Load().last
	for id := range uint64(writes) {
		leader.awaitQuiet(t, followers...)
		leader.publish(t, id, id+1, 8)
		for _, f := range followers {
			await.Until(t, func() error {
				if applied := f.ledger.applied(); !slices.Contains(applied, id) {
					return fmt.Errorf("the follower has applied %v, want also %d", applied, id)
				}
				return nil
			})
		}
	}
	if added := leader.log.tail.Load().last - before; added != writes {
		t.Errorf("%d writes added %d log entries, want one each", writes, added)
	}
}

func TestLeaderAnnouncesTheEndOfABurst(t *testing.T) {
	t.Parallel()
	c, leader := newAnnouncingCluster(t)
	const last = 20
	for id := range uint64(last + 1) {
		leader.publish(t, id, id+1, 8)
	}
	for _, f := range c.followers(leader) {
		await.Until(t, func() error {
			if applied := f.ledger.applied(); !slices.Contains(applied, last) {
				return fmt.Errorf("the follower has applied %v, want also %d", applied, last)
			}
			return nil
		})
	}
}

func TestLeaderAnnouncesNothingWithoutMajority(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 5, nil)
	leader := c.leader(c.members...)
	followers := c.followers(leader)
	reached := followers[0]
	leader.awaitQuiet(t, reached)
	for _, f := range followers[1:] {
		c.kill(f)
	}
	ctx, cancel := context.WithCancel(t.Context())
	submitted := make(chan struct{})
	go func() {
		defer close(submitted)
		_, _ = leader.group.Submit(ctx, command(1, 8)) // its result stays unknown
	}()
	await.True(t, "the leader steps down", func() bool { return leader.raft.Load().State() != raft.Leader })
	if applied := reached.ledger.applied(); len(applied) > 0 {
		t.Errorf("the follower has applied %v, want nothing: only two of five nodes have the entry", applied)
	}
	cancel()
	leader.crash()
	<-submitted
}
