package auth

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// passwordDoors returns the ways to send a password, all from one address.
func passwordDoors(t *testing.T, s *Service) map[string]func(name, password string) error {
	return map[string]func(name, password string) error{
		"console": func(name, password string) error {
			_, err := s.Logins.WithPassword(t.Context(), name, password, clientIP, "")
			return err
		},
		"application": func(name, password string) error {
			_, err := s.Identify(t.Context(), Credentials{Name: name, Password: password, IP: clientIP})
			return err
		},
	}
}

func TestWrongLoginsForOtherNamesOnlySlowAnAddressDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, _ := withAdmin(t)
		s.Clients.attempts.brake.delay = time.Second
		if err := s.Accounts.AddUser(t.Context(), Actor{User: "admin"}, "anna", right); err != nil {
			t.Fatal(err)
		}
		for door, signIn := range passwordDoors(t, s) {
			check := func(name, password string, want fault.Code, wantDelay time.Duration) {
				t.Helper()
				start := clock.Mono()
				err := signIn(name, password)
				if delay := clock.Mono().Sub(start); fault.CodeOf(err) != want || delay != wantDelay {
					t.Errorf("%s: login of %s: got %v after %s, want %q after %s", door, name, err, delay, want, wantDelay)
				}
			}
			for i := range maxAddressFailures {
				check(fmt.Sprint("nobody", i), "guess", CodeLogin, 0)
			}
			for range maxPersonFailures {
				check("Admin", fmt.Sprint("guess at ", clock.Mono()), CodeLogin, time.Second)
			}
			check("anna", "guess", CodeLogin, time.Second)
			check("admin", right, "", 0)
			check("anna", right, "", 0)
		}
	})
}

func TestFloodOfInventedNamesHashesNothingAndEndsNoLock(t *testing.T) {
	s, _, _ := withAdmin(t)
	for door, signIn := range passwordDoors(t, s) {
		for i := range 2 * maxGuesses {
			_ = signIn("admin", fmt.Sprint("guess ", i))
			_ = signIn(fmt.Sprint("nobody", i), "guess")
		}
		// With all queues full, a login that needs a hash is refused as busy.
		brake := s.Clients.attempts.brake
		console, applications, slowed := s.Logins.hasher, s.Clients.hasher, brake.hashing
		full := passwords.NewHasher(0, 0)
		s.Logins.hasher, s.Clients.hasher, brake.hashing = full, full, full
		for i := range maxCachedResults + 1 {
			if err := signIn(fmt.Sprint("invented", i), "guess"); fault.CodeOf(err) != CodeLogin {
				t.Fatalf("%s: invented name %d: got %v, want %s", door, i, err, CodeLogin)
			}
		}
		s.Logins.hasher, s.Clients.hasher, brake.hashing = console, applications, slowed
		if err := signIn("admin", right); fault.CodeOf(err) != CodeLocked {
			t.Errorf("%s: locked name after the flood: got %v, want %s", door, err, CodeLocked)
		}
	}
}

func TestNameWithoutFailuresOvertakesGuessesOfItsAddress(t *testing.T) {
	s, _, _ := withAdmin(t)
	release, err := s.Clients.attempts.brake.repeated.Acquire(t.Context()) // guesses are waiting
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	for door, signIn := range passwordDoors(t, s) {
		for i := range maxAddressFailures {
			_ = signIn(fmt.Sprint("nobody", i), "guess")
		}
		if err := signIn("admin", right); err != nil {
			t.Errorf("%s: right password: got %v, want success", door, err)
		}
	}
}

func TestGuessesCountWhileServerIsBusy(t *testing.T) {
	s, _, _ := withAdmin(t)
	signIn := passwordDoors(t, s)["application"]
	if err := signIn("admin", right); err != nil {
		t.Fatal(err)
	}
	s.Clients.hasher = passwords.NewHasher(0, 0)
	for i := range maxGuesses {
		if err := signIn("admin", fmt.Sprint("guess ", i)); fault.CodeOf(err) != CodeBusy {
			t.Fatalf("guess %d: got %v, want %s", i, err, CodeBusy)
		}
	}
	if err := signIn("admin", right); fault.CodeOf(err) != CodeLocked {
		t.Errorf("cached password after %d guesses: got %v, want %s", maxGuesses, err, CodeLocked)
	}
}

func TestTurningTwoFactorOffEndsLockOnAllNodes(t *testing.T) {
	s, j, now := withAdmin(t)
	ctx, secret := t.Context(), NewFactorSecret()
	if err := s.Accounts.AddUser(ctx, Actor{User: "admin"}, "anna", right); err != nil {
		t.Fatal(err)
	}
	code, _ := totp.GenerateCode(secret, now.Now())
	if _, err := s.Logins.EnableTwoFactor(ctx, Actor{User: "anna"}, right, secret, code); err != nil {
		t.Fatal(err)
	}
	peer, _ := New(now, Options{Tokens: s.APITokens.tokens, Factors: s.TwoFactor.factors})
	peer.state = s.state
	peer.Use(j)
	signIn := passwordDoors(t, peer)["console"]
	challenge := ChallengeOf(signIn("anna", right))
	for range maxPersonFailures {
		_, _ = peer.Logins.WithCode(ctx, challenge, "123", clientIP, "")
	}
	if err := signIn("anna", right); fault.CodeOf(err) != CodeLocked {
		t.Fatalf("login after wrong codes: got %v, want %s", err, CodeLocked)
	}
	if err := s.TwoFactor.Disable(ctx, Actor{User: "admin"}, "anna", ""); err != nil {
		t.Fatal(err)
	}
	if err := signIn("anna", right); err != nil {
		t.Errorf("login after an administrator turned two-factor login off: got %v, want success", err)
	}
}
