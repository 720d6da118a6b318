package applications

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
)

// dubboInterface returns the interface in a Dubbo service name of the form providers:INTERFACE:VERSION:GROUP, or "" for
// any other name. It also returns "" for the shorter forms that Dubbo's consumers subscribe to as well. Those are normally
// empty, because only providers before Dubbo 2.7.4 register under them.
func dubboInterface(service string) string {
	parts := strings.Split(service, ":")
	if len(parts) != 4 || parts[0] != "providers" {
		return ""
	}
	return parts[1]
}

// serviceStem normalizes a service name, so that easily confused names such as Order_Service and order-service become equal. For a Dubbo
// interface, it drops the version and the group.
func serviceStem(name string) string {
	if iface := dubboInterface(name); iface != "" {
		return "providers:" + iface + "::"
	}
	return strings.ReplaceAll(strings.ToLower(name), "_", "-")
}

// serviceDistance ranks an existing service as a suggestion for a wanted service that has no provider. Lower is more likely: a misspelled
// name ranks before a wrong group, and a wrong group before a wrong namespace.
func serviceDistance(wanted, found naming.Key) (n int) {
	if wanted.Name != found.Name {
		n++
	}
	if wanted.Group != found.Group {
		n += 2
	}
	if wanted.Namespace != found.Namespace {
		n += 4
	}
	return n
}

// nearServices finds services with a similar name among the services that a caller may read. It indexes their names on first use.
type nearServices struct {
	list   ops.ServiceList
	byStem map[string][]naming.Key
}

func (n *nearServices) nearest(wanted naming.Key) (naming.Key, bool) {
	if n.byStem == nil {
		n.byStem = make(map[string][]naming.Key)
		for s := range n.list.All() {
			stem := serviceStem(s.Key().Name)
			n.byStem[stem] = append(n.byStem[stem], s.Key())
		}
	}
	others := slices.DeleteFunc(slices.Clone(n.byStem[serviceStem(wanted.Name)]), func(k naming.Key) bool { return k == wanted })
	if len(others) == 0 {
		return naming.Key{}, false
	}
	return slices.MinFunc(others, func(a, b naming.Key) int { return cmp.Compare(serviceDistance(wanted, a), serviceDistance(wanted, b)) }), true
}

// Nearest suggests the service that a subscriber of k probably means. The suggestion is another service that has instances
// and the same or a similar name, such as order-service for Order_Service. It may be in any group or namespace.
func Nearest(l ops.ServiceList, k naming.Key) (naming.Key, bool) {
	return (&nearServices{list: l}).nearest(k)
}

// ProviderCheck finds subscriptions to services that have no usable provider. It caches results, so create a new one for each request.
type ProviderCheck struct {
	near   nearServices
	health func() map[naming.Key]ops.ServiceHealth
}

// CheckProviders returns a ProviderCheck that considers only the services that the caller may read.
func CheckProviders(ctx context.Context, l ops.ServiceList) *ProviderCheck {
	return &ProviderCheck{nearServices{list: l}, sync.OnceValue(func() map[naming.Key]ops.ServiceHealth { return l.Health(ctx) })}
}

// consumer summarizes the service subscriptions of some clients of one application.
type consumer struct {
	// isEmpty says for each subscription whether it finds no usable instance.
	isEmpty map[naming.ServiceUse]bool
	// dubboInterfaces says for each subscribed Dubbo interface whether it has a usable instance under any of its service names.
	dubboInterfaces       map[string]bool
	usesDubboApplications bool
}

