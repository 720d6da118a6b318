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
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// addChecks adds to the page of an approval request the problems that keep it from being published. For a published
// request, it adds the outcome of the change instead.
func (v *view) addChecks(m *views.Request, r *review.Request) error {
	w, mayWrite := m.Texts, v.Ops.Requests.May(v.Caller(), r, review.ActUpdate)
	if r.Status == review.Published {
		return v.addOutcome(m, r, mayWrite)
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
	m.Stale, m.Blocked = b.Changed != nil, b.Changed != nil || b.Invalid != nil
	m.PublishNow = m.PublishNow && !m.Blocked
	return nil
}

// addOutcome shows what became of a published request, and of each of its files unless it has many.
func (v *view) addOutcome(m *views.Request, r *review.Request, mayWrite bool) error {
	files, err := v.Ops.Requests.Changes(v.Ctx.UserContext(), v.Caller(), r.ID)
	if err != nil {
		return err
	}
	changes := [][]ops.Version{files}
	for i := 0; i < len(files) && len(files) > 1 && len(files) <= manyItems; i++ {
		changes = append(changes, files[i:i+1])
	}
	models, outcomes := outcomeview.OfChanges(v.Request, changes)
	whole := &outcomes[0]
	m.Outcome = models[0]
	m.State = configview.PhaseState(v.Request, whole.Phase)
	if whole.IsBroken() {
		m.State.Kind = "bad"
	}
	if end := v.Ops.Requests.RolledBack(v.Caller(), r); end != nil {
		m.State = configview.PhaseState(v.Request, ops.PhaseRolledBack)
		if reason := rollout.Reason(v.Request, end); reason != "" {
			m.Notes = append(m.Notes, reason)
		}
	}
	m.Outcome.Undo = components.Tab{}
	if mayWrite && whole.CanBeUndone() {
		m.UndoHref = page.UndoURL(files[0].NID)
	}
	if files == nil {
		return nil
	}
	m.Clients = nil
	m.ClientsTitle = outcome.TextsIn(v.Words).Title
	for i := 1; i < len(changes); i++ {
		k := changes[i][0].Key
		m.Clients = append(m.Clients, views.Clients{Name: k.DataID, Href: page.ConfigURL(k, page.TabClients), Outcome: models[i]})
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
