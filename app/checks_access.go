package app

import (
	"net"
	"slices"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/finding"
)

// checkAccess reports whether other machines can use the server without a login.
func (s *store) checkAccess() []finding.Finding {
	if set := &s.settings; !set.Auth && set.PublicAddr() != "" {
		return []finding.Finding{finding.Open.New("", set.PublicAddr())}
	}
	return nil
}

// applicationAccess describes from where applications can use this node, for `nacre migrate status`.
func (s *store) applicationAccess() apitypes.Access {
	hasProxy := len(s.settings.TrustedProxies) > 0
	isLocal := func(ln net.Listener) bool { return !hasProxy && ln.Addr().(*net.TCPAddr).IP.IsLoopback() }
	access := apitypes.Access{LocalHTTP: isLocal(s.listener), LocalGRPC: isLocal(s.grpc)}
	access.ProxyLogin = hasProxy && s.settings.OpenToLocalhost()
	for network := range s.settings.UsersByNetwork() {
		access.Networks = append(access.Networks, network.String())
	}
	slices.Sort(access.Networks)
	return access
}
