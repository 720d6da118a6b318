package feed

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/telemetry/feed"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/mount"
)

// Readers returns a function that determines which events a request's client may read. The client loses access when
// its session expires or its user is deleted. If authentication is off, API clients without a session can read
// everything. The function returns a Denied fault if the client may not read any events.
func Readers(d page.Deps) func(*fiber.Ctx) (feed.Reader, error) {
	return func(c *fiber.Ctx) (feed.Reader, error) {
		var user func() *auth.User // returns nil once the session or user no longer exists
		if token := cookie.Session(c); token != "" {
			user = func() *auth.User {
				u, _ := page.UserOfSession(d.Auth, token)
				return u
			}
		} else if u := nacos.UserOf(c); u != nil { // an application that is logged in
			user = func() *auth.User { return d.Auth.Current(u) }
		} else if token := nacos.AccessToken(c); token != "" { // a program that opens the WebSocket
			u, err := d.Auth.AccessTokens.Verify(token)
			if err != nil {
				return feed.Reader{}, err
			}
			user = func() *auth.User { return d.Auth.Current(u) }
		} else if d.Settings.Auth || mount.IsConsole(c.Context()) {
			return feed.Reader{}, fault.New(fault.Denied, "sign in to see the live feed")
		} else {
			return feed.Reader{}, nil
		}
		still := func() bool {
			u := user()
			return u != nil && d.ReadAccess(u).MaySome(auth.Read, auth.Resource{})
		}
		u := user()
		if u == nil || !still() {
			return feed.Reader{}, fault.New(fault.Denied, "the session has expired or its user has no read access; sign in again").WithCode(auth.CodeMayNot)
		}
		return feed.Reader{StillPermitted: still, Show: nacos.VisibleTo(d.ReadAccess(u))}, nil
	}
}
