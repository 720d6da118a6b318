package ops

import (
	"bytes"
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// CodeApproval means that a change needs an approval.
const CodeApproval fault.Code = "approvalRequired"

// Requires reports whether changes in a namespace require an approval.
func (o Requests) Requires(namespace string) bool {
	return o.d.Requests != nil && o.d.Requests.Requires(namespace)
}

// Policies returns the namespaces that require an approval and that the caller may see, sorted.
func (o Requests) Policies(c Caller) []string {
	return slices.DeleteFunc(o.d.Requests.Policies(), func(id string) bool { return !c.SeesNamespace(id) })
}

// IsUsed reports whether the caller can see a namespace that requires approvals, a request, or a scheduled change.
func (o Requests) IsUsed(c Caller) bool {
	mayView := func(r *review.Request) bool { return c.mayAll(auth.View, r) }
	return slices.ContainsFunc(o.d.Requests.All(), mayView) || len(o.Policies(c)) > 0
}

// SetPolicy is for administrators; see review.Service.SetPolicy. A policy outlasts its namespace.
func (o Requests) SetPolicy(ctx context.Context, c Caller, namespace string, required bool) error {
	if c.mode == anonymous {
		return fault.New(fault.Denied, "only an administrator who is signed in can change this; use the console")
	}
	if err := c.allowAdmin(); err != nil {
		return err
	}
	if required && !o.Requires(namespace) { // with a mistyped ID, the namespace that was meant would stay unprotected
		if err := Namespaces(o).require(ctx, c, namespace); err != nil {
			return err
		}
	}
	return o.d.Requests.SetPolicy(ctx, c.reviewActor(), namespace, required)
}

// checkApproval refuses a change that lacks the approval that its namespace requires, unless it is an emergency.
// A single change of a canary can use an approval; see candidate.approval.
func (o Configs) checkApproval(ctx context.Context, c Caller, ch *candidate) error {
	k := ch.Key
	requests := Requests(o)
	if !requests.Requires(k.Namespace) {
		return nil
	}
	// Stopping a canary returns its clients to what they had. Stopping one that has no configuration deletes it for them.
	if ch.kind == kindStopCanary && (o.formal(k) != nil || requests.starter(o.d.Configs.Item(k).Gray(ch.gray())) != nil) {
		return nil
	}
	if ch.continuesRollout() && Rollouts(o).covers(Rollouts(o).active(k, ch.gray())) {
		return nil
	}
	if ch.Gray != nil && !ch.Remove && ch.single {
		approval, err := requests.approvalFor(ctx, c, ch)
		if err != nil {
			return err
		}
		if approval != nil {
			ch.approval = approval
			return nil
		}
	}
	writer := o.writerOf(c, &ch.Change)
	if o.d.accessOf(k.Namespace).Exempts(writer) {
		return nil
	}
	if !c.May(auth.Emergency, auth.OfConfig(k)) {
		if writer != "" {
			return notExempt(k.Namespace, writer)
		}
		return fault.New(fault.Denied, "changes in namespace %s require an approval: request one in the console, "+
			"with POST /nacre/v1/requests, or by adding --request to your put, set, rm, apply or rollback command; "+
			"only users with the permission e can publish without it", k.Namespace).
			WithCode(CodeApproval)
	}
	if !o.namesEmergency(c, &ch.Change) {
		return c.lacksReason(CodeApproval, "changes in namespace "+k.Namespace+" require an approval: request one, as with --request")
	}
	return c.markEmergency(&ch.Change)
}

// starter returns the request that published a running canary as it is now, nil if there is none. g may be nil.
// The approval of a guarded rollout covers only its own steps.
func (o Requests) starter(g *config.Gray) *review.Request {
	if g == nil || Rollouts(o).active(g.Key, g.Name) != nil {
		return nil
	}
	for _, r := range o.d.Requests.All() {
		publishedCanary := r.Status == review.Published && r.Set == ""
		if !publishedCanary || r.Key(&r.Items[0]) != g.Key {
			continue
		}
		// Stored requests of format 2 name no canary, so the MD5 must do until the first change.
		isUnnamed := r.Canary == "" && r.Items[0].MD5 == config.MD5(g.Content)
		if isUnnamed || r.Canary == g.Name && r.CanaryRevision == g.Revision {
			return r
		}
	}
	return nil
}

// approvalFor returns the request whose approval covers publishing or promoting a canary, nil if there is none. That is
// the request that started this canary, or an unused one that changes nothing but this content.
func (o Requests) approvalFor(ctx context.Context, c Caller, ch *candidate) (*review.Request, error) {
	if err := o.d.Strong(ctx); err != nil {
		return nil, err
	}
	g := o.d.Configs.Item(ch.Key).Gray(cmp.Or(ch.Replaces, ch.gray()))
	running := o.starter(g)
	for _, r := range o.d.Requests.All() {
		usable := r.Reviewer != "" && (r == running || r.Status == review.Approved)
		publishesOnlyKey := len(r.Items) == 1 && !r.Items[0].Remove && r.Key(&r.Items[0]) == ch.Key
		if !usable || !publishesOnlyKey || o.lapsed(r) != nil {
			continue
		}
		it, err := o.approvedChange(ctx, r, g)
		if err != nil {
			return nil, err
		}
		if it == nil || !o.mayCompare(c, ch, r, it) || !it.publishes(&ch.Change) {
			continue
		}
		if r == running {
			if g.Name == ch.gray() { // fails if the canary is stopped meanwhile
				ch.IfRevision = cmp.Or(ch.IfRevision, g.Revision)
			}
			return r, nil
		}
		if it.Rule != nil || !it.changesAttributes(Configs(o).formal(ch.Key)) {
			return r, nil
		}
	}
	return nil, nil
}

// approvedChange returns the only change of a request with the content that its approval covers now, nil if it covers none. If the
// request is published, g is the canary that it has started, which may have been merged. That is covered until the configuration changes.
func (o Requests) approvedChange(ctx context.Context, r *review.Request, g *config.Gray) (*storedItem, error) {
	items, err := o.load(ctx, r)
	if err != nil {
		return nil, err
	}
	if r.Status != review.Published {
		f, err := o.follow(ctx, r, items)
		if err != nil || f.files[0].stale != "" {
			return nil, err
		}
		return &f.items[0], nil
	}
	now := o.d.Configs.Item(g.Key)
	if now == nil || !Configs(o).isAsAt(now.Formal, r.Items[0].Base) && Rollouts(o).newer(now, g) != 0 {
		return nil, nil
	}
	items[0].content = g.Content
	return &items[0], nil
}

// mayCompare reports whether the caller may learn that a change equals that of a request. A match must not confirm a
// guess of a secret, neither the caller's nor the author's.
func (o Requests) mayCompare(c Caller, ch *candidate, r *review.Request, it *storedItem) bool {
	if c.reads(ch.Key) {
		return true
	}
	typed := Configs(o).typedSecrets(c, ch)
	if r.Status == review.Published && (typed == "" || ch.kind == kindPromoteCanary) {
		return true
	}
	return typed == it.Typed && (typed == "" || r.Author == c.Name())
}

// publishes reports whether a request has the content of a change and, if it asks for a rollout, its plan.
func (it *storedItem) publishes(ch *Change) bool {
	if it.Rollout != nil && !reflect.DeepEqual(it.Rollout, ch.Rollout) {
		return false
	}
	return bytes.Equal(it.content, ch.Content) && it.Attributes.EncryptedDataKey == ch.EncryptedDataKey
}
