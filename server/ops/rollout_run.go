package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// watchInterval is how often the leader looks for new rollouts.
const watchInterval = 500 * time.Millisecond

// watched is the leader's view of a rollout while its canary has one revision.
type watched struct {
	*rollout.Watch
	revision uint64
	next     time.Time
}

// Run steers the guarded rollouts and deletes old records until ctx ends. Only the leader may run it, as the system. On
// error, it calls `failed` and retries.
func (o Rollouts) Run(ctx context.Context, c Caller, failed func(error)) error {
	if c.mode != system {
		return errLogin
	}
	defer o.d.Nodes.SetRolloutDelays(nil)
	watches := make(map[string]*watched)
	takenOver := true
	nextSweep := clock.Mono().Add(10 * time.Minute)
	for {
		wait := watchInterval
		before := watches
		watches = make(map[string]*watched, len(before))
		delays := make(map[string]rollout.Delay)
		for _, r := range o.d.Rollouts.Select(o.needsWatching) {
			w := before[r.ID]
			if w == nil || w.revision != r.Revision {
				w = newWatched(r, w, takenOver)
			}
			watches[r.ID] = w
			if err := o.checkIfDue(ctx, r, w); err != nil && ctx.Err() == nil {
				w.next = w.next.Add(time.Second)
				failed(fmt.Errorf("rollout of %s: %w", r.Key, err))
			}
			delays[r.ID] = w.Delay(clock.Mono())
			wait = min(wait, w.next.Sub(clock.Mono()))
		}
		o.d.Nodes.SetRolloutDelays(&delays)
		takenOver = false
		if clock.Mono().After(nextSweep) {
			nextSweep = clock.Mono().Add(time.Hour)
			if err := o.sweep(ctx); err != nil && ctx.Err() == nil {
				failed(fmt.Errorf("delete records of canaries: %w", err))
			}
		}
		next := clock.NextTick(watchInterval)
		if wait < watchInterval {
			next = time.After(wait)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-next:
		}
	}
}

// needsWatching reports whether a rollout is active, or was just rolled back and may have clients that haven't recovered.
func (o Rollouts) needsWatching(r *rollout.Record) bool {
	if !o.justWentBack(r) {
		return r.IsActive()
	}
	e := r.Last()
	return len(e.Broken) > 0 || len(e.Failed) > 0 && !e.Rechecked
}

func newWatched(r *rollout.Record, before *watched, takenOver bool) *watched {
	w := &watched{Watch: rollout.NewWatch(r, clock.Mono(), takenOver), revision: r.Revision}
	if before != nil {
		w.Continue(before.Watch)
	}
	if !r.IsActive() {
		w.next = clock.Mono().Add(r.Plan.RecoveryTime())
	}
	return w
}

func (o Rollouts) checkIfDue(ctx context.Context, r *rollout.Record, w *watched) error {
	now := clock.Mono()
	switch {
	case now.Before(w.next):
		return nil
	case r.IsActive():
		w.next = now.Add(r.Plan.Interval())
		return o.tend(ctx, r, w.Watch, now)
	}
	w.next = now.Add(r.Plan.RecoveryTime())
	return o.recheck(ctx, r, w.Watch)
}

// recheck records which clients are still broken after a rollback.
func (o Rollouts) recheck(ctx context.Context, r *rollout.Record, w *rollout.Watch) error {
	w.ChangedAgain = func(i *health.Instance) bool { return o.changedSinceEnd(r, i) }
	e := w.Recheck(o.observe(ctx, r, nil), r)
	if e == nil {
		return nil
	}
	next := *r
	next.Events = slices.Clone(r.Events)
	*next.Last() = *e
	return o.d.Rollouts.Save(ctx, journal.Actor{}, &next)
}

// changedSinceEnd reports whether a file was published, or got a canary, after a rollout ended. It looks at the files of the rollout and,
// unless i is nil, at the files that the service of instance i uses.
func (o Rollouts) changedSinceEnd(r *rollout.Record, i *health.Instance) bool {
	endMs := r.Last().AtMs
	keys := r.Keys()
	if i != nil && o.d.Timeline != nil {
		for _, use := range Activity(o).usesAt(i.Service, endMs) {
			keys = append(keys, use.Key)
		}
	}
	isNew := func(g *config.Gray) bool { return g.CreatedMs > endMs }
	return slices.ContainsFunc(keys, func(k config.Key) bool {
		it := o.d.Configs.Item(k)
		if it == nil {
			return false
		}
		wasPublished := it.Formal != nil && it.Formal.ModifiedMs > endMs
		return wasPublished || slices.ContainsFunc(it.Grays, isNew)
	})
}

