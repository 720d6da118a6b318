package migrate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
)

const (
	// bridgeInterval is the longest pause between two passes of the bridge.
	bridgeInterval = 2 * time.Second
	// reconnectInterval is the time between two attempts to reach Nacos while it is unavailable.
	reconnectInterval = 100 * time.Millisecond
	// namespaceInterval is the time between two searches for namespaces.
	namespaceInterval = 15 * time.Second
	// rereadBatch is how many services a pass reads at Nacos only to find changes that their stamps don't show.
	rereadBatch = 250
	// recoveryTime is how long mirrors are kept after the server of their originals was unavailable. A restarted
	// server is empty until applications have registered again.
	recoveryTime = 30 * time.Second
)

// bridge mirrors the instances of each server on the other one. It recognizes mirrors by their metadata, so it can be
// restarted without saved state.
type bridge struct {
	registries [2]*registry
	services   map[resource.ServiceKey]*bridgedService
	namespaces map[string]error // nil, or why a server refused to list the services
	searched   time.Time        // when namespaces were last searched for

	// copied returns the persistent instances of a service that are copied instead of mirrored. It may be nil.
	copied func(context.Context, resource.ServiceKey) (map[string]bool, error)
	// copyMetadata is called before the mirror of a Dubbo application with stored metadata is written. It may be nil.
	copyMetadata func(ctx context.Context, k resource.ServiceKey, revision string)
}

func newBridge(ctx context.Context, l *link) (*bridge, error) {
	registries, err := openRegistries(ctx, l)
	return &bridge{
		registries: registries, copied: l.copiedInstances,
		services: make(map[resource.ServiceKey]*bridgedService), namespaces: make(map[string]error),
	}, err
}

// failed records that a server is unavailable, unless the request was canceled, and returns err.
func (b *bridge) failed(ctx context.Context, at int, err error) error {
	if ctx.Err() == nil {
		b.registries[at].markFailed()
	}
	return err
}

// nacosIsDown reports whether Nacos is unavailable or still starting.
func (b *bridge) nacosIsDown(ctx context.Context) bool {
	r := b.registries[atNacos]
	ctx, cancel := context.WithTimeout(ctx, registryTimeout)
	defer cancel()
	err := r.logIn(ctx)
	if isRefusal(err) {
		return r.isRecovering() // it refuses logins until it has loaded its users
	}
	if err == nil {
		_, err = r.stamps(ctx, resource.DefaultNamespace)
	}
	return err != nil && !isRefusal(err)
}

// awaitNacos reports whether Nacos comes back within a time.
func (b *bridge) awaitNacos(ctx context.Context, limit time.Duration) bool {
	for end := clock.Mono().Add(limit); ctx.Err() == nil && clock.Mono().Before(end); {
		sleep(ctx, reconnectInterval)
		if !b.nacosIsDown(ctx) {
			return true
		}
	}
	return false
}

// restoreMirrors registers the mirrors of unchanged services at Nacos, without reading anything there first. After a
// restart, Nacos tells its consumers that there are no providers until they are back.
func (b *bridge) restoreMirrors(ctx context.Context) error {
	stamps := make(map[resource.ServiceKey]serviceStamp)
	for namespace := range b.namespaces {
		list, err := b.registries[atNacre].stamps(ctx, namespace)
		if err != nil && !isRefusal(err) {
			return err
		}
		maps.Copy(stamps, list)
	}
	return inParallel(ctx, slices.Collect(maps.Values(b.services)), func(ctx context.Context, s *bridgedService) error {
		s.at[atNacre].listed = stamps[s.key]
		if s.at[atNacre].hasChanged() {
			return nil
		}
		for _, m := range s.at[atNacos].mirrors {
			if !m.original.Ephemeral {
				continue
			}
			if err := b.registries[atNacos].register(ctx, s.key, m.original); err != nil && !isRefusal(err) {
				return err
			}
		}
		return nil
	})
}

