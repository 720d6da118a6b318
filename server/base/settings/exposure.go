package settings

import "net"

// defaultAuth lets insecure turn logins off, unless the setting auth decides.
func (s *Settings) defaultAuth() {
	if _, said := s.from["auth"]; !said && s.Insecure {
		s.Auth, s.from["auth"] = false, "default with insecure"
	}
}

// PublicAddr returns the HTTP or gRPC address if other machines may be able to reach it, and otherwise "".
func (s Settings) PublicAddr() string {
	for _, addr := range []string{s.HTTPAddr, s.GRPCAddr} {
		if host, _, err := net.SplitHostPort(addr); err == nil && !loopback(host) {
			return addr
		}
	}
	return ""
}

// OpenToLocalhost reports whether only HTTP requests for this machine's own host names are served without a login.
func (s Settings) OpenToLocalhost() bool { return !s.Auth && !s.Insecure }

// SuggestsAuthOff reports whether messages should mention "auth: off": logins are required only by default, and no
// setting expects clients on other machines.
func (s Settings) SuggestsAuthOff() bool {
	_, said := s.from["auth"]
	expectsOtherMachines := s.PublicAddr() != "" || len(s.NetworkUsers) > 0 || len(s.TrustedProxies) > 0
	return s.Auth && !said && !expectsOtherMachines
}
