package events_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

// sharedHistory is a database that has only changes, of which none expires.
type sharedHistory struct {
	config.Queries
	rows []*config.History
	// lateQueries is how many further queries don't see the last row, which memory has before the database.
	lateQueries int
	// failure is the error of all queries for changes.
	failure error
}

// add commits a change of n rows with one revision.
func (h *sharedHistory) add(namespace string, n int) {
	revision := uint64(len(h.rows) + 1)
	for range n {
		key := config.Key{Namespace: namespace, DataID: fmt.Sprint(len(h.rows))}
		h.rows = append(h.rows, &config.History{NID: int64(len(h.rows) + 1), Key: key, Revision: revision})
	}
}

func (h *sharedHistory) ChangesBetween(_ context.Context, first, last uint64, most int) ([]*config.History, error) {
	if h.failure != nil {
		return nil, h.failure
	}
	rows := slices.Clone(h.rows)
	if h.lateQueries > 0 {
		h.lateQueries--
		rows = rows[:len(rows)-1]
	}
	rows = slices.DeleteFunc(rows, func(r *config.History) bool { return r.Revision < first || r.Revision > last })
	return rows[:min(len(rows), most)], nil
}

func (h *sharedHistory) LastChanges(ctx context.Context, last uint64) ([]*config.History, error) {
	rows, err := h.ChangesBetween(ctx, 0, last, len(h.rows))
	if len(rows) == 0 {
		return nil, err
	}
	last = rows[len(rows)-1].Revision
	return h.ChangesBetween(ctx, last, last, len(rows))
}

func (h *sharedHistory) HistoryAge(context.Context) (*clock.Age, int64, error) {
	return nil, int64(len(h.rows)), nil
}

func (*sharedHistory) HistoryExpiry(context.Context) (config.Expiry, error) {
	return config.Expiry{}, nil
}

// feedNode is a node with a tiny ring.
type feedNode struct {
	history  *sharedHistory
	state    *config.State
	feed     *feed.Feed
	past     *events.Past
	applied  int // rows of the history
	isCutOff bool
}

func newFeedNode(h *sharedHistory) *feedNode {
	n := &feedNode{history: h, feed: feed.New(clock.System{}, 4)}
	var configs *config.Service
	configs, n.state = config.New(clock.System{}, config.Options{
		OnEvent: events.NewPublisher(n.feed, nil).ConfigChanged, OnUnrecorded: n.feed.AppendUnrecorded, OnReplace: n.feed.Reset,
	})
	configs.Use(nil, h)
	n.past = events.NewPast(events.PastConfig{Feed: n.feed, Versions: &configs.Versions, ServerID: func() string { return "cluster" }, Confirm: n.catchUp})
	n.feed.Open()
	return n
}

func (n *feedNode) catchUp(context.Context) error {
	if n.isCutOff {
		return errors.New("no leader")
	}
	for ; n.applied < len(n.history.rows); n.applied++ {
		row := n.history.rows[n.applied]
		n.state.ApplyExternal(config.HistoryAdded{Row: row})
		n.state.Reach(row.Revision)
	}
	return nil
}

func (n *feedNode) loadSnapshot() {
	loaded := n.state.Empty()
	if n.applied = len(n.history.rows); n.applied > 0 {
		loaded.Load(config.Counters{Revision: n.history.rows[n.applied-1].Revision})
	}
	n.state.Replace(loaded)
}

func (n *feedNode) open(after, since string) (events.Stream, error) {
	start, err := events.ParseStart(after, after != "", since, "")
	if err != nil {
		return events.Stream{}, err
	}
	return events.OpenStream(context.Background(), n.feed, n.past, start)
}

