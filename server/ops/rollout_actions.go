package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// The actions on a rollout.
const (
	ActPause   = "pause"
	ActResume  = "resume"
	ActUpdate  = "update"
	ActPromote = "promote"
	ActStop    = "stop"
)

// Steering is an action on a rollout.
type Steering struct {
	Action, Comment string
	// Force is that of Configs.Promote.
	Force bool
	// IfEvents, if not 0, is the number of events that the caller has seen. Resuming accepts the reason of a pause, so
	// ActResume fails with config.CodeCAS after further events.
	IfEvents int
}

// isReached reports whether a rollout is already as the action would leave it.
func (s *Steering) isReached(r *rollout.Record) bool {
	switch state := r.Last().State; s.Action {
	case ActResume:
		return state == rollout.Running
	case ActPromote:
		return state == rollout.Completed
	case ActStop:
		return state.WentBack()
	}
	return false
}

// Act pauses, resumes, updates, promotes or stops a rollout. An action whose goal is reached already succeeds.
func (o Rollouts) Act(ctx context.Context, c Caller, id string, s Steering) (*rollout.Record, error) {
	err := o.retrying(ctx, func() error {
		r, err := o.find(c, id)
		if err != nil {
			return err
		}
		return o.act(ctx, c, r, s)
	})
	if err != nil && !o.reachedMeanwhile(ctx, c, id, s, err) {
		return nil, err
	}
	return o.Get(c, id)
}

// reachedMeanwhile reports whether an action has failed because another caller has just done the same.
func (o Rollouts) reachedMeanwhile(ctx context.Context, c Caller, id string, s Steering, failure error) bool {
	if kind := fault.KindOf(failure); kind != fault.Conflict && kind != fault.NotFound || o.d.Strong(ctx) != nil {
		return false
	}
	r, err := o.find(c, id)
	return err == nil && s.isReached(r)
}

func (o Rollouts) act(ctx context.Context, c Caller, r *rollout.Record, s Steering) (err error) {
	for _, k := range r.Keys() {
		if err := c.allow(auth.Write, auth.OfConfig(k)); err != nil {
			return err
		}
	}
	switch {
	case s.isReached(r):
		return nil
	case s.Action == ActStop && r.Last().State == rollout.Completed:
		return fault.New(fault.Conflict, "the rollout of %s has ended, and all clients get its content; to go back, undo that change", r.Key)
	case !r.IsActive():
		return fault.New(fault.Conflict, "the rollout of %s has ended", r.Key)
	case s.Action == ActResume && s.IfEvents != 0 && s.IfEvents != len(r.Events):
		return conflict("the rollout of %s has changed in the meantime", r.Key)
	}
	note := config.Note{Comment: s.Comment}
	switch s.Action {
	case ActPause:
		err = o.pause(ctx, c, r, s.Comment)
	case ActResume:
		err = o.resume(ctx, c, r, note)
	case ActUpdate:
		_, err = o.Update(ctx, c, r.Key, r.Name, s.Comment)
	case ActPromote:
		ch := canaryPromotion(r.Key, r.Name, note)
		ch.ofRollout = r.ID
		_, err = Configs(o).promote(ctx, c, ch, s.Force)
	case ActStop:
		ch := Removal(r.Key, r.Name, note)
		ch.ofRollout = r.ID
		_, err = Configs(o).Write(ctx, c, ch)
	default:
		err = fault.New(fault.Invalid, "unknown action %.40q", s.Action)
	}
	return err
}

func (o Rollouts) pause(ctx context.Context, c Caller, r *rollout.Record, comment string) error {
	if err := config.CheckComment(comment); err != nil {
		return err
	}
	last := r.Last()
	mayResume := last.EndsByItself() || last.Cause == rollout.Published || last.Cause == rollout.Refused
	if last.State == rollout.Paused && !mayResume {
		return nil // keeps the reason
	}
	e := rollout.Event{AtMs: clock.Millis(o.d.Clock), State: rollout.Paused, Cause: rollout.ByUser, User: c.actor().User, Detail: comment}
	return o.d.Rollouts.Save(ctx, c.actor(), r.After(e))
}

func (o Rollouts) resume(ctx context.Context, c Caller, r *rollout.Record, note config.Note) error {
	var want []Change
	for _, k := range r.Keys() {
		it := o.d.Configs.Item(k)
		g := it.Gray(r.Name)
		if g == nil {
			return fault.New(fault.Conflict, "the rollout of %s has ended", k)
		}
		if newer := o.newer(it, g); newer != 0 {
			return outdated(k, newer, " first")
		}
		if err := mustBeAlone(it, k, 1); err != nil {
			return err
		}
		ch := o.again(it, g)
		ch.Note = note
		ch.kind = kindResumeRollout
		want = append(want, ch)
	}
	_, err := Configs(o).perform(ctx, authority{caller: c}, r.Key, want...)
	return err
}
