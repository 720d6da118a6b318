package overview

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/outcome"
	serviceviews "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

const (
	maxApplications = 24
	maxConfigs      = 12
	// cookieApplications has those that the user has starred or opened. static/src/shortcuts.ts writes it.
	cookieApplications = "nacre_applications"
)

// application is an application, or a service that belongs to none.
type application struct {
	*applications.Application
	isService bool
	// problem is what keeps it from getting what it asks for, zero for nothing.
	problem components.State
}

// failsNow is false for an application that has recovered, but whose incident is still open.
func (a *application) failsNow() bool { return a.Failing()+a.FailedStarts > 0 }

func (a *application) isOnline() bool { return a.Instances > 0 || a.Offline == 0 && len(a.Clients) > 0 }

// The ranks of applications, in the order of their tiles.
const (
	rankDown = iota
	rankFailing
	rankDoubtful
	rankOnline
	rankOffline
)

func (a *application) rank() int {
	switch {
	case a.failsNow() && a.Healthy == 0, a.Unreachable:
		return rankDown
	case a.IsFailing():
		return rankFailing
	case a.problem.Kind != "", a.Unclear+a.Absent > 0, a.Vanished > 0 && len(a.Clients) > 0:
		return rankDoubtful
	case a.isOnline():
		return rankOnline
	}
	return rankOffline
}

// addTiles adds the applications and, if none has an instance, the configurations.
func (v *view) addTiles(ctx context.Context) {
	v.readApplications(ctx)
	if !v.hasInstances() {
		v.addConfigs(ctx)
	}
	hasChecks := slices.ContainsFunc(v.apps, func(a application) bool { return a.Checked })
	t := &v.m.Applications
	if hasChecks {
		t.Legend = v.w.HealthyLegend
	} else if v.hasInstances() {
		t.Legend = v.w.OnlineLegend
	}
	chosen, others := v.choose()
	for _, a := range chosen {
		t.List = append(t.List, v.tile(a, hasChecks))
	}
	t.More = v.more(others, page.PathApplications+"?"+v.ScopeQuery().Encode())
}

func (v *view) hasInstances() bool {
	return slices.ContainsFunc(v.apps, func(a application) bool { return a.Instances+a.Offline > 0 })
}

func (v *view) readApplications(ctx context.Context) {
	apps, tallies, missing := applications.ListWithTallies(v.Ctx.UserContext(), v.Ops, v.Caller(), v.Scope(), v.health)
	for _, node := range missing {
		v.silent = append(v.silent, node.DisplayName())
	}
	v.problems = applications.Diagnose(ctx, v.Ops, v.Caller(), v.Scope(), apps, func(string) bool { return true })
	v.apps = make([]application, len(apps))
	for i, a := range apps {
		v.apps[i] = application{Application: a, problem: serviceview.ProblemState(v.Request, v.problems[a.Name])}
	}
	services := v.Ops.Services.Visible(v.Caller())
	for _, k := range applications.Unprovided(services, v.Scope(), apps, v.health) {
		if service := tallies.Of(k); service.Instances+service.Offline+service.FailedStarts > 0 {
			v.apps = append(v.apps, application{Application: service, isService: true})
		}
	}
}

// choose returns the applications that get a tile: those in trouble, those that the user has starred or opened, and then
// those whose files were changed last. It also counts the rest. Unnamed clients are no application.
func (v *view) choose() (chosen []*application, others int) {
	cookie, _ := url.ParseQuery(v.Ctx.Cookies(cookieApplications)) // what it can't parse only selects no tile
	favorite := make(map[string]int)
	for _, name := range cookie["name"] {
		favorite[name] = 1
	}
	byClaim := func(a, b *application) int {
		trouble := min(a.rank(), rankOnline) - min(b.rank(), rankOnline)
		return cmp.Or(trouble, favorite[b.Name]-favorite[a.Name], cmp.Compare(b.ChangedMs, a.ChangedMs), compareTiles(a, b))
	}
	for i := range v.apps {
		a := &v.apps[i]
		switch {
		case a.Name == "":
			continue
		case len(chosen) < maxApplications:
		case byClaim(a, chosen[maxApplications-1]) < 0:
			chosen = chosen[:maxApplications-1]
			others++
		default:
			others++
			continue
		}
		at, _ := slices.BinarySearchFunc(chosen, a, byClaim)
		chosen = slices.Insert(chosen, at, a)
	}
	slices.SortFunc(chosen, compareTiles)
	return chosen, others
}

