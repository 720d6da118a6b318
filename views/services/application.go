package services

import (
	"github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Head has the fields that the list of applications and the page of a single application have in common.
type Head struct {
	layout.Page
	Texts  *Texts
	Live   clients.Refresh
	Crumbs []components.Crumb
	Answer []components.State
	// Buttons are shown beside the page's heading. Menu has the rarely used actions.
	Buttons []Button
	Menu    []clients.Link
	// Filter is the search form above the list. It is hidden if Filter.Action is "".
	Filter Filter
	Hold   *Hold
	// Empty is the message that the page shows if it has no content. Otherwise Empty is nil.
	Empty *components.Empty
}

// Button is a link in the header. Key is its keyboard shortcut, "" for none.
type Button struct{ Href, Text, Icon, Key string }

// Summary is an application or a service in a list.
type Summary struct {
	clients.Link
	Pearls                   components.Instances
	Count                    components.State
	States                   []components.State
	Services, Owner, Changed clients.Link
	ChangedAt                components.Moment
}

// List is the page that lists applications and services.
type List struct {
	Head
	// Host links to the page of a host if the user has searched for that host's IP address.
	Host    clients.Link
	Columns []components.Column
	Has     struct{ Services, Owner, Changed bool }
	Rows    []Summary
	Pager   *components.Pager
}

// Application is the page of an application. It is also used as the page of a single service, if that service has no
// application or its application provides several services.
type Application struct {
	Head
	Shortcut layout.Shortcut
	Facts    []string
	Owners   []clients.Link
	Delete   *components.Confirm
	Incident *outcome.Incident
	Problems []clients.Problem
	// Form has the fields for all actions on instances. It is nil if the user may not change any of the instances.
	Form                     *Form
	Instances, Clients       Table
	Files                    Files
	Services, Callers, Calls Related
	Recent                   activity.Recent
}

// Table lists instances or clients.
type Table struct {
	Columns []components.Column
	Has     struct{ Port, Namespace, Cluster, File, Actions bool }
	Rows    []Instance
	Pager   *components.Pager
	// All is the address of the complete list if the table shows only the first rows.
	All string
	// None is the message that is shown instead of the rows if the filter matches no row.
	None string
}

// Instance is one row in the table of an application's instances or clients.
type Instance struct {
	// ID identifies the instance in forms. Name is the instance's IP address with its port.
	ID, Href, Name, IP, Port, Namespace, Cluster string
	Pearl, Weight, WeightHint                    string
	Revision, State                              components.State
	Note                                         string
	// Action is what the row's button does: it takes the instance "offline" or "online". Action is "" if the user may not
	// change the instance. Button is the button's text, and Label its name for screen readers.
	Action, Button, Label string
}

// Files is the table of an application's configurations, with a column for each stage.
type Files struct {
	Stages []layout.Namespace
	Rows   []FileRow
	// Note is shown below the table. It says how many files or stages are omitted, and why the outcomes of some changes
	// are unknown.
	Note string
	// Unpublished has the configurations that clients subscribe to, but that don't exist.
	Unpublished []clients.Link
}

// FileRow is the table row of one configuration, with a cell for each stage.
type FileRow struct {
	clients.Link
	Cells []FileCell
}

// FileCell is the table cell of a configuration in one stage. It is the zero value if the stage lacks the configuration.
// Name is only set if the data ID in this stage differs from the row's data ID.
type FileCell struct {
	clients.Link
	Changed components.Moment
	Outcome outcome.Model
	// Pending has links to the changes of this file that the next or the previous stage doesn't have yet. If a link's
	// field Current is true, the link opens the review that promotes the changes. Other links only list them.
	Pending []components.Tab
}

// Related is a short list of applications or services. Entries that don't fit into Rows are in the collapsed rows Folded,
// or on the page that All links to.
type Related struct {
	Rows, Folded []Summary
	All          clients.Link
}
