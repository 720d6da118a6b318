// Package clientip determines the client address of a request.
//
// Nacos trusts X-Forwarded-For from any client. Here, the header only counts if the connection comes from a
// proxy that the operator has configured, because canary releases by address and the history rely on the
// client address.
package clientip

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/nacre-server/nacre/web/httpconn"
)

// Proxies are the addresses and networks of trusted proxies. The zero value trusts none.
type Proxies struct{ nets []netip.Prefix }

// Parse parses a list of addresses ("10.0.0.1") and networks ("10.0.0.0/8").
func Parse(list []string) (Proxies, error) {
	var p Proxies
	for _, text := range list {
		text = strings.TrimSpace(text)
		if net, err := netip.ParsePrefix(text); err == nil {
			p.nets = append(p.nets, net.Masked())
			continue
		}
		addr, err := netip.ParseAddr(text)
		if err != nil {
			return Proxies{}, fmt.Errorf("%q is not an IP address or network", text)
		}
		addr = addr.Unmap()
		p.nets = append(p.nets, netip.PrefixFrom(addr, addr.BitLen()))
	}
	return p, nil
}

// Of returns the address of the client. Behind a trusted proxy, it uses the last address in X-Forwarded-For that
// isn't a trusted proxy (or the first address if all are trusted), and falls back to X-Real-IP. In all other cases,
// it uses the peer address of the connection. Without trusted proxies, headers are not parsed. The string remains
// valid after the request.
func (p Proxies) Of(c *fiber.Ctx) string {
	peer := peerOf(c.Context())
	if len(p.nets) == 0 || !p.Trusts(peer) {
		return peer
	}
	if ip := p.forwarded(c.Request().Header.PeekAll(fiber.HeaderXForwardedFor)); ip.IsValid() {
		return ip.String()
	}
	if ip := address(c.Get("X-Real-IP")); ip.IsValid() {
		return ip.String()
	}
	return peer
}

// Singles returns the proxies that are listed by their own address, and not as a part of a range.
func (p Proxies) Singles() Proxies {
	return Proxies{slices.DeleteFunc(slices.Clone(p.nets), func(n netip.Prefix) bool { return !n.IsSingleIP() })}
}

// Via reports whether a request comes from a trusted proxy.
func (p Proxies) Via(ctx *fasthttp.RequestCtx) bool {
	return len(p.nets) > 0 && p.Trusts(peerOf(ctx))
}

// proxyHeaders are the request headers that proxies add. They are spelled as fasthttp normalizes them.
var proxyHeaders = []string{"X-Forwarded-For", "X-Real-Ip", "Forwarded", "X-Forwarded-Host", "Via"}

// HasProxyHeaders reports whether a request has a header that proxies add, such as X-Forwarded-For or Via. A proxy may add
// none, so this is only a reason to distrust the peer's address, and never one to trust it.
func HasProxyHeaders(c *fiber.Ctx) bool {
	h := &c.Request().Header
	has := func(name string) bool { return len(h.PeekCanonical([]byte(name))) > 0 }
	conn, isOwn := httpconn.Of(c.Context())
	// The server itself adds X-Forwarded-Proto to requests over TLS.
	if slices.ContainsFunc(proxyHeaders, has) || has(fiber.HeaderXForwardedProto) && (!isOwn || !conn.Secure()) {
		return true
	}
	// With HTTP/1.0, a bare proxy_pass of nginx adds only this redundant header.
	return !h.IsHTTP11() && bytes.Contains(h.RawHeaders(), []byte("Connection: close"))
}

func peerOf(ctx *fasthttp.RequestCtx) string {
	if c, ok := httpconn.Of(ctx); ok {
		return c.PeerIP()
	}
	return ctx.RemoteIP().String()
}

// forwarded searches the X-Forwarded-For lines from the end and returns the first address that isn't a trusted
// proxy. If all addresses are trusted, it returns the leftmost one. The result is invalid if there are no entries,
// or if the search reaches one that isn't an IP address. All lines are searched, because some proxies, like
// HAProxy, append their own line after the client's.
func (p Proxies) forwarded(lines [][]byte) (ip netip.Addr) {
	for _, line := range slices.Backward(lines) {
		for rest := string(line); rest != ""; {
			i := strings.LastIndexByte(rest, ',')
			if item := strings.TrimSpace(rest[i+1:]); item != "" {
				if ip = address(item); !p.contains(ip) {
					return ip
				}
			}
			rest = rest[:max(i, 0)]
		}
	}
	return ip
}

// address parses an address in the formats that proxies use: plain, with a port (Azure Application Gateway),
// or IPv6 in brackets. For anything else, the result is invalid.
func address(text string) netip.Addr {
	text = strings.TrimSpace(text)
	addr, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"))
	if err != nil {
		with, err := netip.ParseAddrPort(text)
		if err != nil {
			return netip.Addr{}
		}
		addr = with.Addr()
	}
	return addr.Unmap().WithZone("")
}

// Trusts reports whether an IP address is that of a trusted proxy.
func (p Proxies) Trusts(ip string) bool { return p.contains(address(ip)) }

func (p Proxies) contains(addr netip.Addr) bool {
	return addr.IsValid() && slices.ContainsFunc(p.nets, func(n netip.Prefix) bool { return n.Contains(addr) })
}
