package app

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/app/autobackup"
	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/app/emptyguard"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage"
	"github.com/nacre-server/nacre/server/storage/consensus"
	"github.com/nacre-server/nacre/server/storage/sqlite"
)

const (
	methodRestoreReport = "restore/report"
	methodLastRestore   = "restore/last"
)

// prepareBackups creates the backup service, the schedule, and the guard of an empty server.
func (s *Server) prepareBackups() {
	folder := backup.NewFolder(s.settings.BackupDir)
	folder.Clock = s.opts.Clock
	s.emptyGuard = emptyguard.New(emptyguard.Config{
		DataDir: s.settings.DataDir, Backups: folder, WasReady: s.folder.LastReady() != "", Log: s.opts.Log,
		Loaded: s.knowsDataAndPeers, IsEmpty: s.isEmpty, Peers: s.restoreReports, Facts: s.sharedFacts(), Clustered: s.cluster != nil,
		HadClients: s.hadClients,
	})
	s.backups = s.newBackups(folder)
	s.autoBackup = s.scheduleBackups(folder)
	if s.cluster != nil {
		s.cluster.peers.Handle(methodRestoreReport, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			return json.Marshal(s.emptyGuard.Report(ctx))
		})
		s.cluster.peers.Handle(methodLastRestore, func(context.Context, string, []byte) ([]byte, error) {
			return s.autoBackup.LastRestore().MarshalText()
		})
	}
}

// restoreReports implements emptyguard.Config.Peers.
func (s *Server) restoreReports(ctx context.Context) (reports []emptyguard.Report, missing []string) {
	if s.cluster == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, max(broadcastTimeout, s.opts.QueryTimeout))
	defer cancel()
	members := slices.DeleteFunc(s.cluster.members.All(), func(m cluster.Member) bool { return !m.Listed && m.State == cluster.Down })
	var mu sync.Mutex
	var calls sync.WaitGroup
	for _, m := range members {
		if m.Self {
			continue
		}
		calls.Go(func() {
			report, err := s.restoreReport(ctx, m)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				missing = append(missing, fmt.Sprintf("%s (%s)", m.Addr(), fault.TextOf(err)))
			} else {
				reports = append(reports, report)
			}
		})
	}
	calls.Wait()
	slices.Sort(missing)
	// A list from DNS or an address server can be incomplete at first.
	lacksList := !s.cluster.lookup.Empty() && !slices.ContainsFunc(members, func(m cluster.Member) bool { return m.Listed })
	switch size := s.settings.ClusterSize; {
	case len(members) < size:
		missing = append(missing, fmt.Sprintf("only %d of %d members are known (cluster-size)", len(members), size))
	case lacksList && size == 0:
		missing = append(missing, "the member list is empty")
	}
	return reports, missing
}

// restoreReportLevel is the journal level from which all releases have methodRestoreReport.
const restoreReportLevel = 4

func (s *Server) restoreReport(ctx context.Context, m cluster.Member) (report emptyguard.Report, _ error) {
	if m.ID == "" || m.State == cluster.Down {
		return report, fault.New(fault.Unavailable, "%s", m.Reason)
	}
	answer, err := s.cluster.peers.Call(ctx, m.ID, methodRestoreReport, nil)
	if err == nil {
		err = json.Unmarshal(answer, &report)
	} else if m.Level < restoreReportLevel {
		err = nil
	}
	return report, err
}

// peerRestores asks the other nodes when a backup was last restored through them, and returns the times that they answer.
func (s *Server) peerRestores(ctx context.Context) (all []time.Time) {
	for _, answer := range s.broadcast(ctx, methodLastRestore, nil) {
		var at time.Time
		if at.UnmarshalText(answer) == nil {
			all = append(all, at)
		}
	}
	return all
}

