package services

import (
	"fmt"
	"strings"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// drainEnded is the detail of the event in which a drain takes its instance offline.
const drainEnded = "drained: offline"

// recordedOverride is an override as an event describes it. A part that isn't overridden is "".
type recordedOverride struct {
	state, weight, keys, drain string
	isDrained                  bool
	// offlineMs is the time by which the drain has ended.
	offlineMs int64
}

// drainMs returns how long the drain takes until the instance is offline.
func (o *recordedOverride) drainMs() (ms int64, ok bool) {
	var ramp, grace float64
	_, err := fmt.Sscanf(o.drain, "drained within %g s, offline %g s later", &ramp, &grace)
	return int64(1000 * (ramp + grace)), err == nil
}

// hasDrained reports whether the drain had ended at a time. A restart loses the event that says so.
func (o *recordedOverride) hasDrained(atMs int64) bool {
	return o.isDrained || o.offlineMs != 0 && atMs >= o.offlineMs
}

// parseOverride reads the result of naming.Override.String. It returns nil for a text with unknown parts.
func parseOverride(detail string) *recordedOverride {
	o := &recordedOverride{}
	if at := strings.Index(detail, "drained within "); at >= 0 {
		detail, o.drain = detail[:at], detail[at:]
	}
	for part := range strings.SplitSeq(detail, ", ") {
		weight, isWeight := strings.CutPrefix(part, "weight ")
		keys, isKeys := strings.CutSuffix(part, " keys of metadata")
		switch {
		case part == "online", part == "offline":
			o.state = part
		case isWeight:
			o.weight = weight
		case isKeys:
			o.keys = keys
		case part != "":
			return nil
		}
	}
	return o
}

// overrideEvents says what each event of an override has changed. The registry records the whole override every time.
type overrideEvents struct {
	words *i18n.Words
	// registersOffline means that the instance is offline unless an override brings it online.
	registersOffline bool
	// last is the override before the next event, or nil if the history doesn't show it.
	last *recordedOverride
}

// describe returns the name and detail of an event. Call it for all events, oldest first.
func (e *overrideEvents) describe(n naming.HistoryEntry) (name components.State, detail string) {
	name, detail = eventState(e.words, n.What), translateDetail(e.words, n.Detail)
	if n.What != naming.OverrideSet && n.What != naming.OverrideRemoved {
		return name, detail
	}
	before := e.last
	if n.Detail == drainEnded {
		if before != nil {
			before.isDrained = true
		}
		return components.State{Kind: "off", Text: e.words.Services.EventNames.Drained}, ""
	}
	after := parseOverride(n.Detail)
	if e.last = after; after == nil {
		return name, detail
	}
	if before == nil && after.drain != "" && n.Detail == after.drain { // nothing else can have changed
		before = &recordedOverride{}
	}
	if ms, ok := after.drainMs(); ok {
		after.offlineMs = n.AtMs + ms
	}
	if before == nil {
		return name, detail
	}
	before.isDrained = before.hasDrained(n.AtMs)
	if after.drain == before.drain {
		after.isDrained, after.offlineMs = before.isDrained, before.offlineMs
	}
	changes := e.changes(before, after)
	if n.What == naming.OverrideRemoved && (len(changes) > 0 || n.By == "") { // reset as a whole, or expired
		return name, ""
	}
	action := e.action(before, after)
	switch {
	case action.Text != "":
		name = action
	case before.state != after.state:
		return name, detail
	case len(changes) == 0 && after.keys != "": // events have only the number of keys
		return name, e.words.Services.EventDetails.MetadataEdited
	case len(changes) == 0:
		return name, detail
	}
	if after.drain != "" && after.drain != before.drain {
		changes = append(changes, translateDetail(e.words, after.drain))
	}
	return name, strings.Join(changes, ", ")
}

func (e *overrideEvents) isOffline(o *recordedOverride) bool {
	return o.isDrained || o.state == "offline" || o.state == "" && e.registersOffline
}

// action names a change of the state or the drain. Its text is "" if there is none.
func (e *overrideEvents) action(before, after *recordedOverride) components.State {
	w := &e.words.Services.EventNames
	switch wasOffline, isOffline := e.isOffline(before), e.isOffline(after); {
	case after.drain != "" && after.drain != before.drain:
		return components.State{Kind: "off", Text: w.DrainStarted}
	case isOffline && !wasOffline:
		return components.State{Kind: "off", Text: w.TakenOffline}
	case wasOffline && !isOffline:
		return components.State{Kind: "good", Text: w.BroughtOnline}
	case before.drain != "" && after.drain == "" && !isOffline:
		return components.State{Kind: "good", Text: w.DrainStopped}
	}
	return components.State{}
}

// changes describes how the weight and the number of metadata keys differ.
func (e *overrideEvents) changes(before, after *recordedOverride) (list []string) {
	add := func(from, to, text, reset string) {
		switch {
		case from == to:
		case to == "":
			list = append(list, reset)
		case from == "":
			list = append(list, i18n.Fill(text, to))
		default:
			list = append(list, i18n.Fill(text, from+" → "+to))
		}
	}
	w := &e.words.Services.EventDetails
	add(before.weight, after.weight, w.Weight, w.WeightReset)
	add(before.keys, after.keys, w.Keys, w.MetadataReset)
	return list
}
