package services

// This file has the parts of an instance's page that follow from its ops.AppInstance: the sentence, the services and the actions.

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// maxNamedServices limits the services that a sentence names.
const maxNamedServices = 10

// instanceAnswer returns the start of the sentence of an instance's page. `own` is its registration in the page's service.
func (v *instanceView) instanceAnswer(i *ops.AppInstance, own *ops.Registration, why *naming.Diagnosis) []components.State {
	w := views.InstanceTextsIn(v.Words)
	tallies := applications.NewTallies(v.Ctx.UserContext(), v.Ops.Services.Visible(v.Caller()), v.problems(), nil)
	service := tallies.Of(v.key)
	weight := components.State{Text: i18n.Fill(w.WithWeight, formatFloat(own.Weight))}
	if !hasOneWeight(i) {
		weight.Text = w.WithWeights
	}
	switch {
	case i.State == ops.InstanceOnline && service.Checked:
		return []components.State{{Kind: "good", Text: w.HealthyAndOnline}, weight}
	case i.State == ops.InstanceOnline:
		return []components.State{{Kind: "good", Text: w.Online}, weight, {Text: views.TextsIn(v.Words).NotKnown}}
	}
	state, note := serviceview.InstanceState(v.Request, i)
	if !own.Healthy && own.State == ops.InstanceFailing {
		note = v.unhealthyReason(why.Notes)
	}
	if note != "" {
		state.Text += " · " + note
	}
	state.Text = v.sentence(state.Text)
	answer := []components.State{state}
	if own.Client == nil {
		answer = append(answer, components.State{Text: w.LastKnown})
	}
	return append(answer, v.othersAnswer(service.Fleet, i)...)
}

func hasOneWeight(i *ops.AppInstance) bool {
	return !slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return r.Weight != i.Services[0].Weight })
}

// othersAnswer says how the other instances in the services of an instance are. `fleet` has those of the page's service.
func (v *view) othersAnswer(fleet []*ops.AppInstance, i *ops.AppInstance) []components.State {
	isSame := func(other *ops.AppInstance) bool { return other.IP == i.IP && other.Port == i.Port }
	others := ops.CountInstances(slices.DeleteFunc(slices.Clone(fleet), isSame))
	answer := []components.State{{Text: v.servingText(v.othersServing(i))}}
	if others.Failing() > 0 {
		text := i18n.Fill(views.InstanceTextsIn(v.Words).OthersFailing, v.Count(others.Failing()))
		answer = append(answer, components.State{Kind: "bad", Text: text})
	}
	return answer
}

// othersServing returns how many other instances keep serving in the service of an instance that has the fewest.
func (v *view) othersServing(i *ops.AppInstance) int {
	leaving := make([]ops.InstanceGoal, len(i.Services))
	for n := range i.Services {
		leaving[n] = ops.InstanceGoal{Key: i.Services[n].Key, ID: i.Services[n].Of()}
	}
	return v.Ops.Services.Visible(v.Caller()).KeepServing(leaving, v.problems())
}

// callsAnswer says when the process of an instance can be stopped. It is empty while a service of the instance is online.
func (v *view) callsAnswer(i *ops.AppInstance) []components.State {
	if !i.IsLeaving() {
		return nil
	}
	w, calls := views.InstanceTextsIn(v.Words), v.Ops.Services.CallsAt(v.Caller(), i.IP, i.Port)
	byOperator := slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return r.IsKeptOffline() })
	if len(calls.OpenPorts) > 0 && byOperator {
		return []components.State{{Kind: "wait", Text: i18n.Fill(w.OthersCalled, joinPorts(calls.OpenPorts))}}
	}
	return v.stopAnswer(calls, i18n.Fill(w.CanStop, i.Address()))
}

func joinPorts(ports []int) string {
	texts := make([]string, len(ports))
	for n, port := range ports {
		texts[n] = strconv.Itoa(port)
	}
	return strings.Join(texts, ", ")
}

