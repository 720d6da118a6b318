package services

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// summary returns the row of the application or service `e` for a list, with its name, its link and the counts of its
// instances.
func (v *view) summary(e entry) views.Summary {
	r := views.Summary{Pearls: serviceview.Pearls(&e.Tally), Count: serviceview.Count(v.Request, &e.Tally)}
	r.Link = clients.Link{Href: v.ApplicationURL(e.Name), Name: cmp.Or(e.Name, v.Words.Clients.NoApp)}
	if e.isService {
		k := e.Provides[0]
		r.Href = page.ServiceURL(page.PathService, k)
		r.Detail = strings.Trim(strings.Join(append(v.place(k), e.provider), " · "), " ·")
	}
	if r.Count.Text == "" && len(e.Clients) > 0 {
		r.Count.Text = i18n.Fill(views.TextsIn(v.Words).Clients, v.Count(e.ClientCount()))
	}
	return r
}

// stateList builds a list of status labels, each of which is added only if its condition holds.
type stateList struct {
	*page.Request
	list []components.State
}

func (s *stateList) add(applies bool, kind, text string) {
	if applies {
		s.list = append(s.list, components.State{Kind: kind, Text: text})
	}
}

func (s *stateList) count(n int, kind, text string) { s.add(n > 0, kind, i18n.Fill(text, s.Count(n))) }

// troubles returns status labels for the problems of an application or service, such as an open incident. It leaves out
// failing instances and undelivered changes, for which the methods `states` and `answer` add their own labels.
func (v *view) troubles(e entry) []components.State {
	w, s := views.TextsIn(v.Words), stateList{Request: v.Request}
	s.add(e.Incident, "bad", w.Incident)
	s.add(e.Unreachable, "bad", clients.DiagnosisIn(v.Words).Unreachable)
	s.count(e.Lost, "bad", w.Lost)
	s.count(e.FailedStarts, "bad", w.FailedStarts)
	problem := serviceview.ProblemState(v.Request, e.problems)
	s.add(problem.Text != "", problem.Kind, problem.Text)
	s.add(e.Vanished > 0, "wait", i18n.Fill(w.ClientsOf, v.Count(e.ClientCount()), v.Count(e.ClientCount()+e.Vanished)))
	return s.list
}

// idleText returns the status text for an application or service that has no instances and no clients.
func (v *view) idleText(e entry, f *fleet) string {
	switch w := views.TextsIn(v.Words); {
	case e.isService:
		return w.NoInstances
	case len(f.missing) > 0:
		return v.Words.Clients.Unknown
	case !v.Ops.Clients.SeesAll(v.Caller(), v.Scope()):
		return w.NothingVisible
	case e.GoneMs > 0:
		return i18n.Fill(w.NothingSince, serviceview.Minute(v.Request, e.GoneMs))
	default:
		return w.Nothing
	}
}

// states returns the status labels for the row of an application or service. Only unusual states get a label, such as
// failing or offline instances.
func (v *view) states(e entry, f *fleet) []components.State {
	w, s := views.TextsIn(v.Words), stateList{Request: v.Request}
	if !e.Incident {
		s.count(e.Failing()-e.Lost, "bad", w.Failing)
	}
	s.list = append(s.list, v.troubles(e)...)
	s.count(e.Unclear, "wait", w.Unclear)
	s.count(e.Absent, "wait", w.Absent)
	s.add(e.lackingChange() > 0, "wait", w.NotReceived)
	s.count(e.PartlyOffline, "wait", views.StateTextsIn(v.Words).PartlyOffline)
	s.count(e.Draining, "wait", views.StateTextsIn(v.Words).Draining)
	s.count(e.Offline, "off", w.Offline)
	switch {
	case e.Instances+e.Offline+len(e.Clients) == 0:
		s.add(true, "off", v.idleText(e, f))
	case len(f.missing) > 0:
		s.add(true, "off", v.Words.Clients.Incomplete)
	case e.Healthy > 0 && !e.IsFailing():
		s.add(!e.Checked, "off", w.NotChecked)
	}
	return s.list
}

func (v *view) sentence(phrase string) string {
	return i18n.Fill(views.TextsIn(v.Words).Sentence, phrase)
}
