package ops

import (
	"context"
	"reflect"
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// rolloutOf returns the running or paused rollout of a configuration, nil if it has none.
func (o Configs) rolloutOf(k config.Key) *rollout.Record {
	if o.d.Configs.Item(k).Gray(canary.GrayPercent) == nil {
		return nil
	}
	return Rollouts(o).active(k, canary.GrayPercent)
}

// findSuperseded finds the rollouts of which any file is not what the list wants to roll out.
func (p *planner) findSuperseded(ctx context.Context) {
	p.superseded = make(map[string]*rollout.Record)
	for i := range p.want {
		if r := p.rolloutOf(p.want[i].Key); r != nil && !p.isRollingOut(ctx, p.want[i]) {
			p.superseded[r.ID] = r
		}
	}
}

// isRollingOut reports whether a change asks for a rollout of the content that its canary already has.
func (p *planner) isRollingOut(ctx context.Context, want Change) bool {
	now := p.current(want.Key, canary.GrayPercent)
	if want.Rollout == nil || now.v == nil {
		return false
	}
	ch := candidate{Change: want}
	if p.completeAgainst(ctx, &ch, now) != nil {
		return false // its row reports the error
	}
	return p.rolloutWith(p.by.caller, &ch) != nil
}

// join makes a row say that a rollout already has its change.
func (r *Row) join(running *rollout.Record) {
	r.State = Same
	r.Differs = nil
	r.Unsure = false
	r.Rollout = running.ID
	r.Joined = true
}

// meetRollout lets a change join the rollout of its configuration. With Options.Exact, it otherwise supersedes the rollout.
func (p *planner) meetRollout(ch *candidate, row *Row) error {
	if !p.Exact {
		if r := p.rolloutWith(p.by.caller, ch); r != nil && checkJoin(&ch.Change, r) == nil {
			row.join(r)
		}
		return nil
	}
	r := p.rolloutOf(ch.Key)
	if r == nil {
		return nil
	}
	if p.superseded[r.ID] == nil {
		if ch.Rollout == nil {
			return conflict("a rollout of %s has just started", ch.Key)
		}
		if !reflect.DeepEqual(ch.Rollout, r.Plan) {
			p.by.caller.warn("rollout %s already has these contents, and keeps its own steps; roll it back to start again", r.ID)
		}
		row.join(r)
		return nil
	}
	for _, k := range r.Keys() {
		if err := p.by.denial(k); err != nil {
			return err
		}
	}
	ch.supersedes = r
	row.Disturbs = slices.DeleteFunc(p.disturbedCanaries(&p.by, ch), func(d Disturbance) bool { return d.Kind != OfRollout })
	return nil
}

// stopSuperseded stops the rollouts that Options.Exact ends.
func (p *planner) stopSuperseded(ctx context.Context) error {
	for id, r := range p.superseded {
		delete(p.superseded, id)
		for _, ch := range Rollouts(p.Configs).stops(r, p.want[0].Note.Comment) {
			ch.Summary = "Stopped: the applied files no longer have this content."
			if !Rollouts(p.Configs).owns(r, ch.Key) { // ended with the first file
				continue
			}
			if _, err := p.Write(ctx, p.by.caller, ch); err != nil {
				return err
			}
		}
	}
	return nil
}

// rolloutPlan returns the plan of the list's rollout, nil if it has none.
func (p *planner) rolloutPlan() *rollout.Plan {
	for i := range p.want {
		if plan := p.want[i].Rollout; plan != nil {
			return plan
		}
	}
	return nil
}

func (p *planner) startsRollout() bool { return p.rolloutPlan() != nil }

// checkStart refuses the rows of a rollout that can't start now, for example because it has no clients.
func (p *planner) checkStart(ctx context.Context, rows []Row) error {
	if !p.startsRollout() {
		return nil
	}
	var files []rollout.File
	for i := range rows {
		if !p.writes(&rows[i]) || p.want[i].Rollout == nil {
			continue
		}
		if p.want[i].Digest != nil {
			return nil
		}
		files = append(files, rollout.File{Key: rows[i].Key})
	}
	if len(files) == 0 {
		return nil
	}
	r, err := Rollouts(p.Configs).firstStep(ctx, p.rolloutPlan(), files, rollout.Authority{}, nil)
	if err == nil {
		warnOfGaps(p.by.caller, r)
	}
	f := permanent(err)
	if f == nil {
		return err
	}
	for i := range rows {
		if p.writes(&rows[i]) && p.want[i].Rollout != nil {
			rows[i].refuse(f)
		}
	}
	return nil
}
