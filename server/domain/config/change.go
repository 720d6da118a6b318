package config

import (
	"reflect"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
)

// The changes that State.Decide returns and package storage writes to the database. Before is nil for a new
// row, After is nil for a deleted one.
type (
	// EntryChange is a change of the formal content of a configuration, including its tags.
	EntryChange struct{ Before, After *Entry }
	// GrayChange is a change of a canary.
	GrayChange struct{ Before, After *Gray }
	// HistoryAdded is a new row of history.
	HistoryAdded struct {
		Row *History
		// Whole means that the row was imported from another server and already has its ConfigID.
		Whole bool
	}
	// HistorySealed replaces the content of an existing history row with its encrypted form. Row is in the stored
	// form.
	HistorySealed struct{ Row *History }
	// HistoryTrimmed deletes up to Limit history rows that were modified before BeforeMs, oldest first.
	HistoryTrimmed struct {
		BeforeMs int64
		Limit    int64
		// Age, if not nil, replaces the recorded age of the history, which tracks how long rows have existed.
		Age *clock.Age
		// NIDs lists further rows to delete. Rows that don't exist are skipped.
		NIDs []int64
		// Expiry, if not nil, replaces the recorded one.
		Expiry *Expiry
	}
	// CapacityChange is a new or changed quota row.
	CapacityChange struct{ Before, After *Capacity }
)

// Size implements journal.Change.
func (c EntryChange) Size() int {
	if c.After == nil {
		return 0
	}
	return len(c.After.Content)
}

// Size implements journal.Change.
func (c GrayChange) Size() int {
	if c.After == nil {
		return 0
	}
	return len(c.After.Content)
}

// Size implements journal.Change.
func (c HistoryAdded) Size() int { return len(c.Row.Content) }

// Size implements journal.Change.
func (c HistorySealed) Size() int { return len(c.Row.Content) }

// Size implements journal.Change.
func (HistoryTrimmed) Size() int { return 0 }

// Size implements journal.Change.
func (CapacityChange) Size() int { return 0 }

// Event is a committed publish or removal.
type Event struct {
	Key Key
	// Op is OpInsert, OpUpdate or OpDelete.
	Op string
	// Gray is the name of the canary, "" for the formal content.
	Gray     string
	Revision uint64
	// MD5 is the digest of the new content, "" after a removal.
	MD5 string
	// User and IP identify the author of the change.
	User, IP string
	// Note is the reason for the change.
	Note Note
	// Owner is the owner of a removed configuration. For other changes, look the owner up in the State.
	Owner string
	// Recorded means that the change is known to have a history row.
	Recorded bool
}

// Event returns the event of the row's change, without its MD5. Its Owner is the one that the row stores.
func (h *History) Event() Event {
	return Event{
		Key: h.Key, Op: h.Op, Gray: h.GrayName, Revision: max(h.Revision, ExternalRevision), User: h.SrcUser, IP: h.SrcIP, Note: h.Note(),
		Owner: h.body().Get(FieldOwner), Recorded: true,
	}
}

// ApplyExternal applies changes that another node decided, in order, and calls the same callbacks as Decide. A
// change's After field is the row as read from the database, so it may be newer than the change. Rows that are
// older than those in memory are ignored. The author in an event comes from the change's history row or, if there
// is none, from the configuration's row.
//
// Only the goroutine that applies the journal may call ApplyExternal. It must call Reach after a series of calls.
func (s *State) ApplyExternal(all ...journal.Change) {
	changes := make([]journal.Change, 0, len(all))
	for _, c := range all {
		switch c.(type) {
		case EntryChange, GrayChange, HistoryAdded, CapacityChange:
			changes = append(changes, s.openRow(c))
		}
	}
	for len(changes) > 0 {
		k, n := sameKeyRun(changes)
		if n > 0 {
			s.applyToKey(k, changes[:n])
		} else {
			n = 1
			if c, ok := changes[0].(CapacityChange); ok {
				s.applyCapacity(c)
			}
		}
		changes = changes[n:]
	}
}

// Reach records that memory reflects all changes up to and including revision. Call it before applying any
// later change.
func (s *State) Reach(revision uint64) {
	s.revision.Store(revision)
	s.sums.record(revision, s.nextRowID())
}

// sameKeyRun returns the key of the first change and the number of consecutive changes with that key; n is 0
// if the first change has no key.
func sameKeyRun(changes []journal.Change) (k Key, n int) {
	for _, c := range changes {
		var of Key
		switch c := c.(type) {
		case EntryChange:
			of = afterOrBefore(c.Before, c.After).Key
		case GrayChange:
			of = afterOrBefore(c.Before, c.After).Key
		case HistoryAdded:
			of = c.Row.Key
		default:
			return k, n
		}
		if n > 0 && of != k {
			return k, n
		}
		k = of
		n++
	}
	return k, n
}

