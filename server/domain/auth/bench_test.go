package auth

import (
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth/passwords"
)

// BenchmarkUseSession measures the session lookup of each console request, with the maximum number of sessions.
func BenchmarkUseSession(b *testing.B) {
	s, state := New(clock.NewFixed(time.UnixMilli(1)), Options{})
	state.LoadUser(&User{Name: "u"})
	for i := range maxSessions {
		state.LoadSession(&Session{ID: SessionID(string(rune(i))), User: "u", ExpiresMs: 1 << 60})
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, _, ok := s.Sessions.Use("\x01"); !ok {
			b.Fatal("not found")
		}
	}
}

// BenchmarkCheckPassword measures the password policy check, without hashing.
func BenchmarkCheckPassword(b *testing.B) {
	for b.Loop() {
		if err := passwords.Check("admin", right); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkMay measures the permission check of each client request.
func BenchmarkMay(b *testing.B) {
	s, state := New(clock.NewFixed(time.UnixMilli(1)), Options{})
	for _, ns := range []string{"a", "b", "dev"} {
		state.LoadPermission(Permission{"reader", ns + ":*:*", Read})
	}
	u, r := &User{Name: "u", Roles: []string{"reader"}}, Resource{"dev", "shop", Configs, "app.yaml"}
	b.ReportAllocs()
	for b.Loop() {
		if !s.May(u, Read, r) {
			b.Fatal("denied")
		}
	}
}

// BenchmarkMayWithManyRoles is like BenchmarkMay for a user who has a role in each of 500 namespaces.
func BenchmarkMayWithManyRoles(b *testing.B) {
	s, state := New(clock.NewFixed(time.UnixMilli(1)), Options{})
	u := &User{Name: "u"}
	for i := range 500 {
		p := Permission{Role: fmt.Sprintf("team%03d-reader", i), Resource: fmt.Sprintf("team%03d:*:*", i), Action: Read}
		state.LoadPermission(p)
		u.Roles = append(u.Roles, p.Role)
	}
	b.ReportAllocs()
	for b.Loop() {
		if !s.May(u, Read, Resource{"team499", "shop", Configs, "app.yaml"}) {
			b.Fatal("denied")
		}
	}
}
