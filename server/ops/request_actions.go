package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// ActPublish is the action that publishes an approved or scheduled request, atomically and only once.
const ActPublish = "publish"

// reviewActor returns the caller with its authority. It never has a claimed name, under which authors could approve
// their own changes.
func (c Caller) reviewActor() review.Actor {
	by := review.Actor{IP: c.from.IP}
	if u := c.user; u != nil {
		by.User = u.Name
		by.As = &review.Authority{User: u.Name, CreatedMs: u.CreatedMs}
		if u.Token != nil {
			by.As.Token = u.Token.ID
		}
	}
	return by
}

// May reports whether the caller has the permissions for an action on a request. Pages use it to hide buttons.
func (o Requests) May(c Caller, r *review.Request, action string) bool {
	_, lacks := o.missing(c, r, action)
	return lacks == nil
}

// missing returns a permission that the caller lacks for an action on a request. The resource is nil if there is none.
// Except for the reviewer, overriding a schedule also needs the permissions of the user who made it.
func (o Requests) missing(c Caller, r *review.Request, action string) (string, *auth.Resource) {
	needed, of := o.missingOwn(c, r, action)
	releases := action == review.ActCancel && !r.Direct
	overrides := action == ActPublish || action == review.ActSchedule || releases // it can then be published
	unprotected := r.Status != review.Scheduled || r.SchedulerAs == nil || r.Reviewer == c.Name()
	if of != nil || !overrides || unprotected {
		return needed, of
	}
	scheduler, _ := o.holder(r, r.SchedulerAs, false) // has no permissions if the schedule has lapsed
	for _, needed := range []string{auth.Read, auth.Emergency} {
		matters := needed == auth.Read || o.Requires(r.Namespace)
		if of := c.lacking(needed, r); of != nil && scheduler.mayAll(needed, r) && matters {
			return needed, of
		}
	}
	return "", nil
}

// missingOwn is like missing, regardless of who scheduled the request.
func (o Requests) missingOwn(c Caller, r *review.Request, action string) (string, *auth.Resource) {
	if action == review.ActComment || action == review.ActWithdraw && r.IsAuthor(c.Name()) {
		return "", nil
	}
	skipsApproval := r.Emergency && o.Requires(r.Namespace)
	publishes := action == ActPublish || action == review.ActSchedule
	if of := c.lacking(auth.Write, r); of != nil || !skipsApproval || !publishes {
		return auth.Write, of
	}
	return auth.Emergency, c.lacking(auth.Emergency, r)
}

// Act approves, rejects, withdraws, schedules, cancels, updates, publishes or comments on a request. A request that is
// refused is closed with the reason, which Act returns as a fault; a stale one stays open. After a temporary fault, it can be retried.
// An action whose goal is reached already succeeds. Its text becomes a comment, except for the reason of a rejection.
func (o Requests) Act(ctx context.Context, c Caller, id uint64, a review.Action) (*review.Request, error) {
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	r, err := o.find(c, id)
	own := o.d.Requests.Get(id)
	isOwn := own != nil && own.IsAuthor(c.Name()) && c.mayAll(auth.Write, own)
	if isOwn && (a.Name == review.ActWithdraw || a.Name == review.ActCancel) {
		r, err = own, nil // opening it needed no permission to view, either
	}
	switch {
	case err != nil:
		return nil, err
	case c.user == nil:
		return nil, fault.New(fault.Denied, "sign in to work on requests: the server must know who approves")
	case !slices.Contains([]string{ActPublish, review.ActUpdate, review.ActApprove, review.ActReject, review.ActWithdraw, review.ActSchedule, review.ActCancel, review.ActComment}, a.Name):
		return nil, fault.New(fault.Invalid, "unknown action %.40q", a.Name)
	}
	if action, of := o.missing(c, r, a.Name); of != nil {
		if err := c.allow(action, *of); err != nil {
			return nil, err
		}
	}
	if err := o.d.Users.RequireWriteScope(c.user); err != nil {
		return nil, err
	}
	if err := a.Check(); err != nil {
		return nil, err
	}
	if err := o.actOnce(ctx, c, r, a); err != nil {
		return nil, err
	}
	if a.Name != review.ActComment {
		o.keepText(ctx, c, id, a.Text)
	}
	if r = o.d.Requests.Get(id); r == nil || c.mayAll(auth.View, r) {
		return o.Get(c, id)
	}
	shown := *c.shownRequest(r)
	shown.Comments = nil // they may quote the contents
	return &shown, nil
}

// actOnce executes an action, unless its goal is reached already or another caller reaches it at the same time.
func (o Requests) actOnce(ctx context.Context, c Caller, r *review.Request, a review.Action) error {
	if o.isReached(ctx, c, r, a) {
		return nil
	}
	err := o.execute(ctx, c, r, a)
	if err == nil || fault.KindOf(err) != fault.Conflict || o.d.Strong(ctx) != nil {
		return err
	}
	if now := o.d.Requests.Get(r.ID); now != nil && o.isReached(ctx, c, now, a) {
		return nil
	}
	return err
}

