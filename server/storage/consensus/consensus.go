// Package consensus makes journal entries durable and applies them in the same order on every node. It is the
// only package that uses hashicorp/raft. A standalone server is a group with one voter.
//
// An entry is written to raft.db, applied in memory and then acknowledged. The database is updated later. At
// start, memory is loaded from the database and raft replays the entries that the database is missing.
// DESIGN.md in this folder describes the files and how damage is handled.
package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Config configures a Node. Dir, Database and Applier are required.
type Config struct {
	// Dir is the data folder. It is created if it doesn't exist.
	Dir string
	// Lock is the lock of Dir if the caller already holds it; the caller must release it. Default: New acquires
	// the lock.
	Lock *Lock
	// Database is the SQLite projection of the log, updated after writes are acknowledged. Load its contents
	// into Applier before calling Run.
	Database Database
	Applier  journal.Applier
	// Reload reloads the applier's memory from Database after a snapshot has replaced its contents.
	Reload func() error
	// Address is the HOST:PORT at which other nodes reach this one. It can change between starts. Default: the
	// node's ID, which is sufficient for a single-node group.
	Address string
	// SnapshotBytes is how much the log may grow before the database is synced to disk and the log is trimmed.
	// Default 64 MiB.
	SnapshotBytes int64
	// SnapshotEntries is the number of new log entries after which the database is synced and the log is trimmed.
	// Default 200,000.
	SnapshotEntries uint64
	// TrailingEntries is how many entries a trim keeps for nodes that lag slightly. Default 16.
	TrailingEntries uint64
	// TrailingBytes is approximately how much of the log a trim keeps in a cluster, so that lagging nodes don't
	// need a full snapshot. Default 32 MiB.
	TrailingBytes uint64
	// EnqueueTimeout is how long a group of commands may wait for raft to accept it. Default 3 s. In a cluster, it
	// limits the wait for a leader and defaults to 2.5 s.
	EnqueueTimeout time.Duration
	// ConfirmTimeout is how long a group of commands may take after raft has accepted it. Default 10 s. In a
	// cluster, it limits the total time and defaults to 2.9 s.
	ConfirmTimeout time.Duration
	// HeartbeatTimeout is how long a follower waits for the leader before it starts an election, and a leader for a
	// majority before it steps down. The follower checks this at random intervals of one to two times the timeout.
	// Heartbeats are sent ten times as often and don't wait for disk writes. Default 500 ms.
	HeartbeatTimeout time.Duration
	// MinCallTimeout raises the shorter timeouts of calls to other nodes and to raft's main loop. Only tests set it.
	MinCallTimeout time.Duration
	// Cluster connects the node to its peers. Default: a single-node group.
	Cluster *Cluster
	Clock   clock.Clock  // default: clock.System
	Logger  *slog.Logger // default: slog.Default
	// Fatal ends the process after a failure that leaves the state on disk or in memory unknown. It is called
	// from any goroutine and must not return. Default: log the error and exit with status 1.
	Fatal func(error)
	// OnFsync, if set, receives the duration of each durable log write, including its fsyncs.
	OnFsync func(time.Duration)
	// OnApplied, if set, is called with each log index that the in-memory state reaches, before the next entry is applied.
	OnApplied func(index uint64)

	// commitTimeout replaces the constant of that name in tests.
	commitTimeout time.Duration
}

// Validate returns an error that names the first missing required field.
func (c *Config) Validate() error {
	switch {
	case c.Dir == "":
		return errors.New("consensus: Config.Dir is empty")
	case c.Database == nil:
		return errors.New("consensus: Config.Database is nil")
	case c.Applier == nil:
		return errors.New("consensus: Config.Applier is nil")
	case c.Cluster != nil:
		return c.Cluster.validate()
	}
	return nil
}

// callTimeout returns the timeout of a call that normally has the timeout d.
func (n *Node) callTimeout(d time.Duration) time.Duration { return max(d, n.cfg.MinCallTimeout) }

