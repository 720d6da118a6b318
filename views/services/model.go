// Package services contains the views for services, their instances and subscribers.
package services

import (
	"github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
	"github.com/nacre-server/nacre/views/outcome"
)

// Select is a drop-down list in a filter.
type Select struct {
	Name, Label string
	Options     []components.Option
}

// Filter is the form above a list. Second is an additional text field, which is hidden if Second.Name is "".
type Filter struct {
	Action  string
	Hidden  [][2]string
	Text    components.Field
	Second  components.Field
	Choices []Select
}

// Row is a service in the list.
type Row struct {
	Href, Name, Group, Namespace string
	State                        components.State
	// NoteHref leads to its incident, "" for none.
	Note, NoteHref                   string
	Instances, Clusters, Subscribers string
	SubscribersHref                  string
	Kind, KindHint                   string
	Protection                       string
	Owner, OwnerHref                 string
	Protected                        bool
}

// List is the page that lists the services of a namespace.
type List struct {
	layout.Page
	Crumbs  []components.Crumb
	Texts   *i18n.Services
	NewHref string
	// Host leads to the host that the filter names, if any.
	Host   components.Tab
	Filter Filter
	Live   clients.Refresh
	Hold   *Hold
	Rows   []Row
	// Count is the number of services that match the filter.
	Count   string
	Columns []components.Column
	// Has selects the optional columns of the table.
	Has   struct{ Namespace, Clusters, Protection, Owner bool }
	Empty components.Empty
	Pager *components.Pager
}

// Hold is the warning that silent instances stay listed.
type Hold struct {
	Title, Text string
	// End is nil for users who may not end the hold.
	End *components.Confirm
}

// Head contains the common parts of a service's tabs.
type Head struct {
	layout.Page
	Texts  *i18n.Services
	Name   string
	Crumbs []components.Crumb
	State  components.State
	Chips  []string
	// Incident is nil unless the service is failing.
	Incident *outcome.Incident
	// Owner is the team responsible for the service, "" for none. OwnerHref links to the services of this
	// team.
	Owner, OwnerHref string
	Tabs             []components.Tab
	// Protected is a notice that too few instances are healthy, so all instances are reported to clients as
	// healthy. It is "" if this protection isn't active.
	Protected string
	AddHref   string
	// Delete is the dialog that deletes the service, nil if it can't be deleted.
	Delete *components.Confirm
}

// NotFound is the page of a service that doesn't exist.
type NotFound struct {
	// Activity links to what happened to the service while it existed.
	Activity components.Tab
	layout.Page
	Crumbs []components.Crumb
	Name   string
	Empty  components.Empty
	// Live refreshes the page, so that it shows the service once it exists.
	Live clients.Refresh
}

// Instance is an instance in the list.
type Instance struct {
	// ID identifies the instance in forms.
	ID, Href, Name, SelectLabel string
	State                       components.State
	// Note explains why the instance is unhealthy, or names the user who overrides its settings.
	Note                      string
	Cluster, ClusterHref      string
	Weight, RegisteredWeight  string
	Metadata                  string
	Client                    string
	ClientHref                string
	ClientNote                string
	Registered, LastHeartbeat components.Moment
	// Action is the action of the button, "offline" or "online". Button is its text and Label its accessible
	// name.
	Action, Button, Label string
}

// Instances is the instances tab of a service.
type Instances struct {
	Head
	Filter  Filter
	Live    clients.Refresh
	Hold    *Hold
	Columns []components.Column
	// Has selects the optional columns of the table.
	Has   struct{ Cluster, Metadata, Heartbeat bool }
	Rows  []Instance
	Empty components.Empty
	Pager *components.Pager
	// CanWrite reports whether the user may change the instances. If not, the page hides the action buttons. Action
	// is the URL that these buttons submit to.
	CanWrite  bool
	Action    string
	Hidden    [][2]string
	DrainOver string
}

// Subscriber is a subscriber in the list.
type Subscriber struct {
	clients.ClientInfo
	State     components.State
	Note      string
	Clusters  string
	Push, Ack components.Moment
}

// Subscribers is the subscribers tab of a service.
type Subscribers struct {
	Head
	ClientTexts *i18n.Clients
	Filter      Filter
	Live        clients.Refresh
	Rows        []Subscriber
	Empty       components.Empty
	Pager       *components.Pager
}

// Form is a form on the pages for services and instances. If Button is "", the page shows the values without
// input fields.
type Form struct {
	Action, Button, CSRF string
	// Cancel is the text of the link next to the button, "" for no link. Back is the link's URL.
	Cancel, Back string
	Hidden       [][2]string
	Problem      string
	Fields       []FormField
	// Confirms means that the handler may ask for confirmation; see confirm.WantsDialog.
	Confirms bool
}

// FormField is part of a form: a single-line or multi-line field, a drop-down list, a checkbox, or the
// heading of the following fields.
type FormField struct {
	Field components.Field
	// If Check is set, the field is a checkbox. If Rows is set, it is a multi-line field with that many rows. If
	// Options is set, it is a drop-down list. Otherwise, it is a single-line field.
	Rows    string
	Options []components.Option
	Check   bool
	Checked bool
	Title   string
	// CheckType is the type of health check to which the field applies. The field is hidden for other types.
	// "" means all types.
	CheckType string
	// SliderMax is the maximum of a slider next to the field, "" for no slider. Step is the step size of the
	// slider.
	SliderMax, Step string
}

// value returns the field's value as text, "" for none.
func (f FormField) value() string {
	if f.Check && f.Checked {
		return "✓"
	}
	for _, o := range f.Options {
		if o.Selected {
			return o.Text
		}
	}
	return f.Field.Value
}

// FormPage is a page with a single form.
type FormPage struct {
	layout.Page
	Crumbs []components.Crumb
	Title  string
	Lead   string
	// Targets contains the names of the affected objects. They are listed if there are several.
	Targets []string
	Form    Form
}

// Settings is the settings tab of a service.
type Settings struct {
	Head
	Form       Form
	LastChange string
	Clusters   []ClusterRow
	New        string
	Note       string
}

// ClusterRow is a cluster in the settings.
type ClusterRow struct {
	Href, Name, Checker, Edit string
}

// Event is an event of an instance.
type Event struct {
	At         components.Moment
	State      components.State
	Detail, By string
	// ByHref links to the client that caused the event, "" if the client no longer exists.
	ByHref string
}

// InstanceDetail is the page of an instance.
type InstanceDetail struct {
	layout.Page
	// Incident is nil unless its service is failing.
	Incident *outcome.Incident
	Host     components.Tab
	Texts    *i18n.Services
	Crumbs   []components.Crumb
	Name     string
	State    components.State
	// Note explains why the instance is unhealthy, or names the user who overrides its settings.
	Note         string
	Live         clients.Refresh
	FactsTitle   string
	Facts        []components.Fact
	Metadata     [][2]string
	Events       []Event
	OtherClients []clients.Link
	Client       *clients.Link
	Override     Form
	LastChange   string
	Drain        *Form
	StopDrain    *Form
	Reset        *Form
	Toggle       *Form
	// SetHealth is the form that marks an instance as healthy or unhealthy. It is only set for persistent
	// instances without health checks.
	SetHealth *Form
	Remove    *components.Confirm
}
