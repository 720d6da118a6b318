package demo

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

const (
	// chartedPast is how far back the charts reach. It is a little more than their longest range.
	chartedPast = 25 * time.Hour
	// idleCPU is the CPU usage of a node while the shop is quiet, in percent.
	idleCPU = 3
	// idleRoundTrip is the response time between the nodes, in ms. A node measures it too seldom for the demo's past.
	idleRoundTrip = 0.8
	// syncsApart is the number of samples between the writes of an idle cluster, which records that it is running.
	syncsApart = 6
)

// pastCharts gives a node the time series of the demo's past. That past takes only seconds, so the node reads its metrics
// before each step of its clock. What happened in a step, such as a publish and its latency, goes into the sample of that
// time. Levels, such as the number of clients, last until the next reading. Only the idle load in between is made up.
type pastCharts struct {
	series.Backfill
	readings []reading
	// readAt is the machine's time of the last reading.
	readAt time.Time
}

// reading has the value of each source at a time of the node's clock.
type reading struct {
	at     time.Time
	values []float64
}

func newPastCharts(b series.Backfill) *pastCharts {
	for _, source := range b.Series.Sources() {
		source.Read() // rates and latencies cover the time since the previous reading
	}
	return &pastCharts{Backfill: b, readAt: clock.Mono()}
}

func isRate(s series.Source) bool { return s.Unit == series.PerSecond || s.Name == "cpu" }

func isLatency(s series.Source) bool {
	return strings.HasSuffix(s.Name, "_p50") || strings.HasSuffix(s.Name, "_p99")
}

// isDisturbed reports whether a level rises for a moment because the demo plays days within seconds. Holding such a value
// for minutes would show a problem that never was, so the charts get the lowest reading.
func isDisturbed(s series.Source) bool {
	return slices.Contains([]string{"findings", "outage", "behind"}, s.Name)
}

// read notes the values of all sources.
func (c *pastCharts) read(at time.Time) {
	elapsed := clock.Mono().Sub(c.readAt)
	c.readAt = clock.Mono()
	r := reading{at: at}
	for _, source := range c.Series.Sources() {
		value := source.Read()
		switch {
		case isRate(source): // the sample must have all events, also if a slow machine took longer than a sample for them
			value *= max(1, float64(elapsed)/float64(series.Step))
		case isLatency(source): // the step of the clock must not count as latency
			value = min(value, elapsed.Seconds()*1000)
		}
		r.values = append(r.values, value)
	}
	c.readings = append(c.readings, r)
}

// fill takes a last reading, and turns all readings into the samples up to `end`.
func (c *pastCharts) fill(end time.Time) {
	c.read(end)
	sources, lowest := c.Series.Sources(), c.lowest()
	clients := slices.IndexFunc(sources, func(s series.Source) bool { return s.Name == "clients" })
	count := int(min(end.Sub(c.readings[0].at), chartedPast) / series.Step)
	sample := make([]float64, len(sources))
	next := 0 // the first reading that is in no sample yet
	for n := count; n >= 0; n-- {
		at := end.Add(-time.Duration(n) * series.Step)
		var within []reading
		for ; next < len(c.readings) && !c.readings[next].at.After(at); next++ {
			if at.Sub(c.readings[next].at) < series.Step {
				within = append(within, c.readings[next])
			}
		}
		levels := c.readings[next-1].values
		for i, source := range sources {
			switch {
			case isRate(source):
				sample[i] = idleRate(source, levels[clients]) + sumOf(within, i)
			case isLatency(source):
				sample[i] = peakOf(within, i)
				isIdleSync := strings.HasPrefix(source.Name, "fsync_") && n%syncsApart == 0
				if isIdleSync && math.IsNaN(sample[i]) {
					sample[i] = vary(lowest[i], .2)
				}
			case source.Name == "round_trip":
				sample[i] = vary(idleRoundTrip, .25)
			case isDisturbed(source):
				sample[i] = lowest[i]
			default:
				sample[i] = levels[i]
			}
		}
		c.Series.Append(at, sample)
	}
}

// lowest returns the lowest reading of each source, or NaN if it never had a value.
func (c *pastCharts) lowest() []float64 {
	lowest := make([]float64, len(c.Series.Sources()))
	for i := range lowest {
		lowest[i] = float64(valuesOf(c.readings, i).Min())
	}
	return lowest
}

func valuesOf(readings []reading, source int) (values series.Values) {
	for _, r := range readings {
		values = append(values, series.Value(r.values[source]))
	}
	return values
}

func peakOf(readings []reading, source int) float64 { return float64(valuesOf(readings, source).Max()) }

func sumOf(readings []reading, source int) float64 {
	return float64(append(valuesOf(readings, source), 0).Sum())
}

// idleRate returns the value of a rate while nothing happens on a node with that many connections of clients.
func idleRate(s series.Source, clients float64) float64 {
	switch s.Name {
	case "requests":
		return vary(clients/syncInterval.Seconds(), .1)
	case "cpu":
		return vary(idleCPU, .2)
	}
	return 0
}

// vary returns a random value that differs from `value` by at most a fraction.
func vary(value, fraction float64) float64 { return value * (1 + fraction*(2*rand.Float64()-1)) }

// chartsHandover holds back a node's own sampling while the demo plays its past.
type chartsHandover struct {
	// opened passes the node's charts to the demo. The demo closes `filled` when the node may take its own samples.
	opened chan *pastCharts
	filled chan struct{}
}

// hold is the node's side. It returns when the node's first own sample is due, or ctx ends.
func (h chartsHandover) hold(ctx context.Context, b series.Backfill) {
	h.opened <- newPastCharts(b)
	select {
	case <-h.filled:
		sleep(ctx, series.Step)
	case <-ctx.Done():
	}
}
