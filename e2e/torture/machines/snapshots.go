package machines

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"
)

// snapshots restores nodes from disk snapshots that were taken at different moments, in two rounds. In the first round,
// the two nodes with older snapshots boot first. They may then elect a leader for a raft term that, in the third node's
// newer snapshot, already had a leader. In the second round, the seed selects the nodes and the order of booting.
func (e *episode) snapshots(ctx context.Context) error {
	ids := e.shuffled(e.lab.IDs())
	if err := e.snapshotAroundElection(ctx, ids); err != nil {
		return err
	}
	err := e.restore(ctx, ids, ids[Nodes-1])
	if err != nil || e.SafetyOnly || e.failed() {
		return err
	}

	ids = e.shuffled(ids)[:1+e.Seed%Nodes]
	for _, id := range ids {
		if err := e.snapshot(ctx, id); err != nil {
			return err
		}
		if err := e.electAndChange(ctx, 1+e.rnd.IntN(Nodes)); err != nil {
			return err
		}
		time.Sleep(time.Duration(e.rnd.IntN(3000)) * time.Millisecond)
	}
	e.Say("took snapshots of nodes %v, with changes after each", ids)
	newest := ids[len(ids)-1]
	if untouched := e.except(ids...); len(untouched) > 0 {
		newest = untouched[0]
	}
	return e.restore(ctx, e.shuffled(ids), newest)
}

// snapshotAroundElection takes snapshots of two nodes, then changes the leader and some configurations, and then takes a
// snapshot of the third node.
func (e *episode) snapshotAroundElection(ctx context.Context, ids []int) error {
	if err := e.snapshot(ctx, ids[:Nodes-1]...); err != nil {
		return err
	}
	followers := e.except(e.lab.Leader(ctx))
	if err := e.electAndChange(ctx, followers[e.rnd.IntN(Nodes-1)]); err != nil {
		return err
	}
	e.Say("took snapshots of nodes %v, the last one after an election", ids)
	return e.snapshot(ctx, ids[Nodes-1])
}

func (e *episode) electAndChange(ctx context.Context, leader int) error {
	if err := e.elect(ctx, leader); err != nil {
		return err
	}
	if err := e.change(ctx, leader, 1+e.rnd.IntN(2)); err != nil {
		return err
	}
	return e.awaitHealthy(ctx)
}

// restore boots nodes from their snapshots in the given order, judges the result, and repairs the cluster.
// The node `newest` has the most recent data after the restore.
func (e *episode) restore(ctx context.Context, order []int, newest int) error {
	last, created := order[len(order)-1], 8+e.rnd.IntN(4)
	received, err := e.publishForReader(ctx, last)
	if err != nil {
		return err
	}
	e.Say("restoring nodes %v", order)
	e.cutPower(order...)
	for _, id := range order {
		if err := e.lab.Node(id).Restore(); err != nil {
			return err
		}
	}
	if err := e.boot(order[:len(order)-1]...); err != nil {
		return err
	}
	if early := e.except(last); e.becomeReady(ctx, early...) {
		// The node that boots last may have log entries that the running nodes lack. Write more entries than that, so
		// that its log is the shorter one, and the node looks merely stale although its entries differ.
		if err := e.change(ctx, early[0], created); err != nil {
			return err
		}
	}
	if err := e.boot(last); err != nil {
		return err
	}
	e.becomeReady(ctx, e.lab.IDs()...)
	s := e.awaitAgreementOrAlarm(ctx)
	if e.failed() {
		return nil
	}
	if err := e.repair(ctx, s, newest); err != nil {
		return err
	}
	if len(order) == 1 {
		e.checkNoLostWrite(ctx, last)
		return e.recoverAndResume(ctx, received)
	}
	// Restoring a majority of the nodes from snapshots can lose acknowledged writes. Later checks therefore expect the
	// contents that the cluster has after the restore.
	left, err := e.readCommitted(ctx, last)
	if err != nil {
		return err
	}
	e.committed = left
	return e.recoverAndResume(ctx, received)
}

