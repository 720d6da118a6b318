package configdetail

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

const (
	// completedShown is how long the banner of a completed rollout stays.
	completedShown = time.Hour
	// maxLostListed is the number of lost clients that a banner names.
	maxLostListed = 20
	// maxIncidents is the number of open incidents whose related changes are looked up.
	maxIncidents = 10
	// historyTimeout limits the wait for the last change, because the rest of the page needs no database.
	historyTimeout = 2 * time.Second
)

// lastChange returns the history row of the configuration's last change. It is nil if that was a canary's, or is unknown.
func (v *view) lastChange() *ops.Version {
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), historyTimeout)
	defer cancel()
	list, _ := v.Ops.Configs.Versions(ctx, v.Caller(), v.key, 0, 2) // a promotion has two rows
	for i := range list {
		if list[i].GrayName == "" && list[i].Revision == list[0].Revision {
			return &list[i]
		}
	}
	return nil
}

// incidentsAfter describes the open incidents that began soon after the published version, and returns that version.
// Applications that fail their health check often stay connected and in sync.
func (v *view) incidentsAfter(item *ops.Item) (texts []string, cause *ops.Version) {
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), historyTimeout)
	defer cancel()
	open, _ := v.Ops.Activity.Suspecting(ctx, v.Caller(), v.key, maxIncidents)
	isPublished := func(x ops.Version) bool { return x.Key == v.key && x.Revision == newestFormal(item) }
	for _, incident := range open {
		if i := slices.IndexFunc(incident.Related, isPublished); i >= 0 {
			cause = &incident.Related[i]
			texts = append(texts, incident.Key.Name+" "+outcomeview.DescribeIncident(v.Request, &incident.Incident))
		}
	}
	return texts, cause
}

// wentBack reports whether the last change took back one that had lost clients.
func (s *status) wentBack() bool {
	return s.last != nil && s.LostEarlier > 0 && (s.last.Kind == config.NoteUndo || s.last.Kind == config.NoteRestore)
}

// result returns the banner about what the last change has caused, nil if there is nothing to say.
func (v *view) result(item *ops.Item) *views.Banner {
	w := views.TextsIn(v.Words)
	s := v.status()
	m := &views.Banner{ID: "result", Changes: views.Link{Text: publish.TextsIn(v.Words).ViewChanges, Href: page.ConfigURL(v.key, page.TabHistory)}}
	incidents, cause := v.incidentsAfter(item)
	m.Problems = incidents
	switch {
	case s.wentBack():
		m.Heading = i18n.Fill(w.UndoneBack, v.Subject(s.last.User, s.last.IP), v.Count(s.Back), v.Count(s.LostEarlier))
		m.Bad = s.lost > 0 || cause != nil
		m.Facts = v.lostClients()
		m.Changed = v.Moment(s.last.AtMs)
		return m
	case s.last != nil && s.Lost > 0:
		m.Heading = i18n.Fill(w.LostHeading, v.Count(s.Lost), page.RevisionName(s.last.Revision))
		m.Facts = v.lostClients()
		return v.withUndo(m, s.last)
	case cause != nil:
		m.Heading = i18n.Fill(w.IncidentHeading, page.RevisionName(cause.Revision))
		return v.withUndo(m, cause)
	case item.Published() == nil || len(s.canaries) > 0:
		return nil
	}
	r := v.Ops.Rollouts.At(v.Caller(), v.key, item.Formal.Revision)
	if r == nil || r.Last().State != guarded.Completed || v.Now.Sub(time.UnixMilli(r.Last().AtMs)) > completedShown {
		return nil
	}
	v.addRollout(m, r)
	return m
}

// withUndo makes a banner a warning about a change, with the way back.
func (v *view) withUndo(m *views.Banner, change *ops.Version) *views.Banner {
	m.Bad = true
	m.Changed = v.Moment(change.AtMs)
	if v.canWrite() && change.NID != 0 {
		m.Undo = views.Link{Text: history.TextsIn(v.Words).Undo, Href: page.UndoURL(change.NID)}
	}
	return m
}

// lostClients lists the addresses of the lost clients by application.
func (v *view) lostClients() (lines []string) {
	w := publish.TextsIn(v.Words)
	lost := v.status().LostClients
	slices.SortFunc(lost, func(a, b process.ID) int {
		return cmp.Or(cmp.Compare(a.App, b.App), len(a.IP)-len(b.IP), cmp.Compare(a.IP, b.IP))
	})
	for i, id := range lost[:min(len(lost), maxLostListed)] {
		if i > 0 && lost[i-1].App == id.App {
			lines[len(lines)-1] += ", " + id.IP
		} else {
			lines = append(lines, cmp.Or(id.App, w.NoApp)+": "+id.IP)
		}
	}
	if more := len(lost) - maxLostListed; more > 0 {
		lines = append(lines, i18n.Fill(w.CanaryMore, v.Count(more)))
	}
	return lines
}
