package app

import (
	"sync/atomic"

	"github.com/nacre-server/nacre/app/autobackup"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/incidents"
)

// operations has everything that users can do. Edges reach the data only through `ops`.
type operations struct {
	*node
	encryption *encryption
	backups    *backup.Service
	autoBackup *autobackup.Schedule
	ops        *ops.Ops
	promotions *promote.Service
	crashes    atomic.Pointer[[]incidents.Crash] // nil before the first sample
}

func newOperations(n *node, later *callbacks) *operations {
	set := n.settings
	encryption := newEncryption(n)
	backups, schedule := newBackups(n, encryption)
	deps := ops.Deps{
		Auth: set.Auth, Users: n.users, Audit: n.audit.record,
		Configs: n.configs, Search: n.search, Delivery: n.ledger, Drafts: n.drafts, ConfigNames: n.configIndex, AI: n.catalog,
		WholeSeconds: set.External(),
		Limits:       importexport.Limits{MaxZIP: set.ImportMaxZip, MaxUnpacked: set.ImportMaxUnpacked},
		Rules:        n.rules, Namespaces: n.namespaces, Requests: n.requests, Bridges: n.bridges,
		Rollouts: n.rollouts, Observe: n.nodes.Observe,
		Naming: n.naming, Locks: n.locks, Nodes: n.nodes,
		Notify: n.notify, Feed: n.feed, FeedPast: n.feedPast, Timeline: n.timeline,
		Connections: later, Members: n.membership(), SetLogLevel: n.setLogLevel, UnstoredDown: n.unstoredDown,
		Backups: backups, Encryption: encryption, Check: n.checkStates, Diagnosis: n.diagnosis, Reads: n.reads,
		Clock: n.clock, Log: n.log, Strong: n.confirmer.Strong, Doubt: n.emptyGuard.Doubt, IsCutOff: n.isCutOff,
		MinTimeout: n.tuning.Timeouts.Part,
	}
	if n.backend.Shared() {
		deps.Freshness = freshness{n}
	}
	all := ops.New(deps)
	promotions := promote.New(all, n.clock, n.log)
	all.Connect(promotions)
	return &operations{node: n, encryption: encryption, backups: backups, autoBackup: schedule, ops: all, promotions: promotions}
}
