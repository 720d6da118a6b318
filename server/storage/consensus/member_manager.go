package consensus

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// memberCheckInterval is how often the leader checks the members.
	memberCheckInterval = 500 * time.Millisecond
	// reachableWindow is the maximum age of a node's last answer for it to count as reachable.
	reachableWindow = 2 * time.Second
	// promotionDelay is how long a node must have answered every request before it becomes a voter.
	promotionDelay = 2 * time.Second
	// maxPromotionLag is how many entries a node's log may lag behind the leader's when it becomes a voter.
	maxPromotionLag = 200
	// replacedMemberTimeout is how long a node must be unreachable before it is removed because another member
	// uses its address.
	replacedMemberTimeout = 10 * time.Second
	// replacedByNewTimeout applies instead of replacedMemberTimeout if the replacing member is new: it joined with
	// an empty folder and did not move from another address.
	replacedByNewTimeout = 2 * time.Second
)

// memberManager polls the other members, and adds, promotes and removes them while this node is the leader.
type memberManager struct {
	node  *Node
	peers peers
	// raftFailures is nil unless the leader has reported that it can't reach this node's raft port.
	raftFailures atomic.Pointer[raftFailures]
	// removing makes the check of the quorum and the removal one step. It is taken before the lock of peers.
	removing sync.Mutex
}

// peerState is what a node reports to the leader about itself.
type peerState struct {
	Last    uint64 `json:"last"`            // last entry in its log
	Applied uint64 `json:"applied"`         // last entry applied in memory
	Writes  uint64 `json:"writes"`          // sequence number of its last durable log write
	Hangs   bool   `json:"hangs,omitempty"` // its disk is not responding
	// CutOff means that all of the node's calls to the leader have failed for at least cutOffTimeout.
	CutOff bool `json:"cutOff,omitempty"`
	// RaftClosed means that the node's CheckRaftPort fails.
	RaftClosed bool `json:"raftClosed,omitempty"`
}

// peer is what this node knows about another one.
type peer struct {
	state          peerState
	lastAnswer     time.Time // time of its last answer
	reachableSince time.Time // start of its current run of answered requests
	firstContact   time.Time // first request; start of the outage if lastAnswer is zero
	joinIndex      uint64    // last entry of this node's log at firstContact; not before the entry that added the peer
	newVoter       bool      // it became a voter while this node was the leader
}

// peers is what this node knows about the other nodes.
type peers struct {
	mu    sync.Mutex
	known map[string]peer
	// addresses are the last known addresses of members.
	addresses map[string]string
	// `seen` holds the highest number of durable writes reported for each node, including this one. A node that now
	// has fewer writes was restored from an older copy, and has lost acknowledged writes and its votes.
	seen map[string]uint64
}

func (p *peers) get(id string) (peer, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	known, ok := p.known[id]
	return known, ok && !known.lastAnswer.IsZero()
}

// failedLast reports whether the last request for the state of a node failed.
func (p *peers) failedLast(id string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	known, asked := p.known[id]
	return asked && known.reachableSince.IsZero()
}

// merge adds the received write counts to p.seen, keeping the higher count for each node.
func (p *peers) merge(seen map[string]uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, writes := range seen {
		p.seen[id] = max(p.seen[id], writes)
	}
}

// stateRequest is the leader's request for a member's state.
type stateRequest struct {
	Seen map[string]uint64 `json:"seen"`
	// Unreached has the raft addresses at which the leader gets no answer, by node ID.
	Unreached map[string]string `json:"unreached,omitempty"`
}

// serveState reports this node's state to the leader.
func (m *memberManager) serveState(_ context.Context, from string, body []byte) ([]byte, error) {
	if err := m.node.Diverged(); err != nil {
		return nil, err
	}
	var s stateRequest
	if err := json.Unmarshal(body, &s); err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "unexpected request")
	}
	m.peers.merge(s.Seen)
	m.noteRaftFailure(s.Unreached[m.node.id])
	t := m.node.log.tail.Load()
	if seen := s.Seen[m.node.id]; seen > t.tx {
		err := m.staleLogError(seen, t.tx)
		// This node's log is an outdated copy, so the process exits if raft is already running. If the node is still
		// starting, CheckStart returns the error instead, so that the failed start leaves no new files behind.
		if m.node.raft.Load() != nil {
			m.node.cfg.Fatal(err)
		}
		return nil, fault.Wrap(fault.Conflict, err, "%v", err)
	}
	return json.Marshal(peerState{
		Last: t.last, Applied: m.node.AppliedIndex(), Writes: t.tx,
		Hangs: m.node.diskHangs(), CutOff: m.node.reads.isCutOffFrom(from), RaftClosed: m.node.CheckRaftPort() != nil,
	})
}

