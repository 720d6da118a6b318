package emptyguard

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/domain/timeline/facts"
	"github.com/nacre-server/nacre/server/ops/backup"
)

const (
	serves     = ""
	forMember  = "waits for members that may have earlier backups: 10.0.0.3:8848"
	forFolder  = "can't read /backups (permission denied) on another node"
	forRestore = "waits for a restore"
)

// situation is what a node of a cluster finds at its start.
type situation struct {
	file                                       string
	stored                                     facts.Fact
	noBackupDir, wasReady, hadClients, hasData bool
	peer                                       Report
	memberIsSilent, inDataDir                  bool
	catchUpErr                                 error
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *situation) start(t *testing.T) *Guard {
	state, dir, backups := timeline.NewState(), t.TempDir(), t.TempDir()
	shared := facts.Store{State: state, Journal: journaltest.New(state), CatchUp: func(context.Context) error { return s.catchUpErr }}
	if s.stored != "" {
		must(t, shared.Add(t.Context(), s.stored))
	}
	if s.file != "" {
		must(t, os.WriteFile(filepath.Join(dir, stateFile), []byte(s.file), 0o600))
	}
	if s.noBackupDir {
		backups = ""
	}
	return New(Config{
		DataDir: dir, Backups: backup.NewFolder(backups), WasReady: s.wasReady, Facts: shared, Clustered: true, Log: slog.New(slog.DiscardHandler),
		InDataDir: s.inDataDir, ID: func() string { return "own" }, HasConfig: func(k config.Key) bool { return k.DataID == "present" },
		Loaded: func() bool { return true }, IsEmpty: func() bool { return !s.hasData }, HadClients: func() bool { return s.hadClients },
		Peers: func(context.Context) (_ []Report, missing []string) {
			if s.memberIsSilent {
				missing = []string{"10.0.0.3:8848"}
			}
			return []Report{s.peer}, missing
		},
	})
}

func wantDecision(t *testing.T, g *Guard, want string) {
	t.Helper()
	g.Check(t.Context())
	if want == serves {
		must(t, g.Err())
	} else if !g.IsWaiting() || !strings.Contains(g.Err().Error(), want) || !g.cfg.Facts.Has(facts.Waited) {
		t.Fatalf("got %v, want a stored wait with %q", g.Err(), want)
	}
}

func TestDecisionWhileMemberIsSilent(t *testing.T) {
	hasBackup := Report{Backup: "/backups/a.gz"}
	for name, c := range map[string]struct {
		situation
		want string
	}{
		"new cluster":                    {situation{}, forMember},
		"unused server of a package":     {situation{file: unused}, forMember},
		"restart during the wait":        {situation{file: waiting, wasReady: true}, forMember},
		"incomplete restore":             {situation{stored: facts.Waited, hasData: true, hadClients: true}, forMember},
		"no backup-dir, cluster waits":   {situation{noBackupDir: true, stored: facts.Waited}, forMember},
		"no backup-dir, backup on peer":  {situation{noBackupDir: true, peer: hasBackup}, forRestore},
		"no backup-dir":                  {situation{noBackupDir: true}, serves},
		"default folder":                 {situation{inDataDir: true}, serves},
		"default folder, backup on peer": {situation{inDataDir: true, peer: hasBackup}, forRestore},
		"cluster has data":               {situation{hasData: true, peer: hasBackup}, serves},
		"cluster had clients":            {situation{hadClients: true}, serves},
		"cluster has started empty":      {situation{stored: facts.Opened, file: waiting, peer: hasBackup}, serves},
		"peer has served":                {situation{peer: Report{Settled: true}}, serves},
		"upgraded empty node":            {situation{file: unused, wasReady: true, stored: facts.Waited}, serves},
		"cluster has begun to serve":     {situation{stored: facts.Started}, serves},
		"unreadable folder on peer":      {situation{peer: Report{Unreadable: "/backups (permission denied)"}}, forFolder},
		"new backup-dir":                 {situation{wasReady: true, peer: hasBackup}, serves},
	} {
		t.Run(name, func(t *testing.T) {
			c.memberIsSilent = true
			wantDecision(t, c.start(t), c.want)
		})
	}
}

func TestLastReportOpensNewCluster(t *testing.T) {
	s := &situation{memberIsSilent: true}
	g := s.start(t)
	wantDecision(t, g, forMember)
	s.memberIsSilent = false
	wantDecision(t, g, serves)
	if !g.cfg.Facts.Has(facts.Started) {
		t.Error("the decision was not stored")
	}
}

