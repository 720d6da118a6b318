package console_test

import (
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/ldap/ldaptest"
	"github.com/nacre-server/nacre/server/base/settings"
)

//nacre:test programs
func TestDirectoryUsersSignIn(t *testing.T) {
	t.Parallel()
	d := ldaptest.Start(t)
	s := newSite(t, servertest.With(func(s *settings.Settings) {
		s.LDAPURL, s.LDAPBaseDN, s.LDAPBindDN, s.LDAPBindPassword, s.LDAPRoles = []string{d.URL}, ldaptest.Base, ldaptest.SearchDN, ldaptest.SearchPassword, []string{"sales=ROLE_ADMIN"}
	}))
	s.get("/console/login").is(200, "Sign in with your directory account.")
	s.tryLogin("carl", "wrong").is(401, "Incorrect user name or password.")
	s.tryLogin("carl", ldaptest.Password).is(303)
	s.get("/console/account").is(200, "password of your directory account")
	s.get("/console/settings/users/user?user=LDAP_carl").is(200, "ROLE_ADMIN", "LDAP_carl")
	s.get("/console/activity/audit").is(200, "Updated a user from LDAP")
	s.get("/nacre/v1/ldap").is(200, `"configured":true`, `{"step":"base","ok":true,"text":"`+ldaptest.Base+`"}`)
	reader := s.newBrowser(t)
	reader.tryLogin("anna", ldaptest.Password).is(303) // without a role
	reader.get("/").is(403, "LDAP_anna has no permission")
	s.get("/console/settings/users/user?user=LDAP_anna").is(200, "signs in with a directory account (LDAP)")

	d.Modify("dn: uid=anna,ou=people,dc=example,dc=com\nchangetype: delete\n")
	if err := s.Users().Directory.SyncUsers(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.get("/console/settings/users/user?user=LDAP_anna").is(200, "Removed or disabled in the directory (LDAP)")
	reader.get("/console/account").is(303)
	d.Stop()
	reader.tryLogin("anna", ldaptest.Password).is(503, "The directory server is not responding")
	s.get("/console/settings/users").is(200, "Directory users (LDAP) can't sign in")
}
