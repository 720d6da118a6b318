package ops

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

const (
	// settleTime is how long after a change a check must pass to count, because applications need time to apply it.
	settleTime = 10 * time.Second
	// checkingTime is how long after a change such a check is expected.
	checkingTime = 5 * time.Minute
)

// readFailures collects the incidents and the failing services that may concern the changes.
func (b *outcomeBatch) readFailures(ctx context.Context, changes []*fileTrace) error {
	b.failures = make(map[naming.Key][]*Failure)
	var times []int64
	for _, f := range changes {
		times = append(times, f.firstMs, f.last.AtMs, cmp.Or(f.undo, &f.last).AtMs)
	}
	users := make(map[naming.Key]bool)
	for _, f := range changes {
		for _, service := range b.d.Timeline.Users(f.last.Key) {
			users[service] = true
		}
	}
	if len(users) == 0 {
		return nil
	}
	add := func(i *timeline.Incident) {
		if users[i.Key] {
			b.failures[i.Key] = append(b.failures[i.Key], b.d.failureOf(i))
		}
	}
	for _, i := range b.d.Timeline.Incidents() {
		add(i)
	}
	for k, r := range b.effects.Reports {
		isOpen := slices.ContainsFunc(b.failures[k], func(f *Failure) bool { return f.EndMs == 0 })
		if early := b.d.earlyFailure(r); early != nil && !isOpen {
			b.failures[k] = append(b.failures[k], early)
		}
	}
	slices.Sort(times)
	pages := slices.DeleteFunc(b.d.Timeline.Pages(times[0]-timeline.MinuteMs, math.MaxInt64), func(p *timeline.Page) bool {
		if p.SinceMs == 0 {
			return true
		}
		next, _ := slices.BinarySearch(times, p.SinceMs-timeline.RelatedWithin.Milliseconds())
		return next == len(times) || times[next] > p.AtMs+timeline.MinuteMs
	})
	minutes, err := b.d.Timeline.Minutes(ctx, pages[len(pages)-pagesWithinLimit(pages):], false)
	for _, m := range minutes {
		for i := range m.Ended {
			add(&m.Ended[i])
		}
	}
	return err
}

// earlyFailure returns the instances of a service that began to fail their checks while it was watched, nil for none.
func (d *Deps) earlyFailure(r *health.Report) *Failure {
	if len(r.Instances) == 0 {
		return nil
	}
	f := &Failure{Incident: timeline.Incident{Key: r.Service, Before: r.Expected, Cause: timeline.FailedChecks, Blame: r.Blame, Suspects: r.Suspects}, Early: true}
	for _, v := range r.Instances {
		if v.SinceMs != 0 {
			f.Lost++
			f.StartMs = min(v.SinceMs, cmp.Or(f.StartMs, v.SinceMs))
		}
	}
	if f.Lost == 0 {
		return nil
	}
	f.Before, f.App = max(f.Before, f.Lost), d.Timeline.Provider(r.Service)
	return f
}

// earlySuspects returns the changes that may have caused failures that are no incidents yet.
func (d *Deps) earlySuspects(ctx context.Context) (named []health.Blame) {
	for _, report := range d.Nodes.Health(ctx) {
		if early := d.earlyFailure(&report); early != nil {
			named = append(named, early.Named()...)
		}
	}
	return named
}

// MayHaveTrouble returns a test for changes since a time, which reads no history. If the test is false, the change isn't part of a
// canary, and its outcome has no failure, suspicion or lost client.
func (o Outcomes) MayHaveTrouble(ctx context.Context, c Caller, sinceMs int64) (func(*Version) bool, error) {
	incidents, completeMs, err := Activity(o).spans(ctx, Activity(o).scope(c, ActivityQuery{}), sinceMs, endOfTime)
	if err != nil {
		return nil, err
	}
	named := o.d.earlySuspects(ctx)
	for _, i := range incidents {
		named = append(named, i.Named()...)
	}
	blamed := make(map[config.Key][]uint64)
	for _, change := range named {
		blamed[change.Key] = append(blamed[change.Key], change.Revision)
	}
	departures := o.d.Nodes.Departures(ctx)
	return func(v *Version) bool {
		row := v.stored()
		isCanary := v.GrayName != "" || isStaged(&row)
		mayBeBlamed := v.AtMs <= completeMs || slices.Contains(blamed[v.Key], v.Revision)
		lostClients := departures[v.Key] > 0 && Configs(o).isLatest(&row)
		isSuspect := isCanary || mayBeBlamed || lostClients
		return c.views(v.Key) && isSuspect
	}, nil
}