func TestNodeServesOnlyAfterReceivingTheRestore(t *testing.T) {
	s := &situation{peer: Report{Backup: "/backups/a.gz"}}
	g := s.start(t)
	wantDecision(t, g, forRestore)
	s.peer = Report{} // the peer has lost its mount
	wantDecision(t, g, forRestore)
	s.peer, s.catchUpErr = Report{Settled: true}, errors.New("timeout")
	wantDecision(t, g, forRestore)
	s.catchUpErr = nil
	wantDecision(t, g, serves)
}

// Pods without a volume lose their own records at each start, while the database stays.
func TestEmptiedClusterKnowsItsBackupsWithNewDataFolders(t *testing.T) {
	s := &situation{}
	g := s.start(t)
	wantDecision(t, g, serves)
	s.hasData = true
	wantDecision(t, g, serves)

	s.hasData, s.peer = false, Report{Backup: "/backups/a.gz"}
	restarted := g.cfg
	restarted.DataDir = t.TempDir()
	g = New(restarted)
	wantDecision(t, g, serves)
	if err := g.Doubt(); err != nil {
		t.Errorf("a cluster whose configurations were deleted reports %q, want no doubt", err)
	}
}

func TestBackupThatArrivesDuringALookIsNoticedBeforeTheFirstData(t *testing.T) {
	s := &situation{}
	g := s.start(t)
	wantDecision(t, g, serves)

	// A check asks for data before it looks into the folder, and again afterwards.
	asked := 0
	g.cfg.IsEmpty = func() bool {
		if asked++; asked == 2 {
			var earlier bytes.Buffer
			w, err := backup.NewWriter(&earlier, backup.Header{MadeMs: 1})
			must(t, err)
			must(t, w.Add(namespace.Change{After: &namespace.Namespace{ID: "dev", Name: "dev"}}))
			must(t, w.Close())
			must(t, os.WriteFile(filepath.Join(g.cfg.Backups.Dir(), "earlier.gz"), earlier.Bytes(), 0o600))
		}
		return asked < 2
	}
	wantDecision(t, g, serves)
	if g.Doubt() == nil {
		t.Error("the node has no doubt, want one, because the backup came before its first data")
	}
}

func TestBackupThatArrivesAfterTheFirstData(t *testing.T) {
	for name, c := range map[string]struct {
		source, dataID   string
		made, copied     time.Duration // since the first data
		released, doubts bool
	}{
		"predecessor":        {dataID: "lost", made: -time.Hour, copied: 24 * time.Hour, doubts: true},
		"own backup":         {source: "own", dataID: "deleted", made: -time.Second},
		"neighbor":           {dataID: "lost", made: time.Minute, copied: time.Hour},
		"imported":           {dataID: "present", made: -time.Hour},
		"established server": {dataID: "lost", made: -time.Hour, copied: youth},
		"empty on purpose":   {dataID: "lost", made: -time.Hour, released: true},
	} {
		t.Run(name, func(t *testing.T) {
			s, now := &situation{}, clock.NewFixed(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
			g := s.start(t)
			g.cfg.Backups.Clock = now
			wantDecision(t, g, serves)
			s.hasData = true
			wantDecision(t, g, serves)
			g = New(g.cfg)
			if c.released {
				must(t, g.Release(t.Context()))
			}

			var file bytes.Buffer
			w, err := backup.NewWriter(&file, backup.Header{MadeMs: now.Now().Add(c.made).UnixMilli(), Source: c.source})
			must(t, err)
			must(t, w.Add(config.EntryChange{After: &config.Entry{Key: config.Key{DataID: c.dataID}}}))
			must(t, w.Close())
			must(t, os.WriteFile(filepath.Join(g.cfg.Backups.Dir(), "copied.gz"), file.Bytes(), 0o600))
			now.Add(c.copied)
			wantDecision(t, g, serves)
			if doubts := g.Doubt() != nil; doubts != c.doubts || g.cfg.Facts.Has(facts.Doubted) != c.doubts {
				t.Errorf("doubt: %v, want %v", g.Doubt(), c.doubts)
			}
			must(t, g.Release(t.Context()))
			wantDecision(t, g, serves)
			must(t, g.Doubt())
		})
	}
}