// run polls the members, promotes new ones and removes replaced ones while this node is the leader.
// It returns when ctx ends.
func (m *memberManager) run(ctx context.Context, r *raft.Raft) {
	led := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(memberCheckInterval):
		}
		m.recordAddresses()
		leads := r.State() == raft.Leader
		if leads != led {
			m.peers.mu.Lock()
			m.peers.known = map[string]peer{}
			m.peers.mu.Unlock()
			led = leads
		}
		if leads {
			m.pollMembers(ctx)
			m.promote(ctx, r)
			m.removeReplaced(ctx, r)
			m.yieldIfUnreachable(ctx, r)
		}
	}
}

// yieldIfUnreachable transfers leadership if most voters can't call this leader although it can call them, as when a firewall
// blocks its peer port. The leader stays if only a minority is affected, because that minority couldn't form a quorum without it.
func (m *memberManager) yieldIfUnreachable(ctx context.Context, r *raft.Raft) {
	voters, cutOff := m.node.Voters(), 0
	for _, id := range voters {
		p, ok := m.peers.get(id)
		if ok && p.state.CutOff && elapsed(p.lastAnswer) < reachableWindow {
			cutOff++
		}
	}
	if cutOff <= len(voters)/2 {
		return
	}
	m.node.cfg.Logger.Warn("most voters cannot reach this leader, check its peer port", "voters", len(voters), "cut_off", cutOff)
	ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(changeTimeout))
	defer cancel()
	if err := m.transfer(ctx, r, memberChange{}); err != nil {
		m.node.cfg.Logger.Warn("leadership transfer failed", "error", err)
	}
}

// pollMembers requests the state of all members and sends them the known write counts.
func (m *memberManager) pollMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(queryTimeout))
	defer cancel()
	body, err := m.stateRequest()
	if err != nil {
		return
	}
	var all sync.WaitGroup
	for _, s := range m.node.configuration() {
		if id := string(s.ID); id != m.node.id {
			all.Go(func() { m.pollMember(ctx, id, body) })
		}
	}
	all.Wait()
}

// stateRequest returns the body of the request for a member's state.
func (m *memberManager) stateRequest() ([]byte, error) {
	m.peers.merge(map[string]uint64{m.node.id: m.node.log.tail.Load().tx})
	unreached := m.unreachedRaftPorts()
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	return json.Marshal(stateRequest{Seen: m.peers.seen, Unreached: unreached})
}

func (m *memberManager) pollMember(ctx context.Context, id string, body []byte) {
	var state peerState
	b, err := m.node.cfg.Cluster.Peers.Call(ctx, id, methodState, body)
	if err == nil {
		err = json.Unmarshal(b, &state)
	}
	if before, _ := m.peers.get(id); state.RaftClosed && !before.state.RaftClosed {
		m.node.cfg.Logger.Warn("raft port of a member is unreachable, check the firewall and raft-addr", "member", id, "address", m.addressOf(id))
	}
	now := clock.Mono()
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	p, ok := m.peers.known[id]
	if !ok {
		p.firstContact, p.joinIndex = now, m.node.log.tail.Load().last
	}
	if err != nil {
		p.reachableSince = time.Time{}
		m.peers.known[id] = p
		return
	}
	if p.lastAnswer = now; p.reachableSince.IsZero() {
		p.reachableSince = now
	}
	p.state = state
	m.peers.known[id] = p
	m.peers.seen[id] = max(m.peers.seen[id], state.Writes)
}

// mayVote reports whether a node has caught up and been reachable for a while. A small lag isn't enough: the whole log of a
// young cluster is short, and states and snapshots use the peer port. So the node must also have acknowledged the entry that
// added it, on its raft port.
func (m *memberManager) mayVote(id raft.ServerID, p peer) bool {
	isStable := !p.reachableSince.IsZero() && elapsed(p.reachableSince) >= promotionDelay
	receivesLog := m.node.net.hasAcked(id, p.joinIndex) && !m.node.net.isUnreachable(id)
	hasCaughtUp := min(p.state.Last, p.state.Applied)+maxPromotionLag >= m.node.log.tail.Load().last
	return isStable && receivesLog && hasCaughtUp
}

