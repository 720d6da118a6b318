package cluster

import (
	"fmt"
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
)

func TestTotalsCombineNodes(t *testing.T) {
	const startMs = 1_800_000_000_000
	w := &cluster.ChartTexts{Total: "total", Slowest: "slowest", Lowest: "lowest", Now: "now", Peak: "peak"}
	all := metrics(w)
	for name, want := range map[string]string{
		"requests":    "[111 22 NaN] 23 now",
		"publishes":   "[555 110 15] 680 in 10 s",
		"publish_p99": "[100 20 NaN] 100 peak",
		"disk_free":   "[1 2 NaN] 3 now",
	} {
		node := func(current bool, offsetMs int64, values ...series.Value) (h clusterquery.NodeHistory) {
			h.Current = current
			h.Hour = series.Table{StartMs: startMs + offsetMs, StepMs: 5000, Lines: []series.Line{{Name: name, Values: values}}}
			return h
		}
		// The last sample of the second node is on its way. The third has died, and the fourth was never reached.
		nodes := []clusterquery.NodeHistory{node(true, 100, 1, 2, 3), node(true, 4900, 10, 20), node(false, 2000, 100), {}}
		m := all[slices.IndexFunc(all, func(m metric) bool { return m.Name == name })]
		shown := period{series.Period{FromMs: startMs + 4000, ToMs: startMs + 14_000}, "10s", "in 10 s"}
		lines := m.lines(series.NewAxis(shown.Period, shown.ToMs), nodes)
		figure, label := m.figure(w, shown, &lines, nodes)
		if got := fmt.Sprintf("%v %v %s", lines.Values, figure, label); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
		if dead := lines.Nodes[2]; dead[0].Missing() || !dead[1].Missing() {
			t.Errorf("%s: the dead node has %v", name, dead)
		}
	}
}
