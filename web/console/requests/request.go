package requests

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/approval"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// lateAfter is the delay after which a scheduled change counts as published late.
const lateAfter = time.Minute

// find returns the approval request identified by the HTTP request. It returns a NotFound fault if the user may not
// view it.
func (v *view) find() (*review.Request, error) {
	id := v.Revision("id")
	r := v.Requests.Get(id)
	if r == nil || approval.Allows(v.Access(), auth.View, r) != nil {
		return nil, fault.New(fault.NotFound, "request %d not found", id)
	}
	return r, nil
}

func (v *view) show() error {
	r, err := v.find()
	if err != nil {
		return err
	}
	return v.render(fiber.StatusOK, r, "")
}

// render shows a request. problem is the reason why an action failed, "" for none.
func (v *view) render(status int, r *review.Request, problem string) error {
	w := views.TextsIn(v.Words)
	number := strconv.FormatUint(r.ID, 10)
	v.Namespace = r.Namespace // shown in the page layout
	m := views.Request{
		Page: v.Frame(i18n.Fill(w.Heading, number), page.PathRequests), Texts: w, Heading: strings.TrimSuffix(i18n.Fill(w.Heading, number)+": "+r.Title, ": "),
		Text: r.Author + " · " + v.NamespaceName(r.Namespace), Created: v.Moment(r.CreatedMs), State: stateOf(w, r.Status), Problem: problem,
		Action: pathRequest, Hidden: [][2]string{{"id", number}},
		Reason:    components.Field{Name: "text", Label: w.ReviewReason, Value: v.Ctx.FormValue("text"), MaxLength: strconv.Itoa(review.MaxText)},
		PublishAt: page.TimeField(v.Ctx, "publishAt", w.PublishAt),
	}
	v.describe(&m, r)
	items, err := v.Requests.Items(v.Ctx.UserContext(), r)
	if err != nil {
		return err
	}
	keys := make([]config.Key, len(items))
	for i := range items {
		keys[i] = items[i].Key()
	}
	clients := v.Ops.Clients.SyncCounts(v.Ctx.UserContext(), v.Caller(), keys)
	first, from := v.position(r)
	left := textview.MaxDiffRows
	for i := range items {
		if n := clients[i].Listeners; n > 0 {
			m.Clients = append(m.Clients, views.Clients{Name: items[i].Key().DataID, Number: v.Count(n)})
		}
		if i+1 < first {
			continue
		}
		item, next, err := v.item(r, i, &items[i], from)
		if err != nil {
			return err
		}
		from = 0
		if left <= 0 && item.Diff.Message == "" { // the page is full: show a summary and a link to the diff
			if item.Keys != nil {
				item.Keys = &history.Keys{Summary: item.Keys.Summary}
			}
			m.Items = append(m.Items, continued(w, r, i+1, 0, item))
			continue
		}
		if len(r.Items) > 1 {
			textview.Limit(&item.Diff, &left)
		}
		if next == 0 {
			m.Items = append(m.Items, item)
			continue
		}
		item.Diff.Truncated = ""
		m.Items = append(m.Items, item)
		item.Keys, item.Attributes = nil, nil
		m.Items = append(m.Items, continued(w, r, i+1, next, item))
	}
	m.Comments = v.comments(r, 0, "", 0)
	m.Comment = v.commentForm(r, 0, "", 0, w.AddComment)
	return v.RenderStatus(status, views.RequestPage(m))
}

// position returns where the page starts: the number of the configuration (starting at 1) and the line in its diff
// (starting at 0). Requests with many changes span several pages.
func (v *view) position(r *review.Request) (number, line int) {
	number, _ = strconv.Atoi(v.Value("change"))
	if number < 1 || number > len(r.Items) {
		return 1, 0
	}
	line, _ = strconv.Atoi(v.Value("from"))
	return number, max(line, 0)
}

// address returns the URL of the current page of a request.
func (v *view) address(r *review.Request) string {
	number, line := v.position(r)
	return positionURL(r, number, line)
}

func positionURL(r *review.Request, number, line int) string {
	if number == 1 && line == 0 {
		return page.RequestURL(r.ID)
	}
	return fmt.Sprintf("%s&change=%d&from=%d", page.RequestURL(r.ID), number, line)
}

// continued replaces the diff of a configuration with a link to the page that starts with this diff.
func continued(w *views.Texts, r *review.Request, number, line int, item views.Item) views.Item {
	item.Href = positionURL(r, number, line)
	item.Diff = components.Diff{Left: item.Diff.Left, Right: item.Diff.Right, Message: w.MoreLines}
	return item
}

