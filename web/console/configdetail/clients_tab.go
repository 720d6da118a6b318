package configdetail

import (
	"cmp"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	configviews "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/paging"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

const (
	// shownLacking is the number of clients that Not received lists before Show all.
	shownLacking = 10
	// The groups of a page share maxAddresses addresses, but each lists at least minAddresses.
	maxAddresses, minAddresses = 400, 7
	// maxSDKs is the number of SDKs that a group names.
	maxSDKs = 3
	// Above manyListeners, the list is refreshed less often, depending on its cost.
	manyListeners = 1000
)

// Query parameters of the tab. paramLacking has a page number of the complete list of outdated clients. paramOpen has the ID of the
// group that lists all its clients, and paramAddresses the page number of these.
const paramLacking, paramOpen, paramAddresses = "lacking", "open", "addresses"

// listeners shows the clients that listen to a configuration. After a publish, the query parameter
// "published" contains the new revision.
func (v *view) listeners() error {
	k, w := v.key, &v.Words.Clients
	state, text := v.Ctx.Query("state"), v.Ctx.Query("text")
	x, err := v.namedListeners("")
	if err != nil {
		return err
	}
	m := views.Tab{
		Head: v.head(k, v.Item(k), page.TabClients), Lacking: v.lacking(x.Rows), Gone: v.gone(),
		Filter: views.Filter{
			Action: pathListeners, Hidden: page.KeyFields(k), Text: text, Select: "state", SelectLabel: w.State, Options: v.stateOptions(state),
		},
	}
	m.Readers = v.readerRows()
	m.Heading = views.TextsIn(v.Words).AllClients
	if len(x.Missing) > 0 {
		m.Heading = w.Title
	}
	m.Export = configviews.Link{Text: views.TextsIn(v.Words).Export, Href: pathListenersCSV + page.KeyQuery(k, "state", state, "text", text)}
	switch texts := configviews.TextsIn(v.Words); {
	case len(x.Rows) > 0:
		m.Empty = components.Empty{
			Icon: "search", Title: w.NoneFound, Text: w.NoneFoundText, Href: page.ConfigURL(k, page.TabClients), Action: w.ShowAll,
		}
		if state != "" {
			if x, err = v.namedListeners(state); err != nil {
				return err
			}
		}
		v.addGroups(&m, withText(x.Rows, text), x.Missing, state+text != "")
	case len(x.Missing) > 0:
		m.Empty = v.UnknownClients()
	case v.status().loss.Total() > 0:
		m.Empty = components.Empty{Icon: "warning", Title: texts.AllLost, Text: texts.AllLostText}
	case v.mayBeRead():
		words := outcome.ReaderTextsIn(v.Words)
		m.Empty = components.Empty{Icon: "clients", Title: words.NoSubscribers, Text: words.NoSubscribersText}
	case len(m.Gone.Rows) > 0:
		m.Empty = components.Empty{Icon: "clients", Title: w.None, Text: w.NoListenersText}
	default:
		m.Empty = components.Empty{
			Icon: "clients", Title: w.NoListeners, Text: w.NoListenersText, Href: page.ConfigURL(k, page.TabSnippets), Action: w.NoListenersAction,
		}
	}
	m.Live = views.Refresh{URL: v.Here(), IntervalMs: v.refreshPace(x.All.Behind, x.ChangedMs), MissingNodes: v.AbsentNodes(x.Missing)}
	if x.All.Listeners > manyListeners {
		m.Live.IntervalMs = v.PaceByCost()
	}
	return v.Render(views.ListenersPage(m))
}

// namedListeners returns all listeners in a state, which is a value of the query parameter "state". Those that report no
// application get the name of their process.
func (v *view) namedListeners(state string) (clusterquery.Listeners, error) {
	x, err := v.Ops.Clients.Listeners(v.Ctx.UserContext(), v.Caller(), v.key, filter(state), 1, ops.AllListeners)
	for i := range x.Rows {
		x.Rows[i].Client.App = v.applications.Of(v.Request, &x.Rows[i].Client)
	}
	return x, err
}

// withText keeps the listeners that contain a text. Unlike the nodes' filter, it also finds the names from namedListeners.
func withText(rows []clusterquery.Listening, text string) []clusterquery.Listening {
	if text = strings.ToLower(strings.TrimSpace(text)); text == "" {
		return rows
	}
	return slices.DeleteFunc(rows, func(r clusterquery.Listening) bool { return !r.Client.Contains(text) })
}

// tabQuery returns the query of the current page, without what applies only just after a publish.
func (v *view) tabQuery() url.Values {
	q := url.Values{"ns": {v.key.Namespace}, "group": {v.key.Group}, "dataId": {v.key.DataID}}
	for _, name := range []string{"state", "text", "page", paramLacking, paramOpen} {
		if value := v.Ctx.Query(name); value != "" {
			q.Set(name, value)
		}
	}
	return q
}

// showAll links to the current page with one more parameter, which lists `count` rows.
func (v *view) showAll(count int, name, value string) views.Link {
	q := v.tabQuery()
	q.Set(name, value)
	return views.Link{Href: pathListeners + "?" + q.Encode(), Name: i18n.Fill(views.TextsIn(v.Words).ShowAllOf, v.Count(count))}
}

// lacking lists the outdated listeners. Stale and looping ones come first, then those that have waited longest.
func (v *view) lacking(all []clusterquery.Listening) (m views.Lacking) {
	var list []*clusterquery.Listening
	notifiable := 0
	canWrite := v.canWrite()
	canNotify := func(x *clusterquery.Listening) bool { return canWrite && x.Client.Transport == delivery.GRPC }
	for i := range all {
		if all[i].State == delivery.InSync {
			continue
		}
		list = append(list, &all[i])
		if canNotify(&all[i]) {
			notifiable++
		}
	}
	slices.SortStableFunc(list, func(a, b *clusterquery.Listening) int {
		return cmp.Or(trueFirst(a.State != delivery.Behind, b.State != delivery.Behind), cmp.Compare(a.SinceMs, b.SinceMs))
	})
	w, texts := &v.Words.Clients, views.TextsIn(v.Words)
	m.Count, m.NotifyURL, m.Hidden = v.Count(len(list)), pathAgain, append(page.KeyFields(v.key), [2]string{"back", v.Here()})
	if notifiable > 0 {
		m.NotifyAll = i18n.Fill(w.NotifyAll, v.Count(notifiable))
	}
	if number := paging.Number(v.Ctx, paramLacking); v.Ctx.Query(paramLacking) != "" {
		m.Pager = paging.ShortLinksOf(v.Request, paramLacking, pathListeners, v.tabQuery(), number, len(list))
		list = paging.Rows(list, number)
	} else if len(list) > shownLacking {
		m.All, list = v.showAll(len(list), paramLacking, "1"), list[:shownLacking]
	}
	for _, x := range list {
		row := views.LackingRow{
			Link: views.Link{Href: clientview.URL(v.Request, x.Client.ID, x.Node), Name: x.Client.IP, Detail: x.Client.App}, ID: x.Client.ID,
			State: clientview.State(v.Request, &x.Listening), SDK: views.ShortSDK(x.Client.SDK), Tooltip: v.tooltip(x),
			Reason: i18n.Fill(texts.For, v.Since(x.SinceMs)) + " " + clientview.Reason(v.Request, &x.Listening),
		}
		if node := clientview.NodeName(v.Request, x.Node); node != "" {
			row.Node = i18n.Fill(texts.OnNode, node)
		}
		if canNotify(x) {
			row.NotifyLabel = i18n.Fill(w.NotifyClient, x.Client.IP)
		}
		m.Rows = append(m.Rows, row)
	}
	return m
}

// gone lists the clients that the sentence counts as lost or disconnected since the last change.
func (v *view) gone() (m views.Gone) {
	now := v.status()
	count := now.loss.Left + now.loss.Total() - now.loss.Earlier
	if count == 0 {
		return m
	}
	list := slices.SortedFunc(slices.Values(now.LostClients), func(a, b process.ID) int {
		return cmp.Or(cmp.Compare(a.App, b.App), cmp.Compare(a.IP, b.IP))
	})
	m.Count = v.Count(count)
	if more := len(list) - paging.PerPage; more > 0 {
		list, m.More = list[:paging.PerPage], i18n.Fill(v.Words.Parts.MoreKeys, v.Count(more))
	}
	for _, id := range list {
		row := views.GoneRow{Link: views.Link{Href: page.HostURL(id.IP), Name: id.IP, Detail: id.App}}
		if slices.Contains(now.LostPollers, id) {
			row.Reason = views.TextsIn(v.Words).StoppedPolling
		}
		m.Rows = append(m.Rows, row)
	}
	return m
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// tooltip names the socket, node and labels of a listener, and its last push and acknowledgment.
func (v *view) tooltip(x *clusterquery.Listening) string {
	parts := append([]string{x.Client.Remote, clientview.NodeName(v.Request, x.Node)}, clientview.Labels(&x.Client)...)
	parts = append(parts, clientview.Exchanges(v.Request, &x.Listening))
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
}

// groupKey identifies the listeners of one application that get the same version.
type groupKey struct{ app, canary string }

type listenerGroup struct {
	groupKey
	members  []*clusterquery.Listening
	received int
}

func (g *listenerGroup) lacks() bool { return g.received < len(g.members) }

// groupListeners returns the groups with outdated listeners first, then the largest.
func groupListeners(rows []clusterquery.Listening) []*listenerGroup {
	groups := make(map[groupKey]*listenerGroup)
	for i := range rows {
		key := groupKey{rows[i].Client.App, rows[i].Gray}
		g := groups[key]
		if g == nil {
			g = &listenerGroup{groupKey: key}
			groups[key] = g
		}
		g.members = append(g.members, &rows[i])
		if rows[i].State == delivery.InSync {
			g.received++
		}
	}
	return slices.SortedFunc(maps.Values(groups), func(a, b *listenerGroup) int {
		return cmp.Or(trueFirst(a.lacks(), b.lacks()), len(b.members)-len(a.members), cmp.Compare(a.app, b.app), cmp.Compare(a.canary, b.canary))
	})
}

// addGroups adds one page of the listeners' applications. A filter opens them.
func (v *view) addGroups(m *views.Tab, rows []clusterquery.Listening, missing []clusterquery.MissingNode, isFiltered bool) {
	groups := groupListeners(rows)
	apps, largest := make(map[string]bool), 0
	for _, g := range groups {
		apps[g.app], largest = true, max(largest, len(g.members))
	}
	m.Summary = i18n.Fill(views.TextsIn(v.Words).InApplications, v.ClientCount(len(rows), missing), v.Count(len(apps)))
	number := paging.Number(v.Ctx, "page")
	m.Pager = paging.ShortLinks(v.Request, pathListeners, v.tabQuery(), number, len(groups))
	groups = paging.Rows(groups, number)
	for _, g := range groups {
		row := v.groupRow(g, min(max(maxAddresses/len(groups), minAddresses), paging.PerPage))
		row.Largest = largest
		row.Count = components.State{Kind: "good", Text: v.Count(g.received) + "/" + v.ClientCount(len(g.members), missing)}
		if g.lacks() || len(missing) > 0 {
			row.Count.Kind = "wait"
		}
		if isFiltered {
			// A refresh keeps a group as the user has folded it, so only one with another ID opens.
			row.ID, row.Open = row.ID+"-found", true
		}
		m.Groups = append(m.Groups, row)
	}
}

// groupRow describes a group with its first `shown` addresses, or with a page of all if the user has asked for that.
func (v *view) groupRow(g *listenerGroup, shown int) views.Group {
	id := shortToken(g.app + "\n" + g.canary)
	row := views.Group{
		ID: "app-" + id, Name: cmp.Or(g.app, v.Words.Clients.NoApp), SDKs: v.sdksOf(g), Received: g.received, Clients: len(g.members),
	}
	if g.canary != "" {
		row.Canary = i18n.Fill(v.Words.Clients.Canary, rollout.Name(v.Words, g.canary))
	}
	members := byAddress(g.members)
	if v.Ctx.Query(paramOpen) == id {
		number := paging.Number(v.Ctx, paramAddresses)
		row.Open, row.Pager = true, paging.ShortLinksOf(v.Request, paramAddresses, pathListeners, v.tabQuery(), number, len(members))
		members = paging.Rows(members, number)
	} else if len(members) > shown {
		row.All, members = v.showAll(len(members), paramOpen, id), members[:shown]
		row.All.Href += "#" + row.ID
	}
	for _, x := range members {
		address := views.Address{Href: clientview.URL(v.Request, x.Client.ID, x.Node), IP: x.Client.IP, Tooltip: v.tooltip(x.Listening)}
		if x.State != delivery.InSync {
			address.State = clientview.State(v.Request, &x.Listening.Listening).Text
		}
		row.Addresses = append(row.Addresses, address)
	}
	return row
}

// addressed is a listener with its parsed IP address, which is invalid for a host name.
type addressed struct {
	*clusterquery.Listening
	ip netip.Addr
}

// byAddress sorts listeners by the value of their IP address, the outdated ones first.
func byAddress(members []*clusterquery.Listening) []addressed {
	list := make([]addressed, len(members))
	for i, x := range members {
		list[i].Listening = x
		list[i].ip, _ = netip.ParseAddr(x.Client.IP)
	}
	slices.SortFunc(list, func(a, b addressed) int {
		if order := cmp.Or(trueFirst(a.State != delivery.InSync, b.State != delivery.InSync), a.ip.Compare(b.ip)); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(a.Client.ID, b.Client.ID), cmp.Compare(a.Node.ID, b.Node.ID))
	})
	return list
}

// sdksOf names the most common SDKs of a group, with their numbers unless all members have the same.
func (v *view) sdksOf(g *listenerGroup) string {
	counts := make(map[string]int)
	for _, x := range g.members {
		counts[x.Client.SDK]++
	}
	if len(counts) == 1 {
		return views.ShortSDK(g.members[0].Client.SDK)
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	var parts []string
	for _, name := range names[:min(len(names), maxSDKs)] {
		parts = append(parts, cmp.Or(views.ShortSDK(name), v.Words.Clients.Unknown)+" ("+v.Count(counts[name])+")")
	}
	if len(names) > maxSDKs {
		parts = append(parts, "…")
	}
	return strings.Join(parts, ", ")
}
