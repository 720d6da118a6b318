package clusterquery

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
)

// View answers queries about clients, limited to what one user may read. A client is visible if the user may
// read a configuration or service that the client uses. Only these configurations and services are listed and
// counted. Clients that use nothing yet are visible to users who may read all configurations of the namespace
// that the client reports.
type View struct {
	nodes  *Nodes
	access auth.Access
}

// For returns a View limited to what the user can access.
func (n *Nodes) For(access auth.Access) View { return View{n, access} }

// userClientsRequest is a request for the clients that a user may see. Nodes look up the permissions
// themselves, because these are the same on all nodes.
type userClientsRequest struct {
	User  string                `json:"user"`
	Token string                `json:"token,omitempty"` // ID of the API token
	Where delivery.ClientFilter `json:"where"`
}

func (n *Nodes) localUserClients(_ context.Context, q pageRequest[userClientsRequest]) (clientsResponse, error) {
	u := n.cfg.Auth.User(q.Of.User)
	if q.Of.Token != "" {
		u = n.cfg.Auth.Current(&auth.User{Token: &apitoken.Token{ID: q.Of.Token}})
	}
	return n.localClients(n.cfg.Auth.AccessOf(u), q.Of.Where, q.Page, q.Size), nil
}

// Clients does the same as Nodes.Clients, but only for clients that the user may see.
func (v View) Clients(ctx context.Context, f delivery.ClientFilter, page, size int) ([]Client, int, []MissingNode) {
	if v.access.May(auth.View, auth.All(auth.Configs)) && v.access.May(auth.View, auth.All(auth.Services)) {
		return v.nodes.Clients(ctx, f, page, size)
	}
	return clientsOf(ctx, v.nodes, &v.nodes.userClients, userClientsRequest{v.access.User(), v.access.TokenID(), f}, page, size)
}

// Client is like Nodes.Client, but reports a client as not found if the user may not see it.
func (v View) Client(ctx context.Context, node, id string) (c ClientDetails, found bool, gone []MissingNode) {
	c, found, gone = v.nodes.Client(ctx, node, id)
	readable := v.access.ReadableConfigs(auth.View, "")
	if !found || readable == nil {
		return c, found, gone
	}
	idle := len(c.Keys) == 0
	c.Keys = slices.DeleteFunc(slices.Clone(c.Keys), func(x delivery.Listening) bool { return !readable(x.Key) })
	c.Listenings, c.Behind, c.Namespaces = len(c.Keys), 0, nil
	for i := range c.Keys {
		if c.Keys[i].State != delivery.InSync {
			c.Behind++
		}
		if ns := c.Keys[i].Key.Namespace; !slices.Contains(c.Namespaces, ns) { // the keys are sorted
			c.Namespaces = append(c.Namespaces, ns)
		}
	}
	if len(c.Keys) > 0 {
		return c, true, gone
	}
	services, known, missing := v.nodes.ServicesOf(ctx, id)
	gone = JoinMissing(gone, missing)
	if known && len(services.Published)+len(services.Subscribed) > 0 {
		_, found = services.Only(v.access.ReadableServices(""))
		return c, found, gone
	}
	return c, idle && seesIdle(v.access, &c.ClientState.Client), gone
}

// scope returns which configurations and clients a user may see in the delivery ledger.
func (n *Nodes) scope(access auth.Access) delivery.Scope {
	readable := access.ReadableConfigs(auth.View, "")
	if readable == nil {
		return delivery.Scope{}
	}
	uses := map[string]bool{} // whether the user may read a service of the connection
	for c := range n.cfg.Naming.Queries.Summaries(naming.ClientFilter{Keep: isConnection}) {
		if c.Published+c.Subscribed > 0 {
			uses[c.ID] = false
		}
	}
	for c := range n.cfg.Naming.Queries.Summaries(naming.ClientFilter{Keep: isConnection, Readable: access.ReadableServices("")}) {
		if _, ok := uses[c.ID]; ok {
			uses[c.ID] = true
		}
	}
	return delivery.Scope{Readable: readable, Visible: func(c *delivery.Client, idle bool) bool {
		if readable, ok := uses[c.ID]; ok {
			return readable
		}
		return idle && seesIdle(access, c)
	}}
}

func isConnection(c *naming.Client) bool { return c.Kind == naming.GRPCClient }

// seesIdle reports whether a user sees a client that uses no configurations and services. Polling clients report
// no namespace.
func seesIdle(access auth.Access, c *delivery.Client) bool {
	return c.Transport == delivery.GRPC && access.May(auth.View, auth.Resource{Namespace: cmp.Or(strings.TrimSpace(c.Tenant), resource.DefaultNamespace), Kind: auth.Configs})
}
