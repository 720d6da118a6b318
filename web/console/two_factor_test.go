package console_test

import (
	"regexp"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
)

// TestTwoFactorLoginCanBeRequired checks that users without a second factor can do nothing but set one up, and
// that their applications keep working.
func TestTwoFactorLoginCanBeRequired(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	s.later(time.Second)
	s.get("/console/settings/users").is(200, "Two-factor login", "Required for administrators", "their scripts need an API token")
	s.post("/console/settings/users/two-factor/policy", fields("who", "none")).is(400)
	s.post("/console/settings/users/two-factor/policy", fields("who", "admins")).is(303)
	s.get("/console/configs").is(200) // existing sessions stay valid
	s.get("/console/activity/audit?action=twofactor").is(200, "Changed who must use two-factor login", "admins")
	s.member(t, "ann", "*:*:*", "r").get("/console/configs").is(200)

	s.later(time.Second)
	b := s.newBrowser(t)
	b.tryLogin(admin, password).is(303)
	for _, path := range []string{"/", "/console/configs", "/console/account/tokens"} {
		if a := b.get(path).is(303); a.Header.Get("Location") != "/console/account/two-factor" {
			t.Errorf("%s leads to %s", path, a.Header.Get("Location"))
		}
	}
	b.get("/nacre/v1/audit").is(401)
	s.later(time.Second)
	s.post("/console/settings/users/two-factor/policy", fields("who", "all")).is(303)
	b.get("/console/configs").is(303) // changing the policy doesn't unlock the session
	s.get("/console/configs").is(200)
	setUp := b.get("/console/account/two-factor").is(200, "requires two-factor login", "log in with your password")
	setUp.hides("/console/configs").hides("/console/account/tokens")
	b.csrf = setUp.csrfToken()
	b.post("/console/settings/namespaces", fields("id", "x", "name", "kept name")).is(403, "reload this page", "Set up two-factor login")
	b.post("/nacos/v1/auth/login", fields("username", "nacos", "password", password)).is(200, "accessToken")

	secret := first(regexp.MustCompile(`name="secret" value="([A-Z2-7]+)"`), setUp.body)
	code, err := totp.GenerateCode(secret, s.clock.Now())
	if err != nil {
		t.Fatal(err)
	}
	b.post("/console/account/two-factor", fields("secret", secret, "password", password, "code", code)).is(200, "Recovery codes")
	b.get("/console/configs").is(200)

	// Scripts go on with an API token, to which the next page leads.
	b.post("/nacos/v1/auth/login", fields("username", "nacos", "password", password)).is(403)
	b.get("/console/account/two-factor").is(200, "Give them an API token in its place.", "Create token")
	created := b.post("/console/account/tokens", fields("name", "script", "access", "read", "namespaces", "public")).is(200)
	token := first(regexp.MustCompile(`(nacre_[a-z0-9]{43})`), created.body)
	b.post("/nacos/v1/auth/login", fields("username", "nacos", "password", token)).is(200, "accessToken")

	strict := newSite(t, servertest.With(func(s *settings.Settings) { s.TwoFactor = auth.TwoFactorForAll }))
	strict.tryLogin(admin, password).is(303)
	strict.get("/console/configs").is(303)
}