// run mirrors instances until ctx ends or `show` fails. It calls `show` when the report changes. While a server is
// unavailable, the mirrors on the other one are kept as they are.
func (b *bridge) run(ctx context.Context, interval time.Duration, show func(*bridgeReport) error) error {
	var shown *bridgeReport
	var outage error // set while Nacos is down
	for {
		if outage != nil && b.awaitNacos(ctx, interval) {
			outage = nil
			_ = b.restoreMirrors(ctx) // the pass completes it, or reports why it can't
		}
		err := outage
		if outage == nil {
			err = b.pass(ctx)
			err = errors.Join(err, b.renewAll(ctx, atNacos))
			if err != nil && b.nacosIsDown(ctx) {
				outage = err
			}
		}
		err = errors.Join(err, b.renewAll(ctx, atNacre))
		if ctx.Err() != nil {
			return nil
		}
		if report := b.report(err); !reflect.DeepEqual(report, shown) {
			if err := show(report); err != nil {
				return err
			}
			shown = report
		}
		if outage == nil {
			sleep(ctx, interval)
		}
	}
}

// pass synchronizes the services that have changed.
func (b *bridge) pass(ctx context.Context) error {
	if err := b.list(ctx); err != nil {
		return err
	}
	var due, others []*bridgedService
	now := clock.Mono()
	for k, s := range b.services {
		nacos, nacre := &s.at[atNacos], &s.at[atNacre]
		switch {
		case b.namespaces[k.Namespace] != nil:
		case s.isDue(now):
			due = append(due, s)
		case nacos.listed.Instances > 0 || len(nacos.content) > 0:
			others = append(others, s)
		case nacre.listed.Instances == 0 && nacos.isIdle(now) && nacre.isIdle(now):
			delete(b.services, k)
		}
	}
	slices.SortFunc(others, func(x, y *bridgedService) int { return x.checked.Compare(y.checked) })
	return inParallel(ctx, append(due, others[:min(len(others), rereadBatch)]...), b.sync)
}

// list lists the services of both servers.
func (b *bridge) list(ctx context.Context) error {
	if now := clock.Mono(); now.After(b.searched.Add(namespaceInterval)) {
		for at, r := range b.registries {
			ids, err := r.serviceNamespaces(ctx)
			// Nacos reads namespaces from its database, and serves instances without it. So the known ones stay in use.
			if err != nil && b.searched.IsZero() {
				return b.failed(ctx, at, err)
			}
			for _, id := range ids {
				b.namespaces[id] = nil
			}
		}
		b.searched = now
	}
	for _, s := range b.services {
		for at := range s.at {
			s.at[at].listed = serviceStamp{}
			s.at[at].exists = false
		}
	}
	var mu sync.Mutex
	err := inParallel(ctx, slices.Collect(maps.Keys(b.namespaces)), func(ctx context.Context, namespace string) error {
		var refusal error
		var lists [2]map[resource.ServiceKey]serviceStamp
		for at, r := range b.registries {
			var err error
			if lists[at], err = r.stamps(ctx, namespace); isRefusal(err) {
				refusal = err
			} else if err != nil {
				return b.failed(ctx, at, err)
			}
		}
		mu.Lock()
		defer mu.Unlock()
		b.namespaces[namespace] = refusal
		for at, list := range lists {
			for k, stamp := range list {
				if b.services[k] == nil {
					b.services[k] = newBridgedService(k)
				}
				side := &b.services[k].at[at]
				side.exists = true
				if stamp.Instances > 0 {
					side.listed = stamp
				}
			}
		}
		return nil
	})
	if err == nil {
		b.detectRestarts()
	}
	return err
}

// detectRestarts finds the servers that have restarted between two passes. Servers keep listing a service for a while
// after its last instance is removed, so one that disappears together with its instances was lost.
func (b *bridge) detectRestarts() {
	for k, s := range b.services {
		for at := range s.at {
			if side := &s.at[at]; !side.exists && side.synced.Instances > 0 && b.namespaces[k.Namespace] == nil {
				b.registries[at].markFailed()
				side.synced = serviceStamp{}
				s.schedule(clock.Mono())
			}
		}
	}
}

// renewAll sends the heartbeats that are due on one server.
func (b *bridge) renewAll(ctx context.Context, at int) error {
	var due []*bridgedService
	now := clock.Mono()
	for _, s := range b.services {
		for _, m := range s.at[at].mirrors {
			if m.needsHeartbeat(now) {
				due = append(due, s)
				break
			}
		}
	}
	return inParallel(ctx, due, func(ctx context.Context, s *bridgedService) error { return b.renew(ctx, s, at) })
}

