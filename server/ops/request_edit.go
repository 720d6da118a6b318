package ops

// This file lets an editor open the change of a request, and put the result into that request or into a new one.

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// RequestedSecret is the placeholder for a secret of the request that is being edited; see Change.Edits.
const RequestedSecret = mask.Changed

// RequestText is the change of one configuration in a request, as an editor opens it.
type RequestText struct {
	Request *review.Request
	// Text has RequestedSecret for each secret that the request changes, and the usual placeholders for the others.
	Text       []byte
	Attributes config.Attributes
	// Gray is the name of the running canary that the change replaces, "" for none. Base is the revision of that canary, or else of the
	// configuration, from which the text was made.
	Gray string
	Base uint64
	// IsCanary and IsRollout say how the request is published. Neither changes attributes.
	IsCanary, IsRollout bool

	content Content
	stored  *storedItem
	// changed has the attributes that the request changes.
	changed config.Fields
}

// MayEdit reports whether the caller may edit a request: as its author while it waits, and as a new request once it was closed
// without being published.
func (o Requests) MayEdit(c Caller, r *review.Request) bool {
	return o.editRefusal(c, r) == nil && o.liveSuccessor(r) == nil
}

func (o Requests) editRefusal(c Caller, r *review.Request) error {
	switch of := c.lacking(auth.Write, r); {
	case r.Status == review.Published:
		return fault.New(fault.Conflict, "request %d is published", r.ID).WithCode(review.CodeState)
	case !r.Status.IsClosed() && r.Author != c.Name():
		return fault.New(fault.Denied, "only %s, the author of request %d, can edit it", r.Author, r.ID)
	case of != nil:
		return c.denial(auth.Write, *of)
	}
	return nil
}

// Text returns what a request asks for the configuration k, on today's file unless it is stale. It fails
// unless the caller may edit the request.
func (o Requests) Text(ctx context.Context, c Caller, id uint64, k config.Key) (*RequestText, error) {
	r, err := o.find(c, id)
	if err != nil {
		return nil, err
	}
	if err := o.editRefusal(c, r); err != nil {
		return nil, err
	}
	i := slices.IndexFunc(r.Items, func(it review.Item) bool { return r.Key(&it) == k && !it.Remove })
	if i < 0 {
		return nil, fault.New(fault.NotFound, "request %d has no content for %s", r.ID, k)
	}
	f, err := o.loadAndFollow(ctx, r)
	if err != nil {
		return nil, err
	}
	it := &f.items[i]
	p, base, mine, err := o.proposal(ctx, f.Request, i, it)
	if err != nil {
		return nil, err
	}
	t := &RequestText{
		Request: c.shownRequest(r), Attributes: p.After, Base: p.Base, IsCanary: it.Rule != nil && it.Rollout == nil,
		IsRollout: it.Rollout != nil, content: mine, stored: it, changed: p.After.Differ(&p.Before),
	}
	t.Attributes.Type = config.KnownType(p.Type)
	if t.IsCanary && Configs(o).current(k, it.Gray).v != nil {
		t.Gray, t.Base, base = it.Gray, it.GrayBase, Content{}
		if v, err := Configs(o).Version(ctx, c, k, it.Gray, it.GrayBase); err == nil && v != nil && v.After != nil {
			base = v.After.Content
		}
	}
	// Which secrets are unchanged would confirm a guess, in the request or in the canary.
	if !c.reads(k) && (it.Typed != "" || t.Gray != "") {
		t.content = mine.withCurrentSecrets(base, Configs(o).current(k, t.Gray))
		base = Content{}
	}
	t.Text = mine.marked(base)
	return t, nil
}

// marked returns a pending content for an editor; see RequestText.Text. `base` may be zero.
func (c Content) marked(base Content) []byte {
	switch {
	case !c.IsSecret() && !base.IsSecret():
		return c.v.secrets.Rules().MarkChanged(c.version(), base.version())
	case base.v != nil && bytes.Equal(base.clear(), c.clear()):
		return []byte(mask.Placeholder)
	}
	return []byte(RequestedSecret)
}

// withCurrentSecrets returns a pending content with the secrets of `now` in place of those that it has from `base`, so that
// editing it brings back no secret that was replaced since.
func (c Content) withCurrentSecrets(base, now Content) Content {
	if base.v == nil || now.v == nil || slices.ContainsFunc([]Content{c, base, now}, Content.IsSecret) {
		return c
	}
	rules := c.v.secrets.Rules()
	edit := now.editAgainst(rules.HideUnchanged(c.version(), base.version()))
	edit.Past = mask.OnlyFrom(base.version())
	if text, err := rules.Resolve(edit); err == nil {
		return c.withText(text)
	}
	return c
}

