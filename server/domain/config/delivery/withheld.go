package delivery

import (
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
)

// IsEstablished reports whether the client listens for k, and can't have a newer content than this node.
func (s *Session) IsEstablished(k config.Key) bool {
	e := s.lockAndFind(k)
	defer s.mu.Unlock()
	return e != nil && !s.ledger.withholds(e)
}

// noteWithheld records that a change is withheld from now on. One time serves all subscriptions, because changes are only
// withheld while confirmations fail.
func (l *Ledger) noteWithheld() {
	for {
		before := l.withheldAt.Load()
		if l.withheldAt.CompareAndSwap(before, l.mono()) {
			return
		}
	}
}

// withholds reports whether e still waits for the node to confirm that it is up to date. The session must be locked.
func (l *Ledger) withholds(e *entry) bool {
	if e.flags&withheld != 0 && l.cfg.IsConfirmedSince(l.epoch.Add(time.Duration(l.withheldAt.Load()))) {
		e.flags &^= withheld
	}
	return e.flags&withheld != 0
}
