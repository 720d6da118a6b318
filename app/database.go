package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/storage/sqldb"
	"github.com/nacre-server/nacre/server/storage/sqldb/follow"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
)

// sqlBackend stores everything in an external database, which can be shared with other nodes and programs.
// There is no raft leader.
type sqlBackend struct {
	*follow.Node
	clock   clock.Clock
	started time.Time
	cluster *clusterNode // nil for a standalone server
	product string
}

var _ backend = (*sqlBackend)(nil)

// openDatabase connects to the database and loads memory, if the database is available. `n` is nil for a standalone server.
func openDatabase(ctx context.Context, d *domains, n *clusterNode, later *callbacks) (backend, error) {
	set, m := d.settings, d.states
	id, err := consensus.NodeID(set.DataDir)
	if err != nil {
		return nil, err
	}
	dsn, _ := set.DSN()
	follower, err := follow.New(ctx, follow.Config{
		Dir: set.DataDir, Node: id, DSN: dsn, CurrentDSN: set.CurrentDSN, Takeover: set.Takeover(), Memory: sqlMemory{m, d.log},
		Clock: d.clock, Log: d.log, Timeout: d.tuning.Timeouts.Write, Duties: later.leads, Save: later.saveMemory,
		Held: sqldb.Held{
			Config: m.configs.Get, EachConfig: m.configs.Each, Namespaces: m.namespaces.All,
			Users: m.users.Users, Permissions: m.users.Permissions,
		},
	})
	if err != nil {
		return nil, dsnError(set, err)
	}
	d.onClose(follower.Close)
	return &sqlBackend{Node: follower, clock: d.clock, started: d.started, cluster: n, product: set.Database().Product}, nil
}

// checkDatabase returns the findings about an external database that don't make the node unready.
func (s *store) checkDatabase() (found []finding.Finding) {
	b, ok := s.backend.(*sqlBackend)
	if !ok {
		return nil
	}
	for _, path := range b.LostFiles() {
		found = append(found, finding.DatabaseLostChanges.New(path, path))
	}
	if message := b.Crowded(); message != "" {
		found = append(found, finding.DatabaseCrowded.New("", message))
	}
	if err := b.RefusedWrite(); err != nil && b.Ready() == nil {
		found = append(found, finding.DatabaseRefusedWrite.New("", strings.TrimSuffix(fault.TextOf(err), sqldb.NothingWritten)))
	}
	if skew := b.ClockAhead().Abs(); skew > sqldb.MaxClockSkew {
		found = append(found, finding.DatabaseClock.New("", skew, sqldb.MaxClockSkew))
	}
	return found
}

// Queries implements backend.
func (b *sqlBackend) Queries() config.Queries { return sqlQueries{b.Node.Queries(), b.Node} }

// sqlQueries queries the external database for configurations. While the database is unavailable or busy, it lists the
// configurations in the node's memory instead.
type sqlQueries struct {
	config.Queries
	node *follow.Node
}

// List implements config.Queries.
func (q sqlQueries) List(ctx context.Context, f config.Filter) (config.Page[*config.Entry], error) {
	if q.node.Loaded() && q.node.Ready() != nil {
		return config.Page[*config.Entry]{}, config.ErrListFromMemory
	}
	page, err := q.Queries.List(ctx, f)
	if q.node.Loaded() && sqldb.IsBusy(err) {
		return page, config.ErrListFromMemory
	}
	return page, err
}

// LoadAll implements backend. A load has no timeout, so it first checks that the database responds.
func (b *sqlBackend) LoadAll(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	if b.Ready() != nil {
		if err := b.Strong(ctx); err != nil {
			return storage.Loaded{}, err
		}
	}
	return b.Node.LoadAll(ctx, visit)
}

// Shared implements backend.
func (*sqlBackend) Shared() bool { return true }

// Sync implements backend. The database syncs each transaction.
func (*sqlBackend) Sync(context.Context) error { return nil }

// Start implements backend. It does not wait: existing data is already loaded, and an unavailable database
// may stay unavailable for long.
func (b *sqlBackend) Start(context.Context) error { return b.Ready() }

