package delivery

import (
	"context"
	"sync"
	"time"
)

const (
	// scanInterval is the interval between scans for due retries. It is also the maximum delay of a retry.
	scanInterval = 250 * time.Millisecond
	// behindReportDelayMs is how long a client can be out of date before this is reported. For a client that
	// was never in sync, initialReportDelayMs applies instead.
	behindReportDelayMs, initialReportDelayMs = 1_000, 10_000
	// Retries and reports are postponed by graceEach for each pending change across all clients, up to maxGrace. A
	// large fleet needs seconds to fetch a change, and retries would slow it down further.
	graceEach, maxGrace = 200 * time.Microsecond, 20 * time.Second
	// A client is looping after loopThreshold listen requests with the same wrong MD5, each within
	// loopMaxGapMs of the previous one. It no longer counts as looping when it hasn't sent a listen request
	// for loopTimeoutMs.
	loopMaxGapMs, loopThreshold, loopTimeoutMs = 30_000, 3, 60_000
)

// Run retries notifications that clients did not confirm, reports clients that are out of date, and removes
// clients that stopped polling, until ctx ends. Call it once. It sleeps while no changes are pending and no
// polling client is idle.
func (l *Ledger) Run(ctx context.Context) error {
	defer close(l.stopped)
	var comparing sync.WaitGroup
	defer comparing.Wait()
	comparing.Go(func() { l.compareOnDemand(ctx) })
	timer := time.NewTimer(scanInterval)
	defer timer.Stop()
	var batch []*Session
	for {
		batch = l.scan(batch)
		idle := l.pending.Len() == 0 && l.pollClients.empty()
		var tick <-chan time.Time
		if !idle {
			timer.Reset(max(scanInterval, l.grace()/10)) // scanning a large backlog is expensive
			tick = timer.C
		}
		wake := l.wake
		if !idle {
			wake = nil // the timer ends the wait
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick:
		case <-wake:
		}
	}
}

// grace returns how long retries and reports are postponed. It is rounded down to scanInterval, so it is 0 below
// 1,250 pending changes.
func (l *Ledger) grace() time.Duration {
	return min(time.Duration(l.behind.Load())*graceEach, maxGrace).Truncate(scanInterval)
}

// scan checks all sessions with pending changes and all idle polling clients once. It uses batch as a buffer
// and returns it empty, for the next call.
func (l *Ledger) scan(batch []*Session) []*Session {
	now, wall := l.mono(), l.wall()
	grace := l.grace()
	batch = l.pending.AppendTo(batch[:0])
	for i, s := range batch {
		if s.requeueOverdue(now-int64(grace), wall-grace.Milliseconds()) {
			s.notifier.Notify()
		}
		batch[i] = nil
	}
	l.pollClients.expire(now)
	l.events.flush(l)
	if cap(batch) > 1024 && len(batch) < cap(batch)/4 {
		return nil
	}
	return batch[:0]
}

// requeueOverdue marks notifications that are due for a retry as ready, and reports subscriptions
// that have been out of date for too long. It returns whether TakePending has changes to return.
func (s *Session) requeueOverdue(now, wall int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return false
	}
	for e := range s.outbox.All {
		s.reportBehind(e, wall)
		if s.notifier != nil && e.Overdue(now) {
			s.outbox.MarkReady(e)
		}
	}
	return s.outbox.Next() != nil
}

func (s *Session) reportBehind(e *entry, wall int64) {
	after := int64(initialReportDelayMs)
	if e.flags&wasInSync != 0 {
		after = behindReportDelayMs
	}
	if e.isSuperseded() || wall-e.sinceMs < after {
		return
	}
	if s.pollClient != nil && !s.polling && s.ledger.awaitsComparison(e.sinceMs+after) {
		return
	}
	if e.flags&reported != 0 {
		return
	}
	e.flags |= reported
	kind := ClientBehind
	if e.loops >= loopThreshold {
		kind = ClientLooping
	}
	s.ledger.events.add(s.ledger, Event{Kind: kind, Client: s.describe(), Key: e.topic.key, Revision: e.revision, MD5: e.md5})
}
