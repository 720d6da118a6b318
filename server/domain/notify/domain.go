package notify

import (
	"bytes"
	"cmp"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindSave && kind <= KindSend }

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
		s.put(c.After.Name, c.After.decode())
	}
}

// Replace implements journal.Domain.
func (s *State) Replace(loaded journal.Domain) {
	s.mu.Lock()
	s.groups = loaded.(*State).groups
	s.mu.Unlock()
	if s.changed != nil {
		s.changed()
	}
}

// ApplyExternal implements journal.Domain. Rows that are already in memory have no effect.
func (s *State) ApplyExternal(changes ...journal.Change) {
	for _, c := range changes {
		c, ok := c.(Change)
		if !ok {
			continue
		}
		name := cmp.Or(c.After, c.Before).Name
		current := s.Row(name)
		switch {
		case c.After == nil && current != nil:
			s.put(name, nil)
		case c.After != nil && (current == nil || !bytes.Equal(current.Body, c.After.Body)):
			s.put(name, c.After.decode())
		}
	}
}
