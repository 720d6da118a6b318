package capacity

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
)

const mib = 1 << 20

// allotLater starts a request for a content of this size, and returns a channel for its result, which is nil after an error.
func allotLater(t *testing.T, g *Guard, content int) <-chan *Response {
	result := make(chan *Response, 1)
	go func() {
		r, _ := g.Allot(t.Context().Done(), content, new(reader))
		result <- r
	}()
	synctest.Wait()
	return result
}

func TestRequestsWaitForMemoryNewestFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(0, 256*mib, nil)
		first, second := <-allotLater(t, g, 7*mib), <-allotLater(t, g, 7*mib)
		older, newer := allotLater(t, g, 7*mib), allotLater(t, g, 7*mib)
		if len(older)+len(newer) != 0 {
			t.Fatalf("%d MiB were allotted", g.Unread()/mib)
		}
		g.Untrack(<-allotLater(t, g, mib)) // a smaller one passes
		g.Untrack(first)
		synctest.Wait()
		if len(older) != 0 || len(newer) != 1 {
			t.Fatalf("granted: older %d, newer %d", len(older), len(newer))
		}
		g.Untrack(second)
		g.Untrack(<-older)
		g.Untrack(<-newer)
		g.Untrack(<-allotLater(t, g, 1000*mib))
		if g.Unread() != 0 {
			t.Errorf("%d bytes still count", g.Unread())
		}
	})
}

func TestWaitingRequestEvictsOnlyStalledClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(0, 64*mib, nil)
		var reads, trickles, stream, busyStream reader
		reading := g.Track(make([]byte, 3*mib), &reads)
		trickling := g.Track(make([]byte, 3*mib), &trickles)
		blocked, _ := g.Allot(nil, mib, &stream)
		busy, _ := g.Allot(nil, mib, &busyStream)
		g.SetWaiting(blocked, true)
		g.SetWaiting(busy, true)
		g.SetWaiting(busy, false)

		start := time.Now()
		waiting := allotLater(t, g, 2*mib)
		for len(waiting) == 0 {
			g.Sent(reading, ProgressStep)
			g.Sent(trickling, 1000)
			time.Sleep(patience / 4)
			synctest.Wait()
		}
		if <-waiting == nil || time.Since(start) != patience {
			t.Errorf("the request was refused, or waited %v", time.Since(start))
		}
		if reads.evicted || busyStream.evicted || !trickles.evicted || !stream.evicted {
			t.Errorf("reads %v, busy stream %v, trickles %v, blocked stream %v", reads, busyStream, trickles, stream)
		}
	})
}

func TestWaitForMemoryEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuard(0, 64*mib, nil)
		building := <-allotLater(t, g, 8*mib)
		canceled := make(chan struct{})
		close(canceled)
		for _, cancel := range []chan struct{}{canceled, nil} {
			if _, err := g.Allot(cancel, 8*mib, new(reader)); fault.KindOf(err) != fault.Unavailable {
				t.Errorf("Allot: %v", err)
			}
		}
		g.Untrack(building)
		if g.Unread() != 0 {
			t.Errorf("%d bytes still count", g.Unread())
		}
	})
}
