// Package confirm guards changes in important namespaces. In a protected namespace, the user types its name to delete
// or to change several configurations; other buttons name it. In a namespace that requires approval, a change is
// submitted for approval unless the user gives a reason to bypass that step.
package confirm

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
)

// WantsDialog reports whether this request only asks for a form's confirmation dialog. A script sends such a
// request before it submits a form with the data-confirms attribute. The handler must then change nothing, and
// respond with Dialog or NoDialog.
func WantsDialog(r *page.Request) bool { return r.Ctx.FormValue("dialog") != "" }

// Dialog responds with the dialog that confirms a form.
func Dialog(r *page.Request, c components.Confirm) error {
	c.ID, c.CSRF, c.Words = "confirm-form", r.CSRF(), &r.Words.Parts
	return r.Render(components.ConfirmDialog(c))
}

// NoDialog responds that a form needs no confirmation.
func NoDialog(r *page.Request) error { return r.Ctx.SendStatus(http.StatusNoContent) }

// TypedField returns the field in which the user must type the given text to confirm an action.
func TypedField(r *page.Request, text string) *components.Field {
	return &components.Field{Name: "typed", Label: i18n.Fill(r.Words.Parts.TypeToConfirm, text), Required: true, Autocomplete: "off"}
}

// Deletion stands for the number of configurations in Field and Given if a form deletes any.
const Deletion = -1

// Field returns the field that confirms a change of n configurations in a namespace, nil if none is needed.
func Field(r *page.Request, ns string, n int) *components.Field {
	switch {
	case r.Ops.Requests.Requires(ns):
		return ReasonField(r, ns)
	case r.IsProtected(ns) && n != 1:
		return TypedField(r, r.NamespaceName(ns))
	}
	return nil
}

// Button returns the text of a button that changes configurations, such as "Publish to Production" for "Publish".
func Button(r *page.Request, ns, verb string) string {
	switch w := requests.TextsIn(r.Words); {
	case r.Ops.Requests.Requires(ns):
		return w.RequestApproval
	case r.IsProtected(ns):
		return i18n.Fill(w.ToNamespace, verb, r.NamespaceName(ns))
	}
	return verb
}

// Named adds a protected namespace to the text of a button, as in "Drain in Production". It ignores approvals.
func Named(r *page.Request, ns, verb string) string {
	if r.IsProtected(ns) {
		return i18n.Fill(requests.TextsIn(r.Words).InNamespace, verb, r.NamespaceName(ns))
	}
	return verb
}

// AddTo adds the confirmation required by the namespace to a dialog that deletes: a reason field or a field for
// typing the namespace's name.
func AddTo(r *page.Request, c *components.Confirm, ns string) {
	c.Reason = ReasonField(r, ns)
	if r.IsProtected(ns) && !r.Ops.Requests.Requires(ns) {
		c.RequiredText = r.NamespaceName(ns)
	}
}

// ReasonField returns the field where the user gives a reason for skipping an approval or a rollout. It returns nil if
// the namespace requires neither, or the user may not skip them.
func ReasonField(r *page.Request, ns string) *components.Field {
	f := &components.Field{Name: page.FieldReason, Value: r.Value(page.FieldReason), Autocomplete: "off", MaxLength: strconv.Itoa(config.MaxComment)}
	switch {
	case !MayBypass(r, ns):
		return nil
	case r.Ops.Requests.Requires(ns):
		w := requests.TextsIn(r.Words)
		f.Label, f.Hint = w.Reason, w.ReasonHint
	case r.Ops.Rollouts.IsRequired(ns):
		w := publish.EvidenceTextsIn(r.Words)
		f.Label, f.Hint = w.Reason, w.ReasonHint
	default:
		return nil
	}
	return f
}

// Given reports whether the user confirmed a change of n configurations; see Field. It is always true in a namespace
// that requires approval, because there a change without a reason is just submitted for approval.
func Given(r *page.Request, ns string, n int) bool {
	return n == 1 || r.Ops.Requests.Requires(ns) || isTyped(r, ns)
}

// isTyped reports whether the user typed the name of a protected namespace. It is always true for an unprotected
// namespace.
func isTyped(r *page.Request, ns string) bool {
	return !r.IsProtected(ns) || r.Ctx.FormValue("typed") == r.NamespaceName(ns)
}

// RequireTyped returns an Invalid fault unless the user typed the name of a protected namespace.
func RequireTyped(r *page.Request, ns string) error {
	if isTyped(r, ns) {
		return nil
	}
	return fault.New(fault.Invalid, "%s", i18n.Fill(r.Words.Parts.TypeToConfirm, r.NamespaceName(ns)))
}

// MayBypass reports whether the user may publish in a namespace without the approval that it requires.
func MayBypass(r *page.Request, ns string) bool {
	return r.Caller().MaySome(auth.Emergency, auth.Resource{Namespace: ns, Kind: auth.Configs})
}

// AsksApproval reports whether a configuration change must be submitted for approval. That is the case if the
// namespace requires approval and the user gave no reason to bypass it.
func AsksApproval(r *page.Request, ns string) bool {
	return r.Ops.Requests.Requires(ns) && strings.TrimSpace(r.Ctx.FormValue(page.FieldReason)) == ""
}

// AskApproval opens a request for these changes, which must be in one namespace, and redirects to its page.
func AskApproval(r *page.Request, comment string, changes ...ops.Change) error {
	return OpenRequest(r, ops.NewRequest{Title: comment, Changes: changes})
}

// OpenRequest opens a request and redirects to its page. The namespace is that of the changes.
func OpenRequest(r *page.Request, d ops.NewRequest) error {
	d.Namespace = d.Changes[0].Key.Namespace
	request, err := r.Ops.Requests.Open(r.Ctx.UserContext(), r.Caller(), d)
	if err != nil {
		return err
	}
	return Opened(r, request.ID, d.Direct, request.Existing != "")
}

// Opened redirects to the approval request or scheduled change that the user has just created, and shows a confirmation there.
// `exists` means that the request already had the user's changes.
func Opened(r *page.Request, id uint64, isSchedule, exists bool) error {
	w := requests.TextsIn(r.Words)
	text := w.Opened
	switch {
	case exists:
		text = w.Exists
	case isSchedule:
		text = w.ScheduledDone
	}
	return r.Done(page.RequestURL(id), i18n.Fill(text, strconv.FormatUint(id, 10)), "")
}
