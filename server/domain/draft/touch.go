package draft

import (
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/draft/draftpb"
)

// Touched describes the data that must be in memory to decide a command.
type Touched struct {
	// User and Key identify a draft. Key is zero if no single draft is needed.
	User string
	Key  resource.ConfigKey
	// Counted means that the command needs the user's draft count and the total size of all drafts. All means that
	// it needs all drafts.
	Counted, All bool
}

// Touches returns the data needed to decide cmd. With MySQL, only this data is loaded before cmd is executed.
func Touches(cmd journal.Command) (Touched, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Touched{}, err
	}
	switch m := m.(type) {
	case *draftpb.Save:
		return Touched{User: m.Of.GetUser(), Key: keyOf(m.Of), Counted: true}, nil
	case *draftpb.Drop:
		return Touched{User: m.Of.GetUser(), Key: keyOf(m.Of)}, nil
	}
	return Touched{All: true}, nil
}

// SetTotals sets the total size of all drafts and the number of drafts per user. It is used for a partial state,
// which holds only the data needed by one group of commands.
func (s *State) SetTotals(bytes int64, ofUser map[string]int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bytes = bytes
	s.others = make(map[string]int64, len(ofUser))
	for user, n := range ofUser {
		s.others[user] = n - int64(len(s.byUser[user]))
	}
}
