package rollout

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/rollout/rolloutpb"
)

const firstKind journal.Kind = 1300

// Command kinds of this package. Numbers must not be reused.
const (
	KindSave       = firstKind + 0
	KindSetDefault = firstKind + 1
)

var messages = journal.Messages{KindSave: &rolloutpb.Save{}, KindSetDefault: &rolloutpb.SetDefault{}}

// CodeChanged is the code of a Conflict fault if a record has changed since it was read.
const CodeChanged fault.Code = "rolloutChanged"

// Row is a record or, if it has none, the default of a namespace. It is immutable.
type Row struct {
	Name   string  `json:"-"`
	Record *Record `json:"record,omitzero"`
}

// rowDefault starts the names of the rows of namespaces in which guarded rollouts are the default.
const rowDefault = "default "

// DefaultNamespace returns the namespace in which a row makes guarded rollouts the default. ok is false for other rows.
func (r *Row) DefaultNamespace() (namespace string, ok bool) {
	return strings.CutPrefix(r.Name, rowDefault)
}

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct{ Fault *fault.Error }

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// Store holds all records in memory. Only one goroutine may write; reads are safe at any time.
type Store struct {
	journal.Records[Row]

	mu sync.Mutex
	// ended has the results of Ended, by data ID and newest first. It is nil after a change.
	ended map[string][]*Record
}

// NewStore returns an empty store.
func NewStore() *Store {
	s := new(Store)
	s.Records = journal.NewRecords(func(r *Row) string { return r.Name }, func(string, *Row) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.ended = nil
	})
	return s
}

// Ended returns the rollouts of a data ID that completed or ended after failures, newest first. The result must not be changed.
func (s *Store) Ended(dataID string) []*Record {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended != nil {
		return s.ended[dataID]
	}
	s.ended = make(map[string][]*Record)
	for _, r := range s.Rollouts() {
		if r.Last().Facts().Digests == nil {
			continue
		}
		for _, k := range r.Keys() {
			s.ended[k.DataID] = append(s.ended[k.DataID], r)
		}
	}
	return s.ended[dataID]
}

// Record returns the record with this ID, or nil.
func (s *Store) Record(id string) *Record {
	if row := s.Get(id); row != nil {
		return row.Record
	}
	return nil
}

// Select returns the records for which `keep` is true, in no particular order. `keep` must not call s.
func (s *Store) Select(keep func(*Record) bool) (list []*Record) {
	for row := range s.Each {
		if row.Record != nil && keep(row.Record) {
			list = append(list, row.Record)
		}
	}
	return list
}

// Rollouts returns the guarded rollouts, newest first.
func (s *Store) Rollouts() []*Record {
	list := s.Select(func(r *Record) bool { return r.Plan != nil })
	slices.SortFunc(list, func(a, b *Record) int {
		return cmp.Or(cmp.Compare(b.Events[0].AtMs, a.Events[0].AtMs), cmp.Compare(b.Revision, a.Revision))
	})
	return list
}

// IsDefault reports whether guarded rollouts are the default of a namespace.
func (s *Store) IsDefault(namespace string) bool { return s.Get(rowDefault+namespace) != nil }

// NewID returns an ID for a guarded rollout.
func NewID() string { return strings.ToLower(rand.Text()[:12]) }

// ManualID returns the ID of the record of a manual canary.
func ManualID(k resource.ConfigKey, name string) string {
	sum := sha256.Sum256([]byte(strings.Join([]string{k.Namespace, k.Group, k.DataID, name}, "\x00")))
	return hex.EncodeToString(sum[:16])
}

// Touches returns the names of the rows needed to decide cmd. Storage types that load data on demand use it.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	switch m := m.(type) {
	case *rolloutpb.Save:
		return []string{m.Id}, err
	case *rolloutpb.SetDefault:
		return []string{rowDefault + m.Namespace}, err
	}
	return nil, err
}

// Owns implements journal.Domain.
func (*Store) Owns(kind journal.Kind) bool { return messages[kind] != nil }

// Refused implements journal.Domain.
func (*Store) Refused(f *fault.Error) journal.Outcome { return Outcome{f} }

// Empty implements journal.Domain.
func (*Store) Empty() journal.Domain { return NewStore() }

func (s *Store) version(id string) uint64 { return cmp.Or(s.Record(id), &Record{}).Version }

// Check implements journal.Guard.
func (s *Store) Check(cmd journal.Command) (*fault.Error, error) {
	m, err := messages.Decode(cmd)
	if save, ok := m.(*rolloutpb.Save); ok && save.IfVersion != nil && *save.IfVersion != s.version(save.Id) {
		return fault.New(fault.Conflict, "rollout %s has changed; try again", save.Id).WithCode(CodeChanged), nil
	}
	return nil, err
}

