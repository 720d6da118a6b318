// Package history contains the views for the history of configurations and for deleted ones.
package history

import (
	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// History is the history tab of a configuration.
type History struct {
	config.Head
	Texts         *Texts
	Entries       []Entry
	Older, Newest string
	// Filter is the search text, and Hidden has the other fields of its form. Problem says why the text is invalid, and Searched
	// how far back an unfinished search has come.
	Filter, Problem, Searched string
	Hidden                    [][2]string
	// Selecting asks for the second version of a comparison, if it has a text.
	Selecting config.Notice
}

// days splits the entries where their heading changes.
func (m *History) days() (days [][]Entry) {
	start := 0
	for i := range m.Entries {
		if i+1 == len(m.Entries) || m.Entries[i+1].Day != m.Entries[i].Day {
			days = append(days, m.Entries[start:i+1])
			start = i + 1
		}
	}
	return days
}

// Entry is a version, or something else that happened to the configuration.
type Entry struct {
	activity.Row
	// Title is the comment or, if IsUncommented is set, what happened. Facts follow the author and the time.
	Title                    string
	IsUncommented, IsCurrent bool
	Facts                    []string
	// Notes are shown when the entry is open.
	Notes []string
	// Compare and Action are buttons, if they have an address. Their notes name them with their revision.
	Compare, Action activity.Link
}

// Comparison is the page that compares two versions.
type Comparison struct {
	config.Head
	Texts *Texts
	// Action and Hidden belong to the form that selects the versions.
	Action   string
	Hidden   [][2]string
	From, To Side
	// Note says that secrets aren't compared, "" if they are.
	Note string
	Difference
}

// Side selects one of the compared versions. Restore is the address that restores it, "" for none.
type Side struct {
	Name, Label          string
	Options              []components.Option
	Version              config.Link
	Restore              string
	IsCurrent, Autofocus bool
	// More is the address at which the user selects among all versions, "" if Options has them all.
	More string
}

// Version is the page about one version, with its difference from the one before.
type Version struct {
	config.Head
	Texts *Texts
	Title string
	Text  string
	Time  components.Moment
	// Steps links to the previous and the next version. Actions links to the pages that undo the change or
	// restore the version.
	Steps, Actions []config.Link
	// Origin says from where the change was promoted, and may be nil.
	Origin templ.Component
	Difference
	Facts []components.Fact
}

// Difference is the difference between two versions, with links to its other views.
type Difference struct {
	Views []components.Tab
	// Keys is nil for a content without keys, and Attributes if none has changed.
	Keys, Attributes *components.Keys
	Diff             components.Diff
	// Reveal shows the secrets in the difference, nil if there are none.
	Reveal *components.Reveal
}

// Set is the page about configurations that were changed together.
type Set struct {
	layout.Page
	Outcome     outcome.Model
	Texts       *Texts
	Title, Text string
	Time        components.Moment
	// RequestHref links to the approved request that was published, "" for none. RequestText is the link text.
	RequestHref, RequestText string
	Items                    []SetItem
	// Hidden is a notice that the user can't read some of the configurations, "" if all are readable.
	Hidden string
	// UndoHref is "" if the user may not change all configurations.
	UndoHref string
	// Promote has no text without a next stage.
	Promote components.Tab
}

// SetItem is one of the configurations that were changed together.
type SetItem struct {
	Change, Href             string
	DataID, Group, Namespace string
	Difference
}

// Deleted is the page that lists deleted configurations.
type Deleted struct {
	layout.Page
	Texts  *Texts
	Filter string
	Crumbs []components.Crumb
	Rows   []DeletedRow
	Pager  components.Pager
	Empty  *components.Empty
}

// DeletedRow is a deleted configuration.
type DeletedRow struct {
	DataID, Group, DeletedBy string
	DeletedAt                components.Moment
	HistoryHref              string
	// RestoreHref is "" if the user may not restore the configuration.
	RestoreHref string
}
