package review

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
)

func TestSweepDeletesOnlyClosedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := clock.NewFixed(time.Now())
		s, state := New(now, Options{})
		s.Use(journaltest.New(state), nil)
		ctx, alice := t.Context(), Actor{User: "alice"}
		var ids []uint64
		for range 2 {
			r, err := s.Open(ctx, alice, &Request{
				Namespace: "prod", Direct: true, PublishMs: now.Now().Add(2 * Retention).UnixMilli(), Items: []Item{{Group: "g", DataID: "a"}},
			}, []byte("content"))
			if err != nil {
				t.Fatal(err)
			}
			ids = append(ids, r.ID)
		}
		scheduled, withdrawn := ids[0], ids[1]
		if _, err := s.Act(ctx, alice, withdrawn, Action{Name: ActWithdraw}); err != nil {
			t.Fatal(err)
		}
		for _, after := range []struct {
			name  string
			clock time.Duration // clock change before the server runs
			run   time.Duration
			kept  bool
		}{
			{"a start with the clock ahead", 2 * Retention, expiredFor - time.Hour, true},
			{"the corrected clock", -2 * Retention, expiredFor + time.Hour, true},
			{"a long downtime", Retention, expiredFor - time.Hour, true},
			{"the retention", 0, expiredFor + time.Hour, false},
		} {
			now.Add(after.clock)
			run, cancel := context.WithTimeout(ctx, after.run)
			if err := s.Run(run, func(err error) { t.Error(err) }); err != nil {
				t.Error(err)
			}
			cancel()
			if s.Get(scheduled) == nil || s.row(contentRow(scheduled)) == nil {
				t.Fatal("a scheduled request was deleted")
			}
			if kept := s.Get(withdrawn) != nil; kept != after.kept || kept != (s.row(contentRow(withdrawn)) != nil) {
				t.Errorf("after %s, the closed request is kept: %v", after.name, kept)
			}
		}
	})
}

func TestPublishOverridesConcurrentWithdrawal(t *testing.T) {
	s, state := New(clock.System{}, Options{})
	s.Use(journaltest.New(state), nil)
	ctx, alice := t.Context(), Actor{User: "alice"}
	r, err := s.Open(ctx, alice, &Request{
		Namespace: "prod", Direct: true, PublishMs: time.Now().Add(time.Hour).UnixMilli(), Items: []Item{{Group: "g", DataID: "a"}},
	}, []byte("content"))
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range []Action{{Name: ActWithdraw}, {Name: ActPublished, Set: "s"}} {
		if r, err = s.Act(ctx, alice, r.ID, a); err != nil {
			t.Fatal(err)
		}
	}
	if r.Status != Published || r.Set != "s" {
		t.Errorf("the request is %+v", r)
	}
}
