package events_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/format"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

var describer = events.Describer{
	Namespace: func(id string) notify.Item { return notify.Item{Namespace: id} },
	Config:    func(k config.Key) notify.Item { return notify.Item{Group: k.Group} },
	Related:   func(context.Context, *timeline.Incident, *notify.Item) error { return nil },
}

// roll adds an event to the rollout r1, and returns its time.
func (s *sources) roll(state rollout.State) int64 {
	time.Sleep(time.Second)
	r := rollout.Record{ID: "r1", Plan: rollout.DefaultPlan()}
	if stored := s.rollouts.Record(r.ID); stored != nil {
		r = *stored
	}
	r.Events = append(slices.Clip(r.Events), rollout.Event{AtMs: time.Now().UnixMilli(), State: state, Cause: rollout.ByUser})
	s.rollouts.Put(r.ID, &rollout.Row{Name: r.ID, Record: &r})
	return r.Last().AtMs
}

func (s *sources) incident(i timeline.Incident) {
	s.timeline.Put(i.ID(), &timeline.Row{Name: i.ID(), Incident: &i})
}

// expectOnce lets two leaders run in turn.
func (s *sources) expectOnce(t *testing.T, want ...string) {
	t.Helper()
	for range 2 {
		stop := s.lead(t)
		time.Sleep(time.Second)
		stop()
		if got := s.messages("ops"); !slices.Equal(got, want) {
			t.Fatalf("messages %q, want %q", got, want)
		}
	}
}

func TestNotificationHasTheRealShare(t *testing.T) {
	r := &rollout.Record{Plan: rollout.DefaultPlan(), Events: []rollout.Event{
		{State: rollout.Running, Evidence: &rollout.Evidence{Sizes: []int{1, 2, 3}}},
		{AtMs: 1, State: rollout.Paused, Cause: rollout.NoClients},
	}}
	pause := slices.Collect(events.OfRollout(r, 1))[0]
	const want = "Reached 33% of the clients. Waiting for a healthy client."
	if items := describer.Items(&pause); len(items) != 1 || items[0].Reason != want {
		t.Errorf("%+v", items)
	}
}

func TestRolloutsAndIncidentsAreNotifiedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.roll(rollout.Paused) // before there is a target
		s.roll(rollout.Running)
		s.target(t, nil)

		// Stored data without marks, about notifications that were sent.
		s.incident(timeline.Incident{StartMs: 1, Announced: true})
		sent := &notify.Condition{Type: notify.RolloutPaused, ID: fmt.Sprint("r1 ", s.roll(rollout.Paused))}
		if err := s.service.Record(t.Context(), notify.Update{Began: []*notify.Condition{sent}}); err != nil {
			t.Fatal(err)
		}
		s.expectOnce(t)

		atMs := s.roll(rollout.RolledBack)
		short := timeline.Incident{StartMs: atMs + 1, EndMs: atMs + 2}
		s.incident(short)
		if events.Notified(s.service, &short, true) {
			t.Error("the incident may be archived before its notification")
		}
		want := []string{"rollout.ended 1", "service.incident started 1", "service.incident ended 1"}
		s.expectOnce(t, want...)
		if !events.Notified(s.service, &short, true) {
			t.Error("the incident can't be archived")
		}

		s.timeline.Put(short.ID(), nil)
		time.Sleep(25 * time.Hour)
		s.expectOnce(t, want...)
		if left := s.service.Marks(); len(left) > 0 {
			t.Errorf("marks are left: %v", left)
		}
	})
}

func TestRollbackThatDoesNotHealIsNotifiedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.target(t, nil)
		s.roll(rollout.RolledBack)
		recheck := func(broken ...rollout.Member) {
			last := s.rollouts.Record("r1").Last() // no leader is running
			last.Rechecked, last.Broken = true, broken
		}
		recheck()
		s.expectOnce(t, "rollout.ended 1")
		a, b := rollout.Member{IP: "10.0.0.1"}, rollout.Member{IP: "10.0.0.2"}
		s.rollouts.Record("r1").Last().Evidence = &rollout.Evidence{Early: true}
		recheck(a, b)
		s.expectOnce(t, "rollout.ended 1") // they may still recover
		s.rollouts.Record("r1").Last().Evidence = nil
		for _, broken := range [][]rollout.Member{{a, b}, {b}, nil} {
			recheck(broken...)
			s.expectOnce(t, "rollout.ended 1", "rollout.ended 1")
		}
		text := format.Of(&s.service.Deliveries("ops")[1].Message, "en", "")
		if !strings.Contains(text.Title, "still fail") || !strings.HasPrefix(text.Lines[0], "Restart") || !strings.Contains(text.Lines[1], "10.0.0.1, 10.0.0.2") {
			t.Errorf("the message is %+v", text)
		}
		time.Sleep(25 * time.Hour)
		s.expectOnce(t, "rollout.ended 1", "rollout.ended 1")
		if left := s.service.Marks(); len(left) > 0 {
			t.Errorf("marks are left: %v", left)
		}
	})
}

