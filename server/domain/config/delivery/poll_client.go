package delivery

import (
	"hash/maphash"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Poller describes the sender of a poll. Polling clients have no ID and are connected only during a poll.
type Poller struct {
	// IP is the address of the client, Port the port of its socket. The ledger stores IP without copying it.
	IP   string
	Port uint16
	// App, SDK, Tag and Tenant are as in Client.
	App, SDK, Tag, Tenant string
}

const (
	// pollClientTimeout is how long the state of a client is kept after the response to its last poll. If the
	// client closed the connection during the poll, or has deregistered its last instance, disconnectedTimeout applies instead.
	pollClientTimeout, disconnectedTimeout = 60 * time.Second, 10 * time.Second
	// maxSharedClients is the maximum size of pollClientTable.sharedClients.
	maxSharedClients = 10_000
	// maxKeyComparisons limits the search for an idle client that shares a key with a poll. It is both the maximum
	// number of keys compared per client and the number of idle clients above which the search is skipped.
	maxKeyComparisons = 64
)

// pollIDPrefix is the prefix of the IDs of polling clients.
const pollIDPrefix = "poll_"

// IsPollClient reports whether id belongs to a polling client.
func IsPollClient(id string) bool { return strings.HasPrefix(id, pollIDPrefix) }

// PollClient is the state of a polling client. It is kept between polls. A poll reuses the state of an idle client
// that has the same address, application, library, tag and tenant, and either the same port or the same set of
// keys. If few clients are idle, one shared key is enough.
type PollClient struct {
	Session
	waiter      Waiter // the waiting poll; guarded by the session
	number      uint64
	connectedMs int64
	keySet      uint64
	// earlier is a recent poll before the last one, which can show that another process polled at the same time. It is
	// guarded by the table.
	earlier struct{ began, ended stamp }
	port    uint16 // written with the table and the session locked
	// The low bits of two times, which fit beside the port: the end of the last poll, in units of endedUnitMs, and that of
	// the last poll that the client broke off, in ms and 0 for none. They are guarded by the session.
	ended uint16
	left  uint32
	idle  *idleState // guarded by the table, like keySet
}

// idleState is the state that a PollClient has only between two polls: its positions in pollClientTable, and
// when it expires.
type idleState struct {
	index            int // index in pollClientTable.idle
	identity         uint64
	prevSet, nextSet *PollClient
	since, expiresAt int64 // when the client became idle and when it expires, on the clock of Ledger.mono
	processes        int   // see Verdict.Processes
}

type pollClientTable struct {
	ledger        *Ledger
	mu            sync.Mutex
	lastNumber    uint64 // number of the latest client
	sharedClients map[Poller]*Client
	idle          []*PollClient
	byPort        map[portKey]*PollClient
	byKeySet      map[setKey]*PollClient // head of a list linked by nextSet
	// nextStopCheck is the earliest time, on the clock of Ledger.mono, at which Config.Stopped may be called again to
	// find clients that have shut down. Only the method expire uses this field.
	nextStopCheck int64
}

type (
	portKey struct {
		ident uint64
		port  uint16
	}
	setKey struct{ ident, set uint64 }
)

func (t *pollClientTable) init(l *Ledger) {
	t.ledger, t.lastNumber = l, uint64(l.wall())*1000
	t.sharedClients, t.byPort, t.byKeySet = make(map[Poller]*Client), make(map[portKey]*PollClient), make(map[setKey]*PollClient)
}

// Waiter is a waiting poll. Fire is called at most once, when one of the poll's keys changes. It runs on the
// goroutine that applies commands, and must not block.
type Waiter interface{ Fire(key config.Key) }

// Poll handles a poll: it records the MD5s that the client has. It returns the client's state and the indexes
// in ws of the keys whose content the client must read again. The caller then either responds or calls Wait,
// and must call EndPoll when the poll ends. If there are too many subscriptions, Poll returns a Limited
// fault.
func (l *Ledger) Poll(p Poller, ws []Watch) (client *PollClient, changed []int, err error) {
	ident := l.identityOf(p)
	set := uint64(0)
	for i := range ws {
		set += maphash.Comparable(l.seed, ws[i].Key)
	}
	s, made := l.pollClients.acquire(p, ident, set, ws)
	if made {
		l.sessions.add(&s.Session)
		l.events.add(l, Event{Kind: ClientConnected, Client: s.describe()})
	}
	for i := range ws {
		differs, err := s.listen(&ws[i])
		if err != nil {
			s.Close()
			return nil, nil, err
		}
		if differs {
			changed = append(changed, i)
		}
	}
	if s.entries.Len() > len(ws) {
		s.retainKeys(ws)
	}
	l.events.flush(l)
	return s, changed, nil
}

// identityOf returns a hash of all that describes a poller, except its port.
func (l *Ledger) identityOf(p Poller) uint64 {
	p.Port = 0
	return maphash.Comparable(l.seed, p)
}

// poller returns the sender of the client's polls, without a port.
func (s *PollClient) poller() Poller {
	return Poller{IP: s.ip, App: s.client.App, SDK: s.client.SDK, Tag: s.client.Tag, Tenant: s.client.Tenant}
}

// retainKeys stops listening for all keys that are not in ws.
func (s *PollClient) retainKeys(ws []Watch) {
	kept := make(map[config.Key]struct{}, len(ws))
	for i := range ws {
		kept[ws[i].Key] = struct{}{}
	}
	var gone []config.Key
	s.mu.Lock()
	for _, e := range s.entries.Items() {
		if _, ok := kept[e.topic.key]; !ok {
			gone = append(gone, e.topic.key)
		}
	}
	s.mu.Unlock()
	s.Unlisten(gone)
}

// Wait registers w to be notified of the first change. If keys have already changed since Poll, it returns
// them instead and does not register w.
func (s *PollClient) Wait(w Waiter) (changed []config.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for e := range s.outbox.All {
		changed = append(changed, e.topic.key)
	}
	if len(changed) == 0 {
		s.waiter = w
		s.ledger.waitingPolls.Add(1)
		s.ledger.waitingKeys.Add(int64(s.entries.Len()))
	}
	return changed
}

// stopWaiting removes and returns the waiting poll, nil if there is none. The session must be locked.
func (s *PollClient) stopWaiting() (w Waiter) {
	if w, s.waiter = s.waiter, nil; w != nil {
		s.ledger.waitingPolls.Add(-1)
		s.ledger.waitingKeys.Add(-int64(s.entries.Len()))
	}
	return w
}

// notifyWaiter notifies the waiting poll, if any, that k changed.
func (s *PollClient) notifyWaiter(k config.Key) {
	s.mu.Lock()
	w := s.stopWaiting()
	s.mu.Unlock()
	if w != nil {
		w.Fire(k)
	}
}

// WaitingPolls returns the number of waiting polls and the total number of their keys.
func (l *Ledger) WaitingPolls() (polls, keys int64) {
	return l.waitingPolls.Load(), l.waitingKeys.Load()
}

// EndPoll ends the poll. `left` means that the client closed its connection while waiting. The PollClient must not
// be used afterwards.
func (s *PollClient) EndPoll(left bool) {
	s.mu.Lock()
	now := s.ledger.wall()
	if s.polling, s.ended = false, uint16(now/endedUnitMs); left { //nolint:gosec // only the low bits are kept
		s.left = max(uint32(now), 1) //nolint:gosec // the same
	}
	s.stopWaiting()
	s.mu.Unlock()
	away := pollClientTimeout
	if left {
		away = disconnectedTimeout
	}
	s.ledger.pollClients.addIdle(s, s.ledger.mono()+int64(away))
	s.ledger.wakeRun()
}

// acquire returns the idle client that a poll belongs to, or creates one. `made` reports whether the client is new.
func (t *pollClientTable) acquire(p Poller, ident, set uint64, ws []Watch) (s *PollClient, made bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s = t.byPort[portKey{ident, p.Port}]
	if s == nil {
		s = t.byKeySet[setKey{ident, set}]
	}
	if s == nil && len(t.idle) <= maxKeyComparisons {
		for _, x := range t.idle {
			if x.idle.identity == ident && x.listensForAny(ws) {
				s = x
				break
			}
		}
	}
	if made = s == nil; made {
		t.lastNumber++
		s = &PollClient{number: t.lastNumber, connectedMs: t.ledger.wall()}
		s.Session = Session{ledger: t.ledger, client: t.sharedClient(p), ip: p.IP, pollClient: s}
	} else {
		s.rememberPoll()
		t.removeIdle(s)
	}
	s.keySet = set
	s.mu.Lock()
	s.port, s.polling = p.Port, true
	s.pollBegan = stampOf(t.ledger.mono()) + 1 // rounded up, so that no poll seems longer than it was
	s.setSuperseded(false)
	s.mu.Unlock()
	return s, made
}

// sharedClient returns a shared Client value. To save memory, all polling clients with the same application,
// library, tag and tenant use the same one.
func (t *pollClientTable) sharedClient(p Poller) *Client {
	key := Poller{App: p.App, SDK: p.SDK, Tag: p.Tag, Tenant: p.Tenant}
	if c := t.sharedClients[key]; c != nil {
		return c
	}
	key = Poller{App: strings.Clone(p.App), SDK: strings.Clone(p.SDK), Tag: strings.Clone(p.Tag), Tenant: strings.Clone(p.Tenant)}
	c := &Client{Transport: HTTP, App: key.App, SDK: key.SDK, Tag: key.Tag, Tenant: key.Tenant}
	if len(t.sharedClients) >= maxSharedClients {
		clear(t.sharedClients) // existing polling clients keep their Client value
	}
	t.sharedClients[key] = c
	return c
}

// listensForAny reports whether s listens for any key in ws. It compares only the first maxKeyComparisons
// keys of each.
func (s *PollClient) listensForAny(ws []Watch) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.entries.Items()[:min(s.entries.Len(), maxKeyComparisons)] {
		if slices.ContainsFunc(ws[:min(len(ws), maxKeyComparisons)], func(w Watch) bool { return w.Key == e.topic.key }) {
			return true
		}
	}
	return false
}

