package servertest

import (
	"slices"
	"testing"

	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/telemetry/audit"
)

// An administrator can create a token for another one. Only the token's name then leads to the person who acted.
func TestAuditNamesTokenOfAnotherAdministrator(t *testing.T) {
	t.Parallel()
	s := startWithData(t)
	succeed(t, s.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "erin", loginPassword, auth.RoleAdmin))
	request := auth.TokenRequest{Owner: "nacos", Name: "by-erin", Access: apitoken.AccessAdmin}
	token, _, err := s.Users().APITokens.Create(t.Context(), auth.Actor{User: "erin"}, request)
	succeed(t, err, publish(s, "db.yaml", "password: Tulip4711\n"))
	run := func(login string, args ...string) {
		t.Helper()
		if out, code := nacre(t, s, login, args...); code != 0 {
			t.Fatalf("nacre %v exits with %d, want 0: %s", args, code, out)
		}
	}
	erin := "NACRE_TOKEN=" + token
	run(admin, "get", "g/db.yaml")
	run(erin, "get", "g/db.yaml")
	path := export(t, s, erin)
	succeed(t, publish(s, "db.yaml", "password: Maple0815\n"))
	run(erin, "restore", path, "--yes")

	page, err := s.Audit().Find(t.Context(), audit.Filter{Actor: "by-erin"}, 0, 100)
	succeed(t, err)
	for _, action := range []string{"config.reveal", "server.backup", "server.restore", "config.adopt"} {
		if !slices.ContainsFunc(page.Entries, func(e audit.Entry) bool { return e.Action == action }) {
			t.Errorf("the token's entries are %+v, want one with the action %s", page.Entries, action)
		}
	}
}
