package probe

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"
)

// Networks limit the addresses to which the server connects for health checks, because any client can
// register an instance with any address. The zero value permits every network. Link-local addresses and those
// of cloud metadata services are never permitted.
type Networks struct{ permitted []netip.Prefix }

// ParseNetworks parses a list of addresses ("10.0.0.1") and networks ("10.0.0.0/8"). An empty list permits
// every network.
func ParseNetworks(list []string) (Networks, error) {
	var n Networks
	for _, text := range list {
		if prefix, err := netip.ParsePrefix(text); err == nil {
			n.permitted = append(n.permitted, prefix.Masked())
			continue
		}
		address, err := netip.ParseAddr(strings.Trim(text, "[]"))
		if err != nil {
			return Networks{}, fmt.Errorf("%q must be an address or a network such as 10.0.0.0/8", text)
		}
		n.permitted = append(n.permitted, netip.PrefixFrom(address.Unmap(), address.Unmap().BitLen()))
	}
	return n, nil
}

// metadataAddresses are the addresses of cloud metadata services that are not link-local: those of Alibaba
// Cloud, Azure and Oracle Cloud, and the IPv6 addresses of AWS and Google Cloud. Their responses may contain
// credentials.
var metadataAddresses = []netip.Addr{
	netip.MustParseAddr("100.100.100.200"), netip.MustParseAddr("168.63.129.16"), netip.MustParseAddr("192.0.0.192"),
	netip.MustParseAddr("fd00:ec2::254"), netip.MustParseAddr("fd20:ce::254"),
}

// nat64 is the network of IPv6 addresses that map to IPv4 addresses (RFC 6052).
var nat64 = netip.MustParsePrefix("64:ff9b::/96")

// Permits reports whether the server may connect to an instance at an address.
func (n Networks) Permits(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	if nat64.Contains(a) {
		b := a.As16()
		a, _ = netip.AddrFromSlice(b[12:])
	}
	if !a.IsValid() || a.IsUnspecified() || a.IsMulticast() || a.IsLinkLocalUnicast() {
		return false
	}
	for _, m := range metadataAddresses {
		if a == m {
			return false
		}
	}
	for _, prefix := range n.permitted {
		if prefix.Contains(a) {
			return true
		}
	}
	return len(n.permitted) == 0
}

// ErrNotPermitted is the result for addresses to which the server must not connect.
var ErrNotPermitted = errors.New("health check refused: link-local or cloud metadata address, or outside probe-networks")

// DialContext connects to an address. It returns ErrNotPermitted if the address, or the IP address that its host
// name resolves to, is not permitted.
func (n Networks) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return n.dialer().DialContext(ctx, network, address)
}

// dialer returns a dialer that connects to permitted addresses only. It checks addresses after name resolution.
func (n Networks) dialer() *net.Dialer {
	return &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error {
		if a, err := netip.ParseAddrPort(address); err != nil || !n.Permits(a.Addr()) {
			return ErrNotPermitted
		}
		return nil
	}}
}
