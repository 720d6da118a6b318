package requests

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/publish"
)

// addLineComments adds the comments on the lines of a configuration, and the links to comment on each line.
func (s *shown) addLineComments(d *components.Diff, number int, lines storedLines) {
	d.CommentLabel, d.CommentText = s.w.CommentOnLine, s.w.Comment
	open, address := s.Ctx.Query("at"), s.address(s.r)
	if s.IsWrite() { // a comment was refused: show its form again
		open = s.Ctx.FormValue("item") + "-" + s.Ctx.FormValue("side") + "-" + s.Ctx.FormValue("line")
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
				row.Form = s.lineForm(number, side, line)
			}
		}
	}
}

// comments returns those on a line or, for item 0, on the whole request.
func (s *shown) comments(item int, side string, line int) (list []components.Comment) {
	for _, c := range s.r.Comments {
		if c.Item == item && c.Side == side && c.Line == line {
			user := cmp.Or(c.User, publish.ProgressTextsIn(s.Words).Server)
			if c.User == "" {
				c.Text = s.InZone(c.Text)
			}
			list = append(list, components.Comment{User: user, Text: c.Text, Time: s.Moment(c.AtMs)})
		}
	}
	return list
}

// lineField returns the name of the field for a comment on a line.
func lineField(item int, side string, line int) string {
	return fmt.Sprintf("comment-%d-%s-%d", item, side, line)
}

func (s *shown) lineForm(item int, side string, line int) *components.CommentForm {
	name := lineField(item, side, line)
	place := [][2]string{{"do", review.ActComment}, {"item", strconv.Itoa(item)}, {"side", side}, {"line", strconv.Itoa(line)}}
	return &components.CommentForm{
		Action: pathRequest, CSRF: s.CSRF(), Hidden: append(s.placeFields(), place...),
		Button: s.w.AddComment, Cancel: s.w.CloseForm, CancelHref: s.address(s.r),
		Text: components.Field{
			Name: name, Label: s.w.Comment, Value: s.Ctx.FormValue(name), Required: true, Autofocus: true,
			MaxLength: strconv.Itoa(review.MaxText),
		},
	}
}