// stopAnswer returns the sentence `canStop` once the calls to an address have ended, and until then the time that is left.
func (v *view) stopAnswer(calls ops.Calls, canStop string) []components.State {
	switch {
	case !calls.Ending:
		return nil
	case calls.Left > 0:
		return []components.State{{Kind: "wait", Text: v.sentence(v.callsLeftText(calls.Left))}}
	}
	return []components.State{{Text: canStop}}
}

func (v *view) callsLeftText(left time.Duration) string {
	return i18n.Fill(v.Words.Services.CallsLeft, v.Words.Time.For(left.Truncate(time.Second)+time.Second))
}

// coverageText says which services an action on an instance covers. It returns "" if the instance has only one.
func (v *view) coverageText(i *ops.AppInstance) string {
	keys := i.Keys()
	if len(keys) == 1 {
		return ""
	}
	var names []string
	for _, k := range keys[:min(len(keys), maxNamedServices)] {
		names = append(names, k.Name)
	}
	if len(keys) > maxNamedServices {
		names = append(names, "…")
	}
	return i18n.Fill(views.InstanceTextsIn(v.Words).Covers, v.Count(len(keys)), strings.Join(names, ", "))
}

// actionForm returns the form that applies an action to all services of an instance.
func (v *instanceView) actionForm(i *ops.AppInstance, own *ops.Registration, do, text string) *views.Form {
	back := page.InstanceURL(v.key, own.Of())
	fields := keyFields(v.key, [2]string{"row", instanceRowID(own.Of())}, [2]string{"do", do}, [2]string{"back", back})
	action := pathInstances
	if do == doClear || do == doOnline || do == doUndrain { // these discard what the page shows
		action, fields = pathInstanceReset, append(fields, [2]string{fieldShown, i.Version()})
	}
	return &views.Form{Action: action, CSRF: v.CSRF(), Button: text, Hidden: fields, Confirms: true}
}

// addServices lists the services of an instance that has several. The row of a service has a button only where the page's actions
// can't do the same: if its state differs from that of other services, or the user may not change them all.
func (v *instanceView) addServices(m *views.InstanceDetail, i *ops.AppInstance, own *ops.Registration) {
	if len(i.Services) == 1 && !i.HasHidden {
		return
	}
	w, texts, mayChangeAll := &v.Words.Services, views.InstanceTextsIn(v.Words), v.Ops.Services.MayChange(v.Caller(), i)
	names := shortNames(entry{Application: &applications.Application{Fleet: []*ops.AppInstance{i}}})
	for n := range i.Services {
		r := &i.Services[n]
		row := views.InstanceService{
			Link:  clients.Link{Href: page.InstanceURL(r.Key, r.Of()), Name: names[r.Key], Detail: placeOf(r)},
			Pearl: serviceview.Pearl(r.State), IsCurrent: r == own,
		}
		if row.State, row.Note = serviceview.RegistrationState(v.Request, r); !r.Gone {
			row.Weight = formatFloat(r.Weight)
		}
		button := func(action, do, text string) *views.Form {
			fields := keyFields(r.Key, [2]string{"row", instanceRowID(r.Of())}, [2]string{"do", do}, [2]string{fieldOnly, "1"},
				[2]string{"back", page.InstanceURL(v.key, own.Of())}, [2]string{fieldShown, ops.OverridesVersion(r.Override)})
			return &views.Form{Action: action, CSRF: v.CSRF(), Button: text, Hidden: fields, Confirms: true}
		}
		switch isOut := !r.Enabled || r.IsDraining(); {
		case !v.canWrite(r.Key):
		case isOut && (!mayChangeAll || !i.IsLeaving()):
			row.Action = button(pathInstanceReset, doOnline, w.TakeOnline)
		case !isOut && !mayChangeAll:
			row.Action = button(pathInstances, doOffline, w.TakeOffline)
		}
		m.Services = append(m.Services, row)
	}
	switch {
	case i.HasHidden:
		m.ServicesNote = texts.HiddenServices
	case !mayChangeAll && v.canWrite(v.key):
		m.ServicesNote = texts.ReadOnlyServices
	}
}

