package app

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/web/api/nacre"
)

// nodeStatus describes this node to the other nodes, the APIs and support.
type nodeStatus struct{ *monitoring }

// NodeState returns the state of this node, for tests.
func (s *monitoring) NodeState() clusterquery.Node { return nodeStatus{s}.state() }

// state returns the state of this node.
func (s nodeStatus) state() clusterquery.Node {
	st := s.backend.Stats()
	written, _ := s.backend.Written()
	_, commands := s.group.Stats()
	n := clusterquery.Node{
		ID: s.backend.ID(), Version: version.String(), StartedMs: s.started.UnixMilli(), Configs: s.configs.Stats().Configs, Revision: s.configs.Revision(), HTTPAddr: s.withHost(s.Addr()), GRPCAddr: s.withHost(s.GRPCAddr()), Leader: st.State == "leader", State: st.State, Term: st.Term,
		CommitIndex: st.CommitIndex, AppliedIndex: st.AppliedIndex, WrittenIndex: written, LastLog: st.LastIndex, SnapshotIndex: st.SnapshotIndex, SnapshotMs: st.SnapshotMs,
		Fsyncs: st.Fsyncs, LogBytes: st.LogBytes, Commands: commands,
	}
	s.addFsyncTimes(&n)
	n.Hold = s.naming.Hold.State()
	if err := s.Ready(); err != nil {
		n.NotReady = fault.TextOf(err)
		n.ReadOnly = s.isReadOnly()
		n.RefusesReads = s.refusesReads()
	}
	if db := s.backend.Database(); db != nil {
		n.Database, n.DatabaseDown, n.DatabaseSinceMs = db.name, db.down, db.sinceMs
	}
	if n.Leader {
		n.LeaderID = n.ID
	}
	s.addCluster(&n)
	if c := s.tls.certificate; c != nil {
		n.CertUntilMs, n.CertDue, n.CertProblem = c.Leaf().NotAfter.UnixMilli(), c.Due(s.clock), c.Problem()
	}
	if rss := residentBytes(); !math.IsNaN(rss) {
		n.RSS = uint64(rss)
	}
	if d, err := platform.DiskOf(s.settings.DataDir); err == nil {
		n.DiskFree, n.DiskTotal = d.Free, d.Total
	}
	for _, suffix := range []string{"", "-wal"} {
		if info, err := os.Stat(filepath.Join(s.settings.DataDir, databaseFile+suffix)); err == nil {
			n.ImageBytes += uint64(info.Size())
		}
	}
	return n
}

// fsyncSamples is the number of samples of which Node.FsyncMedian is the median.
const fsyncSamples = 5

// addFsyncTimes adds the durations of the latest fsyncs to n.
func (s nodeStatus) addFsyncTimes(n *clusterquery.Node) {
	var h series.History
	h.Hour, _ = s.series.Read(series.Quarter, "fsync_p50", "fsync_p99") // the range and the names are valid
	if p99 := h.Latest("fsync_p99", 15*time.Minute); !p99.Missing() {
		n.FsyncP99 = float64(p99)
	}
	if recent := h.Recent("fsync_p50", 10*time.Minute); len(recent) >= fsyncSamples {
		recent = recent[len(recent)-fsyncSamples:]
		slices.Sort(recent)
		n.FsyncMedian = float64(recent[fsyncSamples/2])
	}
}

// addCluster adds this node's view of the cluster to n.
func (s nodeStatus) addCluster(n *clusterquery.Node) {
	if s.cluster == nil {
		return
	}
	n.HTTPAddr, n.LeaderID, n.Voters = s.nodeName(), s.backend.Leader(), s.backend.Voters()
	// Raft's members change a moment before the backend reports the removal.
	n.Removed = s.backend.Removed() || len(n.Voters) > 0 && s.hasLeft(n.ID)
	if n.Leader = n.LeaderID == n.ID; !n.Leader {
		return
	}
	for _, x := range s.backend.Servers() { // on the leader, Servers needs no network call
		n.Servers = append(n.Servers, clusterquery.ServerState{ID: x.ID, Voter: x.Voter, Match: x.LastIndex, ContactMs: x.ContactMs})
	}
}

// load returns the load of this node.
func (s nodeStatus) load() clusterquery.Load {
	l := clusterquery.Load{Address: s.nodes.LocalMember().Name}
	for _, c := range s.rpc.Conns() {
		l.Connections++
		if c.SDK() {
			l.SDKs++
		}
	}
	l.Load, l.CPU = s.machine.Load()
	return l
}

// apiNode returns the state of this node for the Nacre API.
func (s *store) apiNode() nacre.Node {
	st := s.backend.Stats()
	written, _ := s.backend.Written()
	groups, commands := s.group.Stats()
	return nacre.Node{
		Name: s.backend.ID(), Role: s.role(), Storage: s.storage(), StartedMs: s.started.UnixMilli(),
		Journal: nacre.Journal{AppliedIndex: st.AppliedIndex, WrittenIndex: written, Groups: groups, Commands: commands, Syncs: st.Fsyncs},
	}
}

// role returns the node's role: standalone, leader or follower.
func (s *store) role() string {
	switch {
	case s.cluster == nil:
		return settings.ModeStandalone
	case s.Leads():
		return "leader"
	}
	return "follower"
}

// peerMetrics returns the metrics about the other nodes.
func peerMetrics(nodes *clusterquery.Nodes) (o metrics.Others) {
	for _, r := range nodes.Reaches() {
		if o.Known++; r.OK {
			o.Reached++
		}
	}
	o.Differing = len(nodes.Differences())
	return o
}
