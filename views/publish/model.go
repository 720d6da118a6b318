// Package publish contains the views for reviewing and publishing changes.
package publish

import (
	"github.com/a-h/templ"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the review page.
type Model struct {
	layout.Page
	Proposal
	Sentence
	Problem string
	// Refresh is the target for the form that shows the review again, and writes nothing.
	Refresh string
	// Disturbs has a sentence for each change in progress that is affected.
	Disturbs []string
	// SetValues has links that open the editor at keys which the change removes. Running clients may keep the old value of
	// a removed key, so the user may want to set a value instead.
	SetValues []components.Tab
	Views     []View
	Files     []File
	// Form is nil if nothing can be written.
	Form *Form
}

// Namespace is a namespace that changes.
type Namespace struct {
	layout.Namespace
	NeedsApproval bool
}

// Proposal is the part of a review that depends on the kind of write.
type Proposal struct {
	Heading, Lead string
	Crumbs        []components.Crumb
	// Links are the actions in the header.
	Links []components.Tab
	// Menu is shown in the header after Links, and Intro is shown above the form. Both may be nil.
	Menu, Intro templ.Component
	// Empty is shown if there are no files, and may be nil.
	Empty    *components.Empty
	Notes    []string
	Warnings []Warning
	// Destinations and Inputs determine the changes, such as the namespace of a copy or the text to replace.
	Destinations []components.Option
	Inputs       []components.Field
	// Options are checkboxes below the review's input fields. Choices renders any other form fields that affect what is
	// published. Set Live to update the review when the user changes these fields, and Tally to summarize the choices
	// beside the submit button.
	Options []components.Check
	Choices templ.Component
	// Tally is shown beside the submit button, and sums up the effect of the user's choices. Its element must have the ID
	// "tally". Tally may be nil.
	Tally templ.Component
	// Live updates the differences while the user types, and accepts the form at any time. The tokens of the files must not
	// depend on typed values.
	Live bool
	// Checks are options of the write.
	Checks []components.Check

	// Action is the target of the form, and Hidden has its hidden fields.
	Action string
	Hidden [][2]string
	// Content is the text from the editor, and Editor the target that returns there. Without it, Cancel leads to Back.
	Content, Editor, Back string
	// Group is that of the editor's file.
	Group components.Crumb
	// Keep is the name under which the browser remembers what the user types. The default is the address.
	Keep string
}

// File is one configuration in a review.
type File struct {
	DataID, Group, Clients string
	State                  components.State
	Notes                  []string
	// Href and ClientsHref lead to the configuration and to its clients, "" for no link.
	Href, ClientsHref string
	// Intro is shown above the differences, and may be nil.
	Intro templ.Component
	// Token is the value of the checkbox, "" for none.
	Token   string
	Checked bool
	// Label returns with the form, so that a conflict can name a file that has left the review.
	Label string
	// Problem says why the file can't be written, and Fix leads to the page that helps. Skipped is for one that needn't be.
	Problem string
	Fix     components.Tab
	Skipped bool
	// Name is the field for the data ID of a copy, nil for none.
	Name *components.Field
	// Reverted lists the changes that are taken back.
	Reverted []string
	Overlaps Overlaps

	// Open expands the differences. Keys and Attributes are nil if none of them changes.
	Open             bool
	Keys, Attributes *components.Keys
	Diff             components.Diff
	// FoldsLines shows only the keys at first.
	FoldsLines bool
	// Same has the other files with this edit, which is shown once.
	Same []File
}

// CanBeWritten reports whether the user can include the file.
func (f *File) CanBeWritten() bool { return f.Problem == "" && !f.Skipped }

// ChangesOnlyKeys reports whether the listed keys are all that changes in the file.
func (f *File) ChangesOnlyKeys() bool {
	listsAll := f.Keys != nil && len(f.Keys.Rows) > 0 && f.Keys.More == ""
	return listsAll && f.Attributes == nil
}

// Form is where the user decides. Fields that are nil and buttons without a text are left out.
type Form struct {
	Target           *Target
	Comment, Confirm *components.Field
	// SkipRollout takes the reason for skipping a required rollout.
	SkipRollout *components.Field
	// Approval is the notice that the changes need an approval, and Bypass the button that skips it.
	Approval, Bypass string
	When             *When
	Commit           Commit
}

// offersRollout reports whether the form has a choice of ways that starts with a guarded rollout or with all clients.
func (f *Form) offersRollout() bool {
	t := f.Target
	return t != nil && t.Guarded != nil && !t.Canary && !t.Fixed && !t.FixedRule
}

// Changes are the files of a review or a request, with their differences.
type Changes struct {
	Files []File
	// IsSingle makes the keys and lines of the only file the sections of the page. IsNamed means that the page has named it.
	IsSingle, IsNamed bool
	// Views switches between the views of the diffs.
	Views templ.Component
}

// Warning is a validation warning about the content.
type Warning struct{ Place, Text string }

// View is a display mode of the diff. URL switches to that mode.
type View struct {
	ID, Text, URL string
	Current       bool
	// Option is true if the button toggles an option.
	Option bool
}

// Target is the choice between publishing to all clients and a canary release. If Fixed is set, the user is editing
// a canary and can't publish to all clients. If FixedRule is set, the user can't change which clients receive the
// canary.
type Target struct {
	Fixed, FixedRule bool
	Canary           bool
	// Folded hides the choice until the user asks for it, because the file has no clients.
	Folded bool
	// Attributes is a notice that the canary won't include the changed attributes, "" if no attribute
	// changed.
	Attributes string
	Clients    TargetForm
	// Guarded is nil if the change can't be a guarded rollout.
	Guarded *Guarded
	// Merge and Includes are checkboxes, or have no text: one merges the change into the canaries, and one says that an
	// edited canary includes the published revision.
	Merge, Includes Option
}

// Guarded is the choice of a guarded rollout. Note says why it can't start now, or what it can't tell apart.
type Guarded struct {
	// Coverage says how many clients of the first step have a health check.
	Coverage string
	// Sees says what the rollout can see of each application.
	Sees       []string
	AwaitStart Option
	// Sizes has the number of clients in each step.
	Sizes []Step
	// FirstStep counts the clients of the first step, and Reach those of all steps. Both are "" if the rollout can't start.
	FirstStep, Reach string
	// Required is a text that says that changes in this namespace must be published with a gradual rollout. It is shown
	// beside the option that publishes to all clients at once, and is "" if the namespace has no such rule.
	Required string

	Selected    bool
	Note        string
	Steps, Time components.Field
}

// OffersCanary reports whether the user can select clients for a canary.
func (t *Target) OffersCanary() bool { return len(t.Clients.By) > 0 }
