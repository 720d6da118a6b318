package console_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/web/console/page"
)

func TestSSOGivesEachPersonOneUser(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	s := siteWithSSO(t, p)
	names := []string{
		"Anna Müller", "Anna_Müller", "anna muller", "张伟", "张伟", "o'brien+ops@example.com", `CORP\ben`, "<>", "LDAP_anna", strings.ToUpper(admin),
		strings.Repeat("long", 15) + "1", strings.Repeat("long", 15) + "2",
	}
	before := len(s.Users().Accounts.Users())
	for _, renamed := range []string{"", " married"} {
		for i, name := range names {
			p.claims = jwt.MapClaims{"sub": fmt.Sprint(i), "preferred_username": name + renamed}
			s.newBrowser(t).loginViaProvider(t, p, "/console/login/sso").is(303)
		}
		if added := len(s.Users().Accounts.Users()) - before; added != len(names) {
			t.Errorf("%d people have %d users", len(names), added)
		}
	}
	for name, want := range map[string]bool{"Anna_Müller": true, "张伟": true, "anna_muller": false, "LDAP_anna": false, strings.ToUpper(admin): false} {
		if exists := s.Users().User(name) != nil; exists != want {
			t.Errorf("user %s exists: %v", name, exists)
		}
	}
}

// The claims in these tests are those of Keycloak 26.4.

func TestSSOExplainsRolesOfGroupPaths(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	s := siteWithSSO(t, p)
	s.login()
	for name, c := range map[string]struct {
		groups, roles []string
		explanation   string
	}{
		"ann": {[]string{"/operators"}, []string{"ROLE_ADMIN"}, "from the groups /operators"},
		"ben": {[]string{"/customers/operators"}, nil, "oidc-roles names none of the groups /customers/operators"},
		"cal": {nil, nil, "no groups in the claim"},
	} {
		p.claims = jwt.MapClaims{"sub": name, "preferred_username": name, "groups": c.groups}
		s.newBrowser(t).loginViaProvider(t, p, "/console/login/sso").is(303)
		if got := s.Users().User(name).Roles; !slices.Equal(got, c.roles) {
			t.Errorf("%s has the roles %v", name, got)
		}
		await.True(t, c.explanation, func() bool {
			return strings.Contains(s.get(page.PathAudit+"?action=login&actor="+name).is(200).body, c.explanation)
		})
	}
}

func TestSSOFindsRealmRolesInAccessToken(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	s := newSite(t, servertest.With(func(s *settings.Settings) {
		s.OIDCIssuer, s.OIDCClientID = p.URL, "nacre"
		s.OIDCGroupsClaim, s.OIDCRoles = "realm_access.roles", []string{"shop=shop-reader"}
	}))
	p.claims = jwt.MapClaims{"preferred_username": "ann"}
	p.access = jwt.MapClaims{"aud": "account", "realm_access": map[string]any{"roles": []string{"offline_access", "shop"}}}
	s.loginViaProvider(t, p, "/console/login/sso").is(303)
	if !s.Users().User("ann").HasRole("shop-reader") {
		t.Error("the realm role gave no role")
	}
}
