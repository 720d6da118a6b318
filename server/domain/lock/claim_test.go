package lock

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
)

func claimOf(owner, session string) Claim {
	return Claim{Key: "a", Owner: owner, Session: session, Reentrant: true, AutoRenewed: true, Lease: 30 * time.Second}
}

func TestClaims(t *testing.T) {
	type step struct {
		op    string
		by    journal.Actor
		claim Claim
		code  fault.Code
		holds int // afterwards; -1 if the lock is free
	}
	own, moved, other, bob := claimOf("o", "s1"), claimOf("o", "s2"), claimOf("p", "s1"), journal.Actor{User: "bob"}
	once, manual := own, moved
	once.Reentrant, manual.AutoRenewed = false, false
	for name, steps := range map[string][]step{
		"reentrant":               {{"enter", alice, own, "", 2}, {"leave", alice, own, "", 1}, {"leave", alice, own, "", -1}, {"leave", alice, own, CodeLost, -1}, {"extend", alice, own, CodeLost, -1}},
		"non-reentrant":           {{"enter", alice, once, CodeHeld, 1}, {"leave", alice, own, "", -1}, {"enter", alice, once, "", 1}, {"enter", alice, own, CodeHeld, 1}},
		"another owner":           {{"enter", alice, other, CodeHeld, 1}, {"extend", alice, other, CodeLost, 1}, {"leave", alice, other, CodeLost, 1}},
		"another user":            {{"enter", bob, own, CodeHeld, 1}, {"extend", bob, own, CodeLost, 1}, {"leave", bob, own, CodeLost, 1}},
		"release after reconnect": {{"enter", alice, own, "", 2}, {"leave", alice, moved, "", 1}, {"leave", alice, moved, "", -1}},
		"repeated acquisition":    {{"enter", alice, moved, CodeHeld, 1}, {"extend", alice, moved, "", 1}, {"enter", alice, moved, "", 2}},
		"renewed by the caller":   {{"enter", alice, manual, "", 2}},
		"repeated release":        {{"enter", alice, own, "", 2}, {"leave", alice, own, "", 1}, {"leave", alice, moved, "", 0}, {"enter", alice, other, CodeHeld, 0}, {"extend", alice, moved, CodeLost, 0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, _ := startService(t, Options{})
			for i, st := range append([]step{{"enter", alice, own, "", 1}}, steps...) {
				var err error
				switch st.op {
				case "enter":
					_, _, err = s.Enter(t.Context(), st.by, st.claim, nil)
				case "extend":
					err = s.Extend(t.Context(), st.by, st.claim)
				case "leave":
					_, err = s.Leave(t.Context(), st.by, st.claim)
				}
				holds := -1
				if l, ok := s.Get("a"); ok {
					holds = l.Holds
				}
				if fault.CodeOf(err) != st.code || st.code == "" && err != nil || holds != st.holds {
					t.Errorf("%s, step %d: %v, %d holds", name, i, err, holds)
				}
			}
			time.Sleep(31 * time.Second)
			if s.Len() != 0 {
				t.Errorf("%s: the lease did not expire", name)
			}
		})
	}
}

func TestClaimsDoNotAffectLocksWithToken(t *testing.T) {
	s, _ := startService(t, Options{})
	if _, err := s.Acquire(t.Context(), alice, Request{Key: "a", Owner: "o", Lease: MaxLease}); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Leave(t.Context(), alice, claimOf("o", "s")); fault.CodeOf(err) != CodeLost {
		t.Errorf("leave: %v", err)
	}
}

func TestExtendOutlastsElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, j := startService(t, Options{})
		if _, _, err := s.Enter(t.Context(), alice, claimOf("o", "s"), nil); err != nil {
			t.Fatal(err)
		}
		j.Fail(fault.New(fault.Unavailable, "no leader"))
		if err := s.Extend(t.Context(), alice, claimOf("o", "s")); fault.KindOf(err) != fault.Unavailable {
			t.Errorf("without a leader: %v", err)
		}
		time.AfterFunc(5*time.Second, func() { j.Fail(nil) })
		if err := s.Extend(t.Context(), alice, claimOf("o", "s")); err != nil {
			t.Error(err)
		}
		time.Sleep(29 * time.Second)
		if s.Len() != 1 {
			t.Error("the lease was not renewed")
		}
	})
}

func TestWaitersAreNotifiedInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := startService(t, Options{})
		var mu sync.Mutex
		var notified []string
		enter := func(owner, session string, want int) { // want is the position, or -1 to acquire the lock
			t.Helper()
			l, position, err := s.Enter(t.Context(), alice, claimOf(owner, session), &Waiter{ID: WaiterID{session, owner}, Timeout: 20 * time.Second, Notify: func(available bool) {
				mu.Lock()
				defer mu.Unlock()
				notified = append(notified, owner+map[bool]string{false: " timeout"}[available])
			}})
			if l != nil {
				position = -1
			}
			if err != nil || position != want {
				t.Fatalf("%s: position %d, want %d (%v)", owner, position, want, err)
			}
		}
		leave := func(owner, session string) {
			t.Helper()
			if _, err := s.Leave(t.Context(), alice, claimOf(owner, session)); err != nil {
				t.Fatal(err)
			}
		}
		expect := func(after time.Duration, want ...string) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			mu.Lock()
			defer mu.Unlock()
			if slices.Sort(notified); !slices.Equal(slices.Compact(notified), want) {
				t.Fatalf("notified %q, want %q", notified, want)
			}
			notified = nil
		}
		enter("a", "1", -1)
		enter("b", "2", 0)
		enter("c", "3", 1)
		enter("d", "4", 2)
		enter("b", "2", 0)  // keeps its place
		enter("a", "1", -1) // the holder doesn't queue
		leave("a", "1")
		expect(time.Second)
		leave("a", "1")
		expect(0, "b")
		enter("a", "1", 3) // doesn't overtake
		expect(remindInterval, "b")
		expect(maxReminders*remindInterval, "b", "c") // b doesn't react
		enter("c", "3", -1)
		s.CancelWait("a", WaiterID{"2", "b"})
		leave("c", "3")
		expect(0, "d")
		s.CancelWaits("4")
		expect(0, "a")
		enter("a", "1", -1)

		enter("a", "5", 0) // after a reconnect, until the renewal
		expect(time.Second)
		if err := s.Extend(t.Context(), alice, claimOf("a", "5")); err != nil {
			t.Fatal(err)
		}
		expect(remindInterval, "a")
		enter("a", "5", -1)

		enter("b", "2", 0)
		expect(21*time.Second, "b timeout")
		enter("b", "2", 0)
		expect(9*time.Second+5*remindInterval, "b") // the lease has expired
		expect(abandonedAfter*remindInterval, "b", "b timeout")
		if s.Waiting() != 0 {
			t.Errorf("%d clients still wait", s.Waiting())
		}
	})
}
