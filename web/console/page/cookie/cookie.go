// Package cookie reads and writes the console's cookies.
package cookie

import (
	"regexp"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/mount"
)

var portOfHost = regexp.MustCompile(`^(?:[^:]*|\[[^\]]*\]):([0-9]{1,5})$`)

// nameOf returns a cookie name that is specific to this server. The name contains the port, because browsers send
// cookies to all ports of a host. Over TLS, it starts with "__Host-". If the server is behind a path prefix,
// "__Host-" isn't allowed, so "__Secure-" is used instead.
func nameOf(c *fiber.Ctx, name string) string {
	if port := portOfHost.FindStringSubmatch(c.Hostname()); port != nil {
		name += "_" + port[1]
	}
	switch {
	case !c.Secure():
		return name
	case mount.Root(c.Context()) != "":
		return "__Secure-" + name
	}
	return "__Host-" + name
}

// Get returns the value of a cookie written by Set, "" if it is missing.
func Get(c *fiber.Ctx, name string) string { return c.Cookies(nameOf(c, name)) }

// Set writes a cookie that only this server reads. If `life` is 0, the cookie expires with the browser session; if
// it is negative, the cookie is deleted. Browsers also send it when the user follows a link from another site.
func Set(c *fiber.Ctx, name, value string, life time.Duration) {
	set(c, fiber.CookieSameSiteLaxMode, nameOf(c, name), value, life)
}

// SetShared stores a preference for a year. It is shared by all servers on the same host.
func SetShared(c *fiber.Ctx, name, value string) {
	set(c, fiber.CookieSameSiteLaxMode, name, value, 365*24*time.Hour)
}

func set(c *fiber.Ctx, site, name, value string, life time.Duration) {
	k := &fiber.Cookie{Name: name, Value: value, Path: mount.Root(c.Context()) + "/", HTTPOnly: true, SameSite: site, Secure: c.Secure()}
	switch {
	case life < 0:
		k.MaxAge, k.Expires = -1, time.Unix(1, 0)
	case life > 0:
		k.MaxAge = int(life / time.Second)
	}
	c.Cookie(k)
}
