package delivery

import (
	"sync"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Kind is the kind of an Event.
type Kind uint8

// The kinds of events.
const (
	// ClientConnected and ClientGone concern a client but no configuration, so Event.Key is not set.
	ClientConnected Kind = iota
	ClientGone
	// ClientBehind means that a client did not confirm a change within behindReportDelayMs or, if it was
	// never in sync, initialReportDelayMs.
	ClientBehind
	// ClientLooping means that a client repeatedly listens with the same wrong MD5.
	ClientLooping
	// ClientInSync means that a client is in sync again after a ClientBehind or ClientLooping event.
	ClientInSync
	// ConfigInSync means that all listeners have the latest change. Event.Client is not set.
	ConfigInSync
)

// Event is a change in the state of a client or configuration, reported to operators.
type Event struct {
	Kind   Kind
	Client Client
	Key    config.Key
	// Revision is the revision that the client should have. MD5 is the hash of the content that the client has. For
	// ConfigInSync, both describe the current formal content.
	Revision uint64
	MD5      string
	// InSync and Listeners are the numbers of listeners in sync and in total. Only set for ConfigInSync.
	InSync, Listeners int
}

// maxEvents is the maximum number of queued events. Further events are dropped.
const maxEvents = 65_536

// eventQueue accepts events while locks are held, and later delivers them to Config.Events in order, without
// any lock.
type eventQueue struct {
	mu   sync.Mutex
	list []Event
	busy bool // a goroutine is delivering events
}

func (q *eventQueue) add(l *Ledger, e Event) {
	if l.cfg.Events == nil {
		return
	}
	q.mu.Lock()
	if len(q.list) < maxEvents {
		q.list = append(q.list, e)
	}
	q.mu.Unlock()
}

// flush delivers the queued events, including those that are added in the meantime. If another goroutine is
// already delivering, it returns at once.
func (q *eventQueue) flush(l *Ledger) {
	if l.cfg.Events == nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.busy {
		return
	}
	q.busy = true
	for len(q.list) > 0 {
		list := q.list
		q.list = nil
		q.mu.Unlock()
		for _, e := range list {
			l.cfg.Events(e)
		}
		q.mu.Lock()
	}
	q.busy = false
}
