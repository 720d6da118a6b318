package scenario

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
)

// repollPause is the pause of a client after an unexpected response, for example if the server still has old content in
// a cache.
const repollPause = 50 * time.Millisecond

// pollGroup is a group of clients that long-poll the same configuration.
type pollGroup struct {
	id      string
	md5     atomic.Pointer[string] // MD5 of the content that the clients have
	pollers []*openapi.Poller
	done    sync.WaitGroup
	closing atomic.Bool
	waiting atomic.Int64 // number of clients that have sent a poll in this round
	onError func(error)
}

func newPollGroup(e *Env, id, md5 string, onError func(error)) (*pollGroup, error) {
	g := &pollGroup{id: id, onError: onError}
	g.md5.Store(&md5)
	var err error
	if g.pollers, err = e.pollers(e.opts.Concurrency); err != nil {
		g.close()
		return nil, err
	}
	return g, nil
}

// start starts polling. For each reported change, it calls onChange with the round in which the poll was sent. The
// client polls again once the channel returned by onChange is closed, or after a pause if that channel is nil.
func (g *pollGroup) start(current func() *load.Round, onChange func(i int, sentIn *load.Round, at time.Time) <-chan struct{}) {
	for i, p := range g.pollers {
		g.done.Go(func() {
			var counted *load.Round
			for !g.closing.Load() {
				round := current()
				if err := p.Send(g.id, *g.md5.Load()); err != nil {
					g.reconnect(p, err)
					continue
				}
				if round != counted {
					counted = round
					g.waiting.Add(1)
				}
				changed, err := p.Receive(g.id)
				switch {
				case err != nil:
					g.reconnect(p, err)
				case changed:
					if next := onChange(i, round, time.Now()); next != nil {
						<-next
					} else {
						time.Sleep(repollPause)
					}
				}
			}
		})
	}
}

// reconnect reports a lost connection and replaces it.
func (g *pollGroup) reconnect(p *openapi.Poller, err error) {
	if g.closing.Load() {
		return
	}
	g.onError(err)
	time.Sleep(repollPause)
	_ = p.Redial()
}

// waitUntilPolling blocks until all clients have sent a poll or the timeout expires. It then sleeps for `wait`.
func (g *pollGroup) waitUntilPolling(wait, timeout time.Duration) {
	for deadline := time.Now().Add(timeout); g.waiting.Load() < int64(len(g.pollers)) && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(wait)
}

func (g *pollGroup) close() {
	g.closing.Store(true)
	for _, p := range g.pollers {
		if p != nil {
			p.Close()
		}
	}
	g.done.Wait()
}