func (o Requests) execute(ctx context.Context, c Caller, r *review.Request, a review.Action) error {
	if err := r.CheckUpdates(a); err != nil {
		return err
	}
	switch a.Name {
	case ActPublish:
		return o.publish(ctx, c, r)
	case review.ActUpdate:
		return o.update(ctx, c, r, nil)
	case review.ActApprove, review.ActSchedule:
		return o.authorize(ctx, c, r, a)
	}
	_, err := o.d.Requests.Act(ctx, c.reviewActor(), r.ID, a)
	return err
}

// authorize approves or schedules a request, which then depends on the caller's authority. An approval after the requested
// time publishes nothing, because that moment is not one that a user has chosen.
func (o Requests) authorize(ctx context.Context, c Caller, r *review.Request, a review.Action) error {
	publishMs := r.PublishMs
	if a.Name == review.ActApprove {
		a.Unschedule = publishMs != 0 && publishMs < clock.Millis(o.d.Clock)
	}
	if a.Name == review.ActSchedule {
		publishMs = a.PublishMs
	}
	if err := c.checkTokenLasts(publishMs); err != nil {
		return err
	}
	if !r.Status.IsClosed() {
		if _, err := o.recheck(ctx, Caller{}, r); err != nil {
			return err
		}
	}
	if _, err := o.d.Requests.Act(ctx, c.reviewActor(), r.ID, a); err != nil {
		return err
	}
	if a.Unschedule {
		c.warn("the time of request %d has passed; publish it now or schedule it again", r.ID)
	}
	return nil
}

// noLongerValid starts the reason of a request that has lost its authority.
const noLongerValid = "no longer valid: "

func lapse(format string, args ...any) *fault.Error {
	return fault.New(fault.Denied, noLongerValid+format, args...).WithCode(CodeApproval)
}

// lapsed returns a Denied fault if the author, the reviewer or the user who scheduled a request could no longer do so.
func (o Requests) lapsed(r *review.Request) *fault.Error {
	if r.Direct && !r.Emergency && o.Requires(r.Namespace) {
		return lapse("namespace %s requires an approval since this was scheduled", r.Namespace)
	}
	_, f := o.author(r)
	if f == nil && r.Reviewer != "" {
		_, f = o.holder(r, cmp.Or(r.ReviewerAs, o.accountAt(r.Reviewer, r.ReviewedMs)), false)
	}
	if f == nil && r.SchedulerAs != nil {
		_, f = o.holder(r, r.SchedulerAs, false)
	}
	return f
}

// accountAt returns the authority of an action for which the request has none, as in format 2. The account must be
// older than the action.
func (o Requests) accountAt(name string, atMs int64) *review.Authority {
	if u := o.d.Users.User(name); u != nil {
		atMs = min(atMs, u.CreatedMs)
	}
	return &review.Authority{User: name, CreatedMs: atMs}
}

// author is holder for the author. A request can wait for its review longer than the token of a pipeline lasts.
func (o Requests) author(r *review.Request) (Caller, *fault.Error) {
	return o.holder(r, cmp.Or(r.AuthorAs, o.accountAt(r.Author, r.CreatedMs)), !r.Direct)
}

// holder returns the caller with an authority, or why it could no longer publish r. `mayExpire` accepts an expired token.
func (o Requests) holder(r *review.Request, as *review.Authority, mayExpire bool) (Caller, *fault.Error) {
	u := o.d.Users.User(as.User)
	if u == nil || u.CreatedMs != as.CreatedMs || u.Disabled() {
		return Caller{}, lapse("the user %s was deleted or disabled", as.User)
	}
	holder := *u
	if as.Token != "" {
		holder.Token = o.d.Users.APITokens.Get(as.Token)
		if mayExpire && holder.Token != nil && holder.Token.Expired(clock.Millis(o.d.Clock)) {
			holder.Token = nil
		} else if holder.Token == nil || o.d.Users.Current(&holder) == nil {
			return Caller{}, lapse("the API token of %s was revoked or has expired", as.User)
		}
	}
	c := Caller{d: o.d, mode: signedIn, user: &holder}
	if action, of := o.missingOwn(c, r, ActPublish); of != nil {
		return Caller{}, lapse("%s", fault.TextOf(c.denial(action, *of)))
	}
	return c, nil
}

// recheck returns a request as it would be published now. If it is stale or has lost its authority, recheck calls end instead.
func (o Requests) recheck(ctx context.Context, c Caller, r *review.Request) (*following, error) {
	f, err := o.loadAndFollow(ctx, r)
	if err != nil {
		return nil, err
	}
	if reason := cmp.Or(o.lapsed(r), f.staleFault()); reason != nil {
		return nil, o.end(ctx, c, r, reason)
	}
	if f.items[0].InCreated && !o.d.Namespaces.Created(r.Namespace) {
		return nil, o.end(ctx, c, r, deletedNamespace(r.Namespace))
	}
	return f, nil
}

