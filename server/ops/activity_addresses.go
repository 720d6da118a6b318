package ops

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// placedAddress identifies an instance in the activity, whichever services it has.
type placedAddress struct{ namespace, address string }

// CountInstances returns the number of instances that the row's actions were applied to. Each address counts once.
func (r *ActivityRow) CountInstances() int {
	seen := make(map[placedAddress]bool)
	for _, a := range r.Actions {
		seen[placedAddress{a.Key.Namespace, a.Address}] = true
	}
	return len(seen)
}

// rowTargets has the services and instances that a row of actions or operations is about. An operator's step can join the
// row if it shares one of them. That keeps a step on several instances with several services each in one row.
type rowTargets struct {
	services  map[naming.Key]bool
	instances map[placedAddress]bool
}

func newRowTargets() rowTargets {
	return rowTargets{make(map[naming.Key]bool), make(map[placedAddress]bool)}
}

// add notes a service and, unless `address` is "", its instance.
func (t rowTargets) add(k naming.Key, address string) {
	t.services[k] = true
	if address != "" {
		t.instances[placedAddress{k.Namespace, address}] = true
	}
}

func (t rowTargets) overlaps(k naming.Key, address string) bool {
	return t.services[k] || t.instances[placedAddress{k.Namespace, address}]
}

// withoutActions returns what is left of an event without the effects of operators' actions, which have rows of their own.
// It returns nil if nothing is left. An event has all that happened to a service within a minute, such as three starts and
// a drain.
func (s *activityScope) withoutActions(e *timeline.Event) *timeline.Event {
	if s.isExplainedByActions(e) {
		return nil
	}
	if e.Kind != timeline.Instances || len(s.actions[e.Key]) == 0 {
		return e
	}
	minuteMs := e.AtMs - e.AtMs%timeline.MinuteMs
	effects := make(map[string][]int64) // the times of the actions, by the entry of Event.Addresses that they cause
	for _, a := range s.actions[e.Key] {
		if a.AtMs >= minuteMs-skewMs && a.AtMs <= e.AtMs+skewMs {
			entry := string(eventSigns[a.Kind]) + a.Address
			effects[entry] = append(effects[entry], a.AtMs)
		}
	}
	if !slices.ContainsFunc(e.Addresses, func(entry string) bool { return effects[entry] != nil }) {
		return e
	}
	rest := *e
	rest.Addresses = nil
	var acted timeline.Event
	// The numbers of healthy instances must be those around the entries that are left. `step` is by how much the actions
	// since the last such entry have changed the number.
	step := 0
	for _, entry := range e.Addresses {
		if len(effects[entry]) == 0 {
			if rest.Addresses == nil {
				rest.Before += step
			}
			rest.Addresses, rest.AtMs, step = append(rest.Addresses, entry), e.AtMs, 0
			continue
		}
		rest.AtMs = min(rest.AtMs, max(effects[entry][0]-1, minuteMs)) // the entries so far came before this action
		effects[entry] = effects[entry][1:]
		acted.Note(entry[0], nil)
		if entry[0] == '+' {
			step++
		} else {
			step--
		}
	}
	rest.Up, rest.Down, rest.Offline = e.Up-acted.Up, e.Down-acted.Down, e.Offline-acted.Offline
	if rest.Up+rest.Down+rest.Offline == 0 {
		return nil
	}
	rest.Before, rest.After = max(rest.Before, 0), max(e.After-step, 0)
	rest.Low = min(rest.Before, rest.After)
	if rest.Up > 0 && rest.Down+rest.Offline > 0 {
		rest.Low = min(rest.Low, e.Low)
	}
	return &rest
}
