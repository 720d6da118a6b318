package ops

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
)

// publishYAML publishes a content, or deletes the configuration for "", and returns the history row.
func (r *rig) publishYAML(k config.Key, content string) int64 {
	r.t.Helper()
	ch := Change{PublishRequest: config.PublishRequest{Key: k, Content: []byte(content), Attributes: config.Attributes{Type: "yaml"}}, Remove: content == ""}
	_, err := r.Configs.Write(r.t.Context(), r.as("admin").Because("setup"), ch)
	r.must(err)
	return r.lastChange(k)
}

func (r *rig) lastChange(k config.Key) int64 {
	list, err := r.Configs.Versions(r.t.Context(), r.as("admin"), k, 0, 1)
	r.must(err)
	return list[0].NID
}

func atTime(namespace string, ms int64) Target {
	return Target{Kind: ToTime, Key: config.Key{Namespace: namespace}, AtMs: ms}
}

func (r *rig) text(k config.Key) string { return string(r.Configs.current(k, "").clear()) }

func TestUndoRevertsOnlyOneChange(t *testing.T) {
	t.Parallel()
	const conflicts = "conflict"
	r := newRig(t)
	for i, c := range []struct {
		versions []string // the second is undone
		want     string
	}{
		{[]string{"a: 1\nb: 1\nc: 1\n", "a: 2\nb: 1\nc: 1\n", "a: 2\nb: 2\nc: 1\n", "a: 2\nb: 2\nc: 2\n"}, "a: 1\nb: 2\nc: 2\n"},
		{[]string{"a: 1\n", "a: 2\n", "a: 3\n"}, conflicts},
		{[]string{"a: 1\n", "a: 2\n", ""}, conflicts},
		{[]string{"a: 1\n", ""}, "a: 1\n"},
		{[]string{"a: 1\n", "", "a: 2\n"}, conflicts},
		{[]string{"", "a: 1\n"}, ""},
		{[]string{"", "a: 1\n", "a: 2\n"}, conflicts},
		{[]string{"password: old\nb: 1\n", "password: new\nb: 1\n", "password: new\nb: 2\n"}, "password: old\nb: 2\n"},
		{[]string{"password: old\nb: 1\n", "password: old\nb: 2\n", "password: new\nb: 2\n"}, "password: new\nb: 1\n"},
		{[]string{"password:\n  a: x\n  b: old\n", "password:\n  a: x\n", "shown:\n  a: x\n"}, conflicts},
		{[]string{"l:\n- name: a\n  password: old\n", "l:\n- name: a\n  password: new\n", "l:\n- name: b\n  password: new\n"}, conflicts},
	} {
		k, nid := keyIn("dev", fmt.Sprint(i, ".yaml")), int64(0)
		for j, text := range c.versions {
			if j == 1 {
				nid = r.publishYAML(k, text)
			} else if j > 0 || text != "" {
				r.publishYAML(k, text)
			}
		}
		preview, err := r.Configs.PlanRollback(t.Context(), r.as("vw"), Target{Kind: OneChange, NID: nid})
		r.must(err)
		got := conflicts
		if !preview.Steps[0].Conflict {
			_, err = r.Configs.Rollback(t.Context(), r.as("vw"), preview)
			r.must(err)
			got = r.text(k)
		}
		if got != c.want {
			t.Errorf("%q: got %q, want %q", c.versions, got, c.want)
		}
		if _, err := r.Configs.PlanRollback(t.Context(), r.as("v"), Target{Kind: OneChange, NID: nid}); fault.KindOf(err) != fault.Denied {
			t.Errorf("a viewer got %v", err)
		}
	}
}

