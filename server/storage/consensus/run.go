package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/nacre-server/nacre/server/base/clock"
)

const (
	// singleNodeTimeout is raft's timeout in a single-node group. It is long, because raft wakes the process once
	// per timeout. The node doesn't wait for it, but starts its elections itself.
	singleNodeTimeout = 5 * time.Second
	// diskCheckInterval is how often the leader of a single-node group checks whether its disk hangs.
	diskCheckInterval = time.Second
	// maxAppend is the maximum number of log entries that raft keeps in memory for one follower or for the
	// applier.
	maxAppend = 16
	// stopSnapshotBytes is how much the log must have grown to be trimmed at shutdown, which keeps the next
	// start fast.
	stopSnapshotBytes = 8 << 20
	// stopSnapshotTimeout limits the trim at shutdown.
	stopSnapshotTimeout = 2 * time.Second
	// releasePagesAfter is how many bytes the log grows before its mapped pages are released from memory.
	releasePagesAfter = 2 << 20
)

// Run runs the node until ctx ends, then transfers leadership if it is the leader and stops within seconds. It
// must be called only once. The database must stay open until Run returns.
func (n *Node) Run(ctx context.Context) error {
	defer close(n.done)
	if err := n.CheckStart(ctx); err != nil {
		return err
	}
	// Database calls may continue briefly after ctx ends.
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	n.snaps.ctx = work
	defer context.AfterFunc(work, n.fsm.database.FailFast)()
	if n.cfg.Cluster != nil {
		return n.runClustered(ctx, cancel)
	}
	// A single-node group has no peers, so it opens no port.
	address, transport := raft.NewInmemTransport(raft.ServerAddress(cmp.Or(n.cfg.Address, n.id)))
	transport.Connect(address, transport)
	r, err := n.start(transport)
	if err != nil {
		return fmt.Errorf("start Raft: %w", err)
	}
	n.raft.Store(r)
	n.notReady("no leader is known yet")
	trimmed := make(chan struct{})
	go func() {
		defer close(trimmed)
		n.trim(ctx, r)
	}()
	// Set up the shutdown timeout before calling trackReadiness, which may block on a full disk.
	defer context.AfterFunc(ctx, func() { time.AfterFunc(stopSnapshotTimeout, cancel) })()
	n.trackReadiness(ctx, r, transport)
	n.notReady("the server is stopping")
	<-trimmed
	return r.Shutdown().Error()
}

// start starts raft. The first start bootstraps a single-node group.
func (n *Node) start(transport raft.Transport) (*raft.Raft, error) {
	id, address := raft.ServerID(n.id), transport.LocalAddr()
	c := n.raftConfig()
	if err := n.undoInterruptedBootstrap(); err != nil {
		return nil, err
	}
	existing, err := raft.HasExistingState(n.log, n.log, n.snaps)
	if err != nil {
		return nil, err
	}
	if !existing {
		configuration := raft.Configuration{Servers: []raft.Server{{Suffrage: raft.Voter, ID: id, Address: address}}}
		if err := raft.BootstrapCluster(c, n.log, n.log, n.snaps, transport, configuration); err != nil {
			return nil, err
		}
	}
	return raft.NewRaft(c, n.fsm, n.log, n.log, n.snaps, transport)
}

// keyTerm is the key of raft's current term in the stable store.
var keyTerm = []byte("CurrentTerm")

// undoInterruptedBootstrap resets the term if the first start was interrupted during the bootstrap. Raft writes
// the term first and then the entry with the members, and a node without members never becomes leader. This is
// safe because a node without members has neither voted nor acknowledged a write.
func (n *Node) undoInterruptedBootstrap() error {
	term, err := n.log.GetUint64(keyTerm)
	if err != nil || term == 0 || n.log.tail.Load().last > 0 || n.snaps.mark() != nil {
		return err
	}
	return n.log.SetUint64(keyTerm, 0)
}

