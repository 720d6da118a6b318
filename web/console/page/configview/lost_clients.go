package configview

import (
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// SyncState returns the label that says how many of a configuration's clients have its current version. The total includes lost
// clients, which used the configuration and have disappeared. It is never good while clients are lost, or a node doesn't respond.
func SyncState(r *page.Request, s ops.ConfigClients) components.State {
	all := s.Listeners + s.Lost
	state := components.State{Kind: "good", Text: i18n.Fill(r.Words.Parts.InSyncOf, r.Count(s.InSync), r.ClientCount(all, s.Missing))}
	switch {
	case all == 0 && len(s.Missing) > 0:
		return components.State{Kind: "wait", Text: r.Words.Clients.ClientsUnknown}
	case all == 0:
		return components.State{Kind: "off", Text: r.Words.Parts.Nobody}
	case s.Lost > 0:
		state.Kind = "bad"
	case s.InSync < all, len(s.Missing) > 0:
		state.Kind = "wait"
	}
	return state
}

// DescribeLoss returns a text that says how many of a configuration's clients have disappeared after they received a
// change. The text is meant to be shown after the configuration's name.
func DescribeLoss(r *page.Request, s ops.ConfigClients) string {
	return i18n.Fill(activity.TextsIn(r.Words).LostClients, r.Count(s.LostAfterChange), r.Count(s.Listeners+s.Lost))
}
