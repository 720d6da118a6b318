package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// MayReview reports whether a request is open, and the caller may approve or reject it.
func (o Requests) MayReview(c Caller, r *review.Request) bool {
	return r.Status == review.Open && !r.IsAuthor(c.Name()) && o.May(c, r, review.ActApprove)
}

// Waiting returns the requests of all namespaces that wait for the caller's approval, newest first. A stale request waits
// for an update instead.
func (o Requests) Waiting(c Caller) []*review.Request {
	return slices.DeleteFunc(o.List(c, "", true), func(r *review.Request) bool { return !o.MayReview(c, r) || o.IsStale(r) })
}

// For returns the requests and schedules for a configuration that aren't closed and that the caller may view, oldest first.
func (o Requests) For(c Caller, k config.Key) (list []*review.Request) {
	for _, r := range o.d.Requests.Pending(k) {
		if c.mayAll(auth.View, r) {
			list = append(list, c.shownRequest(r))
		}
	}
	slices.SortFunc(list, func(a, b *review.Request) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// IsOverdue reports whether the time of a request has passed while it waited for its approval.
func (o Requests) IsOverdue(r *review.Request) bool {
	return r.Status == review.Open && r.PublishMs != 0 && r.PublishMs < clock.Millis(o.d.Clock)
}

// Unpublished returns the schedules that didn't go out and that the caller may view, newest first: the overdue ones, and those
// that the server has closed, until a user continues or dismisses them. Blocked has those that are still scheduled.
func (o Requests) Unpublished(c Caller) []*review.Request {
	all := o.List(c, "", false)
	continued := make(map[uint64]bool)
	for _, r := range all {
		if earlier := o.predecessor(r); earlier != nil {
			continued[earlier.ID] = true
		}
	}
	return slices.DeleteFunc(all, func(r *review.Request) bool { return !o.IsOverdue(r) && (!o.isUnnoticed(r) || continued[r.ID]) })
}

// isUnnoticed reports whether no user has dismissed a dropped schedule, or ended it by deleting its namespace.
func (o Requests) isUnnoticed(r *review.Request) bool {
	return r.IsDropped() && r.DismissedBy == "" && r.Reason != deletedNamespace(r.Namespace).Text
}

// MayDismiss reports whether the caller can take a closed request off the list of Unpublished.
func (o Requests) MayDismiss(c Caller, r *review.Request) bool {
	return o.isUnnoticed(r) && o.May(c, r, review.ActWithdraw) && len(o.successors(r)) == 0
}

// Dismiss takes a closed request off the list of Unpublished, for all users. It needs the permissions to withdraw the request.
func (o Requests) Dismiss(ctx context.Context, c Caller, id uint64) error {
	r, err := o.find(c, id)
	if err != nil {
		return err
	}
	if c.user == nil {
		return errLogin
	}
	if action, of := o.missing(c, r, review.ActWithdraw); of != nil {
		return c.allow(action, *of)
	}
	return o.d.Requests.Dismiss(ctx, c.reviewActor(), id)
}

// Links returns the closed request that r continues, nil for none, and the requests that continue r, newest first. They all have
// the same configurations, so a caller who may view r may view them.
func (o Requests) Links(c Caller, r *review.Request) (earlier *review.Request, later []*review.Request) {
	for _, next := range o.successors(r) {
		later = append(later, c.shownRequest(next))
	}
	return c.shownRequest(o.predecessor(r)), later
}

// predecessor returns the request that r continues, or nil. After a restore, an unrelated request may have its number.
func (o Requests) predecessor(r *review.Request) *review.Request {
	if r.Follows == 0 {
		return nil
	}
	earlier := o.d.Requests.Get(r.Follows)
	if earlier == nil || !earlier.Status.IsClosed() {
		return nil
	}
	sameFile := func(a, b review.Item) bool { return earlier.Key(&a) == r.Key(&b) }
	if !slices.EqualFunc(earlier.Items, r.Items, sameFile) {
		return nil
	}
	return earlier
}

func (o Requests) successors(r *review.Request) []*review.Request {
	if !r.Status.IsClosed() || r.Status == review.Published {
		return nil
	}
	isOther := func(next *review.Request) bool { return next.Follows != r.ID || o.predecessor(next) == nil }
	return slices.DeleteFunc(o.d.Requests.All(), isOther)
}

// liveSuccessor returns the request that continues r and that waits or is published, nil for none.
func (o Requests) liveSuccessor(r *review.Request) *review.Request {
	for _, next := range o.successors(r) {
		if !next.Status.IsClosed() || next.Status == review.Published {
			return next
		}
	}
	return nil
}
