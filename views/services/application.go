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
	// Bulk has the fields for the actions on ticked instances. It is nil if the user may not change any of the instances.
	Bulk               *Bulk
	Instances, Clients Table
	Services           Services
	Files              Files
	Callers, Calls     Related
	Recent             activity.Recent
	// Tabs is nil for a service. Keys replaces the other parts if it isn't nil.
	Tabs []components.Tab
	Keys *Keys
}

// Bulk is the form for the ticked instances. DrainAction is the address that asks for the durations of a drain.
type Bulk struct {
	Form
	DrainAction string
}

// Table lists instances or clients.
type Table struct {
	// Count is the number of all rows, on all pages. Note stands beside it, and may be "".
	Count, Note string
	Columns     []components.Column
	Has         struct{ Namespace, Cluster, Actions bool }
	Rows        []Instance
	Pager       *components.Pager
	// All is the address of the complete list if the table shows only the first rows.
	All string
	// None is the message that is shown instead of the rows if the filter matches no row.
	None string
}

// Instance is one row in the table of an application's instances or clients.
type Instance struct {
	// ID identifies the instance in forms. Name is the instance's IP address with its port.
	ID, Href, Name, Namespace, Cluster string
	Pearl, Weight, WeightHint          string
	Registered                         components.Moment
	Status
	// Services has the services whose state or weight differs from the rest. More counts those that don't fit, and may be "".
	Services []NestedService
	More     string
	// Menu is nil if the user may not change the instance.
	Menu *InstanceMenu
}

// Status is the state of an instance or of one of its services. The Parts with the kind "past" are bold.
type Status struct {
	Parts []components.State
	// Resume stops a drain or ends the offline state. It is nil if neither applies, or if the user may not make the change.
	Resume *Action
}

// isBrief reports whether the status fits beside the name on a narrow screen.
func (s Status) isBrief() bool { return len(s.Parts) == 1 && s.Parts[0].Kind == "good" }

// Action is a form with one button. Label is the button's name for screen readers. Refocus selects the control that has
// the focus afterwards.
type Action struct {
	Form
	Label, Refocus string
}

// NestedService is the nested row of one service of an instance. Title is the full name of the service.
type NestedService struct {
	clients.Link
	ID, Title string
	Status
}

// InstanceMenu has the actions on all services of an instance. An action that doesn't apply is nil.
type InstanceMenu struct {
	// Label names the menu for screen readers. Scope says that it covers several services, and is "" if there is only one.
	Label, Scope                    string
	Drain, TakeOffline, BringOnline *Action
	WeightHref                      string
}

// Services is the table of the services of an application that has several. All leads to the complete list if the table is shortened.
type Services struct {
	Count string
	Rows  []Service
	All   clients.Link
}

// Service is a row of Services. Title is the full name of the service. Notes count its draining and offline instances.
type Service struct {
	Summary
	Title, Callers string
	Notes          []string
}

// Files has the configurations of an application.
type Files struct {
	// Rows has the configurations in the selected namespaces, and Count is their number.
	Rows  []FileRow
	Count string
	// Promotions has links to the changes that the selected stage or the next one doesn't have yet. If a link's field Current is true,
	// the link opens the review that promotes the changes. Other links only list them.
	Promotions []components.Tab
	// Stages has no rows unless the application has files in other stages.
	Stages StageTable
	// Note is shown below the table. It says how many files or stages are omitted, and why the outcomes of some changes
	// are unknown.
	Note string
	// Unpublished has the configurations that clients subscribe to, but that don't exist.
	Unpublished []clients.Link
}

// FileRow is the table row of one configuration.
type FileRow struct {
	clients.Link
	Use, Author string
	Changed     components.Moment
	// HotFix leads to the changes that the previous stage lacks. It is the zero value if there are none.
	HotFix components.Tab
	// Received counts the application's own clients. ClientsHref leads to all clients of the configuration.
	Received    outcome.Model
	ClientsHref string
}

// StageTable is the table of an application's configurations, with a column for each stage.
type StageTable struct {
	Stages []layout.Namespace
	Rows   []StageRow
}

// StageRow is the table row of one configuration, with a cell for each stage.
type StageRow struct {
	clients.Link
	Cells []StageCell
}

// StageCell is the table cell of a configuration in one stage. It is the zero value if the stage lacks the configuration.
// Name is only set if the data ID in this stage differs from the row's data ID.
type StageCell struct {
	clients.Link
	Changed components.Moment
	// Pending is like Files.Promotions for this file. It also has the link to a hot fix.
	Pending []components.Tab
}

// Related is a short list of applications or services. Entries that don't fit into Rows are in the collapsed rows Folded.
type Related struct{ Rows, Folded []Summary }
