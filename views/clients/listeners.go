package clients

import (
	"strconv"

	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
)

// Tab is the clients tab of a configuration.
type Tab struct {
	config.Head
	Live    Refresh
	Lacking Lacking
	Gone    Gone
	// Readers lists the applications that have read the configuration, and don't subscribe.
	Readers Gone
	// Heading stands above the groups.
	Heading string
	// Summary counts the selected clients and their applications. It is "" if the configuration has no clients.
	Summary string
	Filter  Filter
	Groups  []Group
	Pager   *components.Pager
	// Empty is shown if there are no groups.
	Empty components.Empty
}

// Gone lists the clients that have disconnected since the last change, and are not back.
type Gone struct {
	Count string
	Rows  []GoneRow
	// More counts the clients that have no row. It is "" for none.
	More string
}

// GoneRow is the address of a client that has disconnected. Reason is "" if nothing more is known.
type GoneRow struct {
	Link
	Reason string
}

// Lacking lists the clients that have not received a change.
type Lacking struct {
	Count string
	Rows  []LackingRow
	// All links to the complete list, which has a Pager if it is long.
	All   Link
	Pager *components.Pager
	// NotifyURL is the target of the form that notifies clients again, and Hidden contains the form's hidden
	// fields. NotifyAll is the text of the button for all clients, "" for no button.
	NotifyURL, NotifyAll string
	Hidden               [][2]string
}

// LackingRow is a client that has not received a change.
type LackingRow struct {
	Link
	ID    string
	State components.State
	// Reason says for how long the client has been in its state, and why. Tooltip describes its connection.
	Reason, Tooltip string
	SDK, Node       string
	// NotifyLabel is the accessible name of the button that notifies the client again, "" for no button.
	NotifyLabel string
}

// Group has the clients of one application that get the same version.
type Group struct {
	ID, Name, Canary, SDKs string
	// Count is the text for Received of Clients. Largest is the number of clients in the largest group.
	Count                      components.State
	Received, Clients, Largest int
	Open                       bool
	// Addresses are the first clients. All links to the complete list, which has a Pager if it is long.
	Addresses []Address
	All       Link
	Pager     *components.Pager
}

// width returns the share of the meter for some clients of the group.
func (g Group) width(clients int) string {
	return strconv.FormatFloat(100*float64(clients)/float64(g.Largest), 'f', 1, 64) + "%"
}

// Address is a client in its group.
type Address struct {
	Href, IP, Tooltip string
	// State is "" if the client has received the change.
	State string
}
