package clusterquery

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/probe"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	"github.com/nacre-server/nacre/server/ops/readers"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// Config provides the data of this node.
type Config struct {
	Ledger *delivery.Ledger
	Naming *naming.Registry
	Feed   *feed.Feed
	Auth   *auth.Service
	Clock  clock.Clock
	Log    *slog.Logger
	// Apps checks the clients of rollouts. It may be nil.
	Apps *probe.Apps
	// Users is timeline.State.Users. It may be nil.
	Users func(config.Key) []naming.Key
	// Revision returns the revision of the last change on this node. Nil means that the node is always up to
	// date.
	Revision func() uint64
	// ReconnectWait returns for how much longer clients may be reconnecting, because this node has just begun to serve. It may be nil.
	ReconnectWait func() time.Duration
	// Sums returns the checksums of this node's configurations.
	Sums func() config.Sums
	// OnOutvoted, if set, is called when a majority of the members have the same checksum of their configurations at an entry of the raft
	// log, and this node has a different checksum.
	OnOutvoted func(revision uint64)
	// Node returns the state of this node. It must not block.
	Node func() Node
	// Diagnosis remembers the recent requests of applications. It may be nil.
	Diagnosis *diagnosis.Tracker
	// Reads has the recent reads of configurations. It may be nil.
	Reads *readers.Log
	// Check returns the values of Node.Findings and Node.Passed. It may be nil.
	Check func() ([]finding.Finding, []finding.Passed)
	// Load returns the load of this node. KeepClients keeps the given number of clients on this node and redirects
	// the rest to the server at ip:port.
	Load        func() Load
	KeepClients func(keep int, ip, port string)
	// Series returns time series of this node.
	Series func(after series.Cursor, span string, names []string) (series.Table, error)
	// Callers counts the requests of this node.
	Callers *callers.Counter
	// HistoryFile stores the time series of nodes that are down.
	HistoryFile string
	// Report returns the support report of this node, without secrets.
	Report func() []File
	// MasterKeys returns the ids of this node's master keys, the preferred one first. If `again` is true, it
	// reloads the keys first.
	MasterKeys func(ctx context.Context, again bool) ([]string, error)
	// RootKeys returns the root keys as this node stores them, encrypted with the master key. If synced is true, it first
	// waits until they are durable in the database.
	RootKeys func(ctx context.Context, synced bool) ([]*secret.Root, error)
	// Audit is the node's audit log, or nil if it is disabled.
	Audit *audit.Log
	// Skew is the percentage by which a node's client count may exceed the mean before clients are rebalanced
	// automatically. 0 disables rebalancing.
	Skew int
	// StallThreshold is how long the process must not run to count as stalled. Default 1 s.
	StallThreshold time.Duration
}

// Nodes answers queries about all nodes by asking each of them.
type Nodes struct {
	Fanout
	cfg Config

	listeners         Question[pageRequest[listenersRequest], delivery.Listeners]
	syncCounts        Question[[]config.Key, []delivery.SyncCounts]
	listened          Question[bool, []byte]
	clients           Question[pageRequest[delivery.ClientFilter], clientsResponse]
	userClients       Question[pageRequest[userClientsRequest], clientsResponse]
	client            Question[pageRequest[string], clientResponse]
	subscriptionsByIP Question[pageRequest[string], []delivery.Listening]
	summary           Question[empty, Summary]
	usage             Question[empty, delivery.Usage]
	stale             Question[int64, []StaleListener]
	renotify          Question[renotifyRequest, int]
	synced            Question[syncRequest, syncResponse]
	rollCall          Question[rollRequest, rollAnswer]
	effects           Question[effectsRequest, effectsAnswer]

	subscribers         Question[pageRequest[naming.Key], []naming.Subscriber]
	subscriberCounts    Question[[]naming.Key, []int]
	instanceDiagnostics Question[instancesRequest, []instanceDiagnostics]
	ownedClient         Question[string, ownedClient]
	remembered          Question[empty, []naming.ServiceInstances]
	node                Question[empty, Node]
	ping                Question[empty, pong]
	sums                Question[empty, config.Sums]
	load                Question[empty, Load]
	keep                Question[redirectRequest, empty]
	feed                Question[feedRequest, feedResponse]

	series Question[seriesRequest, series.Table]
	report Question[empty, []File]

	masterKeys Question[bool, []string]
	rootKeys   Question[bool, []*secret.Root]

	audit      Question[auditRequest, audit.Page]
	auditCheck Question[empty, audit.Checked]

	connections  connections
	polls        pollQuestions
	health       healthQuestions
	passes       passes
	histories    histories
	lastStates   atomic.Pointer[cachedStates]
	majorityTime atomic.Pointer[timeReading] // nil while this node's clock agrees with the majority

	hold   holdQuestions
	reach  reachability
	stalls stallMeter
	differ differences
	stash  stash
}

