package config

import (
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/journal"
)

// The submitting node may have stale attributes. A publish that keeps attributes must keep the current ones.
func TestKeptAttributesAreResolvedAtDecision(t *testing.T) {
	publish := func(s *Service, d PublishRequest) {
		d.Key, d.Content = testKey, []byte("x")
		if _, err := s.Publish(t.Context(), journal.Actor{}, d); err != nil {
			t.Fatal(err)
		}
	}
	s := newService(t)
	publish(s, PublishRequest{Attributes: Attributes{Type: "yaml", Desc: ptr("before")}})
	late, state := New(clock.NewFixed(time.UnixMilli(1)), Options{})
	state.LoadEntry(s.Item(testKey).Formal)
	late.Use(s.journal, nil)
	publish(s, PublishRequest{Attributes: Attributes{Type: "json", Desc: ptr("after")}})
	publish(late, PublishRequest{Keep: AllFields})
	if e := s.Item(testKey).Formal; e.Type != "json" || *e.Desc != "after" {
		t.Errorf("it has the type %s and the description %s", e.Type, *e.Desc)
	}
	if _, err := s.Remove(t.Context(), journal.Actor{}, testKey, "", Note{}); err != nil {
		t.Fatal(err)
	}
	publish(late, PublishRequest{Keep: AllFields})
	if e := s.Item(testKey).Formal; e.Type != TypeText || e.Desc != nil {
		t.Errorf("a new one has %+v", e)
	}
}

func TestKeptTypeBecomesAKnownOne(t *testing.T) {
	for _, stored := range []string{"", "yml", "ini", "json"} {
		s, state := New(clock.NewFixed(time.UnixMilli(1)), Options{})
		entry := &Entry{Key: testKey, ID: 1, Revision: 1, Attributes: Attributes{Type: stored}}
		state.LoadEntry(entry)
		request := &PublishRequest{Key: testKey, Keep: AllFields, Content: []byte("x")}
		p, err := s.publishCommand(t.Context(), journal.Actor{}, request, s.sealer())
		if err != nil {
			t.Fatal(err)
		}
		if got, want := entryOf(p, entry).Type, KnownType(stored); got != want {
			t.Errorf("a publish that keeps the type %q stored %q, want %q", stored, got, want)
		}
	}
}

func TestPublishCanKeepOrClearOwner(t *testing.T) {
	s := newService(t)
	publish := func(r PublishRequest) string {
		r.Key, r.Content = testKey, []byte("x")
		if _, err := s.Publish(t.Context(), journal.Actor{}, r); err != nil {
			t.Fatal(err)
		}
		return s.Item(testKey).Formal.Get(FieldOwner)
	}
	without := s.Sums().Now.Sum
	for _, c := range []struct {
		request PublishRequest
		want    string
	}{
		{PublishRequest{Attributes: Attributes{Owner: ptr("payments")}}, "payments"},
		{PublishRequest{Keep: AllFields}, "payments"},
		{PublishRequest{}, ""},
	} {
		if got := publish(c.request); got != c.want {
			t.Errorf("the owner is %q, want %q", got, c.want)
		}
	}
	if s.Item(testKey).Formal.Owner != nil || s.Sums().Now.Sum == without {
		t.Error("no owner must be NULL, and the configuration must count")
	}
}

func TestHistoryRecordsOwnerOnDelete(t *testing.T) {
	e := &Entry{Key: testKey, Revision: 1, Attributes: Attributes{Owner: ptr("payments")}}
	for op, want := range map[string]string{OpDelete: "payments", OpUpdate: ""} {
		if v := e.history(op, 1, Note{}).Version(); v.Owner != want {
			t.Errorf("%s: the owner is %q, want %q", op, v.Owner, want)
		}
	}
}
