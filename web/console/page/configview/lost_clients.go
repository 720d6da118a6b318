package configview

import (
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

// SyncStateWithLost returns the label that says how many of a configuration's clients have its current version. Unlike in
// SyncState, the total includes lost clients, which used the configuration and have disappeared. The label has the style
// "wait" if a node didn't respond, and otherwise "bad" if clients were lost.
func SyncStateWithLost(r *page.Request, s ops.ConfigClients) components.State {
	state := SyncState(r, s.InSync, s.Listeners+s.Lost)
	if s.Incomplete {
		state.Kind = "wait"
	} else if s.Lost > 0 {
		state.Kind = "bad"
	}
	return state
}

// DescribeLoss returns a text that says how many of a configuration's clients have disappeared after they received a
// change. The text is meant to be shown after the configuration's name.
func DescribeLoss(r *page.Request, s ops.ConfigClients) string {
	return i18n.Fill(activity.TextsIn(r.Words).LostClients, r.Count(s.LostAfterChange), r.Count(s.Listeners+s.Lost))
}
