package auth

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/pquerna/otp/totp"

	"github.com/nacre-server/nacre/server/base/fault"
)

// withOutages returns a function that starts or ends an outage.
func withOutages(t *testing.T, s *Service, j *recordingJournal) func(bool) {
	down := false
	s.Outage.Use(OutageConfig{ReadOnly: func() bool { return down }, Share: func(context.Context, []byte) {}, File: filepath.Join(t.TempDir(), "logins")})
	return func(on bool) {
		down = on
		j.Fail(nil)
		if on {
			j.Fail(fault.New(fault.Unavailable, "no quorum"))
		}
		if err := s.Outage.finish(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSessionsOfAnOutageEndWithIt(t *testing.T) {
	s, j, _ := withAdmin(t)
	setOutage := withOutages(t, s, j)
	want := func(name, token string, valid bool) {
		t.Helper()
		if _, _, ok := s.Sessions.Use(token); ok != valid || s.Sessions.Admits(SessionID(token)) != valid {
			t.Errorf("%s: valid is %v", name, ok)
		}
	}
	kept, left := login(t, s), login(t, s)
	setOutage(true)
	during := login(t, s)
	for _, token := range []string{left, login(t, s)} {
		if err := s.Sessions.Logout(t.Context(), token); err != nil {
			t.Fatal(err)
		}
		want("signed out", token, false)
	}
	want("opened in the outage", during, true)
	for _, down := range []bool{false, true} {
		setOutage(down)
		want("opened before", kept, true)
		want("signed out", left, false)
		want("opened in the first outage", during, false)
	}
	for range 5 {
		if _, err := s.Logins.WithPassword(t.Context(), "admin", other, "10.0.0.1", ""); fault.CodeOf(err) != CodeLogin {
			t.Errorf("wrong password: %v", err)
		}
	}
	if _, err := s.Logins.WithPassword(t.Context(), "admin", right, "10.0.0.1", ""); fault.CodeOf(err) != CodeLocked {
		t.Errorf("after five wrong passwords: %v", err)
	}
}

func TestCodesWorkOnceInAnOutage(t *testing.T) {
	s, j, now := withAdmin(t)
	setOutage, secret := withOutages(t, s, j), NewFactorSecret()
	first, _ := totp.GenerateCode(secret, now.Now())
	next, _ := totp.GenerateCode(secret, now.Now().Add(codePeriod))
	recovery, err := s.Logins.EnableTwoFactor(t.Context(), Actor{User: "admin"}, right, secret, first)
	if err != nil {
		t.Fatal(err)
	}
	enter := func(code string, want fault.Code) {
		t.Helper()
		_, err := s.Logins.WithPassword(t.Context(), "admin", right, "10.0.0.1", "")
		token, err := s.Logins.WithCode(t.Context(), ChallengeOf(err), code, "10.0.0.1", "")
		if _, _, ok := s.Sessions.Use(token); fault.CodeOf(err) != want || ok != (want == "") {
			t.Errorf("signed in: %v, error %v, want %q", ok, err, want)
		}
	}
	setOutage(true)
	enter(first, CodeCode)
	enter(next, "")
	enter(recovery[0], "")
	s.Outage.unstored = unstored{} // a restart
	s.Outage.Use(s.Outage.cfg)
	for _, down := range []bool{true, false} {
		setOutage(down)
		enter(next, CodeCode)
		enter(recovery[0], CodeCode)
	}
	if left := s.TwoFactor.RecoveryCodesLeft("admin"); left != recoveryCodes-1 {
		t.Errorf("%d recovery codes are left", left)
	}
}

func TestSingleSignOnInAnOutageAdmitsOnlyKnownUsers(t *testing.T) {
	s, j, _ := withAdmin(t)
	setOutage := withOutages(t, s, j)
	signOn := func(name, account string, roles ...string) error {
		_, err := s.Logins.WithSSO(t.Context(), ExternalIdentity{Name: name, Account: account, Roles: roles, Mapped: []string{"ops", "dev"}}, "10.0.0.1", "")
		return err
	}
	if err := signOn("anna", "1", "ops"); err != nil {
		t.Fatal(err)
	}
	setOutage(true)
	if err := signOn("anna", "1", "ops", "dev"); err != nil {
		t.Error(err)
	}
	for name, err := range map[string]error{"lost role": signOn("anna", "1", "dev"), "other account": signOn("anna", "2", "ops"), "local user": signOn("admin", "3")} {
		if err == nil {
			t.Errorf("%s: admitted", name)
		}
	}
}
