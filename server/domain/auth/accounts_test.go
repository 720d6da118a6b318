package auth

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
)

func TestAdminManagesUsersRolesAndPermissions(t *testing.T) {
	s, _, _ := withAdmin(t)
	ctx, by := t.Context(), Actor{User: "admin"}
	want := func(kind fault.Kind, code fault.Code, err error) {
		t.Helper()
		if fault.KindOf(err) != kind || fault.CodeOf(err) != code {
			t.Errorf("%v, not %v %s", err, kind, code)
		}
	}
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Error(err)
		}
	}
	ok(s.Accounts.AddUser(ctx, by, "shop", right, "reader"))
	want(fault.Conflict, CodeExists, s.Accounts.AddUser(ctx, by, "shop", right))
	want(fault.Invalid, CodePassword, s.Accounts.AddUser(ctx, by, "other", "short"))
	want(fault.Invalid, CodeName, s.Accounts.AddUser(ctx, by, "a b", right))
	want(fault.Denied, CodeMayNot, s.Accounts.AddUser(ctx, Actor{User: "shop"}, "other", right))
	want(fault.Denied, CodeMayNot, s.Accounts.AddUser(ctx, Actor{}, "other", right))

	_, err := s.Accounts.Permit(ctx, by, false, Permission{"reader", "dev:*:*", Read})
	ok(err)
	_, err = s.Accounts.Permit(ctx, by, false, Permission{"nobody", "dev:*:*", Read})
	want(fault.NotFound, CodeRole, err)
	_, err = s.Accounts.Permit(ctx, by, false, Permission{"reader", "dev:*:*", "x"})
	want(fault.Invalid, "", err)
	_, err = s.Accounts.Permit(ctx, by, false, Permission{"reader", "dev", Read})
	want(fault.Invalid, "", err)
	_, err = s.Accounts.Permit(ctx, Actor{User: "shop"}, false, Permission{"reader", "*:*:*", Write})
	want(fault.Denied, CodeMayNot, err)

	app := Resource{"dev", "g", Configs, "a"}
	if shop := s.User("shop"); !s.May(shop, Read, app) || s.May(shop, Write, app) || s.May(shop, Read, Resource{"prod", "g", Configs, "a"}) || s.May(shop, Read, Resource{}) || s.May(nil, Read, app) {
		t.Error("rights are not what was given")
	}
	_, err = s.Accounts.Permit(ctx, by, false, Permission{"reader", "*:*:config/a*", ReadWrite}, Permission{"reader", "*:*:config/b", ReadWrite})
	ok(err)
	if why := s.GrantingPermissions(s.User("shop"), Read, app); !slices.Equal(why, []Permission{{"reader", "*:*:config/a*", ReadWrite}, {"reader", "dev:*:*", Read}}) {
		t.Errorf("shop may by %v", why)
	}
	if why := s.GrantingPermissions(s.User("admin"), Write, app); !slices.Equal(why, []Permission{{RoleAdmin, "*:*:*", EmergencyWrite}}) {
		t.Errorf("an administrator may by %v", why)
	}
	if !s.May(s.User("admin"), Write, app) || !s.May(s.User("admin"), Read, Resource{}) {
		t.Error("an administrator may not do everything")
	}

	want(fault.Conflict, CodeAdmin, s.Accounts.RemoveUser(ctx, by, "admin"))
	_, err = s.Accounts.SetRole(ctx, by, RoleAdmin, true, "admin")
	want(fault.Conflict, CodeAdmin, err)
	_, err = s.Accounts.SetRole(ctx, by, "x", false, "nobody")
	want(fault.NotFound, "", err)
	if _, err := s.Accounts.SetRole(ctx, by, "writer", false, "shop"); err != nil || !slices.Equal(s.Accounts.Roles(), []string{RoleAdmin, "reader", "writer"}) {
		t.Errorf("%v; roles are %v", err, s.Accounts.Roles())
	}
	ok(s.Accounts.ResetPassword(ctx, by, "shop", other))
	if _, err := s.Clients.Check(ctx, "shop", other, "10.0.0.1"); err != nil {
		t.Error(err)
	}
	token, err := s.Logins.WithPassword(ctx, "shop", other, "10.0.0.1", "")
	ok(err)
	ok(s.Accounts.RemoveUser(ctx, by, "shop"))
	if _, _, in := s.Sessions.Use(token); in {
		t.Error("a user who is gone is still signed in")
	}
}

