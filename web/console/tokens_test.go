package console_test

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
)

func TestTokenFormSetsLifetime(t *testing.T) {
	t.Parallel()
	s := signedIn(t, servertest.With(withAuth))
	for days, status := range map[string]int{"7": 200, "0": 200, "-1": 400, "week": 400, "99999999999999999999": 400} {
		s.post("/console/account/tokens", fields("name", "t"+days, "access", "admin", "days", days)).is(status)
	}
	list := s.Users().APITokens.List(admin)
	if len(list) != 2 || list[0].ExpiresMs != 0 || (time.Duration(list[1].ExpiresMs-list[1].CreatedMs)*time.Millisecond).Round(time.Hour) != 7*24*time.Hour {
		t.Errorf("the tokens are %+v", list)
	}
}

func TestPagesNameTheTokensThatAUserCreated(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.post("/console/settings/users", fields("name", "erin", "password", password, "roles", "ROLE_ADMIN")).is(303)
	erin := s.newBrowser(t)
	erin.tryLogin("erin", password).is(303)
	erin.csrf = erin.get("/console/account").csrfToken()
	const tokens, page = "/console/account/tokens", "/console/settings/users/user"
	erin.post(tokens, fields("name", "my token", "access", "admin")).is(400, "letters").hides("a token name must")
	erin.post(tokens, fields("name", "planted", "access", "admin", "owner", admin)).is(200)
	erin.post(tokens, fields("name", "app", "access", "read", "namespaces", "public", "owner", admin)).is(200)
	s.get(tokens).is(200, "Created by erin")
	planted, stays := "API tokens: planted ("+admin+")", "until you replace them: app ("+admin+")"
	s.get(page+"?user=erin").is(200, "Also revoke these "+planted, stays)
	s.follow(s.post(page, fields("user", "erin", "role", "ROLE_ADMIN", "take", "true"))).is(200, "This also revokes these "+planted, stays)
	s.deleteUser("erin").is(303)
	s.get(tokens).is(200, "Created by erin").hides("planted")
}
