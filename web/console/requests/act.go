package requests

import (
	"cmp"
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
)

// doReveal is the action that shows the page with its secrets.
const doReveal = "reveal"

// Fields of the decision.
const (
	fieldText = "text"
	// fieldPublish publishes a request once it is approved.
	fieldPublish = "publish"
)

// act executes the action in the form field "do".
func (v *view) act() error {
	r, err := v.Ops.Requests.Get(v.Caller(), v.Revision("id"))
	if err != nil {
		return err
	}
	w, do := views.TextsIn(v.Words), v.Value("do")
	if do == "" && v.Value(fieldPublish) != "" {
		do = review.ActApprove
	}
	hasTime := v.Ctx.FormValue(page.FieldPublishAt) != ""
	if do == ops.ActPublish && hasTime {
		do = review.ActSchedule
	}
	ctx := v.Ctx.UserContext()
	said := map[string]string{
		review.ActApprove: w.Approved, review.ActReject: w.Rejected, review.ActWithdraw: w.Withdrawn,
		review.ActSchedule: w.Scheduled, review.ActCancel: w.Canceled,
		review.ActComment: w.Commented, review.ActUpdate: w.Updated, ops.ActPublish: w.Published,
	}[do]
	updates, noUpdates := v.NumberCondition("updates")
	a := review.Action{Name: do, Text: v.typed(fieldText), Updates: uint32(updates), IfUpdates: noUpdates == nil}
	a.PublishMs = page.FormTime(v.Ctx, page.FieldPublishAt)
	switch {
	case do == doReveal:
		return v.render(fiber.StatusOK, r, refusal{})
	case said == "":
		return v.NotFound()
	case do == review.ActComment: // it decides nothing, so it needs no condition
		a.Side = v.Ctx.FormValue("side")
		a.Item, _ = strconv.Atoi(v.Ctx.FormValue("item"))
		a.Line, _ = strconv.Atoi(v.Ctx.FormValue("line"))
		if a.Text = cmp.Or(v.typed(lineField(a.Item, a.Side, a.Line)), a.Text); a.Text == "" && a.Item == 0 {
			return v.render(fiber.StatusBadRequest, r, refusal{comment: w.CommentMissing})
		}
	case noUpdates != nil:
		return v.refuse(r.ID, noUpdates)
	case (hasTime || do == review.ActSchedule) && a.PublishMs == 0:
		return v.render(fiber.StatusBadRequest, r, refusal{time: w.TimeMissing})
	}
	after, err := v.Ops.Requests.Act(ctx, v.Caller(), r.ID, a)
	if err == nil && do == review.ActApprove && after.Status != review.Scheduled && v.Ctx.FormValue(fieldPublish) != "" {
		said = w.Published
		_, err = v.Ops.Requests.Act(ctx, v.Caller(), r.ID, review.Action{Name: ops.ActPublish, Updates: a.Updates, IfUpdates: true})
	}
	if err != nil {
		return v.refuse(r.ID, err)
	}
	if said == w.Published {
		said = v.publishedText(r)
	}
	return v.Done(v.address(r), i18n.Fill(said, strconv.FormatUint(r.ID, 10)), "")
}

// publishedText returns the message that says what publishing a request has done.
func (v *view) publishedText(r *review.Request) string {
	w := views.TextsIn(v.Words)
	// All changes of a request have the same plan, so it is enough to load the last.
	last, err := v.Ops.Requests.Proposals(v.Ctx.UserContext(), v.Caller(), r.ID, len(r.Items)-1, false)
	switch {
	case err == nil && last[0].Rollout != nil:
		return w.StartedRollout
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
