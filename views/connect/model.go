// Package connect contains the view that explains how applications connect to this server.
package connect

import (
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/config"
	"github.com/nacre-server/nacre/views/layout"
)

// Model is the connect page.
type Model struct {
	layout.Page
	Texts *Texts
	// Facts contains the connection settings: addresses, ports and namespace.
	Facts []components.Fact
	// PortWarning warns that the gRPC port isn't the port that SDKs expect. It is "" if the port is as
	// expected.
	PortWarning string
	// Connected describes the currently connected clients. ClientsHref links to their list.
	Connected, ClientsHref string
	// Missing names the nodes that didn't respond. The count of connected clients doesn't include their clients.
	Missing string
	Checks  []Check
	// Group and DataID are the input fields for the configuration that the snippets use.
	Group, DataID components.Field
	// Port identifies the selected tab in Ports, "" for the server's own ports. The form includes this value, so
	// that the tab stays selected after a submit.
	Port, PortText string
	Ports          []components.Tab
	// SDKs contains a tab for each SDK. Snippet is the code for the selected SDK.
	SDKs    []components.Tab
	Snippet config.Snippet
	Proxy   string
}

// Check is a command that tests the connection. Output is what it prints on success, and Text explains other results.
type Check struct{ Title, Text, Command, Output string }
