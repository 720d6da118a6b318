package services

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// An application's page lists at most shownServices of its services. The lists of its callers and of the applications that
// it calls each show up to shownUses rows, and have further rows collapsed, up to maxUses in total.
const shownServices, shownUses, maxUses = 10, 10, 200

// addCalls adds two lists to the page of an application or service: the applications that subscribe to its services, and the
// applications and services that it subscribes to.
func (v *view) addCalls(m *views.Application, e entry, f *fleet) {
	var callers, called []entry
	isCovered := make(map[naming.Key]bool)
	for _, other := range f.apps {
		if other == e.Application {
			continue
		}
		if len(sharedKeys(other.Uses, e.Provides)) > 0 {
			callers = append(callers, entry{Application: other})
		}
		if shared := sharedKeys(e.Uses, other.Provides); len(shared) > 0 {
			called = append(called, entry{Application: other})
			for _, k := range shared {
				isCovered[k] = true
			}
		}
	}
	for _, k := range e.Uses {
		if isCovered[k] || hasKey(e.Provides, k) {
			continue
		}
		service := f.service(k, "")
		service.problems = slices.DeleteFunc(slices.Clone(e.problems), func(p ops.Problem) bool { return p.Service.Wanted != k })
		// Services without instances or problems are left out, because Dubbo subscribes to many names that no provider
		// ever registers.
		if service.rank() != rankIdle {
			called = append(called, service)
		}
	}
	m.Callers, m.Calls = v.related(callers), v.related(called)
}

// addProvided adds the table of services, those with problems first, unless the page is about a single service.
func (v *view) addProvided(m *views.Application, e entry, f *fleet, names map[naming.Key]string) {
	if _, isOnly := e.OnlyService(); isOnly || len(e.Provides) == 0 {
		return
	}
	var services []entry
	for k, tally := range f.tallies.ByService(e.Application) {
		service := &applications.Application{Name: names[k], Provides: []naming.Key{k}, Tally: tally}
		services = append(services, entry{Application: service, isService: true})
	}
	leaving := func(s entry) int { return min(s.Offline+s.Draining, 1) }
	slices.SortFunc(services, func(a, b entry) int {
		return cmp.Or(a.rank()-b.rank(), leaving(b)-leaving(a), strings.Compare(a.Name, b.Name), a.Provides[0].Compare(b.Provides[0]))
	})
	m.Services.Count = v.Count(len(services))
	if len(services) > shownServices {
		m.Services.All = clients.Link{Href: v.listURL("app", e.Name), Name: i18n.Fill(m.Texts.ViewAll, m.Services.Count)}
		services = services[:shownServices]
	}
	for _, s := range services {
		k := s.Provides[0]
		r := views.Service{Summary: v.summary(s), Title: k.Name, Callers: v.callersOf(k, e, f)}
		switch {
		case s.Unreachable:
			r.Count = serviceview.UnreachableState(v.Request)
		case s.Healthy < s.Instances:
			r.Count.Text = i18n.Fill(clients.TextsIn(v.Words).Healthy, r.Count.Text)
		case s.Instances+s.Offline == 0:
			r.Count.Text = m.Texts.NoInstances
		case s.Instances == 0:
			r.Count.Text = i18n.Fill(m.Texts.Offline, v.Count(s.Offline))
		}
		if s.Draining > 0 {
			r.Notes = append(r.Notes, i18n.Fill(views.StateTextsIn(v.Words).Draining, v.Count(s.Draining)))
		}
		if s.Offline > 0 && s.Instances > 0 {
			r.Notes = append(r.Notes, i18n.Fill(m.Texts.Offline, v.Count(s.Offline)))
		}
		m.Services.Rows = append(m.Services.Rows, r)
	}
}

// callersOf names the applications other than `e` that subscribe to a service.
func (v *view) callersOf(k naming.Key, e entry, f *fleet) string {
	var names []string
	for _, other := range f.apps {
		if other != e.Application && hasKey(other.Uses, k) {
			names = append(names, cmp.Or(other.Name, v.Words.Clients.NoApp))
		}
	}
	slices.Sort(names)
	return outcomeview.ListNames(v.Request, names)
}

func hasKey(sorted []naming.Key, k naming.Key) bool {
	_, found := slices.BinarySearchFunc(sorted, k, naming.Key.Compare)
	return found
}

// sharedKeys returns the services that are in both sorted lists.
func sharedKeys(a, b []naming.Key) (shared []naming.Key) {
	if len(b) < len(a) {
		a, b = b, a
	}
	for _, k := range a {
		if hasKey(b, k) {
			shared = append(shared, k)
		}
	}
	return shared
}

// related builds a list of at most maxUses applications or services, sorted with problems first. The first shownUses rows are
// visible, and the remaining rows are collapsed.
func (v *view) related(list []entry) (m views.Related) {
	sortEntries(list)
	for _, e := range list[:min(len(list), maxUses)] {
		r := v.summary(e)
		if e.Unreachable {
			r.Count = serviceview.UnreachableState(v.Request)
		} else if e.Instances == 0 && len(e.problems) > 0 {
			r.Count = components.State{Kind: "wait", Text: clients.DiagnosisIn(v.Words).NoProvider}
		}
		if len(m.Rows) < shownUses {
			m.Rows = append(m.Rows, r)
		} else {
			m.Folded = append(m.Folded, r)
		}
	}
	return m
}
