package canary

import (
	"net/netip"
	"slices"
	"strings"
)

// isListSeparator reports whether r separates list items in user input: comma, semicolon, their Chinese
// forms, or white space.
func isListSeparator(r rune) bool {
	switch r {
	case ',', ';', ' ', '\t', '\r', '\n', '，', '；', '、', '\u00A0', '\u3000':
		return true
	}
	return false
}

// ParseAddresses parses a list of IP addresses and networks (10.0.0.0/24) and returns them in canonical form,
// without duplicates. `bad` is the first item that is neither an address nor a network, or "" if all are valid.
func ParseAddresses(list string) (all []string, bad string) {
	for one := range strings.FieldsFuncSeq(list, isListSeparator) {
		text := ""
		if a, err := netip.ParseAddr(one); err == nil {
			text = a.Unmap().String()
		} else if p, err := netip.ParsePrefix(one); err == nil {
			text = p.Masked().String()
		} else {
			return nil, one
		}
		if !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all, ""
}

// matchesAddress reports whether list contains ip or a network that includes ip. It compares parsed
// addresses, because rules from other servers may write the same address differently.
func matchesAddress(list, ip string) bool {
	for one := range strings.FieldsFuncSeq(list, isListSeparator) {
		if one == ip {
			return true
		}
	}
	if !strings.ContainsAny(list, "/:") && !strings.Contains(ip, ":") {
		return false // IPv4 addresses have only one notation
	}
	addr, err := netip.ParseAddr(ip)
	if err != nil {
		return false
	}
	addr = addr.Unmap()
	for one := range strings.FieldsFuncSeq(list, isListSeparator) {
		if a, err := netip.ParseAddr(one); err == nil && a.Unmap() == addr {
			return true
		}
		if p, err := netip.ParsePrefix(one); err == nil && p.Contains(addr.WithZone("")) {
			return true
		}
	}
	return false
}
