// Package feed is the change feed of a node. It keeps numbered events in a bounded ring, so that a reader can
// resume from the last number that it received.
package feed

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
)

// Kind is the kind of an event.
type Kind string

// The kinds of events.
const (
	ConfigPublished Kind = "config.published"
	ConfigRemoved   Kind = "config.removed"
	// GrayStarted means that a canary release was created, GrayChanged that its content changed, GrayEnded that
	// it ended.
	GrayStarted Kind = "gray.started"
	GrayChanged Kind = "gray.changed"
	GrayEnded   Kind = "gray.ended"
	// ConfigInSync means that all listeners of a configuration have the published version.
	ConfigInSync    Kind = "config.inSync"
	ClientConnected Kind = "client.connected"
	ClientGone      Kind = "client.gone"
	// ClientBehind means that a client did not acknowledge a change within a second. ClientLooping means that
	// it keeps asking with a wrong MD5. ClientInSync means that a client in one of these states is in sync
	// again.
	ClientBehind  Kind = "client.behind"
	ClientLooping Kind = "client.looping"
	ClientInSync  Kind = "client.inSync"
	ServerState   Kind = "server.state"
	// For NamespaceCreated, NamespaceChanged and NamespaceRemoved, Text contains the namespace's name.
	NamespaceCreated Kind = "namespace.created"
	NamespaceChanged Kind = "namespace.changed"
	NamespaceRemoved Kind = "namespace.removed"

	// ServiceAppeared means that a service got its first instance, ServiceGone that it lost its last one.
	// ServiceDescribed means that the settings of a service changed, ServiceRemoved that the service was
	// removed.
	ServiceAppeared  Kind = "service.appeared"
	ServiceGone      Kind = "service.gone"
	ServiceDescribed Kind = "service.described"
	ServiceRemoved   Kind = "service.removed"
	// InstanceUp means that an instance was registered or became healthy, InstanceDown that it became
	// unhealthy, InstanceOverridden that its operator override changed.
	InstanceUp         Kind = "instance.up"
	InstanceDown       Kind = "instance.down"
	InstanceChanged    Kind = "instance.changed"
	InstanceRemoved    Kind = "instance.removed"
	InstanceOverridden Kind = "instance.overridden"

	// LockExpired means that the lease of a lock ran out. The Text of lock events is the current or last
	// holder. When locks are acquired and released very often, only some of these events are recorded.
	LockAcquired Kind = "lock.acquired"
	LockReleased Kind = "lock.released"
	LockExpired  Kind = "lock.expired"

	// In approval request events, Request is the request's number, Author its author, and Text the comment or
	// reason. The events refer to the request's first configuration. RequestFailed is also used if a configuration
	// has changed since the request was made.
	RequestOpened    Kind = "request.opened"
	RequestCommented Kind = "request.commented"
	RequestApproved  Kind = "request.approved"
	RequestRejected  Kind = "request.rejected"
	RequestWithdrawn Kind = "request.withdrawn"
	RequestScheduled Kind = "request.scheduled"
	RequestPublished Kind = "request.published"
	RequestFailed    Kind = "request.failed"

	// The events of a guarded rollout refer to its first configuration, and Text is the reason. RolloutRunning means that
	// a step has started or resumed.
	RolloutRunning    Kind = "rollout.running"
	RolloutPaused     Kind = "rollout.paused"
	RolloutCompleted  Kind = "rollout.completed"
	RolloutRolledBack Kind = "rollout.rolledBack"
	RolloutStopped    Kind = "rollout.stopped"

	// An incident is the failure of at least half of the instances of a service.
	IncidentStarted Kind = "incident.started"
	IncidentEnded   Kind = "incident.ended"
)

// Kinds has all kinds of events.
var Kinds = []Kind{
	ConfigPublished, ConfigRemoved, GrayStarted, GrayChanged, GrayEnded, ConfigInSync,
	ClientConnected, ClientGone, ClientBehind, ClientLooping, ClientInSync, ServerState,
	NamespaceCreated, NamespaceChanged, NamespaceRemoved,
	ServiceAppeared, ServiceGone, ServiceDescribed, ServiceRemoved,
	InstanceUp, InstanceDown, InstanceChanged, InstanceRemoved, InstanceOverridden,
	LockAcquired, LockReleased, LockExpired,
	RequestOpened, RequestCommented, RequestApproved, RequestRejected, RequestWithdrawn, RequestScheduled, RequestPublished, RequestFailed,
	RolloutRunning, RolloutPaused, RolloutCompleted, RolloutRolledBack, RolloutStopped, IncidentStarted, IncidentEnded,
}

