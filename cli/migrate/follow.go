package migrate

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/resource"
)

const (
	// followWorkers is how many configurations are copied concurrently.
	followWorkers = 8
	// settleTime is the delay before a changed configuration is read a second time. Nacos timestamps have a
	// resolution of one second, so another change within the same second would otherwise be missed.
	settleTime = 2 * time.Second
	// recheckBatch is how many configurations of a namespace a pass reads only to compare their attributes.
	recheckBatch = 10
	// maxFollowBackoff is the maximum pause after a failure.
	maxFollowBackoff = 10 * time.Second
)

// FollowCmd copies the configurations of a running Nacos server.
type FollowCmd struct {
	SourceFlags
	Instances  bool          `help:"Also mirror service instances and Dubbo's records in both directions, so that applications can move one at a time. This writes to Nacos."`
	Once       bool          `help:"Copy once, compare all contents and attributes, and exit with 4 if differences remain. Run this at the switch."`
	Everything bool          `help:"With --once or --dry-run: also copy canary releases, history, users with passwords, permissions, persistent instances and service settings."`
	DryRun     bool          `help:"List the differences without changing anything; exits with 4 if there are any."`
	Overwrite  bool          `help:"Also replace configurations that were changed on this server."`
	Interval   time.Duration `default:"5s" placeholder:"DURATION" help:"Time between two checks for changes."`
	Verbose    bool          `short:"v" help:"List all changes and differences."`
	client.EmergencyFlags
	output.Flags
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*FollowCmd) Help() string {
	return `Copies namespaces and configurations with their attributes to the server of --server, and then keeps copying changes until you stop it. It can be stopped and started again at any time. Without --instances, Nacos is never changed.

--instances registers a mirror of each healthy instance on the other server, marked with the metadata nacre.mirror. It also copies Dubbo's mappings and metadata in both directions. Both users must be allowed to read and write these and the services. If the command stops, mirrors of ephemeral instances stay for 2 to 3 minutes, and Nacre reports it before that. "nacre migrate status" shows when Nacos can be switched off.

Configurations that were edited on this server are kept and listed as differences. Deletions on Nacos apply only to unedited copies that this command made.

--everything adds what Nacos' API returns of the rest. It requires administrators of both servers: set --user and the password in NACRE_PASSWORD. What exists on this server is kept; --overwrite replaces it. It reads each version of each configuration, so run it once. From then on, every run keeps canary releases, accounts and persistent services up to date, including deletions.

If both servers use one database, configurations and accounts are not copied.

Never copied: the history of deleted configurations, quotas, and ephemeral instances: applications register them again when they connect to the new server.

Each check lists all namespaces, and reads the changed configurations. Where Nacos lists no times, it also reads a few others to compare their attributes; Nacos up to 2.x then returns all contents with each list.`
}

// Run implements the command.
func (c *FollowCmd) Run(env *command.Env) error {
	if c.Interval < 100*time.Millisecond {
		return command.Usage("--interval is %s, must be at least 100ms", c.Interval)
	}
	if c.Everything && !c.Once && !c.DryRun {
		return command.Usage("--everything requires --once or --dry-run; after one run with --once, follow keeps everything up to date without this flag")
	}
	if c.Instances && (c.Once || c.DryRun) {
		return command.Usage("--instances must keep running and can't be used with --once or --dry-run; `%s` counts the instances without changing anything",
			c.Target(env).Command("migrate", "status", c.Source, "--source-user", c.SourceUser))
	}
	if c.Once || c.DryRun {
		l, err := c.open(env, &c.ServerFlags, c.DryRun)
		if err != nil {
			return err
		}
		return newFollower(c, env, l).runOnce(env.Context())
	}
	c.startup = startup{pause: min(c.Interval, bridgeInterval), warnings: env.Stderr}
	l, err := c.open(env, &c.ServerFlags, false)
	if err == nil {
		err = newFollower(c, env, l).runUntilStopped(env.Context())
	}
	if env.Context().Err() != nil {
		return nil // stopped, possibly while it waited for a server
	}
	return err
}

// follower copies changes from a source to a server. All that it must remember is stored at that server.
type follower struct {
	*FollowCmd
	env        *command.Env
	link       *link
	source     *nacosSource
	server     *client.Client
	bases      baseStore
	rows       rowFollower
	extras     *extraCopier // nil without --everything
	lastSearch searchResult
	health     health
	// loadedFrom is the ID of the Nacre that the bases and comparisons belong to.
	loadedFrom string
	// resumed holds the namespaces that have been compared since then.
	resumed map[string]bool
	// isVerified is set once the current pass has checked the identity of the source.
	isVerified atomic.Bool

	mu       sync.Mutex
	compared map[resource.ConfigKey]comparison
	// foreign holds the revisions of the configurations that exist only on this server and are kept.
	foreign map[resource.ConfigKey]uint64
	// changes and differences are those that no report has yet.
	changes     []followChange
	differences []followDifference

	printing  sync.Mutex // serializes the output of the follower and the bridge
	unchecked sync.Once  // warns that a dry run could not check for refusals
}

