package clientview

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/rollout"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

// The query parameters with the page numbers of a program's configurations and services.
const (
	ParamFiles = "page"
	ParamCalls = "services"
)

const (
	// MaxRevisions is how many recent versions of a configuration are searched for the one that an outdated client has.
	MaxRevisions = 20
	// maxSearchedFiles is the number of a program's outdated configurations for which the history is searched.
	maxSearchedFiles = 10
)

// files returns the subscriptions to configurations, the outdated ones first.
func (p *Program) files() []delivery.Listening {
	var lacking, others []delivery.Listening
	for i := range p.connections {
		for _, x := range p.connections[i].listener.Keys {
			if x.State == delivery.InSync {
				others = append(others, x)
			} else {
				lacking = append(lacking, x)
			}
		}
	}
	return append(lacking, others...)
}

func (p *Program) calls() (list []naming.Subscribed) {
	for i := range p.connections {
		list = append(list, p.connections[i].registry.Subscribed...)
	}
	return list
}

// Answer says whether the program has received every change. It says so only if all nodes have responded, and no other connection
// may belong to the program. It is empty for a program without subscriptions.
func (p *Program) Answer() (parts []components.State) {
	w := views.TextsIn(p.r.Words)
	var lacking []string
	files := p.files()
	for i := range files {
		if files[i].State != delivery.InSync {
			lacking = append(lacking, files[i].Key.DataID)
		}
	}
	consumer := ops.Process{ID: process.ID{App: p.Info().Name}}
	for _, x := range p.calls() {
		consumer.Services = append(consumer.Services, naming.ServiceUse{Key: x.Key, Subscribed: true, Clusters: x.Clusters})
		if !x.InSync {
			lacking = append(lacking, x.Key.Name)
		}
	}
	switch {
	case len(lacking) == 1:
		parts = append(parts, components.State{Kind: "wait", Text: i18n.Fill(w.LacksChange, lacking[0])})
	case len(lacking) > 1:
		parts = append(parts, components.State{Kind: "wait", Text: i18n.Fill(w.LacksChanges, p.r.Count(len(lacking)))})
	case len(files)+len(consumer.Services) > 0 && len(p.Missing) == 0 && !p.Unclear:
		parts = append(parts, components.State{Kind: "good", Text: p.r.Words.Clients.HasAll})
	}
	check := applications.CheckProviders(p.r.Ctx.UserContext(), p.r.Ops.Services.Visible(p.r.Caller()))
	if len(check.Matches(&consumer)) > 0 {
		parts = append(parts, components.State{Kind: "wait", Text: w.NoProvider})
	}
	if p.Unclear {
		parts = append(parts, components.State{Text: w.Unclear})
	}
	return parts
}

// View describes the program's subscriptions and connections for the page at `address`. It calls `problems` only if the program
// subscribes to services.
func (p *Program) View(address string, problems func() map[naming.Key]ops.ServiceHealth) (m views.Program) {
	path, query, _ := strings.Cut(address, "?")
	pager := func(param string, total int) *components.Pager {
		q, _ := url.ParseQuery(query) // the console has built it
		return paging.ShortLinksOf(p.r, param, path, q, paging.Number(p.r.Ctx, param), total)
	}
	files, calls, namesNamespace := p.files(), p.calls(), len(p.Namespaces()) > 1
	place := func(namespace, group string) (parts []string) {
		if namesNamespace {
			parts = append(parts, p.r.NamespaceName(namespace))
		}
		if group != resource.DefaultGroup {
			parts = append(parts, group)
		}
		return parts
	}
	m.Files.Pager, m.Calls.Pager = pager(ParamFiles, len(files)), pager(ParamCalls, len(calls))
	for i, x := range paging.Rows(files, paging.Number(p.r.Ctx, ParamFiles)) {
		row := p.fileRow(&x, i < maxSearchedFiles)
		row.Detail = strings.Join(place(x.Key.Namespace, x.Key.Group), " · ")
		m.Files.Rows = append(m.Files.Rows, row)
	}
	if len(calls) > 0 {
		tallies := applications.NewTallies(p.r.Ctx.UserContext(), p.r.Ops.Services.Visible(p.r.Caller()), problems(), nil)
		for _, x := range paging.Rows(calls, paging.Number(p.r.Ctx, ParamCalls)) {
			row, details := p.callRow(&x, &tallies.Of(x.Key).Tally), place(x.Key.Namespace, x.Key.Group)
			if x.Clusters != "" {
				details = append(details, i18n.Fill(p.r.Words.Services.ClusterOf, x.Clusters))
			}
			row.Detail = strings.Join(details, " · ")
			m.Calls.Rows = append(m.Calls.Rows, row)
		}
	}
	p.addConnections(&m)
	return m
}

