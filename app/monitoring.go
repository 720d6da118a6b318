package app

import (
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

// monitoring reads the state of all other parts: for checks.go, metrics.go and the charts of timeseries.go.
type monitoring struct {
	*edges
	keyFiles  *keyFiles
	series    *series.Series
	processes processCounts
}

func newMonitoring(e *edges) *monitoring {
	m := &monitoring{edges: e, keyFiles: newKeyFiles(e.settings)}
	m.metrics.AddSources(m.metricSources())
	m.series = m.openSeries()
	return m
}
