package requests

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/stageview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// doReveal is the action that shows the page with its secrets.
const doReveal = "reveal"

// lateAfter is the delay after which a scheduled change counts as published late.
const lateAfter = time.Minute

func (v *view) show() error {
	r, err := v.Ops.Requests.Get(v.Caller(), v.Revision("id"))
	if err != nil {
		return err
	}
	if v.Value(paramShown) != "" {
		return v.refresh(r)
	}
	return v.render(fiber.StatusOK, r, "")
}

// newModel returns the parts of a request's page that don't depend on its contents.
func (v *view) newModel(r *review.Request, problem string) views.Request {
	w := views.TextsIn(v.Words)
	number := strconv.FormatUint(r.ID, 10)
	v.Namespace = r.Namespace // shown in the page layout
	return views.Request{
		Page: v.Frame(i18n.Fill(w.Heading, number), page.PathRequests), Texts: w, Heading: i18n.Fill(w.Heading, number) + ": " + configview.RequestTitle(v.Request, r),
		Text:    i18n.Fill(w.RequestedBy, r.Author, v.NamespaceName(r.Namespace), v.Moment(r.CreatedMs).Relative),
		Created: v.Moment(r.CreatedMs), State: v.stateOf(r), Problem: problem,
		Action: pathRequest, Hidden: [][2]string{{"id", number}, {"updates", updatesOf(r)}}, ClientsTitle: w.Clients,
		Reason:    components.Field{Name: "text", Label: w.ReviewReason, Value: v.Ctx.FormValue("text"), MaxLength: strconv.Itoa(review.MaxText)},
		PublishAt: page.TimeField(v.Ctx, page.FieldPublishAt, w.PublishAt),
	}
}

// addClients lists the configurations of a request that have clients. It returns the number of clients of the first one.
func (v *view) addClients(m *views.Request, r *review.Request) int {
	keys := make([]config.Key, len(r.Items))
	for i := range keys {
		keys[i] = r.Key(&r.Items[i])
	}
	clients := v.Ops.Clients.SyncCounts(v.Ctx.UserContext(), v.Caller(), keys)
	for i, k := range keys {
		if n := clients[i].Listeners; n > 0 {
			m.Clients = append(m.Clients, views.Clients{Name: k.DataID, Number: v.Count(n), Href: page.ConfigURL(k, page.TabClients)})
		}
	}
	return clients[0].Listeners
}

