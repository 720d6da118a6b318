package cluster

import (
	"cmp"
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// codeCopy is the error code with which a joining node is refused because a running member has the same node ID.
	codeCopy fault.Code = "copyOfNode"
	// originalTimeout limits the request that checks whether a member's known process still runs, after a new process has
	// appeared with the same node ID.
	originalTimeout = 500 * time.Millisecond
)

// checkNotCopy returns an error if a joining process has the ID of a member that is still running, as happens when a
// machine is cloned with its data folder. It also returns an error if the member may still be running: its known address
// differs from the newcomer's, a request to it times out, and gossip doesn't report it as down.
func (m *Members) checkNotCopy(ctx context.Context, newcomer wireMember) error {
	known, ok := m.Get(newcomer.ID)
	if !ok || known.inherited || known.Run == newcomer.Run {
		return nil
	}
	request, cancel := context.WithTimeout(ctx, cmp.Or(m.cfg.originalTimeout, originalTimeout))
	defer cancel()
	original, err := m.hello(request, known.PeerAddr(), nil)
	if err == nil && original.ID == newcomer.ID && original.Run != newcomer.Run {
		return fault.New(fault.Denied, "its data folder is a copy of that of the running node %s; see Snapshots and clones in the runbooks", known.Addr()).WithCode(codeCopy)
	}
	timedOut := err != nil && hasEnded(request)
	hasMoved := known.Addr() != newcomer.member().Addr()
	// A timeout proves that the original node has stopped only if gossip also reports it as down, and the caller's
	// deadline didn't cut the request short.
	isGone := known.State == Down && !hasEnded(ctx)
	if timedOut && hasMoved && !isGone {
		return fault.New(fault.Unavailable, "a node with the same ID may still be running at %s", known.Addr())
	}
	return nil
}

// hasEnded reports whether ctx is canceled or past its deadline. It checks the deadline itself, because a connection
// with the same deadline can time out just before ctx.Err is set.
func hasEnded(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ctx.Err() != nil || ok && !clock.Mono().Before(deadline)
}

// yieldToOriginal keeps this node, a clone of a running node, out of the cluster until the clone is restarted. Otherwise,
// the clone would take the original's place as soon as the original restarts. The function does nothing if this node has
// already joined other members.
func (m *Members) yieldToOriginal(refusal error) {
	m.mu.Lock()
	hasJoined := len(m.alive) > 0
	m.mu.Unlock()
	if hasJoined {
		return
	}
	// Gossip is stopped, because a member that has already learned this node's address could still connect to it.
	if err := m.gossip.close(); err != nil {
		m.cfg.Log.Warn("stopping gossip failed", "error", err)
	}
	reason := fault.New(fault.Unavailable, "this node stays out of the cluster: %s", fault.TextOf(refusal))
	if m.copyErr.CompareAndSwap(nil, reason) {
		m.cfg.Log.Error("node is a copy of a running node, not serving", "why", reason.Text)
	}
}

// CopyErr returns an Unavailable fault if a member has found that this node is a copy of a running node.
func (m *Members) CopyErr() error {
	if err := m.copyErr.Load(); err != nil {
		return err
	}
	return nil
}

func (m *Members) mayContact(other Member) bool {
	return !other.inherited && !other.IsTooOld() && m.CopyErr() == nil
}
