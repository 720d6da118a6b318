package ops

import (
	"cmp"
	"context"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/approval"
)

// Requires reports whether changes in a namespace require an approval.
func (o Requests) Requires(namespace string) bool {
	return o.d.Requests != nil && o.d.Requests.Requires(namespace)
}

// checkApproval refuses a change that lacks the approval that its namespace requires, unless the caller may skip it. It
// then marks the change as an emergency.
func (o Configs) checkApproval(c Caller, ch *Change) error {
	k := ch.Key
	if !Requests(o).Requires(k.Namespace) {
		return nil
	}
	if ch.Gray != nil && (ch.Remove && o.formal(k) != nil || !ch.Remove && o.d.Requests.WasApproved(k, config.MD5(ch.Content))) {
		return nil
	}
	if !c.May(auth.Emergency, auth.OfConfig(k)) {
		return fault.New(fault.Denied, "changes in namespace %s require an approval: request one in the console, "+
			"with POST /nacre/v1/requests or with nacre apply --request; only users with the permission e can publish without it", k.Namespace).
			WithCode(approval.CodeRequired)
	}
	reason := cmp.Or(strings.TrimSpace(ch.Note.Comment), strings.TrimSpace(c.from.Reason))
	if reason == "" && c.from.Via == journal.ByConsole {
		return fault.New(fault.Invalid, "changes in namespace %s require an approval; to publish without it, enter the reason", k.Namespace).
			WithCode(approval.CodeReason)
	}
	ch.Note.Emergency, ch.Note.Comment = true, reason
	return nil
}

// NewRequest is a request to open.
type NewRequest struct {
	Namespace string
	// Title is the reason for the changes, at most config.MaxComment characters.
	Title string
	// PublishMs is when to publish, 0 for no fixed time.
	PublishMs int64
	// Direct schedules the changes without an approval. It needs the same permissions as publishing them now.
	Direct bool
	// Reuse returns an open request with the same changes, if there is one, instead of opening another.
	Reuse   bool
	Changes []Change
}

// Open opens a request. Its changes pass the same checks as if they were made now, except for the approval.
func (o Requests) Open(ctx context.Context, c Caller, n NewRequest) (*review.Request, error) {
	d := &approval.Draft{Namespace: n.Namespace, Title: n.Title, PublishMs: n.PublishMs, Direct: n.Direct}
	for _, ch := range n.Changes {
		if ch.Remove && ch.Gray != nil {
			return nil, fault.New(fault.Invalid, "stopping a canary needs no request")
		}
		if n.Direct {
			ch.Note.Comment = n.Title
		}
		if err := Configs(o).admit(ctx, c, &ch, !n.Direct); err != nil {
			return nil, err
		}
		d.Items, d.Emergency = append(d.Items, ch.setItem()), d.Emergency || ch.Note.Emergency
	}
	if n.Reuse {
		access, _ := c.access(auth.View)
		d.Reuse = func(r *review.Request) bool { return approval.Allows(access, auth.View, r) == nil }
	}
	by := journal.Actor{IP: c.from.IP}
	if c.user != nil { // never a claimed name, under which authors could approve their own changes
		by.User = c.user.Name
	}
	return o.d.Requests.Ask(ctx, by, d)
}
