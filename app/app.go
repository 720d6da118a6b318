// Package app connects the parts of a Nacre node, starts them in order and stops them in reverse order. Only
// main and tests import it.
package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/app/autobackup"
	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/app/emptyguard"
	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/app/redirect"
	"github.com/nacre-server/nacre/app/serving"
	"github.com/nacre-server/nacre/server/base/capacity"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/setuplink"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/tokenkeys"
	"github.com/nacre-server/nacre/server/domain/bridge"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/naming/reftime"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/send"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/edge/rpc"
	"github.com/nacre-server/nacre/server/features/promote"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/ops/incidents"
	"github.com/nacre-server/nacre/server/ops/outage"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/server/telemetry/logbuffer"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
	"github.com/nacre-server/nacre/server/telemetry/metrics/machine"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/web"
	"github.com/nacre-server/nacre/web/forwarded"
	"github.com/nacre-server/nacre/web/udp"
)

// databaseFile is the file name of the database in the data folder.
const databaseFile = "nacre.db"

// Options configure a server in addition to its settings. Zero values select the defaults.
type Options struct {
	Log *slog.Logger
	// Level is the minimum level of Log. APIs can change it. If Level is nil, the level is fixed.
	Level *slog.LevelVar
	Clock clock.Clock
	// ChartClock, if set, replaces Clock for the samples of the charts. The demo needs it, because the demo moves Clock
	// forward, and the charts would show each jump as downtime.
	ChartClock clock.Clock
	// AdminPassword, if not empty, is the password of the first administrator, "nacos". It is only used on the
	// first start.
	AdminPassword string
	// Fatal ends the process after a failure that leaves the state on disk unknown. Default: log the error and
	// exit with status 1.
	Fatal func(error)
	// NotifyInterval is the interval between checks of conditions for notifications. Default 5 s.
	NotifyInterval time.Duration
	// OutageDelay is how long writes must be refused before that is reported as an outage. Default 15 s.
	OutageDelay time.Duration
	// ActivityInterval is the interval between batches of incidents and events. Default 10 s.
	ActivityInterval time.Duration
	// IncidentDelay is how long instances must fail before an incident opens. A request on Record makes the server store
	// incidents and events at once. Only the demo sets these fields; see incidents.RecorderConfig.
	IncidentDelay time.Duration
	Record        <-chan chan<- error
	// Reload requests a reload of the files that can change at runtime. Nil means never.
	Reload <-chan struct{}
	// Trimmed, if not nil, is called after each attempt to trim the history. The first attempt happens right after
	// startup.
	Trimmed func()
	// Sampled, if not nil, is called after the server has sampled the service registry for incidents once. The server then
	// stops sampling by itself, so that a test can take each further sample through Recorder.
	Sampled func()
	// PasswordCost is the bcrypt cost of new password hashes. Only tests and the demo lower it.
	PasswordCost int
	// ReadyTimeout is how long the server waits for the journal before it serves requests. After that, a node
	// without a leader serves the data it has. Default 10 s.
	ReadyTimeout time.Duration
	// WriteTimeout is how long a write waits for raft to accept it, and how long for its confirmation or for
	// MySQL. Default: see consensus.Config and package follow.
	WriteTimeout time.Duration
	// HeartbeatTimeout is how long nodes wait for each other before an election. Default: see consensus.Config.
	HeartbeatTimeout time.Duration
	// SnapshotEntries is the number of new journal entries that cause a snapshot. Default: see consensus.Config.
	SnapshotEntries uint64
	// QueryTimeout is the minimum time that other nodes get to answer a query. Default: see package clusterquery.
	QueryTimeout time.Duration
	// PageTimeout is the minimum time that a page waits for a part that it can do without.
	PageTimeout time.Duration
	// BeatGrace is extra time before an instance without heartbeats expires. It applies only to instances that use the
	// default heartbeat timeouts.
	BeatGrace time.Duration
	// RedirectInterval is how often a partitioned node disconnects new clients. Default 30 s.
	RedirectInterval time.Duration
	// StallThreshold is how long the process must not run to count as stalled. Default 1 s.
	StallThreshold time.Duration
}

