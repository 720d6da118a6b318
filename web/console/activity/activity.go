// Package activity implements the page with the feed of changes, incidents and events.
package activity

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/textview"
)

// Section is the console section for the activity.
var Section = page.Section{
	Path: page.PathActivity, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "feed", Key: "a", Scoped: true, Access: page.Members,
	Routes: func(r *page.Router) {
		r.Get(page.PathActivity, show)
		r.Get(page.PathChangeDiff, changeDiff)
		r.Get(page.PathOutcomes, outcomeview.Refresh)
		r.Post(page.PathDismiss, dismiss)
	},
}

func show(r *page.Request) error {
	if r.Ctx.Query("export") != "" {
		return page.Download(export)(r)
	}
	p, redirect, err := activityview.Panel(r)
	if err != nil {
		return err
	} else if redirect != "" {
		return r.Redirect(redirect)
	}
	return render(r, p)
}

// export sends the changes that the filters select. If these are invalid, it shows the page with the reason.
func export(r *page.Request) error {
	file, err := activityview.Export(r.Lasting())
	if fault.KindOf(err) == fault.Invalid {
		p, _, panelErr := activityview.Panel(r)
		if panelErr != nil {
			return panelErr
		}
		p.Problem = r.ErrorText(err)
		r.Ctx.Status(fiber.StatusBadRequest)
		return render(r, p)
	}
	if err != nil {
		return err
	}
	r.Ctx.Set(fiber.HeaderContentType, "text/csv; charset=utf-8")
	r.Ctx.Set(fiber.HeaderContentDisposition, "attachment; filename=nacre-changes-"+r.Now.UTC().Format("20060102-150405")+".csv")
	return r.Ctx.SendStream(file)
}

func render(r *page.Request, p views.Panel) error {
	if p.IsWall && p.Problem == "" {
		p.Problem = unreachableText(r)
	}
	if activityview.IsPart(r) {
		return r.Render(views.Region(p))
	}
	m := views.Model{Page: r.Frame(p.Texts.Title, page.PathActivity), Panel: p}
	if p.IsWall {
		return r.Render(views.WallPage(m))
	}
	if len(m.ItemTabs) > 1 { // a link is enough
		m.Panel.Audit, m.ItemTabs = m.ItemTabs[1], nil
	}
	return r.Render(views.Page(m))
}

// unreachableText names up to eight services whose callers find no usable instance, or returns "" if there are none. The
// activity page's mode for wall-mounted screens keeps this text visible. The feed alone isn't enough: its row about the
// last instance going offline doesn't mention the callers, and scrolls away.
func unreachableText(r *page.Request) string {
	const most = 8
	keys := applications.Unreachable(r.Ctx.UserContext(), r.Ops, r.Caller(), r.Scope())
	if len(keys) == 0 {
		return ""
	}
	var names []string
	for _, k := range keys[:min(len(keys), most)] {
		name := k.Name
		if r.Scope() == "" {
			name += " (" + r.NamespaceName(k.Namespace) + ")"
		}
		names = append(names, name)
	}
	text := strings.Join(names, ", ")
	if len(keys) > most {
		text += " " + i18n.Fill(views.TextsIn(r.Words).More, r.Count(len(keys)-most))
	}
	return i18n.Fill(clients.DiagnosisIn(r.Words).CalledInVain, text)
}

// changeDiff responds with the differences that an expanded row shows.
func changeDiff(r *page.Request) error {
	nid, _ := strconv.ParseInt(r.Ctx.Query("nid"), 10, 64)
	before, after, known, err := r.Ops.Activity.Contents(r.Ctx.UserContext(), r.Caller(), nid)
	if err != nil {
		return err
	}
	var d history.Difference
	if d.Diff.Message = history.TextsIn(r.Words).ContentUnavailable; known {
		var left, right textview.Side
		before, after = cmp.Or(before, &ops.Body{}), cmp.Or(after, &ops.Body{})
		textview.Fill(r, &left, &right, before.Content, after.Content)
		textview.ComparePart(r, &d, left, right, textview.Options{Type: cmp.Or(before.Type, after.Type)})
	}
	return r.RenderStatus(fiber.StatusOK, history.OpenedDifference(r.Words, d))
}

func dismiss(r *page.Request) error {
	ended := 0
	ids := strings.SplitN(r.Ctx.FormValue("id"), ",", activityview.MaxDismissed)
	for _, id := range ids {
		err := r.Ops.Activity.Dismiss(r.Ctx.UserContext(), r.Caller(), id)
		if errors.Is(err, timeline.ErrEnded) { // a part of a story may have recovered meanwhile
			ended++
		} else if err != nil {
			return err
		}
	}
	if ended == len(ids) {
		return timeline.ErrEnded
	}
	return r.Done(page.LocalPath(r.Ctx.FormValue("back")), views.TextsIn(r.Words).DismissDone, "")
}
