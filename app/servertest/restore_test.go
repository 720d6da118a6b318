package servertest

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/auth/apitoken"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/ops/backup"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

func onlyError[T any](_ T, err error) error { return err }

// wantRestore runs nacre restore, and checks its exit code and that its output matches the patterns.
func wantRestore(t *testing.T, s *Server, secret string, code int, args string, patterns ...string) {
	t.Helper()
	out, got := nacre(t, s, secret, strings.Fields("restore "+args)...)
	for _, p := range append(patterns, "") {
		if got != code || !regexp.MustCompile(p).MatchString(out) {
			t.Fatalf("restore %s: exit %d, want %d and %q:\n%s", args, got, code, p, out)
		}
	}
}

// wantEmergency checks that the last change of k is marked as having skipped an approval, which notifications report.
func wantEmergency(t *testing.T, s *Server, k config.Key) {
	t.Helper()
	list, err := s.Configs().Versions.List(t.Context(), k, 0, 1)
	if err != nil || len(list) == 0 || !list[0].Emergency || list[0].Comment == "" {
		t.Errorf("the history of %s has %+v, %v", k, list, err)
	}
}

//nacre:test programs
func TestRestoreRevertsAccountsAndRequests(t *testing.T) {
	t.Parallel()
	t.Run("embedded", func(t *testing.T) { revertAccountsAndRequests(t, startWithData(t)) })
	t.Run("MySQL", func(t *testing.T) {
		revertAccountsAndRequests(t, startWithData(t, OnMySQL(mariadbtest.Shared(t).Database(t))))
	})
}

func revertAccountsAndRequests(t *testing.T, s *Server) {
	ctx, root, users := t.Context(), auth.Actor{User: "nacos"}, s.Users()
	older, approved := openRequest(t, s), s.Propose(t, "nacos", ops.NewRequest{Changes: changeTo(config.Key{Namespace: "public", Group: "g", DataID: "reviewed"}, "x")})
	withdrawn := openRequest(t, s)
	by, changed := review.Actor{User: "nacos"}, config.Key{Namespace: "guarded", Group: "g", DataID: "a"}
	change := func(content string) error {
		return onlyError(s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: changed, Content: []byte(content)}))
	}
	succeed(t, change("1"), s.Requests().SetPolicy(ctx, by, "guarded", true), s.Requests().SetProduction(ctx, by, "guarded", true))
	path := export(t, s, admin)
	succeed(t, change("2"),
		s.Requests().SetProduction(ctx, by, "guarded", false), s.Requests().SetProduction(ctx, by, "test", true))
	beta := config.Key{Namespace: "dev", Group: "g", DataID: "all"}
	stopped := s.Configs().Item(beta).Gray(canary.GrayBeta).Revision

	added := auth.Permission{Role: "dev", Resource: "*:*:*", Action: auth.Write}
	succeed(t,
		onlyError(s.Configs().Remove(ctx, journal.Actor{}, beta, canary.GrayBeta, config.Note{})),
		onlyError(s.Requests().Act(ctx, review.Actor{User: "nacos"}, withdrawn.ID, review.Action{Name: review.ActWithdraw})),
		users.Accounts.RemoveUser(ctx, root, "anna"),
		users.Accounts.AddUser(ctx, root, "eve", loginPassword, auth.RoleAdmin),
		actOn(t, s, "eve", approved.ID, review.ActApprove),
		users.Accounts.AddUser(ctx, root, "rescuer", loginPassword, auth.RoleAdmin),
		users.Accounts.ResetPassword(ctx, root, "nacos", "an entirely different one"),
		onlyError(users.Accounts.Permit(ctx, root, false, added)),
		s.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "test", true))
	token := func(owner string) string {
		secret, _, err := users.APITokens.Create(ctx, root, auth.TokenRequest{Owner: owner, Name: "later", Access: apitoken.AccessAdmin})
		succeed(t, err)
		return "NACRE_TOKEN=" + secret
	}
	own, leaked := token("rescuer"), token("nacos")
	if status, body := httpDo(t, http.MethodPut, s.URL+"/nacre/v1/schemas/later", `{"namespaces":["dev"],"dataId":"*","schema":"false","enforced":true}`); status != http.StatusOK {
		t.Fatal(status, body)
	}
	newer := openRequest(t, s)

	wantRestore(t, s, own, 0, "--yes --accounts "+path, `(?s)added.*apiToken +anna ci.*replaced.*user +nacos.*deleted.*rule +later.*user +eve.*withdrawn.*kept`,
		`user +rescuer +this restore runs`, `apiToken +rescuer later +this restore runs`, `approval +test +this policy stays`, `by nacos in public \(scheduled\) +it is older`,
		`production +test +this policy stays`, `skips the approval .*: guarded\n`)
	wantEmergency(t, s, changed)
	if q := s.Requests(); !q.Requires("guarded") || !q.Production("guarded", false) || !q.Production("test", false) {
		t.Error("a namespace has lost its protection")
	}
	if users.User("eve") != nil || users.Accounts.HasPermission(added) || !users.TwoFactor.Enabled("anna") || len(users.APITokens.List("anna")) != 1 {
		t.Error("the accounts are not those of the backup")
	}
	_ = actOn(t, s, "nacos", approved.ID, ops.ActPublish) // its reviewer is gone
	for id, want := range map[uint64]review.Status{older.ID: review.Scheduled, approved.ID: review.Failed, withdrawn.ID: review.Withdrawn, newer.ID: review.Withdrawn} {
		if got := s.Requests().Get(id).Status; got != want {
			t.Errorf("request %d is %s, want %s", id, got, want)
		}
	}
	if g := s.Configs().Item(beta).Gray(canary.GrayBeta); g == nil || g.Revision == stopped {
		t.Errorf("the stopped canary must return with a new revision: %+v", g)
	}
	wantRestore(t, s, leaked, 1, "--dry-run "+path, "invalid API token")
	wantRestore(t, s, own, 0, "--dry-run --accounts "+path, "already matches")
	wantRestore(t, s, admin, 0, "--dry-run "+path, "user +rescuer")
}

