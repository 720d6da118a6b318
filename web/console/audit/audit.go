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
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	views "github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/requests"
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
		Page: v.Frame(w.Title, page.PathAudit), Texts: w, Actor: f.Actor, Text: f.Text, ShowNodes: !v.Ops.Nodes.SingleNode(),
		Actions: actionOptions(w, f.Action), Live: clients.Refresh{URL: v.Here(), IntervalMs: page.PaceCalm},
		Results: page.Select(f.Result, components.Option{Text: w.AllResults}, components.Option{Value: audit.Done, Text: w.Success},
			components.Option{Value: audit.Refused, Text: w.DeniedResult}, components.Option{Value: audit.Unknown, Text: w.Unconfirmed}),
	}
	m.From, f.FromMs = v.parseDay(get("from"), 0)
	m.To, f.ToMs = v.parseDay(get("to"), 1)
	q := url.Values{}
	for name, value := range map[string]string{"actor": f.Actor, "action": f.Action, "namespace": f.Namespace,
		"text": f.Text, "result": f.Result, "from": msText(f.FromMs), "to": msText(f.ToMs)} {
		if value != "" {
			q.Set(name, value)
		}
	}
	q.Set("format", "jsonl")
	m.JSONLines = apiAudit + "?" + q.Encode()
	q.Set("format", "csv")
	q.Set("bom", "true")
	m.CSV = apiAudit + "?" + q.Encode()
	next, began := v.Ctx.Query("next"), clock.Mono()
	pageNo, err := v.Ops.Nodes.Audit(v.Ctx.UserContext(), v.Caller(), f, next, auditRows)
	if err != nil {
		return err
	}
	m.Live.MissingNodes = v.AbsentNodes(pageNo.Missing)
	if took := clock.Mono().Sub(began); took > maxRefreshTime { // limits the load caused by open pages
		m.Live.IntervalMs = strconv.FormatInt(30*took.Milliseconds(), 10)
	}
	for i := range pageNo.Rows {
		m.Rows = append(m.Rows, v.row(&pageNo.Rows[i]))
	}
	m.Pager = v.pager(next, pageNo.Next)
	switch {
	case pageNo.Next != "":
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.SearchOlder}
	case f != audit.Filter{} || next != "":
		m.Empty = components.Empty{Icon: "search", Title: w.NoneFound, Text: w.Searched, Href: page.PathAudit + "?all=1", Action: w.ShowAll}
	default:
		m.Empty = components.Empty{Icon: "history", Title: w.None, Text: w.NoneText}
	}
	complete := false
	if get("verify") != "" && v.Ctx.Get(components.HeaderAutoRefresh) == "" { // automatic refreshes only update the list
		if m.Logs, complete, err = v.verify(); err != nil {
			return err
		}
	}
	if !complete {
		m.VerifyHref = page.PathAudit + "?verify=1"
	}
	return v.Render(views.ListPage(m))
}

// verify checks the logs of all nodes. `complete` is false if a node needs another request to finish.
func (v *view) verify() (logs []views.Log, complete bool, err error) {
	checks, err := v.Ops.Nodes.AuditChecks(v.Ctx.UserContext(), v.Caller())
	complete = true
	for _, a := range checks {
		logs, complete = append(logs, v.logState(a)), complete && a.Value.Left == 0
	}
	return logs, complete, err
}

// parseDay parses a date and adds a number of days to it. It returns the original text and the start of the
// resulting day as Unix time in ms. For invalid dates it returns "" and 0.
func (v *view) parseDay(text string, later int) (string, int64) {
	at, err := time.ParseInLocation(time.DateOnly, text, v.Zone)
	if err != nil {
		return "", 0
	}
	return text, at.AddDate(0, 0, later).UnixMilli()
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
		if k.ID == "login" {
			all = append(all, components.Option{Value: "login.failed", Text: w.LoginFailures})
			all = append(all, components.Option{Value: "login.network", Text: w.ActionNames.LoginNetwork})
		}
	}
	if !slices.ContainsFunc(all, func(o components.Option) bool { return o.Value == chosen }) {
		all = append(all, components.Option{Value: chosen, Text: w.ActionNames.Of(chosen)})
	}
	return page.Select(chosen, all...)
}

// pager returns links to older entries and back to the newest entries. `at` is the cursor of this page, "" for the
// newest entries. `next` is the cursor of the next page, "" if there is none.
func (v *view) pager(at, next string) *components.Pager {
	if at == "" && next == "" {
		return nil
	}
	w := views.TextsIn(v.Words)
	named := v.Words.Parts
	named.Previous, named.Next = w.Newest, w.Older
	p := &components.Pager{Text: w.Title, Rows: w.Rows, Words: &named}
	to := func(place string) string {
		q, _ := url.ParseQuery(string(v.Ctx.Request().URI().QueryString())) // invalid parameters are dropped
		q.Del("next")
		q.Del("verify")
		if place != "" {
			q.Set("next", place)
		}
		return page.PathAudit + "?" + q.Encode()
	}
	if at != "" {
		p.Previous = to("")
	}
	if next != "" {
		p.Next = to(next)
	}
	return p
}

