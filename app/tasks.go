package app

import (
	"context"
	"fmt"
	"runtime/pprof"
	"strings"
	"time"

	"github.com/nacre-server/nacre/app/memory"
	"github.com/nacre-server/nacre/app/systemd"
	"github.com/nacre-server/nacre/server/edge/dns"
)

// task is background work of a server. It runs until its context ends. An error stops the server.
// A task that repeats waits with clock.NextTick, as watchFolder does, so that an idle server wakes up rarely.
type task struct {
	// name appears in errors, and as the label "task" in profiles.
	name string
	when schedule
	run  func(context.Context) error
}

// schedule says when a task runs.
type schedule int

const (
	always        schedule = iota
	onceReady              // as soon as the storage is ready
	whileLeading           // on one node of the cluster, and again after each election that it wins
	whileSweeping          // while store.Sweeps
)

// retentionInterval is how often history is trimmed. Nacos uses the same interval.
const retentionInterval = 10 * time.Minute

// tasks lists the background work of the server. `serving` is closed when it starts to accept requests.
func (s *Server) tasks(serving <-chan struct{}) []task {
	withServing := func(run func(context.Context, <-chan struct{}) error) func(context.Context) error {
		return func(ctx context.Context) error { return run(ctx, serving) }
	}
	upkeep := func(name string, when schedule, run func(context.Context, func(error)) error) task {
		return task{name, when, func(ctx context.Context) error { return run(ctx, s.logUpkeep(name)) }}
	}
	tasks := []task{
		// The process and its storage
		{"memory", always, memory.Tune},
		{"data folder", always, s.watchFolder},
		{"storage verification", always, s.backend.Verify},
		{"reloads", always, s.handleReloads},
		{"systemd", always, withServing(s.notifySystemd)},
		{"scheduled backups", always, s.autoBackup.Run},
		{"empty server guard", always, s.emptyGuard.Run},
		{"master key command", always, s.encryption.watchCommand},
		{"encryption", whileLeading, s.encryption.run},

		// Configurations
		{"secrets", always, s.configs.Secrets.Run},
		{"deliveries", always, s.ledger.Run},
		{"readers", onceReady, s.ReadRecorder().Run},
		{"search index", onceReady, s.search.Run},
		{"stage comparisons", onceReady, func(ctx context.Context) error { return s.promotions.Run(ctx, s.ops.System()) }},
		{"fresh reads", always, s.confirmer.Run},
		{"history retention", whileLeading, s.trimHistory},
		{"scheduled requests", whileLeading, s.publishRequests},
		{"rollouts", whileLeading, s.steerRollouts},
		{"rollout checks", always, s.rolloutChecks.Run},
		upkeep("drafts", whileLeading, s.drafts.Run),
		upkeep("requests", whileLeading, s.requests.Run),

		// Services and locks
		{"registry", always, s.naming.Run},
		{"probes", onceReady, s.probes.Run},
		{"overrides", whileSweeping, s.naming.Overrides.Tidy},
		upkeep("locks", onceReady, s.locks.Run),

		// Users
		{"first administrator", always, withServing(s.bootstrapDatabaseAdmin)},
		{"logins during outages", always, s.users.Outage.Run},
		{"LDAP problems", always, s.logDirectoryProblems},
		upkeep("sessions", always, s.users.Run),
		upkeep("LDAP users", whileLeading, s.users.Directory.Run),

		// Monitoring
		{"cluster queries", always, s.nodes.Run},
		{"findings", always, s.watchFindings},
		{"charts", always, s.recordSeries},
		{"callers", always, s.callers.Run},
		{"process counts", always, s.countProcesses},
		{"delivery times", always, s.times.Run},
		{"feed", always, withServing(s.followFeed)},
		{"readiness events", always, withServing(s.reportReadiness)},
		{"incidents", always, withServing(observer{s.operations}.run)},
		{"incident checks", always, s.incidentChecks.Run},
		{"notifications", whileLeading, notifications{s.operations}.watch},
		{"notification sender", whileLeading, s.sender.Run},
		{"outage notifications", always, s.outages.Run},
	}
	if s.dnsAddr != "" {
		tasks = append(tasks, task{"DNS", always, withServing(s.serveDNS)})
	}
	if s.datagrams != nil {
		tasks = append(tasks, task{"UDP pushes", always, s.serveUDP})
	}
	if s.tls.isOn() {
		tasks = append(tasks, task{"certificate", always, s.watchCertificate})
	}
	if s.cluster != nil {
		tasks = append(tasks,
			task{"availability", always, s.reportAvailability},
			task{"client copies", always, s.replicateClients},
			task{"probe owners", always, s.reassignProbes},
			task{"client redirects", always, withServing(s.redirector.Run)},
		)
	}
	return tasks
}

