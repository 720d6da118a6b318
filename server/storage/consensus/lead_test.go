package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// onDisk replaces the function that commits the transactions of the node's log.
func (m *member) onDisk(commit func(*bbolt.Tx) error) {
	m.log.mu.Lock()
	defer m.log.mu.Unlock()
	m.log.commit = commit
}

// blockDisk blocks writes to the node's log, or to its database, until release is called.
func (m *member) blockDisk(t testing.TB, image bool) (release func()) {
	goOn := make(chan struct{})
	release = sync.OnceFunc(func() { close(goOn) })
	t.Cleanup(release) // runs before the nodes are stopped
	if !image {
		m.onDisk(func(tx *bbolt.Tx) error { <-goOn; return tx.Commit() })
		return release
	}
	m.ledger.mu.Lock()
	defer m.ledger.mu.Unlock()
	m.ledger.full = goOn
	return release
}

// onEachDisk runs test twice: for the log's disk and for the database's disk.
func onEachDisk(t *testing.T, test func(t *testing.T, image bool)) {
	for name, image := range map[string]bool{"log": false, "database": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, image)
		})
	}
}

func TestNewLeaderBecomesReadyAfterSlowFirstWrite(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	old := c.leader(c.members...)
	rest := c.followers(old)
	for _, m := range rest {
		var slept atomic.Bool
		m.onDisk(func(tx *bbolt.Tx) error {
			if m.raft.Load().State() == raft.Leader && !slept.Swap(true) {
				time.Sleep(proposeTimeout + 500*time.Millisecond) // not a wait: a slow disk
			}
			return tx.Commit()
		})
	}
	c.kill(old)
	await.Until(t, func() error { // must succeed without any further writes
		for _, m := range rest {
			if err := errors.Join(m.Ready(), m.Strong(t.Context())); err != nil {
				return err
			}
		}
		return nil
	})
}

func TestLeaderWithStalledDiskIsReplaced(t *testing.T) {
	t.Parallel()
	onEachDisk(t, leaderHangs)
}

func leaderHangs(t *testing.T, image bool) {
	c := newCluster(t, 3, useProductionTimeouts)
	leader := c.leader(c.members...)
	release := leader.blockDisk(t, image)
	stuck := make(chan error, 1)
	go func() {
		_, err := leader.group.Submit(context.Background(), command(1, 10))
		stuck <- err
	}()
	rest := c.followers(leader)
	begin := time.Now()
	id := uint64(100)
	await.Until(t, func() error {
		id++
		_, err := rest[0].group.Submit(context.Background(), command(id, 10))
		return err
	})
	acknowledged := map[uint64]bool{id: true}
	t.Logf("writes went on after %s", time.Since(begin))
	release()
	if <-stuck == nil {
		acknowledged[1] = true
	}
	c.leader(c.members...)
	checkExactlyOnce(t, c.waitEqual(c.members...), acknowledged)
}

func TestFollowerWithStalledDiskIsNotReady(t *testing.T) {
	t.Parallel()
	onEachDisk(t, followerHangs)
}

func followerHangs(t *testing.T, image bool) {
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	m := c.followers(leader)[0]
	release := m.blockDisk(t, image)
	leader.publish(t, 0, 1, 10)
	await.Until(t, func() error {
		if m.Ready() == nil {
			return errors.New("it is ready")
		}
		return nil
	})
	release()
	await.Until(t, m.Ready)
}

// A full disk doesn't look like a stall: the follower still answers heartbeats, and its writes fail
// immediately instead of hanging.
func TestFollowerWithFullLogDiskIsNotReady(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	leader := c.leader(c.members...)
	m := c.followers(leader)[0]
	full := fillDisk(m.log)
	leader.publish(t, 0, 100, 100_000)
	await.Until(t, func() error {
		if m.Ready() == nil {
			return fmt.Errorf("it is ready at %d, the leader at %d", m.AppliedIndex(), leader.AppliedIndex())
		}
		return nil
	})
	full.Store(false)
	await.Until(t, m.Ready)
	c.waitEqual(c.members...)
}

