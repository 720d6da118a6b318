package ops

import (
	"context"
	"errors"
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
	p := o.newPlanner(c, opts)
	if opts.Each && seen == "" {
		if err := o.d.Strong(ctx); err != nil {
			return &Plan{}, err
		}
		return p.applyEach(ctx, want, nil)
	}
	plan, complete, err := p.all(ctx, want, !opts.Each)
	switch {
	case err != nil:
		return &Plan{}, err
	case seen != "" && seen != plan.ID:
		return plan, conflict("nothing was changed: configurations have changed since the preview")
	case opts.Each:
		return o.newPlanner(c, opts).applyEach(ctx, want, plan)
	}
	if err := p.refusal(plan.Rows); err != nil {
		return plan, err
	}
	var b batch
	for i := range complete {
		ch, r := &complete[i], &plan.Rows[i]
		if !p.writes(r) {
			continue
		}
		if seen != "" {
			pin(ch, r)
		}
		if !opts.Atomic && b.isFull(ch, maxSet, maxSetBytes) {
			if err := p.writeSet(ctx, &b, plan); err != nil {
				return plan, plan.stopped(err)
			}
		}
		b.add(ch, r)
	}
	return plan, plan.stopped(p.writeSet(ctx, &b, plan))
}

// pin makes a change fail if its configuration is no longer as planned.
func pin(ch *Change, planned *Row) {
	ch.IfRevision, ch.IfAbsent = planned.Base, planned.Base == 0 && !ch.Remove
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
		case f.Kind == fault.Denied:
			return p.c.refused(auth.OfConfig(rows[i].Key), f)
		default:
			if texts = append(texts, f.Text); first == nil {
				first = f
			}
		}
	}
	if first == nil {
		return nil
	}
	return fault.Wrap(first.Kind, first, "nothing was changed: %s", strings.Join(texts, "; ")).WithCode(first.Code)
}

// batch is the changes of one command, with their rows.
type batch struct {
	changes []*Change
	rows    []*Row
	bytes   int
}

func (b *batch) add(ch *Change, r *Row) {
	b.changes, b.rows, b.bytes = append(b.changes, ch), append(b.rows, r), b.bytes+len(ch.Content)
}

func (b *batch) isFull(next *Change, most, mostBytes int) bool {
	return len(b.changes) >= most || len(b.changes) > 0 && b.bytes+len(next.Content) > mostBytes
}

// record writes the outcomes of a batch into its rows, and empties it.
func (p *planner) record(b *batch, outs []config.Outcome, plan *Plan) {
	for i, out := range outs {
		switch r := b.rows[i]; {
		case out.Fault != nil:
			r.refuse(out.Fault)
		case out.Skipped && p.Existing == config.Abort:
			r.State, r.Existed, p.aborted = Aborted, out.Existed, true
		case out.Skipped:
			r.State = Skipped
		case out.Revision > 0:
			r.Result, plan.Set = p.done(p.c, b.changes[i], out), out.Set
			plan.Written++
		}
	}
	*b = batch{}
}

func (p *planner) writeSet(ctx context.Context, b *batch, plan *Plan) error {
	// Plain removals are atomic in a command that all versions of Nacre know.
	if len(b.changes) == 0 || !p.Atomic && !slices.ContainsFunc(b.changes, func(ch *Change) bool { return !ch.Remove || ch.IfRevision != 0 }) {
		return p.writeBatch(ctx, b, plan)
	}
	items, rows := make([]config.SetItem, len(b.changes)), make([]Row, len(b.changes))
	for i, ch := range b.changes {
		items[i] = ch.setItem()
	}
	outs, err := p.d.Configs.ChangeSet(ctx, p.c.actor(), items)
	for i := range outs {
		rows[i].Fault = outs[i].Fault
	}
	if refused := p.refusal(rows); refused != nil && plan.Written == 0 {
		err = refused
	}
	p.record(b, outs, plan)
	return err
}

// applyEach plans and writes independent changes, batch by batch. `seen` is the plan that they must keep to, or nil.
func (p *planner) applyEach(ctx context.Context, want []Change, seen *Plan) (*Plan, error) {
	p.room = nil
	plan := &Plan{Rows: make([]Row, len(want))}
	var b batch
	for i, ch := range want {
		r := &plan.Rows[i]
		if seen != nil && !p.writes(&seen.Rows[i]) {
			*r = seen.Rows[i]
			continue
		}
		if seen != nil {
			pin(&ch, &seen.Rows[i])
		}
		if err := p.row(ctx, &ch, r); err != nil {
			return plan, plan.stopped(err)
		}
		if !p.writes(r) {
			continue
		}
		if b.isFull(&ch, maxBatch, maxBatchBytes) || len(b.changes) > 0 && b.changes[0].Remove != ch.Remove {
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
func (p *planner) writeBatch(ctx context.Context, b *batch, plan *Plan) (err error) {
	if len(b.changes) == 0 {
		return nil
	}
	requests := make([]config.PublishRequest, len(b.changes))
	for i, ch := range b.changes {
		if requests[i] = ch.PublishRequest; ch.IfAbsent {
			requests[i].CASMD5 = config.AbsentMD5
		}
	}
	var outs []config.Outcome
	if b.changes[0].Remove {
		outs, err = p.d.Configs.RemoveMany(ctx, p.c.actor(), requests)
	} else {
		outs, err = p.d.Configs.PublishMany(ctx, p.c.actor(), requests, p.Existing)
	}
	// MySQL refuses a whole command if it can't store one content. Find that one by halving.
	refused, _ := errors.AsType[*fault.Error](err)
	switch half := len(requests) / 2; {
	case !p.Each || refused == nil || refused.Kind != fault.Invalid && refused.Kind != fault.Conflict:
	case half == 0:
		outs, err = []config.Outcome{{Fault: refused}}, nil
	default:
		first, rest := batch{changes: b.changes[:half], rows: b.rows[:half]}, batch{changes: b.changes[half:], rows: b.rows[half:]}
		if *b, err = (batch{}), p.writeBatch(ctx, &first, plan); err != nil {
			return err
		}
		return p.writeBatch(ctx, &rest, plan)
	}
	p.record(b, outs, plan)
	return err
}