// describe adds the state of a request and the actions that the user can take.
func (v *view) describe(m *views.Request, r *review.Request) {
	w := m.Texts
	note := func(format, value string) {
		if value != "" {
			m.Notes = append(m.Notes, i18n.Fill(format, value))
		}
	}
	if r.Status == review.Rejected {
		note(w.RejectedBy, r.Reviewer)
	} else {
		note(w.ApprovedBy, r.Reviewer)
	}
	note(w.Because, r.Reason)
	if r.Emergency {
		m.Notes = append(m.Notes, w.Emergency)
	} else if r.Direct {
		m.Notes = append(m.Notes, w.Direct)
	}
	if r.PublishMs > 0 && !r.Status.IsClosed() {
		m.Publish = v.Moment(r.PublishMs)
	}
	if late := time.Duration(r.ClosedMs-r.PublishMs) * time.Millisecond; r.Status == review.Published && r.PublishMs > 0 && r.ClosedBy == "" && late > lateAfter {
		note(w.Late, v.Words.Time.For(late.Round(time.Second)))
	}
	if r.Set != "" {
		m.SetHref = page.PathChangeSet + "?" + url.Values{"set": {r.Set}}.Encode()
	}
	if r.Status.IsClosed() {
		return
	}
	mayWrite, own := approval.Allows(v.Auth.AccessOf(v.User), auth.Write, r) == nil, r.IsAuthor(v.User.Name)
	m.Withdraw = own || v.IsAdmin()
	if r.Status == review.Open {
		if m.Review = v.canReview(r); own {
			m.WhyNot = w.NeedsOther
		} else if !mayWrite {
			m.WhyNot = w.NeedsWrite
		}
		return
	}
	m.PublishNow, m.Schedule, m.Cancel = mayWrite, mayWrite, mayWrite && r.Status == review.Scheduled
}

// item shows the change to one configuration. It compares with the version that the request is based on, even if
// the configuration has changed since. The diff starts at line `from`. If it is too long for one page, `next` is
// the line where it continues, otherwise 0.
func (v *view) item(r *review.Request, i int, change *config.SetItem, from int) (item views.Item, next int, err error) {
	w, k := views.TextsIn(v.Words), change.Key()
	item = views.Item{Icon: "edit", Change: w.Edits, Href: page.ConfigURL(k, page.TabContent), DataID: k.DataID, Group: k.Group}
	before, after, typ := textview.Side{Name: w.Nothing}, textview.Side{Name: w.Nothing}, config.TypeText
	var old *config.Version
	if base := r.Items[i].Base; base != 0 {
		if old, err = v.Configs.Versions.At(v.Ctx.UserContext(), k, "", base); err != nil {
			return item, 0, err
		}
		if old != nil && old.After != nil {
			before, typ = textview.Side{Name: i18n.Fill(w.Before, page.RevisionName(base)), Content: old.After.Content}, old.After.Type
		}
	} else {
		item.Icon, item.Change = "plus", w.Creates
	}
	if p := change.Publish; p != nil {
		after = textview.Side{Name: w.After, Content: p.Content}
		if typ = textview.TypeOf(p.Type, k, p.Content); p.Gray == nil && (r.Items[i].Base == 0 || old != nil && old.After != nil) {
			was, wasType, now := config.Attributes{}, "", p.Attributes
			if old != nil {
				was, wasType = old.After.Attributes, config.KnownType(old.After.Type)
			}
			now.Copy(p.Keep, &was)
			kind := [3]string{v.Words.Parts.Type, wasType, config.KnownType(now.Type)}
			if rows := textview.Pairs(v.Request, append([][3]string{kind}, configview.AttributePairs(v.Words, &was, &now)...)); rows != nil {
				item.Attributes = &history.Keys{Summary: history.TextsIn(v.Words).Attributes, Rows: rows}
			}
		}
		if p.Gray != nil {
			item.Icon, item.Canary = "canary", i18n.Fill(w.Canary, rollout.Describe(v.Words, p.Gray.Rule))
		}
	} else {
		item.Icon, item.Change = "deleted", w.Deletes
	}
	v.Secrets.HideAll = v.Configs.Secrets.IsSecret(k) || old != nil && old.After.IsSecret() || change.Publish != nil && change.Publish.IsSecret()
	next = textview.ComparePart(v.Request, &item.Difference, before, after, textview.Options{
		Type: typ, Start: from, Files: textview.Files{Address: positionURL(r, i+1, 0), Name: k.DataID, Number: i + 1},
	})
	v.addComments(&item.Diff, r, i+1)
	return item, next, nil
}

