package consensus

// This file detects a raft port that the leader can't reach, although the node answers on its peer port.

import (
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

// raftFailures is an uninterrupted series of reports in which the leader said that it can't reach this node's raft port.
type raftFailures struct {
	address     string // the address that the leader dials
	first, last time.Time
}

// unreachedRaftPorts returns the raft addresses of the members that didn't answer this leader's last raft message, by ID.
func (m *memberManager) unreachedRaftPorts() map[string]string {
	addresses := map[string]string{}
	for _, s := range m.node.configuration() {
		if m.node.net.isUnreachable(s.ID) {
			addresses[string(s.ID)] = m.addressOf(string(s.ID))
		}
	}
	return addresses
}

// noteRaftFailure records a report of the leader. The address is "" if the leader reaches this node's raft port. Failures
// don't count while this node is starting, because it accepts no raft connections yet.
func (m *memberManager) noteRaftFailure(address string) {
	if address == "" || m.node.raft.Load() == nil || !m.node.isAdmitted() {
		m.raftFailures.Store(nil)
		return
	}
	now := clock.Mono()
	failures := &raftFailures{address: address, first: now, last: now}
	if before := m.raftFailures.Load(); before.isRecent() {
		failures.first = before.first
	}
	m.raftFailures.Store(failures)
}

func (f *raftFailures) isRecent() bool { return f != nil && elapsed(f.last) < stuckTimeout }

// CheckRaftPort returns an Unavailable fault with the address if the leader has failed to reach this node's raft port for
// several seconds. It does not block.
func (n *Node) CheckRaftPort() error {
	f := n.members.raftFailures.Load()
	if !f.isRecent() || f.last.Sub(f.first) < cutOffTimeout {
		return nil
	}
	return fault.New(fault.Unavailable, "the leader cannot reach the raft port of this node at %s; check the firewall and raft-addr", f.address)
}
