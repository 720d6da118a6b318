package auth

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pquerna/otp/totp"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/ldap"
	"github.com/nacre-server/nacre/server/base/ldap/ldaptest"
)

// TestLDAPLoginRequiresSecondFactor covers an LDAP user that Nacos created. The user later got a local password and
// enabled two-factor login.
//
//nacre:test programs
func TestLDAPLoginRequiresSecondFactor(t *testing.T) {
	d := ldaptest.Start(t)
	s, _, now := withAdmin(t)
	s.Directory.ldap = ldap.New(ldap.Config{
		URLs: []string{d.URL}, BindDN: ldaptest.SearchDN, BindPassword: ldaptest.SearchPassword, BaseDN: ldaptest.Base, UserFilter: "(uid={name})", Timeout: await.Limit,
	}, clock.System{})
	if err := s.Accounts.AddUser(t.Context(), Actor{User: "admin"}, "LDAP_anna", other); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Logins.WithPassword(t.Context(), "anna", ldaptest.Password, "10.0.0.1", ""); err != nil {
		t.Fatal(err)
	}
	secret := NewFactorSecret()
	code, err := totp.GenerateCode(secret, now.Now())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Logins.EnableTwoFactor(t.Context(), Actor{User: "LDAP_anna"}, other, secret, code); err != nil {
		t.Fatal(err)
	}
	for name, password := range map[string]string{"anna": ldaptest.Password, "LDAP_anna": other} {
		if _, err := s.Logins.WithPassword(t.Context(), name, password, "10.0.0.1", ""); fault.CodeOf(err) != CodeNeedsCode {
			t.Errorf("%s logs in without a code: %v", name, err)
		}
	}
}

// TestLDAPUserHasOneAccount logs in with each of a user's two names, and as a user whose uid equals
// another user's.
//
//nacre:test programs
func TestLDAPUserHasOneAccount(t *testing.T) {
	d := ldaptest.Start(t)
	d.Modify(`dn: cn=Eva,ou=people,dc=example,dc=com
objectClass: user
objectClass: extensibleObject
cn: Eva
sn: Berg
uid: eva
sAMAccountName: e.berg
userPassword: ` + ldaptest.Password + `

dn: cn=Finn,ou=people,dc=example,dc=com
objectClass: user
objectClass: extensibleObject
cn: Finn
sn: Dahl
uid: anna
sAMAccountName: finn
userPassword: ` + ldaptest.Password + `
`)
	s, _, _ := withAdmin(t)
	s.Directory.ldap = ldap.New(ldap.Config{
		URLs: []string{d.URL}, BindDN: ldaptest.SearchDN, BindPassword: ldaptest.SearchPassword, BaseDN: ldaptest.Base,
		UserFilter: "(|(uid={name})(sAMAccountName={name}))", Timeout: await.Limit,
	}, clock.System{})
	for _, c := range [][2]string{{"e.berg", "LDAP_eva"}, {"eva", "LDAP_eva"}, {"E.Berg", "LDAP_eva"}, {"finn", "LDAP_finn"}} {
		token, err := s.Logins.WithPassword(t.Context(), c[0], ldaptest.Password, "10.0.0.1", "")
		if err != nil {
			t.Fatal(err)
		}
		if u, _, ok := s.Sessions.Find(token); !ok || u.Name != c[1] {
			t.Errorf("%s logs in as %+v, want %s", c[0], u, c[1])
		}
	}
}

// TestAnonymousSyncKeepsRolesOfHiddenGroups uses a directory that, like FreeIPA, shows the members of a group only
// after a login.
//
//nacre:test programs
func TestAnonymousSyncKeepsRolesOfHiddenGroups(t *testing.T) {
	d := ldaptest.Start(t, "access to attrs=member,memberOf by users read by * none", "access to * by * read")
	const change = "dn: cn=unix,ou=groups," + ldaptest.Base + "\nchangetype: modify\n%s: memberUid\nmemberUid: anna\n"
	d.Modify(fmt.Sprintf(change, "add"))
	s, _, _ := withAdmin(t)
	s.Directory.ldap = ldap.New(ldap.Config{
		URLs: []string{d.URL}, BaseDN: ldaptest.Base, UserFilter: "(uid={name})", GroupFilter: "(|(member={dn})(memberUid={name}))",
		Roles: []string{"shop=hidden", "unix=visible"}, Timeout: await.Limit,
	}, clock.System{})
	if u, err := s.Directory.login(t.Context(), "anna", ldaptest.Password); err != nil || len(u.Roles) != 2 {
		t.Fatalf("login: %+v, %v", u, err)
	}
	d.Modify(fmt.Sprintf(change, "delete"))
	if err := s.Directory.SyncUsers(t.Context()); err != nil {
		t.Fatal(err)
	}
	if roles := s.Directory.state.User("LDAP_anna").Roles; !slices.Equal(roles, []string{"hidden"}) {
		t.Errorf("roles after the sync: %q", roles)
	}
	if report := fmt.Sprint(s.Directory.Check(t.Context())); !strings.Contains(report, "no members of shop, so") {
		t.Errorf("the check reports %s", report)
	}
}

//nacre:test programs
func TestLDAPNamesakeInheritsNothing(t *testing.T) {
	d := ldaptest.Start(t)
	s, _, _ := withAdmin(t)
	s.Directory.ldap = ldap.New(ldap.Config{
		URLs: []string{d.URL}, BindDN: ldaptest.SearchDN, BindPassword: ldaptest.SearchPassword, BaseDN: ldaptest.Base,
		UserFilter: "(uid={name})", Timeout: await.Limit,
	}, clock.System{})
	recreate := func(name string) {
		dn := "dn: uid=" + name + ",ou=people," + ldaptest.Base
		d.Modify(dn + "\nchangetype: delete\n")
		d.Modify(fmt.Sprintf("%s\nobjectClass: inetOrgPerson\nuid: %s\ncn: New\nsn: N\nuserPassword: %s\n", dn, name, ldaptest.Password))
	}
	wantLogin := func(when, name string, want fault.Code) {
		t.Helper()
		_, err := s.Logins.WithPassword(t.Context(), name, ldaptest.Password, "10.0.0.1", "")
		if fault.CodeOf(err) != want || want == "" && err != nil {
			t.Fatalf("%s, the login of %s returned %v, want the code %q", when, name, err, want)
		}
	}
	sync := func() *User {
		t.Helper()
		if err := s.Directory.SyncUsers(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s.User("LDAP_anna")
	}
	wantLogin("at first", "anna", "")
	wantLogin("at first", "ben", "")
	assign(t, s, "LDAP_anna", "payments")

	recreate("anna")
	recreate("ben") // even if all entries are new, nothing shows that the people are the same
	wantLogin("with a new entry", "anna", CodeExists)
	if !sync().Disabled() {
		t.Error("the sync left the user of the earlier anna enabled, want her tokens and sessions to end")
	}
	wantLogin("after the sync", "anna", CodeExists)
	if err := s.Accounts.RemoveUser(t.Context(), byAdmin, "LDAP_anna"); err != nil {
		t.Fatal(err)
	}
	if wantLogin("after the deletion", "anna", ""); len(sync().Roles) > 0 {
		t.Errorf("the new anna has the roles %v, want none", s.User("LDAP_anna").Roles)
	}
}
