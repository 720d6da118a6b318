package requests

import (
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// addChecks adds the conditions for publishing a request or, after that, its progress.
func (v *view) addChecks(m *views.Request, r *review.Request) error {
	w, mayWrite := m.Texts, v.Ops.Requests.May(v.Caller(), r, review.ActUpdate)
	if r.Status == review.Published {
		return v.addProgress(m, r, mayWrite)
	}
	if r.Status.IsClosed() {
		return nil
	}
	b, err := v.Ops.Requests.Blockers(v.Ctx.UserContext(), v.Caller(), r.ID)
	if err != nil {
		return err
	}
	check := func(kind, text string) { m.Checks = append(m.Checks, components.State{Kind: kind, Text: text}) }
	configview.ShowDisturbances(v.Request, ops.Row{Result: ops.Result{Disturbs: b.Disturbs}})
	if v.Ops.Requests.IsMissed(r) {
		check("warn", publish.ProgressTextsIn(v.Words).Missed)
	}
	if b.Invalid != nil {
		check("bad", v.ErrorText(b.Invalid))
	} else {
		check("good", w.Valid)
	}
	own := r.Author == v.User.Name
	if b.Conflicts != nil {
		check("warn", i18n.Fill(w.FileConflicts, namesOf(b.Conflicts)))
		if k := b.Conflicts[0]; own && mayWrite && slices.ContainsFunc(r.Items, func(it review.Item) bool { return r.Key(&it) == k && !it.Remove }) {
			m.MergeHref = page.PathMerge + page.KeyQuery(k, "request", strconv.FormatUint(r.ID, 10))
		}
	} else if b.Changed != nil {
		check("warn", i18n.Fill(w.FileChanged, namesOf(b.Changed)))
		m.Update = mayWrite && (own || !r.Direct)
	}
	if r.Status == review.Open {
		check("off", w.NeedsApproval)
	}
	m.Stale, m.Blocked = b.Changed != nil, b.Changed != nil || b.Invalid != nil
	m.PublishNow, m.Schedule = m.PublishNow && !m.Blocked, m.Schedule && !m.Blocked
	return nil
}

// addProgress shows what became of a published request, and which clients have its change.
func (v *view) addProgress(m *views.Request, r *review.Request, mayWrite bool) error {
	p, err := v.Ops.Requests.Progress(v.Ctx.UserContext(), v.Caller(), r.ID)
	if err != nil {
		return err
	}
	w := publish.ProgressTextsIn(v.Words)
	m.State = configview.StageState(v.Request, p.Stage)
	if end := v.Ops.Requests.RolledBack(v.Caller(), r); end != nil {
		m.State = configview.StageState(v.Request, ops.StageRolledBack)
		if reason := rollout.Reason(v.Request, end); reason != "" {
			m.Notes = append(m.Notes, reason)
		}
	}
	if mayWrite && p.CanBeUndone() {
		m.UndoHref = page.UndoURL(p.NID)
	}
	if p.Incomplete {
		m.Notes = append(m.Notes, w.Incomplete)
	}
	if p.Stage == ops.StageUnknown {
		return nil
	}
	m.Clients = nil
	for _, f := range p.Files {
		if f.Clients == 0 {
			continue
		}
		state := components.State{Kind: "wait", Text: i18n.Fill(w.Have, v.Count(f.Have), v.Count(f.Clients))}
		switch {
		case f.OnCanary > 0:
			state.Kind = "warn"
			m.Notes = append(m.Notes, f.Key.DataID+": "+i18n.Fill(w.OnCanary, v.Count(f.OnCanary)))
		case !p.CanBeUndone() || p.Stage == ops.StageReplaced:
			state.Kind = "off"
		case f.Have == f.Clients && !p.Incomplete:
			state.Kind = "good"
		}
		m.ClientsTitle = m.Texts.Delivery
		m.Clients = append(m.Clients, views.Clients{Name: f.Key.DataID, Href: page.ConfigURL(f.Key, page.TabClients), Sync: state})
	}
	return nil
}

func namesOf(keys []config.Key) string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = k.DataID
	}
	return strings.Join(names, ", ")
}
