package activityview

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
)

// The number of rows on a page, in an expanded burst, and of the open incidents above them.
const (
	PageSize        = 30
	burstPageSize   = 50
	pinnedIncidents = 3
)

// IsPart reports whether a script asks only for views/activity.Region.
func IsPart(r *page.Request) bool { return r.Ctx.Get("Nacre-Part") != "" }

// periods are the values of the parameter "last". The first is the default.
var periods = [...]string{"1h", "24h", "168h", "720h"}

// feedKinds maps the event types in addresses of the former live feed to kinds of rows.
var feedKinds = map[string]ops.RowKind{
	"config": ops.RowChange, "gray": ops.RowChange, "request": ops.RowRequest, "service": ops.RowInstances, "instance": ops.RowInstances, "client": ops.RowClients, "server": ops.RowNode,
}

type panel struct {
	builder
	views.Panel
	query ops.ActivityQuery
	// search is nil if the filter only selects a scope. burst is the key of the burst whose changes are listed.
	search *rowSearch
	burst  string
	// aroundMs is the time at which the page opens, 0 for the newest rows.
	aroundMs int64
	// `filters` and `period` are the parameters that links keep.
	filters, period url.Values
}

// Panel returns the activity that q and the request's parameters select. `path` and `fixed` are the address of the page.
// It returns a `redirect` instead if a time was typed, so that the address means the same in every time zone.
func Panel(r *page.Request, q ops.ActivityQuery, path string, fixed url.Values) (_ views.Panel, redirect string, _ error) {
	w := views.TextsIn(r.Words)
	p := &panel{builder: builder{r, w}, Panel: views.Panel{Texts: w, Action: path}, query: q, filters: maps.Clone(fixed), period: url.Values{}}
	if path == page.PathActivity && r.CanWrite(auth.Resource{Namespace: r.Namespace, Kind: auth.Configs}) {
		p.RollBackAll = page.PathRollBack + "?" + url.Values{"ns": {r.Namespace}}.Encode()
	}
	p.IsWall = path == page.PathActivity && r.Ctx.Query("wall") != ""
	p.readFilters()
	if p.WallHref = p.address(); !p.IsWall {
		p.WallHref = p.address(url.Values{"wall": {"1"}})
	}
	if p.readPeriod() && p.Problem == "" {
		return p.Panel, p.address(p.period), nil
	}
	for _, values := range []url.Values{fixed, {"last": p.period["last"], "around": p.period["around"]}} {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if v := values.Get(name); v != "" {
				p.Hidden = append(p.Hidden, [2]string{name, v})
			}
		}
	}
	var err error
	if p.Problem == "" {
		if err = p.load(); fault.KindOf(err) == fault.Invalid {
			p.Problem, err = r.ErrorText(err), nil
		}
	}
	if p.Problem != "" {
		r.Ctx.Status(fiber.StatusBadRequest)
	}
	return p.Panel, "", err
}

// address returns the address of the page with its filters and more parameters.
func (p *panel) address(more ...url.Values) string {
	q := maps.Clone(p.filters)
	for _, values := range more {
		maps.Copy(q, values)
	}
	return p.Action + "?" + q.Encode()
}

func (p *panel) readFilters() {
	c, q := p.Ctx, &p.query
	if p.Filter = cmp.Or(c.Query("q"), c.Query("text")); c.Query("user") != "" {
		p.Filter += " user:" + page.QuoteSearch(c.Query("user"))
	}
	if p.Filter = strings.TrimSpace(p.Filter); p.Filter != "" {
		p.filters.Set("q", p.Filter)
	}
	p.burst = c.Query("burst")
	old, _, _ := strings.Cut(strings.ReplaceAll(c.Query("kinds"), ",", "."), ".")
	kind := cmp.Or(ops.RowKind(c.Query("kind")), feedKinds[old])
	if kind != "" {
		q.Kinds = []ops.RowKind{kind}
		p.filters.Set("kind", string(kind))
	}
	names := map[ops.RowKind]string{
		"": p.w.AllKinds, ops.RowChange: p.w.Changes, ops.RowIncident: p.w.Incidents, ops.RowInstances: p.w.Instances, ops.RowClients: p.w.Clients,
		ops.RowRequest: p.w.Requests, ops.RowRollout: p.w.Rollouts, ops.RowNode: p.w.Nodes,
	}
	for _, k := range append([]ops.RowKind{""}, ops.RowKinds...) {
		p.Kinds = append(p.Kinds, components.Option{Value: string(k), Text: names[k], Selected: k == kind})
	}
	if _, err := fmt.Sscanf(c.Query("before"), "%d-%d", &q.Before.Ms, &q.Before.NID); err != nil || q.Before.Ms < 0 {
		q.Before = config.ChangePosition{}
	}
}

// latestMs is the latest time that a period can have, in the year 2286.
const latestMs = 10_000_000_000_000

