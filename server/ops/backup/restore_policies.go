package backup

import (
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/policy"
)

const keptPolicy = "this policy stays unless the policies are restored, too"

// policyRule returns how the restore decides about the policies that a row stores.
func (r *restore) policyRule(s *step) mergeRule {
	if r.Policies || r.report.Waiting || r.ontoEmpty && r.existing(s) == nil {
		return takeAll
	}
	if limits, ok := s.row.(config.CapacityChange); ok {
		return onlyLower(r.cfg.Configs.DefaultLimits(limits.After.Namespace, limits.After.Group))
	}
	return onlyTighten
}

// mergePolicies replaces a row of the backup with the one to write, if some of its policies stay as they are.
func (r *restore) mergePolicies(s *step) {
	if !isPolicy(s.row) {
		return
	}
	merged, differences := (&importRun{Service: r.Service}).mergeRow(s.row, r.policyRule(s))
	s.policies = differences
	if slices.ContainsFunc(differences, func(d PolicyDifference) bool { return !d.Applied }) {
		s.row, s.merged = merged, merged
	}
}

// keepsPolicies reports whether mergePolicies has left nothing of a row to write.
func (r *restore) keepsPolicies(s *step) bool {
	if s.merged == nil || slices.ContainsFunc(s.policies, func(d PolicyDifference) bool { return d.Applied }) {
		return false
	}
	return s.Kind != Production || r.existing(s) != nil // without a mark, the restored name would decide
}

// planExtraPolicy decides about a row of the server that stores policies, which are all off in the backup.
func (r *restore) planExtraPolicy(s *step) {
	server, _ := policiesOf(s.row)
	_, s.policies = merge(scopeOf(s.row), server, policy.Values{}, r.policyRule(s))
	switch {
	case len(s.policies) == 0:
		s.State = StateSame
	case s.policies[0].Applied:
		s.State, s.Reason = StateDeleted, "this turns its policies off"
	default:
		s.State, s.Reason = StateKept, keptPolicy
	}
}

// planExtraMarks decides about the namespaces for which the backup has no mark of production. There, the name decides, and
// a restore can change the name. `archived` has the rows of the backup.
func (r *restore) planExtraMarks(archived map[rowID]bool) {
	marked := make(map[string]*step)
	for _, s := range r.extras {
		if s.Kind == Production {
			marked[s.namespace] = s
			r.planMark(s)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(r.names)) {
		s := newStep(ProductionRow{Namespace: id})
		if marked[id] != nil || archived[s.id] {
			continue
		}
		if r.planMark(s); len(s.policies) > 0 {
			r.extras = append(r.extras, s)
		}
	}
}

// planMark plans one mark for planExtraMarks. It is written first, so that an interrupted restore can't lose it by a rename.
func (r *restore) planMark(s *step) {
	id := s.namespace
	name, isArchived := r.names[id]
	if name == "" {
		name = r.cfg.Namespaces.NameOf(id)
	}
	byName := stages.IsProduction(id, name)
	server := policy.Values{Production: r.isProduction(id, byName)}
	archived := policy.Values{Production: byName && (isArchived || server.Production)}
	merged, differences := merge(scopeOf(s.row), server, archived, r.policyRule(s))
	s.policies, s.before = differences, r.digest(s)
	switch isMarked := r.existing(s) != nil; {
	case merged.Production != r.cfg.Requests.Production(id, byName):
		s.State, s.merged, s.first = StateNew, withPolicies(s.row, merged), true
		if isMarked {
			s.State = StateReplaced
		}
	case isMarked && len(differences) > 0:
		s.State, s.Reason = StateKept, keptPolicy
	default:
		s.State = StateSame
	}
}

// writeExtraPolicy carries out what planExtraPolicy or planMark have decided.
func (r *restore) writeExtraPolicy(s *step) error {
	by := journal.Actor{User: r.by.User, IP: r.by.IP}
	if mark, ok := s.merged.(ProductionRow); ok {
		return mark.adopt(r.newRun(r.ctx, ImportOptions{By: by}, 0))
	}
	return r.turnOff(r.ctx, by, s.row)
}