// tend checks a rollout once, and makes the change that follows. Each change is conditional on the version of the record,
// so it is made only once, and not after a user has acted.
func (o Rollouts) tend(ctx context.Context, r *rollout.Record, w *rollout.Watch, now time.Time) (err error) {
	defer func() {
		if code := fault.CodeOf(err); code == rollout.CodeChanged || code == config.CodeCAS {
			err = nil
		}
	}()
	var e *rollout.Event
	if o.settled(r) == r {
		w.MustTest = o.d.accessOf(r.Key.Namespace).RequireTest
		e = w.Check(o.observe(ctx, r, nil), r, o.d.Rollouts.Select, now)
		if e == nil || e.State == rollout.Running && o.hasOtherCanary(r) {
			return nil
		}
	}
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	if next := o.settled(r); next != r {
		return o.settle(ctx, next)
	}
	if e == nil {
		return nil
	}
	e.AtMs = clock.Millis(o.d.Clock)
	switch e.State {
	case rollout.RolledBack:
		return o.rollBack(ctx, r, *e)
	case rollout.Running:
		return o.proceed(ctx, r, *e)
	}
	return o.d.Rollouts.Save(ctx, journal.Actor{}, r.After(*e))
}

func (o Rollouts) hasOtherCanary(r *rollout.Record) bool {
	return slices.ContainsFunc(r.Keys(), func(k config.Key) bool {
		it := o.d.Configs.Item(k)
		return it != nil && len(it.Grays) > 1
	})
}

// proceed starts the next step or repeats the current one. It pauses the rollout if that is refused.
func (o Rollouts) proceed(ctx context.Context, r *rollout.Record, e rollout.Event) error {
	start := o.startStep
	if e.Cause == rollout.Passed {
		start = o.advance
	}
	err := start(ctx, r, e)
	f, ok := errors.AsType[*fault.Error](err)
	switch {
	case !ok, isTemporary(f), f.Code == rollout.CodeChanged, f.Code == config.CodeCAS:
		return err
	case lacksClients(f), r.Last().Cause == rollout.Refused: // the next check retries
		return nil
	}
	pause := rollout.Event{AtMs: e.AtMs, State: rollout.Paused, Cause: rollout.Refused, Detail: f.Text}
	return o.d.Rollouts.Save(ctx, journal.Actor{}, r.After(pause))
}

// lacksClients reports whether a change was refused because of the clients that are connected now, which can change at any time.
func lacksClients(err error) bool {
	return fault.CodeOf(err) == rollout.CodeClients || fault.CodeOf(err) == rollout.CodeReconnecting
}

// isTemporary reports whether a retry may succeed. A Limited fault is temporary if it has no code (too many pending
// writes), and permanent if it has one (quotas).
func isTemporary(f *fault.Error) bool {
	return f.Kind == fault.Unavailable || f.Kind == fault.Internal || f.Kind == fault.Limited && f.Code == ""
}

// sweep deletes the records of manual canaries that have ended, and those of old rollouts.
func (o Rollouts) sweep(ctx context.Context) error {
	records := o.d.Rollouts.Select(func(r *rollout.Record) bool { return !r.IsActive() })
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	for _, r := range records {
		if !o.isObsolete(r) {
			continue
		}
		if err := o.d.Rollouts.Delete(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

func (o Rollouts) isObsolete(r *rollout.Record) bool {
	if r.Plan != nil {
		return clock.Millis(o.d.Clock)-r.Last().AtMs > o.d.Rollouts.Retention.Milliseconds()
	}
	g := o.d.Configs.Item(r.Key).Gray(r.Name)
	return g == nil || g.Revision != r.Revision
}

// observe returns the subscribers of the files of a rollout. If g isn't nil, Client.Selected marks the subscribers that the
// canary g selects.
func (o Rollouts) observe(ctx context.Context, r *rollout.Record, g *config.GrayTarget) *rollout.Observation {
	c := o.d.Observe(ctx, r.Keys(), g)
	if formsGroups := g != nil; !formsGroups {
		return c
	}
	if len(c.Missing) > 0 {
		c = o.d.Observe(ctx, r.Keys(), g) // Retry once, so that one slow response doesn't leave a node's clients out.
	}
	return c
}
