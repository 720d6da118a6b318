package app

import (
	"time"

	"github.com/nacre-server/nacre/server/base/health"
)

// trackOpening notes whether this node serves clients now. When it begins to, after its start or after a wait for a
// restore, its clients get health.ReconnectTime to come back. A node without configurations is a first installation, and
// waits for no clients.
func (s *node) trackOpening(isOpen bool) {
	until := s.life.reconnectUntil.Load()
	switch {
	case !isOpen:
		s.life.reconnectUntil.Store(nil)
	case until != nil:
	case s.configs.Stats().Configs == 0:
		s.life.reconnectUntil.CompareAndSwap(nil, new(time.Time))
	default:
		s.life.reconnectUntil.CompareAndSwap(nil, new(s.clock.Now().Add(health.ReconnectTime)))
	}
}

// reconnectWait returns for how much longer this node may lack clients only because they haven't reconnected yet.
func (s *node) reconnectWait() time.Duration {
	if d := s.dataFacts(); d.Excluded != nil || d.ShutOut != nil {
		return 0 // it stays closed until an operator acts, and must not hold up the rollouts of the others
	}
	_ = s.checkOpen() // notices an opening that no request has seen yet
	until := s.life.reconnectUntil.Load()
	if until == nil {
		return health.ReconnectTime
	}
	return max(until.Sub(s.clock.Now()), 0)
}
