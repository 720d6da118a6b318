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
	State                        components.State
	Created                      components.Moment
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
	Comments []components.Comment
	// RefreshURL is requested every PaceMs, "" for never.
	RefreshURL, PaceMs string
}

// Status is what has happened to a request.
type Status struct {
	// Notes are sentences about the state, such as the reason why the request was rejected.
	Notes []string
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
}