// Event is an entry of the feed. Fields that its kind does not use are zero.
type Event struct {
	Seq  uint64 `json:"seq" doc:"number of the event; consecutive in the feed of one node, and 1 for a change that is read from the history"`
	AtMs int64  `json:"atMs" doc:"time of the event, in ms since 1970"`
	Kind Kind   `json:"kind" doc:"name of the event, such as config.published"`

	Namespace string `json:"namespace,omitempty" doc:"namespace ID"`
	Group     string `json:"group,omitempty"`
	DataID    string `json:"dataId,omitempty"`
	Revision  uint64 `json:"revision,omitempty"`
	Position  string `json:"position,omitempty" doc:"place of a change of a configuration in the feed, the same on all nodes"`
	// MD5 isn't the digest of the content, because that would confirm a guess of a secret.
	MD5       string `json:"md5,omitempty" doc:"the revision as 32 hex digits, not the MD5 of the content"`
	Emergency bool   `json:"emergency,omitempty" doc:"the change or request skipped a required approval"`
	Gray      string `json:"gray,omitempty" doc:"name of a canary release"`

	Service  string `json:"service,omitempty"`
	Instance string `json:"instance,omitempty" doc:"address:port of an instance"`
	Cluster  string `json:"cluster,omitempty" doc:"cluster of the instance"`

	Lock  string `json:"lock,omitempty" doc:"key of a lock"`
	Token uint64 `json:"token,omitempty" doc:"token of the lock's holder"`

	Request uint64 `json:"request,omitempty" doc:"number of a request for approval"`
	Author  string `json:"author,omitempty" doc:"author of the request for approval"`
	Rollout string `json:"rollout,omitempty" doc:"ID of a guarded rollout"`

	Node string `json:"node,omitempty" doc:"node where the event happened; none for cluster-wide events and on a standalone node"`

	User string `json:"user,omitempty" doc:"user who caused the event"`
	IP   string `json:"ip,omitempty" doc:"address of the request that caused the event"`

	ClientID string `json:"clientId,omitempty"`
	ClientIP string `json:"clientIp,omitempty"`
	App      string `json:"app,omitempty"`
	SDK      string `json:"sdk,omitempty"`

	InSync    int    `json:"inSync,omitempty" doc:"number of listeners that have the published version"`
	Listeners int    `json:"listeners,omitempty" doc:"number of listeners of the configuration"`
	Text      string `json:"text,omitempty" doc:"further details in words, such as a comment"`
	// Owner is the owner of a removed configuration. Only notifications use it.
	Owner string `json:"-"`
	// Transient means that an action on a request has no stored step.
	Transient bool `json:"-"`

	replicated bool
}

// IsReplicated reports whether the event came from another node.
func (e *Event) IsReplicated() bool { return e.replicated }

// Limits of the ring. DefaultEvents is the default number of events, maxBytes their maximum memory in bytes.
const (
	DefaultEvents = 65_536
	maxBytes      = 48 << 20
)

// Feed holds the newest events. It is safe for concurrent use.
type Feed struct {
	clock   clock.Clock
	open    atomic.Bool
	opened  atomic.Int64 // in ms since 1970
	readers readers

	size int

	// Readers must hold mu only long enough to copy records. Append needs mu while journal entries are
	// applied, so a slow reader would delay all changes.
	mu        sync.RWMutex
	ring      []record // grows up to size; event n is at index n % len
	first     uint64   // the number of the oldest event in the ring
	next      uint64   // the number of the next event
	start     uint64   // the number of the first event of this epoch
	filled    uint64   // how many events precede start; see Open
	earlier   uint64   // how many events the earlier epochs of this process had
	bytes     int
	wake      chan struct{} // closed and replaced when something is appended
	noWaiters bool          // no reader is waiting, so wake need not be closed
	positions
}

// New returns a feed that keeps size events, or fewer if they are large. The first event's number is the
// current time in ms, times 1000. Numbers are therefore higher than those of the previous process. Events are
// ignored until Open is called.
func New(c clock.Clock, size int) *Feed {
	if size <= 0 {
		size = DefaultEvents
	}
	first := uint64(clock.Millis(c)) * 1000
	return &Feed{clock: c, size: size, first: first, next: first, start: first, wake: make(chan struct{}), noWaiters: true}
}

