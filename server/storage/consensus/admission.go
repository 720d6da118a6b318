package consensus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/fault"
)

const (
	// admissionInterval is how often a starting node repeats its request to take part in raft, while too few members have
	// answered.
	admissionInterval = 100 * time.Millisecond
	// admissionWait limits how long CheckStart asks other members whether this node's data folder is current. CheckStart
	// asks repeatedly, because the members' addresses may not be known at once. If too few have answered by then, the
	// node starts without raft connections, so that it can serve reads, and keeps asking in the background.
	admissionWait = 2 * time.Second
)

// CheckStart returns an error if the node must not run with its data folder: a standalone server has the folder of a
// cluster node, or another member knows that the folder is an outdated copy. Nothing is written in these cases. Run calls
// CheckStart unless the check has already passed.
func (n *Node) CheckStart(ctx context.Context) error {
	if n.mayStart {
		return nil
	}
	members, err := n.storedMembers()
	if err != nil {
		return err
	}
	switch others := len(members) - 1; {
	case n.cfg.Cluster != nil:
		ctx, cancel := context.WithTimeout(ctx, admissionWait)
		defer cancel()
		err = n.members.awaitAdmission(ctx, members)
	case others > 0:
		err = fault.New(fault.Conflict, "%s belongs to a cluster with %d other nodes and cannot write without them: start it with mode cluster; "+
			"or, if they are permanently lost, see `nacre cluster recover --help`", n.cfg.Dir, others)
	}
	n.mayStart = err == nil
	return err
}

// storedMembers reads the cluster's members from this node's raft log and snapshots, before raft is running.
func (n *Node) storedMembers() ([]raft.Server, error) {
	if n.Fresh() {
		return nil, nil
	}
	_, transport := raft.NewInmemTransport(raft.ServerAddress(n.id))
	members, err := raft.GetConfiguration(n.raftConfig(), n.fsm, n.log, n.log, n.snaps, transport)
	return members.Servers, err
}

// admissionRequest is the message with which a starting node asks another node for the facts that show whether the
// starting node's log is current.
type admissionRequest struct {
	// UpTo, if set, asks the other node to identify its last log entry at or before this position, so that the logs can be
	// compared.
	UpTo *position `json:"upTo,omitempty"`
}

// admissionAnswer is the answer to an admissionRequest.
type admissionAnswer struct {
	// CallerWrites is the highest count of durable log writes that the answering node has ever seen from the starting
	// node. A starting node with a lower count has an outdated copy of its data folder.
	CallerWrites uint64 `json:"writes"`

	OwnWrites uint64   `json:"ownWrites,omitempty"`
	Applied   uint64   `json:"applied,omitempty"`
	Last      position `json:"lastPosition"`
	Entry     *entryID `json:"entry,omitempty"`
	Voters    []string `json:"voters,omitempty"`
	// LeadsCaller means that the answering node is the leader, and lists the starting node as a member.
	LeadsCaller bool `json:"leadsCaller,omitempty"`
}

// witness is a node that has answered a starting node's request to take part in raft, together with its answer.
type witness struct {
	admissionAnswer
	id string
	// differs means that this node has log entries that the answering node lacks, because the logs have forked or the
	// answering node runs on an outdated copy of its data. The entries may have been acknowledged to clients, so raft can't
	// repair the difference safely.
	differs bool
}

// askForAdmission asks the other nodes whether this starting node may take part in raft. It returns an error if this
// node's log is an outdated copy. It marks the node as diverged if its log conflicts with the leader's. It admits the node
// if the log lists no voters yet, or if mayBeAdmitted agrees. In all other cases, the caller must ask again.
func (m *memberManager) askForAdmission(ctx context.Context, members []raft.Server) error {
	n := m.node
	self := witness{id: n.id, admissionAnswer: admissionAnswer{Last: n.lastPosition(), Voters: votersOf(members)}}
	if len(self.Voters) == 0 {
		n.admit()
		return nil
	}
	witnesses := append([]witness{self}, m.askWitnesses(ctx, self.Voters)...)
	// Start with the write count that the leader remembers for this node. The leader sends that count when it polls its
	// members, so this node may know it even if no node has answered the admission request.
	seen := m.peers.seenOf(n.id)
	for _, w := range witnesses {
		seen = max(seen, w.CallerWrites)
	}
	switch current := n.log.tail.Load().tx; {
	case seen > current:
		return m.staleLogError(seen, current)
	case slices.ContainsFunc(witnesses, func(w witness) bool { return w.LeadsCaller && w.differs }):
		n.MarkDiverged("it has log entries that the leader lacks")
	case mayBeAdmitted(witnesses):
		n.admit()
	}
	return nil
}

