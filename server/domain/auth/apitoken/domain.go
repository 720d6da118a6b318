package apitoken

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken/apitokenpb"
)

const firstKind journal.Kind = 700

// Command kinds of this package. Numbers must not be reused.
const (
	KindCreate    = firstKind + 0
	KindRevoke    = firstKind + 1
	KindRecordUse = firstKind + 2
)

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindCreate && kind <= KindRecordUse }

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

var messages = journal.Messages{
	KindCreate:    &apitokenpb.Create{},
	KindRevoke:    &apitokenpb.Revoke{},
	KindRecordUse: &apitokenpb.RecordUse{},
}

// Touches returns the ids of the tokens needed to decide cmd. It is for storage backends that load data on demand.
func Touches(cmd journal.Command) (ids []string, _ error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, err
	}
	switch m := m.(type) {
	case *apitokenpb.Create:
		if ids = []string{m.Id}; m.UniqueName {
			ids = []string{journal.AllRows}
		}
	case *apitokenpb.Revoke:
		for _, t := range m.Tokens {
			ids = append(ids, t.Id)
		}
	case *apitokenpb.RecordUse:
		for _, u := range m.Uses {
			ids = append(ids, u.Id)
		}
	}
	return ids, nil
}

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	var changes []journal.Change
	switch m := m.(type) {
	case *apitokenpb.Create:
		if s.Get(m.Id) != nil {
			return Outcome{Fault: fault.New(fault.Conflict, "token %s already exists", m.Id)}, nil, nil
		}
		isNamesake := func(t *Token) bool { return t.Name == m.Name && t.OwnerMs == m.OwnerCreatedMs }
		if m.UniqueName && slices.ContainsFunc(s.All(m.Owner), isNamesake) {
			return Outcome{Fault: NameTaken(m.Owner, m.Name)}, nil, nil
		}
		creator := m.Actor.GetUser()
		if m.CreatedBy != nil {
			creator = *m.CreatedBy
		}
		changes = append(changes, s.Put(m.Id, &Token{
			ID: m.Id, Hash: m.Hash, Owner: m.Owner, OwnerMs: m.OwnerCreatedMs, Name: m.Name, Access: m.Access, Namespaces: slices.Clone(m.Namespaces),
			CreatedBy: creator, CreatedMs: m.AtMs, ExpiresMs: m.ExpiresMs, Parents: slices.Clone(m.Parents),
		}))
	case *apitokenpb.Revoke:
		for _, t := range m.Tokens {
			if s.Get(t.Id) != nil {
				changes = append(changes, s.Put(t.Id, nil))
			}
		}
	case *apitokenpb.RecordUse:
		for _, u := range m.Uses {
			if t := s.Get(u.Id); t != nil && t.UsedMs < u.AtMs {
				after := *t
				after.UsedMs = u.AtMs
				changes = append(changes, s.Put(u.Id, &after))
			}
		}
	}
	return Outcome{Changed: len(changes)}, changes, nil
}

// AuditRecords implements journal.Domain. Token use and the cleanup of tokens that are no longer valid are not
// audited.
func (*State) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) (all []journal.AuditRecord) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	switch m := m.(type) {
	case *apitokenpb.Create:
		scope := m.Access
		if m.Access != AccessAdmin {
			scope += " in " + cmp.Or(strings.Join(m.Namespaces, ", "), "no namespace")
		}
		all = []journal.AuditRecord{{Action: "token.create", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: m.Owner, Part: m.Name + ": " + scope}}
	case *apitokenpb.Revoke:
		for _, t := range m.Tokens {
			if !m.Sweep {
				all = append(all, journal.AuditRecord{Action: "token.revoke", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: t.Owner, Part: t.Name})
			}
		}
	}
	return all
}

// CodeExists is the code of NameTaken. It is the same as for the name of a user.
const CodeExists fault.Code = "userExists"

// NameTaken returns the Conflict fault for a new token whose owner has another one with its name.
func NameTaken(owner, name string) *fault.Error {
	return fault.New(fault.Conflict, "user %q already has an API token %q; revoke it or choose another name", owner, name).WithCode(CodeExists)
}
