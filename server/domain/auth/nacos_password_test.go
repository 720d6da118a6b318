package auth

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/server/base/fault"
)

func hashOf(t *testing.T, password string) string {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	return string(hash)
}

func TestPlaceholderPasswordsDoNotLogIn(t *testing.T) {
	s, j, _ := start(t)
	var log bytes.Buffer
	s.Log.logger = slog.New(slog.NewTextHandler(&log, nil))
	shared, copied := hashOf(t, "set by ldap.default.password"), hashOf(t, right)
	for _, u := range []*User{
		{Name: "nacos", Hash: hashOf(t, "nacos"), Roles: []string{RoleAdmin}},
		{Name: "LDAP_anna", Hash: hashOf(t, "nacos"), Roles: []string{RoleAdmin}},
		{Name: "ldap_ben", Hash: hashOf(t, "nacos")},
		{Name: "LDAP_nacos", Hash: hashOf(t, "nacos")},
		{Name: "carol", Hash: hashOf(t, "nacos")},
		{Name: "LDAP_dora", Hash: shared}, {Name: "LDAP_emil", Hash: shared}, {Name: "emil", Hash: shared},
		{Name: "LDAP_fritz", Hash: hashOf(t, other)},
		{Name: "orders", Hash: copied}, {Name: "stock", Hash: copied},
	} {
		j.state.LoadUser(u)
	}
	for _, tt := range []struct {
		name, password string
		ok, logged     bool
	}{
		{"nacos", "nacos", true, false}, // the documented default user of Nacos, which applications log in with
		{"LDAP_anna", "nacos", false, true},
		{"ldap_ben", "nacos", false, true},
		{"LDAP_nacos", "nacos", false, true},
		{"carol", "nacos", false, true},
		{"LDAP_dora", "set by ldap.default.password", false, true},
		{"emil", "set by ldap.default.password", false, true},
		{"LDAP_fritz", "nacos", false, false}, // an ordinary wrong password
		{"LDAP_fritz", other, true, false},    // the placeholder was replaced by a real password
		{"orders", right, true, false},        // a row that an operator copied
	} {
		for range 2 { // the second result comes from the cache
			log.Reset()
			u, err := s.Clients.Check(t.Context(), tt.name, tt.password, "10.0.0.1")
			if (err == nil) != tt.ok || !tt.ok && fault.CodeOf(err) != CodeLogin {
				t.Errorf("client %s with %q: %v, %v", tt.name, tt.password, u, err)
			}
			if got := strings.Contains(log.String(), "placeholder password") && strings.Contains(log.String(), "user="+tt.name); got != tt.logged {
				t.Errorf("client %s with %q: logged %q", tt.name, tt.password, log.String())
			}
			clear(s.Log.logLimit.lastLogged)
		}
		log.Reset()
		if _, err := s.Logins.WithPassword(t.Context(), tt.name, tt.password, "10.0.0.2", ""); (err == nil) != tt.ok || !tt.ok && fault.CodeOf(err) != CodeLogin {
			t.Errorf("console login of %s with %q: %v", tt.name, tt.password, err)
		}
		if strings.Contains(log.String(), "placeholder password") != tt.logged {
			t.Errorf("console login of %s with %q: logged %q", tt.name, tt.password, log.String())
		}
		clear(s.Log.logLimit.lastLogged)
	}
	if _, err := s.Clients.Check(t.Context(), "nacos", "nacos", "10.0.0.1"); err != nil || !strings.Contains(log.String(), "default password of Nacos") {
		t.Errorf("the default password is accepted without a warning: %v\n%s", err, log.String())
	}
}

// Nacos hashes the first 72 bytes of a password in UTF-8, however long it is.
func TestLongPasswordsOfNacosUsers(t *testing.T) {
	s, j, _ := start(t)
	for name, password := range map[string]string{
		"latin": strings.Repeat("kQ7w!Zx9", 12), "chinese": strings.Repeat("珍珠母贝", 8), // 96 bytes each
		"within a character": "xy" + strings.Repeat("珠", 30), "two kilobytes": strings.Repeat("p", 2000),
	} {
		j.state.LoadUser(&User{Name: name, Hash: hashOf(t, password[:72])})
		if _, err := s.Clients.Check(t.Context(), name, password, "10.0.0.1"); err != nil {
			t.Errorf("client %s: %v", name, err)
		}
		if _, err := s.Logins.WithPassword(t.Context(), name, password, "10.0.0.1", ""); err != nil {
			t.Errorf("console login of %s: %v", name, err)
		}
		if _, err := s.Clients.Check(t.Context(), name, "x"+password, "10.0.0.1"); err == nil {
			t.Errorf("%s logs in with another password", name)
		}
	}
}

func TestDefaultPasswordIsFindingUntilChanged(t *testing.T) {
	s, j, _ := start(t)
	expect := func(when string, want int) {
		t.Helper()
		if found := s.DefaultUser.Findings(); len(found) != want {
			t.Errorf("%s: %v", when, found)
		}
	}
	j.state.LoadUser(&User{Name: "LDAP_anna", Hash: hashOf(t, "nacos")})
	s.DefaultUser.Check()
	expect("with a placeholder", 0)
	j.state.LoadUser(&User{Name: "nacos", Hash: hashOf(t, "nacos")})
	s.DefaultUser.Check()
	expect("with the default password", 1)
	j.state.LoadUser(&User{Name: "nacos", Hash: hashOf(t, right)})
	expect("right after the change", 0)
	s.DefaultUser.Check()
	expect("after the next check", 0)
}
