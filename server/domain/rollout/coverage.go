package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/health"
)

// Coverage says which health signals a rollout gets from one application, such as a health endpoint or request metrics. Crashes are always
// detected.
type Coverage struct {
	// Clients names the application or, if it has no name, one of its clients.
	Clients string `json:"clients"`
	// More is the number of its other clients in that case.
	More     int  `json:"more,omitzero"`
	Endpoint bool `json:"endpoint,omitzero"`
	Counts   bool `json:"counts,omitzero"`
	Query    bool `json:"query,omitzero"`
	// Polling means that at least one of its clients long-polls. The starts of such a client can't be seen.
	Polling bool `json:"polling,omitzero"`
	// NoSeries means that the query works, but has no result for it.
	NoSeries bool `json:"noSeries,omitzero"`
	// Gap is why it sees no more, and Request the request that showed it, if there was one.
	Gap     Gap    `json:"gap,omitzero"`
	Request string `json:"request,omitzero"`
}

// Gap is why a signal is missing.
type Gap string

// The gaps.
const (
	GapInstance Gap = "instance"
	GapPath     Gap = "path"
	GapOff      Gap = "off"
	GapLogin    Gap = "login"
	GapActuator Gap = "actuator"
	GapSilent   Gap = "silent"
	GapDown     Gap = "down"
	GapMetrics  Gap = "metrics"
	GapUnread   Gap = "unread"
)

var advice = map[Gap]string{
	GapInstance: "It registers no instance, so it can't be checked.",
	GapPath:     "Name its health endpoint in the metadata nacre.health.path.",
	GapOff:      "Check the settings health-requests and probe-networks.",
	GapLogin:    "Permit this path without a login.",
	GapActuator: "Add the actuator, or name the health endpoint in the metadata nacre.health.path.",
	GapSilent:   "Check that Nacre can reach this port.",
	GapDown:     "Its health check already fails, so it is ignored.",
	GapMetrics:  "To see failed responses and logged errors, expose the actuator's metrics or set health-query.",
	GapUnread:   "Its metrics have not been read yet. Each step waits for them.",
}

// String describes in a few sentences which kinds of failures the rollout can detect in the application.
func (s Coverage) String() string {
	var signals []string
	if s.Endpoint {
		signals = append(signals, "its health endpoint")
	}
	if s.Counts {
		signals = append(signals, "failed and slow responses", "logged errors")
	}
	if s.Query {
		signals = append(signals, "the Prometheus query")
	}
	name := s.Clients
	if s.More > 0 {
		name += " and " + plural(s.More, "more client")
	}
	text := name + ": the rollout sees "
	switch {
	case s.Polling && signals == nil:
		text += "only crashes."
	case s.Polling:
		text += "crashes, " + strings.Join(signals, ", ") + "."
	case signals == nil:
		text += "only crashes and failed starts."
	default:
		text += "crashes, failed starts, " + strings.Join(signals, ", ") + "."
	}
	if s.NoSeries {
		text += " The Prometheus query has no result for it; check its traffic and the scrape interval."
	}
	if s.Request != "" {
		text += " " + s.Request + "."
	}
	return strings.TrimSpace(text + " " + advice[s.Gap])
}

func (s Coverage) signals() int { return count(s.Endpoint) + count(s.Counts) + count(s.Query) }

// maxCoveredApps is the maximum number of applications whose available health signals a rollout's record lists.
const maxCoveredApps = 20

// coverageByApp returns which health signals are available for each application, judging by its process with the most signals. Applications
// with the fewest signals come first. Call it after takeBaseline.
func (c *Observation) coverageByApp(g *Groups) []Coverage {
	var list []Coverage
	index := make(map[string]int)
	sizes := make(map[string]int)
	members := slices.Concat(g.Canary, g.Control)
	polls := make(map[string]bool)
	for i := range members {
		m := &members[i]
		sizes[m.application()]++
		polls[m.application()] = polls[m.application()] || c.Clients[m.id()].Polling
	}
	for i := range members {
		m := &members[i]
		s, known := c.coverageOf(m)
		if !known {
			continue
		}
		s.Polling = polls[m.application()]
		s.Clients = fmt.Sprintf("%.80s", cmp.Or(m.App, m.Name()))
		if m.App == "" {
			s.More = sizes[m.application()] - 1
		}
		at, listed := index[m.application()]
		if !listed {
			index[m.application()] = len(list)
			list = append(list, s)
		} else if s.signals() > list[at].signals() {
			list[at] = s
		}
	}
	slices.SortFunc(list, func(a, b Coverage) int {
		return cmp.Or(cmp.Compare(a.signals(), b.signals()), strings.Compare(a.Clients, b.Clients))
	})
	return list[:min(len(list), maxCoveredApps)]
}

// coverageOf returns which health signals are available for a process. `known` is false if the process wasn't checked, because a rollout
// checks only a sample of the processes.
func (c *Observation) coverageOf(m *Member) (s Coverage, known bool) {
	i := c.instanceOf(m)
	if i == nil {
		return Coverage{Gap: GapInstance}, true
	}
	s = Coverage{Endpoint: i.Checks.Endpoint == health.Up, Counts: i.Reading != nil, Query: i.Checks.Query == health.Up}
	s.NoSeries = i.Checks.Query == health.Unusable && !s.Counts
	last := i.Last
	switch {
	case s.Counts, s.Query:
		return s, true
	case s.Endpoint:
		last = i.NoMetrics
		if i.ExpectsReading {
			s.Gap = GapUnread
		} else if last != nil || i.Endpoint.Named {
			s.Gap = GapMetrics
		}
	case i.Endpoint.Path == "":
		s.Gap = GapPath
	case c.askable(m) == nil, last != nil && last.Problem == health.NotPermitted:
		s.Gap = GapOff
	case last == nil && !i.Asked:
		return s, false
	case last == nil, last.Problem == health.NoResponse:
		s.Gap = GapSilent
	case i.Checks.Endpoint == health.Down:
		s.Gap = GapDown
	case last.NeedsLogin():
		s.Gap = GapLogin
	default:
		s.Gap = GapActuator
	}
	if last != nil {
		s.Request = last.String()
	}
	return s, true
}
