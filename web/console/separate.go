package console

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/static"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/mount"
)

// Separate isolates the console from the API if the console has its own address (console-addr). In that case,
// console-addr doesn't serve the API, and http-addr doesn't serve the console unless Settings.ConsoleShared is set.
// Call Separate before registering the routes.
//
// Console pages link to some read-only API operations, so signed-in users can call those at console-addr. A session
// is required even if authentication is off, because console-addr may be accessible to more clients than the API.
//
// With Settings.ConsoleShared, console-addr replaces the console port of Nacos 3, so it serves that port's API, too.
func Separate(r fiber.Router, d page.Deps) {
	user, at := page.SignedInUser(d.Ops.Logins), d.Settings.ConsoleAddr
	signedIn := func(c *fiber.Ctx) bool {
		u, session := user(c)
		if u != nil && !d.Settings.Auth { // no guard runs, and the request must not count as anonymous
			nacos.SetLogin(c, &nacos.Login{User: u, Session: session.ID})
		}
		return u != nil
	}
	r.Use(func(c *fiber.Ctx) error {
		path := c.Path()
		ofConsole := path == page.PathHome || path == "/console" || strings.HasPrefix(path, "/console/") || strings.HasPrefix(path, static.Prefix)
		switch reads := c.Method() == fiber.MethodGet || c.Method() == fiber.MethodHead; {
		case d.Settings.ConsoleShared && !mount.IsConsole(c.Context()):
		case !mount.IsConsole(c.Context()):
			if path == page.PathHome { // load balancers use it as a health check
				return c.SendString("The console is available at " + at + " (console-addr).\n")
			}
			if ofConsole {
				return fiber.NewError(fiber.StatusNotFound, "the console is available at "+at+" (console-addr)")
			}
		case ofConsole, path == page.PathFeedSocket, strings.Contains(path, "/console/health/"), path == mount.Context+"/actuator/health":
		case d.Settings.ConsoleShared && mount.IsConsoleAPI(path): // see authz.AddToConsolePort
		case !reads || !signedIn(c):
			return fault.New(fault.NotFound, "this address serves only the console; the API is available at http-addr").WithCode(fault.CodeConsoleOnly)
		}
		return c.Next()
	})
}
