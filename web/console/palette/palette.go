// Package palette implements the search of the command palette.
package palette

import (
	"context"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/configs"
	"github.com/nacre-server/nacre/views/i18n"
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
	// Kind is "configs", "services", "namespaces", "clients", "users", "manual" or "actions".
	Kind    string  `json:"kind"`
	Entries []entry `json:"entries"`
}

type entry struct {
	Text  string `json:"text"`
	Where string `json:"where,omitempty"`
	Href  string `json:"href"`
}

// search returns everything whose name matches the query, as JSON.
func (v *view) search() error {
	text := strings.TrimSpace(v.Ctx.Query("q"))
	out := results{Groups: []group{}}
	if text == "" {
		return v.JSON(fiber.StatusOK, out)
	}
	ctx, cancel := context.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	names, err := v.Ops.Configs.Named(ctx, v.Caller(), text, 4*maxEntries)
	if err != nil {
		return err
	}
	isElsewhere := func(k config.Key) bool { return k.Namespace != v.Namespace }
	here := slices.DeleteFunc(slices.Clone(names), isElsewhere) // matches in the current namespace come first
	names = append(here, slices.DeleteFunc(names, func(k config.Key) bool { return !isElsewhere(k) })...)
	var list []entry
	for _, k := range names[:min(len(names), maxEntries)] {
		list = append(list, entry{Text: k.DataID, Where: k.Group + " · " + v.NamespaceName(k.Namespace), Href: page.ConfigURL(k, page.TabContent)})
	}
	out.add("configs", list)
	out.add("services", v.services(text))
	out.add("namespaces", v.namespaces(text))
	out.add("clients", v.clients(text))
	if v.IsAdmin() {
		out.add("users", v.users(text))
	}
	out.add("manual", v.manual(text))
	out.add("actions", []entry{{Text: i18n.Fill(configs.TextsIn(v.Words).FindIn, text), Href: page.ListURL(v.Namespace, text, true)}})
	return v.JSON(fiber.StatusOK, out)
}

func (f *results) add(kind string, list []entry) {
	if len(list) > 0 {
		f.Groups = append(f.Groups, group{Kind: kind, Entries: list})
	}
}

// clients returns the clients whose name, address or application contains `text`. Users with limited permissions
// see a client only if they can read one of its configurations or services.
func (v *view) clients(text string) (list []entry) {
	clients, _, _ := v.Ops.Clients.Visible(v.Caller()).Clients(v.Ctx.UserContext(), delivery.ClientFilter{Text: text}, 1, maxEntries)
	for _, c := range clients {
		list = append(list, clientEntry(clientview.Listener(v.Request, &c.Client, true, c.Node)))
	}
	others, _ := v.Ops.Services.Visible(v.Caller()).Clients(naming.ClientFilter{Text: text, Unconnected: true}, 0, maxEntries-len(list))
	for _, c := range others {
		list = append(list, clientEntry(clientview.Registered(v.Request, &c.Client)))
	}
	return list
}

func clientEntry(c views.ClientInfo) entry {
	e := entry{Text: c.Name, Where: c.Transport, Href: c.Href}
	if c.Address != c.Name {
		e.Where = c.Address + " · " + c.Transport
	}
	return e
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
	for _, m := range manual.Search(text, maxEntries/2) {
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

// services returns the services whose name contains text. Services in the current namespace come first,
// followed by those in the default namespace.
func (v *view) services(text string) (list []entry) {
	ids := []string{v.Namespace, resource.DefaultNamespace}
	for _, n := range v.Ops.Namespaces.List(v.Caller()) {
		ids = append(ids, n.ID)
	}
	services := v.Ops.Services.Visible(v.Caller())
	var found []naming.Summary
	for i, id := range ids {
		if len(found) < maxEntries && !slices.Contains(ids[:min(i, 2)], id) { // search each namespace only once
			more, _ := services.Catalog(naming.Filter{Namespace: id, Name: text}, 1, maxEntries-len(found))
			found = append(found, more...)
		}
	}
	for i := range found {
		k := found[i].Key
		list = append(list, entry{Text: k.Name, Where: k.Group + " · " + v.NamespaceName(k.Namespace), Href: page.ServiceURL(page.PathService, k)})
	}
	return list
}
