package delivery

import (
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
)

// ListenerFilter selects listeners of a configuration. Zero values match all.
type ListenerFilter struct {
	// State selects listeners in this state. NotInSync selects those in any state except InSync. Gray selects
	// those that should receive a canary.
	State           State
	NotInSync, Gray bool
	// Text selects clients that have this text in their ID, address, application, library, tenant or a label
	// (name=value), ignoring case.
	Text string
}

// Listeners describes the listeners of one configuration.
type Listeners struct {
	// Rows is one page of the selected listeners: those out of date first, then ordered by client. Total is
	// the number of selected listeners on all pages.
	Rows  []Listening
	Total int
	// All counts all listeners of the configuration, whether selected or not.
	All SyncCounts
	// Revision is the latest revision that listeners should have. ChangedMs is when this node applied it, and
	// SyncedMs when the last listener confirmed it, both in ms since 1970. They are 0 if this hasn't
	// happened, or if there were no listeners at the time.
	Revision            uint64
	ChangedMs, SyncedMs int64
	// BehindMs is the earliest time at which any of the out-of-date listeners became out of date, in ms since 1970.
	// It is 0 if all are in sync.
	BehindMs int64
}

// Listeners returns a page of the listeners of k that the filter w selects. Pages start at 1.
func (l *Ledger) Listeners(k config.Key, w ListenerFilter, page, size int) Listeners {
	type entryWithState struct {
		*entry
		inSync bool
	}
	w.Text = strings.ToLower(strings.TrimSpace(w.Text))
	var out Listeners
	var chosen []entryWithState
	wall := l.wall()
	sh, hash := l.shard(k)
	sh.mu.Lock()
	t := sh.find(hash, k)
	if t == nil {
		sh.mu.Unlock()
		return out
	}
	out.Revision, out.ChangedMs, out.SyncedMs = t.revision, t.changedMs, t.syncedMs
	if w == (ListenerFilter{}) {
		chosen = make([]entryWithState, 0, len(t.entries))
	}
	for _, e := range t.entries {
		e.session.mu.Lock()
		if e.isSuperseded() {
			e.session.mu.Unlock()
			continue
		}
		st := e.state(wall)
		if w.selects(e, st) {
			chosen = append(chosen, entryWithState{e, st == InSync})
		}
		if st != InSync && (out.BehindMs == 0 || e.sinceMs < out.BehindMs) {
			out.BehindMs = e.sinceMs
		}
		e.session.mu.Unlock()
		out.All.add(st)
	}
	sh.mu.Unlock() // unlock before sorting, so that changes of the key don't have to wait
	slices.SortFunc(chosen, func(a, b entryWithState) int {
		if a.inSync != b.inSync {
			if b.inSync {
				return -1
			}
			return 1
		}
		return compareSessions(a.session, b.session)
	})
	out.Total = len(chosen)
	from := min(max(page-1, 0)*size, out.Total)
	chosen = chosen[from:min(from+size, out.Total)]
	out.Rows = slices.Grow(out.Rows, len(chosen))
	for _, e := range chosen {
		if x, ok := l.listening(e.entry); ok {
			out.Rows = append(out.Rows, x)
		}
	}
	return out
}

// selects reports whether the filter matches e, whose state is st. The shard of its topic and its session
// must be locked, and w.Text must be in lower case.
func (w *ListenerFilter) selects(e *entry, st State) bool {
	switch {
	case w.State != "" && w.State != st, w.NotInSync && st == InSync:
		return false
	case w.Gray && (e.topic.item == nil || e.topic.item.Match(e.session.ruleClient()) == nil):
		return false
	case w.Text == "":
		return true
	}
	c := e.session.describe()
	return c.Contains(w.Text)
}

// NotifyAgain immediately notifies the listeners of k that are out of date. If id is not empty, it notifies
// only the client with this ID. It returns how many clients were notified. Polling clients are skipped,
// because each poll already detects missed changes.
func (l *Ledger) NotifyAgain(k config.Key, id string) int {
	var toNotify []*Session
	sh, hash := l.shard(k)
	sh.mu.Lock()
	if t := sh.find(hash, k); t != nil {
		for _, e := range t.entries {
			s := e.session
			if s.notifier == nil || id != "" && s.client.ID != id {
				continue
			}
			s.mu.Lock()
			if e.Pending() && !s.closed {
				s.outbox.MarkReady(e)
				toNotify = append(toNotify, s)
			}
			s.mu.Unlock()
		}
	}
	sh.mu.Unlock()
	for _, s := range toNotify {
		s.notifier.Notify()
	}
	return len(toNotify)
}
