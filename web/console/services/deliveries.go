package services

import (
	"slices"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/features/applications"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	views "github.com/nacre-server/nacre/views/services"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/clientview"
	"github.com/nacre-server/nacre/web/console/page/outcomeview"
	"github.com/nacre-server/nacre/web/console/page/paging"
)

// maxDatedFiles limits the configurations for which a page asks the nodes since when their clients are out of date.
const maxDatedFiles = 5

// deliveries says which changes the clients of an application have not received.
type deliveries struct {
	r *page.Request
	// processes has the clients by the IDs of their connections.
	processes map[string]*ops.Process
	// stale caches the outdated subscriptions by configuration and connection ID. It covers one page of them for each configuration.
	stale map[config.Key]map[string]*delivery.Listening
}

func newDeliveries(r *page.Request, a *applications.Application) deliveries {
	return deliveries{r, a.ByConnection(), make(map[config.Key]map[string]*delivery.Listening)}
}

// processOf returns the client that has registered an instance, or nil if that isn't one of the application's.
func (d deliveries) processOf(i *ops.AppInstance) *ops.Process {
	for n := range i.Services {
		if c := i.Services[n].Client; c != nil && d.processes[c.ID] != nil {
			return d.processes[c.ID]
		}
	}
	return nil
}

// deliveryOf returns the words for the changes that a client lacks, and for its canaries. The client may be nil.
func (d deliveries) deliveryOf(p *ops.Process) (parts []components.State) {
	if p == nil {
		return nil
	}
	w := views.TextsIn(d.r.Words)
	if slices.ContainsFunc(p.Configs, func(u clusterquery.ConfigUse) bool { return u.Canary }) {
		parts = append(parts, components.State{Kind: "off", Text: w.Canary})
	}
	var lacking []config.Key
	for _, u := range p.Configs {
		if u.State != delivery.InSync {
			lacking = append(lacking, u.Key)
		}
	}
	if len(lacking) == 0 {
		return parts
	}
	// Nothing tells which of several copies on one host has registered which instance.
	isOneOfSeveral := slices.ContainsFunc(p.Repeated, func(u clusterquery.ConfigUse) bool {
		return u.State == delivery.InSync && slices.Contains(lacking, u.Key)
	})
	state := components.State{Kind: "wait", Text: i18n.Fill(w.FilesPending, d.r.Count(len(lacking)))}
	if len(lacking) == 1 {
		state = d.pendingState(p, lacking[0])
	}
	if isOneOfSeveral {
		state.Text = i18n.Fill(w.OnThisHost, state.Text)
	}
	return append(parts, state)
}

// pendingState names a configuration that a client lacks, and says for how long if that is known.
func (d deliveries) pendingState(p *ops.Process, k config.Key) components.State {
	state := components.State{Kind: "wait", Text: i18n.Fill(views.TextsIn(d.r.Words).FilePending, k.DataID)}
	stale := d.staleListeners(k)
	at := slices.IndexFunc(p.Connections, func(c *clusterquery.Connection) bool { return stale[c.ID] != nil })
	if at < 0 {
		return state
	}
	x := stale[p.Connections[at].ID]
	if cause := clientview.State(d.r, x); cause.Kind == "bad" {
		state = components.State{Kind: cause.Kind, Text: k.DataID + ": " + cause.Text}
	}
	state.Text = i18n.Fill(clients.TextsIn(d.r.Words).StateFor, state.Text, d.r.Since(x.SinceMs))
	return state
}

func (d deliveries) staleListeners(k config.Key) map[string]*delivery.Listening {
	if known, ok := d.stale[k]; ok || len(d.stale) >= maxDatedFiles {
		return known
	}
	ctx, cancel := outcomeview.WithTimeout(d.r)
	defer cancel()
	// After an error, the rows only lack the duration.
	found, _ := d.r.Ops.Clients.Listeners(ctx, d.r.Caller(), k, delivery.ListenerFilter{NotInSync: true}, 1, paging.PerPage)
	d.stale[k] = make(map[string]*delivery.Listening)
	for n := range found.Rows {
		d.stale[k][found.Rows[n].Client.ID] = &found.Rows[n].Listening
	}
	return d.stale[k]
}
