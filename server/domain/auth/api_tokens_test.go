package auth

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

func TestAPITokenIsLimitedByScopeAndOwner(t *testing.T) {
	s, _, now := withAdmin(t)
	ctx, by := t.Context(), Actor{User: "admin"}
	if err := s.Accounts.AddUser(ctx, by, "anna", right, "devs"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Accounts.Permit(ctx, by, false, Permission{"devs", "dev:*:*", ReadWrite}, Permission{"devs", "test:*:config/*", Read}); err != nil {
		t.Fatal(err)
	}
	holder := func(owner, access string, namespaces ...string) *User {
		t.Helper()
		secret, made, err := s.APITokens.Create(ctx, by, TokenRequest{Owner: owner, Name: access + strings.ReplaceAll(strings.Join(namespaces, "-"), "*", "all"), Access: access, Namespaces: namespaces})
		if err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(`^nacre_[a-z0-9]{43}$`).MatchString(secret) || !apitoken.IsSecret(secret) || apitoken.IsSecret(secret[:48]+"!") || strings.Contains(made.Hash, secret) {
			t.Errorf("the token is %q", secret)
		}
		u, err := s.AccessTokens.Verify(secret)
		if err != nil || u.Name != owner || u.Token.ID != made.ID {
			t.Fatal(u, err)
		}
		if again, err := s.AccessTokens.Verify(secret); again != u || err != nil {
			t.Error("each request makes a new user", err)
		}
		if u, err := s.Clients.Check(ctx, owner, secret, "10.0.0.1"); err != nil || u.Token == nil {
			t.Error("an application can't use the token as the password", err)
		}
		return u
	}
	config := func(namespace string) Resource { return Resource{namespace, "g", Configs, "a"} }
	for _, tt := range []struct {
		name string
		user *User
		// reads and writes are the namespaces that the token can access; "" means all.
		reads, writes string
		admin         bool
	}{
		{"an administrator's token for one namespace", holder("admin", apitoken.AccessWrite, "dev"), "dev", "dev", false},
		{"an administrator's token to read", holder("admin", apitoken.AccessRead, "dev", "test"), "dev test", "", false},
		{"without a namespace", holder("admin", apitoken.AccessWrite), "", "", false},
		{"all namespaces", holder("admin", apitoken.AccessWrite, "*"), "dev test prod *", "dev test prod *", false},
		{"administration", holder("admin", apitoken.AccessAdmin), "dev test prod *", "dev test prod *", true},
		{"never more than the owner", holder("anna", apitoken.AccessWrite, "*"), "dev test", "dev", false},
		{"nothing that the owner may not", holder("anna", apitoken.AccessWrite, "test", "prod"), "test", "", false},
	} {
		access := s.AccessOf(tt.user)
		for _, ns := range []string{"dev", "test", "prod", "*"} {
			r := config(strings.Trim(ns, "*"))
			if got := access.May(Read, r); got != strings.Contains(tt.reads, ns) {
				t.Errorf("%s: reads %s: %v", tt.name, ns, got)
			}
			if got := access.May(Write, r); got != strings.Contains(tt.writes, ns) {
				t.Errorf("%s: writes %s: %v", tt.name, ns, got)
			}
			if readable := access.ReadableConfigs(Read, ""); ns != "*" && (readable == nil || readable(resource.ConfigKey{Namespace: ns, Group: "g", DataID: "a"})) != strings.Contains(tt.reads, ns) {
				t.Errorf("%s: the filter of lists differs for %s", tt.name, ns)
			}
		}
		if access.MaySome(Read, Resource{}) != (tt.reads != "") || access.MaySome(Write, All(Configs)) != (tt.writes != "") {
			t.Errorf("%s: it may read or change a part of nothing", tt.name)
		}
		if access.May(Emergency, config("dev")) != tt.admin {
			t.Errorf("%s: publishing without an approval is %v", tt.name, !tt.admin)
		}
		if (s.RequireAdmin(tt.user) == nil) != tt.admin || (s.RequireLogin(tt.user) == nil) != tt.admin || tt.user.HasRole(RoleAdmin) != tt.admin {
			t.Errorf("%s: administration is %v", tt.name, !tt.admin)
		}
	}
	reader := s.APITokens.List("admin")[1]
	if err := s.AccessOf(s.APITokens.userOf(reader)).Allow(Read, config("prod")); err == nil || !strings.Contains(err.Error(), reader.Name) {
		t.Error("the message doesn't name the token:", err)
	}

	for _, r := range []TokenRequest{
		{Owner: "admin", Name: "a b", Access: "read"}, {Owner: "admin", Name: "a", Access: ""}, {Owner: "admin", Name: "a", Access: "read", Namespaces: []string{"d e"}},
		{Owner: "admin", Name: "a", Access: "read", ExpiresMs: 1}, {Owner: "anna", Name: "a", Access: "admin"},
	} {
		if _, _, err := s.APITokens.Create(ctx, by, r); fault.KindOf(err) != fault.Invalid {
			t.Errorf("%+v: %v", r, err)
		}
	}
	if _, _, err := s.APITokens.Create(ctx, Actor{User: "anna"}, TokenRequest{Owner: "admin", Name: "a", Access: "read"}); fault.CodeOf(err) != CodeMayNot {
		t.Error("users create tokens for others:", err)
	}

	secret, made, err := s.APITokens.Create(ctx, Actor{User: "anna"}, TokenRequest{Owner: "anna", Name: "ci", Access: "read", Namespaces: []string{"dev"}, ExpiresMs: now.Now().Add(time.Hour).UnixMilli()})
	if err != nil {
		t.Fatal(err)
	}
	connected, err := s.AccessTokens.Verify(secret)
	if err != nil || s.APITokens.maintain(ctx) != nil || s.APITokens.List("anna")[0].UsedMs == 0 {
		t.Fatal("the last use isn't stored", err)
	}
	if gone, err := s.APITokens.Revoke(ctx, Actor{User: "other"}, made.ID); gone || err != nil {
		t.Error("others revoke it", err)
	}
	now.Add(time.Hour)
	if _, err := s.AccessTokens.Verify(secret); fault.CodeOf(err) != CodeExpired || s.Current(connected) != nil {
		t.Error("it works after its end:", err)
	}
	now.Add(-time.Minute)
	if _, err := s.AccessTokens.Verify(secret); err != nil || s.Current(connected) == nil {
		t.Error(err)
	}
	if gone, err := s.APITokens.Revoke(ctx, Actor{User: "anna"}, made.ID); !gone || err != nil {
		t.Error(gone, err)
	}
	if _, err := s.AccessTokens.Verify(secret); fault.CodeOf(err) != CodeForged || s.Current(connected) != nil || s.AccessOf(connected).May(Read, config("dev")) {
		t.Error("it works after it was revoked:", err)
	}
	if err := s.Accounts.RemoveUser(ctx, by, "anna"); err != nil || len(s.APITokens.List("anna")) != 0 {
		t.Error("tokens outlive their owner", err)
	}
}

func TestExpiredTokensDoNotCountTowardLimit(t *testing.T) {
	s, _, now := withAdmin(t)
	create := func(name string) error {
		_, _, err := s.APITokens.Create(t.Context(), Actor{User: "admin"}, TokenRequest{Owner: "admin", Name: name, Access: "read", ExpiresMs: now.Now().Add(time.Hour).UnixMilli()})
		return err
	}
	for i := range MaxTokens {
		if err := create(fmt.Sprint("ci-", i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := create("more"); fault.KindOf(err) != fault.Limited {
		t.Error("the limit doesn't hold:", err)
	}
	now.Add(time.Hour)
	if err := create("more"); err != nil {
		t.Error(err)
	}
}

func TestClockChangesDeleteNoTokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, now := withAdmin(t)
		if _, _, err := s.APITokens.Create(t.Context(), Actor{User: "admin"}, TokenRequest{Owner: "admin", Name: "ci", Access: "read", ExpiresMs: now.Now().Add(time.Hour).UnixMilli()}); err != nil {
			t.Fatal(err)
		}
		for _, after := range []struct {
			name       string
			clock, run time.Duration
			left       int
		}{
			{"a start with the clock ahead", 100 * 24 * time.Hour, expiredTokenRuntime - time.Hour, 1},
			{"the corrected clock", -100 * 24 * time.Hour, expiredTokenRuntime + time.Hour, 1},
			{"the retention", expiredTokenRetention, expiredTokenRuntime + time.Hour, 0},
		} {
			now.Add(after.clock)
			ctx, cancel := context.WithTimeout(t.Context(), after.run)
			if err := s.Run(ctx, func(err error) { t.Error(err) }); err != nil {
				t.Error(err)
			}
			cancel()
			if n := len(s.APITokens.List("admin")); n != after.left {
				t.Errorf("after %s, %d tokens are left, want %d", after.name, n, after.left)
			}
		}
	})
}

func TestTokenCreatesNothingThatOutlivesIt(t *testing.T) {
	s, _, now := withAdmin(t)
	by, n := Actor{User: "admin"}, 0
	in := func(d time.Duration) int64 { return now.Now().Add(d).UnixMilli() }
	create := func(caller *User, access string, expiresMs int64, namespaces ...string) (*User, error) {
		n++
		secret, _, err := s.APITokens.Create(t.Context(), by, TokenRequest{Creator: caller, Owner: "admin", Name: fmt.Sprint("t", n), Access: access, ExpiresMs: expiresMs, Namespaces: namespaces})
		if err != nil {
			return nil, err
		}
		return s.AccessTokens.Verify(secret)
	}
	must := func(u *User, err error) *User {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	if _, err := create(nil, "admin", 0, "dev"); fault.KindOf(err) != fault.Invalid {
		t.Errorf("administration of one namespace: %v", err)
	}
	parent := must(create(nil, "admin", in(time.Hour)))
	for asked, want := range map[int64]int64{0: in(time.Hour), in(2 * time.Hour): in(time.Hour), in(time.Minute): in(time.Minute)} {
		if got := must(create(parent, "read", asked)).Token.ExpiresMs; got != want {
			t.Errorf("asked for %d, got %d, want %d", asked, got, want)
		}
	}
	grandchild := must(create(must(create(parent, "admin", 0)), "write", 0, "dev"))
	if _, err := create(grandchild, "write", 0, "*"); fault.CodeOf(err) != CodeMayNot {
		t.Errorf("a limited token creates one: %v", err)
	}
	if _, err := s.APITokens.Revoke(t.Context(), by, parent.Token.ID); err != nil || len(s.APITokens.List("")) > 0 || s.AccessTokens.StillValid(grandchild) {
		t.Errorf("%d tokens remain, %v", len(s.APITokens.List("")), err)
	}
	if _, err := create(parent, "read", 0); fault.CodeOf(err) != CodeForged {
		t.Errorf("a token that was created while its parent was revoked: %v", err)
	}

	token, err := s.AccessTokens.Issue(s.User("admin"))
	if err != nil {
		t.Fatal(err)
	}
	login := must(s.AccessTokens.Verify(token))
	must(create(login, "read", 0))
	now.Add(recentLogin + time.Second)
	must(create(login, "read", in(time.Hour)))
	if _, err := create(login, "read", in(TokenLife)); fault.CodeOf(err) != CodeMayNot || !s.AccessTokens.StillValid(login) {
		t.Errorf("an old login creates a token that outlives it: %v", err)
	}
	if now.Add(TokenLife); s.AccessTokens.StillValid(login) {
		t.Error("an expired login is valid")
	}
}
