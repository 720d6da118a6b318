// Package bridge stores what `nacre migrate follow` must remember: which Nacos servers it follows, what it has copied
// from them, and when it last worked.
package bridge

import (
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/bridge/bridgepb"
)

const firstKind journal.Kind = 1400

// KindPut is the only command kind of this package. Numbers must not be reused.
const KindPut = firstKind + 0

var messages = journal.Messages{KindPut: &bridgepb.Put{}}

// Row is a row of the table. One of the fields after Bridge is set. It is immutable.
type Row struct {
	Name       string                 `json:"-"`
	Bridge     string                 `json:"bridge"`
	Source     *apitypes.BridgeSource `json:"source,omitzero"`
	Run        *apitypes.BridgeRun    `json:"run,omitzero"`
	Copy       *apitypes.Copy         `json:"copy,omitzero"`
	Everything bool                   `json:"everything,omitzero"`
}

// Outcome is the result of a command.
type Outcome struct{ Fault *fault.Error }

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds the rows. Only one goroutine may write; reads are safe at any time.
type State struct {
	journal.Records[Row]

	mu   sync.Mutex
	runs map[string]observedRun // by row
}

// observedRun has the time at which this node learned that a run worked, so that no clocks of nodes are compared.
type observedRun struct {
	*Row
	worked time.Time
}

// NewState returns an empty state.
func NewState() *State {
	s := &State{runs: make(map[string]observedRun)}
	s.Records = journal.NewRecords(func(r *Row) string { return r.Name }, s.observe)
	return s
}

func (s *State) observe(name string, r *Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r == nil || r.Run == nil {
		delete(s.runs, name)
		return
	}
	run, known := s.runs[name]
	if !known || run.Run.WorkedMs != r.Run.WorkedMs {
		run.worked = clock.Mono()
	}
	run.Row = r
	s.runs[name] = run
}

// Touches returns the names of the rows that are needed to decide cmd.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, r := range m.(*bridgepb.Put).Rows {
		names = append(names, r.GetName())
	}
	return names, nil
}

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, nil, err
	}
	var changes []journal.Change
	for _, r := range m.(*bridgepb.Put).Rows {
		var after *Row
		if len(r.GetBody()) > 0 {
			after = &Row{Name: r.Name}
			if err := json.Unmarshal(r.Body, after); err != nil {
				return nil, nil, fmt.Errorf("decode row %s of a bridge: %w", r.Name, err)
			}
		}
		if after != nil || s.Get(r.GetName()) != nil {
			changes = append(changes, s.Put(r.GetName(), after))
		}
	}
	return Outcome{}, changes, nil
}

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind == KindPut }

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

// AuditRecords implements journal.Domain. The rows are bookkeeping: what a bridge changes is audited by its domain.
func (*State) AuditRecords(string, journal.Command, journal.Outcome) []journal.AuditRecord {
	return nil
}
