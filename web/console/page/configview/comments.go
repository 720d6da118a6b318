package configview

import (
	"cmp"
	"strconv"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
)

// RequestComment returns a comment on a request, without its place.
func RequestComment(r *page.Request, c review.Comment) components.Comment {
	if c.User == "" {
		c.Text = r.InZone(c.Text)
	}
	return components.Comment{User: cmp.Or(c.User, publish.ProgressTextsIn(r.Words).Server), Text: c.Text, Time: r.Moment(c.AtMs)}
}

// CommentPlace names the file and the line of a comment. It is "" for a comment on the whole request.
func CommentPlace(r *page.Request, of *review.Request, at review.Place) string {
	if at.Item < 1 || at.Item > len(of.Items) {
		return ""
	}
	w, name := requests.TextsIn(r.Words), of.Items[at.Item-1].DataID
	switch {
	case at.Line == 0:
		return name
	case at.Side == review.SideOld:
		return i18n.Fill(w.AtOldLine, name, strconv.Itoa(at.Line))
	}
	return i18n.Fill(w.AtLine, name, strconv.Itoa(at.Line))
}

// QuotedComment returns a comment with its place, and its line from the result of ops.Requests.CommentedLines.
func QuotedComment(r *page.Request, of *review.Request, c review.Comment, lines map[review.Place]ops.CommentedLine) requests.Entry {
	at := of.PlaceOf(c)
	e := requests.Entry{Comment: RequestComment(r, c), Quote: requests.Quote{Place: CommentPlace(r, of, at), Line: lines[at].Text}}
	if lines[at].IsOutdated {
		e.Quote.Outdated = requests.TextsIn(r.Words).Outdated
	}
	return e
}
