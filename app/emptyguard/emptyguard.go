// Package emptyguard keeps a server that has lost its data from serving clients. SDKs take "not found" for a deleted
// configuration and drop their local copy, whereas they keep it while the server is unavailable.
//
// A server waits if it has never had data, and backup-dir of any node has a backup that isn't known to be empty. A new
// cluster also waits until every member has reported that it has no such backup. A restore or an operator's decision on
// any node ends the wait.
//
// The wait and its end are stored in the shared data. Each node also keeps its own state in a file, so that a node that
// has served never needs its peers or its storage to decide again.
package emptyguard

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// stateFile is in the data folder, and has one of the states.
const stateFile = "restore"

const (
	// unused nodes serve, but look for backups again at their next start.
	unused = "unused"
	// waiting outlasts a restart, because an interrupted restore leaves a part of the data.
	waiting = "waiting"
	// settled nodes have had data, or know of the decision to start empty. They never wait again.
	settled = "settled"
)

const (
	checkInterval = 500 * time.Millisecond
	// loadInterval is the time between checks before the first decision, which delays the start.
	loadInterval = 20 * time.Millisecond
)

// Config configures a Guard. All fields are required.
type Config struct {
	DataDir string
	Backups *backup.Folder
	// WasReady means that the node has served clients from this data folder.
	WasReady bool
	// Loaded reports whether memory has the data of the server or cluster, and IsEmpty whether there is none.
	Loaded, IsEmpty func() bool
	// HadClients reports whether the shared data shows that clients have used the cluster, if only for discovery.
	HadClients func() bool
	Facts      facts.Store
	// Clustered is false for a standalone server.
	Clustered bool
	// Peers returns the reports of the other nodes, and describes the members whose reports are missing.
	Peers func(context.Context) (reports []Report, missing []string)
	Log   *slog.Logger
}

// Report is what a node tells its peers.
type Report struct {
	Settled bool `json:"settled,omitzero"`
	// Backup is the path of the node's newest backup that may have data, "" if there is none.
	Backup string `json:"backup,omitzero"`
}

// Guard decides for one node. It is safe for concurrent use.
type Guard struct {
	cfg     Config
	refusal atomic.Pointer[fault.Error] // nil once the node serves
	settled atomic.Bool
	// hasFile is set if stateFile existed at the start, and wasSettled if there was nothing to decide then.
	hasFile, wasSettled bool

	mu     sync.Mutex
	state  string
	onOpen func(waited bool)
	// sawBackup is set once this process has found a backup on any node.
	sawBackup bool
}

var errUndecided = fault.New(fault.Unavailable, "the server is looking for earlier backups")

// New returns a guard that refuses until its first Check, unless there is nothing to decide.
func New(c Config) *Guard {
	g := &Guard{cfg: c}
	b, err := os.ReadFile(filepath.Join(c.DataDir, stateFile))
	g.state = strings.TrimSpace(string(b))
	g.hasFile = !os.IsNotExist(err)
	if !g.hasFile && c.WasReady { // an upgrade or a new backup-dir must not stop a server that is in use
		g.record(settled)
	}
	g.wasSettled = g.state == settled
	g.settled.Store(g.wasSettled)
	if !g.wasSettled && (g.hasBackupDir() || c.Clustered) {
		g.refusal.Store(errUndecided)
	}
	return g
}

func (g *Guard) hasBackupDir() bool { return g.cfg.Backups.Dir() != "" }

// Err returns an Unavailable fault while clients must be refused. It doesn't block. A nil Guard refuses none.
func (g *Guard) Err() error {
	if g == nil {
		return nil
	}
	if refusal := g.refusal.Load(); refusal != nil {
		return refusal
	}
	return nil
}

// IsWaiting implements backup.Guard.
func (g *Guard) IsWaiting() bool { return fault.CodeOf(g.Err()) == backup.CodeAwaited }

// Release implements backup.Guard.
func (g *Guard) Release(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.shareOpening(ctx); err != nil {
		return fault.Wrap(fault.Unavailable, err, "end the wait for a restore: %v", err)
	}
	g.open(settled)
	return nil
}

// BeforeServing calls f just before the guard admits clients, or now if it already does. `waited` means that the
// whole cluster has had no clients since its start.
func (g *Guard) BeforeServing(f func(waited bool)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.onOpen = f
	if g.Err() == nil {
		f(false)
	}
}

// Report returns the state of this node for its peers.
func (g *Guard) Report(ctx context.Context) Report {
	if g.settled.Load() {
		return Report{Settled: true}
	}
	path, _ := g.newestBackup(ctx) // Check reports the error
	return Report{Backup: path}
}

// newestBackup returns the path of the newest backup with data, or else of one that can't be read.
func (g *Guard) newestBackup(ctx context.Context) (path string, err error) {
	files, err := g.cfg.Backups.Files()
	for _, f := range files {
		switch state := g.cfg.Backups.Describe(ctx, f.Path).State; {
		case state == backup.FileOK:
			return f.Path, nil
		case state != backup.FileEmpty && path == "":
			path = f.Path
		}
	}
	return path, err
}

// Run checks until the node is settled and the shared data says so, or ctx ends.
func (g *Guard) Run(ctx context.Context) error {
	if g.wasSettled {
		return nil
	}
	for {
		g.Check(ctx)
		if g.settled.Load() && g.shareOpening(ctx) == nil {
			return nil
		}
		wait := checkInterval
		if g.refusal.Load() == errUndecided {
			wait = loadInterval
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(wait):
		}
	}
}

