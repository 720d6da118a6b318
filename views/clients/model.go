// Package clients contains the views for clients: the listeners of a configuration, all clients, and a single
// client.
package clients

import (
	"regexp"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/views/layout"
)

// Refresh is a part of the page that is refreshed from URL every IntervalMs ms. AlsoSelector is a CSS
// selector for other elements to refresh, "" for none.
type Refresh struct {
	URL, IntervalMs, AlsoSelector string
	// MissingNodes names the nodes that didn't respond, whose clients are therefore not shown. It is "" if all
	// nodes responded.
	MissingNodes string
}

// SyncBar shows how many listeners are in sync.
type SyncBar struct {
	components.State
	// Note contains details, "" for none. Published describes the publish that led to this page, "" for none.
	Note, Published string
	// InSync is the number of listeners in sync, All the total. All is "" if there are no listeners.
	InSync, All string
}

// ClientInfo describes a client in a table row.
type ClientInfo struct {
	ID, Href string
	// Name is the name of the application. If the application is unknown, Name is the first service that the
	// client registers or, without services, the client's address.
	Name string
	// Address is the remote address of the connection. ReportedIP is the IP address that the client reports,
	// "" if both are the same.
	Address, ReportedIP string
	App, SDK            string
	Labels              []string
	// Transport describes how the client connects. PollState describes the polling state of HTTP clients, ""
	// for others.
	Transport, PollState string
	// Connections counts the connections of a process, "" for one.
	Connections string
	Since       components.Moment
	// Node is the node that the client is connected to, "" on a standalone server.
	Node string
}

var sdkName = regexp.MustCompile(`^Nacos-(\w+)-Client:v?(\d\S*)$`)

// ShortSDK returns the language and version of an official SDK, such as "Java 2.4.3", which fits into tables.
func (c ClientInfo) ShortSDK() string { return sdkName.ReplaceAllString(c.SDK, "$1 $2") }

func (w ClientInfo) rowID() string    { return "c-" + w.ID + w.Node }
func (w ClientInfo) info() ClientInfo { return w }

// Columns selects the optional columns of a table of clients. Connection stands for two columns: the
// transport, and the time when the connection started.
type Columns struct{ Address, SDK, Connection, Node bool }

func (c Columns) withoutConnection() Columns {
	c.Connection = false
	return c
}

// ColumnsOf selects the columns that have a value in at least one row. The connection columns are always
// selected.
func ColumnsOf[R interface{ info() ClientInfo }](rows []R) (has Columns) {
	has.Connection = true
	for _, r := range rows {
		c := r.info()
		has.Address = has.Address || c.Address != c.Name || c.ReportedIP != ""
		has.SDK, has.Node = has.SDK || c.SDK != "", has.Node || c.Node != ""
	}
	return has
}

// Delivery is the delivery state of a configuration for a client.
type Delivery struct {
	components.State
	// Hint explains the state, "" for none. Notes contains the duration of the state and the number of times
	// that the client was notified.
	Hint      string
	Notes     []string
	Canary    string
	Push, Ack components.Moment
	// NotifyLabel is the accessible name of the button that notifies the client again, "" for no button.
	NotifyLabel string
}

// Row is a listener of the configuration.
type Row struct {
	ClientInfo
	Delivery
}

// Filter is the form above a list.
type Filter struct {
	Action, Text, Select, SelectLabel string
	Hidden                            [][2]string
	Options                           []components.Option
	More                              []components.Option
	MoreName, MoreLabel               string
	Texts                             *i18n.Clients
	// Hint names the search field, "" for the default.
	Hint string
}

// Tab is the clients tab of a configuration.
type Tab struct {
	config.Head
	Texts  *i18n.Clients
	Live   Refresh
	Bar    SyncBar
	Filter Filter
	Rows   []Row
	// Empty is shown if there are no rows.
	Empty components.Empty
	Pager *components.Pager
	// NotifyURL is the target of the form that notifies clients again, and Hidden contains the form's hidden
	// fields. NotifyAll is the text of the button for all clients, "" for no button.
	NotifyURL, NotifyAll string
	Hidden               [][2]string
	CSV                  string
}

