package ops

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// see makes the nodes report whether there are clients, and how much longer clients may be reconnecting.
func (r *rig) see(hasClients bool, reconnectWait time.Duration) {
	r.d.Observe = func(ctx context.Context, keys []config.Key, g *config.GrayTarget) *rollout.Observation {
		c := new(rollout.Observation)
		if hasClients {
			c = healthyObservation(ctx, keys, g)
		}
		c.DataIDs, c.ReconnectWait = []string{keys[0].DataID}, reconnectWait
		return c
	}
}

func (r trial) requireRollouts() {
	r.must(r.Namespaces.SetAccess(r.t.Context(), r.as("admin"), r.k.Namespace, review.AccessChange{RequireRollout: new(true)}))
}

// scheduleDue opens request 1 as a schedule, and lets its time come.
func (r trial) scheduleDue(user string, ch Change) {
	n := NewRequest{Namespace: ch.Key.Namespace, Direct: true, PublishMs: r.now.Now().Add(time.Hour).UnixMilli(), Changes: []Change{ch}}
	_, err := r.Requests.Open(r.t.Context(), r.as(user), n)
	r.must(err)
	r.now.Add(time.Hour)
}

// wantSchedule lets the leader tend request 1, and checks its status and the number of its comments.
func (r trial) wantSchedule(when string, status review.Status, comments int) {
	r.t.Helper()
	err := r.Requests.tend(r.t.Context(), 1, true)
	if q := r.d.Requests.Get(1); q.Status != status || len(q.Comments) != comments {
		r.t.Fatalf("%s: the request is %s with the comments %+v and the error %v, want %s with %d",
			when, q.Status, q.Comments, err, status, comments)
	}
}

func TestRolloutStaysRequiredWhileClientsReconnect(t *testing.T) {
	r := newTrial(t)
	r.requireRollouts()
	r.see(false, 41500*time.Millisecond)
	const advice = "the server has just started, so the clients of a.yaml may still be reconnecting; try again in 42 s"
	for name, change := range map[string]func(*Change){
		"publish": nil, "canary": percentCanary(50), "rollout": guardedRollout,
		"deletion": func(ch *Change) { *ch = Removal(r.k, "", config.Note{}) },
	} {
		if err := r.write("rw", "211", change); err == nil || !strings.Contains(err.Error(), advice) {
			t.Errorf("%s: got %v, want %q", name, err, advice)
		}
	}
	r.must(r.write("rw", "111", func(ch *Change) { ch.Key.DataID = "new.yaml" }))
	r.must(r.write("rwe", "311", nil))

	r.see(false, 0)
	r.must(r.write("rw", "411", nil))
}

func TestFolderIsNotPublishedUntestedWhileClientsReconnect(t *testing.T) {
	r := newTrial(t)
	r.see(false, time.Minute)
	apply := func(dataID string) error {
		ch := put(config.Key{Namespace: r.k.Namespace, Group: r.k.Group, DataID: dataID}, threeKeys("211"))
		guardedRollout(&ch)
		_, err := r.Configs.Apply(t.Context(), r.as("rw"), []Change{ch}, Options{Exact: true}, "")
		return err
	}
	r.wantCode(apply(r.k.DataID), rollout.CodeReconnecting)
	r.must(apply("new.yaml"))
}

func TestScheduleWaitsUntilItsSubscribersAreKnown(t *testing.T) {
	for _, tc := range []struct {
		name, author string
		clientsCome  bool
		want         review.Status
	}{
		{name: "no clients come", author: "rw", want: review.Published},
		{name: "clients come", author: "rw", clientsCome: true, want: review.Failed},
		{name: "no emergency without clients", author: "rwe", want: review.Published},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := newTrial(t)
			r.scheduleDue(tc.author, put(r.k, threeKeys("211")))
			r.requireRollouts()
			r.see(false, time.Minute)
			r.wantSchedule("after the start", review.Scheduled, 0)
			if blockers, err := r.Requests.Blockers(t.Context(), r.as("rw"), 1); err != nil || blockers.Invalid != nil {
				t.Errorf("a waiting request is invalid: %v, %v", blockers.Invalid, err)
			}
			r.see(tc.clientsCome, 0)
			r.wantSchedule("a minute later", tc.want, 0)
			if r.lastWasEmergency() {
				t.Error("the last change is an emergency")
			}
		})
	}
}

func TestScheduledRolloutWaitsForItsClients(t *testing.T) {
	schedule := func(t *testing.T) trial {
		r := newTrial(t)
		ch := put(r.k, threeKeys("211"))
		guardedRollout(&ch)
		r.scheduleDue("rw", ch)
		r.see(true, time.Minute)
		r.wantSchedule("while more clients may come", review.Scheduled, 0)
		r.see(false, 0)
		r.wantSchedule("without clients", review.Scheduled, 1)
		r.wantSchedule("still without clients", review.Scheduled, 1)
		r.see(true, 0)
		return r
	}
	t.Run("they come in time", func(t *testing.T) {
		r := schedule(t)
		r.now.Add(maxDelay)
		r.wantSchedule("with clients", review.Published, 1)
		r.want(rollout.Running, rollout.Started, "111")
	})
	t.Run("they come too late", func(t *testing.T) {
		r := schedule(t)
		r.now.Add(maxDelay + time.Second)
		r.wantSchedule("with clients", review.Scheduled, 2)
	})
}