// secrets returns the version whose values RequestedSecret stands for. It is zero for a nil t, and for a content that is secret
// as a whole.
func (t *RequestText) secrets() mask.Version {
	if t == nil || t.content.IsSecret() {
		return mask.Version{}
	}
	return t.content.version()
}

// IsRequestedWhole reports whether a text only stands for the content of a request, which is secret as a whole.
func IsRequestedWhole(text []byte) bool { return string(bytes.TrimSpace(text)) == RequestedSecret }

// resolveRequestedWhole gives a change the whole content of the request that it edits, unless the caller would then see it without
// the permission to read.
func (o Configs) resolveRequestedWhole(c Caller, ch *Change) error {
	if !c.reads(ch.Key) && !o.proposed(&ch.PublishRequest).IsSecret() {
		return hiddenFault(ch.Key, "the content of the request is secret; keep the tag "+config.TagSecret+", or enter a new content")
	}
	ch.Content = ch.Edits.content.clear()
	return nil
}

// keptGuess returns storedItem.Typed for a change that takes secrets from the request that it edits, which may be guesses. It
// returns "" for any other change.
func (ch *candidate) keptGuess(c Caller) string {
	t := ch.Edits
	if t == nil || !bytes.Contains(ch.known, []byte(RequestedSecret)) || c.reads(ch.Key) && t.stored.Typed == "" {
		return ""
	}
	return config.MD5(fmt.Appendln(bytes.Clone(ch.known), t.Request.ID, t.Request.Updates))
}

// Has reports whether the request already has a change, as far as an editor can tell.
func (t *RequestText) Has(ch *Change) bool {
	sameAttributes := t.stored.Rule != nil || t.Attributes.Differ(&ch.Attributes)&DraftFields == 0
	return sameAttributes && ch.IfRevision == t.Base && bytes.Equal(ch.Content, t.Text)
}

// edit implements Resolve. An edit that changes nothing leaves the approval.
func (o Requests) edit(ctx context.Context, c Caller, r *review.Request, ch Change) error {
	if t := ch.Edits; t != nil && t.Has(&ch) && !o.IsStale(r) && !r.Status.IsClosed() {
		return r.CheckUpdates(review.Action{IfUpdates: true, Updates: t.Request.Updates})
	}
	if err := o.completeEdit(r, &ch); err != nil {
		return err
	}
	return o.update(ctx, c, r, &ch)
}

// completeEdit checks that the request and the configuration are as the editor knew them, and adds what an editor doesn't show.
func (o Requests) completeEdit(r *review.Request, ch *Change) error {
	t := ch.Edits
	if t == nil {
		return nil
	}
	if err := r.CheckUpdates(review.Action{IfUpdates: true, Updates: t.Request.Updates}); err != nil {
		return err
	}
	if now := Configs(o).current(ch.Key, ch.gray()).Revision(); now != ch.IfRevision {
		return conflict("%s has revision %d, not %d", ch.Key, now, ch.IfRevision)
	}
	ch.Gray = nil // the request keeps its clients
	if t.stored.Rule != nil {
		ch.Attributes, ch.Keep = t.stored.Attributes, t.stored.Keep
	} else {
		ch.Copy(t.changed&^DraftFields, &t.Attributes)
	}
	return nil
}

// Continuation is a new request with the changes of a closed one.
type Continuation struct {
	// ID is the number of the closed request.
	ID    uint64
	Title string
	// PublishMs is when to publish. If it is 0, a request that needs no approval is published now.
	PublishMs int64
	// Edited replaces the change of one configuration, and may be nil.
	Edited *Change
}

// NeedsApprovalAgain reports whether the continuation of a closed request waits for an approval.
func (o Requests) NeedsApprovalAgain(r *review.Request) bool {
	return !r.Direct || o.Requires(r.Namespace)
}

