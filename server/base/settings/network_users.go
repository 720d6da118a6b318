package settings

import (
	"fmt"
	"net/netip"
	"strings"
)

// UsersByNetwork maps each network in the setting network-users to the name of its user. The result is nil if that setting
// is invalid.
func (s Settings) UsersByNetwork() map[netip.Prefix]string {
	users, _ := parseNetworkUsers(s.NetworkUsers) // Validate reports the error
	return users
}

func (s Settings) checkNetworkUsers() *Error {
	if len(s.NetworkUsers) > 0 && !s.Auth {
		return wrong("network-users", strings.Join(s.NetworkUsers, ","), "has no effect while applications need no login; set auth to on")
	}
	_, err := parseNetworkUsers(s.NetworkUsers)
	return err
}

// networkWarnings names the entries of trusted-proxies that keep network-users from admitting clients.
func (s Settings) networkWarnings() (warnings []string) {
	for _, text := range s.TrustedProxies {
		proxies := parseNetwork(text)
		if len(s.NetworkUsers) > 0 && !proxies.IsSingleIP() {
			warnings = append(warnings, fmt.Sprintf("network-users admits nobody from or through the range %s in trusted-proxies; "+
				"if clients without a login use a proxy, list its single address", text))
		}
		if proxies.IsSingleIP() && s.UsersByNetwork()[proxies] != "" {
			warnings = append(warnings, fmt.Sprintf("network-users never admits %s, because it is in trusted-proxies", text))
		}
	}
	return warnings
}

func parseNetworkUsers(entries []string) (map[netip.Prefix]string, *Error) {
	users := make(map[netip.Prefix]string)
	for _, entry := range entries {
		text, user, _ := strings.Cut(entry, "=")
		network, user := parseNetwork(strings.TrimSpace(text)), strings.TrimSpace(user)
		switch {
		case !network.IsValid() || user == "":
			return nil, wrong("network-users", entry, "must be an address or network and a user, such as 10.1.0.0/16=legacy")
		case network.Addr().Is4In6():
			return nil, wrong("network-users", entry, "must have IPv4 addresses in their plain form, such as 10.1.0.0/16=legacy")
		case network.Bits() == 0:
			return nil, wrong("network-users", entry, "would admit every address; list only the networks of your applications")
		case users[network] != "" && users[network] != user:
			return nil, wrong("network-users", entry, "names a second user for %s, which already has the user %s", network, users[network])
		}
		users[network] = user
	}
	return users, nil
}

// parseNetwork parses a network or a single address. For any other text, the result is invalid.
func parseNetwork(text string) netip.Prefix {
	if address, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(address, address.BitLen())
	}
	network, _ := netip.ParsePrefix(text)
	return network.Masked()
}