func TestRollBackNamespace(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t), t.Context()
	changed, deleted, created, tried := keyIn("prod", "a"), keyIn("prod", "b"), keyIn("prod", "c"), keyIn("prod", "d")
	state := func() string { return strings.Join([]string{r.text(changed), r.text(deleted), r.text(created)}, "|") }
	for _, k := range []config.Key{changed, deleted, tried, keyIn("prod", "same")} {
		r.publishYAML(k, "a: 1")
	}
	at := r.now.Now().UnixMilli()
	r.now.Add(time.Hour)
	r.publishYAML(changed, "a: 2")
	r.publishYAML(deleted, "")
	r.publishYAML(created, "a: 3")
	r.publishYAML(keyIn("dev", "a"), "a: 4")
	_, err := r.Configs.Write(ctx, r.as("admin"), asCanary(put(tried, "a: 5"), "beta", "10.0.0.1"))
	r.must(err)

	outdated, err := r.Configs.PlanRollback(ctx, r.as("vw"), atTime("prod", at))
	r.must(err)
	r.publishYAML(changed, "a: 6")
	if _, err := r.Configs.Rollback(ctx, r.as("vw"), outdated); fault.CodeOf(err) != config.CodeCAS || state() != "a: 6||a: 3" {
		t.Fatalf("an outdated preview: %v, %s", err, state())
	}
	preview, err := r.Configs.PlanRollback(ctx, r.as("vw"), atTime("prod", at))
	r.must(err)
	_, err = r.Configs.Rollback(ctx, r.as("vw"), preview)
	r.must(err)
	if r.restart(); len(preview.Steps) != 4 || state() != "a: 1|a: 1|" || r.d.Configs.Item(tried).Gray("beta") != nil {
		t.Fatalf("%d steps left %s", len(preview.Steps), state())
	}
	preview, err = r.Configs.PlanRollback(ctx, r.as("vw"), Target{Kind: OneChange, NID: r.lastChange(deleted)})
	r.must(err)
	if _, err = r.Configs.Rollback(ctx, r.as("vw"), preview); err != nil || !preview.Ended || state() != "a: 6||a: 3" {
		t.Errorf("undoing the rollback: %v, %s", err, state())
	}

	r.must(r.d.Users.Accounts.AddUser(ctx, byAdmin, "part", "correct horse battery staple", "part"))
	_, err = r.d.Users.Accounts.Permit(ctx, byAdmin, false, auth.Permission{Role: "part", Resource: "prod:*:config/a", Action: "rw"})
	r.must(err)
	for _, c := range []struct {
		user string
		atMs int64
		want fault.Kind
	}{{"part", at, fault.Denied}, {"v", at, fault.Denied}, {"w", at, fault.Denied}, {"rw", 1, fault.Invalid}, {"rw", 2 * at, fault.Invalid}} {
		if _, err := r.Configs.PlanRollback(ctx, r.as(c.user), atTime("prod", c.atMs)); err == nil || fault.KindOf(err) != c.want {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestUpdateMergesRequestAndClearsApproval(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	act := func(user, name string, updates uint32) error {
		_, err := d.Requests.Act(t.Context(), d.as(user), 1, review.Action{Name: name, Updates: updates})
		return err
	}
	d.publishYAML(d.k, "a: 1\nb: 1\npassword: old\n")
	conditional := put(d.k, "a: 2\nb: 1\npassword: ((hidden))\n")
	conditional.Conditional = true
	_, err := d.ask(d.as("vw"), NewRequest{}, conditional)
	d.must(cmp.Or(err, act("rw", review.ActApprove, 0)))
	d.publishYAML(d.k, "a: 1\nb: 2\npassword: new\n")
	d.must(act("vw", review.ActUpdate, 0))
	if fault.CodeOf(act("vw", ActPublish, 0)) != review.CodeState || fault.CodeOf(act("rw", review.ActApprove, 0)) != review.CodeState {
		t.Fatal("the earlier review still counts")
	}
	d.publishYAML(d.k, "a: 3\nb: 2\npassword: new\n")
	if err := act("vw", review.ActUpdate, 0); fault.CodeOf(err) != CodeMerge {
		t.Fatal(err)
	}
	resolved := put(d.k, "a: 4\nb: 2\npassword: ((hidden))\n")
	if err := d.Requests.Resolve(t.Context(), d.as("rw"), 1, resolved); fault.KindOf(err) != fault.Denied {
		t.Fatalf("a reviewer chose the content: %v", err)
	}
	d.must(d.Requests.Resolve(t.Context(), d.as("vw"), 1, resolved))
	d.restart()
	d.publishYAML(d.k, "a: 3\nb: 3\npassword: newer\n")
	d.must(cmp.Or(act("rw", review.ActApprove, 2), act("rw", review.ActUpdate, 0), act("vw", ActPublish, 0))) // it needs no update
	d.expect(review.Published, "a: 4\nb: 3\npassword: newer\n")
}

func TestRollBackWithHistoryInWholeSeconds(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), keyIn("prod", "a")
	r.d.WholeSeconds = true
	r.publishYAML(k, "a: 1")
	r.now.Add(time.Minute)
	at := r.now.Now().UnixMilli()
	r.publishYAML(k, "a: 2")
	r.now.Add(time.Minute)
	if preview, err := r.Configs.PlanRollback(t.Context(), r.as("rw"), atTime("prod", at)); err != nil || len(preview.Steps) != 1 {
		t.Errorf("at the start of the second: %+v, %v", preview, err)
	}
	if _, err := r.Configs.PlanRollback(t.Context(), r.as("rw"), atTime("prod", at+500)); fault.KindOf(err) != fault.Invalid {
		t.Errorf("within the second: %v", err)
	}
}
