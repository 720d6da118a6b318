package cluster

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

const (
	// eventsTimeout keeps a lost database from holding up the charts.
	eventsTimeout = 500 * time.Millisecond
	maxMarks      = 200
	maxNamed      = 4 // maximum number of services that one mark on a chart names
)

// The kinds of marks.
const (
	markOutage   = "outage"
	markDown     = "down"
	markIncident = "incident"
	markRestart  = "restart"
	markMember   = "member"
	markElection = "election"
)

// mark is an event on the time axis. Its period is empty if it is a moment.
type mark struct {
	series.Period
	Kind   string `json:"kind"`
	Text   string `json:"text"`
	Detail string `json:"detail"`
	Href   string `json:"href"`
	// Open means that it is a failure that hasn't ended.
	Open bool `json:"open"`
}

func newMark(kind, text string, fromMs, toMs int64) mark {
	return mark{Period: between(fromMs, toMs), Kind: kind, Text: text, Href: page.ActivityURL("", "", fromMs)}
}

// rank orders marks by importance. The most important one has the lowest rank.
func (m *mark) rank() int {
	kinds := []string{markOutage, markDown, markIncident, markRestart, markMember, markElection}
	if m.Open {
		return slices.Index(kinds, m.Kind) - len(kinds)
	}
	return slices.Index(kinds, m.Kind)
}

// storedEvents returns the events of the timeline since a time, and a note if some are missing.
func (v *view) storedEvents(sinceMs int64) (stored ops.ClusterEvents, note string) {
	w := cluster.ChartTextsIn(v.Words)
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), eventsTimeout)
	defer cancel()
	stored, err := v.Ops.Activity.ClusterEvents(ctx, v.Caller(), sinceMs)
	switch {
	case err != nil:
		note = w.EventsFailed
	case stored.Partial:
		note = w.EventsPartial
	}
	return stored, note
}

// marks returns the events of a period, the most important first. Those that follow from the bands of the nodes need
// neither a leader nor a database.
func (v *view) marks(p series.Period, stored ops.ClusterEvents, stories []story, more ...mark) []mark {
	list := append([]mark{}, more...)
	for i := range stored.Events {
		list = append(list, v.eventMarks(&stored.Events[i], stories)...)
	}
	list = append(list, v.incidentMarks(stored.Incidents, v.Now.UnixMilli())...)
	for i := range stories {
		list = append(list, v.nodeMarks(&stories[i], stored.Events)...)
	}
	list = slices.DeleteFunc(list, func(m mark) bool { return m.ToMs < p.FromMs || m.FromMs > p.ToMs })
	slices.SortStableFunc(list, func(a, b mark) int { return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.FromMs, a.FromMs)) })
	return list
}

// incidentMarks returns the marks for incidents on the charts. Incidents that overlap in time share one mark. `incidents`
// must be sorted newest first.
func (v *view) incidentMarks(incidents []*timeline.Incident, nowMs int64) (list []mark) {
	w := cluster.ChartTextsIn(v.Words)
	var services [][]string // names of the affected services, for each mark
	for _, i := range slices.Backward(incidents) {
		if len(list) == 0 || i.StartMs > list[len(list)-1].ToMs {
			list = append(list, newMark(markIncident, w.Incident, i.StartMs, i.StartMs))
			services = append(services, nil)
		}
		last := len(list) - 1
		list[last].ToMs = max(list[last].ToMs, cmp.Or(i.EndMs, nowMs))
		list[last].Open = list[last].Open || i.EndMs == 0
		services[last] = append(services[last], i.Key.Name)
	}
	for n, names := range services {
		if len(names) > 1 {
			list[n].Text = w.Incidents
		}
		slices.Sort(names)
		if names = slices.Compact(names); len(names) > maxNamed {
			names = append(names[:maxNamed], i18n.Fill(v.Words.Parts.MoreKeys, v.Count(len(names)-maxNamed)))
		}
		list[n].Detail = strings.Join(names, ", ")
	}
	return list
}

