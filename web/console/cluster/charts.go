package cluster

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

const (
	pathSeries = page.PathCluster + "/series"
	// gridSize is the maximum number of charts on the cluster page. It is divisible by two and by four, so that this many
	// charts fill the last row of a grid with two or four columns.
	gridSize = 12
	// sampleDelay is how late the latest samples of another node may be.
	sampleDelay = 15 * time.Second
)

// metric describes a chart and how its values are combined.
type metric struct {
	cluster.Chart
	// total combines the nodes' values of totalOf or, if that is "", of the metric itself.
	total   func(series.Values) series.Value
	totalOf string
}

// metrics returns the definitions of all charts, the most important first. The charts at the end are spares, which fill
// the grid if an earlier chart doesn't apply to this server. Each chart has a summary number beside it. For a chart with
// one line per node, that number is the worst node's value, such as the highest CPU usage, and not the sum.
func metrics(w *cluster.ChartTexts) []metric {
	type chart = cluster.Chart
	sum, highest, lowest := series.Values.Sum, series.Values.Max, series.Values.Min
	return []metric{
		{Chart: chart{Name: "requests", Title: w.Requests, Help: w.RequestsHelp, Unit: cluster.Rate, Total: w.Total}, total: sum},
		{Chart: chart{Name: "errors", Title: w.Errors, Help: w.ErrorsHelp, Unit: cluster.Events, Total: w.Total, Failures: true}, total: sum},
		{Chart: chart{Name: "push_p99", Title: w.Delivery, Help: w.DeliveryHelp, Unit: cluster.Latency, Total: w.Highest, PerNode: true}, total: highest},
		{Chart: chart{Name: "processes", Title: w.Clients, Help: w.ClientsHelp, Total: w.Total}, total: highest, totalOf: "cluster_processes"},
		{Chart: chart{Name: "failing", Title: w.Failing, Help: w.FailingHelp, Total: w.Total, Failures: true}, total: highest},
		{Chart: chart{Name: "publishes", Title: w.Publishes, Help: w.PublishesHelp, Unit: cluster.Events, Total: w.Total}, total: sum},
		{Chart: chart{Name: "publish_p99", Title: w.Latency, Help: w.LatencyHelp, Unit: cluster.Latency, Total: w.Highest, PerNode: true}, total: highest},
		{Chart: chart{Name: "round_trip", Title: w.RoundTrip, Help: w.RoundTripHelp, Unit: cluster.Millis, Total: w.Highest, PerNode: true}, total: highest},
		{Chart: chart{Name: "cpu", Title: w.CPU, Help: w.CPUHelp, Unit: cluster.Percent, Total: w.Highest, PerNode: true}, total: highest},
		{Chart: chart{Name: "rss", Title: w.Memory, Help: w.MemoryHelp, Unit: cluster.Bytes, Total: w.Highest, PerNode: true}, total: highest},
		{Chart: chart{Name: "disk_free", Title: w.Disk, Help: w.DiskHelp, Unit: cluster.Bytes, Total: w.Lowest, PerNode: true}, total: lowest},
		{Chart: chart{Name: "fsync_p99", Title: w.Fsync, Help: w.FsyncHelp, Unit: cluster.Latency, Total: w.Highest, PerNode: true}, total: highest},
		{Chart: chart{Name: "behind", Title: w.Behind, Help: w.BehindHelp, Total: w.Total}, total: sum},
		{Chart: chart{Name: "reads", Title: w.Reads, Help: w.ReadsHelp, Unit: cluster.Events, Total: w.Total}, total: sum},
	}
}

// visibleMetrics returns the charts that the user may see. The chart of failing instances counts all namespaces, so it is
// only shown to users who may view all of them.
func (v *view) visibleMetrics() []metric {
	return slices.DeleteFunc(metrics(cluster.ChartTextsIn(v.Words)), func(m metric) bool { return m.Name == "failing" && !v.Caller().ViewsAll() })
}

