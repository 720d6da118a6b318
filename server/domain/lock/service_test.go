package lock

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
)

var alice = journal.Actor{User: "alice", IP: "10.0.0.7"}

// startService returns a service that runs until the test ends.
func startService(t *testing.T, o Options) (*Service, *journaltest.Journal) {
	t.Helper()
	s, state := New(clock.System{}, o)
	j := journaltest.New(state)
	s.Use(j)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = s.Run(ctx, func(error) {})
	}()
	t.Cleanup(func() { stop(); <-done })
	return s, j
}

func TestLeaseExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var told []string
		s, j := startService(t, Options{OnEvent: func(h Event) { told = append(told, h.Op+" "+h.Lock.Key) }})
		ctx, start := t.Context(), time.Now()
		for key, lease := range map[string]time.Duration{"long": time.Minute, "short": 10 * time.Second} {
			if _, err := s.Acquire(ctx, alice, Request{Key: key, Owner: "o", Lease: lease}); err != nil {
				t.Fatal(err)
			}
		}
		current, _ := s.Get("short")
		time.Sleep(9 * time.Second)
		if _, err := s.Renew(ctx, "short", current.Token, 20*time.Second); err != nil {
			t.Fatal(err)
		}
		if current, ok := s.Get("short"); !ok || current.Remaining < 20*time.Second || current.Remaining > 21*time.Second {
			t.Errorf("held %v for %v", ok, current.Remaining)
		}
		j.Fail(errors.New("no leader"))
		time.Sleep(25 * time.Second)
		if s.Len() != 2 {
			t.Error("a lock is free though nothing could be written")
		}
		synctest.Wait()
		told = nil
		j.Fail(nil)
		time.Sleep(2 * time.Second)
		if _, ok := s.Get("short"); ok || s.Len() != 1 {
			t.Errorf("after %v it is still held", time.Since(start))
		}
		time.Sleep(30 * time.Second)
		synctest.Wait()
		if got := strings.Join(told, ", "); got != "expire short, expire long" {
			t.Errorf("told %s", got)
		}
	})
}

func TestFollowerExpiresLeasesLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := startService(t, Options{Leads: func() bool { return false }})
		if _, err := s.Acquire(t.Context(), alice, Request{Key: "a", Lease: 10 * time.Second}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(11 * time.Second)
		if current, ok := s.Get("a"); !ok || current.Remaining != 0 {
			t.Errorf("held %v for %v", ok, current.Remaining)
		}
		// Another client can acquire the expired lock before it is removed.
		if _, err := s.Acquire(t.Context(), alice, Request{Key: "a", Lease: 10 * time.Second}); err != nil {
			t.Error(err)
		}
		time.Sleep(13 * time.Second)
		if s.Len() != 0 {
			t.Error("nobody ended the lease")
		}
	})
}

func TestWaitersAcquireInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := startService(t, Options{MaxWaiting: 3})
		ctx := t.Context()
		first, err := s.Acquire(ctx, alice, Request{Key: "a", Owner: "first", Lease: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		var mu sync.Mutex
		var got []string
		var all sync.WaitGroup
		start := time.Now()
		for _, w := range []struct {
			owner string
			wait  time.Duration
		}{{"second", 30 * time.Second}, {"impatient", 2 * time.Second}, {"third", 30 * time.Second}} {
			all.Go(func() {
				l, err := s.Acquire(ctx, alice, Request{Key: "a", Owner: w.owner, Lease: 5 * time.Second, Wait: w.wait})
				mu.Lock()
				defer mu.Unlock()
				if err != nil {
					got = append(got, w.owner+" refused after "+time.Since(start).String()+": "+string(fault.CodeOf(err)))
					return
				}
				got = append(got, l.Owner+" after "+time.Since(start).Round(time.Second).String())
			})
			synctest.Wait()
		}
		if _, err := s.Acquire(ctx, alice, Request{Key: "a", Lease: time.Second, Wait: time.Second}); fault.KindOf(err) != fault.Limited {
			t.Errorf("a fourth who waits: %v", err)
		}
		time.Sleep(10 * time.Second)
		if ok, err := s.Release(ctx, alice, "a", first.Token); !ok || err != nil {
			t.Error(ok, err)
		}
		all.Wait() // the second waiter lets its lease expire
		if want := "impatient refused after 2s: lockHeld, second after 10s, third after 15s"; strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if len(s.queue.byKey) != 0 || s.queue.n != 0 {
			t.Errorf("%d still wait", s.queue.n)
		}
	})
}

func TestAcquireRejectsInvalidRequests(t *testing.T) {
	s, _ := startService(t, Options{MaxCount: 1})
	good := Request{Key: "a", Owner: "o", Lease: time.Minute}
	for name, change := range map[string]func(*Request){
		"no key": func(r *Request) { r.Key = " " }, "a key that is too long": func(r *Request) { r.Key = strings.Repeat("世", MaxKey+1) },
		"a key with a zero byte": func(r *Request) { r.Key = "a\x00" }, "a key that is no text": func(r *Request) { r.Key = "\xff" },
		"an owner that is too long": func(r *Request) { r.Owner = strings.Repeat("x", MaxName+1) },
		"no lease":                  func(r *Request) { r.Lease = 0 }, "a lease that is too long": func(r *Request) { r.Lease = MaxLease + 1 },
		"too long a wait": func(r *Request) { r.Wait = MaxWait + 1 }, "a negative wait": func(r *Request) { r.Wait = -1 },
	} {
		r := good
		change(&r)
		if _, err := s.Acquire(t.Context(), alice, r); fault.KindOf(err) != fault.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
	good.Key = strings.Repeat("世", MaxKey)
	if _, err := s.Acquire(t.Context(), alice, good); err != nil {
		t.Error(err)
	}
	good.Key = "b"
	if _, err := s.Acquire(t.Context(), alice, good); fault.KindOf(err) != fault.Limited {
		t.Errorf("one too many: %v", err)
	}
}

func TestUntrackedLockHasFullLease(t *testing.T) {
	l := newLeases()
	of := &Lock{Key: "a", Token: 2, LeaseMs: 1000}
	for _, known := range []*Lock{nil, {Key: "a", Token: 1, LeaseMs: 1}} {
		if known != nil {
			l.changed(nil, known)
		}
		if l.expiredLease(of) != nil || l.remaining(of) != time.Second {
			t.Errorf("beside %+v it is taken for one whose lease ran out", known)
		}
	}
}
