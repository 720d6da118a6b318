package app

import (
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/ops/checks"
	"github.com/nacre-server/nacre/server/ops/events"
)

// findingConditions returns the findings that targets want. It adds the nodes that didn't respond to `silent`.
func (s notifications) findingConditions(check func() *checks.Report, wanted events.Wanted, silent map[string]bool) (list []*notify.Condition) {
	wants := func(of notify.Type) bool { return len(wanted[of.SelectedBy()]) > 0 }
	if !wants(notify.ServerFinding) && !wants(notify.CertificateExpiring) && !wants(notify.InstanceHeld) {
		return nil
	}
	add := func(of notify.Type, id string, x notify.Item) {
		if wants(of) {
			list = append(list, &notify.Condition{Type: of, ID: id, Item: x})
		}
	}
	report := check()
	index := make(map[string]int)
	for i, a := range report.Answers {
		silent[a.Name] = silent[a.Name] || a.Err != nil
		index[a.ID] = i
	}
	for _, f := range report.Findings {
		switch a := &report.Answers[index[f.NodeID]]; f.ID {
		case finding.CertificateExpires.ID, finding.CertificateExpired.ID:
			add(notify.CertificateExpiring, a.ID, notify.Item{Node: a.Name, UntilMs: a.Value.CertUntilMs})
		case finding.InstancesHeld.ID:
			h := a.Value.Hold
			add(notify.InstanceHeld, a.ID, notify.Item{Node: a.Name, Instances: h.Instances, SinceMs: h.SinceMs, UntilMs: h.UntilMs})
		}
		if !f.Quiet {
			details := &notify.FailedCheck{ID: f.ID, Check: f.Check, Severity: string(f.Severity), EN: f.EN, ZH: f.ZH}
			add(notify.ServerFinding, f.Key(), notify.Item{Node: f.Node, Finding: details, SinceMs: clock.Millis(s.clock)})
		}
	}
	return list
}
