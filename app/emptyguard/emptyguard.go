// Package emptyguard keeps a server that has lost its data from telling clients that their configurations don't exist.
// SDKs take "not found" for a deletion and drop their local copy, whereas they keep it while the server is unavailable.
//
// A server that has never had data looks into backup-dir of each node. Before it admits clients, it waits if it finds a
// backup that may have data, can't read a folder, or lacks a member's report. If it finds a backup later, it goes on
// serving, but doubts that missing configurations are really gone. A restore or an operator's decision ends both.
// The search goes on for a week after the first data, because applications may publish before the backups are copied.
//
// Decide is the whole rule. A Guard collects its facts, and stores the result in the shared data. Each node also records
// its own state in a file, so that a node that has had data never needs its peers or its backup folder to decide again.
package emptyguard

import (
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
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// stateFile is in the data folder, and has one of the states.
const stateFile = "restore"

const (
	// unused nodes have served, but have had neither data nor clients.
	unused = "unused"
	// used nodes have had clients, but no data.
	used = "used"
	// waiting outlasts a restart, because an interrupted restore leaves a part of the data.
	waiting = "waiting"
	// settled nodes never wait again.
	settled = "settled"
)

const (
	checkInterval = 500 * time.Millisecond
	// loadInterval is the time between checks before the first decision, which delays the start.
	loadInterval = 20 * time.Millisecond
	// catchUpTimeout keeps a cluster without a leader from delaying the next check.
	catchUpTimeout = 5 * time.Second
)

// Config configures a Guard. All fields are required.
type Config struct {
	DataDir string
	Backups *backup.Folder
	// InDataDir is set for the default folder. A lost data folder takes it along, so it is no reason to wait for members.
	InDataDir bool
	// ID returns the source that this server's own backups name. HasConfig reports whether it has a configuration.
	ID        func() string
	HasConfig func(config.Key) bool
	// WasReady means that the node has served clients from this data folder.
	WasReady bool
	// Loaded reports whether memory has the data of the server or cluster, and IsEmpty whether there is none.
	Loaded, IsEmpty func() bool
	// HadClients reports whether clients use the cluster or have used it, if only for discovery.
	HadClients func() bool
	Facts      facts.Store
	// Clustered is false for a standalone server.
	Clustered bool
	// Peers returns the reports of the other nodes, and describes the members whose reports are missing.
	Peers func(context.Context) (reports []Report, missing []string)
	Log   *slog.Logger
}

// status is what a node tells clients and operators. It never changes.
type status struct {
	phase Phase
	cause Cause
	// refusal is set while the node refuses clients, and doubt while it must not answer "not found".
	refusal, doubt *fault.Error
	findings       []finding.Finding
}

// Guard decides for one node. It is safe for concurrent use.
type Guard struct {
	cfg     Config
	current atomic.Pointer[status]
	// hasFile is set if stateFile existed at the start, and wasSettled if there was nothing to decide then.
	hasFile, wasSettled bool
	late                lateLook

	mu     sync.Mutex
	state  string
	onOpen func(waited bool)
	// servesSince is zero until the node admits clients.
	servesSince time.Time
	// awaited names the backup for which this process has begun to wait, if any.
	awaited evidence
}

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
	g.readFirstData()
	g.current.Store(&status{phase: Waiting, refusal: errUndecided})
	switch {
	case g.wasSettled:
		g.publish(&status{phase: Settled})
	case !g.hasBackupDir() && !c.Clustered:
		g.publish(&status{phase: Looking})
	}
	return g
}

func (g *Guard) hasBackupDir() bool { return g.cfg.Backups.Dir() != "" }

// Err returns an Unavailable fault while clients must be refused. It doesn't block.
func (g *Guard) Err() error {
	if refusal := g.current.Load().refusal; refusal != nil {
		return refusal
	}
	return nil
}

// Doubt implements backup.Guard. It doesn't block.
func (g *Guard) Doubt() error {
	if doubt := g.current.Load().doubt; doubt != nil {
		return doubt
	}
	return nil
}

// IsWaiting implements backup.Guard.
func (g *Guard) IsWaiting() bool { return fault.CodeOf(g.Err()) == backup.CodeAwaited }

// Findings reports why a node that serves may have lost its data.
func (g *Guard) Findings() []finding.Finding { return g.current.Load().findings }

