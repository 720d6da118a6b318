package incidents

import (
	"context"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

func (s *shop) storedEvents(kind timeline.Kind) (list []timeline.Event) {
	store := s.recorder.cfg.Timeline
	minutes, err := store.Minutes(s.t.Context(), store.Pages(0, math.MaxInt64), false)
	s.must(err)
	for _, m := range minutes {
		list = append(list, slices.DeleteFunc(slices.Clone(m.Events), func(e timeline.Event) bool { return e.Kind != kind })...)
	}
	return list
}

func TestFailureThatCostsTheQuorumIsStoredOnce(t *testing.T) {
	for _, c := range []struct {
		name string
		// after is the state of the failed node once the cluster works again.
		after        timeline.Node
		witnessLeads bool
		want         int
	}{
		{name: "restarted, and a witness leads", after: timeline.Node{StartedMs: 2}, witnessLeads: true, want: 1},
		{name: "restarted, and leads itself", after: timeline.Node{StartedMs: 2}, want: 1},
		{name: "still down", after: timeline.Node{DownMs: 1}, witnessLeads: true, want: 1},
		{name: "only out of the witnesses' reach", after: timeline.Node{StartedMs: 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShop(t)
			failed, isReady := timeline.Node{ID: "n2", Name: "two", StartedMs: 1}, true
			cfg := s.recorder.cfg
			cfg.Nodes = func(context.Context) []timeline.Node { return []timeline.Node{{ID: "n1", StartedMs: 1}, failed} }
			cfg.Ready, cfg.UnstoredDown = func() bool { return isReady }, func() []timeline.Node { return []timeline.Node{failed} }
			first, second, restarted := NewRecorder(cfg), NewRecorder(cfg), NewRecorder(cfg)
			second.cfg.Leads = func() bool { return false }
			pass := func(nodes ...*Recorder) {
				s.clock.Add(10 * time.Second)
				for _, r := range nodes {
					r.Sample()
					s.must(r.Store(t.Context()))
				}
			}
			pass(first, second)
			downMs := clock.Millis(s.clock)
			failed.DownMs, isReady = downMs, false
			for range 30 {
				pass(first, second)
			}
			failed.StartedMs, failed.DownMs, isReady = c.after.StartedMs, c.after.DownMs, true
			first.cfg.Leads, restarted.cfg.Leads = func() bool { return c.witnessLeads }, func() bool { return !c.witnessLeads }
			for range 10 {
				pass(first, second, restarted)
			}
			got := s.storedEvents(timeline.NodeDown)
			isOther := len(got) == 1 && (got[0].AtMs != downMs || got[0].Key.Name != "two")
			if len(got) != c.want || isOther {
				t.Errorf("stored %+v, want %d failure of two at %d", got, c.want, downMs)
			}
		})
	}
}

func TestGapIsStoredOnlyIfNoNodeObserved(t *testing.T) {
	for _, c := range []struct {
		name string
		// pause is the time from the last batch to the first sample of the next leader.
		pause        time.Duration
		joinedLeader bool
		want         int
	}{
		{name: "a node joins right after a batch", pause: 300 * time.Millisecond, joinedLeader: true},
		{name: "a node joins between two heartbeats", pause: 28 * time.Second, joinedLeader: true},
		{name: "the server is off for half a minute", pause: 28 * time.Second, want: 1},
		{name: "the cluster is off, and its first leader stores nothing", pause: time.Hour, joinedLeader: true, want: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShop(t)
			s.start(1)
			s.recorder.Sample()
			s.must(s.recorder.Store(t.Context()))
			s.clock.Add(c.pause)
			next := NewRecorder(s.recorder.cfg)
			next.cfg.Leads = func() bool { return !c.joinedLeader }
			next.Sample()
			s.clock.Add(2 * time.Second)
			next.cfg.Leads = s.recorder.cfg.Leads
			next.Sample()
			s.must(next.Store(t.Context()))
			if got := s.storedEvents(timeline.Gap); len(got) != c.want {
				t.Errorf("stored the gaps %+v, want %d", got, c.want)
			}
		})
	}
}

func TestOnlyMembersThatLeaveAreStoredAsRemoved(t *testing.T) {
	s := newShop(t)
	s.recorder.cfg.HasLeft = func(id string) bool { return id != "n1" }
	one, two := timeline.Node{ID: "n1", Name: "one", StartedMs: 2}, timeline.Node{ID: "n2", Name: "two", StartedMs: 2}
	replacement := timeline.Node{ID: "n3", Name: "two", StartedMs: 3}
	// A standalone server grows, replaces a node, and shrinks.
	for _, members := range [][]timeline.Node{{{StartedMs: 1}}, {one, two}, {one, replacement}, {one}} {
		s.recorder.cfg.Nodes = func(context.Context) []timeline.Node { return members }
		s.clock.Add(10 * time.Second)
		s.recorder.Sample()
		s.must(s.recorder.Store(t.Context()))
	}
	if got := s.storedEvents(timeline.NodeRemoved); len(got) != 1 || got[0].Key.Name != "two" {
		t.Errorf("stored the removals %+v, want that of two", got)
	}
}
