package auth

import (
	"context"
	"fmt"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth/authpb"
	"github.com/nacre-server/nacre/server/domain/auth/lockout"
)

func openOf(n *authpb.Session, u *User) *authpb.Open {
	return &authpb.Open{Session: n, IfHash: u.Hash, MaxUser: maxSessionsPerUser, MaxAll: maxSessions}
}

func TestLockedAddressCannotEvictLockedNames(t *testing.T) {
	s, _, _ := withAdmin(t)
	for n := range 5 {
		if _, err := s.Logins.WithPassword(t.Context(), "admin", "wrong", fmt.Sprintf("10.0.0.%d", n), ""); fault.CodeOf(err) != CodeLogin {
			t.Fatal(err)
		}
	}
	for range 20 {
		end, err := s.Logins.attempts.byIP.Begin("10.9.9.9", s.clock.Now())
		if err != nil {
			t.Fatal(err)
		}
		end(lockout.Failed)
	}
	for n := range 10_000 { // the capacity of a lockout guard
		if _, err := s.Logins.WithPassword(t.Context(), fmt.Sprint(n), "wrong", "10.9.9.9", ""); fault.CodeOf(err) != CodeLocked {
			t.Fatalf("attempt %d: %v", n, err)
		}
	}
	if _, err := s.Logins.WithPassword(t.Context(), "admin", right, "10.0.0.9", ""); fault.CodeOf(err) != CodeLocked {
		t.Errorf("the name is not locked any more: %v", err)
	}
}

// Behind a load balancer, a login can reach a node before the user does.
func TestLoginWaitsForUserOfAnotherNode(t *testing.T) {
	for name, check := range map[string]func(*Service) (*User, error){
		"person":      func(s *Service) (*User, error) { return s.Logins.Check(t.Context(), "admin", right, "10.0.0.1") },
		"application": func(s *Service) (*User, error) { return s.Clients.Check(t.Context(), "admin", right, "10.0.0.1") },
	} {
		s, _, _ := start(t)
		s.catchUp = func(ctx context.Context) {
			if _, err := s.Setup.AddFirst(ctx, "admin", right); err != nil {
				t.Error(err)
			}
		}
		if u, err := check(s); err != nil || u.Name != "admin" {
			t.Errorf("%s: got %v, %v", name, u, err)
		}
	}
}

func TestRepeatedPasswordsOfApplicationsDoNotWaitForOtherNodes(t *testing.T) {
	s, _, _ := withAdmin(t)
	waits := 0
	s.catchUp = func(context.Context) { waits++ }
	for range 3 {
		for _, password := range []string{right, other} {
			if _, err := s.Clients.Check(t.Context(), "admin", password, "10.0.0.1"); (err == nil) != (password == right) {
				t.Errorf("%q: got %v", password, err)
			}
		}
	}
	if waits != 2 {
		t.Errorf("waited %d times for two passwords", waits)
	}
}
