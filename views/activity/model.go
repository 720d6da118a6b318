// Package activity contains the list of changes, incidents and events, which several pages show.
package activity

import (
	"cmp"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Row is one thing that happened.
type Row struct {
	// ID is the same whenever the row is rendered, so that a script can tell new rows from changed ones.
	ID      string
	Changes ChangeRange
	Time    components.Moment
	Author  string
	Place   Place
	// Tone is "good", "bad", "wait" or "".
	Icon, Tone string
	// Name is the object, Group its group unless that is the default, and Text what happened to it.
	Name, Group, Text string
	// Keys has the first changed keys, and Delta the changed lines of a content without keys. Summary has further details.
	Keys                    []Key
	Summary, Delta, Comment string
	Current                 bool
	// Story says which services failed after a change, "" for none.
	Story string
	// Outcome is nil for none, and OutcomeText is what it says.
	Outcome     templ.Component
	OutcomeText string
	// Failing means that a change has caused a failure that lasts. Urgent shows Undo without expanding the row.
	Failing, Urgent bool
	// Undo and Restore are addresses, "" for none.
	Undo, Restore string
	// Dismiss is the form that ends an incident, nil for none.
	Dismiss *Dismiss
	// The rest is shown when the row is expanded. Diff is the address of the differences.
	Links, Members []Link
	Addresses      []string
	More, Diff     string
	// Burst is the address of the rows that are folded into this one.
	Burst string
	// Pick selects a version for a comparison, nil for none.
	Pick *Pick
	// Files names the configurations of a burst.
	Files string
}

func (r *Row) expands() bool {
	return len(r.Links)+len(r.Members)+len(r.Addresses)+len(r.Diff)+len(r.Burst) > 0
}

func (r *Row) isDated() bool { return len(r.Time.Clock) > len(time.TimeOnly) }

// Brief says in a few words what happened.
func (r *Row) Brief() string {
	if len(r.Keys) == 0 {
		return cmp.Or(r.Text, r.Delta)
	}
	return strings.TrimSpace(r.Keys[0].Name + " " + r.Keys[0].Change)
}

// ChangeRange has the history rows of a burst, or of a change that can become part of one. Other rows have no BurstKey.
type ChangeRange struct {
	BurstKey    string
	Count       int
	First, Last int64
}

// Place is where something happened: a namespace with its color, or a text without one.
type Place struct{ Name, Hue string }

// Key is a changed key. Change has its values, and is "" if they are secret.
type Key struct{ Name, Change string }

// OpenIncidents has the first incidents that haven't ended. Title counts all. Bad means that something fails now.
type OpenIncidents struct {
	Title string
	Bad   bool
	Rows  []Row
}

// Link is a link with an optional note after it.
type Link struct{ Href, Text, Note string }

// Dismiss is the form that ends an incident. Back is the page to return to.
type Dismiss struct{ Action, ID, Back, CSRF string }

// Pick has the radio buttons of a version.
type Pick struct {
	ID, FromLabel, ToLabel string
	From, To               bool
}

// Panel is the list with its filters and chart.
type Panel struct {
	// RollBackAll is the address that rolls back the namespace, "" for none.
	RollBackAll string
	// WallHref is the address that enters the wall screen, or leaves it.
	WallHref string
	IsWall   bool
	Texts    *Texts
	// Action and Hidden belong to the form of the filters.
	Action string
	Hidden [][2]string
	Filter string
	Kinds  []components.Option
	// Period is the name of the period. From and To are its ends as typed, and Periods links to common ones.
	Period   string
	From, To components.Field
	Periods  []Link
	Problem  string
	// Socket is the address of the feed, "" if the period doesn't end now.
	Socket        string
	Chart         *Chart
	Rows          []Row
	Empty         components.Empty
	Searched      string
	Newest, Older string
	OlderText     string
	// Open is nil except on a wall screen, and above the whole live feed.
	Open *OpenIncidents
	// Focus has the incidents at the time at which the page opens, with their likely causes. Later is the address of the
	// rows that were left out to show that time, "" for none.
	Focus []outcome.Incident
	Later string
}

// Chart shows healthy instances, changes and incidents. Positions are in thousandths of the width, and heights in percent.
type Chart struct {
	// FromMs and ToMs are the ends of the axis. Zoom is the address to which a dragged period is added.
	FromMs, ToMs, Zoom string
	Label              string
	// Healthy and Highest are the legend of the bars.
	Healthy, Highest string
	// Title names the period, if the page doesn't.
	Title string
	// Start says that the chart begins later than the period that the page names, "" if it doesn't.
	Start string
	// Level is the SVG path along the top of the bars.
	Level string
	// Note says that only the newest changes are marked, "" if all are.
	Note            string
	Bars, Incidents []Span
	Changes         []string
	Ticks           []string
}

// Span is a rectangle of a chart. Unknown means that there is no data for it.
type Span struct {
	X, Width, Y, Height, Title string
	Unknown                    bool
}

// Model is the Activity page.
type Model struct {
	layout.Page
	Panel Panel
}

// Recent is the newest rows on a page about something else. Href leads to more. Failed means that they are unknown.
type Recent struct {
	Texts  *Texts
	Rows   []Row
	Href   string
	Failed bool
}