// repair does what an operator would do after a restore. If a majority of the nodes is ready, and all ready nodes have
// the same contents, any remaining node rejoins with an empty data folder. Otherwise, the cluster is recovered from the
// node `newest`, and both other nodes rejoin with empty data folders.
func (e *episode) repair(ctx context.Context, s sample, newest int) error {
	keep := slices.Sorted(maps.Keys(s))
	e.Say("nodes %v are ready", keep)
	if len(s) <= Nodes/2 || !s.agrees() {
		e.Say("recovering the cluster from node %d", newest)
		keep = []int{newest}
		e.cutPower(e.lab.IDs()...)
		if err := e.command(ctx, "cluster", "recover", "--force-single", "--data-dir", e.lab.Node(newest).Dir); err != nil {
			return err
		}
		if err := e.boot(newest); err != nil {
			return err
		}
		if err := e.awaitReady(ctx, newest); err != nil {
			return err
		}
	}
	if err := e.rejoinEmpty(e.except(keep...)...); err != nil {
		return err
	}
	return e.awaitVoters(ctx)
}

func (e *episode) readCommitted(ctx context.Context, id int) (contents map[string]string, err error) {
	err = e.await(func() error {
		contents, err = e.readAll(ctx, e.application(id).Committed)
		return err
	})
	return contents, err
}

func (e *episode) checkNoLostWrite(ctx context.Context, id int) {
	contents, err := e.readCommitted(ctx, id)
	if err == nil && !maps.Equal(contents, e.committed) {
		err = fmt.Errorf("a quorum with node %d confirms %v, but %v was acknowledged", id, contents, e.committed)
	}
	e.judge(ruleNoLostWrite, err)
}

// oldDisk checks that restoring one node from an old snapshot loses no write. It commits a write on nodes A and B while
// C is off, and shuts the cluster down. Then it restores A from a snapshot older than the write, and boots A and C
// before B. A and C must not form a quorum, because neither has the write.
func (e *episode) oldDisk(ctx context.Context) error {
	ids := e.shuffled(e.lab.IDs())
	restored, stale, intact := ids[0], ids[1], ids[2]
	leader := ids[e.Seed%Nodes]
	e.Say("node %d gets an old disk, node %d misses a write, and node %d leads", restored, stale, leader)
	if err := e.takeOldSnapshot(ctx, restored, leader); err != nil {
		return err
	}
	if err := e.shutDown(ctx, stale); err != nil {
		return err
	}
	if err := e.change(ctx, intact, 1); err != nil {
		return err
	}
	received, err := e.publishForReader(ctx, intact)
	if err != nil {
		return err
	}
	if err := e.shutDown(ctx, e.shuffled(e.except(stale))...); err != nil {
		return err
	}
	if err := e.lab.Node(restored).Restore(); err != nil {
		return err
	}
	if err := e.boot(e.shuffled(e.except(intact))...); err != nil {
		return err
	}
	e.becomeReady(ctx, restored, stale)
	if err := e.boot(intact); err != nil {
		return err
	}
	e.checkNoLostWrite(ctx, stale)
	s := e.awaitAgreementOrAlarm(ctx)
	if e.failed() {
		return nil
	}
	if s[restored] == nil {
		if err := e.rejoinEmpty(restored); err != nil {
			return err
		}
	}
	return e.recoverAndResume(ctx, received)
}

// takeOldSnapshot takes a snapshot of a node's disk, and then keeps the cluster writing for some seconds. In that time,
// the other nodes learn that the node has stored later writes. Only with that knowledge can they notice when the node
// comes back with the old snapshot.
func (e *episode) takeOldSnapshot(ctx context.Context, id, leader int) error {
	const seconds = 5
	if err := e.snapshot(ctx, id); err != nil {
		return err
	}
	if err := e.elect(ctx, leader); err != nil {
		return err
	}
	for range seconds {
		if err := e.awaitHealthy(ctx); err != nil {
			return err
		}
		time.Sleep(time.Second)
	}
	return nil
}
