package cookie

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/origin"
)

const (
	sessionName = "nacre_session"
	// addressName is the only cookie with SameSite=Strict, so a request that lacks it may come from another site.
	addressName = "nacre_address"
)

// SetSession stores a session's token in the browser, with the origin under which the browser reaches the server.
// The origin is "" if it is unknown.
func SetSession(c *fiber.Ctx, token, address string) {
	Set(c, sessionName, token, 0)
	setAddress(c, token, address)
}

// DeleteSession deletes what SetSession has stored.
func DeleteSession(c *fiber.Ctx) {
	Set(c, sessionName, "", -1)
	Set(c, addressName, "", -1)
}

// Session returns the session token of a request, "" if there is none.
func Session(c *fiber.Ctx) string { return Get(c, sessionName) }

// UpdateAddress replaces the origin of the request's session, unless `address` is "".
func UpdateAddress(c *fiber.Ctx, address string) {
	if address != "" && address != Address(c) {
		setAddress(c, Session(c), address)
	}
}

func setAddress(c *fiber.Ctx, token, address string) {
	set(c, fiber.CookieSameSiteStrictMode, nameOf(c, addressName), sign(token, address)+"."+address, 0)
}

// Address returns the origin of the request's session, "" if it is unknown. The caller must check that the session exists.
func Address(c *fiber.Ctx) string {
	signature, address, _ := strings.Cut(Get(c, addressName), ".")
	if !hmac.Equal([]byte(signature), []byte(sign(Session(c), address))) {
		return ""
	}
	return address
}

// sign ties an address to a session, because pages of other ports and of neighbouring hosts can set cookies, too.
func sign(token, address string) string {
	mac := hmac.New(sha256.New, []byte(token))
	mac.Write([]byte("address " + address))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// CrossSite reports whether another site made a signed-in browser send the request.
func CrossSite(c *fiber.Ctx) bool {
	return origin.CrossSite(&c.Request().Header, Get(c, addressName) != "")
}
