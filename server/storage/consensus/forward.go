package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/quorum"
	peercall "github.com/nacre-server/nacre/server/cluster/peer"
)

const (
	// retryPause is the delay before retrying a group that was definitely not written.
	retryPause = 20 * time.Millisecond
	// maxForwarded is how many forwarded groups may be in flight. Each node has only one in flight, so only a
	// misbehaving caller reaches this limit. It also limits how many uncommitted entries a log can contain; see
	// minTrailing.
	maxForwarded = 32
)

// notWrittenError reports that a group was definitely not written, so it can be retried.
type notWrittenError struct{ reason error }

func (r *notWrittenError) Error() string { return r.reason.Error() }

// commit makes a group durable on a majority through the current leader and returns when it is applied on this
// node. It retries only if the group was definitely not written and never will be.
func (n *Node) commit(ctx context.Context, r *raft.Raft, group []journal.Command) ([]journal.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.ConfirmTimeout)
	defer cancel()
	begin := clock.Mono()
	var lastErr error
	for {
		leaderChange, pause := n.leaderChanged.wait(), time.Duration(0)
		term := r.CurrentTerm() // read the term first, so a later leader refuses the group
		if leader := n.leaderOf(r); leader != "" {
			results, err := n.tryCommit(ctx, leader, term, group)
			var no *notWrittenError
			if !errors.As(err, &no) {
				return results, err
			}
			lastErr, leaderChange, pause = no.reason, nil, retryPause
		}
		since := begin
		if lostAt := n.leaderless.Load(); pause == 0 && lostAt != nil && lostAt.Before(begin) {
			since = *lostAt // count from leader loss, so queued groups share one timeout
		}
		left := n.cfg.EnqueueTimeout - elapsed(since)
		if left <= 0 {
			return nil, n.notWritten(lastErr)
		}
		if pause == 0 || pause > left {
			pause = min(left, watchInterval)
		}
		wait := time.NewTimer(pause)
		select {
		case <-leaderChange:
		case <-wait.C:
		case <-ctx.Done():
		case <-n.done:
		}
		wait.Stop()
		if ctx.Err() != nil {
			return nil, n.notWritten(errors.Join(lastErr, ctx.Err()))
		}
		select {
		case <-n.done:
			return nil, fault.New(fault.Unavailable, "the server is stopping; try another node, or try again later")
		default:
		}
	}
}

// leaderOf returns the ID of the leader that this node knows, or "".
func (n *Node) leaderOf(r *raft.Raft) string {
	if r.State() == raft.Leader {
		return n.id
	}
	if _, id := r.LeaderWithID(); string(id) != n.id {
		return string(id)
	}
	return ""
}

// notWritten returns the fault for a group that was definitely not written.
func (n *Node) notWritten(reason error) error {
	if errors.Is(reason, errNoRoom) {
		return n.explain(reason)
	}
	return fault.Wrap(fault.Unavailable, reason, "%s; nothing was written, try again in a moment", n.unreached(reason))
}

// notSent reports whether a call definitely didn't reach the other node.
func notSent(err error) bool { return fault.CodeOf(err) == peercall.NotSent }

// unanswered reports whether a call got no response from the other node.
func unanswered(err error) bool { return notSent(err) || fault.CodeOf(err) == peercall.NoAnswer }

// unreached describes why no leader accepted a request. lastErr is the error of the last attempt, if any.
func (n *Node) unreached(lastErr error) string {
	if unanswered(lastErr) && n.Leader() != "" {
		return "this node cannot reach the leader: " + fault.TextOf(lastErr)
	}
	return n.noLeader()
}

