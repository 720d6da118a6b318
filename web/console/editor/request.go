package editor

// This file has the editor of a request's change. Its result updates that request or, if it is closed, continues it as a new one.
// It saves no draft, because the user's draft of the configuration is another change.

import (
	"slices"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	approval "github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/review"
)

// The fields of a form that edits a request.
const (
	fieldRequest = "request"
	fieldUpdates = "updates"
	fieldClosed  = "closed"
)

// editedRequest is the request whose change a form edits. Its id is 0 in other forms.
type editedRequest struct {
	id uint64
	// updates and isClosed say how the request was when the user opened it.
	updates  string
	isClosed bool
	// text is the request's change as it is now. It is nil after the error `refusal`.
	text    *ops.RequestText
	refusal error
	// choices are those of a closed request, which the review of the new one starts with.
	choices [][2]string
}

func (e *editedRequest) number() string { return strconv.FormatUint(e.id, 10) }

// fields returns the hidden fields of the form.
func (e *editedRequest) fields() [][2]string {
	if e.id == 0 {
		return nil
	}
	fields := [][2]string{{fieldRequest, e.number()}, {fieldUpdates, e.updates}}
	if e.isClosed {
		fields = append(fields, [2]string{fieldClosed, "1"})
	}
	return fields
}

// query returns the parameters of an address that belongs to the form.
func (e *editedRequest) query(more ...string) []string {
	if e.id == 0 {
		return more
	}
	return append(more, fieldRequest, e.number())
}

// catchUp makes the form replace the request as it is now.
func (e *editedRequest) catchUp() {
	r := e.text.Request
	e.updates, e.isClosed = strconv.FormatUint(uint64(r.Updates), 10), r.Status.IsClosed()
}

// isForSome reports whether the request is for a canary or a rollout, which change no attributes.
func (e *editedRequest) isForSome() bool {
	return e.text != nil && (e.text.IsCanary || e.text.IsRollout)
}

// readRequest loads the request that the form or the address names, if any.
func (v *view) readRequest(k config.Key) editedRequest {
	e := editedRequest{id: v.Revision(fieldRequest)}
	if e.id != 0 {
		e.updates, e.isClosed = v.Value(fieldUpdates), v.Value(fieldClosed) != ""
		e.text, e.refusal = v.Ops.Requests.Text(v.Ctx.UserContext(), v.Caller(), e.id, k)
	}
	return e
}

// requestPage opens the change of a request in the editor, merged with today's file.
func (v *view) requestPage() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	e := v.readRequest(k)
	if _, err := v.Ops.Requests.Get(v.Caller(), e.id); err != nil {
		return err
	}
	back := func(reason string) error {
		return v.DoneWith(page.RequestURL(e.id), page.Flash{Text: reason, Bad: true})
	}
	switch {
	case e.refusal == nil:
	case page.StatusOf(e.refusal) == fiber.StatusInternalServerError:
		return e.refusal
	default:
		return back(v.ErrorText(e.refusal))
	}
	if why := v.notEditable(e.text.Text); why != nil {
		return back(why.Text)
	}
	if e.catchUp(); e.isClosed {
		e.choices = v.choicesOf(e.text.Request)
	}
	v.Namespace = k.Namespace
	wk := form{key: k, gray: e.text.Gray, base: e.text.Base, Attributes: e.text.Attributes, request: e}
	wk.content, wk.crlf = ops.UnixLines(e.text.Text)
	if h := v.publishedOf(k, wk.gray); wk.isStale(h) {
		defer v.Ctx.Status(fiber.StatusOK)
		return v.merge(&wk, h)
	}
	return v.Render(edit.EditorPage(v.editor(wk, formErrors{})))
}

// choicesOf returns the comment of a request and, unless it has passed, its time.
func (v *view) choicesOf(r *approval.Request) [][2]string {
	fields := [][2]string{{"comment", r.Title}}
	if r.PublishMs > v.Now.UnixMilli() {
		fields = append(fields, [2]string{page.FieldPublishAt, v.Local(r.PublishMs).Format("2006-01-02T15:04")})
	}
	return fields
}

// checkRequest returns the status and the reason if the form's request is no longer as the user opened it, and otherwise 0.
// The form is then up to date, so that the user can send it again.
func (v *view) checkRequest(wk *form) (status int, problem string) {
	w, e := edit.TextsIn(v.Words), &wk.request
	switch {
	case e.id == 0:
		return 0, ""
	case e.refusal != nil:
		return page.StatusOf(e.refusal), v.ErrorText(e.refusal) + ". " + w.TextKept
	}
	seen := *e
	e.catchUp()
	switch {
	case seen.isClosed != e.isClosed:
		e.choices = v.choicesOf(e.text.Request)
		return fiber.StatusConflict, i18n.Fill(w.RequestClosed, e.number())
	case seen.updates != e.updates && !e.text.Has(new(wk.toPublish())):
		return fiber.StatusConflict, i18n.Fill(w.RequestUpdated, e.number())
	}
	return 0, ""
}

// addRequest adapts the editor to a request's change.
func (v *view) addRequest(m *edit.Model, wk *form) {
	w, e := edit.TextsIn(v.Words), &wk.request
	chip := w.EditsRequest
	if e.isClosed {
		chip = w.ContinuesRequest
	}
	m.Chips = append(m.Chips, i18n.Fill(chip, e.number()))
	m.Back, m.BackText, m.ReviewText = page.RequestURL(e.id), w.BackToRequest, w.ReviewChanges
	m.Hidden = append(append(m.Hidden, e.fields()...), e.choices...)
	m.NewDraftURL = ""
	if e.text != nil {
		v.addComments(m, e.text.Request)
	}
	if wk.hasRequestedSecrets() {
		m.Notes = append(m.Notes, w.RequestedSecrets)
	}
	if e.isForSome() && wk.gray == "" {
		m.Hidden = append(m.Hidden, wk.attributeFields(v.Words)...)
	}
}

