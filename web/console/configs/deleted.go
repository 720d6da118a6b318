package configs

import (
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/undo"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

func deletedRoutes(r *page.Router) {
	on := page.With(newView)
	r.For(page.ConfigAccess).Post(configview.PathUndo, on((*view).undo))
}

func (v *view) deleted() error {
	w := history.TextsIn(v.Words)
	text := v.Ctx.Query("q")
	number := paging.Number(v.Ctx, "page")
	if v.Scope() != "" {
		if err := v.Ops.Configs.AllowBrowse(v.Caller(), v.Namespace); err != nil {
			return err
		}
	}
	list, err := v.Ops.Configs.Deleted(v.Ctx.UserContext(), v.Caller(), config.DeletedFilter{Namespace: v.Scope(), Text: text}, number, paging.PerPage)
	if err != nil {
		return err
	}
	// Redirect to the last page if the list has become shorter and the requested page no longer exists.
	if last := (list.Total + paging.PerPage - 1) / paging.PerPage; number > max(last, 1) {
		return v.Redirect(page.AddQuery(page.PathDeleted, v.ScopeQuery("q", text, "page", strconv.Itoa(max(last, 1))).Encode()))
	}
	m := history.Deleted{Page: v.Frame(w.DeletedTitle, page.PathConfigs), Texts: w, Filter: text}
	m.Crumbs = []components.Crumb{{Href: page.AddQuery(page.PathConfigs, v.ScopeQuery().Encode()), Text: configs.TextsIn(v.Words).Title}}
	m.Help = v.ManualLink(page.HelpHistory).Href
	for _, h := range list.Items {
		row := history.DeletedRow{
			DataID: h.Key.DataID, Group: h.Key.Group, DeletedBy: v.Subject(h.SrcUser, h.SrcIP), DeletedAt: v.Moment(h.ModifiedMs),
			HistoryHref: page.ConfigURL(h.Key, page.TabHistory),
		}
		if m.AllNamespaces {
			row.Group += " · " + v.NamespaceName(h.Key.Namespace)
		}
		if v.CanWrite(auth.OfConfig(h.Key)) {
			row.RestoreHref = page.UndeleteURL(h.Key, h.Revision)
		}
		m.Rows = append(m.Rows, row)
	}
	switch {
	case len(m.Rows) == 0 && text != "":
		m.Empty = &components.Empty{Icon: "search", Title: w.DeletedNone, Text: text}
	case len(m.Rows) == 0:
		m.Empty = &components.Empty{Icon: "deleted", Title: w.DeletedEmpty, Text: w.DeletedEmptyText}
	}
	m.Pager = paging.Links(v.Request, page.PathConfigs, v.ScopeQuery("deleted", "1", "q", text), number, list.Total)
	return v.Render(history.DeletedPage(m))
}

// linksToDeleted returns the link to the deleted configurations whose names contain a text, nil if there are none.
func (v *view) linksToDeleted(text string) []configs.Link {
	if text == "" {
		return nil
	}
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), time.Second) // the search itself needs no database
	defer cancel()
	found, err := v.Ops.Configs.Deleted(ctx, v.Caller(), config.DeletedFilter{Namespace: v.Scope(), Text: text}, 1, 1)
	if err != nil || found.Total == 0 {
		return nil
	}
	address := page.AddQuery(page.PathDeleted, v.ScopeQuery("q", text).Encode())
	return []configs.Link{{Text: i18n.Fill(configs.TextsIn(v.Words).ShowDeleted, v.Count(found.Total)), Href: address}}
}

// undo restores the configuration whose deletion the form names.
func (v *view) undo() error {
	k, err := v.ConfigKey()
	if err != nil {
		return err
	}
	revision, err := v.PositiveCondition("revision")
	if err != nil {
		return err
	}
	to := ops.Target{Kind: ops.Deletion, Key: k, Revision: revision, IsUndo: true}
	r, err := v.Ops.Configs.PlanRollback(v.Ctx.UserContext(), v.Caller(), to)
	if err != nil {
		return err
	}
	change := &r.Steps[0].Change
	if confirm.AsksApproval(v.Request, k.Namespace) {
		return confirm.AskApproval(v.Request, i18n.Fill(undo.TextsIn(v.Words).RestoreOne, k.DataID, page.RevisionName(change.From.Revision())), *change)
	}
	plan, err := v.Ops.Configs.Rollback(v.Ctx.UserContext(), v.Caller(), r)
	if err != nil {
		return err
	}
	out := plan.Rows[0]
	text := i18n.Fill(history.TextsIn(v.Words).DeletedDone, k.DataID)
	if len(out.NotRestored) > 0 {
		var names []string
		for _, n := range out.NotRestored {
			names = append(names, n.Gray)
		}
		text += " " + i18n.Fill(history.TextsIn(v.Words).NotRestored, strings.Join(names, ", "))
	}
	return v.Done(page.ConfigURL(k, page.TabContent), text, "")
}
