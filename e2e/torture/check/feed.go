package check

import (
	"fmt"
	"slices"

	"github.com/nacre-server/nacre/e2e/torture/history"
)

func describeChange(c history.Change) string {
	text := fmt.Sprintf("%s of %s at revision %d", c.Kind, c.File, c.Revision)
	if c.Gray != "" {
		text += " (canary " + c.Gray + ")"
	}
	return text
}

func describeReceived(r *history.Received) string {
	what := "a gap"
	if r.Kind != history.Gap {
		what = describeChange(r.Change)
	}
	return fmt.Sprintf("reader %d received %s from node %d at %s", r.Reader, what, r.Node, at(r.At))
}

// section is the changes that a reader received without a gap between them.
type section struct {
	// start is the gap or the joining before the changes. It is nil for a reader that began before the first change.
	start   *history.Received
	changes []*history.Received
	// gap ends the section. It is nil for the last one.
	gap *history.Received
	// explained means that lost writes explain the gap.
	explained bool
}

// sections divides what a reader received at its gaps.
func (b *indexedHistory) sections(reader int) []*section {
	current := &section{}
	all := []*section{current}
	var previous *history.Received
	for _, r := range b.Received {
		if r.Reader != reader {
			continue
		}
		switch r.Kind {
		case history.Joined:
			current.start = r
		case history.Gap:
			b.endSection(current, r, previous)
			current = &section{start: r}
			all = append(all, current)
		default:
			current.changes = append(current.changes, r)
		}
		previous = r
	}
	return all
}

// endSection ends a section with a gap. A fault that loses writes explains the gap, unless the reader's position is from
// a stream that it opened after that fault. The section then drops the changes that the fault may have lost.
func (b *indexedHistory) endSection(s *section, gap, previous *history.Received) {
	s.gap = gap
	opened := gap.Opened
	if previous != nil {
		opened = previous.Opened
	}
	for _, f := range b.Faults {
		if f.Loses && f.Begin <= gap.At && opened <= f.End {
			s.explained = true
			s.changes = slices.DeleteFunc(s.changes, func(r *history.Received) bool { return r.At >= f.Begin })
		}
	}
}

// readerEnd returns how a reader ended, or nil if it didn't reach the end of the feed.
func (b *indexedHistory) readerEnd(reader int) *history.ReaderEnd {
	for _, end := range b.ReaderEnds {
		if end.Reader == reader {
			return end
		}
	}
	return nil
}

// feedEqualsHistory checks that each reader received the changes of the server's history once and in order.
func feedEqualsHistory(b *indexedHistory) (bad []string) {
	if b.Run.Readers == 0 {
		return nil
	}
	if b.Stored == nil || len(b.Stored.Changes) == 0 {
		return []string{"the server's history is unknown or empty, so the feed was not checked"}
	}
	order := orderOf(b.Stored.Changes)
	compared := 0
	for reader := 1; reader <= b.Run.Readers; reader++ {
		c := &feedCursor{changes: b.Stored.Changes, order: order}
		if problem := c.follow(reader, b.sections(reader), b.readerEnd(reader)); problem != "" {
			bad = append(bad, problem)
		}
		compared += c.compared
	}
	if compared == 0 {
		bad = append(bad, fmt.Sprintf("no reader received any of the %d changes", len(b.Stored.Changes)))
	}
	return bad
}

// orderOf returns the first index of each change.
func orderOf(changes []history.Change) map[history.Change]int {
	order := map[history.Change]int{}
	for i, c := range slices.Backward(changes) {
		order[c] = i
	}
	return order
}

// feedCursor is a reader's place in the server's history.
type feedCursor struct {
	changes []history.Change
	order   map[history.Change]int // index in changes
	next    int                    // index of the change that is due
	// listed is the revision up to which the reader may miss changes, because it has just listed the files.
	listed   uint64
	compared int
}

