package servertest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

func fileInProd(id string) config.Key { return config.Key{Namespace: "prod", Group: "g", DataID: id} }

// backUpRequests returns the backup of a server that is gone, and its requests by the names of their files. The time of the
// schedule "missed" was a minute ago, and that of "timely" is in an hour.
func backUpRequests(t *testing.T, opts ...Option) (path string, ids map[string]uint64) {
	s := Start(t, append(opts, AdminPassword(loginPassword), OnClock(lateClock(time.Hour)))...)
	ctx, ids := t.Context(), make(map[string]uint64)
	put := func(id, content string, gray *config.GrayTarget) {
		p := config.PublishRequest{Key: fileInProd(id), Content: []byte(content), Gray: gray}
		succeed(t, onlyError(s.Configs().Publish(ctx, journal.Actor{}, p)))
	}
	propose := func(id string, in time.Duration, gray *config.GrayTarget) {
		put(id, "old", nil)
		n := ops.NewRequest{Title: "why", Changes: changeTo(fileInProd(id), "requested-"+id)}
		if n.Changes[0].Gray = gray; gray != nil {
			put(id, "old canary", gray)
		}
		if in != 0 {
			n.PublishMs = time.Now().Add(in).UnixMilli()
		}
		ids[id] = s.Propose(t, "nacos", n).ID
	}
	approve := func(id string) { succeed(t, actOn(t, s, "bob", ids[id], review.ActApprove)) }
	succeed(t, s.Users().Accounts.AddUser(ctx, auth.Actor{User: "nacos"}, "bob", loginPassword, auth.RoleAdmin),
		s.Requests().SetPolicy(ctx, review.Actor{User: "nacos"}, "prod", true))
	propose("withdrawn", 0, nil)
	succeed(t, actOn(t, s, "nacos", ids["withdrawn"], review.ActWithdraw))
	propose("open", 0, nil)
	propose("stale", 0, nil)
	put("stale", "newer", nil)
	propose("canary", 0, &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("127.0.0.9")})
	approve("canary")
	propose("missed", -time.Minute, nil)
	approve("missed")
	put("missed", "old", nil) // an identical publish, which leaves the request current
	propose("timely", time.Hour, nil)
	approve("timely")
	path = export(t, s, "NACRE_PASSWORD="+loginPassword)
	succeed(t, s.Stop())
	return path, ids
}

func TestEmptyServerGetsRequests(t *testing.T) {
	t.Parallel()
	restoreRequests(t)
}

func TestEmptyServerGetsRequestsOnMySQL(t *testing.T) {
	t.Parallel()
	restoreRequests(t, OnMySQL(mariadbtest.Shared(t).Database(t)))
}

func TestEmptyServerGetsRequestsOnPostgres(t *testing.T) {
	t.Parallel()
	restoreRequests(t, OnDatabase(postgrestest.Shared(t).Database(t)))
}

// jumpingClock runs like the real one, and can be set ahead.
type jumpingClock struct{ ahead atomic.Int64 }

func (c *jumpingClock) Now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

func restoreRequests(t *testing.T, opts ...Option) {
	path, ids := backUpRequests(t, withMaster(masterA))
	if rows := rowsOf(t, path); strings.Contains(rows, "requested-") || strings.Count(rows, `{"kind":"request"`) != 5 {
		t.Errorf("want five encrypted requests in %s", rows)
	}
	now := &jumpingClock{}
	s := Start(t, append(opts, withMaster(masterA), AdminPassword(loginPassword), OnClock(now))...)
	// With a notification target, the restored files get new revisions.
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: notify.Types[:1], Language: "en"}
	succeed(t, onlyError(s.Notify().Save(t.Context(), journal.Actor{}, target, notify.Secrets{URL: newHook(t).URL}, true)))
	password := "NACRE_PASSWORD=" + loginPassword
	wantRestore(t, s, password, 0, "--yes "+path, `(?s)to be added.*request +2 by nacos in prod \(open\)`,
		`5 by nacos in prod \(scheduled\) +its time has passed`)

	content := func(id string) string { return string(s.Configs().Item(fileInProd(id)).Formal.Content) }
	succeed(t, actOn(t, s, "bob", ids["open"], review.ActApprove), actOn(t, s, "nacos", ids["open"], ops.ActPublish),
		actOn(t, s, "nacos", ids["canary"], ops.ActPublish))
	beta := s.Configs().Item(fileInProd("canary")).Gray(canary.GrayBeta)
	if content("open") != "requested-open" || string(beta.Content) != "requested-canary" {
		t.Errorf("published %q and %q", content("open"), beta.Content)
	}
	if !s.Ops().Requests.IsStale(s.Requests().Get(ids["stale"])) || s.Requests().Get(ids["withdrawn"]) != nil {
		t.Error("want the stale request to stay stale, and no closed one")
	}
	await.True(t, "the author learns of the missed one", func() bool { return s.Requests().Get(ids["missed"]).BlockedNotice() != "" })
	if content("missed") != "old" {
		t.Error("the schedule whose time had passed went out by itself")
	}
	succeed(t, actOn(t, s, "nacos", ids["missed"], ops.ActPublish))

	next, setUp := startEmpty(t, withMaster(masterA))
	wantRestore(t, next, setUp, 0, "--dry-run "+export(t, s, password), `\n +request +2 +0 `)

	if r := s.Propose(t, "nacos", ops.NewRequest{Changes: changeTo(fileInProd("next"), "x")}); r.ID <= ids["timely"] {
		t.Errorf("a new request has the number %d", r.ID)
	}
	wantRestore(t, s, password, 0, "--yes "+path)
	if r := s.Requests().Get(ids["missed"]); r.Status != review.Published {
		t.Errorf("after a second restore, a published request is %s", r.Status)
	}
	now.ahead.Store(int64(time.Hour))
	await.True(t, "the schedule goes out", func() bool { return content("timely") == "requested-timely" })
}

func TestServerInUseKeepsItsOwnRequests(t *testing.T) {
	t.Parallel()
	path, _ := backUpRequests(t)
	s, password := Start(t, AdminPassword(loginPassword)), "NACRE_PASSWORD="+loginPassword
	s.mustPublish(t, "a", "1")
	if out, code := nacre(t, s, password, "import", "--everything", "--policy", "skip", "--dry-run", path); code != 0 ||
		!strings.Contains(out, "leaves out 5 open requests") {
		t.Errorf("import: exit %d\n%s", code, out)
	}
	wantRestore(t, s, password, 0, "--yes --accounts "+path, `to be left out \(5\)\n +request +2 by nacos in prod \(open\) +only an empty`)
	if all := s.Requests().All(); len(all) != 0 {
		t.Errorf("the server has got %d requests", len(all))
	}
}
