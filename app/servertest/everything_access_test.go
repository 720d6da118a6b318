package servertest

import (
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
)

// access contains the credentials that seedAccess created.
type access struct{ token, factor string }

// seedAccess creates the user anna with an API token and a second factor, a notification target, a namespace
// that requires an approval, and a published request. The server must have the administrator nacos.
func seedAccess(t *testing.T, s *Server) (a access) {
	t.Helper()
	ctx, root, anna := t.Context(), auth.Actor{User: "nacos"}, auth.Actor{User: "anna"}
	if err := s.Users().Accounts.AddUser(ctx, root, anna.User, loginPassword, "dev"); err != nil {
		t.Fatal(err)
	}
	var err error
	if a.token, _, err = s.Users().APITokens.Create(ctx, anna, auth.TokenRequest{Owner: anna.User, Name: "ci", Access: apitoken.AccessRead, Namespaces: []string{"dev"}}); err != nil {
		t.Fatal(err)
	}
	a.factor = auth.NewFactorSecret()
	if _, err := s.Users().Logins.EnableTwoFactor(ctx, anna, loginPassword, a.factor, codeOf(t, a.factor, time.Now())); err != nil {
		t.Fatal(err)
	}
	target := notify.Target{Name: "chat", Kind: notify.DingTalk, Disabled: true, Language: "en", Events: []notify.Type{notify.ConfigChanged}}
	if _, err := s.Notify().Save(ctx, journal.Actor{User: "nacos"}, target, notify.Secrets{URL: "http://127.0.0.1:9/" + marked, Key: "k"}, true); err != nil {
		t.Fatal(err)
	}
	if err := s.Users().TwoFactor.SetPolicy(ctx, root, auth.TwoFactorForAdmins); err != nil {
		t.Fatal(err)
	}
	succeed(t, s.Requests().SetAccess(ctx, review.Actor{User: "nacos"}, "prod", review.AccessChange{Exempt: []string{"dubbo"}, Networks: []string{"127.0.0.0/8"}}))
	succeed(t, s.Requests().SetPrevious(ctx, review.Actor{User: "nacos"}, "prod", new("dev")))
	kept := review.Kept{Source: review.File{Namespace: "dev", Group: "g", DataID: "a"}, Target: review.File{Namespace: "prod", Group: "g", DataID: "a"}, Marks: []string{"0f"}}
	succeed(t, s.Requests().Keep(ctx, review.Actor{User: "nacos"}, kept, nil, "kept: pool.size"))
	if err := s.Requests().AdoptPolicy(ctx, review.Actor{User: "nacos"}, "prod", true); err != nil {
		t.Fatal(err)
	}
	succeed(t, s.Ops().Rollouts.SetDefault(ctx, s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{}), "public", true))
	succeed(t, s.Ops().Rollouts.SetDefault(ctx, s.Ops().CallerOf(s.Users().User("nacos"), ops.Origin{}), "public", true))
	if err := s.Requests().SetProduction(ctx, review.Actor{User: "nacos"}, "public", true); err != nil {
		t.Fatal(err)
	}
	if err := actOn(t, s, "nacos", openRequest(t, s).ID, ops.ActPublish); err != nil {
		t.Fatal(err)
	}
	return a
}

// openRequest opens an approval request for one configuration change.
func openRequest(t *testing.T, s *Server) *review.Request {
	k := config.Key{Namespace: "public", Group: "g", DataID: "requested"}
	return s.Propose(t, "nacos", ops.NewRequest{Direct: true, PublishMs: time.Now().Add(time.Hour).UnixMilli(), Changes: changeTo(k, time.Now().String())})
}