// charts returns the grid of the dashboard.
func (v *view) charts(s *clusterview.State) cluster.Charts {
	absent := map[string]bool{"round_trip": !s.Clustered, "fsync_p99": s.Here.Database != ""}
	list := slices.DeleteFunc(v.visibleMetrics(), func(m metric) bool { return absent[m.Name] })
	return v.chartsOf(v.period(), list[:min(len(list), gridSize)], func(p period) string { return page.PathCluster + p.query() })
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
	Name   string `json:"name"`
	Number int    `json:"number"`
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
		n := chartNode{Name: nodes[i].DisplayName()}
		if !nodes[i].Former {
			n.Number = i + 1
		}
		data.Nodes = append(data.Nodes, n)
	}
	names := v.Ctx.Query("names")
	for _, m := range v.visibleMetrics() {
		if names == "" || strings.Contains(","+names+",", ","+m.Name+",") {
			data.Series = append(data.Series, m.chart(cluster.ChartTextsIn(v.Words), shown, axis, nodes))
		}
	}
	if len(data.Series) == 0 {
		return fault.New(fault.Invalid, "unknown charts %.60q; omit names to get all", names)
	}
	data.Marks, data.Note = v.marks(shown.Period, nodes)
	text, err := json.Marshal(data)
	if err != nil {
		return err
	}
	v.Ctx.Set(fiber.HeaderContentType, fiber.MIMEApplicationJSON)
	return page.Send(v.Ctx, text)
}

// lines returns the line of each node and their total.
func (m *metric) lines(axis series.Axis, nodes []clusterquery.NodeHistory) chartLines {
	overTime, peaks := series.Values.Mean, false
	switch {
	case m.Unit == cluster.Events:
		overTime = axis.Count
	case m.Unit == cluster.Latency, m.Failures:
		overTime, peaks = series.Values.Max, true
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
	if m.Unit != cluster.Events && !m.PerNode {
		for i := range nodes {
			if nodes[i].Current { // the total would dip where its latest samples haven't arrived
				axis.CutAfter(total, &nodes[i].History)
			}
		}
	}
	out.Values = axis.Points(total, overTime)
	return out
}

// chart returns the lines of a chart and the number that is shown beside them. The number always matches the lines: it is
// their sum, their highest or lowest point, or their current value. Latency charts show the peak, because there is no
// current latency while there are no requests.
func (m *metric) chart(w *cluster.ChartTexts, shown period, axis series.Axis, nodes []clusterquery.NodeHistory) chartLines {
	c := m.lines(axis, nodes)
	switch {
	case m.Unit == cluster.Events:
		c.Figure, c.Label = c.Values.Sum(), shown.text
	case !shown.isLive() && m.Total == w.Lowest:
		c.Figure, c.Label = c.Values.Min(), w.Lowest
	case !shown.isLive(), m.Unit == cluster.Latency:
		c.Figure, c.Label = c.Values.Max(), w.Peak
	default:
		var parts series.Values
		for i := range nodes {
			c.Nodes[i] = endingWith(c.Nodes[i], latest(&nodes[i], m.Name), axis)
			parts = append(parts, latest(&nodes[i], cmp.Or(m.totalOf, m.Name)))
		}
		c.Figure = m.total(parts)
		c.Values = endingWith(c.Values, c.Figure, axis)
	}
	return c
}

// latest returns the current value of one metric on a node, or a missing value if the node isn't running.
func latest(h *clusterquery.NodeHistory, name string) series.Value {
	if !h.Current {
		return series.None()
	}
	return h.Latest(name, 5*time.Second)
}

// endingWith appends the current value to a chart's line, so that the line ends at the number shown beside it. The last
// regular point may differ from that number, because it is an average or still lacks samples.
func endingWith(points series.Values, now series.Value, axis series.Axis) series.Values {
	mayBeLate := 1 + int(sampleDelay.Milliseconds()/axis.StepMs())
	known := len(points)
	for known > 0 && points[known-1].Missing() {
		known--
	}
	if waiting := len(points) - known; known > 0 && waiting <= mayBeLate {
		copy(points[known:], slices.Repeat(series.Values{now}, waiting))
	}
	return append(points, now)
}
