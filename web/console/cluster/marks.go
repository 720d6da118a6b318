package cluster

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	// eventsTimeout keeps a lost database from holding up the charts.
	eventsTimeout = 500 * time.Millisecond
	maxMarks      = 200
	maxNamed      = 4 // maximum number of services that one mark on a chart names
)

// mark is an event on the time axis. Its period is empty if it is a moment.
type mark struct {
	series.Period
	Kind string `json:"kind"`
	Text string `json:"text"`
	Href string `json:"href"`
}

func newMark(kind, text string, fromMs, toMs int64) mark {
	return mark{series.Period{FromMs: fromMs, ToMs: toMs}, kind, text, page.ActivityURL("", "", fromMs)}
}

// marks returns the events to mark on the charts of a period, with outages and incidents first. It also returns a note if
// some events couldn't be loaded or don't fit.
func (v *view) marks(p series.Period, nodes []clusterquery.NodeHistory) (list []mark, note string) {
	w := cluster.ChartTextsIn(v.Words)
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), eventsTimeout)
	defer cancel()
	stored, err := v.Ops.Activity.ClusterEvents(ctx, v.Caller(), p.FromMs)
	list = []mark{}
	for i := range stored.Events {
		list = append(list, v.eventMark(&stored.Events[i]))
	}
	list = append(list, v.incidentMarks(stored.Incidents, p.ToMs)...)
	for i := range nodes {
		list = append(list, v.nodeMarks(&nodes[i], p.ToMs)...)
	}
	list = slices.DeleteFunc(list, func(m mark) bool { return m.ToMs < p.FromMs || m.FromMs > p.ToMs })
	urgency := map[string]int{"outage": 2, "down": 1, "incident": 1}
	slices.SortStableFunc(list, func(a, b mark) int {
		return cmp.Or(cmp.Compare(urgency[b.Kind], urgency[a.Kind]), cmp.Compare(b.FromMs, a.FromMs))
	})
	switch {
	case err != nil:
		note = w.EventsFailed
	case stored.Partial, len(list) > maxMarks:
		note = w.EventsPartial
	}
	return list[:min(len(list), maxMarks)], note
}

// incidentMarks returns the marks for incidents on the charts. Incidents that overlap in time share one mark. `incidents`
// must be sorted newest first.
func (v *view) incidentMarks(incidents []*timeline.Incident, nowMs int64) (list []mark) {
	w := cluster.ChartTextsIn(v.Words)
	var services [][]string // names of the affected services, for each mark
	for _, i := range slices.Backward(incidents) {
		if len(list) == 0 || i.StartMs > list[len(list)-1].ToMs {
			list = append(list, newMark("incident", "", i.StartMs, i.StartMs))
			services = append(services, nil)
		}
		last := len(list) - 1
		list[last].ToMs = max(list[last].ToMs, cmp.Or(i.EndMs, nowMs))
		services[last] = append(services[last], i.Key.Name)
	}
	for n, names := range services {
		text := w.Incidents
		if len(names) == 1 {
			text = w.Incident
		}
		slices.Sort(names)
		if names = slices.Compact(names); len(names) > maxNamed {
			names = append(names[:maxNamed], i18n.Fill(v.Words.Parts.MoreKeys, v.Count(len(names)-maxNamed)))
		}
		list[n].Text = i18n.Fill(text, strings.Join(names, ", "))
	}
	return list
}

func (v *view) eventMark(e *timeline.Event) mark {
	if e.Kind == timeline.Leader {
		return newMark("election", i18n.Fill(cluster.ChartTextsIn(v.Words).Elected, e.Key.Name), e.AtMs, e.AtMs)
	}
	w := activity.TextsIn(v.Words)
	cause := map[timeline.Kind]string{timeline.NoQuorum: w.NoQuorum, timeline.NoDatabase: w.NoDatabase, timeline.NoDisk: w.NoDisk}[e.Kind]
	if e.Key.Name != "" { // the other nodes kept working
		return newMark("incident", i18n.Fill(cluster.TextsIn(v.Words).ProblemOf, e.Key.Name, cause), e.SinceMs, e.AtMs)
	}
	return newMark("outage", cause, e.SinceMs, e.AtMs)
}

// nodeMarks returns the events that follow from a node's time series. They need neither a leader nor a database.
func (v *view) nodeMarks(h *clusterquery.NodeHistory, nowMs int64) (list []mark) {
	w := cluster.ChartTextsIn(v.Words)
	for _, ms := range h.RestartsMs() {
		list = append(list, newMark("restart", i18n.Fill(w.Restarted, h.DisplayName()), ms, ms))
	}
	if endMs := h.Hour.EndMs(); !h.Current && endMs != 0 {
		list = append(list, newMark("down", i18n.Fill(w.LastSeen, h.DisplayName()), endMs, endMs))
	}
	// An outage is stored only when it has ended.
	if sinceMs := h.RoseMs("outage"); sinceMs != 0 && h.ID == v.Ops.Nodes.LocalMember().ID {
		list = append(list, newMark("outage", w.Refusing, sinceMs, nowMs))
	}
	return list
}