func TestRestoreOfOneNamespaceLeavesOthers(t *testing.T) {
	t.Parallel()
	s := startWithData(t, With(func(s *settings.Settings) { s.CapacityCheck = true }))
	ctx := t.Context()
	put := func(id, content string, gray *config.GrayTarget) config.Key {
		k := config.Key{Namespace: "dev", Group: "g", DataID: id}
		succeed(t, onlyError(s.Configs().Publish(ctx, journal.Actor{}, config.PublishRequest{Key: k, Content: []byte(content), Gray: gray})))
		return k
	}
	const literal = "password: ((hidden))" // also breaks the rule for *.json
	gone, lone := put("gone.json", literal, nil), put("lone", "canary", &config.GrayTarget{Name: "tag_x", Rule: canary.TagRule("x")})
	put("cipher-aes-a", "clear", nil)
	for i := range 12 { // more than one part and one batch
		var text strings.Builder
		for text.Len() < 90_000 {
			text.WriteString(rand.Text())
		}
		put(fmt.Sprint("large", i), text.String(), nil)
	}
	path := export(t, s, admin)

	extra, quota := put("extra", "x", nil), int64(1)
	put("lone", "formal", nil)
	cipher := put("cipher-aes-a", "changed", nil)
	succeed(t, publish(s, "app1.yaml", "newer"),
		onlyError(s.Configs().Remove(ctx, journal.Actor{}, gone, "", config.Note{})),
		s.Configs().SetCapacity(ctx, journal.Actor{}, "", "", config.CapacityLimits{Quota: &quota}),
		s.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "dev", true),
		s.Users().Accounts.AddUser(ctx, auth.Actor{User: "nacos"}, "eve", loginPassword))
	before := s.Configs().Revision()

	whole, err := os.ReadFile(path)
	cut := filepath.Join(t.TempDir(), "cut.gz")
	succeed(t, err, os.WriteFile(cut, whole[:len(whole)-20], 0o600))
	wantRestore(t, s, admin, 1, "--yes "+cut, "truncated")
	wantRestore(t, s, admin, 3, "--yes --namespace none "+path, "no namespace")
	wantRestore(t, s, admin, 0, "--dry-run --namespace development "+path, "namespace dev of", `added \(2\)`, `replaced \(1\)`, `deleted \(2\)`, "skips the approval")
	if s.Configs().Revision() != before {
		t.Fatal("something was changed")
	}
	wantRestore(t, s, admin, 0, "--yes --namespace dev "+path)
	if e := s.Configs().Item(gone).Formal; string(e.Content) != literal || e.Revision <= before || e.SrcUser != "nacos" {
		t.Errorf("the deleted configuration returned as %+v", e)
	}
	if it := s.Configs().Item(lone); it.Gray("tag_x") == nil || it.Formal != nil || s.Configs().Item(extra) != nil || string(s.Configs().Item(cipher).Formal.Content) != "clear" {
		t.Error("the namespace is not that of the backup")
	}
	for _, k := range []config.Key{gone, cipher, extra} {
		wantEmergency(t, s, k)
	}
	if got, _ := read(s, "app1.yaml"); got != "newer" || s.Users().User("eve") == nil {
		t.Error("other data was changed")
	}
	wantRestore(t, s, admin, 0, "--yes --namespace dev "+path, "already matches")
}

