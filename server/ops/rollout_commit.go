package ops

import (
	"context"
	"fmt"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// advance starts the next step of a rollout or, after the last one, promotes its canary.
func (o Rollouts) advance(ctx context.Context, r *rollout.Record, e rollout.Event) error {
	e.Step = r.Last().Step + 1
	return o.startStep(ctx, r, e)
}

// startStep starts the step e.Step with new groups. The step after the last one is the promotion.
func (o Rollouts) startStep(ctx context.Context, r *rollout.Record, e rollout.Event) error {
	var want []Change
	for _, f := range r.Files() {
		it := o.d.Configs.Item(f.Key)
		g := it.Gray(r.Name)
		if g == nil || g.Revision != f.Revision || o.newer(it, g) != 0 {
			return config.ErrCAS
		}
		ch := o.again(it, g)
		if e.Step == len(r.Plan.Steps) && it.Formal != nil { // the promotion replaces the version that was just compared
			ch.IfRevision = max(g.Revision, it.Formal.Revision)
		}
		want = append(want, ch)
	}
	if f := o.lapsed(r); f != nil {
		return f
	}
	as := r.Authority
	if e.Step == len(r.Plan.Steps) {
		for i := range want {
			want[i].kind = kindPromoteCanary
			want[i].Note = config.Note{Comment: as.Comment, Request: as.Request, Emergency: as.Emergency}
		}
		e.State = rollout.Completed
		return o.store(ctx, r.After(o.withDigests(r, e)), want)
	}
	next, err := r.Begin(e, o.observe(ctx, r, want[0].Gray), r.Last().Percent)
	if err != nil {
		return err
	}
	verb := "widened to"
	if e.Step == r.Last().Step || next.Last().Percent == r.Last().Percent {
		verb = "continued at"
	}
	comment := excerpt.Shorten(fmt.Sprintf("Rollout %s %d%%: %s", verb, next.Share(), next.Last().Reason()), config.MaxComment)
	for i := range want {
		want[i].Gray.Rule = canary.PercentRule(next.Last().Percent)
		want[i].Note = config.Note{Comment: comment, Request: as.Request}
	}
	return o.store(ctx, next, want)
}

// store saves the next record of a rollout together with the changes of its canaries.
func (o Rollouts) store(ctx context.Context, next *rollout.Record, want []Change) error {
	if len(want) == 0 {
		return o.d.Rollouts.Save(ctx, journal.Actor{}, next)
	}
	_, err := Configs(o).perform(ctx, byRollout(Caller{}, next), next.Key, want...)
	return err
}

// rollBack ends a rollout with e, and returns its clients to the published versions.
func (o Rollouts) rollBack(ctx context.Context, r *rollout.Record, e rollout.Event) error {
	facts := e.Facts()
	for _, k := range r.Keys() {
		facts.AddedKeys += len(removedKeys(Configs(o).current(k, r.Name), Configs(o).current(k, "")))
	}
	e.Evidence = &facts
	return o.store(ctx, r.After(o.withDigests(r, e)), o.stops(r, "Rolled back: "+e.Reason()))
}

// stops returns the changes that stop the remaining canaries of a rollout.
func (o Rollouts) stops(r *rollout.Record, comment string) (want []Change) {
	note := config.Note{Comment: excerpt.Shorten(comment, config.MaxComment), Request: r.Authority.Request}
	for _, k := range r.Keys() {
		if o.owns(r, k) && Configs(o).formal(k) != nil {
			want = append(want, Removal(k, r.Name, note))
		}
	}
	return want
}

// settle stores a result of `settled`. A rollout that has lost one canary ends with all others.
func (o Rollouts) settle(ctx context.Context, next *rollout.Record) error {
	if !next.IsActive() {
		return o.store(ctx, next, o.stops(next, "Stopped: another canary of the rollout was deleted."))
	}
	if next.Last().Cause != rollout.Published {
		return o.store(ctx, next, nil)
	}
	for _, f := range next.Files() { // a pause needs a real difference; see Configs.likeness
		switch l, err := Configs(o).compareBase(ctx, baseVersion{key: f.Key, revision: f.Base}, Configs(o).formal(f.Key)); {
		case err != nil:
			return err
		case l == unlike:
			return o.store(ctx, next, nil)
		}
	}
	return nil
}

// settleNow doesn't wait for the leader to notice what happened to a rollout.
func (o Rollouts) settleNow(ctx context.Context, id string) error {
	return o.retrying(ctx, func() error {
		r := o.d.Rollouts.Record(id)
		if next := o.settled(r); next != r {
			return o.settle(ctx, next)
		}
		return nil
	})
}
