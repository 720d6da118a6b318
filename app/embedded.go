package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/app/adminsetup"
	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/cluster/link"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/draft"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/storage/sqlite"
)

// embedded stores everything in the data folder. Changes go to a Raft log, which is replicated across the cluster,
// and are then applied to a SQLite database.
type embedded struct {
	*consensus.Node // nil until the log is open
	database        *sqlite.DB
	folder          *datadir.Folder
	log             *slog.Logger
	size            int // expected size of a new cluster
	readyTimeout    time.Duration
	clustered       bool
	hadState        bool // the data folder was not empty at start
	// missedRemoval is set if this node was removed, but its log doesn't have that entry.
	missedRemoval atomic.Bool
}

var _ backend = (*embedded)(nil)

// databaseFile is the file name of the database in the data folder.
const databaseFile = "nacre.db"

// openEmbedded opens the database in the data folder, loads it into memory and opens the log. `raft` is nil for a
// standalone server.
func openEmbedded(ctx context.Context, f *lockedFolder, m *domainStates, admin *adminsetup.Setup, raft *consensus.Cluster) (backend, error) {
	set, tuning := f.settings, f.tuning
	image, err := sqlite.Open(ctx, sqlite.Config{Path: filepath.Join(set.DataDir, databaseFile), Log: f.log})
	if err != nil {
		return nil, err
	}
	e := &embedded{
		database: image, folder: f.folder, log: f.log, size: set.ClusterSize, readyTimeout: tuning.ReadyTimeout, clustered: raft != nil,
	}
	f.onClose(e.Close)
	if _, err = image.Load(ctx, m.Load); err != nil {
		return nil, err
	}
	if err = m.checkKeys(m.Domains); err != nil {
		return nil, err
	}
	if err = admin.CheckPassword(); err != nil {
		return nil, err
	}
	e.Node, err = consensus.New(consensus.Config{
		Dir: set.DataDir, Lock: f.lock, Database: image, Applier: m, Cluster: raft,
		Reload: func() error { return m.reload(context.Background(), image) },
		Clock:  f.clock, Logger: f.log, Fatal: tuning.Fatal, OnFsync: f.observeFsync, OnApplied: m.configs.ReachedIndex,
		EnqueueTimeout: tuning.Timeouts.Write, ConfirmTimeout: tuning.Timeouts.Write, HeartbeatTimeout: tuning.Timeouts.Election,
		MinCallTimeout: tuning.Timeouts.Call, SnapshotEntries: tuning.SnapshotEntries,
	})
	if err != nil {
		return nil, err
	}
	e.hadState = e.AppliedIndex() > 0
	if e.clustered {
		// In a cluster, Run checks for an outdated data folder later, when it can ask the other nodes.
		return e, nil
	}
	return e, e.CheckStart(ctx)
}

// Close implements backend.
func (e *embedded) Close() error {
	var err error
	if e.Node != nil {
		err = e.Node.Close()
	}
	closed := e.database.Close()
	if sqlite.IsFull(closed) {
		e.log.Warn("database disk full, the next start writes the latest changes from the journal")
		closed = nil
	}
	return errors.Join(err, closed)
}

// checkStart returns an error if other nodes know that this node's embedded storage is an outdated copy, such as a data
// folder that was restored from a disk snapshot.
func (s *store) checkStart(ctx context.Context) error {
	if e, ok := s.backend.(*embedded); ok {
		return e.CheckStart(ctx)
	}
	return nil
}

// Files implements backend.
func (e *embedded) Files() datadir.Databases { return e }

// Moved implements datadir.Databases.
func (e *embedded) Moved() error { return e.database.Moved() }

// Full implements datadir.Databases.
func (e *embedded) Full() bool { return e.database.Full() || e.LogFull() }

// Strong implements backend.
func (e *embedded) Strong(ctx context.Context) error {
	err := e.Node.Strong(ctx)
	if err == nil {
		return nil
	}
	if cause := e.folder.Err(); cause != nil {
		return fault.Wrap(fault.Unavailable, err, "this node may be out of date, try another one: %s", fault.TextOf(cause))
	}
	return err
}

// Queries implements backend.
func (e *embedded) Queries() config.Queries { return e.database }

// Draft implements draft.Contents.
func (e *embedded) Draft(ctx context.Context, user string, key resource.ConfigKey) (*draft.Draft, error) {
	return e.database.Draft(ctx, user, key)
}

