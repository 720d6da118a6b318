package load

import (
	"context"
	"sync"
	"time"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

// probeInterval is the pause between two checks of all nodes.
const probeInterval = 250 * time.Millisecond

// runProbes checks all nodes as a load balancer does.
func (w *World) runProbes(ctx context.Context) {
	for ctx.Err() == nil {
		if p := w.probe(ctx); ctx.Err() == nil {
			w.rec.Record(history.Entry{Probe: p})
		}
		pause(ctx, probeInterval)
	}
}

func (w *World) probe(ctx context.Context) *history.Probe {
	p := &history.Probe{Call: w.rec.Now()}
	var mu sync.Mutex
	var asking sync.WaitGroup
	ask := func(id int, check func(context.Context) error, passed *[]int) {
		asking.Go(func() {
			if check(ctx) == nil {
				mu.Lock()
				defer mu.Unlock()
				*passed = append(*passed, id)
			}
		})
	}
	for _, id := range w.lab.IDs() {
		if node := w.lab.Node(id); node != nil {
			ask(id, node.Ready, &p.Ready)
			ask(id, node.Readable, &p.Readable)
		}
	}
	asking.Wait()
	p.Return = w.rec.Now()
	return p
}
