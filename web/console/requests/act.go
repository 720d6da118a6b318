package requests

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/confirm"
)

// The actions of the page that review.Action lacks.
const (
	// doReveal shows the page with its secrets.
	doReveal = "reveal"
	// doEdit opens the change in fieldEdit in the editor.
	doEdit = "edit"
	// doContinue opens a closed request again, if it has nothing to edit.
	doContinue = "continue"
)

// Fields of the decision.
const (
	fieldText = "text"
	// fieldPublish publishes a request once it is approved.
	fieldPublish = "publish"
	// fieldEdit is the number of a change, from 1.
	fieldEdit = "edit"
)

// action returns the name of the action that the pressed button and the fields ask for.
func (v *view) action() string {
	switch do := v.Value("do"); {
	case do == "" && v.Value(fieldPublish) != "":
		return review.ActApprove
	case do == "" && v.Value(fieldEdit) != "":
		return doEdit
	case do == ops.ActPublish && v.hasTime():
		return review.ActSchedule
	default:
		return do
	}
}

func (v *view) hasTime() bool { return v.Ctx.FormValue(page.FieldPublishAt) != "" }

// act saves the comments of the form, and executes its action. After a refusal, the page has what isn't saved yet.
func (v *view) act() error {
	r, err := v.Ops.Requests.Get(v.Caller(), v.Revision("id"))
	if err != nil {
		return err
	}
	w := views.TextsIn(v.Words)
	updates, noUpdates := v.NumberCondition("updates")
	a := review.Action{Name: v.action(), Text: v.typed(fieldText), Updates: uint32(updates), IfUpdates: noUpdates == nil}
	a.PublishMs = page.FormTime(v.Ctx, page.FieldPublishAt)
	v.unsent = v.typedAtLines()
	hasLineComments := len(v.unsent) > 0
	if a.Name == doReveal {
		return v.reveal(r)
	}
	if err := v.saveLineComments(r); err != nil {
		return v.refuse(r.ID, err)
	}
	switch {
	case a.Name == review.ActComment && a.Text == "" && !hasLineComments:
		return v.render(fiber.StatusBadRequest, r, refusal{comment: w.CommentMissing})
	case a.Name == review.ActComment, a.Name == doEdit: // they decide nothing, so they need no condition
		a.IfUpdates = false
	case noUpdates != nil:
		return v.refuse(r.ID, noUpdates)
	case (v.hasTime() || a.Name == review.ActSchedule) && a.PublishMs == 0:
		return v.render(fiber.StatusBadRequest, r, refusal{time: w.TimeMissing})
	}
	if err := v.execute(r, a); err != nil {
		return v.refuse(r.ID, err)
	}
	return nil
}

// execute takes an action, and redirects to its result.
func (v *view) execute(r *review.Request, a review.Action) error {
	ctx, w := v.Ctx.UserContext(), views.TextsIn(v.Words)
	done := func(text string) error {
		return v.Done(v.address(r), i18n.Fill(text, strconv.FormatUint(r.ID, 10)), "")
	}
	switch a.Name {
	case review.ActComment:
		if err := v.comment(r, a); err != nil {
			return err
		}
		if a.Updates < r.Updates { // the comment ends the offer to show the update
			return v.Done(sinceURL(r, uint64(a.Updates)), i18n.Fill(w.Commented, strconv.FormatUint(r.ID, 10)), "")
		}
		return done(w.Commented)
	case doEdit:
		return v.edit(r, a)
	case doContinue:
		return v.openAgain(r, a)
	case review.ActDismiss:
		if err := v.comment(r, a); err != nil {
			return err
		}
		if err := v.Ops.Requests.Dismiss(ctx, v.Caller(), r.ID); err != nil {
			return err
		}
		return done(w.Dismissed)
	}
	after, err := v.Ops.Requests.Act(ctx, v.Caller(), r.ID, a)
	if err == nil && a.Name == review.ActApprove && after.Status != review.Scheduled && v.Ctx.FormValue(fieldPublish) != "" {
		a = review.Action{Name: ops.ActPublish, Updates: a.Updates, IfUpdates: true}
		_, err = v.Ops.Requests.Act(ctx, v.Caller(), r.ID, a)
	}
	switch {
	case err != nil:
		return err
	case a.Name == ops.ActPublish:
		return done(v.publishedText(r))
	}
	return done(map[string]string{
		review.ActApprove: w.Approved, review.ActReject: w.Rejected, review.ActWithdraw: w.Withdrawn,
		review.ActSchedule: w.Scheduled, review.ActCancel: w.Canceled, review.ActUpdate: w.Updated,
	}[a.Name])
}

