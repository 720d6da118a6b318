package clusterquery

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/domain/config/delivery"
)

func TestWaitSyncCoversClientsOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 3)
		nodes[0].connectListener(t, "a", "new")
		nodes[1].connectListener(t, "b", "new")
		late := nodes[2].connectListener(t, "c", "old")
		waits := func(limit time.Duration) (Sync, time.Duration) {
			start := time.Now()
			x := nodes[0].WaitSync(t.Context(), aKey, 5, limit)
			return x, time.Since(start)
		}
		if x, took := waits(3500 * time.Millisecond); x.InSync != 2 || x.Listeners != 3 || x.Missing != nil || took != 3500*time.Millisecond {
			t.Errorf("with one that never has it: %+v after %s", x, took)
		}
		time.AfterFunc(2300*time.Millisecond, func() {
			if _, err := late.Listen([]delivery.Watch{{Key: aKey, MD5: "new"}}); err != nil {
				t.Error(err)
			}
		})
		if x, took := waits(time.Minute); x.InSync != 3 || x.Listeners != 3 || took != 2300*time.Millisecond {
			t.Errorf("with one that has it after 2.3 s: %+v after %s", x, took)
		}

		nodes[1].revision.Store(4) // the node hasn't applied the change, so its clients are stale
		if x, took := waits(500 * time.Millisecond); x.InSync != 2 || x.Listeners != 3 || took != 500*time.Millisecond {
			t.Errorf("with a node that is behind: %+v after %s", x, took)
		}
		time.AfterFunc(198*time.Millisecond, func() { nodes[1].revision.Store(5) })
		if x, took := waits(time.Minute); x.InSync != 3 || took != 200*time.Millisecond {
			t.Errorf("with a node that catches up: %+v after %s", x, took)
		}

		w.set(w.cut, "id1", true)
		w.set(w.hung, "id2", true)
		x, took := waits(time.Minute)
		if x.InSync != 1 || x.Listeners != 1 || len(x.Missing) != 2 || x.Missing[0].Name != "node1" || x.Missing[1].Name != "node2" || took != responseTimeout {
			t.Errorf("with nodes that don't answer: %+v after %s", x, took)
		}
	})
}

func TestListenersWaitsForLaggingNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 2)
		nodes[1].connectListener(t, "b", "new")
		nodes[1].revision.Store(4)
		time.AfterFunc(38*time.Millisecond, func() {
			nodes[1].revision.Store(5)
		})
		start := time.Now()
		if x := nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 1, 10); x.All.Listeners != 1 || time.Since(start) != 40*time.Millisecond {
			t.Errorf("%+v after %s", x.All, time.Since(start))
		}
		nodes[1].revision.Store(3)
		start = time.Now()
		if x := nodes[0].Listeners(t.Context(), aKey, delivery.ListenerFilter{}, 1, 10); x.All.Listeners != 1 || time.Since(start) != catchUpTimeout {
			t.Errorf("no page waits for long: %+v after %s", x.All, time.Since(start))
		}
	})
}