// Server is one node. Its parts are connected and loaded, but not running until Run is called.
type Server struct {
	settings settings.Settings
	opts     Options
	started  time.Time
	// logs holds the most recent log lines. Request lines are kept separately in requestLogs, because they would
	// displace all other lines.
	logs, requestLogs *logbuffer.Buffer
	requestLog        *slog.Logger

	lock        *consensus.Lock
	folder      *datadir.Folder
	backend     backend
	life        lifecycle
	redirector  *redirect.Redirector
	group       *journal.Group
	state       journal.Domains
	configs     *config.Service
	ledger      *delivery.Ledger
	configIndex fuzzy.Index[config.Key]
	search      *search.Index
	catalog     *ai.Catalog
	machine     *machine.Meter
	feed        *feed.Feed
	feedPast    *events.Past
	events      *events.Publisher
	activity    *events.Reader
	timeline    *timeline.Service
	nodes       *clusterquery.Nodes
	confirmer   *serving.Confirmer // nil for a single server with embedded storage, which is always up to date
	namespaces  *namespace.Service
	notify      *notify.Service
	outages     *outage.Monitor
	sender      *send.Sender
	naming      *naming.Registry
	times       *reftime.File
	probes      *probe.Runner
	// Rollouts and incidents ask applications separately, so that neither can delay the other.
	rolloutChecks, incidentChecks *probe.Apps

	networks   probe.Networks
	ops        *ops.Ops
	promotions *promote.Service
	users      *auth.Service
	audit      *audit.Log // nil if disabled
	tokenKeys  func() [][]byte
	directory  *ldap.Directory // nil if there is none
	admin      *adminsetup.Setup
	drafts     *draft.Service
	encryption *encryption
	locks      *lock.Service
	rules      *schema.Service
	bridges    *bridge.Service
	requests   *review.Service
	rollouts   *rollout.Service
	metrics    *metrics.Registry
	series     *series.Series
	callers    *callers.Counter
	crashes    atomic.Pointer[[]incidents.Crash] // nil before the first sample
	processes  processCounts
	web        *web.Server
	rpc        *rpc.Server
	cluster    *clusterNode // nil for a standalone server
	listener   net.Listener
	console    net.Listener // nil if the console has no address of its own
	grpc       net.Listener
	port       int
	dnsAddr    string      // "" if DNS is disabled
	datagrams  *udp.Pusher // nil, like udpConn, if UDP push is disabled
	udpConn    *net.UDPConn

	certificate *certificate // nil without TLS for clients

	checked   checked
	capacity  *capacity.Guard
	diagnosis *diagnosis.Tracker
	keyFiles  *keyFiles
	proxy     *forwarded.Watch

	backups       *backup.Service
	autoBackup    *autobackup.Schedule // nil without backup-dir
	emptyGuard    *emptyguard.Guard
	configChanges atomic.Int64 // since the start
	rewrites      config.Rewrites

	stopRefusing func() // nil until the ports are open; see web.RefuseWhileStarting
	closing      sync.Once
}

// Run runs a server with the given settings. It returns after ctx has ended and the server has stopped.
func Run(ctx context.Context, s settings.Settings, o Options) error {
	memory.Limit(ctx, cmp.Or(o.Log, slog.Default()))
	o.Clock = cmp.Or(o.Clock, clock.FromEnv())
	o.AdminPassword = os.Getenv("NACRE_ADMIN_PASSWORD")
	srv, err := New(ctx, s, o)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil // stopped during startup
	}
	if err != nil {
		return err
	}
	var release sync.WaitGroup
	defer release.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	release.Go(func() { memory.Release(ctx) })
	serving, stopServing := context.WithCancel(context.WithoutCancel(ctx))
	defer stopServing()
	release.Go(func() {
		defer stopServing()
		<-ctx.Done()
		srv.life.stopping.Store(true)
		select {
		case <-serving.Done():
		case <-time.After(s.ShutdownDelay): // load balancers need time to notice
		}
	})
	return srv.Run(serving)
}