func TestAdviceComesFirstAndSurvivesTheCutOfAChat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.target(t, nil)
		time.Sleep(time.Second)
		long := strings.Repeat("9", 5000)
		steps := map[string]rollout.Event{
			"If the canary's clients": {State: rollout.RolledBack, Cause: rollout.Failures, Evidence: &rollout.Evidence{AddedKeys: 1, Missing: long}},
			"Resume the rollout":      {State: rollout.Paused, Cause: rollout.Doubtful, Evidence: &rollout.Evidence{Missing: long}},
			"Update the rollout":      {State: rollout.Paused, Cause: rollout.Published, Detail: long},
			"Remove the cause":        {State: rollout.Paused, Cause: rollout.NoAnswer, Detail: long},
			"Restart one client":      {State: rollout.Paused, Cause: rollout.NoStart},
		}
		for advice, e := range steps {
			e.AtMs = time.Now().UnixMilli()
			s.rollouts.Put(advice, &rollout.Row{Name: advice, Record: &rollout.Record{ID: advice, Plan: rollout.DefaultPlan(), Events: []rollout.Event{e}}})
		}
		stop := s.lead(t)
		time.Sleep(time.Second)
		stop()
		for _, d := range s.service.Deliveries("ops") {
			advice := d.Message.Items[0].Rollout
			text := format.Of(&d.Message, "en", "")
			body, err := format.Chat(notify.WeCom, text, "", time.Now())
			if err != nil || !strings.Contains(string(body), text.Title+`\n`+advice) || len(format.Of(&d.Message, "zh", "").Lines) != 2 {
				t.Errorf("%q doesn't follow the title, or isn't translated: %s, %v", advice, body, err)
			}
			delete(steps, advice)
		}
		if len(steps) > 0 {
			t.Errorf("%d rollouts have no message of their own", len(steps))
		}
	})
}

func TestChatHasTheWholeReasonOfFewRollouts(t *testing.T) {
	reason := strings.Repeat("More 5xx responses. ", 20) + "Failed: 10.0.0.1:80."
	m := notify.Message{Type: notify.RolloutEnded}
	for _, isWhole := range []bool{true, true, true, false} {
		m.Items = append(m.Items, notify.Item{Rollout: "r1", Action: "rolledBack", Reason: reason})
		m.Total++
		if line := format.Of(&m, "en", "").Lines[0]; strings.HasSuffix(line, reason) != isWhole {
			t.Errorf("with %d rollouts: %s", m.Total, line)
		}
	}
}

func TestRolloutsAndIncidentsReachTheFeedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.roll(rollout.Running)
		f := feed.New(clock.System{}, 0)
		p := events.NewPublisher(f, nil)
		if err := p.Open(t.Context(), s.view); err != nil {
			t.Fatal(err)
		}
		atMs := s.roll(rollout.Completed)
		s.incident(timeline.Incident{StartMs: atMs + 1, EndMs: atMs + 2})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := p.Follow(ctx, s.view, newFeedNode(&sharedHistory{}).past, time.Second); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range f.Since(f.First()-1, &feed.Filter{}, 10).Events {
			got = append(got, string(e.Kind)+" "+e.Rollout)
		}
		if want := []string{"rollout.running r1", "rollout.completed r1", "incident.started ", "incident.ended "}; !slices.Equal(got, want) {
			t.Errorf("the feed has %q", got)
		}
	})
}

func TestEndsOfOneStoryAreOneMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSources()
		s.target(t, nil)
		stop := s.lead(t)
		defer stop()
		var story [3]timeline.Incident
		for i := range story {
			story[i] = timeline.Incident{StartMs: time.Now().UnixMilli() + int64(i), Blame: &health.Blame{Change: 7}}
			s.incident(story[i])
		}
		end := func(i int, wait time.Duration, messages int) {
			t.Helper()
			story[i].EndMs = time.Now().UnixMilli()
			s.incident(story[i])
			time.Sleep(wait)
			synctest.Wait()
			if got := s.service.Deliveries("ops"); len(got) != messages {
				t.Fatalf("%d messages after the end of incident %d, want %d", len(got), i, messages)
			}
		}
		time.Sleep(5 * time.Second)
		end(0, 20*time.Second, 1)
		end(1, time.Minute, 2) // the third doesn't hold them back for longer
		end(2, 5*time.Second, 3)
	})
}
