package ops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// maxDelay is how late a schedule is still published, for example after a restart. After that, a user must decide.
const maxDelay = 15 * time.Minute

// Run publishes scheduled requests when they are due, reports those that are blocked, and closes those that have lost their
// authority, until ctx ends. Only the leader may run it, as the system. On error, it calls `failed` and retries.
func (o Requests) Run(ctx context.Context, c Caller, failed func(error)) error {
	const retryDelay = 5 * time.Second
	if c.mode != system {
		return errLogin
	}
	retry := make(map[uint64]time.Time)
	examined := make(map[uint64][]any)
	for {
		all := o.d.Requests.All()
		slices.SortFunc(all, dueOrder)
		for _, r := range all {
			if r.Status.IsClosed() {
				delete(examined, r.ID)
				delete(retry, r.ID)
				continue
			}
			if clock.Mono().Before(retry[r.ID]) {
				continue
			}
			inputs := o.inputs(r)
			err := o.tend(ctx, r.ID, !slices.Equal(inputs, examined[r.ID]))
			if err != nil && ctx.Err() == nil {
				retry[r.ID] = clock.Mono().Add(retryDelay)
				if !lacksClients(err) {
					failed(fmt.Errorf("request %d: %w", r.ID, err))
				}
				continue
			}
			examined[r.ID] = inputs
		}
		select {
		case <-ctx.Done():
			return nil
		case <-clock.NextTick(time.Second):
		}
	}
}

// inputs returns the immutable values on which it depends whether a request can be published.
func (o Requests) inputs(r *review.Request) []any {
	all := []any{r, o.period(), o.d.accessOf(r.Namespace).RequireRollout}
	for i := range r.Items {
		k := r.Key(&r.Items[i])
		all = append(all, o.d.Configs.Item(k))
		if r.Status != review.Scheduled { // only a schedule reports what else is in its way
			continue
		}
		for _, other := range o.d.Requests.Pending(k) {
			all = append(all, other)
		}
		if base, inherits := stages.BaseOf(k); inherits {
			all = append(all, o.d.Configs.Item(base))
		}
		for _, rule := range o.d.Rules.Rules(k) {
			all = append(all, rule)
		}
	}
	return all
}

func (o Requests) isDue(r *review.Request) bool {
	return r.Status == review.Scheduled && r.PublishMs <= clock.Millis(o.d.Clock)
}

// IsMissed reports whether the time of a schedule has passed so long ago, or before its restore, that the server no longer publishes it.
func (o Requests) IsMissed(r *review.Request) bool {
	isLate := clock.Millis(o.d.Clock)-r.PublishMs > maxDelay.Milliseconds()
	return r.Status == review.Scheduled && (isLate || r.PublishMs == r.MissedMs)
}

// needsAction reports whether the leader has anything to do for a request.
func (o Requests) needsAction(r *review.Request, examine bool) bool {
	switch {
	case r == nil || r.Status.IsClosed():
		return false
	case o.lapsed(r) != nil, examine && (r.Status == review.Scheduled || o.IsStale(r)):
		return true
	}
	return o.isDue(r) && !isNoticed(r, missedNotice(r))
}

// isNoticed reports whether the server's last notice on a request has a text. A stored notice may have its times in another form.
func isNoticed(r *review.Request, text string) bool {
	return clock.ReplaceTimes(r.BlockedNotice(), clock.Readable) == text
}

func missedNotice(r *review.Request) string {
	return "The server could not publish this at " + clock.Readable(r.PublishMs) + ". Publish it now, or schedule it again."
}

func waitingNotice(r *review.Request) string {
	return fmt.Sprintf("The rollout that %s scheduled for %s has no healthy clients that it can tell apart. The server retries until %s.",
		r.Author, clock.Readable(r.PublishMs), clock.Readable(r.PublishMs+maxDelay.Milliseconds()))
}

// tend publishes a request if it is due, or closes it if it can't be published. It returns only errors that need a retry.
// With `examine`, it also checks a request that isn't due against the current configurations and rules.
func (o Requests) tend(ctx context.Context, id uint64, examine bool) error {
	if !o.needsAction(o.d.Requests.Get(id), examine) {
		return nil
	}
	if err := o.d.Strong(ctx); err != nil { // a new leader must know what the former one did
		return err
	}
	r := o.d.Requests.Get(id)
	if !o.needsAction(r, examine) {
		return nil
	}
	var err error
	switch lapsed := o.lapsed(r); {
	case lapsed != nil:
		err = o.end(ctx, Caller{}, r, lapsed)
	case o.isDue(r) && !o.IsMissed(r):
		err = o.publishInTurn(ctx, r)
	case o.IsStale(r):
		_, err = o.recheck(ctx, Caller{}, r)
	}
	r = o.d.Requests.Get(id)
	if r == nil || r.Status.IsClosed() {
		return nil
	}
	if fault.CodeOf(err) == rollout.CodeClients {
		return cmp.Or(o.comment(ctx, r, waitingNotice(r)), err)
	}
	if err != nil && fault.CodeOf(err) != config.CodeCAS {
		return err
	}
	return o.reportBlocked(ctx, r)
}

