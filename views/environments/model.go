// Package environments contains the views about stages: pending changes, their promotion, and keys side by side.
package environments

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Pending is the page with the differences between two stages.
type Pending struct {
	layout.Page
	Texts *Texts
	// Action is the path of the page. PromoteAction and KeepAction are the targets of its forms, which all have Hidden.
	Action, PromoteAction, KeepAction string
	Hidden                            [][2]string
	Sources, Targets                  []components.Option
	Filter, App                       string
	// OrderHref leads to the order of the stages, "" for those who can't set it.
	OrderHref string
	// NoStages replaces everything else if it isn't nil.
	NoStages *components.Empty

	Changes, HotFixes, Undone Changes
	Answer                    []components.State
	Folds                     []Fold
}

// Changes is a list of changes in one stage that the other lacks.
type Changes struct {
	ID, Title, Count string
	// All promotes the whole list, and has no text if the user can't.
	All components.Tab
	// Selectable gives each change a checkbox.
	Selectable bool
	List       []Change
	More       string
}

// Change is one change with the keys that still differ.
type Change struct {
	// ID is the value of its checkbox. Href leads to its diff.
	ID, Title, Href, Author string
	Time                    components.Moment
	// Incident is a note that an incident followed the change. It is "" if no such incident is known.
	Incident string
	Promote  components.Tab
	Files    []File
	More     string
}

// File is a configuration with some of its keys.
type File struct {
	Name, Href string
	// SourceName is its name in the source, if that differs.
	SourceName string
	// Chips are short facts, such as an open request. Those with an address are links.
	Chips   []components.Tab
	Keys    []Key
	More    string
	Promote components.Tab
}

// Key is one difference. Changed is what a promotion does to its value.
type Key struct {
	Name, Profile string
	Changed       components.Value
	// Sides replaces Changed if no promotion is expected.
	Sides []Side
	// Note replaces or qualifies the values.
	Note string
	// Reason says why the user must decide whether to promote the key. It is "" if no decision is needed.
	Reason string
	// Button is the text of the button with which the user decides that the target stage keeps its own value of the key,
	// or revokes that decision. It is "" if there is no button. Field and Value are the name and the value that the
	// button submits, and ButtonLabel is its name for screen readers.
	Button, ButtonLabel, Field, Value string
}

// Side is the value of a key in one stage.
type Side struct{ Stage, Value string }

// Fold is a collapsible list of files whose differences between two stages need no action.
type Fold struct {
	ID, Title, Count string
	Files            []File
	Open             bool
	More             string
}

// TargetPicker is the form that selects the stages of a promotion.
type TargetPicker struct {
	Texts        *Texts
	Action, CSRF string
	Hidden       [][2]string
	Open         bool
	Targets      []components.Check
}

// KeyTable has the keys of a configuration in all its stages.
type KeyTable struct {
	// RefreshURL is the address that the page polls. It returns new content only if the table of keys is out of date.
	RefreshURL string

	Texts *Texts
	// Address is the path of the page, and Action the target of its edits. Both get Hidden.
	Address, Action string
	Hidden          [][2]string
	Filter, Show    string
	Views           []components.Tab
	Columns         []KeyColumn
	Rows            []KeyRow
	Pager           components.Pager
	// Empty replaces the table if it isn't nil.
	Empty    *components.Empty
	Editable bool
}

// KeyColumn is one stage. Note says why it has no keys.
type KeyColumn struct {
	layout.Namespace
	DataID, Note string
}

// KeyRow is one key in all stages.
type KeyRow struct {
	// EditHref opens the editor at the key, "" if the user can't.
	Name, Profile, EditHref string
	// HistoryHref lists the versions that changed the key.
	HistoryHref string
	// ID keeps edited cells with their key when the table is filtered.
	ID    string
	Cells []KeyCell
}

// KeyCell is the value of a key in one stage.
type KeyCell struct {
	// Field is the name of its input, "" if it can't be edited. Label names that input.
	Field, Label, Value string
	// Absent is shown if there is no value.
	Absent string
	// Differs means that the stages have different values. State is set if that needs attention in this stage.
	Differs bool
	State   components.Tab
	// Author and Time are of its last change, to which ChangeHref leads.
	Author, ChangeHref string
	Time               components.Moment
}

// Origin tells the reviewer of a request where a change came from.
type Origin struct {
	From    string
	Source  components.Tab
	Comment string
	// Since precedes Time, or says that it is unknown.
	Since   string
	Time    components.Moment
	Outcome []components.State
}
