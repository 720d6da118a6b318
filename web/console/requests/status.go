package requests

import (
	"net/url"
	"time"

	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/publish"
	views "github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// lateAfter is the delay after which a scheduled change counts as published late.
const lateAfter = time.Minute

// addNotes says who has decided what, and when the request will be published.
func (s *shown) addNotes() {
	w, r, m := s.w, s.r, &s.m
	note := func(format, value string) {
		if value != "" {
			m.Notes = append(m.Notes, i18n.Fill(format, value))
		}
	}
	if r.Status == review.Rejected {
		note(w.RejectedBy, r.Reviewer)
	} else {
		note(w.ApprovedBy, r.Reviewer)
	}
	note(w.Because, r.Reason)
	if r.Emergency {
		m.Notes = append(m.Notes, w.Emergency)
	} else if r.Direct {
		m.Notes = append(m.Notes, w.Direct)
	}
	if r.Items[0].Gray == "" {
		note(w.AsCanary, r.Canary)
	}
	late := time.Duration(r.ClosedMs-r.PublishMs) * time.Millisecond
	switch {
	case r.PublishMs == 0:
	case r.Status == review.Published && r.ClosedBy == "" && late > lateAfter:
		note(w.Late, s.Words.Time.For(late.Round(time.Second)))
	case r.Status.IsClosed():
	case s.hasPassed():
		note(w.TimePassed, s.Appointment(r.PublishMs))
		if r.Status == review.Open {
			m.Notes = append(m.Notes, w.AfterTime)
		}
	case s.isBlocked(), s.isOvertaken():
		note(w.PlannedFor, s.Appointment(r.PublishMs))
	case r.Status == review.Scheduled && s.first.Rollout != nil:
		note(w.RolloutAt, s.Appointment(r.PublishMs))
	case r.Status == review.Scheduled:
		note(w.PublishesAt, s.Appointment(r.PublishMs))
	}
	if r.Set != "" {
		m.SetHref = page.PathChangeSet + "?" + url.Values{"set": {r.Set}}.Encode()
	}
}

// addChecks adds the problems that keep the request from being published.
func (s *shown) addChecks() {
	b := &s.blockers
	check := func(kind, text string) { s.m.Checks = append(s.m.Checks, components.State{Kind: kind, Text: text}) }
	configview.ShowDisturbances(s.Request, ops.Row{Result: ops.Result{Disturbs: b.Disturbs}})
	if s.Ops.Requests.IsMissed(s.r) {
		check("warn", publish.ProgressTextsIn(s.Words).Missed)
	}
	if b.Invalid != nil {
		check("bad", s.ErrorText(b.Invalid))
	}
	if s.isStale() {
		check("warn", s.whyStale())
	}
	s.addMerged()
}

// addOutcome shows what became of a published request, and of each of its files unless it has many.
func (s *shown) addOutcome() error {
	m := &s.m
	files, err := s.Ops.Requests.Changes(s.Ctx.UserContext(), s.Caller(), s.r.ID)
	if err != nil {
		return err
	}
	changes := [][]ops.Version{files}
	for i := 0; i < len(files) && len(files) > 1 && len(files) <= manyItems; i++ {
		changes = append(changes, files[i:i+1])
	}
	models, outcomes := outcomeview.OfChanges(s.Request, changes)
	whole := &outcomes[0]
	m.Outcome = models[0]
	m.State = configview.PhaseState(s.Request, whole.Phase)
	if whole.IsBroken() {
		m.State.Kind = "bad"
	}
	if end := s.Ops.Requests.RolledBack(s.Caller(), s.r); end != nil {
		m.State = configview.PhaseState(s.Request, ops.PhaseRolledBack)
		if reason := rollout.Reason(s.Request, end); reason != "" {
			m.Notes = append(m.Notes, reason)
		}
	}
	m.Outcome.Undo = components.Tab{}
	if s.mayWrite() && whole.CanBeUndone() {
		m.UndoHref = page.UndoURL(files[0].NID)
	}
	for i := 1; i < len(changes); i++ {
		k := changes[i][0].Key
		m.Outcomes = append(m.Outcomes, views.FileOutcome{Name: k.DataID, Href: page.ConfigURL(k, page.TabClients), Outcome: models[i]})
	}
	return nil
}
