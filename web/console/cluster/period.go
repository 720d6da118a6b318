package cluster

import (
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// The shortest period that a chart shows, and the age of the oldest values.
const (
	minPeriodMs = int64(30 * time.Second / time.Millisecond)
	maxAgeMs    = int64(24 * time.Hour / time.Millisecond)
)

// defaultRange names the period that charts show unless the address selects another one.
const defaultRange = "1h"

// period is the time that charts show. One with a name ends now, and moves on. The others were zoomed into.
type period struct {
	series.Period
	name, text string
}

func (p period) isLive() bool { return p.name != "" }

// query returns the parameters that select the period, and pairs of other names and values.
func (p period) query(more ...string) string {
	q := url.Values{"range": {p.name}}
	if !p.isLive() {
		q = url.Values{"from": {strconv.FormatInt(p.FromMs, 10)}, "to": {strconv.FormatInt(p.ToMs, 10)}}
	}
	for pair := range slices.Chunk(more, 2) {
		if pair[1] != "" {
			q.Set(pair[0], pair[1])
		}
	}
	return "?" + q.Encode()
}

func (v *view) livePeriods() []period {
	w := cluster.ChartTextsIn(v.Words)
	last := func(name, text string, d time.Duration) period {
		return period{series.Period{FromMs: v.Now.Add(-d).UnixMilli(), ToMs: v.Now.UnixMilli()}, name, text}
	}
	return []period{
		last("5m", w.Range5m, 5*time.Minute), last("15m", w.Range15m, 15*time.Minute),
		last("1h", w.Range1h, time.Hour), last("24h", w.Range24h, 24*time.Hour),
	}
}

// period returns the period in the address. The default is the last hour.
func (v *view) period() period {
	fromMs, _ := strconv.ParseInt(v.Ctx.Query("from"), 10, 64)
	toMs, _ := strconv.ParseInt(v.Ctx.Query("to"), 10, 64)
	if fromMs > 0 && toMs > fromMs {
		return v.fixedPeriod(fromMs, toMs)
	}
	all := v.livePeriods()
	named := func(name string) int { return slices.IndexFunc(all, func(p period) bool { return p.name == name }) }
	if i := named(v.Ctx.Query("range")); i >= 0 {
		return all[i]
	}
	return all[named(defaultRange)]
}

// fixedPeriod returns the nearest period that has a permitted length, and ends within the last day.
func (v *view) fixedPeriod(fromMs, toMs int64) period {
	lengthMs := min(max(toMs-fromMs, minPeriodMs), maxAgeMs)
	toMs = min(max(toMs, v.Now.UnixMilli()-maxAgeMs), v.Now.UnixMilli())
	p := series.Period{FromMs: toMs - lengthMs, ToMs: toMs}
	return period{Period: p, text: v.timeText(p.FromMs) + " – " + v.timeText(p.ToMs)}
}

// timeText returns the time of day, and the date unless it is today's.
func (v *view) timeText(ms int64) string {
	t := v.Local(ms)
	if t.Format(time.DateOnly) == v.Local(v.Now.UnixMilli()).Format(time.DateOnly) {
		return t.Format(time.TimeOnly)
	}
	return t.Format("01-02 15:04")
}

// fitted returns a live period without the time before the first sample of any node.
func (v *view) fitted(p period, nodes []clusterquery.NodeHistory) period {
	firstMs := p.ToMs - minPeriodMs
	for i := range nodes {
		if running := nodes[i].Running(); len(running) > 0 {
			firstMs = min(firstMs, running[0].FromMs+sampleMs) // a sample stands for the step before it
		}
	}
	w := cluster.ChartTextsIn(v.Words)
	switch {
	case !p.isLive():
		p.text = w.InPeriod
	case firstMs > p.FromMs:
		p.FromMs = firstMs
		p.text = i18n.Fill(w.Since, v.Local(firstMs).Format("15:04"))
	default:
		p.text = i18n.Fill(w.InRange, p.text)
	}
	return p
}

// periodTabs returns a link to each live period, and to the selected one if that is fixed.
func (v *view) periodTabs(selected period, address func(period) string) (tabs []components.Tab) {
	all := v.livePeriods()
	if !selected.isLive() {
		all = slices.Insert(all, 0, selected)
	}
	for _, p := range all {
		tabs = append(tabs, components.Tab{Href: address(p), Text: p.text, Current: p == selected})
	}
	return tabs
}

// zoomLinks returns the links that move and zoom a period. Those that would pass a limit have no address.
func (v *view) zoomLinks(p period, address func(period) string) []components.Tab {
	w := cluster.ChartTextsIn(v.Words)
	nowMs, halfMs := v.Now.UnixMilli(), (p.ToMs-p.FromMs)/2
	link := func(text string, possible bool, fromMs, toMs int64) components.Tab {
		if !possible {
			return components.Tab{Text: text}
		}
		return components.Tab{Href: address(v.fixedPeriod(fromMs, toMs)), Text: text}
	}
	return []components.Tab{
		link(w.Earlier, p.FromMs > nowMs-maxAgeMs, p.FromMs-halfMs, p.ToMs-halfMs),
		link(w.ZoomOut, 2*halfMs < maxAgeMs, p.FromMs-halfMs, p.ToMs+halfMs),
		link(w.ZoomIn, 2*halfMs > minPeriodMs, p.FromMs+halfMs/2, p.ToMs-halfMs/2),
		link(w.Later, p.ToMs < nowMs, p.FromMs+halfMs, p.ToMs+halfMs),
	}
}
