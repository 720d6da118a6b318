package editor

import (
	"bytes"
	"cmp"
	"context"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// unknownBase is a revision that no configuration has. It is the base of a form that must be merged although it started from
// no version, because the base 0 would create a configuration.
const unknownBase = 1 << 62

// merge handles a form that is based on an outdated version of the configuration. It shows the editor with the
// user's changes merged into the published version h. h is nil if the configuration was deleted.
func (v *view) merge(wk *form, h *published) error {
	w := edit.TextsIn(v.Words)
	if err := v.keepEditor(wk, ""); err != nil {
		return err
	}
	told := &edit.Merge{}
	typed, mine := wk.content, wk.content
	began := v.baseVersion(v.Ctx.UserContext(), wk)
	switch {
	case h == nil:
		by, ms := v.deletedBy(v.Ctx.UserContext(), wk)
		told.Text = i18n.Fill(w.MergeDeleted, by, v.Moment(ms).Relative)
		wk.base = 0
	default:
		attributes, questions, isDecided := v.mergedAttributes(wk, began, h)
		theirs, _ := ops.UnixLines(h.content)
		var base []byte
		now := textview.Side{Name: i18n.Fill(w.MergeNow, strconv.FormatUint(h.revision, 10))}
		if began != nil {
			base, _ = ops.UnixLines(v.Ops.Configs.Rebased(v.Caller(), began.Content.Masked(), began.Content, h.stored))
			mine = v.Ops.Configs.Rebased(v.Caller(), mine, began.Content, h.stored)
			opened := textview.Side{Name: i18n.Fill(w.MergeBase, strconv.FormatUint(wk.base, 10))}
			told.Mine = v.typedDifference(opened, began.Content, wk)
			textview.Fill(v.Request, &opened, &now, began.Content, h.stored)
			told.Theirs = v.unixDifference(opened, now)
			if wk.gray == "" {
				told.TheirAttributes = review.AttributeChanges(v.Request, &began.Attributes, &h.Attributes)
				told.MyAttributes = review.AttributeChanges(v.Request, &began.Attributes, &wk.Attributes)
			}
			if v.Ops.Configs.SecretsDiffer(v.Caller(), began.Content, h.stored) { // the merge can't see that
				if told.Warning = components.SecretTextsIn(v.Words).Differ; h.stored.IsSecret() && !ops.IsPlaceholder(mine) {
					base = nil
				}
			}
		} else {
			told.Warning = w.MergeNoBase
			told.Theirs = v.typedDifference(now, h.stored, wk)
		}
		if !isDecided { // the form keeps its base, so that its draft leads to the same questions
			told.Text, told.Result, told.Questions = v.mergeReason(wk, h, nil), w.MergeQuestions, questions
			wk.base = cmp.Or(wk.base, unknownBase)
			break
		}
		wk.Attributes = attributes
		conflicts := 0
		var causes []ops.Version
		if began == nil {
			wk.content, conflicts = diff.Conflicts(mine, theirs)
		} else {
			result := diff.MergeKeys(format.Type(textview.TypeOf(wk.Type, wk.key, theirs)), base, mine, theirs, false)
			wk.content, conflicts = result.Text, len(result.Conflicts)
			if conflicts > 0 {
				causes = v.conflictingChanges(wk, began.Content, typed, h, result.Conflicts)
			}
		}
		told.Text = v.mergeReason(wk, h, causes)
		wk.base, wk.detect, wk.undo = h.revision, false, 0
		told.Result = w.MergeClean
		if questions != nil {
			told.Result = w.MergeDecided
		}
		if conflicts > 0 {
			told.Conflict, told.Result = true, i18n.Fill(w.MergeConflicts, v.Count(conflicts))
		} else if wk.request.id == 0 && bytes.Contains(wk.content, []byte("((hidden-changed))")) {
			told.Conflict, told.Result = true, w.MergeSecret
		}
	}
	m := v.editor(*wk, formErrors{problems: v.problemsOf(wk)})
	m.Merge = told
	if told.Questions != nil { // its notice would repeat that of the merge
		m.Live = edit.Concurrent{}
	}
	return v.RenderStatus(fiber.StatusConflict, edit.EditorPage(m))
}

// mergeReason says why the form must be merged with the published version. It names the changes that cause conflicts, if known.
func (v *view) mergeReason(wk *form, h *published, causes []ops.Version) string {
	w := edit.TextsIn(v.Words)
	reason := i18n.Fill(w.Newer, h.by, v.Moment(h.ms).Relative)
	if len(causes) > 0 {
		reason = i18n.Fill(w.MergeCauses, v.describeChanges(causes))
	}
	switch {
	case wk.undo != 0:
		return i18n.Fill(w.MergeUndo, strconv.FormatUint(wk.undo, 10), reason)
	case wk.request.id != 0:
		return i18n.Fill(w.MergeRequest, wk.request.number(), reason)
	}
	return i18n.Fill(w.MergeKept, reason)
}

// typedDifference returns the diff from a stored content to the user's text.
func (v *view) typedDifference(left textview.Side, from ops.Content, wk *form) *components.Diff {
	right := textview.Side{Name: edit.TextsIn(v.Words).MergeYours}
	left.Content, right.Content, _ = v.Ops.Configs.Preview(v.Caller(), from, wk.change()) // only Change.Load can fail
	return v.unixDifference(left, right)
}

// unixDifference returns a diff that ignores line endings.
func (v *view) unixDifference(left, right textview.Side) *components.Diff {
	left.Content, _ = ops.UnixLines(left.Content)
	right.Content, _ = ops.UnixLines(right.Content)
	d := textview.Difference(v.Request, left, right)
	return &d
}

// baseVersion returns the version that the user started from. It returns nil if the configuration is new or
// the history no longer contains that version.
func (v *view) baseVersion(ctx context.Context, wk *form) *ops.Body {
	if wk.base == 0 {
		return nil
	}
	// If the history can't be read, every difference becomes a conflict.
	at, err := v.Ops.Configs.Version(ctx, v.Caller(), wk.key, wk.gray, wk.base)
	if err != nil || at == nil {
		return nil
	}
	return at.After
}

// deletedBy returns who deleted the configuration or canary, and the Unix time of the deletion in ms. The
// time is 0 if it is unknown.
func (v *view) deletedBy(ctx context.Context, wk *form) (by string, ms int64) {
	list, err := v.Ops.Configs.Versions(ctx, v.Caller(), wk.key, 0, 20)
	if err != nil {
		return v.Subject("", ""), 0
	}
	for _, one := range list {
		if one.GrayName == wk.gray {
			return v.Subject(one.User, one.IP), one.AtMs
		}
	}
	return v.Subject("", ""), 0
}
