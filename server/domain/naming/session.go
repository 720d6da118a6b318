package naming

import (
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/outbox"
)

// Notifier is called when pushes of a session are due. Notify must not block, and must make sure that
// Session.TakePending is called soon. It runs on the registry's goroutine, and may be called once more while the
// session is being closed.
type Notifier interface{ Notify() }

// Push is a view of a service that must be sent to a client.
type Push struct {
	View *View
	// Attempt counts how often this view was sent to the client, beginning with 1.
	Attempt int
}

// A view that the client does not acknowledge is sent again after ackTimeout, or after udpRetryDelay over
// UDP. If the client refused the view, it is sent again after refusedRetryDelay. Over UDP, a view is sent at
// most udpAttempts times, because UDP clients also poll every ten seconds.
const (
	ackTimeout        = 5 * time.Second
	refusedRetryDelay = time.Second
	udpRetryDelay     = 2 * time.Second
	udpAttempts       = 3
	// withheldRetryDelay is the delay after which a client's permission is checked again, if a view was
	// withheld because the permission was missing.
	withheldRetryDelay = time.Second
)

// subscription is a client's subscription to a service. The service's lock guards the index `at`, and the session's
// lock guards all other fields. Changing `clusters` or `sentRevision` requires both locks.
type subscription struct {
	outbox.Delivery[*subscription] // RetryAt is in registry time

	service      *service
	session      *Session
	clusters     string
	view         *View  // the view to send; nil unless the delivery is pending
	sentRevision uint64 // the revision of the view that was last sent
	sinceMs      int64
	at           int32
}

func (x *subscription) Key() Key { return x.service.key }

// Subscribe returns the enabled instances of a service in the given clusters, and from then on pushes each
// change to the client. Subscribing again replaces the clusters. It returns an Invalid fault if a name is
// invalid, a Limited fault if a limit is reached, and an Unavailable fault after Close.
func (c *Session) Subscribe(k Key, clusters string) (*View, error) {
	if err := checkKey(&k); err != nil {
		return nil, err
	}
	if n := len(clusters); n > maxClusterList {
		return nil, fault.New(fault.Invalid, "the list of clusters has %d characters, at most %d are allowed", n, maxClusterList).WithCode(CodeCluster)
	}
	r := c.registry
	s, err := r.getOrCreateLocked(&k, false)
	if err != nil {
		return nil, err
	}
	defer r.release(s)
	// The client may have a list of another node from before it connected.
	seenMs := max(c.client.ConnectedMs, r.remoteRefMs.Load())
	v := s.viewNewerThan(seenMs, viewKey{clusters: clusters, labels: s.labels(c.client.Labels)})
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return nil, fault.New(fault.Unavailable, "the client is disconnected").WithCode(CodeGone)
	}
	x, exists := c.subs.Find(k)
	if !exists {
		if n := c.subs.Len(); n >= r.cfg.MaxSubscribed {
			return nil, fault.New(fault.Limited, "client %s is subscribed to %d services, the maximum (setting max-subscriptions-per-client)", c.client.ID, n).WithCode(CodeLimit)
		}
		if n := r.counts.subscriptions.Add(1); n > r.cfg.MaxSubscriptions {
			r.counts.subscriptions.Add(-1)
			return nil, fault.New(fault.Limited, "limit of %d subscriptions to services reached (setting max-subscriptions)", n-1).WithCode(CodeLimit)
		}
		x = &subscription{service: s, session: c, at: int32(len(s.subs)), sinceMs: r.wall()}
		s.subs = append(s.subs, x)
		c.subs.Add(x)
	}
	x.clusters = v.Clusters
	c.clearPending(x)
	x.sentRevision, x.Attempts = v.Revision, 0
	return v, nil
}

// Subscribes reports whether the client subscribes to a service with exactly this list of clusters.
func (c *Session) Subscribes(k Key, clusters string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	x, exists := c.subs.Find(k)
	return exists && x.clusters == clusters
}

