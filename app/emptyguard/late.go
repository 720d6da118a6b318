package emptyguard

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/atomicfile"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/ops/backup"
)

// firstDataFile is in the data folder of a node that has served without data. It has the time of its first data, in milliseconds.
const firstDataFile = "first-data"

const (
	// youth is how long after its first data a node looks for backups. Later, an operator copies a backup to fetch a part of it.
	youth = 7 * 24 * time.Hour
	// lateInterval is the time between these looks.
	lateInterval = 3 * time.Second
)

// lateLook is the search for a predecessor's backup on a node that has had data. Another server wrote such a backup before
// that data, and it has a configuration that this server lacks. Neither the backups of a server that shares the folder
// count, nor one that was imported.
type lateLook struct {
	firstDataMs atomic.Int64 // 0 if it is unknown

	mu   sync.Mutex
	next time.Time
	// file is the backup that was compared last, and isLacking the result.
	file      backup.File
	isLacking bool
}

func (g *Guard) readFirstData() {
	b, _ := os.ReadFile(filepath.Join(g.cfg.DataDir, firstDataFile)) // most nodes have none
	ms, _ := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64)
	g.late.firstDataMs.Store(ms)
}

func (g *Guard) recordFirstData() {
	if !g.hasBackupDir() {
		return
	}
	ms := clock.Millis(g.cfg.Backups.Clock)
	g.late.firstDataMs.Store(ms)
	if err := atomicfile.Write(filepath.Join(g.cfg.DataDir, firstDataFile), []byte(strconv.FormatInt(ms, 10)+"\n")); err != nil {
		g.cfg.Log.Warn("saving the time of the first data failed", "error", err)
	}
}

// isYoung reports whether a settled node still looks for backups.
func (g *Guard) isYoung() bool {
	ms := g.late.firstDataMs.Load()
	if ms == 0 || !g.hasBackupDir() {
		return false
	}
	return clock.Since(g.cfg.Backups.Clock, time.UnixMilli(ms)) < youth && !g.cfg.Facts.Has(facts.Opened)
}

// lookLate returns Node.FoundLate.
func (g *Guard) lookLate(ctx context.Context) bool {
	if !g.isYoung() || !g.cfg.Loaded() {
		return false
	}
	l := &g.late
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isLacking || clock.Mono().Before(l.next) {
		return l.isLacking
	}
	l.next = clock.Mono().Add(lateInterval / 2)
	file, found := g.predecessorsBackup(ctx)
	if !found || file == l.file || g.catchUp(ctx) != nil {
		return false
	}
	if isLacking, err := file.HasConfigBesides(ctx, g.cfg.HasConfig); err == nil {
		l.file, l.isLacking = file, isLacking
	}
	return l.isLacking
}

// predecessorsBackup returns the newest intact backup that another server wrote before this node's first data.
func (g *Guard) predecessorsBackup(ctx context.Context) (_ backup.File, found bool) {
	files, _ := g.cfg.Backups.Files() // the scheduled backup reports a folder that can't be read
	for _, f := range files {
		if f.MadeMs >= g.late.firstDataMs.Load() || f.Source == g.cfg.ID() {
			continue
		}
		if f = g.cfg.Backups.Describe(ctx, f.Path); f.State == backup.FileOK {
			return f, true
		}
	}
	return backup.File{}, false
}
