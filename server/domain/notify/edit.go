package notify

import (
	"cmp"
	"context"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify/notifypb"
)

// CodeChanged is the code of the Conflict fault for a target that is no longer the one that a write was based on.
const CodeChanged fault.Code = "notifyChanged"

// TargetEdit creates a target or sets some of its fields. A nil or empty field keeps its value, but a pointer to an empty
// value resets it. See Target for the meanings.
type TargetEdit struct {
	Name    string
	Kind    Kind
	Secrets Secrets
	// MustBeNew refuses to change an existing target, and MustExist to create one.
	MustBeNew, MustExist bool

	Disabled                       *bool
	Events                         *[]Type
	Namespaces, Groups, Recipients *[]string
	Owner, Language                *string
	StaleMs                        *int64
}

// applyTo returns the edited target. `before` is nil for a new one.
func (e *TargetEdit) applyTo(before *Target) Target {
	t := Target{Name: e.Name}
	if before != nil {
		t = *before
	}
	t.Kind = cmp.Or(e.Kind, t.Kind)
	setIfGiven(&t.Disabled, e.Disabled)
	setIfGiven(&t.Events, e.Events)
	setIfGiven(&t.Namespaces, e.Namespaces)
	setIfGiven(&t.Groups, e.Groups)
	setIfGiven(&t.Recipients, e.Recipients)
	setIfGiven(&t.Owner, e.Owner)
	setIfGiven(&t.Language, e.Language)
	setIfGiven(&t.StaleMs, e.StaleMs)
	t.Language = cmp.Or(t.Language, "en")
	return t
}

func setIfGiven[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

// Edit is like Save for some fields of a target. If another write comes between reading the target and storing it, Edit
// returns a Conflict fault with CodeChanged, and can be repeated.
func (s *Service) Edit(ctx context.Context, by journal.Actor, e TargetEdit) (newKey string, err error) {
	before := s.Target(e.Name)
	if before == nil && e.MustExist {
		return "", missing(e.Name)
	}
	if e.MustBeNew {
		return s.Save(ctx, by, e.applyTo(nil), e.Secrets, true)
	}
	m := &notifypb.Save{Actor: actorPB(by), Create: before == nil}
	if before != nil {
		m.IfModifiedMs = before.ModifiedMs
	}
	newKey, err = s.save(ctx, m, before, e.applyTo(before), e.Secrets)
	if fault.CodeOf(err) == CodeExists {
		return "", changedFault(e.Name)
	}
	return newKey, err
}

func changedFault(name string) *fault.Error {
	return fault.New(fault.Conflict, "notification target %q was changed or deleted by another user", name).WithCode(CodeChanged)
}
