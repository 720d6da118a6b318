package clusterquery

import (
	"fmt"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/server/telemetry/metrics/series"
)

func TestSurvivorKeepsPastOfDeadNode(t *testing.T) {
	for _, peer := range []string{"same version", "9e6d9cbe", "wrong clock"} {
		t.Run(peer, func(t *testing.T) {
			w, nodes := newNodes(t, 2)
			start := time.UnixMilli(1_800_000_000_000)
			here, there := clock.NewFixed(start), clock.NewFixed(start)
			if peer == "wrong clock" {
				there.Add(time.Hour)
			}
			value := 0.0
			recorded := series.New(there, []series.Source{{Name: "n", Read: func() float64 { value++; return value }}})
			nodes[1].cfg.Series = recorded.ReadAfter
			if peer == "9e6d9cbe" {
				nodes[1].cfg.Series = func(_ series.Cursor, span string, names []string) (series.Table, error) {
					all, err := recorded.Read(span, names...)
					return series.Table{StartMs: all.StartMs, StepMs: all.StepMs, Lines: all.Lines}, err
				}
			}
			n := nodes[0]
			n.cfg.Clock = here
			n.cfg.Series = series.New(here, nil).ReadAfter
			n.cfg.HistoryFile = filepath.Join(t.TempDir(), "peers")
			check := func(current, former bool) {
				t.Helper()
				h := n.Histories()[1]
				got := fmt.Sprint(h.Hour.Line("n").Values, h.Day.Line("n").Values, h.Hour.EndMs()-start.UnixMilli())
				if got != "[1 2 3 4 5 6 7 8 9 10 11 12 13] [6.5] 65000" || h.Current != current || h.Former != former {
					t.Errorf("history %s, current %t, former %t", got, h.Current, h.Former)
				}
			}
			for range 13 {
				here.Add(copyInterval)
				there.Add(copyInterval)
				recorded.Sample()
				n.CopyHistories(t.Context())
			}
			check(true, false)

			w.set(w.cut, "id1", true)
			here.Add(staleAfter)
			n.CopyHistories(t.Context())
			check(false, false)

			n.histories.copies = nil // a restart
			n.loadHistories()
			check(false, false)

			n.Others = func() []Member { return nil }
			check(false, true)
			here.Add(24 * time.Hour)
			if len(n.Histories()) != 1 {
				t.Error("a former member is kept for more than a day")
			}
		})
	}
}

func TestQueriesSkipNodeUntilItAnswersPing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, nodes := newNodes(t, 2)
		n := nodes[0].Nodes
		for _, hung := range []bool{true, false} {
			w.set(w.hung, "id1", hung)
			n.reach.pingAll(t.Context(), n)
			began := time.Now()
			if err := n.States(t.Context())[1].Err; (err != nil) != hung || time.Since(began) != 0 {
				t.Errorf("hung %t: %v after %v", hung, err, time.Since(began))
			}
		}
	})
}

type ignoredPushes struct{}

func (ignoredPushes) Notify() {}

func TestProcessWithSeveralConnectionsCountsOnce(t *testing.T) {
	_, nodes := newNodes(t, 2)
	for i, c := range []struct {
		node    int
		ip, app string
	}{{0, "127.0.0.1", "cart"}, {0, "127.0.0.1", "cart"}, {1, "127.0.0.1", "cart"}, {1, "127.0.0.1", "orders"}, {0, "127.0.0.2", ""}, {1, "127.0.0.2", ""}} {
		nodes[c.node].ledger.Open(delivery.Client{ID: fmt.Sprint(i), IP: c.ip, App: c.app}, ignoredPushes{})
	}
	a, b := nodes[0].CountProcesses(t.Context()), nodes[1].CountProcesses(t.Context())
	if a.Cluster != 3 || b.Cluster != 3 || a.Local+b.Local != 3 {
		t.Errorf("the nodes count %+v and %+v", a, b)
	}
}

func TestCopiesOnOneHostCountOnTheirNodes(t *testing.T) {
	_, nodes := newNodes(t, 2)
	for i, node := range []int{0, 0, 1} {
		nodes[node].connectListener(t, fmt.Sprint(i), "new") // all have one address, and subscribe to one file
	}
	for i, want := range []int{2, 1} {
		if got := nodes[i].CountProcesses(t.Context()); got.Cluster != 3 || got.Local != want {
			t.Errorf("node %d counts %+v, want %d of 3 clients", i, got, want)
		}
	}
}

func TestProcessesOfNodesAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes := newNodes(t, 3)
		// Each bit is a connection, named or not, to one of the nodes. There is a process for every combination.
		const processes = 1<<6 - 1
		for bits := 1; bits <= processes; bits++ {
			for i, app := range []string{"", "", "", "cart", "cart", "cart"} {
				if bits>>i&1 == 1 {
					nodes[i%3].ledger.Open(delivery.Client{ID: fmt.Sprint(bits, i), IP: fmt.Sprint("127.0.0.", bits), App: app}, ignoredPushes{})
				}
			}
		}
		sum := 0
		for i, n := range nodes {
			got := n.CountProcesses(t.Context())
			if got.Cluster != processes || got.Local < processes/5 {
				t.Errorf("node %d counts %+v, want about a third of %d", i, got, processes)
			}
			sum += got.Local
		}
		if sum != processes {
			t.Errorf("the nodes have %d clients together, want %d", sum, processes)
		}
	})
}