// isTriedOnSome reports whether a request for all clients was published as a canary first, which is still running.
func (o Requests) isTriedOnSome(r *review.Request) bool {
	if r.Status != review.Published || r.Items[0].Gray != "" {
		return false
	}
	return o.starter(o.d.Configs.Item(r.Key(&r.Items[0])).Gray(r.Canary)) == r
}

// publish builds one command from a stored request, and consumes the request with it.
func (o Requests) publish(ctx context.Context, c Caller, r *review.Request) error {
	if o.isTriedOnSome(r) {
		ch := canaryPromotion(r.Key(&r.Items[0]), r.Canary, config.Note{})
		ch.Summary = r.Title
		_, err := Configs(o).promote(ctx, c, ch, false)
		return err
	}
	if r.Status == review.Open {
		state := "open: another user must approve it first"
		if f, err := o.loadAndFollow(ctx, r); err == nil && f.whyStale() != "" {
			state = "stale: " + f.whyStale() + "; update it in the console, or withdraw it and open a new one"
		}
		return fault.New(fault.Conflict, "request %d is %s", r.ID, state).WithCode(review.CodeState)
	}
	if r.Status == review.Published { // while its changes are in effect, the goal counts as reached
		const refusal = "request %d is published, but its changes are no longer in effect; open a new request to make them again"
		return fault.New(fault.Conflict, refusal, r.ID).WithCode(review.CodeState)
	}
	if r.Status != review.Approved && r.Status != review.Scheduled {
		return fault.New(fault.Conflict, "request %d is %s", r.ID, r.Status).WithCode(review.CodeState)
	}
	merged, err := o.recheck(ctx, c, r)
	if merged == nil {
		return err
	}
	// Groups of the first clients that are back would be too large once all are, and no user is there to notice that.
	if merged.items[0].Rollout != nil && c.user == nil {
		if f := o.d.Observe(ctx, []config.Key{r.Key(&r.Items[0])}, nil).Reconnecting(); f != nil {
			return f
		}
	}
	err = o.commitFollowing(ctx, c, r, merged)
	f := permanent(err)
	if f == nil || lacksClients(f) {
		return err
	}
	switch f.Code {
	case review.CodeState, rollout.CodeChanged:
		return err
	case CodeOtherCanary:
		if c.user != nil { // can try again later
			return err
		}
	}
	return o.end(ctx, c, r, f)
}

// commitFollowing makes the changes of a request, on the condition that they replace the versions with which they were merged. If
// another change comes first, it merges them again.
func (o Requests) commitFollowing(ctx context.Context, c Caller, r *review.Request, f *following) error {
	const codeOvertaken fault.Code = "overtaken"
	return o.d.untilCurrent(ctx, codeOvertaken, func() (err error) {
		if !o.isCurrent(f) {
			if f, err = o.loadAndFollow(ctx, r); err != nil {
				return err
			}
		}
		if stale := f.staleFault(); stale != nil {
			return stale
		}
		a, err := Configs(o).admit(ctx, byRequest(r), requested(f.Request, f.items)...)
		if err != nil {
			return err
		}
		a.by.caller = c
		a.grouping = asChangeSet
		if err = Configs(o).commit(ctx, &a); fault.CodeOf(err) != config.CodeCAS {
			return err
		}
		if err := o.d.Strong(ctx); err != nil {
			return err
		}
		if !o.isCurrent(f) {
			return fault.New(fault.Conflict, "a configuration of request %d was published meanwhile", r.ID).WithCode(codeOvertaken)
		}
		return err
	})
}

// end closes a request that can't be published, as stale or failed, and returns the reason. One that can still be
// updated stays open. A stored request can be published but not closed, because that took two commands in format 2. If the
// history shows its changes, end closes it as published and returns nil.
func (o Requests) end(ctx context.Context, c Caller, r *review.Request, reason *fault.Error) error {
	const searched = 200 // enough, because a request is closed within seconds after its configuration changes
	list, err := o.d.Configs.Versions.List(ctx, r.Key(&r.Items[0]), 0, searched)
	if err != nil {
		return err
	}
	a := review.Action{Name: review.ActFailed, Text: reason.Text, Updates: r.Updates, IfUpdates: true}
	result := error(reason)
	if reason.Code == config.CodeCAS {
		a.Name = review.ActStale
	}
	a.Text = excerpt.Shorten(a.Text, review.MaxText)
	for i := range list {
		// Imported history may contain another server's request with the same ID.
		v := &list[i]
		namesRequest := v.Request == r.ID && v.Revision > r.Items[0].Base
		plausible := v.User == r.Author || v.GrayName != ""
		if namesRequest && plausible && r.Status != review.Open {
			a = review.Action{Name: review.ActPublished, Set: v.Set}
			result = nil
		}
	}
	if a.Name == review.ActStale && o.IsStale(r) && !o.isDue(r) {
		return result
	}
	if _, err := o.d.Requests.Act(ctx, c.reviewActor(), r.ID, a); err != nil && fault.CodeOf(err) != review.CodeState {
		return err
	}
	return result
}
