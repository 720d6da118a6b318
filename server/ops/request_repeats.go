package ops

// This file makes a repeated request, and a repeated action on a request, succeed without a second effect.

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// Opened is the request that has the changes of a NewRequest.
type Opened struct {
	*review.Request
	// Existing is the status of the request if it already had the changes, and "" if the request is new.
	Existing review.Status
}

// existing returns a request that already has the changes of n, after adding the title of n to its comments.
func (o Requests) existing(ctx context.Context, c Caller, r *review.Request, n *NewRequest) Opened {
	o.keepText(ctx, c, r.ID, n.Title)
	return Opened{Request: c.shownRequest(o.d.Requests.Get(r.ID)), Existing: r.Status}
}

// openOnce opens r, or returns the open request that has the same changes. The journal refuses r if another request was
// opened since the search, also on another node. The search is then repeated.
func (o Requests) openOnce(
	ctx context.Context, c Caller, r *review.Request, contents []byte, typed bool,
) (found *review.Request, isNew bool, _ error) {
	leave, err := o.d.requestQueue.enter(ctx, "other requests")
	if err != nil {
		return nil, false, err
	}
	defer leave()
	err = o.d.untilCurrent(ctx, review.CodeNumberTaken, func() (err error) {
		r.ID = o.d.Requests.NextID()
		found, err = o.findSame(ctx, c, r, contents, typed)
		isNew = found == nil && err == nil
		if isNew {
			found, err = o.d.Requests.Open(ctx, c.reviewActor(), r, contents)
		}
		return err
	})
	return found, isNew, err
}

// findSame returns an open request with the same changes, encoded contents and time as r, nil if there is none. Schedules
// and guessed secrets match only the caller's own requests.
func (o Requests) findSame(ctx context.Context, c Caller, r *review.Request, contents []byte, typed bool) (*review.Request, error) {
	if c.user == nil {
		return nil, nil
	}
	for _, other := range o.d.Requests.All() {
		if other.Status.IsClosed() || !isSameTime(other, r) || !hasSameFiles(other, r) {
			continue
		}
		private := (typed || r.Direct) && other.Author != c.Name()
		if private || !c.mayAll(auth.View, other) || o.lapsed(other) != nil {
			continue
		}
		switch isRepeat, err := o.isRepeatOf(ctx, other, r, contents); {
		case fault.KindOf(err) == fault.NotFound: // deleted meanwhile
		case err != nil:
			return nil, err
		case isRepeat:
			return other, nil
		}
	}
	return nil, nil
}

// hasSameFiles reports whether two requests change the same configurations or canaries.
func hasSameFiles(a, b *review.Request) bool {
	return a.Namespace == b.Namespace && slices.EqualFunc(a.Items, b.Items, func(x, y review.Item) bool {
		return a.Key(&x) == b.Key(&y) && x.Gray == y.Gray && x.Remove == y.Remove
	})
}

// alreadyHas reports whether a change needs an approval, and a pending request has its content. Submitting the change then doesn't
// make that request stale. As in findSame, a guessed secret matches only the same guess in the caller's own request, because a match
// with the stored secret would confirm it.
func (o Requests) alreadyHas(ctx context.Context, c Caller, id uint64, ch *candidate) bool {
	r := o.d.Requests.Get(id)
	becomesRequest := o.Requires(ch.Key.Namespace) && ch.approval == nil && !ch.Note.Emergency
	if r == nil || !becomesRequest || ch.Remove {
		return false
	}
	if !isSameTime(r, &review.Request{}) || !c.mayAll(auth.View, r) {
		return false
	}
	f, err := o.followOne(ctx, r, indexOf(r, ch.Key), o.d.Configs.Item(ch.Key))
	if err != nil || f.Items[0].MD5 != config.MD5(ch.Content) { // After an error, the warning stays.
		return false
	}
	typed := Configs(o).typedSecrets(c, ch)
	return f.items[0].Typed == typed && (typed == "" || r.Author == c.Name())
}

// isRepeatOf reports whether a new request has the items and contents that an earlier one would publish now.
func (o Requests) isRepeatOf(ctx context.Context, earlier, r *review.Request, contents []byte) (bool, error) {
	for i := range r.Items {
		if was, now := earlier.Items[i], r.Items[i]; was.Base == now.Base && was != now { // no need to read the contents
			return false, nil
		}
	}
	f, err := o.loadAndFollow(ctx, earlier)
	if err != nil || !slices.Equal(f.Items, r.Items) {
		return false, err
	}
	for i := range f.items { // the namespace may have been created since, and a stored request can lack InCreated
		f.items[i].InCreated = f.items[i].InCreated || o.d.Namespaces.Created(r.Namespace)
	}
	forgetEarlier(f.items)
	merged, err := encodeItems(f.items)
	return err == nil && bytes.Equal(merged, contents), nil
}

