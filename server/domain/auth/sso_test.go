package auth

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
)

// signOn signs anna in with the provider's roles, and returns the token of her session.
func signOn(t *testing.T, s *Service, mapped []string, roles ...string) string {
	t.Helper()
	token, err := s.Logins.WithSSO(t.Context(), ExternalIdentity{Name: "anna", Account: "1", Roles: roles, Mapped: mapped}, "10.0.0.1", "")
	if err != nil {
		t.Fatal(err)
	}
	return token
}

func assign(t *testing.T, s *Service, user, role string) {
	t.Helper()
	if _, err := s.Accounts.SetRole(t.Context(), byAdmin, role, false, user); err != nil {
		t.Fatal(err)
	}
}

func TestSSOReplacesOnlyRolesThatItGave(t *testing.T) {
	s, _, now := withAdmin(t)
	mapped := []string{RoleAdmin, "shop"}
	signOn(t, s, mapped, RoleAdmin)
	now.Add(time.Second)
	assign(t, s, "anna", "shop")
	signOn(t, s, mapped, RoleAdmin, "shop")
	signOn(t, s, mapped, RoleAdmin)
	wantRoles(t, s, "after leaving the group of a role that was assigned by hand", RoleAdmin, "shop")
	signOn(t, s, nil)
	wantRoles(t, s, "after the mappings were deleted", "shop")

	var many []string
	for i := range maxRecordedRoles + 1 {
		many = append(many, fmt.Sprint("team", i))
	}
	for _, roles := range [][]string{many[1:], many} {
		signOn(t, s, many, roles...)
		if n := len(s.User("anna").Hash); n > 500 {
			t.Errorf("with %d roles, the hash has %d characters, want at most 500", len(roles), n)
		}
		signOn(t, s, many)
		wantRoles(t, s, fmt.Sprint("after leaving ", len(roles), " groups"), "shop")
	}
}

func TestSSOFindsItsRolesWithoutRecord(t *testing.T) {
	loginWith := func(part string) journal.AuditRecord {
		return journal.AuditRecord{Action: "login", Part: ssoLoginPart + part}
	}
	given := journal.AuditRecord{Action: "role.give", Part: RoleAdmin}
	for _, tt := range []struct {
		name         string
		byHand       string
		mapped, want []string
		trail        []journal.AuditRecord
	}{
		{name: "unchanged since the first login"},
		{name: "still mapped", byHand: "own", mapped: []string{RoleAdmin}, want: []string{"own"}},
		{name: "no evidence", byHand: "own", want: []string{RoleAdmin, "own"}},
		{name: "given by a login", byHand: "own", trail: []journal.AuditRecord{loginWith("ROLE_ADMIN; from"), given}, want: []string{"own"}},
		{
			name: "given by hand afterwards", byHand: "own", want: []string{RoleAdmin, "own"},
			trail: []journal.AuditRecord{loginWith("oidc-roles names none of the groups a, own"), given, loginWith(RoleAdmin)},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, j, now := withAdmin(t)
			s.Use(journal.Mixed{Journal: j, Older: func() string { return "10.0.0.2:8848" }})
			signOn(t, s, []string{RoleAdmin}, RoleAdmin)
			if got := s.User("anna").Hash; got != accountHash("1") {
				t.Fatalf("beside an older node, the hash is %s, want only the account", got)
			}
			if now.Add(time.Second); tt.byHand != "" {
				assign(t, s, "anna", tt.byHand)
			}
			s.Use(j)
			s.Logins.auditTrail = func(context.Context, string, int64) []journal.AuditRecord { return tt.trail }
			signOn(t, s, tt.mapped)
			wantRoles(t, s, "after a login without groups", tt.want...)
		})
	}
}

func TestSSOSessionEndsDespiteUse(t *testing.T) {
	s, _, now := withAdmin(t)
	tokens := []string{login(t, s), signOn(t, s, nil)}
	var active []bool
	for range ssoSessionLifetime / time.Hour {
		now.Add(time.Hour)
		active = nil
		for _, token := range tokens {
			_, _, ok := s.Sessions.Use(token)
			active = append(active, ok)
		}
		if err := s.Sessions.maintain(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if want := []bool{true, false}; !slices.Equal(active, want) {
		t.Errorf("after %v of use, the sessions by password and by SSO are active: %v, want %v", ssoSessionLifetime, active, want)
	}
}
