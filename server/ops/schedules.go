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
		for _, r := range o.d.Requests.All() {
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

// inputs returns the immutable values on which it depends whether an approved request can be published.
func (o Requests) inputs(r *review.Request) []any {
	if r.Status == review.Open {
		return nil
	}
	all := []any{r, o.d.accessOf(r.Namespace).RequireRollout}
	for i := range r.Items {
		k := r.Key(&r.Items[i])
		all = append(all, o.d.Configs.Item(k))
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
	case o.lapsed(r) != nil, examine && r.Status != review.Open:
		return true
	}
	return o.isDue(r) && r.BlockedNotice() != missedNotice(r)
}

func missedNotice(r *review.Request) string {
	return "The server could not publish this at " + utcTime(r.PublishMs) + ". Publish it now, or schedule it again."
}

func waitingNotice(r *review.Request) string {
	return fmt.Sprintf("The rollout that %s scheduled for %s has no healthy clients that it can tell apart. The server retries until %s.",
		r.Author, utcTime(r.PublishMs), utcTime(r.PublishMs+maxDelay.Milliseconds()))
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
	err := o.compareBases(ctx, r)
	if err != nil {
		return err
	}
	if f := cmp.Or(o.lapsed(r), o.changed(r, nil)); f != nil {
		err = o.end(ctx, Caller{}, r, f)
	} else if o.isDue(r) && !o.IsMissed(r) {
		err = o.publish(ctx, Caller{}, r)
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

// reportBlocked comments once on a schedule that can't run as it is, which notifies its author.
func (o Requests) reportBlocked(ctx context.Context, r *review.Request) error {
	if r.Status != review.Scheduled {
		return nil
	}
	text, err := o.whyBlocked(ctx, r)
	if err != nil {
		return err
	}
	return o.comment(ctx, r, text)
}

// comment records why a schedule is blocked, unless `text` is empty or was recorded last.
func (o Requests) comment(ctx context.Context, r *review.Request, text string) error {
	text = excerpt.Shorten(text, review.MaxText)
	if text == "" || text == r.BlockedNotice() {
		return nil
	}
	_, err := o.d.Requests.Act(ctx, review.Actor{}, r.ID, review.Action{Name: review.ActBlocked, Text: text})
	return err
}

// whyBlocked explains why a schedule can't run, without quoting its contents. It returns "" if it can.
func (o Requests) whyBlocked(ctx context.Context, r *review.Request) (string, error) {
	lead := fmt.Sprintf("The change that %s scheduled for %s can't be published: ", r.Author, utcTime(r.PublishMs))
	if o.IsMissed(r) {
		return missedNotice(r), nil
	}
	if o.IsStale(r) {
		return lead + "it is stale. Update the request.", nil
	}
	items, err := o.load(ctx, r)
	if err != nil {
		return "", err
	}
	want := requested(r, items)
	for i := range want {
		ch := &want[i]
		crowded := ch.Rollout != nil && mustBeAlone(o.d.Configs.Item(ch.Key), ch.Key, 0) != nil
		replaced := ch.Gray != nil && Configs(o).current(ch.Key, ch.gray()).Revision() != ch.IfRevision
		if crowded || replaced {
			return lead + "another canary is in its way.", nil
		}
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
