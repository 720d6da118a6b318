package cluster

import (
	"fmt"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

const startMs = 1_800_000_000_000

// history returns a node whose samples of a metric begin at an offset from startMs.
func history(m *metric, current bool, offsetMs int64, values ...series.Value) (h clusterquery.NodeHistory) {
	h.Current = current
	h.Hour = series.Table{StartMs: startMs + offsetMs, StepMs: 5000, Lines: []series.Line{{Name: m.Name, Values: values}, {Name: m.totalOf, Values: values}}}
	return h
}

func TestTotalsCombineNodes(t *testing.T) {
	w := cluster.ChartTextsIn(i18n.All[0])
	all := metrics(w)
	for name, want := range map[string]string{
		"requests":    "[111 22 23 23] 23 ",
		"publishes":   "[555 110 15] 680 in 10 s",
		"publish_p99": "[100 20 3] 100 peak",
		"disk_free":   "[1 2 3 3] 3 ",
	} {
		m := &all[slices.IndexFunc(all, func(m metric) bool { return m.Name == name })]
		// The last sample of the second node is on its way. The third has died, and the fourth was never reached.
		nodes := []clusterquery.NodeHistory{history(m, true, 100, 1, 2, 3), history(m, true, 4900, 10, 20), history(m, false, 2000, 100), {}}
		shown := period{series.Period{FromMs: startMs + 4000, ToMs: startMs + 14_000}, "10s", "in 10 s"}
		c := m.chart(w, shown, series.NewAxis(shown.Period, shown.ToMs), nodes)
		if got := fmt.Sprintf("%v %v %s", c.Values, c.Figure, c.Label); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
		if dead := c.Nodes[2]; dead[0].Missing() || !dead[1:].Max().Missing() {
			t.Errorf("%s: the dead node has %v", name, dead)
		}
	}
}

// Each number must be what a reader finds in the lines that are drawn, from a server's first sample on.
func TestFiguresAgreeWithTheirLines(t *testing.T) {
	w := cluster.ChartTextsIn(i18n.All[0])
	for _, m := range metrics(w) {
		for _, count := range []int{1, 2, 3, 7, 12, 700} {
			// The values jump in the last sample, which only the first node has delivered.
			values := append(slices.Repeat(series.Values{1}, count-1), 14)
			nodes := []clusterquery.NodeHistory{history(&m, true, 100, values...), history(&m, true, 3000, values[:count-1]...)}
			nowMs := startMs + int64(count)*5000 - 1000
			shown := period{Period: series.Period{FromMs: min(startMs, nowMs-minPeriodMs), ToMs: nowMs}, name: "1h"}
			c := m.chart(w, shown, series.NewAxis(shown.Period, nowMs), nodes)
			drawn := []series.Values{c.Values}
			if m.PerNode {
				drawn = c.Nodes
			}
			var read series.Values
			for _, line := range drawn {
				switch m.Unit {
				case cluster.Events:
					read = append(read, line.Sum())
				case cluster.Latency:
					read = append(read, line.Max())
				default:
					read = append(read, line[len(line)-1])
				}
			}
			if want := m.total(read); c.Figure != want {
				t.Errorf("%s after %d samples: the number is %v, but the chart shows %v", m.Name, count, c.Figure, want)
			}
			if m.Total != w.Lowest && c.Figure < 14 {
				t.Errorf("%s after %d samples: %v lacks the last sample", m.Name, count, c.Figure)
			}
		}
	}
}

func TestOverlappingIncidentsAreOneBand(t *testing.T) {
	v := &view{&page.Request{Format: page.Format{Words: i18n.All[0]}}}
	var incidents []*timeline.Incident
	add := func(name string, fromMs, toMs int64) {
		i := &timeline.Incident{StartMs: fromMs, EndMs: toMs}
		i.Key.Name = name
		incidents = slices.Insert(incidents, 0, i)
	}
	add("stock", 10, 50)
	add("orders", 20, 30)
	add("search", 60, 70)
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		add(name, 80, 0)
	}
	var got []string
	for _, m := range v.incidentMarks(incidents, 100) {
		got = append(got, fmt.Sprint(m.FromMs, "-", m.ToMs, " ", m.Text, " ", m.Detail, " ", m.Open))
	}
	want := []string{"10-50 Incidents orders, stock false", "60-70 Incident search false", "80-100 Incidents a, b, c, d, 2 more true"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
