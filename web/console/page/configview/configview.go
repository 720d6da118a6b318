// Package configview contains functions shared by the console sections that show and change configurations.
package configview

import (
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	configviews "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
)

// CurrentBody returns the published content and attributes of a canary, or of the configuration itself if `canary`
// is "". The result is empty if that version doesn't exist.
func CurrentBody(item *ops.Item, canary string) (body ops.Body, revision uint64) {
	switch {
	case item == nil:
	case canary != "":
		if g := item.Gray(canary); g != nil {
			return ops.Body{Content: g.Content, Attributes: config.Attributes{AppName: g.AppName}, Rule: g.Rule}, g.Revision
		}
	case item.Formal != nil:
		e := item.Formal
		return ops.Body{Content: e.Content, Attributes: e.Attributes}, e.Revision
	}
	return ops.Body{}, 0
}

// OwnDraft returns the user's draft of a configuration, nil if there is none.
func OwnDraft(r *page.Request, k config.Key) *ops.DraftInfo {
	own, _ := r.Ops.Drafts.Editing(r.Caller(), k)
	return own
}

// Refusal returns why the first refused row of a plan is refused, "" if none is.
func Refusal(r *page.Request, rows ...ops.Row) string {
	if i := slices.IndexFunc(rows, func(row ops.Row) bool { return row.Fault != nil }); i >= 0 {
		return r.ErrorText(rows[i].Fault)
	}
	return ""
}

// RequestTitle returns the comment of a request or, without one, what it changes.
func RequestTitle(r *page.Request, of *review.Request) string {
	switch w, first := requests.TextsIn(r.Words), &of.Items[0]; {
	case of.Title != "":
		return of.Title
	case len(of.Items) > 1:
		return w.Edits + " " + i18n.Fill(w.Several, r.Count(len(of.Items)))
	case first.Remove:
		return w.Deletes + " " + first.DataID
	case first.Base == 0:
		return w.Creates + " " + first.DataID
	default:
		return w.Edits + " " + first.DataID
	}
}

// editingFor is how long a user counts as editing after saving a draft, in ms.
const editingFor = 2 * 60 * 1000

// OtherEditors returns a notice naming the other users who are editing a configuration, "" if there are none.
func OtherEditors(r *page.Request, k config.Key) string {
	var names []string
	_, others := r.Ops.Drafts.Editing(r.Caller(), k)
	for _, d := range others {
		if r.Now.UnixMilli()-d.SavedMs < editingFor {
			names = append(names, d.User)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return i18n.Fill(configviews.TextsIn(r.Words).Editing, strings.Join(names, ", "))
}

// PathUndo is the target of the form that restores a deleted configuration.
const PathUndo = "/console/undo"

// Delete makes a removal that needs no request. It redirects to the given URL, where the user can undo the deletion.
func Delete(r *page.Request, removal ops.Change, back string) error {
	w := configviews.TextsIn(r.Words)
	k := removal.Key
	before := r.Published(k)
	out, err := r.Ops.Configs.Write(r.Ctx.UserContext(), r.Caller(), removal)
	switch {
	case err != nil:
		return err
	case !out.Existed:
		return r.Done(back, i18n.Fill(w.AlreadyDeleted, k.DataID), "")
	case before == nil: // a configuration with only canaries can't be restored from the history
		return r.Done(back, i18n.Fill(w.Deleted, k.DataID), "")
	}
	return r.Done(back, i18n.Fill(w.Deleted, k.DataID), PathUndo, page.Fields(RestoreFields(k, out.Revision))...)
}

// RestoreFields returns the hidden fields of the form that restores a configuration. revision is the revision
// of the deletion.
func RestoreFields(k config.Key, revision uint64) [][2]string {
	return append(page.KeyFields(k), [2]string{"revision", strconv.FormatUint(revision, 10)})
}
