package probe

import (
	"net"
	"net/netip"
	"testing"
)

func TestReachesDistinguishesOpenAndClosedPorts(t *testing.T) {
	l := listenOnStablePort(t)
	address := l.Addr().String()
	if answers, known, refused := (Networks{}).Reaches(t.Context(), address); !answers || !known || refused {
		t.Errorf("%s listens: answers %t, known %t", address, answers, known)
	}
	_ = l.Close()
	if answers, known, refused := (Networks{}).Reaches(t.Context(), address); answers || !known || !refused {
		t.Errorf("%s refuses: answers %t, known %t", address, answers, known)
	}
}

func TestOnlyPermittedNetworksAreProbed(t *testing.T) {
	some, err := ParseNetworks([]string{"10.0.0.0/8", "127.0.0.1", "169.254.0.0/16", "fd00::/8"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ParseNetworks([]string{"10.0.0.0/40"}); err == nil {
		t.Error("10.0.0.0/40 is taken for a network")
	}
	for address, want := range map[string]struct{ all, some bool }{
		"10.0.0.1": {true, true}, "127.0.0.1": {true, true}, "127.0.0.2": {true, false}, "203.0.113.5": {true, false}, "fd00::1": {true, true}, "::1": {true, false},
		"::ffff:10.0.0.1": {true, true}, "64:ff9b::a00:1": {true, true},
		"169.254.169.254": {}, "::ffff:169.254.169.254": {}, "64:ff9b::a9fe:a9fe": {}, "fe80::1%eth0": {}, "100.100.100.200": {}, "168.63.129.16": {},
		"fd00:ec2::254": {}, "fd00:ec2::254%1": {}, "0.0.0.0": {}, "::": {}, "224.0.0.1": {}, "ff02::1": {},
	} {
		a := netip.MustParseAddr(address)
		if all, some := (Networks{}).Permits(a), some.Permits(a); all != want.all || some != want.some {
			t.Errorf("%s: permitted %t, in some networks %t, want %+v", address, all, some, want)
		}
		if err := some.dialer().Control("tcp", netip.AddrPortFrom(a, 80).String(), nil); (err == nil) != want.some {
			t.Errorf("%s: %v", address, err)
		}
	}
}

// TestForbiddenAddressesAreNotProbed tries every checker on an address outside the permitted networks.
func TestForbiddenAddressesAreNotProbed(t *testing.T) {
	none, err := ParseNetworks([]string{"192.0.2.1"})
	if err != nil {
		t.Fatal(err)
	}
	p := New(none)
	defer p.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, kind := range []string{TCP, HTTP, MySQL, GRPC} {
		if r := p.Ask(t.Context(), Checker{Type: kind, Command: "select 1"}, l.Addr().String()); !r.Forbidden || r.OK || r.Certain || r.Text != ErrNotPermitted.Error() {
			t.Errorf("%s: %+v", kind, r)
		}
	}
}
