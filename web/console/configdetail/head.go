// Package configdetail implements the console pages of one configuration: content, keys, clients, history, canaries
// and code snippets.
package configdetail

import (
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/components"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/rollout"
)

// Section contains the tabs of a configuration.
var Section = page.Section{
	Path:   page.PathConfig,
	Access: page.ConfigAccess,
	Routes: routes,
}

func routes(r *page.Router) {
	on := func(serve func(*view) error) page.Handler {
		return func(r *page.Request) error {
			k, err := r.ConfigKey()
			if err != nil {
				return err
			}
			return serve(&view{Request: r, key: k, applications: clientview.Applications{Files: []config.Key{k}}})
		}
	}
	r.Get(page.PathConfig, on((*view).content))
	r.Get(pathKeys, on((*view).keys))
	r.Get(pathEditKeys, on((*view).editKeys))
	r.For(page.Members).Post(pathEditKeys, on((*view).editKeys)) // the edits may be in other stages
	r.Get(pathRaw, on((*view).raw))
	r.For(page.Members).Post(pathReveal, on((*view).reveal)) // reading secrets doesn't need the permission to write
	r.Get(page.PathConfig+"/"+page.TabSnippets, on((*view).snippetsPage))
	r.Get(page.PathConfig+"/"+page.TabHistory, on((*view).history))
	r.Get(page.PathVersion, on((*view).version))
	r.Get(pathCompare, on((*view).compare))
	r.Get(pathListeners, on((*view).listeners))
	r.Get(pathListenersCSV, page.Download(on((*view).listenersCSV)))
	r.Post(pathAgain, on((*view).retry))
	r.Post(pathSteer, on((*view).steer))
	r.Get(rollout.PathMatches, on((*view).matchingClients))
	r.Post(pathWiden, on((*view).widen))
	r.Post(pathPromote, on((*view).promote))
	r.Post(pathStop, on((*view).stopCanary))
}

type view struct {
	*page.Request
	key   config.Key // read from the request
	known *status
	// applications names the clients that report no application.
	applications clientview.Applications
	// readers are those of the configuration. The head of a page sets them.
	readers ops.Readers
	// broken means that the published version has caused a failure. The head of a page sets it.
	broken bool
	// editingStamp identifies the notices about editing. The head of a page sets it.
	editingStamp string
}

func (v *view) canWrite() bool { return v.CanWrite(auth.OfConfig(v.key)) }

