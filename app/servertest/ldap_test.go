package servertest

import (
	"database/sql"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/ldap/ldaptest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/edge/rpc/rpctest"
)

const ldapPassword = ldaptest.Password

// withLDAP enables login for the users of d. The group "staff" maps to the role "readers", and the group "sales" to
// the administrator role.
func withLDAP(d *ldaptest.Server) Option {
	return With(func(s *settings.Settings) {
		s.Auth, s.LDAPURL, s.LDAPStartTLS, s.LDAPCAFile, s.LDAPBaseDN = true, []string{d.URL}, true, d.CAFile, ldaptest.Base
		s.LDAPBindDN, s.LDAPBindPassword, s.LDAPRoles = ldaptest.SearchDN, ldaptest.SearchPassword, []string{"staff=readers", "sales=ROLE_ADMIN"}
	})
}

// loginAs logs an application in and returns the status, the response and the token.
func (s *Server) loginAs(t *testing.T, path, name, password string) (int, string, string) {
	t.Helper()
	status, body := httpDo(t, http.MethodPost, s.URL+path, url.Values{"username": {name}, "password": {password}}.Encode(), "Content-Type", "application/x-www-form-urlencoded")
	_, rest, _ := strings.Cut(body, `"accessToken":"`)
	token, _, _ := strings.Cut(rest, `"`)
	return status, body, token
}

func (s *Server) lists(t *testing.T, token, namespace string) int {
	t.Helper()
	status, _ := httpDo(t, http.MethodGet, s.URL+"/nacre/v1/configs?namespace="+namespace, "", "accessToken", token, "Nacre-Namespace", "id")
	return status
}

