package requests

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page/configview"
)

// addLineComments adds the comments on the lines of a configuration, and the links to comment on each line.
func (s *shown) addLineComments(d *components.Diff, number int, lines storedLines) {
	d.CommentLabel, d.CommentText = s.w.CommentOnLine, s.w.Comment
	open, address := s.Ctx.Query("at"), s.address(s.r)
	for i := range d.Sections {
		rows := d.Sections[i].Rows
		for j := range rows {
			row := &rows[j]
			old, _ := strconv.Atoi(row.LeftNo)
			line, _ := strconv.Atoi(row.RightNo)
			old, line = lines.old(old), lines.new(line)
			side := review.SideNew
			switch row.Op {
			case "del":
				side, line = review.SideOld, old
			case "pair":
				row.Comments = s.comments(number, review.SideOld, old)
			}
			if line == 0 { // it comes from another change
				continue
			}
			row.Comments = append(row.Comments, s.comments(number, side, line)...)
			at := fmt.Sprintf("%d-%s-%d", number, side, line)
			row.CommentHref = address + "&at=" + at + "#comment"
			name := fieldAtLine + at + "-" + updatesOf(s.r)
			if isOpen := at == open || slices.Contains(s.unsent, name); isOpen && s.lineField == "" {
				row.Form, s.lineField = s.lineForm(name), name
				s.m.LineLabel = s.unsentLabel(name)
			}
		}
	}
}

// comments returns those on a line.
func (s *shown) comments(item int, side string, line int) (list []components.Comment) {
	for _, c := range s.r.Comments {
		if c.Item == item && c.Side == side && c.Line == line {
			list = append(list, configview.RequestComment(s.Request, c))
		}
	}
	return list
}

// addThread adds the comments on the whole request and what users have done with it, in their order.
func (s *shown) addThread() (err error) {
	r, m := s.r, &s.m
	m.IsOwn = r.IsAuthor(s.User.Name)
	var lines map[review.Place]ops.CommentedLine
	if slices.ContainsFunc(r.Comments, func(c review.Comment) bool { return c.Earlier.Line != 0 }) {
		if lines, err = s.Ops.Requests.CommentedLines(s.Ctx.UserContext(), s.Caller(), r); err != nil {
			return err
		}
	}
	listed := 0
	addComments := func(upTo int) {
		for ; listed < upTo; listed++ {
			c := r.Comments[listed]
			entry := configview.QuotedComment(s.Request, r, c, lines)
			if c.Line != 0 { // a refresh leaves the diffs as they are, so this is how an open page learns of it
				entry.IsEvent, entry.Text = true, s.w.HasCommented
				entry.Link = components.Tab{Text: s.w.ShowComment, Href: positionURL(r, c.Item, 0)}
			}
			m.Thread = append(m.Thread, entry)
		}
	}
	updates := uint64(r.Updates)
	for _, step := range r.Steps {
		if step.Action == review.ActUpdate {
			updates--
		}
	}
	texts := map[string]string{
		review.ActUpdate: s.w.HasUpdated, review.ActApprove: s.w.HasApproved, review.ActReject: s.w.HasRejected,
		review.ActWithdraw: s.w.HasWithdrawn, review.ActSchedule: s.w.HasScheduled, review.ActCancel: s.w.HasCanceled,
	}
	for _, step := range r.Steps {
		addComments(step.Comment - 1)
		done := review.Comment{User: step.User, AtMs: step.AtMs, Text: texts[step.Action]}
		event := views.Entry{Comment: configview.RequestComment(s.Request, done), IsEvent: true}
		if step.Action == review.ActUpdate {
			event.Link = components.Tab{Text: s.w.ShowUpdate, Href: sinceURL(r, updates)}
			updates++
		}
		if event.Text != "" {
			m.Thread = append(m.Thread, event)
		}
		addComments(step.Comment)
	}
	addComments(len(r.Comments))
	return nil
}

// fieldAtLine begins the name of the field for a comment on a line. The rest is its review.Place, as in 1-new-14-0.
const fieldAtLine = "comment-"

func placeOfField(name string) (at review.Place, _ error) {
	if _, err := fmt.Sscanf(name, fieldAtLine+"%d-%3s-%d-%d", &at.Item, &at.Side, &at.Line, &at.Updates); err != nil {
		return at, fault.New(fault.Invalid, "the request has no line for the field %.40q", name)
	}
	return at, nil
}

// typedAtLines returns the names of the form's fields that have a comment on a line.
func (v *view) typedAtLines() (names []string) {
	for name, text := range v.Fields() {
		if strings.HasPrefix(name, fieldAtLine) && strings.TrimSpace(text) != "" {
			names = append(names, name)
		}
	}
	return names
}

// saveLineComments saves the unsent comments, up to the first that is refused.
func (v *view) saveLineComments(r *review.Request) error {
	for ; len(v.unsent) > 0; v.unsent = v.unsent[1:] {
		at, err := placeOfField(v.unsent[0])
		if err != nil {
			return err
		}
		a := review.Action{Text: v.typed(v.unsent[0]), Item: at.Item, Side: at.Side, Line: at.Line, Updates: at.Updates}
		if err := v.Ops.Requests.CommentOnLine(v.Ctx.UserContext(), v.Caller(), r.ID, a); err != nil {
			return err
		}
	}
	return nil
}

// addUnsent gives each unsent comment that has no field at its line one in the form.
func (s *shown) addUnsent() {
	for _, name := range s.unsent {
		if name != s.lineField {
			s.m.Unsent = append(s.m.Unsent, s.commentField(name, s.unsentLabel(name)))
		}
	}
}

func (s *shown) unsentLabel(name string) string {
	at, _ := placeOfField(name) // saving has reported the error
	if place := configview.CommentPlace(s.Request, s.r, at); place != "" {
		return i18n.Fill(s.w.Unsent, place)
	}
	return s.w.CommentOnLine
}

func (s *shown) commentField(name, label string) components.Field {
	return components.Field{Name: name, Label: label, Value: s.Ctx.FormValue(name), MaxLength: strconv.Itoa(review.MaxText)}
}

func (s *shown) lineForm(name string) *components.CommentForm {
	text := s.commentField(name, s.w.Comment)
	text.Form, text.Autofocus = views.FormID, true
	return &components.CommentForm{Button: s.w.AddComment, Cancel: s.w.CloseForm, CancelHref: s.address(s.r), Text: text}
}