// A reader moves between nodes that lag, overrun their rings, load snapshots and get cut off.
func TestStreamGetsEachChangeOnceAndInOrder(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		history := &sharedHistory{}
		nodes := []*feedNode{newFeedNode(history), newFeedNode(history)}
		anyNode := func() *feedNode { return rapid.SampledFrom(nodes).Draw(rt, "node") }
		filter := feed.Filter{Show: func(e *feed.Event) bool { return e.Namespace == "shown" }}
		stream, err := nodes[0].open("now", "")
		if err != nil {
			rt.Fatal(err)
		}
		moveTo := func(n *feedNode) {
			switch opened, err := n.open(stream.Position(), ""); {
			case err == nil:
				stream = opened
			case !n.isCutOff:
				rt.Fatalf("resuming after %s: %v, want no error from a node that can catch up", stream.Position(), err)
			}
		}
		var got []string
		read := func() (isLast bool) {
			b, _ := stream.Read(t.Context(), &filter, 3) // after an error, the reader gets nothing until it moves
			if b.Missed > 0 {
				rt.Fatalf("got a gap after %q, want none", got)
			}
			for _, e := range b.Events {
				got = append(got, e.DataID)
			}
			return b.IsLast
		}
		rt.Repeat(map[string]func(*rapid.T){
			"change": func(rt *rapid.T) {
				history.add(rapid.SampledFrom([]string{"shown", "hidden"}).Draw(rt, "namespace"), rapid.IntRange(1, 3).Draw(rt, "rows"))
			},
			"burst": func(*rapid.T) {
				for len(history.rows) < 300 { // more than a page
					history.add("shown", 3)
				}
			},
			"other event": func(*rapid.T) { anyNode().feed.Append(feed.Event{Kind: feed.InstanceUp}) },
			"apply":       func(*rapid.T) { _ = anyNode().catchUp(t.Context()) },
			"snapshot":    func(*rapid.T) { anyNode().loadSnapshot() },
			"cut off":     func(rt *rapid.T) { anyNode().isCutOff = rapid.Bool().Draw(rt, "cut off") },
			"move":        func(*rapid.T) { moveTo(anyNode()) },
			"read":        func(*rapid.T) { read() },
		})
		nodes[0].isCutOff = false
		_ = nodes[0].catchUp(t.Context())
		moveTo(nodes[0])
		for range len(history.rows) + 10 {
			if read() {
				break
			}
		}
		var want []string
		for _, h := range history.rows {
			if h.Key.Namespace == "shown" {
				want = append(want, h.Key.DataID)
			}
		}
		if !slices.Equal(got, want) {
			rt.Fatalf("received %q, want %q", got, want)
		}
	})
}

func TestStreamWaitsForRowsThatAreNotWrittenYet(t *testing.T) {
	history := &sharedHistory{}
	n := newFeedNode(history)
	stream, err := n.open("now", "")
	if err != nil {
		t.Fatal(err)
	}
	const changes = 10 // more than the ring holds
	for range changes {
		history.add("public", 1)
	}
	_ = n.catchUp(t.Context())
	history.lateQueries = 3
	received := 0
	for isLast := false; !isLast; {
		b, err := stream.Read(t.Context(), &feed.Filter{}, changes)
		if err != nil || b.Missed > 0 {
			t.Fatalf("got %+v and %v, want neither a gap nor an error", b, err)
		}
		received, isLast = received+len(b.Events), b.IsLast
	}
	if received != changes {
		t.Errorf("received %d changes, want %d", received, changes)
	}
}

func TestNoReaderMissesAChangeSilently(t *testing.T) {
	unrecorded := func(n *feedNode) {
		n.state.ApplyExternal(config.EntryChange{After: &config.Entry{Key: config.Key{DataID: "x"}, Revision: 1}})
		n.state.Reach(1)
	}
	for name, tt := range map[string]struct {
		after      string
		skip       func(*feedNode)
		endsStream bool
	}{
		"snapshot, by numbers":            {"", (*feedNode).loadSnapshot, true},
		"unrecorded change, by numbers":   {"", unrecorded, false},
		"unrecorded change, by positions": {"now", unrecorded, false},
	} {
		t.Run(name, func(t *testing.T) {
			history := &sharedHistory{}
			history.add("public", 1)
			n := newFeedNode(history)
			_ = n.catchUp(t.Context())
			live, err := n.open(tt.after, "")
			if err != nil {
				t.Fatal(err)
			}
			after, since := live.Position(), ""
			if after == "" {
				since = fmt.Sprint(live.Seq())
			}
			tt.skip(n)

			b, err := live.Read(t.Context(), &feed.Filter{}, 10)
			if tt.endsStream && fault.KindOf(err) != fault.Unavailable || !tt.endsStream && b.Missed == 0 {
				t.Errorf("the open stream got %+v and %v, want it to end (%t) or else a gap", b, err, tt.endsStream)
			}
			resumed, err := n.open(after, since)
			if err != nil {
				t.Fatal(err)
			}
			for i, want := range []uint64{1, 0} {
				if b, err := resumed.Read(t.Context(), &feed.Filter{}, 10); err != nil || b.Missed != want {
					t.Errorf("read %d of the resumed stream = %+v, %v, want %d missed", i, b, err, want)
				}
			}
		})
	}
}

func TestStreamIsRefusedIfItCannotReadTheHistory(t *testing.T) {
	history := &sharedHistory{}
	n := newFeedNode(history)
	first, err := n.open("now", "")
	if err != nil {
		t.Fatal(err)
	}
	history.add("public", 10) // more than the ring holds
	_ = n.catchUp(t.Context())
	history.failure = fault.New(fault.Unavailable, "the database is down")

	_, err = n.open(first.Position(), "")
	if fault.KindOf(err) != fault.Unavailable || !strings.Contains(fault.TextOf(err), "the database is down") {
		t.Errorf("opening an old position returned %v, want an Unavailable fault with the reason", err)
	}
	if _, err := n.open("now", ""); err != nil {
		t.Errorf("opening the newest position returned %v, want no error", err)
	}
}
