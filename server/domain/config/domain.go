package config

import (
	"cmp"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindPublish && kind <= KindSeal }

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	return s.Decide(cmd)
}

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (s *State) Empty() journal.Domain {
	n := NewState(nil)
	n.keys = s.keys
	return n
}

// Load implements journal.Domain.
func (s *State) Load(c journal.Change) {
	switch c := s.openRow(c).(type) {
	case EntryChange:
		s.LoadEntry(c.After)
	case GrayChange:
		s.LoadGray(c.After)
	case CapacityChange:
		s.LoadCapacity(c.After)
	case Counters:
		s.SetCounters(c)
	case Unrecorded:
		s.gap = c.Revision
	}
}

// EachStored passes the configurations, canaries and quotas to visit in the form that Load takes, ordered by ID.
func (s *State) EachStored(visit func(journal.Change)) {
	var entries []*Entry
	var grays []*Gray
	s.Each(func(_ Key, it *Item) bool {
		if it.hasFormal() {
			entries = append(entries, it.Formal)
		}
		grays = append(grays, it.Grays...)
		return true
	})
	slices.SortFunc(entries, func(a, b *Entry) int { return cmp.Compare(a.ID, b.ID) })
	for _, e := range entries {
		visit(EntryChange{After: e.Stored()})
	}
	slices.SortFunc(grays, func(a, b *Gray) int { return cmp.Compare(a.ID, b.ID) })
	for _, g := range grays {
		visit(GrayChange{After: g.Stored()})
	}
	s.mu.RLock()
	quotas := slices.Collect(maps.Values(s.capacity))
	s.mu.RUnlock()
	for _, c := range quotas {
		visit(CapacityChange{After: c})
	}
}

// NewRevision returns Revision, for the guard of a command.
func (o Outcome) NewRevision() uint64 { return o.Revision }

// NewRevisions is like NewRevision for each change of a set, or for a single change.
func (o Outcome) NewRevisions() (all []uint64) {
	if o.Items == nil {
		return []uint64{o.Revision}
	}
	for _, item := range o.Items {
		all = append(all, item.Revision)
	}
	return all
}
