package activityview

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// minBars is the number of bars that a chart shows even without data.
const minBars = 4

// fit drops the first bars while they have nothing to show, because a new server has no past.
func fit(s *ops.HealthSeries) {
	for len(s.Healthy) > minBars && s.Healthy[0] < 0 {
		nextMs := s.FromMs + s.StepMs
		if slices.ContainsFunc(s.Changes, func(ms int64) bool { return ms < nextMs }) {
			return
		}
		s.FromMs = nextMs
		s.Healthy = s.Healthy[1:]
	}
}

// skipWarmUp drops the bars of a new server before its first instances, which would look like an outage.
func skipWarmUp(s *ops.HealthSeries) {
	first := slices.IndexFunc(s.Healthy, func(n int) bool { return n > 0 })
	if first <= 0 || s.Healthy[0] >= 0 {
		return
	}
	first = min(first, max(len(s.Healthy)-minBars, 0))
	fromMs := s.FromMs + int64(first)*s.StepMs
	if slices.ContainsFunc(s.Incidents, func(i *timeline.Incident) bool { return i.StartMs < fromMs }) {
		return
	}
	s.FromMs, s.Healthy = fromMs, s.Healthy[first:]
	s.Changes = slices.DeleteFunc(s.Changes, func(ms int64) bool { return ms < fromMs })
}

// barStart returns when a bar begins, or when the last one ends. A bar has the lowest number of its step, so its edges
// follow the incidents. Otherwise a failure would be drawn before its cause, and after its recovery.
func barStart(s *ops.HealthSeries, bar int) int64 {
	edgeMs := s.FromMs + int64(bar)*s.StepMs
	switch {
	case bar == 0:
	case bar == len(s.Healthy) || s.Healthy[bar] > s.Healthy[bar-1]:
		return cmp.Or(recoveryBefore(s, edgeMs), edgeMs)
	case s.Healthy[bar] >= 0 && s.Healthy[bar] < s.Healthy[bar-1]:
		for _, i := range slices.Backward(s.Incidents) {
			if i.StartMs >= edgeMs && i.StartMs < edgeMs+s.StepMs {
				return i.StartMs
			}
		}
	}
	return edgeMs
}

// recoveryBefore returns when the last incident of the step before a time ended, 0 if there is none or one lasts longer.
func recoveryBefore(s *ops.HealthSeries, edgeMs int64) (endMs int64) {
	for _, i := range s.Incidents {
		switch {
		case i.StartMs >= edgeMs:
		case i.EndMs == 0 || i.EndMs >= edgeMs:
			return 0
		case i.EndMs >= edgeMs-s.StepMs:
			endMs = max(endMs, i.EndMs)
		}
	}
	return endMs
}

// LastHour returns the chart of a namespace ("" for all) for a page about something else, or nil if it can't be read.
func LastHour(ctx context.Context, r *page.Request, namespace string) *views.Chart {
	p := &panel{builder: builder{r, views.TextsIn(r.Words)}}
	p.query = ops.ActivityQuery{Namespace: namespace, FromMs: r.Now.Add(-time.Hour).UnixMilli()}
	if !r.Caller().MaySome(auth.View, auth.Resource{Namespace: namespace}) {
		return nil
	}
	series, err := r.Ops.Activity.Series(ctx, r.Caller(), p.query)
	if err != nil {
		return nil
	}
	skipWarmUp(&series)
	c := p.chart(&series)
	c.Title = p.w.LastHour
	if series.FromMs > p.query.FromMs+series.StepMs {
		c.Title = i18n.Fill(p.w.Since, p.minute(series.FromMs))
	}
	return c
}

func (p *panel) chart(s *ops.HealthSeries) *views.Chart {
	if p.query.ToMs == 0 {
		fit(s)
	}
	length, highest := s.StepMs*int64(len(s.Healthy)), max(slices.Max(s.Healthy), s.Latest)
	number := func(f float64) string { return strconv.FormatFloat(f, 'f', 1, 64) }
	x := func(ms int64) float64 { return 1000 * float64(min(max(ms-s.FromMs, 0), length)) / float64(length) }
	c := &views.Chart{
		FromMs: strconv.FormatInt(s.FromMs, 10), ToMs: strconv.FormatInt(s.FromMs+length, 10), Zoom: p.address(),
		Label: i18n.Fill(p.w.ChartLabel, p.minute(s.FromMs), p.minute(s.FromMs+length)), Healthy: p.w.Healthy, Highest: p.w.NoData,
	}
	if highest >= 0 {
		c.Highest = i18n.Fill(p.w.Highest, p.Words.Time.For(time.Duration(s.StepMs)*time.Millisecond), p.Count(max(highest, 1)))
	}
	if s.Latest >= 0 {
		c.Healthy = i18n.Fill(p.w.HealthyNow, p.Count(s.Latest))
	}
	if s.Latest >= 0 && barStart(s, len(s.Healthy)) < p.Now.UnixMilli() { // a recovery within the last step
		s.Healthy = append(s.Healthy, s.Latest)
	}
	for i, n := range s.Healthy {
		from, to := barStart(s, i), min(barStart(s, i+1), p.Now.UnixMilli())
		height := max(96*float64(n)/float64(max(highest, 1)), 1)
		bar := views.Span{X: number(x(from)), Width: number(max(x(to)-x(from), 0)), Title: p.minute(from) + "  " + i18n.Fill(p.w.HealthyTo, p.Count(n))}
		if n < 0 {
			bar.Unknown, bar.Title, height = true, p.minute(from)+"  "+p.w.NoData, 96
		}
		bar.Y, bar.Height = number(100-height), number(height)
		c.Bars = append(c.Bars, bar)
		if n >= 0 {
			command := "L"
			if i == 0 || s.Healthy[i-1] < 0 {
				command = "M"
			}
			c.Level += command + bar.X + " " + bar.Y + "h" + bar.Width
		}
	}
	shaded := len(s.Incidents)
	for n := len(s.Incidents) - 1; n >= 0; n-- { // oldest first; overlapping ones are shaded once
		i := s.Incidents[n]
		from, to := x(i.StartMs), x(cmp.Or(i.EndMs, p.Now.UnixMilli()))
		if shaded < len(s.Incidents) {
			from = max(from, x(cmp.Or(s.Incidents[shaded].EndMs, p.Now.UnixMilli())))
		}
		if to-from >= 1 || shaded == len(s.Incidents) || from == x(i.StartMs) && from-x(s.Incidents[shaded].StartMs) > 3 {
			shaded, c.Incidents = n, append(c.Incidents, views.Span{X: number(from), Width: number(max(to-from, 3)), Title: i.Key.Name})
		}
	}
	for _, ms := range s.Changes {
		c.Changes = append(c.Changes, number(min(x(ms), 999)))
	}
	if c.Changes = slices.Compact(c.Changes); s.ChangesFromMs > p.query.FromMs {
		c.Note = i18n.Fill(p.w.MarkedSince, p.minute(s.ChangesFromMs))
	}
	for i := range int64(5) {
		ms := s.FromMs + i*length/4
		if length < 20*timeline.MinuteMs { // a rounded time would be visibly off
			c.Ticks = append(c.Ticks, p.Moment(ms).Clock)
		} else {
			c.Ticks = append(c.Ticks, p.minute(ms))
		}
	}
	return c
}