func TestRestoreKeepsTheTagSecret(t *testing.T) {
	t.Parallel()
	s := Start(t, AdminPassword(loginPassword))
	s.waitAdmin(t)
	k := config.Key{Namespace: "public", Group: "g", DataID: "license"}
	put := func(content string, tags ...string) {
		r := config.PublishRequest{Key: k, Content: []byte(content), Attributes: config.Attributes{Tags: tags}}
		succeed(t, onlyError(s.Configs().Publish(t.Context(), journal.Actor{}, r)))
	}
	put("old")
	path := export(t, s, admin)
	for _, command := range []string{"restore --yes", "restore --yes --namespace public", "import --everything --policy overwrite"} {
		put("new", config.TagSecret)
		out, code := nacre(t, s, admin, append(strings.Fields(command), path)...)
		if e := s.Configs().Item(k).Formal; code != 0 || string(e.Content) != "old" || !e.IsSecret() {
			t.Errorf("%s: exit %d, content %q, tags %q:\n%s", command, code, e.Content, e.Tags, out)
		}
	}
	wantRestore(t, s, admin, 0, "--dry-run "+path, "license +a restore never removes the tag", "already matches")

	remove := func() { succeed(t, onlyError(s.Configs().Remove(t.Context(), journal.Actor{}, k, "", config.Note{}))) }
	remove()
	wantRestore(t, s, admin, 0, "--yes "+path, `(?s)kind +new +same.*written:.*config +1 +0.*compared.*config +1 +1 +\w+ +\w+ +same`)
	e := s.Configs().Item(k).Formal
	if list, err := s.Configs().Versions.List(t.Context(), k, 0, 1); err != nil || !e.IsSecret() || list[0].Op != config.OpInsert || list[0].Revision != e.Revision {
		t.Errorf("the deleted configuration returned with the tags %q and the history %+v, %v", e.Tags, list, err)
	}

	remove()
	succeed(t, s.Stop())
	s = Start(t, InDir(s.Dir))
	await.Until(t, func() error {
		if s.Configs().Secrets.MayHaveBeenSecret(config.Key{DataID: "other"}) {
			return errors.New("new configurations need a query")
		}
		return nil
	})
	if !s.Configs().Secrets.MayHaveBeenSecret(k) {
		t.Error("the restart has lost the tag of the deleted configuration")
	}
}

func TestRestoreKeepsToItsPreview(t *testing.T) {
	s := Start(t, AdminPassword(loginPassword))
	s.waitAdmin(t)
	succeed(t, publish(s, "a", "1"))
	file, err := os.ReadFile(export(t, s, admin))
	succeed(t, err, publish(s, "a", "2"))
	t.Setenv("TMPDIR", filepath.Join(s.Dir, "missing"))
	var answer struct {
		Ticket string
		backup.RestoreReport
	}
	post := func(want int, path string, in map[string]any) {
		t.Helper()
		text, _ := json.Marshal(in)
		status, body := httpDo(t, http.MethodPost, s.URL+"/nacre/v1/archive/"+path, string(text), "Nacre-Ticket", answer.Ticket)
		if status != want || json.Unmarshal([]byte(body), &answer) != nil {
			t.Fatalf("%s: %d %s", path, status, body)
		}
	}
	post(http.StatusOK, "tickets", map[string]any{"user": "nacos", "password": loginPassword})
	post(http.StatusBadRequest, "restore", map[string]any{})
	post(http.StatusOK, "parts", map[string]any{"offset": 0, "data": file})
	post(http.StatusBadRequest, "parts", map[string]any{"offset": 1, "data": file})
	if left, _ := filepath.Glob(filepath.Join(s.Dir, ".nacre-*")); left != nil {
		t.Errorf("a crash would leave %q", left)
	}
	post(http.StatusOK, "restore?dryRun=true", map[string]any{})
	succeed(t, publish(s, "a", "3"))
	post(http.StatusConflict, "restore", map[string]any{"seen": answer.ID})
	post(http.StatusOK, "restore?dryRun=true", map[string]any{})
	post(http.StatusOK, "restore", map[string]any{"seen": answer.ID})
	if got, err := read(s, "a"); got != "1" {
		t.Errorf("the content is %q, %v", got, err)
	}
}
