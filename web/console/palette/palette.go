// Package palette implements the search of the command palette.
package palette

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/palette"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/manual"
)

// Section contains the search endpoint.
var Section = page.Section{
	Path: pathFind, Access: page.Members, Routes: routes,
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{r} })
	r.Get(pathFind, on((*view).search))
}

type view struct{ *page.Request }

const (
	pathFind = "/console/find"
	// maxEntries is the maximum number of results per group.
	maxEntries = 8
)

// results is the JSON response to the palette.
type results struct {
	Groups []group `json:"groups"`
}

type group struct {
	// Kind selects the icon in palette.ts, and the title unless Title is set.
	Kind    string  `json:"kind"`
	Title   string  `json:"title,omitempty"`
	Entries []entry `json:"entries"`
}

type entry struct {
	Text  string `json:"text"`
	Where string `json:"where,omitempty"`
	Href  string `json:"href"`
}

// search returns everything whose name matches the query, as JSON. Without one, it returns what the user edited last.
func (v *view) search() error {
	text := strings.TrimSpace(v.Ctx.Query("q"))
	out := results{Groups: []group{}}
	if text == "" {
		v.addEdited(&out)
		return v.JSON(fiber.StatusOK, out)
	}
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	verbs, err := v.verbs(ctx, text)
	if err != nil {
		return err
	}
	out.addTitled("verbs", v.Words.Frame.PaletteActions, verbs)
	if name, atMs := v.cutTime(text); atMs != 0 && len(verbs) == 0 {
		list, err := v.around(ctx, name, atMs)
		if err != nil {
			return err
		}
		out.addTitled("activity", activity.TextsIn(v.Words).Title, list)
	}
	names, err := v.named(ctx, text)
	if err != nil {
		return err
	}
	var list []entry
	for _, k := range names[:min(len(names), maxEntries)] {
		list = append(list, entry{Text: k.DataID, Where: v.where(k.Namespace, k.Group), Href: page.ConfigURL(k, page.TabContent)})
	}
	keys, exact := v.keys(ctx, text)
	if exact && !slices.ContainsFunc(names, func(k config.Key) bool { return contains(k.DataID, text) }) {
		out.addTitled("keys", views.TextsIn(v.Words).Keys, keys)
		keys = nil
	}
	clients, _ := v.Ops.Clients.Processes(v.Ctx.UserContext(), v.Caller(), "")
	out.add("configs", list)
	apps := v.applications(clients, text)
	out.addTitled("applications", v.Words.Clients.Applications, apps)
	out.add("services", v.services(text, apps))
	out.add("namespaces", v.namespaces(text))
	out.addTitled("keys", views.TextsIn(v.Words).Keys, keys)
	out.add("clients", v.clients(clients, text))
	if v.IsAdmin() {
		out.add("users", v.users(text))
	}
	out.add("manual", v.manual(text))
	out.add("actions", []entry{{Text: i18n.Fill(configs.TextsIn(v.Words).FindIn, text), Href: page.ListURL(v.Namespace, text, true)}})
	return v.JSON(fiber.StatusOK, out)
}

func (v *view) addEdited(out *results) {
	byIcon := map[string][]entry{}
	for _, s := range v.Edited(v.Ctx.UserContext()) {
		byIcon[s.Icon] = append(byIcon[s.Icon], entry{Text: s.Text, Where: s.Where, Href: s.Href})
	}
	out.add("configs", byIcon["config"])
	out.add("applications", byIcon["clients"])
}

func (f *results) add(kind string, list []entry) { f.addTitled(kind, "", list) }

func (f *results) addTitled(kind, title string, list []entry) {
	if len(list) > 0 {
		f.Groups = append(f.Groups, group{Kind: kind, Title: title, Entries: list})
	}
}

func contains(text, part string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(part))
}

func (v *view) where(namespace, detail string) string {
	return detail + " · " + v.NamespaceName(namespace)
}

// distance sorts the current namespace before the others.
func (v *view) distance(namespace string) int {
	if namespace == v.Namespace {
		return 0
	}
	return 1
}

// maxParsed is the size in bytes up to which the keys of a content are listed.
const maxParsed = 256 << 10

// keys returns the keys that contain a text, from the current namespace or else from any. `exact` means that the first
// one is the text, or ends with it.
func (v *view) keys(ctx context.Context, text string) (list []entry, exact bool) {
	if len(text) < 3 || strings.Contains(text, ":") {
		return nil, false
	}
	if words := strings.Fields(text); len(words) > 1 {
		return v.keysByWords(ctx, words), false
	}
	var found ops.Found
	for _, within := range []string{v.Namespace, ""} {
		if len(found.Items) == 0 { // after a timeout, the search of contents is still offered
			q := search.Query{Key: text, IsKeyPartial: true, Within: within, Enough: 1, SkipHits: true}
			found, _ = v.Ops.Configs.Search(ctx, v.Caller(), q, 1, maxEntries)
		}
	}
	var partial []entry
	for _, m := range found.Items {
		e := m.Item.Published()
		if e == nil || e.Content.Size() > maxParsed {
			continue
		}
		for _, s := range e.Settings() {
			x := entry{Text: s.Key, Where: v.where(m.Key.Namespace, m.Key.DataID), Href: page.KeyURL(m.Key, s.Key)}
			switch name, want := "."+format.Canonical(s.Key), format.Canonical(text); {
			case strings.HasSuffix(name, "."+want):
				list = append(list, x)
			case len(partial) < maxEntries && strings.Contains(name, want):
				partial = append(partial, x)
			}
		}
	}
	all := slices.Compact(append(list, partial...))
	return all[:min(len(all), maxEntries)], len(list) > 0
}