// New creates a server: it locks the data folder, verifies and loads the data, and opens the ports. Requests
// are refused until Run serves them. If New fails, it releases everything. Otherwise, the caller must call Run or
// Close.
func New(ctx context.Context, s settings.Settings, o Options) (*Server, error) {
	if o.Log == nil {
		o.Log = slog.Default()
	}
	if o.Clock == nil {
		o.Clock = clock.System{}
	}
	o.NotifyInterval = cmp.Or(o.NotifyInterval, notifyInterval)
	o.ReadyTimeout = cmp.Or(o.ReadyTimeout, readyTimeout)
	srv := &Server{settings: s, opts: o, started: o.Clock.Now(), logs: new(logbuffer.Buffer), requestLogs: new(logbuffer.Buffer), callers: callers.New()}
	srv.requestLog = slog.New(srv.requestLogs.Tee(o.Log.Handler()))
	srv.opts.Log = slog.New(srv.logs.Tee(o.Log.Handler()))
	if err := srv.build(ctx); err != nil {
		return nil, errors.Join(srv.folder.Explain(err), srv.Close())
	}
	return srv, nil
}

// build opens the ports, loads the data, connects the parts and creates the servers, in this order.
func (s *Server) build(ctx context.Context) (err error) {
	if err = s.checkFirstStart(); err != nil {
		return err
	}
	if s.certificate, err = loadCertificate(s.settings, s.opts.Clock, s.opts.Log); err != nil {
		return err
	}
	// Reading the master key may wait for an external key store. The ports stay closed meanwhile, so that clients turn to
	// other nodes at once.
	if s.encryption, err = s.openEncryption(ctx); err != nil {
		return err
	}
	if err = s.listen(); err != nil {
		return err
	}
	if err = s.resetIfUnused(ctx); err != nil {
		return err
	}
	if err = s.openFolder(); err != nil {
		return err
	}
	s.decideLogins()
	s.diagnosis = diagnosis.New(s.opts.Clock)
	s.keyFiles = newKeyFiles(s.settings)
	if s.tokenKeys, err = tokenkeys.New(s.settings, func() []byte { return s.backend.TokenKey() }); err != nil {
		return err
	}
	if s.directory, err = newDirectory(s.settings, s.opts.Clock); err != nil {
		return err
	}
	if err = s.openAudit(); err != nil {
		return err
	}
	if s.networks, err = probe.ParseNetworks(s.settings.ProbeNetworks); err != nil {
		return err
	}
	states := s.buildDomains()
	if err = s.times.Load(); err != nil {
		return err
	}
	open := s.openEmbedded
	if s.settings.External() {
		open = s.openDatabase
	}
	if err = open(ctx, states); err != nil {
		return err
	}
	s.feed.NumberFor(s.backend.ID())
	if err = s.folder.Watch(s.backend.Files()); err != nil {
		return err
	}
	if s.cluster != nil {
		if err = s.cluster.join(s); err != nil {
			return err
		}
	}
	s.connectJournal()
	s.life.unchanged = s.folder.LastReady() == releaseOf(s.settings)
	if s.backend.Shared() {
		s.confirmer = serving.NewConfirmer(serving.Config{Check: s.backend.Strong, Ready: s.backend.Ready, PeerConfirmed: s.isPeerConfirmed})
	}
	s.sender = notifications{s}.newSender()
	s.prepareBackups()
	s.prepareForOutages()
	s.metrics = metrics.New(s.metricSources())
	s.openSeries()
	return s.buildServers()
}

