package page

import (
	"cmp"
	"hash/fnv"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/feed"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/web/console/page/cookie"
)

const (
	cookieNamespace = "nacre_namespace"
	// contextParam is the query parameter with the current namespace on pages that aren't specific to a
	// namespace. Many of these pages already use "ns" as a filter.
	contextParam = "in"
)

// chooseNamespace sets the page's namespace. It uses the namespace in the URL, otherwise the last one that
// the user selected, and otherwise the first one that the user may see.
func (r *Request) chooseNamespace() {
	r.Namespace = resource.DefaultNamespace
	r.resolveNames()
	if id := cmp.Or(r.Ctx.Query("ns"), r.Ctx.Query(contextParam)); id != "" || r.User == nil {
		r.Namespace = cmp.Or(id, r.Namespace)
		if id != "" && r.User != nil && id != cookie.Get(r.Ctx, cookieNamespace) && r.isVisible(id) {
			cookie.Set(r.Ctx, cookieNamespace, id, 365*24*time.Hour)
		}
		return
	}
	if id := cookie.Get(r.Ctx, cookieNamespace); id != "" && r.isVisible(id) {
		r.Namespace = id
		return
	}
	if c := r.Caller(); !c.SeesNamespace(r.Namespace) {
		if all := r.Ops.Namespaces.List(c); len(all) > 0 {
			r.Namespace = all[0].ID
		}
	}
}

// resolveNames replaces the names of namespaces in the URL with their IDs, before any permission is checked.
func (r *Request) resolveNames() {
	if r.User == nil {
		return
	}
	params := []string{"ns", contextParam}
	switch path := r.Ctx.Path(); {
	case strings.HasPrefix(path, PathCompare):
		params = append(params, "from")
	case path == PathClone:
		params = append(params, "target")
	}
	args := r.Ctx.Context().QueryArgs()
	for _, param := range params {
		list := []string{string(args.Peek(param))}
		if list[0] == "" {
			continue
		}
		if err := r.ResolveNamespaces(list); err != nil {
			r.ambiguous = err
			return
		}
		args.Set(param, list[0])
	}
}

// ResolveNamespaces replaces the names in a list of namespaces with IDs. Unknown namespaces stay in the list, and the
// page warns about them. It returns an Invalid fault if a name is ambiguous.
func (r *Request) ResolveNamespaces(list []string) error {
	unknown, err := r.Ops.Namespaces.ResolveAll(r.Caller(), list)
	if len(unknown) == 0 || r.unknownNamespace != "" {
		return err
	}
	w := &r.Words.Faults
	if m := unknown[0]; m.Shadowed != "" {
		r.unknownNamespace = i18n.Fill(w.NamespaceShadows, m.ID, m.Shadowed)
	} else if r.unknownNamespace = i18n.Fill(w.NamespaceUnknown, unknown[0].ID); unknown[0].Nearest != "" {
		r.unknownNamespace += " " + i18n.Fill(w.DidYouMean, unknown[0].Nearest)
	}
	return err
}

// isVisible reports whether the namespace exists and the user may read or write anything in it.
func (r *Request) isVisible(id string) bool { return r.Ops.Namespaces.Exists(r.Caller(), id) }

// NamespaceName returns the name of a namespace, or its ID if it has none.
func (d *Deps) NamespaceName(id string) string { return d.Ops.Namespaces.NameOf(id) }

// IsProtected reports whether a namespace is production. Risky actions need a typed confirmation there.
func (d *Deps) IsProtected(id string) bool { return d.Ops.Namespaces.IsProduction(id) }

// FindNamespaces returns the visible namespaces whose name or ID contains text, ignoring case. The default
// namespace comes first.
func (r *Request) FindNamespaces(text string) []*namespace.Namespace {
	text, c := strings.ToLower(strings.TrimSpace(text)), r.Caller()
	first := &namespace.Namespace{ID: resource.DefaultNamespace, Name: resource.DefaultNamespace, Desc: namespaces.TextsIn(r.Words).DefaultDesc}
	return slices.DeleteFunc(append([]*namespace.Namespace{first}, r.Ops.Namespaces.List(c)...), func(n *namespace.Namespace) bool {
		return !strings.Contains(strings.ToLower(n.Name+" "+n.ID), text) || n == first && !c.SeesNamespace(n.ID)
	})
}

// maxNamespaces is the maximum length of the namespace menu. The remaining namespaces can be found with the command
// palette.
const maxNamespaces = 1000

// NamespaceMenu returns the namespaces that the user may see, and the current one. `section` is the path of the
// current section. If that section is PerNamespace, the menu entries link to it. Otherwise they link to the
// configuration list.
func (r *Request) NamespaceMenu(section string) (all []layout.Namespace, current layout.Namespace) {
	at := PathConfigs
	if slices.ContainsFunc(r.sections, func(s *Section) bool { return s.Path == section && s.PerNamespace }) {
		at = section
	}
	c := r.Caller()
	add := func(id, name string) {
		if !c.SeesNamespace(id) {
			return
		}
		n := r.NamespaceItem(id, name, at)
		if all = append(all, n); n.Current {
			current = n
		}
	}
	add(resource.DefaultNamespace, resource.DefaultNamespace)
	for _, n := range r.Ops.Namespaces.List(c) {
		if len(all) < maxNamespaces && n.ID != resource.DefaultNamespace {
			add(n.ID, n.Name)
		}
	}
	if !current.Current { // Nacos allows namespaces that were never created
		add(r.Namespace, r.NamespaceName(r.Namespace))
	}
	return all, current
}

// NamespaceItem returns the menu entry of a namespace, which links to the namespace's page at the given path.
func (r *Request) NamespaceItem(id, name, at string) layout.Namespace {
	if name == "" {
		name = id
	}
	n := layout.Namespace{
		ID: id, Name: name, Current: id == r.Namespace, Protected: r.IsProtected(id),
		Href: at + "?" + url.Values{"ns": {id}}.Encode(), Hue: "prod",
	}
	if total, ok := r.Ops.Configs.Total(r.Caller(), id); ok {
		n.Count = r.Words.Number(total)
	}
	if !n.Protected {
		h := fnv.New32a()
		_, _ = h.Write([]byte(id))
		n.Hue = strconv.Itoa(int(h.Sum32() % 12))
	}
	return n
}

// NamespaceOptions returns the options of a namespace filter.
func (r *Request) NamespaceOptions(chosen string) []components.Option {
	out, found := []components.Option{{Text: feed.TextsIn(r.Words).AllNamespaces}}, chosen == ""
	menu, _ := r.NamespaceMenu("")
	for _, n := range menu {
		out = append(out, components.Option{Value: n.ID, Text: n.Name, Selected: n.ID == chosen})
		found = found || n.ID == chosen
	}
	if !found {
		out = append(out, components.Option{Value: chosen, Text: chosen, Selected: true})
	}
	return out
}
