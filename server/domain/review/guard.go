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
	if r != nil && act.Action == ActPublished && r.Status.IsClosed() {
		return fault.New(fault.Conflict, "request %d is %s", r.ID, r.Status).WithCode(CodeState), nil
	}
	_, f := r.after(act)
	return f, nil
}