// placeOf returns the group and the cluster of a registration, unless they are the defaults.
func placeOf(r *ops.Registration) string {
	isDefault := func(name string) bool { return name == resource.DefaultGroup || name == resource.DefaultCluster }
	return strings.Join(slices.DeleteFunc([]string{r.Key.Group, r.Cluster}, isDefault), " · ")
}

// addStateActions adds the one button of the header, and the actions of its menu that change all services of an instance.
func (v *instanceView) addStateActions(m *views.InstanceDetail, i *ops.AppInstance, own *ops.Registration) {
	w, texts := &v.Words.Services, views.InstanceTextsIn(v.Words)
	has := func(test func(*ops.Registration) bool) bool {
		return slices.ContainsFunc(i.Services, func(r ops.Registration) bool { return test(&r) })
	}
	isKeptOut := func(r *ops.Registration) bool { return !r.Gone || r.IsKeptOffline() }
	if has(func(r *ops.Registration) bool { return r.Override != nil }) {
		m.Reset = v.actionForm(i, own, doClear, w.OverrideReset)
	}
	switch {
	case i.State == ops.InstanceOffline:
		if has(isKeptOut) {
			m.Resume = v.actionForm(i, own, doOnline, w.TakeOnline)
		}
		return
	case i.IsLeaving():
		m.Resume = v.actionForm(i, own, doUndrain, w.DrainStop)
	default:
		m.Drain = &views.Dialog{
			Form: *v.actionForm(i, own, doDrain, w.DrainButton), Opener: texts.Drain, Title: i18n.Fill(texts.DrainTitle, i.Address()),
			Text: joinSentences(w.DrainText, v.coverageText(i), v.servingText(v.othersServing(i))),
		}
		m.Drain.Fields = v.rampFields()
	}
	m.TakeOffline = v.actionForm(i, own, doOffline, w.TakeOffline)
}

// joinSentences joins those sentences that aren't empty.
func joinSentences(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// addPersistentActions adds the actions that only a persistent instance has. They apply to the page's service.
func (v *instanceView) addPersistentActions(m *views.InstanceDetail, own *ops.Registration) {
	w, id := &v.Words.Services, own.Of()
	p := v.persistent(own.Instance)
	if p == nil {
		return
	}
	serving := v.reader.CountServing(id)
	m.Remove = &components.Confirm{
		ID: "remove", Title: w.RemoveTitle, Text: w.RemoveText, Unaffected: v.servingText(serving),
		Action: pathInstanceRemove, Button: w.Remove, CSRF: v.CSRF(), Words: &v.Words.Parts,
		Hidden: instanceFields(v.key, id, [2]string{fieldShown, ops.PersistentVersion(p)}),
	}
	if len(m.Services) > 0 {
		m.Remove.Text = joinSentences(w.RemoveText, i18n.Fill(views.InstanceTextsIn(v.Words).OnlyService, v.key.Name))
	}
	if serving == 0 {
		m.Remove.Hidden = append(m.Remove.Hidden, [2]string{fieldSure, "1"})
	}
	if v.IsProtected(v.key.Namespace) {
		m.Remove.RequiredText = v.NamespaceName(v.key.Namespace)
	}
	if v.reader.Cluster(id.Cluster).Checker.Type != naming.CheckNone {
		return
	}
	do, text := doUnhealthy, w.MarkUnhealthy
	if !own.Healthy {
		do, text = doHealthy, w.MarkHealthy
	}
	m.SetHealth = v.actionForm(nil, own, do, text)
	m.SetHealth.Hidden = append(m.SetHealth.Hidden, [2]string{fieldOnly, "1"}) // each service has its own health check
}
