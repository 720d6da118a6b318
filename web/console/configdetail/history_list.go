package configdetail

import (
	"strconv"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
)

// history shows the activity of the configuration, and lets the user select two versions to compare.
func (v *view) history() error {
	k, ctx, before := v.key, v.Ctx.UserContext(), v.Revision("before")
	item := v.Item(k) // before the versions, so that the page follows a change between the two
	list, err := v.Ops.Configs.Versions(ctx, v.Caller(), k, before, activityview.PageSize+1)
	if err != nil {
		return err
	}
	shown := wholeChanges(list, activityview.PageSize)
	rows, err := v.Ops.Activity.History(ctx, v.Caller(), k, list[:shown], int64(v.Revision("to")), shown == len(list))
	if err != nil {
		return err
	}
	w := history.TextsIn(v.Words)
	m := history.History{Head: v.head(k, item, page.TabHistory), Texts: w, CompareURL: pathCompare, Hidden: page.KeyFields(k)}
	if m.Rows, err = activityview.Rows(v.Request, rows); err != nil {
		return err
	}
	picked := 0
	for i := range rows {
		m.Rows[i].Place = activity.Place{}
		// The row of an approval request shows the request's number instead of the data ID, which is already in the page's
		// heading.
		if rows[i].Kind == ops.RowRequest {
			m.Rows[i].Name, m.Rows[i].Summary = m.Rows[i].Summary, ""
		}
		if rows[i].Changes == nil {
			continue
		}
		r, x := &m.Rows[i], &rows[i].Changes[0]
		name := page.RevisionName(x.Revision)
		r.Name, r.Group, r.Current = i18n.Fill(w.Revision, name), "", x.Live
		if x.From != 0 {
			_, r.Text = activityview.ChangeKind(v.Request, x)
		}
		if x.User != "" && x.IP != "" {
			r.Addresses = []string{x.IP}
		}
		switch {
		case x.Op == config.OpDelete:
			r.Links = nil
		case !x.Known:
			r.Links, r.Restore, r.Summary = nil, "", w.ContentUnavailable
		default:
			r.Pick = &activity.Pick{ID: page.VersionID(x.Revision, x.GrayName), FromLabel: i18n.Fill(w.CompareFrom, name), ToLabel: i18n.Fill(w.CompareTo, name)}
			if x.GrayName == "" { // preselect the two newest versions
				r.Pick.To, r.Pick.From = picked == 0, picked == 1
				picked++
			}
		}
		v.showAction(r)
	}
	if m.CanCompare = picked >= 2; !m.CanCompare {
		for i := range m.Rows {
			m.Rows[i].Pick = nil
		}
	}
	if before != 0 {
		m.Newest = page.ConfigURL(k, page.TabHistory)
	} else {
		follow(&m.Head, item)
	}
	if shown < len(list) {
		last := &list[shown-1]
		m.Older = page.ConfigURL(k, page.TabHistory, "before", strconv.FormatUint(last.Revision, 10), "to", strconv.FormatInt(last.AtMs, 10))
	}
	return v.Render(history.HistoryPage(m))
}

// showAction selects the button that a version's row shows while it is collapsed: Restore if that is available, and
// otherwise Undo.
func (v *view) showAction(r *activity.Row) {
	switch {
	case r.Restore != "":
		r.Action = activity.Link{Href: r.Restore, Text: history.TextsIn(v.Words).RestoreShort}
	case r.Undo != "" && !r.Urgent:
		// Rows that are marked as urgent are excluded here, because they already show an Undo button.
		r.Action = activity.Link{Href: r.Undo, Text: v.Words.Frame.Undo}
	}
}

// wholeChanges returns the number of versions to show on a page. It returns `size`, unless that would split
// versions with the same revision across two pages.
func wholeChanges(list []ops.Version, size int) int {
	parts := func(n int) bool { return n < len(list) && list[n-1].Revision == list[n].Revision }
	n := min(size, len(list))
	for n > 1 && parts(n) {
		n--
	}
	for n > 0 && parts(n) {
		n++
	}
	return n
}
