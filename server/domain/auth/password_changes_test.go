package auth

import (
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

// Tokens that name no password end by the time of the change, which must outlast an upgrade and a restart.
func TestNewPasswordEndsTokensOfOtherIssuers(t *testing.T) {
	s, j, now := withAdmin(t)
	ctx, by, own, nacos := t.Context(), Actor{User: "admin"}, []byte("the key of Nacre"), []byte("the key of Nacos")
	s.AccessTokens.keys, s.AccessTokens.nacosKey = func() [][]byte { return [][]byte{own, nacos} }, nacos
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	sign := func(key []byte, life time.Duration) string {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "shop", "exp": now.Now().Add(life).Unix()}).SignedString(key)
		must(err)
		return token
	}
	want := func(when string, valid bool, tokens ...string) {
		t.Helper()
		for i, token := range tokens {
			if _, err := s.AccessTokens.Verify(token); (err == nil) != valid {
				t.Errorf("%s, token %d: got %v, want valid = %t", when, i, err, valid)
			}
		}
	}
	must(s.Accounts.AddUser(ctx, by, "shop", right))
	ofNacre, ofNacos := sign(own, TokenLife), []string{sign(nacos, TokenLife), sign(nacos, 100*TokenLife)}
	want("at first", true, append(ofNacos, ofNacre)...)

	now.Add(time.Minute)
	imported := *s.User("shop")
	imported.Hash = "the hash at Nacos"
	_, err := s.Accounts.ImportUsers(ctx, by, []*User{&imported}, true)
	must(err)
	want("after an import from Nacos", true, ofNacos...)
	want("after an import from Nacos", false, ofNacre)

	now.Add(time.Minute)
	before := append(ofNacos, sign(own, TokenLife))
	want("before the new password", true, before...)
	older := "an old node"
	s.Use(journal.Mixed{Journal: j, Older: func() string { return older }})
	must(s.Accounts.ResetPassword(ctx, by, "shop", other))
	want("after a new password during an upgrade", false, before...)

	now.Add(time.Minute)
	after := sign(own, TokenLife)
	older = ""
	must(s.Accounts.storePasswordChanges(ctx))
	if len(j.state.newPasswords) > 0 {
		t.Errorf("after the upgrade, %v is only in memory, want all stored", j.state.newPasswords)
	}
	want("with the stored time", false, before...)
	want("with the stored time", true, after)
}

func TestCommandLoginsDoNotPushOutSessions(t *testing.T) {
	s, _, now := withAdmin(t)
	session := login(t, s)
	var tokens []string
	for range maxSessionsPerUser + 1 {
		now.Add(time.Second)
		token, err := s.AccessTokens.IssueForCommand(t.Context(), s.User("admin"), "10.0.0.1")
		if err != nil {
			t.Fatal(err)
		}
		tokens = append(tokens, token)
	}
	login(t, s)
	_, _, ok := s.Sessions.Find(session)
	if _, err := s.AccessTokens.Verify(tokens[0]); err != nil || !ok {
		t.Errorf("after %d logins, the first one gives %v and the console's is valid = %t; want both valid", len(tokens), err, ok)
	}
}

// A request that was authenticated just before the new password must not leave a token behind.
func TestEndedLoginCreatesNoToken(t *testing.T) {
	s, _, _ := withAdmin(t)
	by, creator := Actor{User: "admin"}, s.User("admin")
	if err := s.Accounts.ResetPassword(t.Context(), by, "admin", other); err != nil {
		t.Fatal(err)
	}
	r := TokenRequest{Owner: "admin", Name: "late", Access: apitoken.AccessAdmin, Creator: creator}
	secret, _, err := s.APITokens.Create(t.Context(), by, r)
	if left := apitoken.Labels(s.APITokens.List("")); fault.KindOf(err) != fault.Denied || secret != "" || len(left) > 0 {
		t.Errorf("creating a token gave %q, %v and left %v, want a refusal and no token", secret, err, left)
	}
}
