package clusterquery

import (
	"context"

	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
)

// Callers has the requests of all nodes in a period.
type Callers struct {
	callers.Report
	// Nodes has the period that each node has counted. Missing has those that didn't respond.
	Nodes   []Answer[callers.Period]
	Missing []MissingNode
}

func (n *Nodes) callersQuestion() *Question[callers.Query, callers.Report] {
	return &Question[callers.Query, callers.Report]{"view/callers", func(_ context.Context, q callers.Query) (callers.Report, error) {
		return n.cfg.Callers.Read(q), nil
	}}
}

// Callers returns which applications sent requests, and for which operations.
func (n *Nodes) Callers(ctx context.Context, q callers.Query) Callers {
	answers := Ask(ctx, &n.Fanout, n.callersQuestion(), q)
	all := Callers{Missing: absent(answers)}
	var reports []callers.Report
	for _, a := range answers {
		if a.Err == nil {
			reports = append(reports, a.Value)
			all.Nodes = append(all.Nodes, Answer[callers.Period]{Member: a.Member, Local: a.Local, Value: a.Value.Period})
		}
	}
	all.Report = callers.Merge(q, reports)
	return all
}
