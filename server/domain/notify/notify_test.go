package notify_test

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/notify/notifypb"
	"github.com/nacre-server/nacre/server/domain/notify/notifytest"
)

// vault "encrypts" by reversing the bytes.
type vault struct{}

func (vault) Seal(_ context.Context, clear []byte) (string, []byte, error) {
	return "k1", reverse(clear), nil
}

func (vault) Open(key string, stored []byte) ([]byte, error) {
	if key != "k1" {
		return nil, errors.New("unknown key")
	}
	return reverse(stored), nil
}

func reverse(b []byte) []byte {
	out := make([]byte, len(b))
	for i, c := range b {
		out[len(b)-1-i] = c
	}
	return out
}

func TestSaveChecksTargetsAndKeepsSecrets(t *testing.T) {
	s, j := notifytest.New(nil)
	ctx, by := t.Context(), journal.Actor{User: "ann", IP: "127.0.0.1"}
	valid := notify.Target{Name: "ops", Kind: notify.Webhook, Events: []notify.Type{notify.NodeDown, notify.ConfigChanged, notify.NodeDown}, Language: "en"}
	const token = "https://127.0.0.1:1/hook/secret-token"
	for _, tt := range []struct {
		name   string
		change func(*notify.Target)
		x      notify.Secrets
		code   fault.Code
	}{
		{"no name", func(t *notify.Target) { t.Name = "" }, notify.Secrets{URL: token}, notify.CodeName},
		{"a slash", func(t *notify.Target) { t.Name = "a/b" }, notify.Secrets{URL: token}, notify.CodeName},
		{"a line break", func(t *notify.Target) { t.Name = "a\nb" }, notify.Secrets{URL: token}, notify.CodeName},
		{"no URL", nil, notify.Secrets{}, notify.CodeURL},
		{"another scheme", nil, notify.Secrets{URL: "file:///etc/passwd"}, notify.CodeURL},
		{"credentials", nil, notify.Secrets{URL: "http://a:b@127.0.0.1/"}, notify.CodeURL},
		{"a weak key", nil, notify.Secrets{URL: token, Key: "whsec_c2hvcnQ="}, notify.CodeKey},
		{"no event", func(t *notify.Target) { t.Events = nil }, notify.Secrets{URL: token}, notify.CodeEvents},
		{"an unknown event", func(t *notify.Target) { t.Events = []notify.Type{"x"} }, notify.Secrets{URL: token}, notify.CodeEvents},
		{"a short time", func(t *notify.Target) { t.StaleMs = 1 }, notify.Secrets{URL: token}, notify.CodeStale},
		{"no recipient", func(t *notify.Target) { t.Kind = notify.Mail }, notify.Secrets{}, notify.CodeRecipients},
		{
			name: "recipients of a webhook", change: func(t *notify.Target) { t.Recipients = []string{"a@b.c"} },
			x: notify.Secrets{URL: token}, code: notify.CodeRecipients,
		},
		{
			name: "a URL for mail", change: func(t *notify.Target) { t.Kind, t.Recipients = notify.Mail, []string{"a@b.c"} },
			x: notify.Secrets{URL: token}, code: notify.CodeURL,
		},
		{"a key for Slack", func(t *notify.Target) { t.Kind = notify.Slack }, notify.Secrets{URL: token, Key: "k"}, notify.CodeKey},
		{"a header as recipient", func(t *notify.Target) { t.Kind, t.Recipients = notify.Mail, []string{"a@b.c\r\nBcc: x@y.z"} }, notify.Secrets{}, notify.CodeRecipients},
	} {
		target := valid
		if tt.change != nil {
			tt.change(&target)
		}
		_, err := s.Save(ctx, by, target, tt.x, false)
		if fault.KindOf(err) != fault.Invalid || fault.CodeOf(err) != tt.code {
			t.Errorf("%s: %v", tt.name, err)
		}
		if err != nil && strings.Contains(err.Error(), "secret-token") {
			t.Errorf("%s: the error has the token: %v", tt.name, err)
		}
	}
	if len(j.State.All()) != 0 {
		t.Fatalf("invalid targets were stored: %d rows", len(j.State.All()))
	}

	key, err := s.Save(ctx, by, valid, notify.Secrets{URL: token}, true)
	if _, ok := notify.KeyBytes(key); err != nil || !ok {
		t.Fatalf("new key %q: %v", key, err)
	}
	if _, err := s.Save(ctx, by, valid, notify.Secrets{URL: token}, true); fault.CodeOf(err) != notify.CodeExists {
		t.Errorf("creating it again: %v", err)
	}
	// An update without secrets keeps them.
	valid.Language = "zh"
	if again, err := s.Save(ctx, by, valid, notify.Secrets{}, false); err != nil || again != "" {
		t.Errorf("update: %q, %v", again, err)
	}
	got := s.Target("ops")
	if x, err := s.Secrets(got); err != nil || x.URL != token || x.Key != key {
		t.Errorf("secrets %+v, %v", x, err)
	}
	if got.Language != "zh" || got.Host != "https://127.0.0.1:1" || !got.Signed || !reflect.DeepEqual(got.Events, []notify.Type{notify.ConfigChanged, notify.NodeDown}) {
		t.Errorf("stored %+v", got)
	}
	s.Use(j, vault{}) // secrets are encrypted from now on
	if err := s.SealAll(ctx); err != nil {
		t.Fatal(err)
	}
	if x, err := s.Secrets(s.Target("ops")); err != nil || x.URL != token || x.Key != key {
		t.Errorf("encrypted secrets %+v, %v", x, err)
	}
	for _, r := range j.State.All() {
		if bytes.Contains(r.Body, []byte("secret-token")) {
			t.Errorf("%s has the token in clear: %s", r.Name, r.Body)
		}
	}
	// Changing the kind requires a new URL.
	valid.Kind = notify.Slack
	if _, err := s.Save(ctx, by, valid, notify.Secrets{}, false); fault.CodeOf(err) != notify.CodeURL {
		t.Errorf("another kind with the old URL: %v", err)
	}

	id, err := s.Test(ctx, by, "ops")
	if err != nil || len(s.Deliveries("ops")) != 1 || s.Pending() != 1 {
		t.Fatalf("test message: %v, %d deliveries", err, len(s.Deliveries("ops")))
	}
	if status, err := s.Retry(ctx, by, "ops", id); err != nil || status != notify.Pending || s.Pending() != 1 {
		t.Errorf("retrying a pending delivery: %q, %v, %d pending; want it to stay the only pending one", status, err, s.Pending())
	}
	_, ofDelivery := s.Retry(ctx, by, "ops", "x")
	_, ofTarget := s.Retry(ctx, by, "x", id)
	for what, err := range map[string]error{"retry": ofDelivery, "remove": s.Remove(ctx, by, "x", 0), "another target": ofTarget} {
		if fault.KindOf(err) != fault.NotFound {
			t.Errorf("%s of something unknown: %v", what, err)
		}
	}
	if err := s.Remove(ctx, by, "ops", 0); err != nil || len(j.State.All()) != 0 {
		t.Errorf("%v, %d rows are left", err, len(j.State.All()))
	}
}