// Continue opens a request of the caller with the changes of one that was closed without being published, and links the two. The
// changes keep their clients. Those that aren't edited follow their files, as in any request.
func (o Requests) Continue(ctx context.Context, c Caller, n Continuation) (Opened, error) {
	if err := o.d.Strong(ctx); err != nil {
		return Opened{}, err
	}
	closed, err := o.find(c, n.ID)
	if err != nil {
		return Opened{}, err
	}
	if err := o.checkContinuation(c, closed, &n); err != nil {
		return Opened{}, err
	}
	r := &review.Request{
		Namespace: closed.Namespace, Title: n.Title, PublishMs: n.PublishMs, Direct: !o.NeedsApprovalAgain(closed), Follows: closed.ID,
	}
	var stored []storedItem
	if r.Items, stored, err = o.continuedItems(ctx, c, closed, n.Edited); err != nil {
		return Opened{}, err
	}
	contents, err := encodeItems(stored)
	if err != nil {
		return Opened{}, err
	}
	if next := o.liveSuccessor(closed); next != nil {
		return o.repeatedContinuation(ctx, c, next, r)
	}
	if r.Direct && r.PublishMs == 0 {
		r.PublishMs = clock.Millis(o.d.Clock)
	}
	typed := slices.ContainsFunc(stored, func(it storedItem) bool { return it.Typed != "" })
	r, isNew, err := o.openOnce(ctx, c, r, contents, typed)
	if err != nil {
		return Opened{}, err
	}
	if !isNew {
		return o.existing(ctx, c, r, &NewRequest{Title: n.Title}), nil
	}
	return Opened{Request: c.shownRequest(r)}, nil
}

func (o Requests) checkContinuation(c Caller, closed *review.Request, n *Continuation) error {
	if !closed.Status.IsClosed() {
		return fault.New(fault.Conflict, "request %d is %s", closed.ID, closed.Status).WithCode(review.CodeState)
	}
	if err := o.editRefusal(c, closed); err != nil {
		return err
	}
	// Only an editor has compared a change with today's file.
	isAllEdited := n.Edited != nil && len(closed.Items) == 1
	if n.PublishMs == 0 && !o.NeedsApprovalAgain(closed) && !isAllEdited {
		const refusal = "a schedule of several configurations, or of a deletion, needs a new time"
		return fault.New(fault.Invalid, refusal).WithCode(review.CodeTime)
	}
	if err := checkTitle(n.Title); err != nil {
		return err
	}
	return c.checkTokenLasts(n.PublishMs)
}

// continuedItems returns the changes of a closed request for a new one. `edited` may be nil.
func (o Requests) continuedItems(ctx context.Context, c Caller, r *review.Request, edited *Change) ([]review.Item, []storedItem, error) {
	items := r.Items
	stored, err := o.load(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	if edited != nil {
		ch := *edited
		if err := o.completeEdit(r, &ch); err != nil {
			return nil, nil, err
		}
		if items, stored, err = o.revised(ctx, c, r, &ch); err != nil {
			return nil, nil, err
		}
	}
	forgetEarlier(stored)
	return items, stored, nil
}

// repeatedContinuation returns the request that continues a closed one, if the caller has opened it with the changes of r.
// A caller who may not read secrets gets the refusal in any case, because a match could confirm a guess.
func (o Requests) repeatedContinuation(ctx context.Context, c Caller, next, r *review.Request) (Opened, error) {
	isSame := slices.Equal(next.Items, r.Items) && (r.PublishMs == 0 || r.PublishMs == next.PublishMs)
	if !isSame || next.Author != c.Name() || !c.mayAll(auth.Read, next) {
		const refusal = "request %d already continues request %d"
		return Opened{}, fault.New(fault.Conflict, refusal, next.ID, r.Follows).WithCode(review.CodeState)
	}
	return o.existing(ctx, c, next, &NewRequest{Title: r.Title}), nil
}

// Rebased returns the changes of a request on today's files, for a review. A change is nil if it is stale, or if
// comparing it could confirm a guess of a secret.
func (o Requests) Rebased(ctx context.Context, c Caller, id uint64) ([]*Change, error) {
	r, err := o.find(c, id)
	if err != nil {
		return nil, err
	}
	f, err := o.loadAndFollow(ctx, r)
	if err != nil {
		return nil, err
	}
	list := make([]*Change, len(f.items))
	for i := range f.items {
		k, it := r.Key(&r.Items[i]), &f.items[i]
		if f.files[i].stale != "" || it.Typed != "" && !c.reads(k) {
			continue
		}
		p, _, after, err := o.proposal(ctx, f.Request, i, it)
		if err != nil {
			return nil, err
		}
		list[i] = &Change{PublishRequest: config.PublishRequest{Key: k, Attributes: p.After}, From: after, Remove: r.Items[i].Remove}
	}
	return list, nil
}
