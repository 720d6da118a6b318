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

// conflictingChanges returns the first changes since the form's base that each add a conflict with the user's text, oldest
// first. `conflicts` is their number in the published version h. The result is nil if the history doesn't tell.
func (v *view) conflictingChanges(wk *form, base ops.Content, typed []byte, h *published, conflicts int) (causes []ops.Version) {
	if len(typed) > maxSearchedSize {
		return nil
	}
	list := v.versionsSinceBase(wk, h)
	if len(list) < 2 {
		return nil
	}
	failed := false
	conflictsAt := func(i int) int {
		x, err := v.Ops.Configs.Version(v.Ctx.UserContext(), v.Caller(), wk.key, wk.gray, list[i].Revision)
		if failed = failed || err != nil || x == nil || x.After == nil; failed {
			return 0
		}
		return v.countConflicts(wk, base, typed, x.After.Content)
	}
	// bisect finds the changes after list[old], up to list[recent], at which the number of conflicts rises.
	var bisect func(old, oldCount, recent, recentCount int)
	bisect = func(old, oldCount, recent, recentCount int) {
		switch {
		case failed, recentCount <= oldCount, len(causes) == maxCauses:
		case recent == old+1:
			causes = append(causes, list[recent])
		default:
			middle := (old + recent) / 2
			count := conflictsAt(middle)
			bisect(old, oldCount, middle, count)
			bisect(middle, count, recent, recentCount)
		}
	}
	bisect(0, conflictsAt(0), len(list)-1, conflicts)
	return causes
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

// countConflicts returns the number of conflicts between the user's text and a later content.
func (v *view) countConflicts(wk *form, base ops.Content, typed []byte, later ops.Content) int {
	original, _ := ops.UnixLines(v.Ops.Configs.Rebased(v.Caller(), base.Masked(), base, later))
	mine := v.Ops.Configs.Rebased(v.Caller(), typed, base, later)
	theirs, _ := ops.UnixLines(v.Lens.Text(later))
	return len(diff.MergeKeys(format.Type(textview.TypeOf(wk.Type, wk.key, theirs)), original, mine, theirs, false).Conflicts)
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
