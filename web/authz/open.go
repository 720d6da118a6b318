package authz

import (
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/localhost"
)

// serveOpen handles a request while authentication is off. A request for another host name may still need a login.
// Otherwise, valid credentials add the rights of their user to those that everybody has, and others are ignored.
func (g *Guard) serveOpen(c *fiber.Ctx) error {
	if localhost.IsOtherHost(c) {
		return g.serve(c)
	}
	if !mayUseLogin(c) {
		return c.Next()
	}
	u, rejection := g.optionalUser(c)
	if u != nil {
		setLogin(c, &nacos.Login{User: u, Optional: true})
	}
	err := c.Next()
	if rejection != nil && c.Response().StatusCode() == fiber.StatusForbidden && nacos.LoginOf(c).User == nil {
		c.Set(apitypes.HeaderLogin, apitypes.LoginIgnored)
	}
	return err
}

// mayUseLogin reports whether a login can make a difference for a request. In the open APIs of Nacos, it can only permit
// skipping an approval, which needs a reason.
func mayUseLogin(c *fiber.Ctx) bool {
	if strings.HasPrefix(c.Path(), "/nacre/v1/") {
		return gateOf(c.Path()) != open
	}
	return !reads(c) && c.Get(ops.HeaderReason) != ""
}

// optionalUser returns the user of a request's token or password. Both results are nil if it has neither.
func (g *Guard) optionalUser(c *fiber.Ctx) (*auth.User, error) {
	if token := nacos.AccessToken(c); token != "" {
		return g.Ops.Logins.AccessTokens.Check(c.UserContext(), token, auth.Miss{})
	}
	scheme, rest, _ := strings.Cut(c.Get(fiber.HeaderAuthorization), " ")
	if !strings.EqualFold(scheme, "Basic") || g.Ops.Logins.Setup.Needed() {
		return nil, nil
	}
	name, password := decodeBasic(rest)
	return g.Ops.Logins.Clients.Check(c.UserContext(), name, password, g.ClientIP(c))
}
