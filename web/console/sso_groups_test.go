package console_test

import (
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

func TestNameAndGroupsComeFromUserInfo(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	p.info = map[string]any{"sub": "1", "preferred_username": "ann", "groups": []string{"shop"}}
	s := siteWithSSO(t, p)
	for _, tt := range []struct {
		name   string
		claims jwt.MapClaims // of the ID token
		info   map[string]any
		status int
		roles  string
	}{
		{"both", nil, p.info, 303, "shop-reader"},
		{"groups only", jwt.MapClaims{"preferred_username": "ann"}, map[string]any{"sub": "1", "preferred_username": "eve", "groups": "operators"}, 303, "ROLE_ADMIN"},
		{"nothing, as the ID token has all", jwt.MapClaims{"preferred_username": "ann", "groups": []string{"shop"}}, map[string]any{"sub": "1", "groups": "operators"}, 303, "shop-reader"},
		{"another account", nil, map[string]any{"sub": "2", "preferred_username": "ann", "groups": "operators"}, 403, "shop-reader"},
		{"no groups", nil, map[string]any{"sub": "1", "preferred_username": "ann"}, 303, ""},
		{"no answer", nil, map[string]any{}, 403, ""},
	} {
		p.claims, p.info = tt.claims, tt.info
		s.newBrowser(t).loginViaProvider(t, p, "/console/login/sso").is(tt.status)
		if got := strings.Join(s.Users().User("ann").Roles, " "); got != tt.roles {
			t.Errorf("%s: the roles are %q, want %q", tt.name, got, tt.roles)
		}
	}
}

// For an account in more than 200 groups, Entra ID omits the groups and refers to a Microsoft Graph endpoint
// instead.
func TestSSOGivesNoRolesWhenProviderOmitsGroups(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	p.info = map[string]any{}
	s := siteWithSSO(t, p)
	overage := jwt.MapClaims{
		"preferred_username": "ann", "_claim_names": map[string]string{"groups": "src1"},
		"_claim_sources": map[string]any{"src1": map[string]string{"endpoint": "https://graph.example/getMemberObjects"}},
	}
	for _, tt := range []struct {
		name   string
		claims jwt.MapClaims
		reason string
	}{
		{"too many groups", overage, "omits the groups"},
		{"too many groups, as in the implicit flow", jwt.MapClaims{"preferred_username": "ann", "hasgroups": "true"}, "omits the groups"},
		{"UserInfo fails", jwt.MapClaims{"preferred_username": "ann"}, "503"},
	} {
		p.claims = jwt.MapClaims{"preferred_username": "ann", "groups": []string{"operators", "shop"}}
		s.newBrowser(t).loginViaProvider(t, p, "/console/login/sso").is(303)
		p.claims = tt.claims
		ann := s.newBrowser(t)
		shown := ann.follow(ann.loginViaProvider(t, p, "/console/login/sso")).is(403).body
		if !strings.Contains(shown, "you have none of their roles") || !strings.Contains(shown, tt.reason) {
			t.Errorf("%s: the console doesn't say why", tt.name)
		}
		if got := strings.Join(s.Users().User("ann").Roles, " "); got != "" {
			t.Errorf("%s: the roles are %q, want none", tt.name, got)
		}
		page, err := s.Audit().Find(t.Context(), audit.Filter{Action: "login"}, 0, 1)
		if err != nil || len(page.Entries) != 1 || !strings.Contains(page.Entries[0].Part, "the groups are unknown") || !strings.Contains(page.Entries[0].Part, tt.reason) {
			t.Errorf("%s: the audit log has %+v, %v", tt.name, page.Entries, err)
		}
	}
}

// The audit log shows which roles of a user without a record came from a login.
func TestSSORemovesUnrecordedRoleWhoseMappingIsGone(t *testing.T) {
	t.Parallel()
	p := newProvider(t)
	s := siteWithSSO(t, p)
	p.claims = jwt.MapClaims{"preferred_username": "ann"}
	earlier := auth.ExternalIdentity{Name: "ann", Account: p.URL + " 1", Roles: []string{"stale"}, Sent: "from the groups old"}
	if _, err := s.Users().Logins.WithSSO(t.Context(), earlier, "127.0.0.1", ""); err != nil {
		t.Fatal(err)
	}
	accounts, by := s.Users().Accounts, auth.Actor{User: admin}
	if _, err := accounts.SetRole(t.Context(), by, "given-here", false, "ann"); err != nil {
		t.Fatal(err)
	}
	ann := *s.Users().User("ann")
	ann.Hash, ann.ModifiedMs = auth.WithoutRoleRecord(ann.Hash), ann.CreatedMs+1
	if _, err := accounts.ImportUsers(t.Context(), by, []*auth.User{&ann}, true); err != nil {
		t.Fatal(err)
	}
	s.loginViaProvider(t, p, "/console/login/sso").is(303)
	if got := strings.Join(s.Users().User("ann").Roles, " "); got != "given-here" {
		t.Errorf("after the login, ann has the roles %q, want only the one that was assigned by hand", got)
	}
}
