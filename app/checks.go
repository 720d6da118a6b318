package app

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/installation"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// localChecks lists the checks of this node. They run concurrently, about once a second while a console is open, and
// must not block. Package checks adds those that compare nodes.
func (s *monitoring) localChecks() []func() []finding.Finding {
	return []func() []finding.Finding{
		s.checkAccess,
		s.users.Networks.Findings,
		s.users.DefaultUser.Findings,
		s.keyFiles.check,
		s.encryption.check,
		s.diagnosis.Findings,
		s.checkFolder,
		s.checkDatabase,
		s.topology.rivalFindings,
		s.checkDiverged,
		s.checkBridges,
		s.checkRewrites,
		s.incidentChecks.Findings,
		s.checked.checkOpenFiles,
		s.capacity.Findings,
		s.emptyGuard.Findings,
		s.autoBackup.Findings,
		s.checkRestores,
		s.checkFsyncs,
		s.checkSettings,
		s.checkTakeover,
		s.checkAudit,
		s.notify.Findings,
	}
}

// checkNode returns the findings of this node, and what to say of each check if no node has a finding.
func (s *monitoring) checkNode() (found []finding.Finding, passed []finding.Passed) {
	for _, check := range s.localChecks() {
		found = append(found, check()...)
	}
	access := "no: logins are off, but it listens only on this machine"
	if s.settings.Auth {
		access = "no: applications must log in"
	}
	if len(s.settings.NetworkUsers) > 0 {
		access += ", except from the networks in network-users"
	}
	if s.settings.HasPublicDNS() {
		access += "; DNS answers anyone who reaches " + s.settings.DNSAddr
	}
	passed = []finding.Passed{
		{Check: finding.CheckAccess, Text: access},
		{Check: finding.CheckApplications, Text: "none is locked out"},
		{Check: finding.CheckCapacity, Text: "there is room for new clients"},
		{Check: finding.CheckKeys, Text: "none is missing for the next start"},
		{Check: finding.CheckBackup, Text: s.backupSummary()},
	}
	if s.settings.Config != "" {
		passed = append(passed, finding.Passed{Check: finding.CheckSettings, Text: "the file is valid"})
	}
	if s.audit.isOn() {
		passed = append(passed, finding.Passed{Check: finding.CheckAudit, Text: "changes are recorded"})
	}
	if len(s.notify.Targets()) > 0 {
		passed = append(passed, finding.Passed{Check: finding.CheckNotifications, Text: "no target is failing"})
	}
	if s.checked.maxFiles.Load() > 0 {
		passed = append(passed, finding.Passed{Check: finding.CheckFiles, Text: "limit is sufficient"})
	}
	return found, passed
}

// backupSummary describes the backups, with a hint if they are on the volume of the data. The hint is no finding,
// because that is the default, and the operator may copy the files elsewhere.
func (s *operations) backupSummary() string {
	text := s.autoBackup.Summary()
	if !s.settings.External() && s.autoBackup.OnDataVolume() {
		text += ". The backups share the data's file system and would be lost with it: copy them elsewhere, or put backup-dir on another disk"
		if installation.OfServer() == installation.Kubernetes {
			text += " (Helm: backups.size)"
		}
	}
	return text
}

// check runs the checks on all nodes. It takes at most two seconds.
func (s *node) check(ctx context.Context) *checks.Report { return s.checkStates(s.nodes.States(ctx)) }

func (s *node) checkStates(states []clusterquery.Answer[clusterquery.Node]) *checks.Report {
	f := checks.Facts{
		Answers: states, Differences: s.nodes.Differences(), Agreeing: s.nodes.Agreeing(),
		Clustered: s.cluster != nil, SingleNodeWanted: s.settings.ClusterSize == 1,
	}
	if f.Clustered {
		for _, m := range s.cluster.members.Shown() {
			if m.ID == "" || m.Refused {
				f.Outsiders = append(f.Outsiders, checks.Outsider{
					ID: m.ID, Address: m.Addr(), Reason: m.Reason, Refused: m.Refused, TooOld: m.IsTooOld(),
				})
			}
		}
	}
	report := checks.Run(f)
	shareLeftBehind(report.Findings)
	return report
}

// checked has the latest results of watchFindings.
type checked struct {
	report              atomic.Pointer[checks.Report]
	openFiles, maxFiles atomic.Int64
}

// roundsPerFileCount spaces out the counting of open files, which older kernels do one by one.
const roundsPerFileCount = 6

// watchFindings runs the checks regularly for the metrics and the log, until ctx ends.
func (s *monitoring) watchFindings(ctx context.Context) error {
	var seen map[string]sighting
	for round := 0; ; round++ {
		if round%roundsPerFileCount == 0 {
			s.readLimits()
		}
		s.users.DefaultUser.Check()
		report := s.check(ctx)
		if ctx.Err() != nil {
			return nil
		}
		s.checked.report.Store(report)
		seen = logFindings(s.log, seen, report.Own())
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(s.tuning.NotifyInterval):
		}
	}
}