// isSameTime reports whether a new request asks for the time of an earlier one. A request without a time also matches one
// that was scheduled after its approval.
func isSameTime(earlier, r *review.Request) bool {
	wasScheduled := slices.ContainsFunc(earlier.Steps, func(s review.Step) bool { return s.Action == review.ActSchedule })
	return earlier.Direct == r.Direct && (earlier.PublishMs == r.PublishMs || r.PublishMs == 0 && wasScheduled)
}

// findRollingOut returns the published request whose rollout has all changes of n, nil if there is none.
func (o Requests) findRollingOut(ctx context.Context, c Caller, n *NewRequest) (*review.Request, error) {
	running, err := Configs(o).joinedByAll(ctx, c, n.Changes)
	if running == nil {
		return nil, err
	}
	r := o.d.Requests.Get(running.Authority.Request)
	if r == nil || !c.mayAll(auth.View, r) || n.PublishMs != 0 && n.PublishMs != r.PublishMs {
		return nil, nil
	}
	return r, nil
}

// isReached reports whether a request is already as an action would leave it.
func (o Requests) isReached(ctx context.Context, c Caller, r *review.Request, a review.Action) bool {
	isPending := !r.Status.IsClosed() && !o.IsStale(r) && o.lapsed(r) == nil
	switch a.Name {
	case review.ActApprove:
		isApproved := r.Reviewer != "" && (isPending || r.Status == review.Published)
		return isApproved && a.Updates == r.Updates && !r.IsAuthor(c.Name())
	case review.ActReject:
		return r.Status == review.Rejected && !r.IsAuthor(c.Name())
	case review.ActWithdraw:
		return r.Status == review.Withdrawn
	case review.ActSchedule:
		isOwn := r.SchedulerAs != nil && *r.SchedulerAs == *c.reviewActor().As
		return isPending && r.Status == review.Scheduled && r.PublishMs == a.PublishMs && isOwn
	case review.ActCancel:
		return r.Status == review.Approved || r.Direct && r.Status == review.Withdrawn
	case review.ActUpdate:
		return isPending
	case ActPublish:
		return r.Status == review.Published && !o.isTriedOnSome(r) && o.isInEffect(ctx, c, r)
	}
	if n := len(r.Comments); n > 0 {
		last := r.Comments[n-1]
		isCurrent := r.CheckUpdates(a) == nil || a.Item == 0 // otherwise the same number can be another line
		same := review.Comment{User: c.Name(), AtMs: last.AtMs, Text: a.Text, Item: a.Item, Side: a.Side, Line: a.Line, Earlier: a.Earlier}
		return isCurrent && last == same
	}
	return false
}

// isInEffect reports whether all changes of a published request are still published, or on their way to the clients.
func (o Requests) isInEffect(ctx context.Context, c Caller, r *review.Request) bool {
	w, err := o.changeOf(ctx, r)
	if err != nil || w.rows == nil {
		return false
	}
	p := Configs(o).phaseOf(&w)
	for i := range w.rows {
		v := &w.rows[i]
		if w.isPublished() && v.GrayName != "" {
			continue
		}
		if phase, err := Configs(o).remainsOf(ctx, c, v, &w, p.Phase); err != nil || phase != p.Phase {
			return false
		}
	}
	return p.CanBeUndone()
}

// keepText adds a text to the comments of a request, unless the request already has it. The caller's action has
// succeeded by then, so a failure is only a warning.
func (o Requests) keepText(ctx context.Context, c Caller, id uint64, text string) {
	r := o.d.Requests.Get(id)
	if r == nil || strings.TrimSpace(text) == "" || text == r.Title || text == r.Reason {
		return
	}
	if slices.ContainsFunc(r.Comments, func(x review.Comment) bool { return x.User == c.Name() && x.Text == text }) {
		return
	}
	if _, err := o.d.Requests.Act(ctx, c.reviewActor(), id, review.Action{Name: review.ActComment, Text: text}); err != nil {
		c.warn("the comment on request %d was not saved: %s", id, fault.TextOf(err))
	}
}
