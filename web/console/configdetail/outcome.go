package configdetail

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/history"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

const (
	// recoveryShown is how long a page tells how the last failure has ended.
	recoveryShown = time.Hour
	// maxLostListed is the number of lost clients that a page names.
	maxLostListed = 20
	// recentRows is the number of history rows in which the last published versions are looked for.
	recentRows = 12
	// historyTimeout limits the wait for them, because the rest of the page needs no database.
	historyTimeout = 2 * time.Second
)

// lastChanges returns the last published versions, newest first.
func (v *view) lastChanges() (changes [][]ops.Version) {
	const most = 3
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), historyTimeout)
	defer cancel()
	list, _ := v.Ops.Configs.Versions(ctx, v.Caller(), v.key, 0, recentRows)
	for i := range list {
		if list[i].GrayName == "" && len(changes) < most {
			changes = append(changes, list[i:i+1])
		}
	}
	return changes
}

// addOutcomes shows what became of the published version and, if it followed a failure, of the change that caused that.
func (v *view) addOutcomes(h *views.Head) {
	changes := v.lastChanges()
	var models []outcome.Model
	var list []ops.Outcome
	if changes != nil {
		models, list = outcomeview.OfChanges(v.Request, changes)
	} else {
		models, list = outcomeview.OfChanges(v.Request, v.Ops.Outcomes.Current(v.Caller(), []config.Key{v.key}))
	}
	cause := list[0].FailedEarlier
	isCause := func(x ops.Outcome) bool { return x.Last.NID == cause.NID }
	if cause != nil && !slices.ContainsFunc(list, isCause) {
		olderModels, older := outcomeview.OfChanges(v.Request, [][]ops.Version{{*cause}})
		models, list = append(models, olderModels...), append(list, older...)
	}
	now, m := &list[0], &models[0]
	isDeleted := now.Last.Op == config.OpDelete
	if v.Item(v.key) == nil && (changes == nil || isDeleted && now.Clients == 0 && now.Failure == nil) {
		return
	}
	v.broken = now.IsBroken()
	if now.Phase == ops.PhasePublished && now.Undo == nil && !isDeleted { // the sentence before it says so
		m.Parts = m.Parts[1:]
	}
	if outcomeview.IsMoving(v.Request, now) {
		h.PaceMs = page.PaceWarm
	}
	if now.Lost > 0 {
		m.Problem = cmp.Or(m.Problem, i18n.Fill(views.TextsIn(v.Words).LostHeading, v.Count(now.Lost), page.RevisionName(now.Last.Revision)))
		m.Details = v.lostClients()
		m.Undo = outcomeview.UndoLink(v.Request, now)
	}
	for i := 1; i < len(list) && !v.broken; i++ {
		if cause != nil && !isCause(list[i]) {
			continue
		}
		if earlier := &models[i]; v.addAftermath(earlier, &list[i], i == 1) {
			m.Investigate = components.Tab{}
			h.Outcomes = []outcome.Model{*m, *earlier}
			return
		}
	}
	rollsOut := slices.ContainsFunc(v.status().canaries, func(s ops.CanaryStatus) bool { return s.Rollout.IsActive() })
	if rollsOut && !v.broken && now.Lost == 0 { // next to the steps, the earlier change would be mistaken for this one
		return
	}
	h.Outcomes = models[:1]
}

// addAftermath reports whether an earlier change has caused a failure that lasts, or has just ended. For the previous change,
// it counts the lost clients that are back.
func (v *view) addAftermath(m *outcome.Model, x *ops.Outcome, isPrevious bool) bool {
	m.Label = i18n.Fill(history.TextsIn(v.Words).Revision, page.RevisionName(x.Last.Revision))
	s := v.status()
	lostClients := isPrevious && x.Undo != nil && s.CrashedEarlier
	if lostClients {
		back := i18n.Fill(views.TextsIn(v.Words).ClientsBack, v.Count(s.Back), v.Count(s.LostEarlier))
		m.Parts = append(m.Parts, outcome.Part{State: components.State{Kind: "good", Text: back}})
		if s.Back < s.LostEarlier {
			m.Parts[len(m.Parts)-1].Kind = "bad"
		}
	}
	f := x.Failure
	return lostClients || f != nil && (f.EndMs == 0 || v.Now.Sub(time.UnixMilli(f.EndMs)) < recoveryShown)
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
			lines = append(lines, cmp.Or(process.AppName(id.App), v.Words.Clients.Title)+": "+id.IP)
		}
	}
	if more := len(lost) - maxLostListed; more > 0 {
		lines = append(lines, i18n.Fill(w.CanaryMore, v.Count(more)))
	}
	return lines
}
