package auth

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/auth/passwords"
	"github.com/nacre-server/nacre/server/clock"
)

// BenchmarkEnter is what each request of the console pays, with as many sessions as there may be.
func BenchmarkEnter(b *testing.B) {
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

// BenchmarkCheckPassword is what a new password costs beside its hash.
func BenchmarkCheckPassword(b *testing.B) {
	for b.Loop() {
		if err := passwords.Check("admin", right); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkMay is what each request of an application pays for its permission.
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