// render shows a request. problem is the reason why an action failed, "" for none.
func (v *view) render(status int, r *review.Request, problem string) error {
	m := v.newModel(r, problem)
	w := m.Texts
	if problem == "" { // a refresh would reset the refused input
		follow(&m, r, updatesOf(r))
	}
	first, from := v.position(r)
	proposals, err := v.Ops.Requests.Proposals(v.Ctx.UserContext(), v.Caller(), r.ID, first-1, v.IsWrite() && v.Value("do") == doReveal)
	if err != nil {
		return err
	}
	v.describe(&m, r, proposals[0].Rollout != nil)
	clients := v.addClients(&m, r)
	left := textview.MaxDiffRows
	for i := first - 1; i < len(r.Items); i++ {
		k := r.Key(&r.Items[i])
		p := &proposals[i+1-first]
		if p.Hidden {
			if m.Secrets = w.SecretsHidden; v.Caller().May(auth.Read, auth.OfConfig(k)) {
				m.Reveal = &components.Reveal{Action: v.address(r) + "&do=" + doReveal, CSRF: v.CSRF(), Text: components.SecretTextsIn(v.Words).Reveal}
			}
		}
		item, next := v.item(r, i, p, from)
		from = 0
		if left > 0 {
			if item.Origin, err = stageview.Origin(v.Request, p.Origin); err != nil {
				return err
			}
		}
		if left <= 0 && item.Diff.Message == "" { // the page is full: show a summary and a link to the diff
			if item.Keys != nil {
				item.Keys = &components.Keys{Summary: item.Keys.Summary}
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
		item.Keys, item.Attributes, item.Origin = nil, nil, nil
		m.Items = append(m.Items, continued(w, r, i+1, next, item))
	}
	if err := v.addChecks(&m, r); err != nil {
		return err
	}
	m.Summary, m.Comments = v.summary(r, &m.Items[0], &proposals[0], clients), v.comments(r, 0, "", 0)
	m.Comment = v.commentForm(r, 0, "", 0, w.AddComment)
	return v.RenderStatus(status, views.RequestPage(m))
}

// summary describes a request in one line. Clients are counted only for one configuration, because several can share them.
func (v *view) summary(r *review.Request, first *views.Item, p *ops.Proposal, clients int) string {
	w := views.TextsIn(v.Words)
	text := i18n.Fill(w.Several, v.Count(len(r.Items)))
	if len(r.Items) > 1 {
		if p.Rollout != nil {
			text += " · " + w.Guarded
		}
		return text
	}
	if first.Keys != nil {
		text = first.Keys.Summary
	}
	switch text += " · " + i18n.Fill(w.Reach, v.Count(clients)); {
	case p.Rollout != nil:
		text += " · " + w.Guarded
	case p.Rule != nil:
		text += " · " + w.ForSome
	}
	return text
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
func (v *view) describe(m *views.Request, r *review.Request, guarded bool) {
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
	if guarded {
		m.Notes = append(m.Notes, rollout.DescribeCoverage(v.Request, v.Ops.Requests.Sees(v.Ctx.UserContext(), v.Caller(), r.ID))...)
	}
	if r.CoversRollout() && guarded {
		m.Notes = append(m.Notes, w.AllSteps)
	} else if r.CoversRollout() {
		m.Notes = append(m.Notes, w.Rollout)
	} else if r.Items[0].Gray == "" {
		note(w.AsCanary, r.Canary)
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
	mayWrite, own := v.Ops.Requests.May(v.Caller(), r, review.ActCancel), r.IsAuthor(v.User.Name)
	m.Withdraw = own || v.Caller().IsAdmin()
	if r.Status == review.Open {
		if m.Review = v.canReview(r); own {
			m.WhyNot = w.NeedsOther
		} else if !mayWrite {
			m.WhyNot = w.NeedsWrite
		}
		return
	}
	m.PublishNow = v.Ops.Requests.May(v.Caller(), r, ops.ActPublish)
	m.Cancel = mayWrite && r.Status == review.Scheduled
}

// item shows the change to one configuration. It compares with the version that the request is based on, even if
// the configuration has changed since. The diff starts at line `from`. If it is too long for one page, `next` is
// the line where it continues, otherwise 0.
func (v *view) item(r *review.Request, i int, p *ops.Proposal, from int) (item views.Item, next int) {
	w, k := views.TextsIn(v.Words), r.Key(&r.Items[i])
	item = views.Item{Change: w.Edits, Href: page.ConfigURL(k, page.TabContent), DataID: k.DataID, Group: k.Group}
	before, after := textview.Side{Name: w.Nothing, Content: p.Old}, textview.Side{Name: w.After, Content: p.New}
	if base := r.Items[i].Base; base != 0 {
		before.Name = i18n.Fill(w.Before, page.RevisionName(base))
	} else {
		item.Change = w.Creates
	}
	pairs := append([][3]string{{v.Words.Parts.Type, p.Before.Type, p.After.Type}}, configview.AttributePairs(v.Words, &p.Before, &p.After)...)
	if p.OldRule != nil {
		pairs = append(pairs, [3]string{w.Clients, rollout.Describe(v.Words, *p.OldRule), rollout.Describe(v.Words, *p.Rule)})
	}
	item.Attributes = textview.Pairs(v.Request, pairs)
	if p.Rule != nil {
		item.Canary = i18n.Fill(w.Canary, rollout.Describe(v.Words, *p.Rule))
	}
	if p.Rollout != nil {
		item.Canary = rollout.DescribePlan(v.Words, p.Rollout)
	}
	if p.Unsure {
		item.Note = w.Unsure
	} else if p.StopsCanaries && v.Item(k) != nil && len(v.Item(k).Grays) > 0 {
		item.Note = w.StopsCanaries
	}
	typ := textview.TypeOf(p.Type, k, p.New)
	if r.Items[i].Remove {
		item.Change, after.Name, typ = w.Deletes, w.Nothing, cmp.Or(p.Type, config.TypeText)
	}
	next = textview.ComparePart(v.Request, &item.Difference, before, after, textview.Options{
		Type: typ, Start: from, Files: textview.Files{Address: positionURL(r, i+1, 0), Name: k.DataID, Number: i + 1},
	})
	v.addComments(&item.Diff, r, i+1)
	if r.Status == review.Open {
		item.Overlaps = configview.Overlaps(v.Request, v.overlapsOf(r), k, typ, p.Old, p.New)
	}
	return item, next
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
			list = append(list, components.Comment{User: cmp.Or(c.User, publish.ProgressTextsIn(v.Words).Server), Text: c.Text, Time: v.Moment(c.AtMs)})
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
	r, err := v.Ops.Requests.Get(v.Caller(), v.Revision("id"))
	if err != nil {
		return err
	}
	w, do := views.TextsIn(v.Words), v.Value("do")
	if do == "" && v.Value("publish") != "" {
		do = review.ActApprove
	}
	hasTime := v.Ctx.FormValue(page.FieldPublishAt) != ""
	if do == ops.ActPublish && hasTime {
		do = review.ActSchedule
	}
	ctx, text := v.Ctx.UserContext(), strings.ReplaceAll(strings.TrimSpace(v.Ctx.FormValue("text")), "\r\n", "\n")
	said := map[string]string{
		review.ActApprove: w.Approved, review.ActReject: w.Rejected, review.ActWithdraw: w.Withdrawn, review.ActSchedule: w.Scheduled, review.ActCancel: w.Canceled,
		review.ActComment: w.Commented, review.ActUpdate: w.Updated, ops.ActPublish: w.Published,
	}[do]
	updates, _ := strconv.ParseUint(v.Value("updates"), 10, 32)
	a := review.Action{Name: do, Text: text, Updates: uint32(updates), IfUpdates: v.Value("updates") != ""}
	a.PublishMs = page.FormTime(v.Ctx, page.FieldPublishAt)
	switch {
	case do == doReveal:
		return v.render(fiber.StatusOK, r, "")
	case said == "":
		return v.NotFound()
	case do == review.ActComment:
		a.Side = v.Ctx.FormValue("side")
		a.Item, _ = strconv.Atoi(v.Ctx.FormValue("item"))
		a.Line, _ = strconv.Atoi(v.Ctx.FormValue("line"))
		a.Text = strings.ReplaceAll(strings.TrimSpace(v.Ctx.FormValue(fmt.Sprintf("comment-%d-%s-%d", a.Item, a.Side, a.Line))), "\r\n", "\n")
	case (hasTime || do == review.ActSchedule) && a.PublishMs == 0:
		return v.render(fiber.StatusBadRequest, r, w.TimeMissing)
	}
	after, err := v.Ops.Requests.Act(ctx, v.Caller(), r.ID, a)
	if err == nil && do == review.ActApprove && after.Status != review.Scheduled && v.Ctx.FormValue("publish") != "" {
		said = w.Published
		_, err = v.Ops.Requests.Act(ctx, v.Caller(), r.ID, review.Action{Name: ops.ActPublish, Updates: a.Updates, IfUpdates: true})
	}
	if err != nil {
		if now, _ := v.Ops.Requests.Get(v.Caller(), r.ID); now != nil && page.StatusOf(err) != fiber.StatusInternalServerError {
			return v.render(page.StatusOf(err), now, v.ErrorText(err))
		}
		return err
	}
	return v.Done(v.address(r), i18n.Fill(said, strconv.FormatUint(r.ID, 10)), "")
}

// overlapsOf returns the one finder for all items of a request.
func (v *view) overlapsOf(r *review.Request) *ops.OverlapFinder {
	if v.overlaps == nil {
		keys := make([]config.Key, len(r.Items))
		for i := range r.Items {
			keys[i] = r.Key(&r.Items[i])
		}
		v.overlaps = v.Ops.Configs.Overlaps(v.Ctx.UserContext(), v.Caller(), keys)
	}
	return v.overlaps
}