// head returns the header and tabs of a configuration's pages. item is nil if the configuration doesn't
// exist.
func (v *view) head(k config.Key, item *ops.Item, tab string) views.Head {
	w := views.TextsIn(v.Words)
	h := views.Head{
		Page: v.ConfigFrame(k.DataID, k, tab), DataID: k.DataID, Shortcut: v.FileShortcut(k),
		Crumbs: []components.Crumb{
			{Href: page.PathConfigs + "?" + url.Values{"ns": {k.Namespace}}.Encode(), Text: v.NamespaceName(k.Namespace)},
			{Href: page.PathConfigs + "?" + url.Values{"ns": {k.Namespace}, "q": {"group:" + page.QuoteSearch(k.Group)}}.Encode(), Text: k.Group},
			{Text: k.DataID},
		},
	}
	status := v.status()
	h.Tabs = []components.Tab{
		{Text: w.TabContent, Href: page.ConfigURL(k, page.TabContent), Current: tab == page.TabContent},
		{Text: environments.TextsIn(v.Words).Tab, Href: page.ConfigURL(k, page.TabKeys), Current: tab == page.TabKeys},
		{Text: w.TabClients, Href: page.ConfigURL(k, page.TabClients), Current: tab == page.TabClients, Key: "l"},
		{Text: w.TabHistory, Href: page.ConfigURL(k, page.TabHistory), Current: tab == page.TabHistory, Key: "h"},
	}
	if status.Listeners > 0 {
		h.Tabs[2].Count = v.ClientCount(status.Listeners, status.Missing)
	}
	if tab != page.TabKeys && !hasKeys(item.Published()) {
		h.Tabs = slices.Delete(h.Tabs, 1, 2)
	}
	if v.canWrite() {
		h.EditHref = page.PathEdit + page.KeyQuery(k)
	}
	h.Notices, h.Waiting = v.editingNotices(), configview.WaitingChanges(v.Request, k, 0)
	v.editingStamp = shortToken([]any{h.Notices, h.Waiting})
	h.StatusURL = page.ConfigURL(k, page.TabContent, "status", "1", "tab", tab, paramEditing, v.editingStamp)
	h.PaceMs = page.PaceCalm
	v.addOutcomes(&h)
	v.addReaders(&h, item)
	if tab == page.TabClients {
		v.addDelivery(&h, item)
	} else if len(status.Missing) > 0 { // the tab Clients names them above its list
		h.Delivery = []components.State{{Kind: "wait", Text: v.AbsentNodes(status.Missing)}}
	}
	if b := v.result(item); b != nil {
		h.Banners = append(h.Banners, *b)
	}
	if item == nil {
		return h
	}
	if app, isKnown := v.Ops.Configs.AppOf(v.Caller(), k); isKnown {
		h.App = views.Link{Text: app, Href: page.ApplicationIn(k.Namespace, app)}
	}
	h.Menu = []views.Link{{Text: w.TabSnippets, Href: page.ConfigURL(k, page.TabSnippets)}}
	for i := range status.canaries {
		h.Banners = append(h.Banners, v.banner(item, &status.canaries[i]))
		if h.PaceMs == page.PaceCalm {
			h.PaceMs = page.PaceWarm
		}
	}
	if e := item.Formal; e != nil {
		changed := v.Moment(e.ModifiedMs)
		h.Published, h.PublishedAt = i18n.Fill(w.PublishedBy, v.Subject(e.SrcUser, e.SrcIP), changed.Relative), changed.Local
		// A background refresh doesn't replace the menu, so the menu is only built for a full page.
		if v.Ctx.Query("status") == "" {
			v.addMenu(&h)
		}
		if owner := e.Get(config.FieldOwner); owner != "" {
			h.Owner = views.Link{Text: owner, Href: page.ListURL(k.Namespace, "owner:"+page.QuoteSearch(owner), false)}
		}
	}
	if v.canWrite() {
		h.DeleteHref = page.PathDelete + "?" + url.Values{"ns": {k.Namespace}, "row": {page.RowID(k)}}.Encode()
	}
	return h
}

// addMenu adds the menu with the rarely used actions for a published configuration, such as downloading or duplicating it.
func (v *view) addMenu(h *views.Head) {
	k := v.key
	h.RawHref = pathRaw + page.KeyQuery(k)
	if link := v.PromoteLink(k, 0); link.Text != "" {
		h.Menu = append(h.Menu, views.Link{Text: link.Text, Href: link.Href})
	}
	if v.CanWriteSome(auth.Resource{Namespace: k.Namespace, Kind: auth.Configs}) {
		query := url.Values{"ns": {k.Namespace}, "target": {k.Namespace}, "row": {page.RowID(k)}}
		h.Menu = append(h.Menu, views.Link{Text: views.TextsIn(v.Words).Duplicate, Href: page.PathClone + "?" + query.Encode()})
	}
}

// hasKeys reports whether the format of a configuration can have keys. `e` may be nil.
func hasKeys(e *ops.Config) bool {
	switch {
	case e == nil:
		return false
	case format.Type(e.Type).HasTree(), e.Content.Size() > maxChecked:
		// A large configuration is assumed to be in a format with keys, such as YAML, because detecting its format on
		// every page refresh would cost too much.
		return true
	}
	return format.TypeOf(e.Type, e.Key.DataID, e.Content.Masked()).HasTree()
}
