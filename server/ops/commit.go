package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// This is the only file that calls the write methods of config.Service.

// admitted are the changes of one command, after all checks.
type admitted struct {
	by       authority
	changes  []candidate
	grouping grouping
	existing config.IfPresent // for independent changes
}

// grouping is how the changes of one command belong together.
type grouping uint8

const (
	allOrNone   grouping = iota // a change set only if they need one
	asChangeSet                 // even a single change gets the ID of a change set
	independent                 // each succeeds or fails on its own; all must be publishes, or all removals
)

// needsSet reports whether the changes can only be submitted as a change set.
func (a *admitted) needsSet() bool {
	if a.grouping == independent {
		return false
	}
	if len(a.changes) > 1 {
		return true
	}
	ch := &a.changes[0]
	if ch.Gray != nil {
		return false
	}
	conditionalRemoval := ch.Remove && ch.IfRevision != 0
	return a.grouping == asChangeSet || ch.stopCanaries || conditionalRemoval
}

// approval returns the request that the changes use up, nil for none.
func (a *admitted) approval() *review.Request { return cmp.Or(a.by.request, a.changes[0].approval) }

func (a *admitted) keys() []config.Key {
	keys := make([]config.Key, len(a.changes))
	for i := range keys {
		keys[i] = a.changes[i].Key
	}
	return keys
}

// author returns the user that the history names.
func (by *authority) author() journal.Actor {
	if r := by.request; r != nil {
		return journal.Actor{User: r.Author, IP: r.AuthorIP}
	}
	if r := by.rollout; r != nil && by.caller.mode == nobody {
		if state := r.Last().State; state == rollout.Running || state == rollout.Completed {
			return journal.Actor{User: r.Authority.User, IP: r.Authority.IP}
		}
	}
	return by.caller.actor()
}

// commit makes admitted changes, and stores the outcome in each. The same command uses up their approval and stores the
// record of their rollout. commit then deals with what they have disturbed, and warns the caller.
func (o Configs) commit(ctx context.Context, a *admitted) error {
	for i := range a.changes {
		ch := &a.changes[i]
		ch.disturbs = slices.Concat(o.disturbances(ctx, &a.by, ch), o.keptValues(ctx, &a.by, ch), o.missedByReaders(ctx, &a.by, ch))
		ch.Note.Comment = cmp.Or(ch.Note.Comment, ch.Summary)
		if ch.approval != nil {
			ch.Note.Request = ch.approval.ID
		}
		if ch.IfAbsent {
			ch.CASMD5 = config.AbsentMD5
		}
	}
	if err := o.submitWithRecord(ctx, a); err != nil {
		return err
	}
	if err := o.stopReplaced(ctx, a); err != nil {
		return err
	}
	for i := range a.changes {
		if ch := &a.changes[i]; ch.out.Revision != 0 {
			o.followUp(ctx, a.by.caller, ch)
		}
	}
	return nil
}

// submitWithRecord adds the record of a canary or rollout to the command.
func (o Configs) submitWithRecord(ctx context.Context, a *admitted) error {
	if r := a.by.rollout; r != nil {
		return o.submitWithApproval(ctx, a, o.d.Rollouts.Guard(a.by.caller.actor(), r, a.keys()))
	}
	first := &a.changes[0]
	if first.Gray == nil || a.grouping == independent || o.d.Rollouts == nil {
		return o.submitWithApproval(ctx, a)
	}
	return Rollouts(o).retrying(ctx, func() error {
		r, err := Rollouts(o).recordAfter(ctx, a)
		if err != nil {
			return err
		}
		if r == nil {
			return o.submitWithApproval(ctx, a)
		}
		a.belongTo(r)
		all := *a
		all.changes = slices.Concat(a.changes, Rollouts(o).narrowedFiles(r, first))
		err = o.submitWithApproval(ctx, &all, o.d.Rollouts.Guard(a.by.author(), r, all.keys()))
		copy(a.changes, all.changes)
		return err
	})
}

// belongTo gives the changes of a rollout its request and, if they start a step, its percentage.
func (a *admitted) belongTo(r *rollout.Record) {
	if r.Plan == nil {
		return
	}
	for i := range a.changes {
		ch := &a.changes[i]
		ch.Note.Request = cmp.Or(ch.Note.Request, r.Authority.Request)
		if r.Last().State == rollout.Running {
			ch.Gray = &config.GrayTarget{Name: r.Name, Rule: canary.PercentRule(r.Last().Percent)}
			ch.started = r.ID
		}
	}
}

