// Package undo implements the reviews that undo a change, restore a version or roll back a namespace.
package undo

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/undo"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/review"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// Section contains Undo change, Restore this version and Roll back namespace.
var Section = page.Section{Path: page.PathUndo, Access: page.Members, Routes: func(r *page.Router) {
	on := page.WithChecked(newView)
	for path, serve := range map[string]func(*view) error{page.PathUndo: (*view).undo, page.PathRollBack: (*view).rollBack, page.PathRestore: (*view).restore} {
		r.Get(path, on(serve))
		r.Post(path, on(serve))
	}
}}

type view struct {
	review.Review
	w      *views.Texts
	choice views.Choice
	back   *ops.Reversal
}

func newView(r *page.Request) (*view, error) {
	_, err := r.LoadForm() // if it has expired, the address still names the change
	return &view{Review: review.Review{Request: r, Reverts: true}, w: views.TextsIn(r.Words)}, err
}

func (v *view) nid() int64 {
	nid, _ := strconv.ParseInt(v.Value("nid"), 10, 64)
	return nid
}

func (v *view) isUndo() bool { return v.Action == page.PathUndo }

func (v *view) plan(to ops.Target) (err error) {
	v.back, err = v.Ops.Configs.PlanRollback(v.Ctx.UserContext(), v.Caller(), to)
	return err
}

func (v *view) undo() error {
	if err := v.plan(ops.Target{Kind: ops.OneChange, NID: v.nid(), SkipRepeats: true}); err != nil {
		return err
	}
	v.Proposal = publish.Proposal{Action: page.PathUndo, Hidden: [][2]string{{"nid", v.Value("nid")}}, Notes: []string{v.w.UndoLead}}
	v.Verb = v.w.Undo
	if v.CanWrite(auth.Resource{Namespace: v.back.Of.Key.Namespace, Kind: auth.Configs}) {
		v.Links = []components.Tab{{Href: page.RollBackURL(v.back.Of.NID, true), Text: v.w.RollBackAll}}
	}
	if v.back.Repeated {
		v.Notes = append(v.Notes, v.w.Repeated)
	}
	if v.back.Ended {
		v.Notes = append(v.Notes, v.w.Ended)
	}
	v.Heading = i18n.Fill(v.w.UndoOne, v.back.Of.Key.DataID, page.RevisionName(v.back.Of.Revision))
	if len(v.back.Steps) > 1 {
		v.Heading = i18n.Fill(v.w.UndoSet, v.Count(len(v.back.Steps)))
	} else if len(v.back.Steps) == 1 {
		s := &v.back.Steps[0]
		if to := v.mergeURL(s); to != "" && !v.IsWrite() {
			return v.Redirect(to)
		}
		v.Heading = i18n.Fill(v.w.UndoOne, s.Change.Key.DataID, page.RevisionName(s.Later[0].Revision))
	}
	return v.serve()
}

// restore returns to the version in the field v. With the field "deleted", that is a deletion, whose canaries return too.
func (v *view) restore() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	revision, gray := page.ParseVersionID(v.Value("v"))
	to := ops.Target{Kind: ops.ToRevision, Key: k, Gray: gray, Revision: revision, KeepRollout: v.Value("now") != ""}
	v.Action = page.PathRestore
	v.Hidden = append(page.KeyFields(k), [2]string{"v", v.Value("v")})
	v.Heading = i18n.Fill(v.w.RestoreOne, k.DataID, page.RevisionName(revision))
	v.Verb = history.TextsIn(v.Words).Restore
	if v.Value("deleted") != "" && v.Published(k) == nil {
		to.Kind = ops.Deletion
		v.Hidden = append(v.Hidden, [2]string{"deleted", "1"})
		v.Heading = i18n.Fill(v.w.RestoreDeleted, k.DataID)
	}
	if err := v.plan(to); err != nil {
		return err
	}
	return v.serve()
}

