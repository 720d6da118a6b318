package auth

import (
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
)

func TestValidCodeResetsFailedLogins(t *testing.T) {
	s, _, now := withAdmin(t)
	ctx, anna := t.Context(), Actor{User: "Anna", IP: "10.0.0.1"}
	if err := s.Accounts.AddUser(ctx, Actor{User: "admin"}, anna.User, right); err != nil {
		t.Fatal(err)
	}
	secret := NewFactorSecret()
	code, err := totp.GenerateCode(secret, now.Now())
	if err != nil {
		t.Fatal(err)
	}
	recovery, err := s.Logins.EnableTwoFactor(ctx, anna, right, secret, code)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 6 { // one more than the lockout threshold
		if _, err := s.Logins.WithPassword(ctx, anna.User, other, anna.IP, ""); fault.CodeOf(err) != CodeLogin {
			t.Fatalf("wrong password %d: %v", i+1, err)
		}
		_, err := s.Logins.WithPassword(ctx, anna.User, right, anna.IP, "")
		if _, err := s.Logins.WithCode(ctx, ChallengeOf(err), recovery[i], anna.IP, ""); err != nil {
			t.Fatalf("login %d: %v", i+1, err)
		}
	}
}

func TestTwoFactorPolicyToleratesDifferentClocks(t *testing.T) {
	s, j, now := withAdmin(t)
	behind, _ := New(clock.NewFixed(now.Now().Add(-time.Minute)), Options{Tokens: s.APITokens.tokens, Factors: s.TwoFactor.factors})
	behind.state = s.state
	behind.Use(j)
	needs := func(token string) bool {
		u, session, ok := s.Sessions.Find(token)
		if !ok {
			t.Fatal("the session has ended")
		}
		return s.TwoFactor.SetupRequired(u, session)
	}
	before := login(t, s)
	if err := behind.TwoFactor.SetPolicy(t.Context(), Actor{User: "admin"}, TwoFactorForAll); err != nil || needs(before) {
		t.Error("a session from before the selection doesn't continue", err)
	}
	if err := s.TwoFactor.SetPolicy(t.Context(), Actor{User: "admin"}, TwoFactorForAdmins); err != nil || !needs(login(t, behind)) {
		t.Error("a later session needs no second factor", err)
	}
}