// WasReady implements backend.
func (b *sqlBackend) WasReady() bool { return b.Loaded() }

// Loading implements backend.
func (b *sqlBackend) Loading() error { return b.Ready() }

// Files implements backend.
func (*sqlBackend) Files() datadir.Databases { return nil }

// AppliesPromptly implements backend. It always returns false, which means that this node may apply commands with a delay. The
// progress of draining an instance is then computed with this node's wall clock. That clock is accurate enough, because a node
// doesn't start while its clock differs too much from the database's.
func (*sqlBackend) AppliesPromptly() bool { return false }

// Stats implements backend. The state is "leader" unless another node runs the tasks for the whole cluster.
func (b *sqlBackend) Stats() consensus.Stats {
	st := consensus.Stats{State: "leader", AppliedIndex: b.State().Revision}
	if b.cluster != nil && b.cluster.members != nil && b.Leader() != b.ID() {
		st.State = "follower"
	}
	st.CommitIndex, st.LastIndex = st.AppliedIndex, st.AppliedIndex
	return st
}

// Written implements backend.
func (b *sqlBackend) Written() (index, behind uint64) { return b.State().Revision, 0 }

// Database implements backend.
func (b *sqlBackend) Database() *database {
	st := b.State()
	d := &database{
		name: cmp.Or(st.Name, b.product), down: st.Why, sinceMs: st.Since.UnixMilli(),
		figures: metrics.Database{Up: st.Why == "", Transactions: st.Commits, Seconds: st.Time.Seconds(), Revision: st.Revision},
	}
	if !st.Seen.IsZero() {
		d.figures.SeenSeconds = clock.Since(b.clock, st.Seen).Seconds()
	}
	return d
}

// Verify implements backend.
func (*sqlBackend) Verify(context.Context) error { return nil }

// Failed implements backend.
func (*sqlBackend) Failed() <-chan struct{} { return nil }

// Err implements backend.
func (*sqlBackend) Err() error { return nil }

// Join implements members.
func (b *sqlBackend) Join(n *clusterNode) []map[string]cluster.Handler {
	b.UsePeers(n.peers, n.others)
	return []map[string]cluster.Handler{b.Handlers()}
}

// leaderKey determines the leader: the node that owns this key runs the tasks that only one node must run.
const leaderKey = "nacre/duties"

// Leader implements members. A node that is shut out knows no leader. It sees only itself, so it would own every key, and
// run the cluster's tasks beside the real leader.
func (b *sqlBackend) Leader() string {
	if b.cluster.shutOut() != nil {
		return ""
	}
	return b.cluster.members.Owner(leaderKey)
}

// Removed implements members.
func (*sqlBackend) Removed() bool { return false }

// WatchMembership implements members. Every node that runs on the database is a member, so a removed node that is started
// again deletes the record of its removal.
func (b *sqlBackend) WatchMembership(ctx context.Context, n *clusterNode) {
	shared, removed := b.cluster.facts, facts.Removed(b.ID())
	for {
		if shared.Has(removed) && b.Ready() == nil && shared.Delete(ctx, removed) == nil {
			n.log.Info("removed node is running again, rejoining cluster")
		}
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(membershipInterval):
		}
	}
}

// memberExpiry is how long a node must be down before it is forgotten, unless it is in the configured member
// list. With a shared database, every node that runs is a member, and operators don't have to remove nodes.
const memberExpiry = 10 * time.Minute

// IsFormerMember implements members.
func (b *sqlBackend) IsFormerMember(m cluster.Member, all []cluster.Member) bool {
	replaced := slices.ContainsFunc(all, func(o cluster.Member) bool {
		samePlace := o.Addr() == m.Addr()
		if m.Name != "" {
			samePlace = o.Name == m.Name
		}
		return samePlace && o.ID != "" && o.State != cluster.Down
	})
	seen := m.Seen
	if seen.IsZero() {
		seen = b.started
	}
	expired := !m.Listed && clock.Since(b.clock, seen) > memberExpiry
	return replaced || expired || b.cluster.facts.Has(facts.Removed(m.ID))
}

