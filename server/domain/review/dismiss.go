package review

import (
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

// ActDismiss acknowledges a schedule that didn't go out. It adds no step, and emits no event.
const ActDismiss = "dismiss"

// IsDropped reports whether the server has closed a request that had a time, without publishing it.
func (r *Request) IsDropped() bool {
	return r.PublishMs != 0 && (r.Status == Stale || r.Status == Failed)
}

// Dismiss records that a user knows of a dropped schedule. A repeat changes nothing. The caller checks permissions.
func (s *Service) Dismiss(ctx context.Context, by Actor, id uint64) error {
	m := s.actCommand(by, id, Action{Name: ActDismiss})
	m.Dismisses = true
	_, err := s.submit(ctx, KindAct, m)
	return err
}

func (s *State) dismiss(m *reviewpb.Act) (Outcome, []journal.Change) {
	r := s.Get(m.Id)
	switch {
	case r == nil:
		return Outcome{Fault: fault.New(fault.NotFound, "request %d not found", m.Id)}, nil
	case !r.IsDropped():
		const refusal = "request %d is %s; only a schedule that was closed as stale or failed can be dismissed"
		return Outcome{Fault: fault.New(fault.Conflict, refusal, r.ID, r.Status).WithCode(CodeState), Request: r}, nil
	case r.DismissedBy != "":
		return Outcome{Request: r}, nil
	}
	next := *r
	next.DismissedBy = m.Actor.GetUser()
	return Outcome{Request: &next}, s.apply(requestRow(r.ID), &Row{Request: &next}, nil)
}