// rollBack rolls back to just before the history row in the field nid or, without one, to a time.
func (v *view) rollBack() error {
	nid, whole := v.nid(), v.nid() == 0 || v.Value("scope") == "namespace"
	v.Action = page.PathRollBack
	v.Verb = history.TextsIn(v.Words).Restore
	if whole {
		v.Verb = v.w.RollBack
		field := page.TimeField(v.Ctx, "at", v.w.Time)
		v.choice.Time, field.Placeholder = &field, "14:04"
	}
	if nid == 0 {
		return v.rollBackToTime()
	}
	v.Hidden = [][2]string{{"nid", v.Value("nid")}, {"scope", v.Value("scope")}}
	if !whole {
		v.Links = []components.Tab{{Href: page.RollBackURL(nid, true), Text: v.w.RollBackAll}}
	}
	if err := v.plan(ops.Target{Kind: ops.BeforeChange, NID: nid, Whole: whole}); err != nil {
		if row, _ := v.Ops.Configs.HistoryRow(v.Ctx.UserContext(), v.Caller(), nid); row != nil && fault.KindOf(err) == fault.Invalid {
			v.Namespace = row.Key.Namespace
			return v.refuse(fiber.StatusBadRequest, v.ErrorText(err))
		}
		return err
	}
	v.Heading = i18n.Fill(v.w.RollBackBefore, v.NamespaceName(v.back.Of.Key.Namespace), page.RevisionName(v.back.Of.Revision))
	if !whole {
		if len(v.back.Steps) != 1 || v.back.Steps[0].Change.Note.From == 0 { // there is no version to restore
			return v.Redirect(page.UndoURL(nid))
		}
		v.Heading = i18n.Fill(v.w.RestoreOne, v.back.Of.Key.DataID, page.RevisionName(v.back.Steps[0].Change.Note.From))
	}
	return v.serve()
}

func (v *view) rollBackToTime() error {
	atMs, ok := v.ParseTime(v.Value("at"))
	if v.Value("at") == "" {
		return v.choosePoint()
	}
	if !ok {
		return v.refuse(fiber.StatusOK, v.w.EnterTime)
	}
	v.Hidden = [][2]string{{"ns", v.Namespace}, {"at", v.Moment(atMs).Absolute}}
	switch err := v.plan(ops.Target{Kind: ops.ToTime, Key: config.Key{Namespace: v.Namespace}, AtMs: atMs}); {
	case fault.CodeOf(err) == ops.CodeHistory:
		return v.refuse(fiber.StatusBadRequest, i18n.Fill(v.w.HistoryStarts, v.Moment(v.Ops.Configs.HistoryStartMs()).Local))
	case fault.KindOf(err) == fault.Invalid:
		return v.refuse(fiber.StatusBadRequest, v.ErrorText(err))
	case err != nil:
		return err
	}
	v.Heading = i18n.Fill(v.w.RollBackTo, v.NamespaceName(v.Namespace), v.Moment(atMs).Local)
	return v.serve()
}

// choosePoint lists the latest changes of the namespace, so that the user can roll back to before one of them.
func (v *view) choosePoint() error {
	const listed = 30
	q := ops.ActivityQuery{Namespace: v.Namespace, Kinds: []ops.RowKind{ops.RowChange}}
	found, err := v.Ops.Activity.Rows(v.Ctx.UserContext(), v.Caller(), q, listed)
	if err != nil {
		return err
	}
	start := func(row ops.ActivityRow) *ops.Version {
		if row.Stages != nil {
			return &row.Stages[0]
		}
		return &row.Changes[0]
	}
	selection := apprecords.Selection{Namespace: v.Namespace}
	slices.SortFunc(found.Rows, func(a, b ops.ActivityRow) int { return cmp.Compare(start(b).NID, start(a).NID) })
	for _, row := range found.Rows {
		x := start(row)
		if !slices.ContainsFunc(row.Changes, func(c ops.Version) bool { return selection.Has(c.Key) }) {
			continue
		}
		var files []review.File
		for i := range row.Changes {
			files = append(files, review.File{Change: ops.Change{PublishRequest: config.PublishRequest{Key: row.Changes[i].Key}}})
		}
		v.choice.Points = append(v.choice.Points, views.Point{Href: page.RollBackURL(x.NID, true), Name: review.Names(files), Text: v.describe(x)})
	}
	return v.refuse(fiber.StatusOK, "")
}