// addIdle makes s available for the next poll of its client. expiry is a time of Ledger.mono.
func (t *pollClientTable) addIdle(s *PollClient, expiry int64) {
	identity := t.ledger.identityOf(s.poller())
	t.mu.Lock()
	defer t.mu.Unlock()
	s.idle = &idleState{index: len(t.idle), identity: identity, since: t.ledger.mono(), expiresAt: expiry}
	t.idle = append(t.idle, s)
	t.byPort[portKey{identity, s.port}] = s
	key := setKey{identity, s.keySet}
	if first := t.byKeySet[key]; first != nil {
		s.idle.nextSet, first.idle.prevSet = first, s
	}
	t.byKeySet[key] = s
}

// removeIdle removes s from the idle clients. The table must be locked.
func (t *pollClientTable) removeIdle(s *PollClient) {
	f := s.idle
	s.idle = nil
	last := len(t.idle) - 1
	t.idle[f.index] = t.idle[last]
	if f.index != last {
		t.idle[f.index].idle.index = f.index
	}
	t.idle[last] = nil
	t.idle = t.idle[:last]
	if k := (portKey{f.identity, s.port}); t.byPort[k] == s {
		delete(t.byPort, k)
	}
	if f.nextSet != nil {
		f.nextSet.idle.prevSet = f.prevSet
	}
	switch key := (setKey{f.identity, s.keySet}); {
	case f.prevSet != nil:
		f.prevSet.idle.nextSet = f.nextSet
	case f.nextSet != nil:
		t.byKeySet[key] = f.nextSet
	default:
		delete(t.byKeySet, key)
	}
	if last == 0 && cap(t.idle) > 1024 { // release the memory: maps never shrink
		t.idle, t.byPort, t.byKeySet = nil, make(map[portKey]*PollClient), make(map[setKey]*PollClient)
	}
}

