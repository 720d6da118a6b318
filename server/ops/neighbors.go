package ops

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops/clusterquery"
)

// maxOwnConnections is the most connections that one program is assumed to open.
const maxOwnConnections = 10

// Neighbors describes the clients at the IP address of one connection, as far as the caller may see them.
type Neighbors struct {
	// App is the application of the connection, "" if it is unknown.
	App string
	// Own has the other connections of its process, if the grouping is certain. Otherwise, Possible has them.
	Own, Possible []*clusterquery.Connection
	// Others has one connection of each other process, and all connections whose grouping is uncertain, including Possible.
	Others []Neighbor
	// Unclear means that connections in Others may belong to the same program.
	Unclear bool
	// Missing are the nodes that did not respond.
	Missing []clusterquery.MissingNode
}

// Neighbor is a connection with the name of its application, which is "" if it is unknown.
type Neighbor struct {
	*clusterquery.Connection
	Application string
}

// Neighbors groups the connections at an IP address, as seen from the one with this ID. The node is needed only for polling clients.
func (o Clients) Neighbors(ctx context.Context, c Caller, ip, node, id string) Neighbors {
	all := o.d.Nodes.ConnectionsAt(ctx, ip)
	out := Neighbors{Missing: all.Missing}
	isAsked := func(x *clusterquery.Connection) bool {
		return x.ID == id && (x.Transport != delivery.HTTP || x.Node.ID == node)
	}
	for _, p := range o.group(c, "", all) {
		isCertain := isOneProgram(&p, all)
		if at := slices.IndexFunc(p.Connections, isAsked); at >= 0 {
			out.App, p.Connections = p.App, slices.Delete(p.Connections, at, at+1)
			if isCertain {
				out.Own = p.Connections
				continue
			}
			out.Possible, out.Unclear = p.Connections, true
		} else if isCertain {
			p.Connections = p.Connections[:1]
		} else if p.App == "" && len(p.Configs) > 0 {
			out.Unclear = true
		}
		for _, x := range p.Connections {
			out.Others = append(out.Others, Neighbor{x, p.App})
		}
	}
	out.Unclear = out.Unclear && len(out.Others) > 0
	slices.SortFunc(out.Others, func(a, b Neighbor) int {
		return cmp.Or(cmp.Compare(a.Application, b.Application), cmp.Compare(a.Remote, b.Remote), cmp.Compare(a.ID, b.ID))
	})
	return out
}

// isOneProgram reports whether the connections of a process certainly belong together. `all` has the connections at its address.
//
// Two copies of an application on one host count as one process. They show in two connections that register instances, or that
// subscribe to the same configuration.
func isOneProgram(p *Process, all clusterquery.Connections) bool {
	if len(p.Connections) > maxOwnConnections {
		return false
	}
	sharesHost := len(p.Connections) < len(all.List)
	hasRegistered := false
	subscribed := make(map[config.Key]bool)
	for _, x := range p.Connections {
		u := all.Usages[x.Uses]
		registers := slices.ContainsFunc(u.Services, func(s naming.ServiceUse) bool { return !s.Subscribed })
		isGuessed := sharesHost && !registers && process.AppName(x.App) == ""
		isPersistent := x.Transport == naming.PersistentClient.String() // another program may have registered it
		if isGuessed || isPersistent || registers && hasRegistered {
			return false
		}
		hasRegistered = hasRegistered || registers
		for _, file := range u.Configs {
			if subscribed[file.Key] {
				return false
			}
			subscribed[file.Key] = true
		}
	}
	return true
}
