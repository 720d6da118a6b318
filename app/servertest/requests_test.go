package servertest

import (
	"database/sql"
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

func changeTo(k config.Key, content string) []ops.Change {
	return []ops.Change{{PublishRequest: config.PublishRequest{Key: k, Content: []byte(content)}}}
}

func actOn(t *testing.T, s *Server, user string, id uint64, action string) error {
	_, err := s.Ops().Requests.Act(t.Context(), s.Ops().CallerOf(s.Users().User(user), ops.Origin{}), id, review.Action{Name: action})
	return err
}

// publishApproved has bob approve and publish a request of an administrator, and checks its steps and notifications.
func publishApproved(t *testing.T, s *Server, author string) {
	t.Helper()
	ctx, h := t.Context(), newHook(t)
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Namespaces: []string{"prod"}, Events: notify.Types[:3], Language: "en"}
	succeed(t, s.Requests().SetPolicy(ctx, review.Actor{User: author}, "prod", true), // after a write, a follower knows the author
		s.Users().Accounts.AddUser(ctx, auth.Actor{User: author}, "bob", loginPassword, auth.RoleAdmin),
		onlyError(s.Notify().Save(ctx, journal.Actor{}, target, notify.Secrets{URL: h.URL}, true)))
	r := s.Propose(t, author, ops.NewRequest{Title: "why", Changes: changeTo(config.Key{Namespace: "prod", Group: "g", DataID: "a"}, "x")})
	succeed(t, actOn(t, s, "bob", r.ID, review.ActApprove), actOn(t, s, "bob", r.ID, ops.ActPublish))
	if r = s.Requests().Get(r.ID); r.Status != review.Published || len(r.Steps) != 3 || r.Steps[2].Number != r.Steps[0].Number+2 || r.Steps[2].User != "bob" {
		t.Errorf("the request is %+v", r)
	}
	before := s.ConfigRevisions()
	if err := actOn(t, s, "bob", r.ID, ops.ActPublish); err != nil || s.ConfigRevisions() != before || len(s.Requests().Get(r.ID).Steps) != 3 {
		t.Errorf("publishing again returned %v and led from %s to %s, want success without a change or a step", err, before, s.ConfigRevisions())
	}
	for of, user := range map[notify.Type]string{notify.ApprovalRequested: author, notify.ApprovalDecided: "bob", notify.ConfigChanged: author} {
		if e := h.find(t, of, "").Data; e.Total != 1 || e.Items[0].User != user || e.Items[0].Comment != "why" || e.Items[0].Emergency {
			t.Errorf("%s: %+v", of, e)
		}
	}
}

// TestScheduledRequestsArePublishedOnceAfterFailover stops the leader in a state that stored data of format 2 can contain:
// the changes are written, but the request is not yet marked as published.
func TestScheduledRequestsArePublishedOnceAfterFailover(t *testing.T) {
	t.Parallel()
	now := clock.NewFixed(time.Now())
	c := Cluster(t, 3, OnClock(now), NotifyInterval(200*time.Millisecond))
	leader := c.Leader()
	s, k := c.Nodes[leader], config.Key{Namespace: "public", Group: "g", DataID: "a"}
	ctx, by := t.Context(), journal.Actor{User: "alice"}
	if _, err := s.Users().Setup.AddFirst(ctx, by.User, loginPassword); err != nil {
		t.Fatal(err)
	}
	publishApproved(t, c.Nodes[(leader+1)%3], by.User)
	ask := func(title, dataID string, after time.Duration) *review.Request {
		t.Helper()
		of := k
		of.DataID = dataID
		return s.Propose(t, by.User, ops.NewRequest{Title: title, Direct: true, PublishMs: now.Now().Add(after).UnixMilli(), Changes: changeTo(of, title)})
	}
	interrupted, later := ask("interrupted", "a", time.Hour), ask("later", "b", 5*time.Second)
	items := []config.SetItem{{Publish: &config.PublishRequest{Key: k, Content: []byte("interrupted"), Note: config.Note{Request: interrupted.ID}}}}
	if _, err := s.Configs().ChangeSet(ctx, by, items); err != nil {
		t.Fatal(err)
	}
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	now.Add(5 * time.Second)
	survivor := c.Nodes[(leader+1)%3]
	await.Until(t, func() error {
		for _, r := range []*review.Request{interrupted, later} {
			if now := survivor.Requests().Get(r.ID); now == nil || now.Status != review.Published || now.Set == "" {
				return fmt.Errorf("request %d is %+v", r.ID, now)
			}
		}
		return nil
	})
	for _, dataID := range []string{"a", "b"} {
		k.DataID = dataID
		list, err := survivor.Configs().Versions.List(ctx, k, 0, 9)
		if err != nil || len(list) != 1 || list[0].Request == 0 {
			t.Errorf("%v: %s was published as %+v", err, dataID, list)
		}
	}
}

// TestRequestBecomesStaleAfterOfflineDatabaseChangeOnMySQL has another program, such as Nacos, edit the
// configuration that a request is based on. Such an edit doesn't change the revision.
func TestRequestBecomesStaleAfterOfflineDatabaseChangeOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	s, k := Start(t, OnMySQL(dsn), AdminPassword(loginPassword)), config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.mustPublish(t, k.DataID, "first")
	r := s.Propose(t, "nacos", ops.NewRequest{Changes: changeTo(k, "asked")})
	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(t.Context(), "UPDATE config_info SET content = 'theirs', md5 = ? WHERE data_id = 'a'", config.MD5([]byte("theirs"))); err != nil {
		t.Fatal(err)
	}
	s = Start(t, OnMySQL(dsn), NotifyInterval(200*time.Millisecond))
	if err := actOn(t, s, "nacos", r.ID, review.ActApprove); err == nil {
		t.Error("the outdated request was approved")
	}
	if now := s.Requests().Get(r.ID).Status; now != review.Stale {
		t.Errorf("the request is %s", now)
	}
	publishApproved(t, s, "nacos")
}
