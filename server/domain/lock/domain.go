package lock

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindAcquire && kind <= KindLeave }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) {
	if c, ok := c.(Change); ok {
		s.put(c.After.Key, c.After)
	}
}

// Replace implements journal.Domain.
func (s *State) Replace(loaded journal.Domain) {
	from := loaded.(*State)
	for _, before := range s.All() {
		if from.Get(before.Key) == nil {
			s.take(Change{Before: before})
		}
	}
	for _, after := range from.All() {
		s.take(Change{After: after})
	}
	s.put("", from.Row(""))
}

// ApplyExternal implements journal.Domain. Rows that are already in memory have no effect.
func (s *State) ApplyExternal(changes ...journal.Change) {
	for _, c := range changes {
		if c, ok := c.(Change); ok {
			s.take(c)
		}
	}
}

func (s *State) take(c Change) {
	key := cmp.Or(c.After, c.Before).Key
	if current := s.Row(key); current == c.After || current != nil && c.After != nil && *current == *c.After {
		return
	}
	before := s.put(key, c.After)
	if s.onEvent == nil || key == "" {
		return
	}
	another := before == nil || c.After == nil || before.Token != c.After.Token
	if before != nil && another {
		h := Event{Op: OpRelease, Lock: before, User: c.User, IP: c.IP}
		if c.Expired {
			h.Op = OpExpire
		}
		s.onEvent(h)
	}
	if c.After != nil && another {
		s.onEvent(Event{Op: OpAcquire, Lock: c.After, User: c.After.User, IP: c.After.IP})
	}
}