// noRevision is a revision that no view has.
const noRevision = ^uint64(0)

// PushCurrent pushes the current view to the client, even if Subscribe has just returned it. Java clients need
// this after a reconnect: they subscribe again, but ignore the response.
func (c *Session) PushCurrent(k Key) {
	s := c.registry.lock(&k)
	if s == nil {
		return
	}
	defer c.registry.release(s)
	c.mu.Lock()
	x, exists := c.subs.Find(k)
	if exists {
		x.sentRevision = noRevision
	}
	c.mu.Unlock()
	if exists && !s.dirty {
		s.dirty = true
		s.registry.dirty.add(s)
	}
}

// Unsubscribe ends a subscription, and reports whether there was one.
func (c *Session) Unsubscribe(k Key) bool {
	s := c.registry.lock(&k)
	if s == nil {
		return false
	}
	defer c.registry.release(s)
	c.mu.Lock()
	x, exists := c.subs.Find(k)
	if exists {
		c.clearPending(x)
		c.subs.Remove(k)
	}
	c.mu.Unlock()
	if exists {
		s.unsubscribe(x)
	}
	return exists
}

// unsubscribe removes a subscription that its session no longer has. The caller holds s.mu.
func (s *service) unsubscribe(x *subscription) {
	last := len(s.subs) - 1
	s.subs[x.at] = s.subs[last]
	s.subs[x.at].at = x.at
	s.subs[last] = nil
	s.subs = s.subs[:last]
	if cap(s.subs) > 64 && last < cap(s.subs)/4 {
		s.subs = slices.Clone(s.subs)
	}
	s.registry.counts.subscriptions.Add(-1)
}

// setPending makes v the pending view of x, and reports whether the client must be notified. The caller holds
// the locks of the service and the session.
func (c *Session) setPending(x *subscription, v *View) bool {
	switch {
	case x.view == nil && x.sentRevision == v.Revision, x.view != nil && x.view.Revision == v.Revision:
		return false
	case x.view == nil:
		if c.registry.pendingSessions.Add(c) {
			c.registry.wakeRun()
		}
	case !x.Waiting():
		x.view, x.Attempts = v, 0
		return false // the client was notified already, and TakePending will return the newer view
	}
	x.view, x.Attempts = v, 0
	c.outbox.MarkReady(x)
	return true
}

// clearPending clears the pending view of x. The caller holds c.mu.
func (c *Session) clearPending(x *subscription) {
	if x.view == nil {
		return
	}
	x.view = nil
	c.outbox.Remove(x)
	if c.outbox.Empty() {
		c.registry.pendingSessions.Remove(c)
	}
}

// SetPushFilter sets the function that returns a view as the client may see it: the view itself, a result of View.WithHosts, or nil
// if the client may not read the service. TakePending withholds such views, which stay pending. The filter must not block or take a
// lock of the registry.
func (c *Session) SetPushFilter(filter func(*View) *View) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.filter = filter
}

// TakePending appends up to `limit` due views to dst, and marks them as sent. The caller must call Acked or
// PushFailed for each of these views. If TakePending appends no view, none is due.
func (c *Session) TakePending(dst []Push, limit int) []Push {
	r := c.registry
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.outbox.Next() == nil {
		return dst
	}
	now, wall := r.mono(), r.wall()
	wait := ackTimeout
	if c.client.Kind == UDPClient {
		wait = udpRetryDelay
	}
	for x := c.outbox.Next(); x != nil && limit > 0; x = c.outbox.Next() {
		view := x.view
		if c.filter != nil {
			view = c.filter(view)
		}
		if view == nil {
			c.outbox.Postpone(x, now+int64(withheldRetryDelay))
			continue
		}
		limit--
		x.sentRevision = x.view.Revision
		c.outbox.MarkSent(x, wall, now+int64(wait), &r.counts.Counters)
		dst = append(dst, Push{View: view, Attempt: int(x.Attempts)})
	}
	return dst
}

