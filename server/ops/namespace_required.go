package ops

// Applications create a namespace by using it, as in Nacos. People and scripts don't, because they mistype its ID.

import (
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// require returns a NotFound fault if the console or Nacre's API writes into a namespace that was neither created nor is in use.
// It passes an invalid ID, and a caller who may not see the namespace, because other checks have better answers for these.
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

// requireAdded is like require for the IDs that a validation rule or a notification target gets. With a mistyped one, it would never
// apply. Patterns pass, and so do the IDs that it had `before`, because it outlives a namespace.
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