// readPeriod reads the parameters from and to, else around, else last. It reports whether a time was typed.
func (p *panel) readPeriod() (typed bool) {
	q, now := &p.query, p.Now.UnixMilli()
	read := func(name string) int64 {
		text := strings.TrimSpace(p.Ctx.Query(name))
		ms, err := strconv.ParseInt(text, 10, 64)
		if text == "" {
			return 0
		} else if err != nil {
			ms, _ = p.ParseTime(text)
			typed = true
		}
		if ms < latestMs/100 || ms > latestMs { // a small number is a typing error
			p.Problem = i18n.Fill(p.w.BadTime, short(text))
			return 0
		}
		p.period.Set(name, strconv.FormatInt(ms, 10))
		return ms
	}
	names := [...]string{p.w.LastHour, p.w.LastDay, p.w.LastWeek, p.w.LastMonth}
	for i, last := range periods {
		p.Periods = append(p.Periods, views.Link{Href: p.address(url.Values{"last": {last}}), Text: names[i]})
	}
	p.From, p.To = components.Field{Name: "from", Label: p.w.From, Placeholder: "14:05"}, components.Field{Name: "to", Label: p.w.To, Placeholder: p.w.Now}
	if from, to := read("from"), read("to"); from+to != 0 {
		q.FromMs, q.ToMs, p.Period = cmp.Or(from, to-time.Hour.Milliseconds()), to, i18n.Fill(p.w.Since, p.minute(from))
		if p.From.Value = p.Local(q.FromMs).Format(time.DateTime); to != 0 {
			p.To.Value, p.Period = p.Local(to).Format(time.DateTime), p.minute(q.FromMs)+" – "+p.minute(to)
		}
		if q.FromMs >= cmp.Or(to, now) {
			p.Problem = p.w.BadPeriod
		}
	} else if around := read("around"); around != 0 {
		p.aroundMs = around
		within := timeline.RelatedWithin.Milliseconds()
		q.FromMs, q.ToMs, p.Period = min(around, now)-within, around+within, i18n.Fill(p.w.Around, p.minute(around))
	} else {
		i := max(slices.Index(periods[:], p.Ctx.Query("last")), 0)
		if p.IsWall { // a quiet hour must not empty the screen
			i = max(i, 1)
		}
		length, _ := time.ParseDuration(periods[i])
		if q.FromMs, p.Period = now-length.Milliseconds(), names[i]; i > 0 {
			p.period.Set("last", periods[i])
		}
	}
	if p.Problem != "" {
		p.From.Value, p.To.Value = p.Ctx.Query("from"), p.Ctx.Query("to")
	}
	if q.ToMs > now {
		q.ToMs = 0
	}
	return typed
}

// minute formats a time without seconds, and without the date if it is today.
func (b builder) minute(ms int64) string {
	clock := b.Moment(ms).Clock
	return clock[:max(len(clock)-len(":00"), 0)]
}

// page reads one page of the rows that the filters select.
func (p *panel) page(q ops.ActivityQuery, most int) (ops.ActivityPage, error) {
	feed := ops.FeedQuery{ActivityQuery: q, Burst: p.burst}
	if p.search == nil {
		return p.Ops.Activity.Feed(p.Ctx.UserContext(), p.Caller(), feed, most)
	}
	feed.Search = p.search
	p.search.searchProgress = searchProgress{}
	found, err := p.Ops.Activity.Feed(p.Ctx.UserContext(), p.Caller(), feed, most)
	return found, cmp.Or(err, p.search.err)
}

func positionText(at config.ChangePosition) string { return fmt.Sprintf("%d-%d", at.Ms, at.NID) }

func isNewer(a, b config.ChangePosition) bool { return a.Ms > b.Ms || a.Ms == b.Ms && a.NID > b.NID }

func (p *panel) load() (err error) {
	if p.search, err = p.parseSearch(p.Filter, &p.query); err != nil {
		return err
	}
	q, size := p.query, PageSize
	if p.burst != "" {
		size = burstPageSize
		p.period.Set("burst", p.burst)
	}
	found, err := p.page(q, size)
	if err != nil {
		return err
	}
	if p.aroundMs != 0 && q.Before.Ms == 0 {
		if found, err = p.openAtTime(found); err != nil {
			return err
		}
	}
	found.Rows = withoutEchoes(found.Rows)
	if p.Rows, err = rowsWithin(p.Request, q.Namespace, found.Rows); err != nil {
		return err
	}
	for i := range p.Rows { // an incident above them has the button
		p.Rows[i].Urgent = p.Rows[i].Urgent && len(p.Focus) == 0
	}
	p.completeBursts(p.Rows, found, p.address())
	if q.Before.Ms != 0 && p.burst == "" {
		p.Newest = p.address(p.period)
	} else if q.ToMs == 0 && p.burst == "" {
		p.Socket = page.PathFeedSocket + "?kind=config,gray,request,rollout,incident"
	}
	if err := p.addWaysOn(found); err != nil {
		return err
	}
	isWholeFeed := p.Action == page.PathActivity && p.Socket != "" && p.Filter == "" && q.Kinds == nil && p.aroundMs == 0
	if p.IsWall || isWholeFeed {
		err = p.loadOpenIncidents(found.Rows)
	}
	if err != nil || p.IsWall || p.burst != "" {
		return err
	}
	series, err := p.Ops.Activity.Series(p.Ctx.UserContext(), p.Caller(), p.query)
	if err == nil && len(series.Healthy) > 0 {
		if p.Chart = p.chart(&series); series.FromMs > p.query.FromMs+series.StepMs {
			p.Chart.Start = i18n.Fill(p.w.NoDataBefore, p.minute(series.FromMs))
		}
	}
	return err
}