// New creates a Nodes. c provides the data of this node. The fields of Fanout can be set until the first
// request.
func New(c Config) *Nodes {
	if c.Log == nil {
		c.Log = slog.Default()
	}
	n := &Nodes{cfg: c, hold: newHoldQuestions(c.Naming)}
	l := c.Ledger
	n.health.init(l, n.cfg.Apps)
	n.stash.init(c.Clock)
	n.polls = n.newPollQuestions()
	n.listeners = Question[pageRequest[listenersRequest], delivery.Listeners]{"view/listeners", func(ctx context.Context, q pageRequest[listenersRequest]) (delivery.Listeners, error) {
		// Answer even if this node can't get the requested revision in time. The APIs of Nacos must still list this node's clients, each
		// with the MD5 of the content that it has.
		_ = n.catchUp(ctx, q.Of.Revision)
		return l.Listeners(q.Of.Key, q.Of.Where, q.Page, min(q.Size, maxRows)), nil
	}}
	n.syncCounts = Question[[]config.Key, []delivery.SyncCounts]{"view/standings", n.localSyncCounts}
	n.listened = Question[bool, []byte]{"view/listened", n.localListened}
	n.clients = Question[pageRequest[delivery.ClientFilter], clientsResponse]{"view/clients", func(_ context.Context, q pageRequest[delivery.ClientFilter]) (clientsResponse, error) {
		return n.localClients(auth.Access{}, q.Of, q.Page, q.Size), nil
	}}
	n.connections.question = Question[connectionsRequest, connectionList]{"view/connections", n.localConnections}
	n.userClients = Question[pageRequest[userClientsRequest], clientsResponse]{"view/userclients", n.localUserClients}
	n.client = Question[pageRequest[string], clientResponse]{"view/client", n.localClient}
	n.subscriptionsByIP = Question[pageRequest[string], []delivery.Listening]{"view/ip", n.localSubscriptionsByIP}
	n.summary = Question[empty, Summary]{"view/summary", func(context.Context, empty) (Summary, error) {
		return Summary{l.Summary(), c.Naming.Stats().PendingClients}, nil
	}}
	n.usage = Question[empty, delivery.Usage]{"view/usage", func(context.Context, empty) (delivery.Usage, error) { return l.Usage(), nil }}
	n.stale = Question[int64, []StaleListener]{"view/stale", n.localStale}
	n.renotify = Question[renotifyRequest, int]{"view/again", func(_ context.Context, q renotifyRequest) (int, error) { return l.NotifyAgain(q.Key, q.ID), nil }}
	n.synced = Question[syncRequest, syncResponse]{"view/sync", n.localSync}
	n.rollCall = Question[rollRequest, rollAnswer]{"view/roll", n.localRoll}
	n.effects = Question[effectsRequest, effectsAnswer]{"view/effects", n.localEffects}
	n.subscribers = Question[pageRequest[naming.Key], []naming.Subscriber]{"view/subscribers", n.localSubscribers}
	n.subscriberCounts = Question[[]naming.Key, []int]{"view/subscribing", n.localSubscriberCounts}
	n.instanceDiagnostics = Question[instancesRequest, []instanceDiagnostics]{"view/heard", n.localDiagnostics}
	n.ownedClient = Question[string, ownedClient]{"view/owned", n.localOwnedClient}
	n.remembered = Question[empty, []naming.ServiceInstances]{"view/remembered", n.localRemembered}
	n.node = Question[empty, Node]{"view/node", n.checkedNode}
	n.ping = Question[empty, pong]{"view/ping", func(context.Context, empty) (pong, error) {
		return pong{Stalls: n.stalls.count(), NowMs: clock.Millis(n.cfg.Clock)}, nil
	}}
	n.sums = Question[empty, config.Sums]{"view/sums", func(context.Context, empty) (config.Sums, error) { return c.Sums(), nil }}
	n.load = Question[empty, Load]{"view/load", func(context.Context, empty) (Load, error) { return c.Load(), nil }}
	n.keep = Question[redirectRequest, empty]{"view/keep", func(_ context.Context, q redirectRequest) (empty, error) {
		c.KeepClients(q.Keep, q.IP, q.Port)
		return empty{}, nil
	}}
	n.series = Question[seriesRequest, series.Table]{"view/series", n.localSeries}
	n.report = Question[empty, []File]{"view/report", func(context.Context, empty) ([]File, error) { return c.Report(), nil }}
	n.masterKeys = Question[bool, []string]{"secret/masters", func(ctx context.Context, again bool) ([]string, error) { return c.MasterKeys(ctx, again) }}
	n.rootKeys = Question[bool, []*secret.Root]{"secret/roots", func(ctx context.Context, synced bool) ([]*secret.Root, error) { return c.RootKeys(ctx, synced) }}
	n.feed = Question[feedRequest, feedResponse]{"view/feed", n.localFeed}
	n.audit = Question[auditRequest, audit.Page]{"view/audit", n.localAudit}
	n.auditCheck = Question[empty, audit.Checked]{"view/auditcheck", n.localAuditCheck}
	return n
}

