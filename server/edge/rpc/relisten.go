package rpc

import (
	"sync"
	"time"

	"github.com/nacre-server/nacre/server/domain/config"
)

// SDKs mark configurations as in sync at the end of a listening round, even if they have changed connections during
// that round. They then don't listen to them on the new connection, and miss all changes until their full renewal
// minutes later. The code in this file repairs that for the Python SDK.

const (
	// reminderWindow is how long after its setup the reads of a connection may belong to an earlier round.
	reminderWindow = time.Minute
	// reminderDelay gives the SDK time to finish a read. It drops a reminder that arrives earlier, so there are
	// reminderAttempts of them, each after four times the previous delay.
	reminderDelay    = time.Second
	reminderAttempts = 3
	// maxReminders is the number of configurations that an SDK listens to on one connection.
	maxReminders = 3000
)

// reminders holds the configurations that the Python SDK has read on a new connection without listening to them.
// That SDK marks a configuration as in sync when it has read it, even if the listen request went to its previous
// connection. A change notification makes it listen again; it ignores one for a configuration without a listener.
type reminders struct {
	until int64 // end of reminderWindow, in ns of Server.mono

	mu  sync.Mutex
	due map[config.Key]reminder
}

type reminder struct {
	at   int64 // in ns of Server.mono
	sent int
}

// recordRead schedules a reminder for a configuration that the client reads, if it may need one.
func (c *Conn) recordRead(k config.Key) {
	r := c.reminders
	if r == nil {
		return
	}
	now := c.srv.mono()
	if now >= r.until || c.Session.Listens(k) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.due == nil {
		r.due = make(map[config.Key]reminder)
	}
	if _, known := r.due[k]; !known && len(r.due) < maxReminders {
		r.due[k] = reminder{at: now + int64(reminderDelay)}
	}
}

// sendReminders sends the reminders that are due, unless the client has listened in the meantime. Those that the
// client has no room for stay due.
func (c *Conn) sendReminders(now int64) {
	r := c.reminders
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for k, next := range r.due {
		switch sent := next.sent + 1; {
		case now < next.at:
		case c.Session.Listens(k):
			delete(r.due, k)
		case !c.remind(k):
			return
		case sent == reminderAttempts:
			delete(r.due, k)
		default:
			r.due[k] = reminder{at: now + int64(reminderDelay)<<(2*sent), sent: sent}
		}
	}
	if len(r.due) == 0 {
		r.due = nil
	}
}

func (c *Conn) remind(k config.Key) bool {
	id := c.srv.nextID()
	return c.ask(id, encodeConfigChange(id, k, true), ackTimeout, func(bool) {})
}
