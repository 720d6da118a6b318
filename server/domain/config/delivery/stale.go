package delivery

func (s *Session) behindSince(ms int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for e := range s.outbox.All {
		if e.isBehind() && e.sinceMs <= ms {
			return true
		}
	}
	return false
}

// BehindSince returns up to `limit` subscriptions that have been out of date since the given time or earlier. The
// time is in ms since 1970.
func (l *Ledger) BehindSince(ms int64, limit int) (found []Listening) {
	for _, s := range l.pending.AppendTo(nil) {
		if !s.behindSince(ms) {
			continue
		}
		for _, x := range l.listeningsOf(s) {
			if x.State != InSync && x.SinceMs <= ms {
				if found = append(found, x); len(found) >= limit {
					return found
				}
			}
		}
	}
	return found
}
