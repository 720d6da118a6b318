package page

import (
	"cmp"
	"hash/fnv"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/namespace"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/namespaces"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page/cookie"
)

const (
	cookieNamespace = "nacre_namespace"
	cookieAll       = "nacre_all_namespaces"
	// paramAll is the query parameter that selects all namespaces.
	paramAll = "all"
	// contextParam is the query parameter with the current namespace on pages that aren't specific to a
	// namespace.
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
	r.Namespace = r.usualNamespace()
}

// usualNamespace returns the last namespace that the user selected, or else the first one that the user may see.
func (r *Request) usualNamespace() string {
	if id := cookie.Get(r.Ctx, cookieNamespace); id != "" && r.isVisible(id) {
		return id
	}
	if c := r.Caller(); !c.SeesNamespace(resource.DefaultNamespace) {
		if all := r.Ops.Namespaces.List(c); len(all) > 0 {
			return all[0].ID
		}
	}
	return resource.DefaultNamespace
}

// leaveHiddenNamespace keeps the switcher and the menu usable if the address names a namespace that the user may not see.
func (r *Request) leaveHiddenNamespace() {
	r.unknownNamespace = ""
	if c := r.Caller(); !c.SeesNamespace(r.Namespace) {
		r.Namespace = r.usualNamespace()
		r.all = !c.SeesNamespace(r.Namespace)
	}
}

// chooseScope decides whether all namespaces are selected. They are until the user selects one, and from selecting
// "All namespaces" until opening the list of one namespace.
func (r *Request) chooseScope() {
	if r.User == nil {
		return
	}
	s, remembered := r.scopeSection(), cookie.Get(r.Ctx, cookieAll) != ""
	switch {
	case r.Ctx.Query(paramAll) != "":
		r.all, r.keepsAll = true, true
	case r.Ctx.Query("ns") != "" || r.Ctx.Query(contextParam) != "":
		r.keepsAll = remembered && !s.Scoped
	default:
		r.keepsAll = !s.PerNamespace && (remembered || s.Title != nil && !r.isVisible(cookie.Get(r.Ctx, cookieNamespace)))
		r.all = r.keepsAll && s.Title != nil
		return
	}
	if !s.Scoped || r.keepsAll == remembered || r.Ctx.Get(components.HeaderAutoRefresh) != "" {
		return
	}
	life := 365 * 24 * time.Hour
	if remembered {
		life = -1
	}
	cookie.Set(r.Ctx, cookieAll, "1", life)
}

// scopeSection returns the section that decides the scope of the page, or an empty one. A page below a tab of the
// settings, such as a user's, has the scope of that tab. A namespace's own page is about that namespace.
func (r *Request) scopeSection() *Section {
	if slices.Contains(HomePaths, r.Ctx.Path()) {
		return r.section(PathHome)
	}
	own := r.section(r.Ctx.Path())
	if own.Path != "" {
		return own
	}
	if tab := r.section(path.Dir(r.Ctx.Path())); tab.In == PathSettings && tab.Path != PathNamespaces {
		return tab
	}
	return own
}

// Scope returns the ID of the namespace that the switcher selects, "" for all namespaces.
func (r *Request) Scope() string {
	if r.all {
		return ""
	}
	return r.Namespace
}

// ScopeQuery returns the query that keeps the scope in a link, with more parameters as alternating names and values.
// Forms use layout.ScopeField.
func (r *Request) ScopeQuery(more ...string) url.Values {
	q := url.Values{"ns": {r.Namespace}}
	if r.all {
		q = url.Values{paramAll: {"1"}}
	}
	for i := 0; i+1 < len(more); i += 2 {
		q.Set(more[i], more[i+1])
	}
	return q
}

