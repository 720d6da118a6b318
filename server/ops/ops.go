// Package ops is the only way from the edges (HTTP, console, gRPC) to the stored data. Every operation takes a
// Caller, checks its permissions, hides the secrets that it may not read, and applies validation rules and approvals.
package ops

import (
	"context"
	"log/slog"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fuzzy"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/bridge"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/lock"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/schema"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/ai"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/ops/diagnosis"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/ops/readers"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// Deps are the domains behind the operations. Tests may leave out those that they don't use.
type Deps struct {
	// Auth means that applications must log in. Without it, everybody may read everything.
	Auth  bool
	Users *auth.Service

	Configs  *config.Service
	Search   *search.Index
	Delivery *delivery.Ledger
	Drafts   *draft.Service
	// ConfigNames is the index for fuzzy watches.
	ConfigNames fuzzy.Index[config.Key]
	// WholeSeconds means that the times in the history have no fractions, as in Nacos' MySQL tables.
	WholeSeconds bool
	// Limits restrict the archives of imports.
	Limits importexport.Limits

	Rules      *schema.Service
	Namespaces *namespace.Service

	Requests *review.Service

	Rollouts *rollout.Service
	// Observe returns the clients on all nodes that subscribe to the configurations, with their service instances; see
	// clusterquery.Nodes.Observe.
	Observe func(context.Context, []config.Key, *config.GrayTarget) *rollout.Observation

	Naming *naming.Registry
	Locks  *lock.Service
	AI     *ai.Catalog

	Nodes       *clusterquery.Nodes
	Connections ClientConnections
	// Members is nil on a standalone server.
	Members Membership
	// UnstoredDown is incidents.RecorderConfig.UnstoredDown.
	UnstoredDown func() []timeline.Node
	// SetLogLevel returns an Invalid fault for an unknown level.
	SetLogLevel func(level string) error

	Notify   *notify.Service
	Feed     *feed.Feed
	FeedPast *events.Past
	Timeline *timeline.Service

	Backups    *backup.Service
	Encryption Encryption
	// Diagnosis remembers the recent requests of applications. It may be nil.
	Diagnosis *diagnosis.Tracker
	// Reads has the recent reads of configurations. If it is nil, no readers are known.
	Reads *readers.Log
	// Check runs the server's checks on the states of all nodes. The caller may change the result.
	Check   func([]clusterquery.Answer[clusterquery.Node]) *checks.Report
	Bridges *bridge.Service

	Clock clock.Clock
	Log   *slog.Logger
	// MinTimeout raises the shorter timeouts for the optional data of a response. Only tests set it.
	MinTimeout time.Duration
	// Strong blocks until this node has applied everything that any node acknowledged before the call.
	Strong func(context.Context) error
	// Freshness is nil on a single server with embedded storage, which is always up to date.
	Freshness Freshness
	// Doubt returns a fault while the server may have lost its data, and must report no configuration as missing. It must not
	// block, and may be nil.
	Doubt func() error
	// IsCutOff reports whether nodes that this one can't reach may accept writes without it. It must not block, and may be nil.
	IsCutOff func() bool
	// Audit records an action that is no command of the journal, with the reason if it was refused.
	Audit func(via string, r journal.AuditRecord, err error)

	reveals   *reveals
	bases     *baseCache
	stale     *staleCache
	fileKeys  *keyCache
	keyQueues keyQueues
	// requestQueue lets the new requests of this node take turns, so that they rarely refuse each other; see openOnce.
	requestQueue queue
	stageWords   *resultCache[[]string]
	stagePairs   *resultCache[*irregularNames]
	firstFiles   *resultCache[config.Key]
	oldEdits     *resultCache[[]OwnEdit]
	processes    *resultCache[[]Process]
	promotions   Promotions
}

// Ops has the operations, by subject. It is safe for concurrent use.
type Ops struct {
	d *Deps

	Configs Configs
	Clients Clients
	Nodes   Nodes
	Feed    Feed

	Activity Activity
	Outcomes Outcomes

	Drafts Drafts

	Requests Requests
	Rollouts Rollouts

	Rules      Rules
	Namespaces Namespaces
	Stages     Stages

	Services Services
	Locks    Locks
	AI       AI

	Logins        *Logins
	Accounts      Accounts
	Notifications Notifications

	Backups Backups
	Bridges Bridges
}

type (
	// Configs reads and changes configurations.
	Configs struct{ d *Deps }
	// Clients tells which clients listen to configurations, and what they have fetched.
	Clients struct{ d *Deps }
	// Nodes inspects and operates the nodes of the cluster, and reads their audit logs.
	Nodes struct{ d *Deps }
	// Feed reads the live feed.
	Feed struct{ d *Deps }
	// Drafts keeps the unpublished texts of console users.
	Drafts struct{ d *Deps }
	// Requests opens, reviews and publishes requests for approval.
	Requests struct{ d *Deps }
	// Rules manages and applies validation rules.
	Rules struct{ d *Deps }
	// Namespaces lists and manages namespaces.
	Namespaces struct{ d *Deps }
	// Services reads and changes the service registry.
	Services struct{ d *Deps }
	// Locks acquires, lists and releases locks.
	Locks struct{ d *Deps }
	// Accounts manages users, roles, permissions and API tokens.
	Accounts struct{ d *Deps }
	// Notifications manages notification targets.
	Notifications struct{ d *Deps }
	// Backups takes and restores backups.
	Backups struct{ d *Deps }
)

// New returns the operations on these domains.
func New(deps Deps) *Ops {
	d := &deps
	d.reveals = newReveals()
	d.keyQueues = newKeyQueues()
	d.bases = new(baseCache)
	d.stale = new(staleCache)
	d.fileKeys = new(keyCache)
	d.requestQueue = newQueue()
	d.stageWords = new(resultCache[[]string])
	d.firstFiles = new(resultCache[config.Key])
	d.oldEdits = new(resultCache[[]OwnEdit])
	d.processes = new(resultCache[[]Process])
	d.stagePairs = new(resultCache[*irregularNames])
	if d.Clock == nil {
		d.Clock = clock.System{}
	}
	if d.Strong == nil {
		d.Strong = func(context.Context) error { return nil }
	}
	if d.Audit == nil {
		d.Audit = func(string, journal.AuditRecord, error) {}
	}
	return &Ops{
		d: d, Configs: Configs{d}, Clients: Clients{d}, Drafts: Drafts{d}, Requests: Requests{d}, Rules: Rules{d}, Namespaces: Namespaces{d},
		Services: Services{d}, Locks: Locks{d}, Accounts: Accounts{d}, Notifications: Notifications{d}, Backups: Backups{d},
		Nodes: Nodes{d}, Feed: Feed{d}, Activity: Activity{d}, Outcomes: Outcomes{d},
		Rollouts: Rollouts{d},
		Bridges:  Bridges{d},
		Stages:   Stages{d},
		Logins:   newLogins(d), AI: AI{d},
	}
}
