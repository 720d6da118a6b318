package delivery

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
)

func TestClientWithManySubscriptions(t *testing.T) {
	w := newTestLedger(0)
	s, n := open(w, "1", "10.0.0.1")
	defer s.Close()
	const most = 500
	keys := make([]config.Key, most)
	for i := range keys {
		keys[i] = key(fmt.Sprint(i))
	}
	listen(t, s, "", keys...)
	r := rand.New(rand.NewPCG(1, 2))
	gone := make(map[int]bool)
	for _, i := range r.Perm(most)[:200] {
		s.Unlisten([]config.Key{keys[i]})
		gone[i] = true
	}
	for i := range keys {
		w.set(keys[i], "x")
	}
	if int(n.n.Load()) != most-200 {
		t.Errorf("notified %d times, want %d", n.n.Load(), most-200)
	}
	var got []config.Key
	for {
		pushes := s.TakePending(nil, 7)
		if len(pushes) == 0 {
			break
		}
		for _, p := range pushes {
			got = append(got, p.Key)
		}
	}
	for i := range keys {
		if slices.Contains(got, keys[i]) == gone[i] {
			t.Errorf("key %d: want pushed = %v", i, !gone[i])
		}
	}
	c, of, ok := w.ListeningsOfClient("1")
	if !ok || c.Listenings != most-200 || len(of) != most-200 || c.Behind != most-200 {
		t.Errorf("%+v, %d rows", c, len(of))
	}
}

func TestShardHandlesHashCollisions(t *testing.T) {
	w := newTestLedger(0)
	sh := &w.shards[0]
	var topics []*topic
	for _, id := range []string{"a", "b", "c", "d"} {
		topics = append(topics, sh.findOrCreate(w.Ledger, 256, key(id)))
	}
	for _, i := range []int{1, 3, 0, 2} { // from the middle, the newest, the oldest, the last
		sh.removeTopic(256, topics[i])
		topics[i] = nil
		for j, id := range []string{"a", "b", "c", "d"} {
			if got := sh.find(256, key(id)); got != topics[j] {
				t.Fatalf("after %d was dropped, %s is %v", i, id, got)
			}
		}
	}
	if len(sh.topics) != 0 {
		t.Error("the shard is not empty")
	}
}

func TestWaitSyncReturnsOnShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestLedger(0)
		stop := run(w)
		k := key("a")
		s, _ := open(w, "1", "10.0.0.1")
		defer s.Close()
		listen(t, s, "", k)
		w.set(k, "A")
		done := make(chan string)
		go func() {
			in, all := w.WaitSync(t.Context(), k)
			done <- fmt.Sprintf("%d of %d", in, all)
		}()
		time.Sleep(time.Minute)
		select {
		case got := <-done:
			t.Fatalf("it did not wait: %s", got)
		default:
		}
		stop()
		if got := <-done; got != "0 of 1" {
			t.Error(got)
		}
	})
}

func TestLargeBacklogPostponesRetriesAndReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestLedger(0)
		defer run(w)()
		k := key("a")
		w.set(k, "A")
		const clients = 10_000 // postpones by 2 s
		sessions := make([]*Session, clients)
		var notified *notificationCounter
		for i := range sessions {
			sessions[i], notified = open(w, fmt.Sprint(i), "10.0.0.1")
			listen(t, sessions[i], "A", k)
		}
		w.set(k, "B")
		for _, s := range sessions {
			s.Acked(k, s.TakePending(nil, 1)[0].Revision)
		}
		notified.n.Store(0)
		check := func(after time.Duration, want bool) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			retried, reported := notified.n.Load() > 0, slices.Contains(w.kinds(), ClientBehind)
			if retried != want || reported != want {
				t.Errorf("retried: %v, reported: %v, want %v", retried, reported, want)
			}
		}
		check(2700*time.Millisecond, false)
		check(600*time.Millisecond, true)
	})
}