func TestAccessTokenSignatureAndExpiry(t *testing.T) {
	s, j, now := withAdmin(t)
	s.AccessTokens.keys = func() [][]byte { return [][]byte{[]byte("the same key")} }
	peer, _ := New(now, Options{TokenKeys: func() [][]byte { return [][]byte{[]byte("another one, too"), []byte("the same key")} }})
	peer.state = j.state
	stranger, _ := New(now, Options{})
	stranger.state = j.state
	token, err := s.AccessTokens.Issue(s.User("admin"))
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range []*Service{s, s, peer} {
		if u, err := n.AccessTokens.Verify(token); err != nil || u.Name != "admin" {
			t.Errorf("the holder is %v, %v", u, err)
		}
	}
	if _, err := stranger.AccessTokens.Verify(token); fault.CodeOf(err) != CodeForged {
		t.Errorf("a server with another key: %v", err)
	}
	body, signature := token[:strings.LastIndexByte(token, '.')], token[strings.LastIndexByte(token, '.'):]
	wrong := ".x" + signature[2:]
	if wrong == signature {
		wrong = ".y" + signature[2:]
	}
	for name, bad := range map[string]string{
		"changed": strings.Replace(body, ".", ".x", 1) + signature, "signed otherwise": body + wrong, "without a signature": body + ".", "nothing": "",
		"one that says it needs no signature": "eyJhbGciOiJub25lIn0.eyJzdWIiOiJhZG1pbiIsImV4cCI6OTk5OTk5OTk5OX0.",
	} {
		if _, err := s.AccessTokens.Verify(bad); fault.CodeOf(err) != CodeForged {
			t.Errorf("%s: %v", name, err)
		}
	}
	now.Add(TokenLife + tokenGrace - time.Second)
	if _, err := s.AccessTokens.Verify(token); err != nil {
		t.Error(err)
	}
	now.Add(2 * time.Second)
	if _, err := s.AccessTokens.Verify(token); fault.CodeOf(err) != CodeExpired {
		t.Errorf("a token is good for ever: %v", err)
	}
}