// TestRestoreMovesCredentialsAndPolicies restores credentials, notification targets and approval policies on
// a new server, and imports them on one that has a different user with the same name.
func TestRestoreMovesCredentialsAndPolicies(t *testing.T) {
	t.Parallel()
	from := Start(t, withMaster(masterA), AdminPassword(loginPassword))
	a := seedAccess(t, from)
	password := "NACRE_PASSWORD=" + loginPassword
	path := export(t, from, password)
	if text := rowsOf(t, path); strings.Contains(text, marked) || strings.Contains(text, a.factor) || strings.Contains(text, a.token) {
		t.Errorf("the archive has secrets in clear: %s", text)
	}
	to, secret := startEmpty(t, withMaster(masterB+"\n"+masterA))
	if out, code := nacre(t, to, secret, "restore", "--yes", path); code != 0 {
		t.Fatalf("restore: %d\n%s", code, out)
	}
	if u, err := to.Users().Logins.Check(t.Context(), "anna", a.token, "127.0.0.1"); err != nil || u.Token == nil || u.Token.Name != "ci" || u.Token.Covers("prod") || !u.Token.Covers("dev") {
		t.Errorf("a login with the token: %+v, %v", u, err)
	}
	_, err := to.Users().Logins.WithPassword(t.Context(), "anna", loginPassword, "127.0.0.1", "test")
	if _, err := to.Users().Logins.WithCode(t.Context(), auth.ChallengeOf(err), codeOf(t, a.factor, time.Now().Add(30*time.Second)), "127.0.0.1", "test"); err != nil {
		t.Errorf("a login with the next code: %v", err)
	}
	if x, err := to.Notify().Secrets(to.Notify().Target("chat")); err != nil || x.URL != "http://127.0.0.1:9/"+marked || x.Key != "k" {
		t.Errorf("the notification target has %+v, %v", x, err)
	}
	if who, _ := to.Users().TwoFactor.Policy(); who != auth.TwoFactorForAdmins {
		t.Errorf("two-factor login is required for %s", who)
	}
	if previous, _ := to.Requests().Previous("prod"); previous != "dev" {
		t.Errorf("the stage before prod is %q", previous)
	}
	if !to.Requests().Kept(config.Key{Namespace: "dev", Group: "g", DataID: "a"}, config.Key{Namespace: "prod", Group: "g", DataID: "a"}).Has("0f") {
		t.Error("the kept value is lost")
	}
	if !to.Requests().Production("public", false) {
		t.Error("the production mark is lost")
	}
	if !to.Requests().HasReasonOption("prod") || to.Requests().Requires("public") {
		t.Errorf("approvals are required in %q", to.Requests().Policies())
	}
	if r := openRequest(t, to); r.ID != 2 {
		t.Errorf("the next request has the number %d", r.ID)
	}

	// Restore detects a changed target secret, even though the archive stores it encrypted.
	if _, err := to.Notify().Save(t.Context(), journal.Actor{}, *to.Notify().Target("chat"), notify.Secrets{URL: "http://127.0.0.1:9/other"}, false); err != nil {
		t.Fatal(err)
	}
	if out, code := nacre(t, to, password, "restore", "--yes", path); code != 0 {
		t.Errorf("restore again: %d\n%s", code, out)
	}
	if x, _ := to.Notify().Secrets(to.Notify().Target("chat")); x.URL != "http://127.0.0.1:9/"+marked {
		t.Errorf("the notification target still has %q", x.URL)
	}

	// A different user with the same name must not get anna's credentials.
	other := Start(t, withMaster(masterA), AdminPassword(loginPassword))
	if err := other.Users().Accounts.AddUser(t.Context(), auth.Actor{User: "nacos"}, "anna", "an entirely different one", "dev"); err != nil {
		t.Fatal(err)
	}
	if out, code := nacre(t, other, password, "import", "--everything", "--policy", "skip", path); code != 1 || !strings.Contains(out, "anna ci") {
		t.Errorf("import with another anna: %d\n%s", code, out)
	}
	if other.Users().TwoFactor.Enabled("anna") || len(other.Users().APITokens.List("anna")) > 0 {
		t.Error("anna got the credentials of another user")
	}
}