func (p *Program) fileRow(x *delivery.Listening, searchesHistory bool) views.Subscription {
	r, w := p.r, views.TextsIn(p.r.Words)
	row := views.Subscription{Link: views.Link{Href: page.ConfigURL(x.Key, page.TabClients), Name: x.Key.DataID}}
	row.Tooltip = strings.TrimSpace(Reason(r, x) + " " + Exchanges(r, x))
	if x.State != delivery.InSync {
		row.State, row.Has = State(r, x), components.State{Kind: "wait", Text: w.EarlierRevision}
		row.State.Text = i18n.Fill(w.StateFor, row.State.Text, r.Since(x.SinceMs))
		if searchesHistory {
			ctx, cancel := outcomeview.WithTimeout(r)
			defer cancel()
			versions, _ := r.Ops.Configs.Versions(ctx, r.Caller(), x.Key, 0, MaxRevisions) // the rest of the page needs no database
			if revision := RevisionOf(versions, x.MD5); revision != 0 {
				row.Has.Text = i18n.Fill(w.Revision, page.RevisionName(revision))
			}
		}
		return row
	}
	row.State = p.received(cmp.Or(x.AckedMs, x.PushedMs))
	switch published := r.Published(x.Key); {
	case x.Gray != "":
		row.Has.Text = i18n.Fill(r.Words.Clients.Canary, rollout.Name(r.Words, x.Gray))
	case published != nil:
		row.Has.Text = i18n.Fill(w.Revision, page.RevisionName(published.Revision))
	default:
		row.Has.Text, row.State = w.Unpublished, components.State{}
	}
	return row
}

// RevisionOf returns the revision of the first version with this MD5, or 0 if there is none.
func RevisionOf(versions []ops.Version, md5 string) uint64 {
	if at := slices.IndexFunc(versions, func(x ops.Version) bool { return x.MD5 != "" && x.MD5 == md5 }); at >= 0 {
		return versions[at].Revision
	}
	return 0
}

// received returns the state of a subscription that is up to date. atMs is 0 if nothing has changed since the client subscribed.
func (p *Program) received(atMs int64) components.State {
	if atMs == 0 {
		return components.State{Kind: "good", Text: p.r.Words.Parts.InSync}
	}
	return components.State{Kind: "good", Text: i18n.Fill(views.TextsIn(p.r.Words).ReceivedAgo, p.r.RecentMoment(atMs).Relative)}
}

func (p *Program) callRow(x *naming.Subscribed, instances *applications.Tally) views.Subscription {
	r := p.r
	row := views.Subscription{
		Link:   views.Link{Href: page.ServiceURL(page.PathService, x.Key), Name: x.Key.Name},
		Pearls: serviceview.Pearls(instances), Has: serviceview.Count(r, instances),
		State: p.received(x.AckedMs), Tooltip: exchanges(r, x.PushedMs, x.AckedMs),
	}
	if w := views.TextsIn(r.Words); instances.Checked || instances.Healthy < instances.Instances {
		row.Has.Text = i18n.Fill(w.Healthy, row.Has.Text)
	} else if row.Has.Text != "" {
		row.Has.Text = i18n.Fill(w.Online, row.Has.Text)
	}
	service, err := r.Ops.Services.Read(r.Caller(), x.Key)
	switch {
	case !x.InSync:
		row.State = components.State{Kind: "wait", Text: r.Words.Parts.Behind}
		row.Tooltip = strings.TrimSpace(attempts(r, x.Attempts) + " " + row.Tooltip)
	case err == nil && !applications.IsReachable(service, x.Clusters):
		// This is no alarm by itself, because Dubbo subscribes to names that no provider uses.
		row.State = components.State{Kind: "off", Text: views.DiagnosisIn(r.Words).NoProvider}
	}
	return row
}
