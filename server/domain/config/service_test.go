package config

import (
	"context"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/config/canary"
)

func newService(t testing.TB) *Service {
	s, state := New(clock.NewFixed(time.UnixMilli(1_700_000_000_000)), Options{MaxContent: 1 << 20})
	s.Use(journaltest.New(state), nil)
	return s
}

func TestPublishValidation(t *testing.T) {
	s := newService(t)
	long := func(n int) *string {
		b := make([]byte, n)
		for i := range b {
			b[i] = 'x'
		}
		return ptr(string(b))
	}
	for _, tt := range []struct {
		name string
		d    PublishRequest
		kind fault.Kind
		code fault.Code
	}{
		{"a blank content", PublishRequest{Key: testKey, Content: []byte(" \n\t")}, fault.Invalid, CodeBlank},
		{"a content that is not UTF-8", PublishRequest{Key: testKey, Content: []byte("a\xffb")}, fault.Invalid, CodeEncoding},
		{"a content above the limit", PublishRequest{Key: testKey, Content: make([]byte, 1<<20+1)}, fault.Limited, CodeTooLarge},
		{"no dataId", PublishRequest{Key: key("public", "g", " "), Content: []byte("x")}, fault.Invalid, CodeName},
		{"an illegal group", PublishRequest{Key: key("public", "a/b", "d"), Content: []byte("x")}, fault.Invalid, CodeName},
		{"a dataId that is too long", PublishRequest{Key: key("public", "g", *long(257)), Content: []byte("x")}, fault.Invalid, CodeName},
		{"six tags", PublishRequest{Key: testKey, Content: []byte("x"), Attributes: Attributes{Tags: make([]string, 6)}}, fault.Invalid, CodeAttribute},
		{"a long tag", PublishRequest{Key: testKey, Content: []byte("x"), Attributes: Attributes{Tags: []string{*long(65)}}}, fault.Invalid, CodeAttribute},
		{"a long desc", PublishRequest{Key: testKey, Content: []byte("x"), Attributes: Attributes{Desc: long(129)}}, fault.Invalid, CodeAttribute},
		{"a long type", PublishRequest{Key: testKey, Content: []byte("x"), Attributes: Attributes{Type: *long(33)}}, fault.Invalid, CodeAttribute},
		{"a long gray tag", PublishRequest{Key: testKey, Content: []byte("x"), Gray: &GrayTarget{"tag_x", canary.TagRule(*long(17))}}, fault.Invalid, canary.CodeTag},
		{"an unknown rule", PublishRequest{Key: testKey, Content: []byte("x"), Gray: &GrayTarget{"q", canary.Rule{Type: "percent", Version: "1.0.0", Expr: "5"}}}, fault.Invalid, canary.CodeGrayRule},
	} {
		_, err := s.Publish(context.Background(), journal.Actor{}, tt.d)
		if fault.KindOf(err) != tt.kind || fault.CodeOf(err) != tt.code {
			t.Errorf("%s: got %v (%s, %q), want %s, %q", tt.name, err, fault.KindOf(err), fault.CodeOf(err), tt.kind, tt.code)
		}
	}
	if n := s.Stats().Configs; n != 0 {
		t.Errorf("refused drafts left %d configurations", n)
	}
	if _, err := s.Publish(context.Background(), journal.Actor{}, PublishRequest{Key: testKey, Content: []byte("a\x00b\r\n\uFEFF😀"), Attributes: Attributes{Type: "nonsense"}}); err != nil {
		t.Error(err)
	}
	if _, err := s.Publish(context.Background(), journal.Actor{}, PublishRequest{Key: testKey, Content: []byte("x"), Attributes: Attributes{Tags: []string{"b", "a", "b", "a", "c"}}}); err != nil {
		t.Error(err)
	}
	if got := JoinTags(s.Item(testKey).Formal.Tags); got != "b,a,c" {
		t.Errorf("each tag counts once: %s", got)
	}
	if v, _ := s.Read(testKey, canary.Client{}); v.Type != TypeText {
		t.Errorf("an unknown type becomes text, got %q", v.Type)
	}
}

// laggingJournal is a journal that calls the function `first` before the next command, to simulate a change that
// this node hasn't applied yet.
type laggingJournal struct {
	journal.Journal
	first func()
}

func (l *laggingJournal) Submit(ctx context.Context, cmd journal.Command) (journal.Result, error) {
	if first := l.first; first != nil {
		l.first = nil
		first()
	}
	return l.Journal.Submit(ctx, cmd)
}

// TestBatchCreatesWhatAnotherNodeDeleted creates a configuration that was deleted but is still in this node's
// state.
func TestBatchCreatesWhatAnotherNodeDeleted(t *testing.T) {
	for _, policy := range []IfPresent{Skip, Abort} {
		s := newService(t)
		if _, err := s.Publish(t.Context(), journal.Actor{}, PublishRequest{Key: testKey, Content: []byte("old")}); err != nil {
			t.Fatal(err)
		}
		s.journal = &laggingJournal{s.journal, func() {
			if _, err := s.Remove(t.Context(), journal.Actor{}, testKey, "", Note{}); err != nil {
				t.Error(err)
			}
		}}
		outs, err := s.PublishMany(t.Context(), journal.Actor{}, []PublishRequest{{Key: testKey, Content: []byte("new")}}, policy)
		if err != nil || outs[0].Err() != nil || outs[0].Revision == 0 {
			t.Errorf("policy %v: %+v, %v", policy, outs, err)
		}
		if it := s.Item(testKey); it == nil || string(it.Formal.Content) != "new" {
			t.Errorf("policy %v: the configuration is now %+v", policy, it)
		}
	}
}
