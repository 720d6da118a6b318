package consensus

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/quorum"
	peercall "github.com/nacre-server/nacre/server/cluster/peer"
)

// ServerState is the leader's view of a member.
type ServerState struct {
	ID     string `json:"id"`
	Voter  bool   `json:"voter"`
	Leader bool   `json:"leader,omitempty"`
	// Reached reports whether the member answered recently. The fields below are from its last answer.
	Reached   bool   `json:"reached"`
	LastIndex uint64 `json:"lastIndex,omitempty"` // last entry in its log
	Applied   uint64 `json:"applied,omitempty"`   // last entry applied in its memory
	Lag       uint64 `json:"lag,omitempty"`       // number of entries that its log is behind the leader's
	// ContactMs is the time since its last answer, or -1 if it has not answered since this node became leader.
	ContactMs int64 `json:"contactMs"`
}

// configuration returns the members that this node knows.
func (n *Node) configuration() []raft.Server {
	r := n.raft.Load()
	if r == nil {
		return nil
	}
	future := r.GetConfiguration()
	if future.Error() != nil { // never happens
		return nil
	}
	return future.Configuration().Servers
}

func suffrage(servers []raft.Server, id string) (s raft.ServerSuffrage, ok bool) {
	for _, server := range servers {
		if string(server.ID) == id {
			return server.Suffrage, true
		}
	}
	return 0, false
}

// Leader returns the ID of the leader, or "" if unknown.
func (n *Node) Leader() string {
	if r := n.raft.Load(); r != nil {
		return n.leaderOf(r)
	}
	return ""
}

// Servers returns the members as the leader sees them. If there is no leader or it does not answer within a
// second, it returns the members that this node knows, with Reached false.
func (n *Node) Servers() []ServerState {
	ctx, cancel := context.WithTimeout(context.Background(), n.callTimeout(queryTimeout))
	defer cancel()
	leader := n.Leader()
	if leader == n.id {
		return n.members.servers()
	}
	if leader != "" {
		var states []ServerState
		if b, err := n.cfg.Cluster.Peers.Call(ctx, leader, methodServers, nil); err == nil && json.Unmarshal(b, &states) == nil {
			return states
		}
	}
	var states []ServerState
	for _, s := range n.configuration() {
		state := ServerState{ID: string(s.ID), Voter: s.Suffrage == raft.Voter, ContactMs: -1}
		if state.ID == n.id {
			state.LastIndex, state.Applied = n.log.tail.Load().last, n.AppliedIndex()
		}
		states = append(states, state)
	}
	return states
}

func (m *memberManager) servers() []ServerState {
	var states []ServerState
	last := m.node.log.tail.Load().last
	for _, s := range m.node.configuration() {
		state := ServerState{ID: string(s.ID), Voter: s.Suffrage == raft.Voter, ContactMs: -1}
		if state.ID == m.node.id {
			state.Leader, state.Reached, state.LastIndex, state.Applied, state.ContactMs = true, true, last, m.node.AppliedIndex(), 0
		} else if p, ok := m.peers.get(state.ID); ok {
			since := elapsed(p.lastAnswer)
			state.Reached, state.ContactMs = since < reachableWindow, since.Milliseconds()
			state.LastIndex, state.Applied = p.state.Last, p.state.Applied
			state.Lag = last - min(last, p.state.Last)
		}
		states = append(states, state)
	}
	return states
}

func (m *memberManager) serveServers(context.Context, string, []byte) ([]byte, error) {
	return json.Marshal(m.servers())
}

// memberChange is a request to the leader to change a member.
type memberChange struct {
	ID    string `json:"id"`
	Force bool   `json:"force,omitempty"`
}

// onLeader runs a member change on the leader. If this node is the leader, it runs the callback, otherwise it
// calls the given method on the leader.
func (m *memberManager) onLeader(ctx context.Context, method string, c memberChange, local func(context.Context, *raft.Raft, memberChange) error) error {
	if m.node.cfg.Cluster == nil {
		return fault.New(fault.Conflict, "this is a standalone server without other members")
	}
	ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(changeTimeout))
	defer cancel()
	r, err := m.running()
	if err != nil {
		return err
	}
	var lastErr error
	for {
		leaderChange := m.node.leaderChanged.wait()
		switch leader := m.node.leaderOf(r); leader {
		case "":
		case m.node.id:
			return local(ctx, r, c)
		default:
			b, err := json.Marshal(c)
			if err != nil {
				return err
			}
			_, err = m.node.cfg.Cluster.Peers.Call(ctx, leader, method, b)
			if fault.CodeOf(err) == peercall.NoAnswer {
				return fault.Unconfirmed(err, "the leader did not confirm the membership change: %s", fault.TextOf(err))
			}
			if !notSent(err) {
				return err
			}
			lastErr = err
		}
		select {
		case <-leaderChange:
		case <-time.After(watchInterval):
		case <-ctx.Done():
			return fault.Wrap(fault.Unavailable, ctx.Err(), "%s", m.node.unreached(lastErr))
		}
	}
}