// Release implements backup.Guard.
func (g *Guard) Release(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	// Even a node that sees no reason stores the decision, because a peer may be about to find the backup.
	if !g.wasSettled || g.isYoung() || g.cfg.Facts.Has(facts.Doubted) {
		if err := g.share(ctx, facts.Opened); err != nil {
			return fault.Wrap(fault.Unavailable, err, "end the wait for a restore: %v", err)
		}
	}
	g.record(settled)
	g.publish(&status{phase: Settled})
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

// Run checks until ctx ends, or a standalone server looks no more. In a cluster, a peer may still find a backup.
func (g *Guard) Run(ctx context.Context) error {
	for {
		g.Check(ctx)
		now := g.current.Load()
		wait := checkInterval
		switch {
		case now.refusal == errUndecided:
			wait = loadInterval
		case now.phase != Settled || g.cfg.Clustered:
		case g.isYoung():
			wait = lateInterval
		default:
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(wait):
		}
	}
}

// Check decides what the node serves, as soon as that is possible.
func (g *Guard) Check(ctx context.Context) {
	foundLate := g.lookLate(ctx) // without the lock, because a mount can block
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.Err() != nil && !g.cfg.Loaded() {
		return
	}
	f := g.facts()
	f.FoundLate = foundLate
	var found evidence
	if !f.isDecided() {
		hadData := f.HasData
		f, found = g.factsWithSurvey(ctx)
		if f.Serves && f.HasData && !hadData {
			// A node with data stops looking, and backups may have arrived between the survey and that data.
			f, found = g.factsWithSurvey(ctx)
		}
	} else if (f.Doubted || f.FoundLate) && !f.Opened {
		own, _ := g.readFolder(ctx) // only to say where the backups are
		found.backup = own.Backup
	}
	if ctx.Err() == nil {
		g.apply(ctx, f, found)
	}
}

// factsWithSurvey looks for backups, and reads the other facts afterwards, because the node may have caught up meanwhile.
func (g *Guard) factsWithSurvey(ctx context.Context) (Facts, evidence) {
	survey, found := g.survey(ctx, g.servesSince)
	f := g.facts()
	f.Survey = survey
	return f, found
}

// facts returns all facts but the survey.
func (g *Guard) facts() Facts {
	f := Facts{Node: Node{
		HasBackupDir: g.hasBackupDir() && !g.cfg.InDataDir,
		Clustered:    g.cfg.Clustered,
		WasReady:     g.cfg.WasReady,
		HasWaited:    g.state == waiting,
		HasSettled:   g.state == settled,
		Serves:       !g.servesSince.IsZero(),
		SawBackup:    g.awaited.backup != "",
	}}
	if !f.HasSettled {
		f.HasData = !g.cfg.IsEmpty() // first, because the wait is stored before a restore writes any data
		f.HadClients = g.state == used || g.cfg.HadClients()
	}
	f.Waited = g.cfg.Facts.Has(facts.Waited)
	f.Started = g.cfg.Facts.Has(facts.Started)
	f.HadData = g.cfg.Facts.Has(facts.HadData)
	f.Doubted = g.cfg.Facts.Has(facts.Doubted)
	f.Opened = g.cfg.Facts.Has(facts.Opened)
	return f
}

// apply stores the verdict for f, and then acts on it.
func (g *Guard) apply(ctx context.Context, f Facts, found evidence) {
	v := Decide(f)
	if v.Share != "" {
		_ = g.share(ctx, v.Share) // the next check retries, and readiness reports a storage that can't be written
	}
	switch {
	case v.Phase == Settled:
		if g.state == unused || g.state == used {
			g.recordFirstData()
		}
		g.record(settled)
	case v.Phase == Waiting && v.Cause == EarlierBackup:
		g.record(waiting)
		if found.backup != "" {
			g.awaited = found
		}
		found = g.awaited
	case v.Phase == Waiting || f.HasSettled:
	case f.HadClients:
		g.record(used)
	default:
		g.record(unused)
	}
	g.publish(statusFor(v, f.HasData, found))
}

func (g *Guard) share(ctx context.Context, f facts.Fact) error {
	if g.cfg.Facts.Has(f) {
		return nil
	}
	return g.cfg.Facts.Add(ctx, f)
}

// publish makes a status visible to clients.
func (g *Guard) publish(now *status) {
	before := g.current.Load()
	if now.refusal == nil && before.refusal != nil {
		g.servesSince = g.cfg.Backups.Clock.Now()
		if g.onOpen != nil {
			g.onOpen(g.IsWaiting())
		}
	}
	g.current.Store(now)
	g.logChange(before, now)
}

// record changes the state even if it can't be saved, so that a full disk doesn't keep a node from serving.
func (g *Guard) record(state string) {
	isUnguarded := !g.hasBackupDir() && !g.hasFile
	if state != g.state && !isUnguarded {
		if err := atomicfile.Write(filepath.Join(g.cfg.DataDir, stateFile), []byte(state+"\n")); err != nil {
			g.cfg.Log.Warn("saving the restore state failed", "state", state, "error", err)
		}
	}
	g.state = state
}
