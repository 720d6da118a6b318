package audit

import (
	"cmp"
	"strings"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	views "github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// verify checks the logs of all nodes. It keeps m.VerifyHref only if a node needs another request to finish.
func (v *view) verify(m *views.Verification) error {
	checks, err := v.Ops.Nodes.AuditChecks(v.Ctx.UserContext(), v.Caller())
	isComplete := true
	for _, a := range checks {
		m.Logs = append(m.Logs, v.logState(a))
		isComplete = isComplete && a.Value.Left == 0
	}
	if isComplete {
		m.VerifyHref = ""
	}
	m.Verdict = v.verdict(m.Logs, isComplete)
	return err
}

// logState describes whether the hash chain of a node's audit log is intact.
func (v *view) logState(a clusterquery.Answer[audit.Checked]) views.Log {
	w := views.TextsIn(v.Words)
	l := views.Log{}
	if !v.Ops.Nodes.SingleNode() {
		l.Node = cmp.Or(a.DisplayName(), a.ID)
	}
	switch c := &a.Value; {
	case a.Err != nil:
		l.State = components.State{Kind: "wait", Text: v.FaultText(a.Err)}
	case c.Wrong != nil:
		l.State = components.State{Kind: "bad", Text: c.Wrong.String()}
	case c.Left > 0:
		l.State = components.State{Kind: "wait", Text: i18n.Fill(w.VerifyingText, v.Count(c.Left))}
	default:
		hash := c.Chain[:min(len(c.Chain), hashShown)]
		l.State = components.State{Kind: "good", Text: i18n.Fill(w.VerifiedText, v.Words.Number(int64(c.Lines)), hash)}
	}
	return l
}

// verdict sums up the logs of all nodes.
func (v *view) verdict(logs []views.Log, isComplete bool) components.State {
	w := views.TextsIn(v.Words)
	var tampered []string
	verified := 0
	for _, l := range logs {
		switch l.Kind {
		case "bad":
			tampered = append(tampered, l.Node)
		case "good":
			verified++
		}
	}
	switch {
	case tampered != nil && v.Ops.Nodes.SingleNode():
		return components.State{Kind: "bad", Text: w.Tampered}
	case tampered != nil:
		return components.State{Kind: "bad", Text: i18n.Fill(w.TamperedOn, strings.Join(tampered, ", "))}
	case !isComplete:
		return components.State{Kind: "wait", Text: w.Verifying}
	case verified == 0:
		return components.State{Kind: "wait", Text: w.NotVerified}
	case verified < len(logs):
		return components.State{Kind: "wait", Text: i18n.Fill(w.VerifiedOnSome, v.Count(verified), v.Count(len(logs)))}
	case verified == 1:
		return components.State{Kind: "good", Text: w.Verified}
	}
	return components.State{Kind: "good", Text: i18n.Fill(w.VerifiedOnAll, v.Count(verified))}
}