// confirmedRevision waits until this node has every change that any node has acknowledged, and then returns its revision.
func (s *Server) confirmedRevision(ctx context.Context) (uint64, error) {
	if err := s.confirmer.Strong(ctx); err != nil {
		return 0, err
	}
	revision := s.configs.Revision()
	// The revision of an external database counts all changes, not only changes of configurations.
	if b, ok := s.backend.(*sqlBackend); ok {
		revision = max(revision, b.State().Revision)
	}
	return revision, nil
}

// knowsDataAndPeers reports whether this node has loaded its data, and has looked for the other nodes.
func (s *Server) knowsDataAndPeers() bool {
	if s.cluster != nil {
		select {
		case <-s.cluster.members.FirstSeekDone():
		default:
			return false
		}
	}
	data := s.dataFacts()
	return cmp.Or(data.Excluded, data.Loading) == nil
}

// hadClients reports whether applications use the server or cluster, or the timeline remembers that they did.
func (s *Server) hadClients() bool {
	now := s.naming.Stats()
	return now.Instances+now.Subscriptions > 0 || len(s.timeline.Subjects()) > 0
}

// isEmpty reports whether a backup would be empty.
func (s *Server) isEmpty() bool {
	if s.configs.Stats().Configs > 0 {
		return false
	}
	var contents backup.Contents
	err := storage.ReadMemory(s.state, contents.AddRow)
	return err == nil && contents.IsEmpty()
}

func (s *Server) newBackups(folder *backup.Folder) *backup.Service {
	return backup.New(backup.Config{
		Configs: s.configs, Namespaces: s.namespaces, Rules: s.rules, Users: s.users, Naming: s.naming, Requests: s.requests, Rollouts: s.rollouts, Notify: s.notify, Keyring: s.encryption.ring(), Clock: s.opts.Clock, Read: s.readAll,
		ID:      func() string { return cmp.Or(s.backend.ClusterID(), s.backend.ID()) },
		Version: version.String(), Dir: s.settings.DataDir, ReadLocal: s.readLocal, Storable: s.storable, LearnRoot: s.encryption.learnRoot,
		Folder: folder, Guard: s.emptyGuard, Restored: func() { s.autoBackup.Request() },
		Facts: s.sharedFacts(), Node: s.backend.ID, OtherMaster: s.encryption.otherMaster,
	})
}

// checkRestores reports a restore that was interrupted.
func (s *Server) checkRestores() []finding.Finding {
	var peers []string
	if s.cluster != nil {
		for _, m := range s.cluster.members.All() {
			if !m.Self && m.State != cluster.Down {
				peers = append(peers, m.ID)
			}
		}
	}
	return s.backups.Findings(peers)
}

// scheduleBackups returns nil without backup-dir. Backups continue if the data folder is lost or its disk is full.
func (s *Server) scheduleBackups(folder *backup.Folder) *autobackup.Schedule {
	formerID := ""
	if e, ok := s.backend.(*embedded); ok {
		formerID = e.Replaces()
	}
	return autobackup.New(autobackup.Config{
		Folder: folder, DataDir: s.settings.DataDir, Interval: s.settings.BackupInterval, Clock: s.opts.Clock, Log: s.opts.Log,
		ID: s.backups.ID, MasterKey: s.encryption.masterInUse, Write: s.backups.WriteArchive, Disk: platform.DiskOf,
		IsEmpty: s.isEmpty, Changes: s.configChanges.Load,
		Revision: s.confirmedRevision, PeerRestores: s.peerRestores, FormerID: formerID,
		Ready: func() bool {
			// A backup of what is left after a loss would become the newest, and displace the earlier ones.
			mayLackData := s.emptyGuard.Err() != nil || s.emptyGuard.Doubt() != nil
			return s.cluster.waiting() == nil && s.backend.Ready() == nil && !s.admin.Pending() && !mayLackData
		},
	})
}

