// Package notify sends notifications about changes and problems to webhooks, chats and mail addresses.
//
// This package stores the targets, the deliveries with their results, and the conditions that targets were notified
// of. The leader does the rest: package events turns events and conditions into messages, and package send delivers
// them. Both continue where the previous leader stopped, so a message can be delivered twice, but not lost.
package notify

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify/notifypb"
)

const firstKind journal.Kind = 800

// Command kinds of this package. Numbers must not be reused.
const (
	KindSave   = firstKind + 0
	KindRemove = firstKind + 1
	KindRecord = firstKind + 2
	KindSend   = firstKind + 3
)

// A row's name is a prefix followed by an identifier: the name for a target, the target's name and the delivery ID
// for a delivery, and the ID for a condition. The progress is a single row with a fixed name.
const (
	targetPrefix    = "target/"
	deliveryPrefix  = "delivery/"
	conditionPrefix = "condition/"
	progressName    = "progress"
)

// Row is a row of the table: a Target, Delivery, Condition or Progress as JSON. It is immutable.
type Row struct {
	Name string
	Body []byte

	value any // *Target, *Delivery, *Condition or *Progress; nil for a row of a later version
}

// decode sets r.value from the body.
func (r *Row) decode() *Row {
	set := func(value any) {
		if json.Unmarshal(r.Body, value) == nil {
			r.value = value
		}
	}
	if name, ok := strings.CutPrefix(r.Name, targetPrefix); ok {
		set(&Target{Name: name})
	} else if name, ok := strings.CutPrefix(r.Name, deliveryPrefix); ok {
		target, id, _ := strings.Cut(name, "/")
		set(&Delivery{Target: target, ID: id})
	} else if strings.HasPrefix(r.Name, conditionPrefix) {
		set(&Condition{})
	} else {
		set(&Progress{})
	}
	return r
}

// Target returns the target stored in the row, or nil for other kinds of rows.
func (r *Row) Target() *Target {
	t, _ := (&Row{Name: r.Name, Body: r.Body}).decode().value.(*Target)
	return t
}

// groupOf returns the part of a row's name before the last slash.
func groupOf(name string) string { return name[:strings.LastIndexByte(name, '/')+1] }

// targetOf returns the row name of the target that a delivery belongs to, or "" if the row is not a delivery.
func targetOf(name string) string {
	rest, ok := strings.CutPrefix(name, deliveryPrefix)
	if !ok {
		return ""
	}
	target, _, _ := strings.Cut(rest, "/")
	return targetPrefix + target
}

// Change is a change of a row. Before is nil for a new row. After is nil for a deleted row.
type Change = journal.RecordChange[Row]

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds all rows in memory and decides commands on them. Only one goroutine may write; reads are safe at any
// time.
type State struct {
	mu     sync.RWMutex
	groups map[string]map[string]*Row // by groupOf and name

	changed func() // called after each change; must not block
}

// NewState returns an empty state.
func NewState() *State { return &State{groups: make(map[string]map[string]*Row)} }

// put stores the row `after` under name, or deletes the row if `after` is nil.
func (s *State) put(name string, after *Row) {
	s.mu.Lock()
	group := groupOf(name)
	if after == nil {
		if delete(s.groups[group], name); len(s.groups[group]) == 0 {
			delete(s.groups, group)
		}
	} else {
		if s.groups[group] == nil {
			s.groups[group] = make(map[string]*Row)
		}
		s.groups[group][name] = after
	}
	s.mu.Unlock()
	if s.changed != nil {
		s.changed()
	}
}

// Row returns the row with this name, or nil if there is none.
func (s *State) Row(name string) *Row {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.groups[groupOf(name)][name]
}

// All returns all rows, sorted by name.
func (s *State) All() (all []*Row) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, group := range s.groups {
		all = slices.AppendSeq(all, maps.Values(group))
	}
	slices.SortFunc(all, compareRows)
	return all
}

func compareRows(a, b *Row) int { return cmp.Compare(a.Name, b.Name) }

// valuesOf returns the values of type T in a group, sorted by the names of their rows.
func valuesOf[T any](s *State, group string) (all []*T) {
	s.mu.RLock()
	rows := slices.SortedFunc(maps.Values(s.groups[group]), compareRows)
	s.mu.RUnlock()
	for _, r := range rows {
		if v, ok := r.value.(*T); ok {
			all = append(all, v)
		}
	}
	return all
}

// valueOf returns the value of a row, or nil if there is none.
func valueOf[T any](s *State, name string) *T {
	if r := s.Row(name); r != nil {
		v, _ := r.value.(*T)
		return v
	}
	return nil
}

