package app

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// shutOut returns an Unavailable fault if this node hasn't joined its cluster since its start, and can't. The other
// nodes may then work without it. Once a node has joined, a wrong member or a failure of DNS never stops it: only a majority
// that serves with another key does.
func (n *clusterNode) shutOut() error {
	if n.outnumbered.Load() && n.joined.Load() {
		return errOutnumbered
	}
	if n.joined.Load() {
		return nil
	}
	onDatabase := n.settings.External()
	if !onDatabase && n.backend.WasReady() {
		n.joined.Store(true)
		return nil
	}
	select {
	case <-n.members.FirstSeekDone():
	default:
		return errNotContacted
	}
	members := n.members.All()
	if f := rejectionBy(members, onDatabase); f != nil {
		n.rejection.Store(f)
	}
	if f := whyShutOut(members, n.members.Unresolved(), n.rejection.Load(), onDatabase); f != nil {
		return f.WithCode(backup.CodeShutOut)
	}
	n.rejection.Store(nil)
	if onDatabase { // there is no group to join
		n.joined.Store(true)
	}
	return nil
}

// rejectionBy returns a fault if a listed member rejects this node, or if a member is too old.
func rejectionBy(members []cluster.Member, onDatabase bool) *fault.Error {
	if f := besideTooOld(members); f != nil {
		return f
	}
	for _, m := range members {
		// Nacos may share a database and its member list during a takeover, and checkDatabase deals with other databases.
		counts := !onDatabase || m.Refusal == link.CodeOtherKey
		if m.Listed && m.State == cluster.Isolation && counts {
			fix := "correct the cluster key, the member list or the data folder, and restart"
			if m.Refusal == link.CodeOtherKey {
				fix = fixOtherKey
			}
			return fault.New(fault.Unavailable, "this node has not joined its cluster, because the listed member %s rejects it (%s); %s", m.Addr(), m.Reason, fix)
		}
	}
	return nil
}

// besideTooOld returns a fault if a member runs a version that is too old.
func besideTooOld(members []cluster.Member) *fault.Error {
	i := slices.IndexFunc(members, cluster.Member.IsTooOld)
	if i < 0 {
		return nil
	}
	return fault.New(fault.Unavailable, "this node has not joined its cluster, because %s", members[i].Reason)
}

// whyShutOut returns why a node can't join these members, or nil. `unresolved` is the result of Members.Unresolved.
// The last rejection counts until a member accepts the node, because a member that falls silent hasn't changed its answer.
func whyShutOut(members []cluster.Member, unresolved string, lastRejection *fault.Error, onDatabase bool) *fault.Error {
	hasPeer := slices.ContainsFunc(members, func(m cluster.Member) bool {
		return !m.Self && m.State != cluster.Down && m.State != cluster.Isolation
	})
	switch {
	case hasPeer && onDatabase: // a refused node still uses the database, and may run the cluster's tasks
		return besideTooOld(members)
	case hasPeer: // both may be left over from a former cluster
		return rejectionBy(members, onDatabase)
	case unresolved != "":
		return fault.New(fault.Unavailable, "this node has not joined its cluster, because no name in its member list resolves (%s); check DNS", unresolved)
	}
	return lastRejection
}
