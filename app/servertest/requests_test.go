package servertest

import (
	"database/sql"
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/approval"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
)

// TestScheduledRequestsArePublishedOnceAfterFailover stops the leader in the middle of publishing a request:
// the changes are written, but the request is not yet marked as published.
func TestScheduledRequestsArePublishedOnceAfterFailover(t *testing.T) {
	t.Parallel()
	now := clock.NewFixed(time.Now())
	c := Cluster(t, 3, OnClock(now))
	leader := c.Leader()
	s, k := c.Nodes[leader], config.Key{Namespace: "public", Group: "g", DataID: "a"}
	ctx, by := t.Context(), config.Actor{User: "alice"}
	if _, err := s.Users().Setup.AddFirst(ctx, by.User, loginPassword); err != nil {
		t.Fatal(err)
	}
	ask := func(title, dataID string, after time.Duration) *review.Request {
		t.Helper()
		of := k
		of.DataID = dataID
		r, err := s.Requests().Ask(ctx, by, &approval.Draft{
			Namespace: "public", Title: title, Direct: true, PublishMs: now.Now().Add(after).UnixMilli(),
			Items: []config.SetItem{{Publish: &config.PublishRequest{Key: of, Content: []byte(title)}, IfAbsent: true}},
		})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	interrupted, later := ask("interrupted", "a", time.Hour), ask("later", "b", 5*time.Second)
	items, err := s.Requests().Items(ctx, interrupted)
	if err != nil {
		t.Fatal(err)
	}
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

// TestOutdatedCanariesAreNotPublished changes the configuration, or the canary itself, after a canary was
// approved.
func TestOutdatedCanariesAreNotPublished(t *testing.T) {
	t.Parallel()
	s, k := Start(t), config.Key{Namespace: "public", Group: "g", DataID: "a"}
	ctx, alice, bob := t.Context(), config.Actor{User: "alice"}, review.Actor{User: "bob"}
	canary := func(content string) config.PublishRequest {
		return config.PublishRequest{Key: k, Content: []byte(content), Gray: &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}}
	}
	if _, err := s.Configs().Publish(ctx, alice, config.PublishRequest{Key: k, Content: []byte("first")}); err != nil {
		t.Fatal(err)
	}
	for _, change := range []config.PublishRequest{{Key: k, Content: []byte("second")}, canary("new"), canary("newer")} {
		asked := canary("asked")
		r, err := s.Requests().Ask(ctx, alice, &approval.Draft{Namespace: "public", Items: []config.SetItem{{Publish: &asked}}})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.Requests().Review(ctx, bob, r.ID, true, ""); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Configs().Publish(ctx, alice, change); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Requests().Publish(ctx, bob, r.ID); err == nil {
			t.Errorf("the canary is published after %q", change.Content)
		}
		if now := s.Requests().Get(r.ID).Status; now != review.Stale {
			t.Errorf("after %q, the request is %s", change.Content, now)
		}
	}
}

// TestScheduledChangesNeedTheirAuthorsPermission revokes the author's permission, and then deletes the
// author.
func TestScheduledChangesNeedTheirAuthorsPermission(t *testing.T) {
	t.Parallel()
	s, k := Start(t), config.Key{Namespace: "dev", Group: "g", DataID: "a"}
	ctx, admin := t.Context(), auth.Actor{User: "nacos"}
	if _, err := s.Users().Setup.AddFirst(ctx, admin.User, loginPassword); err != nil {
		t.Fatal(err)
	}
	if err := s.Users().Accounts.AddUser(ctx, admin, "alice", loginPassword, "devs"); err != nil {
		t.Fatal(err)
	}
	permit := func(revoke bool) error {
		_, err := s.Users().Accounts.Permit(ctx, admin, revoke, auth.Permission{Role: "devs", Resource: "dev:*:*", Action: auth.ReadWrite})
		return err
	}
	schedule := func() (*review.Request, error) {
		return s.Requests().Ask(ctx, config.Actor{User: "alice"}, &approval.Draft{
			Namespace: "dev", Direct: true, PublishMs: time.Now().Add(time.Hour).UnixMilli(),
			Items: []config.SetItem{{Publish: &config.PublishRequest{Key: k, Content: []byte("later")}}},
		})
	}
	if _, err := schedule(); err == nil {
		t.Error("a user without permission schedules a change")
	}
	for _, end := range []func() error{
		func() error { return permit(true) },
		func() error { return s.Users().Accounts.RemoveUser(ctx, admin, "alice") },
	} {
		if err := permit(false); err != nil {
			t.Fatal(err)
		}
		r, err := schedule()
		if err != nil {
			t.Fatal(err)
		}
		if err := end(); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Requests().Publish(ctx, review.Actor{}, r.ID); err == nil || s.Configs().Item(k) != nil {
			t.Errorf("the change was published: %v", err)
		}
		if now := s.Requests().Get(r.ID); now.Status != review.Failed || now.Reason == "" {
			t.Errorf("the request is %+v", now)
		}
	}
}

// TestRequestBecomesStaleAfterOfflineDatabaseChangeOnMySQL has another program, such as Nacos, edit the
// configuration that a request is based on. Such an edit doesn't change the revision.
func TestRequestBecomesStaleAfterOfflineDatabaseChangeOnMySQL(t *testing.T) {
	t.Parallel()
	dsn := mariadbtest.Shared(t).Database(t)
	s, k := Start(t, OnMySQL(dsn)), config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.mustPublish(t, k.DataID, "first")
	r, err := s.Requests().Ask(t.Context(), config.Actor{User: "alice"}, &approval.Draft{
		Namespace: k.Namespace, Items: []config.SetItem{{Publish: &config.PublishRequest{Key: k, Content: []byte("asked")}}},
	})
	if err != nil {
		t.Fatal(err)
	}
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
	s = Start(t, OnMySQL(dsn))
	if _, err := s.Requests().Review(t.Context(), review.Actor{User: "bob"}, r.ID, true, ""); err == nil {
		t.Error("the outdated request was approved")
	}
	if now := s.Requests().Get(r.ID).Status; now != review.Stale {
		t.Errorf("the request is %s", now)
	}
}