func (t *pollClientTable) empty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.idle) == 0
}

// isSilent reports whether an idle client has not polled for disconnectedTimeout. The table must be locked.
func (s *PollClient) isSilent(now int64) bool { return now-s.idle.since >= int64(disconnectedTimeout) }

func (s *PollClient) processID() process.ID { return process.ID{IP: s.ip, App: s.client.App} }

// stoppedClients returns the clients that no longer poll and have deregistered their last instance. It checks at most once a second, and
// returns nil in between.
func (t *pollClientTable) stoppedClients(now int64) map[process.ID]bool {
	if t.ledger.cfg.Stopped == nil || now < t.nextStopCheck {
		return nil
	}
	var silent []process.ID
	t.mu.Lock()
	for _, s := range t.idle {
		if s.isSilent(now) {
			silent = append(silent, s.processID())
		}
	}
	t.mu.Unlock()
	if len(silent) == 0 {
		return nil
	}
	t.nextStopCheck = now + int64(time.Second)
	return t.ledger.cfg.Stopped(silent, pollClientTimeout)
}

// expire closes the clients that have not polled for too long.
func (t *pollClientTable) expire(now int64) {
	var gone []*PollClient
	stopped := t.stoppedClients(now)
	t.mu.Lock()
	for i := len(t.idle) - 1; i >= 0; i-- {
		if s := t.idle[i]; s.idle.expiresAt <= now || s.isSilent(now) && stopped[s.processID()] {
			t.removeIdle(s)
			gone = append(gone, s)
		}
	}
	t.mu.Unlock()
	for _, s := range gone {
		s.Close()
	}
}

// describe returns the Client of this session. For a polling client, it adds the ID and the address.
func (s *Session) describe() Client {
	c := *s.client
	if s.pollClient != nil {
		c.ID = pollIDPrefix + strconv.FormatUint(s.pollClient.number, 10)
		c.IP, c.ConnectedMs = s.ip, s.pollClient.connectedMs
		c.Remote = net.JoinHostPort(s.ip, strconv.Itoa(int(s.pollClient.port)))
	}
	return c
}

// endedUnitMs makes PollClient.ended reach back 4 minutes, far longer than an idle client is kept.
const endedUnitMs = 8

// idleMs returns the time since the end of the last poll, 0 if that was after now. The session must be locked.
func (s *PollClient) idleMs(now int64) int64 {
	return max(int64(int16(uint16(now/endedUnitMs)-s.ended)), 0) * endedUnitMs //nolint:gosec // differences of low bits
}

// leftMs returns when the client last broke off a poll, 0 for never. The session must be locked.
func (s *PollClient) leftMs(now int64) int64 {
	if s.left == 0 {
		return 0
	}
	return max(now-int64(uint32(now)-s.left+aheadMs)+aheadMs, 0) //nolint:gosec // differences of low bits
}

// aheadMs is how far a stored time may be after the time of a query, which is read before the session is locked.
const aheadMs = 60_000
