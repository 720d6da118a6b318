// Package localhost limits "auth: off" to HTTP requests for this machine's own host names. A web page can make its own name
// resolve to 127.0.0.1 (DNS rebinding), but the browser then still sends that name in the Host header.
package localhost

import (
	"net/netip"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
)

type otherHostKey struct{}

// Mark is the middleware that makes IsOtherHost work. It must come before the guards.
func Mark(c *fiber.Ctx) error {
	if !isLocal(utils.UnsafeString(c.Request().Header.Host())) {
		c.Locals(otherHostKey{}, true)
	}
	return c.Next()
}

// IsOtherHost reports whether Mark has found another host name. Such a request is treated as if authentication were on.
func IsOtherHost(c *fiber.Ctx) bool { return c.Locals(otherHostKey{}) != nil }

// isLocal reports whether a Host header names localhost or a loopback address, with or without a port.
func isLocal(host string) bool {
	if i := strings.LastIndexByte(host, ':'); i > strings.LastIndexByte(host, ']') {
		host = host[:i]
	}
	if strings.EqualFold(host, "localhost") {
		return true
	}
	ip, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"))
	return err == nil && ip.Unmap().IsLoopback()
}
