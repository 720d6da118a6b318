package app

import (
	"net"
	"slices"

	"github.com/nacre-server/nacre/app/datadir"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/web/forwarded"
)

// decideLogins decides whether requests through a proxy need a login. A data folder in which an earlier version served
// them without one stays open, and gets a finding, until it has run with auth on.
func (s *environment) decideLogins(folder *datadir.Folder) *forwarded.Watch {
	set := &s.settings
	if set.Auth && !set.AuthByProxy {
		folder.GuardProxies()
	}
	guarded := folder.GuardsProxies()
	if set.AuthByProxy && set.Auth {
		set.Auth = guarded
		if guarded {
			s.log.Info("applications must log in, because trusted-proxies or console-url names a proxy", "to_turn_off", "auth: off")
		}
	}
	return &forwarded.Watch{Clock: s.clock, RequireLogin: set.AuthByProxy && guarded}
}

// checkAccess reports whether other machines can use the server without a login.
func (s *store) checkAccess() []finding.Finding {
	switch set := &s.settings; {
	case set.Auth:
	case set.PublicAddr() != "":
		return []finding.Finding{finding.Open.New("", set.PublicAddr())}
	case s.proxy.Seen() && s.proxy.RequireLogin:
		return []finding.Finding{finding.UnlistedProxy.New("")}
	case s.proxy.Seen() || set.NamesProxy():
		return []finding.Finding{finding.OpenProxy.New("")}
	}
	return nil
}

// applicationAccess describes from where applications can use this node, for `nacre migrate status`.
func (s *store) applicationAccess() apitypes.Access {
	hasProxy := s.proxy.Seen() || s.settings.NamesProxy()
	isLocal := func(ln net.Listener) bool { return !hasProxy && ln.Addr().(*net.TCPAddr).IP.IsLoopback() }
	access := apitypes.Access{LocalHTTP: isLocal(s.listener), LocalGRPC: isLocal(s.grpc), ProxyLogin: s.proxy.Seen() && s.proxy.RequireLogin}
	for network := range s.settings.UsersByNetwork() {
		access.Networks = append(access.Networks, network.String())
	}
	slices.Sort(access.Networks)
	return access
}