// Requeue puts back views from the last TakePending that were not sent, because the client has not read
// earlier ones yet. The next TakePending returns them first.
func (c *Session) Requeue(views []Push) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range slices.Backward(views) {
		if x := c.waitingFor(p.View); x != nil {
			c.outbox.UndoSent(x, &c.registry.counts.Counters)
		}
	}
}

// waitingFor returns the subscription that is waiting for the result of pushing v. It returns nil if a newer view
// or a retry is pending instead. The caller holds c.mu.
func (c *Session) waitingFor(v *View) *subscription {
	if x, exists := c.subs.Find(v.Key); exists && v.isFrom(x.view) && x.Waiting() {
		return x
	}
	return nil
}

// Acked records that the client acknowledged a push.
func (c *Session) Acked(v *View) { c.completePush(v, true) }

// PushFailed records that the client refused a push, did not answer in time, or could not be reached. The latest
// view is sent again after a second.
func (c *Session) PushFailed(v *View) { c.completePush(v, false) }

// DropPending drops a pending view that can't be sent to the client. The client gets the next view when the service
// changes again.
func (c *Session) DropPending(v *View) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if x, exists := c.subs.Find(v.Key); exists && v.isFrom(x.view) {
		c.clearPending(x)
	}
}

func (c *Session) completePush(v *View, ok bool) {
	r := c.registry
	if ok {
		r.counts.Acks.Add(1)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	x := c.waitingFor(v)
	if x == nil {
		return
	}
	if !ok {
		x.RetryAt = r.mono() + int64(refusedRetryDelay)
		return
	}
	x.AckedMs = r.wall()
	elapsed := max(x.AckedMs-x.PushedMs, 0)
	r.counts.acked(elapsed)
	if r.cfg.Acked != nil {
		r.cfg.Acked(time.Duration(elapsed) * time.Millisecond)
	}
	c.clearPending(x)
}

// requeueUnacknowledged marks pushes that were not acknowledged in time as ready. It reports whether
// TakePending has views to return.
func (c *Session) requeueUnacknowledged(now int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for x := range c.outbox.All {
		switch {
		case !x.Overdue(now):
		case c.client.Kind == UDPClient && x.Attempts >= udpAttempts:
			c.clearPending(x)
		default:
			c.outbox.MarkReady(x)
		}
	}
	return c.outbox.Next() != nil
}

// Each push has the whole list, so a deployment costs instances × subscribers × pushes. After a push, a service therefore
// pauses for each instance that was sent to a subscriber. Below 16,000 of them, that is less than the default Config.Delay.
// At about 330 bytes per instance, the pushes of one service then take less than half of a gigabit link.
const (
	pausePerInstance = 6 * time.Microsecond
	maxPause         = time.Second
)

// updateSubscribers computes the current views for the subscribers of s. It appends the sessions that must be
// notified to the given slice.
func (s *service) updateSubscribers(notified []*Session, now int64) []*Session {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now < s.pausedUntil {
		s.registry.dirty.add(s)
		return notified
	}
	s.dirty = false
	if s.dropped {
		return notified
	}
	var last *View
	var pause time.Duration
	for _, x := range s.subs {
		c := x.session
		if last == nil || len(s.selector) > 0 || last.Clusters != x.clusters {
			last = s.view(viewKey{clusters: x.clusters, labels: s.labels(c.client.Labels)})
		}
		c.mu.Lock()
		if failpoint.Inject("bug/dropped-update") == nil && c.notifier != nil && !c.closed && c.setPending(x, last) {
			notified = append(notified, c)
			pause += time.Duration(len(last.Hosts)) * pausePerInstance
		}
		c.mu.Unlock()
	}
	if pause > s.registry.cfg.Delay {
		s.pausedUntil = now + int64(min(pause, maxPause))
	}
	return notified
}
