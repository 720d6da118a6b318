package rollout

import (
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Each of these constants is the journal.Level that all nodes must support before a rollout's record may store one kind of
// data. healthLevel is for the results of health checks, and evidenceLevel for Evidence. resultLevel is for the
// comparisons of request metrics, and gapLevel for the reasons why a comparison was incomplete. pollingLevel is for
// Coverage.Polling.
const (
	healthLevel   = 3
	evidenceLevel = 4
	resultLevel   = 5
	gapLevel      = 6
	pollingLevel  = 7
)

// Traffic marks a process whose request metrics show a failure. This version sets only Failing. The other fields come from earlier versions
// of Nacre; see Groups.Previous.
type Traffic struct {
	Known   bool          `json:"known,omitzero"`
	Total   health.Counts `json:"total,omitzero"`
	Usual   health.Counts `json:"usual,omitzero"`
	Failing bool          `json:"failing,omitzero"`
	Logging bool          `json:"logging,omitzero"`
}

func (s *Service) olderThan(level int) string {
	if mixed, ok := s.journal.(journal.Mixed); ok {
		return mixed.Older(level)
	}
	return ""
}

// StoresHealth reports whether all nodes can store the results of health checks.
func (s *Service) StoresHealth() bool { return s.olderThan(healthLevel) == "" }

// CanFollow returns an Unavailable fault if a node would misread a plan.
func (s *Service) CanFollow(p *Plan) error {
	if nodes := s.olderThan(evidenceLevel); p.AwaitStart && nodes != "" {
		return fault.New(fault.Unavailable, "rollouts that wait for a start need a newer version of Nacre on all nodes; upgrade %s first", nodes)
	}
	return s.Available()
}

// storable returns r without the fields that some nodes would drop, which would make their data differ.
func (s *Service) storable(r *Record) *Record {
	level := pollingLevel
	for level >= healthLevel && s.olderThan(level) != "" {
		level--
	}
	if level == pollingLevel {
		return r
	}
	old := *r
	old.Groups.Canary = membersAt(level, r.Groups.Canary)
	old.Groups.Control = membersAt(level, r.Groups.Control)
	old.Events = slices.Clone(r.Events)
	for i := range old.Events {
		e := &old.Events[i]
		e.Evidence = evidenceAt(level, e.Evidence)
		e.Failed = membersAt(level, e.Failed)
		e.Broken = membersAt(level, e.Broken)
		if level < healthLevel {
			e.Checked = 0
			e.Failed = nil
			e.Broken = nil
			e.Rechecked = false
		}
	}
	return &old
}

func countsAtResultLevel(c health.Counts) health.Counts {
	c.Open, c.Redirects, c.Warnings = 0, 0, 0
	return c
}

func membersAt(level int, members []Member) (list []Member) {
	if level >= gapLevel {
		return members
	}
	for _, m := range members {
		m.Reading.Total = countsAtResultLevel(m.Reading.Total)
		m.Reading.Recent = countsAtResultLevel(m.Reading.Recent)
		m.Reading.Streak = health.Streak{}
		if level < resultLevel {
			m.Reading = health.Reading{}
		}
		if level < evidenceLevel {
			m.Traffic = Traffic{}
		}
		if level < healthLevel {
			m = Member{IP: m.IP, App: m.App, Instances: m.Instances, Proven: m.Proven}
		}
		list = append(list, m)
	}
	return list
}

func evidenceAt(level int, e *Evidence) *Evidence {
	if e == nil || level < evidenceLevel {
		return nil
	}
	old := *e
	old.Sees = slices.Clone(e.Sees)
	for i := range old.Sees {
		old.Sees[i].Polling = false
	}
	if level == gapLevel {
		return &old
	}
	old.Early = false
	old.ChangedAgain = false
	old.Symptoms = nil
	old.Results = nil
	if level == resultLevel {
		for _, r := range e.Results {
			r.Canary = countsAtResultLevel(r.Canary)
			r.Control = countsAtResultLevel(r.Control)
			r.Gaps = nil
			r.Earlier = health.Counts{}
			old.Results = append(old.Results, r)
		}
		return &old
	}
	old.AddedKeys = 0
	short := func(c health.Counts) health.Counts {
		return health.Counts{Requests: c.Requests, Failed: c.Failed, Errors: c.Errors}
	}
	for _, r := range e.Results {
		old.Canary = short(old.Canary.Plus(r.Canary))
		old.Usual = short(old.Usual.Plus(r.Control))
	}
	return &old
}
