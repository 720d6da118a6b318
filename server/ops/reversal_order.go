package ops

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/domain/config"
)

// RollbackOrder asks GoBack to go back to a target.
type RollbackOrder struct {
	Target
	// Preview is the ID of the Reversal that the user has confirmed, "" for none.
	Preview string
	Comment string
	// Request opens a request for approval instead of publishing. Stopping a canary or rollout needs none, and happens at once.
	Request bool
}

// RollbackResult is what GoBack has done. It has no steps if the target was reached already.
type RollbackResult struct {
	*Reversal
	// Plan has one row for each step, or none if a request was opened.
	Plan *Plan
	// Opened is zero unless a request has the changes.
	Opened Opened
}

// GoBack plans a rollback, and makes or requests it. It fails with config.CodeCAS if another change comes first. An order without
// a condition succeeds if that change has reached its target, as an equal call does.
func (o Configs) GoBack(ctx context.Context, c Caller, order RollbackOrder) (out RollbackResult, _ error) {
	if err := o.allowTarget(c, order.Target); err != nil {
		return out, err
	}
	attempts := 2
	if order.Preview != "" || order.IfMatch != "" || order.IfRevision != 0 {
		attempts = 1
	}
	var overtaken error
	err := o.d.replan(ctx, config.CodeCAS, attempts, func() error {
		r, err := o.planTarget(ctx, c, order.Target)
		if err != nil {
			return cmp.Or(overtaken, err)
		}
		if overtaken != nil && len(r.Steps) > 0 { // these steps could revert the change that came first
			return overtaken
		}
		out, overtaken = o.carryOut(ctx, c, r, &order)
		return overtaken
	})
	return out, err
}

func (o Configs) carryOut(ctx context.Context, c Caller, r *Reversal, order *RollbackOrder) (out RollbackResult, err error) {
	out = RollbackResult{Reversal: r, Plan: &Plan{}}
	if order.Preview != "" && order.Preview != r.ID() {
		return out, conflict("nothing was changed: configurations have changed since the preview")
	}
	if err := r.Conflicts(); err != nil || len(r.Steps) == 0 {
		return out, err
	}
	r.Comment = order.Comment
	if order.Request && !r.OnlyStops() {
		out.Opened, err = Requests(o).Open(ctx, c, NewRequest{Namespace: r.Of.Key.Namespace, Title: order.Comment, Changes: r.Changes()})
		return out, err
	}
	out.Plan, err = o.Rollback(ctx, c, r)
	return out, err
}

// NeedsApproval reports whether the namespace requires an approval for a reversal.
func (o Configs) NeedsApproval(r *Reversal) bool {
	return Requests(o).Requires(r.Of.Key.Namespace) && !r.OnlyStops()
}
