package app

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/quorum"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacre"
)

// clusterOperator implements nacre.Cluster, the operators' view of the cluster.
type clusterOperator struct{ *node }

var _ nacre.Cluster = clusterOperator{}

// ClusterState returns the state of the cluster, for tests.
func (s *node) ClusterState() nacre.ClusterState { return clusterOperator{s}.State() }

// State implements nacre.Cluster.
func (o clusterOperator) State() nacre.ClusterState {
	st := nacre.ClusterState{ID: o.backend.ClusterID(), Self: o.backend.ID(), Leader: o.backend.Leader(), Members: []nacre.ClusterMember{}}
	if err := o.Ready(); err != nil {
		st.Waiting = fault.TextOf(err)
	}
	report := o.check(context.Background())
	at := map[string]int{}
	for _, m := range o.cluster.members.Shown() {
		if m.State == cluster.Down && report.IsRemoved(m.ID) { // it is about to be forgotten
			continue
		}
		if m.ID != "" {
			at[m.ID] = len(st.Members)
		}
		state, why := shownState(m, report)
		st.Members = append(st.Members, nacre.ClusterMember{
			ID: m.ID, Name: m.Name, Address: m.Addr(), GRPCPort: m.GRPCPort, PeerPort: m.PeerPort, RaftPort: m.RaftPort, GossipPort: m.GossipPort, Version: m.Version,
			State: string(state), Why: why, Listed: m.Listed, Role: o.backend.Role(), ContactMs: -1,
		})
	}
	servers := o.backend.Servers()
	if len(servers) == 0 {
		return st
	}
	for _, s := range servers {
		if report.IsRemoved(s.ID) { // this node may have missed the removal
			continue
		}
		i, known := at[s.ID]
		if !known { // in the raft group, but with an unknown address
			i = len(st.Members)
			st.Members = append(st.Members, nacre.ClusterMember{ID: s.ID, State: "DOWN", Why: "not seen since this node started"})
		}
		m := &st.Members[i]
		m.Lag, m.ContactMs, m.Role = s.Lag, s.ContactMs, "learner"
		if s.Voter {
			m.Role = "voter"
			st.Voters++
			if s.Reached && report.IsUp(s.ID) {
				st.Reached++
			}
		}
		if s.Leader {
			m.Role = "leader"
		}
	}
	st.Needed = quorum.Majority(st.Voters)
	return st
}

// Remove implements ops.Membership.
func (o clusterOperator) Remove(ctx context.Context, member string, force bool) error {
	id, err := o.find(member)
	if err != nil {
		return err
	}
	if storing, needed, ok := o.check(ctx).StorageQuorum(id); !ok && !force {
		return fault.New(fault.Conflict, "without %s, %d voters must store writes and only %d can: the cluster would lose its quorum", member, needed, storing)
	}
	// NotFound means that the node has already left the raft group. Then it only has to be removed from the
	// member list.
	if err := o.backend.Remove(ctx, id, force); err != nil && fault.KindOf(err) != fault.NotFound {
		return err
	}
	o.cluster.members.Forget(id)
	o.broadcast(ctx, methodMemberRemoved, nil, id) // the removed node has no leader, so it would answer only at the timeout
	return nil
}

// Transfer implements ops.Membership.
func (o clusterOperator) Transfer(ctx context.Context, member string) error {
	if member == "" {
		return o.backend.Transfer(ctx, "")
	}
	id, err := o.find(member)
	if err != nil {
		return err
	}
	if report := o.check(ctx); report.LacksStorage(id) {
		return fault.New(fault.Conflict, "%s cannot become the leader: %s", member, report.WhyNotUp(id))
	}
	return o.backend.Transfer(ctx, id)
}

// find returns the ID of the member with the given ID, ID prefix, node-name or address.
func (o clusterOperator) find(name string) (string, error) {
	var found, described []string
	for _, m := range o.State().Members {
		isExact := name != "" && slices.Contains([]string{m.ID, m.Name, m.Address}, name)
		isPrefix := len(name) >= 4 && strings.HasPrefix(m.ID, name)
		if m.ID != "" && (isExact || isPrefix) {
			found = append(found, m.ID)
			described = append(described, fmt.Sprintf("%s at %s (%s)", m.ID, m.Address, m.State))
		}
	}
	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		return "", fault.New(fault.NotFound, "no member with the ID, name or address %s", name)
	}
	return "", fault.New(fault.Conflict, "%d members match %s: %s; use the full ID", len(found), name, strings.Join(described, ", "))
}

// membership returns nil on a standalone node.
func (s *node) membership() ops.Membership {
	if s.cluster == nil {
		return nil
	}
	return clusterOperator{s}
}
