package events

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/failpoint"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// now is the value of the parameter `after` that selects only new events.
const now = "now"

// Start says where a stream begins. The zero value selects new events, by the numbers of this node.
type Start struct {
	after string  // a position, or `now`
	since *uint64 // a number, or 0 for the oldest event
}

// ParseStart reads the parameters `after` and `since`, and the header Last-Event-ID, which overrides both. Each may be "".
// hasAfter means that the request has `after`. It must not be empty then, because its sender has lost its position.
func ParseStart(after string, hasAfter bool, since, lastID string) (Start, error) {
	name, from := "after", after
	if !hasAfter {
		name, from = "since", since
	}
	if lastID != "" {
		name, from = "Last-Event-ID", lastID
	}
	switch {
	case hasAfter && since != "":
		return Start{}, fault.New(fault.Invalid, "after and since can't be combined; use only after")
	case !hasAfter && from == "":
		return Start{}, nil
	case !hasAfter:
		seq, err := strconv.ParseUint(from, 10, 64)
		if err != nil {
			return Start{}, fault.New(fault.Invalid, "%s is %.40q, must be an event number; a position needs the parameter after", name, from)
		}
		return Start{since: &seq}, nil
	}
	if _, err := config.ParsePosition(from); err != nil && from != now {
		return Start{}, fault.New(fault.Invalid, "%s is %.60q, must be now or a position from the feed, such as 1842.0-9f3c1a2b", name, from)
	}
	return Start{after: from}, nil
}

// Stream is one reader's place in the feed. A copy continues independently.
//
// A stream that began with a position gets each change once and in order, or else a gap. It reads them from the ring, and
// from the history while it is behind the ring. Any other stream only follows the numbers of this node.
type Stream struct {
	feed  *feed.Feed
	past  *Past
	epoch uint64
	seq   uint64 // the last event of the ring that was examined
	// position follows the last change that was examined. It is "" for a stream by numbers.
	position string
	// opened is the last event from before the stream. Up to it, a stream by positions gets only changes.
	opened uint64
	// replay has the changes between `position` and `seq`, if isBehind is set.
	replay   config.Replay
	isBehind bool
}

// Batch is what a stream gets at once: a gap, some events, or neither.
type Batch struct {
	// Missed is the minimum number of events in a gap, 0 if there is none.
	Missed uint64
	Events []feed.Event
	// IsLast means that the stream has nothing more to read until the feed has an event after Seq.
	IsLast bool
}

// OpenStream returns a stream of the feed f. It returns an Unavailable fault if this node can't read what follows the start.
func OpenStream(ctx context.Context, f *feed.Feed, past *Past, start Start) (Stream, error) {
	s := Stream{feed: f, past: past, epoch: f.Epoch(), seq: f.Last(), position: start.after}
	s.opened = s.seq
	var err error
	switch {
	case start.after == now:
		err = s.skipToNewest(ctx)
	case start.after != "":
		err = s.seek(ctx)
	case start.since != nil:
		s.seq = cmp.Or(*start.since, f.First()-1)
	}
	if err == nil && s.isBehind {
		err = s.checkHistory(ctx)
	}
	return s, err
}

// checkHistory returns an error if the stream's first read would fail, while a refusal can still give the reason.
func (s *Stream) checkHistory(ctx context.Context) error {
	trial := s.replay
	_, _, err := s.past.next(ctx, &trial)
	if err == nil || errors.Is(err, config.ErrGap) {
		return nil
	}
	return fault.Wrap(fault.Unavailable, err, "this node can't read the changes after the position: %s", fault.TextOf(err))
}

// Seq returns the number from which a stream by numbers resumes after the last batch.
func (s *Stream) Seq() uint64 { return s.seq }

// Position is Seq for a stream by positions. It is "" for other streams.
func (s *Stream) Position() string { return s.position }

var errReloaded = fault.New(fault.Unavailable, "this node has reloaded its data; reconnect")

// Read returns the next events that a filter selects, usually at most `most`. After an error, the stream must end.
func (s *Stream) Read(ctx context.Context, f *feed.Filter, most int) (Batch, error) {
	next := *s
	b, err := next.read(ctx, f, most)
	if err == nil && s.feed.Epoch() != s.epoch {
		err = errReloaded
	}
	if err != nil {
		return Batch{}, err
	}
	*s = next
	return b, nil
}

func (s *Stream) read(ctx context.Context, f *feed.Filter, most int) (Batch, error) {
	if s.isBehind {
		return s.readHistory(ctx, f)
	}
	b := s.feed.Since(s.seq, f, most)
	isByNumbers := s.position == ""
	switch {
	case isByNumbers && (b.Missed > 0 || b.Unrecorded):
		s.seq = b.AfterGap()
		return Batch{Missed: max(b.Missed, 1)}, nil
	case b.Missed > 0:
		return Batch{}, s.seek(ctx)
	case b.Unrecorded:
		return Batch{Missed: 1}, s.skipToNewest(ctx)
	}
	isLast := b.Next == s.seq
	if !isByNumbers {
		s.position = cmp.Or(b.Position, s.position)
		if s.seq < s.opened {
			b.Events = slices.DeleteFunc(b.Events, func(e feed.Event) bool { return e.Seq <= s.opened && e.Position == "" })
		}
	}
	s.seq = b.Next
	return Batch{Events: b.Events, IsLast: isLast}, nil
}

func (s *Stream) skipToNewest(ctx context.Context) error {
	head, err := s.past.Head(ctx)
	s.seq, s.position, s.isBehind = head.Seq, head.Position, false
	return err
}

// seek finds the changes after the stream's position.
func (s *Stream) seek(ctx context.Context) error {
	from, err := config.ParsePosition(s.position)
	if err != nil {
		return err
	}
	for isConfirmed := false; ; isConfirmed = true {
		if seq, found := s.feed.Find(s.position); found {
			s.seq = seq
			return nil
		}
		if failpoint.Inject("bug/feed-skips-history") != nil {
			return s.skipToNewest(ctx)
		}
		head, err := s.past.Head(ctx)
		if err != nil {
			return err
		}
		newest, err := config.ParsePosition(head.Position)
		if err != nil {
			return err
		}
		if isConfirmed || !from.Follows(newest) {
			s.seq, s.isBehind = head.Seq, from != newest
			s.replay = s.past.cfg.Versions.Replay(s.past.cfg.ServerID(), from, newest, head.Unrecorded)
			return nil
		}
		// The reader may come from a node that is ahead, so only a node that is up to date can judge its position.
		if err := s.past.cfg.Confirm(ctx); err != nil {
			return fault.Wrap(fault.Unavailable, err, "this node has not reached the position yet: %s", fault.TextOf(err))
		}
	}
}

func (s *Stream) readHistory(ctx context.Context, f *feed.Filter) (Batch, error) {
	changes, isLast, err := s.past.next(ctx, &s.replay)
	if errors.Is(err, config.ErrGap) {
		return Batch{Missed: 1}, s.skipToNewest(ctx)
	}
	if err != nil {
		return Batch{}, err
	}
	var b Batch
	for _, c := range changes {
		if e := OfConfig(c); f.Admit(&e) {
			b.Events = append(b.Events, e)
		}
	}
	s.position, s.isBehind = s.replay.Position().String(), !isLast
	return b, nil
}