// slowVault runs its `meanwhile` callback during its first Seal.
type slowVault struct {
	vault
	meanwhile func()
}

func (v *slowVault) Seal(ctx context.Context, clear []byte) (string, []byte, error) {
	if f := v.meanwhile; f != nil {
		v.meanwhile = nil
		f()
	}
	return v.vault.Seal(ctx, clear)
}

func TestConcurrentTargetChangesAreNotOverwritten(t *testing.T) {
	s, j := notifytest.New(nil)
	ctx, by := t.Context(), journal.Actor{User: "ann"}
	before, after := notify.Secrets{URL: "http://127.0.0.1:1/before"}, notify.Secrets{URL: "http://127.0.0.1:1/after"}
	notifytest.Save(t, s, "changed", notify.Slack, before, nil)
	notifytest.Save(t, s, "deleted", notify.Slack, before, nil)
	s.Use(j, &slowVault{meanwhile: func() {
		notifytest.Save(t, s, "changed", notify.Slack, after, nil)
		if err := s.Remove(ctx, by, "deleted", 0); err != nil {
			t.Error(err)
		}
	}})
	if err := s.SealAll(ctx); err != nil {
		t.Fatal(err)
	}
	if x, err := s.Secrets(s.Target("changed")); err != nil || x != after {
		t.Errorf("the changed target has %+v, %v", x, err)
	}
	if s.Target("deleted") != nil {
		t.Error("the deleted target exists again")
	}

	// A message queued for a deleted target must not reach a later target with the same name.
	if _, err := s.Test(ctx, by, "changed"); err != nil {
		t.Fatal(err)
	}
	result := *s.Deliveries("changed")[0]
	result.Attempts = 1
	remove, err := proto.Marshal(&notifypb.Remove{Target: "target/changed"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := j.Submit(ctx, journal.Command{Kind: notify.KindRemove, Body: remove}); err != nil {
		t.Fatal(err)
	}
	notifytest.Save(t, s, "changed", notify.Slack, after, nil)
	if err := s.Record(ctx, notify.Update{Deliveries: []*notify.Delivery{&result}}); err != nil {
		t.Fatal(err)
	}
	if n := len(s.Deliveries("changed")); n != 0 {
		t.Errorf("the new target has %d messages of the earlier one", n)
	}
}

func TestTargetsSelectByNamespaceGroupAndOwner(t *testing.T) {
	prod := notify.Item{Namespace: "p", Production: true, Group: "g", Owner: "shop"}
	test := notify.Item{Namespace: "t", Group: "g"}
	all := notify.Target{Events: notify.Types, StaleMs: 5}
	with := func(f func(*notify.Target)) notify.Target { t := all; f(&t); return t }
	for _, tt := range []struct {
		name   string
		target notify.Target
		of     notify.Type
		item   notify.Item
		want   bool
	}{
		{"a change in production", all, notify.ConfigChanged, prod, true},
		{"a change elsewhere", all, notify.ConfigChanged, test, false},
		{"a change in a selected namespace", with(func(t *notify.Target) { t.Namespaces = []string{"t"} }), notify.ConfigChanged, test, true},
		{"a change in another one", with(func(t *notify.Target) { t.Namespaces = []string{"t"} }), notify.ConfigChanged, prod, false},
		{"an instance anywhere", all, notify.InstanceUnhealthy, test, true},
		{"another group", with(func(t *notify.Target) { t.Groups = []string{"x"} }), notify.InstanceUnhealthy, test, false},
		{"another owner", with(func(t *notify.Target) { t.Owner = "pay" }), notify.ConfigChanged, prod, false},
		{"the owner", with(func(t *notify.Target) { t.Owner = "shop" }), notify.ConfigChanged, prod, true},
		{"an instance, which has no owner", with(func(t *notify.Target) { t.Owner = "shop" }), notify.InstanceUnhealthy, prod, true},
		{"a node, which has no namespace", with(func(t *notify.Target) { t.Namespaces = []string{"t"} }), notify.NodeDown, notify.Item{}, true},
		{"another threshold", all, notify.ClientStale, prod, false},
		{"disabled", with(func(t *notify.Target) { t.Disabled = true }), notify.NodeDown, notify.Item{}, false},
		{"not selected", with(func(t *notify.Target) { t.Events = nil }), notify.NodeDown, notify.Item{}, false},
	} {
		if got := tt.target.Selects(tt.of, &tt.item, 0); got != tt.want {
			t.Errorf("%s: %v", tt.name, got)
		}
	}
}

// draw returns a random command on a small set of rows.
func draw(t *rapid.T) journal.Command {
	targets := []string{"target/a", "target/b ä"}
	row := func() *notifypb.Row {
		return &notifypb.Row{Name: rapid.SampledFrom([]string{"delivery/a/1", "delivery/a/2", "delivery/b ä/1", "condition/c", "progress"}).Draw(t, "row"),
			Body: []byte(rapid.SampledFrom([]string{"", `{"version":1}`, `{"version":2}`}).Draw(t, "body"))}
	}
	kind := rapid.SampledFrom([]journal.Kind{notify.KindSave, notify.KindSave, notify.KindRemove, notify.KindRecord, notify.KindRecord, notify.KindSend}).Draw(t, "kind")
	var m proto.Message
	switch kind {
	case notify.KindSave:
		m = &notifypb.Save{Target: &notifypb.Row{Name: rapid.SampledFrom(targets).Draw(t, "target"), Body: []byte(`{"kind":"slack"}`)}, Create: rapid.Bool().Draw(t, "create")}
	case notify.KindRemove:
		m = &notifypb.Remove{Target: rapid.SampledFrom(targets).Draw(t, "target"), Rows: []string{"delivery/a/1"}}
	case notify.KindRecord:
		m = &notifypb.Record{Rows: []*notifypb.Row{row(), row()}, CheckVersion: rapid.Bool().Draw(t, "check"), IfVersion: rapid.Uint64Range(0, 2).Draw(t, "version")}
	default:
		m = &notifypb.Send{Delivery: &notifypb.Row{Name: "delivery/a/1", Body: []byte(`{}`)}, Retry: rapid.Bool().Draw(t, "retry")}
	}
	body, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return journal.Command{Kind: kind, Body: body}
}

func names(s *notify.State) (all []string) {
	for _, r := range s.All() {
		all = append(all, r.Name+" "+string(r.Body))
	}
	return all
}

// TestCommandsNeedOnlyTheRowsTheyTouch also decides each command on a state with only the touched rows, as
// with MySQL, and applies the changes to a third state, as another node does.
func TestCommandsNeedOnlyTheRowsTheyTouch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, follower := notify.NewState(), notify.NewState()
		for range rapid.IntRange(1, 30).Draw(t, "n") {
			cmd := draw(t)
			touched, err := notify.Touches(cmd)
			if err != nil {
				t.Fatal(err)
			}
			part := notify.NewState()
			for _, name := range touched {
				if r := a.Row(name); r != nil {
					part.Load(notify.Change{After: &notify.Row{Name: r.Name, Body: r.Body}})
				}
			}
			out, changes, err := a.Decide(cmd)
			if err != nil {
				t.Fatal(err)
			}
			other, same, err := part.Decide(cmd)
			if err != nil || !reflect.DeepEqual(other, out) || !reflect.DeepEqual(same, changes) {
				t.Fatalf("with the touched rows: %+v %v (%v), else %+v %v", other, same, err, out, changes)
			}
			follower.ApplyExternal(changes...)
		}
		if !reflect.DeepEqual(names(a), names(follower)) {
			t.Fatalf("the follower has %q, not %q", names(follower), names(a))
		}
		fresh := notify.NewState()
		fresh.Replace(follower)
		if !reflect.DeepEqual(names(a), names(fresh)) {
			t.Fatalf("replaced by %q, not %q", names(fresh), names(a))
		}
	})
}