//nacre:test programs
func TestLDAPUsersLogIn(t *testing.T) {
	t.Parallel()
	d := ldaptest.Start(t)
	c := clock.NewFixed(time.Now())
	s := Start(t, AdminPassword(loginPassword), withLDAP(d), OnClock(c))
	users, root := s.Users(), auth.Actor{User: "nacos"}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// A role needs a user before it gets permissions.
	must(users.Accounts.AddUser(t.Context(), root, "ben", "another long password", "readers"))
	_, err := users.Accounts.Permit(t.Context(), root, false, auth.Permission{Role: "readers", Resource: "*:*:*", Action: auth.Read})
	must(err)

	for _, path := range []string{"/nacos/v1/auth/login", "/nacos/v1/auth/users/login", "/nacos/v3/auth/user/login"} {
		if status, body, token := s.loginAs(t, path, "anna", ldapPassword); status != 200 || !strings.Contains(body, `"username":"LDAP_anna"`) || s.lists(t, token, "public") != 200 {
			t.Errorf("%s: %d %s", path, status, body)
		}
	}
	for name, password := range map[string]string{"anna": "", "emil": ldapPassword, "dora": ldapPassword, "LDAP_anna": "nacos", "ANNA": "wrong"} {
		if status, body, _ := s.loginAs(t, "/nacos/v1/auth/login", name, password); status == 200 {
			t.Errorf("%s with %q: %s", name, password, body)
		}
	}
	client, err := rpctest.Dial(t.Context(), s.GRPC, rpctest.Options{Setup: rpctest.JavaSetup("shop")})
	must(err)
	t.Cleanup(func() { client.Close() })
	headers := map[string]string{"username": "anna", "password": ldapPassword}
	if m, err := client.CallWith(t.Context(), "ConfigQueryRequest", headers, map[string]any{"dataId": "a", "group": "g", "tenant": ""}); err != nil || m.Int("errorCode") != 300 { // allowed, but there is no such configuration
		t.Errorf("gRPC: %v, %v", m, err)
	}

	// Local users take precedence. An LDAP user with the same name is a separate account.
	for password, want := range map[string]string{"another long password": "ben", ldapPassword: "LDAP_ben"} {
		token, err := users.Logins.WithPassword(t.Context(), "ben", password, "10.0.0.1", "")
		must(err)
		if u, _, ok := users.Sessions.Use(token); !ok || u.Name != want {
			t.Errorf("ben with the password of %s is %+v", want, u)
		}
	}
	if err := users.Logins.ChangePassword(t.Context(), auth.Actor{User: "ben"}, "ben", ldapPassword, "a new long password"); fault.CodeOf(err) != auth.CodeLogin {
		t.Errorf("ben changed the local password with the one of LDAP: %v", err)
	}
	if err := users.Accounts.ResetPassword(t.Context(), root, "LDAP_anna", "a new long password"); fault.CodeOf(err) != auth.CodeForeign {
		t.Errorf("anna has a password here: %v", err)
	}

	rolesOf := func(name string) string { return strings.Join(users.User(name).Roles, " ") }
	check := func(want error) {
		t.Helper()
		if err := users.Directory.SyncUsers(t.Context()); (err == nil) != (want == nil) {
			t.Fatal(err)
		}
	}
	// Roles follow the LDAP groups. Manually assigned roles are kept, even if a group maps to the same role.
	_, err = users.Accounts.SetRole(t.Context(), root, "by-hand", false, "LDAP_anna")
	must(err)
	_, err = users.Accounts.SetRole(t.Context(), root, "readers", false, "LDAP_ben")
	must(err)
	session, err := users.Logins.WithPassword(t.Context(), "Anna", ldapPassword, "10.0.0.1", "")
	must(err)
	_, _, token := s.loginAs(t, "/nacos/v1/auth/login", "anna", ldapPassword)
	if got := rolesOf("LDAP_anna"); got != "by-hand readers" {
		t.Errorf("anna has the roles %s", got)
	}
	d.Modify("dn: cn=shop,ou=groups,dc=example,dc=com\nchangetype: modify\ndelete: member\nmember: uid=anna,ou=people,dc=example,dc=com\n")
	check(nil)
	if a, b := rolesOf("LDAP_anna"), rolesOf("LDAP_ben"); a != "by-hand" || b != "readers" {
		t.Errorf("without their groups, anna has the roles %s and ben %s", a, b)
	}
	if s.lists(t, token, "public") != 403 {
		t.Error("anna still reads everything")
	}

	// A user who isn't found in the directory loses access, and regains it when the same entry is back.
	const rename = "dn: uid=%s,ou=people,dc=example,dc=com\nchangetype: modrdn\nnewrdn: uid=%s\ndeleteoldrdn: 1\n"
	d.Modify(fmt.Sprintf(rename, "anna", "away"))
	check(nil)
	if _, _, ok := users.Sessions.Use(session); ok {
		t.Error("the session of a removed user is still valid")
	}
	if _, err := users.AccessTokens.Verify(token); fault.CodeOf(err) != auth.CodeExpired {
		t.Errorf("the token of a removed user: %v", err)
	}
	if status, _, _ := s.loginAs(t, "/nacos/v1/auth/login", "anna", ldapPassword); status == 200 { // the result of the last login is cached
		t.Error("a removed user logs in")
	}
	d.Modify(fmt.Sprintf(rename, "away", "anna"))
	check(nil)
	if _, err := users.AccessTokens.Verify(token); err != nil || rolesOf("LDAP_anna") != "by-hand" {
		t.Errorf("anna is back: %v, %s", err, rolesOf("LDAP_anna"))
	}

	// A directory outage doesn't affect local users or applications that have logged in before.
	d.Stop()
	c.Add(time.Hour)
	if status, body, _ := s.loginAs(t, "/nacos/v1/auth/login", "anna", ldapPassword); status != 200 {
		t.Errorf("an application that logged in before: %d %s", status, body)
	}
	if status, body, _ := s.loginAs(t, "/nacos/v1/auth/login", "carl", ldapPassword); status != 503 || !strings.Contains(body, "LDAP directory is unavailable") {
		t.Errorf("an application that did not: %d %s", status, body)
	}
	s.login(t, loginForm)
	if _, err := users.Logins.WithPassword(t.Context(), "carl", ldapPassword, "10.0.0.1", ""); fault.CodeOf(err) != auth.CodeDirectory || users.Directory.Problem() == nil {
		t.Errorf("login without the directory: %v", err)
	}
	check(fault.New(fault.Unavailable, ""))
	c.Add(13 * time.Hour)
	if status, _, _ := s.loginAs(t, "/nacos/v1/auth/login", "anna", ldapPassword); status == 200 {
		t.Error("a login is valid for ever without the directory")
	}
	d.Restart()
	await.Until(t, func() error {
		_, err := users.Logins.WithPassword(t.Context(), "carl", ldapPassword, "10.0.0.1", "")
		return err
	})
	if !users.User("LDAP_carl").HasRole(auth.RoleAdmin) {
		t.Error("carl is no administrator")
	}

	// Failed logins lock the account, regardless of how the name is spelled.
	for _, name := range []string{"carl", "Carl", "CARL", "LDAP_carl", "caRL"} {
		_, _ = users.Logins.WithPassword(t.Context(), name, "a guess", "10.0.0.2", "")
	}
	if _, err := users.Logins.WithPassword(t.Context(), "carl", ldapPassword, "10.0.0.3", ""); fault.CodeOf(err) != auth.CodeLocked {
		t.Errorf("after five guesses: %v", err)
	}
}