func afterOrBefore[T any](before, after *T) *T {
	if after != nil {
		return after
	}
	return before
}

func (s *State) applyToKey(k Key, changes []journal.Change) {
	before := s.Get(k)
	after := before
	var events []Event
	recorded, removed, secret := false, false, false
	for _, c := range changes {
		switch c := c.(type) {
		case EntryChange:
			removed = removed || c.After == nil
			var h Event
			if after, h = applyEntry(after, c); h.Op != "" {
				events = append(events, h)
			}
		case GrayChange:
			var h Event
			if after, h = applyGray(after, c); h.Op != "" {
				events = append(events, h)
			}
		case HistoryAdded:
			recorded = recorded || !c.Whole // rows imported from another server cause no events
			secret = secret || c.Row.deletesSecret()
		}
	}
	if secret || removed && !recorded { // the tag may have been added and deleted between two reads
		s.deleted.add(k)
	}
	if after != before {
		s.set(k, after)
	}
	if recorded {
		events = historyEvents(s.Revision(), changes)
	}
	for _, h := range events {
		if s.onEvent != nil {
			s.onEvent(h)
		}
	}
}

func applyEntry(it *Item, c EntryChange) (*Item, Event) {
	var current *Entry
	n := &Item{}
	if it != nil {
		current, n.Grays = it.Formal, it.Grays
	}
	switch {
	case c.After == nil && current == nil:
		return it, Event{}
	case c.After == nil:
		return n, Event{Key: current.Key, Op: OpDelete, Revision: current.Revision, Owner: current.Get(FieldOwner)}
	case current != nil && (c.After.ID == current.ID && c.After.Revision < current.Revision || c.After.Revision == current.Revision && reflect.DeepEqual(c.After, current)):
		return it, Event{}
	}
	e := *c.After
	h := Event{Key: e.Key, Op: OpInsert, Revision: e.Revision, MD5: e.MD5, User: e.SrcUser, IP: e.SrcIP}
	if current != nil {
		e.Key, h.Op = current.Key, OpUpdate // reuse the strings of the old key to save memory
	}
	n.Formal = &e
	if current != nil && current.Revision == e.Revision && current.MD5 == e.MD5 {
		return n, Event{} // only its stored form changed
	}
	return n, h
}

func applyGray(it *Item, c GrayChange) (*Item, Event) {
	current := it.Gray(afterOrBefore(c.Before, c.After).Name)
	switch {
	case c.After == nil && current == nil:
		return it, Event{}
	case c.After == nil:
		return withoutGray(it, current.Name), Event{Key: current.Key, Op: OpDelete, Gray: current.Name, Revision: current.Revision}
	case current != nil && (c.After.ID == current.ID && c.After.Revision < current.Revision || c.After.Revision == current.Revision && reflect.DeepEqual(c.After, current)):
		return it, Event{}
	}
	g := c.After
	h := Event{Key: g.Key, Op: OpInsert, Gray: g.Name, Revision: g.Revision, MD5: g.MD5, User: g.SrcUser, IP: g.SrcIP}
	if current != nil {
		h.Op = OpUpdate
	}
	if current != nil && current.Revision == g.Revision && current.MD5 == g.MD5 && current.Rule == g.Rule {
		h = Event{} // only its stored form changed
	}
	return withGray(it, g), h
}

// historyEvents returns one event for each history row in `changes` with a revision higher than `after`. Each event
// gets the MD5 of the last content change that precedes its history row.
func historyEvents(after uint64, changes []journal.Change) (events []Event) {
	md5 := ""
	for _, c := range changes {
		switch c := c.(type) {
		case EntryChange:
			md5 = c.After.md5()
		case GrayChange:
			if md5 = ""; c.After != nil {
				md5 = c.After.MD5
			}
		case HistoryAdded:
			if h := c.Row; h.Revision > after && !c.Whole {
				events = append(events, Event{Key: h.Key, Op: h.Op, Gray: h.GrayName, Revision: h.Revision, MD5: md5, User: h.SrcUser, IP: h.SrcIP, Note: h.Note(), Owner: h.removedOwner(), Recorded: true})
			}
		}
	}
	return events
}

func (s *State) applyCapacity(c CapacityChange) {
	if c.After != nil {
		s.LoadCapacity(c.After)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.capacity, capacityKey{c.Before.Namespace, c.Before.Group})
}
