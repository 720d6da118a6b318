package clients

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/layout"
)

// Event is an event of a client or an instance. The Link names the file or the client that it involves.
type Event struct {
	At    components.Moment
	State components.State
	Link
}

// Subscription is a configuration or service that a client is notified about.
type Subscription struct {
	Link
	// Has is the revision of a configuration that the client has, or the health of a service's instances.
	Has    components.State
	Pearls components.Instances
	State  components.State
	// Tooltip has the times of the last push and acknowledgment.
	Tooltip string
}

// Subscriptions is one page of the configurations or services that a client subscribes to.
type Subscriptions struct {
	Rows  []Subscription
	Pager *components.Pager
}

// Program describes the connections of one running program. The pages of a client and of an instance share it.
type Program struct {
	Files, Calls Subscriptions
	// Connections has the facts of each connection.
	Connections [][]components.Fact
	// Others lists the first of the other clients with the same IP address. OtherCount is the number of all.
	Others     Links
	OtherCount string
}

// Client is the page of a client.
type Client struct {
	layout.Page
	Program
	Crumbs []components.Crumb
	// Address stands beside the name, unless it is the name.
	Address string
	Answer  []components.State
	Live    Refresh
	Facts   []components.Fact
	// Instances are those that the client registers, and Possible those of the connections that may belong to it.
	Instances, Possible Links
	Events              []Event
}