// nodeOffsets limits the offset of a node. With it, numbers stay exact in JavaScript, below 2^53, until the year 2112.
const nodeOffsets = 1 << 52

// NumberFor adds an offset to all numbers that depends only on the node's ID. Without it, nodes that start together
// would take each other's numbers for their own, and report no missed events. Call it once, before Open.
func (f *Feed) NumberFor(nodeID string) {
	sum := sha256.Sum256([]byte(nodeID))
	f.mu.Lock()
	defer f.mu.Unlock()
	f.start += binary.BigEndian.Uint64(sum[:]) % nodeOffsets
	f.first, f.next = f.start, f.start
}

// Open makes the feed accept events. Earlier events are ignored, because a starting node replays old changes
// from its journal. The feed begins with `past`, the events from before the start, oldest first.
func (f *Feed) Open(past ...Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.filled = uint64(len(past))
	f.first, f.next = f.first-f.filled, f.next-f.filled
	for i := range past {
		f.put(pack(past[i].blinded()))
	}
	f.base, f.baseSeq = f.newest, f.next-1
	f.opened.Store(clock.Millis(f.clock))
	f.open.Store(true)
}

// Age returns how long the feed has been open, in ms, and whether it is open.
func (f *Feed) Age() (ms int64, open bool) {
	if !f.open.Load() {
		return 0, false
	}
	return max(clock.Millis(f.clock)-f.opened.Load(), 0), true
}

// Append adds e to the feed, with the next number and the current time. It never waits for a reader. Before
// Open, it only notes the position of a change.
func (f *Feed) Append(e Event) {
	e.AtMs = clock.Millis(f.clock)
	f.add(e)
}

// Take is like Append for an event from another node, but keeps the event's time.
func (f *Feed) Take(e Event) {
	e.replicated = true
	f.add(e)
}

func (f *Feed) add(e Event) {
	if !f.open.Load() && e.Position == "" {
		return
	}
	r := pack(e.blinded())
	f.mu.Lock()
	defer f.mu.Unlock()
	if e.Position != "" {
		f.setNewest(e.Position)
	}
	if f.open.Load() {
		f.put(r)
	}
}

// blinded replaces the MD5 of e, and returns e.
func (e *Event) blinded() *Event {
	if e.MD5 != "" || e.Kind == ConfigPublished || e.Kind == GrayStarted || e.Kind == GrayChanged {
		var b [16]byte
		binary.BigEndian.PutUint64(b[8:], e.Revision)
		e.MD5 = hex.EncodeToString(b[:])
	}
	return e
}

// put adds a record. The caller holds f.mu.
func (f *Feed) put(r record) {
	f.growOrDrop()
	*f.slot(f.next) = r
	f.next++
	for f.bytes += r.size(); f.bytes > maxBytes && f.next-f.first > 1; {
		f.dropOldest()
	}
	f.wakeReaders()
}

func (f *Feed) wakeReaders() {
	if !f.noWaiters {
		close(f.wake)
		f.wake, f.noWaiters = make(chan struct{}), true
	}
}

func (f *Feed) slot(seq uint64) *record { return &f.ring[seq%uint64(len(f.ring))] }

// growOrDrop makes room for one more event. It extends the ring, or drops the oldest event.
func (f *Feed) growOrDrop() {
	held := f.next - f.first
	switch {
	case held < uint64(len(f.ring)):
	case held == uint64(f.size):
		f.dropOldest()
	default:
		old := f.ring
		f.ring = make([]record, min(max(2*len(old), 256), f.size))
		for seq := f.first; seq < f.next; seq++ {
			*f.slot(seq) = old[seq%uint64(len(old))]
		}
	}
}

func (f *Feed) dropOldest() {
	oldest := f.slot(f.first)
	f.bytes -= oldest.size()
	*oldest = record{}
	f.first++
}

// Batch has the events that a reader gets at once.
type Batch struct {
	Events []Event
	// Next is the number of the last examined event, even if the filter skipped it. Pass it to the next call
	// of Since.
	Next uint64
	// Missed is how many events after the requested number are no longer available. If the number comes from
	// another process or node, only events of this process are counted, and Missed is at least 1.
	Missed uint64
	// Position is that of the last examined change, "" if there was none.
	Position string
	// Unrecorded means that Next is the number of a change without a history row. Such a batch has no events.
	Unrecorded bool
}

