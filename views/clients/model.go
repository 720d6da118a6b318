// Package clients contains the views for clients: the listeners of a configuration, all clients, and a single
// client.
package clients

import (
	"regexp"

	"github.com/nacre-server/nacre/views/components"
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

// AnswerSelector is the CSS selector of the summary sentence at the top of a page. A page sets it as Refresh.AlsoSelector,
// so that a live refresh also updates that sentence.
const AnswerSelector = "#answer"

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
	Since                components.Moment
	// Node is the node that the client is connected to, "" on a standalone server.
	Node string
	// Copies counts the clients of the row if several share its address and application. Otherwise it is "".
	Copies string
}

var sdkName = regexp.MustCompile(`^Nacos-(\w+)-Client:v?(\d\S*)$`)

// ShortSDK returns the language and version of an official SDK, such as "Java 2.4.3", which fits into tables.
func ShortSDK(name string) string { return sdkName.ReplaceAllString(name, "$1 $2") }

func (w ClientInfo) rowID() string    { return "c-" + w.ID + w.Node }
func (w ClientInfo) info() ClientInfo { return w }

// Columns selects the optional columns of a table of clients.
type Columns struct{ Address, SDK, Node bool }

// ColumnsOf selects the columns that have a value in at least one row.
func ColumnsOf[R interface{ info() ClientInfo }](rows []R) (has Columns) {
	for _, r := range rows {
		c := r.info()
		has.Address = has.Address || c.Address != c.Name || c.ReportedIP != ""
		has.SDK, has.Node = has.SDK || c.SDK != "", has.Node || c.Node != ""
	}
	return has
}

// Headings returns the headings of the table columns that describe a client. `column` builds one heading from the column's
// name and its label.
func (has Columns) Headings(w *i18n.Clients, column func(name, text string) components.Column) []components.Column {
	list := []components.Column{column("name", w.App)}
	add := func(isShown bool, name, text string) {
		if isShown {
			list = append(list, column(name, text))
		}
	}
	add(has.Address, "address", w.Address)
	add(has.SDK, "sdk", w.SDK)
	add(has.Node, "node", w.Node)
	return list
}

// ActionsColumn returns the heading of a table's column of buttons. The heading is invisible, and only read by screen readers.
func ActionsColumn(w *i18n.Words) components.Column {
	return components.Column{Text: w.Clients.Actions, Class: "end silent"}
}

// Filter is the form above a list.
type Filter struct {
	Action, Text, Select, SelectLabel string
	Hidden                            [][2]string
	Options                           []components.Option
	Texts                             *i18n.Clients
}

// ListRow is a client in the list of all clients. Namespace names the namespaces that the client uses.
type ListRow struct {
	ClientInfo
	Namespace string
	State     components.State
}

// List is the page that lists all clients.
type List struct {
	layout.Page
	Texts      *i18n.Clients
	Crumbs     []components.Crumb
	Answer     []components.State
	Live       Refresh
	Filter     Filter
	Transports []components.Option
	Columns    []components.Column
	Has        Columns
	Rows       []ListRow
	Pager      *components.Pager
	Empty      components.Empty
}

// Link is a name that links to a page. Href is "" if there is no page. Detail is an additional description,
// "" for none.
type Link struct{ Href, Name, Detail string }

// Links is a short list of links. If the list was cut off, the field All links to the complete list.
type Links struct {
	Rows []Link
	All  Link
}
