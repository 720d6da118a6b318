package promote

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// This file lets a repeated promotion succeed, although the keys that its choices name are no longer pending.

// maxRepeatFiles limits the files in which a name is looked for, because each costs queries. The most recently changed ones count.
const maxRepeatFiles = 100

// pastPromotion is the promotion that made the current version of a target file from the current version of its source.
type pastPromotion struct {
	typ format.Type
	// changed has the keys that the promotion changed in the target, and left has those that still differ from the source.
	changed []promotion.Difference
	left    []KeyDifference
	// values is nil unless the caller may read the target's secrets.
	values map[ops.ProfileKey]ops.ValueStamp
}

// matchRepeats marks each name as matched that selects no difference, because the last promotion has already done what it asks.
func (o *Service) matchRepeats(ctx context.Context, c ops.Caller, r *Release, plan *ReleasePlan, names *nameResolver) error {
	for i := range plan.Targets {
		if t := &plan.Targets[i]; t.Err == nil && slices.Contains(names.matched, false) {
			if err := o.matchRepeatsIn(ctx, c, t.Differences, r.Files, names); err != nil {
				return err
			}
		}
	}
	return nil
}

func (o *Service) matchRepeatsIn(ctx context.Context, c ops.Caller, d *Differences, files []config.Key, names *nameResolver) error {
	pairs := o.ops.Stages.Pairs(c, d.From, d.To, files)
	if len(files) == 0 {
		pairs = o.ops.Stages.AllPairs(c, d.From, d.To, func([2]config.Key, [2]ops.FileStamp) bool { return false })
	}
	pairs = slices.DeleteFunc(pairs, func(p ops.FilePair) bool { return p.Target == nil || !p.IsReadable() })
	slices.SortFunc(pairs, func(a, b ops.FilePair) int { return cmp.Compare(b.Target.Revision, a.Target.Revision) })
	for at, p := range pairs {
		var wanted []int
		for i := range names.names {
			n := &names.names[i]
			isInReach := n.File != "" || at < maxRepeatFiles
			if !names.matched[i] && n.appliesTo(p.Source.Key) && isInReach {
				wanted = append(wanted, i)
			}
		}
		if wanted == nil {
			continue
		}
		past, err := o.lastPromotion(ctx, c, d, p)
		if err != nil {
			return err
		}
		for _, i := range wanted {
			names.matched[i] = past != nil && past.fulfills(&names.names[i])
		}
	}
	return nil
}

// lastPromotion returns nil if either file has changed since a promotion, or if there was none.
func (o *Service) lastPromotion(ctx context.Context, c ops.Caller, d *Differences, p ops.FilePair) (*pastPromotion, error) {
	last, err := o.ops.Configs.Version(ctx, c, p.TargetKey, "", p.Target.Revision)
	if last == nil || err != nil {
		return nil, err
	}
	if last.Origin.Key() != p.Source.Key || last.Origin.Revision != p.Source.Revision {
		return nil, nil
	}
	replaced, err := o.ops.Configs.Replaced(ctx, c, p.TargetKey, "", p.Target.Revision)
	if err != nil {
		return nil, err
	}
	var before []byte
	if replaced != nil && replaced.After != nil {
		before = replaced.After.Content.MaskedToRead()
	}
	past := &pastPromotion{typ: stageType(p.Target), values: o.ops.Stages.ValueStamps(c, p.Target)}
	past.changed = changedKeys(past.typ, before, p.Target.Content.MaskedToRead(), before == nil)
	if i := slices.IndexFunc(d.Files, func(f FileDifferences) bool { return f.Source.Key == p.Source.Key }); i >= 0 {
		past.left = d.Files[i].Keys
	}
	return past, nil
}

// fulfills reports whether the promotion has done what a choice asks: it has changed an included key, given a key the entered value, or
// left a skipped key as it was.
func (p *pastPromotion) fulfills(n *NamedChoice) bool {
	named := p.typ.Path(n.Key)
	inProfile := func(profile string) bool { return profile == cmp.Or(n.Profile, profile) }
	isNamed := func(d promotion.Difference) bool {
		coversKey := n.Key == "" || p.typ.Path(d.Key).IsIn(named) || p.typ.Path(d.IndexedKey).IsIn(named)
		return inProfile(d.Profile) && coversKey
	}
	switch {
	case n.Skip:
		return slices.ContainsFunc(p.left, func(k KeyDifference) bool { return isNamed(k.Difference) })
	case n.Keep: // A key that was kept has matched its name.
		return false
	case n.Value == nil:
		gotOtherValue := func(k KeyDifference) bool { return isNamed(k.Difference) && p.typ.Path(k.Key).Depth() == named.Depth() }
		return slices.ContainsFunc(p.changed, isNamed) && !slices.ContainsFunc(p.left, gotOtherValue)
	}
	for key, stamp := range p.values {
		if stamp == ops.StampOfValue(*n.Value) && inProfile(key.Profile) && p.typ.Path(key.Key).Is(named) {
			return true
		}
	}
	return slices.ContainsFunc(p.changed, func(d promotion.Difference) bool {
		hasValue := d.Source.Exists && !d.Source.Hidden && d.Source.Text == *n.Value
		return hasValue && isNamed(d) && p.typ.Path(d.Key).Depth() == named.Depth()
	})
}
