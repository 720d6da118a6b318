package ops

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// Blockers are what keeps a request from being published, other than a missing approval, and what it was merged with.
type Blockers struct {
	// Changed are the stale changes. Conflicts are the configurations of those that only the author can update.
	Changed   []StaleChange
	Conflicts []config.Key
	// Merged has the later changes that the request includes.
	Merged []LaterChange
	// Invalid says which validation rule the changes break, nil for none.
	Invalid error
	// Disturbs lists what publishing the request would do to other changes in progress.
	Disturbs []Disturbance
}

// LaterChange is all that was published in a configuration since a request for it was made or updated.
type LaterChange struct {
	Key config.Key
	// Old and New are the base of the request and the published version, with their secrets hidden; see Lens.Pair.
	Old, New      []byte
	Before, After config.Attributes
	// User and AtMs say who made the last of these changes, and when.
	User string
	AtMs int64
}

// Blockers checks a request that isn't closed against the current configurations and rules.
func (o Requests) Blockers(ctx context.Context, c Caller, id uint64) (b Blockers, _ error) {
	r, err := o.find(c, id)
	if err != nil {
		return b, err
	}
	f, err := o.loadAndFollow(ctx, r)
	if err != nil {
		return b, err
	}
	for i := range f.files {
		if err := o.addFollowed(ctx, &b, r, f, i); err != nil {
			return b, err
		}
	}
	a, err := Configs(o).admit(ctx, byRequest(r), requested(f.Request, f.items)...)
	if lacksClients(err) { // no fault of the request
		err = nil
	}
	b.Invalid = err
	if err != nil && fault.CodeOf(err) != CodeRollout && !c.mayAll(auth.Read, r) {
		b.Invalid = fault.New(fault.Invalid, "the request breaks a validation rule")
	}
	a.by.caller = c
	a.by.isOutlook = true
	for i := range a.changes {
		ch := &a.changes[i]
		ch.known = ch.Content
		if f.items[i].Typed == "" { // it has no guess
			ch.known = Configs(o).proposed(&ch.PublishRequest).Masked()
		}
		list := Configs(o).previewDisturbances(ctx, &a.by, ch)
		if len(f.items) <= maxRecalled {
			list = Configs(o).recall(ctx, &a.by, ch, list)
		}
		if f.files[i].stale != "" { // what it does to other requests depends on its update
			list = slices.DeleteFunc(list, func(d Disturbance) bool { return d.Effect == Stale })
		} else if list, err = o.addOvertaking(ctx, c, r, ch.Key, list); err != nil {
			return b, err
		}
		b.Disturbs = append(b.Disturbs, list...)
	}
	return b, nil
}

// addFollowed adds why change i of r is stale, or what it was merged with.
func (o Requests) addFollowed(ctx context.Context, b *Blockers, r *review.Request, f *following, i int) error {
	k, file := r.Key(&r.Items[i]), &f.files[i]
	if file.stale != "" {
		stale, err := o.describeStale(ctx, f, i)
		if err != nil {
			return err
		}
		b.Changed = append(b.Changed, stale)
		_, merges, err := o.rebase(ctx, r, i, &f.items[i])
		if !merges {
			b.Conflicts = append(b.Conflicts, k)
		}
		return err
	}
	if !file.isMerged {
		return nil
	}
	base, err := o.pastBody(ctx, k, "", r.Items[i].Base)
	if base == nil {
		return err
	}
	now := file.onto.Formal
	later := LaterChange{Key: k, Before: base.Attributes, After: now.Attributes, User: now.SrcUser, AtMs: now.ModifiedMs}
	later.Old, later.New = Lens{}.Pair(base.Content, Configs(o).formalContent(now))
	b.Merged = append(b.Merged, later)
	return nil
}

// addOvertaking adds the schedules that will make the change of k in r stale.
func (o Requests) addOvertaking(ctx context.Context, c Caller, r *review.Request, k config.Key, to []Disturbance) ([]Disturbance, error) {
	schedules, err := o.overtaking(ctx, r, k)
	for _, other := range schedules {
		d := c.disturbedRequest(k, other)
		d.Effect = Precedes
		to = append(to, d)
	}
	return to, err
}