// applications returns the applications whose name contains a text, also those without clients.
func (v *view) applications(clients []ops.Process, text string) (list []entry) {
	isHere := map[string]bool{}
	for i := range clients {
		if p := &clients[i]; contains(p.App, text) {
			isHere[p.App] = isHere[p.App] || p.IsIn(v.Namespace)
		}
	}
	for _, a := range v.Ops.Activity.AppsNamed(v.Caller(), "", func(name string) bool { return contains(name, text) }) {
		isHere[a.Name] = isHere[a.Name] || a.Namespace == v.Namespace
	}
	for name := range v.Ops.Configs.Apps(v.Caller(), "") {
		if _, listed := isHere[name]; !listed && contains(name, text) {
			isHere[name] = false
		}
	}
	for name, here := range isHere {
		e := entry{Text: name, Where: v.NamespaceName(v.Namespace), Href: v.ApplicationURL(name)}
		if !here {
			e.Where, e.Href = v.Words.Frame.AllNamespaces, page.ApplicationIn("", name)
		}
		list = append(list, e)
	}
	slices.SortFunc(list, func(a, b entry) int { return cmp.Or(len(a.Text)-len(b.Text), strings.Compare(a.Text, b.Text)) })
	return list[:min(len(list), maxEntries)]
}

// clients returns one entry for each process with a connection whose ID, address or application contains a text.
func (v *view) clients(clients []ops.Process, text string) (list []entry) {
	text = strings.ToLower(text)
	for i := 0; i < len(clients) && len(list) < maxEntries; i++ {
		p := &clients[i]
		if at := slices.IndexFunc(p.Connections, func(c *clusterquery.Connection) bool { return c.Contains(text) }); at >= 0 {
			c := p.Connections[at]
			list = append(list, entry{Text: cmp.Or(c.Remote, c.IP), Where: p.App, Href: clientview.URL(v.Request, c.ID, c.Node)})
		}
	}
	return list
}

// users returns the users whose name contains text.
func (v *view) users(text string) (list []entry) {
	admin, err := v.Ops.Accounts.Manage(v.Caller())
	if err != nil {
		return nil
	}
	for _, u := range admin.Users() {
		if len(list) < maxEntries && strings.Contains(strings.ToLower(u.Name), strings.ToLower(text)) {
			list = append(list, entry{Text: u.Name, Where: strings.Join(u.Roles, " "), Href: page.UserURL(u.Name)})
		}
	}
	return list
}

// manual returns the pages and sections of the manual whose titles contain text.
func (v *view) manual(text string) (list []entry) {
	for _, m := range manual.Search(text, v.Words.Tag, maxEntries/2) {
		list = append(list, entry{Text: m.Title, Where: m.Page, Href: m.Href})
	}
	return list
}

// namespaces returns the namespaces whose name or ID contains text.
func (v *view) namespaces(text string) (list []entry) {
	text = strings.ToLower(text)
	for _, n := range v.Ops.Namespaces.List(v.Caller()) {
		if len(list) == maxEntries {
			break
		}
		if strings.Contains(strings.ToLower(n.Name), text) || strings.Contains(strings.ToLower(n.ID), text) {
			list = append(list, entry{Text: v.NamespaceName(n.ID), Where: n.ID, Href: page.ListURL(n.ID, "", false)})
		}
	}
	return list
}

// services returns the command palette's entries for the services that match the search text `text`. It skips a service if
// `apps` already has an application with the same name in the same namespace.
func (v *view) services(text string, apps []entry) (list []entry) {
	words := strings.Fields(text)
	matches := func(k naming.Key) bool {
		rest := without(words, k.Name)
		return len(rest) < len(words) && len(without(rest, v.place(k.Namespace, k.Group))) == 0
	}
	for _, k := range v.catalog(naming.Filter{Keep: matches}) {
		isListed := slices.ContainsFunc(apps, func(e entry) bool { return e.Href == page.ApplicationIn(k.Namespace, k.Name) })
		if !isListed {
			list = append(list, entry{Text: k.Name, Where: v.where(k.Namespace, k.Group), Href: page.ServiceURL(page.PathService, k)})
		}
	}
	return list
}

// catalog returns the first services that f selects. Services in the current namespace come first, followed by those in
// the default namespace.
func (v *view) catalog(f naming.Filter) (found []naming.Key) {
	ids := []string{v.Namespace, resource.DefaultNamespace}
	for _, n := range v.Ops.Namespaces.List(v.Caller()) {
		ids = append(ids, n.ID)
	}
	services := v.Ops.Services.Visible(v.Caller())
	for i, id := range ids {
		if f.Namespace = id; len(found) < maxEntries && !slices.Contains(ids[:min(i, 2)], id) { // search each namespace only once
			more, _ := services.Catalog(f, 1, maxEntries-len(found))
			for j := range more {
				found = append(found, more[j].Key)
			}
		}
	}
	return found
}