// readLimits reads the limits of the process, which can change while it runs.
func (s *edges) readLimits() {
	open, limit := metrics.OpenFiles()
	s.checked.openFiles.Store(open)
	s.checked.maxFiles.Store(limit)
	s.capacity.SetLimits(limit, memory.CurrentLimit())
}

// sighting is a finding, and the number of consecutive rounds that had it.
type sighting struct {
	finding.Finding
	rounds int
}

// roundsToLog keeps findings out of the log that last only for a moment, such as while a file is replaced.
const roundsToLog = 2

// logFindings logs the findings that began or ended, and returns the value of `before` for the next round.
func logFindings(log *slog.Logger, before map[string]sighting, found []finding.Finding) map[string]sighting {
	now := make(map[string]sighting)
	for _, f := range found {
		if f.Quiet {
			continue
		}
		rounds := before[f.Key()].rounds + 1
		now[f.Key()] = sighting{f, rounds}
		if rounds == roundsToLog {
			log.Warn("check failed", "finding", f.ID, "severity", f.Severity, "node", f.Node, "problem", f.EN.Problem, "fix", f.EN.Fix)
		}
	}
	for key, f := range before {
		if f.rounds >= roundsToLog && now[key].rounds == 0 {
			log.Info("finding resolved", "finding", f.ID, "node", f.Node, "subject", f.Subject)
		}
	}
	return now
}

// checkMetrics returns the latest results for the metrics.
func (s *monitoring) checkMetrics() metrics.Checks {
	report := s.checked.report.Load()
	if report == nil {
		report = s.check(context.Background())
	}
	here := &report.Answers[0].Value
	return metrics.Checks{Findings: report.Own(), Passed: report.Passed(), DiskFree: here.DiskFree, DiskTotal: here.DiskTotal}
}

// checkBridges finds nothing while this node can't receive reports. That has its own finding.
func (s *store) checkBridges() []finding.Finding {
	if s.backend.Ready() != nil {
		return nil
	}
	return s.bridges.Findings()
}

// shortRetentionDays is the retention that finding.HistoryFilling recommends for a program that can't be changed.
const shortRetentionDays = 3

func (s *domains) checkRewrites() []finding.Finding {
	found := s.rewrites.Findings(s.clock.Now()) // also frees memory
	if s.settings.HistoryRetention <= shortRetentionDays {
		return nil
	}
	return found
}

func (s *store) checkFolder() []finding.Finding {
	if err := s.folder.Err(); err != nil {
		return []finding.Finding{finding.FolderUnusable.New("", fault.TextOf(err))}
	}
	// If the statistics of the disk can't be read, no finding about inodes is reported.
	disk, _ := platform.DiskOf(s.settings.DataDir)
	return datadir.CheckInodes(disk)
}

func (s *environment) checkSettings() []finding.Finding {
	if _, err := s.settings.Reread(); err != nil {
		// A final question mark is removed from the error, because the text of the finding adds its own punctuation.
		why := strings.TrimSuffix(strings.ReplaceAll(err.Error(), "\n", "; "), "?")
		return []finding.Finding{finding.SettingsInvalid.New("", why)}
	}
	return nil
}

// checkAudit returns the findings about the audit log. It returns none while the data folder is unusable, because a
// separate finding already reports that cause.
func (s *store) checkAudit() []finding.Finding {
	if !s.audit.isOn() || s.folder.Err() != nil {
		return nil
	}
	return s.audit.log.Findings()
}

func (s *monitoring) checkFsyncs() []finding.Finding {
	var h series.History
	// Read can't fail, because the time range and the name of the series are valid constants.
	h.Hour, _ = s.series.Read(series.Quarter, "fsync_p99")
	if keepsStalling(h.Recent("fsync_p99", time.Minute)) {
		return []finding.Finding{finding.DiskStalls.New("")}
	}
	return nil
}

// keepsStalling reports whether the disk stalls repeatedly: at least two samples, and at least half of all samples, exceed
// a second. The samples are fsync times in milliseconds.
func keepsStalling(samples []series.Value) bool {
	slow := 0
	for _, ms := range samples {
		if ms > 1000 {
			slow++
		}
	}
	return slow > 1 && 2*slow >= len(samples)
}

// minOpenFiles is the lowest limit of open files without a finding.
const minOpenFiles = 4096

func (c *checked) checkOpenFiles() []finding.Finding {
	switch open, limit := c.openFiles.Load(), c.maxFiles.Load(); {
	case limit == 0: // unknown
	case open > limit/10*8:
		return []finding.Finding{finding.FilesExhausted.New("", open, limit, installation.OfServer().FileLimit())}
	case limit < minOpenFiles:
		return []finding.Finding{finding.FileLimitLow.New("", limit, installation.OfServer().FileLimit())}
	}
	return nil
}