// submitWithApproval submits the changes. The same command closes the request that approves them.
func (o Configs) submitWithApproval(ctx context.Context, a *admitted, guards ...journal.GuardMessage) error {
	var set config.Set
	if a.needsSet() {
		set = o.d.Configs.NewSet()
	}
	r := a.approval()
	if r == nil {
		return o.submit(ctx, a, set, guards)
	}
	if a.by.request != nil {
		ctx = journal.WithToken(ctx, "") // attributed to the author, not to the publisher's token
	}
	publisher := a.by.caller.reviewActor()
	action := review.Action{Name: review.ActPublished, Set: set.ID}
	if set.ID == "" {
		action.Canary = a.changes[0].gray()
	}
	return o.submit(ctx, a, set, append(guards, o.d.Requests.Guard(publisher, r, action)))
}

// submit sends the simplest kind of command that can express the changes.
func (o Configs) submit(ctx context.Context, a *admitted, set config.Set, guards []journal.GuardMessage) (err error) {
	author := a.by.author()
	ch := &a.changes[0]
	switch {
	case a.grouping == independent:
		return o.submitEach(ctx, author, a.changes, a.existing)
	case set.ID != "":
		return o.submitSet(ctx, author, a.changes, set, guards)
	case ch.kind == kindPromoteCanary:
		ch.out, err = o.d.Configs.PromoteGray(ctx, author, ch.Key, ch.gray(), ch.IfRevision, ch.Note, guards...)
	case ch.StopsCanary():
		ch.out, err = o.d.Configs.RemoveGray(ctx, author, ch.Key, ch.gray(), ch.IfRevision, ch.Note, guards...)
	case ch.Remove:
		ch.out, err = o.d.Configs.Remove(ctx, author, ch.Key, ch.gray(), ch.Note, guards...)
	default:
		ch.out, err = o.d.Configs.Publish(ctx, author, ch.PublishRequest, guards...)
		if ch.IfAbsent && ch.Gray == nil && fault.CodeOf(err) == config.CodeCAS {
			return conflict("configuration %s already exists", ch.Key)
		}
	}
	return err
}

func (o Configs) submitSet(ctx context.Context, author journal.Actor, changes []candidate, set config.Set, guards []journal.GuardMessage) error {
	items := make([]config.SetItem, len(changes))
	for i := range changes {
		items[i] = changes[i].setItem()
	}
	outs, err := o.d.Configs.ChangeSetAs(ctx, author, set, items, guards...)
	for i := range outs {
		changes[i].out = outs[i]
	}
	return err
}

func (o Configs) submitEach(ctx context.Context, author journal.Actor, changes []candidate, existing config.IfPresent) (err error) {
	requests := make([]config.PublishRequest, len(changes))
	for i := range changes {
		requests[i] = changes[i].PublishRequest
	}
	var outs []config.Outcome
	if changes[0].Remove {
		outs, err = o.d.Configs.RemoveMany(ctx, author, requests)
	} else {
		outs, err = o.d.Configs.PublishMany(ctx, author, requests, existing)
	}
	for i := range outs {
		changes[i].out = outs[i]
	}
	return err
}

// stopReplaced stops the canary that a published one replaces.
func (o Configs) stopReplaced(ctx context.Context, a *admitted) error {
	ch := &a.changes[0]
	if ch.Replaces == "" || ch.Replaces == ch.gray() {
		return nil
	}
	if _, err := o.d.Configs.Remove(ctx, a.by.author(), ch.Key, ch.Replaces, ch.Note); err != nil {
		return fault.Wrap(fault.KindOf(err), err, "published the canary %s, but %s is still running: %s", ch.gray(), ch.Replaces, fault.TextOf(err))
	}
	return nil
}

// resultOf returns the result of a committed change, as the caller may see it.
func (o Configs) resultOf(c Caller, ch *candidate) Result {
	out := &ch.out
	r := Result{Revision: out.Revision, ID: out.ID, MD5: out.MD5, Existed: out.Existed, Rollout: ch.started}
	if out.Revision == 0 {
		return r
	}
	r.Disturbs = ch.disturbs
	if r.MD5 == "" || c.reads(ch.Key) {
		return r
	}
	gray := ch.gray()
	if ch.kind == kindPromoteCanary {
		gray = ""
	}
	r.MD5 = checksum(ch.Key, gray, out.Revision)
	if now := o.current(ch.Key, gray); now.v != nil && now.v.revision == out.Revision {
		r.MD5 = c.md5Of(now)
	}
	return r
}
