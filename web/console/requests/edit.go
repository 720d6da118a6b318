package requests

import (
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	reviewpage "github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// paramSince is the query parameter that shows what has changed after this number of updates.
const paramSince = "since"

func sinceURL(r *review.Request, updates uint64) string {
	return page.AddQuery(page.RequestURL(r.ID), paramSince+"="+strconv.FormatUint(updates, 10))
}

// editOf returns the button that opens change i in the editor. It is nil for a deletion, and if the user can't edit the request.
func (s *shown) editOf(i int) *views.EditButton {
	if s.r.Items[i].Remove || !s.mayEdit {
		return nil
	}
	b := &views.EditButton{Text: s.w.Edit, Href: page.EditRequestURL(s.r.ID, s.r.Key(&s.r.Items[i])), Item: strconv.Itoa(i + 1)}
	b.ID = "edit-" + b.Item
	if s.r.Status.IsClosed() {
		b.Text = s.w.EditAsNew
	}
	return b
}

// addEdit offers to edit the request. That is the filled button unless the user has another next step. The changes of a waiting request
// with several files have their own buttons instead.
func (s *shown) addEdit() {
	r, m := s.r, &s.m
	first := slices.IndexFunc(r.Items, func(it review.Item) bool { return !it.Remove })
	switch {
	case !s.mayEdit, s.isOutdated, m.Edit != nil:
	case r.Status.IsClosed() && first < 0:
		m.When = reviewpage.WhenField(s.Request, s.refusal.time)
		m.When.Unset = publish.DecisionTextsIn(s.Words).AfterApproval
		if !s.Ops.Requests.NeedsApprovalAgain(r) {
			m.When.Unset = publish.DecisionTextsIn(s.Words).SetTime
		}
		m.Commit = commit(doContinue, s.w.OpenAgain, s.w.TakesChanges)
	case r.Status.IsClosed():
		m.Edit = s.editOf(first)
		m.Edit.ID, m.Edit.Detail = "edit-request", s.w.OpensChanges
	case len(r.Items) == 1 && first == 0:
		m.Edit = s.editOf(0)
		if m.Commit == nil {
			m.Edit.Detail = s.w.OpensChange
		}
	}
	if s.mayEdit && first >= 0 && r.Reviewer != "" && !r.Status.IsClosed() {
		m.Hints = append(m.Hints, s.w.EditEndsApproval)
	}
}

// offerUnseen links to the updates that another user has made since this one last acted on the request.
func (s *shown) offerUnseen() {
	if s.r.IsAuthor(s.User.Name) || s.isOutdated {
		return
	}
	updates := uint64(s.r.Updates)
	for _, step := range slices.Backward(s.r.Steps) {
		switch {
		case step.User == s.User.Name:
			if updates < uint64(s.r.Updates) {
				s.m.Unseen = components.Tab{Text: s.w.ShowUpdate, Href: sinceURL(s.r, updates)}
			}
			return
		case step.Action == review.ActUpdate:
			updates--
		}
	}
}

// addUpdate shows what has changed after the number of updates in the address, or in a form that the user sent too late.
func (s *shown) addUpdate() error {
	field := paramSince
	if s.IsWrite() {
		field = "updates"
	}
	since, err := strconv.ParseUint(s.Value(field), 10, 32)
	if isCurrent := err != nil || since >= uint64(s.r.Updates); isCurrent {
		return nil
	}
	edits, isKnown, err := s.Ops.Requests.EditsSince(s.Ctx.UserContext(), s.Caller(), s.r.ID, uint32(since))
	if err != nil {
		return err
	}
	m := &views.Update{}
	s.m.Update = m
	if !isKnown {
		m.Note = s.w.UpdateUnknown
	}
	left := textview.MaxDiffRows
	for _, e := range edits {
		if left <= 0 {
			m.Note = s.Words.Parts.DiffCut
			break
		}
		var d history.Difference
		before, after := textview.Side{Name: s.w.Earlier, Content: e.Old}, textview.Side{Name: s.w.After, Content: e.New}
		options := textview.Options{Type: textview.TypeOf(e.Type, e.Key, e.New), Parsed: new(format.Contents)}
		textview.ComparePart(s.Request, &d, before, after, options)
		textview.Limit(&d.Diff, &left)
		f := views.UpdatedFile{Keys: d.Keys, Diff: d.Diff, Attributes: reviewpage.AttributeChanges(s.Request, &e.Before, &e.After)}
		if len(s.r.Items) > 1 {
			f.Name = e.Key.DataID
		}
		m.Files = append(m.Files, f)
	}
	return nil
}

// addLinks names the request that this one continues, and those that continue it.
func (s *shown) addLinks() {
	link := func(text string, to *review.Request) {
		s.m.Links = append(s.m.Links, components.Tab{Text: i18n.Fill(text, strconv.FormatUint(to.ID, 10)), Href: page.RequestURL(to.ID)})
	}
	earlier, later := s.Ops.Requests.Links(s.Caller(), s.r)
	if earlier != nil {
		link(s.w.Continues, earlier)
	}
	for _, next := range later {
		link(s.w.ContinuedIn, next)
	}
	if s.r.IsDropped() {
		s.m.Notes = append(s.m.Notes, i18n.Fill(s.w.NotPublishedAt, s.Appointment(s.r.PublishMs)))
	}
	if s.r.DismissedBy != "" {
		s.m.Notes = append(s.m.Notes, i18n.Fill(s.w.DismissedBy, s.r.DismissedBy))
	}
	if s.Ops.Requests.MayDismiss(s.Caller(), s.r) {
		s.m.Others = append(s.m.Others, views.Button{Do: review.ActDismiss, Text: s.w.Dismiss})
		s.m.Hints = append(s.m.Hints, s.w.StaysOnOverview)
	}
}
