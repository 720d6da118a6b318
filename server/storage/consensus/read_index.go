package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
)

// Strong returns when this node has applied everything that was acknowledged on any node before the call.
// Data read from memory afterwards is not stale. It returns an Unavailable fault if there is no leader or no
// majority can be reached. On a standalone node, it only waits for the entry that is being applied, whose events may
// already be visible.
//
// The leader asks a majority of the voters whether they know a later term than its own. It relies neither on
// clocks nor on responses to requests sent before the read began, because a process that was suspended may
// still have old responses in its sockets.
func (n *Node) Strong(ctx context.Context) error {
	r := n.raft.Load()
	if r == nil {
		return fault.New(fault.Unavailable, "the server is starting; try again in a moment")
	}
	if failpoint.Inject("bug/stale-strong-read") != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.ConfirmTimeout)
	defer cancel()
	index := n.fsm.begun.Load()
	if n.cfg.Cluster != nil {
		var err error
		if index, err = n.reads.nextRound(ctx); err != nil {
			return err
		}
	}
	for {
		advanced := n.fsm.advanced.wait()
		if n.fsm.applied.Load() >= index {
			return nil
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			if n.cfg.Cluster == nil {
				return fault.Wrap(fault.Unavailable, ctx.Err(), "the server is still storing the last change; try again in a moment")
			}
			if n.LogFull() {
				return fault.Wrap(fault.Unavailable, ctx.Err(), "this node cannot catch up with the leader: the disk of its data folder is full")
			}
			return fault.Wrap(fault.Unavailable, ctx.Err(), "this node is still catching up with the leader; try again in a moment")
		}
	}
}

// readIndexer obtains the log index that a strongly consistent read must wait for. Concurrent reads share one
// round of requests to the leader.
type readIndexer struct {
	node *Node

	mu        sync.Mutex
	next      *round        // nil if no read is waiting
	requested chan struct{} // signaled when `next` is set

	failing atomic.Pointer[failingCalls] // nil if the last call to a leader was answered
	// unreached is when a leader first reported that its calls to this node fail. It is nil while the leader can call this node.
	unreached atomic.Pointer[time.Time]
}

// failingCalls describes consecutive calls to one leader that got no response.
type failingCalls struct {
	leader string
	since  time.Time
	err    error // error of the last call
}

// cutOffTimeout is how long all calls to the leader must fail before a node counts as cut off from it.
const cutOffTimeout = 3 * time.Second

// noteCall records the result of a call to the leader that began at `start`.
func (ri *readIndexer) noteCall(leader string, start time.Time, err error) {
	if !unanswered(err) {
		ri.failing.Store(nil)
		return
	}
	if before := ri.failing.Load(); before != nil && before.leader == leader {
		start = before.since
	}
	ri.failing.Store(&failingCalls{leader, start, err})
}

// failureOf returns why the last call to a leader got no response, or nil if it got one.
func (ri *readIndexer) failureOf(leader string) error {
	if f := ri.failing.Load(); f != nil && f.leader == leader {
		return f.err
	}
	return nil
}

func (ri *readIndexer) isCutOffFrom(leader string) bool {
	f := ri.failing.Load()
	return f != nil && f.leader == leader && elapsed(f.since) >= cutOffTimeout
}

// isUnreachable reports whether the leader's calls to this node have failed for at least stuckTimeout, while this node
// could call the leader.
func (ri *readIndexer) isUnreachable() bool {
	since := ri.unreached.Load()
	return since != nil && elapsed(*since) >= stuckTimeout
}

func (ri *readIndexer) forgetFailures() {
	ri.failing.Store(nil)
	ri.unreached.Store(nil)
}

// A round obtains the read index once, for all reads that began before the round started.
type round struct {
	done  chan struct{}
	index uint64
	err   error
}

func (ri *readIndexer) nextRound(ctx context.Context) (uint64, error) {
	ri.mu.Lock()
	if ri.next == nil {
		ri.next = &round{done: make(chan struct{})}
		ri.requested <- struct{}{} // never blocks: at most one round is waiting to start
	}
	next := ri.next
	ri.mu.Unlock()
	select {
	case <-next.done:
		return next.index, next.err
	case <-ctx.Done():
		return 0, fault.Wrap(fault.Unavailable, ctx.Err(), "%s", ri.node.unreached(ri.failureOf(ri.node.Leader())))
	case <-ri.node.done:
		return 0, fault.New(fault.Unavailable, "the server is stopping; try another node")
	}
}

// run runs the requested rounds until ctx ends.
func (ri *readIndexer) run(ctx context.Context, r *raft.Raft) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-ri.requested:
		}
		ri.mu.Lock()
		now := ri.next
		ri.next = nil // later reads need the next round
		ri.mu.Unlock()
		limit, cancel := context.WithTimeout(ctx, ri.node.cfg.ConfirmTimeout)
		now.index, now.err = ri.readIndex(limit, r)
		cancel()
		close(now.done)
	}
}

