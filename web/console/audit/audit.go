// Package audit implements the audit log page.
package audit

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	views "github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// Section is the console section for the audit log.
var Section = page.Section{
	Path: page.PathAudit, Title: func(w *i18n.Words) string { return views.TextsIn(w).Title },
	Icon: "audit", In: page.PathActivity, Scoped: true, Access: page.Admins, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(page.PathAudit, on((*view).list))
}

type view struct{ *page.Request }

const (
	// apiAudit is the path of the API that exports the log.
	apiAudit = "/nacre/v1/audit"
	// auditRows is the number of entries per page.
	auditRows = 100
	// maxRefreshTime is a threshold: if the query takes longer, open pages refresh less often.
	maxRefreshTime = 100 * time.Millisecond
	// hashShown is the number of characters shown of a hash.
	hashShown = 12
)

// list shows the audit log entries of all nodes, newest first.
func (v *view) list() error {
	w := views.TextsIn(v.Words)
	get := func(name string) string { return strings.TrimSpace(v.Ctx.Query(name)) }
	f := audit.Filter{Actor: get("actor"), Action: get("action"), Namespace: v.Scope(), Text: get("text"), Result: get("result")}
	m := views.List{
		Page: v.Frame(w.Title, page.PathAudit), Texts: w, Actor: f.Actor, Text: f.Text,
		Actions: actionOptions(w, f.Action), Live: clients.Refresh{URL: v.Here(), IntervalMs: page.PaceCalm},
		Results: page.Select(f.Result, components.Option{Text: w.AllResults}, components.Option{Value: audit.Done, Text: w.Success},
			components.Option{Value: audit.Refused, Text: w.DeniedResult}, components.Option{Value: audit.Unknown, Text: w.Unconfirmed}),
	}
	m.From, f.FromMs = v.parseDay(get("from"), 0)
	m.To, f.ToMs = v.parseDay(get("to"), 1)
	m.Period = periodName(w, m.From, m.To)
	m.CSV, m.JSONLines = exportURLs(f)
	switch {
	case v.Ops.Nodes.SingleNode():
	case get("nodes") != "":
		m.ShowNodes, m.ToggleNodes = true, views.Link{Text: w.HideNodes, Href: v.address("nodes", "")}
	default:
		m.ToggleNodes = views.Link{Text: w.ShowNodes, Href: v.address("nodes", "1")}
	}
	next, began := v.Ctx.Query("next"), clock.Mono()
	found, err := v.Ops.Nodes.Audit(v.Ctx.UserContext(), v.Caller(), f, next, auditRows)
	if err != nil {
		return err
	}
	m.Live.MissingNodes = v.AbsentNodes(found.Missing)
	if took := clock.Mono().Sub(began); took > maxRefreshTime { // limits the load caused by open pages
		m.Live.IntervalMs = strconv.FormatInt(30*took.Milliseconds(), 10)
	}
	m.Days = v.days(found.Rows)
	if next != "" {
		m.Newest = v.address("next", "")
	}
	switch {
	case found.Next != "":
		m.Older = v.address("next", found.Next)
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.SearchOlder}
	case f != audit.Filter{} || next != "":
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.Searched, Href: page.PathAudit + "?all=1", Action: w.ShowAll}
	default:
		m.Empty = components.Empty{Icon: "history", Title: w.None, Text: w.NoneText}
	}
	m.VerifyHref = v.address("verify", "1")
	if get("verify") != "" && v.Ctx.Get(components.HeaderAutoRefresh) == "" { // automatic refreshes only update the list
		if err := v.verify(&m.Verification); err != nil {
			return err
		}
	}
	return v.Render(views.ListPage(m))
}

// address returns the address of this page with another value of a parameter. The value "" removes the parameter.
func (v *view) address(name, value string) string {
	q, _ := url.ParseQuery(string(v.Ctx.Request().URI().QueryString())) // invalid parameters are dropped
	q.Del("verify")
	q.Del(name)
	if value != "" {
		q.Set(name, value)
	}
	return page.PathAudit + "?" + q.Encode()
}

// exportURLs returns the addresses that export the entries that a filter selects.
func exportURLs(f audit.Filter) (csv, jsonLines string) {
	q := url.Values{}
	for name, value := range map[string]string{"actor": f.Actor, "action": f.Action, "namespace": f.Namespace,
		"text": f.Text, "result": f.Result, "from": msText(f.FromMs), "to": msText(f.ToMs)} {
		if value != "" {
			q.Set(name, value)
		}
	}
	q.Set("format", "jsonl")
	jsonLines = apiAudit + "?" + q.Encode()
	q.Set("format", "csv")
	q.Set("bom", "true")
	return apiAudit + "?" + q.Encode(), jsonLines
}

// periodName names the days between two dates. A date is "" for no limit.
func periodName(w *views.Texts, from, to string) string {
	switch {
	case from == to:
		return cmp.Or(from, w.AnyDay)
	case to == "":
		return i18n.Fill(w.Since, from)
	case from == "":
		return i18n.Fill(w.Until, to)
	}
	return from + " – " + to
}

// parseDay parses a date and adds a number of days to it. It returns the original text and the start of the
// resulting day as Unix time in ms. For invalid dates it returns "" and 0.
func (v *view) parseDay(text string, later int) (string, int64) {
	day, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return "", 0
	}
	start, _ := clock.InZone(day.AddDate(0, 0, later), v.Zone)
	return text, start.UnixMilli()
}

func msText(ms int64) string {
	if ms == 0 {
		return ""
	}
	return strconv.FormatInt(ms, 10)
}

// actionOptions returns the options of the action filter: all action kinds, plus `chosen` if it isn't one of them.
func actionOptions(w *views.Texts, chosen string) []components.Option {
	all := []components.Option{{Text: w.AllActions}}
	for _, k := range w.Kinds() {
		all = append(all, components.Option{Value: k.ID, Text: k.Text})
		switch k.ID {
		case "config":
			all = append(all, components.Option{Value: "config.reveal", Text: w.ActionNames.ConfigReveal})
			all = append(all, components.Option{Value: "config.export", Text: w.ActionNames.ConfigExport})
		case "service":
			all = append(all, components.Option{Value: "service.reveal", Text: w.ActionNames.ServiceReveal})
		case "login":
			all = append(all, components.Option{Value: "login.failed", Text: w.LoginFailures})
			all = append(all, components.Option{Value: "login.network", Text: w.ActionNames.LoginNetwork})
		}
	}
	if !slices.ContainsFunc(all, func(o components.Option) bool { return o.Value == chosen }) {
		all = append(all, components.Option{Value: chosen, Text: w.ActionNames.Of(chosen)})
	}
	return page.Select(chosen, all...)
}
