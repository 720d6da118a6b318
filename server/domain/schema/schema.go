// Package schema implements validation rules: JSON Schemas that the contents of configurations must match.
package schema

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/check"
	"github.com/nacre-server/nacre/server/domain/schema/schemapb"
)

const firstKind journal.Kind = 1100

// Command kinds of this package. Numbers must not be reused.
const (
	KindSave   = firstKind + 0
	KindDelete = firstKind + 1
)

// Rule is a validation rule. It is immutable.
type Rule struct {
	Name string `json:"-"`
	Desc string `json:"desc,omitzero"`
	// Namespaces are namespace IDs or patterns, in which * matches any text. Group and DataID are patterns, too.
	Namespaces []string `json:"namespaces"`
	Group      string   `json:"group"`
	DataID     string   `json:"dataId"`
	// Schema is a JSON Schema. It is empty if OwnSchema is set. The rule then uses each configuration's own schema
	// attribute, if that contains a JSON Schema.
	Schema    string `json:"schema,omitzero"`
	OwnSchema bool   `json:"ownSchema,omitzero"`
	// Enforced means that invalid contents are rejected. Otherwise the editor and API only warn.
	Enforced bool `json:"enforced,omitzero"`
	// Version is 1 for a new rule and increases with each change.
	Version    uint64 `json:"version"`
	User       string `json:"user,omitzero"`
	IP         string `json:"ip,omitzero"`
	ModifiedMs int64  `json:"modifiedMs"`
}

// Equal reports whether two rules are the same in all fields.
func (r *Rule) Equal(o *Rule) bool {
	if r == nil || o == nil {
		return r == o
	}
	a, b := *r, *o
	same := slices.Equal(a.Namespaces, b.Namespaces)
	a.Namespaces, b.Namespaces = nil, nil
	return same && fmt.Sprint(a) == fmt.Sprint(b)
}

// HasSettingsOf is like Equal, but ignores the version, and who made the last change and when. r may be nil.
func (r *Rule) HasSettingsOf(o Rule) bool {
	if r == nil {
		return false
	}
	o.Version, o.User, o.IP, o.ModifiedMs = r.Version, r.User, r.IP, r.ModifiedMs
	return r.Equal(&o)
}

// Matches reports whether the rule applies to a configuration.
func (r *Rule) Matches(k resource.ConfigKey) bool {
	return Matches(r.DataID, k.DataID) && Matches(r.Group, k.Group) &&
		slices.ContainsFunc(r.Namespaces, func(p string) bool { return Matches(p, k.Namespace) })
}

// Keeps reports whether r is sure to refuse all that `before` refuses in a namespace or pattern. r may be nil.
func (r *Rule) Keeps(before *Rule, namespace string) bool {
	// A pattern that matches the text of another one matches all that the other one does.
	return r != nil && r.Schema == before.Schema && r.OwnSchema == before.OwnSchema && (r.Enforced || !before.Enforced) &&
		r.Matches(resource.ConfigKey{Namespace: namespace, Group: before.Group, DataID: before.DataID})
}

// Matches reports whether a pattern matches the whole text. The wildcard * matches any text.
func Matches(pattern, text string) bool {
	first, rest, wild := strings.Cut(pattern, "*")
	if !wild {
		return pattern == text
	}
	text, ok := strings.CutPrefix(text, first)
	if !ok {
		return false
	}
	for {
		part, more, wild := strings.Cut(rest, "*")
		if !wild {
			return strings.HasSuffix(text, part)
		}
		i := strings.Index(text, part)
		if i < 0 {
			return false
		}
		text, rest = text[i+len(part):], more
	}
}

// Change is a change of a rule. Before is nil for a new rule. After is nil for a deleted rule.
type Change = journal.RecordChange[Rule]

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Rule is the saved or deleted rule, nil if there was none to delete.
	Rule *Rule
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// active is a rule with its schema, which is compiled on first use.
type active struct {
	*Rule
	schema func() *check.Schema
}

