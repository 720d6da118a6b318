package app

import (
	"log/slog"
	"testing"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops/events"
	"github.com/nacre-server/nacre/server/telemetry/feed"
)

func TestEventsBecomeNotificationsWithLinks(t *testing.T) {
	set := testSettings(t)
	set.ConsoleURL = "https://nacre.example.com/"
	s, err := New(t.Context(), set, Options{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	n := notifications{s.operations}
	for _, tt := range []struct {
		kind   feed.Kind
		of     notify.Type
		action string
	}{
		{feed.ConfigRemoved, notify.ConfigChanged, notify.ActionDeleted}, {feed.GrayStarted, notify.ConfigChanged, notify.ActionCanaryStarted},
		{feed.RequestOpened, notify.ApprovalRequested, notify.ActionRequested}, {feed.RequestApproved, notify.ApprovalDecided, notify.ActionApproved},
		{feed.RequestRejected, notify.ApprovalDecided, notify.ActionRejected}, {feed.RequestWithdrawn, notify.ApprovalDecided, notify.ActionWithdrawn},
		{feed.LockExpired, "", ""},
	} {
		items := itemsOf(n, &feed.Event{Kind: tt.kind, Namespace: "prod", Group: "g", DataID: "a&b", User: "bob", Text: "why", Request: 7})
		if tt.of == "" && len(items) == 0 {
			continue
		}
		if len(items) != 1 || items[0].Type != tt.of {
			t.Fatalf("%s: %+v", tt.kind, items)
		}
		if x := items[0]; x.Action != tt.action || x.DataID != "a&b" || x.User != "bob" || x.Comment != "why" || x.Request != 7 || !x.Production {
			t.Errorf("%s: %+v", tt.kind, x)
		}
	}
	e := events.OfConfig(config.Event{Op: config.OpUpdate, Note: config.Note{Emergency: true, Comment: "outage"}})
	if items := itemsOf(n, &e); len(items) != 2 || !items[0].Emergency || items[0].Comment != "outage" || items[1].Type != notify.ApprovalDecided || items[1].Action != notify.ActionSkipped {
		t.Errorf("an emergency: %+v", items)
	}
	for _, emergency := range []bool{false, true} {
		r := &review.Request{Title: "outage", Direct: true, Emergency: emergency, Items: []review.Item{{}}}
		e = events.OfRequest(review.Event{Action: review.ActOpen, Request: r})
		if items := itemsOf(n, &e); emergency != (len(items) == 1 && items[0].Emergency && items[0].Comment == "outage") {
			t.Errorf("a schedule, emergency %v: %+v", emergency, items)
		}
		if e = events.OfRequest(review.Event{Action: review.ActFailed, Request: r, Text: `"hunter2" is too short`}); e.Text != r.Title {
			t.Errorf("the event of a failed request has the text %q", e.Text)
		}
		if items := itemsOf(n, &e); len(items) != 1 || items[0].Action != notify.ActionFailed || items[0].Emergency {
			t.Errorf("a failed schedule: %+v", items)
		}
	}
	e = events.OfConfig(config.Event{Op: config.OpDelete, Owner: "payments"})
	if items := itemsOf(n, &e); len(items) != 1 || items[0].Owner != "payments" {
		t.Errorf("a deleted configuration: %+v", items)
	}
	request := &review.Request{ID: 8, Namespace: "prod", Items: []review.Item{{Group: "g", DataID: "a"}, {Group: "g", DataID: "b"}, {Group: "h", DataID: "c"}}}
	s.requests.Load(review.Change{After: &review.Row{Name: "request 8", Request: request}})
	items := itemsOf(n, &feed.Event{Kind: feed.RequestOpened, Namespace: "prod", Group: "g", DataID: "a", Request: 8})
	if len(items) != 2 || items[0].DataID != "a" || items[1].DataID != "c" || items[1].Request != 8 {
		t.Errorf("a request with two groups: %+v", items)
	}
	s.requests.Load(review.Change{After: &review.Row{Name: "production prod", Production: new(false)}})
	if n.namespaceItem("prod").Production {
		t.Error("the name overrides the mark")
	}
	item := notify.Item{Namespace: "prod", Group: "g", DataID: "a&b", Request: 7}
	for of, want := range map[notify.Type]string{
		notify.ConfigChanged:     "https://nacre.example.com/console/config/history?dataId=a%26b&group=g&ns=prod",
		notify.InstanceUnhealthy: "https://nacre.example.com/console/services?ns=prod&show=unhealthy",
		notify.ApprovalRequested: "https://nacre.example.com/console/requests/request?id=7",
		notify.ApprovalDecided:   "https://nacre.example.com/console/requests/request?id=7",
		notify.NodeDown:          "https://nacre.example.com/console/cluster",
		notify.ClientStale:       "https://nacre.example.com/console/applications/clients?all=1&state=behind",
	} {
		if got := n.notificationLink(&notify.Message{Type: of, Total: 1, Items: []notify.Item{item}}); got != want {
			t.Errorf("%s: %s, want %s", of, got, want)
		}
	}
}

func itemsOf(n notifications, e *feed.Event) []events.Item {
	return n.describer().Items(&events.Event{Event: *e})
}
