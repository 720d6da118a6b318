package configdetail

import (
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
	guarded "github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/confirm"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// status is who has which version of the configuration, at one moment.
type status struct {
	clusterquery.Delivery
	delivery.SyncCounts
	canaries []ops.CanaryStatus
	loss     ops.Loss
}

// status asks the nodes only once per request, so that all parts of a page agree.
func (v *view) status() *status {
	if v.known == nil {
		d := v.Ops.Clients.Delivery(v.Ctx.UserContext(), v.Caller(), v.key)
		v.known = &status{Delivery: d, SyncCounts: d.Total(), canaries: v.Ops.Rollouts.Status(v.Ctx.UserContext(), v.Caller(), v.key)}
		v.known.loss = v.Ops.Clients.Lost(v.Ctx.UserContext(), v.Caller(), v.key, &d)
	}
	return v.known
}

// syncState is empty for a canary that is known to have no clients.
func (v *view) syncState(counts delivery.SyncCounts, lost int) components.State {
	missing := v.status().Missing
	if counts.Listeners+lost+len(missing) == 0 {
		return components.State{}
	}
	return configview.SyncState(v.Request, ops.ConfigClients{SyncCounts: counts, Lost: lost, Missing: missing})
}

// banner describes a canary of the item, or a rollout that was rolled back.
func (v *view) banner(it *ops.Item, s *ops.CanaryStatus) views.Banner {
	w, k, g := publish.TextsIn(v.Words), v.key, it.Gray(s.Name)
	m := views.Banner{ID: "rollout", Bad: s.IsFailing(), Changes: views.Link{Text: w.ViewChanges, Href: page.ConfigURL(k, page.TabHistory)}}
	if r := s.Rollout; r != nil {
		v.addRollout(&m, r)
	}
	if g == nil {
		return m
	}
	m.ID, m.Changes.Href = variantID(g)+"-banner", page.ConfigURL(k, page.TabContent)+"#"+variantID(g)
	if s.Rollout == nil {
		m.Heading = i18n.Fill(w.CanaryHeading, rollout.Label(g.Name, g.Rule))
		m.Facts, m.Changed = []string{rollout.Describe(v.Words, g.Rule), i18n.Fill(w.CanaryChanged, strconv.FormatUint(g.Revision, 10), v.Subject(g.SrcUser, g.SrcIP))}, v.Moment(g.ModifiedMs)
	}
	problem := func(shown bool, text string) {
		if shown {
			m.Problems = append(m.Problems, text)
		}
	}
	problem(len(s.Missing) > 0, i18n.Fill(w.Silent, strings.Join(s.Missing, ", ")))
	problem(len(s.Missing) == 0 && s.Gone.Canary.Failed > 0, rollout.Tallies(v.Request, w.Gone, s.Gone))
	problem(s.Unhealthy.Canary.Failed > 0, rollout.Tallies(v.Request, w.Unhealthy, s.Unhealthy))
	problem(s.Newer != 0, i18n.Fill(w.Newer, strconv.FormatUint(s.Newer, 10)))
	problem(it.Formal == nil, w.CanaryOnly)
	own := v.status().Versions[g.Name]
	m.Sync = v.syncState(own, v.status().loss.Since[g.Name])
	if own.Listeners > 0 {
		count := v.ClientCount(own.Listeners, v.status().Missing)
		m.Receivers = views.Link{Text: i18n.Fill(w.CanaryReceivers, count), Href: page.ConfigURL(k, page.TabClients, "state", stateCanary)}
		if s.Rollout != nil { // its steps have the number
			m.Receivers.Text = w.ViewClients
		}
	} else if m.Sync.Kind == "" {
		m.Facts = append(m.Facts, w.CanaryNoReceivers)
	}
	if v.canWrite() {
		v.addActions(&m, it, g, s)
		v.withdrawCounts(&m, it, s)
	}
	return m
}

// withdrawCounts takes the numbers of clients out of a canary's dialogs while a node doesn't respond, and names the node instead.
func (v *view) withdrawCounts(m *views.Banner, it *ops.Item, s *ops.CanaryStatus) {
	w, absent := &publish.TextsIn(v.Words).Uncounted, v.AbsentNodes(v.status().Missing)
	if absent == "" {
		return
	}
	m.Stop.Text, m.Stop.Note = w.Stop, absent
	if it.Formal == nil {
		m.Stop.Text = w.StopOnly
	}
	if m.Promote == nil {
		return
	}
	m.Promote.Text, m.Promote.Note = w.Promote, absent
	if s.Rollout != nil {
		m.Promote.Text = w.Finish
	}
}

func (v *view) addRollout(m *views.Banner, r *guarded.Record) {
	w, e := publish.TextsIn(v.Words), r.Last()
	m.Heading, m.Changed = rollout.StateText(v.Words, e.State), v.Moment(e.AtMs)
	m.Steps = rollout.Steps(v.Request, r)
	m.Advice = rollout.WithAdvice(v.Request, e, "")
	switch {
	case e.State == guarded.Running:
		m.Coverage = rollout.DescribeCoverage(v.Request, r.Events[0].Facts().Sees)
		if delay := rollout.Delay(v.Request, r); delay != "" {
			m.Facts = append(m.Facts, delay)
		}
		if checked := r.Groups.Checked(); checked > 0 {
			m.Facts = append(m.Facts, rollout.Coverage(v.Request, checked, len(r.Groups.Canary)))
		}
	case e.State == guarded.Completed:
		m.Facts = []string{rollout.Reason(v.Request, e)}
	case e.Cause != guarded.Published: // that has a sentence for all canaries
		m.Problems, m.Bad = []string{rollout.Reason(v.Request, e)}, m.Bad || e.ImplicatesCanary()
	}
	if e.EndsByItself() {
		m.Facts = append(m.Facts, w.Resumes)
	}
	if r.Plan.AwaitStart && e.State == guarded.Running {
		m.Facts = append(m.Facts, publish.EvidenceTextsIn(v.Words).LastWaits)
	}
	if r.Groups.Shared > 0 {
		m.Facts = append(m.Facts, i18n.Fill(w.Shared, v.Count(r.Groups.Shared)))
	}
}

// shownFields returns the hidden fields that name a canary as the page shows it. r is its rollout, or nil.
func shownFields(it *ops.Item, g *ops.Canary, r *guarded.Record) [][2]string {
	fields := append(page.KeyFields(g.Key), [2]string{"gray", g.Name}, [2]string{"revision", strconv.FormatUint(newestOf(it, g), 10)})
	if r != nil {
		fields = append(fields, [2]string{"rollout", r.ID}, [2]string{"events", strconv.Itoa(len(r.Events))})
	}
	return slices.Clip(fields)
}

func (v *view) addActions(m *views.Banner, it *ops.Item, g *ops.Canary, s *ops.CanaryStatus) {
	w, k, id, now := publish.TextsIn(v.Words), v.key, strconv.FormatInt(g.ID, 10), v.status()
	m.Action, m.Hidden = pathSteer, shownFields(it, g, s.Rollout)
	if s.Rollout == nil && rollout.IsEditable(g.Rule) {
		m.Links = []views.Link{{Text: w.ChangeClients, Href: page.ConfigURL(k, page.TabContent, "widen", g.Name)}}
	}
	m.Links = append(m.Links, views.Link{Text: w.Change, Href: page.PathEdit + page.KeyQuery(k, "gray", g.Name)})
	sees, approvals := now.Versions[g.Name].Listeners, v.Ops.Requests.Requires(k.Namespace)
	dialog := components.Confirm{Hidden: m.Hidden, CSRF: v.CSRF(), Words: &v.Words.Parts}
	m.Stop = new(dialog)
	m.Stop.ID, m.Stop.Action, m.Stop.Button, m.Stop.Primary = "stop-"+id, pathStop, w.Stop, m.Bad
	if m.Stop.Title, m.Stop.Text, m.Stop.Unaffected = w.StopTitle, i18n.Fill(w.StopText, v.Count(max(sees, s.Gone.Canary.Of))), w.StopStays; it.Formal == nil {
		m.Stop.Text, m.Stop.Unaffected = i18n.Fill(w.StopOnlyText, v.Count(sees)), w.StopOnlyStays
	}
	m.Finish = w.Promote
	finishTitle := w.PromoteTitle
	if s.Rollout != nil {
		own := publish.EvidenceTextsIn(v.Words)
		m.Finish, finishTitle = own.Finish, own.FinishTitle
		m.Stop.Button, m.Stop.Title, m.Stop.Unaffected = own.RollBack, own.RollBackTitle, own.RollBackStays
		m.Links[0].Text = own.Edit
	}
	if s.Newer != 0 {
		m.Buttons = []views.Button{{Value: ops.ActUpdate, Text: w.Update, Primary: !m.Bad}}
		return
	}
	dialog.NonDestructive = true
	dialog.Reason = confirm.ReasonField(v.Request, k.Namespace) // approved content needs none
	m.Promote = new(dialog)
	m.Promote.ID, m.Promote.Action, m.Promote.Button, m.Promote.Title = "promote-"+id, pathPromote, m.Finish, finishTitle
	m.Promote.Text, m.Promote.Items = i18n.Fill(w.PromoteText, v.Count(now.Listeners)), m.Problems
	if reached := sees + now.Versions[""].Listeners; reached < now.Listeners {
		m.Promote.Text = i18n.Fill(w.PromoteSome, v.Count(reached), v.Count(now.Listeners))
	}
	if it.Formal != nil {
		m.Promote.Unaffected = w.PromoteStays
	}
	if s.Rollout == nil {
		if !approvals {
			m.Promote.Button = confirm.Named(v.Request, k.Namespace, m.Finish)
		}
		return
	}
	m.Promote.Text = i18n.Fill(publish.EvidenceTextsIn(v.Words).FinishText, v.Count(now.Listeners))
	switch e := s.Rollout.Last(); {
	case e.State == guarded.Running:
		m.Buttons = []views.Button{{Value: ops.ActPause, Text: w.Pause}}
	case approvals && dialog.Reason != nil && (e.Cause == guarded.Edited || e.Cause == guarded.Refused):
		dialog.ID, dialog.Action, dialog.Button, dialog.Title = "resume-"+id, pathSteer, w.Resume, w.ResumeTitle
		dialog.Text, dialog.Hidden, m.Resume = rollout.Reason(v.Request, e), append(m.Hidden, [2]string{"do", ops.ActResume}), &dialog
	default:
		m.Buttons = []views.Button{{Value: ops.ActResume, Text: w.Resume, Primary: !m.Bad}}
		if e.EndsByItself() {
			m.Buttons = append(m.Buttons, views.Button{Value: ops.ActPause, Text: w.KeepPaused})
		}
	}
}