// runTask runs a task by its schedule until ctx ends.
func (s *store) runTask(ctx context.Context, t task) error {
	return runNamed(ctx, t.name, func(ctx context.Context) error {
		switch t.when {
		case onceReady:
			if s.backend.WaitReady(ctx) != nil {
				return nil
			}
		case whileLeading:
			return s.runWhen(ctx, s.Leads, t.run)
		case whileSweeping:
			return s.runWhen(ctx, s.Sweeps, t.run)
		}
		return t.run(ctx)
	})
}

// runNamed calls run, and puts the name of its task in profiles and in its error.
func runNamed(ctx context.Context, name string, run func(context.Context) error) (err error) {
	withLabel(ctx, name, func(ctx context.Context) { err = run(ctx) })
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// withLabel is runNamed for a task that can't fail.
func withLabel(ctx context.Context, name string, run func(context.Context)) {
	pprof.Do(ctx, pprof.Labels("task", name), run)
}

// logUpkeep returns a callback that logs the errors of a background cleanup task.
func (s *environment) logUpkeep(task string) func(error) {
	return func(err error) {
		s.log.Warn("writing maintenance data failed, retrying", "of", task, "error", err)
	}
}

// handleReloads reloads the certificate on request. Settings can't change at runtime, so it only checks their file.
func (s *Server) handleReloads(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.reload:
		}
		switch changed, err := s.settings.Reread(); {
		case err != nil:
			s.log.Error("settings file is invalid, the next start will fail", "error", err)
		case len(changed) > 0:
			s.log.Warn("settings file changed, restart to apply it", "settings", strings.Join(changed, ","))
		}
		s.tls.reload(s.log)
	}
}

func (s *ports) watchCertificate(ctx context.Context) error {
	return s.tls.certificate.Run(ctx, s.log)
}

func (s *Server) notifySystemd(ctx context.Context, serving <-chan struct{}) error {
	return systemd.Service{
		URL: s.tls.scheme() + s.Addr() + "/", DrainTimeout: s.settings.DrainTimeout, Log: s.log,
		Probe: func() { _, _, _ = s.Ready(), s.configs.Stats(), s.naming.Stats() },
	}.Run(ctx, serving)
}

func (s *domains) trimHistory(ctx context.Context) error {
	return s.configs.RunRetention(ctx, retentionInterval, s.logRetention())
}

func (s *operations) publishRequests(ctx context.Context) error {
	return s.ops.Requests.Run(ctx, s.ops.System(), func(err error) {
		s.log.Warn("publishing a request failed, retrying", "error", err)
	})
}

func (s *operations) steerRollouts(ctx context.Context) error {
	return s.ops.Rollouts.Run(ctx, s.ops.System(), func(err error) {
		s.log.Warn("steering a rollout failed, retrying", "error", err)
	})
}

func (s *node) reportReadiness(ctx context.Context, serving <-chan struct{}) error {
	return s.events.RunReadiness(ctx, s.Ready, serving)
}

func (s *operations) serveDNS(ctx context.Context, serving <-chan struct{}) error {
	all := s.ops.Services.Visible(s.ops.System()) // DNS has no logins
	return dns.New(all, s.checkOpen, s.log).ServeWhileReady(ctx, s.dnsAddr, serving)
}

func (s *edges) serveUDP(ctx context.Context) error {
	return s.datagrams.Serve(ctx, s.udpConn)
}

func (s *store) reportAvailability(ctx context.Context) error {
	return s.cluster.reportAvailability(ctx, func() { s.admin.Run(ctx, s.adminPassword) })
}

func (s *store) replicateClients(ctx context.Context) error {
	return s.cluster.replicateClients(ctx, s.tuning.ReadyTimeout)
}

func (s *store) reassignProbes(ctx context.Context) error {
	return s.cluster.reassignProbes(ctx, s.probes)
}