func newFollower(c *FollowCmd, env *command.Env, l *link) *follower {
	l.server.SendReason(c.Emergency)
	f := &follower{FollowCmd: c, env: env, link: l, source: l.source, server: l.server}
	f.bases.link = l
	f.rows.follower = f
	return f
}

func (f *follower) runOnce(ctx context.Context) error {
	if f.Everything {
		archives := *f.server
		if err := archives.OpenTicket(f.env); err != nil {
			return err
		}
		defer archives.CloseTicket()
		// The history comes first, so that it is older than the copied configurations.
		if err := f.copyHistory(ctx, &archives); err != nil {
			return err
		}
	}
	report, err := f.pass(ctx)
	if err != nil {
		return err
	}
	if f.Everything {
		report.Kinds = f.extras.Kinds()
		report.Problems = f.extras.Problems()
	}
	if err := f.show(f.env.Stdout, report); err != nil {
		return err
	}
	if !f.DryRun {
		if err := f.endReports(ctx); err != nil {
			f.warn("warning: Nacre still expects the bridge to run: %s", err)
		}
	}
	return f.remaining(report)
}

func (f *follower) runUntilStopped(ctx context.Context) error {
	if f.server.HasExpiringLogin() {
		f.warn("warning: the login at Nacre expires within 5 hours; to run longer, set NACRE_PASSWORD, or NACRE_TOKEN to an API token")
	}
	work, ctx := errgroup.WithContext(ctx)
	if f.Instances {
		var b *bridge
		err := f.startup.try(ctx, func() (err error) {
			b, err = newBridge(ctx, f.link)
			return err
		})
		if err != nil {
			return err
		}
		if !f.startup.failedAt.IsZero() { // a server that has just started lacks instances, whose mirrors must stay
			b.registries[atNacos].markFailed()
			b.registries[atNacre].markFailed()
		}
		b.copyMetadata = f.copyMetadata
		work.Go(func() error { return b.run(ctx, min(f.Interval, bridgeInterval), f.showBridge) })
	}
	work.Go(func() error { return f.run(ctx) })
	f.reportHealth(ctx)
	if err := work.Wait(); err != nil || !f.IsText() {
		return err
	}
	if f.Instances {
		fmt.Fprintln(f.env.Stdout, "Mirrors of ephemeral instances time out within 3 minutes unless the command runs again.")
	}
	fmt.Fprintln(f.env.Stdout, "Stopped. Run the same command to continue, with --once for a last comparison.")
	return nil
}

// run copies changes until ctx ends, and retries after errors.
func (f *follower) run(ctx context.Context) error {
	var shown *followReport
	warned := ""
	for pause := f.Interval; ; sleep(ctx, pause) {
		report, err := f.pass(ctx)
		if ctx.Err() != nil {
			return nil
		}
		f.health.setCopying(err)
		if err != nil {
			if shown != nil || err.Error() != warned {
				f.warn("%s; retrying", err)
			}
			warned = err.Error()
			pause = min(2*pause, maxFollowBackoff)
			shown = nil
			continue
		}
		pause = f.Interval
		f.health.setDifferences(report.Differences)
		if shown != nil && len(report.Changes) == 0 && slices.Equal(report.Differences, shown.Differences) {
			continue
		}
		if err := f.show(f.env.Stdout, report); err != nil {
			return err
		}
		shown = report
	}
}

// verified returns an error unless the source is the server that was followed before.
func (f *follower) verified(ctx context.Context) error {
	if f.isVerified.Load() {
		return nil
	}
	err := f.link.verify(ctx)
	f.isVerified.Store(err == nil)
	return err
}

// prepare starts a pass.
func (f *follower) prepare(ctx context.Context) error {
	f.isVerified.Store(false)
	f.mu.Lock()
	f.differences = nil
	f.mu.Unlock()
	if err := f.link.refresh(ctx); err != nil {
		return err
	}
	if f.bases.isLoaded() && f.loadedFrom == f.link.serverID {
		return nil
	}
	if err := f.verified(ctx); err != nil {
		return err
	}
	if err := f.bases.load(ctx); err != nil {
		return err
	}
	f.loadedFrom = f.link.serverID
	f.resumed = make(map[string]bool)
	f.compared = make(map[resource.ConfigKey]comparison)
	f.foreign = make(map[resource.ConfigKey]uint64)
	return nil
}

// pass compares both servers once and copies what has changed.
func (f *follower) pass(ctx context.Context) (*followReport, error) {
	if err := f.prepare(ctx); err != nil {
		return nil, err
	}
	namespaces, err := f.sourceNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	record, _ := f.link.state()
	var configs map[resource.ConfigKey]sourceStamp
	if record.Source.Shared {
		configs, err = f.followShared(ctx)
	} else {
		configs, err = f.followConfigs(ctx, namespaces)
	}
	// What was copied is recorded even if the pass failed or was interrupted.
	saving, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	unsaved := f.bases.flush(saving)
	if err != nil {
		return nil, err
	}
	if unsaved != nil {
		return nil, unsaved
	}
	if err := f.link.updateSamples(ctx, f.identities(configs)); err != nil {
		return nil, err
	}
	if f.Everything || record.Everything {
		if err := f.rows.follow(ctx, namespaces, configs); err != nil {
			return nil, err
		}
	}
	return f.takeReport(len(configs), len(namespaces)), nil
}
