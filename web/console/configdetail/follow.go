package configdetail

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/web/console/page"
)

// paramShown is the query parameter with the stamp of the versions that an open page shows.
const paramShown = "shown"

// stampOf returns a text that differs after each change of a configuration or its canaries. `it` may be nil.
func stampOf(it *ops.Item) string {
	stamp := strconv.FormatUint(newestFormal(it), 10)
	if it != nil {
		for _, g := range it.Grays {
			stamp += "-" + strconv.FormatUint(g.Revision, 10)
		}
	}
	return stamp
}

// follow makes a page that shows `it` follow its changes.
func follow(h *views.Head, it *ops.Item) {
	h.Follows = true
	h.StatusURL += "&" + paramShown + "=" + stampOf(it)
}

// followComparison makes the page of a version or of a comparison refresh when the configuration changes. The refresh
// keeps the selected versions and the layout of the diff.
func (v *view) followComparison(h *views.Head, it *ops.Item) {
	follow(h, it)
	for _, name := range []string{"v", "from", "before", "view", "space"} {
		if value := v.Ctx.Query(name); value != "" {
			h.StatusURL += "&" + name + "=" + url.QueryEscape(value)
		}
	}
}

// stampOfStages returns a token that changes whenever the configuration changes in any stage that the user may view.
func (v *view) stampOfStages() string {
	stamp := stampOf(v.Item(v.key))
	for _, c := range v.Ops.Stages.Counterparts(v.Caller(), v.key) {
		stamp += " " + c.Key.String() + " " + stampOf(v.Item(c.Key))
	}
	return shortToken(stamp)
}

// reload answers a page's background refresh with a header that makes the browser reload the whole page.
func (v *view) reload() error {
	v.Ctx.Set("HX-Refresh", "true")
	return v.Ctx.SendStatus(fiber.StatusNoContent)
}

// refresh answers the regular request of an open page: with its head, or with all of it if it is outdated.
func (v *view) refresh() error {
	item := v.Item(v.key)
	tab := v.Ctx.Query("tab")
	shown := v.Ctx.Query(paramShown)
	stillHasNoKeys := tab == page.TabKeys && item.Published() == nil
	if shown == "" || shown == stampOf(item) || stillHasNoKeys {
		h := v.head(v.key, item, tab)
		// The notices are replaced only when needed, because those of the content are expensive, and the user may have unfolded them.
		editing := v.Ctx.Query(paramEditing)
		h.StatusURL = strings.Replace(v.Here(), paramEditing+"="+editing, paramEditing+"="+v.editingStamp, 1)
		h.KeepsNotices = editing == "" || editing == v.editingStamp
		if e := item.Published(); !h.KeepsNotices && e != nil && tab == page.TabContent {
			v.addContentNotices(&h, e, e.Content.Masked())
		}
		return v.Render(views.Frame(h))
	}
	switch {
	case tab == page.TabKeys, tab == page.TabSnippets:
		// The tabs for keys and snippets only poll this handler while they show that the configuration doesn't exist. The
		// configuration has changed since the page was loaded, so the browser must reload the page to get the tab's
		// content.
		return v.reload()
	case tab == page.TabHistory && v.Ctx.Query("v") != "":
		return v.version()
	case tab == page.TabHistory && v.Ctx.Query("from") != "":
		return v.compare()
	case tab == page.TabHistory:
		return v.history()
	}
	defer v.Ctx.Status(fiber.StatusOK) // also if the configuration was deleted
	return v.showContent(fiber.StatusOK, v.key, "", nil)
}
