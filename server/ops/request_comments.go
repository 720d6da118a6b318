package ops

// This file keeps a comment with its line. A comment stores only its place, and the line is read from the texts of the request. So
// no comment holds a secret, and today's rules hide the secrets of earlier texts.

import (
	"bytes"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/review"
)

// CommentOnLine adds a comment that was typed at a line of the request as it was after a.Updates updates. After a later update, the
// line may have moved, so the comment has an earlier place, like those that the update found. A repeat adds nothing.
func (o Requests) CommentOnLine(ctx context.Context, c Caller, id uint64, a review.Action) error {
	r, err := o.find(c, id)
	if err != nil {
		return err
	}
	at := review.Place{Item: a.Item, Side: a.Side, Line: a.Line, Updates: a.Updates}
	for _, x := range slices.Backward(r.Comments) { // one form can send several comments
		if x.User != c.Name() {
			break
		}
		if x.Text == a.Text && r.PlaceOf(x) == at {
			return nil
		}
	}
	a.Name, a.IfUpdates = review.ActComment, true
	if _, err = o.Act(ctx, c, id, a); fault.CodeOf(err) == review.CodeState {
		_, err = o.Act(ctx, c, id, review.Action{Name: review.ActComment, Text: a.Text, Earlier: at})
	}
	return err
}

// CommentedLine is the line at which a comment was typed.
type CommentedLine struct {
	// Text is the line as it was, shortened, and with hidden secrets. It is "" if that text of the request is no longer stored.
	Text string
	// IsOutdated means that the request isn't known to have the line any more.
	IsOutdated bool
}

const maxCommentedLine = 200 // characters

// CommentedLines returns the line of each comment on a request that has one, by its place; see review.Request.PlaceOf.
func (o Requests) CommentedLines(ctx context.Context, c Caller, r *review.Request) (map[review.Place]CommentedLine, error) {
	bySide := make(map[review.Place][]int)
	for _, x := range r.Comments {
		if at := r.PlaceOf(x); at.Line > 0 {
			side := review.Place{Item: at.Item, Side: at.Side, Updates: at.Updates}
			bySide[side] = append(bySide[side], at.Line)
		}
	}
	if len(bySide) == 0 {
		return nil, nil
	}
	r, err := o.find(c, r.ID)
	if err != nil {
		return nil, err
	}
	items, err := o.load(ctx, r)
	if err != nil {
		return nil, err
	}
	found := make(map[review.Place]CommentedLine)
	for at, numbers := range bySide {
		lines, err := o.linesAt(ctx, r, items, at)
		if err != nil {
			return nil, err
		}
		for _, at.Line = range numbers {
			found[at] = CommentedLine{IsOutdated: true}
			if at.Line <= len(lines) {
				line := lines[at.Line-1]
				found[at] = CommentedLine{excerpt.Shorten(string(bytes.TrimSpace(line.text)), maxCommentedLine), !line.isKept}
			}
		}
	}
	return found, nil
}

// earlierLine is a line of an earlier text, with its secrets hidden. isKept means that the current text has the same line.
type earlierLine struct {
	text   []byte
	isKept bool
}

// linesAt returns all lines of the text that a place is in, nil if that is no longer stored.
func (o Requests) linesAt(ctx context.Context, r *review.Request, items []storedItem, at review.Place) ([]earlierLine, error) {
	i := at.Item - 1
	if i >= len(items) || at.Updates != r.Updates && !hasEarlier(items, at.Updates) {
		return nil, nil
	}
	now, isSecret, err := o.hiddenSide(ctx, r, i, &items[i], at.Side)
	if err != nil || isSecret { // an update may have made the whole content secret
		return []earlierLine{{text: now, isKept: at.Updates == r.Updates}}, err
	}
	then, e := now, items[i].earlierAt(at.Updates)
	if e != nil {
		earlier, it := e.restore(r, i, &items[i])
		if then, _, err = o.hiddenSide(ctx, earlier, i, it, at.Side); err != nil {
			return nil, err
		}
	}
	var lines []earlierLine
	for text := range bytes.Lines(then) {
		lines = append(lines, earlierLine{text: text, isKept: e == nil})
	}
	if e == nil {
		return lines, nil
	}
	for _, same := range diff.Lines(then, now, diff.Options{}).Lines {
		if same.Op == ' ' && same.A <= len(lines) {
			line := &lines[same.A-1]
			line.isKept = !HasPlaceholders(line.text) // whether a secret is the same could confirm a guess
		}
	}
	return lines, nil
}

// hiddenSide returns one side of the diff of change i as it is stored, without saying which secrets change. isSecret means that the
// content is secret as a whole.
func (o Requests) hiddenSide(
	ctx context.Context, r *review.Request, i int, it *storedItem, side string,
) (text []byte, isSecret bool, _ error) {
	_, before, after, err := o.proposal(ctx, r, i, it)
	if err != nil {
		return nil, false, err
	}
	replaced, err := o.pastBody(ctx, r.Key(&r.Items[i]), it.Gray, it.GrayBase)
	if replaced != nil {
		before = replaced.Content
	}
	old, text := Lens{}.Pair(before, after)
	if side == review.SideOld {
		text = old
	}
	return mask.Plain(text), before.IsSecret() || after.IsSecret(), err
}
