package ops

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
)

// NamespaceSettings has the wanted settings of a namespace. Those that are nil stay as they are.
type NamespaceSettings struct {
	Name, Desc *string
	Production *bool
	// Approval requires an approval.
	Approval *bool
	// PreselectRollout makes a guarded rollout the default.
	PreselectRollout *bool
	Access           review.AccessChange
	// Exempt turns the exemptions of single frameworks on or off.
	Exempt map[apprecords.Writer]bool
	Stage  *StageOrder
}

// StageOrder has the namespace that precedes another; see Stages.SetPrevious.
type StageOrder struct{ Previous *string }

// SettingsPart is a part of NamespaceSettings that is stored in one step.
type SettingsPart int

// The parts of NamespaceSettings, in the order in which they are stored. The stage comes first, because only storing it finds a cycle.
// Exemptions precede the approval that they soften.
const (
	PartStage SettingsPart = iota + 1
	PartDetails
	PartProduction
	PartPreselection
	PartAccess
	PartApproval
)

// SettingsProgress says how far Namespaces.SaveSettings got.
type SettingsProgress struct {
	Saved []SettingsPart
	// Failed is the part that was refused or could not be stored, 0 for none.
	Failed SettingsPart
}

// SaveSettings stores settings for a signed-in administrator. If one is invalid, it stores none. If storing fails, the result lists
// the parts that were stored, and repeating the call stores the rest.
func (o Namespaces) SaveSettings(ctx context.Context, c Caller, id string, s NamespaceSettings) (p SettingsProgress, _ error) {
	if err := c.allowAdmin(); err != nil {
		return p, err
	}
	if err := o.d.Strong(ctx); err != nil { // some parts are merged with what is stored
		return p, err
	}
	details, hasDetails := o.mergeDetails(id, s), s.Name != nil || s.Desc != nil
	if err := namespace.CheckUpdate(id, details.Name, details.Desc); hasDetails && err != nil {
		return SettingsProgress{Failed: PartDetails}, err
	}
	access := o.mergeAccess(id, s)
	if err := access.Check(); err != nil {
		return SettingsProgress{Failed: PartAccess}, err
	}
	for _, step := range []struct {
		part     SettingsPart
		isWanted bool
		store    func() error
	}{
		{PartStage, s.Stage != nil, func() error { return Stages(o).SetPrevious(ctx, c, id, s.Stage.Previous) }},
		{PartDetails, hasDetails, func() error { return o.updateExisting(ctx, c, details) }},
		{PartProduction, s.Production != nil, func() error { return o.SetProduction(ctx, c, id, *s.Production) }},
		{PartPreselection, s.PreselectRollout != nil, func() error { return Rollouts(o).SetDefault(ctx, c, id, *s.PreselectRollout) }},
		{PartAccess, !reflect.ValueOf(access).IsZero(), func() error { return o.SetAccess(ctx, c, id, access) }},
		{PartApproval, s.Approval != nil, func() error { return Requests(o).SetPolicy(ctx, c, id, *s.Approval) }},
	} {
		if !step.isWanted {
			continue
		}
		if err := step.store(); err != nil {
			p.Failed = step.part
			return p, err
		}
		p.Saved = append(p.Saved, step.part)
	}
	return p, nil
}

func (o Namespaces) mergeDetails(id string, s NamespaceSettings) NamespaceChange {
	now := cmp.Or(o.d.Namespaces.Get(id), &namespace.Namespace{Name: id})
	return NamespaceChange{ID: id, Name: *cmp.Or(s.Name, &now.Name), Desc: *cmp.Or(s.Desc, &now.Desc)}
}

func (o Namespaces) updateExisting(ctx context.Context, c Caller, ch NamespaceChange) error {
	existed, err := o.Update(ctx, c, ch)
	if err == nil && !existed {
		return fault.New(fault.NotFound, "namespace %q not found", ch.ID)
	}
	return err
}

func (o Namespaces) mergeAccess(id string, s NamespaceSettings) review.AccessChange {
	if len(s.Exempt) == 0 {
		return s.Access
	}
	now := o.d.accessOf(id)
	s.Access.Exempt = []string{}
	for _, w := range apprecords.Writers() {
		if isExempt, isWanted := s.Exempt[w]; isExempt || !isWanted && slices.Contains(now.Exempt, string(w)) {
			s.Access.Exempt = append(s.Access.Exempt, string(w))
		}
	}
	return s.Access
}
