package consensus

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

func TestIsolatedLeaderRejectsWritesAndStrongReads(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, useProductionTimeouts)
	w := c.write(c.members...)
	old := c.leader(c.members...)
	await.Until(t, w.more(200))
	c.network.isolate(old.id, true)
	// The contexts have no deadline, so only the node's own timeout can end these calls.
	if limit := old.cfg.ConfirmTimeout; limit >= 3*time.Second {
		t.Errorf("writes time out after %s, want less than 3s", limit)
	}
	_, err := old.group.Submit(context.Background(), command(w.next.Add(1), 10))
	if fault.KindOf(err) != fault.Unavailable {
		t.Errorf("a write on the isolated leader returned %v", err)
	}
	await.Until(t, func() error {
		if old.raft.Load().State() == raft.Leader {
			return errors.New("the isolated node is still the leader")
		}
		return nil
	})
	_, err = old.Commit(context.Background(), nil)
	if fault.KindOf(err) != fault.Unavailable || !strings.Contains(err.Error(), "nothing was written") {
		t.Errorf("a write without quorum returned %v", err)
	}
	if err := old.Strong(context.Background()); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("without a majority a strong read says %v", err)
	}
	if err := old.Ready(); fault.KindOf(err) != fault.Unavailable {
		t.Errorf("without a majority it is ready: %v", err)
	}
	rest := c.followers(old)
	c.leader(rest...)
	await.Until(t, w.more(50))
	c.network.isolate(old.id, false)
	c.leader(c.members...)
	await.Until(t, old.Ready)
	acknowledged := w.end()
	checkExactlyOnce(t, c.waitEqual(c.members...), acknowledged)
}

func TestOneWayPartitionCausesNoElection(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	w := c.write(c.members...)
	for _, back := range []bool{false, true} {
		await.Until(t, func() error {
			stalled := watchStalls(c.members[0].cfg.HeartbeatTimeout)
			err := c.cutOneWay(w, back)
			if stalled() {
				return err // an election was correct, so the attempt proves nothing
			}
			if err != nil {
				t.Error(err)
			}
			return nil
		})
	}
	acknowledged := w.end()
	checkExactlyOnce(t, c.waitEqual(c.members...), acknowledged)
}

// watchStalls returns a function that stops watching and reports whether the process stood still long enough to cost a
// leader its lease.
func watchStalls(lease time.Duration) (stalled func() bool) {
	stop, result := make(chan struct{}), make(chan bool)
	go func() {
		for longest := time.Duration(0); ; {
			begin := clock.Mono()
			select {
			case <-stop:
				result <- longest > lease/2
				return
			case <-time.After(20 * time.Millisecond):
				longest = max(longest, elapsed(begin))
			}
		}
	}()
	return func() bool { close(stop); return <-result }
}

// cutOneWay temporarily cuts the link from the leader to a follower or, if `back` is true, the reverse link. It
// returns an error if that caused an election.
func (c *testCluster) cutOneWay(w *writers, back bool) error {
	c.t.Helper()
	leader := c.leader(c.members...)
	others := c.followers(leader)
	from, to := leader, others[0]
	if back {
		from, to = to, from
	}
	await.Until(c.t, w.more(100))
	term := leader.raft.Load().CurrentTerm()
	c.network.cut(from.id, to.id, true)
	time.Sleep(4 * leader.cfg.HeartbeatTimeout) // not a wait: the duration of the partition
	await.Until(c.t, w.more(10))
	now, leads := others[1].raft.Load().CurrentTerm(), leader.Leader()
	c.network.cut(from.id, to.id, false)
	c.leader(c.members...)
	if now != term || leads != leader.id {
		return fmt.Errorf("a cut from %s to %s led to term %d after %d, and %s leads", from.id, to.id, now, term, leads)
	}
	return nil
}

// A lost response must not cause a duplicate write, and a lost request must not be reported as written.
func TestForwardedWriteIsAppliedAtMostOnce(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, useProductionTimeouts)
	leader := c.leader(c.members...)
	from := c.followers(leader)[0]
	for name, tt := range map[string]struct {
		answered, late bool // answered: lose the response instead of the request
	}{"the answer is lost": {answered: true}, "the call is lost": {}} {
		t.Run(name, func(t *testing.T) {
			lost := 0
			c.network.mu.Lock()
			c.network.on = func(_, _, method string, answered bool) error {
				if method == methodApply && answered == tt.answered && lost == 0 {
					lost++
					return fault.New(fault.Unavailable, "lost")
				}
				return nil
			}
			c.network.mu.Unlock()
			id := uint64(len(from.ledger.applied()) + 1)
			_, err := from.group.Submit(context.Background(), command(id, 10))
			c.network.mu.Lock()
			c.network.on = nil
			c.network.mu.Unlock()
			switch {
			case tt.answered && err != nil: // the follower applied the entry, so it knows the write succeeded
				t.Errorf("it says %v", err)
			case !tt.answered && (fault.KindOf(err) != fault.Unavailable || fault.CodeOf(err) != fault.CodeUnconfirmed):
				t.Errorf("it says %v", err)
			}
			from.publish(t, 1000+id, 1001+id, 10)
			checkExactlyOnce(t, c.waitEqual(c.members...), map[uint64]bool{1000 + id: true})
		})
	}
}

