package fuzzy

import (
	"slices"
	"sync"
)

// Watch is one client's watch of a pattern.
//
// Its memory use is bounded. When a name returns to the state that the client knows, its pending change is
// dropped. So changes are pending only for names that match now and for names that were sent to the client,
// at most MaxMatches each.
type Watch[K Name] interface {
	// Pattern returns the pattern that is watched. The caller must not modify it.
	Pattern() *Pattern

	// Next returns the next message for the client. It returns false if there is no message, or if the caller has
	// not called Done for the previous one yet.
	Next() (Message[K], bool)

	// Done records whether the message that Next returned was delivered. If not, Next returns it again. A message
	// about a change then has the latest state of its key.
	Done(ok bool)

	// Cancel ends the watch. It may be called more than once.
	Cancel()
}

type watch[K Name] struct {
	pattern Pattern
	index   *index[K]
	group   *group[K]
	notify  func()

	mu       sync.Mutex
	first    []Message[K] // messages of the initial sync, including the one in flight
	pending  map[K]pendingChange
	order    []K // the keys of pending, in the order in which they are sent
	inFlight *Message[K]
	ended    bool
}

// pendingChange is the latest state of a key, which must be sent to the client.
type pendingChange struct {
	exists bool
	// acknowledged means that the client is known to have the opposite state, because it confirmed it. It is false
	// if the last message about the key was not confirmed: the client may or may not have received that message.
	acknowledged bool
}

// Sync is the type of a message of the initial sync, as named in the Nacos protocol. It is "" for a message about a
// change.
type Sync string

// The kinds of messages of the initial sync.
const (
	SyncInit   Sync = "FUZZY_WATCH_INIT_NOTIFY"
	SyncDiff   Sync = "FUZZY_WATCH_DIFF_SYNC_NOTIFY"
	SyncFinish Sync = "FINISH_FUZZY_WATCH_INIT_NOTIFY"
)

// Change is a name that appeared or disappeared.
type Change[K Name] struct {
	Key    K
	Exists bool
}

// Message is one message to a client.
type Message[K Name] struct {
	Sync Sync
	// Changes has up to BatchSize entries in a message of the initial sync, and none in the message that ends it.
	// Otherwise it has one entry.
	Changes []Change[K]
	// Batch is the number of this message within the initial sync, starting at 1. Batches is the number of these
	// messages. Both are 0 in the message that ends the initial sync.
	Batch, Batches int
}

func (w *watch[K]) Pattern() *Pattern { return &w.pattern }

// begin prepares the messages of the initial sync.
func (w *watch[K]) begin(diff []Change[K], initial bool) {
	kind := SyncDiff
	if initial {
		kind = SyncInit
	}
	batches := (len(diff) + BatchSize - 1) / BatchSize
	for i := range batches {
		w.first = append(w.first, Message[K]{Sync: kind, Changes: diff[i*BatchSize : min((i+1)*BatchSize, len(diff))], Batch: i + 1, Batches: batches})
	}
	if initial {
		w.first = append(w.first, Message[K]{Sync: SyncFinish})
	}
}

// repeat queues the removals of the initial sync, to be sent once more as changes.
func (w *watch[K]) repeat(removals []Change[K]) {
	if len(removals) == 0 {
		return
	}
	w.pending = make(map[K]pendingChange, len(removals))
	for _, c := range removals {
		w.pending[c.Key] = pendingChange{}
		w.order = append(w.order, c.Key)
	}
}

// mark records the state of a key, and reports whether the client must be notified.
func (w *watch[K]) mark(k K, exists bool) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ended {
		return false
	}
	n, isPending := w.pending[k]
	switch {
	case isPending && n.exists == exists:
		return false
	case isPending && n.acknowledged: // the client knows this state already
		delete(w.pending, k)
		w.dequeue(k)
		return false
	case isPending:
		w.pending[k] = pendingChange{exists: exists}
		return true
	}
	if w.pending == nil {
		w.pending = make(map[K]pendingChange)
	}
	w.pending[k] = pendingChange{exists: exists, acknowledged: true}
	w.order = append(w.order, k)
	return true
}

func (w *watch[K]) dequeue(k K) {
	if i := slices.Index(w.order, k); i >= 0 {
		w.order = slices.Delete(w.order, i, i+1)
	}
}

func (w *watch[K]) Next() (Message[K], bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.inFlight != nil || w.ended:
		return Message[K]{}, false
	case len(w.first) > 0:
		w.inFlight = &w.first[0]
	case len(w.order) > 0:
		k := w.order[0]
		w.inFlight = &Message[K]{Changes: []Change[K]{{k, w.pending[k].exists}}}
		w.order = w.order[1:]
		delete(w.pending, k)
	default:
		w.first, w.order, w.pending = nil, nil, nil // release their memory
		return Message[K]{}, false
	}
	return *w.inFlight, true
}

func (w *watch[K]) Done(ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.inFlight
	if w.inFlight = nil; m == nil || w.ended {
		return
	}
	switch {
	case m.Sync != "" && ok:
		w.first = w.first[1:]
	case m.Sync == "" && !ok:
		k, exists := m.Changes[0].Key, m.Changes[0].Exists
		if newer, isPending := w.pending[k]; isPending {
			exists = newer.exists
			w.dequeue(k)
		}
		if w.pending == nil {
			w.pending = make(map[K]pendingChange)
		}
		w.pending[k] = pendingChange{exists: exists}
		// Resend this key first, so that failures leave at most one key in this uncertain state.
		w.order = slices.Insert(w.order, 0, k)
	}
}

func (w *watch[K]) Cancel() {
	w.mu.Lock()
	ended := w.ended
	w.ended, w.first, w.pending, w.order = true, nil, nil, nil
	w.mu.Unlock()
	if ended {
		return
	}
	w.group.remove(w)
	w.index.releaseGroup(w.group)
}
