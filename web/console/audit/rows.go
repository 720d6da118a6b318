package audit

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/server/telemetry/audit"
	views "github.com/nacre-server/nacre/views/audit"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/requests"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
)

// days returns the rows of the entries, grouped by day.
func (v *view) days(entries []clusterquery.AuditEntry) (days []views.Day) {
	today := activityview.Day(v.Request, v.Now.UnixMilli())
	for i := range entries {
		day := activityview.Day(v.Request, entries[i].Ms)
		if len(days) == 0 || days[len(days)-1].Day != day {
			days = append(days, views.Day{Day: day, IsToday: day == today})
		}
		last := &days[len(days)-1]
		last.Rows = append(last.Rows, v.row(&entries[i]))
	}
	return days
}

func (v *view) row(e *clusterquery.AuditEntry) views.Row {
	w := views.TextsIn(v.Words)
	r := views.Row{
		ID: "line-" + e.Chain[:min(len(e.Chain), hashShown)], At: v.Moment(e.Ms), Node: cmp.Or(e.Node.DisplayName(), e.Node.ID),
		Actor: page.WithToken(e.User, e.Token), IP: e.IP, Via: interfaceName(w, e.Via),
		ActionText: w.ActionNames.Of(e.Action), IsEmergency: strings.HasPrefix(e.Action, "emergency."),
		Object: views.Link{Text: cmp.Or(e.Name, e.Group, e.Part)}, Reason: e.Why,
	}
	r.At.Clock = v.Local(e.Ms).Format(time.TimeOnly)
	switch e.Result {
	case audit.Done:
	case audit.Refused:
		r.Failure = components.State{Kind: "bad", Text: w.DeniedResult}
	default:
		r.Failure = components.State{Kind: "wait", Text: w.Unconfirmed}
	}
	switch {
	case e.User == "" && e.IP == "":
		r.Actor = w.Server
	case e.User == "":
		r.Actor = w.Anonymous
	}
	if e.Namespace != "" {
		r.Namespace = layout.Namespace{Name: v.NamespaceName(e.Namespace), Protected: v.IsProtected(e.Namespace)}
	}
	if e.Name != "" && e.Group != resource.DefaultGroup {
		r.Details = append(r.Details, e.Group)
	}
	r.Details = append(r.Details, e.Part)
	v.addLinks(&r, &e.Entry)
	r.Details = slices.DeleteFunc(r.Details, func(text string) bool { return text == "" || text == r.Object.Text })
	return r
}

// interfaceName names the interface through which an action came, "" if it is unknown.
func interfaceName(w *views.Texts, via string) string {
	switch via {
	case "":
		return ""
	case journal.ByGRPC:
		return "SDK"
	case journal.ByConsole:
		return w.ByConsole
	}
	return "API"
}

// addLinks adds a link to the resource that the entry is about, and a link to the change.
func (v *view) addLinks(r *views.Row, e *audit.Entry) {
	kind, what, _ := strings.Cut(e.Action, ".")
	switch {
	case e.Name == "" && (kind == "login" || kind == "logout"):
		r.Object.Text = cmp.Or(e.User, r.Object.Text)
		if v.Ops.Accounts.Exists(v.Caller(), e.User) {
			r.Object.Href = page.UserURL(e.User)
		}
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
	case e.Action == "token.create" && e.Part != "":
		name, scope := views.TextsIn(v.Words).Token(e.Part)
		r.Object.Text, r.Details = name, []string{scope}
		if e.Name != e.User { // the owner
			r.Details = append(r.Details, e.Name)
		}
		fallthrough
	case kind == "user" || kind == "role" || kind == "login" || kind == "token" || kind == "twofactor":
		if v.Ops.Accounts.Exists(v.Caller(), e.Name) {
			r.Object.Href = page.UserURL(e.Name)
		}
	case kind == "permission":
		r.Object.Href = page.RoleURL(e.Name)
	case kind == "namespace":
		r.Object = views.Link{Text: cmp.Or(e.Name, r.Namespace.Name), Href: page.PathNamespaces}
		if r.Object.Text != e.Namespace {
			r.Details = append(r.Details, e.Namespace)
		}
	}
}