// refuse shows the page without a preview, so that the user can choose another time.
func (v *view) refuse(status int, problem string) error {
	v.Heading = v.w.RollBackAll
	v.frame()
	return v.Show(status, problem)
}

// serve shows the review or, for its form, makes the selected changes. The heading is the default comment.
func (v *view) serve() error {
	v.Namespace = v.back.Of.Key.Namespace
	v.Summary = v.Heading
	v.CanWait = v.back.CanWait()
	v.frame()
	if err := v.addFiles(); err != nil {
		return err
	}
	w := review.Writer{Write: v.write}
	if !v.IsWrite() || v.Action != page.PathRestore || v.Value("now") == "" {
		return v.Serve(w)
	}
	// Undo in the notification after a publish sends the revision that it replaces, which the user has just reviewed.
	if len(v.Files) != 1 || v.Files[0].Change.IfRevision != v.Revision("now") {
		return v.ShowStale()
	}
	return v.Submit(v.Files, w)
}

func (v *view) write(selected []review.File) error {
	chosen := *v.back
	chosen.Steps = nil
	chosen.Comment = v.Decision.Comment
	chosen.Summary = v.Summary
	var left []review.File
	for i, f := range v.Files {
		if next := len(chosen.Steps); next < len(selected) && selected[next].Token == f.Token {
			chosen.Steps = append(chosen.Steps, v.back.Steps[i])
		} else {
			left = append(left, f)
		}
	}
	plan, err := v.Ops.Configs.Rollback(v.Ctx.UserContext(), v.Caller(), &chosen)
	if err != nil {
		return err
	}
	ch := chosen.Steps[0].Change
	message := i18n.Fill(history.TextsIn(v.Words).DeletedDone, ch.Key.DataID)
	switch {
	case v.isUndo():
		message = i18n.Fill(v.w.Undone, v.Count(plan.Written))
	case v.choice.Time != nil:
		message = i18n.Fill(v.w.RolledBack, v.Count(plan.Written))
	}
	for _, n := range plan.Rows[0].NotRestored {
		message += " " + i18n.Fill(history.TextsIn(v.Words).NotRestored, rollout.Name(v.Words, n.Gray))
	}
	if left != nil {
		message += " " + i18n.Fill(v.w.Left, review.Names(left))
	}
	if ch.Gray != nil || len(chosen.Steps) == 1 && !ch.Remove {
		return v.Done(review.ResultURL(v.Request, ch.Key, plan.Rows[0].Revision), message, "")
	}
	return v.Done(page.PathChangeSet+"?"+url.Values{"set": {plan.Set}}.Encode(), message, "")
}

// mergeURL returns the URL of the merge view for a step that conflicts, "" if there is nothing to merge.
// It carries the comment, because the merge ends as an ordinary edit.
func (v *view) mergeURL(s *ops.Reverse) string {
	if !s.Conflict || s.Now == nil || s.Later[0].Op == config.OpInsert {
		return ""
	}
	undone := &s.Later[0]
	comment := excerpt.Shorten(strings.TrimSpace(v.Value("comment")), config.MaxComment) // an address has a limit, too
	if comment == "" {
		comment = i18n.Fill(v.w.UndoOne, s.Change.Key.DataID, page.RevisionName(undone.Revision))
	}
	return page.PathMerge + page.KeyQuery(s.Change.Key, "undo", page.VersionID(undone.Revision, undone.GrayName), "comment", comment)
}