// State holds all rules in memory and executes commands on them. Only one goroutine may write; reads are safe at any
// time.
type State struct {
	journal.Records[Rule]
	mu    sync.Mutex // locked before that of Records
	list  []active   // all rules sorted by name, unless stale
	stale bool
}

// NewState returns an empty state.
func NewState() *State {
	s := new(State)
	s.Records = journal.NewRecords(func(r *Rule) string { return r.Name }, func(string, *Rule) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.stale = true
	})
	return s
}

// sorted returns all rules, sorted by name. The result must not be modified.
func (s *State) sorted() []active {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stale {
		return s.list
	}
	before := s.list
	s.list, s.stale = nil, false
	for _, r := range s.All() {
		if i, ok := slices.BinarySearchFunc(before, r.Name, func(a active, name string) int { return strings.Compare(a.Name, name) }); ok && before[i].Schema == r.Schema && before[i].OwnSchema == r.OwnSchema {
			s.list = append(s.list, active{r, before[i].schema})
			continue
		}
		s.list = append(s.list, active{r, sync.OnceValue(func() *check.Schema {
			if r.OwnSchema {
				return nil
			}
			compiled, _ := check.Compile(r.Schema) // Save accepts only valid schemas
			return compiled
		})})
	}
	return s.list
}

// matching returns the rules that apply to a configuration, sorted by name.
func (s *State) matching(k resource.ConfigKey) (found []active) {
	for _, r := range s.sorted() {
		if r.Matches(k) {
			found = append(found, r)
		}
	}
	return found
}

var messages = journal.Messages{
	KindSave:   &schemapb.Save{},
	KindDelete: &schemapb.Delete{},
}

// Touches returns the names of the rules that cmd reads or changes. Storage types that load data on demand use it.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	switch m := m.(type) {
	case *schemapb.Save:
		return []string{m.Rule.GetName()}, err
	case *schemapb.Delete:
		return []string{m.Name}, err
	}
	return nil, err
}

// CodeChanged means that another user has changed the rule.
const CodeChanged fault.Code = "ruleChanged"

// ChangedFault returns the fault for a rule that doesn't have the expected version.
func ChangedFault(name string, expected uint64) *fault.Error {
	if expected == 0 {
		return fault.New(fault.Conflict, "validation rule %s already exists", name).WithCode(CodeChanged)
	}
	return fault.New(fault.Conflict, "validation rule %s was changed or deleted by another user", name).WithCode(CodeChanged)
}

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	switch m := m.(type) {
	case *schemapb.Save:
		r, before := m.Rule, s.Get(m.Rule.GetName())
		version := uint64(0)
		if before != nil {
			version = before.Version
		}
		if m.IfVersion != nil && *m.IfVersion != version {
			return Outcome{Fault: ChangedFault(r.GetName(), *m.IfVersion)}, nil, nil
		}
		after := &Rule{
			Name: r.GetName(), Desc: r.GetDesc(), Namespaces: r.GetNamespaces(), Group: r.GetGroup(), DataID: r.GetDataId(), Schema: r.GetSchema(),
			OwnSchema: r.GetOwnSchema(), Enforced: r.GetEnforced(), Version: version + 1, User: m.Actor.GetUser(), IP: m.Actor.GetIp(), ModifiedMs: m.AtMs,
		}
		return Outcome{Rule: after}, []journal.Change{s.Put(after.Name, after)}, nil
	case *schemapb.Delete:
		before := s.Get(m.Name)
		if before == nil {
			return Outcome{}, nil, nil
		}
		if m.IfVersion != 0 && m.IfVersion != before.Version {
			return Outcome{Fault: ChangedFault(m.Name, m.IfVersion)}, nil, nil
		}
		return Outcome{Rule: before}, []journal.Change{s.Put(m.Name, nil)}, nil
	}
	return Outcome{}, nil, nil
}