func (m *memberManager) running() (*raft.Raft, error) {
	if r := m.node.raft.Load(); r != nil {
		return r, nil
	}
	return nil, fault.New(fault.Unavailable, "the server is starting; try again in a moment")
}

func (m *memberManager) serveChange(ctx context.Context, body []byte, local func(context.Context, *raft.Raft, memberChange) error) ([]byte, error) {
	var c memberChange
	if err := json.Unmarshal(body, &c); err != nil {
		return nil, fault.Wrap(fault.Invalid, err, "invalid membership change")
	}
	r, err := m.running()
	if err != nil {
		return nil, err
	}
	if r.State() != raft.Leader {
		return nil, fault.New(fault.Unavailable, "node %s is no longer the leader; try again in a moment", m.node.id)
	}
	return nil, local(ctx, r, c)
}

func (m *memberManager) serveJoin(ctx context.Context, _ string, body []byte) ([]byte, error) {
	return m.serveChange(ctx, body, m.join)
}

func (m *memberManager) serveRemove(ctx context.Context, _ string, body []byte) ([]byte, error) {
	return m.serveChange(ctx, body, m.remove)
}

func (m *memberManager) serveTransfer(ctx context.Context, _ string, body []byte) ([]byte, error) {
	return m.serveChange(ctx, body, m.transfer)
}

// Join adds the node with the given ID as a non-voter. The leader promotes it to voter when its log has
// caught up and it has been reachable for a few seconds. Joining an existing member does nothing.
func (n *Node) Join(ctx context.Context, id string) error {
	return n.members.onLeader(ctx, methodJoin, memberChange{ID: id}, n.members.join)
}

func (m *memberManager) join(ctx context.Context, r *raft.Raft, c memberChange) error {
	if c.ID == "" {
		return fault.New(fault.Invalid, "the ID of the joining node must not be empty")
	}
	if _, ok := suffrage(m.node.configuration(), c.ID); ok {
		return nil
	}
	m.node.cfg.Logger.Info("node joining", "joining", c.ID)
	m.peers.mu.Lock()
	delete(m.peers.known, c.ID) // a node that rejoins must catch up again
	m.peers.mu.Unlock()
	return m.awaitChange(ctx, r.AddNonvoter(raft.ServerID(c.ID), raft.ServerAddress(c.ID), 0, changeTimeout))
}

// awaitChange waits until a membership change is done.
func (m *memberManager) awaitChange(ctx context.Context, future raft.Future) error {
	answer := make(chan error, 1)
	go func() { answer <- future.Error() }() // returns when raft answers or stops
	select {
	case err := <-answer:
		m.node.leaderChanged.notify()
		if err != nil {
			return membershipFault(err)
		}
		return nil
	case <-ctx.Done():
		return fault.Unconfirmed(ctx.Err(), "the membership change was not confirmed")
	}
}

// membershipFault converts the error with which raft answered a membership change.
func membershipFault(err error) error {
	if errors.Is(err, raft.ErrLeadershipLost) || errors.Is(err, raft.ErrRaftShutdown) { // the next leader may have the entry
		return fault.Unconfirmed(err, "the membership change was not confirmed: %v", err)
	}
	return fault.Wrap(fault.Unavailable, err, "membership change failed: %v", err)
}

// Remove removes the node with the given ID from the cluster. A leader that removes itself transfers
// leadership first. Unless force is set, it returns a Conflict fault if no majority of the remaining voters
// is reachable.
func (n *Node) Remove(ctx context.Context, id string, force bool) error {
	return n.members.onLeader(ctx, methodRemove, memberChange{ID: id, Force: force}, n.members.remove)
}

func (m *memberManager) remove(ctx context.Context, r *raft.Raft, c memberChange) error {
	isSelf, err := m.removeOther(ctx, r, c)
	if !isSelf {
		return err
	}
	if err := m.transfer(ctx, r, memberChange{}); err != nil {
		return err
	}
	return m.onLeader(ctx, methodRemove, c, func(context.Context, *raft.Raft, memberChange) error {
		return fault.New(fault.Unavailable, "node %s became the leader again; try again in a moment", m.node.id)
	})
}

// removeOther checks a removal and makes it, unless the member is this leader, which must hand over first.
func (m *memberManager) removeOther(ctx context.Context, r *raft.Raft, c memberChange) (isSelf bool, _ error) {
	m.removing.Lock()
	defer m.removing.Unlock()
	members := m.node.configuration()
	s, ok := suffrage(members, c.ID)
	if !ok {
		return false, fault.New(fault.NotFound, "member %s not found", c.ID)
	}
	if !c.Force && m.removable(members, c.ID) != nil {
		m.pollMembers(ctx) // a new leader has not contacted the other nodes yet
		if err := m.removable(members, c.ID); err != nil {
			return false, err
		}
	}
	if len(members) == 1 {
		return false, fault.New(fault.Conflict, "node %s is the only member and cannot be removed", c.ID)
	}
	if c.ID == m.node.id && s == raft.Voter {
		return true, nil
	}
	m.node.cfg.Logger.Info("removing node", "removed", c.ID, "forced", c.Force)
	return false, m.awaitChange(ctx, r.RemoveServer(raft.ServerID(c.ID), 0, changeTimeout))
}

