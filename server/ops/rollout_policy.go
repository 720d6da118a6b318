package ops

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// CodeRollout means that a change must be made as a guarded rollout.
const CodeRollout fault.Code = "rolloutRequired"

// Suggests reports whether the console preselects a guarded rollout in a namespace.
func (o Rollouts) Suggests(namespace string) bool {
	return o.IsDefault(namespace) || o.d.accessOf(namespace).RequireRollout
}

// IsRequired reports whether skipping a rollout, or its remaining steps, can be an emergency in a namespace.
func (o Rollouts) IsRequired(namespace string) bool {
	access := o.d.accessOf(namespace)
	return access.RequireRollout || access.RequireTest
}

// checkRequired refuses a change that goes around the rollouts that its namespace requires, unless it is an emergency.
func (o Rollouts) checkRequired(ctx context.Context, by *authority, ch *candidate) error {
	c := by.caller
	isSame := func(now Content) bool {
		differs, _ := Configs(o).differences(c, ch, now)
		return !slices.Contains(differs, "content")
	}
	skips, reconnecting := o.skipsRollout(ctx, c, ch, isSame)
	if !skips {
		return nil
	}
	if err := o.allowSkip(c, ch, reconnecting); err != nil {
		return err
	}
	isReviewedDeletion := ch.Remove && by.assumes.has(ruleApproval) // no rollout could test it, and another user approves it
	if !isReviewedDeletion && !Configs(o).namesEmergency(c, &ch.Change) {
		return c.lacksReason(CodeRollout, o.requirement(ch, reconnecting))
	}
	return c.markEmergency(&ch.Change)
}

// recheckRequired is checkRequired for the author of a request. The rule and the subscribers can be newer
// than the request. While it is unknown whether there are any, the request must wait, unless it is an emergency anyway.
func (o Rollouts) recheckRequired(ctx context.Context, r *review.Request, ch *candidate) error {
	if !o.d.accessOf(r.Namespace).RequireRollout {
		return nil
	}
	author, _ := Requests(o).author(r) // has no permissions if the request has lapsed
	isSame := func(now Content) bool { return bytes.Equal(now.v.text, ch.Content) }
	skips, reconnecting := o.skipsRollout(ctx, author, ch, isSame)
	if !skips {
		return nil
	}
	if reconnecting != nil && !r.Emergency {
		const refusal = "namespace %s requires a guarded rollout of files that have subscribers, and %s"
		return fault.New(fault.Conflict, refusal, r.Namespace, reconnecting.Text).WithCode(reconnecting.Code)
	}
	ch.Note.Emergency = true
	return o.allowSkip(author, ch, reconnecting)
}

// allowSkip returns a Denied fault unless the caller may skip the rollout. `reconnecting` is the result of skipsRollout.
func (o Rollouts) allowSkip(c Caller, ch *candidate, reconnecting *fault.Error) error {
	if c.May(auth.Emergency, auth.OfConfig(ch.Key)) {
		return nil
	}
	return fault.New(fault.Denied, "%s; only users with the permission e can skip it", o.requirement(ch, reconnecting)).WithCode(CodeRollout)
}

// requirement starts the refusal of a change that skips a required rollout.
func (o Rollouts) requirement(ch *candidate, reconnecting *fault.Error) string {
	k := ch.Key
	why := "choose it in the console, or add --rollout"
	switch running := o.active(k, ch.gray()); {
	case ch.kind == kindPromoteCanary:
		why = "this would skip its tests"
	case running != nil:
		why = fmt.Sprintf("an edit of its rollout must keep the percentage, which is %d", running.Last().Percent)
	case reconnecting != nil:
		why = reconnecting.Text
	case ch.Remove:
		why = "a deletion can't be tested while the file has subscribers"
	case Configs(o).formal(k) == nil:
		why = "a new file that has subscribers can't be tested"
	}
	return fmt.Sprintf("namespace %s requires a guarded rollout of %s: %s", k.Namespace, k.DataID, why)
}

