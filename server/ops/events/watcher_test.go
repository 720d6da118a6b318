package events_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// sources provides fake events and conditions to the watcher.
type sources struct {
	config.Queries
	service  *notify.Service
	feed     *feed.Feed
	requests *review.Service
	view     *events.Reader
	rollouts *rollout.Store
	timeline *timeline.State
	logger   *slog.Logger
	log      strings.Builder // read it only while no leader runs

	mu         sync.Mutex
	history    []*config.History
	revision   uint64 // the last one that was assigned
	expiry     config.Expiry
	conditions []string // IDs of unhealthy instances
	silent     bool
	converted  int // calls of Config.Items
}

func newSources() *sources {
	s := &sources{feed: feed.New(clock.System{}, 0), revision: 10}
	s.logger = slog.New(slog.NewTextHandler(&s.log, nil))
	s.service, _ = notifytest.New(nil)
	var state *review.State
	s.requests, state = review.New(clock.System{}, review.Options{OnEvent: events.NewPublisher(s.feed, nil).RequestChanged})
	s.requests.Use(journaltest.New(state), nil)
	s.rollouts, s.timeline = rollout.NewStore(), timeline.NewState()
	configs, _ := config.New(clock.System{}, config.Options{})
	configs.Use(nil, s)
	s.view = events.NewReader(events.Stores{
		History: s, Versions: &configs.Versions, Requests: state, Rollouts: s.rollouts, Timeline: s.timeline, Clock: clock.System{},
	})
	s.service.End = s.view.End
	s.feed.Open()
	return s
}

func (s *sources) publish(n int) {
	for range n {
		s.add("{}")
	}
}

func (s *sources) add(extInfo string) *config.History {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.revision++
	h := &config.History{
		NID: s.lastNID() + 1, Key: config.Key{DataID: fmt.Sprint("r", s.revision)}, Revision: s.revision, ExtInfo: extInfo, ModifiedMs: time.Now().UnixMilli(),
	}
	s.history = append(s.history, h)
	return h
}

func (s *sources) HistoryAfter(_ context.Context, nid int64, most int) ([]*config.History, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	rest := slices.DeleteFunc(slices.Clone(s.history), func(h *config.History) bool { return h.NID <= nid })
	return rest[:min(len(rest), most)], nil
}

func (s *sources) ChangesBetween(_ context.Context, first, last uint64, most int) ([]*config.History, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var rows []*config.History
	for _, h := range s.history {
		if h.Revision >= max(first, 1) && h.Revision <= last && !h.IsImported() {
			rows = append(rows, h)
		}
	}
	slices.SortStableFunc(rows, func(a, b *config.History) int { return cmp.Compare(a.Revision, b.Revision) })
	return rows[:min(len(rows), most)], nil
}

func (s *sources) LastChanges(ctx context.Context, last uint64) ([]*config.History, error) {
	rows, err := s.ChangesBetween(ctx, 0, last, math.MaxInt)
	if len(rows) == 0 {
		return nil, err
	}
	last = rows[len(rows)-1].Revision
	return s.ChangesBetween(ctx, last, last, len(rows))
}

func (s *sources) lastNID() int64 {
	if len(s.history) == 0 {
		return 0
	}
	return s.history[len(s.history)-1].NID
}

func (s *sources) HistoryAge(context.Context) (*clock.Age, int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return nil, s.lastNID(), nil
}

func (s *sources) HistoryExpiry(context.Context) (config.Expiry, error) { return s.expiry, nil }

func (*sources) HistoryUntil(context.Context, int64) (nid, modifiedMs int64, err error) {
	return 0, 0, nil
}

func (s *sources) request(t *testing.T) {
	t.Helper()
	if _, err := s.requests.Open(t.Context(), review.Actor{User: "ann"}, &review.Request{Namespace: "prod", Items: []review.Item{{Group: "g", DataID: "a"}}}, nil); err != nil {
		t.Fatal(err)
	}
}

func (s *sources) target(t *testing.T, f func(*notify.Target)) {
	t.Helper()
	notifytest.Save(t, s.service, "ops", notify.Slack, notify.Secrets{URL: "http://127.0.0.1:1"}, f)
}

func (s *sources) set(ids ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conditions = ids
}

