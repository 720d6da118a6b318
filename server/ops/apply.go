package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Limits of one command: a change set, and a batch of independent changes.
const (
	maxSet        = 1000
	maxSetBytes   = 8 << 20
	maxBatch      = 100
	maxBatchBytes = 1 << 20
)

// Apply plans the changes again and makes them. If `seen` is the ID of an earlier plan that differs, it changes nothing
// and returns a Conflict fault with config.CodeCAS. Unless Options.Each is set, a refused change is an error, too.
//
// The result is never nil. After an error, its rows with a revision say what was written before.
func (o Configs) Apply(ctx context.Context, c Caller, want []Change, opts Options, seen string) (*Plan, error) {
	opts.Approved = false
	p := o.newPlanner(c, modeCommit, want, opts)
	if err := o.requireNamespaces(ctx, &p.by, want); err != nil {
		return &Plan{}, err
	}
	if opts.Each && seen == "" {
		if err := o.d.Strong(ctx); err != nil {
			return &Plan{}, err
		}
		return p.applyEach(ctx, nil)
	}
	plan, complete, err := p.all(ctx)
	switch {
	case err != nil:
		return &Plan{}, err
	case seen != "" && seen != plan.ID:
		return plan, conflict("nothing was changed: configurations have changed since the preview")
	case opts.Each:
		return o.newPlanner(c, modeCommit, want, opts).applyEach(ctx, plan)
	}
	if err := p.refusal(plan.Rows); err != nil {
		return plan, err
	}
	if seen != "" && !p.startsRollout() { // a rollout is pinned by its base
		for i := range complete {
			pin(&complete[i].Change, &plan.Rows[i])
		}
	}
	err = p.applySets(ctx, complete, plan)
	if plan.Written == 0 {
		if running := o.startedMeanwhile(ctx, c, want, err); running != nil {
			for i := range plan.Rows {
				plan.Rows[i].Fault = nil
				plan.Rows[i].join(running)
			}
			return plan, nil
		}
	}
	return plan, plan.stopped(err)
}

// applySets writes complete changes in as few change sets as possible. Superseded rollouts end last, so that their clients
// go straight to the new content, unless they must make room for a new rollout.
func (p *planner) applySets(ctx context.Context, complete []candidate, plan *Plan) error {
	if p.startsRollout() {
		p.Atomic = true
		if err := p.stopSuperseded(ctx); err != nil {
			return err
		}
		if err := p.writeDirect(ctx, complete, plan); err != nil {
			return err
		}
	}
	var b batch
	for i := range complete {
		written := plan.Rows[i].Revision != 0
		if !p.writes(&plan.Rows[i]) || written {
			continue
		}
		if !p.Atomic && b.isFull(&complete[i], maxSet, maxSetBytes) {
			if err := p.writeSet(ctx, &b, plan); err != nil {
				return err
			}
		}
		b.add(&complete[i], &plan.Rows[i])
	}
	if err := p.writeSet(ctx, &b, plan); err != nil {
		return err
	}
	return p.stopSuperseded(ctx)
}

// pin makes a change fail if its configuration is no longer as planned.
func pin(ch *Change, planned *Row) {
	ch.IfRevision = planned.Base
	ch.IfAbsent = planned.Base == 0 && !ch.Remove
}

// stopped adds to err how much was written before it.
func (p *Plan) stopped(err error) error {
	if err == nil || p.Written == 0 {
		return err
	}
	f := fault.Wrap(fault.KindOf(err), err, "%d of %d changes were made, then: %s; check before retrying", p.Written, len(p.Rows), fault.TextOf(err))
	if f.Kind == fault.Unavailable { // not safe to repeat blindly
		return f.WithCode(fault.CodeUnconfirmed)
	}
	return f.WithCode(fault.CodeOf(err))
}

// refusal returns a fault with the reasons of all refused rows, nil if there are none. A missing permission comes first.
func (p *planner) refusal(rows []Row) error {
	var first *fault.Error
	var texts []string
	for i := range rows {
		switch f := rows[i].Fault; {
		case f == nil || f.Code == config.CodeSet || slices.Contains(texts, f.Text):
		case f.Kind == fault.Denied && isByPolicy(f): // see auditRefusal
			return f
		case f.Kind == fault.Denied:
			return p.by.caller.refused(auth.OfConfig(rows[i].Key), f)
		default:
			texts = append(texts, f.Text)
			first = cmp.Or(first, f)
		}
	}
	if first == nil {
		return nil
	}
	return fault.Wrap(first.Kind, first, "nothing was changed: %s", strings.Join(texts, "; ")).WithCode(first.Code)
}

