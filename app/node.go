package app

import (
	"path/filepath"

	"github.com/nacre-server/nacre/app/emptyguard"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify/send"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	"github.com/nacre-server/nacre/server/ops/outage"
	"github.com/nacre-server/nacre/server/ops/readers"
)

// node decides what this server may serve, and asks the other nodes about their state. readiness.go has the decision.
type node struct {
	*store
	life    lifecycle
	checked checked

	backupFolder *backup.Folder
	emptyGuard   *emptyguard.Guard
	sender       *send.Sender
	outages      *outage.Monitor
	diagnosis    *diagnosis.Tracker
	reads        *readers.Log
	nodes        *clusterquery.Nodes
}

// newNode creates parts that supply facts for the decision, and in turn depend on it. So they get methods of the node, which
// they don't call before the server runs.
func newNode(s *store, later *callbacks) *node {
	n := &node{store: s, backupFolder: backup.NewFolder(s.settings.BackupFolder()), sender: newSender(s), diagnosis: diagnosis.New(s.clock)}
	n.reads = readers.NewLog(s.clock)
	n.life.unchanged = s.folder.LastReady() == releaseOf(s.settings)
	n.backupFolder.Clock = s.clock
	n.emptyGuard = newEmptyGuard(n, n.backupFolder)
	n.outages = newOutageMonitor(n, n.sender)
	n.nodes = newClusterQueries(n, later)
	return n
}

// newClusterQueries creates the service that answers queries about all nodes.
func newClusterQueries(n *node, later *callbacks) *clusterquery.Nodes {
	nodes := clusterquery.New(clusterquery.Config{
		Ledger: n.ledger, Naming: n.naming, Feed: n.feed, Auth: n.users, Clock: n.clock, Log: n.log,
		Revision: n.configs.Revision, Sums: n.sums, OnOutvoted: n.markOutvoted, ReconnectWait: n.reconnectWait,
		MasterKeys: n.masterIDs, RootKeys: n.rootKeys, Audit: n.audit.log, Apps: n.rolloutChecks, Users: n.timeline.Users,
		Diagnosis: n.diagnosis, Reads: n.reads, Callers: n.callers, HistoryFile: filepath.Join(n.settings.DataDir, peerSeriesFile),
		Skew: n.settings.RebalanceSkew, StallThreshold: n.tuning.Timeouts.Stall,
		Node: later.nodeState, Check: later.checkNode, Series: later.readSeries, Load: later.load, Report: later.supportFiles,
		KeepClients: later.LimitClients,
	})
	nodes.MinTimeout = n.tuning.Timeouts.Call
	nodes.Self = func() clusterquery.Member {
		return clusterquery.Member{ID: n.backend.ID(), Name: n.withHost(n.Addr()), NodeName: n.settings.NodeName}
	}
	n.topology.serveQueries(nodes)
	return nodes
}

// nodeName returns the address of this node, or "" for a standalone node.
func (s *node) nodeName() string {
	if s.cluster == nil {
		return ""
	}
	return s.nodes.LocalMember().Name
}

// sums returns the checksums by which nodes compare their configurations. It returns none if this node refuses to use its
// external database, because other nodes may then have different changes at the same revisions. It also returns none if this
// node has diverged, so that its wrong data can't count toward a majority.
func (s *store) sums() config.Sums {
	if b, ok := s.backend.(*sqlBackend); ok && b.Refuses() {
		return config.Sums{}
	}
	if diverged(s.backend) != nil {
		return config.Sums{}
	}
	return s.configs.Sums()
}
