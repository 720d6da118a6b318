package serving

import (
	"context"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// peerReports says when other nodes first and last reported a confirmation that came after this node's checks began to fail.
type peerReports struct{ first, last time.Time }

// appliesTo reports whether the reports are recent, and belong to the same series of failures as a check.
func (p *peerReports) appliesTo(check *finishedCheck) bool {
	return p != nil && !p.first.Before(check.failingSince) && age(p.last) <= recentPeriod
}

// watchPeers asks whether another node is up to date while the checks fail, until ctx ends.
func (c *Confirmer) watchPeers(ctx context.Context) {
	for ctx.Err() == nil {
		check := c.last.Load()
		var next <-chan struct{}
		var again <-chan time.Time
		if c.isFailing(check) {
			c.askPeers(ctx, check)
			again = time.After(retryInterval)
		} else {
			next = check.next
		}
		select {
		case <-ctx.Done():
		case <-next:
		case <-again:
		}
	}
}

// askPeers ignores confirmations from before this node's first failure. When all nodes lose their storage, some have
// been confirmed a little later than others, and that doesn't make them better.
func (c *Confirmer) askPeers(ctx context.Context, check *finishedCheck) {
	since := clock.Mono().Add(-min(age(check.failingSince), recentPeriod))
	if !c.cfg.PeerConfirmed(ctx, since) {
		return
	}
	now := clock.Mono()
	reports := &peerReports{first: now, last: now}
	if before := c.peer.Load(); before.appliesTo(check) {
		reports.first = before.first
	}
	c.peer.Store(reports)
}

// isPeerCurrent requires a failed check that began after the first report. At the end of an outage, one node is always
// confirmed first, and the others must keep serving.
func (c *Confirmer) isPeerCurrent(last *finishedCheck) bool {
	reports := c.peer.Load()
	return c.isFailing(last) && reports.appliesTo(last) && last.began.After(reports.first)
}
