package ops

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// NewRequest is a request to open.
type NewRequest struct {
	Namespace string
	// Title is the reason for the changes, at most config.MaxComment characters.
	Title string
	// PublishMs is when to publish, 0 for no fixed time.
	PublishMs int64
	// Direct schedules the changes without an approval. It needs the same permissions as publishing them now.
	Direct  bool
	Changes []Change
}

// Open opens a request. Its changes pass the same checks as if they were made now, except for the approval. If a request
// with the same changes and time is open, or has started their rollout, Open returns that one.
func (o Requests) Open(ctx context.Context, c Caller, n NewRequest) (Opened, error) {
	if err := cmp.Or(checkTitle(n.Title), o.checkChanges(&n), c.checkTokenLasts(n.PublishMs)); err != nil {
		return Opened{}, err
	}
	switch running, err := o.findRollingOut(ctx, c, &n); {
	case err != nil:
		return Opened{}, err
	case running != nil:
		return o.existing(ctx, c, running, &n), nil
	}
	r, items, err := o.compose(ctx, c, &n)
	if err != nil {
		return Opened{}, err
	}
	contents, err := encodeItems(items)
	if err != nil {
		return Opened{}, err
	}
	typed := slices.ContainsFunc(items, func(it storedItem) bool { return it.Typed != "" })
	r, isNew, err := o.openOnce(ctx, c, r, contents, typed)
	if err != nil {
		return Opened{}, err
	}
	if !isNew {
		return o.existing(ctx, c, r, &n), nil
	}
	return Opened{Request: c.shownRequest(r)}, nil
}

func checkTitle(title string) error {
	if count := utf8.RuneCountInString(title); count > config.MaxComment {
		return fault.New(fault.Invalid, "the comment has %d characters, at most %d are allowed", count, config.MaxComment)
	}
	return nil
}

// compose checks the changes of a new request. It returns the request without a number, and its changes as they are stored.
func (o Requests) compose(ctx context.Context, c Caller, n *NewRequest) (*review.Request, []storedItem, error) {
	want := slices.Clone(n.Changes)
	for i := range want {
		want[i].Note.Comment = n.Title
	}
	by := authority{caller: c, mode: modeStore}
	if !n.Direct {
		by.assumes = only(ruleApproval)
	}
	a, err := Configs(o).admit(ctx, by, want...)
	if err != nil {
		o.d.Configs.CountRefusal()
		return nil, nil, err
	}
	r := &review.Request{Namespace: n.Namespace, Title: n.Title, PublishMs: n.PublishMs, Direct: n.Direct}
	items := make([]storedItem, len(want))
	for i := range a.changes {
		ch := &a.changes[i]
		if ch.Note.Emergency {
			r.Emergency = n.Direct    // any other request gets its approval
			r.Title = ch.Note.Comment // with the reason
		}
		if !n.Direct {
			r.Title = cmp.Or(r.Title, ch.Summary)
		}
		item, err := o.describe(c, ch, &items[i])
		if err != nil {
			return nil, nil, err
		}
		r.Items = append(r.Items, item)
	}
	return r, items, nil
}

// checkChanges returns a fault unless the changes fit into one request.
func (o Requests) checkChanges(n *NewRequest) error {
	if len(n.Changes) == 0 {
		return fault.New(fault.Invalid, "the request has 0 configurations, must have 1 to %d", review.MaxItems)
	}
	seen := make(map[config.Key]bool, len(n.Changes))
	for i := range n.Changes {
		ch := &n.Changes[i]
		if ch.StopsCanary() {
			return fault.New(fault.Invalid, "stopping a canary needs no request")
		}
		if seen[ch.Key] || ch.Key.Namespace != n.Namespace {
			return fault.New(fault.Invalid, "%s occurs twice, or is in another namespace", ch.Key)
		}
		seen[ch.Key] = true
	}
	return Rollouts(o).checkTogether(n.Changes)
}

// checkTokenLasts refuses a schedule that would fail, because the caller's API token has expired by then. 0 is no time.
func (c Caller) checkTokenLasts(publishMs int64) error {
	if c.user == nil || c.user.Token == nil || !c.user.Token.Expired(publishMs) {
		return nil
	}
	const refusal = "the API token %q expires before %s, so the change would not be published; use a token that lasts longer"
	return fault.New(fault.Invalid, refusal, c.user.Token.Name, utcTime(publishMs))
}

// lacking returns the first configuration of a request on which the caller may not do an action, nil if there is none.
func (c Caller) lacking(action string, r *review.Request) *auth.Resource {
	if c.May(action, auth.Resource{Namespace: r.Namespace, Kind: auth.Configs}) {
		return nil
	}
	for i := range r.Items {
		if of := auth.OfConfig(r.Key(&r.Items[i])); !c.May(action, of) {
			return &of
		}
	}
	return nil
}

func (c Caller) mayAll(action string, r *review.Request) bool { return c.lacking(action, r) == nil }

// shownRequest returns a request without what could confirm a guess of a secret that the caller may not read.
func (c Caller) shownRequest(r *review.Request) *review.Request {
	if r == nil || c.mayAll(auth.Read, r) {
		return r
	}
	shown := *r
	shown.Items = slices.Clone(r.Items)
	for i := range shown.Items {
		it := &shown.Items[i]
		it.MD5 = c.shownMD5(r.Key(it), "\x00request", r.ID, it.MD5)
	}
	if r.Status == review.Failed && !strings.HasPrefix(r.Reason, noLongerValid) {
		shown.Reason = "the server refused the changes; the details need the permission to read secrets"
	}
	return &shown
}

// Get returns a request. It returns a NotFound fault unless the caller may view all its configurations.
func (o Requests) Get(c Caller, id uint64) (*review.Request, error) {
	r, err := o.find(c, id)
	return c.shownRequest(r), err
}

func (o Requests) find(c Caller, id uint64) (*review.Request, error) {
	if r := o.d.Requests.Get(id); r != nil && c.mayAll(auth.View, r) {
		return r, nil
	}
	return nil, fault.New(fault.NotFound, "request %d not found, or you lack the permission v for its configurations", id)
}

// List returns the requests that the caller may view, newest first: of a namespace or, for "", of all.
func (o Requests) List(c Caller, namespace string, onlyOpen bool) (list []*review.Request) {
	for _, r := range o.d.Requests.All() {
		skipped := onlyOpen && r.Status.IsClosed()
		if r.Namespace == cmp.Or(namespace, r.Namespace) && !skipped && c.mayAll(auth.View, r) {
			list = append(list, c.shownRequest(r))
		}
	}
	return list
}
