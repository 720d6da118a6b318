package clients

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// A list of callers or services shows shownUses rows, and folds the others up to maxUses.
const shownUses, maxUses = 5, 200

// addCalls adds who subscribes to the services of an application, these services, and what it subscribes to.
func (v *view) addCalls(m *views.Application, a *ops.Application, apps []*ops.Application, health serviceview.Health, incomplete bool) {
	if len(a.Provides)+len(a.Uses) == 0 {
		return
	}
	w := views.AppTextsIn(v.Words)
	var callers, provided, called []views.Use
	hasProvider := make(map[naming.Key]bool)
	for _, other := range apps {
		if other == a {
			continue
		}
		if shared := sharedKeys(other.Uses, a.Provides); len(shared) > 0 {
			callers = append(callers, v.neighbor(other, shared, incomplete))
		}
		if shared := sharedKeys(a.Uses, other.Provides); len(shared) > 0 && other.Name != "" {
			called = append(called, v.neighbor(other, shared, incomplete))
			for _, k := range shared {
				hasProvider[k] = true
			}
		}
	}
	for _, k := range a.Uses {
		if !hasKey(a.Provides, k) && !hasProvider[k] {
			called = append(called, v.serviceUse(health, v.service(k)))
		}
	}
	var failure *ops.Failure
	for _, k := range a.Provides {
		if f := health[k].Failure; f != nil && (failure == nil || f.ID() < failure.ID()) { // the first to begin
			failure = f
		}
		s := v.service(k)
		provided = append(provided, v.serviceUse(health, s))
		m.Owners = append(m.Owners, s.Settings.Owner())
	}
	m.Incident = activityview.IncidentNotice(v.Request, failure)
	m.Calls = []views.Uses{v.uses(w.CalledBy, w.NoCallers, callers), v.uses(m.Texts.Provides, w.NoServices, provided), v.uses(w.Calls, w.NoCalls, called)}
	if len(provided) > shownUses {
		m.Calls[1].AllHref = v.servicesURL(a.Name)
	}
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

// neighbor describes an application that calls, or is called through, these services.
func (v *view) neighbor(a *ops.Application, through []naming.Key, incomplete bool) views.Use {
	summary := v.summary(a, incomplete)
	u := views.Use{Link: summary.Link, States: summary.States}
	if len(through) > 1 {
		u.Detail = i18n.Fill(v.Words.Services.Count, v.Count(len(through)))
	} else if name := through[0].Name; name != a.Name && name != v.Ctx.Query("name") {
		u.Detail = name
	}
	return u
}

// service returns the summary of a service, which has only its key if it doesn't exist.
func (v *view) service(k naming.Key) (s naming.Summary) {
	if reader, readable := v.Ops.Services.Visible(v.Caller()).Service(k); readable {
		s, _ = reader.Summary()
	}
	s.Key = k
	return s
}

func (v *view) serviceUse(health serviceview.Health, s naming.Summary) views.Use {
	k := s.Key
	u := views.Use{Link: views.Link{Href: page.ServiceURL(page.PathService, k), Name: k.Name}}
	if v.Scope() == "" {
		u.Detail = v.NamespaceName(k.Namespace)
	}
	u.States = []components.State{health.State(v.Request, &s)}
	return u
}

// uses sorts the rows, those with problems first, and folds those that don't fit.
func (v *view) uses(title, none string, rows []views.Use) views.Uses {
	severity := func(u views.Use) (worst int) {
		for _, s := range u.States {
			worst = max(worst, slices.Index([]string{"good", "wait", "warn", "bad"}, s.Kind)+1)
		}
		return worst
	}
	slices.SortFunc(rows, func(a, b views.Use) int {
		return cmp.Or(severity(b)-severity(a), strings.Compare(a.Name, b.Name), strings.Compare(a.Href, b.Href))
	})
	m := views.Uses{Title: title, None: none, Count: v.Count(len(rows)), Rows: rows[:min(len(rows), shownUses)]}
	if len(rows) > shownUses {
		m.Folded = rows[shownUses:min(len(rows), maxUses)]
		m.More = i18n.Fill(v.Words.Parts.MoreKeys, v.Count(len(m.Folded)))
	}
	return m
}