// eventMarks returns the mark of a stored event, or none if the event says nothing that the bands don't say.
func (v *view) eventMarks(e *timeline.Event, stories []story) []mark {
	w, name := cluster.ChartTextsIn(v.Words), e.Key.Name
	moment := func(kind, text string) []mark { return []mark{newMark(kind, i18n.Fill(text, name), e.AtMs, e.AtMs)} }
	isStandalone := len(stories) == 1 && len(stories[0].band.periods(partAlone)) > 0
	switch {
	case e.Kind.IsOutage() && name != "": // the other nodes kept working
		return []mark{newMark(markOutage, i18n.Fill(cluster.TextsIn(v.Words).ProblemOf, name, v.outageCause(e.Kind)), e.SinceMs, e.AtMs)}
	case e.Kind.IsOutage():
		return []mark{newMark(markOutage, v.outageCause(e.Kind), e.SinceMs, e.AtMs)}
	case e.Kind == timeline.Leader && !isStandalone:
		return moment(markElection, w.Elected)
	case e.Kind == timeline.NodeJoined:
		return moment(markMember, w.Joined)
	case e.Kind == timeline.NodeRemoved:
		return moment(markMember, w.Removed)
	case e.Kind == timeline.NodeUnstable:
		return moment(markDown, w.Unstable)
	case e.Kind == timeline.NodeDown && !isInBand(e, stories, v.Now.UnixMilli()):
		return moment(markDown, w.StoppedResponding)
	}
	return nil
}

// isInBand reports whether the band of a node shows that it was down when the leader missed it. That of a node that was
// only cut off doesn't.
func isInBand(e *timeline.Event, stories []story, nowMs int64) bool {
	blur := blurMs(e.AtMs, nowMs)
	return slices.ContainsFunc(stories, func(s story) bool {
		near := s.band.within(between(e.AtMs-blur, e.AtMs+blur))
		return s.DisplayName() == e.Key.Name && len(near.periods(partDown))+len(near.periods(partWasDown)) > 0
	})
}

func (v *view) outageCause(kind timeline.Kind) string {
	w := activity.TextsIn(v.Words)
	return map[timeline.Kind]string{timeline.NoQuorum: w.NoQuorum, timeline.NoDatabase: w.NoDatabase, timeline.NoDisk: w.NoDisk}[kind]
}

// nodeMarks returns the events that follow from a node's band, without the elections that are among the stored events.
func (v *view) nodeMarks(s *story, stored []timeline.Event) (list []mark) {
	w, name, restarts := cluster.ChartTextsIn(v.Words), s.DisplayName(), s.RestartsMs()
	for _, ms := range restarts {
		list = append(list, newMark(markRestart, i18n.Fill(w.Restarted, name), ms, ms))
	}
	for i, x := range s.band {
		lengthMs := x.ToMs - x.FromMs
		isRestart := lengthMs <= lostMs && slices.ContainsFunc(restarts, func(ms int64) bool { return x.FromMs <= ms && ms <= x.ToMs })
		isStored := func(e timeline.Event) bool {
			isNear := max(e.AtMs-x.FromMs, x.FromMs-e.AtMs) <= 2*blurMs(e.AtMs, v.Now.UnixMilli())
			return e.Kind == timeline.Leader && e.Key.Name == name && isNear
		}
		switch {
		case x.Kind == partDown:
			down := newMark(markDown, i18n.Fill(w.WentDown, name), x.FromMs, x.ToMs)
			down.Open = true
			list = append(list, down)
		case i == 0: // it began before the oldest sample
		case x.Kind == partWasDown && !isRestart:
			text := i18n.Fill(w.WasDown, name, v.Words.Time.For(time.Duration(lengthMs)*time.Millisecond))
			list = append(list, newMark(markDown, text, x.FromMs, x.ToMs))
		case x.Kind == partLeads && s.band[i-1].Kind == partFollows && !slices.ContainsFunc(stored, isStored):
			list = append(list, newMark(markElection, i18n.Fill(w.Elected, name), x.FromMs, x.FromMs))
		}
	}
	return list
}

// openOutage returns the mark of the outage that this node is in, if any. An outage is stored only when it has ended.
func (v *view) openOutage(s *clusterview.State) []mark {
	history, _ := s.History(s.Here.ID)
	sinceMs := history.RoseMs("outage")
	if sinceMs == 0 {
		return nil
	}
	m := newMark(markOutage, cluster.ChartTextsIn(v.Words).Refusing, sinceMs, v.Now.UnixMilli())
	m.Open = true
	return []mark{m}
}
