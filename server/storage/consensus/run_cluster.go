package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

const (
	// clusterAppend replaces maxAppend in a cluster. It is larger because a follower writes a batch with one
	// fsync.
	clusterAppend = 32
	// minTrailing is the minimum number of entries that a trim keeps. It exceeds the number of uncommitted
	// entries that a log can contain (see maxForwarded). So if a node lags behind the start of the leader's
	// log, its own log has no entries beyond the snapshot that it receives.
	minTrailing = 4 * maxForwarded
	// stopTransferTime limits the leadership transfer at shutdown.
	stopTransferTime = 2 * time.Second
)

// notJoined is the reason why a fresh node isn't ready.
const notJoined = "not part of a cluster yet, waiting to bootstrap or join"

// runClustered is Run for a cluster node.
func (n *Node) runClustered(ctx context.Context, stopWork func()) error {
	r, err := n.startClustered()
	if err != nil {
		return fmt.Errorf("start Raft: %w", err)
	}
	n.raft.Store(r)
	close(n.started)
	if n.Fresh() {
		n.notReady(notJoined)
	} else {
		n.notReady("no leader is known yet")
	}
	var parts sync.WaitGroup
	life, end := context.WithCancel(context.WithoutCancel(ctx)) // for goroutines that must outlive the leadership transfer
	defer end()
	parts.Go(n.net.run)
	parts.Go(func() {
		if err := n.members.awaitAdmission(life, n.configuration()); err != nil {
			n.cfg.Fatal(err)
		}
	})
	parts.Go(func() {
		runRounds(life, n.proposals, func(entry []byte) raft.ApplyFuture { return r.Apply(entry, n.callTimeout(proposeTimeout)) })
	})
	parts.Go(func() { n.reads.run(life, r) })
	parts.Go(func() { n.members.run(life, r) })
	parts.Go(func() { n.members.keepWriteCounts(life) })
	trimmed := make(chan struct{})
	go func() {
		defer close(trimmed)
		n.trim(ctx, r)
	}()
	parts.Go(func() { n.watch(life, r) })
	parts.Go(func() { n.detectStuckApplier(ctx) })
	parts.Go(func() { n.trackClusterReadiness(ctx, r) })
	<-ctx.Done()
	n.notReady("the server is stopping")
	n.transferLeadership(r)
	limit := time.AfterFunc(stopSnapshotTimeout, stopWork)
	defer limit.Stop()
	<-trimmed
	end()
	down := r.Shutdown()
	n.net.closeConnections()
	parts.Wait()
	err = down.Error() // also closes the transport
	n.incoming.mu.Lock()
	n.incoming.drop()
	n.incoming.mu.Unlock()
	return err
}

// startClustered starts raft for a cluster node.
func (n *Node) startClustered() (*raft.Raft, error) {
	c := n.raftConfig()
	timeout := n.cfg.HeartbeatTimeout
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = timeout, timeout, timeout
	c.CommitTimeout = cmp.Or(n.cfg.commitTimeout, commitTimeout)
	c.MaxAppendEntries = clusterAppend
	c.TrailingLogs = max(c.TrailingLogs, minTrailing)
	c.BatchApplyCh = true // lets runRounds queue a whole round before raft takes it
	c.ShutdownOnRemove = false
	// An interrupted bootstrap always leaves the term at 1. A higher term may come from a vote, which a node can
	// cast before it knows any members.
	if term, err := n.log.GetUint64(keyTerm); err != nil {
		return nil, err
	} else if term == 1 {
		if err := n.undoInterruptedBootstrap(); err != nil {
			return nil, err
		}
	}
	n.net = n.newTransport(c.Logger.(*logger))
	r, err := raft.NewRaft(c, n.fsm, n.log, n.log, n.snaps, n.net)
	if err != nil {
		return nil, errors.Join(err, n.net.Close())
	}
	return r, nil
}

// watch wakes all waiters when the leader may have changed, until ctx ends.
func (n *Node) watch(ctx context.Context, r *raft.Raft) {
	observations := make(chan raft.Observation, 16)
	observer := raft.NewObserver(observations, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	})
	r.RegisterObserver(observer)
	defer r.DeregisterObserver(observer)
	var opening sync.WaitGroup
	defer opening.Wait()
	for {
		if n.leaderOf(r) != "" {
			n.leaderless.Store(nil)
		} else if now := clock.Mono(); n.leaderless.Load() == nil {
			n.leaderless.Store(&now)
		}
		select {
		case <-ctx.Done():
			return
		case leads := <-r.LeaderCh():
			if leads {
				opening.Go(func() { n.commitTermMarker(ctx, r) })
			}
		case <-observations:
		}
		n.leaderChanged.notify()
	}
}