// TestLDAPUsersOfNacosKeepRolesAndTokensOnMySQL starts a server on a database of Nacos with LDAP users, then moves
// its data to embedded storage.
func TestLDAPUsersOfNacosKeepRolesAndTokensOnMySQL(t *testing.T) {
	t.Parallel()
	d := ldaptest.Start(t)
	dsn := nacosDatabase(t, "2.5")
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	placeholder, err := bcrypt.GenerateFromPassword([]byte("nacos"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	for _, statement := range []string{fmt.Sprintf("INSERT INTO users VALUES ('LDAP_anna', '%s', TRUE), ('LDAP_ben', '%[1]s', TRUE)", placeholder), "INSERT INTO roles VALUES ('LDAP_anna', 'readers')"} {
		if _, err := db.Exec(statement); err != nil {
			t.Fatal(err)
		}
	}
	db.Close()
	key := strings.Repeat("k", 32)
	signed := func(user string) string {
		token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": user, "exp": time.Now().Add(time.Hour).Unix()})
		delete(token.Header, "typ")
		text, err := token.SignedString([]byte(key))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	options := []Option{withLDAP(d), With(func(s *settings.Settings) { s.NacosTokenKey = base64.StdEncoding.EncodeToString([]byte(key)) })}
	serves := func(s *Server) {
		t.Helper()
		for when, token := range map[string]func() string{
			"token of Nacos": func() string { return signed("LDAP_anna") },
			"login":          func() string { _, _, token := s.loginAs(t, "/nacos/v1/auth/login", "anna", ldapPassword); return token },
		} {
			if a, b := s.lists(t, token(), "dev"), s.lists(t, token(), "public"); a != 200 || b != 403 {
				t.Errorf("%s: anna gets %d for dev and %d for public", when, a, b)
			}
			if status, body := httpDo(t, http.MethodGet, s.URL+"/nacos/v1/cs/configs?dataId=a.yaml&group=g&tenant=dev", "", "accessToken", token()); status != 200 {
				t.Errorf("%s: anna gets %d %s", when, status, body)
			}
		}
		if u := s.Users().User("LDAP_anna"); !slices.Contains(u.Roles, "readers") || !u.InDirectory() {
			t.Errorf("anna is %+v", u)
		}
	}
	s := Start(t, append(options, OnMySQL(dsn))...)
	serves(s)
	path := filepath.Join(t.TempDir(), "everything.gz")
	if out, code := nacre(t, s, admin, "export", "--everything", "--out", path); code != 0 {
		t.Fatalf("export: %d\n%s", code, out)
	}
	embedded, secret := startEmpty(t, options...)
	if out, code := nacre(t, embedded, secret, "import", "--everything", path); code != 0 {
		t.Fatalf("import: %d\n%s", code, out)
	}
	serves(embedded)
	// A Nacos token also works for a user who was recreated manually, unless that user was deleted on this
	// server.
	root := auth.Actor{User: "nacos"}
	if err := embedded.Users().Accounts.AddUser(t.Context(), root, "shop", "another long password", auth.RoleAdmin); err != nil {
		t.Fatal(err)
	}
	if got := embedded.lists(t, signed("shop"), "public"); got != 200 {
		t.Errorf("the token of a user that was created again gets %d", got)
	}
}

//nacre:test programs
func TestLDAPTokensWorkOnAllNodes(t *testing.T) {
	t.Parallel()
	c := Cluster(t, 3, AdminPassword(loginPassword), withLDAP(ldaptest.Start(t)))
	for i, s := range c.Nodes {
		name := []string{"anna", "ben", "carl"}[i]
		status, body, token := s.loginAs(t, "/nacos/v1/auth/login", name, ldapPassword)
		if status != 200 {
			t.Fatalf("%s at node %d: %d %s", name, i, status, body)
		}
		for _, other := range c.Nodes {
			await.Until(t, func() error {
				_, err := other.Users().AccessTokens.Verify(token)
				return err
			})
		}
	}
}
