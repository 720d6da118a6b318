package servertest

import (
	"encoding/json"
	"net/http"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

const loginForm = "username=nacos&password=" + loginPassword

const loginPassword = "correct horse battery"

func withAuth(on bool) Option { return With(func(s *settings.Settings) { s.Auth = on }) }

// login logs in and returns the token and its TTL. It fails the test if the login is rejected.
func (s *Server) login(t *testing.T, form string) (granted struct {
	Token string `json:"accessToken"`
	TTL   int    `json:"tokenTtl"`
}) {
	t.Helper()
	status, body := httpDo(t, http.MethodPost, s.URL+"/nacos/v1/auth/users/login", form, "Content-Type", "application/x-www-form-urlencoded")
	if err := json.Unmarshal([]byte(body), &granted); err != nil || status != http.StatusOK {
		t.Fatalf("a login is answered with %d %s", status, body)
	}
	return granted
}

func TestAdminCanLogInRightAfterFirstStart(t *testing.T) {
	t.Parallel()
	Start(t, AdminPassword(loginPassword), withAuth(true)).login(t, loginForm)
}

func TestStartUsesCheapestPasswordHash(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword))
	s.waitAdmin(t)
	if cost, err := bcrypt.Cost([]byte(s.Users().User("nacos").Hash)); err != nil || cost != bcrypt.MinCost {
		t.Errorf("bcrypt cost is %d (%v), want %d", cost, err, bcrypt.MinCost)
	}
}

func TestValidLoginTokenSurvivesEnablingAuth(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword))
	known, unknown := s.login(t, loginForm), s.login(t, "username=nobody&password=nothing")
	if unknown.TTL > 600 || known.TTL > 600 { // some clients reuse a rejected token until it expires
		t.Errorf("logins that count for nothing yet are to be repeated only after %d s and %d s", known.TTL, unknown.TTL)
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s = Start(t, InDir(s.Dir), withAuth(true))
	for token, want := range map[string]int{known.Token: http.StatusOK, unknown.Token: http.StatusForbidden} {
		if status, body := httpDo(t, http.MethodGet, s.URL+"/nacos/v1/console/namespaces", "", "accessToken", token); status != want {
			t.Errorf("the token %q of before is answered with %d %s, want %d", token, status, body, want)
		}
	}
}

func TestNodesShareTokensOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	a, b := Start(t, OnMySQL(dsn), AdminPassword(loginPassword), withAuth(true)), Start(t, OnMySQL(dsn), withAuth(true))
	token := a.login(t, loginForm).Token
	if status, body := httpDo(t, http.MethodGet, b.URL+"/nacos/v1/console/namespaces", "", "accessToken", token); status != http.StatusOK {
		t.Errorf("a token of one node is answered with %d %s on the other", status, body)
	}
}

func TestTokensSurviveAddingClusterKey(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword), withAuth(true))
	token := s.login(t, loginForm).Token
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s = Start(t, InDir(s.Dir), With(func(s *settings.Settings) { s.Auth, s.ClusterKey = true, "a key that all nodes of a cluster share" }))
	if status, body := httpDo(t, http.MethodGet, s.URL+"/nacos/v1/console/namespaces", "", "accessToken", token); status != http.StatusOK {
		t.Errorf("a token of before is answered with %d %s", status, body)
	}
}
