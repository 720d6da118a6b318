package services

// This file has the sentence with which the page of an application or service opens.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// maxServiceSentences is the number of services that the sentence names. If more are in trouble, it counts instances instead.
const maxServiceSentences = 3

// answer returns the summary at the top of the page of an application or service. It says that the instances are healthy
// only if there is no other problem, and all nodes have responded.
func (v *view) answer(e entry, f *fleet, names map[naming.Key]string) []components.State {
	w, s := views.TextsIn(v.Words), stateList{Request: v.Request}
	troubles := v.troubles(e)
	isCalm := len(troubles)+len(f.missing)+e.Unclear+e.Absent == 0
	switch {
	case e.Failing() > 0:
		isDown := len(f.missing) == 0 && !slices.ContainsFunc(e.Fleet, (*ops.AppInstance).MayWork)
		s.add(isDown, "good", w.Down)
		s.add(!isDown, "good", w.Degraded)
		s.list = append(s.list, v.instanceSentences(e, names)...)
		// The summary doesn't mention the incident, because the incident's card is shown right below it.
		troubles = slices.DeleteFunc(troubles, func(t components.State) bool { return t.Text == w.Incident })
	case e.Instances+e.Offline > 0:
		s.add(isCalm && e.Healthy > 0 && e.Checked, "good", w.ChecksPassed)
		s.add(isCalm && e.Healthy > 0 && !e.Checked, "good", w.Running)
		s.list = append(s.list, v.instanceSentences(e, names)...)
		s.add(e.Healthy > 0 && !e.Checked, "", w.NotKnown)
	case len(e.Clients) > 0:
		s.add(isCalm, "good", w.Connected)
		s.add(e.Vanished == 0, "", v.sentence(i18n.Fill(w.Clients, v.Count(e.ClientCount()))))
	default:
		s.add(true, "", v.sentence(v.idleText(e, f)))
	}
	for _, t := range troubles {
		s.add(true, t.Kind, v.sentence(t.Text))
	}
	s.add(e.lackingChange() > 0, "wait", v.lackingText(e))
	return s.list
}

// lackingText says how many clients have not received a change, and names the configuration if there is only one.
func (v *view) lackingText(e entry) string {
	w := views.TextsIn(v.Words)
	text, files := "", 0
	for k, r := range e.Receipts() {
		if r.Received < r.Clients {
			text, files = i18n.Fill(w.LacksChangeOf, v.Count(r.Clients-r.Received), k.DataID), files+1
		}
	}
	if files != 1 {
		return i18n.Fill(w.LacksChange, v.Count(e.lackingChange()))
	}
	return text
}

// instanceSentences names the services that are in trouble, if that tells the whole state of the instances. Otherwise it counts
// the instances.
func (v *view) instanceSentences(e entry, names map[naming.Key]string) []components.State {
	hasWholeTrouble := slices.ContainsFunc(e.Fleet, func(i *ops.AppInstance) bool { return i.CountIn(ops.InstanceOnline) == 0 })
	isAboutServices := !hasWholeTrouble && e.Lost+e.Unclear+e.Absent == 0 && e.Online() < e.Instances
	if !isAboutServices || len(e.Fleet) == 1 { // the rows of a single instance already name its services
		return serviceview.Counts(v.Request, &e.InstanceCounts)
	}
	w, counts := views.TextsIn(v.Words), ops.CountByService(e.Fleet)
	keys := slices.SortedFunc(maps.Keys(counts), naming.Key.Compare)
	var parts []components.State
	add := func(kind, text string, count func(*ops.InstanceCounts) int) {
		for _, k := range keys {
			n := counts[k]
			if count(&n) == 0 {
				continue
			}
			where := v.Count(count(&n))
			if len(parts) == 0 {
				where = i18n.Fill(w.OfInstances, where, v.Count(n.Instances+n.Offline))
			} else {
				where = i18n.Fill(w.SomeInstances, where)
			}
			parts = append(parts, components.State{Kind: kind, Text: i18n.Fill(text, cmp.Or(names[k], k.Name), where)})
		}
	}
	add("bad", w.ServiceUnhealthy, (*ops.InstanceCounts).Failing)
	add("wait", w.ServiceDraining, func(n *ops.InstanceCounts) int { return n.Draining })
	add("", w.ServiceOffline, func(n *ops.InstanceCounts) int { return n.Offline })
	if len(parts) > maxServiceSentences {
		return serviceview.Counts(v.Request, &e.InstanceCounts)
	}
	return parts
}