// lead runs a new leader until the returned function is called.
func (s *sources) lead(t *testing.T) (stop func()) {
	w := events.NewWatcher(events.WatcherConfig{
		Service: s.service, Feed: s.feed, Clock: clock.System{}, Log: s.logger, Reader: s.view,
		Strong: func(context.Context) error { return nil },
		Items: func(e *events.Event) []events.Item {
			if e.Step != nil || e.Incident != nil {
				return describer.Items(e)
			}
			s.mu.Lock()
			s.converted++
			s.mu.Unlock()
			if e.Request > 0 {
				return []events.Item{{Type: notify.ApprovalRequested, Item: notify.Item{Group: "a"}}, {Type: notify.ApprovalRequested, Item: notify.Item{Group: "b"}}}
			}
			return []events.Item{{Type: notify.ConfigChanged, Item: notify.Item{Production: !e.Emergency, DataID: e.DataID, Emergency: e.Emergency, Comment: e.Text}}}
		},
		Conditions: func(_ context.Context, wanted events.Wanted) (f events.Found) {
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
		s := newSources()
		stop := s.lead(t)
		synctest.Wait()
		s.publish(3)
		time.Sleep(time.Second)
		s.target(t, nil)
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
	s := newSources()
	service := s.service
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
	s.request(t)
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

func TestEachEventIsNotifiedOnce(t *testing.T) {
	const changed, requested = "config.changed ", "approval.requested "
	for name, tt := range map[string]struct {
		events func(*testing.T, *sources) // run without a leader, after the target was saved
		want   []string
	}{
		"first events, long downtime": {func(t *testing.T, s *sources) {
			s.publish(1)
			s.request(t)
			time.Sleep(48 * time.Hour)
		}, []string{changed + "1", requested + "1"}},
		"burst": {func(_ *testing.T, s *sources) { s.publish(6000) }, []string{changed + "5000", changed + "1000"}},
		"imported history": {func(_ *testing.T, s *sources) {
			s.add("{}\t")
			s.publish(1)
		}, []string{changed + "1"}},
		"saved again": {func(t *testing.T, s *sources) {
			s.publish(1)
			s.target(t, nil)
		}, []string{changed + "1"}},
		"disabled meanwhile": {func(t *testing.T, s *sources) {
			s.target(t, func(t *notify.Target) { t.Disabled = true })
			s.publish(2)
			s.target(t, nil)
			s.publish(1)
		}, []string{changed + "1"}},
		"each reason of an emergency is shown": {func(_ *testing.T, s *sources) {
			s.publish(60)
			for i := range 11 {
				s.add(fmt.Sprintf(`{"emergency":true,"comment":"reason %d"}`, i))
			}
		}, []string{changed + "60", changed + "10", changed + "1"}},
		"other nodes and programs": {func(_ *testing.T, s *sources) {
			for _, extInfo := range []string{"", "", "{}"} {
				h := s.add(extInfo)
				for range 2 { // a starting node has a change from the history, and applies it again
					s.feed.Append(feed.Event{Kind: feed.ConfigPublished, DataID: h.Key.DataID, Revision: h.Revision})
				}
			}
		}, []string{changed + "3"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSources()
				s.publish(3)
				s.request(t)
				s.target(t, nil)
				time.Sleep(time.Second)
				tt.events(t, s)
				for range 2 {
					stop := s.lead(t)
					time.Sleep(time.Second)
					stop()
					if got := s.messages("ops"); !slices.Equal(got, tt.want) {
						t.Fatalf("messages %q, want %q", got, tt.want)
					}
				}
			})
		})
	}
}

// With MySQL, a node can receive a step before an earlier one.
func TestMissingStepIsAwaited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.target(t, nil)
		for range 4 {
			s.request(t)
		}
		rows := slices.DeleteFunc(s.requests.Rows(), func(r *review.Row) bool { return r.Request == nil })
		s.requests.ApplyExternal(review.Change{Before: rows[0]}, review.Change{Before: rows[2]})
		defer s.lead(t)()
		time.Sleep(time.Second)
		s.requests.ApplyExternal(review.Change{After: rows[0]})
		s.wait(t, "approval.requested 2")
		s.wait(t, "approval.requested 2", "approval.requested 1") // the third was deleted
	})
}

func TestWebhooksGetEveryChangeOfABurst(t *testing.T) {
	for _, changes := range []int{66, 2000, 20_000} {
		t.Run(fmt.Sprint(changes), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testBurst(t, changes) })
		})
	}
}

func testBurst(t *testing.T, changes int) {
	s := newSources()
	received := map[string][]string{"first": nil, "second": nil}
	for name := range received {
		notifytest.Save(t, s.service, name, notify.Webhook, notify.Secrets{URL: "http://127.0.0.1:1"}, nil)
	}
	defer s.lead(t)()
	s.publish(changes)
	for range 10 {
		time.Sleep(time.Second)
		for name := range received {
			list := s.service.Deliveries(name)
			for _, d := range list {
				if d.Status != notify.Pending || d.Message.Total != len(d.Message.Items) {
					t.Fatalf("a message is %s and lists %d of %d changes, want it pending with all", d.Status, len(d.Message.Items), d.Message.Total)
				}
				for _, x := range d.Message.Items {
					received[name] = append(received[name], x.DataID)
				}
			}
			if err := s.service.Record(t.Context(), notify.Update{Dropped: list}); err != nil {
				t.Fatal(err)
			}
		}
	}
	var want []string
	for _, h := range s.history {
		want = append(want, h.Key.DataID)
	}
	for name, got := range received {
		if !slices.Equal(got, want) {
			t.Errorf("the %s webhook got %d changes, want all %d in order", name, len(got), changes)
		}
	}
}

func TestFullQueueDefersEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.target(t, nil)
		notifytest.Save(t, s.service, "fast", notify.Slack, notify.Secrets{URL: "http://127.0.0.1:1"}, nil)
		lead := func(u notify.Update) {
			if err := s.service.Record(t.Context(), u); err != nil {
				t.Fatal(err)
			}
			defer s.lead(t)()
			time.Sleep(time.Second)
		}
		s.publish(1)
		lead(notify.Update{})
		var full notify.Update
		for range 5 * notify.MaxPending {
			full.Deliveries = append(full.Deliveries, notify.NewDelivery("ops", notify.Message{Type: notify.ConfigChanged}))
		}
		s.publish(60)
		s.request(t)
		s.set("127.0.0.1:1") // a condition can't wait
		lead(full)
		if list := s.service.Deliveries("ops"); len(list) != 5*notify.MaxPending+2 || !strings.Contains(s.log.String(), notify.ReasonFull) || len(s.messages("fast")) != 4 {
			t.Fatalf("%d messages, the other target has %q, and the log has %q", len(list), s.messages("fast"), s.log.String())
		}
		lead(notify.Update{Dropped: s.service.Deliveries("ops")})
		s.publish(1)
		lead(notify.Update{})
		want := []string{"config.changed 50", "approval.requested 1", "config.changed 10", "config.changed 1"}
		if got := s.messages("ops"); !slices.Equal(got, want) || len(s.service.Progress().Deferred) > 0 {
			t.Errorf("messages %q, want %q; progress %+v", got, want, s.service.Progress())
		}
	})
}