// Shutdown must not wait for disk space: entries that are missing from the database are still in the log.
func TestNodeStopsWhenDatabaseDiskIsFull(t *testing.T) {
	t.Parallel()
	// The write that hangs must time out, because stop waits for it.
	r := start(t, fastDir(t), func(c *Config) { c.ConfirmTimeout = time.Second })
	r.ledger.mu.Lock()
	r.ledger.full = make(chan struct{})
	r.ledger.mu.Unlock()
	stuck := make(chan error, 1)
	go func() {
		_, err := r.group.Submit(context.Background(), command(1, 10))
		stuck <- err
	}()
	await.Until(t, func() error {
		if r.Ready() == nil {
			return errors.New("it is ready")
		}
		return nil
	})
	r.awaitStop(t)
	<-stuck
}

// The first entry of the new term is never applied, and raft may never answer a caller that waits for it.
func TestNewLeaderStopsWhenDatabaseDiskIsFull(t *testing.T) {
	t.Parallel()
	for range 4 {
		c := newCluster(t, 3, nil)
		leader := c.leader(c.members...)
		m := c.followers(leader)[0]
		m.blockDisk(t, true)
		leader.publish(t, 0, 1, 10)
		id := raft.ServerID(m.id)
		await.Until(t, func() error { // raft gives up a transfer after its election timeout
			if m.raft.Load().State() == raft.Leader {
				return nil
			}
			err := errors.New("it does not lead")
			for _, other := range c.followers(m) { // either may have won an election meanwhile
				err = errors.Join(err, other.raft.Load().LeadershipTransferToServer(id, raft.ServerAddress(id)).Error())
			}
			return err
		})
		m.awaitStop(t)
		for _, other := range c.members {
			c.kill(other)
		}
	}
}

// At startup the node replays its log, which can block on a full disk.
func TestNodeStopsDuringReplayOnFullDisk(t *testing.T) {
	t.Parallel()
	dir := fastDir(t)
	r := start(t, dir, nil)
	r.publish(t, 0, 10, 10)
	r.stop()
	l := openLedger(t, filepath.Join(dir, "image.json"))
	l.full = make(chan struct{})
	n := mustNew(t, testConfig(t, dir, l))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	await.Until(t, func() error {
		if !n.fsm.busy.longerThan(50 * time.Millisecond) {
			return errors.New("it does not wait for the disk")
		}
		return nil
	})
	stop()
	if err := errors.Join(await.Receive(t, "the node to stop", ended), n.Close()); err != nil {
		t.Error(err)
	}
}

func TestTransferRejectsDownNode(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	down := c.followers(leader)[0]
	c.kill(down)
	leader.publish(t, 0, 10, 10) // entries that the killed node misses
	for range 3 {
		if err := leader.Transfer(context.Background(), down.id); fault.KindOf(err) != fault.Conflict {
			t.Errorf("got %v", err)
		}
	}
	leader.publish(t, 10, 20, 10)
}

