package ops

// Applications create a namespace by using it, as in Nacos. Users and scripts must create it first, because they may mistype its ID.

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// require returns a NotFound fault if the console or Nacre's API writes into a namespace that hasn't been created and isn't in use.
// It leaves an invalid ID, and a caller who may not see the namespace, to other checks, which have better messages for them.
func (o Namespaces) require(ctx context.Context, c Caller, id string) error {
	isID := id != "" && resource.CheckNamespace(id) == nil
	if !IsOperatorInterface(c.from.Via) || !isID || o.d.Namespaces.Exists(id) || !c.SeesNamespace(id) {
		return nil
	}
	if err := o.d.Strong(ctx); err != nil || o.d.Namespaces.Exists(id) { // another node may just have created it
		return err
	}
	m := o.d.Namespaces.Unknown(id, c.SeesNamespace)
	if c.from.Session != "" {
		return fault.New(fault.NotFound, "%s\nAn administrator can create it with New namespace.", m.Problem()).WithCode(m.Code())
	}
	return fault.New(fault.NotFound, "%s\nTo create it, run `%s`.", m.Problem(), advice.New("namespaces", "create", id)).WithCode(m.Code())
}

// requireNamespaces applies ruleNamespace to a list of changes, so that a mistyped ID is one error instead of one for each change.
func (o Configs) requireNamespaces(ctx context.Context, by *authority, want []Change) error {
	if !IsOperatorInterface(by.caller.from.Via) {
		return nil
	}
	var checked []string
	for i := range want {
		id := want[i].Key.Namespace
		if slices.Contains(checked, id) || !by.applies(ruleNamespace, &candidate{Change: Change{kind: o.kindOf(&want[i])}}) {
			continue
		}
		if err := Namespaces(o).require(ctx, by.caller, id); err != nil {
			return err
		}
		checked = append(checked, id)
	}
	return nil
}

// requireAdded is like require for the IDs that are added to a validation rule or a notification target. With a mistyped ID, the rule
// or target would never apply. Patterns are accepted. So are the IDs in `before`, because rules and targets outlive a namespace.
func (o Namespaces) requireAdded(ctx context.Context, c Caller, before, after []string) error {
	for _, id := range after {
		if slices.Contains(before, id) {
			continue
		}
		if err := o.require(ctx, c, id); err != nil {
			return err
		}
	}
	return nil
}