// addComments shows what users have said about a request, newest first.
func (v *view) addComments(m *edit.Model, of *approval.Request) {
	lines, _ := v.Ops.Requests.CommentedLines(v.Ctx.UserContext(), v.Caller(), of) // the typed text matters more than the quotes
	comments := slices.Clone(of.Comments)
	if of.Status == approval.Rejected && of.Reason != "" {
		comments = append(comments, approval.Comment{User: of.Reviewer, AtMs: of.ReviewedMs, Text: of.Reason})
	}
	var list []requests.Entry
	for _, c := range slices.Backward(comments) {
		if c.User != "" {
			list = append(list, configview.QuotedComment(v.Request, of, c, lines))
		}
	}
	if list != nil {
		m.Comments = requests.CommentsInEditor(i18n.Fill(requests.TextsIn(v.Words).CommentCount, v.Count(len(list))), list)
	}
}

// showRequestReview completes and shows the review of a form that edits a request. It has only the edited file so far.
func (v *view) showRequestReview(status int, r *review.Review, wk *form, problem string) error {
	w, e := requests.TextsIn(v.Words), &wk.request
	of := e.text.Request
	r.Updates = &review.Update{Way: publish.WayAll, IsNew: e.isClosed, Asks: v.Ops.Requests.NeedsApprovalAgain(of)}
	r.Updates.NeedsTime = !r.Updates.Asks && len(of.Items) > 1
	switch {
	case e.text.IsCanary:
		r.Updates.Way = publish.WayCanary
	case e.text.IsRollout:
		r.Updates.Way = publish.WayGuarded
	}
	hasPassed := !e.isClosed && of.PublishMs != 0 && of.PublishMs < v.Now.UnixMilli()
	switch passed := i18n.Fill(w.TimePassed, v.Appointment(of.PublishMs)); {
	case hasPassed && !of.Direct:
		r.Files[0].Notes = append(r.Files[0].Notes, passed+" "+w.AfterTime)
	case v.Ops.Requests.IsMissed(of):
		r.Files[0].Notes = append(r.Files[0].Notes, passed+" "+w.AfterMissed)
	}
	switch {
	case of.Direct && v.Ops.Requests.IsMissed(of):
		r.Updates.Detail = w.PublishesNothing
	case of.Direct:
		r.Updates.Detail = i18n.Fill(w.KeepsTime, v.Appointment(of.PublishMs))
	case of.Status != approval.Open:
		r.Updates.Detail = w.NeedsNewApproval
	default:
		r.Updates.Detail = w.PublishesNothing
	}
	if e.isClosed && len(of.Items) > 1 {
		if err := v.addOtherFiles(r, of); err != nil {
			return err
		}
	}
	return r.Show(status, problem)
}

// addOtherFiles adds the changes of a closed request that the new one takes over without an edit.
func (v *view) addOtherFiles(r *review.Review, closed *approval.Request) error {
	changes, err := v.Ops.Requests.Rebased(v.Ctx.UserContext(), v.Caller(), closed.ID)
	if err != nil {
		return err
	}
	edited := r.Files[0].Change.Key
	for i, ch := range changes {
		var f review.File
		switch k := closed.Key(&closed.Items[i]); {
		case k == edited:
			continue
		case ch == nil:
			f.Change.Key, f.NoDiff = k, true
			f.Notes = []string{i18n.Fill(requests.TextsIn(v.Words).AsRequested, strconv.FormatUint(closed.ID, 10))}
		default:
			f.Change = *ch
		}
		r.Files = append(r.Files, f)
	}
	return nil
}

// submitRequest puts the form into its request, or into a new one.
func (v *view) submitRequest(wk *form, h *published, warnings []format.Problem, p *decision) error {
	ch, err := v.request(wk, h, &decision{})
	if err == nil {
		ch.Gray, ch.Edits = wk.change().Gray, wk.request.text
		err = v.writeRequest(&wk.request, &ch, p)
	}
	now := v.publishedOf(wk.key, wk.gray)
	switch status := page.StatusOf(err); {
	case err == nil, status == fiber.StatusInternalServerError:
		return err
	case fault.CodeOf(err) == config.CodeCAS && wk.isStale(now):
		return v.merge(wk, now)
	default:
		p.problem = p.Refused(v.Request, err)
		return v.showReview(status, wk, h, warnings, *p)
	}
}

func (v *view) writeRequest(e *editedRequest, ch *ops.Change, p *decision) error {
	ctx, w := v.Ctx.UserContext(), requests.TextsIn(v.Words)
	if e.isClosed {
		next := ops.Continuation{ID: e.id, Title: p.Comment, PublishMs: p.PublishMs, Edited: ch}
		opened, err := v.Ops.Requests.Continue(ctx, v.Caller(), next)
		if err != nil {
			return err
		}
		return confirm.Opened(v.Request, opened.ID, opened.Direct, opened.Existing != "")
	}
	if err := v.Ops.Requests.Resolve(ctx, v.Caller(), e.id, *ch); err != nil {
		return err
	}
	done := w.Updated
	if now, err := v.Ops.Requests.Get(v.Caller(), e.id); err == nil && now.Updates == e.text.Request.Updates {
		done = w.Exists
	}
	return v.Done(page.RequestURL(e.id), i18n.Fill(done, e.number()), "")
}