func TestTransferOutlastsAnElectionTimeout(t *testing.T) {
	t.Parallel()
	out := &logRecorder{}
	c := newCluster(t, 3, func(cfg *Config) {
		cfg.Logger = slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	leader := c.leader(c.members...)
	slow := c.followers(leader)[0]
	leader.publish(t, 0, 1, 10)
	await.Until(t, func() error {
		if !leader.net.hasAcked(raft.ServerID(slow.id), leader.raft.Load().LastIndex()) {
			return errors.New("it has not caught up")
		}
		return nil
	})
	c.network.cut(leader.id, slow.id+onlyRaft, true)
	done := make(chan error, 1)
	go func() { done <- leader.Transfer(t.Context(), slow.id) }()
	await.Until(t, out.waitFor("leadership transfer not confirmed"))
	c.network.cut(leader.id, slow.id+onlyRaft, false)
	if err := await.Receive(t, "the transfer", done); err != nil {
		t.Fatal(err)
	}
	if now := c.leader(c.members...); now != slow {
		t.Errorf("node %s leads", now.id)
	}
}

func TestTransferToLaggingNodeDoesNotStopWrites(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	lagging := c.followers(leader)[0]
	c.network.cut(leader.id, lagging.id+onlyRaft, true)
	leader.publish(t, 0, 1, 10)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // an attempt would still be blocking writes after this
	defer cancel()
	if err := leader.Transfer(ctx, lagging.id); err == nil {
		t.Fatal("the transfer succeeded")
	}
	if err := leader.raft.Load().Barrier(0).Error(); err != nil {
		t.Errorf("raft refuses entries: %v", err)
	}
}

func TestTransferFailsIfAnotherNodeWins(t *testing.T) {
	t.Parallel()
	out := &logRecorder{}
	c := newCluster(t, 3, func(cfg *Config) { cfg.Logger = slog.New(slog.NewTextHandler(out, nil)) })
	leader := c.leader(c.members...)
	named, other := c.followers(leader)[0], c.followers(leader)[1]
	c.network.cut(leader.id, named.id+onlyRaft, true)
	leader.publish(t, 0, 1, 10) // the named node can't win without this entry
	done := make(chan error, 1)
	go func() { done <- leader.members.transfer(t.Context(), leader.raft.Load(), memberChange{ID: named.id}) }() // without a deadline
	await.Until(t, out.waitFor("transferring leadership"))
	c.network.cut(leader.id, other.id+onlyRaft, true)
	err := await.Receive(t, "the transfer", done)
	if want := "node " + other.id + " became the leader instead of " + named.id; fault.KindOf(err) != fault.Unavailable || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestLeaderCanRemoveItself(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	if err := leader.Remove(t.Context(), leader.id, false); err != nil {
		t.Fatal(err)
	}
	c.leader(c.followers(leader)...)
}

// The enqueue timeout counts from the loss of the leader. Otherwise each queued group would add its own.
func TestWritesWithoutLeaderDoNotQueueTimeouts(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, neverTimeOut)
	alone := c.followers(c.leader(c.members...))[0]
	for _, m := range c.followers(alone) {
		c.kill(m)
	}
	await.True(t, "the node has lost its leader", func() bool { return alone.leaderless.Load() != nil })
	lostAt := clock.Mono().Add(-alone.cfg.EnqueueTimeout)
	alone.leaderless.Store(&lostAt)
	answer := make(chan error, 1)
	for id := range uint64(3) {
		go func() {
			_, err := alone.Commit(t.Context(), []journal.Command{command(id, 10)})
			answer <- err
		}()
		if err := await.Receive(t, "a refusal without another timeout", answer); fault.KindOf(err) != fault.Unavailable {
			t.Errorf("write %d returned %v", id, err)
		}
	}
}

func TestDownMemberIsKeptWhenPeerTakesItsAddress(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	others := c.followers(leader)
	late, moved := others[0], others[1]
	c.kill(late)
	c.kill(moved)
	moved = c.restart(moved) // on another port
	if !c.network.hasMoved(moved.id) {
		t.Fatal("it came back to its old address")
	}
	leader = c.leader(leader, moved)
	ago := clock.Mono().Add(-time.Minute)
	at := func() (string, time.Time) {
		leader.members.peers.mu.Lock()
		defer leader.members.peers.mu.Unlock()
		p := leader.members.peers.known[late.id]
		p.lastAnswer, p.firstContact = ago, ago // unreachable for a long time
		leader.members.peers.known[late.id] = p
		leader.members.peers.addresses[late.id], _ = c.network.addressOf(moved.id)
		return leader.members.peers.addresses[late.id], p.lastAnswer
	}
	c.network.mu.Lock()
	delete(c.network.where, late.id) // its address is unknown
	c.network.mu.Unlock()
	at()
	// Each check of the members starts with a call to both peers.
	calls := c.network.count(methodState)
	await.True(t, "the leader has checked its members three times", func() bool {
		at()
		return c.network.count(methodState) >= calls+4*2 || !leader.IsMember(late.id)
	})
	if !leader.IsMember(late.id) {
		t.Fatal("it was removed, though it is only late")
	}
	// If the node at that address were new, it would count as a replacement and the old member would be
	// removed.
	c.network.mu.Lock()
	delete(c.network.moved, moved.id)
	c.network.mu.Unlock()
	await.Until(t, func() error {
		if at(); leader.IsMember(late.id) {
			return fmt.Errorf("the members are %v", leader.Voters())
		}
		return nil
	})
	c.members = slices.DeleteFunc(c.members, func(m *member) bool { return m == late })
}
