package watch_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/server/base/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
	"github.com/nacre-server/nacre/server/ops/watch"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// sources provides fake events and conditions to the watcher.
type sources struct {
	service *notify.Service
	feed    *feed.Feed

	mu         sync.Mutex
	revision   uint64
	history    []feed.Event
	conditions []string // IDs of unhealthy instances
	silent     bool
	converted  int // calls of Config.Items
}

func (s *sources) publish(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for range n {
		s.revision++
		e := feed.Event{Kind: feed.ConfigPublished, Namespace: "prod", DataID: fmt.Sprint("r", s.revision), Revision: s.revision, AtMs: time.Now().UnixMilli()}
		s.history = append(s.history, e)
		s.feed.Append(e)
	}
}

func (s *sources) set(ids ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conditions = ids
}

// lead runs a new leader until the returned function is called.
func (s *sources) lead(t *testing.T) (stop func()) {
	w := watch.New(watch.Config{
		Service: s.service, Feed: s.feed, Clock: clock.System{}, Log: slog.New(slog.DiscardHandler), Kinds: []string{"config", "lock"},
		Items: func(e feed.Event) (notify.Type, []notify.Item) {
			s.mu.Lock()
			s.converted++
			s.mu.Unlock()
			if e.Kind == feed.LockExpired { // any event without a revision
				return notify.ApprovalRequested, []notify.Item{{Group: "a", Comment: e.Text}, {Group: "b", Comment: e.Text}}
			}
			return notify.ConfigChanged, []notify.Item{{Namespace: e.Namespace, Production: true, DataID: e.DataID}}
		},
		Revision: func() uint64 { s.mu.Lock(); defer s.mu.Unlock(); return s.revision },
		Changes: func(_ context.Context, after uint64, sinceMs int64) (found []feed.Event, err error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			for _, e := range s.history {
				if e.Revision > after && e.AtMs >= sinceMs {
					found = append(found, e)
				}
			}
			return found, nil
		},
		Conditions: func(_ context.Context, wanted watch.Wanted) (f watch.Found) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if len(wanted[notify.InstanceUnhealthy]) > 0 {
				for _, id := range s.conditions {
					f.Conditions = append(f.Conditions, &notify.Condition{Type: notify.InstanceUnhealthy, ID: id, Item: notify.Item{Instance: id}})
				}
			}
			silent := s.silent
			f.Unknown = func(*notify.Condition) bool { return silent }
			return f
		},
		Pause: 10 * time.Millisecond, Interval: 20 * time.Millisecond,
	})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	return func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

// messages describes the deliveries of a target, such as "config.changed 3".
func (s *sources) messages(target string) (list []string) {
	for _, d := range s.service.Deliveries(target) {
		list = append(list, strings.Join(strings.Fields(fmt.Sprint(d.Message.Type, " ", d.Message.Phase, " ", d.Message.Total)), " "))
	}
	return list
}

func (s *sources) wait(t *testing.T, want ...string) {
	t.Helper()
	await.Until(t, func() error {
		if got := s.messages("ops"); !slices.Equal(got, want) {
			return fmt.Errorf("messages %q, want %q", got, want)
		}
		return nil
	})
}

func many(n int) (ids []string) {
	for i := range n {
		ids = append(ids, fmt.Sprint("127.0.0.1:", 1000+i))
	}
	return ids
}

func TestEventsAreSkippedUntilATargetExists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		service, _ := notifytest.New(nil)
		s := &sources{service: service, feed: feed.New(clock.System{}, 0), revision: 10}
		s.feed.Open()
		stop := s.lead(t)
		synctest.Wait()
		s.publish(3)
		time.Sleep(time.Second)
		notifytest.Save(t, service, "ops", notify.Slack, notify.Secrets{URL: "http://127.0.0.1:1"}, nil)
		s.publish(2)
		s.wait(t, "config.changed 2")
		stop()
		if s.converted != 2 {
			t.Errorf("converted %d events, want only the 2 after the target was saved", s.converted)
		}
	})
}

// The test uses fake time, because a real stall between two events would split their group.
func TestEventsAndConditionsAreGroupedAndSurviveALeaderChange(t *testing.T) {
	synctest.Test(t, testGroupingAndLeaderChange)
}

func testGroupingAndLeaderChange(t *testing.T) {
	service, _ := notifytest.New(nil)
	s := &sources{service: service, feed: feed.New(clock.System{}, 0), revision: 10}
	s.feed.Open()
	s.publish(3) // before there is a target
	notifytest.Save(t, service, "ops", notify.Slack, notify.Secrets{URL: "http://127.0.0.1:1"}, nil)
	notifytest.Save(t, service, "nodes", notify.Slack, notify.Secrets{URL: "http://127.0.0.1:1"}, func(t *notify.Target) { t.Events = []notify.Type{notify.NodeDown} })
	notifytest.Save(t, service, "b", notify.Slack, notify.Secrets{URL: "http://127.0.0.1:1"}, func(t *notify.Target) { t.Groups = []string{"b"} })
	stop := s.lead(t)
	s.set(many(100)...)
	want := []string{"instance.unhealthy started 100"}
	s.wait(t, want...)
	s.publish(60)
	want = append(want, "config.changed 60")
	s.wait(t, want...)
	d := service.Deliveries("ops")
	if len(d[1].Message.Items) != notify.MaxItems || d[1].Message.Items[0].DataID != "r14" {
		t.Errorf("%d items, the first is %+v", len(d[1].Message.Items), d[1].Message.Items[0])
	}
	s.feed.Append(feed.Event{Kind: feed.LockExpired, Text: "please"})
	want = append(want, "approval.requested 1")
	s.wait(t, want...)
	if d := service.Deliveries("b"); len(d) != 1 || d[0].Message.Total != 1 || d[0].Message.Items[0].Group != "b" {
		t.Errorf("the target for another group of the event got %d messages", len(d))
	}
	stop()

	// A new leader sends the changes made while there was no leader, without duplicates.
	s.publish(2)
	stop = s.lead(t)
	want = append(want, "config.changed 2")
	s.wait(t, want...)
	s.mu.Lock()
	s.silent = true // an unresponsive node must not end its conditions
	s.mu.Unlock()
	s.set(many(1)...)
	s.publish(1)
	want = append(want, "config.changed 1")
	s.wait(t, want...)
	s.mu.Lock()
	s.silent = false
	s.mu.Unlock()
	want = append(want, "instance.unhealthy ended 99")
	s.wait(t, want...)
	s.set()
	want = append(want, "instance.unhealthy ended 1")
	s.wait(t, want...)
	if n := len(service.Conditions()); n != 0 {
		t.Errorf("%d conditions are left", n)
	}

	// Two leaders at once: one of them notices, and continues with the state of the other.
	stopOther := s.lead(t)
	s.publish(1)
	want = append(want, "config.changed 1")
	s.wait(t, want...)
	stop()
	s.publish(1)
	want = append(want, "config.changed 1")
	s.wait(t, want...)
	stopOther()
	if other := s.messages("nodes"); len(other) != 0 {
		t.Errorf("the other target got %q", other)
	}
}
