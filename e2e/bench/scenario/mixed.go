package scenario

import (
	"fmt"
	"math/rand/v2"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

const (
	getShare     = 80 // percent
	publishShare = 10 // percent; the rest is listener churn
	staleMD5     = "0123456789abcdef0123456789abcdef"
)

func mixed(e *Env, res *report.Result) error {
	if _, err := e.http.ListenVersion(); err != nil {
		return err
	}
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	ids, _, err := preload(e, s, e.opts.Configs)
	if err != nil {
		return err
	}
	workers := make([]*mixedWorker, e.opts.Concurrency)
	e.runWorkers(res, func(w int) load.Worker {
		workers[w] = &mixedWorker{env: e, store: s, ids: ids, id: w, random: rand.New(rand.NewPCG(2, uint64(w)))}
		return workers[w].do
	})
	for _, w := range workers {
		w.closePoller()
	}
	e.cleanup(len(ids), func(i int) error { return s.remove(i, ids[i]) })
	return nil
}

// mixedWorker is a client that reads, publishes and has one listener.
type mixedWorker struct {
	env    *Env
	store  store
	ids    []string
	id     int
	random *rand.Rand
	poller *openapi.Poller
}

func (w *mixedWorker) do(n int) error {
	id := w.ids[w.random.IntN(len(w.ids))]
	switch dice := w.random.IntN(100); {
	case dice < getShare:
		got, err := w.store.get(w.id, id)
		if err != nil {
			return err
		}
		return payload.BelongsTo(got, id, w.env.opts.Size)
	case dice < getShare+publishShare:
		return w.store.publish(w.id, id, payload.Of(id, n*w.env.opts.Concurrency+w.id, w.env.opts.Size))
	default:
		return w.churn(id)
	}
}

// churn replaces the listener. The first poll has a stale MD5, so the server must respond at once. The second one stays
// open until the next call.
func (w *mixedWorker) churn(id string) error {
	w.closePoller()
	p, err := w.env.http.DialPoller()
	if err != nil {
		return err
	}
	w.poller = p
	if err := p.Send(id, staleMD5); err != nil {
		return err
	}
	changed, err := p.Receive(id)
	if err != nil {
		return err
	}
	if !changed {
		return fmt.Errorf("no change returned for a stale MD5 of %s", id)
	}
	got, err := w.store.get(w.id, id)
	if err != nil {
		return err
	}
	return p.Send(id, payload.MD5(got))
}

func (w *mixedWorker) closePoller() {
	if w.poller != nil {
		w.poller.Close()
		w.poller = nil
	}
}