// skipsRollout reports whether a change gives subscribers a content that the namespace wants tested first. isSame compares
// the change with the published content. The fault is that of mayHaveSubscribers.
func (o Rollouts) skipsRollout(ctx context.Context, c Caller, ch *candidate, isSame func(Content) bool) (bool, *fault.Error) {
	k := ch.Key
	access := o.d.accessOf(k.Namespace)
	if access.RequireTest && ch.kind == kindPromoteCanary && o.active(k, ch.gray()) != nil {
		return true, nil
	}
	if !access.RequireRollout {
		return false, nil
	}
	now := Configs(o).current(k, "")
	isOfAI := c.standIn != nil // MCP servers and agents have no rollouts
	switch {
	case ch.restarts, isOfAI:
		return false, nil
	case now.v == nil && (ch.Remove || !access.RequireTest):
		return false, nil
	case access.Exempts(Configs(o).writerOf(c, &ch.Change)):
		return false, nil
	case now.v != nil && ch.kind == kindPublish && isSame(now):
		return false, nil
	}
	return o.mayHaveSubscribers(ctx, k)
}

// mayHaveSubscribers is false only if it is a fact that no client subscribes to k. If the only doubt is that clients may
// still be reconnecting after a start, the fault says so.
func (o Rollouts) mayHaveSubscribers(ctx context.Context, k config.Key) (_ bool, reconnecting *fault.Error) {
	observation := o.d.Observe(ctx, []config.Key{k}, nil)
	if len(observation.Clients)+len(observation.Missing) > 0 {
		return true, nil
	}
	reconnecting = observation.Reconnecting()
	return reconnecting != nil, reconnecting
}

// withDigests returns the last event of a rollout with the MD5s of its canaries.
func (o Rollouts) withDigests(r *rollout.Record, e rollout.Event) rollout.Event {
	facts := e.Facts()
	for _, k := range r.Keys() {
		g := o.d.Configs.Item(k).Gray(r.Name)
		if g == nil {
			return e
		}
		facts.Digests = append(facts.Digests, g.Digest())
	}
	e.Evidence = &facts
	return e
}

// warnOfGaps warns the caller of what a rollout that starts can't see. The console's review has said that already.
func warnOfGaps(c Caller, r *rollout.Record) {
	if c.from.Via == journal.ByConsole {
		return
	}
	for _, s := range r.Events[0].Facts().Sees {
		if s.Gap != "" || s.NoSeries {
			c.warn("%s", strings.TrimSuffix(s.String(), "."))
		}
	}
}

// Sees returns what the rollout of an open request would see. It returns nothing for other requests, or if the caller
// couldn't start that rollout now.
func (o Requests) Sees(ctx context.Context, c Caller, id uint64) []rollout.Coverage {
	r, err := o.find(c, id)
	if err != nil || r.Status.IsClosed() || r.Items[0].Gray == "" {
		return nil
	}
	items, err := o.load(ctx, r)
	if err != nil || items[0].Rollout == nil {
		return nil
	}
	keys := make([]config.Key, len(r.Items))
	for i := range keys {
		keys[i] = r.Key(&r.Items[i])
	}
	preview, _ := Rollouts(o).Preview(ctx, c, keys, items[0].Rollout) // Blockers reports what is in the way
	return preview.Sees
}

// RolledBack returns the event with which the rollout of a request went back, by itself or by a user. It is nil if that
// hasn't happened, or the caller may not see it.
func (o Requests) RolledBack(c Caller, q *review.Request) *rollout.Event {
	if q.Status != review.Published || q.Items[0].Gray == "" && q.Canary == "" {
		return nil
	}
	isOfRequest := func(r *rollout.Record) bool { return r.Plan != nil && r.Authority.Request == q.ID && c.seesRollout(r) }
	for _, r := range o.d.Rollouts.Select(isOfRequest) {
		if r = Rollouts(o).shown(c, r); r.Last().State.WentBack() {
			return r.Last()
		}
	}
	return nil
}
