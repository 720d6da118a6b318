package journal

import (
	"fmt"

	"github.com/nacre-server/nacre/server/base/fault"
)

// Domain is one part of the durable state, kept in memory, with its own commands. Its methods are only called
// by the goroutine that applies commands, and must not block. They ignore changes of other domains.
type Domain interface {
	// Owns reports whether the domain handles commands of this kind.
	Owns(Kind) bool
	// Execute decides the outcome of a command, applies the command unless it is rejected, and returns the
	// outcome with the changed rows. It must be deterministic and use neither the clock nor random numbers.
	// An error means that the command can't be decoded; a rejected command is reported in the Outcome.
	Execute(Command) (Outcome, []Change, error)
	// Refused returns the outcome of a command that the database rejected.
	Refused(*fault.Error) Outcome
	// AuditRecords returns the audit log records for a command. `by` is the API that received the command, such as
	// ByV1. `out` is nil if the outcome is unknown.
	AuditRecords(by string, cmd Command, out Outcome) []AuditRecord
	// Load adds a stored row, given as a change whose Before is nil. It does not notify listeners.
	Load(Change)
	// ApplyExternal applies changes that were decided on another node, in order, and notifies listeners as
	// Execute does. After is the row as it was read, which may be newer than the change. For a deleted row,
	// Before contains only the key.
	ApplyExternal(...Change)
	// Empty returns an empty state of the same domain, which notifies no listeners.
	Empty() Domain
	// Replace takes over the contents of `loaded`, a state created by Empty. `loaded` must not be used afterwards.
	Replace(loaded Domain)
}

// AllRows stands for all rows of a domain in a list of the keys that a command needs.
const AllRows = "\x00all"

// ErrOf returns f as an error, which is nil if f is nil. Outcomes implement Err with it.
func ErrOf(f *fault.Error) error {
	if f == nil {
		return nil
	}
	return f
}

// Domains is the whole durable state. It implements Applier.
type Domains []Domain

var _ Applier = Domains{}

// Of returns the domain that handles commands of a kind, or an error if there is none.
func (all Domains) Of(kind Kind) (Domain, error) {
	for _, d := range all {
		if d.Owns(kind) {
			return d, nil
		}
	}
	return nil, fmt.Errorf("unknown command kind %d, written by a newer version", kind)
}

// Execute passes a command to its domain.
func (all Domains) Execute(cmd Command) (Outcome, []Change, error) {
	if cmd.Kind == KindGuarded {
		return all.executeGuarded(cmd)
	}
	d, err := all.Of(cmd.Kind)
	if err != nil {
		return nil, nil, err
	}
	return d.Execute(cmd)
}

// Apply implements Applier.
func (all Domains) Apply(index uint64, group []Command) ([]Result, []Change, error) {
	results := make([]Result, 0, len(group))
	changes := make([]Change, 0, 2*len(group))
	for _, cmd := range group {
		outcome, more, err := all.Execute(cmd)
		if err != nil {
			return nil, nil, fmt.Errorf("journal entry %d: %w", index, err)
		}
		results = append(results, Result{Index: index, Outcome: outcome})
		changes = append(changes, more...)
	}
	return results, changes, nil
}

// AuditRecords returns the audit log records for a command.
func (all Domains) AuditRecords(by string, cmd Command, out Outcome) []AuditRecord {
	if cmd.Kind == KindGuarded {
		parts, err := cmd.Parts()
		if err != nil {
			return nil
		}
		of, _ := out.(GuardedOutcome)
		last := len(parts) - 1
		records, guards := all.AuditRecords(by, parts[last], of.Outcome), make([]Outcome, last)
		copy(guards, of.Guards)
		for i, guard := range guards {
			records = append(records, all.AuditRecords(by, parts[i], guard)...)
		}
		return records
	}
	d, err := all.Of(cmd.Kind)
	if err != nil {
		return nil
	}
	return d.AuditRecords(by, cmd, out)
}

// Load adds a row that was read from storage to the in-memory state of its domain.
func (all Domains) Load(c Change) {
	for _, d := range all {
		d.Load(c)
	}
}

// ApplyExternal applies changes that were decided on another node.
func (all Domains) ApplyExternal(changes ...Change) {
	for _, d := range all {
		d.ApplyExternal(changes...)
	}
}

// Empty returns empty states of the same domains in the same order.
func (all Domains) Empty() Domains {
	fresh := make(Domains, len(all))
	for i, d := range all {
		fresh[i] = d.Empty()
	}
	return fresh
}

// Replace takes over the contents of `loaded`, which must have been created by Empty.
func (all Domains) Replace(loaded Domains) {
	for i, d := range all {
		d.Replace(loaded[i])
	}
}
