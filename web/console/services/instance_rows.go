package services

// This file has the rows of the table of instances: their words, their nested services and their actions.

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// maxNested limits the nested rows of an instance. Its own page lists all its services.
const maxNested = 5

// diagnoses has the history and the registered weight of the registrations whose rows need them.
type diagnoses map[*ops.Registration]naming.Diagnosis

// diagnose queries the nodes once per service, and not once per instance.
func (t *instanceTable) diagnose(list []*ops.AppInstance) diagnoses {
	wanted := make(map[naming.Key][]*ops.Registration)
	for _, i := range list {
		odd := i.Exceptions()
		for _, r := range append(odd[:min(len(odd), maxNested)], i.Main()) {
			if !r.Healthy || r.Override != nil {
				wanted[r.Key] = append(wanted[r.Key], r)
			}
		}
	}
	all := make(diagnoses)
	for k, registrations := range wanted {
		var ids []naming.InstanceID
		for _, r := range registrations {
			ids = append(ids, r.Of())
		}
		service, _ := t.Ops.Services.Visible(t.Caller()).Service(k) // an instance has only the services that the user may read
		for n, why := range service.Diagnose(t.Ctx.UserContext(), ids...) {
			all[registrations[n]] = why
		}
	}
	return all
}

func (t *instanceTable) rows(list []*ops.AppInstance) (rows []views.Instance) {
	why, calls := t.diagnose(list), t.Ops.Services.CallsOfOffline(t.Caller(), list)
	for _, i := range list {
		shown, main := t.shownService(i), i.Main()
		r := views.Instance{
			ID: registrationRowID(&i.Services[0]), Href: page.InstanceURL(shown.Key, shown.Of()), Name: i.Address(),
			Namespace: t.NamespaceName(i.Namespace), Cluster: i.Services[0].Cluster,
			Pearl: serviceview.Pearl(i.State), Weight: weightRange(i), Registered: t.Moment(i.SinceMs()),
		}
		if own := why[main].Registered; own != nil && own.Weight != main.Weight {
			r.WeightHint = i18n.Fill(t.Words.Services.RegisteredWeight, formatFloat(own.Weight))
		}
		odd := i.Exceptions()
		r.Parts = slices.Concat(t.stateParts(i, odd, why), t.callsParts(i, calls[i]), t.deliveryOf(t.processOf(i)))
		if t.Ops.Services.MayChange(t.Caller(), i) {
			t.addActions(&r, i)
		}
		for _, service := range odd[:min(len(odd), maxNested)] {
			r.Services = append(r.Services, t.nestedRow(i, service, why))
		}
		if more := len(odd) - maxNested; more > 0 {
			r.More = i18n.Fill(views.TextsIn(t.Words).MoreServices, t.Count(more))
		}
		rows = append(rows, r)
	}
	return rows
}

// weightRange returns the weight of an instance, or the lowest and the highest if its services differ. Services that are offline or
// draining count only if all are.
func weightRange(i *ops.AppInstance) string {
	var weights []float64
	isLeaving := i.IsLeaving()
	for n := range i.Services {
		if r := &i.Services[n]; isLeaving || !r.IsLeaving() {
			weights = append(weights, r.Weight)
		}
	}
	if low, high := slices.Min(weights), slices.Max(weights); low != high {
		return formatFloat(low) + "–" + formatFloat(high)
	}
	return formatFloat(weights[0])
}

// stateParts returns the words for the state of an instance. `odd` has the services that get a nested row.
func (t *instanceTable) stateParts(i *ops.AppInstance, odd []*ops.Registration, why diagnoses) []components.State {
	state, note := serviceview.InstanceState(t.Request, i)
	switch main := i.Main(); {
	case i.State == ops.InstanceOnline && len(i.Services) > 1:
		state.Text = i18n.Fill(views.TextsIn(t.Words).ServicesOnline, t.Count(len(i.Services)))
	case i.State == ops.InstancePartlyOffline && i.CountIn(ops.InstanceDraining) == 0:
		state.Kind = "past"
	case i.State == ops.InstanceOffline:
		word, details, _ := strings.Cut(state.Text, " · ")
		return withNotes(components.State{Kind: "past", Text: word}, details, note)
	case !main.Healthy && !slices.Contains(odd, main):
		note = t.unhealthyReason(why[main].Notes)
	}
	return withNotes(state, note)
}

// withNotes returns a state, followed by those of its notes that aren't empty.
func withNotes(state components.State, notes ...string) []components.State {
	parts := []components.State{state}
	for _, note := range notes {
		if note != "" {
			parts = append(parts, components.State{Kind: "off", Text: note})
		}
	}
	return parts
}

