package ops

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// recordAfter returns the record of a canary or rollout after the changes of a user, nil if they need none.
func (o Rollouts) recordAfter(ctx context.Context, a *admitted) (*rollout.Record, error) {
	first := &a.changes[0]
	as := a.rolloutAuthority()
	e := rollout.Event{AtMs: clock.Millis(o.d.Clock), User: as.User, Cause: rollout.ByUser}
	was := o.active(first.Key, first.gray())
	if first.ofRollout != "" && (was == nil || was.ID != first.ofRollout) {
		return nil, conflict("the rollout of %s has ended", first.Key)
	}
	if promotes := first.kind == kindPromoteCanary; first.Remove || promotes {
		if was == nil {
			return nil, nil
		}
		e.State = rollout.Stopped
		if promotes {
			e.State = rollout.Completed
		}
		pause := was.Last()
		namesClients := pause.Cause == rollout.Doubtful || pause.Cause == rollout.Failures
		// The user stops a rollout that was paused because of certain clients. Copy these clients into the stop event, so
		// that their health can be checked again afterward.
		if namesClients && !promotes {
			e.Failed = pause.Failed
			e.Evidence = &rollout.Evidence{Results: pause.Facts().Results}
		}
		if promotes || pause.ImplicatesCanary() {
			e = o.withDigests(was, e)
		}
		return was.After(e), nil
	}

	files := make([]rollout.File, len(a.changes))
	for i := range files {
		base, err := o.baseFor(ctx, &a.changes[i].Change)
		if err != nil {
			return nil, err
		}
		files[i] = rollout.File{Key: a.changes[i].Key, Base: base}
	}
	if first.Rollout != nil {
		r, err := o.begin(ctx, first.Rollout, files, as)
		if err == nil {
			warnOfGaps(a.by.caller, r)
		}
		return r, err
	}
	if was == nil || !o.owns(was, first.Key) {
		if first.continuesRollout() {
			return nil, conflict("the rollout of %s has ended", first.Key)
		}
		return o.manualRecord(ctx, &first.Change, files[0].Base), nil
	}

	r := withBases(was, files)
	if !first.continuesRollout() || !o.covers(was) {
		r.Authority = as
	}
	switch first.kind {
	case kindUpdateRollout:
		return o.afterMerge(r, as.User), nil
	case kindResumeRollout:
		e.Step = r.Last().Step
		return r.Begin(e, o.observe(ctx, r, first.Gray), r.Last().Percent)
	}
	r.Authority.Emergency = false // skipping the approval of an edit doesn't cover the steps
	r.Groups = o.observe(ctx, r, first.Gray).Split(e.AtMs, was.Groups.Canary)
	e.State = rollout.Paused
	e.Cause = rollout.Edited
	if first.restarts {
		return r.BackAtFirstStep(e), nil
	}
	return r.After(e), nil
}

// rolloutAuthority returns the stored form of what permits the changes.
func (a *admitted) rolloutAuthority() rollout.Authority {
	author := a.by.author()
	note := a.changes[0].Note
	as := rollout.Authority{User: author.User, IP: author.IP, Emergency: note.Emergency, Comment: note.Comment}
	if r := a.approval(); r != nil {
		as.Request = r.ID
	}
	needsLogin := note.Emergency || !a.by.caller.hasOpenRights()
	if account := a.by.caller.reviewActor().As; account != nil && needsLogin && a.by.request == nil {
		as.AccountMs = account.CreatedMs
		as.Token = account.Token
	}
	return as
}

// begin returns the record of a rollout that starts now.
func (o Rollouts) begin(ctx context.Context, plan *rollout.Plan, files []rollout.File, as rollout.Authority) (*rollout.Record, error) {
	for _, f := range files {
		if err := mustBeAlone(o.d.Configs.Item(f.Key), f.Key, 0); err != nil {
			return nil, err
		}
	}
	return o.firstStep(ctx, plan, files, as, func(d time.Duration) {
		select {
		case <-ctx.Done():
		case <-time.After(d):
		}
	})
}

// firstStep returns the record of a new rollout at its first step. Unlike `begin`, it doesn't check whether the files
// already have other canaries. `sleep` is used to wait while the clients' current traffic is measured; a dry run passes
// nil to skip that wait.
func (o Rollouts) firstStep(ctx context.Context, plan *rollout.Plan, files []rollout.File, as rollout.Authority, sleep func(time.Duration)) (*rollout.Record, error) {
	r := &rollout.Record{ID: rollout.NewID(), Name: canary.GrayPercent, Plan: plan, Authority: as}
	r.SetFiles(files)
	e := rollout.Event{AtMs: clock.Millis(o.d.Clock), User: as.User, Cause: rollout.Started}
	target := &config.GrayTarget{Name: r.Name, Rule: canary.PercentRule(plan.Steps[0])}
	observation := o.observe(ctx, r, target)
	observation.Sleep = sleep
	return r.Begin(e, observation, 0)
}

func (o Rollouts) manualRecord(ctx context.Context, ch *Change, base uint64) *rollout.Record {
	var lost []rollout.Member // changing the clients must not hide those that the content has killed
	g := o.d.Configs.Item(ch.Key).Gray(cmp.Or(ch.Replaces, ch.gray()))
	if g != nil && bytes.Equal(g.Content, ch.Content) {
		if before := o.recordOf(g); before != nil {
			lost = before.Groups.Canary
		}
	}
	r := &rollout.Record{ID: rollout.ManualID(ch.Key, ch.gray()), Key: ch.Key, Name: ch.gray(), Base: base}
	r.Groups = o.observe(ctx, r, ch.Gray).Split(clock.Millis(o.d.Clock), lost)
	return r
}

// withBases returns a copy of r in which some files include other revisions.
func withBases(r *rollout.Record, changed []rollout.File) *rollout.Record {
	files := r.Files()
	for i := range files {
		if j := slices.IndexFunc(changed, func(f rollout.File) bool { return f.Key == files[i].Key }); j >= 0 {
			files[i].Base = changed[j].Base
		}
	}
	next := *r
	next.SetFiles(files)
	return &next
}

// afterMerge continues a rollout that now includes the published versions. It keeps its groups, so that a merge hides no
// failure, and stays paused if something else has paused it.
func (o Rollouts) afterMerge(r *rollout.Record, user string) *rollout.Record {
	last := r.Last()
	if last.State == rollout.Paused && last.Cause != rollout.Published {
		return r
	}
	for _, f := range r.Files() {
		if !Configs(o).hasContentOf(Configs(o).formal(f.Key), f.Base) {
			return r
		}
	}
	e := rollout.Event{AtMs: clock.Millis(o.d.Clock), State: rollout.Running, Cause: rollout.Merged, User: user, Step: last.Step, Percent: last.Percent}
	e.Checked = r.Groups.Checked()
	e.Tallies.Canary.Of = len(r.Groups.Canary)
	e.Tallies.Control.Of = len(r.Groups.Control)
	return r.After(e)
}
