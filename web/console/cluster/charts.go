package cluster

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

const (
	pathSeries = page.PathCluster + "/series"
	// gridSize is the number of charts, which fills rows of two, three or four.
	gridSize = 12
)

// metric describes a chart and how its values are combined.
type metric struct {
	cluster.Chart
	// total combines the nodes' values of totalOf or, if that is "", of the metric itself.
	total   func(series.Values) series.Value
	totalOf string
}

// metrics returns all charts. The last ones take the places of those that a server doesn't have.
func metrics(w *cluster.ChartTexts) []metric {
	type chart = cluster.Chart
	sum, highest, lowest := series.Values.Sum, series.Values.Max, series.Values.Min
	return []metric{
		{Chart: chart{Name: "requests", Title: w.Requests, Help: w.RequestsHelp, Unit: cluster.Rate, Total: w.Total, Area: true}, total: sum},
		{Chart: chart{Name: "errors", Title: w.Errors, Help: w.ErrorsHelp, Unit: cluster.Events, Total: w.Total, Area: true}, total: sum},
		{Chart: chart{Name: "publishes", Title: w.Publishes, Help: w.PublishesHelp, Unit: cluster.Events, Total: w.Total, Area: true}, total: sum},
		{Chart: chart{Name: "publish_p99", Title: w.Latency, Help: w.LatencyHelp, Unit: cluster.Latency, Total: w.Slowest}, total: highest},
		{Chart: chart{Name: "processes", Title: w.Clients, Help: w.ClientsHelp, Total: w.Total, Area: true}, total: highest, totalOf: "cluster_processes"},
		{Chart: chart{Name: "instances", Title: w.Instances, Help: w.InstancesHelp, Total: w.Total, Area: true}, total: highest},
		{Chart: chart{Name: "push_p99", Title: w.Delivery, Help: w.DeliveryHelp, Unit: cluster.Latency, Total: w.Slowest}, total: highest},
		{Chart: chart{Name: "round_trip", Title: w.RoundTrip, Help: w.RoundTripHelp, Unit: cluster.Millis, Total: w.Slowest}, total: highest},
		{Chart: chart{Name: "cpu", Title: w.CPU, Help: w.CPUHelp, Unit: cluster.Percent, Total: w.Total}, total: sum},
		{Chart: chart{Name: "rss", Title: w.Memory, Help: w.MemoryHelp, Unit: cluster.Bytes, Total: w.Total}, total: sum},
		{Chart: chart{Name: "disk_free", Title: w.Disk, Help: w.DiskHelp, Unit: cluster.Bytes, Total: w.Lowest}, total: lowest},
		{Chart: chart{Name: "fsync_p99", Title: w.Fsync, Help: w.FsyncHelp, Unit: cluster.Latency, Total: w.Slowest}, total: highest},
		{Chart: chart{Name: "behind", Title: w.Behind, Help: w.BehindHelp, Total: w.Total, Area: true}, total: sum},
		{Chart: chart{Name: "reads", Title: w.Reads, Help: w.ReadsHelp, Unit: cluster.Events, Total: w.Total, Area: true}, total: sum},
	}
}

// charts returns the grid of the dashboard.
func (v *view) charts(s *clusterview.State) cluster.Charts {
	absent := map[string]bool{"round_trip": !s.Clustered, "fsync_p99": s.Here.Database != ""}
	list := slices.DeleteFunc(metrics(cluster.ChartTextsIn(v.Words)), func(m metric) bool { return absent[m.Name] })
	return v.chartsOf(v.period(), list[:gridSize], func(p period) string { return page.PathCluster + p.query() })
}

// chartsOf describes charts of a period. `address` returns the address of the page for another period.
func (v *view) chartsOf(selected period, list []metric, address func(period) string) cluster.Charts {
	m := cluster.Charts{Texts: cluster.ChartTextsIn(v.Words), Ranges: v.periodTabs(selected, address)}
	var names []string
	for _, x := range list {
		x.Href = pathChart + selected.query("name", x.Name)
		m.List = append(m.List, x.Chart)
		names = append(names, x.Name)
	}
	m.URL = pathSeries + selected.query("lang", v.Words.Tag, "names", strings.Join(names, ","))
	return m
}

// chartData is what static/src/chart-data.ts describes.
type chartData struct {
	series.Period
	StepMs int64        `json:"stepMs"`
	Nodes  []chartNode  `json:"nodes"`
	Series []chartLines `json:"series"`
	Marks  []mark       `json:"marks"`
	Note   string       `json:"note"`
}