// inParallel calls do for all items, and stops at the first error.
func inParallel[T any](ctx context.Context, items []T, do func(context.Context, T) error) error {
	work, running := errgroup.WithContext(ctx)
	var next atomic.Int64
	for range min(len(items), followWorkers) {
		work.Go(func() error {
			for i := int(next.Add(1)); i <= len(items) && running.Err() == nil; i = int(next.Add(1)) {
				if err := do(running, items[i-1]); err != nil {
					return err
				}
			}
			return ctx.Err()
		})
	}
	return work.Wait()
}

// bridgeReport is the state of the bridge.
type bridgeReport struct {
	Instances instanceCounts `json:"instances"`
	// Problems describes the mirrors that are missing or differ.
	Problems []string `json:"problems"`
	// Error is set while a server is unavailable. The other fields are then out of date.
	Error string `json:"error,omitempty"`
	// failure is one of the problems that leave consumers without a provider, if there are any.
	failure string
}

// instanceCounts has the numbers of instances that aren't mirrors, and of their mirrors on the other server.
type instanceCounts struct {
	Nacos           int `json:"nacos"`
	Nacre           int `json:"nacre"`
	MirroredToNacre int `json:"mirroredToNacre"`
	MirroredToNacos int `json:"mirroredToNacos"`
}

func (c instanceCounts) String() string {
	return fmt.Sprintf("%s on Nacos (%d mirrored), %d on Nacre (%d mirrored)", output.Plural(c.Nacos, "instance", "instances"), c.MirroredToNacre, c.Nacre, c.MirroredToNacos)
}

// report returns the state after a pass that ended with err.
func (b *bridge) report(err error) *bridgeReport {
	report := &bridgeReport{Problems: []string{}}
	if err != nil {
		report.Error, _, _ = strings.Cut(err.Error(), "\n")
	}
	for id, refusal := range b.namespaces {
		if refusal != nil {
			report.Problems = append(report.Problems, id+"/*/*: "+refusal.Error())
		}
	}
	var failures []string
	if len(report.Problems) == len(b.namespaces) {
		failures = slices.Clone(report.Problems)
	}
	var originals, mirrors [2]int
	for k, s := range b.services {
		if refusal := b.namespaces[k.Namespace]; refusal != nil && s.hasMirrors() {
			failures = append(failures, refusal.Error())
		}
		if s.unreadable {
			failures = append(failures, s.problems...)
		}
		report.Problems = append(report.Problems, s.problems...)
		for at := range s.at {
			originals[at] += s.at[at].originals
			for address, m := range s.at[at].mirrors {
				if m.refusal != nil {
					problem := fmt.Sprintf("%s %s: not mirrored: %v", k, address, m.refusal)
					report.Problems = append(report.Problems, problem)
					failures = append(failures, problem)
				} else {
					mirrors[at]++
				}
			}
		}
	}
	slices.Sort(report.Problems)
	if len(failures) > 0 {
		report.failure = slices.Min(failures)
	}
	report.Instances = instanceCounts{originals[atNacos], originals[atNacre], mirrors[atNacre], mirrors[atNacos]}
	return report
}

// showBridge prints the state of the bridge.
func (f *follower) showBridge(report *bridgeReport) error {
	f.health.setMirroring(report)
	if report.Error != "" && f.IsText() {
		f.warn("%s; keeping the mirrors and retrying", report.Error)
		return nil
	}
	f.printing.Lock()
	defer f.printing.Unlock()
	return f.Print(f.env.Stdout, report, func() error {
		printLines(f.env.Stdout, "differs  ", report.Problems, f.Verbose)
		hint := ""
		if report.Instances.Nacos+report.Instances.MirroredToNacre == 0 && len(report.Problems) == 0 {
			hint = "; `" + f.link.command("status") + "` shows whether Nacos can be switched off"
		}
		_, err := fmt.Fprintf(f.env.Stdout, "%s %s%s\n", clock.System{}.Now().Format(time.TimeOnly), report.Instances, hint)
		return err
	})
}
