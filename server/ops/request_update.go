package ops

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// rebase returns change i of a request, merged with the current version for an update. Unlike `follow`, it also merges lines, and
// keys that both sides have changed alike. ok is false after a conflict.
func (o Requests) rebase(ctx context.Context, r *review.Request, i int, it *storedItem) (ch Change, ok bool, _ error) {
	k := r.Key(&r.Items[i])
	now := Configs(o).configOf(Caller{}, Configs(o).formal(k))
	if now == nil || r.Items[i].Remove {
		return Removal(k, "", config.Note{}), now != nil, nil
	}
	p, base, mine, err := o.proposal(ctx, r, i, it)
	if err != nil || !it.isBasedOn(base) || it.Typed != "" { // whether typed secrets merge would confirm a guess
		return ch, false, err
	}
	if g := o.d.Configs.Item(k).Gray(it.Gray); g != nil && it.GrayBase != 0 && g.Revision != it.GrayBase {
		seen, err := o.pastBody(ctx, k, it.Gray, it.GrayBase)
		if seen == nil {
			return ch, false, err
		}
		base, now.Content, now.Opaque = seen.Content, Configs(o).current(k, it.Gray), g.Opaque()
	}
	merged, ok := merge(Body{Content: base, Attributes: p.Before}, Body{Content: mine, Attributes: p.After}, now)
	ch = Change{PublishRequest: config.PublishRequest{Key: k, Attributes: merged.Attributes, IfRevision: now.Revision}, From: merged.Content}
	ch.Unhide = p.Before.IsSecret() && !p.After.IsSecret()
	if it.Rule != nil {
		ch.Attributes = it.Attributes
		ch.Keep = it.Keep
		ch.Gray = &config.GrayTarget{Name: it.Gray, Rule: *it.Rule}
		ch.IfRevision = 0
	}
	return ch, ok, nil
}

// Resolve replaces the change of one configuration in a request, after its author has edited it. That clears
// the approval. The request keeps its clients and schedule.
func (o Requests) Resolve(ctx context.Context, c Caller, id uint64, ch Change) error {
	if err := o.d.Strong(ctx); err != nil {
		return err
	}
	r, err := o.find(c, id)
	if err != nil {
		return err
	}
	return o.edit(ctx, c, r, ch)
}

// update merges all stale changes of a request with the current versions or, if `resolved` is set, replaces one. Only
// the author may choose content, because anybody else could then approve it.
func (o Requests) update(ctx context.Context, c Caller, r *review.Request, resolved *Change) error {
	if (resolved != nil || r.Direct) && r.Author != c.Name() {
		return fault.New(fault.Denied, "only %s, the author of request %d, can do this", r.Author, r.ID)
	}
	if of := c.lacking(auth.Write, r); of != nil {
		return c.allow(auth.Write, *of)
	}
	items, stored, err := o.revised(ctx, c, r, resolved)
	if err != nil {
		return err
	}
	limitEarlier(stored, r.Updates)
	contents, err := encodeItems(stored)
	if err != nil {
		return err
	}
	return o.d.Requests.Update(ctx, c.reviewActor(), r, items, contents)
}

// revised returns the changes of a request as they are after `update`.
func (o Requests) revised(ctx context.Context, c Caller, r *review.Request, resolved *Change) ([]review.Item, []storedItem, error) {
	stored, err := o.load(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	f, err := o.follow(ctx, r, stored)
	if err != nil {
		return nil, nil, err
	}
	updates, err := o.updatesOf(ctx, r, f, resolved)
	if err != nil {
		return nil, nil, err
	}
	by := authority{caller: c, mode: modeStore, assumes: only(ruleApproval, ruleRequiredRollout)}
	all := requested(f.Request, f.items)
	order := slices.Sorted(maps.Keys(updates))
	for _, i := range order {
		if err := Configs(o).complete(ctx, &by, updates[i]); err != nil {
			return nil, nil, err
		}
		all[i] = updates[i].Change
	}
	together := func(k config.Key) *Change {
		if i := slices.IndexFunc(all, func(ch Change) bool { return ch.Key == k }); i >= 0 {
			return &all[i]
		}
		return nil
	}
	items := slices.Clone(r.Items)
	for _, i := range order {
		if err := Configs(o).vet(ctx, &by, updates[i], together); err != nil {
			return nil, nil, c.refused(auth.OfConfig(updates[i].Key), err)
		}
		var next storedItem
		items[i], err = o.describe(c, updates[i], &next)
		if err != nil {
			return nil, nil, err
		}
		next.Rollout = stored[i].Rollout
		next.CanaryBase = f.items[i].CanaryBase
		next.StopCanaries = stored[i].StopCanaries
		next.Origin = stored[i].Origin
		next.InCreated = stored[i].InCreated
		next.GoesBack = stored[i].GoesBack && resolved == nil
		next.Undoes = stored[i].Undoes && next.GoesBack
		next.Earlier = stored[i].replaced(r, i)
		stored[i] = next
	}
	return items, stored, nil
}

// updatesOf returns the changes that `update` replaces, by their index.
func (o Requests) updatesOf(ctx context.Context, r *review.Request, f *following, resolved *Change) (map[int]*candidate, error) {
	updates := make(map[int]*candidate)
	var conflicts []string
	for i := range f.items {
		it := &f.items[i]
		k := r.Key(&r.Items[i])
		switch {
		case resolved == nil && f.files[i].stale != "":
			ch, ok, err := o.rebase(ctx, r, i, it)
			if err != nil {
				return nil, err
			}
			if !ok {
				conflicts = append(conflicts, k.Group+"/"+k.DataID)
			}
			updates[i] = &candidate{Change: ch}
		case resolved != nil && resolved.Key == k && resolved.Gray == nil:
			ch := *resolved
			ch.Rollout = nil // the request keeps its own
			if it.Rule != nil {
				ch.Gray = &config.GrayTarget{Name: it.Gray, Rule: *it.Rule}
				ch.IfRevision = 0
				ch.IfAbsent = false
			}
			updates[i] = &candidate{Change: ch}
		}
	}
	if conflicts != nil {
		return nil, fault.New(fault.Conflict, "request %d conflicts with newer changes of %s; its author can resolve that in the console",
			r.ID, strings.Join(conflicts, ", ")).WithCode(CodeMerge)
	}
	if len(updates) == 0 {
		return nil, fault.New(fault.Conflict, "request %d has nothing to update", r.ID).WithCode(review.CodeState)
	}
	return updates, nil
}