// failuresOf returns the failures of the services that have used a file, oldest first.
func (b *outcomeBatch) failuresOf(k config.Key) []*Failure {
	list, known := b.failuresOfFile[k]
	if known {
		return list
	}
	for _, service := range b.d.Timeline.Users(k) {
		if found := b.failures[service]; found != nil && b.viewsService(service) {
			list = append(list, found...)
		}
	}
	slices.SortFunc(list, func(x, y *Failure) int {
		if x.StartMs != y.StartMs {
			return cmp.Compare(x.StartMs, y.StartMs)
		}
		return x.Key.Compare(y.Key)
	})
	b.failuresOfFile[k] = list
	return list
}

// failuresNaming finds the failures that are attributed to the change f. `caused` has those with f as their likely cause, at most
// one for each service. `suspecting` is an open failure that has no likely cause but lists f as a possible one, or nil if there
// is no such failure.
func (b *outcomeBatch) failuresNaming(ctx context.Context, f *fileTrace) (caused Story, suspecting *Failure, _ error) {
	for _, failure := range b.failuresOf(f.last.Key) {
		for _, blame := range failure.Named() {
			if blame.Key != f.last.Key {
				continue
			}
			revision, canary := blame.Revision, blame.Canary
			// The blamed canary may since have been widened or published to all clients, so compare f with its latest
			// step.
			if canary != "" {
				course, err := b.traceBlamed(ctx, &blame)
				if err != nil {
					return nil, nil, err
				}
				revision, canary = course.last.Revision, course.last.GrayName
			}
			switch {
			case revision != f.last.Revision || canary != f.last.GrayName:
			case failure.Blame != nil:
				caused = append(caused, failure)
			case failure.EndMs == 0:
				suspecting = failure
			}
		}
	}
	return Story(caused).longestOfEach(), suspecting, nil
}

// failedEarlier returns the newest published version of a file, other than `current`, that is the likely cause of an open
// failure, or nil.
func (b *outcomeBatch) failedEarlier(ctx context.Context, current *config.Version) (newest *Version, _ error) {
	for _, failure := range b.failuresOf(current.Key) {
		blame := failure.Blame
		if failure.EndMs != 0 || blame == nil || blame.Key != current.Key {
			continue
		}
		cause, err := b.traceBlamed(ctx, blame)
		if err != nil {
			return nil, err
		}
		v := &cause.last
		isEarlier := v.GrayName == "" && v.Revision != current.Revision
		if isEarlier && (newest == nil || v.NID > newest.NID) {
			newest = new(summaryOf(b.c, v))
		}
	}
	return newest, nil
}

// lostInIncidents counts the instances that the services using v's file have lost in incidents that began at or after the change
// v.
func (b *outcomeBatch) lostInIncidents(v *config.Version) (n int) {
	for _, failure := range b.failuresOf(v.Key) {
		if !failure.Early && failure.StartMs >= v.AtMs {
			n += failure.Lost
		}
	}
	return n
}

// longestOfEach keeps one failure for each service: the one that ends last or is still open.
func (s Story) longestOfEach() Story {
	at := make(map[naming.Key]int, len(s))
	var all Story
	for _, f := range s {
		if i, known := at[f.Key]; !known {
			at[f.Key] = len(all)
			all = append(all, f)
		} else if f.outlasts(all[i]) {
			all[i] = f
		}
	}
	return all
}

func (f *Failure) outlasts(other *Failure) bool {
	return other.EndMs != 0 && (f.EndMs == 0 || f.EndMs > other.EndMs)
}

