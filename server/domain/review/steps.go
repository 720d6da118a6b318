package review

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// Step is an action on a request. The steps of all requests are numbered consecutively. A logged command without
// Numbered adds no step.
type Step struct {
	Number uint64 `json:"number"`
	Action string `json:"action"`
	User   string `json:"user,omitzero"`
	IP     string `json:"ip,omitzero"`
	AtMs   int64  `json:"atMs"`
	// Comment is the 1-based number of the comment that the action added, 0 for none.
	Comment int `json:"comment,omitzero"`
}

// maxSteps is how many steps a request keeps, as it can be rescheduled without limit.
const maxSteps = 2 * MaxComments

// actionCommand is a command that acts on a request.
type actionCommand interface {
	GetActor() *reviewpb.Actor
	GetAtMs() int64
	GetNumbered() bool
}

// record stores r, the new request after an action, with the step of that action, and emits the event. The command
// must touch rowStep.
func (s *State) record(r *Request, action, text string, m actionCommand) (changes []journal.Change) {
	step := Step{Action: action, User: m.GetActor().GetUser(), IP: m.GetActor().GetIp(), AtMs: m.GetAtMs()}
	if m.GetNumbered() {
		if before := s.Get(r.ID); before != nil && len(r.Comments) > len(before.Comments) {
			step.Comment = len(r.Comments)
		}
		step.Number = s.LastStep() + 1
		r.Steps = append(slices.Clip(r.Steps[max(len(r.Steps)-maxSteps+1, 0):]), step)
		changes = s.apply(rowStep, &Row{Last: step.Number}, nil)
	}
	changes = append(changes, s.apply(requestRow(r.ID), &Row{Request: r}, nil)...)
	if s.onEvent != nil {
		s.onEvent(Event{Action: action, Request: r, User: step.User, IP: step.IP, Text: text, Step: step.Number})
	}
	return changes
}

// LastStep returns the number of the newest step, 0 if there is none.
func (s *State) LastStep() uint64 {
	if row := s.row(rowStep); row != nil {
		return row.Last
	}
	return 0
}

// StepsAfter returns the events of all steps with a number above n, in order.
func (s *State) StepsAfter(n uint64) (all []Event) {
	if s.LastStep() <= n {
		return nil
	}
	for _, r := range s.All() {
		all = append(all, r.stepsAfter(n)...)
	}
	slices.SortFunc(all, func(a, b Event) int { return cmp.Compare(a.Step, b.Step) })
	return all
}

func (r *Request) stepsAfter(n uint64) (all []Event) {
	for _, x := range r.Steps {
		if x.Number <= n {
			continue
		}
		e := Event{Action: x.Action, Request: r, User: x.User, IP: x.IP, Step: x.Number, AtMs: x.AtMs}
		if x.Comment > 0 && x.Comment <= len(r.Comments) {
			e.Text = r.Comments[x.Comment-1].Text
		} else if x.Action == ActReject || x.Action == ActStale || x.Action == ActFailed {
			e.Text = r.Reason
		}
		all = append(all, e)
	}
	return all
}
