package namespace

import (
	"cmp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindCreate && kind <= KindAdopt }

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
		s.Put(c.After.ID, c.After)
	}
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
	c.Before = s.Put(cmp.Or(c.After, c.Before).ID, c.After).Before
	if c.Before != c.After && (c.Before == nil || c.After == nil || *c.Before != *c.After) {
		s.tell(c)
	}
}