// connectJournal connects all domains to the journal. The journal groups and audits their commands, and
// measures how long configuration changes take.
func (s *Server) connectJournal() {
	s.group = journal.NewGroup(guardedCommitter{s.backend, s.folder, s.cluster, s.checkWrites}, journal.GroupConfig{OnGroup: func(n int) { s.metrics.GroupSize().Observe(float64(n)) }})
	audited := s.audit.Around(s.group)
	s.configs.Use(journal.Mixed{Journal: timedJournal{audited, s.observeChange}, Older: s.cluster.olderNodes}, s.backend.Queries())
	audited = journal.Mixed{Journal: operationJournal{audited, s}, Older: s.cluster.olderNodes}
	s.namespaces.Use(audited)
	s.notify.Use(audited, s.encryption.ring())
	s.naming.Use(audited)
	s.users.Use(audited)
	s.drafts.Use(audited, s.backend)
	s.locks.Use(audited)
	s.rules.Use(audited)
	s.bridges.Use(audited)
	s.rollouts.Use(audited)
	s.encryption.journal = audited
	s.requests.Use(audited, s.backend)
	s.timeline.Use(audited, s.backend)
	s.activity = events.NewReader(events.Stores{
		History: s.configs.Queries, Versions: &s.configs.Versions,
		Requests: s.requests.State, Rollouts: s.rollouts.Store, Timeline: s.timeline.State, Clock: s.opts.Clock,
	})
	s.feedPast = events.NewPast(events.PastConfig{Feed: s.feed, Versions: &s.configs.Versions, ServerID: s.registryID, Confirm: freshness{s}.Confirm})
	s.notify.End, s.notify.InUse = s.activity.End, notifications{s}.inUse
}

// readyTimeout is the default of Options.ReadyTimeout.
const readyTimeout = 10 * time.Second

// Run serves until ctx ends and then shuts down in this order: report not ready, answer long polls, finish
// requests, commit writes, write pending changes to the database. It returns nil after a regular shutdown.
func (s *Server) Run(ctx context.Context) error {
	// Each context outlives the parts that depend on it: requests need the journal (groupCtx), the journal needs
	// the storage (nodeCtx), and the storage needs the connections between nodes (nodesCtx).
	nodesCtx, stopNodes := context.WithCancel(context.WithoutCancel(ctx))
	nodeCtx, stopNode := context.WithCancel(context.WithoutCancel(ctx))
	groupCtx, stopGroup := context.WithCancel(context.WithoutCancel(ctx))
	defer stopNodes()
	defer stopNode()
	defer stopGroup()
	run, runCtx := errgroup.WithContext(ctx)
	var nodes, node, group errgroup.Group
	clusterEnded := make(chan struct{})
	nodes.Go(func() error {
		defer close(clusterEnded)
		return s.cluster.run(nodesCtx)
	})
	// The check for an outdated copy of the data folder must run before this node writes anything.
	if err := s.checkStart(ctx); err != nil {
		stopNodes()
		return errors.Join(err, nodes.Wait(), s.Close())
	}
	s.cluster.saveIncarnation(s.naming)
	nodeEnded, serving := make(chan struct{}), make(chan struct{})
	node.Go(func() error {
		defer close(nodeEnded)
		return s.backend.Run(nodeCtx)
	})
	group.Go(func() error { return s.group.Run(groupCtx) })
	stopAudit := s.runAudit(ctx)
	run.Go(func() error { return s.serve(runCtx, serving) })
	for _, t := range s.tasks(serving) {
		run.Go(func() error { return s.runTask(runCtx, t) })
	}
	run.Go(func() error {
		select {
		case <-runCtx.Done():
			return nil
		case <-nodeEnded:
			return errors.New("the storage has stopped, writes are not possible")
		case <-clusterEnded:
			return errors.New("connections to other nodes have stopped")
		case <-s.backend.Failed():
			return fmt.Errorf("the database can't be written: %w", s.backend.Err())
		case <-s.encryption.keyring.Lost():
			return s.encryption.keyring.Err()
		}
	})
	err := run.Wait()
	s.times.Finish()
	stopGroup()
	err = errors.Join(err, group.Wait())
	err = errors.Join(err, s.rescueLostFolder(ctx))
	stopAudit() // only now, because the other parts write to the audit log
	stopNode()
	err = errors.Join(err, node.Wait())
	stopNodes()
	err = errors.Join(err, nodes.Wait())
	return errors.Join(err, s.Close())
}