// A connection to the leader can fail while raft's own connections work, so that no election follows.
func TestCallThatDidNotReachLeaderIsRepeated(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	from := c.followers(c.leader(c.members...))[0]
	c.network.disconnect(methodApply, 3)
	from.publish(t, 1, 2, 10)
	if held := c.waitEqual(c.members...); !slices.Equal(held, []uint64{1}) {
		t.Errorf("the nodes hold %v", held)
	}
	c.network.disconnect(methodRemove, 3)
	if err := from.Remove(t.Context(), "stranger", false); fault.KindOf(err) != fault.NotFound {
		t.Errorf("removing an unknown member returned %v", err)
	}
}

func TestWriteThatNeverReachesLeaderIsNotInDoubt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, useProductionTimeouts)
	c.network.disconnect(methodApply, math.MaxInt)
	await.Until(t, func() error { // an election on a busy machine gives another answer
		_, err := c.followers(c.leader(c.members...))[0].Commit(t.Context(), nil)
		if want := "this node cannot reach the leader: disconnected; nothing was written"; !strings.HasPrefix(fault.TextOf(err), want) {
			return fmt.Errorf("the write returned %w, want %q", err, want)
		}
		return nil
	})
}

func TestWriteForwardedToDeadLeaderIsRetried(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	leader := c.leader(c.members...)
	rest := c.followers(leader)
	c.network.isolate(leader.id, true)
	begin := time.Now()
	// The failure hasn't been detected yet, so the write is forwarded to the old leader, which never
	// responds.
	rest[0].publish(t, 1, 2, 10)
	t.Logf("it was acknowledged after %s", time.Since(begin))
	c.network.isolate(leader.id, false)
	if held := c.waitEqual(c.members...); len(held) != 1 || held[0] != 1 {
		t.Errorf("the nodes hold %v", held)
	}
}

func TestStrongReadSeesAllAcknowledgedWrites(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, nil)
	for id := range uint64(60) {
		writer, reader := c.members[id%3], c.members[(id+1+id/3%2)%3]
		writer.publish(t, id, id+1, 10)
		if err := reader.Strong(context.Background()); err != nil {
			t.Fatal(err)
		}
		if held := reader.ledger.applied(); uint64(len(held)) != id+1 {
			t.Fatalf("command %d was acknowledged, and a strong read on another node sees %d", id, len(held))
		}
	}
}

// After a pause, a leader may read buffered responses that predate the election of another node. It must not take
// them as proof that it is still the leader.
func TestPausedLeaderIgnoresStaleResponses(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, useProductionTimeouts)
	old := c.leader(c.members...)
	rest := c.followers(old)
	held, release := context.WithCancel(t.Context())
	defer release()
	c.network.mu.Lock()
	c.network.on = func(from, _, method string, answered bool) error {
		if from == old.id && method == methodTerm && answered {
			<-held.Done() // delay the response until it is stale
		}
		return nil
	}
	c.network.mu.Unlock()
	read := make(chan error, 2)
	go func() { read <- old.Strong(context.Background()) }() // starts before the partition
	await.Until(t, func() error {
		if c.network.count(methodTerm) < 2 {
			return fmt.Errorf("the leader has not asked yet")
		}
		return nil
	})
	c.network.isolate(old.id, true)
	leader := c.leader(rest...)
	leader.publish(t, 1, 2, 10)
	go func() { read <- old.Strong(context.Background()) }() // starts after the new leader's write
	release()
	for range 2 {
		if err := <-read; err == nil && len(old.ledger.applied()) == 0 {
			t.Error("a strong read on the old leader did not see what was acknowledged")
		}
	}
	c.network.mu.Lock()
	c.network.on = nil
	c.network.mu.Unlock()
	c.network.isolate(old.id, false)
	await.Until(t, func() error { return old.Strong(context.Background()) })
	checkSequence(t, old.ledger.applied(), 1, 2)
}

// Raft backs off from an unreachable node for up to ten seconds. The transport blocks replication instead, so
// that it resumes as soon as the node is back. The wait also ends if the node is removed or the term is over.
func TestReplicationWaitsForUnreachableNode(t *testing.T) {
	t.Parallel()
	c := newStableCluster(t, nil)
	leader := c.leader(c.members...)
	away := c.followers(leader)[0]
	wait := func() chan struct{} {
		t.Helper()
		c.kill(away)
		await.Until(t, func() error {
			leader.net.mu.Lock()
			defer leader.net.mu.Unlock()
			if !leader.net.unreachable[raft.ServerID(away.id)] {
				return errors.New("the leader has not noticed yet that a node is away")
			}
			return nil
		})
		done, id, term := make(chan struct{}), raft.ServerID(away.id), leader.raft.Load().CurrentTerm()
		go func() { defer close(done); leader.net.awaitAnswer(id, term) }()
		leader.publish(t, uint64(len(leader.ledger.applied())), uint64(len(leader.ledger.applied()))+10, 10)
		select {
		case <-done:
			t.Error("entries don't wait for a node that is away")
		default:
		}
		return done
	}
	over := func(done chan struct{}) func() error {
		return func() error {
			select {
			case <-done:
				return nil
			default:
				return errors.New("entries wait still")
			}
		}
	}
	done := wait()
	away = c.restart(away)
	await.Until(t, over(done))
	c.waitEqual(c.members...)
	done = wait()
	// Retry until the leader has reached the third node.
	await.Until(t, func() error { return leader.Remove(context.Background(), away.id, false) })
	await.Until(t, over(done))
	// Must not block for a past term.
	leader.net.awaitAnswer(raft.ServerID(away.id), leader.raft.Load().CurrentTerm()-1)
}
