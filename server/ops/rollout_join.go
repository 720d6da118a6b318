package ops

// This file lets a repeated change join the rollout that it has started.

import (
	"context"
	"reflect"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// rolloutWith returns the rollout that already has the content of a complete change with a plan, nil if there is none.
// That is the running or paused one or, without any, the one that has completed with the published version.
func (o Configs) rolloutWith(c Caller, ch *candidate) *rollout.Record {
	if ch.Rollout == nil || ch.Remove || ch.Gray != nil {
		return nil
	}
	r := o.rolloutOf(ch.Key)
	if e := o.formal(ch.Key); r == nil && e != nil {
		r = o.rolloutAt(ch.Key, e.Revision)
	}
	if r == nil {
		return nil
	}
	now := o.contentOfRollout(r, ch.Key)
	if now.v == nil { // it has just ended
		return nil
	}
	if differs, _ := o.differences(c, ch, now); len(differs) > 0 {
		return nil
	}
	return r
}

func (o Configs) contentOfRollout(r *rollout.Record, k config.Key) Content {
	if r.IsActive() {
		return o.current(k, r.Name)
	}
	return o.current(k, "")
}

// checkJoin returns why a change can't join a rollout that has its content. Of two callers with the same condition, only
// one may succeed.
func checkJoin(ch *Change, r *rollout.Record) *fault.Error {
	var reason string
	switch {
	case ch.IfMatch != "", ch.IfAbsent, ch.IfRevision != 0 && !ch.RevisionIsBase:
		reason = "and a change with a condition can't join it"
	case !reflect.DeepEqual(ch.Rollout, r.Plan):
		reason = "with other steps; roll it back to start again"
	default:
		return nil
	}
	return alreadyRollingOut(ch, r, ", "+reason)
}

func alreadyRollingOut(ch *Change, r *rollout.Record, more string) *fault.Error {
	return fault.New(fault.Conflict, "rollout %s already has this content of %s%s", r.ID, ch.Key, more).WithCode(CodeOtherCanary)
}

// joinedByAll returns the rollout that all changes of a list join, nil if there is none.
func (o Configs) joinedByAll(ctx context.Context, c Caller, want []Change) (r *rollout.Record, _ error) {
	if len(want) == 0 || slices.ContainsFunc(want, func(ch Change) bool { return ch.Rollout == nil }) {
		return nil, nil
	}
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	for i := range want {
		ch := candidate{Change: want[i]}
		if o.complete(ctx, &authority{caller: c}, &ch) != nil { // the write reports the error
			return nil, nil
		}
		own := o.rolloutWith(c, &ch)
		if own == nil || checkJoin(&ch.Change, own) != nil || r != nil && r.ID != own.ID {
			return nil, nil
		}
		r = own
	}
	return r, nil
}

// startOrJoin is Write for a change with a rollout.
func (o Configs) startOrJoin(ctx context.Context, c Caller, ch Change) (Result, error) {
	r, err := o.joinedByAll(ctx, c, []Change{ch})
	if r == nil && err == nil {
		var out Result
		if out, err = o.perform(ctx, authority{caller: c}, ch.Key, ch); err == nil {
			return out, nil
		}
		r = o.startedMeanwhile(ctx, c, []Change{ch}, err)
	}
	if r == nil {
		return Result{}, err
	}
	now := o.contentOfRollout(r, ch.Key)
	return Result{Revision: now.Revision(), MD5: c.md5Of(now), Existed: true, Rollout: r.ID, Joined: true}, nil
}

// startedMeanwhile returns the rollout of these changes if they have failed because another caller has just started it.
func (o Configs) startedMeanwhile(ctx context.Context, c Caller, want []Change, failure error) *rollout.Record {
	if failure == nil || fault.KindOf(failure) != fault.Conflict {
		return nil
	}
	r, _ := o.joinedByAll(ctx, c, want) // after an error, the caller gets the failure
	return r
}
