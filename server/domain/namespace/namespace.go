// Package namespace implements namespaces, which separate configurations and services from each other. As in
// Nacos, clients can use the id of a namespace that was never created. A created namespace also has a name
// and a description.
package namespace

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/namespace/namespacepb"
)

const firstKind journal.Kind = 200

// Command kinds of this package. Numbers must not be reused.
const (
	KindCreate = firstKind + 0
	KindUpdate = firstKind + 1
	KindRemove = firstKind + 2
	KindAdopt  = firstKind + 3
)

// Namespace is a created namespace. It is immutable.
type Namespace struct {
	ID         string
	Name       string
	Desc       string
	CreatedMs  int64
	ModifiedMs int64
}

// Change is a change of a namespace's row. Before is nil for a new namespace. After is nil for a deleted
// namespace.
type Change struct {
	Before, After *Namespace
	// User and IP identify the user who made the change, "" if unknown.
	User, IP string
}

// Size implements journal.Change.
func (Change) Size() int { return 0 }

// Event is a committed change of a namespace.
type Event struct {
	// Op is OpCreate, OpUpdate or OpRemove.
	Op string
	ID string
	// Name is the new name, or the last name of a deleted namespace.
	Name string
	// User and IP identify the user who made the change.
	User, IP string
}

// Operations of an Event.
const (
	OpCreate = "create"
	OpUpdate = "update"
	OpRemove = "remove"
)

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Existed reports whether the namespace existed before the command.
	Existed bool
	// Adopted holds the results of an import, in the order of the command.
	Adopted []journal.Adopted
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds all created namespaces in memory and decides commands on them. Only one goroutine may write;
// reads are safe at any time.
type State struct {
	journal.Records[Namespace]
	others int

	onEvent func(Event) // called by the goroutine that applies commands
}

// NewState returns an empty state.
func NewState() *State {
	return &State{Records: journal.NewRecords(func(n *Namespace) string { return n.ID }, nil)}
}

// SetOthers sets the number of namespaces that exist but aren't loaded. It is used for a partial state, which holds
// only the data needed by one group of commands.
func (s *State) SetOthers(n int) { s.others = n }

// All returns the created namespaces, sorted by creation time and id.
func (s *State) All() []*Namespace {
	return slices.SortedFunc(s.Each, func(a, b *Namespace) int {
		return cmp.Or(cmp.Compare(a.CreatedMs, b.CreatedMs), cmp.Compare(a.ID, b.ID))
	})
}

var messages = journal.Messages{
	KindCreate: &namespacepb.Create{},
	KindUpdate: &namespacepb.Update{},
	KindRemove: &namespacepb.Remove{},
	KindAdopt:  &namespacepb.Adopt{},
}

// Touches returns the ids of the rows needed to decide cmd. `all` reports whether the total number of rows is also
// needed. With MySQL, only this data is loaded before cmd is executed.
func Touches(cmd journal.Command) (ids []string, all bool, err error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, false, err
	}
	switch m := m.(type) {
	case *namespacepb.Create:
		return []string{m.Id}, m.MaxCount > 0, nil
	case *namespacepb.Update:
		return []string{m.Id}, false, nil
	case *namespacepb.Remove:
		return []string{m.Id}, false, nil
	case *namespacepb.Adopt:
		for _, one := range m.Ones {
			ids = append(ids, one.GetCreate().GetId())
		}
	}
	return ids, false, nil
}

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	out, changes := s.decide(m)
	for i := range changes {
		c := changes[i].(Change)
		if m, ok := m.(interface{ GetActor() *namespacepb.Actor }); ok {
			c.User, c.IP = m.GetActor().GetUser(), m.GetActor().GetIp()
		}
		changes[i] = c
		s.tell(c)
	}
	return out, changes, nil
}

func (s *State) tell(c Change) {
	if s.onEvent != nil {
		s.onEvent(happening(c))
	}
}

func happening(c Change) Event {
	op, n := OpUpdate, c.After
	switch {
	case c.Before == nil:
		op = OpCreate
	case c.After == nil:
		op, n = OpRemove, c.Before
	}
	return Event{Op: op, ID: n.ID, Name: n.Name, User: c.User, IP: c.IP}
}

func (s *State) decide(m proto.Message) (Outcome, []journal.Change) {
	switch m := m.(type) {
	case *namespacepb.Create:
		if s.Get(m.Id) != nil {
			return Outcome{Existed: true, Fault: fault.New(fault.Conflict, "namespaceId [%s] already exist.", m.Id).WithCode(CodeExists)}, nil
		}
		if n := s.Len() + s.others; m.MaxCount > 0 && int64(n) >= m.MaxCount {
			return Outcome{Fault: fault.New(fault.Limited, "limit of %d namespaces reached (setting max-namespaces)", n).WithCode(CodeTooMany)}, nil
		}
		n := &Namespace{ID: m.Id, Name: m.Name, Desc: m.Desc, CreatedMs: m.AtMs, ModifiedMs: m.AtMs}
		s.Put(m.Id, n)
		return Outcome{}, []journal.Change{Change{After: n}}
	case *namespacepb.Update:
		before := s.Get(m.Id)
		if before == nil {
			return Outcome{}, nil
		}
		n := &Namespace{ID: m.Id, Name: m.Name, Desc: m.Desc, CreatedMs: before.CreatedMs, ModifiedMs: m.AtMs}
		s.Put(m.Id, n)
		return Outcome{Existed: true}, []journal.Change{Change{Before: before, After: n}}
	case *namespacepb.Remove:
		before := s.Get(m.Id)
		if before == nil {
			return Outcome{}, nil
		}
		s.Put(m.Id, nil)
		return Outcome{Existed: true}, []journal.Change{Change{Before: before}}
	case *namespacepb.Adopt:
		return s.adopt(m)
	}
	return Outcome{}, nil
}

// Fault codes that have their own entry in the error table of Nacos.
const (
	CodeIllegal     fault.Code = "namespaceIllegal"     // 22000: blank or invalid id (*resource.Violation)
	CodeIllegalName fault.Code = "namespaceIllegalName" // 22000: invalid name or description
	CodeAbsent      fault.Code = "namespaceAbsent"      // 22001: the namespace doesn't exist
	CodeExists      fault.Code = "namespaceExists"      // 22002: the namespace already exists
	CodeTooMany     fault.Code = "namespaceTooMany"     // too many namespaces
)
