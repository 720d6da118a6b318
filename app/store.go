package app

import (
	"context"
	"fmt"
	"time"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/web/console/signin"
)

// store has the loaded domains, and the storage that makes their changes durable.
type store struct {
	*environment
	*ports
	*lockedFolder
	*domains

	backend   backend
	confirmer confirmer
	topology  topology
	cluster   *clusterNode // the same as topology, but nil for a standalone server
	// `journal` audits the commands of all domains except configurations. All commands end in `group`, which commits several at once.
	journal journal.Journal
	group   *journal.Group
	audit   auditTrail

	admin    *adminsetup.Setup
	activity *events.Reader
	feedPast *events.Past
}

// confirmer checks that this node is up to date. serving.Confirmer does that for shared storage, and serving.Single for a
// server that is the only writer.
type confirmer interface {
	Run(context.Context) error
	Strong(context.Context) error
	Wait(ctx context.Context, since time.Time) error
	ConfirmRead(context.Context) bool
	IsConfirmedSince(time.Time) bool
	Staleness() time.Duration
	Facts() serving.Confirmation
	WasPaused() bool
	AwaitCheck()
}

// openStore loads the domains from embedded storage or a database, joins the cluster, and connects the domains to the journal.
func openStore(ctx context.Context, p *ports, f *lockedFolder, d *domains, later *callbacks) (_ *store, err error) {
	s := &store{environment: d.environment, ports: p, lockedFolder: f, domains: d, topology: standalone{}, admin: newAdminSetup(p, d)}
	if s.audit, err = openAudit(d); err != nil {
		return nil, err
	}
	if p.nodePorts != nil {
		if s.cluster, err = newClusterNode(p); err != nil {
			return nil, err
		}
		s.topology = s.cluster
	}
	// Other nodes call the storage, so their connections must be closed first. What is registered last is closed first, so the
	// registration waits until this function returns, with or without an error.
	defer s.onClose(s.topology.close)
	if s.settings.External() {
		s.backend, err = openDatabase(ctx, d, s.cluster, later)
	} else {
		s.backend, err = openEmbedded(ctx, f, d.states, s.admin, s.topology.raftCluster(f.folder.Lost))
	}
	if err != nil {
		return nil, err
	}
	s.feed.NumberFor(s.backend.ID())
	if err = s.folder.Watch(s.backend.Files()); err != nil {
		return nil, err
	}
	s.confirmer = newConfirmer(s.backend, s.isPeerConfirmed, s.tuning.Timeouts.Write)

	committer := guardedCommitter{Committer: s.backend, folder: s.folder, topology: s.topology, checkWrites: later.checkWrites}
	s.group = journal.NewGroup(committer, journal.GroupConfig{OnGroup: func(n int) { s.metrics.GroupSize().Observe(float64(n)) }})
	audited := s.audit.around(s.group)
	s.journal = journal.Mixed{Journal: operationJournal{audited, d.states, later.recordOperations}, Older: s.topology.olderNodes}
	d.connect(journal.Mixed{Journal: timedJournal{audited, s.observeChange}, Older: s.topology.olderNodes}, s.journal, s.backend)

	s.activity = events.NewReader(events.Stores{
		History: d.configs.Queries, Versions: &d.configs.Versions,
		Requests: d.requests.State, Rollouts: d.rollouts.Store, Timeline: d.timeline.State, Clock: d.clock,
	})
	s.feedPast = events.NewPast(events.PastConfig{Feed: d.feed, Versions: &d.configs.Versions, ServerID: s.registryID, Confirm: s.confirmNow})
	d.notify.End, d.notify.InUse = s.activity.End, d.isInUse
	return s, s.topology.join(s)
}

func newConfirmer(b backend, isPeerConfirmed func(context.Context, time.Time) bool, patience time.Duration) confirmer {
	if !b.Shared() {
		return serving.Single{Check: b.Strong, MinReadPatience: patience}
	}
	return serving.NewConfirmer(serving.Config{Check: b.Strong, Ready: b.Ready, PeerConfirmed: isPeerConfirmed, MinReadPatience: patience})
}

func newAdminSetup(p *ports, d *domains) *adminsetup.Setup {
	set := d.settings
	return adminsetup.New(adminsetup.Config{
		Password: d.adminPassword, DataDir: set.DataDir, Users: d.users, Log: d.log,
		NeedsQuorum: set.Mode == settings.ModeCluster && !set.External(),
		URL:         func(token string) string { return p.consoleURL() + signin.SetUpPath(token) },
		Address:     p.Addr,
	})
}

// sharedFacts returns the facts that hold on all nodes.
func (s *store) sharedFacts() facts.Store {
	return facts.Store{State: s.timeline.State, Journal: journal.Mixed{Journal: s.group, Older: s.topology.olderNodes}, CatchUp: s.backend.Strong}
}

// Members returns the members of the cluster, or nil for a standalone server.
func (s *store) Members() *cluster.Members {
	if s.cluster == nil {
		return nil
	}
	return s.cluster.members
}

// Entry returns this node's entry for a member list. Call it only on a node of a cluster.
func (s *store) Entry() string {
	self := s.cluster.members.Self()
	return fmt.Sprintf("%s?peer_port=%d", self.Addr(), self.PeerPort)
}

// registryID returns an ID that is the same on all servers that list the same instances. Standalone servers that share a
// database each have their own instances, and so their own ID.
func (s *store) registryID() string {
	if s.cluster == nil {
		return s.backend.ClusterID() + "-" + s.backend.ID()
	}
	return s.backend.ClusterID()
}