var messages = journal.Messages{
	KindSave:   &notifypb.Save{},
	KindRemove: &notifypb.Remove{},
	KindRecord: &notifypb.Record{},
	KindSend:   &notifypb.Send{},
}

// Touches returns the names of the rows that are needed to decide cmd. Storage types that load data on demand use it.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, err
	}
	var names []string
	add := func(name string) {
		names = append(names, name)
		if target := targetOf(name); target != "" {
			names = append(names, target)
		}
	}
	switch m := m.(type) {
	case *notifypb.Save:
		add(m.GetTarget().GetName())
	case *notifypb.Remove:
		names = append(append(names, m.Target), m.Rows...)
	case *notifypb.Record:
		names = append(names, progressName)
		for _, r := range m.Rows {
			add(r.GetName())
		}
	case *notifypb.Send:
		add(m.GetDelivery().GetName())
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// CodeOutdated is the code of the Conflict fault for a write from a node that is no longer the leader.
const CodeOutdated fault.Code = "notifyOutdated"

// Decide executes cmd on the in-memory state. It returns the outcome and the changed rows.
func (s *State) Decide(cmd journal.Command) (Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	var rows []*notifypb.Row
	switch m := m.(type) {
	case *notifypb.Save:
		if m.Create && s.Row(m.GetTarget().GetName()) != nil {
			return Outcome{fault.New(fault.Conflict, "the name is already in use").WithCode(CodeExists)}, nil, nil
		}
		if refusal := s.checkUnchanged(m.GetTarget().GetName(), m.IfModifiedMs); refusal != nil {
			return Outcome{refusal}, nil, nil
		}
		rows = []*notifypb.Row{m.Target}
	case *notifypb.Remove:
		if refusal := s.checkUnchanged(m.Target, m.IfModifiedMs); refusal != nil {
			return Outcome{refusal}, nil, nil
		}
		for _, name := range append([]string{m.Target}, m.Rows...) {
			rows = append(rows, &notifypb.Row{Name: name})
		}
	case *notifypb.Record:
		var current Progress
		if p := valueOf[Progress](s, progressName); p != nil {
			current = *p
		}
		if m.CheckVersion && current.Version != m.IfVersion {
			return Outcome{fault.New(fault.Conflict, "another node has sent notifications meanwhile").WithCode(CodeOutdated)}, nil, nil
		}
		rows = slices.DeleteFunc(m.Rows, s.isOutdated)
	case *notifypb.Send:
		if m.Retry && s.Row(m.GetDelivery().GetName()) == nil {
			return Outcome{fault.New(fault.NotFound, "this delivery no longer exists")}, nil, nil
		}
		if s.Row(targetOf(m.GetDelivery().GetName())) == nil {
			return Outcome{fault.New(fault.NotFound, "this notification target no longer exists")}, nil, nil
		}
		rows = []*notifypb.Row{m.Delivery}
	}
	return Outcome{}, s.write(rows), nil
}

// checkUnchanged returns a fault unless the target in a row was last changed at modifiedMs. 0 is no condition.
func (s *State) checkUnchanged(row string, modifiedMs int64) *fault.Error {
	if t := valueOf[Target](s, row); modifiedMs != 0 && (t == nil || t.ModifiedMs != modifiedMs) {
		return changedFault(strings.TrimPrefix(row, targetPrefix))
	}
	return nil
}

// isOutdated reports whether a row written by the leader would overwrite a user's more recent change. This happens
// if the leader encrypted a target that has since been saved again or deleted, or if it records the result of a
// deleted delivery.
func (s *State) isOutdated(r *notifypb.Row) bool {
	if len(r.GetBody()) == 0 {
		return false
	}
	switch after := (&Row{Name: r.Name, Body: r.Body}).decode().value.(type) {
	case *Target:
		now := valueOf[Target](s, r.Name)
		return now == nil || now.SecretKey != "" || now.ModifiedMs != after.ModifiedMs
	case *Delivery:
		return after.Attempts > 0 && s.Row(r.Name) == nil
	}
	return false
}

// write stores rows and returns their changes. It ignores deliveries whose target was deleted.
func (s *State) write(rows []*notifypb.Row) (changes []journal.Change) {
	for _, r := range rows {
		c := Change{Before: s.Row(r.GetName())}
		if len(r.GetBody()) > 0 {
			if target := targetOf(r.Name); target != "" && s.Row(target) == nil {
				continue
			}
			c.After = (&Row{Name: r.Name, Body: r.Body}).decode()
		}
		if c.Before == nil && c.After == nil || c.Before != nil && c.After != nil && bytes.Equal(c.Before.Body, c.After.Body) {
			continue
		}
		s.put(r.Name, c.After)
		changes = append(changes, c)
	}
	return changes
}