func TestTwoFactorCodesAreSingleUseAndCountTowardLockout(t *testing.T) {
	s, j, now := withAdmin(t)
	ctx, by := t.Context(), Actor{User: "admin", IP: "10.0.0.1"}
	secret := NewFactorSecret()
	code := func(after time.Duration) string {
		c, err := totp.GenerateCode(secret, now.Now().Add(after))
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	if _, err := s.Logins.EnableTwoFactor(ctx, by, right, secret, "000000"); fault.CodeOf(err) != CodeCode {
		t.Error("a wrong code confirms the secret:", err)
	}
	if _, err := s.Logins.EnableTwoFactor(ctx, by, other, secret, code(0)); fault.CodeOf(err) != CodeLogin {
		t.Error("a wrong password turns it on:", err)
	}
	first := code(0)
	recovery, err := s.Logins.EnableTwoFactor(ctx, by, right, secret, first)
	if err != nil || len(recovery) != 10 || s.TwoFactor.RecoveryCodesLeft("admin") != 10 {
		t.Fatal(recovery, err)
	}
	for _, cmd := range j.commands {
		if strings.Contains(string(cmd.Body), recovery[0]) || strings.Contains(string(cmd.Body), strings.ReplaceAll(recovery[0], "-", "")) {
			t.Error("recovery codes are stored")
		}
	}

	// A second node of the cluster accepts the code after the first node has checked the password.
	peer, _ := New(now, Options{Tokens: s.APITokens.tokens, Factors: s.TwoFactor.factors})
	peer.state = s.state
	peer.Use(j)
	challenge := func() string {
		t.Helper()
		token, err := s.Logins.WithPassword(ctx, "admin", right, "10.0.0.1", "")
		if fault.CodeOf(err) != CodeNeedsCode || token != "" || ChallengeOf(err) == "" {
			t.Fatal(token, err)
		}
		return ChallengeOf(err)
	}
	enter := func(challenge, code string) fault.Code {
		token, err := peer.Logins.WithCode(ctx, challenge, code, "10.0.0.2", "")
		if _, _, open := s.Sessions.Use(token); open != (err == nil) {
			t.Error("a session is", open, err)
		}
		return fault.CodeOf(err)
	}
	c := challenge()
	for _, tt := range []struct {
		name, challenge, code string
		want                  fault.Code
	}{
		{"the code that confirmed the secret", c, first, CodeCode},
		{"the next one, of a clock that is ahead", c, code(30 * time.Second), ""},
		{"the same again", c, code(30 * time.Second), CodeCode},
		{"two steps ahead", c, code(time.Minute), CodeCode},
		{"a recovery code, as people type it", c, " " + strings.ToUpper(recovery[3]) + " ", ""},
		{"the same recovery code again", c, recovery[3], CodeCode},
		{"an invented challenge", "YWRtaW4.9999999999999.x", code(0), CodeChallenge},
		{"no challenge", "", code(0), CodeChallenge},
	} {
		if got := enter(tt.challenge, tt.code); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
	now.Add(6 * time.Minute)
	if got := enter(c, code(0)); got != CodeChallenge {
		t.Errorf("the password counts for too long: %q", got)
	}

	// The correct password doesn't reset the number of wrong codes.
	c = challenge()
	var got []fault.Code
	for range 6 {
		_, _ = peer.Logins.WithPassword(ctx, "admin", right, "10.0.0.1", "")
		got = append(got, enter(c, "123"))
	}
	if got[3] != CodeCode || got[5] != CodeLocked {
		t.Errorf("wrong codes are answered with %v", got)
	}

	if _, err := s.Clients.Check(ctx, "admin", right, "10.0.0.1"); fault.CodeOf(err) != CodeNeedsCode || !strings.Contains(Refusal(err), "API token") {
		t.Error("applications get in without a code:", err)
	}
	if _, err := s.Logins.Check(ctx, "admin", right, "10.0.0.1"); fault.CodeOf(err) != CodeNeedsCode || !strings.Contains(fault.TextOf(err), "API token") {
		t.Error("a full export needs no second factor:", err)
	}
	token, _, err := s.APITokens.Create(ctx, by, TokenRequest{Owner: "admin", Name: "export", Access: apitoken.AccessAdmin})
	if err != nil {
		t.Fatal(err)
	}
	if u, err := s.Logins.Check(ctx, "admin", token, "10.0.0.1"); err != nil || !u.HasRole(RoleAdmin) {
		t.Error("a full export is impossible with a second factor:", err)
	}
	if u, err := s.Clients.CheckWithCode(ctx, "admin", right, code(0), "10.0.0.1"); err != nil || u.Name != "admin" {
		t.Error("the command line can't log in:", err)
	}
	if err := s.Logins.ChangePassword(ctx, by, "admin", right, other); err != nil {
		t.Error("the password can't be changed:", err)
	}
	if err := s.TwoFactor.Disable(ctx, by, "admin", code(0)); fault.CodeOf(err) != CodeCode {
		t.Error("a used code turns it off:", err)
	}
	if err := s.TwoFactor.Disable(ctx, by, "admin", recovery[0]); err != nil || s.TwoFactor.Enabled("admin") {
		t.Error(err)
	}
	if _, err := s.Logins.WithPassword(ctx, "admin", other, "10.0.0.1", ""); err != nil {
		t.Error(err)
	}

	// Another user's second factor can be removed by an administrator, by account recovery or by deleting the
	// user.
	if err := s.Accounts.AddUser(ctx, by, "anna", right); err != nil {
		t.Fatal(err)
	}
	for _, remove := range []func() error{
		func() error { return s.TwoFactor.Disable(ctx, by, "anna", "") },
		func() error {
			return s.Accounts.Recover(ctx, Recovery{Name: "anna", Hash: s.User("anna").Hash, RemoveTwoFactor: true})
		},
		func() error { return s.Accounts.RemoveUser(ctx, by, "anna") },
	} {
		if _, err := s.Logins.EnableTwoFactor(ctx, Actor{User: "anna"}, right, secret, code(0)); err != nil {
			t.Fatal(err)
		}
		if err := s.TwoFactor.Disable(ctx, Actor{User: "other"}, "anna", ""); fault.CodeOf(err) != CodeMayNot {
			t.Error("others remove it:", err)
		}
		if err := remove(); err != nil || s.TwoFactor.Enabled("anna") {
			t.Error("it remains:", err)
		}
	}
}

func TestFactorURLHasOneColonAndNoPlus(t *testing.T) {
	for _, tc := range []struct{ issuer, user, want string }{
		{"Nacre host:8848", "nacos", "Nacre%20host%208848:nacos?secret=S&issuer=Nacre%20host%208848"},
		{"Nacre [::1]", "a:b+c/d", "Nacre%20%5B%20%201%5D:a%20b%2Bc%2Fd?secret=S&issuer=Nacre%20%5B%20%201%5D"},
	} {
		if got := FactorURL(tc.issuer, tc.user, "S"); got != "otpauth://totp/"+tc.want {
			t.Errorf("got %s, want %s", got, tc.want)
		}
	}
}
