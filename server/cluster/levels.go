package cluster

import (
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster/link"
)

// IsTooOld reports whether the member runs, but is refused because its level is below Config.Oldest.
func (m Member) IsTooOld() bool { return m.Refusal == link.CodeTooOld }

// checkLevel returns a Denied fault if a running node is too old, and logs that once for each of its processes. It must not be
// called with a saved description, which still has the old level after all nodes were stopped and upgraded.
func (m *Members) checkLevel(running wireMember) error {
	if running.Level >= m.cfg.Oldest {
		return nil
	}
	addr := running.member().Addr()
	if run, _ := m.loggedTooOld.Swap(running.ID, running.Run); run != running.Run {
		m.cfg.Log.Error("node is too old to run beside this one", "addr", addr, "version", running.Version, "fix", link.FixTooOld)
	}
	return link.TooOld(addr, m.Self().Addr())
}

// CheckCaller returns a Denied fault if the node with this ID was too old when this node last contacted it.
func (m *Members) CheckCaller(id string) error {
	if other, _ := m.Get(id); other.IsTooOld() {
		return link.TooOld(other.Addr(), m.Self().Addr())
	}
	return nil
}

// ConfirmLevel returns an error unless the node with this ID is known to be recent enough. Gossip admits no other nodes, so
// only a node that is missing there is asked.
func (m *Members) ConfirmLevel(ctx context.Context, id string) error {
	other, known := m.Get(id)
	if known && other.State != Down {
		return nil
	}
	unconfirmed := fault.New(fault.Unavailable, "the version of node %s is not known yet", id)
	if !known || other.inherited {
		return unconfirmed
	}
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	w, err := m.hello(ctx, other.PeerAddr(), nil)
	switch {
	case fault.CodeOf(err) == link.CodeTooOld:
		return err
	case err != nil || w.ID != id:
		return unconfirmed
	}
	return nil
}

// BelowLevel returns what an operator must do before all members are known to have this version's level, or "" if nothing
// is left to do. `voters` are the IDs of further nodes that must apply commands.
//
// No node below Config.Oldest can take part in the cluster. So a voter that this node hasn't met counts as one of the previous
// release, and so does a member that was last seen with a lower level.
func BelowLevel(level int, members []Member, voters []string) (fix string) {
	var older, unreachable []string
	for _, m := range members {
		switch {
		case m.ID == "" || m.Level >= level:
		case m.State != Down || m.IsTooOld():
			older = append(older, m.Addr())
		default:
			unreachable = append(unreachable, m.Addr())
		}
	}
	for _, id := range voters {
		if !slices.ContainsFunc(members, func(m Member) bool { return m.ID == id }) {
			unreachable = append(unreachable, id)
		}
	}
	var steps []string
	if len(older) > 0 {
		steps = append(steps, "upgrade "+strings.Join(older, ", "))
	}
	if len(unreachable) > 0 {
		steps = append(steps, "start or remove "+strings.Join(unreachable, ", ")+" (unreachable, version unknown)")
	}
	return strings.Join(steps, ", and ")
}