func (c *ProviderCheck) consumerOf(clients []*ops.Process) consumer {
	x := consumer{isEmpty: make(map[naming.ServiceUse]bool), dubboInterfaces: make(map[string]bool)}
	for i, p := range clients {
		if i > 0 && p.UsesSame(clients[i-1]) {
			continue
		}
		for _, u := range p.Services {
			u.Behind = false
			if _, seen := x.isEmpty[u]; seen || !u.Subscribed {
				continue
			}
			service, isReadable := c.near.list.Service(u.Key)
			if !isReadable {
				continue
			}
			hosts := service.Lookup(naming.Query{Clusters: u.Clusters, Disabled: true}).Hosts
			x.isEmpty[u] = !IsReachable(service, u.Clusters)
			if rest, isInterface := strings.CutPrefix(u.Key.Name, "providers:"); isInterface {
				name, _, _ := strings.Cut(rest, ":")
				x.dubboInterfaces[name] = x.dubboInterfaces[name] || !x.isEmpty[u]
			} else if len(hosts) > 0 && hosts[0].IsDubbo() {
				x.usesDubboApplications = true
			}
		}
	}
	return x
}

// needs reports whether the consumer really depends on a subscribed service that has no instances. A subscription alone doesn't prove this:
// Spring also subscribes to the application's own name, and Dubbo subscribes to every name under which a provider might register.
func (x *consumer) needs(service, app string) bool {
	if len(x.dubboInterfaces) == 0 && !x.usesDubboApplications {
		return service != app
	}
	name := dubboInterface(service)
	return name != "" && !x.dubboInterfaces[name] && !x.usesDubboApplications
}

// Matches returns the subscriptions of `clients` that have no usable provider. It omits subscriptions that the clients don't
// need, and services that are empty because their instances were lost. The clients must belong to one application.
func (c *ProviderCheck) Matches(clients ...*ops.Process) (matches []ops.ServiceMatch) {
	x := c.consumerOf(clients)
	for u, isEmpty := range x.isEmpty {
		if !isEmpty {
			continue
		}
		m, isMissing := c.matchFor(u)
		if !m.Unusable && c.health()[u.Key].Lost > 0 { // The providers have failed, so the consumer isn't misconfigured.
			continue
		}
		// Dubbo 3 subscribes to an interface's name even if it finds the providers by their application's name, so that subscription may
		// stay empty.
		isUnneeded := x.usesDubboApplications && dubboInterface(u.Key.Name) != "" && m.Found.Name == u.Key.Name
		if m.Unusable && !strings.HasPrefix(u.Key.Name, "providers:") {
			isUnneeded = isOwnService(u.Key, clients)
		} else if m.Found.Name == "" {
			isUnneeded = !x.needs(u.Key.Name, clients[0].App)
		}
		if isMissing && !isUnneeded {
			matches = append(matches, m)
		}
	}
	return matches
}

// isOwnService reports whether the clients of an application provide a service, or are named after it.
func isOwnService(k naming.Key, clients []*ops.Process) bool {
	provides := func(u naming.ServiceUse) bool { return u.Key == k && !u.Subscribed }
	return slices.ContainsFunc(clients, func(p *ops.Process) bool { return p.App == k.Name || slices.ContainsFunc(p.Services, provides) })
}

func (c *ProviderCheck) matchFor(u naming.ServiceUse) (m ops.ServiceMatch, isMissing bool) {
	service, isReadable := c.near.list.Service(u.Key)
	if !isReadable {
		return m, false
	}
	m.Wanted = u.Key
	if len(service.Instances(u.Clusters)) > 0 {
		m.Unusable = true
		return m, true
	}
	var clusters []string
	for _, i := range service.Instances("") {
		clusters = append(clusters, i.Cluster)
	}
	if len(clusters) > 0 {
		slices.Sort(clusters)
		return ops.ServiceMatch{Wanted: u.Key, Found: u.Key, WantedClusters: u.Clusters, FoundClusters: strings.Join(slices.Compact(clusters), ",")}, true
	}
	// A service that exists but is empty is reported only if an operator has created or configured it. Any other such
	// service had instances a moment ago, and is probably being redeployed.
	if service.Exists() {
		return m, service.Settings() != nil
	}
	m.Found, _ = c.near.nearest(u.Key)
	return m, true
}
