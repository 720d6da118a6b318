package editor

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/edit"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// The limits of the search for the changes that cause conflicts. Each step merges the content once.
const (
	maxLaterVersions = 1000
	maxCauses        = 3
	maxSearchedSize  = 1 << 20
)

// maxCauseComment is the length of a change's comment in the notice of a merge.
const maxCauseComment = 80

// conflictingChanges returns the changes that wrote their side of the conflicts with the published version h, the latest
// first. The result is nil if the history doesn't tell.
func (v *view) conflictingChanges(wk *form, base ops.Content, typed []byte, h *published, conflicts []diff.Conflict) []ops.Version {
	if len(typed) > maxSearchedSize {
		return nil
	}
	list := v.versionsSinceBase(wk, h)
	if len(list) < 2 {
		return nil
	}
	failed := false
	// divide separates the edits that list[i] already has from those that were made later.
	divide := func(edits []lineEdit, i int) (earlier, later []lineEdit) {
		x, err := v.Ops.Configs.Version(v.Ctx.UserContext(), v.Caller(), wk.key, wk.gray, list[i].Revision)
		if failed = failed || err != nil || x == nil || x.After == nil; failed {
			return nil, nil
		}
		has := make(map[lineEdit]bool)
		for _, c := range v.conflictsWith(wk, base, typed, x.After.Content) {
			for _, e := range theirEdits(c) {
				has[e] = true
			}
		}
		for _, e := range edits {
			if has[e] {
				earlier = append(earlier, e)
			} else {
				later = append(later, e)
			}
		}
		return earlier, later
	}
	var causes []ops.Version
	// bisect finds the changes after list[old], up to list[recent], that made the edits.
	var bisect func(old, recent int, edits []lineEdit)
	bisect = func(old, recent int, edits []lineEdit) {
		switch {
		case failed, len(edits) == 0, len(causes) == maxCauses:
		case recent == old+1:
			causes = append(causes, list[recent])
		default:
			middle := (old + recent) / 2
			earlier, later := divide(edits, middle)
			bisect(middle, recent, later)
			bisect(old, middle, earlier)
		}
	}
	var edits []lineEdit
	for _, c := range conflicts {
		edits = append(edits, theirEdits(c)...)
	}
	_, edits = divide(edits, 0)
	bisect(0, len(list)-1, edits)
	return causes
}

// lineEdit is a line that a later version has written or removed.
type lineEdit struct {
	line      string
	isRemoved bool
}

// theirEdits returns the lines that their side of a conflict has written, or if there are none, those that it has removed.
func theirEdits(c diff.Conflict) []lineEdit {
	only := func(text, other string, isRemoved bool) (edits []lineEdit) {
		inOther := make(map[string]bool)
		for line := range strings.Lines(other) {
			inOther[line] = true
		}
		for line := range strings.Lines(text) {
			if !inOther[line] {
				edits = append(edits, lineEdit{line: line, isRemoved: isRemoved})
			}
		}
		return edits
	}
	if written := only(c.Theirs, c.Base, false); written != nil {
		return written
	}
	return only(c.Base, c.Theirs, true)
}

// versionsSinceBase returns the versions from the form's base to the published version h, oldest first. It omits the oldest
// if there are too many, and returns nil if the history can't be read.
func (v *view) versionsSinceBase(wk *form, h *published) []ops.Version {
	list, _ := v.Ops.Configs.Versions(v.Ctx.UserContext(), v.Caller(), wk.key, 0, maxLaterVersions)
	list = slices.DeleteFunc(list, func(x ops.Version) bool { return x.GrayName != wk.gray || x.Op == config.OpDelete })
	if len(list) == 0 || list[0].Revision != h.revision {
		return nil
	}
	if i := slices.IndexFunc(list, func(x ops.Version) bool { return x.Revision == wk.base }); i >= 0 {
		list = list[:i+1]
	}
	slices.Reverse(list)
	return list
}

// conflictsWith returns the conflicts between the user's text and a later content.
func (v *view) conflictsWith(wk *form, base ops.Content, typed []byte, later ops.Content) []diff.Conflict {
	original, _ := ops.UnixLines(v.Ops.Configs.Rebased(v.Caller(), base.Masked(), base, later))
	mine := v.Ops.Configs.Rebased(v.Caller(), typed, base, later)
	theirs, _ := ops.UnixLines(v.Lens.Text(later))
	return diff.MergeKeys(format.Type(textview.TypeOf(wk.Type, wk.key, theirs)), original, mine, theirs, false).Conflicts
}

// describeChanges names changes by their revision, author, comment and time.
func (v *view) describeChanges(changes []ops.Version) string {
	w := edit.TextsIn(v.Words)
	var names []string
	for i := range changes {
		x := &changes[i]
		author, comment := rollout.Signature(v.Request, x)
		facts := []string{author, excerpt.Shorten(comment, maxCauseComment), v.Moment(x.AtMs).Relative}
		facts = slices.DeleteFunc(facts, func(text string) bool { return text == "" })
		names = append(names, i18n.Fill(w.MergeCause, page.RevisionName(x.Revision), strings.Join(facts, " · ")))
	}
	return strings.Join(names, ", ")
}
