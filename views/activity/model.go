// Package activity contains the list of changes, incidents and events, which several pages show.
package activity

import (
	"cmp"
	"strings"

	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Row is one thing that happened, or one of its steps.
type Row struct {
	// ID is the same whenever the row is rendered, so that a script can tell new rows from changed ones.
	ID      string
	Changes ChangeRange
	AtMs    int64
	Day     Day
	Time    components.Moment
	Author  string
	Place   Place
	// Tone is "bad" for a failure, even one that is over, and otherwise "".
	Icon, Tone string
	// Name is the object, Group its group unless that is the default, and Text what happened to it.
	Name, Group, Text string
	// Keys has the first changed keys, and Delta the changed lines of a content without keys. Summary has further details.
	Keys                    []Key
	Summary, Delta, Comment string
	// Outcome is nil for none, and OutcomeText is what it says.
	Outcome     templ.Component
	OutcomeText string
	// Steps are what followed a change, oldest first.
	Steps []Row
	// Failing means that a failure lasts, and Urgent that a step offers Undo. Marked means that the page was opened for this row.
	Failing, Urgent, Marked bool
	// FailingServices has the names of the services that fail because of this change.
	FailingServices []string
	// Quiet means that the row reports instances or clients that started or stopped as planned, as in a deployment.
	Quiet bool
	// Href leads from the short feed to the row.
	Href string
	// Undo and Restore are addresses, "" for none.
	Undo, Restore string
	// Dismiss is the form that ends an incident, nil for none.
	Dismiss *Dismiss
	// The rest is shown when the row is expanded. Diff is the address of the differences.
	Links, Members      []Link
	Addresses           []string
	Details, More, Diff string
	// Burst is the address of the rows that are folded into this one.
	Burst string
}

func (r *Row) expands() bool {
	return len(r.Links)+len(r.Members)+len(r.Addresses)+len(r.Diff)+len(r.Burst) > 0
}

// Day is the heading of a row. Fails means that it is that of the failures that last.
type Day struct {
	Name, Date string
	Fails      bool
}

// byDay splits rows where their heading changes.
func byDay(rows []Row) (days [][]Row) {
	start := 0
	for i := range rows {
		if i+1 == len(rows) || rows[i+1].Day != rows[i].Day {
			days = append(days, rows[start:i+1])
			start = i + 1
		}
	}
	return days
}

// These constants are text lengths in bytes. Each time that the longest author or name in the activity feed exceeds one
// of them, the feed gets a further CSS class, which widens that column.
const (
	shortAuthor = 6
	shortName   = 18
	longName    = 24
	longerName  = 32
)

// columnsOf returns the classes that give a list the columns that its rows need.
func columnsOf(rows []Row) map[string]bool {
	classes := make(map[string]bool)
	longest := 0
	for _, r := range rows {
		classes["places"] = classes["places"] || r.Place.Name != ""
		longest = max(longest, len(r.Name)+len(r.Group))
		for _, line := range append([]Row{r}, r.Steps...) {
			classes["long-authors"] = classes["long-authors"] || len(line.Author) > shortAuthor
		}
	}
	classes["long-names"], classes["longer-names"], classes["longest-names"] = longest > shortName, longest > longName, longest > longerName
	return classes
}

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

// Place is the namespace of a row.
type Place struct{ Name string }

// Key is a changed key, and Short its last parts. Change is the text of Value, or "" if that has a secret.
type Key struct {
	Name, Short, Change string
	Value               components.Value
}

// Link is a link with an optional note after it.
type Link struct{ Href, Text, Note string }

// Dismiss is the form that ends an incident. Back is the page to return to.
type Dismiss struct{ Action, ID, Back, CSRF string }

// Panel is the list with its filters.
type Panel struct {
	Texts *Texts
	Parts *i18n.Parts
	// RollBackAll rolls back the namespace, and WallHref enters or leaves the wall screen. RollBackAll and Audit may be zero.
	RollBackAll, WallHref string
	Audit                 components.Tab
	IsWall                bool
	// Hidden has the parameters that the form of the filters keeps.
	Hidden [][2]string
	Filter string
	Kinds  []components.Option
	// Period says which part of the past is shown, and is "" for the newest rows. From and To are its ends as typed.
	Period   string
	From, To components.Field
	Problem  string
	// Socket is the address of the feed, "" if the period doesn't end now.
	Socket   string
	Rows     []Row
	Empty    components.Empty
	Searched string
	// SearchKeys repeats a search that has left out the keys and outcomes of changes, "" for none.
	SearchKeys    string
	Newest, Older string
	// Focus has the incidents at the time at which the page opens, with their likely causes.
	Focus []outcome.Incident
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
