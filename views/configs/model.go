// Package configs contains the views of the configuration list and of actions on several configurations.
package configs

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// List is the page that lists configurations.
type List struct {
	layout.Page
	// Menu has the links to rarely used actions, which the page shows in a dropdown menu.
	Menu  []Link
	Texts *Texts
	// Address is the URL of the list in its current state.
	Address string
	// NamespaceID, Text, Group, Owner, Sort and All contain the values of the search form. All selects all
	// namespaces.
	NamespaceID, Text  string
	Group, Owner, Sort string
	All                bool
	// Types has the options of the filter by format, such as YAML. It is nil, which hides the filter, if the unfiltered
	// list fits on one page and has no column for the format.
	Types []components.Option
	// Groups and Owners are the suggestions in the search form.
	Groups, Owners []string
	// Search is the text with the filters, from which an action finds the matches and the rows of other pages.
	Search string
	// SelectResult is the label of the checkbox that selects all pages, "" for none. ResultMatches and ResultRows count what it
	// selects, and are 0 if that is unknown.
	SelectResult              string
	ResultMatches, ResultRows int
	// HasMatches replaces the columns of attributes with that of the matches.
	HasMatches bool
	// Unsearched is nil if the search could see all contents.
	Unsearched *Unsearched
	// Listed is the newest revision of the rows. Delete shows its review for a configuration that is newer.
	Listed uint64
	// NewHref links to the form for a new configuration, "" if the user may not create one.
	NewHref string
	// Drafts is the number of the user's drafts with a link to them, "" for none.
	Drafts, DraftsHref string
	// Problem is the error in the search, "" for none.
	Problem string
	// MissingNodes names the nodes whose listeners are missing from the search, "" for none.
	MissingNodes string
	Troubles     []Trouble
	// PaceMs is the time between refreshes.
	PaceMs string
	// Count describes how many configurations were found.
	Count   string
	Rows    []Row
	Columns []components.Column
	Shows   Shown
	Pager   components.Pager
	// Help contains example searches.
	Help []Example
	// NoResults is shown if the search has no results, FirstSteps if the namespace is empty.
	NoResults  *NoResults
	FirstSteps *FirstSteps
	// Form targets for actions on the selected rows, "" for actions that the user may not take.
	DeleteAction, ExportAction string
	// Actions are the buttons for the selected rows, apart from Delete and Export.
	Actions []Link
	// Promote is a button that works only for the rows of this page. It has no text if there is none.
	Promote Link
	// MatchActions are the buttons for the selected matches.
	MatchActions []Link
}

// Unsearched names the configurations whose contents a search couldn't see. More has those that are folded.
type Unsearched struct {
	Text        string
	First, More []Link
}

// Match is a key with its value, or a line.
type Match struct {
	// ID identifies the match in forms.
	ID string
	// Place names the line or the canary. Href leads to the line.
	Place, Href string
	// Section and Name are the two parts of a key, such as "server." and "port". Both are empty for a line.
	Section, Name string
	Text          []TextPart
}

// Matches are those of one row.
type Matches struct {
	First, Folded []Match
	// More is the summary of Folded.
	More string
	// Rest stands for the RestCount matches that the page doesn't list. Its Href leads to them.
	Rest      Match
	RestCount int
}

// SameSecrets offers the other keys that hold a secret which gets a new value.
type SameSecrets struct {
	Title, Hint string
	Keys        []SameSecret
	// All is the button that shows the form again with all keys ticked. It is zero for a single key.
	All Link
}

// SameSecret is one of these keys.
type SameSecret struct {
	ID, Key, File string
	Checked       bool
}

// Shown says which optional columns the list has.
type Shown struct{ Group, Type, Desc, Owner, Outcome bool }

// Trouble is a configuration that needs attention, and Label says why. Failed marks a failure, such as lost clients. If
// Failed is false, clients merely haven't received a change yet.
type Trouble struct {
	Link
	Failed bool
}

// TextPart is part of a text. Highlighted parts match the search.
type TextPart struct {
	Text        string
	Highlighted bool
}

// Row is a configuration in the list.
type Row struct {
	// ID identifies the row in forms. Label is the accessible name of its checkbox.
	ID, Label, Href string
	// Title is a tooltip with the full name. It is "" if the name is short enough to be shown completely.
	Title     string
	Name      []TextPart
	Group     Link
	Namespace string
	Type      Link
	Desc      string
	Tags      []Link
	Owner     Link
	// Heading is the application whose rows begin with this one. It has no text unless the list is grouped.
	Heading Link
	// Variants describes the number of canaries, "" for none.
	Variants string
	// Waiting counts the requests and schedules, and is zero for none.
	Waiting     components.Tab
	Outcome     outcome.Model
	OutcomeHref string
	Changed     components.Moment
	ChangedBy   string
	Hits        []Hit
	Matches     Matches
}

// Link filters the list by a value. Label describes the filter in a tooltip.
type Link struct{ Text, Href, Label string }

// Hit is a word that was found in a group or a description.
type Hit struct {
	Location string
	Text     []TextPart
}

// Example is an example search.
type Example struct{ Search, Href, Text string }

// NoResults is shown if nothing was found, with links to broader searches.
type NoResults struct {
	components.Empty
	Links []Link
}

// FirstSteps explains how to create the first configuration.
type FirstSteps struct {
	components.Empty
	Command string
	Links   []Link
}
