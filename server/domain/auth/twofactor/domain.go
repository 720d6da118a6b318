// Package twofactor stores the second factors of users who log in with a password and a code of an authenticator app.
// Package auth checks the codes.
package twofactor

import (
	"cmp"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/twofactor/twofactorpb"
)

const firstKind journal.Kind = 750

// Command kinds of this package. Numbers must not be reused.
const (
	KindEnable  = firstKind + 0
	KindUseCode = firstKind + 1
	KindDisable = firstKind + 2
	KindSeal    = firstKind + 3
	KindRequire = firstKind + 4
)

// CodeUsed is the code of the Denied fault for a code that was already used.
const CodeUsed fault.Code = "codeUsed"

// policyRow is the value of User in the row that stores the policy instead of a second factor. It is not a valid
// user name.
const policyRow = "*"

// Factor is the second factor of a user, or the policy. It is immutable.
type Factor struct {
	User string `json:"-"`
	// Secret is shared with the authenticator app. It is encrypted with the data key named by Key, or unencrypted
	// if Key is "".
	Secret string `json:"secret"`
	Key    string `json:"key,omitzero"`
	// Step is the time step of the last used code. Codes of this and earlier steps are rejected.
	Step int64 `json:"step"`
	// Recovery are the hashes of the unused recovery codes.
	Recovery  []string `json:"recovery,omitzero"`
	EnabledMs int64    `json:"enabledMs"`
	// Required is set only in the policy row, and says which users must have a second factor. In that row,
	// EnabledMs is the time of the last change. AdminsMs is the time since which the policy has continuously
	// covered administrators, or 0 if that equals EnabledMs.
	Required string `json:"required,omitzero"`
	AdminsMs int64  `json:"adminsMs,omitzero"`
}

// Change is a change of a factor's row. Before is nil for a new factor. After is nil for a removed one.
type Change = journal.RecordChange[Factor]

// Outcome is the result of a command. It implements journal.Outcome.
type Outcome struct {
	// Fault is the reason why the command was rejected, nil if it wasn't.
	Fault *fault.Error
	// Changed reports whether the command changed anything.
	Changed bool
}

// Err implements journal.Outcome.
func (o Outcome) Err() error { return journal.ErrOf(o.Fault) }

// State holds all second factors in memory and executes commands on them. Only one goroutine may write; reads are safe at
// any time.
type State struct{ journal.Records[Factor] }

// NewState returns an empty state.
func NewState() *State {
	return &State{journal.NewRecords(func(f *Factor) string { return f.User }, nil)}
}

// Get returns the second factor of a user, or nil if there is none.
func (s *State) Get(user string) *Factor {
	if user == policyRow {
		return nil
	}
	return s.Records.Get(user)
}

// All returns all second factors, by user.
func (s *State) All() []*Factor {
	return slices.DeleteFunc(s.Records.All(), func(f *Factor) bool { return f.User == policyRow })
}

// policy returns the row of the policy, which is empty if there is none.
func (s *State) policy() *Factor { return cmp.Or(s.Records.Get(policyRow), &Factor{}) }

// Required returns the policy that says which users must have a second factor ("" for none), and the time when it
// took effect.
func (s *State) Required() (who string, sinceMs int64) {
	p := s.policy()
	return p.Required, p.EnabledMs
}

// AdminsRequiredMs returns the time when a second factor became mandatory for administrators, or 0 if it isn't
// mandatory.
func (s *State) AdminsRequiredMs() int64 {
	p := s.policy()
	return cmp.Or(p.AdminsMs, p.EnabledMs)
}

// Owns implements journal.Domain.
func (*State) Owns(kind journal.Kind) bool { return kind >= KindEnable && kind <= KindRequire }

// Refused implements journal.Domain.
func (*State) Refused(f *fault.Error) journal.Outcome { return Outcome{Fault: f} }