func TestDeletingUserInvalidatesAccessToken(t *testing.T) {
	s, _, now := withAdmin(t)
	by := Actor{User: "admin"}
	add := func() {
		t.Helper()
		if err := s.Accounts.AddUser(t.Context(), by, "shop", right); err != nil {
			t.Fatal(err)
		}
	}
	add()
	first := s.User("shop")
	access := s.AccessOf(first)
	token, err := s.AccessTokens.Issue(first)
	if err != nil {
		t.Fatal(err)
	}
	if access.currentUser() != first {
		t.Error("an open connection is not its user's")
	}
	if err := s.Accounts.RemoveUser(t.Context(), by, "shop"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.AccessTokens.Verify(token); fault.CodeOf(err) != CodeExpired {
		t.Errorf("of a user who is gone: %v", err)
	}
	for _, later := range []time.Duration{0, 0, maxClockSkew / 2, -time.Hour, 2 * time.Hour} {
		now.Add(later)
		add()
		if _, err := s.AccessTokens.Verify(token); fault.CodeOf(err) != CodeExpired {
			t.Errorf("of another user of that name, %s later: %v", later, err)
		}
		if access.currentUser() != nil {
			t.Errorf("an open connection of the removed user is now that of another, %s later", later)
		}
		if err := s.Accounts.RemoveUser(t.Context(), by, "shop"); err != nil {
			t.Fatal(err)
		}
	}
}

func TestTokenOfUserCreatedWhileClockWasAhead(t *testing.T) {
	s, _, now := withAdmin(t)
	now.Add(31 * 24 * time.Hour)
	if err := s.Accounts.AddUser(t.Context(), Actor{User: "admin"}, "shop", right); err != nil {
		t.Fatal(err)
	}
	now.Add(-31 * 24 * time.Hour)
	token, err := s.AccessTokens.Issue(s.User("shop"))
	if err != nil {
		t.Fatal(err)
	}
	if u, err := s.AccessTokens.Verify(token); err != nil || u.Name != "shop" {
		t.Errorf("after the clock was corrected: %v, %v", u, err)
	}
}

// Tokens in the format of Nacos don't name the user's creation time.
func TestTokenWithoutCreationTimeMustBeNewerThanItsUser(t *testing.T) {
	s, j, now := withAdmin(t)
	key := []byte("the same key")
	s.AccessTokens.keys = func() [][]byte { return [][]byte{key} }
	created := clock.Millis(now)
	j.state.LoadUser(&User{Name: "shop", Hash: "h", CreatedMs: created})
	for _, tt := range []struct {
		name   string
		issued time.Duration // after the user was created
		valid  bool
	}{
		{"issued later", time.Hour, true},
		{"issued by a node whose clock is a little behind", -maxClockSkew / 2, true},
		{"issued to an earlier user", -2 * maxClockSkew, false},
	} {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "shop", "exp": now.Now().Add(tt.issued + TokenLife).Unix()}).SignedString(key)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.AccessTokens.Verify(token); (err == nil) != tt.valid {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func TestRepeatedWrongPasswordCausesNoLockoutButGuessingDoes(t *testing.T) {
	s, _, now := withAdmin(t)
	ctx, nat := t.Context(), "10.0.0.1"
	check := func(name, password, ip string, want fault.Code) {
		t.Helper()
		if _, err := s.Clients.Check(ctx, name, password, ip); fault.CodeOf(err) != want {
			t.Errorf("%s with %s from %s: %v, not %q", name, password, ip, err, want)
		}
	}
	for _, name := range []string{"b", "c"} {
		if err := s.Accounts.AddUser(ctx, Actor{User: "admin"}, name, right); err != nil {
			t.Fatal(err)
		}
	}
	for range 100 {
		check("admin", "an old password of it", nat, CodeLogin)
	}
	check("admin", right, nat, "")
	check("b", right, nat, "")
	check("nobody", right, "10.0.0.3", CodeLogin)
	for i := range maxGuesses {
		_, _ = s.Clients.Check(ctx, "admin", fmt.Sprint("guess ", i), nat)
	}
	check("admin", right, nat, CodeLocked) // otherwise the lockout would not stop guessing
	check("c", right, nat, "")             // a user who has never logged in from this address
	check("b", right, nat, "")
	check("admin", right, "10.0.0.2", "")
	for i := range maxGuesses {
		check("b", fmt.Sprint("guess ", i), nat, CodeLogin)
	}
	check("b", right, nat, CodeLocked)
	now.Add(time.Minute)
	check("admin", right, nat, "")
	check("b", right, nat, "")
	check("c", right, nat, "")
}

func TestConcurrentLoginsOfDifferentUsers(t *testing.T) {
	s, _, _ := withAdmin(t)
	for i := range 100 {
		if err := s.Accounts.AddUser(t.Context(), Actor{User: "admin"}, fmt.Sprint("app", i), right); err != nil {
			t.Fatal(err)
		}
	}
	var all sync.WaitGroup
	for i := range 100 {
		all.Go(func() {
			if _, err := s.Clients.Check(t.Context(), fmt.Sprint("app", i), right, "10.0.0.1"); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

func TestConcurrentLoginsOfSameUser(t *testing.T) {
	s, _, _ := withAdmin(t)
	var all sync.WaitGroup
	for range 1000 {
		all.Go(func() {
			if _, err := s.Clients.Check(t.Context(), "admin", right, "10.0.0.1"); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

// A Nacos server that shares the database deletes users without deleting their Nacre sessions.
func TestRecreatedUserDoesNotInheritSessions(t *testing.T) {
	s, j, _ := withAdmin(t)
	by := Actor{User: "admin"}
	if err := s.Accounts.AddUser(t.Context(), by, "anna", right); err != nil {
		t.Fatal(err)
	}
	session, err := s.Logins.WithPassword(t.Context(), "anna", right, "", "")
	if err != nil {
		t.Fatal(err)
	}
	j.state.ApplyExternal(UserChange{Before: s.User("anna")})
	if err := s.Accounts.AddUser(t.Context(), by, "anna", other); err != nil {
		t.Fatal(err)
	}
	if _, _, ok := s.Sessions.Use(session); ok {
		t.Error("the session opens the account of the new user")
	}
}

func TestGroupPermissionCoversNoOtherGroup(t *testing.T) {
	s, _, _ := withAdmin(t)
	by := Actor{User: "admin"}
	if err := s.Accounts.AddUser(t.Context(), by, "shopper", right, "shop"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Accounts.Permit(t.Context(), by, false, Permission{Role: "shop", Resource: Resource{Group: "shop"}.String(), Action: Read}); err != nil {
		t.Fatal(err)
	}
	u := s.User("shopper")
	for _, r := range []Resource{{"prod", "secret", Configs, "com.acme:shop:db.yaml"}, {"prod", "secret", Services, "providers:com.acme.Pay:shop:"}, {"prod", "secret", Configs, "db.yaml"}} {
		if s.May(u, Read, r) {
			t.Errorf("may read %s", r)
		}
	}
	if !s.May(u, Read, Resource{"prod", "shop", Configs, "a"}) || !s.MaySome(u, Read, InNamespace("prod")) || s.MaySome(u, Write, InNamespace("prod")) {
		t.Error("may not read its own group, or write it")
	}
}