func (n *Node) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.id)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = singleNodeTimeout, singleNodeTimeout, singleNodeTimeout
	c.MaxAppendEntries = maxAppend
	c.TrailingLogs = n.cfg.TrailingEntries
	// Node.trim takes the snapshots, because raft limits only the number of entries and not their size.
	c.SnapshotThreshold, c.SnapshotInterval = math.MaxUint64, time.Hour
	c.NoSnapshotRestoreOnStart = true
	c.NoLegacyTelemetry = true
	c.Logger = newLogger(n.cfg.Logger.With("part", "raft"), n.cfg.Clock)
	return c
}

// electSelf starts an election if the only voter is a follower: at the start, and after a full disk made it step down.
func (n *Node) electSelf(r *raft.Raft, transport raft.Transport) {
	if r.State() == raft.Follower {
		request := raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
		_ = transport.TimeoutNow(raft.ServerID(n.id), transport.LocalAddr(), &request, &raft.TimeoutNowResponse{}) // the caller retries
	}
}

// trackReadiness keeps a single node the leader and updates the result of Ready, until ctx ends.
func (n *Node) trackReadiness(ctx context.Context, r *raft.Raft, transport raft.Transport) {
	begin, first, leads := n.cfg.Clock.Now(), true, false
	interval := watchInterval
	n.electSelf(r, transport)
	for {
		select {
		case <-ctx.Done():
			return
		case <-clock.NextTick(interval):
			n.electSelf(r, transport)
			n.checkDisk(leads)
			continue
		case leads = <-r.LeaderCh():
			interval = watchInterval
			if !leads {
				n.notReady("leadership lost, no new leader known")
				continue
			}
		}
		n.notReady("applying existing log entries")
		if err := r.Barrier(0).Error(); err != nil {
			n.notReady("no leader")
			leads = false
			continue // LeaderCh reports the next leadership change
		}
		n.notReadyReason.Store(nil)
		interval = diskCheckInterval
		if first {
			first = false
			close(n.ready)
			n.log.releasePages()
			n.cfg.Logger.Info("raft log ready", "node", n.id, "index", r.AppliedIndex(),
				"after", n.cfg.Clock.Now().Sub(begin).Round(time.Millisecond))
		}
	}
}

// checkDisk marks a single node as not ready while its disk hangs.
func (n *Node) checkDisk(leads bool) {
	reason := n.notReadyReason.Load()
	switch reported := reason != nil && *reason == errDiskHangs.Error(); {
	case leads && !reported && n.diskHangs():
		n.notReady(errDiskHangs.Error())
	case reported && !n.diskHangs():
		n.notReadyReason.Store(nil)
	}
}

// trim takes a snapshot whenever the log has grown enough, after which raft trims the log. When ctx ends, it
// takes a last snapshot if the log has grown by more than stopSnapshotBytes.
func (n *Node) trim(ctx context.Context, r *raft.Raft) {
	var releasedAt uint64 // value of bytesSinceSnapshot when pages were last released
	for {
		select {
		case <-ctx.Done():
			if n.log.bytesSinceSnapshot.Load() > stopSnapshotBytes {
				n.snapshot(r)
			}
			return
		case <-n.log.growth:
		}
		if grown := n.log.bytesSinceSnapshot.Load(); grown < releasedAt || grown > releasedAt+releasePagesAfter {
			n.log.releasePages()
			releasedAt = grown
		}
		since := uint64(0)
		if m := n.snaps.mark(); m != nil {
			since = m.Index
		}
		if n.log.bytesSinceSnapshot.Load() > uint64(n.cfg.SnapshotBytes) || n.log.tail.Load().last > since+n.cfg.SnapshotEntries {
			n.snapshot(r)
		}
	}
}

func (n *Node) snapshot(r *raft.Raft) {
	if n.cfg.Cluster != nil {
		n.setTrailing(r)
	}
	grown := n.log.bytesSinceSnapshot.Swap(0)
	begin := n.cfg.Clock.Now()
	err := r.Snapshot().Error()
	if err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) && !errors.Is(err, raft.ErrRaftShutdown) {
		n.cfg.Logger.Warn("trimming the log failed", "error", err, "bytes", n.log.bytes())
		return
	}
	n.log.releasePages()
	n.cfg.Logger.Debug("log trimmed", "grown", grown, "left", n.log.bytes(), "took", n.cfg.Clock.Now().Sub(begin))
}
