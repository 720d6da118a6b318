// Package namespaces contains the views for namespaces.
package namespaces

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// List is the page with all namespaces and the form for a new one.
type List struct {
	layout.Page
	Texts  *Texts
	Answer []components.State
	Rows   []Row
	// HasStages means that some namespaces are stages, such as Test and Production, between which changes are promoted.
	// IsOpen means that the APIs require no login.
	HasStages, IsOpen bool
	// Form creates a namespace. It is nil if the user isn't an administrator.
	Form *Form
	// Filter is the search text. Empty is shown if no namespace matches.
	Filter string
	// IsLong means that there are so many namespaces that the page shows a search field.
	IsLong bool
	Empty  *components.Empty
	Pager  components.Pager
	// Problem is the reason why an action failed.
	Problem string
}

// Row is a namespace in the list.
type Row struct {
	layout.Namespace
	Desc        string
	ConfigsHref string
	// EditHref is "" if the user can't edit the namespace.
	EditHref string
	// RequiresApproval reports whether configuration changes require approval.
	RequiresApproval bool
	// Previous links to the stage that precedes this namespace, and has no text if there is none. Applications is a link
	// whose text is the number of applications in the namespace.
	Previous, Applications components.Tab
	// Writers lists who may change the namespace's configurations and services. It is empty if the current user may change
	// neither.
	Writers []Writers
}

// Writers is one line in the list of users with write access to a namespace. Kind is the line's label, and says whether
// these users may change configurations or services. If the same users may change both, there is only one line, and Kind
// is "".
type Writers struct {
	Kind  string
	Users []components.Tab
}

func (m *List) columns() []components.Column {
	w := m.Texts
	return []components.Column{
		{Text: w.Name}, {Text: w.ID}, {Text: w.Previous, Omitted: !m.HasStages},
		{Text: w.Configs, Class: "number"}, {Text: w.Applications, Class: "number"}, {Text: w.Writers}, {},
	}
}

// Form is the form for a new or existing namespace.
type Form struct {
	Action         string
	Problem        string
	ID, Name, Desc components.Field
	Button         string
	// AndConfig is the text of the button that creates the namespace and then opens the editor for its first
	// configuration. It is "" for an existing namespace.
	AndConfig string
}

// EditForm is the page that edits a namespace.
type EditForm struct {
	layout.Page
	Texts  *Texts
	Answer []components.State
	Crumbs []components.Crumb
	// Default means that it is the default namespace, which can't be renamed.
	Default   bool
	Protected bool
	// Remove is the dialog that deletes the namespace, or nil if the namespace can't be deleted. DeleteBlocked says which
	// contents prevent the deletion, and is "" for an empty namespace.
	Remove        *components.Confirm
	DeleteBlocked string
	// Production is the dialog that marks the namespace as production or not.
	Production *components.Confirm
	// Rollout is like Production, for guarded rollouts as the default.
	Rollout *components.Confirm
	Form    Form
	// Approval is the dialog that sets whether configuration changes require approval.
	Approval       *components.Confirm
	ApprovalManual components.Tab
	// Reason is the dialog that sets whether scripts need a reason to skip the approval, nil for none.
	Reason *components.Confirm
	Access AccessForm
	Stage  StageForm
}

// StageForm sets which stage a namespace comes after. Steps leads to the pending changes into it and out of it.
type StageForm struct {
	Action, Title, Text, Label, Button string
	Options, Namespaces                []components.Option
	Steps                              []components.Tab
}

// AccessForm sets what applications may do in a namespace.
type AccessForm struct {
	Action   string
	Checks   []components.Check
	Networks components.Field
}
