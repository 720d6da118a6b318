package page

import (
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
)

// Settings is the menu item for the server's settings. It has only tabs.
var Settings = Section{Path: PathSettings, Title: func(w *i18n.Words) string { return w.Frame.Settings }, Icon: "settings", Key: "t", Access: Members}

// section returns the section with this path, or an empty one.
func (s *Server) section(path string) *Section {
	if i := slices.IndexFunc(s.sections, func(x *Section) bool { return x.Path == path }); i >= 0 {
		return s.sections[i]
	}
	return &Section{}
}

// offers reports whether the menu offers a section's own page to the user.
func (r *Request) offers(s *Section) bool {
	return s.Title != nil && s.Routes != nil && r.canOpen(s.Access) && (s.Needs == "" || r.Caller().MaySome(auth.View, auth.All(s.Needs))) &&
		(s.Shown == nil || s.Shown(r))
}

// tabsOf returns the tabs of a menu item that the user can open. The item's own page is the first.
func (r *Request) tabsOf(item string) (tabs []*Section) {
	for _, s := range r.sections {
		if (s.Path == item || s.In == item && !s.NoTab) && r.offers(s) {
			tabs = append(tabs, s)
		}
	}
	return tabs
}

// firstTab redirects to the first tab of a menu item that has no page of its own.
func firstTab(item string) Handler {
	return func(r *Request) error {
		tabs := r.tabsOf(item)
		if len(tabs) == 0 {
			return r.NotFound()
		}
		return r.Redirect(r.menuURL(tabs[0]))
	}
}

// menuURL returns the URL of a section, which keeps the selected namespace.
func (r *Request) menuURL(s *Section) string {
	q := url.Values{contextParam: {r.Namespace}}
	if r.keepsAll && (s.Scoped || !s.PerNamespace) {
		q = url.Values{paramAll: {"1"}}
	} else if s.Scoped || s.PerNamespace {
		q = url.Values{"ns": {r.Namespace}}
	}
	return AddQuery(s.Path, q.Encode())
}

// addMenu adds the menu items, the tabs of the current item, and the other pages for the palette.
func (r *Request) addMenu(p *layout.Page, current *Section) {
	if !r.keepsAll {
		p.MenuScope = r.Namespace
	}
	for _, s := range r.sections {
		if s.In != "" && r.offers(s) {
			p.OtherPages = append(p.OtherPages, layout.Item{Href: r.menuURL(s), Text: s.Title(r.Words), Icon: s.Icon, Key: s.Key, Aliases: aliases[s.Path]})
		}
		if s.In != "" || s.Title == nil {
			continue
		}
		tabs := r.tabsOf(s.Path)
		if len(tabs) == 0 {
			continue
		}
		item := layout.Item{Href: r.menuURL(tabs[0]), Text: s.Title(r.Words), Icon: s.Icon, Key: s.Key, Current: s == current || s.Path == current.In}
		if s.Routes != nil && tabs[0] != s { // the user can't open what the item is named after
			item.Text, item.Icon, item.Key = tabs[0].Title(r.Words), tabs[0].Icon, ""
		}
		item.Count = r.waiting(s, p.MenuScope)
		item.Urgent = s.Urgent
		item.Aliases = aliases[tabs[0].Path]
		p.Nav = append(p.Nav, item)
		// The pages of single configurations and services have their own tabs.
		if len(tabs) > 1 && slices.Contains(tabs, current) && (r.Ctx.Path() == current.Path || s.Routes == nil) {
			p.ItemName = item.Text
			for _, t := range tabs {
				p.ItemTabs = append(p.ItemTabs, components.Tab{Href: r.menuURL(t), Text: t.Title(r.Words), Current: t == current})
			}
		}
	}
}

// aliases has the other names by which the palette finds a page, in all languages and separated by commas.
var aliases = map[string]string{
	PathHome:         "home,首页",
	PathActivity:     "history,live feed,feed,changes,events,incidents,timeline,历史,历史版本,实时动态,变更,事件,异常事件,故障",
	PathApplications: "apps,applications,应用",
	PathClients:      "listeners,subscribers,connections,监听查询,订阅者",
	PathConfigs:      "configs,配置管理",
	PathCompare:      "compare,diff,promote,stages,对比,同步",
	PathServices:     "instances,discovery,registry,服务管理,实例",
	PathRequests:     "requests,reviews,审批单",
	PathCluster:      "members,nodes,dashboard,health,charts,metrics,raft,集群管理,成员,节点,节点列表,监控",
	PathNamespaces:   "tenants,environments,环境",
	PathRules:        "schemas",
	PathNotify:       "webhooks,alerts,告警",
	PathUsers:        "accounts,permissions,权限控制",
}

// waiting returns the number next to a menu item, "" for none.
func (r *Request) waiting(s *Section, scope string) string {
	if s.Waiting == nil {
		return ""
	}
	if n := s.Waiting(r, scope); n > 0 {
		return r.Count(n)
	}
	return ""
}

// sendMenuCounts sets a header with the numbers of the menu by the keys of its items, if a member is signed in.
func (r *Request) sendMenuCounts(scope string) {
	if !r.IsMember(r.User) || r.NeedsTwoFactor() {
		return
	}
	counts := url.Values{}
	for _, s := range r.sections {
		if s.Waiting != nil {
			counts.Set(s.Key, r.waiting(s, scope))
		}
	}
	r.Ctx.Set("Nacre-Menu-Counts", counts.Encode())
}