// Empty implements journal.Domain.
func (*State) Empty() journal.Domain { return NewState() }

var messages = journal.Messages{
	KindEnable:  &twofactorpb.Enable{},
	KindUseCode: &twofactorpb.UseCode{},
	KindDisable: &twofactorpb.Disable{},
	KindSeal:    &twofactorpb.Seal{},
	KindRequire: &twofactorpb.Require{},
}

// Touches returns the users whose factors are needed to decide cmd. It is for storage backends that load data on
// demand.
func Touches(cmd journal.Command) ([]string, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil, err
	}
	if _, ok := m.(*twofactorpb.Require); ok {
		return []string{policyRow}, nil
	}
	return []string{m.(interface{ GetUser() string }).GetUser()}, nil
}

// Execute implements journal.Domain.
func (s *State) Execute(cmd journal.Command) (journal.Outcome, []journal.Change, error) {
	m, err := messages.Decode(cmd)
	if err != nil {
		return Outcome{}, nil, err
	}
	var change Change
	switch m := m.(type) {
	case *twofactorpb.Enable:
		change = s.Put(m.User, &Factor{User: m.User, Secret: m.Secret, Key: m.Key, Step: m.Step, Recovery: slices.Clone(m.Recovery), EnabledMs: m.AtMs})
	case *twofactorpb.UseCode:
		before := s.Get(m.User)
		if before == nil || before.EnabledMs != m.EnabledMs || m.Step <= before.Step && !slices.Contains(before.Recovery, m.Recovery) {
			return Outcome{Fault: fault.New(fault.Denied, "this code has already been used; wait for the next one").WithCode(CodeUsed)}, nil, nil
		}
		after := *before
		after.Step = max(before.Step, m.Step)
		after.Recovery = slices.DeleteFunc(slices.Clone(before.Recovery), func(hash string) bool { return hash == m.Recovery })
		change = s.Put(m.User, &after)
	case *twofactorpb.Disable:
		if s.Get(m.User) == nil {
			return Outcome{}, nil, nil
		}
		change = s.Put(m.User, nil)
	case *twofactorpb.Seal:
		before := s.Get(m.User)
		if before == nil || before.EnabledMs != m.EnabledMs || before.Key != "" {
			return Outcome{}, nil, nil
		}
		after := *before
		after.Secret, after.Key = m.Secret, m.Key
		change = s.Put(m.User, &after)
	case *twofactorpb.Require:
		if who, _ := s.Required(); who == m.Who {
			return Outcome{}, nil, nil
		}
		after := &Factor{User: policyRow, EnabledMs: m.AtMs, Required: m.Who, AdminsMs: s.AdminsRequiredMs()}
		if m.Who == "" {
			after = nil
		}
		change = s.Put(policyRow, after)
	}
	return Outcome{Changed: true}, []journal.Change{change}, nil
}

// AuditRecords implements journal.Domain. The use of a code is audited only if it is a recovery code.
func (*State) AuditRecords(_ string, cmd journal.Command, _ journal.Outcome) []journal.AuditRecord {
	m, err := messages.Decode(cmd)
	if err != nil {
		return nil // Execute returns the same error, which stops the node
	}
	switch m := m.(type) {
	case *twofactorpb.Enable:
		return []journal.AuditRecord{{Action: "twofactor.enable", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: m.User}}
	case *twofactorpb.UseCode:
		if m.Recovery != "" {
			return []journal.AuditRecord{{Action: "twofactor.recovery", User: m.User, IP: m.Ip, Name: m.User}}
		}
	case *twofactorpb.Disable:
		return []journal.AuditRecord{{Action: "twofactor.disable", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Name: m.User}}
	case *twofactorpb.Require:
		return []journal.AuditRecord{{Action: "twofactor.require", User: m.Actor.GetUser(), IP: m.Actor.GetIp(), Part: cmp.Or(m.Who, "off")}}
	}
	return nil
}
