// Package rootkey stores the root keys, with which package secret encrypts contents. They are stored encrypted with the
// master key.
package rootkey

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/rootkey/rootkeypb"
)

const firstKind journal.Kind = 1000

// Command kinds of this package. Numbers must not be reused.
const (
	KindCreate   = firstKind + 0
	KindRotate   = firstKind + 1
	KindProgress = firstKind + 2
)

// Row is a stored root key. It is immutable.
type Row struct {
	ID      string `json:"-"`
	Master  string `json:"master"`
	Wrapped string `json:"wrapped"`
	// CreatedMs is when the key was created, in Unix milliseconds.
	CreatedMs int64 `json:"createdMs"`
	// History is the row ID (NID) up to which the history is encrypted. It is 0 until the contents that predate
	// this key have been encrypted. Only the oldest key has it.
	History int64 `json:"history,omitzero"`
	// Retired is the ID of the master key that was replaced when this key was created, "" for none.
	Retired string `json:"retired,omitzero"`
}

// Root returns the key as a keyring takes it.
func (r *Row) Root() *secret.Root {
	return &secret.Root{ID: r.ID, Master: r.Master, Wrapped: r.Wrapped, CreatedMs: r.CreatedMs}
}

// Change is a change of a root key's row. Before is nil for a new one. Rows are never deleted.
type Change = journal.RecordChange[Row]

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Changed is the number of changed rows.
	Changed int
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds all root keys in memory and executes commands on them. It passes each one to the node's keyring. Only one
// goroutine may write; reads are safe at any time.
type State struct {
	keyring *secret.Keyring

	mu   sync.RWMutex
	rows map[string]*Row
}

// NewState returns an empty state. keyring is nil for a state that only decides commands.
func NewState(keyring *secret.Keyring) *State {
	return &State{keyring: keyring, rows: make(map[string]*Row)}
}

// All returns all root keys, the oldest first.
func (s *State) All() []*Row {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.SortedFunc(maps.Values(s.rows), func(a, b *Row) int {
		return cmp.Or(cmp.Compare(a.CreatedMs, b.CreatedMs), cmp.Compare(a.ID, b.ID))
	})
}

var messages = journal.Messages{
	KindCreate:   &rootkeypb.Create{},
	KindRotate:   &rootkeypb.Rotate{},
	KindProgress: &rootkeypb.Progress{},
}

// Decide executes cmd on the in-memory state, which must contain all rows. It returns the outcome and the changed
// rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	var changes []journal.Change
	put := func(r *Row) {
		changes = append(changes, Change{Before: s.rows[r.ID], After: r})
		s.put(r)
	}
	switch m := m.(type) {
	case *rootkeypb.Create:
		if r := m.GetRoot(); len(s.rows) == 0 && r.GetId() != "" {
			put(&Row{ID: r.Id, Master: r.Master, Wrapped: r.Wrapped, CreatedMs: r.CreatedMs})
		}
	case *rootkeypb.Rotate:
		var newest Row
		for _, r := range s.All() {
			if newest = *r; m.Fresh != nil && m.Fresh.Master == r.Retired {
				return Outcome{Fault: fault.New(fault.Conflict, "the master key %s was retired and can't be used again; write the current key or a new one to the first line", r.Retired)}, nil, nil
			}
			if !slices.ContainsFunc(m.Roots, func(o *rootkeypb.Root) bool { return o.Id == r.ID || o.Master == r.Master }) {
				return Outcome{Fault: fault.New(fault.Conflict, "a root key was created meanwhile; try again")}, nil, nil
			}
		}
		for _, r := range m.Roots {
			if before := s.rows[r.Id]; before != nil && before.Master != r.Master {
				after := *before
				after.Master, after.Wrapped = r.Master, r.Wrapped
				put(&after)
			}
		}
		if r := m.Fresh; r != nil && s.rows[r.Id] == nil {
			// The key must be the newest, whatever the clocks of the nodes say.
			row := &Row{ID: r.Id, Master: r.Master, Wrapped: r.Wrapped, CreatedMs: max(r.CreatedMs, newest.CreatedMs+1)}
			if newest.Master != r.Master {
				row.Retired = newest.Master
			}
			put(row)
		}
	case *rootkeypb.Progress:
		if before := s.rows[m.Id]; before != nil && before.History < m.History {
			after := *before
			after.History = m.History
			put(&after)
		}
	}
	return Outcome{Changed: len(changes)}, changes, nil
}

func (s *State) put(r *Row) {
	if s.keyring != nil {
		s.keyring.Add(r.Root()) // first, so that a key that All lists is in use
	}
	s.mu.Lock()
	s.rows[r.ID] = r
	s.mu.Unlock()
}