// storable returns a fault if the storage can't keep a row. Embedded storage keeps any.
func (s *Server) storable(c journal.Change) error {
	if b, ok := s.backend.(*sqlBackend); ok {
		return b.Storable(c, s.encryption.encryptsNewContents())
	}
	return nil
}

// readAll calls visit for all data, as of a single revision, and returns that revision.
func (s *Server) readAll(ctx context.Context, visit func(journal.Change)) (uint64, error) {
	loaded, err := s.backend.LoadAll(ctx, visit)
	return loaded.Counters.Revision, err
}

// readLocal is readAll without a quorum or the external database: it reads this node's own database, or else its memory.
func (s *Server) readLocal(ctx context.Context, visit func(journal.Change)) (uint64, error) {
	if err := s.checkOpen(); err != nil && !backup.AllowsRescue(err) {
		return 0, err
	}
	if e, ok := s.backend.(*embedded); ok {
		loaded, err := e.database.LoadAll(ctx, visit)
		return loaded.Counters.Revision, err
	}
	return s.readMemory(ctx, visit)
}

// readMemory passes all data in this node's memory to `visit`, for a backup without the database, and returns the
// revision. The history of configurations is missing, because it isn't kept in memory.
func (s *Server) readMemory(_ context.Context, visit func(journal.Change)) (uint64, error) {
	before, _ := s.backend.Written()
	if err := storage.ReadMemory(s.state, visit); err != nil {
		return 0, err
	}
	if after, _ := s.backend.Written(); after != before {
		return 0, fault.New(fault.Unavailable, "the database came back during the backup; try again")
	}
	return before, nil
}

// LastEntry returns the term and index of the last entry in a node's data folder. No process may use the
// folder.
func LastEntry(ctx context.Context, set settings.Settings, log *slog.Logger) (term, index uint64, err error) {
	err = withStoppedNode(ctx, set, log, func(_ *Server, c consensus.Config) (err error) {
		term, index, err = consensus.LastEntry(c)
		return err
	})
	return term, index, err
}

// RecoverSingle turns a stopped node into the only member of a new cluster, keeping all of its data. It returns the
// new cluster's ID. No other process may be using the data folder.
func RecoverSingle(ctx context.Context, set settings.Settings, log *slog.Logger) (id string, err error) {
	err = withStoppedNode(ctx, set, log, func(_ *Server, c consensus.Config) (err error) {
		id, err = consensus.RecoverSingle(c)
		return err
	})
	if err != nil {
		return "", err
	}
	return id, cluster.ForgetAll(set.DataDir)
}

// withStoppedNode loads the data folder of a stopped node and calls `do` with a server and the node's raft
// configuration. The server has its data in memory but isn't running.
func withStoppedNode(ctx context.Context, set settings.Settings, log *slog.Logger, do func(*Server, consensus.Config) error) (err error) {
	s := &Server{settings: set, opts: Options{Log: log, Clock: clock.FromEnv()}}
	defer func() { err = errors.Join(err, s.Close()) }()
	if _, err := os.Stat(filepath.Join(set.DataDir, databaseFile)); err != nil {
		return &settings.Error{Setting: "data-dir", Value: set.DataDir, Want: "must be the data folder of a node: " + err.Error()}
	}
	if s.lock, err = consensus.LockDir(set.DataDir); err != nil {
		return err
	}
	if err := datadir.Verify(set.DataDir, settings.StorageSQLite); err != nil {
		return err
	}
	image, err := sqlite.Open(ctx, sqlite.Config{Path: filepath.Join(set.DataDir, databaseFile), Log: log})
	if err != nil {
		return err
	}
	s.backend = &embedded{database: image}
	m := s.buildDomains()
	if _, err := image.Load(ctx, m.Load); err != nil {
		return err
	}
	return do(s, consensus.Config{
		Dir: set.DataDir, Lock: s.lock, Database: image, Applier: m, Reload: func() error { return m.reload(ctx, image) },
		Clock: s.opts.Clock, Logger: log,
	})
}
