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
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

const (
	pathSeries = page.PathCluster + "/series"
	// sampleDelay is how late the latest samples of another node may be.
	sampleDelay = 15 * time.Second
)

// metric describes a chart and how its values are combined.
type metric struct {
	cluster.Chart
	// total combines the nodes' values of totalOf or, if that is "", of the metric itself.
	total   func(series.Values) series.Value
	totalOf string
	// hotAbove is the value above which a node can be hot, or 0 if the chart names no hot nodes.
	hotAbove series.Value
}

// metrics returns the definitions of all charts, in the order of the dashboard's lanes. Each chart has a summary number
// beside it. For a chart with one line per node, that number is the worst node's value, such as the highest CPU usage, and
// not the sum.
func metrics(w *cluster.ChartTexts) []metric {
	type chart = cluster.Chart
	sum, highest, lowest := series.Values.Sum, series.Values.Max, series.Values.Min
	total := func(lane, name, title, help, unit string) chart {
		return chart{Lane: lane, Name: name, Title: title, Help: help, Unit: unit, Total: w.Total}
	}
	failures := func(name, title, help, unit string) chart {
		return chart{Lane: cluster.Minor, Name: name, Title: title, Help: help, Unit: unit, Total: w.Total, Failures: true}
	}
	latency := func(lane, name, title, help string) chart {
		return chart{Lane: lane, Name: name, Title: title, Help: help, Unit: cluster.Latency, Total: w.Highest, PerNode: true}
	}
	machine := func(name, title, short, help, unit, worst string) chart {
		return chart{Lane: cluster.Machine, Name: name, Title: title, Short: short, Help: help, Unit: unit, Total: worst, PerNode: true}
	}
	return []metric{
		{Chart: total(cluster.Major, "requests", w.Requests, w.RequestsHelp, cluster.Rate), total: sum},
		{Chart: latency(cluster.Major, "push_p99", w.Delivery, w.DeliveryHelp), total: highest},
		{Chart: total(cluster.Major, "processes", w.Clients, w.ClientsHelp, ""), total: highest, totalOf: "cluster_processes"},
		{Chart: failures("errors", w.Errors, w.ErrorsHelp, cluster.Events), total: sum},
		{Chart: failures("failing", w.Failing, w.FailingHelp, ""), total: highest},
		{Chart: total(cluster.Minor, "publishes", w.Publishes, w.PublishesHelp, cluster.Events), total: sum},
		{Chart: latency(cluster.Minor, "publish_p99", w.Latency, w.LatencyHelp), total: highest},
		{Chart: machine("cpu", w.CPU, w.CPU, w.CPUHelp, cluster.Percent, w.Highest), total: highest, hotAbove: 50},
		{Chart: machine("rss", w.Memory, w.Memory, w.MemoryHelp, cluster.Bytes, w.Highest), total: highest, hotAbove: 512 << 20},
		{Chart: machine("fsync_p99", w.Fsync, w.FsyncShort, w.FsyncHelp, cluster.Latency, w.Highest), total: highest, hotAbove: 20},
		{
			Chart: machine("round_trip", w.RoundTrip, w.RoundTripShort, w.RoundTripHelp, cluster.Millis, w.Highest),
			total: highest, hotAbove: 20,
		},
		{Chart: machine("disk_free", w.Disk, "", w.DiskHelp, cluster.Bytes, w.Lowest), total: lowest},
	}
}

// visibleMetrics returns the charts that the user may see. The chart of failing instances counts all namespaces, so it is
// only shown to users who may view all of them.
func (v *view) visibleMetrics() []metric {
	return slices.DeleteFunc(metrics(cluster.ChartTextsIn(v.Words)), func(m metric) bool { return m.Name == "failing" && !v.Caller().ViewsAll() })
}

// charts returns the lanes of the dashboard.
func (v *view) charts(s *clusterview.State) cluster.Charts {
	absent := map[string]bool{"round_trip": !s.Clustered, "fsync_p99": s.Here.Database != ""}
	list := slices.DeleteFunc(v.visibleMetrics(), func(m metric) bool { return absent[m.Name] })
	return v.chartsOf(v.period(), list, func(p period) string { return page.PathCluster + p.query() })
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
	// Live means that the period ends now.
	Live bool `json:"live"`
	// Note says what is missing. Coverage, such as "2 of 3 nodes", is only set if the figures lack a node.
	Note     string `json:"note"`
	Coverage string `json:"coverage"`
}

type chartNode struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Number int    `json:"number"`
	Band   band   `json:"band"`
}