// CanSweep implements members. An unreachable member may still write and have clients that this node doesn't
// know, so nothing is swept until all members are reachable or forgotten.
func (b *sqlBackend) CanSweep() bool {
	return b.cluster == nil || !slices.ContainsFunc(b.cluster.members.All(), func(m cluster.Member) bool {
		return !m.Self && (m.State == cluster.Down || m.State == cluster.Isolation)
	})
}

// Voters implements members.
func (*sqlBackend) Voters() []string { return nil }

// Servers implements members.
func (*sqlBackend) Servers() []consensus.ServerState { return nil }

// Role implements members.
func (*sqlBackend) Role() string { return "member" }

// Remove implements members.
func (b *sqlBackend) Remove(ctx context.Context, id string, _ bool) error {
	if m, ok := b.cluster.members.Get(id); ok && m.State != cluster.Down {
		return fault.New(fault.Conflict, "node %s is running; stop it first", id)
	}
	return b.cluster.facts.Add(ctx, facts.Removed(id))
}

// errNoRaft is returned for operations on the raft group, which doesn't exist with an external database.
var errNoRaft = fault.New(fault.Invalid, "storage in an external database has no raft group: there is no leader to transfer, and stopped nodes are removed automatically")

// Transfer implements members.
func (*sqlBackend) Transfer(context.Context, string) error { return errNoRaft }

// dsnError converts an error caused by the DSN or its database into a settings.Error for its setting.
func dsnError(set settings.Settings, err error) error {
	var newer *storage.NewerError
	switch {
	case fault.CodeOf(err) == secret.CodeKeyMissing:
		return err
	case errors.As(err, &newer):
		return &settings.Error{Setting: set.Database().Setting, Value: "********", Want: newer.Error()}
	case fault.KindOf(err) == fault.Invalid:
		return &settings.Error{Setting: set.Database().Setting, Value: "********", Want: fault.TextOf(err)}
	}
	return err
}

// PlanDatabase returns the SQL statements that a server with these settings would execute at startup to migrate the
// database schema.
func PlanDatabase(ctx context.Context, set settings.Settings) ([]string, error) {
	dsn, _ := set.DSN()
	plan, err := sqldb.Plan(ctx, dsn, sqldb.Options{Takeover: set.Takeover()})
	return plan, dsnError(set, err)
}

// bootstrapDatabaseAdmin creates the first administrator of a standalone server once it is known whether the
// database has one.
func (s *store) bootstrapDatabaseAdmin(ctx context.Context, serving <-chan struct{}) error {
	if s.cluster != nil || !s.backend.Shared() || s.backend.WaitReady(ctx) != nil {
		return nil
	}
	select {
	case <-ctx.Done():
		return nil
	case <-serving:
	}
	password := s.adminPassword
	if err := s.admin.CheckPassword(); err != nil {
		s.log.Error("create administrator failed", "error", err)
		password = ""
	}
	s.admin.Run(ctx, password)
	return nil
}

// sqlMemory is the in-memory state that follow.Node keeps in sync with an external database.
type sqlMemory struct {
	*domainStates
	log *slog.Logger
}

var _ follow.Memory = sqlMemory{}

// Load implements follow.Memory.
func (f sqlMemory) Load(ctx context.Context, db *sqldb.DB) (apply func(), at sqldb.Place, err error) {
	fresh := f.Empty()
	loaded, err := db.Load(ctx, fresh.Load)
	if err == nil {
		err = f.checkKeys(fresh)
	}
	if err != nil {
		return nil, at, err
	}
	return func() {
		f.Replace(fresh)
		if n, first := f.configs.InvalidNames(); n > 0 {
			f.log.Warn("configurations with invalid names can't be changed", "count", n, "first", first.String())
		}
	}, sqldb.Place{Revision: loaded.Index, Change: loaded.Change}, nil
}

// Reach implements follow.Memory.
func (f sqlMemory) Reach(revision uint64) { f.configs.Reach(revision) }
