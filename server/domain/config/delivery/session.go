package delivery

import (
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/event"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/keyed"
	"github.com/nacre-server/nacre/server/base/outbox"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

// Watch is one key in a listen request, with the MD5 of the content that the client has.
type Watch struct {
	Key config.Key
	MD5 string
	// NoMD5 means that the client sent no MD5. The key is then always reported as changed, even if the
	// configuration doesn't exist.
	NoMD5 bool
	// Withheld means that the client's content may be newer than this node's. The key isn't reported as changed, and gets
	// no push until Config.IsConfirmedSince allows it.
	Withheld bool
	// Spelling is a code for how the client writes the key's namespace. The ledger returns it in each Push.
	Spelling uint8
}

// Push is a change to send to a client.
type Push struct {
	Key      config.Key
	Revision uint64
	Spelling uint8
	// Attempt is the number of notifications for this revision, including this one.
	Attempt int
}

// Delays before a client is notified again if it hasn't sent a listen request with the expected MD5.
const (
	minRetryDelay   = time.Second
	shortRetryDelay = 5 * time.Second
	maxRetryDelay   = 30 * time.Second
	// shortRetryAttempts is the number of attempts after which the delay is maxRetryDelay.
	shortRetryAttempts = 14
	// ackTimeout is how long sending a push may take. The sender must call Acked or PushFailed before it
	// expires.
	ackTimeout = 10 * time.Second
	// relistenDelay is the delay before a change is pushed to a client that already learned of it from the
	// response to its listen request. Most clients then read the content and listen again at once, so they need
	// no push. Some, such as the Python SDK, wait for a push. They get it before they are reported as out of
	// date.
	relistenDelay = 700 * time.Millisecond
	// permissionRetryDelay is the interval between permission checks for a change that the client may not
	// read.
	permissionRetryDelay = time.Second
)

// Flags of an entry.
const (
	notified   uint8 = 1 << iota // was notified since its last listen request, so its content is unknown
	wasInSync                    // was in sync at least once
	reported                     // reported as out of date
	sawChange                    // was subscribed at the last change
	spared                       // the last change only concerned a canary that doesn't select this client
	withheld                     // see Watch.Withheld
	superseded                   // counts nowhere, because its process has polled elsewhere since; see Verdict.Superseded
	wokePoll                     // its pending change ended a waiting poll
)

// entry is the subscription of one client to one key. Its delivery is pending until the client is confirmed to
// have the expected content. It is guarded by its session, except for topicIndex, which is guarded by the shard
// of the topic.
type entry struct {
	outbox.Delivery[*entry] // RetryAt is on the clock of Ledger.mono

	topic    *topic
	session  *Session
	md5      string // reported by the client
	revision uint64 // the pending revision

	listenedMs, sinceMs int64

	topicIndex int32
	loops      uint8 // consecutive listen requests with the same wrong MD5
	spelling   uint8
	flags      uint8
}

// Key returns the key of e in Session.entries.
func (e *entry) Key() *topic { return e.topic }

// isBehind reports whether e counts as out of date.
func (e *entry) isBehind() bool { return e.Pending() && !e.isSuperseded() }

// maxScannedEntries is the largest number of subscriptions for which lockAndFind uses a linear search.
const maxScannedEntries = 16

// Session is the state of one listening client. Its methods are safe for concurrent use.
type Session struct {
	ledger     *Ledger
	client     *Client
	ip         string
	notifier   Notifier              // nil for a polling client
	canRead    func(config.Key) bool // see SetReadCheck; guarded by mu
	pollClient *PollClient           // nil unless the client polls

	mu      sync.Mutex
	entries keyed.List[*topic, *entry]
	outbox  outbox.Queue[*entry]
	reads   *firstRead

	position    int32 // index in Ledger.sessions, guarded by the lock of that list
	event.Place       // in Ledger.pending
	closed      bool
	polling     bool // a poll is being processed or is waiting
	superseded  bool // see Verdict.Superseded
	hasStarted  bool // see Client.HasStarted
	pollBegan   stamp
}

func (s *Session) ruleClient() canary.Client {
	return canary.Client{IP: s.ip, Tag: s.client.Tag, Labels: s.client.Labels}
}

// Listen handles a listen request: it records the MD5s that the client has, and subscribes the client to new
// keys. It returns the indexes in ws of the keys whose content the client must read again. Any later change
// causes a push, so no change is missed. Listen returns a Limited fault if there are too many subscriptions,
// and an Unavailable fault after Close.
func (s *Session) Listen(ws []Watch) (changed []int, err error) {
	for i := range ws {
		w := &ws[i]
		differs, err := s.listen(w)
		if err != nil {
			return changed, err
		}
		if differs || w.NoMD5 {
			changed = append(changed, i)
		}
	}
	if len(changed) > 0 {
		s.noteEmptyStart(ws)
	}
	s.ledger.events.flush(s.ledger)
	return changed, nil
}

func (s *Session) listen(w *Watch) (differs bool, err error) {
	l, k := s.ledger, w.Key
	sh, hash := l.shard(k)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	t := sh.findOrCreate(l, hash, k)
	s.mu.Lock()
	defer s.mu.Unlock()
	e, exists := s.entries.Find(t)
	if !exists || s.closed {
		if e, err = s.addListening(t); err != nil {
			if len(t.entries) == 0 {
				sh.removeTopic(hash, t)
			}
			return false, err
		}
	}
	e.spelling = w.Spelling
	s.trace("has", k.DataID, shortMD5(w.MD5))
	if e.isSuperseded() {
		l.reinstate(e, w.MD5)
	}
	differs = s.recordListen(e, w.MD5, t.item.MD5For(s.ruleClient()))
	e.flags &^= withheld
	if differs && w.Withheld {
		e.flags = e.flags&^notified | withheld
		l.noteWithheld()
		return false, nil
	}
	return differs, nil
}

// addListening subscribes the client to t. The shard and the session must be locked.
func (s *Session) addListening(t *topic) (*entry, error) {
	l := s.ledger
	if s.closed {
		return nil, fault.New(fault.Unavailable, "the client is gone")
	}
	if n := s.entries.Len(); n >= l.cfg.MaxPerSession {
		return nil, fault.New(fault.Limited, "the client listens for %d keys already, at most %d are allowed for one", n, l.cfg.MaxPerSession)
	}
	if n := l.listenings.Add(1); n > l.cfg.MaxListenings {
		l.listenings.Add(-1)
		return nil, l.limitFault(n - 1)
	}
	e := &entry{topic: t, session: s, topicIndex: int32(len(t.entries))}
	t.entries = append(t.entries, e)
	s.entries.Add(e)
	return e, nil
}

// recordListen records that the client reported md5. It returns whether this differs from `want`, the expected MD5.
// The shard and the session must be locked.
func (s *Session) recordListen(e *entry, md5, want string) (differs bool) {
	t, now := e.topic, s.ledger.wall()
	last := e.listenedMs
	e.listenedMs = now
	if md5 == want {
		e.md5 = want // save memory by sharing the string with the in-memory state
		s.ledger.observeDelivery(e, now)
		s.markInSync(e)
		e.loops, e.flags = 0, e.flags&^(notified|reported|wokePoll)|wasInSync
		return false
	}
	if same := e.md5 == truncateMD5(md5); same && e.revision == t.revision && e.flags&notified != 0 && now-last < loopMaxGapMs {
		if e.loops < 255 {
			e.loops++
		}
	} else {
		e.loops = 1
		if !same {
			e.md5 = strings.Clone(truncateMD5(md5))
		}
	}
	if e.revision != t.revision || !e.Pending() {
		e.Attempts = 0
	}
	s.markPending(e, t.revision, now)
	e.flags |= notified // by the response
	s.outbox.Postpone(e, s.ledger.mono()+int64(relistenRetryDelay(e.Attempts)))
	return true
}

// truncateMD5 limits the length of an MD5 from a client before it is stored. Longer values are invalid
// anyway.
func truncateMD5(md5 string) string { return md5[:min(len(md5), 64)] }

// markPending marks revision as pending for e and schedules its first notification.
func (s *Session) markPending(e *entry, revision uint64, nowMs int64) {
	l := s.ledger
	if !e.Pending() {
		e.sinceMs = nowMs
		if !e.isSuperseded() {
			l.addBehind(e.topic, 1)
		}
		if l.pending.Add(s) {
			l.wakeRun()
		}
	}
	if e.revision != revision {
		e.revision, e.Attempts = revision, 0
	}
	if s.notifier != nil {
		s.outbox.MarkReady(e)
		return
	}
	// Changed notifies a waiting poll; without one, the next poll detects the change. Polls have no retries.
	if s.polling {
		e.flags |= notified
		e.PushedMs = nowMs
	}
	s.outbox.Postpone(e, 0)
}

// markInSync marks e as in sync. The shard of its topic and the session must be locked.
func (s *Session) markInSync(e *entry) {
	if !e.Pending() {
		return
	}
	s.removePending(e)
	t := e.topic
	if e.flags&reported != 0 {
		e.flags &^= reported
		s.ledger.events.add(s.ledger, Event{Kind: ClientInSync, Client: s.describe(), Key: t.key, Revision: e.revision, MD5: e.md5})
	}
	if !e.isSuperseded() {
		s.ledger.addBehind(t, -1)
	}
}

// removePending removes e from the outbox. The session must be locked.
func (s *Session) removePending(e *entry) {
	s.outbox.Remove(e)
	if s.outbox.Empty() {
		s.ledger.pending.Remove(s)
	}
}

// Unlisten stops listening for keys.
func (s *Session) Unlisten(keys []config.Key) {
	l := s.ledger
	for _, k := range keys {
		s.trace("unsubscribes", k.DataID, "")
		sh, hash := l.shard(k)
		sh.mu.Lock()
		if t := sh.find(hash, k); t != nil {
			s.mu.Lock()
			e, _ := s.entries.Find(t)
			if s.closed {
				e = nil // Close removes all entries
			}
			was := false
			if e != nil {
				if was = e.isBehind(); e.Pending() {
					s.removePending(e)
				}
				s.entries.Remove(t)
			}
			s.mu.Unlock()
			if e != nil {
				sh.removeEntry(l, hash, e, was)
			}
		}
		sh.mu.Unlock()
	}
	l.events.flush(l)
}

// Listens reports whether the client listens for k.
func (s *Session) Listens(k config.Key) bool {
	e := s.lockAndFind(k)
	defer s.mu.Unlock()
	return e != nil
}

// SetReadCheck makes TakePending withhold the changes of keys for which canRead returns false. They stay
// pending and are checked again every permissionRetryDelay. canRead must neither block nor call the ledger.
func (s *Session) SetReadCheck(canRead func(config.Key) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.canRead = canRead
}

// TakePending appends up to `most` pending changes to dst and marks them as sent. The caller must call Acked or
// PushFailed for each. If TakePending appends nothing, there are no changes to send now.
func (s *Session) TakePending(dst []Push, most int) []Push {
	l := s.ledger
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.outbox.Next() == nil {
		return dst
	}
	now, wall := l.mono(), l.wall()
	for e := s.outbox.Next(); e != nil && most > 0; e = s.outbox.Next() {
		isForbidden := s.canRead != nil && !s.canRead(e.topic.key)
		if isForbidden || l.withholds(e) {
			s.outbox.Postpone(e, now+int64(permissionRetryDelay))
			continue
		}
		most--
		e.flags |= notified
		s.outbox.MarkSent(e, wall, now+int64(ackTimeout), &l.counts)
		dst = append(dst, Push{Key: e.topic.key, Revision: e.revision, Spelling: e.spelling, Attempt: int(e.Attempts)})
	}
	return dst
}

// Acked records that the client acknowledged a push.
func (s *Session) Acked(k config.Key, revision uint64) { s.recordPushResult(k, revision, true) }

// PushFailed records that a push failed: the client rejected it, did not respond in time, or could not be
// reached.
func (s *Session) PushFailed(k config.Key, revision uint64) { s.recordPushResult(k, revision, false) }

func (s *Session) recordPushResult(k config.Key, revision uint64, ok bool) {
	l := s.ledger
	if ok {
		l.counts.Acks.Add(1)
	}
	e := s.lockAndFind(k)
	defer s.mu.Unlock()
	if e == nil || s.closed {
		return
	}
	if ok {
		e.AckedMs = l.wall()
		if l.cfg.Acked != nil && e.revision == revision {
			l.cfg.Acked(time.Duration(max(e.AckedMs-e.PushedMs, 0)) * time.Millisecond)
		}
	}
	if e.Waiting() && e.revision == revision && s.notifier != nil {
		e.RetryAt = l.mono() + int64(retryDelay(e.Attempts))
	}
}

// lockAndFind locks the session and returns its subscription to k, or nil. Sessions with few subscriptions don't
// lock the key's shard. This avoids lock contention when many clients acknowledge the same change.
func (s *Session) lockAndFind(k config.Key) *entry {
	s.mu.Lock()
	if s.entries.Len() <= maxScannedEntries {
		for _, e := range s.entries.Items() {
			if e.topic.key == k {
				return e
			}
		}
		return nil
	}
	s.mu.Unlock()
	sh, hash := s.ledger.shard(k)
	sh.mu.Lock()
	t := sh.find(hash, k)
	sh.mu.Unlock()
	s.mu.Lock()
	e, _ := s.entries.Find(t)
	return e
}

// relistenRetryDelay returns the delay after attempt n for a client that listened again with an old MD5.
func relistenRetryDelay(n uint16) time.Duration {
	if n <= 1 {
		return relistenDelay
	}
	return retryDelay(n)
}

// retryDelay returns the delay after attempt n: 1 s, 2 s, 4 s, then 5 s for about a minute, then 30 s. The
// many short delays are for SDKs with a race condition: they acknowledge a push but then don't listen again.
func retryDelay(n uint16) time.Duration {
	if n > shortRetryAttempts {
		return maxRetryDelay
	}
	return min(minRetryDelay<<max(int(n)-1, 0), shortRetryDelay)
}

// Close ends the session after the client disconnected.
func (s *Session) Close() {
	l := s.ledger
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	s.closed = true
	s.setSuperseded(false)
	s.trace("disconnects", "", "")
	s.recordVisit()
	l.pending.Remove(s)
	s.mu.Unlock()
	// No other goroutine modifies the entries of a closed session.
	for _, e := range s.entries.Items() {
		sh, hash := l.shard(e.topic.key)
		sh.mu.Lock()
		sh.removeEntry(l, hash, e, e.isBehind())
		sh.mu.Unlock()
	}
	s.mu.Lock()
	s.entries, s.outbox = keyed.List[*topic, *entry]{}, outbox.Queue[*entry]{}
	s.mu.Unlock()
	l.sessions.remove(s)
	l.events.add(l, Event{Kind: ClientGone, Client: s.describe()})
	l.events.flush(l)
}