func (c Config) withDefaults() Config {
	or := func(v *time.Duration, d time.Duration) {
		if *v <= 0 {
			*v = d
		}
	}
	if c.Cluster != nil {
		or(&c.EnqueueTimeout, 2500*time.Millisecond)
		or(&c.ConfirmTimeout, 2900*time.Millisecond)
		or(&c.HeartbeatTimeout, 500*time.Millisecond)
	}
	or(&c.EnqueueTimeout, 3*time.Second)
	or(&c.ConfirmTimeout, 10*time.Second)
	if c.SnapshotBytes <= 0 {
		c.SnapshotBytes = 64 << 20
	}
	if c.SnapshotEntries == 0 {
		c.SnapshotEntries = 200_000
	}
	if failpoint.Inject("replica/small-log") != nil { // makes short test runs take snapshots
		c.SnapshotEntries = 300
	}
	if c.TrailingEntries == 0 {
		c.TrailingEntries = 16
	}
	if c.TrailingBytes == 0 {
		c.TrailingBytes = 32 << 20
	}
	if c.Clock == nil {
		c.Clock = clock.System{}
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Fatal == nil {
		logger := c.Logger
		c.Fatal = func(err error) {
			logger.Error("stopping the node after a fatal error", "error", err)
			os.Exit(1)
		}
	}
	return c
}

// Node is this process's member of the raft group.
type Node struct {
	cfg   Config
	id    string
	lock  *Lock // nil if the caller holds it
	log   *logStore
	snaps *snapshots
	fsm   *fsm

	mayStart bool // CheckStart has passed

	raft           atomic.Pointer[raft.Raft]
	notReadyReason atomic.Pointer[string] // why the node is not ready; nil if it is ready
	ready          chan struct{}          // closed when the node is ready for the first time
	done           chan struct{}          // closed when Run returns

	members  memberManager
	reads    readIndexer
	incoming incoming

	clusterState // only used in a cluster
}

var _ journal.Committer = (*Node)(nil)

// New opens the data folder, reads and verifies the whole log, and compares it with the database. It starts
// no goroutines; Close releases everything. Apart from system errors, it returns a *CorruptError for a
// damaged file, a *StateError for files that don't belong together, and fault.Unavailable if another process
// uses the folder.
func New(cfg Config) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &Node{cfg: cfg.withDefaults(), ready: make(chan struct{}), done: make(chan struct{})}
	n.members.node, n.reads.node, n.incoming.node = n, n, n
	n.notReady("starting: loading the Raft log")
	if err := n.open(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func (n *Node) open() (err error) {
	dir, image := n.cfg.Dir, n.cfg.Database
	if n.cfg.Lock == nil {
		if n.lock, err = LockDir(dir); err != nil {
			return err
		}
	}
	if _, err := os.Stat(filepath.Join(dir, logFile)); errors.Is(err, os.ErrNotExist) && image.Written() > 0 {
		return &StateError{Dir: dir, Detail: fmt.Sprintf("%s is missing, but the database is at entry %d", logFile, image.Written())}
	}
	sizes := map[uint64]uint64{}
	n.log, err = openLog(dir, logOptions{clock: n.cfg.Clock, fail: n.cfg.Fatal, onSync: n.cfg.OnFsync,
		visit: func(index uint64, bytes int) { sizes[index] += uint64(bytes) }})
	if err != nil {
		return err
	}
	if n.id, err = nodeID(dir, n.log); err != nil {
		return err
	}
	if n.snaps, err = openSnapshots(dir, n.log, image); err != nil {
		return err
	}
	n.fsm = &fsm{applier: n.cfg.Applier, database: image, reload: n.cfg.Reload, snaps: n.snaps, log: n.log, fail: n.cfg.Fatal, onApplied: n.cfg.OnApplied}
	last := n.snaps.mark()
	if last != nil && last.Received {
		// The process stopped after receiving a snapshot but before installing it as the database.
		if err := n.fsm.replace(*last); err != nil {
			return err
		}
		last = n.snaps.mark()
	}
	if err := checkConsistent(dir, n.log.tail.Load(), last, image.Written()); err != nil {
		return err
	}
	if n.cfg.Cluster != nil {
		if err := n.openCluster(); err != nil {
			return err
		}
	}
	if t := n.log.tail.Load(); last != nil && t.last < last.Index {
		// The received snapshot is newer than the whole log. Delete all log entries, so that the log
		// continues after the snapshot.
		n.log.setDurable(last.Index)
		if err := n.log.DeleteRange(t.first, t.last); err != nil {
			return err
		}
	}
	n.fsm.setApplied(image.Written())
	n.log.applied = n.AppliedIndex
	for index, bytes := range sizes {
		if last == nil || index > last.Index {
			n.log.bytesSinceSnapshot.Add(bytes)
		}
	}
	return nil
}

// checkConsistent checks that the log, the snapshot mark and the database are consistent.
func checkConsistent(dir string, t *tail, m *mark, databaseIndex uint64) error {
	state := func(format string, args ...any) error {
		return &StateError{Dir: dir, Detail: fmt.Sprintf(format, args...)}
	}
	lastKnown, covered := t.last, databaseIndex
	if m != nil {
		lastKnown = max(lastKnown, m.Index, m.DatabaseIndex)
		if databaseIndex < m.DatabaseIndex {
			return state("the database is at entry %d, but was at entry %d before; an older copy was restored", databaseIndex, m.DatabaseIndex)
		}
		covered = max(covered, m.Index) // the entries between m.DatabaseIndex and m.Index change nothing
	}
	if databaseIndex > lastKnown {
		return state("the database is at entry %d, but %s ends at entry %d; an older copy was restored", databaseIndex, logFile, lastKnown)
	}
	if t.first > covered+1 {
		return state("the database is at entry %d, but %s starts at entry %d; the entries in between are missing", covered, logFile, t.first)
	}
	if m == nil && t.first > 1 {
		return state("%s starts at entry %d without a matching snapshot", logFile, t.first)
	}
	return nil
}

// ID returns the node's ID. It is created at the first start and stored in the data folder.
func (n *Node) ID() string { return n.id }

// Close closes the files and releases the lock. Run must have returned or never have been called.
func (n *Node) Close() error {
	var errs []error
	if n.snaps != nil {
		n.snaps.copies.drop("")
	}
	if n.log != nil {
		errs = append(errs, n.log.Close())
	}
	if n.lock != nil {
		errs = append(errs, n.lock.Unlock())
		n.lock = nil
	}
	return errors.Join(errs...)
}

// Commit implements journal.Committer. It returns when the group is durable and applied on this node. If
// another node is the leader, the group is forwarded to it.
//
// It returns an Unavailable fault if the group was not accepted within EnqueueTimeout, for example because
// there is no leader. Nothing was written then. If the group was not confirmed within ConfirmTimeout, it
// is unknown whether it was written, and the fault has fault.CodeUnconfirmed.
func (n *Node) Commit(ctx context.Context, group []journal.Command) ([]journal.Result, error) {
	r := n.raft.Load()
	if r == nil {
		return nil, fault.New(fault.Unavailable, "the server is starting and refuses writes; try again in a moment")
	}
	if n.cfg.Cluster != nil {
		return n.commit(ctx, r, group)
	}
	if r.State() == raft.Shutdown {
		return nil, fault.Wrap(fault.Unavailable, raft.ErrRaftShutdown, "the server is stopping; try another node, or try again later")
	}
	future := r.Apply(journal.EncodeEntry(journal.Origin{}, group), n.cfg.EnqueueTimeout)
	answered := make(chan error, 1)
	go func() { answered <- future.Error() }() // returns when raft answers or stops
	limit := time.NewTimer(n.cfg.ConfirmTimeout)
	defer limit.Stop()
	select {
	case err := <-answered:
		if err != nil {
			return nil, n.explain(err)
		}
	case <-limit.C:
		return nil, unknown(fmt.Errorf("not confirmed within %s", n.cfg.ConfirmTimeout))
	case <-ctx.Done():
		return nil, unknown(ctx.Err())
	case <-n.done:
		return nil, unknown(raft.ErrRaftShutdown)
	}
	switch response := future.Response().(type) {
	case []journal.Result:
		return response, nil
	case error:
		return nil, unknown(response)
	default:
		return nil, fmt.Errorf("entry %d was not applied", future.Index())
	}
}

func unknown(err error) error {
	return fault.Unconfirmed(err, "the write was not confirmed in time")
}

// explain converts an error of raft to a fault for the caller of Commit.
func (n *Node) explain(err error) error {
	switch {
	case errors.Is(err, errNoRoom):
		return fault.Wrap(fault.Unavailable, err,
			"the disk of the data folder is full; nothing was written, free up space and try again")
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return fault.Wrap(fault.Unavailable, err,
			"the cluster has no leader at the moment; nothing was written, try again in a moment")
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return fault.Wrap(fault.Unavailable, err,
			"the disk or the cluster is too slow; nothing was written, try again in a moment")
	case errors.Is(err, raft.ErrRaftShutdown): // raft also returns this for entries that it has logged but not applied
		return fault.Unconfirmed(err, "the server is stopping and did not confirm the write")
	}
	return unknown(err)
}

// Ready returns nil if a leader is known and this node has applied all entries that existed when it started.
// Otherwise it returns fault.Unavailable with the reason.
func (n *Node) Ready() error {
	if reason := n.notReadyReason.Load(); reason != nil {
		return fault.New(fault.Unavailable, "%s", *reason)
	}
	return nil
}

// WaitReady waits until the node has been ready once. It fails if ctx ends or Run returns first.
func (n *Node) WaitReady(ctx context.Context) error {
	select {
	case <-n.ready:
		return nil
	case <-n.done:
		return fault.New(fault.Unavailable, "the server is stopping")
	case <-ctx.Done():
		if reason := n.notReadyReason.Load(); reason != nil {
			return fault.Wrap(fault.Unavailable, ctx.Err(), "%s", *reason)
		}
		return nil // it became ready at the same moment
	}
}

func (n *Node) notReady(reason string) { n.notReadyReason.Store(&reason) }

// AppliedIndex returns the index of the last journal entry that is applied in memory.
func (n *Node) AppliedIndex() uint64 { return n.fsm.applied.Load() }

// Stats are a node's raft statistics at one point in time.
type Stats struct {
	// State is "leader", "follower", "candidate", "stopped" or "starting".
	State string
	// Leader is the ID of the leader, empty if unknown.
	Leader        string
	Term          uint64
	FirstIndex    uint64 // of the log; 0 if it is empty
	LastIndex     uint64
	CommitIndex   uint64
	AppliedIndex  uint64 // last entry applied in memory
	SnapshotIndex uint64 // of the last snapshot, 0 if there is none
	SnapshotMs    int64  // when this node started that snapshot, in ms since 1970; 0 if unknown
	LogBytes      uint64 // size of all entries in the log
	Writes        uint64 // durable log writes since the start
	Fsyncs        uint64 // number of fsyncs for these writes
	// WriteTime is the total duration of the durable log writes.
	WriteTime time.Duration
}

// Stats returns the node's statistics. It does not block.
func (n *Node) Stats() Stats {
	t := n.log.tail.Load()
	s := Stats{
		State: "starting", FirstIndex: t.first, LastIndex: t.last, LogBytes: t.bytes, AppliedIndex: n.AppliedIndex(),
		Writes: n.log.writes.Load(), Fsyncs: n.log.syncs.Load(), WriteTime: time.Duration(n.log.syncNanos.Load()),
	}
	if m := n.snaps.mark(); m != nil {
		s.SnapshotIndex, s.SnapshotMs = m.Index, m.AtMs
	}
	if r := n.raft.Load(); r != nil {
		_, leader := r.LeaderWithID()
		s.State, s.Leader, s.Term, s.CommitIndex = stateNames[r.State()], string(leader), r.CurrentTerm(), r.CommitIndex()
	}
	return s
}

var stateNames = map[raft.RaftState]string{
	raft.Leader: "leader", raft.Follower: "follower", raft.Candidate: "candidate", raft.Shutdown: "stopped",
}
