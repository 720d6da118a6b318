package authz

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/console/page/cookie"
	"github.com/nacre-server/nacre/web/localhost"
	"github.com/nacre-server/nacre/web/mount"
)

// AddToFeed authenticates the readers of a feed that Add doesn't guard, by session or token. Requests without either
// pass as anonymous, except at the console's own address, or for another host name.
func AddToFeed(r fiber.Router, path string, cfg Config) {
	g := &Guard{cfg}
	r.Get(path, func(c *fiber.Ctx) (err error) {
		if localhost.IsOtherHost(c) && nacos.LoginOf(c).User != nil {
			return c.Next()
		}
		login := &nacos.Login{}
		u, session, outOfDate := g.person(c)
		if u != nil {
			login.User, login.Session = u, session.ID
		} else if token := nacos.AccessToken(c); token != "" {
			login.User, err = g.Ops.Logins.AccessTokens.Check(c.UserContext(), token, auth.Miss{})
		} else if outOfDate != nil {
			err = outOfDate
		} else if localhost.IsOtherHost(c) && !mount.IsConsole(c.Context()) {
			err = auth.ErrOtherHost
		} else if cookie.Session(c) != "" || mount.IsConsole(c.Context()) {
			err = fault.New(fault.Denied, "sign in to see the live feed").WithCode(auth.CodeMayNot)
		} else {
			return c.Next()
		}
		switch {
		case err == nil:
			nacos.SetLogin(c, login)
			return c.Next()
		case strings.HasPrefix(path, "/nacre/"):
			return g.refuse(c, err)
		case fault.KindOf(err) == fault.Unavailable:
			return c.Status(fiber.StatusServiceUnavailable).SendString(fault.TextOf(err) + "\n")
		}
		return c.Status(fiber.StatusForbidden).SendString(fault.TextOf(err) + "\n")
	})
}