// follow returns a reader's first difference from the history, or "".
func (c *feedCursor) follow(reader int, sections []*section, end *history.ReaderEnd) string {
	for _, s := range sections {
		if s.start != nil {
			c.listed = s.start.Listed
		}
		for _, r := range s.changes {
			if problem := c.receive(r.Change); problem != "" {
				return describeReceived(r) + ", " + problem
			}
		}
	}
	if end == nil {
		return fmt.Sprintf("reader %d did not reach the end of the feed: it stopped at change %d of %d", reader, c.next, len(c.changes))
	}
	c.skipListed(len(c.changes))
	if c.next < len(c.changes) && c.changes[c.next].Revision <= end.Revision {
		return fmt.Sprintf("reader %d ended at revision %d without %s", reader, end.Revision, describeChange(c.changes[c.next]))
	}
	return ""
}

// receive moves past a change, or says why that change is not due.
func (c *feedCursor) receive(got history.Change) (problem string) {
	index, known := c.order[got]
	if !known {
		return "which is not in the history, and no gap says that it was lost"
	}
	c.skipListed(index)
	switch {
	case c.next < len(c.changes) && c.changes[c.next] == got:
		c.next++
		c.compared++
		c.listed = 0
		return ""
	case index < c.next:
		return "but expected a change after " + describeChange(c.changes[c.next-1])
	}
	return fmt.Sprintf("but expected %s; it missed %d changes", describeChange(c.changes[c.next]), index-c.next)
}

// skipListed moves past the changes that the reader's list includes, at most to the index `limit`.
func (c *feedCursor) skipListed(limit int) {
	for c.next < limit && c.changes[c.next].Revision <= c.listed {
		c.next++
	}
}

// feedPositions checks that a position means one change, and that all readers got the same one for it.
func feedPositions(b *indexedHistory) (bad []string) {
	// Nacos can change a file several times between two scans, so changes of one revision can look the same.
	type occurrence struct {
		change history.Change
		number int
	}
	byChange := map[occurrence]*history.Received{}
	byPosition := map[string]*history.Received{}
	for reader := 1; reader <= b.Run.Readers; reader++ {
		for _, s := range b.sections(reader) {
			seen := map[history.Change]int{}
			for _, r := range s.changes {
				o := occurrence{r.Change, seen[r.Change]}
				seen[r.Change]++
				if other := byChange[o]; other != nil && other.Position != r.Position {
					bad = append(bad, fmt.Sprintf("%s with the position %q, but reader %d got %q from node %d", describeReceived(r), r.Position, other.Reader, other.Position, other.Node))
				}
				if other := byPosition[r.Position]; other != nil && other.Change != r.Change {
					bad = append(bad, fmt.Sprintf("%s with the position %q, which belongs to %s", describeReceived(r), r.Position, describeChange(other.Change)))
				}
				byChange[o], byPosition[r.Position] = r, r
			}
		}
	}
	return bad
}

// feedGaps checks that only lost writes cause a gap.
func feedGaps(b *indexedHistory) (bad []string) {
	for reader := 1; reader <= b.Run.Readers; reader++ {
		for _, s := range b.sections(reader) {
			if s.gap != nil && !s.explained {
				bad = append(bad, describeReceived(s.gap)+", but no fault has lost a change at its position")
			}
		}
	}
	return bad
}

// mirrors checks that each mirror equals the server, except for files that changed after the mirror had stopped.
func mirrors(b *indexedHistory) (bad []string) {
	if b.Stored == nil {
		return nil
	}
	changed := map[string]uint64{} // file → revision of its last change
	for _, c := range b.Stored.Changes {
		changed[c.File] = c.Revision
	}
	for _, end := range b.ReaderEnds {
		if end.Mirror == nil {
			continue
		}
		for _, file := range keysOfBoth(end.Mirror, b.Stored.Files) {
			if got, want := end.Mirror[file], b.Stored.Files[file]; got != want && changed[file] <= end.Revision {
				bad = append(bad, fmt.Sprintf("the mirror of reader %d has %s of %s, but the server has %s", end.Reader, describeHeld(got), file, describeHeld(want)))
			}
		}
	}
	return bad
}

func describeHeld(h history.Held) string {
	if h == (history.Held{}) {
		return "no content"
	}
	return fmt.Sprintf("revision %d (MD5 %s)", h.Revision, h.MD5)
}