// mayBeAdmitted reports whether this node's log is consistent with the leader's log, or with the logs of a majority of the
// voters in the newest known member list. The first element of `witnesses` is this node itself.
func mayBeAdmitted(witnesses []witness) bool {
	agreeing := slices.DeleteFunc(slices.Clone(witnesses), func(w witness) bool { return w.differs })
	newest := agreeing[0]
	for _, w := range agreeing {
		if w.LeadsCaller {
			return true
		}
		if len(w.Voters) > 0 && w.Last.isAfter(newest.Last) {
			newest = w
		}
	}
	voting := slices.DeleteFunc(agreeing, func(w witness) bool { return !slices.Contains(newest.Voters, w.id) })
	return len(voting) > len(newest.Voters)/2
}

// askWitnesses sends the admission request to the voters, and returns the answers. It also asks all other known nodes,
// because they may have become members while this node was down.
func (m *memberManager) askWitnesses(ctx context.Context, voters []string) (witnesses []witness) {
	ids := slices.Concat(voters, m.node.cfg.Cluster.Known())
	slices.Sort(ids)
	var all sync.WaitGroup
	var mu sync.Mutex
	for _, id := range slices.Compact(ids) {
		if id == m.node.id {
			continue
		}
		all.Go(func() {
			if w, err := m.askWitness(ctx, id); err == nil {
				mu.Lock()
				defer mu.Unlock()
				witnesses = append(witnesses, w)
			}
		})
	}
	all.Wait()
	return witnesses
}

// askWitness sends the admission request to one node, and compares that node's log with this node's log.
func (m *memberManager) askWitness(ctx context.Context, id string) (witness, error) {
	// Look up the highest write count seen from the other node before asking that node for its current count. In the
	// opposite order, the node could write in between, and its answer would seem too low, as if its data were outdated.
	seen := m.peers.seenOf(id)
	answer, err := m.ask(ctx, id, nil)
	if err != nil {
		return witness{}, err
	}
	theirs := func(limit position) (*entryID, error) {
		a, err := m.ask(ctx, id, &limit)
		return a.Entry, err
	}
	common, forked, err := compareLogs(m.node.log.view(), theirs, min(answer.Applied, m.node.appliedInLog()))
	if err != nil && !errors.Is(err, errNotCompared) {
		return witness{}, err
	}
	if forked {
		// The two logs have forked, so the write count that the other node remembers says nothing about this node's log.
		answer.CallerWrites = 0
	}
	isOlderCopy := answer.OwnWrites < seen
	lacksEntries := common < m.node.lastPosition().Index
	return witness{answer, id, forked || isOlderCopy && lacksEntries}, nil
}

func (m *memberManager) ask(ctx context.Context, id string, upTo *position) (answer admissionAnswer, err error) {
	ctx, cancel := context.WithTimeout(ctx, m.node.callTimeout(queryTimeout))
	defer cancel()
	body, err := json.Marshal(admissionRequest{UpTo: upTo})
	if err != nil {
		return answer, err
	}
	b, err := m.node.cfg.Cluster.Peers.Call(ctx, id, methodAdmission, body)
	if err != nil {
		return answer, err
	}
	err = json.Unmarshal(b, &answer)
	return answer, err
}

// awaitAdmission repeats the admission request until this node may take part in raft or is marked as diverged, or until
// ctx ends. It returns an error if this node's log is an outdated copy.
func (m *memberManager) awaitAdmission(ctx context.Context, members []raft.Server) error {
	for !m.node.isAdmitted() && m.node.Diverged() == nil && ctx.Err() == nil {
		if err := m.askForAdmission(ctx, members); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
		case <-m.node.admitted:
		case <-time.After(admissionInterval):
		}
	}
	return nil
}

// isAdmitted reports whether this node may open and accept raft connections: its log has passed the check at the start,
// and it hasn't diverged.
func (n *Node) isAdmitted() bool {
	select {
	case <-n.admitted:
		return n.diverged.Load() == nil
	default:
		return false
	}
}

// serveAdmission answers the admission request of a starting node with the write counts and the log position that this node knows.
func (m *memberManager) serveAdmission(_ context.Context, from string, body []byte) ([]byte, error) {
	n := m.node
	if err := n.Diverged(); err != nil {
		return nil, err
	}
	answer := admissionAnswer{
		CallerWrites: m.peers.seenOf(from), OwnWrites: n.log.tail.Load().tx,
		Applied: n.appliedInLog(), Last: n.lastPosition(),
		Voters: n.Voters(), LeadsCaller: n.Leader() == n.id && n.IsMember(from),
	}
	var request admissionRequest
	if err := json.Unmarshal(body, &request); err != nil {
		return nil, err
	}
	if request.UpTo != nil {
		answer.Entry = n.log.view().lastUpTo(*request.UpTo)
	}
	return json.Marshal(answer)
}

func (m *memberManager) staleLogError(seen, current uint64) *StateError {
	return &StateError{Dir: m.node.cfg.Dir, Detail: fmt.Sprintf("%s has completed %d durable writes, but another node of the cluster "+
		"has seen %d; an older copy was restored or data was lost, including acknowledged writes (see Snapshots and clones in the runbooks)", logFile, current, seen)}
}
