package cluster

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
)

// methodDescribe asks a node for the last description of the member whose ID is the request.
const methodDescribe = "cluster/describe"

// LearnAbout asks the other nodes about those of the given members that this node has never met. Gossip only spreads nodes that
// are alive, so a node that joins while a voter is down would not know that voter's name and address, and as the leader it would
// not notice a replacement.
func (m *Members) LearnAbout(ctx context.Context, ids []string) {
	for _, id := range ids {
		if _, known := m.Get(id); known {
			continue
		}
		for _, o := range slices.DeleteFunc(m.All(), func(o Member) bool { return o.Self || o.State != Up }) {
			if w, err := m.askAbout(ctx, o.ID, id); err == nil && w.ID == id {
				m.addUnmet(w)
				break
			}
		}
	}
}

func (m *Members) askAbout(ctx context.Context, peer, id string) (wireMember, error) {
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	answer, err := m.cfg.Peers.Call(ctx, peer, methodDescribe, []byte(id))
	if err != nil {
		return wireMember{}, err
	}
	return parseMember(answer)
}

func (m *Members) addUnmet(w wireMember) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, known := m.known[w.ID]; !known {
		m.known[w.ID] = w.member()
		m.sortIDs()
		m.publishChange(m.member(w.ID))
	}
}

// serveDescribe doesn't pass on inherited members, which may belong to the cluster that this node was cloned from.
func (m *Members) serveDescribe(_ context.Context, _ string, id []byte) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	o, known := m.known[string(id)]
	if !known || o.inherited {
		return nil, fault.New(fault.NotFound, "member %s not found", id)
	}
	w := o.wire()
	w.Up, w.Stopping = false, false
	return json.Marshal(w)
}
