package migrate

// This file checks whether the applications that use Nacos today could reach Nacre, and log in to it, from their addresses.

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/server/base/finding"
)

var loopbackNetworks = []string{"127.0.0.0/8", "::1/128"}

// findUnreachable adds a problem to the report if applications run on other machines, but Nacre listens only on a loopback
// address.
func (s *survey) findUnreachable(context.Context) error {
	setting, uses := "http-addr", s.uses
	switch access := s.link.access; {
	case !client.IsLoopback(s.link.server.URL):
		// This command reached Nacre at an address other than loopback, perhaps through a proxy, so applications may reach it too.
		return nil
	case access.LocalHTTP:
	case access.LocalGRPC:
		setting = "grpc-addr"
		uses = slices.DeleteFunc(slices.Clone(uses), func(u use) bool { return !u.isGRPC })
	default:
		return nil
	}
	if remote := clientsOutside(uses, ownNetworks()); len(remote) > 0 {
		const text = "Nacre listens only on a loopback address, but applications run at %s; set %s to an address that they can reach, " +
			"and check again"
		s.report.Unreachable = append(s.report.Unreachable, fmt.Sprintf(text, brief(remote), setting))
	}
	return nil
}

// ownNetworks returns networks that contain only the addresses of this machine.
func ownNetworks() []string {
	networks := slices.Clone(loopbackNetworks)
	// If the addresses of the network interfaces can't be read, only loopback addresses count as local.
	addresses, _ := net.InterfaceAddrs()
	for _, a := range addresses {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			networks = append(networks, netip.PrefixFrom(p.Addr(), p.Addr().BitLen()).String())
		}
	}
	return networks
}

// clientsOutside returns the sorted IP addresses of the clients that are in none of the networks. It skips host names, and
// persistent instances, which are often registered from another machine.
func clientsOutside(uses []use, networks []string) (outside []string) {
	for _, u := range uses {
		ip, err := netip.ParseAddr(u.ip)
		contains := func(network string) bool {
			prefix, _ := netip.ParsePrefix(network) // an invalid network matches no address
			return prefix.Contains(ip.Unmap().WithZone(""))
		}
		if err == nil && !u.isPersistent && !slices.ContainsFunc(networks, contains) {
			outside = append(outside, u.ip)
		}
	}
	slices.Sort(outside)
	return slices.Compact(outside)
}

// nacreRequiresLogin reports whether the applications must log in to Nacre. Applications that connect through a proxy may
// need a login even if this command needs none.
func (s *survey) nacreRequiresLogin(ctx context.Context) (bool, error) {
	if s.link.access.ProxyLogin && len(clientsOutside(s.uses, ownNetworks())) > 0 {
		return true, nil
	}
	return s.registries[atNacre].requiresLogin(ctx)
}

// compareNetworks reports the applications that need no login at Nacos, but that Nacre would refuse without one, because
// their addresses are outside the networks in the setting network-users.
func (s *survey) compareNetworks(ctx context.Context) error {
	if outside := clientsOutside(s.uses, s.link.access.Networks); len(outside) > 0 {
		s.report.addLogin("applications at %s need no login at Nacos, but Nacre refuses them without one; give each a user, or add their networks to network-users", brief(outside))
	}
	problems, err := s.problems(ctx, finding.NetworkUserUnusable.ID)
	s.report.Logins = append(s.report.Logins, problems...)
	return err
}