type chartLines struct {
	Name   string          `json:"name"`
	Figure series.Value    `json:"figure"`
	Label  string          `json:"label"`
	Values series.Values   `json:"values"`
	Nodes  []series.Values `json:"nodes"`
	Hot    []hotNode       `json:"hot"`
	// Partial means that the figure lacks a node.
	Partial bool `json:"partial"`
}

// histories returns the time series of the members, and of the former members that have samples in the selected period.
func (v *view) histories(members []cluster.Member) ([]clusterquery.NodeHistory, error) {
	nodes, err := v.Ops.Nodes.Histories(v.Caller())
	for i := range nodes {
		at := slices.IndexFunc(members, func(m cluster.Member) bool { return m.ID == nodes[i].ID })
		nodes[i].Former = at < 0
		nodes[i].Current = nodes[i].Current && at >= 0 && members[at].State.Kind != cluster.Down
	}
	fromMs := v.period().FromMs
	return slices.DeleteFunc(nodes, func(h clusterquery.NodeHistory) bool { return h.Former && h.Hour.EndMs() < fromMs }), err
}

// series sends the data of the charts, the bands of the nodes, and the events.
func (v *view) series() error {
	w := cluster.ChartTextsIn(v.Words)
	s, err := clusterview.Recent(v.Request)
	if err != nil {
		return err
	}
	members := clusterview.Members(v.Request, s)
	for i := range members {
		if m := &members[i]; m.ID == s.Here.ID && m.State.Kind == cluster.Down { // it is out of the cluster, but it runs
			m.State.Kind = cluster.Degraded
		}
	}
	nodes, err := v.histories(members)
	if err != nil {
		return err
	}
	shown := v.fitted(v.period(), nodes)
	axis := series.NewAxis(shown.Period, v.Now.UnixMilli())
	data := chartData{Period: axis.Period, StepMs: axis.StepMs(), Live: shown.isLive()}
	data.Coverage, data.Note = v.lacking(members, nodes, shown)
	names := v.Ctx.Query("names")
	for _, m := range v.visibleMetrics() {
		if names == "" || strings.Contains(","+names+",", ","+m.Name+",") {
			lines := m.chart(w, shown, axis, nodes)
			var recent []series.Values
			if data.Live {
				recent = m.recentSamples(nodes)
			}
			lines.Hot = m.hotNodes(lines.Nodes, recent, data.StepMs)
			lines.Partial = data.Coverage != "" && m.Name != "failing" // the leader counts the instances of all nodes
			data.Series = append(data.Series, lines)
		}
	}
	if len(data.Series) == 0 {
		return fault.New(fault.Invalid, "unknown charts %.60q; omit names to get all", names)
	}
	v.addStories(&data, s, members, nodes)
	text, err := json.Marshal(data)
	if err != nil {
		return err
	}
	v.Ctx.Set(fiber.HeaderContentType, fiber.MIMEApplicationJSON)
	return page.Send(v.Ctx, text)
}

// addStories adds the nodes with their bands, and the events.
func (v *view) addStories(data *chartData, s *clusterview.State, members []cluster.Member, nodes []clusterquery.NodeHistory) {
	stored, note := v.storedEvents(data.FromMs)
	stories := storiesOf(nodes, members, stored.Events, s.Clustered, v.Now.UnixMilli())
	for i := range stories {
		x := &stories[i]
		data.Nodes = append(data.Nodes, chartNode{ID: x.ID, Name: x.DisplayName(), Number: x.member.Number, Band: x.band.within(data.Period)})
	}
	if data.Marks = v.marks(data.Period, stored, stories, v.openOutage(s)...); len(data.Marks) > maxMarks {
		data.Marks = data.Marks[:maxMarks]
		note = cmp.Or(note, cluster.ChartTextsIn(v.Words).EventsPartial)
	}
	data.Note = strings.TrimSpace(data.Note + " " + note)
}

// lacking says how many members the figures of a period cover, and names those whose samples don't reach its end. Both
// texts are "" if no member is missing.
func (v *view) lacking(members []cluster.Member, nodes []clusterquery.NodeHistory, shown period) (coverage, note string) {
	var names []string
	for _, m := range members {
		isCovered := func(h clusterquery.NodeHistory) bool {
			coversPast := !shown.isLive() && h.Hour.EndMs() >= shown.ToMs
			return h.ID == m.ID && (h.Current || coversPast)
		}
		if !slices.ContainsFunc(nodes, isCovered) {
			names = append(names, m.Name)
		}
	}
	if len(names) == 0 {
		return "", ""
	}
	w := cluster.ChartTextsIn(v.Words)
	return i18n.Fill(w.Coverage, v.Count(len(members)-len(names)), v.Count(len(members))), i18n.Fill(w.Lacking, strings.Join(names, ", "))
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