// callsParts says when the process of an instance can be stopped, if an operator has taken the instance offline.
func (t *instanceTable) callsParts(i *ops.AppInstance, calls ops.Calls) []components.State {
	switch w := views.TextsIn(t.Words); {
	case len(calls.OpenPorts) > 0 && i.Main().IsKeptOffline():
		return []components.State{{Kind: "wait", Text: i18n.Fill(w.OthersCalled, joinPorts(calls.OpenPorts))}}
	case !calls.Ending:
		return nil
	case calls.Left > 0:
		return []components.State{{Kind: "wait", Text: t.callsLeftText(calls.Left)}}
	default:
		return []components.State{{Kind: "off", Text: w.CanStop}}
	}
}

// nestedRow describes a service whose state or weight differs from the other services of its instance.
func (t *instanceTable) nestedRow(i *ops.AppInstance, r *ops.Registration, why diagnoses) views.NestedService {
	row := views.NestedService{
		Link: clients.Link{Href: page.InstanceURL(r.Key, r.Of()), Name: t.names[r.Key], Detail: placeOf(r)},
		ID:   registrationRowID(r), Title: r.Key.Name,
	}
	state, note := serviceview.RegistrationState(t.Request, r)
	switch {
	case r.State == ops.InstanceOnline:
		note = i18n.Fill(views.TextsIn(t.Words).WithWeight, formatFloat(r.Weight))
	case r.State == ops.InstanceFailing && !r.Healthy:
		note = t.unhealthyReason(why[r].Notes)
	}
	state.Kind = "off" // the instance's row has the color
	row.Parts = withNotes(state, note)
	if r.IsLeaving() && t.canWrite(r.Key) {
		row.Resume = t.resumeAction(i, r, row.Name+", "+i.Address(), r.Enabled, ops.OverridesVersion(r.Override))
		row.Resume.Hidden = append(row.Resume.Hidden, [2]string{fieldOnly, "1"})
	}
	return row
}

// addActions adds the actions on all services of an instance.
func (t *instanceTable) addActions(r *views.Instance, i *ops.AppInstance) {
	w, texts, first := &t.Words.Services, views.TextsIn(t.Words), &i.Services[0]
	r.Menu = &views.InstanceMenu{
		Label: i18n.Fill(texts.ActionsFor, r.Name), WeightHref: page.AddQuery(r.Href, fieldEdit+"=weight"),
	}
	if len(i.Services) > 1 {
		r.Menu.Scope = i18n.Fill(texts.AllServices, t.Count(len(i.Services)))
	}
	if i.State != ops.InstanceOffline {
		r.Menu.TakeOffline = t.rowAction(i, first, pathInstances, doOffline, w.TakeOffline, i18n.Fill(w.TakeOfflineOf, r.Name))
	}
	if i.IsLeaving() {
		r.Resume = t.resumeAction(i, first, r.Name, i.CountIn(ops.InstanceOffline) == 0, i.Version())
		return
	}
	r.Menu.Drain = t.rowAction(i, first, pathInstancesDrain, doDrain, views.InstanceTextsIn(t.Words).Drain, i18n.Fill(w.DrainOf, r.Name))
	if i.CountIn(ops.InstanceOffline, ops.InstanceDraining) > 0 {
		r.Menu.BringOnline = t.resumeAction(i, first, r.Name, false, i.Version())
	}
}

func (t *instanceTable) rowAction(i *ops.AppInstance, r *ops.Registration, path, do, text, label string) *views.Action {
	fields := keyFields(r.Key, [2]string{"row", instanceRowID(r.Of())}, [2]string{"do", do}, [2]string{"back", t.Here()})
	return &views.Action{
		Form: views.Form{Action: path, CSRF: t.CSRF(), Button: text, Hidden: fields}, Label: label,
		Refocus: `[id="menu-` + registrationRowID(&i.Services[0]) + `"] > summary`,
	}
}

// resumeAction returns the button that stops a drain or brings something online. It applies only while the overrides have the version
// `shown`, so a page that is out of date can't undo a later drain.
func (t *instanceTable) resumeAction(i *ops.AppInstance, r *ops.Registration, name string, isDraining bool, shown string) *views.Action {
	w := &t.Words.Services
	do, text, label := doOnline, w.TakeOnline, w.TakeOnlineOf
	if isDraining {
		do, text, label = doUndrain, w.DrainStop, views.TextsIn(t.Words).DrainStopOf
	}
	a := t.rowAction(i, r, pathInstanceReset, do, text, i18n.Fill(label, name))
	a.Hidden = append(a.Hidden, [2]string{fieldShown, shown})
	return a
}

// unhealthyReason returns the latest probe result or the reason why the instance became unhealthy, followed
// by the time. It returns "" if the reason is unknown.
func (v *view) unhealthyReason(notes []naming.HistoryEntry) string {
	for _, n := range slices.Backward(notes) {
		isAboutHealth := n.What == naming.Unhealthy || n.What == naming.Probed || n.What == naming.Registered
		if isAboutHealth && n.Detail != "" {
			return translateDetail(v.Words, n.Detail) + ", " + v.RecentMoment(n.AtMs).Relative
		}
	}
	return ""
}