// promote makes one node a voter, if mayVote allows it.
func (m *memberManager) promote(ctx context.Context, r *raft.Raft) {
	for _, s := range m.node.configuration() {
		if s.Suffrage == raft.Voter {
			continue
		}
		p, ok := m.peers.get(string(s.ID))
		if !ok || !m.mayVote(s.ID, p) {
			continue
		}
		if err := m.removePredecessors(ctx, r, string(s.ID)); err != nil {
			m.node.cfg.Logger.Warn("removing old node failed", "joining", string(s.ID), "error", err)
			return
		}
		m.node.cfg.Logger.Info("node caught up, promoting to voter", "joining", string(s.ID), "index", p.state.Last)
		ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(changeTimeout))
		err := m.awaitChange(ctx, r.AddVoter(s.ID, s.Address, 0, changeTimeout))
		cancel()
		if err != nil {
			m.node.cfg.Logger.Warn("promoting node to voter failed", "joining", string(s.ID), "error", err)
			return
		}
		m.peers.mu.Lock()
		p = m.peers.known[string(s.ID)]
		p.newVoter = true
		m.peers.known[string(s.ID)] = p
		m.peers.mu.Unlock()
		return // one change at a time
	}
}

func (m *memberManager) nameOf(id string) string {
	if m.node.cfg.Cluster.NameOf == nil {
		return ""
	}
	return m.node.cfg.Cluster.NameOf(id)
}

// removePredecessors removes the unreachable members that have the name of a new one. This comes before the promotion,
// so that a node with a vote has restored the fault tolerance, and a new leader finds the work either done or still due.
func (m *memberManager) removePredecessors(ctx context.Context, r *raft.Raft, successor string) error {
	name := m.nameOf(successor)
	if name == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(changeTimeout))
	defer cancel()
	for _, s := range m.servers() {
		if s.ID == successor || s.Reached || m.nameOf(s.ID) != name {
			continue
		}
		m.node.cfg.Logger.Info("node replaced by a new one with the same name", "removed", s.ID, "name", name)
		if err := m.remove(ctx, r, memberChange{ID: s.ID}); err != nil {
			return err
		}
	}
	return nil
}

// recordAddresses records the addresses of the members, because AddressOf may not know them later.
func (m *memberManager) recordAddresses() {
	for _, s := range m.node.configuration() {
		if address, ok := m.node.cfg.Cluster.AddressOf(string(s.ID)); ok {
			m.peers.mu.Lock()
			m.peers.addresses[string(s.ID)] = address
			m.peers.mu.Unlock()
		}
	}
}

// addressOf returns the last known address of a member.
func (m *memberManager) addressOf(id string) string {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	return m.peers.addresses[id]
}

// removeReplaced removes a node that was replaced: it has been unreachable for some time, and a reachable
// member has its address. This happens, for example, if a node is restarted with an empty data folder. Until
// the old node is removed, it counts toward the quorum. If the reachable member had another address before,
// the unreachable node is kept, because it may only be down.
func (m *memberManager) removeReplaced(ctx context.Context, r *raft.Raft) {
	members := m.node.configuration()
	timeouts := map[string]time.Duration{} // address → timeout for the previous node at that address
	for _, s := range members {
		// Only peers are considered, because this node doesn't know whether it has moved. If it replaced a node,
		// the next leader removes that node.
		if p, ok := m.peers.get(string(s.ID)); ok && elapsed(p.lastAnswer) < reachableWindow {
			if address, ok := m.node.cfg.Cluster.AddressOf(string(s.ID)); ok && !m.node.cfg.Cluster.Moved(string(s.ID)) {
				timeouts[address] = replacedMemberTimeout
				if p.newVoter {
					timeouts[address] = replacedByNewTimeout
				}
			}
		}
	}
	for _, s := range members {
		id := string(s.ID)
		m.peers.mu.Lock()
		p, ok := m.peers.known[id]
		m.peers.mu.Unlock()
		since := p.lastAnswer
		if since.IsZero() {
			since = p.firstContact
		}
		after, replaced := timeouts[m.addressOf(id)]
		if id == m.node.id || !ok || !replaced || elapsed(since) < after {
			continue
		}
		if m.nameOf(id) != "" { // any other pod may get its address
			continue
		}
		if s.Suffrage == raft.Voter && m.removable(members, id) != nil {
			continue
		}
		m.node.cfg.Logger.Info("removing old node, replaced by a new one at the same address", "removed", id, "unreached", elapsed(since).Round(time.Second))
		ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(changeTimeout))
		err := m.awaitChange(ctx, r.RemoveServer(s.ID, 0, changeTimeout))
		cancel()
		if err != nil {
			m.node.cfg.Logger.Warn("removing old node failed", "removed", id, "error", err)
		}
		return // one change at a time
	}
}