// addWaysOn adds the link to older rows or, if the period has none at all, to the last row before it.
func (p *panel) addWaysOn(found ops.ActivityPage) error {
	p.Empty = components.Empty{Icon: "feed", Title: p.w.None}
	if found.Stopped {
		p.Searched = i18n.Fill(p.w.Searched, p.Moment(found.Next.Ms).Clock)
	}
	if s := p.search; s != nil && s.isPartial && isNewer(s.completeTo, found.Next) {
		p.Searched = i18n.Fill(p.w.Searched, p.Moment(s.completeTo.Ms).Clock)
		if n := len(found.Rows); n > 0 && isNewer(s.completeTo, found.Rows[n-1].ChangePosition) {
			p.Searched += " " + p.w.OnlyNames
		}
		if isFull := found.Next.Ms != 0 && !found.Stopped; !isFull {
			found.Next, found.Stopped = s.completeTo, true
		}
	}
	if next := found.Next; next.Ms != 0 {
		p.Older = p.address(p.period, url.Values{"before": {positionText(next)}})
		p.OlderText = p.w.Older
		if found.Stopped {
			p.OlderText = p.w.SearchOn
		}
		p.Empty.Title = p.w.NoMatch
		return nil
	}
	if len(p.Rows)+len(p.Focus) > 0 || p.IsWall {
		return nil
	}
	q := p.query
	q.FromMs, q.ToMs, q.Before = 0, q.FromMs, config.ChangePosition{}
	earlier, err := p.page(q, 1)
	if len(earlier.Rows) > 0 {
		p.Empty.Action, p.Empty.Href = p.w.Previous, p.address(url.Values{"around": {strconv.FormatInt(earlier.Rows[0].Ms, 10)}})
	}
	return err
}

// loadOpenIncidents pins the open stories of the page's namespace, whatever the filters are. Their rows leave the list.
func (p *panel) loadOpenIncidents(listed []ops.ActivityRow) error {
	ctx := p.Ctx.UserContext()
	stories, _, err := p.Ops.Activity.Stories(ctx, p.Caller(), p.query.Namespace, math.MaxInt64, math.MaxInt)
	if err != nil {
		return err
	}
	rows := make([]ops.ActivityRow, min(len(stories), pinnedIncidents))
	for n := range rows {
		at := slices.IndexFunc(listed, func(x ops.ActivityRow) bool { return tells(&x, stories[n]) })
		if at < 0 {
			rows[n], err = p.Ops.Activity.RowOf(ctx, p.Caller(), stories[n])
			if err != nil {
				return err
			}
			continue
		}
		rows[n] = listed[at]
		listed = slices.Delete(listed, at, at+1)
		p.Rows = slices.Delete(p.Rows, at, at+1)
	}
	pinned, err := rowsWithin(p.Request, p.query.Namespace, rows)
	failing := slices.DeleteFunc(slices.Clone(p.Rows), func(r views.Row) bool { return !r.Failing })
	p.Open = &views.OpenIncidents{Title: p.w.NoneOpen, Bad: len(stories)+len(failing) > 0, Rows: pinned}
	if all := slices.Concat(stories...); len(all) > 0 {
		p.Open.Title = i18n.Fill(p.w.OpenCount, p.Count(len(stories)), outcomeview.StoryNames(p.Request, all))
	} else if len(failing) > 0 {
		p.Open.Title = i18n.Fill(p.w.FailingChanges, p.namesOf(failing, len(failing)))
	}
	return err
}

// tells reports whether a row is that of a story.
func tells(x *ops.ActivityRow, story ops.Story) bool {
	if x.Story != nil {
		return x.Story[0].SharesCause(&story[0].Incident)
	}
	return x.Incident != nil && x.Incident.Key == story[0].Key && x.Incident.StartMs == story[0].StartMs
}

// namesOf lists the names of the first rows. There are `total` in all.
func (b builder) namesOf(rows []views.Row, total int) string {
	var names []string
	for i := range rows[:min(len(rows), pinnedIncidents)] {
		names = append(names, short(rows[i].Name))
	}
	if total > len(names) {
		return i18n.Fill(b.w.AndOthers, strings.Join(names, ", "))
	}
	return strings.Join(names, ", ")
}
