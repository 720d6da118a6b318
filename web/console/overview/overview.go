// Package overview implements the home page, which says how things stand and what needs a person.
package overview

import (
	"context"
	"net/url"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/activityview"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
)

// Section is the home page. It is public because it shows the login form to users who are not signed in.
var Section = page.Section{
	Path: page.PathHome, Title: func(w *i18n.Words) string { return home.TextsIn(w).Title },
	Icon: "home", Key: "o", Scoped: true, Access: page.Public, Routes: routes,
	Urgent:  true,
	Waiting: func(r *page.Request, scope string) int { return r.Ops.Activity.CountOpen(r.Caller())[scope] },
}

func routes(r *page.Router) {
	on := page.With(func(r *page.Request) *view { return &view{Request: r, w: home.TextsIn(r.Words)} })
	for _, path := range page.HomePaths {
		r.Get(path, on((*view).front))
	}
}

// view builds the page. It reads each fact once, so that all parts agree.
type view struct {
	*page.Request
	w *home.Texts
	m home.Model

	cluster  *clusterview.State
	health   map[naming.Key]ops.ServiceHealth
	stories  []ops.Story
	apps     []application
	problems map[string][]ops.Problem
	// configCount is only known if there are no instances. itemCount includes the items that need attention but aren't listed.
	configCount, itemCount int
	// silent has the names of the nodes that did not respond, and unknown says what else is missing.
	silent, unknown []string
}

// front shows the overview if the user can view the console, otherwise the login page.
func (v *view) front() error {
	if v.User == nil || !v.IsMember(v.User) {
		return v.SignIn(v.Request)
	}
	if v.NeedsTwoFactor() {
		return v.Redirect(page.PathTwoFactor)
	}
	return v.show()
}

func (v *view) show() (err error) {
	if v.cluster, err = clusterview.Query(v.Request); err != nil {
		return err
	}
	v.m = home.Model{Page: v.Frame(v.w.Title, page.PathHome), Texts: v.w}
	v.m.ShowsHealth = true
	v.health = v.Ops.Services.Visible(v.Caller()).Health(v.Ctx.UserContext())
	v.stories = v.Ops.Activity.Ongoing(v.Ctx.UserContext(), v.Caller(), v.Scope(), v.health)
	v.within(v.addHistory)
	v.within(v.addTiles)
	v.addAttention()
	v.within(v.addRequests)
	v.within(v.addPromotions)
	v.m.Welcome = v.welcome()
	v.addSentence()
	return v.Render(home.Page(v.m))
}

// lostDatabaseTimeout keeps a database that is known to be down from holding up the page.
const lostDatabaseTimeout = 500 * time.Millisecond

// within limits the wait for a part of the page that reads the database.
func (v *view) within(add func(context.Context)) {
	ctx, cancel := v.WithTimeout(v.Ctx.UserContext(), page.SearchTimeout)
	defer cancel()
	if v.cluster.Here.DatabaseDown != "" {
		ctx, cancel = context.WithTimeout(ctx, lostDatabaseTimeout)
		defer cancel()
	}
	add(ctx)
}

// addHistory adds the cards, the user's edits and the latest activity.
func (v *view) addHistory(ctx context.Context) {
	v.addCards(ctx)
	if v.Ctx.Get(components.HeaderAutoRefresh) == "" { // a refresh doesn't replace them
		v.m.Edited = v.Edited(ctx)
	}
	for i := range v.m.Edited {
		if s := &v.m.Edited[i]; s.Where == v.m.Namespace.Name {
			s.Where = ""
		}
	}
	v.m.Recent = activityview.Recent(ctx, v.Request, ops.ActivityQuery{Namespace: v.Scope()}, "")
	if v.m.Recent.Failed { // those in memory may be out of date
		v.unknown = append(v.unknown, v.w.NoIncidents)
	}
}

const maxCards = 4

// addCards adds up to maxCards cards to the home page, one for each group of related incidents. Groups with a likely cause
// come first, followed by groups with suspected changes, because the user can undo these changes.
func (v *view) addCards(ctx context.Context) {
	caused := v.causedStories()
	others := slices.DeleteFunc(slices.Clone(v.stories), hasCause)
	slices.SortStableFunc(others, func(a, b ops.Story) int { return min(len(b[0].Suspects), 1) - min(len(a[0].Suspects), 1) })
	for _, story := range append(caused, others...)[:min(len(v.stories), maxCards)] {
		v.m.Cards = append(v.m.Cards, activityview.StoryCard(ctx, v.Request, story))
	}
	all := page.PathActivity + "?" + v.ScopeQuery("kind", string(ops.RowIncident), "last", "720h").Encode()
	v.m.MoreCards = v.more(len(v.stories)-maxCards, all)
}

func hasCause(s ops.Story) bool { return s[0].Blame != nil }

func (v *view) causedStories() (list []ops.Story) {
	for _, s := range v.stories {
		if hasCause(s) {
			list = append(list, s)
		}
	}
	return list
}

// more returns the link that counts what a list omits. It is zero if that is nothing.
func (v *view) more(omitted int, href string) components.Tab {
	if omitted <= 0 {
		return components.Tab{}
	}
	return components.Tab{Text: i18n.Fill(activity.TextsIn(v.Words).More, v.Count(omitted)), Href: href}
}

// welcome returns the first steps if the server has no configuration and no service. For users who can't know that, only
// the default namespace counts. A server that may have lost its data needs a restore instead.
func (v *view) welcome() *home.Welcome {
	total, known := v.Ops.Configs.Total(v.Caller(), "")
	if !known {
		total, known = v.Ops.Configs.Total(v.Caller(), resource.DefaultNamespace)
	}
	isEmpty := known && total == 0 && v.configCount+len(v.health) == 0
	if !isEmpty || v.RestoreWait() != "" || !v.CanWriteSome(auth.Resource{Namespace: v.Namespace, Kind: auth.Configs}) {
		return nil
	}
	if services, _ := v.Ops.Services.Visible(v.Caller()).Catalog(naming.Filter{AllNamespaces: true}, 1, 1); len(services) > 0 {
		return nil
	}
	in := "?" + url.Values{"ns": {v.Namespace}}.Encode()
	return &home.Welcome{New: page.PathNew + in, Connect: page.PathConnect + in, Import: page.PathImportExport + in, Move: v.ManualLink(page.HelpMove).Href}
}
