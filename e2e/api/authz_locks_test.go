package api

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
)

func TestLocksBelongToTheUserThatAcquiredThem(t *testing.T) {
	t.Parallel()
	// The token is the time in milliseconds, and other users see that time in whole seconds. The two must differ.
	now := clock.NewFixed(time.Now().Truncate(time.Second).Add(time.Millisecond))
	s, _, _ := startWithDevUser(t, servertest.OnClock(now))
	if err := s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "guest", password); err != nil {
		t.Fatal(err)
	}
	if status, body := send(t, s, devLogin, http.MethodPost, "/nacre/v1/locks", `{"key":"night","owner":"w1"}`); status != http.StatusOK {
		t.Fatal(status, body)
	}
	l, _ := s.Locks().Get("night")
	token := fmt.Sprint(l.Token)
	for _, tt := range []struct {
		user, method, target, body string
		status                     int
		has                        string
	}{
		{"guest", "GET", "", "", 200, `"total":0`},
		{"guest", "GET", "/night", "", 200, `"token":0`},
		{"nacos", "GET", "", "", 200, `"token":0`},
		{"dev", "GET", "", "", 200, `"token":` + token},
		{"guest", "PUT", "/night", `{"token":` + token + `}`, 403, "may not change"},
		{"guest", "DELETE", "/night?token=" + token, "", 403, "may not change"},
		{"guest", "DELETE", "/night?force=true", "", 403, "may not change"},
		{"dev", "PUT", "/night", `{"token":` + token + `}`, 200, `"renewals":1`},
		{"nacos", "DELETE", "/night?force=true&token=1", "", 400, "works only without"},
		{"nacos", "DELETE", "/night?force=true", "", 200, `"released":true`},
	} {
		status, body := send(t, s, loginOf(tt.user), tt.method, "/nacre/v1/locks"+tt.target, tt.body)
		if status != tt.status || !strings.Contains(body, tt.has) || tt.user != "dev" && strings.Contains(body, token) {
			t.Errorf("%s %s%s: %d %s", tt.user, tt.method, tt.target, status, body)
		}
	}
}
