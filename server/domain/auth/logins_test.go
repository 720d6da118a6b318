package auth

import (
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
