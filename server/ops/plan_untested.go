package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Why a rollout can't test a change.
const (
	untestedNew  = "is new, so a rollout has no version to return to"
	untestedIdle = "has no subscribers"
)

// gap is a change of a list that its rollout can't test.
type gap struct {
	// reason is "" if clients can't notice the change.
	reason string
	// harmless means that it replaces nothing and reaches no client.
	harmless bool
}

// split implements Options.Split. Files without subscribers stay in a rollout of others, so that they roll back with them.
// It returns a fault if the result depends on clients that may still be reconnecting.
func (p *planner) split(ctx context.Context) error {
	isDigest := func(ch Change) bool { return ch.Digest != nil }
	if !p.startsRollout() || slices.ContainsFunc(p.want, isDigest) {
		return nil
	}
	p.want = slices.Clone(p.want)
	p.gaps = make(map[config.Key]gap)
	var replaced []*Change
	isWatched := false
	for i := range p.want {
		ch := &p.want[i]
		effect := p.effectOf(ctx, *ch)
		if effect.State == Same {
			continue
		}
		if effect.State == Changed && !slices.Contains(effect.Differs, "content") {
			p.gaps[ch.Key] = gap{}
			ch.Rollout = nil
			continue
		}
		subscribed, reconnecting := Rollouts(p.Configs).mayHaveSubscribers(ctx, ch.Key)
		subscribersMatter := effect.State != Created || p.d.accessOf(ch.Key.Namespace).RequireTest
		if reconnecting != nil && subscribersMatter {
			return reconnecting
		}
		if !subscribed {
			p.gaps[ch.Key] = gap{reason: untestedIdle}
		}
		switch {
		case effect.State == Created:
			p.gaps[ch.Key] = gap{reason: untestedNew, harmless: !subscribed}
			ch.Rollout = nil
		case effect.State == Changed:
			replaced = append(replaced, ch)
			isWatched = isWatched || subscribed
		case !subscribed: // a deletion that reaches clients is refused, because the rollout may bring its replacement
			ch.Rollout = nil
		}
	}
	if isWatched {
		return nil
	}
	for _, ch := range replaced {
		ch.Rollout = nil
	}
	return nil
}

// effectOf returns what a change would do without its rollout. It is Same if the change is refused, or is being rolled out.
func (p *planner) effectOf(ctx context.Context, want Change) Row {
	r := Row{State: Same}
	if running := p.rolloutOf(want.Key); running != nil && p.superseded[running.ID] == nil {
		return r
	}
	want.Rollout = nil
	ch := candidate{Change: want}
	if p.complete(ctx, &p.by, &ch) == nil {
		p.setEffect(&ch, p.current(want.Key, ""), &r)
	}
	return r
}

// reportGap adds the result of split to a row. It returns a fault if the namespace refuses the change untested.
func (p *planner) reportGap(ch *candidate, r *Row) error {
	g, found := p.gaps[ch.Key]
	r.Direct = found && ch.Rollout == nil
	if g.reason == "" {
		return nil
	}
	if ns := ch.Key.Namespace; p.d.accessOf(ns).RequireTest && !g.harmless {
		return fault.New(fault.Denied, "namespace %s refuses untested rollouts, and %s %s; publish it separately", ns, ch.Key.DataID, g.reason).WithCode(CodeRollout)
	}
	r.Untested = ch.Key.DataID + " " + g.reason
	return nil
}

// writeDirect writes the changes that split has taken out of the rollout.
func (p *planner) writeDirect(ctx context.Context, complete []candidate, plan *Plan) error {
	var b batch
	for i := range complete {
		if plan.Rows[i].Direct {
			b.add(&complete[i], &plan.Rows[i])
		}
	}
	return p.writeSet(ctx, &b, plan)
}
