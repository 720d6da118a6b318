// Package namespaces contains the views for namespaces.
package namespaces

import (
	"github.com/a-h/templ"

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
	// Form creates a namespace. It is nil if the user isn't an administrator. ShowsForm opens its dialog.
	Form      *Form
	ShowsForm bool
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
	// OpenHref leads to the settings or, for a user who can't change them, to the configurations.
	OpenHref string
	// Requires names what each change needs, "" for nothing.
	Requires string
	// Previous links to the stage that precedes this namespace, and has no text if there is none. Applications is a link
	// whose text is the number of applications in the namespace.
	Previous, Applications components.Tab
	// Writers lists who may change the namespace's configurations and services. It leaves out administrators.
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
		{Text: w.Name}, {Text: w.ID}, {Text: w.Previous, Omitted: !m.HasStages}, {Text: w.Requires},
		{Text: w.Configs, Class: "number"}, {Text: w.Applications, Class: "number"}, {Text: w.Writers}, {},
	}
}

// labelIf returns the attribute that labels a cell on narrow screens, unless the cell is empty.
func labelIf(hasContent bool, label string) templ.Attributes {
	if !hasContent {
		return nil
	}
	return templ.Attributes{"data-label": label}
}

// Form has the fields that name a namespace.
type Form struct {
	Problem        string
	ID, Name, Desc components.Field
	// Opened is the time at which the form for a new namespace was shown. It tells a resent form from a new one.
	Opened string
}

// Settings is the page of a namespace.
type Settings struct {
	layout.Page
	Texts  *Texts
	Answer []components.State
	Crumbs []components.Crumb
	Row    Row
	// Address is that of the page. Stored has the stored values of all fields, as a query string.
	Address, Stored string
	// Problem is a refusal that belongs to no field.
	Problem string
	// Default means that it is the default namespace, which can't be renamed or deleted.
	Default bool
	// Remove is the dialog that deletes the namespace, or nil if the namespace can't be deleted. DeleteBlocked says which
	// contents prevent the deletion, and is "" for an empty namespace.
	Remove        *components.Confirm
	DeleteBlocked string
	Manual        components.Tab

	Production, Approval, RequireTest, PublicMCP Check
	Exemptions                                   []Check
	// Rollouts says whether a guarded rollout is optional, preselected or required.
	Rollouts []components.Option
	Stage    StageChoice
	Networks components.Field
	Details  Form
}

// Check is a setting that is on or off. Consequence says what happens if it is changed, and may be "".
type Check struct {
	Name, Label, Consequence string
	Checked                  bool
}

// StageChoice selects the stage that a namespace comes after. Steps leads to the pending changes into it and out of it.
type StageChoice struct {
	Options, Namespaces []components.Option
	Steps               []components.Tab
	Error               string
}