// hasInstances returns Outcome.HasInstances for one file.
func (b *outcomeBatch) hasInstances(k config.Key) bool {
	isService := func(user naming.Key) bool { return user.Group != "" } // the others are applications that only have clients
	if slices.ContainsFunc(b.d.Timeline.Users(k), isService) {
		return true
	}
	if b.withInstances == nil {
		b.withInstances = append([]string{}, b.d.Naming.Queries.Namespaces()...)
	}
	return slices.Contains(b.withInstances, k.Namespace)
}

// addHealth sets the health of a change. Call it after addDelivery has counted the clients.
func (b *outcomeBatch) addHealth(ctx context.Context, x *Outcome, f *fileTrace) (err error) {
	x.Failures, x.SuspectOf, err = b.failuresNaming(ctx, f)
	if x.Failures == nil && f.last.GrayName == "" && x.Lost <= b.lostInIncidents(&f.last) {
		// Don't count the disconnected clients against this change. Incidents explain all of them, and none of these
		// incidents has this change as its likely cause.
		x.Lost = 0
	}
	for _, failure := range x.Failures {
		if x.Failure == nil || failure.outlasts(x.Failure) {
			x.Failure = failure
		}
	}
	othersRunWithIt := x.Received > 0 && x.Phase == PhasePublished
	switch {
	case x.Lost > 0 && othersRunWithIt && x.Failure == nil && !f.failed:
		// Some clients have disconnected, but others still run with the change, and no failure is blamed on it. The
		// disconnected clients may have been killed for an unrelated reason.
		x.Health = HealthUnknown
	case x.Lost > 0 && x.Failure != nil && x.Failure.EndMs != 0:
		x.Health, x.Failure, x.Failures = HealthFailed, nil, nil
	case x.Failure != nil || f.failed || x.Lost > 0:
		x.Health = HealthFailed
	case x.Phase == PhasePublished:
		b.addCurrentHealth(x)
	}
	return err
}

// addCurrentHealth sets the health of a published version that has caused no failure. It looks at the services that use
// the file now.
func (b *outcomeBatch) addCurrentHealth(x *Outcome) {
	k := x.Last.Key
	uses := func(service naming.Key) (ok, isGone bool) {
		s := b.d.Timeline.Subject(service)
		return slices.ContainsFunc(s.Uses, func(u timeline.Use) bool { return u.Key == k && u.UntilMs == 0 }), s.GoneMs != 0
	}
	for _, failure := range b.failuresOf(k) {
		if ok, _ := uses(failure.Key); ok && failure.EndMs == 0 {
			x.Failures = append(x.Failures, failure)
		}
	}
	if x.Failures != nil {
		x.Health, x.Failure = HealthDegraded, x.Failures[0]
		return
	}
	if x.Clients == 0 && len(x.Missing) == 0 {
		return
	}
	x.Health = HealthNotChecked
	isFresh := b.nowMs-x.Last.AtMs < checkingTime.Milliseconds()
	for _, service := range b.d.Timeline.Users(k) {
		if ok, isGone := uses(service); !ok || isGone {
			continue
		}
		report := cmp.Or(b.effects.Reports[service], &health.Report{})
		pass := b.effects.Passes[service]
		settled := pass.AtMs >= x.Last.AtMs+settleTime.Milliseconds() && x.Received > 0
		state := HealthNotChecked
		switch {
		case !b.viewsService(service) || !b.effects.Judged:
			state = HealthUnknown
		case report.Count(health.Failing)+report.FailedStarts > 0:
			state = HealthDegraded
		case len(report.Instances) > 0:
			state = HealthUnknown
		case pass.Instances > 0 && isFresh && (!settled || x.Received < x.Clients):
			state = HealthChecking
		case pass.Instances > 0 && settled:
			state = HealthPassed
			x.Checked += pass.Instances
		default:
			x.Unchecked++
		}
		if slices.Index(healthOrder, state) > slices.Index(healthOrder, x.Health) {
			x.Health = state
		}
	}
	if len(x.Missing) > 0 && x.Health != HealthDegraded {
		x.Health = HealthUnknown
	}
}
