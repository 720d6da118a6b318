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

// IsStale reports whether a request must be updated before it can be approved or published.
func (o Requests) IsStale(r *review.Request) bool {
	return !r.Status.IsClosed() && o.changed(r, nil) != nil
}

// Blockers are what keeps a request from being published, other than a missing approval.
type Blockers struct {
	// Changed are the configurations that have changed since, and Conflicts those of them that can't be merged.
	Changed, Conflicts []config.Key
	// Invalid says which validation rule the changes break, nil for none.
	Invalid error
	// Disturbs lists what publishing the request would do to other changes in progress.
	Disturbs []Disturbance
}

// Blockers checks a request that isn't closed against the current configurations and rules.
func (o Requests) Blockers(ctx context.Context, c Caller, id uint64) (b Blockers, _ error) {
	r, err := o.find(c, id)
	if err != nil {
		return b, err
	}
	items, err := o.load(ctx, r)
	if err != nil {
		return b, err
	}
	for i := range items {
		if !o.isOutdated(r, i) {
			continue
		}
		_, ok, err := o.rebase(ctx, r, i, &items[i])
		if err != nil {
			return b, err
		}
		k := r.Key(&r.Items[i])
		b.Changed = append(b.Changed, k)
		if !ok {
			b.Conflicts = append(b.Conflicts, k)
		}
	}
	a, err := Configs(o).admit(ctx, byRequest(r), requested(r, items)...)
	if lacksClients(err) { // no fault of the request
		err = nil
	}
	b.Invalid = err
	if err != nil && fault.CodeOf(err) != CodeRollout && !c.mayAll(auth.Read, r) {
		b.Invalid = fault.New(fault.Invalid, "the request breaks a validation rule")
	}
	a.by.caller = c
	for i := range a.changes {
		ch := &a.changes[i]
		ch.known = ch.Content
		if items[i].Typed == "" { // it has no guess
			ch.known = Configs(o).proposed(&ch.PublishRequest).Masked()
		}
		list := Configs(o).previewDisturbances(ctx, &a.by, ch)
		if len(items) <= maxRecalled {
			list = Configs(o).recall(ctx, &a.by, ch, list)
		}
		b.Disturbs = append(b.Disturbs, list...)
	}
	return b, nil
}

func (o Requests) isOutdated(r *review.Request, i int) bool {
	return !Configs(o).isAsAt(Configs(o).formal(r.Key(&r.Items[i])), r.Items[i].Base)
}

// rebase returns change i of a request, merged with the current version. ok is false after a conflict.
func (o Requests) rebase(ctx context.Context, r *review.Request, i int, it *storedItem) (ch Change, ok bool, _ error) {
	k := r.Key(&r.Items[i])
	now := Configs(o).configOf(Caller{}, Configs(o).formal(k))
	if now == nil || r.Items[i].Remove {
		return Removal(k, "", config.Note{}), now != nil, nil
	}
	p, base, mine, err := o.proposal(ctx, r, i, it)
	if err != nil || base.v == nil {
		return ch, false, err
	}
	baseDiffers := it.BaseMD5 != "" && it.BaseMD5 != base.v.md5
	if baseDiffers || it.Typed != "" { // whether typed secrets merge would tell the author if they equal the stored ones
		return ch, false, nil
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

// update merges all outdated changes of a request with the current versions or, if `resolved` is set, replaces one. Only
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
	updates, err := o.updatesOf(ctx, r, stored, resolved)
	if err != nil {
		return nil, nil, err
	}
	by := authority{caller: c, mode: modeStore, assumes: only(ruleApproval, ruleRequiredRollout)}
	all := requested(r, stored)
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
		next.CanaryBase = stored[i].CanaryBase
		next.StopCanaries = stored[i].StopCanaries
		next.Origin = stored[i].Origin
		next.InCreated = stored[i].InCreated
		next.GoesBack = stored[i].GoesBack && resolved == nil
		next.Earlier = stored[i].replaced(r, i)
		stored[i] = next
	}
	return items, stored, nil
}

// updatesOf returns the changes that `update` replaces, by their index.
func (o Requests) updatesOf(ctx context.Context, r *review.Request, stored []storedItem, resolved *Change) (map[int]*candidate, error) {
	updates := make(map[int]*candidate)
	var conflicts []string
	for i := range stored {
		it := &stored[i]
		k := r.Key(&r.Items[i])
		switch {
		case resolved == nil && o.isOutdated(r, i):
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