func compareTiles(a, b *application) int {
	if order := cmp.Or(a.rank()-b.rank(), strings.Compare(a.Name, b.Name)); order != 0 {
		return order
	}
	return slices.CompareFunc(a.Provides, b.Provides, naming.Key.Compare)
}

// tile marks an application without health checks only if others have some. Otherwise, the sentence says so for all.
func (v *view) tile(a *application, othersHaveChecks bool) home.Tile {
	w := activity.TextsIn(v.Words)
	t := home.Tile{Name: a.Name, Href: v.ApplicationURL(a.Name), Instances: serviceview.Pearls(&a.Tally)}
	if a.isService {
		t.Href = page.ServiceURL(page.PathService, a.Provides[0])
	}
	if a.Instances > 0 {
		t.Count = serviceview.Count(v.Request, &a.Tally)
	}
	switch {
	case a.FailedStarts > 0:
		t.Note = components.State{Kind: "bad", Text: i18n.Fill(w.FailedStartCount, v.Count(a.FailedStarts))}
	case a.Unreachable:
		t.Note = serviceview.UnreachableState(v.Request)
	case a.problem.Kind != "":
		t.Note = a.problem
	case a.Unclear > 0:
		t.Note = components.State{Kind: "wait", Text: i18n.Fill(w.UnknownCount, v.Count(a.Unclear))}
	case a.IsFailing():
	case a.Absent > 0:
		t.Note = components.State{Kind: "wait", Text: i18n.Fill(serviceviews.TextsIn(v.Words).Absent, v.Count(a.Absent))}
	case a.PartlyOffline > 0:
		t.Note = components.State{Kind: "wait", Text: i18n.Fill(serviceviews.StateTextsIn(v.Words).PartlyOffline, v.Count(a.PartlyOffline))}
	case a.Draining > 0:
		t.Note = components.State{Kind: "wait", Text: i18n.Fill(serviceviews.StateTextsIn(v.Words).Draining, v.Count(a.Draining))}
	case !a.isOnline():
		t.Note.Text = v.w.NotRunning
	case a.Vanished > 0:
		t.Note = components.State{Kind: "wait", Text: i18n.Fill(outcome.TextsIn(v.Words).Lost, v.Count(a.Vanished))}
	case a.Instances == 0:
		t.Note.Text = i18n.Fill(outcome.IncidentTextsIn(v.Words).Clients, v.Count(a.ClientCount()))
	case othersHaveChecks && !a.Checked:
		t.Note.Text = outcome.TextsIn(v.Words).NotChecked
	}
	return t
}

// addConfigs adds the configurations that were changed last, with their delivery.
func (v *view) addConfigs(ctx context.Context) {
	q := search.Query{Within: v.Scope(), Order: search.ByModified, Descending: true}
	found, err := v.Ops.Configs.Search(ctx, v.Caller(), q, 1, maxConfigs)
	if err != nil {
		v.unknown = append(v.unknown, v.ErrorText(err))
		return
	}
	keys := make([]config.Key, len(found.Items))
	for i := range found.Items {
		keys[i] = found.Items[i].Key
	}
	readers := v.Ops.Clients.Readers(ctx, v.Caller(), keys)
	for _, s := range v.Ops.Clients.SyncCountsWithLost(ctx, v.Caller(), keys) {
		for _, node := range s.Missing {
			v.silent = append(v.silent, node.DisplayName())
		}
		t := home.Tile{Name: s.Key.DataID, Href: page.ConfigURL(s.Key, page.TabContent), Note: configview.SyncState(v.Request, s)}
		if s.Listeners+s.Lost+len(s.Missing) == 0 {
			t.Note.Text = cmp.Or(configview.InPlaceOfNoClients(v.Request, readers[s.Key]), t.Note.Text)
		}
		if v.Scope() == "" {
			t.Note.Text = v.NamespaceName(s.Key.Namespace) + " · " + t.Note.Text
		}
		v.m.Configs.List = append(v.m.Configs.List, t)
	}
	v.configCount = int(found.Total)
	v.m.Configs.More = v.more(v.configCount-maxConfigs, page.PathConfigs+"?"+v.ScopeQuery().Encode())
}
