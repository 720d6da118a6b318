package app

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
)

// rivals tracks the listed members that belong to another cluster. Clients list the same members, so they would get
// different data from one connection to the next if both clusters served.
type rivals struct {
	mu sync.Mutex
	// `found` has the last answer from each peer address that had another cluster. It stays while that node is down.
	found map[string]link.Identity
	// `cleared` is set while this node may serve, and `conflict` while a rival keeps it from that.
	cleared  atomic.Bool
	conflict atomic.Pointer[fault.Error]
}

// rivalInterval is how often the rivals are checked.
const rivalInterval = 250 * time.Millisecond

var errNotContacted = fault.New(fault.Unavailable, "the listed members have not been contacted yet")

// identity describes this node in handshakes.
func (n *clusterNode) identity() link.Identity {
	self := link.Identity{Node: n.backend.ID(), Cluster: n.backend.ClusterID()}
	if e, ok := n.backend.(*embedded); ok {
		self.ClusterStatus = link.ClusterStatus{Voters: len(e.Voters()), Waiting: !n.rivals.cleared.Load(), Replaces: e.Replaces()}
	}
	return self
}

// met implements link.Config.Met.
func (n *clusterNode) met(addr string, peer link.Identity) {
	own := n.backend.ClusterID()
	r := &n.rivals
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.found, addr)
	if own != "" && peer.Cluster != "" && peer.Cluster != own {
		r.found[addr] = peer
	}
}

// listedRivals returns the listed members that belong to another cluster, by HTTP address.
func (n *clusterNode) listedRivals() map[string]link.Identity {
	n.rivals.mu.Lock()
	found := maps.Clone(n.rivals.found)
	n.rivals.mu.Unlock()
	maps.DeleteFunc(found, func(_ string, peer link.Identity) bool { return peer.Cluster == n.backend.ClusterID() })
	listed := make(map[string]link.Identity)
	for _, m := range n.members.All() {
		apart := m.State == cluster.Down || m.State == cluster.Isolation
		if peer, ok := found[m.PeerAddr()]; ok && m.Listed && apart {
			listed[m.Addr()] = peer
		}
	}
	return listed
}

// mustYield reports whether a node must not serve beside a rival. `established` means that it has served with its
// current settings, and hasLeader that its cluster works. A stray node must never stop a working cluster.
func mustYield(self, rival link.Identity, established, hasLeader bool) bool {
	switch {
	case rival.Replaces == self.Cluster:
		return self.Waiting || !hasLeader
	case self.Replaces == rival.Cluster || self.Voters != 1:
		return false
	case !self.Waiting && rival.Waiting:
		return false
	case !self.Waiting: // both serve, because they couldn't reach each other when they started
		return rival.Voters > 1 || rival.Voters == 1 && rival.Node < self.Node
	}
	return !established || !rival.Waiting || rival.Voters > 1
}

// watchRivals decides whether this node may serve, until ctx ends. With an external database, checkDatabase does that.
func (n *clusterNode) watchRivals(ctx context.Context, e *embedded) {
	select {
	case <-ctx.Done():
	case <-n.members.FirstSeekDone():
	}
	for {
		if self := n.identity(); self.Voters > 0 || e.Fresh() { // otherwise, raft is still starting
			n.checkRivals(e, self)
		}
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(rivalInterval):
		}
	}
}

func (n *clusterNode) checkRivals(e *embedded, self link.Identity) {
	var conflict *fault.Error
	listed := n.listedRivals()
	for _, addr := range slices.Sorted(maps.Keys(listed)) {
		switch rival := listed[addr]; {
		case conflict != nil || !mustYield(self, rival, n.established, n.backend.Leader() != ""):
		case e.Fresh() && e.Adopt(rival.Cluster) == nil: // it was still waiting to join the lost cluster
		case rival.Replaces == self.Cluster:
			conflict = fault.New(fault.Unavailable,
				"the cluster was recovered on %s without this node; to rejoin, move its data folder aside and start it", addr)
		default:
			conflict = fault.New(fault.Unavailable, "this node has data of its own, and the listed member %s belongs to another cluster; "+
				"keep the data of one, and move the data folder of the other aside", addr)
		}
	}
	if before := n.rivals.conflict.Swap(conflict); before == nil && conflict != nil {
		n.log.Error("node conflicts with another cluster, not serving", "why", conflict.Text)
	}
	n.rivals.cleared.Store(conflict == nil)
}

// conflict returns an Unavailable fault while this node must not serve clients: it has found a conflicting second cluster,
// it is a copy of another running node, or its data has diverged from the cluster's data.
func (n *clusterNode) conflict() error {
	if f := n.rivals.conflict.Load(); f != nil {
		return f
	}
	if err := n.members.CopyErr(); err != nil {
		return err
	}
	return diverged(n.backend)
}

// checkCluster returns an Unavailable fault until this node knows that it has the same data as the listed members.
func (n *clusterNode) checkCluster() error {
	if err := n.conflict(); err != nil {
		return err
	}
	if !n.rivals.cleared.Load() {
		return errNotContacted
	}
	return n.checkDatabase()
}

var otherCluster = finding.Kind{
	ID: "other-cluster", Check: finding.CheckCluster, Severity: finding.Error,
	EN: finding.Text{
		Problem: "The listed member {1} belongs to another cluster, with other data.",
		Fix:     "Decide whose data to keep, and move the data folders of the other side aside: see Separate clusters in the runbooks.",
	},
	ZH: finding.Text{
		Problem: "成员列表中的 {1} 属于另一个集群，数据不同。",
		Fix:     "请确定保留哪一方的数据，并移走另一方的数据目录，详见应急手册的“节点分属不同集群”。",
	},
}

var leftBehind = finding.Kind{
	ID: otherCluster.ID, Check: finding.CheckCluster, Severity: finding.Error,
	EN: finding.Text{
		Problem: "The listed member {1} belongs to another cluster: it has its data from before this cluster was recovered.",
		Fix:     "Stop only that node, move its data folder aside, and start it. Leave the other nodes running.",
	},
	ZH: finding.Text{
		Problem: "成员列表中的 {1} 属于另一个集群：它的数据来自本集群恢复之前。",
		Fix:     "只需停止该节点，移走它的数据目录后重新启动。其他节点请保持运行。",
	},
}

// shareLeftBehind copies the advice of leftBehind from one node's finding to the other nodes' findings about the same rival. Only
// the node on which the cluster was recovered knows the cluster's former ID, and can give that advice.
func shareLeftBehind(list []finding.Finding) {
	for _, known := range list {
		if known.EN.Fix != leftBehind.EN.Fix {
			continue
		}
		for i := range list {
			if f := &list[i]; f.ID == known.ID && f.Subject == known.Subject {
				f.EN, f.ZH = known.EN, known.ZH
			}
		}
	}
}

// rivalFindings returns a finding for each listed member of another cluster.
func (n *clusterNode) rivalFindings() (list []finding.Finding) {
	if n.bootstrapper == nil {
		return nil
	}
	listed, self := n.listedRivals(), n.identity()
	for _, addr := range slices.Sorted(maps.Keys(listed)) {
		kind := otherCluster
		if listed[addr].Cluster == self.Replaces {
			kind = leftBehind
		}
		list = append(list, kind.New(addr, addr))
	}
	return list
}
