// Package requests contains the views for approval requests.
package requests

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/environments"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/views/publish"
)

// List is the page that lists requests.
type List struct {
	layout.Page
	Texts  *Texts
	Answer []components.State
	Tabs   []components.Tab
	Rows   []Row
	Pager  components.Pager
	Empty  *components.Empty
}

// Row is a request in the list. Changes names its configurations.
type Row struct {
	Href, Number, Title, Changes string
	Author                       string
	// Time is when the request is to be published, "" for no fixed time.
	Time    string
	State   components.State
	Created components.Moment
}

// Request is the page about a request: a review with another decision.
type Request struct {
	layout.Page
	Texts *Texts
	// Number names the request in the path above its title. Requested names its author and its age.
	Number, Title, Requested string
	Address                  string
	Created                  components.Moment
	State                    components.State
	// Group is that of the only file, "" if it is the default one.
	Group    string
	Sentence publish.Sentence
	Problem  string
	Changes  publish.Changes
	Merged   Merged
	// Reveals are the forms that the buttons of single secrets submit.
	Reveals []components.Reveal
	Status
	Decision
	// Update is nil unless the user has asked what an update has changed.
	Update *Update
	// Thread is the conversation. Its author, for whom IsOwn is set, reads it before the form.
	Thread []Entry
	IsOwn  bool
	// LineLabel is "" unless a diff has the field for a comment on a line. It labels that comment on a page without this field.
	LineLabel string
	// RefreshURL is requested every PaceMs, "" for never.
	RefreshURL, PaceMs string
}

// FormID is the ID of the form with all actions on a request.
const FormID = "decision"

// Entry is a comment or, with IsEvent, what a user has done. Link may be zero.
type Entry struct {
	components.Comment
	Quote   Quote
	IsEvent bool
	Link    components.Tab
}

// Update is what has changed in a request since an earlier version of it. Note says what is missing, "" for nothing.
type Update struct {
	Files []UpdatedFile
	Note  string
}

// UpdatedFile is what has changed in one file. Name is "" for the only file. Keys and Attributes may be nil.
type UpdatedFile struct {
	Name             string
	Keys, Attributes *components.Keys
	Diff             components.Diff
}

// EditButton opens the change with the number Item in the editor, which is at Href. With a Detail, it is the filled button.
type EditButton struct{ ID, Item, Href, Text, Detail string }

// Status is what has happened to a request.
type Status struct {
	// Notes are sentences about the state, such as the reason why the request was rejected.
	Notes []string
	// Links lead to the request that this one continues, and to those that continue it.
	Links []components.Tab
	// Outcome is zero before the request is published. Outcomes has that of each file, if there are several.
	Outcome  outcome.Model
	Outcomes []FileOutcome
	// SetHref leads to the published changes, and UndoHref to their undo. Both may be "".
	SetHref, UndoHref string
}

// FileOutcome is what became of one file of a published request.
type FileOutcome struct {
	Name, Href string
	Outcome    outcome.Model
}

// Decision is the form with all that the user can do with a request.
type Decision struct {
	// Action is the target of the form, and Hidden has its hidden fields.
	Action  string
	Hidden  [][2]string
	Comment components.Field
	// Unsent has the comments on lines that aren't saved, and whose lines have no field.
	Unsent []components.Field
	// Plan describes the rollout or the canary that is requested, "" for neither. Guarded has the steps of a rollout, or is nil.
	Plan    string
	Guarded *publish.Guarded
	// Hints say what an approval covers, and why the user can't give it.
	Hints []string
	// Checks are the problems that keep the request from being published.
	Checks []components.State
	// When and Commit are nil if the user can't enter a time, or has no main action. Fold is the row that hides them, "" for none.
	When   *publish.When
	Commit *publish.Commit
	Fold   string
	// Next is a link in place of Commit, and may be zero.
	Next components.Tab
	// Edit is nil unless the user can edit the request here. Unseen leads to updates that the user hasn't seen, and may be zero.
	Edit   *EditButton
	Unseen components.Tab
	// Others are the buttons beside "Add comment", and More those in the menu.
	Others, More []Button
}

// Button sends the decision with a value of the field "do".
type Button struct{ Do, Text string }

// FileIntro is what a request says about a file above its differences.
type FileIntro struct {
	// Note explains the diff, "" for none.
	Note string
	// Origin is nil unless the change was promoted.
	Origin *environments.Origin
	// ToAll is nil unless the change replaces a running canary.
	ToAll *ToAll
	// Edit is nil unless the request has several files, and the user can edit this one.
	Edit *EditButton
}