// noLeader describes why there is no leader, as far as this node can tell.
func (n *Node) noLeader() string {
	if n.Fresh() {
		return "this node belongs to no cluster yet"
	}
	voters := 0
	for _, s := range n.configuration() {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	return fmt.Sprintf("no quorum: %d of %d voters must be able to reach each other", quorum.Majority(voters), voters)
}

// tryCommit sends a group to the leader once. The group takes effect only if it is logged in the given term.
// tryCommit returns a *notWrittenError if the group is not in the log and can no longer be added to it.
func (n *Node) tryCommit(ctx context.Context, leader string, term uint64, group []journal.Command) ([]journal.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	g := n.pendingGroups.add(term)
	defer n.pendingGroups.drop(g)
	entry := journal.EncodeEntry(g.origin, group)
	sent := make(chan error, 1)
	if leader == n.id {
		go func() { _, err := n.propose(entry); sent <- err }() // returns when raft answers or stops
	} else {
		go func() { sent <- n.forward(ctx, leader, entry) }() // returns when ctx ends
	}
	var lastErr error
	for {
		advanced := n.fsm.advanced.wait()
		termPassed := n.fsm.term.Load() > term
		select {
		case <-g.done:
			switch {
			case g.skipped:
				return nil, unknown(errors.New("a snapshot was received in the meantime"))
			case g.void:
				return nil, &notWrittenError{errors.New("the leader has changed")}
			}
			return g.results, nil
		default:
		}
		if termPassed {
			return nil, &notWrittenError{errors.Join(errors.New("the leader changed before the write was logged"), lastErr)}
		}
		select {
		case <-g.done:
		case <-advanced:
		case err := <-sent:
			var no *notWrittenError
			if errors.As(err, &no) {
				return nil, err
			}
			if err != nil && failpoint.Inject("bug/retry-in-doubt") != nil {
				return nil, &notWrittenError{err}
			}
			lastErr, sent = err, nil // written or unknown; the applied entries will decide
		case <-ctx.Done():
			return nil, unknown(errors.Join(lastErr, ctx.Err()))
		case <-n.done:
			return nil, unknown(errors.Join(lastErr, raft.ErrRaftShutdown))
		}
	}
}

// accepted is the response to a forwarded group, and to requests for the read index or the term.
type accepted struct {
	Index uint64 `json:"index,omitempty"`
	Term  uint64 `json:"term,omitempty"`
	// Refused, if set, says why the group was refused. It was then definitely not written.
	Refused string `json:"refused,omitempty"`
	// Unreached is set in the leader's answer to a request for the read index, if the leader's last call to the asking
	// node failed.
	Unreached bool `json:"unreached,omitempty"`
}

// forward sends an entry to the leader to append it to the log.
func (n *Node) forward(ctx context.Context, leader string, entry []byte) error {
	b, err := n.cfg.Cluster.Peers.Call(ctx, leader, methodApply, entry)
	if notSent(err) {
		return &notWrittenError{err}
	}
	if err != nil {
		return err
	}
	var a accepted
	if err := json.Unmarshal(b, &a); err != nil {
		return err
	}
	if a.Refused != "" {
		return &notWrittenError{errors.New(a.Refused)}
	}
	n.advanceCommitIndex(ctx, leader, a.Index, a.Term)
	return nil
}

// serveApply appends an entry from another node to the log and responds when it is committed.
func (n *Node) serveApply(ctx context.Context, from string, body []byte) ([]byte, error) {
	origin, _, err := journal.DecodeOrigin(body)
	if err != nil || origin.Node != from || origin.Term == 0 {
		return nil, fault.New(fault.Invalid, "node %s sent an entry of another node", from)
	}
	refused := func(format string, args ...any) ([]byte, error) {
		return json.Marshal(accepted{Refused: fmt.Sprintf(format, args...)})
	}
	r := n.raft.Load()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != origin.Term {
		return refused("node %s is not the leader, or the term is no longer %d", n.id, origin.Term)
	}
	select {
	case n.forwarded <- struct{}{}:
	default:
		return refused("too many forwarded batches in flight: %d", maxForwarded)
	}
	var index uint64
	answer := make(chan error, 1)
	go func() { // returns when raft answers or stops
		defer func() { <-n.forwarded }()
		var err error
		index, err = n.propose(body)
		answer <- err
	}()
	select {
	case err = <-answer:
	case <-ctx.Done():
		return nil, unknown(ctx.Err())
	}
	var no *notWrittenError
	switch {
	case errors.As(err, &no):
		return refused("%v", no.reason)
	case err != nil:
		return nil, unknown(err)
	}
	return json.Marshal(accepted{Index: index, Term: origin.Term})
}

// advanceCommitIndex takes the commit index from a leader's response and passes it to raft as soon as the local log
// has reached that index. Otherwise raft would only learn it with the next entry or a few ms later.
func (n *Node) advanceCommitIndex(ctx context.Context, leader string, index, term uint64) {
	r := n.raft.Load()
	for {
		stored := n.log.stored.wait()
		if n.log.tail.Load().last >= index {
			break
		}
		select {
		case <-stored:
		case <-ctx.Done():
			return
		}
	}
	if r.CommitIndex() >= index {
		return
	}
	// All entries before a committed entry of the leader's own term are committed too. Raft verifies that
	// this node's log has the same entry at this index.
	_ = n.net.deliver(ctx, raft.RPC{
		Command: &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader), Addr: []byte(leader)},
			Term:      term, PrevLogEntry: index, PrevLogTerm: term, LeaderCommitIndex: index,
		},
		RespChan: make(chan raft.RPCResponse, 1),
	})
}
