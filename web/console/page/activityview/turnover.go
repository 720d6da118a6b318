package activityview

import (
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
)

// turnover returns the row of the instances or clients that came and went within a minute. It has no outcome, which would
// be read as their present state.
func (b builder) turnover(e *timeline.Event) views.Row {
	r := views.Row{Icon: "clients", Name: e.Key.Name, Text: b.movement(e)}
	level := b.w.ConnectedLevel
	if e.Kind == timeline.Instances {
		r.Icon, level = "services", b.w.HealthyLevel
		r.Links = []views.Link{{Href: page.ServiceURL(page.PathService, e.Key), Text: b.w.ViewInstances}}
	}
	var course []string
	for _, n := range slices.Compact([]int{e.Before, e.Low, e.After}) {
		course = append(course, b.Count(n))
	}
	r.Summary = i18n.Fill(level, strings.Join(course, " → "))
	signs := map[byte]string{'+': "+ ", '-': "− ", '~': "− ", timeline.SignFailed: "− "}
	for _, a := range e.Addresses {
		r.Addresses = append(r.Addresses, signs[a[0]]+a[1:])
	}
	if more := e.Up + e.Down + e.Offline - len(e.Addresses); more > 0 {
		r.More = i18n.Fill(b.w.More, b.Count(more))
	}
	return r
}

// deployment returns the feed row for instances or clients that started or stopped as planned. The row is marked as Quiet,
// because it needs no attention.
func (b builder) deployment(x *ops.ActivityRow) views.Row {
	var events []timeline.Event
	for _, m := range slices.Backward(x.Members) {
		events = append(events, *m.Event)
	}
	var sum timeline.Minute
	// Add merges the events of each service, so that sum.Events has one event per service.
	sum.Add(events)
	r := b.turnover(&sum.Events[0])
	if len(sum.Events) > 1 {
		r = b.combined(x)
		var names []string
		for _, m := range r.Members[:min(len(r.Members), maxNamed)] {
			names = append(names, m.Text)
		}
		r.Summary = strings.Join(names, ", ")
		if more := len(sum.Events) - maxNamed; more > 0 {
			r.Summary += " " + i18n.Fill(b.w.More, b.Count(more))
		}
	}
	r.ID, r.Quiet = "", true
	return r
}

// maxNamed is the maximum number of services that the feed row of a deployment names while it is collapsed.
const maxNamed = 2

// returnsWithin is the longest time between the loss of an instance and its return for which the feed shows both events in
// one row.
const returnsWithin = time.Hour

// joinRecoveries merges two feed rows into one if a service lost instances without an incident, and then got them back. The
// row of the return describes both events, and `joined` is set at the index of the row of the loss.
func (b builder) joinRecoveries(out []views.Row, rows []ops.ActivityRow, joined []bool) {
	next := make(map[naming.Key]int) // the next newer row of each service
	for i := range rows {
		loss := rows[i].Event
		if loss == nil || loss.Kind != timeline.Instances {
			continue
		}
		at, hasNext := next[loss.Key]
		next[loss.Key] = i
		if !hasNext || !restores(rows[at].Event, loss) {
			continue
		}
		r := &out[at]
		lost := i18n.Fill(b.w.LostInstances, b.Count(loss.Down), b.Count(loss.Before))
		r.Tone, r.Text, r.Summary = "bad", i18n.Fill(b.w.For, lost, b.duration(rows[at].Ms-rows[i].Ms)), ""
		r.Addresses = append(out[i].Addresses, r.Addresses...)
		r.Marked = r.Marked || out[i].Marked
		setState(r, components.State{Kind: "off", Text: outcome.TextsIn(b.Words).Recovered})
		joined[i] = true
	}
}

// restores reports whether an event does nothing but bring back the instances that an earlier one lost.
func restores(gain, loss *timeline.Event) bool {
	onlyLoss := loss.Down > 0 && loss.Up+loss.Offline == 0
	onlyGain := gain.Up == loss.Down && gain.Down+gain.Offline == 0
	isSoon := gain.AtMs-loss.AtMs <= returnsWithin.Milliseconds()
	isBack := isSoon && gain.After >= loss.Before
	return onlyLoss && onlyGain && isBack
}

// movement is like counts, but has no numbers if some came and some went: one that flaps is counted each time.
func (b builder) movement(e *timeline.Event) string {
	switch {
	case e.Up == 0 || e.Down+e.Offline == 0:
		return b.counts(e)
	case e.Kind == timeline.Clients:
		return b.w.ClientsBothWays
	case e.Down > 0 && e.Low < e.Before:
		return b.w.DownAndUp
	case e.Down > 0:
		return b.w.UpAndDown
	case e.Before == 0:
		return b.w.UpAndStopped
	}
	return b.w.StoppedAndUp
}

// counts describes the arrivals and departures of an event.
func (b builder) counts(e *timeline.Event) string {
	texts := [...]string{b.w.Down, b.w.Offline, b.w.Up}
	if e.Kind == timeline.Clients {
		texts = [...]string{b.w.Disconnected, "", b.w.Connected}
	}
	var parts []string
	for i, n := range [...]int{e.Down, e.Offline, e.Up} {
		if n > 0 {
			parts = append(parts, i18n.Fill(texts[i], b.Count(n)))
		}
	}
	return strings.Join(parts, " · ")
}
