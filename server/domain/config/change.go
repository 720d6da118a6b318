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
	// Position is the place of the change in the feed. History.Event leaves it zero.
	Position Position
	// NID is the ID of the history row if the event was read from there, and otherwise 0.
	NID int64
	// User and IP identify the author of the change. AtMs is its time.
	User, IP string
	AtMs     int64
	// Note is the reason for the change.
	Note Note
	// Owner is the owner of a removed configuration. For other changes, look the owner up in the State.
	Owner string
}

// Event returns the event of the row's change. Its Owner is the one that the row stores.
func (h *History) Event() Event {
	e := h.change(Position{})
	e.Revision, e.Owner = max(h.Revision, ExternalRevision), h.body().Get(FieldOwner)
	return e
}

// change returns the event of a row at its position in the feed.
func (h *History) change(at Position) Event {
	e := h.changeWithNote(at, h.Note())
	e.NID = h.NID
	return e
}

// changeWithNote is change for a caller that knows the note, which is expensive to decode.
func (h *History) changeWithNote(at Position, n Note) Event {
	return Event{
		Key: h.Key, Op: h.Op, Gray: h.GrayName, Revision: h.Revision, Position: at, User: h.SrcUser, IP: h.SrcIP, AtMs: h.ModifiedMs,
		Note: n, Owner: h.removedOwner(),
	}
}

// variant is the formal content of a configuration, or one of its canaries.
type variant struct {
	key  Key
	gray string
}

// ApplyExternal applies changes that another node decided, in order, and calls the same callbacks as Decide. A
// change's After field is the row as read from the database, so it may be newer than the change. Rows that are
// older than those in memory are ignored. Only history rows cause events, once memory has all contents. They need no
// content, and must come once and in order.
//
// Only the goroutine that applies the journal may call ApplyExternal. It must call Reach after a series of calls.
func (s *State) ApplyExternal(all ...journal.Change) {
	var contents []journal.Change
	var rows []*History
	deleted := make(map[Key]bool)
	for _, c := range all {
		switch c := c.(type) {
		case EntryChange, GrayChange:
			contents = append(contents, s.openRow(c))
		case CapacityChange:
			s.applyCapacity(c)
		case Unrecorded:
			s.gap = c.Revision
		case HistoryAdded:
			if c.Row.deletesSecret() {
				s.deleted.add(c.Row.Key)
			}
			if c.Whole { // imported from another server
				continue
			}
			rows = append(rows, c.Row)
			if c.Row.Op == OpDelete && c.Row.GrayName == "" {
				deleted[c.Row.Key] = true
			}
		}
	}
	for len(contents) > 0 {
		k, n := sameKeyRun(contents)
		s.applyToKey(k, contents[:n], deleted[k])
		contents = contents[n:]
	}
	for _, h := range rows {
		delete(s.unrecorded, variant{h.Key, h.GrayName})
		if s.onEvent != nil {
			s.position = s.position.next(h)
			s.onEvent(h.change(s.position))
		}
	}
}

// Reach records that memory reflects all changes up to and including revision. Call it before applying any
// later change.
func (s *State) Reach(revision uint64) {
	s.revision.Store(revision)
	s.sums.record(revision, s.nextRowID())
	s.reportGap()
	if len(s.unrecorded) > 0 {
		s.reportUnrecorded()
	}
}

// reportGap reports an Unrecorded change, if there was one.
func (s *State) reportGap() {
	if s.gap != 0 && s.onUnrecorded != nil {
		s.onUnrecorded(s.gap)
	}
	s.gap = 0
}

// reportUnrecorded reports that a content has changed without a history row.
func (s *State) reportUnrecorded() {
	clear(s.unrecorded)
	if s.onUnrecorded != nil {
		s.onUnrecorded(s.Revision())
	}
}

// sameKeyRun returns the key of the first change and the number of consecutive changes with that key. Each change is an
// EntryChange or a GrayChange.
func sameKeyRun(changes []journal.Change) (k Key, n int) {
	for _, c := range changes {
		var of Key
		switch c := c.(type) {
		case EntryChange:
			of = afterOrBefore(c.Before, c.After).Key
		case GrayChange:
			of = afterOrBefore(c.Before, c.After).Key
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

// applyToKey applies the changes of one configuration. hasDeletion means that the history row of a deletion came with them.
func (s *State) applyToKey(k Key, changes []journal.Change, hasDeletion bool) {
	before := s.Get(k)
	after := before
	for _, c := range changes {
		of, isChanged := variant{key: k}, false
		switch c := c.(type) {
		case EntryChange:
			if c.After == nil && !hasDeletion { // the tag may have been added and deleted between two reads
				s.deleted.add(k)
			}
			after, isChanged = applyEntry(after, c)
		case GrayChange:
			of.gray = afterOrBefore(c.Before, c.After).Name
			after, isChanged = applyGray(after, c)
		}
		if isChanged {
			s.unrecorded[of] = true
		}
	}
	if after != before {
		s.set(k, after)
	}
}

// applyEntry returns the item after a change. isChanged is false if at most the stored form differs.
func applyEntry(it *Item, c EntryChange) (_ *Item, isChanged bool) {
	var current *Entry
	n := &Item{}
	if it != nil {
		current, n.Grays = it.Formal, it.Grays
	}
	switch {
	case c.After == nil && current == nil:
		return it, false
	case c.After == nil:
		return n, true
	case current != nil && (c.After.ID == current.ID && c.After.Revision < current.Revision || c.After.Revision == current.Revision && reflect.DeepEqual(c.After, current)):
		return it, false
	}
	e := *c.After
	if current != nil {
		e.Key = current.Key // reuse the strings of the old key to save memory
	}
	n.Formal = &e
	return n, current == nil || current.Revision != e.Revision || current.MD5 != e.MD5
}

// applyGray is applyEntry for a canary.
func applyGray(it *Item, c GrayChange) (_ *Item, isChanged bool) {
	current := it.Gray(afterOrBefore(c.Before, c.After).Name)
	switch {
	case c.After == nil && current == nil:
		return it, false
	case c.After == nil:
		return withoutGray(it, current.Name), true
	case current != nil && (c.After.ID == current.ID && c.After.Revision < current.Revision || c.After.Revision == current.Revision && reflect.DeepEqual(c.After, current)):
		return it, false
	}
	g := c.After
	return withGray(it, g), current == nil || current.Revision != g.Revision || current.MD5 != g.MD5 || current.Rule != g.Rule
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
