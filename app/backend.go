package app

import (
	"context"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
)

// backend makes commands durable and keeps memory up to date. It is either embedded storage or an external
// database, chosen at start; other code does not depend on which.
type backend interface {
	journal.Committer
	draft.Contents
	review.Contents
	timeline.Contents
	// Queries returns the reader for lists and history.
	Queries() config.Queries
	// LoadAll calls visit for everything that was acknowledged on any node, as of a single revision. It fails
	// on a partitioned node.
	LoadAll(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error)
	ID() string
	// ClusterID returns the ID of the node's cluster, or "" if it has none yet.
	ClusterID() string
	// Ready returns nil if commands are accepted, and otherwise a fault with the reason. WaitReady blocks until the
	// node becomes ready for the first time.
	Ready() error
	WaitReady(ctx context.Context) error
	Run(ctx context.Context) error

	// Shared reports whether other nodes or programs can also write.
	Shared() bool
	// Strong waits until this node's memory contains everything that was acknowledged on any node before the
	// call.
	Strong(ctx context.Context) error
	// Sync blocks until everything that this node has applied is durable in the database, and not only in the log.
	Sync(ctx context.Context) error
	// Start waits until the node is ready, but no longer than clients should wait for the server to start.
	Start(ctx context.Context) error
	// WasReady reports whether the node has had the current data at some time since its start.
	WasReady() bool
	// Loading returns the reason while a node that was never ready has no data, or is receiving newer data.
	Loading() error
	// AppliesPromptly reports whether this node applies commands as soon as they are submitted. It returns false while the
	// node is catching up on older commands.
	AppliesPromptly() bool

	// Stats returns the journal's statistics. Written returns the last index in the database and how many bytes
	// the database lags behind.
	Stats() consensus.Stats
	Written() (index, behind uint64)
	// Database returns the state of an external database, or nil if there is none.
	Database() *database
	// Files returns the databases in the data folder, or nil if there are none.
	Files() datadir.Databases
	// TokenKey returns the key for client tokens that is stored in the database, or nil if there is none.
	TokenKey() []byte
	// Verify verifies the checksums of data that is not read at start. Failed returns a channel that is
	// closed when the database can no longer be written. Err then returns the reason.
	Verify(ctx context.Context) error
	Failed() <-chan struct{}
	Err() error

	members
}

// members is a backend's view of the cluster.
type members interface {
	// Join connects the backend to the other nodes and returns the RPC handlers that they can call.
	Join(n *clusterNode) []map[string]cluster.Handler
	// Leader returns the ID of the node that runs the tasks for the whole cluster, or "" if there is none.
	Leader() string
	// Removed reports whether this node was removed from the cluster.
	Removed() bool
	// WatchMembership keeps the result of Removed up to date until ctx ends.
	WatchMembership(ctx context.Context, n *clusterNode)
	// IsFormerMember reports whether a member that is down no longer belongs to the cluster.
	IsFormerMember(m cluster.Member, all []cluster.Member) bool
	// CanSweep reports whether this node knows all clients and can therefore tell which overrides are orphaned.
	CanSweep() bool
	// Voters and Servers return the members of the raft group, or nil if there is none. Role returns the role
	// to report for members that are not in the raft group.
	Voters() []string
	Servers() []consensus.ServerState
	Role() string
	// Remove removes a member. Transfer makes another member the leader; "" means any.
	Remove(ctx context.Context, id string, force bool) error
	Transfer(ctx context.Context, id string) error
}

// database is the state of an external database.
type database struct {
	name, down string // `down` is why the database is unavailable, or ""
	sinceMs    int64
	figures    metrics.Database
}
