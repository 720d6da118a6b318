package app

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/nacre-server/nacre/app/autobackup"
	"github.com/nacre-server/nacre/app/emptyguard"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/version"
	"github.com/nacre-server/nacre/server/cluster"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage"
)

const (
	methodRestoreReport = "restore/report"
	methodLastRestore   = "restore/last"
)

// newEmptyGuard creates the guard that keeps a server from serving if it has lost its data.
func newEmptyGuard(s *node, backups *backup.Folder) *emptyguard.Guard {
	guard := emptyguard.New(emptyguard.Config{
		DataDir: s.settings.DataDir, Backups: backups, WasReady: s.folder.LastReady() != "", Log: s.log,
		InDataDir: s.settings.HasDefaultBackups(), ID: s.dataID, HasConfig: func(k config.Key) bool { return s.configs.Item(k) != nil },
		Loaded: s.knowsDataAndPeers, IsEmpty: s.isEmpty, Peers: s.restoreReports, Facts: s.sharedFacts(), Clustered: s.cluster != nil,
		HadClients: s.hadClients,
	})
	if s.cluster != nil {
		s.cluster.peers.Handle(methodRestoreReport, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			return json.Marshal(guard.Report(ctx))
		})
	}
	return guard
}

// dataID returns the ID of the cluster, or of the server if it has no cluster.
func (s *store) dataID() string { return cmp.Or(s.backend.ClusterID(), s.backend.ID()) }

// restoreReports implements emptyguard.Config.Peers.
func (s *store) restoreReports(ctx context.Context) (reports []emptyguard.Report, missing []string) {
	if s.cluster == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, max(broadcastTimeout, s.tuning.Timeouts.Call))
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

func (s *store) restoreReport(ctx context.Context, m cluster.Member) (report emptyguard.Report, _ error) {
	if m.ID == "" || m.State == cluster.Down {
		return report, fault.New(fault.Unavailable, "%s", m.Reason)
	}
	answer, err := s.cluster.peers.Call(ctx, m.ID, methodRestoreReport, nil)
	if err == nil {
		err = json.Unmarshal(answer, &report)
	}
	return report, err
}

// peerRestores asks the other nodes when a backup was last restored through them, and returns the times that they answer.
func (s *store) peerRestores(ctx context.Context) (all []time.Time) {
	for _, answer := range s.broadcast(ctx, methodLastRestore, nil) {
		var at time.Time
		if at.UnmarshalText(answer) == nil {
			all = append(all, at)
		}
	}
	return all
}

// confirmedRevision waits until this node has every change that any node has acknowledged, and then returns its revision.
func (s *store) confirmedRevision(ctx context.Context) (uint64, error) {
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
func (s *node) knowsDataAndPeers() bool {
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
func (s *domains) hadClients() bool {
	now := s.naming.Stats()
	return now.Instances+now.Subscriptions > 0 || len(s.timeline.Subjects()) > 0
}

// isEmpty reports whether a backup would be empty.
func (s *domains) isEmpty() bool {
	if s.configs.Stats().Configs > 0 {
		return false
	}
	var contents backup.Contents
	err := storage.ReadMemory(s.states.Domains, contents.AddRow)
	return err == nil && contents.IsEmpty()
}

// newBackups creates the backup service and its schedule, which need each other: a restore makes a backup due.
func newBackups(s *node, e *encryption) (*backup.Service, *autobackup.Schedule) {
	var schedule *autobackup.Schedule
	backups := backup.New(backup.Config{
		Configs: s.configs, Namespaces: s.namespaces, Rules: s.rules, Users: s.users, Naming: s.naming,
		Requests: s.requests, Rollouts: s.rollouts, Notify: s.notify, Facts: s.sharedFacts(),
		Keyring: e.keyring, LearnRoot: e.learnRoot, OtherMaster: e.otherMaster,
		Clock: s.clock, Version: version.String(), Dir: s.settings.DataDir, Folder: s.backupFolder, Guard: s.emptyGuard,
		Read: s.readAll, ReadLocal: s.readLocal, Node: s.backend.ID,
		ID:       s.dataID,
		Storable: func(c journal.Change) error { return s.storable(c, e.encryptsNewContents) },
		Restored: func() { schedule.Request() }, Revision: s.confirmedRevision,
		HasLost: func(h backup.Header, revision uint64) bool {
			b, isExternal := s.backend.(*sqlBackend)
			isLostFile := isExternal && h.Stale && b.HasLost(revision)
			return isLostFile || schedule.HasLost(time.UnixMilli(h.MadeMs), revision)
		},
	})
	schedule = newBackupSchedule(s, e, backups)
	return backups, schedule
}

// newBackupSchedule creates the schedule. Backups to another disk continue if the data folder is lost or its disk is full.
func newBackupSchedule(s *node, e *encryption, backups *backup.Service) *autobackup.Schedule {
	formerID := ""
	if b, ok := s.backend.(*embedded); ok {
		formerID = b.Replaces()
	}
	schedule := autobackup.New(autobackup.Config{
		Folder: s.backupFolder, DataDir: s.settings.DataDir, Interval: s.settings.BackupInterval, Clock: s.clock, Log: s.log,
		ID: backups.ID, MasterKey: e.masterInUse, Write: backups.WriteArchive, Disk: platform.DiskOf,
		IsEmpty: s.isEmpty, Changes: s.configChanges.Load,
		Revision: s.confirmedRevision, PeerRestores: s.peerRestores, FormerID: formerID, InDataDir: s.settings.HasDefaultBackups(),
		Ready: func() bool {
			// A backup of what is left after a loss would become the newest, and displace the earlier ones.
			mayLackData := s.emptyGuard.Err() != nil || s.emptyGuard.Doubt() != nil
			return s.topology.waiting() == nil && s.backend.Ready() == nil && !s.admin.Pending() && !mayLackData
		},
	})
	if s.cluster != nil {
		s.cluster.peers.Handle(methodLastRestore, func(context.Context, string, []byte) ([]byte, error) {
			return schedule.LastRestore().MarshalText()
		})
	}
	return schedule
}

// checkRestores reports a restore that was interrupted.
func (s *operations) checkRestores() []finding.Finding {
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

// storable returns a fault if the storage can't keep a row. Embedded storage keeps any.
func (s *store) storable(c journal.Change, encryptsNewContents func() bool) error {
	if b, ok := s.backend.(*sqlBackend); ok {
		return b.Storable(c, encryptsNewContents())
	}
	return nil
}

// readAll calls visit for all data, as of a single revision, and returns that revision.
func (s *store) readAll(ctx context.Context, visit func(journal.Change)) (uint64, error) {
	loaded, err := s.backend.LoadAll(ctx, visit)
	return loaded.Counters.Revision, err
}

// readLocal is readAll without a quorum or the external database: it reads this node's own database, or else its memory.
func (s *node) readLocal(ctx context.Context, visit func(journal.Change)) (uint64, error) {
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
func (s *store) readMemory(_ context.Context, visit func(journal.Change)) (uint64, error) {
	before, _ := s.backend.Written()
	if err := storage.ReadMemory(s.states.Domains, visit); err != nil {
		return 0, err
	}
	if after, _ := s.backend.Written(); after != before {
		return 0, fault.New(fault.Unavailable, "the database came back during the backup; try again")
	}
	return before, nil
}
