package gallery

import (
	"github.com/nacre-server/nacre/views/cluster"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
)

// nodes returns nodes in each state. Their element IDs start with the name of the pane.
func nodes(pane string, w *i18n.Parts) []cluster.Node {
	ask := func(id, button string, calm bool, typed string) components.Confirm {
		return components.Confirm{ID: pane + "-" + id, NonDestructive: calm, Title: button + "?", Text: "2 members remain. One failure stops writes.", Action: "#", Button: button, RequiredText: typed, Words: w}
	}
	return []cluster.Node{
		{
			Member: cluster.Member{ID: pane + "-3", Number: 3, Name: "[2001:db8::3]:8848", State: components.State{Kind: cluster.Down, Text: "Down"}, For: "for 12 s"},
			Status: "Down for 12 s", Facts: facts[:1],
			Actions: []components.Confirm{ask("force", "Remove node", false, "[2001:db8::3]:8848")},
		},
		{
			Member: cluster.Member{ID: pane + "-2", Number: 2, Name: long + ":8848", Role: "Follower", State: components.State{Kind: cluster.Degraded, Text: "Degraded"}, Reason: "Disk almost full"},
			Status: "Disk almost full", Lag: "Lags by 1,204", Facts: facts[:2],
			Actions: []components.Confirm{ask("hand", "Make leader", true, ""), ask("take", "Remove node", false, "")},
		},
		{
			Member: cluster.Member{ID: pane + "-1", Number: 1, Name: "10.0.0.1:8848", Role: "Leader", Leader: true, State: components.State{Kind: cluster.Healthy, Text: "Healthy"}},
			Status: "Leader", Uptime: "Up 3 h", Facts: facts,
		},
	}
}
