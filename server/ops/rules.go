package ops

import (
	"context"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// seesRule reports whether the caller may view a configuration that a rule can apply to.
func (c Caller) seesRule(r *schema.Rule) bool {
	return slices.ContainsFunc(r.Scopes(), func(k config.Key) bool { return c.MaySome(auth.View, auth.OfConfig(k)) })
}

// List returns the rules for configurations that the caller may view, sorted by name.
func (o Rules) List(c Caller) []*schema.Rule {
	return slices.DeleteFunc(o.d.Rules.All(), func(r *schema.Rule) bool { return !c.seesRule(r) })
}

// Get returns a rule of List, or a NotFound fault.
func (o Rules) Get(c Caller, name string) (*schema.Rule, error) {
	if r := o.d.Rules.Get(name); r != nil && c.seesRule(r) {
		return r, nil
	}
	return nil, fault.New(fault.NotFound, "validation rule %s not found", name)
}

// mayJudge returns a fault unless the caller may choose the conditions for these configurations. Whether a condition
// holds can reveal a secret step by step, so that needs the permission to read all that the validation reads. `check`
// is Caller.allow or Caller.denial.
func mayJudge(check func(string, auth.Resource) error, keys ...config.Key) error {
	for _, k := range keys {
		for _, action := range []string{auth.Write, auth.Read} {
			if err := check(action, auth.OfConfig(k)); err != nil {
				return err
			}
		}
		if base, ok := stages.BaseOf(k); ok {
			if err := check(auth.Read, auth.OfConfig(base)); err != nil {
				return err
			}
		}
	}
	return nil
}

// MayChange reports whether the caller may try and tighten a rule. Edges use it only to hide what would be refused.
func (o Rules) MayChange(c Caller, r *schema.Rule) bool {
	return mayJudge(c.denial, r.Scopes()...) == nil
}

// allowChange returns a fault unless the caller may replace the rule `before`, which may be nil, or delete it if `after`
// is nil.
func (o Rules) allowChange(c Caller, before, after *schema.Rule) error {
	isHidden := func(namespace string) bool { return namespace != "*" && !c.SeesNamespace(namespace) }
	if before != nil && slices.ContainsFunc(before.Namespaces, isHidden) { // the usual refusal would name it
		denial := fault.New(fault.Denied, "permission denied: the validation rule %s applies to a namespace that you may not view", before.Name)
		return c.refused(auth.Resource{Kind: auth.Configs}, denial.WithCode(auth.CodeMayNot))
	}
	for _, r := range []*schema.Rule{after, before} {
		if r != nil {
			if err := mayJudge(c.allow, r.Scopes()...); err != nil {
				return err
			}
		}
	}
	if before == nil || c.IsAdmin() {
		return nil
	}
	for _, p := range before.Namespaces {
		if !after.Keeps(before, p) && Namespaces(o).isProtected(p, func(id string) bool { return schema.Matches(p, id) }) {
			return c.refused(auth.InNamespace(p), protectedFault("the validation rule "+before.Name))
		}
	}
	return nil
}

func protectedFault(what string) error {
	return fault.New(fault.Denied, "permission denied: %s applies to a protected namespace, so only a signed-in administrator can "+
		"change the schema, or turn off, narrow or delete it", what).WithCode(auth.CodeMayNot)
}

// RuleChange is the wanted state of a rule.
type RuleChange struct {
	schema.Rule
	// KeepEnforced ignores Enforced if the rule exists.
	KeepEnforced bool
	// If is the condition, or nil for none.
	If *RuleCondition
}

// RuleCondition is the state of a rule that a write is based on.
type RuleCondition struct {
	// Version is 0 if the rule must not exist.
	Version uint64
	// ModifiedMs, unless it is 0, tells the rule from a recreated one, whose versions start at 1 again.
	ModifiedMs int64
}

// check returns a Conflict fault unless the condition holds for the current rule. Both may be nil.
func (w *RuleCondition) check(name string, current *schema.Rule) error {
	switch {
	case w == nil, current == nil && w.Version == 0:
		return nil
	case current != nil && current.Version == w.Version && (w.ModifiedMs == 0 || current.ModifiedMs == w.ModifiedMs):
		return nil
	}
	return schema.ChangedFault(name, w.Version)
}

// maxSettingTries is how often a write of a rule or a notification target starts again after a simultaneous one.
const maxSettingTries = 5

// Save creates or replaces a rule; see schema.Service.Save. Saving what the rule already has is no change.
func (o Rules) Save(ctx context.Context, c Caller, ch RuleChange) (*schema.Rule, error) {
	if err := ch.Check(); err != nil {
		return nil, err
	}
	for tries := 1; ; tries++ {
		if err := o.d.Strong(ctx); err != nil {
			return nil, err
		}
		before := o.d.Rules.Get(ch.Name)
		version := uint64(0)
		var scope []string
		if before != nil {
			version, scope = before.Version, before.Namespaces
			if ch.KeepEnforced {
				ch.Enforced = before.Enforced
			}
		}
		if err := o.allowChange(c, before, &ch.Rule); err != nil {
			return nil, err
		}
		if err := ch.If.check(ch.Name, before); err != nil {
			return nil, err
		}
		if err := Namespaces(o).requireAdded(ctx, c, scope, ch.Namespaces); err != nil {
			return nil, err
		}
		if before.HasSettingsOf(ch.Rule) {
			return before, nil
		}
		saved, err := o.d.Rules.Save(ctx, c.actor(), ch.Rule, &version) // replaces only what was checked
		if fault.CodeOf(err) != schema.CodeChanged || tries == maxSettingTries {
			return saved, err
		}
	}
}

// Delete deletes a rule and reports whether it existed. The condition may be nil, and applies only to an existing rule.
func (o Rules) Delete(ctx context.Context, c Caller, name string, condition *RuleCondition) (existed bool, err error) {
	for tries := 1; ; tries++ {
		if err := o.d.Strong(ctx); err != nil {
			return false, err
		}
		r := o.d.Rules.Get(name)
		if r == nil {
			return false, Configs(o).RequireSome(c, auth.Write, "")
		}
		if err := o.allowChange(c, r, nil); err != nil {
			return false, err
		}
		if err := condition.check(name, r); err != nil {
			return false, err
		}
		existed, err = o.d.Rules.Delete(ctx, c.actor(), name, r.Version) // deletes only what was checked
		if fault.CodeOf(err) != schema.CodeChanged || tries == maxSettingTries {
			return existed, err
		}
	}
}

// Scan validates the existing contents that a rule applies to; see schema.Service.Scan. It needs the same permissions
// as creating the rule.
func (o Rules) Scan(ctx context.Context, c Caller, r schema.Rule, from string, limit time.Duration) (schema.Report, error) {
	if err := r.Check(); err != nil {
		return schema.Report{}, err
	}
	if err := mayJudge(c.allow, r.Scopes()...); err != nil {
		return schema.Report{}, err
	}
	return o.d.Rules.Scan(ctx, r, from, limit, func(whole *schema.Content) *schema.Content {
		if c.from.Session == "" {
			return nil
		}
		return o.shown(c, whole, Configs(o).current(whole.Key, whole.Gray).Masked(), noPeers)
	})
}
