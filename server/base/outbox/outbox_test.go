package outbox

import (
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

type subscription struct {
	Delivery[*subscription]
	id int
}

// TestQueueMatchesModel applies random operations to a queue and to two slices of IDs.
func TestQueueMatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var q Queue[*subscription]
		var ready, waiting []int
		var counters Counters
		var subs [6]subscription
		var retryAt [len(subs)]int64
		for id := range subs {
			subs[id].id = id
		}
		unlink := func(id int) {
			is := func(other int) bool { return other == id }
			ready, waiting = slices.DeleteFunc(ready, is), slices.DeleteFunc(waiting, is)
		}
		pick := func(t *rapid.T) *subscription {
			id := rapid.IntRange(0, len(subs)-1).Draw(t, "id")
			unlink(id)
			return &subs[id]
		}
		wait := func(t *rapid.T, s *subscription) int64 {
			waiting, retryAt[s.id] = append(waiting, s.id), rapid.Int64Range(0, 3).Draw(t, "retryAt")
			return retryAt[s.id]
		}
		t.Repeat(map[string]func(*rapid.T){
			"mark ready": func(t *rapid.T) {
				s := pick(t)
				q.MarkReady(s)
				ready = append(ready, s.id)
			},
			"postpone": func(t *rapid.T) {
				s := pick(t)
				q.Postpone(s, wait(t, s))
			},
			"send": func(t *rapid.T) {
				s := pick(t)
				q.MarkSent(s, 1, wait(t, s), &counters)
			},
			"send and undo": func(t *rapid.T) {
				s := pick(t)
				q.MarkSent(s, 1, 0, &counters)
				q.UndoSent(s, &counters)
				ready = slices.Insert(ready, 0, s.id)
			},
			"remove": func(t *rapid.T) { q.Remove(pick(t)) },
			"retry or drop while iterating": func(t *rapid.T) {
				now, drop := rapid.Int64Range(0, 3).Draw(t, "now"), rapid.IntRange(0, len(subs)).Draw(t, "drop")
				for s := range q.All {
					if s.id == drop {
						q.Remove(s)
					} else if s.Overdue(now) {
						q.MarkReady(s)
					}
				}
				unlink(drop)
				for _, id := range slices.Clone(waiting) {
					if retryAt[id] <= now {
						unlink(id)
						ready = append(ready, id)
					}
				}
			},
			"": func(t *rapid.T) { checkQueue(t, &q, subs[:], ready, waiting) },
		})
	})
}

func checkQueue(t *rapid.T, q *Queue[*subscription], subs []subscription, ready, waiting []int) {
	var got []int
	for s := range q.All {
		got = append(got, s.id)
	}
	want := slices.Concat(ready, waiting)
	if !slices.Equal(got, want) || q.Empty() != (len(want) == 0) {
		t.Fatalf("queue has %v (empty: %t), want %v", got, q.Empty(), want)
	}
	if next := q.Next(); (next == nil) != (len(ready) == 0) || next != nil && next.id != ready[0] {
		t.Fatalf("next is %+v, want the first of %v", next, ready)
	}
	for _, s := range subs {
		if s.Pending() != slices.Contains(want, s.id) || s.Waiting() != slices.Contains(waiting, s.id) {
			t.Fatalf("subscription is %+v with %v ready and %v waiting", s, ready, waiting)
		}
	}
}

func TestPushesAreCounted(t *testing.T) {
	var q Queue[*subscription]
	var c Counters
	s := &subscription{}
	check := func(attempts uint16, pushes, resent uint64) {
		t.Helper()
		if s.Attempts != attempts || c.Pushes.Load() != pushes || c.Resent.Load() != resent {
			t.Errorf("%d attempts, %d pushes, %d resent; want %d, %d, %d",
				s.Attempts, c.Pushes.Load(), c.Resent.Load(), attempts, pushes, resent)
		}
	}
	q.MarkSent(s, 100, 0, &c)
	check(1, 1, 0)
	q.MarkSent(s, 200, 0, &c)
	check(2, 2, 1)
	if s.PushedMs != 200 {
		t.Errorf("pushed at %d, want 200", s.PushedMs)
	}
	q.UndoSent(s, &c)
	check(1, 1, 0)
	q.UndoSent(s, &c)
	check(0, 0, 0)
	s.Attempts = math.MaxUint16
	q.MarkSent(s, 300, 0, &c)
	check(math.MaxUint16, 1, 1)
}
