package app

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// shutOut returns an Unavailable fault if this node hasn't joined its cluster since its start, and can't. The other
// nodes may then work without it. Once a node has joined, a wrong member or a failure of DNS never stops it.
func (n *clusterNode) shutOut() error {
	if n == nil || n.joined.Load() {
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
	if f := whyShutOut(n.members.All(), n.members.Unresolved(), onDatabase); f != nil {
		return f.WithCode(backup.CodeShutOut)
	}
	if onDatabase { // there is no group to join
		n.joined.Store(true)
	}
	return nil
}

// whyShutOut returns why a node can't join these members, or nil. `unresolved` is the result of Members.Unresolved.
func whyShutOut(members []cluster.Member, unresolved string, onDatabase bool) *fault.Error {
	var rejection *fault.Error
	hasPeer := false
	for _, m := range members {
		switch {
		case m.Self || m.State == cluster.Down:
		case m.State != cluster.Isolation:
			hasPeer = true
		// Nacos may share a database and its member list during a takeover, and checkDatabase deals with other databases.
		case m.Listed && (!onDatabase || m.Refusal == link.CodeOtherKey):
			rejection = fault.New(fault.Unavailable, "this node has not joined its cluster, because the listed member %s rejects it (%s); "+
				"correct the cluster key, the member list or the data folder", m.Addr(), m.Reason)
		}
	}
	switch {
	case hasPeer && onDatabase:
		return nil
	case !hasPeer && unresolved != "":
		return fault.New(fault.Unavailable, "this node has not joined its cluster, because no name in its member list resolves (%s); check DNS", unresolved)
	}
	return rejection
}