// serve answers requests until ctx ends, and then shuts down. It closes the `serving` channel when it starts
// accepting requests.
func (s *Server) serve(ctx context.Context, serving chan<- struct{}) error {
	err := s.backend.Start(ctx)
	if err != nil && ctx.Err() == nil {
		s.opts.Log.Warn("node started but is not ready", "why", fault.TextOf(cmp.Or(s.cluster.shutOut(), err)))
	}
	s.cluster.waitForClients(ctx)
	if err == nil {
		_ = s.awaitConfirmation(ctx, clock.Mono()) // after a failure, the node serves as in an outage
	}
	s.emptyGuard.Check(ctx)
	if s.emptyGuard.IsWaiting() {
		s.autoBackup.AcceptData()
	} else if err == nil {
		s.autoBackup.NoteLoaded(ctx)
	}
	stopSaving := s.keepLastKnown(ctx)
	defer stopSaving()
	if !s.backend.Shared() {
		// Do this before the first client connects, because that client may log in with this password.
		s.admin.Run(ctx, s.opts.AdminPassword)
	}
	s.openFeed(ctx)
	s.stopRefusing()
	s.life.started.Store(true)
	s.trackOpening(s.readVerdict().Clients == nil)
	close(serving)
	servers := []func() error{
		func() error { return s.web.Serve(s.listener) },
		func() error { return s.rpc.Serve(s.grpc) },
		func() error { return s.rpc.Run(context.WithoutCancel(ctx)) },
	}
	if s.console != nil {
		servers = append(servers, func() error { return s.web.ServeConsole(s.console) })
	}
	served, left := make(chan error, len(servers)), len(servers)
	for _, serve := range servers {
		go func() { served <- serve() }()
	}
	if ctx.Err() == nil {
		s.opts.Log.Info("serving", "url", s.certificate.scheme()+s.Addr()+"/", "console", s.consoleURL()+"/", "grpc", s.GRPCAddr(), "configs", s.configs.Stats().Configs,
			"after", clock.Since(s.opts.Clock, s.started).Round(time.Millisecond))
	}
	select {
	case err = <-served:
		left--
	case <-ctx.Done():
		err = nil
	}
	s.feed.Append(feed.Event{Kind: feed.ServerState, Node: s.nodeName(), Text: "stopping"})
	if shutdownErr := s.shutdown(context.WithoutCancel(ctx)); shutdownErr != nil {
		s.opts.Log.Warn("shutdown timed out with requests in flight", "error", shutdownErr)
	}
	for range left {
		err = errors.Join(err, <-served)
	}
	return err
}

// shutdown disconnects the clients of both protocols concurrently and stops serving.
func (s *Server) shutdown(ctx context.Context) error {
	setuplink.Remove(s.settings.DataDir)
	s.naming.KeepInstances()
	var both errgroup.Group
	both.Go(func() error { return s.rpc.Shutdown(ctx) })
	both.Go(func() error { return s.web.Shutdown(ctx) })
	return both.Wait()
}

// Close releases everything that New acquired. Run calls it at the end, so it is only needed if the server is
// not run.
func (s *Server) Close() (err error) {
	s.closing.Do(func() {
		if s.stopRefusing != nil {
			s.stopRefusing()
		}
		if s.web != nil {
			err = errors.Join(err, s.shutdown(context.Background()))
		}
		sockets := []io.Closer{s.listener, s.console, s.grpc}
		if s.udpConn != nil {
			sockets = append(sockets, s.udpConn)
		}
		for _, ln := range sockets {
			if ln == nil {
				continue
			}
			if e := ln.Close(); !errors.Is(e, net.ErrClosed) {
				err = errors.Join(err, e)
			}
		}
		err = errors.Join(err, s.cluster.close())
		if s.backend != nil {
			err = errors.Join(err, s.backend.Close())
		}
		if s.audit != nil {
			err = errors.Join(err, s.audit.Close())
		}
		if s.lock != nil {
			err = errors.Join(err, s.folder.Close(), s.lock.Unlock())
		}
	})
	return err
}
