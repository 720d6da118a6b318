package editor

import (
	"bytes"
	"context"
	"strconv"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/diff"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// merge handles a form that is based on an outdated version of the configuration. It shows the editor with the
// user's changes merged into the published version h. h is nil if the configuration was deleted.
func (v *view) merge(wk *form, h *published) error {
	w := edit.TextsIn(v.Words)
	told := &edit.Merge{}
	mine := wk.content
	began := v.baseVersion(v.Ctx.UserContext(), wk)
	switch {
	case h == nil:
		by, ms := v.deletedBy(v.Ctx.UserContext(), wk)
		told.Text = i18n.Fill(w.MergeDeleted, by, v.Moment(ms).Relative)
		wk.base = 0
	default:
		text := w.MergeNewer
		if wk.base == 0 {
			text = w.MergeExists
		}
		told.Text = i18n.Fill(text, h.by, v.Moment(h.ms).Relative)
		theirs, _ := unixLines(h.content)
		var base []byte
		if began != nil {
			base, _ = unixLines(v.Configs.Secrets.HideBody(wk.key, began)) // the whole base version may have been secret
			v.addChanges(told, wk.base, h.revision, base, mine, theirs)
			wk.Attributes = mergeAttributes(began.Attributes, wk.Attributes, h.Attributes)
		} else {
			base = commonLines(mine, theirs)
			if wk.base != 0 {
				told.Warning = w.MergeNoBase
			}
			d := textview.Difference(v.Request, textview.Side{Name: w.MergeYours, Content: mine}, textview.Side{Name: i18n.Fill(w.MergeNow, strconv.FormatUint(h.revision, 10)), Content: theirs})
			told.Theirs = &d
		}
		result := diff.Merge(base, mine, theirs)
		wk.content, wk.base = result.Text, h.revision
		told.Result = w.MergeClean
		if n := len(result.Conflicts); n > 0 {
			told.Conflict, told.Result = true, i18n.Fill(w.MergeConflicts, v.Count(n))
		}
	}
	m := v.editor(*wk, formErrors{problems: textview.Problems(v.Request, wk.Type, wk.key, wk.content)})
	m.Merge = told
	return v.RenderStatus(fiber.StatusConflict, edit.EditorPage(m))
}

// addChanges adds two diffs to the merge notice: from the base version to the published one, and from the
// base version to the user's.
func (v *view) addChanges(told *edit.Merge, from, to uint64, base, mine, theirs []byte) {
	w := edit.TextsIn(v.Words)
	opened := textview.Side{Name: i18n.Fill(w.MergeBase, strconv.FormatUint(from, 10)), Content: base}
	their := textview.Difference(v.Request, opened, textview.Side{Name: i18n.Fill(w.MergeNow, strconv.FormatUint(to, 10)), Content: theirs})
	my := textview.Difference(v.Request, opened, textview.Side{Name: w.MergeYours, Content: mine})
	told.Theirs, told.Mine = &their, &my
}

// baseVersion returns the version that the user started from. It returns nil if the configuration is new or
// the history no longer contains that version.
func (v *view) baseVersion(ctx context.Context, wk *form) *config.Body {
	if wk.base == 0 {
		return nil
	}
	// If the history can't be read, the merge works without a base version and reports more conflicts.
	at, err := v.Configs.Versions.At(ctx, wk.key, wk.gray, wk.base)
	if err != nil || at == nil {
		return nil
	}
	return at.After
}

// deletedBy returns who deleted the configuration or canary, and the Unix time of the deletion in ms. The
// time is 0 if it is unknown.
func (v *view) deletedBy(ctx context.Context, wk *form) (by string, ms int64) {
	list, err := v.Configs.Versions.List(ctx, wk.key, 0, 20)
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

// mergeAttributes does a three-way merge. It returns the published attributes (`theirs`), overwritten with the
// user's changes from `base` to `mine`.
func mergeAttributes(base, mine, theirs config.Attributes) config.Attributes {
	theirs.Copy(mine.Differ(&base)&configview.Edited, &mine)
	return theirs
}

// commonLines returns the lines that both texts share. A merge uses them as the base version if the real one
// is unknown.
func commonLines(a, b []byte) []byte {
	var out bytes.Buffer
	for _, l := range diff.Lines(a, b, diff.Options{}).Lines {
		if l.Op == ' ' {
			out.WriteString(l.Text)
			if !l.NoBreak {
				out.WriteByte('\n')
			}
		}
	}
	return out.Bytes()
}