// Execute implements journal.Domain.
func (s *Store) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	if f, err := s.Check(cmd); f != nil || err != nil {
		return Outcome{f}, nil, err
	}
	return s.ExecuteGuard(cmd, nil)
}

// ExecuteGuard implements journal.Guard.
func (s *Store) ExecuteGuard(cmd journal.Command, guarded journal.Outcome) (journal.Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	var name string
	var row *Row
	switch m := m.(type) {
	case *rolloutpb.SetDefault:
		if name = rowDefault + m.Namespace; m.Guarded {
			row = &Row{Name: name}
		}
	case *rolloutpb.Save:
		if name = m.Id; len(m.Record) == 0 {
			break
		}
		row = &Row{Name: name, Record: new(Record)}
		if err := json.Unmarshal(m.Record, row.Record); err != nil {
			return nil, nil, fmt.Errorf("decode record of a canary: %w", err)
		}
		row.Record.Version = s.version(name) + 1
		row.Record.trace()
		if change, ok := guarded.(interface{ NewRevisions() []uint64 }); ok {
			row.Record.fillRevisions(change.NewRevisions())
		}
	}
	if row == nil && s.Get(name) == nil {
		return Outcome{}, nil, err
	}
	return Outcome{}, []journal.Change{s.Put(name, row)}, nil
}

// AuditRecords implements journal.Domain. A manual canary has only the audit record of its publish.
func (*Store) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	m, _ := messages.Decode(cmd) // Execute returns the same error, which stops the node
	switch m := m.(type) {
	case *rolloutpb.SetDefault:
		action := "namespace.rolloutOff"
		if m.Guarded {
			action = "namespace.rolloutOn"
		}
		return []journal.AuditRecord{{Action: action, User: m.User, IP: m.Ip, Namespace: m.Namespace}}
	case *rolloutpb.Save:
		var r Record
		if json.Unmarshal(m.Record, &r) != nil || r.Plan == nil || r.Last().Rechecked {
			return nil
		}
		e := r.Last()
		return []journal.AuditRecord{{
			Action: "rollout." + string(e.State), User: m.User, IP: m.Ip, Namespace: r.Key.Namespace, Group: r.Key.Group, Name: r.Key.DataID,
			Part: fmt.Sprintf("%d%%: %s", r.Share(), e.Reason()),
		}}
	}
	return nil
}

// Service changes records. It is safe for concurrent use.
type Service struct {
	*Store
	// Retention is how long the records of ended rollouts are kept.
	Retention time.Duration
	journal   journal.Journal
}

// submitTimeout is the timeout of a write.
const submitTimeout = 10 * time.Second

// Use sets the journal that receives the commands. Call it once, before serving.
func (s *Service) Use(j journal.Journal) { s.journal = j }

// command returns the command that stores r. For a guarded rollout, it fails unless r.Version is the current one.
func command(by journal.Actor, r *Record) *rolloutpb.Save {
	m := &rolloutpb.Save{Id: r.ID, User: by.User, Ip: by.IP}
	if m.Record, _ = json.Marshal(r); r.Plan != nil {
		m.IfVersion = &r.Version
	}
	return m
}

// Guard returns the guard that stores r together with a change of its canaries. `changed` are their keys, in the order of
// the command and of r.Files.
func (s *Service) Guard(by journal.Actor, r *Record, changed []resource.ConfigKey) journal.GuardMessage {
	return journal.GuardMessage{Kind: KindSave, Body: command(by, r.withoutRevisions(changed))}
}

// Save stores r without changing its canary.
func (s *Service) Save(ctx context.Context, by journal.Actor, r *Record) error {
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindSave, command(by, r))
	return err
}

// Delete deletes r unless it has changed.
func (s *Service) Delete(ctx context.Context, r *Record) error {
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindSave, &rolloutpb.Save{Id: r.ID, IfVersion: &r.Version})
	return err
}

// SetDefault sets whether guarded rollouts are the default of a namespace.
func (s *Service) SetDefault(ctx context.Context, by journal.Actor, namespace string, guarded bool) error {
	_, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindSetDefault, &rolloutpb.SetDefault{Namespace: namespace, Guarded: guarded, User: by.User, Ip: by.IP})
	return err
}

// trace records the latest event of a guarded rollout; see failpoint.Trace.
func (r *Record) trace() {
	if !failpoint.CanTrace || r.Plan == nil {
		return
	}
	e := r.Last()
	switch {
	case e.Rechecked:
	case len(r.Events) == 1:
		plan, _ := json.Marshal(r.Plan)
		failpoint.Trace(e.AtMs, r.Key.DataID, "rollout", string(plan))
	default:
		failpoint.Trace(e.AtMs, r.Key.DataID, e.State, e.Cause)
	}
}