// ListRow is a client in the list of all clients.
type ListRow struct {
	ClientInfo
	// Namespace contains the names of the namespaces whose configurations or services the client uses.
	Namespace string
	// Listens, Registers and Subscribes are the numbers of configurations, registered services and subscribed
	// services.
	Listens, Registers, Subscribes string
	// Health is that of its instances, the zero State for none.
	State, Health components.State
}

// List is the page that lists all clients.
type List struct {
	layout.Page
	Texts   *i18n.Clients
	Live    Refresh
	Figures []components.Figure
	Filter  Filter
	Table   Table
	Empty   components.Empty
}

// Applications is the page that lists applications. Connect is the URL of the code samples.
type Applications struct {
	layout.Page
	Texts   *i18n.Clients
	Live    Refresh
	Filter  Filter
	Connect string
	// Services is the URL of the list of all services, "" if the user may view none.
	Services string
	// Host leads to the host whose address is searched for, and is zero otherwise.
	Host  Link
	Rows  []AppRow
	Empty components.Empty
	Pager *components.Pager
}

// AppRow summarizes an application. Changed is its configuration that was changed last.
type AppRow struct {
	Link
	Clients   string
	States    []components.State
	Changed   Link
	ChangedAt components.Moment
	// Services leads to those that it provides. Matches are those of them that a search has found.
	Services Link
	Matches  []Link
}

// Table is a page of clients.
type Table struct {
	// Columns contains the headings, including those of the columns that ColumnsOf selects. The Has field selects
	// the other optional columns. Columns without values are hidden.
	Columns []components.Column
	Has     struct{ Namespace, Listens, Registers, Subscribes bool }
	Rows    []ListRow
	Pager   *components.Pager
}

// Key is a configuration that the client listens to.
type Key struct {
	Href, DataID, Group, Namespace string
	Delivery
}

// Event is an event of the client.
type Event struct {
	At    components.Moment
	State components.State
	// Href links to the configuration named in the Object field, "" for none.
	Href, Object string
}

// Link is a name that links to a page. Href is "" if there is no page. Detail is an additional description,
// "" for none.
type Link struct{ Href, Name, Detail string }

// Service is a service that the client registers or subscribes to.
type Service struct{ Href, Name, Group, Namespace string }

// RegisteredService contains the instances that a client registers for a service. More describes how many
// instances aren't listed.
type RegisteredService struct {
	Service
	Instances []Link
	More      string
}

// SubscribedService is a service that the client subscribes to.
type SubscribedService struct {
	Service
	State     components.State
	Push, Ack components.Moment
}

// Registry contains a client's data from the service registry.
type Registry struct {
	RegistersTitle, SubscribesTitle string
	Registers                       []RegisteredService
	Subscribes                      []SubscribedService
	RegistersPager, SubscribesPager *components.Pager
}

// Client is the page of a client. Registry is nil if the client doesn't use services.
type Client struct {
	layout.Page
	Texts        *i18n.Clients
	ServiceTexts *i18n.Services
	Registry     *Registry
	Crumbs       []components.Crumb
	Name         string
	State        components.State
	Facts        []components.Fact
	Live         Refresh
	Title        string
	Keys         []Key
	Pager        *components.Pager
	Events       []Event
	// Others contains other clients with the same IP address. MoreOthers links to the complete list, nil if
	// Others is complete.
	Others     []Link
	MoreOthers *Link
}

// NotConnected is the page of a client that is no longer connected.
type NotConnected struct {
	layout.Page
	Texts  *i18n.Clients
	Text   string
	Crumbs []components.Crumb
	Events []Event
	// Live refreshes the page, so that it shows the client once it reconnects.
	Live Refresh
}
