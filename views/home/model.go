// Package home contains the view of the home page.
package home

import (
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Model is the home page.
type Model struct {
	layout.Page
	Texts *Texts
	// Alarm and Sentence form the headline of the home page: Alarm is its colored beginning, and Sentence is the rest.
	// Either may be empty.
	Alarm    components.State
	Sentence string
	Details  []components.State
	// Elsewhere has links to problems that are shown on other pages. IsCalm means that nothing is wrong.
	Elsewhere []components.Tab
	IsCalm    bool
	Cards     []outcome.Incident
	MoreCards components.Tab
	// Welcome has the first steps for a new user. It is only set if the user sees no configurations or services yet, and
	// may create a configuration.
	Welcome                        *Welcome
	Attention, Waiting, InProgress []Item
	Configs, Applications          Tiles
	// Edited has what the user has changed last.
	Edited []layout.Shortcut
	Recent activity.Recent
}

// Welcome has the addresses of the first steps.
type Welcome struct{ New, Connect, Move, Import string }

// Tiles is a grid of applications or configurations on the home page. Legend explains the numbers on the tiles, and More
// is a link that counts the tiles that aren't shown.
type Tiles struct {
	Legend string
	List   []Tile
	More   components.Tab
}

// Tile is one box on the home page. It shows an application with its instances, or a configuration with the clients that
// have received it.
type Tile struct {
	Name, Href  string
	Count, Note components.State
	Instances   components.Instances
}

// Item is one row in a to-do list of the home page. The row shows Name, followed by Text. Tone selects the color: "bad",
// "wait" or "".
type Item struct {
	Tone, Name, Text, Note string
	Time                   components.Moment
	Action                 components.Tab
}
