package review

import (
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/review/reviewpb"
)

var _ journal.Guard = (*State)(nil)

// Check implements journal.Guard. Only Act can be a guard. As a guard, ActPublished needs a valid approval, whereas
// alone it also records that a withdrawn or rejected request was published.
func (s *State) Check(cmd journal.Command) (*fault.Error, error) {
	m, err := messages.Decode(cmd)
	act, ok := m.(*reviewpb.Act)
	if !ok {
		return fault.New(fault.Invalid, "a command of kind %d can't be a guard", cmd.Kind), err
	}
	r := s.Get(act.Id)
	if r != nil && act.Action == ActPublished && !act.Continues && r.Status.IsClosed() {
		return fault.New(fault.Conflict, "request %d is %s", r.ID, r.Status).WithCode(CodeState), nil
	}
	_, f := r.after(act)
	return f, nil
}

// ExecuteGuard implements journal.Guard.
func (s *State) ExecuteGuard(cmd journal.Command, guarded journal.Outcome) (journal.Outcome, []journal.Change, error) {
	if change, ok := guarded.(interface{ NewRevision() uint64 }); ok {
		return s.decide(cmd, change.NewRevision())
	}
	return s.Decide(cmd)
}

// Guard returns the guard that closes r as published, with a.Set or a.Canary. If r has already published a canary, it
// advances the revision that r records instead.
func (s *Service) Guard(by Actor, r *Request, a Action) journal.GuardMessage {
	a.Name = ActPublished
	a.Updates, a.IfUpdates = r.Updates, true // an edit that comes first must not be lost
	m := s.actCommand(by, r.ID, a)
	m.Canary = a.Canary
	m.Continues = r.Status == Published
	m.IfRevision = r.CanaryRevision
	return journal.GuardMessage{Kind: KindAct, Body: m}
}