// Handlers returns the methods that other nodes can call, by name.
func (n *Nodes) Handlers() map[string]Handler {
	all := make(map[string]Handler)
	addHandler(all, &n.listeners)
	addHandler(all, &n.syncCounts)
	addHandler(all, &n.clients)
	addHandler(all, &n.userClients)
	addHandler(all, &n.client)
	addHandler(all, &n.subscriptionsByIP)
	addHandler(all, &n.summary)
	addHandler(all, &n.stale)
	addHandler(all, &n.renotify)
	addHandler(all, &n.synced)
	addHandler(all, &n.polls.idle)
	addHandler(all, &n.polls.records)
	addHandler(all, &n.polls.verdicts)
	addHandler(all, &n.subscribers)
	addHandler(all, &n.subscriberCounts)
	addHandler(all, &n.instanceDiagnostics)
	addHandler(all, &n.ownedClient)
	addHandler(all, &n.node)
	addHandler(all, &n.sums)
	addHandler(all, &n.load)
	addHandler(all, &n.keep)
	addHandler(all, &n.ping)
	addHandler(all, &n.feed)
	addHandler(all, &n.series)
	addHandler(all, &n.report)
	addHandler(all, &n.masterKeys)
	addHandler(all, &n.rootKeys)
	addHandler(all, &n.audit)
	addHandler(all, &n.auditCheck)
	addHandler(all, n.recentQuestion())
	addHandler(all, n.readsQuestion())
	addHandler(all, &n.health.reports)
	addHandler(all, &n.health.departures)
	addHandler(all, &n.health.exchange)
	addHandler(all, &n.health.delay)
	addHandler(all, &n.health.visitors)
	addHandler(all, n.callersQuestion())
	addHandler(all, &n.usage)
	addHandler(all, &n.stash.put)
	addHandler(all, &n.stash.get)
	addHandler(all, &n.remembered)
	addHandler(all, &n.rollCall)
	addHandler(all, &n.effects)
	addHandler(all, &n.listened)
	addHandler(all, &n.connections.question)
	addHandler(all, &n.hold.silence)
	addHandler(all, &n.hold.state)
	addHandler(all, &n.hold.end)
	return all
}

// LocalMember returns this node.
func (n *Nodes) LocalMember() Member { return n.self() }