// AfterGap returns the number from which a reader resumes if it has received Missed, but none of the events.
func (b *Batch) AfterGap() uint64 {
	if len(b.Events) == 0 {
		return b.Next
	}
	return b.Events[0].Seq - 1
}

// maxScanned is the maximum number of events that one call of Since examines.
const maxScanned = 2048

// Since returns the events that match fl and have a number greater than `after`. `most` limits how many are
// returned. Each call examines at most maxScanned events, so the result may be empty although later events match.
// All events have been examined when Next equals Last.
func (f *Feed) Since(after uint64, fl *Filter, most int) Batch {
	b, records := f.scanBatch(after)
	var e Event
	for _, r := range records {
		if len(b.Events) >= most {
			break
		}
		r.unpack(b.Next+1, &e)
		isUnrecorded := e.Kind == unrecordedKind
		if isUnrecorded && len(b.Events) > 0 || b.Unrecorded && !isUnrecorded {
			break
		}
		b.Next++
		b.Position = cmp.Or(e.Position, b.Position)
		if isUnrecorded {
			b.Unrecorded = fl.SelectsChanges()
		} else if fl.Selects(&e) && fl.isVisible(&e) {
			b.Events = append(b.Events, e)
		}
	}
	return b
}

// scanBatch returns the next events to examine, which follow Next, and a Batch with Next and Missed set.
func (f *Feed) scanBatch(after uint64) (Batch, []record) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	b := Batch{Next: after}
	switch {
	case after >= f.next || after < f.start-f.filled-1: // from another process or node
		first := max(f.first, f.start) // the reader may have received the events from before the start
		b.Missed, b.Next = max(first-f.start, 1), first-1
	case after < f.first-1:
		b.Missed, b.Next = f.first-1-after, f.first-1
	}
	records := make([]record, min(f.next-1-b.Next, maxScanned))
	for i := range records {
		records[i] = *f.slot(b.Next + 1 + uint64(i))
	}
	return b, records
}

// Before returns a sequence number to pass to Since. The events after that number include all local events from the
// last `ms` milliseconds that are still available.
func (f *Feed) Before(ms int64) uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	from := clock.Millis(f.clock) - ms
	at := f.next - 1
	for ; at >= f.first; at-- {
		if r := f.slot(at); !r.replicated && r.atMs < from {
			break
		}
	}
	return at
}

// Epoch returns the number of the first event since the start or the last Reset.
func (f *Feed) Epoch() uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.start
}

// First returns the number of the oldest available event. If the feed is empty, this is the number of the
// next event.
func (f *Feed) First() uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.first
}

// Last returns the number of the newest event.
func (f *Feed) Last() uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.next - 1
}

// Count returns how many events were appended since the start.
func (f *Feed) Count() uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.earlier + f.next - f.start
}

// coalesceDelay is how long Wait waits after the first event, so that events that happen together are sent
// together.
const coalesceDelay = 5 * time.Millisecond

// Wait blocks until there is an event with a number greater than `after`, and returns nil. It returns ctx's error
// if ctx ends first.
func (f *Feed) Wait(ctx context.Context, after uint64) error {
	f.mu.Lock()
	if after != f.next-1 {
		f.mu.Unlock()
		return nil
	}
	wake := f.wake
	f.noWaiters = false
	f.mu.Unlock()
	select {
	case <-wake:
	case <-ctx.Done():
		return ctx.Err()
	}
	more := time.NewTimer(coalesceDelay)
	defer more.Stop()
	select {
	case <-more.C:
	case <-ctx.Done(): // events have arrived, so this is no error
	}
	return nil
}

// OfClient returns up to `most` events of a client that match fl, newest first.
func (f *Feed) OfClient(id string, fl *Filter, most int) (events []Event) {
	seqs, records := f.withClientHash(hashOf(id))
	var e Event
	for i := 0; i < len(records) && len(events) < most; i++ {
		records[i].unpack(seqs[i], &e)
		if e.ClientID == id && fl.Selects(&e) && fl.isVisible(&e) {
			events = append(events, e)
		}
	}
	return events
}

// withClientHash returns the matching records and their sequence numbers, newest first.
func (f *Feed) withClientHash(hash uint32) (seqs []uint64, records []record) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	for end := f.next; end > f.first; end-- {
		if r := f.slot(end - 1); r.key == hash {
			seqs = append(seqs, end-1)
			records = append(records, *r)
		}
	}
	return seqs, records
}