// publishInTurn publishes a schedule that is due, unless an earlier one that conflicts with it hasn't gone out yet. That one may be
// waiting for a retry, or may have become due after Run has passed it.
func (o Requests) publishInTurn(ctx context.Context, r *review.Request) error {
	if first, err := o.firstOvertaking(ctx, r); first != nil || err != nil {
		return err
	}
	return o.publish(ctx, Caller{}, r)
}

// firstOvertaking returns an earlier schedule that will make a request stale. It is nil if there is none, or the request is stale already.
func (o Requests) firstOvertaking(ctx context.Context, r *review.Request) (*review.Request, error) {
	if o.IsStale(r) {
		return nil, nil
	}
	for i := range r.Items {
		switch list, err := o.overtaking(ctx, r, r.Key(&r.Items[i])); {
		case err != nil:
			return nil, err
		case list != nil:
			return list[0], nil
		}
	}
	return nil, nil
}

// reportBlocked comments once on a request that is stale, or on a schedule that can't run as it is. That notifies its author.
func (o Requests) reportBlocked(ctx context.Context, r *review.Request) error {
	text, err := o.whyBlocked(ctx, r)
	if err != nil {
		return err
	}
	return o.comment(ctx, r, text)
}

// comment records why a request is blocked, unless `text` is empty or was recorded last.
func (o Requests) comment(ctx context.Context, r *review.Request, text string) error {
	text = excerpt.Shorten(text, review.MaxText)
	if text == "" || isNoticed(r, text) {
		return nil
	}
	a := review.Action{Name: review.ActBlocked, Text: text}
	if r.Status != review.Scheduled {
		a.Name = review.ActComment
		if len(r.Comments) >= review.MaxComments {
			return nil
		}
	}
	_, err := o.d.Requests.Act(ctx, review.Actor{}, r.ID, a)
	return err
}

// whyBlocked explains why a request is stale, or a schedule can't run, without quoting its contents. Otherwise it returns "".
func (o Requests) whyBlocked(ctx context.Context, r *review.Request) (string, error) {
	if o.IsMissed(r) {
		return missedNotice(r), nil
	}
	f, err := o.loadAndFollow(ctx, r)
	if err != nil {
		return "", err
	}
	lead := fmt.Sprintf("The change that %s requested can't be published: ", r.Author)
	if r.PublishMs != 0 {
		lead = fmt.Sprintf("The change that %s scheduled for %s can't be published: ", r.Author, clock.Readable(r.PublishMs))
	}
	if why := f.whyStale(); why != "" {
		return lead + "it is stale. Update the request: " + why + ".", nil
	}
	if r.Status != review.Scheduled {
		return "", nil
	}
	want := requested(f.Request, f.items)
	for i := range want {
		ch := &want[i]
		if ch.Rollout != nil && mustBeAlone(f.files[i].onto, ch.Key, 0) != nil {
			return lead + "another canary is in its way.", nil
		}
	}
	switch first, err := o.firstOvertaking(ctx, r); {
	case err != nil:
		return "", err
	case first != nil:
		return lead + fmt.Sprintf("request %d is published first, and conflicts with it. Edit or withdraw one of them.", first.ID), nil
	}
	_, err = Configs(o).admit(ctx, byRequest(r), want...)
	if fault.CodeOf(err) == CodeRollout {
		return lead + "the namespace requires a guarded rollout.", nil
	}
	if permanent(err) != nil && !lacksClients(err) {
		return lead + "it breaks a validation rule.", nil
	}
	return "", err
}

// Blocked returns the schedules of a namespace ("" for all) that the caller may view, and that can't run as they are.
func (o Requests) Blocked(ctx context.Context, c Caller, namespace string) (list []*review.Request) {
	for _, r := range o.List(c, namespace, true) {
		suspect := r.BlockedNotice() != "" || o.IsStale(r) || o.IsMissed(r)
		if r.Status != review.Scheduled || !suspect {
			continue
		}
		if text, err := o.whyBlocked(ctx, r); text != "" || err != nil {
			list = append(list, r)
		}
	}
	return list
}
