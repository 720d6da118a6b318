package httpconn

import (
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// sweep closes idle connections until Shutdown.
func (s *Server) sweep() {
	tick := time.NewTicker(max(s.cfg.IdleTimeout/15, 10*time.Millisecond))
	defer tick.Stop()
	reclaim := clock.NextTick(reclaimInterval)
	for {
		select {
		case <-s.stop:
			return
		case <-tick.C:
			s.waiter.sweep(false)
		case <-reclaim:
			reclaim = clock.NextTick(reclaimInterval)
			if s.blocksGRPC() {
				s.waiter.sweep(false)
				s.evictSlowReaders()
			}
		}
	}
}

// turn returns c.turn, which each Resume increments. `watch` compares it later to detect whether c was resumed in
// the meantime.
func (w *waiter) turn(c *Conn) uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return c.turn
}

// stamp records that c starts to wait and no longer has an owner.
func (w *waiter) stamp(c *Conn) {
	w.mu.Lock()
	c.since, c.owner = w.second(), nil
	c.turn++
	w.mu.Unlock()
}

func (w *waiter) second() uint32 { return uint32(w.srv.now() / 1e9) }
