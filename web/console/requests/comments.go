package requests

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
)

// addLineComments adds the comments on the lines of a configuration, and the links to comment on each line.
func (s *shown) addLineComments(d *components.Diff, number int, lines storedLines) {
	d.CommentLabel, d.CommentText = s.w.CommentOnLine, s.w.Comment
	open, address := s.Ctx.Query("at"), s.address(s.r)
	if at, _ := s.typedAtLine(); s.IsWrite() && !s.savedLine {
		open = at
	}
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
			if at == open {
				row.Form, s.m.HasLineForm = s.lineForm(at), true
			}
		}
	}
}

// comments returns those on a line.
func (s *shown) comments(item int, side string, line int) (list []components.Comment) {
	for _, c := range s.r.Comments {
		if c.Item == item && c.Side == side && c.Line == line {
			list = append(list, s.commentOf(c))
		}
	}
	return list
}

func (s *shown) commentOf(c review.Comment) components.Comment {
	if c.User == "" {
		c.Text = s.InZone(c.Text)
	}
	return components.Comment{User: cmp.Or(c.User, publish.ProgressTextsIn(s.Words).Server), Text: c.Text, Time: s.Moment(c.AtMs)}
}

// addThread adds the comments on the whole request and what users have done with it, in their order.
func (s *shown) addThread() {
	r, m := s.r, &s.m
	m.IsOwn = r.IsAuthor(s.User.Name)
	listed := 0
	addComments := func(upTo int) {
		for ; listed < upTo; listed++ {
			c := r.Comments[listed]
			entry := views.Entry{Comment: s.commentOf(c)}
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
		event := views.Entry{Comment: s.commentOf(done), IsEvent: true}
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
}

// fieldAtLine begins the name of the field for a comment on a line. The rest is its place, as in 1-new-14.
const fieldAtLine = "comment-"

// typedAtLine returns the place of the form's comment on a line, and its text. Both are "" if the form has no such field.
func (v *view) typedAtLine() (at, text string) {
	for name := range v.Fields() {
		if at, ok := strings.CutPrefix(name, fieldAtLine); ok {
			return at, v.typed(name)
		}
	}
	return "", ""
}

// saveLineComment saves the comment on a line that was sent with the action `with`, if there is one.
func (v *view) saveLineComment(r *review.Request, with review.Action) error {
	at, text := v.typedAtLine()
	if text == "" {
		return nil
	}
	a := review.Action{Text: text, Updates: with.Updates, IfUpdates: with.IfUpdates}
	if _, err := fmt.Sscanf(at, "%d-%3s-%d", &a.Item, &a.Side, &a.Line); err != nil {
		return fault.New(fault.Invalid, "the request has no line %.40q", at)
	}
	err := v.Ops.Requests.CommentOnLine(v.Ctx.UserContext(), v.Caller(), r.ID, a)
	v.savedLine = err == nil
	return err
}

func (s *shown) lineForm(at string) *components.CommentForm {
	name := fieldAtLine + at
	return &components.CommentForm{
		Button: s.w.AddComment, Cancel: s.w.CloseForm, CancelHref: s.address(s.r),
		Text: components.Field{
			Name: name, Label: s.w.Comment, Value: s.Ctx.FormValue(name), Form: views.FormID, Autofocus: true,
			MaxLength: strconv.Itoa(review.MaxText),
		},
	}
}
