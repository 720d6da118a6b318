package page

import (
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page/cookie"
)

// headerFormToken has the CSRF token of the browser's current session, or "none". It is missing if the node can't tell.
const headerFormToken = "Nacre-Form-Token"

// serveStatus responds with the text of notReady, which open pages poll every few seconds. It needs no
// session, and extends none: the text reveals no more than /readyz.
func (s *Server) serveStatus(c *fiber.Ctx) error {
	SetSecurityHeaders(c, "")
	c.Set(fiber.HeaderCacheControl, "no-store")
	r := &Request{Server: s, Ctx: c, Format: Format{Words: i18n.For(c.Query("lang"), c.Get(fiber.HeaderAcceptLanguage))}}

	ctx, cancel := s.WithTimeout(c.UserContext(), time.Second)
	defer cancel()
	token := cookie.Session(c)
	outOfDate := s.Ops.Logins.Sessions.Await(ctx, token)
	user, session, ok := s.Ops.Logins.Sessions.Find(token)
	switch {
	case ok:
		r.SetSession(user, session, token)
		cookie.UpdateAddress(c, r.BrowserAddress())
		c.Set(headerFormToken, r.CSRF())
		r.sendMenuCounts(c.Query("scope"))
	case outOfDate == nil:
		c.Set(headerFormToken, "none")
	}
	return c.SendString(r.notReady())
}