// comment saves the text of an action that takes none, if there is one.
func (v *view) comment(r *review.Request, a review.Action) error {
	if err := a.Check(); err != nil || a.Text == "" {
		return err
	}
	_, err := v.Ops.Requests.Act(v.Ctx.UserContext(), v.Caller(), r.ID, review.Action{Name: review.ActComment, Text: a.Text})
	return err
}

func (v *view) edit(r *review.Request, a review.Action) error {
	number, _ := strconv.Atoi(v.Value(fieldEdit))
	if number < 1 || number > len(r.Items) {
		return fault.New(fault.Invalid, "request %d has no configuration %d", r.ID, number)
	}
	if err := v.comment(r, a); err != nil {
		return err
	}
	return v.Redirect(page.EditRequestURL(r.ID, r.Key(&r.Items[number-1])))
}

func (v *view) openAgain(r *review.Request, a review.Action) error {
	if err := v.comment(r, review.Action{Text: a.Text}); err != nil {
		return err
	}
	next := ops.Continuation{ID: r.ID, Title: r.Title, PublishMs: a.PublishMs}
	opened, err := v.Ops.Requests.Continue(v.Ctx.UserContext(), v.Caller(), next)
	if err != nil {
		return err
	}
	return confirm.Opened(v.Request, opened.ID, opened.Direct, opened.Existing != "")
}

// reveal shows the page with its secrets, and with all that was typed.
func (v *view) reveal(r *review.Request) error {
	v.reveals = true
	err := v.render(fiber.StatusOK, r, refusal{})
	if err != nil {
		v.reveals = false
		return v.refuse(r.ID, err)
	}
	return nil
}

// publishedText returns the message that says what publishing a request has done.
func (v *view) publishedText(r *review.Request) string {
	w := views.TextsIn(v.Words)
	// All changes of a request have the same plan, so it is enough to load the last.
	last, err := v.Ops.Requests.Proposals(v.Ctx.UserContext(), v.Caller(), r.ID, len(r.Items)-1, false)
	switch {
	case err == nil && last[0].Rollout != nil:
		return w.StartedRollout
	case err == nil && editsCanary(r, &last[0]):
		return w.UpdatedCanary
	case slices.ContainsFunc(r.Items, func(it review.Item) bool { return it.Gray == "" }):
		return w.Published
	default:
		return w.StartedCanary
	}
}

// refuse shows the request as it is now, with the reason why an action has failed.
func (v *view) refuse(id uint64, err error) error {
	now, _ := v.Ops.Requests.Get(v.Caller(), id)
	switch status := page.StatusOf(err); {
	case now == nil, status == fiber.StatusInternalServerError:
		return err
	case fault.CodeOf(err) == review.CodeTime:
		return v.render(status, now, refusal{time: publish.DecisionTextsIn(v.Words).TimeWrong})
	default:
		return v.render(status, now, refusal{problem: v.ErrorText(err)})
	}
}

// typed returns the text of a field for a comment.
func (v *view) typed(field string) string {
	return strings.ReplaceAll(strings.TrimSpace(v.Ctx.FormValue(field)), "\r\n", "\n")
}