// addAllNamespaces adds "All namespaces" to the switcher, unless the section can show only one namespace.
func (r *Request) addAllNamespaces(p *layout.Page, s *Section) {
	if s.PerNamespace && !s.Scoped {
		return
	}
	all := layout.Namespace{Name: r.Words.Frame.AllNamespaces, Href: AddQuery(s.switchPath(), paramAll+"=1"), Hue: "all", Current: r.all}
	if p.AllNamespaces = r.all; r.all {
		all.ID = r.Namespace
		p.Namespace = all
		for i := range p.Namespaces {
			p.Namespaces[i].Current = false
		}
		all.ID = ""
	}
	p.Namespaces = slices.Insert(p.Namespaces, 0, all)
}

// addNamespaceLinks adds a link to the list of namespaces to the namespace switcher. Administrators also get a link that
// creates a namespace, both in the switcher and in the command palette.
func (r *Request) addNamespaceLinks(p *layout.Page) {
	w, href := namespaces.TextsIn(r.Words), r.menuURL(r.section(PathNamespaces))
	p.NamespaceLinks = []layout.Item{{Href: href, Text: w.ViewAll, Icon: "namespaces"}}
	if r.IsAdmin() {
		create := layout.Item{Href: AddQuery(href, "new=1"), Text: w.New, Icon: "plus", Aliases: "new namespace,create namespace,add namespace,创建命名空间"}
		p.NamespaceLinks = append(p.NamespaceLinks, create)
		p.OtherPages = append(p.OtherPages, create)
	}
}

// addIncidentCounts marks the namespaces of the switcher that have open incidents.
func (r *Request) addIncidentCounts(menu []layout.Namespace) {
	open := r.Ops.Activity.CountOpen(r.Caller())
	for i := range menu {
		if n := open[menu[i].ID]; n > 0 {
			menu[i].Incidents = i18n.Fill(outcome.IncidentTextsIn(r.Words).Count, r.Count(n))
		}
	}
}

// switchPath returns the page to which the namespace switcher leads from the section.
func (s *Section) switchPath() string {
	if s.Scoped || s.PerNamespace {
		return s.Path
	}
	return PathConfigs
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

// NamespaceName returns the name of a namespace, or its ID if it has none or the user may not view it.
func (r *Request) NamespaceName(id string) string {
	if !r.Caller().SeesNamespace(id) {
		return id
	}
	return r.Ops.Namespaces.NameOf(id)
}

// VisibleNamespaces returns a list of IDs and patterns in which "…" stands for all IDs that the user may not view.
func (r *Request) VisibleNamespaces(list []string) []string {
	c := r.Caller()
	visible := slices.DeleteFunc(slices.Clone(list), func(id string) bool { return id != "*" && !c.SeesNamespace(id) })
	if len(visible) < len(list) {
		visible = append(visible, "…")
	}
	return visible
}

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
// current section.
func (r *Request) NamespaceMenu(section string) (all []layout.Namespace, current layout.Namespace) {
	at, c := r.section(section).switchPath(), r.Caller()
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
		Href: AddQuery(at, url.Values{"ns": {id}}.Encode()), Hue: r.NamespaceHue(id),
	}
	if total, ok := r.Ops.Configs.Total(r.Caller(), id); ok {
		n.Count = r.Words.Number(total)
	}
	return n
}

// NamespaceHue returns the color of a namespace, as in layout.Namespace.
func (r *Request) NamespaceHue(id string) string {
	if r.IsProtected(id) {
		return "prod"
	}
	h := fnv.New32a()
	_, _ = h.Write([]byte(id))
	return strconv.Itoa(int(h.Sum32() % 12))
}

// NamespaceOptions returns the options of a form field for one or all namespaces.
func (r *Request) NamespaceOptions(chosen string) []components.Option {
	out, found := []components.Option{{Text: r.Words.Frame.AllNamespaces}}, chosen == ""
	menu, _ := r.NamespaceMenu("")
	labels := r.NamespaceLabels()
	for _, n := range menu {
		out = append(out, components.Option{Value: n.ID, Text: cmp.Or(labels[n.ID], n.Name), Selected: n.ID == chosen})
		found = found || n.ID == chosen
	}
	if !found {
		out = append(out, components.Option{Value: chosen, Text: chosen, Selected: true})
	}
	return out
}