// logState describes whether the hash chain of a node's audit log is intact.
func (v *view) logState(a clusterquery.Answer[audit.Checked]) views.Log {
	w := views.TextsIn(v.Words)
	l := views.Log{}
	if !v.Ops.Nodes.SingleNode() {
		l.Node = cmp.Or(a.DisplayName(), a.ID)
	}
	c := &a.Value
	switch {
	case a.Err != nil:
		l.State, l.Text = components.State{Kind: "off", Text: w.NotVerified}, v.FaultText(a.Err)
	case c.Wrong != nil:
		l.State, l.Text = components.State{Kind: "bad", Text: w.Tampered}, c.Wrong.String()
	case c.Left > 0:
		l.State, l.Text = components.State{Kind: "wait", Text: w.Verifying}, i18n.Fill(w.VerifyingText, v.Count(c.Left))
	default:
		l.State, l.Text = components.State{Kind: "good", Text: w.Verified},
			i18n.Fill(w.VerifiedText, v.Words.Number(int64(c.Lines)), c.Chain[:min(len(c.Chain), hashShown)])
	}
	return l
}

func (v *view) row(e *clusterquery.AuditEntry) views.Row {
	w := views.TextsIn(v.Words)
	r := views.Row{
		ID: "line-" + e.Chain[:min(len(e.Chain), hashShown)], At: v.Moment(e.Ms),
		Actor: page.WithToken(e.User, e.Token), Source: e.IP, ActionText: w.ActionNames.Of(e.Action),
		Object: views.Link{Text: cmp.Or(e.Name, e.Group)}, Scope: e.Group, Part: e.Part, Reason: e.Why, Node: cmp.Or(e.Node.DisplayName(), e.Node.ID),
		State: map[string]components.State{audit.Done: {Kind: "good", Text: w.Success}, audit.Refused: {Kind: "bad", Text: w.DeniedResult}}[e.Result],
	}
	if strings.HasPrefix(e.Action, "emergency.") && e.Result == audit.Done {
		r.State.Kind = "wait" // highlight emergency actions
	}
	if r.State.Text == "" {
		r.State = components.State{Kind: "wait", Text: w.Unconfirmed}
	}
	switch {
	case e.User == "" && e.IP == "":
		r.Actor = w.Server
	case e.User == "":
		r.Actor = w.Anonymous
	}
	if by := map[string]string{journal.ByGRPC: w.ByGRPC, journal.ByConsole: w.ByConsole, "": "%s"}[e.Via]; r.Source != "" {
		r.Source = i18n.Fill(cmp.Or(by, w.ByAPI), e.IP)
	}
	if e.Namespace != "" {
		r.Scope = strings.TrimPrefix(e.Group+" · "+v.NamespaceName(e.Namespace), " · ")
	}
	v.addLinks(&r, &e.Entry)
	return r
}

// addLinks adds a link to the resource that the entry is about, and a link to the change.
func (v *view) addLinks(r *views.Row, e *audit.Entry) {
	kind, what, _ := strings.Cut(e.Action, ".")
	switch {
	case e.Name == "" && kind != "namespace":
	case kind == "request":
		id, _ := strconv.ParseUint(e.Name, 10, 64)
		r.Object = views.Link{Text: i18n.Fill(requests.TextsIn(v.Words).Heading, e.Name), Href: page.RequestURL(id)}
	case kind == "emergency":
		r.Object.Href = page.ConfigURL(config.Key{Namespace: e.Namespace, Group: e.Group, DataID: e.Name}, page.TabHistory)
	case kind == "config" || kind == "gray":
		k := config.Key{Namespace: e.Namespace, Group: e.Group, DataID: e.Name}
		if r.Object.Href = page.ConfigURL(k, page.TabHistory); e.Revision == 0 {
			return
		}
		r.Change = views.Link{Text: i18n.Fill(views.TextsIn(v.Words).Change, page.RevisionName(e.Revision)),
			Href: page.PathVersion + page.KeyQuery(k, "v", page.VersionID(e.Revision, e.Part))}
		if what == "remove" { // the history page shows the deleted content
			r.Change.Href = r.Object.Href
		}
	case kind == "service" || kind == "instance":
		r.Object.Href = page.ServiceURL(page.PathService, naming.Key{Namespace: e.Namespace, Group: e.Group, Name: e.Name})
	case kind == "user" || kind == "role" || kind == "login" || kind == "token" || kind == "twofactor":
		if v.Ops.Accounts.Exists(v.Caller(), e.Name) {
			r.Object.Href = page.UserURL(e.Name)
		}
	case kind == "permission":
		r.Object.Href = page.RoleURL(e.Name)
	case kind == "namespace":
		r.Object, r.Scope = views.Link{Text: cmp.Or(e.Name, v.NamespaceName(e.Namespace)), Href: page.PathNamespaces}, ""
		if r.Object.Text != e.Namespace {
			r.Scope = e.Namespace
		}
	}
}
