package cluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
)

// The kinds of the parts of a band.
const (
	partLeads    = "leads"
	partFollows  = "follows"
	partAlone    = "alone"   // a standalone server ran
	partUnknown  = "unknown" // the node ran, but its role wasn't recorded, or its samples don't arrive
	partReadOnly = "readonly"
	partWasDown  = "was-down"
	partDown     = "down" // the node is still down
)

const (
	// sampleMs is the time between two samples of a node.
	sampleMs = int64(5 * time.Second / time.Millisecond)
	// lostMs is how long before its crash the known samples of a node may end, because the last ones were neither stored nor copied.
	lostMs = int64(30 * time.Second / time.Millisecond)
)

// part is a period in which a node had one state.
type part struct {
	series.Period
	Kind string `json:"kind"`
}

// band is the past of a node. Its parts are in the order of time, and don't overlap.
type band []part

// paint gives periods a kind, whatever kind they had before.
func (b *band) paint(kind string, periods ...series.Period) {
	for _, p := range periods {
		if p.ToMs <= p.FromMs {
			continue
		}
		var before, after band
		for _, x := range *b {
			if x.Kind == kind && x.FromMs <= p.ToMs && p.FromMs <= x.ToMs {
				p = between(min(x.FromMs, p.FromMs), max(x.ToMs, p.ToMs))
				continue
			}
			if x.FromMs < p.FromMs {
				before = append(before, part{between(x.FromMs, min(x.ToMs, p.FromMs)), x.Kind})
			}
			if x.ToMs > p.ToMs {
				after = append(after, part{between(max(x.FromMs, p.ToMs), x.ToMs), x.Kind})
			}
		}
		*b = slices.Concat(before, band{{p, kind}}, after)
	}
}

// periods returns the periods of one kind.
func (b band) periods(kind string) (list []series.Period) {
	for _, x := range b {
		if x.Kind == kind {
			list = append(list, x.Period)
		}
	}
	return list
}

// within returns the parts that touch a period.
func (b band) within(p series.Period) band {
	return slices.DeleteFunc(append(band{}, b...), func(x part) bool { return x.ToMs <= p.FromMs || x.FromMs >= p.ToMs })
}

func between(fromMs, toMs int64) series.Period { return series.Period{FromMs: fromMs, ToMs: toMs} }

// blurMs returns by how much a time that was read from samples may be wrong. Of older times, only the minute is kept.
func blurMs(atMs, nowMs int64) int64 {
	if nowMs-atMs > time.Hour.Milliseconds() {
		return 2 * time.Minute.Milliseconds()
	}
	return 3 * sampleMs
}

// story is what is known about the past and the present of a node.
type story struct {
	*clusterquery.NodeHistory
	// member is the node's state. It is zero for a former member.
	member cluster.Member
	band   band
}

func (s *story) isDown() bool { return s.member.State.Kind == cluster.Down }

// storiesOf returns the story of each history. `events` are the stored events of the cluster, and may be incomplete.
func storiesOf(nodes []clusterquery.NodeHistory, members []cluster.Member, events []timeline.Event, clustered bool, nowMs int64) []story {
	stories := make([]story, len(nodes))
	hasLeader := slices.ContainsFunc(members, func(m cluster.Member) bool { return m.Leader })
	for i := range nodes {
		s := &stories[i]
		s.NodeHistory = &nodes[i]
		if at := slices.IndexFunc(members, func(m cluster.Member) bool { return m.ID == s.ID }); at >= 0 {
			s.member = members[at]
		}
		s.paintSamples(clustered, nowMs)
		s.paintGaps(events)
		s.paintPresent(hasLeader, nowMs)
	}
	for i := range stories {
		for j := range stories {
			if i != j {
				stories[i].takeOverFrom(&stories[j], nowMs)
			}
		}
	}
	return stories
}

func (s *story) paintSamples(clustered bool, nowMs int64) {
	if clustered {
		s.band.paint(partUnknown, s.Running()...)
		s.band.paint(partFollows, s.Zero("leader")...)
		s.band.paint(partLeads, s.Positive("leader")...)
	} else {
		s.band.paint(partAlone, s.Running()...)
	}
	for _, p := range s.Positive("outage") {
		if p.ToMs-p.FromMs > blurMs(p.FromMs, nowMs)/2 { // a single sample is part of any start or election
			s.band.paint(partReadOnly, p)
		}
	}
}

// paintGaps adds the times in which the node took no samples. A crash loses the last samples, so a gap begins only when
// the leader missed the node, if that is known.
func (s *story) paintGaps(events []timeline.Event) {
	restarts := s.RestartsMs()
	for _, p := range s.Gaps() {
		if !slices.Contains(restarts, p.ToMs) {
			p.ToMs += sampleMs // the next sample was taken as soon as the node was back
		}
		s.band.paint(partWasDown, p)
	}
	gaps := s.band.periods(partWasDown)
	for i := 1; i < len(gaps); i++ {
		if gaps[i].FromMs-gaps[i-1].ToMs < sampleMs { // no sample fits in between
			s.band.paint(partWasDown, between(gaps[i-1].ToMs, gaps[i].FromMs))
		}
	}
	for i := range events {
		e := &events[i]
		if e.Kind != timeline.NodeDown || e.Key.Name != s.DisplayName() {
			continue
		}
		at := slices.IndexFunc(s.band, func(x part) bool {
			return x.Kind == partWasDown && x.FromMs < e.AtMs && e.AtMs < min(x.FromMs+lostMs, x.ToMs)
		})
		if at > 0 {
			s.band.paint(s.band[at-1].Kind, between(s.band[at].FromMs, e.AtMs))
		}
	}
}

// paintPresent adds the time since the last sample of a member.
func (s *story) paintPresent(hasLeader bool, nowMs int64) {
	last := part{between(nowMs, nowMs), partUnknown}
	if len(s.band) > 0 {
		last = s.band[len(s.band)-1]
	}
	rest := between(last.ToMs, nowMs)
	switch hasRole := last.Kind == partLeads || last.Kind == partFollows; {
	case s.member.ID == "":
	case s.isDown():
		sinceMs := min(cmp.Or(s.member.SinceMs, last.ToMs), nowMs-1)
		if sinceMs-last.ToMs <= lostMs {
			s.band.paint(last.Kind, between(last.ToMs, sinceMs))
		}
		s.band.paint(partDown, between(sinceMs, nowMs))
	case !s.Current, last.Kind == partWasDown:
		s.band.paint(partUnknown, rest)
	case hasRole && s.member.Leader:
		s.band.paint(partLeads, rest)
	case hasRole && hasLeader:
		s.band.paint(partFollows, rest)
	default:
		s.band.paint(last.Kind, rest)
	}
}

// takeOverFrom lets the node's leaderships begin only when those of another node have ended. Samples make them overlap
// briefly, and a leader that wakes from a freeze takes a moment to learn of its successor. A longer overlap is real: both
// parts of a split cluster on a database have a leader.
func (s *story) takeOverFrom(other *story, nowMs int64) {
	earlier := other.band.periods(partLeads)
	for _, own := range s.band.periods(partLeads) {
		for _, theirs := range earlier {
			shared := between(own.FromMs, min(own.ToMs, theirs.ToMs))
			if theirs.FromMs < own.FromMs && shared.ToMs-shared.FromMs <= blurMs(own.FromMs, nowMs) {
				s.band.paint(partFollows, shared)
			}
		}
	}
}