// addComments adds the comments on the lines of a configuration, and the links to comment on each line.
func (v *view) addComments(d *components.Diff, r *review.Request, number int) {
	w := views.TextsIn(v.Words)
	d.CommentLabel = w.CommentOnLine
	open, address := v.Ctx.Query("at"), v.address(r)
	if v.IsWrite() { // a comment was refused: show its form again
		open = v.Ctx.FormValue("item") + "-" + v.Ctx.FormValue("side") + "-" + v.Ctx.FormValue("line")
	}
	for i := range d.Sections {
		rows := d.Sections[i].Rows
		for j := range rows {
			row := &rows[j]
			side, text := review.SideNew, row.RightNo
			if row.Op == "del" {
				side, text = review.SideOld, row.LeftNo
			}
			line, _ := strconv.Atoi(text)
			row.Comments = v.comments(r, number, side, line)
			at := fmt.Sprintf("%d-%s-%d", number, side, line)
			row.CommentHref = address + "&at=" + at + "#comment"
			if at == open {
				form := v.commentForm(r, number, side, line, w.AddComment)
				form.Text.Autofocus = true
				form.Cancel, form.CancelHref = w.CloseForm, address
				row.Form = &form
			}
		}
	}
}

func (v *view) comments(r *review.Request, item int, side string, line int) (list []components.Comment) {
	for _, c := range r.Comments {
		if c.Item == item && c.Side == side && c.Line == line {
			list = append(list, components.Comment{User: c.User, Text: c.Text, Time: v.Moment(c.AtMs)})
		}
	}
	return list
}

func (v *view) commentForm(r *review.Request, item int, side string, line int, button string) components.CommentForm {
	first, from := v.position(r) // to return to the same page
	name := fmt.Sprintf("comment-%d-%s-%d", item, side, line)
	return components.CommentForm{
		Action: pathRequest, CSRF: v.CSRF(), Button: button,
		Hidden: [][2]string{
			{"id", strconv.FormatUint(r.ID, 10)}, {"do", review.ActComment}, {"item", strconv.Itoa(item)}, {"side", side}, {"line", strconv.Itoa(line)},
			{"change", strconv.Itoa(first)}, {"from", strconv.Itoa(from)},
		},
		Text: components.Field{Name: name, Label: views.TextsIn(v.Words).Comment, Value: v.Ctx.FormValue(name), Required: true, MaxLength: strconv.Itoa(review.MaxText)},
	}
}

// act executes the action in the form field "do".
func (v *view) act() error {
	r, err := v.find()
	if err != nil {
		return err
	}
	w, do := views.TextsIn(v.Words), v.Ctx.FormValue("do")
	by := review.Actor{User: v.User.Name, IP: v.Actor().IP}
	if do != review.ActComment && (do != review.ActWithdraw || !r.IsAuthor(v.User.Name) && !v.IsAdmin()) {
		for i := range r.Items {
			if err := v.RequireWrite(auth.OfConfig(r.Key(&r.Items[i]))); err != nil {
				return v.render(fiber.StatusForbidden, r, v.ErrorText(err))
			}
		}
	}
	ctx, text := v.Ctx.UserContext(), strings.ReplaceAll(strings.TrimSpace(v.Ctx.FormValue("text")), "\r\n", "\n")
	said := map[string]string{
		review.ActApprove: w.Approved, review.ActReject: w.Rejected, review.ActWithdraw: w.Withdrawn, review.ActSchedule: w.Scheduled, review.ActCancel: w.Canceled,
		review.ActComment: w.Commented, "publish": w.Published,
	}[do]
	to := v.address(r)
	switch a := (review.Action{Name: do, Text: text}); do {
	case "publish":
		_, err = v.Requests.Publish(ctx, by, r.ID)
	case review.ActApprove, review.ActReject:
		var after *review.Request
		after, err = v.Requests.Review(ctx, by, r.ID, do == review.ActApprove, text)
		if err == nil && after.Status == review.Approved && v.Ctx.FormValue("publish") != "" {
			said = w.Published
			_, err = v.Requests.Publish(ctx, by, r.ID)
		}
	case review.ActComment:
		a.Side = v.Ctx.FormValue("side")
		a.Item, _ = strconv.Atoi(v.Ctx.FormValue("item"))
		a.Line, _ = strconv.Atoi(v.Ctx.FormValue("line"))
		a.Text = strings.ReplaceAll(strings.TrimSpace(v.Ctx.FormValue(fmt.Sprintf("comment-%d-%s-%d", a.Item, a.Side, a.Line))), "\r\n", "\n")
		_, err = v.Requests.Act(ctx, by, r.ID, a)
	case review.ActSchedule:
		if a.PublishMs = page.FormTime(v.Ctx, "publishAt"); a.PublishMs == 0 {
			return v.render(fiber.StatusBadRequest, r, w.TimeMissing)
		}
		_, err = v.Requests.Act(ctx, by, r.ID, a)
	case review.ActWithdraw, review.ActCancel:
		_, err = v.Requests.Act(ctx, by, r.ID, a)
	default:
		return v.NotFound()
	}
	if err != nil {
		if status := page.StatusOf(err); status != fiber.StatusInternalServerError {
			return v.render(status, v.Requests.Get(r.ID), v.ErrorText(err))
		}
		return err
	}
	return v.Done(to, i18n.Fill(said, strconv.FormatUint(r.ID, 10)), "")
}