// removable returns an error if the cluster would lose its quorum by removing the node with the given ID.
func (m *memberManager) removable(members []raft.Server, id string) error {
	var left quorum.Count
	for _, s := range members {
		if s.Suffrage != raft.Voter || string(s.ID) == id {
			continue
		}
		left.Voters++
		if p, ok := m.peers.get(string(s.ID)); string(s.ID) == m.node.id || ok && elapsed(p.lastAnswer) < reachableWindow {
			left.Up++
		}
	}
	if !left.HasQuorum() {
		return fault.New(fault.Conflict, "without node %s, the cluster would lose its quorum: of %s", id, left)
	}
	return nil
}

// Transfer transfers leadership to the voter with the given ID. If the ID is "", a voter that is reachable
// and up to date is chosen.
func (n *Node) Transfer(ctx context.Context, to string) error {
	return n.members.onLeader(ctx, methodTransfer, memberChange{ID: to}, n.members.transfer)
}

func (m *memberManager) transfer(ctx context.Context, r *raft.Raft, c memberChange) error {
	to := c.ID
	if to == "" {
		to = m.successor(ctx)
	}
	switch s, ok := suffrage(m.node.configuration(), to); {
	case to == "":
		return fault.New(fault.Conflict, "no other voter is reachable to become the leader")
	case to == m.node.id:
		return nil
	case !ok:
		return fault.New(fault.NotFound, "member %s not found", to)
	case s != raft.Voter:
		return fault.New(fault.Conflict, "node %s is not a voter yet and cannot become the leader", to)
	}
	if !m.canLead(ctx, to) {
		return fault.New(fault.Conflict, "node %s is unreachable or lagging and cannot become the leader now", to)
	}
	m.node.cfg.Logger.Info("transferring leadership", "to", to)
	leader, err := m.handOver(ctx, r, to)
	if err == nil && c.ID != "" && leader != to {
		return fault.New(fault.Unavailable, "node %s became the leader instead of %s; try again in a moment", leader, to)
	}
	return err
}

// handOver retries a transfer until another node leads, and returns that node. Raft's result is only logged: raft
// gives up after one election timeout, which a slow disk can exceed, but the target may still win the election.
//
// Each attempt waits until the target has caught up. Raft rejects writes while it waits for that itself, and a second
// attempt during that wait can make it reject them whenever this node leads, until a restart.
func (m *memberManager) handOver(ctx context.Context, r *raft.Raft, to string) (leader string, _ error) {
	last := r.LastIndex()
	for {
		if r.State() == raft.Leader && m.node.net.hasAcked(raft.ServerID(to), last) {
			if err := m.awaitChange(ctx, r.LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to))); err != nil {
				m.node.cfg.Logger.Debug("leadership transfer not confirmed", "to", to, "error", err)
			}
			last = r.LastIndex()
		}
		leaderChange := m.node.leaderChanged.wait()
		if leader = m.node.leaderOf(r); leader != "" && leader != m.node.id {
			return leader, nil
		}
		select {
		case <-leaderChange:
		case <-time.After(watchInterval): // lets pending writes through
		case <-ctx.Done():
		}
		if ctx.Err() != nil || r.State() == raft.Leader && !m.canLead(ctx, to) {
			return "", fault.Unconfirmed(ctx.Err(), "the leadership transfer to node %s was not confirmed", to)
		}
	}
}

// canLead reports whether a node answers now and doesn't need a snapshot. Leadership must not be transferred
// to a node that can't lead: raft would wait for it without a timeout and reject all writes meanwhile.
func (m *memberManager) canLead(ctx context.Context, id string) bool {
	start := clock.Mono()
	ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(queryTimeout))
	defer cancel()
	if body, err := m.stateRequest(); err == nil {
		m.pollMember(ctx, id, body)
	}
	p, ok := m.peers.get(id)
	return ok && !p.lastAnswer.Before(start) && !p.state.Hangs && p.state.Last+1 >= m.node.log.tail.Load().first
}

// successor returns the voter that can become the leader and has the longest log, or "" if there is none.
func (m *memberManager) successor(ctx context.Context) string {
	var list []raft.Server
	for _, s := range m.node.configuration() {
		if p, ok := m.peers.get(string(s.ID)); s.Suffrage == raft.Voter && string(s.ID) != m.node.id && ok && elapsed(p.lastAnswer) < reachableWindow {
			list = append(list, s)
		}
	}
	last := func(s raft.Server) uint64 {
		p, _ := m.peers.get(string(s.ID))
		return p.state.Last
	}
	slices.SortStableFunc(list, func(a, b raft.Server) int { return cmp.Compare(last(b), last(a)) })
	for _, s := range list {
		if m.canLead(ctx, string(s.ID)) {
			return string(s.ID)
		}
	}
	return ""
}
