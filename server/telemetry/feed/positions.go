package feed

// Changes of configurations have positions, which are the same on all nodes. This package only compares them for
// equality; config.Position has their meaning.

import "slices"

var changeKinds = []Kind{ConfigPublished, ConfigRemoved, GrayStarted, GrayChanged, GrayEnded}

// IsChange reports whether events of this kind are changes of configurations.
func (k Kind) IsChange() bool { return slices.Contains(changeKinds, k) }

// SelectsChanges reports whether the filter selects any kind of change.
func (f *Filter) SelectsChanges() bool { return slices.ContainsFunc(changeKinds, f.selectsKind) }

// unrecordedKind marks the place of a change without a history row in the ring. Readers get Batch.Unrecorded instead.
const unrecordedKind Kind = "unrecorded"

// positions is what a Feed knows about the order of changes.
type positions struct {
	// newest is the position after all changes so far, "" if it is unknown.
	newest string
	// base is a position that no event of the ring has. It was the newest one when the event baseSeq was the last.
	base    string
	baseSeq uint64
	// unrecorded is the revision of the last change without a history row, 0 if there was none.
	unrecorded uint64
	// version increases whenever `newest` is replaced.
	version uint64
}

// Head is the end of the feed at one moment.
type Head struct {
	// Seq is the number of the last event.
	Seq uint64
	// Position is the position after all changes up to that event. It is "" after a start, a reset or an unrecorded
	// change, until there is a change or SetPosition is called.
	Position string
	// Unrecorded is the revision of the last change without a history row, 0 if there was none.
	Unrecorded uint64

	version uint64
}

// Head returns the end of the feed.
func (f *Feed) Head() Head {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return Head{Seq: f.next - 1, Position: f.newest, Unrecorded: f.unrecorded, version: f.version}
}

// SetPosition supplies the position that h lacked. It does nothing if there has been a change since.
func (f *Feed) SetPosition(h Head, position string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.version == h.version {
		f.setNewest(position)
		f.base, f.baseSeq = position, f.next-1
	}
}

func (p *positions) setNewest(position string) {
	p.newest = position
	p.version++
}

// Find returns the number from which Since returns all changes after a position, if the ring has them.
func (f *Feed) Find(position string) (after uint64, found bool) {
	hash := hashOf(position)
	f.mu.RLock()
	defer f.mu.RUnlock()
	if position == f.newest {
		return f.next - 1, true
	}
	var e Event
	for seq := f.next - 1; seq >= f.first; seq-- {
		if r := f.slot(seq); r.key == hash {
			if r.unpack(seq, &e); e.Position == position {
				return seq, true
			}
		}
	}
	return f.baseSeq, position == f.base && f.baseSeq >= f.first-1
}

// AppendUnrecorded reports a change that has no history row, and so no position. `revision` is not lower than its own.
func (f *Feed) AppendUnrecorded(revision uint64) {
	r := pack(&Event{Kind: unrecordedKind, AtMs: f.clock.Now().UnixMilli()})
	f.mu.Lock()
	defer f.mu.Unlock()
	f.setNewest("")
	f.unrecorded = revision
	if f.open.Load() {
		f.put(r)
	}
}

// Reset drops all events and starts a new epoch, because the node has skipped changes. The numbers of earlier events are
// then treated like those of another node.
func (f *Feed) Reset() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.positions = positions{version: f.version + 1}
	f.earlier += f.next - f.start
	f.next++
	f.first, f.start, f.filled = f.next, f.next, 0
	f.ring, f.bytes = nil, 0
	f.wakeReaders()
}

// noSeq is a number that no node uses, so a reader that resumes with it gets a gap.
const noSeq = 1

// Admit prepares a change that was read from the history as if it came from the ring, and reports whether the reader gets it.
func (f *Filter) Admit(e *Event) bool {
	e.Seq = noSeq
	return f.Selects(e.blinded()) && f.isVisible(e)
}
