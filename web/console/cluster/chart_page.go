package cluster

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/callers"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	pathChart = page.PathCluster + "/chart"
	// topRows is the number of applications and operations that a chart names.
	topRows = 10
	// countingSlack is how much later than the others a node may have begun to count without a note.
	countingSlack = 10 * time.Second
)

// chart shows one chart large, with the callers of its period.
func (v *view) chart() error {
	all := v.visibleMetrics()
	name := v.Ctx.Query("name", all[0].Name)
	i := slices.IndexFunc(all, func(m metric) bool { return m.Name == name })
	if i < 0 {
		return v.NotFound()
	}
	nodes, err := v.Ops.Nodes.Histories(v.Caller())
	if err != nil {
		return err
	}
	selected, operation := v.period(), v.Ctx.Query("operation")
	address := func(p period) string { return pathChart + p.query("name", name, "operation", operation) }
	m := cluster.ChartPage{
		Page: v.Frame(all[i].Title, page.PathCluster), Charts: v.chartsOf(selected, all[i:i+1], address),
		Crumbs: []components.Crumb{{Href: page.PathCluster + selected.query(), Text: cluster.TextsIn(v.Words).Title}, {Text: all[i].Title}},
		Zoom:   v.zoomLinks(v.fitted(selected, nodes), address),
	}
	if selected.isLive() {
		m.RefreshURL = address(selected)
	}
	if inspector, err := v.Ops.Nodes.Inspect(v.Caller()); err == nil {
		age := func(ms int64) time.Duration { return time.Duration(v.Now.UnixMilli()-ms) * time.Millisecond }
		q := callers.Query{Period: callers.Period{From: age(selected.FromMs), To: age(selected.ToMs)}, Operation: operation, ByErrors: name == "errors"}
		m.Callers = v.callers(q, inspector.Callers(v.Ctx.UserContext(), q), func(operation string) string {
			return pathChart + selected.query("name", name, "operation", operation)
		})
	}
	return v.Render(cluster.LargeChart(m))
}

// callers ranks applications and operations. `narrow` returns the address that lists the applications of an operation.
func (v *view) callers(q callers.Query, found clusterquery.Callers, narrow func(operation string) string) *cluster.Callers {
	w := cluster.ChartTextsIn(v.Words)
	m := &cluster.Callers{Coverage: v.coverage(q, found), Missing: v.AbsentNodes(found.Missing)}
	m.Apps = v.ranking(q, found.Apps, func(name string) components.Tab {
		if text := map[string]string{"": w.Unnamed, callers.Console: w.Console}[name]; text != "" {
			return components.Tab{Text: text}
		}
		return components.Tab{Href: v.ApplicationURL(name), Text: name}
	})
	m.Operations = v.ranking(q, found.Operations, func(name string) components.Tab {
		if name == "" {
			return components.Tab{Text: w.UnknownOperation}
		}
		return components.Tab{Href: narrow(name), Text: name, Current: name == q.Operation}
	})
	m.Apps.Title, m.Operations.Title = w.TopApps, w.TopOperations
	if q.Operation != "" {
		m.Apps.Filter = components.Tab{Href: narrow(""), Text: q.Operation}
	}
	return m
}

// ranking returns the first rows, and one for the sum of the others.
func (v *view) ranking(q callers.Query, rows []callers.Row, link func(name string) components.Tab) cluster.Ranking {
	w := cluster.ChartTextsIn(v.Words)
	m := cluster.Ranking{Measure: w.Requests, Empty: w.NoRequests}
	if q.ByErrors {
		m = cluster.Ranking{Measure: w.Errors, Empty: w.NoErrors}
	}
	var total, others uint64
	for _, x := range rows {
		total += q.Measure(x.Counts)
	}
	add := func(name components.Tab, n uint64) {
		percent := strconv.FormatFloat(100*float64(n)/float64(total), 'f', 1, 64)
		m.Rows = append(m.Rows, cluster.Rank{Name: name, Count: v.Words.Number(int64(n)), Percent: percent})
	}
	for i, x := range rows {
		if i < topRows && x.Name != callers.Others {
			add(link(x.Name), q.Measure(x.Counts))
		} else {
			others += q.Measure(x.Counts)
		}
	}
	if others > 0 {
		add(components.Tab{Text: w.Others}, others)
	}
	return m
}

// coverage says which time was counted, and which nodes have counted less of it because they started later.
func (v *view) coverage(q callers.Query, found clusterquery.Callers) string {
	w := cluster.ChartTextsIn(v.Words)
	if found.Period == (callers.Period{}) {
		return w.NotCounted
	}
	at := func(age time.Duration) string { return v.timeText(v.Now.Add(-age).UnixMilli()) }
	text := i18n.Fill(w.Counted, at(found.From), at(found.To))
	var late []string
	for _, n := range found.Nodes {
		if min(found.From, q.From)-n.Value.From > countingSlack {
			late = append(late, cmp.Or(n.DisplayName(), n.ID))
		}
	}
	if len(late) > 0 {
		text += " " + i18n.Fill(w.CountedLess, strings.Join(late, ", "))
	}
	return text
}
