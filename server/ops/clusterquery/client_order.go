package clusterquery

import (
	"cmp"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// ClientOrders maps each value of delivery.ClientFilter.Sort, without a minus sign, to its comparison.
var ClientOrders = map[string]func(a, b *Client) int{
	"name":       func(a, b *Client) int { return strings.Compare(a.name(), b.name()) },
	"address":    compareAddresses,
	"sdk":        func(a, b *Client) int { return strings.Compare(a.SDK, b.SDK) },
	"transport":  func(a, b *Client) int { return strings.Compare(a.Transport, b.Transport) },
	"connected":  func(a, b *Client) int { return cmp.Compare(a.ConnectedMs, b.ConnectedMs) },
	"node":       func(a, b *Client) int { return strings.Compare(a.Node.Name, b.Node.Name) },
	"listens":    func(a, b *Client) int { return cmp.Compare(a.Listenings, b.Listenings) },
	"registers":  func(a, b *Client) int { return cmp.Compare(a.Services.Published, b.Services.Published) },
	"subscribes": func(a, b *Client) int { return cmp.Compare(a.Services.Subscribed, b.Services.Subscribed) },
	// Clients with pending changes come first.
	"state": func(a, b *Client) int { return cmp.Compare(b.Behind+b.Services.Behind, a.Behind+a.Services.Behind) },
}

// ClientOrder returns the comparison for a sort order of delivery.ClientFilter. Clients that compare as equal are
// ordered by ID and node.
func ClientOrder(sort string) func(a, b *Client) int {
	by, descending := strings.CutPrefix(sort, "-")
	compare := ClientOrders[by]
	return func(a, b *Client) int {
		order := 0
		if compare != nil {
			if order = compare(a, b); descending {
				order = -order
			}
		}
		return cmp.Or(order, cmp.Compare(a.ID, b.ID), cmp.Compare(a.Node.ID, b.Node.ID))
	}
}

// name returns the client's display name for lists: its application, the first service that it registers, or its
// address.
func (c *Client) name() string {
	app := c.App
	if app == "unknown" {
		app = ""
	}
	return cmp.Or(app, c.Services.Name, c.Remote)
}

func compareAddresses(a, b *Client) int {
	x, _ := netip.ParseAddrPort(a.Remote) // an invalid address becomes the zero value, which comes first
	y, _ := netip.ParseAddrPort(b.Remote)
	return cmp.Or(x.Compare(y), strings.Compare(a.Remote, b.Remote))
}

// RegistryClient converts a client of the service registry to a Client, so that ClientOrder can sort it.
func RegistryClient(c *naming.ClientSummary) Client {
	return Client{
		ClientState: delivery.ClientState{Client: delivery.Client{
			ID: c.ID, Transport: c.Kind.String(), IP: c.IP, Remote: cmp.Or(c.Remote, net.JoinHostPort(c.IP, strconv.Itoa(c.Port))),
			App: c.App, SDK: c.SDK, ConnectedMs: c.ConnectedMs,
		}},
		Services: servicesOf(c),
	}
}

func servicesOf(c *naming.ClientSummary) Services {
	return Services{Published: c.Published, Subscribed: c.Subscribed, Behind: c.Behind, Namespaces: c.Namespaces, Name: c.Service}
}
