package backup

import (
	"context"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/policy"
)

// PolicyDifference is a policy that has different values on the server and in an archive.
type PolicyDifference struct {
	Policy string `json:"policy" doc:"ID of the policy, such as requireRollout"`
	Name   string `json:"name" doc:"name of the policy in words"`
	Scope  string `json:"scope" doc:"what the policy applies to, such as namespace prod"`
	Server string `json:"server" doc:"the server's value in words"`
	Backup string `json:"backup" doc:"the file's value in words"`
	// Applied is false if the server's value stays.
	Applied bool `json:"applied" doc:"whether the server gets the file's value"`
}

// policiesOf returns the policies that a row stores; all others are off. ok is false if the row stores none.
func policiesOf(c journal.Change) (_ policy.Values, ok bool) {
	switch c := c.(type) {
	case ApprovalRow:
		return policy.Values{Approval: true}, true
	case RolloutDefaultRow:
		return policy.Values{PreselectRollout: true}, true
	case ProductionRow:
		return policy.Values{Production: c.Production}, true
	case AccessRow:
		return policy.Values{Access: c.Access}, true
	case FactorPolicyRow:
		return policy.Values{TwoFactor: c.Required}, true
	case config.CapacityChange:
		return policy.Values{Quota: c.After.Quota, MaxSize: c.After.MaxSize}, true
	}
	return policy.Values{}, false
}

func isPolicy(c journal.Change) bool {
	_, ok := policiesOf(c)
	return ok
}

// withPolicies returns a row with other values. Rows that turn a policy on by existing can't turn it off; see turnOff.
func withPolicies(c journal.Change, v policy.Values) journal.Change {
	switch c := c.(type) {
	case ProductionRow:
		return ProductionRow{c.Namespace, v.Production}
	case AccessRow:
		return AccessRow{c.Namespace, v.Access}
	case FactorPolicyRow:
		return FactorPolicyRow{v.TwoFactor}
	case config.CapacityChange:
		limits := *c.After
		limits.Quota, limits.MaxSize = v.Quota, v.MaxSize
		return config.CapacityChange{After: &limits}
	}
	return c
}

// turnOff turns off all policies of a row of the server.
func (s *Service) turnOff(ctx context.Context, by journal.Actor, c journal.Change) error {
	t := s.newRun(ctx, ImportOptions{Replace: true, By: by}, 1)
	switch c := c.(type) {
	case ApprovalRow:
		return s.cfg.Requests.SetPolicy(ctx, review.Actor{User: by.User, IP: by.IP}, c.Namespace, false)
	case RolloutDefaultRow:
		return s.cfg.Rollouts.SetDefault(ctx, by, c.Namespace, false)
	}
	t.rows[0] = withPolicies(c, policy.Values{})
	_, err := t.adopt([]int{0})
	return err
}

// scopeOf says in words what the policies of a row apply to.
func scopeOf(c journal.Change) string {
	if limits, ok := c.(config.CapacityChange); ok && limits.After.Group != "" {
		return "group " + limits.After.Group
	}
	if id := newStep(c).namespace; id != "" {
		return "namespace " + id
	}
	return "server"
}

// mergeRule reports whether a policy that differs gets the value that it has in the archive.
type mergeRule func(p policy.Policy, server, archived policy.Values) bool

// takeAll is the rule of a restore that was asked to restore policies.
func takeAll(policy.Policy, policy.Values, policy.Values) bool { return true }

// onlyTighten is the usual rule of a restore: it turns on the protections that are off.
func onlyTighten(p policy.Policy, server, _ policy.Values) bool {
	return p.Effect == policy.Protects && !p.IsOn(server)
}

// onlyLower is onlyTighten for limits. Where one is off, the default applies, so a higher value would loosen it.
func onlyLower(defaults config.Capacity) mergeRule {
	exceeds := func(value, limit int64) bool { return limit > 0 && value > limit }
	return func(p policy.Policy, server, archived policy.Values) bool {
		var taken policy.Values
		p.Set(&taken, archived)
		return onlyTighten(p, server, archived) && !exceeds(taken.Quota, defaults.Quota) && !exceeds(taken.MaxSize, defaults.MaxSize)
	}
}

// keepProtections is the rule of an import. It deletes nothing, so it doesn't turn off a protection either.
func keepProtections(p policy.Policy, _, archived policy.Values) bool {
	return p.Effect == policy.Opens || p.IsOn(archived)
}

// merge returns the values that the server gets, and lists the policies that differ.
func merge(scope string, server, archived policy.Values, takes mergeRule) (merged policy.Values, differences []PolicyDifference) {
	merged = archived
	for _, p := range policy.List {
		d := PolicyDifference{Policy: p.ID, Name: p.Name, Scope: scope, Server: p.Describe(server), Backup: p.Describe(archived)}
		if d.Server == d.Backup {
			continue
		}
		if d.Applied = takes(p, server, archived); !d.Applied {
			p.Set(&merged, server)
		}
		differences = append(differences, d)
	}
	return merged, differences
}

// mergeRow is merge for a row of an archive that stores policies. It returns the row to write instead.
func (t *importRun) mergeRow(c journal.Change, takes mergeRule) (journal.Change, []PolicyDifference) {
	archived, _ := policiesOf(c)
	server, _ := policiesOf(t.existing(c))
	if mark, ok := c.(ProductionRow); ok {
		server.Production = t.isProduction(mark.Namespace, mark.Production)
	}
	merged, differences := merge(scopeOf(c), server, archived, takes)
	return withPolicies(c, merged), differences
}

// isProduction reports whether a namespace is production by its mark or its name. It returns ifUnknown if the server
// has neither the namespace nor a mark.
func (s *Service) isProduction(id string, ifUnknown bool) bool {
	if !s.cfg.Namespaces.Exists(id) {
		return s.cfg.Requests.Production(id, ifUnknown)
	}
	return s.cfg.Requests.Production(id, stages.IsProduction(id, s.cfg.Namespaces.NameOf(id)))
}

// mergeImportedPolicies keeps the protections that the rows of an import would turn off. It returns the differences by row.
func (t *importRun) mergeImportedPolicies() map[int][]PolicyDifference {
	differences := make(map[int][]PolicyDifference)
	for i, c := range t.rows {
		if !isPolicy(c) {
			continue
		}
		rule := keepProtections
		if t.existing(c) == nil {
			rule = takeAll
		}
		t.rows[i], differences[i] = t.mergeRow(c, rule)
	}
	return differences
}

// markRenamedProduction marks the namespaces that are production only by a name that the import replaces.
func (t *importRun) markRenamedProduction() error {
	for i, c := range t.rows {
		row, ok := c.(namespace.Change)
		if !ok || t.out.Rows[i].State != StateReplaced {
			continue
		}
		id := row.After.ID
		if t.isProduction(id, false) && !t.cfg.Requests.Production(id, stages.IsProduction(id, row.After.Name)) {
			if err := (ProductionRow{id, true}).adopt(t); err != nil {
				return err
			}
		}
	}
	return nil
}

// namePolicies adds the differences to the results of an import.
func (t *importRun) namePolicies(differences map[int][]PolicyDifference) {
	for i, list := range differences {
		row := &t.out.Rows[i]
		isWritten := row.State == StateNew || row.State == StateReplaced
		for _, d := range list {
			d.Applied = d.Applied && isWritten
			row.Policies = append(row.Policies, d)
		}
	}
}
