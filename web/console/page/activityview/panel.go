package activityview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/excerpt"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/features/activity"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// The number of rows on a page, and in an expanded burst.
const (
	PageSize      = 30
	burstPageSize = 50
)

// IsPart reports whether a script asks only for views/activity.Region.
func IsPart(r *page.Request) bool { return r.Ctx.Get("Nacre-Part") != "" }

type panel struct {
	builder
	views.Panel
	query ops.ActivityQuery
	// search is nil if the filter only selects a scope. burst is the key of the burst whose changes are listed.
	search *rowSearch
	burst  string
	// atMs is the time at which the page opens, 0 for the newest rows.
	atMs int64
	// `filters` and `period` are the parameters that links keep.
	filters, period url.Values
}

// Panel returns the activity that the request's parameters select.
// It returns a `redirect` instead if a time was typed, so that the address means the same in every time zone.
func Panel(r *page.Request) (_ views.Panel, redirect string, _ error) {
	p, fixed := newPanel(r), r.ScopeQuery()
	if r.CanWrite(auth.Resource{Namespace: r.Namespace, Kind: auth.Configs}) {
		p.RollBackAll = page.PathRollBack + "?" + url.Values{"ns": {r.Namespace}}.Encode()
	}
	p.IsWall = r.Ctx.Query("wall") != ""
	if p.IsWall {
		p.WallHref = p.address()
	} else {
		p.WallHref = p.address(url.Values{"wall": {"1"}})
	}
	if p.readPeriod() && p.Problem == "" {
		return p.Panel, p.address(p.period), nil
	}
	for _, values := range []url.Values{fixed, {"last": p.period["last"], "around": p.period["around"], "at": p.period["at"]}} {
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

// newPanel returns an empty panel with the filters of the request.
func newPanel(r *page.Request) *panel {
	p := &panel{
		builder: newBuilder(r), Panel: views.Panel{Texts: views.TextsIn(r.Words), Parts: &r.Words.Parts},
		query: ops.ActivityQuery{Namespace: r.Scope()}, filters: r.ScopeQuery(), period: url.Values{},
	}
	p.readFilters()
	return p
}

// address returns the address of the page with its filters and more parameters.
func (p *panel) address(more ...url.Values) string {
	q := maps.Clone(p.filters)
	for _, values := range more {
		maps.Copy(q, values)
	}
	return page.PathActivity + "?" + q.Encode()
}

func (p *panel) readFilters() {
	c, q := p.Ctx, &p.query
	if p.Filter = strings.TrimSpace(c.Query("q")); p.Filter != "" {
		p.filters.Set("q", p.Filter)
	}
	p.burst = c.Query("burst")
	kind := ops.RowKind(c.Query("kind"))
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

// readPeriod reads the parameters from and to, else around or at, else last. It reports whether a time was typed.
func (p *panel) readPeriod() (typed bool) {
	q, now := &p.query, p.Now.UnixMilli()
	read := func(name string) int64 {
		text := strings.TrimSpace(p.Ctx.Query(name))
		ms, err := strconv.ParseInt(text, 10, 64)
		if text == "" {
			return 0
		} else if err != nil {
			ms, _ = p.ParseTime(text)
			if _, err := time.Parse(time.DateOnly, text); err == nil && name == "to" { // a range of days includes its last one
				ms = p.Local(ms).AddDate(0, 0, 1).UnixMilli()
			}
			typed = true
		}
		if ms < latestMs/100 || ms > latestMs { // a small number is a typing error
			p.Problem = i18n.Fill(p.w.BadTime, excerpt.Shorten(text, 32))
			return 0
		}
		p.period.Set(name, strconv.FormatInt(ms, 10))
		return ms
	}
	p.From, p.To = components.Field{Name: "from", Label: p.w.From, Placeholder: "14:05"}, components.Field{Name: "to", Label: p.w.To, Placeholder: p.w.Now}
	last, _ := clock.ParseDuration(p.Ctx.Query("last"))
	switch from, to, atMs := read("from"), read("to"), cmp.Or(read("around"), read("at")); {
	case from+to != 0:
		q.FromMs, q.ToMs = from, to
		p.From.Value, p.To.Value = p.typed(from), p.typed(to)
		p.period.Del("around")
		p.period.Del("at")
		if from >= cmp.Or(to, now) {
			p.Problem = p.w.BadPeriod
		}
	case atMs != 0:
		p.atMs, q.ToMs = atMs, atMs+timeline.RelatedWithin.Milliseconds()
	case last > 0:
		q.FromMs = max(now-last.Milliseconds(), 0)
		p.period.Set("last", p.Ctx.Query("last"))
	}
	p.Period = p.periodName()
	if p.Problem != "" {
		p.From.Value, p.To.Value = p.Ctx.Query("from"), p.Ctx.Query("to")
	}
	if q.ToMs > now {
		q.ToMs = 0
	}
	return typed
}

// typed formats a time for a field. It returns "" for 0.
func (p *panel) typed(ms int64) string {
	if ms == 0 {
		return ""
	}
	return p.Local(ms).Format(time.DateTime)
}

// periodName says which part of the past the page shows. It returns "" for the newest rows.
func (p *panel) periodName() string {
	switch q := &p.query; {
	case p.atMs != 0:
		return i18n.Fill(p.w.Around, p.minute(p.atMs))
	case q.FromMs != 0 && q.ToMs != 0:
		return p.minute(q.FromMs) + " – " + p.minute(q.ToMs)
	case q.FromMs != 0:
		return i18n.Fill(p.w.Since, p.minute(q.FromMs))
	case q.ToMs+q.Before.Ms != 0:
		return i18n.Fill(p.w.Until, p.minute(cmp.Or(q.Before.Ms, q.ToMs)))
	}
	return ""
}

// page reads one page of the rows that the filters select.
func (p *panel) page(q ops.ActivityQuery, most int) (ops.ActivityPage, error) {
	feed := activity.Query{ActivityQuery: q, Burst: p.burst, ShownMs: p.atMs}
	if p.search == nil {
		return activity.Feed(p.Ctx.UserContext(), p.Ops, p.Caller(), feed, most)
	}
	feed.Search = p.search
	p.search.searchProgress = searchProgress{}
	found, err := activity.Feed(p.Ctx.UserContext(), p.Ops, p.Caller(), feed, most)
	return found, cmp.Or(err, p.search.err)
}

// The values of the parameter "match", which says where a search looks for words.
const (
	matchNames = "names"
	matchAll   = "all"
)

// searchNamesFirst reads the page. A search for words first tries the names, authors and comments of changes, until `names`
// ends. Only if that finds no change does it compare contents, which is slow and covers less of the history.
func (p *panel) searchNamesFirst(names context.Context, size int) (ops.ActivityPage, error) {
	match := p.Ctx.Query("match")
	wantsChanges := p.query.Kinds == nil || p.query.Kinds[0] == ops.RowChange
	if p.search == nil || p.search.longestWord == "" || !wantsChanges {
		return p.page(p.query, size)
	}
	if match != matchAll {
		p.search.names = names
		found, err := p.page(p.query, size)
		hasChange := slices.ContainsFunc(found.Rows, func(r ops.ActivityRow) bool { return r.Changes != nil })
		if err != nil || hasChange || match == matchNames {
			p.SearchKeys = p.address(p.period, url.Values{"match": {matchAll}})
			p.period.Set("match", matchNames)
			return found, err
		}
		p.search.names, p.search.needsContents = nil, len(found.Rows) == 0 && !p.mayBeOutsideNames(p.search.words)
	}
	p.period.Set("match", matchAll)
	return p.page(p.query, size)
}

func positionText(at config.ChangePosition) string { return fmt.Sprintf("%d-%d", at.Ms, at.NID) }

func isNewer(a, b config.ChangePosition) bool { return a.Ms > b.Ms || a.Ms == b.Ms && a.NID > b.NID }

func (p *panel) load() (err error) {
	if p.search, err = p.parseSearch(p.Filter, &p.query); err != nil {
		return err
	}
	p.isSearched = p.search.keyTest()
	q, size := p.query, PageSize
	if p.burst != "" {
		size = burstPageSize
		p.period.Set("burst", p.burst)
	}
	names, cancel := p.WithTimeout(p.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	found, err := p.searchNamesFirst(names, size)
	if err != nil {
		return err
	}
	isFirstPage := q.Before.Ms == 0 && p.burst == ""
	if p.atMs != 0 && isFirstPage {
		if found, err = p.openAtTime(found); err != nil {
			return err
		}
	}
	if p.atMs != 0 && isFirstPage && p.Ctx.Query("around") != "" {
		if err := p.explainIncidents(); err != nil {
			return err
		}
	}
	if isFirstPage && q.ToMs == 0 {
		p.Socket = page.PathFeedSocket + "?kind=config,gray,request,rollout,incident"
	}
	p.Newest = p.address()
	p.addOlderLink(found)
	if p.IsWall || !p.isNarrowed() {
		return p.addRowsWithFailures(found)
	}
	p.Rows, err = p.feedRows(q, found, p.address(), p.atMs)
	for i := range p.Rows {
		if len(p.Focus) > 0 { // the incident above them has the button
			withoutUrgency(&p.Rows[i])
		}
	}
	return err
}

// isNarrowed reports whether a filter or a period is set.
func (p *panel) isNarrowed() bool { return p.Filter+p.Period != "" || p.query.Kinds != nil }

// addRowsWithFailures fills the feed with the rows in `found`. Failures that are still open go to the top, and are added if
// `found` lacks them.
func (p *panel) addRowsWithFailures(found ops.ActivityPage) (err error) {
	var names string
	if found.Rows, names, err = p.addOpenStories(found.Rows); err != nil {
		return err
	}
	rows, err := p.feedRows(p.query, found, p.address(), 0)
	p.Rows = p.failingFirst(rows, names)
	return err
}

// addOlderLink adds the link to the feed's next page, if there is one, and sets the message for an empty page. If the user's
// text search has stopped early, it also adds a note that says how far back the feed was searched.
func (p *panel) addOlderLink(found ops.ActivityPage) {
	var notes []string
	searchedTo := config.ChangePosition{}
	if found.Stopped && p.Filter != "" {
		searchedTo = found.Next
	}
	if s := p.search; s != nil && s.isPartial && isNewer(s.completeTo, found.Next) {
		searchedTo = s.completeTo
		if n := len(found.Rows); n > 0 && isNewer(s.completeTo, found.Rows[n-1].ChangePosition) {
			notes = append(notes, p.w.OnlyNames)
		}
		if isFull := found.Next.Ms != 0 && !found.Stopped; !isFull {
			found.Next = s.completeTo
		}
	}
	if searchedTo.Ms != 0 {
		notes = slices.Insert(notes, 0, i18n.Fill(p.w.Searched, p.minute(searchedTo.Ms)))
	}
	if found.EventsFromMs > searchedTo.Ms {
		notes = append(notes, i18n.Fill(p.w.EventsSearched, p.minute(found.EventsFromMs)))
	}
	p.Searched = strings.Join(notes, " ")
	p.Empty = components.Empty{Icon: "feed", Title: p.w.None}
	if found.Next.Ms != 0 {
		p.Older = p.address(p.period, url.Values{"before": {positionText(found.Next)}})
		p.Empty.Title = p.w.NoMatch
	} else if p.isNarrowed() {
		p.Empty.Title = p.w.NoneFound
	}
}