// batch is the changes of one command, with their rows.
type batch struct {
	changes []candidate
	rows    []*Row
	bytes   int
}

func (b *batch) add(ch *candidate, r *Row) {
	b.changes = append(b.changes, *ch)
	b.rows = append(b.rows, r)
	b.bytes += len(ch.Content)
}

func (b *batch) isFull(next *candidate, most, mostBytes int) bool {
	return len(b.changes) >= most || len(b.changes) > 0 && b.bytes+len(next.Content) > mostBytes
}

// record writes the outcomes of a batch into its rows, and empties it.
func (p *planner) record(b *batch, plan *Plan) {
	for i, r := range b.rows {
		ch := &b.changes[i]
		switch out := ch.out; {
		case out.Fault != nil:
			r.refuse(out.Fault)
		case out.Skipped && p.Existing == config.Abort:
			r.State = Aborted
			r.Existed = out.Existed
			p.aborted = true
		case out.Skipped:
			r.State = Skipped
		case out.Revision > 0:
			planned := r.Result
			r.Result = p.resultOf(p.by.caller, ch)
			if ch.Rollout != nil { // the row is about the configuration, and the outcome about its new canary
				r.Existed = planned.Existed
				r.Disturbs = append(planned.Disturbs, r.Disturbs...)
			}
			plan.Set = out.Set
			plan.Written++
		}
	}
	*b = batch{}
}

func (p *planner) writeSet(ctx context.Context, b *batch, plan *Plan) error {
	// Plain removals are atomic without a change set, whose ID would appear in the history after Nacos' batch deletion.
	onlyPlainRemovals := !slices.ContainsFunc(b.changes, func(ch candidate) bool { return !ch.Remove || ch.IfRevision != 0 })
	if len(b.changes) == 0 || onlyPlainRemovals && !p.Atomic {
		return p.writeBatch(ctx, b, plan)
	}
	err := p.commit(ctx, &admitted{by: p.by, changes: b.changes, grouping: asChangeSet})
	p.record(b, plan)
	if refused := p.refusal(plan.Rows); refused != nil && plan.Written == 0 {
		return refused
	}
	return err
}

// applyEach plans and writes independent changes, batch by batch. `seen` is the plan that they must keep to, or nil.
func (p *planner) applyEach(ctx context.Context, seen *Plan) (*Plan, error) {
	p.room = nil
	plan := &Plan{Rows: make([]Row, len(p.want))}
	var b batch
	for i := range p.want {
		ch := candidate{Change: p.want[i]}
		r := &plan.Rows[i]
		if seen != nil && !p.writes(&seen.Rows[i]) {
			*r = seen.Rows[i]
			continue
		}
		if seen != nil {
			pin(&ch.Change, &seen.Rows[i])
		}
		if err := p.row(ctx, &ch, r); err != nil {
			return plan, plan.stopped(err)
		}
		if !p.writes(r) {
			continue
		}
		otherKind := len(b.changes) > 0 && b.changes[0].Remove != ch.Remove
		if otherKind || b.isFull(&ch, maxBatch, maxBatchBytes) {
			if err := p.writeBatch(ctx, &b, plan); err != nil {
				return plan, plan.stopped(err)
			}
			if p.aborted {
				r.State = Aborted
				continue
			}
		}
		b.add(&ch, r)
	}
	return plan, plan.stopped(p.writeBatch(ctx, &b, plan))
}

// writeBatch submits independent changes, which are all publishes or all removals.
func (p *planner) writeBatch(ctx context.Context, b *batch, plan *Plan) error {
	if len(b.changes) == 0 {
		return nil
	}
	err := p.commit(ctx, &admitted{by: p.by, changes: b.changes, grouping: independent, existing: p.Existing})
	f := permanent(err)
	refused := f != nil && (f.Kind == fault.Invalid || f.Kind == fault.Conflict)
	if !p.Each || !refused {
		p.record(b, plan)
		return err
	}

	// MySQL refuses a whole command if it can't store one content. Find that one by halving.
	half := len(b.changes) / 2
	if half == 0 {
		b.changes[0].out.Fault = f
		p.record(b, plan)
		return nil
	}
	first := batch{changes: b.changes[:half], rows: b.rows[:half]}
	rest := batch{changes: b.changes[half:], rows: b.rows[half:]}
	*b = batch{}
	if err := p.writeBatch(ctx, &first, plan); err != nil {
		return err
	}
	return p.writeBatch(ctx, &rest, plan)
}
