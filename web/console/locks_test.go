package console_test

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/lock"
)

func TestLocksAreListedAndReleased(t *testing.T) {
	t.Parallel()
	s := signedIn(t)
	s.get("/console/services/locks").is(200, "No locks")
	s.get("/console/applications").is(200).hides("Locks")
	acquire := func(key, owner, client string) *lock.Lock {
		t.Helper()
		l, err := s.Locks().Acquire(t.Context(), journal.Actor{User: "alice", IP: "10.0.0.7"}, lock.Request{Key: key, Owner: owner, Client: client, Lease: 10 * time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	night, _ := acquire("jobs/night <b>", "worker-3", ""), acquire("orders", "", "shop")
	s.get("/console/services/locks").is(200, "2 locks are held.", "jobs/night <b>", "worker-3", "orders", "shop", "alice 10.0.0.7", fmt.Sprint(night.Token), "10 min").hides("No locks")
	s.get("/console/services/locks?text=WORKER").is(200, "worker-3").hides("orders")
	s.get("/console/services/locks?text=nothing").is(200, "No matching locks")

	form := func(key string, token uint64) url.Values {
		return url.Values{"key": {key}, "token": {fmt.Sprint(token)}}
	}
	s.post("/console/services/locks/release", form(night.Key, night.Token-1)).is(409, "was already released or has a new holder")
	s.post("/console/services/locks/release", form("orders", 0)).is(400, "The form is incomplete")
	s.follow(s.post("/console/services/locks/release", form(night.Key, night.Token))).is(200, "orders").hides("worker-3")
	if s.Locks().Len() != 1 {
		t.Errorf("%d locks are held, want 1", s.Locks().Len())
	}
}