type chartNode struct {
	Name   string          `json:"name"`
	Number int             `json:"number"`
	Gaps   []series.Period `json:"gaps,omitempty"`
}

type chartLines struct {
	Name   string          `json:"name"`
	Figure series.Value    `json:"figure"`
	Label  string          `json:"label"`
	Values series.Values   `json:"values"`
	Nodes  []series.Values `json:"nodes"`
}

// series sends the data of the charts. It asks no other node.
func (v *view) series() error {
	nodes, err := v.Ops.Nodes.Histories(v.Caller())
	if err != nil {
		return err
	}
	selected := v.period()
	nodes = slices.DeleteFunc(nodes, func(h clusterquery.NodeHistory) bool { return h.Former && h.Hour.EndMs() < selected.FromMs })
	shown := v.fitted(selected, nodes)
	axis := series.NewAxis(shown.Period, v.Now.UnixMilli())
	data := chartData{Period: axis.Period, StepMs: axis.StepMs()}
	for i := range nodes {
		n := chartNode{Name: nodes[i].Name, Gaps: nodes[i].Gaps()}
		if !nodes[i].Former {
			n.Number = i + 1
		}
		data.Nodes = append(data.Nodes, n)
	}
	names := v.Ctx.Query("names")
	w := cluster.ChartTextsIn(v.Words)
	for _, m := range metrics(w) {
		if names == "" || strings.Contains(","+names+",", ","+m.Name+",") {
			lines := m.lines(axis, nodes)
			lines.Figure, lines.Label = m.figure(w, shown, &lines, nodes)
			if len(nodes) > 1 && m.Total == w.Total && !m.Area { // it is higher than all lines
				lines.Label = i18n.Fill(w.OfTotal, lines.Label)
			}
			data.Series = append(data.Series, lines)
		}
	}
	if len(data.Series) == 0 {
		return fault.New(fault.Invalid, "unknown charts %.60q; omit names to get all", names)
	}
	data.Marks, data.Note = v.marks(selected.Period, nodes)
	text, err := json.Marshal(data)
	if err != nil {
		return err
	}
	v.Ctx.Set(fiber.HeaderContentType, fiber.MIMEApplicationJSON)
	return page.Send(v.Ctx, text)
}

// lines returns the line of each node and their total.
func (m *metric) lines(axis series.Axis, nodes []clusterquery.NodeHistory) chartLines {
	peaks := m.Unit == cluster.Latency
	overTime := series.Values.Mean
	switch m.Unit {
	case cluster.Latency:
		overTime = series.Values.Max
	case cluster.Events:
		overTime = axis.Count
	}
	out := chartLines{Name: m.Name}
	parts := make([]series.Values, len(nodes))
	for i := range nodes {
		parts[i] = axis.Slots(&nodes[i].History, m.Name, peaks)
		out.Nodes = append(out.Nodes, axis.Points(parts[i], overTime))
		if m.totalOf != "" {
			parts[i] = axis.Slots(&nodes[i].History, m.totalOf, peaks)
		}
	}
	total := axis.Empty()
	column := make(series.Values, len(nodes))
	for slot := range total {
		for i := range parts {
			column[i] = parts[i][slot]
		}
		total[slot] = m.total(column)
	}
	if m.Unit != cluster.Events {
		for i := range nodes {
			if nodes[i].Current { // the total would dip where its latest samples haven't arrived
				axis.CutAfter(total, &nodes[i].History)
			}
		}
	}
	out.Values = axis.Points(total, overTime)
	return out
}

// figure returns the number above a chart, and what it is. Latencies exist only while there are requests, so they have
// no value for now.
func (m *metric) figure(w *cluster.ChartTexts, shown period, lines *chartLines, nodes []clusterquery.NodeHistory) (series.Value, string) {
	isLowest := m.Total == w.Lowest
	switch {
	case m.Unit == cluster.Events:
		return lines.Values.Sum(), shown.text
	case !shown.isLive() && isLowest:
		return lines.Values.Min(), w.Lowest
	case !shown.isLive(), m.Unit == cluster.Latency:
		return lines.Values.Max(), w.Peak
	}
	return m.now(nodes), w.Now
}

// now returns the total of the latest values of the running nodes.
func (m *metric) now(nodes []clusterquery.NodeHistory) series.Value {
	name := m.Name
	if m.totalOf != "" {
		name = m.totalOf
	}
	const within = 10 * time.Second
	var latest series.Values
	for i := range nodes {
		if nodes[i].Current {
			latest = append(latest, nodes[i].Latest(name, within))
		}
	}
	return m.total(latest)
}