// Check decides whether the node serves or waits, as soon as that is possible.
func (g *Guard) Check(ctx context.Context) {
	g.mu.Lock()
	defer g.mu.Unlock()
	serving := g.Err() == nil
	if g.state == settled || !serving && !g.cfg.Loaded() {
		return
	}
	hasData := !g.cfg.IsEmpty() // first, because the wait is stored before a restore writes any data
	switch {
	case g.cfg.Facts.Has(facts.Opened), hasData && !g.hasWaited():
		g.open(settled)
	case !serving:
		g.decide(ctx)
	}
}

// hasWaited reports whether this node or another one has begun to wait.
func (g *Guard) hasWaited() bool { return g.state == waiting || g.cfg.Facts.Has(facts.Waited) }

func (g *Guard) decide(ctx context.Context) {
	own, err := g.newestBackup(ctx)
	found := own
	reports, missing := g.cfg.Peers(ctx)
	for _, peer := range reports {
		if peer.Settled {
			// A restore through the peer may not have arrived here in full.
			if !g.hasWaited() || g.cfg.Facts.CatchUp(ctx) == nil {
				g.open(settled)
			}
			return
		}
		found = cmp.Or(found, peer.Backup)
	}
	// Only a restart notices that the backups were removed: a peer or a mount may be away for a moment.
	mustWait := found != "" || g.sawBackup || len(missing) > 0 && g.needsAllReports()
	switch {
	case ctx.Err() != nil:
	case mustWait:
		_ = g.share(ctx, facts.Waited) // the next check retries, and readiness reports a storage that can't be written
		g.wait(found, own == "", missing)
	case err != nil:
		g.cfg.Log.Warn("looking for earlier backups failed, starting empty", "error", err)
		fallthrough
	default:
		g.startEmpty()
	}
}

// needsAllReports reports whether a member that doesn't respond keeps this node from serving. It never stops a cluster
// that is in use, or one that takes no backups.
func (g *Guard) needsAllReports() bool {
	if g.cfg.WasReady {
		return g.state == waiting
	}
	return g.hasWaited() || g.hasBackupDir() && !g.cfg.HadClients()
}

// startEmpty serves because no backup was found. A cluster decides only once, because its nodes restart at different
// times. A node without backup-dir hasn't waited for all reports, so it doesn't decide for its cluster.
func (g *Guard) startEmpty() {
	if g.cfg.Clustered && g.hasBackupDir() || g.cfg.Facts.Has(facts.Waited) {
		g.open(settled)
	} else {
		g.open(unused)
	}
}

// shareOpening stores that the cluster serves, if a new node could otherwise wait.
func (g *Guard) shareOpening(ctx context.Context) error {
	if g.IsWaiting() || g.cfg.Facts.Has(facts.Waited) || g.hasBackupDir() && g.cfg.IsEmpty() {
		return g.share(ctx, facts.Opened)
	}
	return nil
}

func (g *Guard) share(ctx context.Context, f facts.Fact) error {
	if g.cfg.Facts.Has(f) {
		return nil
	}
	return g.cfg.Facts.Add(ctx, f)
}

// wait refuses clients because of the backup `found` or, if that is "", because of the missing members.
func (g *Guard) wait(found string, onPeer bool, missing []string) {
	switch {
	case g.sawBackup:
	case found != "":
		g.waitForRestore(found, onPeer)
	default:
		g.waitForMembers(strings.Join(missing, "; "))
	}
}

func (g *Guard) waitForMembers(missing string) {
	refusal := fault.New(fault.Unavailable, "the cluster started without data, and waits for members that may have earlier backups: %s. "+
		"Start them, or correct the member list. To continue without them, run `nacre restore FILE` or `nacre restore --start-empty`", missing).WithCode(backup.CodeAwaited)
	if before := g.refusal.Swap(refusal); before.Text != refusal.Text {
		g.cfg.Log.Info("new cluster waits for its members, refusing clients", "why", refusal.Text)
	}
}

func (g *Guard) waitForRestore(found string, onPeer bool) {
	g.sawBackup = true
	g.record(waiting)
	dir, where := filepath.Dir(found), ""
	if onPeer {
		where = " on another node"
	}
	refusal := fault.New(fault.Unavailable, "the server waits for a restore: it started without data, but %s%s has earlier backups. "+
		"If its data folder or database is only missing, put it back and restart. To restore, choose a file with `nacre backups %[1]s` and run `nacre restore FILE`. "+
		"To start empty on purpose, run `nacre restore --start-empty`", dir, where).WithCode(backup.CodeAwaited)
	g.refusal.Store(refusal)
	g.cfg.Log.Error("server is empty but has earlier backups, refusing clients", "data-dir", g.cfg.DataDir, "newest", found, "fix", refusal.Text)
}

func (g *Guard) open(state string) {
	g.record(state)
	g.settled.Store(state == settled)
	if g.Err() == nil {
		return
	}
	if g.onOpen != nil {
		g.onOpen(g.IsWaiting())
	}
	g.refusal.Store(nil)
	if g.sawBackup {
		g.cfg.Log.Info("wait for a restore ended, serving clients")
	}
}

// record changes the state even if it can't be saved, so that a full disk doesn't keep a node from serving.
func (g *Guard) record(state string) {
	if err := g.save(state); err != nil {
		g.cfg.Log.Warn("saving the restore state failed", "state", state, "error", err)
	}
	g.state = state
}

func (g *Guard) save(state string) error {
	isUnguarded := !g.hasBackupDir() && !g.hasFile
	if state == g.state || isUnguarded {
		return nil
	}
	if err := atomicfile.Write(filepath.Join(g.cfg.DataDir, stateFile), []byte(state+"\n")); err != nil {
		return err
	}
	g.state = state
	return nil
}