// TimelineContents implements timeline.Contents.
func (e *embedded) TimelineContents(ctx context.Context, names []string) (map[string][]byte, error) {
	return e.database.TimelineContents(ctx, names)
}

// RequestContent implements review.Contents.
func (e *embedded) RequestContent(ctx context.Context, name string) ([]byte, error) {
	return e.database.RequestContent(ctx, name)
}

// LoadAll implements backend.
func (e *embedded) LoadAll(ctx context.Context, visit func(journal.Change)) (storage.Loaded, error) {
	if err := e.Strong(ctx); err != nil {
		return storage.Loaded{}, err
	}
	return e.database.LoadAll(ctx, visit)
}

// Sync implements backend.
func (e *embedded) Sync(ctx context.Context) error {
	_, err := e.database.Sync(ctx, e.AppliedIndex())
	return err
}

// Shared implements backend.
func (e *embedded) Shared() bool { return e.clustered }

// Start implements backend.
func (e *embedded) Start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, e.readyTimeout)
	defer cancel()
	return e.WaitReady(ctx)
}

// Loading implements backend. Without a leader, there is nothing to receive.
func (e *embedded) Loading() error {
	if e.hadState && e.Leader() == "" {
		return nil
	}
	return e.Ready()
}

// AppliesPromptly implements backend.
func (e *embedded) AppliesPromptly() bool { return e.Ready() == nil }

// Written implements backend.
func (e *embedded) Written() (index, behind uint64) {
	return e.database.Written(), e.database.Stats().BehindBytes
}

// Database implements backend.
func (*embedded) Database() *database { return nil }

// TokenKey implements backend.
func (*embedded) TokenKey() []byte { return nil }

// Verify implements backend. It reads the whole history once, in the background. It returns an error only if data
// is corrupt, so other failures don't stop the server.
func (e *embedded) Verify(ctx context.Context) error {
	err := e.database.VerifyHistory(ctx)
	var damage *sqlite.CorruptError
	switch {
	case err == nil || ctx.Err() != nil:
		return nil
	case errors.As(err, &damage):
		return err
	}
	e.log.Warn("check history failed, retrying at the next start", "error", err)
	return nil
}

// Failed implements backend.
func (e *embedded) Failed() <-chan struct{} { return e.database.Failed() }

// Err implements backend.
func (e *embedded) Err() error { return e.database.Err() }

// Join implements members.
func (e *embedded) Join(n *clusterNode) []map[string]cluster.Handler {
	n.bootstrapper = cluster.NewBootstrapper(n.members, e.Node, e.size)
	return []map[string]cluster.Handler{n.bootstrapper.Handlers(), e.Handlers(), {methodIsMember: e.serveIsMember}}
}

// IsFormerMember implements members.
func (e *embedded) IsFormerMember(m cluster.Member, _ []cluster.Member) bool {
	return !e.IsMember(m.ID)
}

// CanSweep implements members.
func (*embedded) CanSweep() bool { return true }

// Role implements members.
func (*embedded) Role() string { return "none" }

// raftTransport carries raft's connections over package link.
type raftTransport struct {
	net.Listener // listens from the start; connections queue until raft accepts them
	link         *link.Link
	members      func() *cluster.Members
	accepting    func() *link.Listener
}

// Accept implements net.Listener.
func (r *raftTransport) Accept() (net.Conn, error) { return r.accepting().Accept() }

// Close implements net.Listener. Queued connections get no handshake, because a node that fails to start may
// not know its ID yet.
func (r *raftTransport) Close() error {
	err := ignoreClosed(r.Listener.Close())
	return errors.Join(err, ignoreClosed(r.accepting().Close()))
}

// Dial connects to the raft port of the node with that ID. It fails if another node now uses the address,
// because raft would mistake the responses of that node for those of the expected one.
func (r *raftTransport) Dial(id string, timeout time.Duration) (net.Conn, error) {
	addr, ok := r.members().RaftAddr(id)
	if !ok {
		return nil, fmt.Errorf("raft address of node %s is unknown", id)
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	c, err := r.link.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	if c.Peer() != id {
		return nil, errors.Join(fmt.Errorf("found node %s at %s, expected node %s", c.Peer(), addr, id), c.Close())
	}
	return c, nil
}
