package dns

import (
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"

	lib "github.com/miekg/dns"

	"github.com/nacre-server/nacre/server/domain/naming"
)

func header(name string, rrtype uint16) lib.RR_Header {
	return lib.RR_Header{Name: name, Rrtype: rrtype, Class: lib.ClassINET, Ttl: ttl}
}

// authority returns the SOA record for negative responses, which sets how long clients may cache them.
func authority() lib.RR {
	return &lib.SOA{
		Hdr: header(Zone, lib.TypeSOA), Ns: Zone, Mbox: "hostmaster." + Zone,
		Serial: 1, Refresh: 3600, Retry: 600, Expire: 86400, Minttl: ttl,
	}
}

// address returns the A or AAAA record of an address.
func address(name string, addr netip.Addr) lib.RR {
	if addr.Is4() {
		return &lib.A{Hdr: header(name, lib.TypeA), A: addr.AsSlice()}
	}
	return &lib.AAAA{Hdr: header(name, lib.TypeAAAA), AAAA: addr.AsSlice()}
}

// candidate is an instance with a random sort key. Instances are returned in the order of their keys. The
// higher the weight, the lower the key tends to be.
type candidate struct {
	*naming.Instance
	addr    netip.Addr // the zero value for a host name
	sortKey float64
}

// pickHosts returns up to maxAnswers hosts for which accept returns true, in random order. The probability that a
// host comes first is proportional to its weight. Unhealthy hosts and those with weight 0 are excluded.
func pickHosts(hosts []*naming.Instance, accept func(candidate) bool) []candidate {
	var best []candidate
	for _, h := range hosts {
		c := candidate{Instance: h}
		if addr, ok := ipOf(h); ok {
			c.addr = addr
		}
		if !h.Healthy || !(h.Weight > 0) || !accept(c) {
			continue
		}
		c.sortKey = rand.ExpFloat64() / h.Weight
		at, _ := slices.BinarySearchFunc(best, c.sortKey, func(b candidate, sortKey float64) int {
			if b.sortKey < sortKey {
				return -1
			}
			return 1
		})
		if at < maxAnswers {
			best = slices.Insert(best[:min(len(best), maxAnswers-1)], at, c)
		}
	}
	return best
}

// addresses returns the A or AAAA records of the hosts, as q requests, without duplicates.
func addresses(q lib.Question, hosts []*naming.Instance) (rrs []lib.RR) {
	seen := make(map[netip.Addr]bool)
	for _, c := range pickHosts(hosts, func(c candidate) bool { return c.addr.IsValid() && c.addr.Is4() == (q.Qtype == lib.TypeA) }) {
		if !seen[c.addr] {
			seen[c.addr] = true
			rrs = append(rrs, address(q.Name, c.addr))
		}
	}
	return rrs
}

// addSRVRecords adds the SRV records of the hosts to m, and their addresses as additional records.
func addSRVRecords(m *lib.Msg, name string, hosts []*naming.Instance) {
	list := pickHosts(hosts, func(c candidate) bool {
		_, named := hostName(c.Instance)
		return c.addr.IsValid() || named
	})
	maxWeight := 0.0
	for _, c := range list {
		maxWeight = max(maxWeight, c.Weight)
	}
	factor := min(100, math.MaxUint16/max(maxWeight, 1)) // keeps two decimals of the weights, if possible
	seen := make(map[netip.Addr]bool)
	for _, c := range list {
		rr := &lib.SRV{Hdr: header(name, lib.TypeSRV), Port: uint16(c.Port), Weight: uint16(max(math.Round(c.Weight*factor), 1))}
		if c.addr.IsValid() {
			rr.Target = addressName(c.addr)
			if !seen[c.addr] {
				seen[c.addr] = true
				m.Extra = append(m.Extra, address(rr.Target, c.addr))
			}
		} else {
			rr.Target, _ = hostName(c.Instance)
		}
		m.Answer = append(m.Answer, rr)
	}
}