// commitTermMarker commits an empty entry so that every node's FSM sees the new term; raft's own no-op entry is not
// passed to the FSM. It retries while this node is the leader in that term, because strongly consistent reads can't
// complete until the entry is committed.
func (n *Node) commitTermMarker(ctx context.Context, r *raft.Raft) {
	term := r.CurrentTerm()
	entry := journal.EncodeEntry(journal.Origin{Node: n.id, Run: n.pendingGroups.run, Term: term}, nil)
	for n.fsm.term.Load() != term && r.State() == raft.Leader && r.CurrentTerm() == term {
		answer := make(chan error, 1)
		go func() { _, err := n.propose(entry); answer <- err }() // returns when raft answers
		select {
		case err := <-answer:
			if err == nil {
				n.leaderChanged.notify()
				return
			}
			n.cfg.Logger.Debug("starting the leader term failed", "error", err)
		case <-ctx.Done(): // when raft stops, it may never answer for entries that it has not applied
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(watchInterval):
		}
	}
	n.leaderChanged.notify()
}

// trackClusterReadiness updates the result of Ready until ctx ends.
func (n *Node) trackClusterReadiness(ctx context.Context, r *raft.Raft) {
	begin, first, led := n.cfg.Clock.Now(), true, ""
	for {
		leaderChange := n.leaderChanged.wait()
		stuck, portErr := n.stuck.Load(), n.CheckRaftPort()
		switch leader := n.leaderOf(r); {
		case ctx.Err() != nil:
			return
		case n.Diverged() != nil:
			n.notReady(fault.TextOf(n.Diverged()))
		case n.diskHangs():
			n.notReady(errDiskHangs.Error())
			led = ""
		case portErr != nil:
			n.notReady(fault.TextOf(portErr))
			led = ""
		case n.Fresh():
			n.notReady(notJoined)
		case len(n.configuration()) == 0: // the snapshot with the members is not loaded yet
			n.notReady("joined the cluster, loading data from the leader")
		case !n.IsMember(n.id): // briefly true for a node that just joined, if its snapshot predates the join
			n.removed.Store(true)
			n.notReady("this node was removed from its cluster; to rejoin, move its data folder aside and start it")
			led = ""
		case leader == "":
			n.notReady(n.noLeader())
			led = ""
		case n.reads.isUnreachable():
			n.notReady("the leader cannot reach the peer port of this node; check the firewall and peer-addr")
			led = ""
		case led != "" && stuck != nil:
			n.notReady(*stuck)
			led = ""
			continue
		case led == "":
			if err := n.Strong(ctx); err != nil {
				n.notReady(fault.TextOf(err))
				break
			}
			if !n.IsMember(n.id) { // its removal was among the entries that it has just applied
				continue
			}
			led = leader
			n.stuck.Store(nil)
			n.removed.Store(false)
			n.notReadyReason.Store(nil)
			if first {
				first = false
				close(n.ready)
				n.log.releasePages()
				n.cfg.Logger.Info("raft log ready", "node", n.id, "leader", leader, "index", n.AppliedIndex(),
					"after", n.cfg.Clock.Now().Sub(begin).Round(time.Millisecond))
			}
		}
		select {
		case <-ctx.Done():
		case <-leaderChange:
		case <-clock.NextTick(watchInterval):
		}
	}
}

const (
	// lagCheckInterval is how often a node checks with the leader whether it is up to date.
	lagCheckInterval = time.Second
	// stuckTimeout is how long an out-of-date node may apply nothing before it counts as stuck.
	stuckTimeout = 5 * time.Second
)

// detectStuckApplier runs until ctx ends, and detects two states in which this node's writes fail. Either the node has stopped
// applying entries although the leader has more, for example because the disk is full, or the node can't call the leader.
func (n *Node) detectStuckApplier(ctx context.Context) {
	applied, since := n.AppliedIndex(), clock.Mono()
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(lagCheckInterval):
		}
		wait, cancel := context.WithTimeout(ctx, stuckTimeout)
		err := n.Strong(wait)
		cancel()
		if at := n.AppliedIndex(); err == nil || at != applied || n.Leader() == "" {
			applied, since = at, clock.Mono()
		}
		var reason *string
		if err != nil && (elapsed(since) >= stuckTimeout || n.reads.isCutOffFrom(n.Leader())) {
			reason = new(fault.TextOf(err))
		}
		if before := n.stuck.Swap(reason); (before == nil) != (reason == nil) {
			n.leaderChanged.notify()
		}
	}
}

// transferLeadership transfers leadership to another node if this node is the leader and not alone.
func (n *Node) transferLeadership(r *raft.Raft) {
	if r.State() != raft.Leader || len(n.configuration()) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopTransferTime)
	defer cancel()
	err := n.members.transfer(ctx, r, memberChange{})
	if fault.KindOf(err) == fault.Conflict { // this node just became leader and knows no successor yet
		err = n.members.awaitChange(ctx, r.LeadershipTransfer())
	}
	if err != nil {
		n.cfg.Logger.Warn("leadership transfer failed", "error", err)
	}
}

// setTrailing sets how many entries the next trim keeps.
func (n *Node) setTrailing(r *raft.Raft) {
	t := n.log.tail.Load()
	entries := t.last - t.first + 1
	keep := max(n.cfg.TrailingBytes/max(t.bytes/max(entries, 1), 1), minTrailing, n.cfg.TrailingEntries)
	if failpoint.Inject("replica/small-log") != nil {
		keep = minTrailing
	}
	c := r.ReloadableConfig()
	if c.TrailingLogs = keep; r.ReloadConfig(c) != nil {
		n.cfg.Logger.Warn("setting the log retention failed", "entries", keep)
	}
}
