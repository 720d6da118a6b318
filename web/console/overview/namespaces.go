package overview

import (
	"cmp"
	"context"
	"maps"
	"math"
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/home"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clusterview"
	"github.com/nacre-server/nacre/web/console/page/configview"
	"github.com/nacre-server/nacre/web/console/page/serviceview"
)

const (
	// maxNamespaces limits the rows of the table.
	maxNamespaces = 8
	// maxCounted is the number of clients or instances up to which the table counts clients, which reads each of them.
	maxCounted = 2000
)

// services are the services of all namespaces that the user may view.
type services struct {
	serviceview.Health
	// list includes the troubled ones, even if they have vanished.
	list     map[naming.Key]*naming.Summary
	troubled []naming.Summary
}

func (v *view) readServices() services {
	visible := v.Ops.Services.Visible(v.Caller())
	everywhere := naming.Filter{AllNamespaces: true}
	s := services{Health: visible.Health(v.Ctx.UserContext())}
	s.troubled = s.Troubled(visible, everywhere)
	listed, _ := visible.Catalog(everywhere, 1, math.MaxInt)
	s.list = make(map[naming.Key]*naming.Summary, len(listed))
	for _, part := range [][]naming.Summary{listed, s.troubled} {
		for i := range part {
			s.list[part[i].Key] = &part[i]
		}
	}
	return s
}

// severity is higher for worse states, and 0 for those without a problem.
func severity(s components.State) int {
	return slices.Index([]string{"wait", "warn", "bad"}, s.Kind) + 1
}

// tally sums what a namespace contains.
type tally struct {
	services, healthy, expected int
	worstService                components.State
	apps                        map[string]bool
	vanished                    int
	clients                     ops.Standing
}

type tallies map[string]*tally

func (all tallies) of(namespace string) *tally {
	if all[namespace] == nil {
		all[namespace] = &tally{apps: map[string]bool{}}
	}
	return all[namespace]
}

// addApplication counts an application and its clients in each namespace that they use.
func (all tallies) addApplication(a *ops.Application) {
	used := map[string]bool{}
	for _, k := range a.Files {
		used[k.Namespace] = true
	}
	for _, k := range a.Provides {
		used[k.Namespace] = true
	}
	for _, k := range a.Uses {
		used[k.Namespace] = true
	}
	for namespace := range used {
		t := all.of(namespace)
		t.apps[a.Name] = true
		if len(used) == 1 && len(a.Clients) > 0 { // otherwise their namespace is unknown, or it is a job that has ended
			t.vanished += a.Vanished
		}
		for _, p := range a.Clients {
			if !p.IsIn(namespace) {
				continue
			}
			t.clients.Listeners++
			if p.Counts().Behind == 0 {
				t.clients.InSync++
			}
		}
	}
}

// namespaces returns a row for each namespace that the user may see. Those with problems come first.
func (v *view) namespaces(ctx context.Context, state *clusterview.State) home.Namespaces {
	all := tallies{}
	instances := 0
	for k, s := range v.services.list {
		t := all.of(k.Namespace)
		healthy, expected := v.services.Counts(s)
		instances += s.Instances
		t.services++
		t.healthy += healthy
		t.expected += expected
	}
	for i := range v.services.troubled {
		s := &v.services.troubled[i]
		t := all.of(s.Key.Namespace)
		if state := v.services.State(v.Request, s); severity(state) > severity(t.worstService) {
			t.worstService = state
		}
	}
	table := home.Namespaces{HasClients: max(instances, clientsOf(state)) <= maxCounted}
	incomplete := false
	if table.HasClients {
		incomplete = v.addClients(ctx, all)
	} else {
		for _, a := range v.Ops.Activity.Apps(v.Caller(), "") {
			all.of(a.Namespace).apps[a.Name] = true
		}
	}
	for _, n := range v.FindNamespaces("") {
		all.of(n.ID)
	}
	var rows []home.Namespace
	for id, t := range all {
		t.clients.Incomplete = incomplete
		rows = append(rows, v.namespaceRow(id, t))
	}
	worst := func(n home.Namespace) int { return max(severity(n.Instances), severity(n.Clients)) }
	slices.SortFunc(rows, func(a, b home.Namespace) int {
		return cmp.Or(worst(b)-worst(a), len(all[b.ID].apps)-len(all[a.ID].apps), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	table.Rows = rows[:min(len(rows), maxNamespaces)]
	if more := len(rows) - maxNamespaces; more > 0 {
		table.More = i18n.Fill(activity.TextsIn(v.Words).More, v.Count(more))
	}
	return table
}

// clientsOf sums the connected and polling clients of the nodes that have responded.
func clientsOf(state *clusterview.State) (n int) {
	for i := range state.Answers {
		clients := &state.Answers[i].Value.Clients
		n += clients.GRPCClients + clients.HTTPClients
	}
	return n
}

// addClients counts the applications and their clients. It reports whether a node did not respond.
func (v *view) addClients(ctx context.Context, all tallies) (incomplete bool) {
	apps, missing := v.Ops.Clients.Applications(ctx, v.Caller(), "", v.services.Health)
	for _, a := range apps {
		all.addApplication(a)
	}
	for _, s := range v.losses {
		t := all.of(s.Key.Namespace)
		t.clients.Lost = max(t.clients.Lost, s.Lost) // not the sum, because a client can have several configurations
	}
	return len(missing) > 0
}

func (v *view) namespaceRow(id string, t *tally) home.Namespace {
	in := "?" + url.Values{"ns": {id}}.Encode()
	row := home.Namespace{Namespace: v.NamespaceItem(id, v.NamespaceName(id), page.PathConfigs)}
	if t.services > 0 {
		row.Services = home.Link{Href: page.PathServices + in, Text: v.Count(t.services)}
	}
	maps.Copy(t.apps, v.Ops.Configs.Apps(v.Caller(), id))
	if len(t.apps) > 0 {
		row.Apps = home.Link{Href: page.PathApplications + in, Text: v.Count(len(t.apps))}
	}
	if t.expected > 0 {
		text := i18n.Fill(v.Words.Services.HealthyOf, v.Count(t.healthy), v.Count(t.expected))
		row.Instances = components.State{Kind: cmp.Or(t.worstService.Kind, "good"), Text: text}
	}
	t.clients.Listeners += max(t.vanished-t.clients.Lost, 0)
	if t.clients.Listeners+t.clients.Lost > 0 {
		row.Clients = configview.StandingState(v.Request, t.clients)
	}
	return row
}