// readIndex returns an index that covers everything acknowledged before the call.
func (ri *readIndexer) readIndex(ctx context.Context, r *raft.Raft) (uint64, error) {
	var lastErr error
	for {
		leaderChange, advanced := ri.node.leaderChanged.wait(), ri.node.fsm.advanced.wait()
		leader := ri.node.leaderOf(r)
		var index uint64
		switch {
		case leader == ri.node.id:
			ri.forgetFailures()
			index, _, lastErr = ri.confirm(ctx, r)
		case leader != "":
			index, lastErr = ri.askLeader(ctx, leader)
		default:
			ri.forgetFailures()
		}
		if leader != "" && lastErr == nil {
			return index, nil
		}
		select {
		case <-leaderChange:
		case <-advanced:
		case <-time.After(watchInterval):
		case <-ctx.Done():
			return 0, fault.Wrap(fault.Unavailable, errors.Join(lastErr, ctx.Err()), "%s", ri.node.unreached(lastErr))
		}
	}
}

func (ri *readIndexer) askLeader(ctx context.Context, leader string) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, ri.node.callTimeout(queryTimeout))
	defer cancel()
	start := clock.Mono()
	b, err := ri.node.cfg.Cluster.Peers.Call(ctx, leader, methodIndex, nil)
	ri.noteCall(leader, start, err)
	if err != nil {
		return 0, err
	}
	var a accepted
	if err := json.Unmarshal(b, &a); err != nil {
		return 0, err
	}
	if a.Unreached {
		ri.unreached.CompareAndSwap(nil, &start)
	} else {
		ri.unreached.Store(nil)
	}
	ri.node.advanceCommitIndex(ctx, leader, a.Index, a.Term)
	return a.Index, nil
}

// serveIndex returns the read index to a follower.
func (ri *readIndexer) serveIndex(ctx context.Context, from string, _ []byte) ([]byte, error) {
	r := ri.node.raft.Load()
	if r == nil {
		return nil, fault.New(fault.Unavailable, "the node is starting")
	}
	index, term, err := ri.confirm(ctx, r)
	if err != nil {
		return nil, fault.Wrap(fault.Unavailable, err, "node %s cannot confirm its read index: %v", ri.node.id, err)
	}
	return json.Marshal(accepted{Index: index, Term: term, Unreached: ri.node.members.peers.failedLast(from)})
}

var errNotLeader = errors.New("not the leader")

// confirm returns this leader's commit index. After reading the index, it asks a majority of the voters
// whether they know a later term. If they don't, no newer leader had committed anything when the index was
// read.
func (ri *readIndexer) confirm(ctx context.Context, r *raft.Raft) (index, term uint64, err error) {
	if r.State() != raft.Leader {
		return 0, 0, errNotLeader
	}
	term = r.CurrentTerm()
	if ri.node.fsm.term.Load() != term {
		return 0, 0, errors.New("nothing committed in the current term yet")
	}
	index = r.CommitIndex()
	var others []string
	need, voters := 0, 0
	for _, s := range ri.node.configuration() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if string(s.ID) == ri.node.id {
			need-- // this node counts itself
		} else {
			others = append(others, string(s.ID))
		}
	}
	need += voters/2 + 1
	if failpoint.Inject("bug/lease-read") != nil {
		need = 0
	}
	ctx, cancel := context.WithTimeout(ctx, ri.node.callTimeout(queryTimeout))
	defer cancel()
	answers := make(chan error, len(others))
	for _, id := range others {
		// The goroutine ends with ctx. It gets a copy of term, which a return may overwrite before it runs.
		go func(term uint64) { answers <- ri.confirmsTerm(ctx, id, term) }(term)
	}
	for range others {
		if need <= 0 {
			break
		}
		if err := <-answers; err == nil {
			need--
		}
	}
	switch {
	case need > 0:
		return 0, 0, errors.New("no quorum")
	case r.State() != raft.Leader || r.CurrentTerm() != term:
		return 0, 0, errNotLeader
	}
	return index, term, nil
}

func (ri *readIndexer) confirmsTerm(ctx context.Context, id string, term uint64) error {
	b, err := ri.node.cfg.Cluster.Peers.Call(ctx, id, methodTerm, nil)
	if err != nil {
		return err
	}
	var a accepted
	if err := json.Unmarshal(b, &a); err != nil {
		return err
	}
	if a.Term > term {
		return errNotLeader
	}
	return nil
}

// serveTerm returns this node's current term. It is at least as high as any term in which the node has voted.
func (ri *readIndexer) serveTerm(context.Context, string, []byte) ([]byte, error) {
	r := ri.node.raft.Load()
	if r == nil || !ri.node.isAdmitted() {
		return nil, fault.New(fault.Unavailable, "the node is starting")
	}
	return json.Marshal(accepted{Term: r.CurrentTerm()})
}
