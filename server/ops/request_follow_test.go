package ops

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// schedule makes a change due after some time, without an approval.
func (r *rig) schedule(user string, after time.Duration, ch Change) *review.Request {
	r.t.Helper()
	n := NewRequest{Namespace: ch.Key.Namespace, Direct: true, PublishMs: r.now.Now().Add(after).UnixMilli(), Changes: []Change{ch}}
	opened, err := r.Requests.Open(r.t.Context(), r.as(user), n)
	r.must(err)
	return r.d.Requests.Get(opened.ID)
}

func (r *rig) blockers(q *review.Request) Blockers {
	r.t.Helper()
	b, err := r.Requests.Blockers(r.t.Context(), r.as("rw"), q.ID)
	r.must(err)
	return b
}

func TestScheduleFollowsItsFile(t *testing.T) {
	t.Parallel()
	const base, mine, other = "a: 1\nb: 1\n", "a: 2\nb: 1\n", "a: 1\nb: 2\n"
	const secret = "password: Tulip4711\n"
	kind := func(kind string) func(*Change) { return func(ch *Change) { ch.Note.Kind = kind } }
	r := newRig(t)
	for _, c := range []struct {
		name, file, author string
		base, mine, theirs string
		with               func(*Change)
		stale              StaleReason
		keys               []string
		want               string
	}{
		{name: "other key", base: base, mine: mine, theirs: other, want: "a: 2\nb: 2\n"},
		{name: "comment", base: base, mine: mine, theirs: base + "# why\n", want: mine + "# why\n"},
		{name: "one line", file: ".json", base: `{"a":1,"b":1}`, mine: `{"a":2,"b":1}`, theirs: `{"a":1,"b":2}`, want: `{"a":2,"b":2}`},
		{name: "both add", file: ".properties", base: "a=1\n", mine: "a=1\nb=1\n", theirs: "c=1\na=1\n", want: "c=1\na=1\nb=1\n"},
		{name: "undo", base: base, mine: mine, theirs: other, with: kind(config.NoteUndo), want: "a: 2\nb: 2\n"},
		{
			name: "rotated secret", author: "vw", base: base + secret, mine: mine + "password: ((hidden))\n",
			theirs: base + "password: Rose0815\n", want: mine + "password: Rose0815\n",
		},
		{name: "same key", base: base, mine: mine, theirs: "a: 3\nb: 1\n", stale: StaleConflict, keys: []string{"a"}},
		{name: "key becomes a map", base: base, mine: mine, theirs: "a:\n  x: 1\nb: 1\n", stale: StaleConflict, keys: []string{"a"}},
		{name: "same key and value", base: base, mine: mine, theirs: "a: 2\nb: 2\n", stale: StaleConflict, keys: []string{"a"}},
		{name: "its key is removed", base: base, mine: mine, theirs: "b: 1\n", stale: StaleConflict, keys: []string{"a"}},
		{name: "new alias", base: "a: &x 1\nb: 1\n", mine: "a: &x 2\nb: 1\n", theirs: "a: &x 1\nb: 1\nc: *x\n", stale: StaleConflict},
		{name: "no keys", file: ".txt", base: "one\n\n\ntwo\n", mine: "1\n\n\ntwo\n", theirs: "one\n\n\n2\n", stale: StaleNoKeys},
		{name: "broken syntax", base: base + "c: 1\n", mine: mine + "c: 1\n", theirs: base + "c: [1\n", stale: StaleNoKeys},
		{name: "deleted", base: base, mine: mine, stale: StaleDeleted},
		{name: "created", mine: mine, theirs: "c: 1\n", stale: StaleConflict},
		{name: "deletion", base: base, theirs: other, with: func(ch *Change) { ch.Remove = true }, stale: StaleVersion},
		{name: "condition", base: base, mine: mine, theirs: other, with: func(ch *Change) { ch.Conditional = true }, stale: StaleVersion},
		{name: "restore", base: base, mine: mine, theirs: other, with: kind(config.NoteRestore), stale: StaleVersion},
		{name: "typed secret", author: "vw", base: base + secret, mine: mine + secret, theirs: other + secret, stale: StaleSecret},
	} {
		if c.file == "" {
			c.file = ".yaml"
		}
		if c.author == "" {
			c.author = "rw"
		}
		k := keyIn("dev", strings.ReplaceAll(c.name, " ", "-")+c.file)
		if c.base != "" {
			r.must(r.writeAs("rw", put(k, c.base)))
		}
		ch, theirs := put(k, c.mine), put(k, c.theirs)
		if c.with != nil {
			c.with(&ch)
		}
		theirs.Remove = c.theirs == ""
		q := r.schedule(c.author, time.Minute, ch)
		preview := r.Configs.Disturbs(t.Context(), r.as("rw"), theirs).Disturbs
		out, err := r.Configs.Write(t.Context(), r.as("rw"), theirs)
		r.must(err)
		isStale := c.stale != ""
		if (preview != nil) != isStale || (out.Disturbs != nil) != isStale || r.Requests.IsStale(q) != isStale {
			t.Errorf("%s: previewed %v, warned %v, stale: %t; want stale: %t", c.name, preview, out.Disturbs, r.Requests.IsStale(q), isStale)
		}
		var wantStale []StaleChange
		if isStale {
			wantStale = []StaleChange{{Key: k, Reason: c.stale, Keys: c.keys, Users: []string{r.as("rw").Name()}}}
		}
		if b := r.blockers(q); !reflect.DeepEqual(b.Changed, wantStale) || (b.Merged == nil) != isStale {
			t.Errorf("%s: stale changes = %+v with %d merged files, want %+v", c.name, b.Changed, len(b.Merged), wantStale)
		}
		r.now.Add(time.Minute)
		r.must(r.Requests.tend(t.Context(), q.ID, true))
		if isStale {
			c.want = c.theirs
		}
		if got := string(r.Configs.current(k, "").clear()); got != c.want {
			t.Errorf("%s: published %q, want %q", c.name, got, c.want)
		}
	}
}

// beforePublish runs `other` once, between the merge of a request and its command.
func (r *rig) beforePublish(other func()) {
	r.useJournal(journaltest.Func(func(ctx context.Context, cmd journal.Command) (journal.Result, error) {
		r.useJournal(r.journal)
		other()
		return r.journal.Submit(ctx, cmd)
	}))
}

func TestWriteBetweenMergeAndCommit(t *testing.T) {
	for _, c := range []struct {
		name   string
		other  func(trial) error
		status review.Status
		want   string
	}{
		{name: "other key", other: func(r trial) error { return r.write("rw", "143", nil) }, status: review.Published, want: "243"},
		{name: "same key", other: func(r trial) error { return r.write("rw", "413", nil) }, status: review.Stale, want: "413"},
		{name: "edit", status: review.Published, want: "513", other: func(r trial) error {
			return r.Requests.Resolve(r.t.Context(), r.as("rw"), 1, put(r.k, threeKeys("513")))
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newTrial(t)
			q := r.schedule("rw", 0, put(r.k, threeKeys("211")))
			r.must(r.write("rw", "113", nil))
			r.beforePublish(func() { r.must(c.other(r)) })
			if err := r.Requests.tend(t.Context(), q.ID, true); fault.CodeOf(err) == review.CodeState { // Run retries
				r.must(r.Requests.tend(t.Context(), q.ID, true))
			}
			if got := r.d.Requests.Get(q.ID).Status; got != c.status || r.text(r.k) != threeKeys(c.want) {
				t.Errorf("the schedule is %s with %q, want %s with %s", got, r.text(r.k), c.status, c.want)
			}
		})
	}
}

func TestRulesAreCheckedOnTheMergedResult(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), keyIn("dev", "a.yaml")
	r.saveRule(ruleFor("dev", `{"not": {"required": ["host", "url"]}}`))
	r.publishYAML(k, "port: 1\n")
	q := r.schedule("rw", time.Minute, put(k, "host: a\nport: 1\n"))
	r.publishYAML(k, "port: 1\nurl: b\n")
	r.must(r.Requests.tend(t.Context(), q.ID, true))
	if notice := r.d.Requests.Get(q.ID).BlockedNotice(); !strings.Contains(notice, "2027-01-15 08:01 UTC can't be published: it breaks") {
		t.Errorf("the notice is %q, want the time and the rule", notice)
	}
	if err := r.Requests.publish(t.Context(), r.as("rw"), q); fault.CodeOf(err) != schema.CodeBroken {
		t.Errorf("publishing returned %v, want a broken rule", err)
	}
}

func TestTwoSchedulesOfOneKeySayWhichNeedsAnUpdate(t *testing.T) {
	r := newTrial(t)
	first := r.schedule("rw", time.Minute, put(r.k, threeKeys("211")))
	if d := r.Configs.Disturbs(t.Context(), r.as("rw"), put(r.k, threeKeys("311"))).Disturbs; len(d) != 1 || !d[0].EitherWay {
		t.Errorf("the review without a time has %+v, want that either can become stale", d)
	}
	second := r.schedule("rw", 2*time.Minute, put(r.k, threeKeys("311")))
	if d := r.blockers(first).Disturbs; len(d) != 1 || d[0].Effect != Stale || d[0].Request != second.ID || d[0].EitherWay {
		t.Errorf("the first has %+v, want that the second becomes stale", d)
	}
	if d := r.blockers(second).Disturbs; len(d) != 1 || d[0].Effect != Precedes || d[0].Request != first.ID {
		t.Errorf("the second has %+v, want that the first precedes it", d)
	}
	r.now.Add(2 * time.Minute)
	for _, q := range []*review.Request{second, first, second} {
		r.must(r.Requests.tend(t.Context(), q.ID, true))
	}
	if got := r.d.Requests.Get(second.ID).Status; got != review.Stale || r.text(r.k) != threeKeys("211") {
		t.Errorf("the second is %s, and clients get %q; want stale and the first, whichever the server looks at first", got, r.text(r.k))
	}
}

func TestPreviewConfirmsNoGuessThroughARequest(t *testing.T) {
	t.Parallel()
	r, k := newRig(t), keyIn("dev", "a.yaml")
	r.publishYAML(k, "password: Tulip4711\nport: 1\n")
	r.schedule("rw", time.Minute, put(k, "password: Rose0815\nport: 1\n"))
	for password, want := range map[string]int{"Tulip4711": 1, "Maple0815": 1, "((hidden))": 0} {
		if d := r.Configs.Disturbs(t.Context(), r.as("vw"), put(k, "password: "+password+"\nport: 2\n")).Disturbs; len(d) != want {
			t.Errorf("with %s, the preview has %v, want %d warnings", password, d, want)
		}
	}
}

func TestApprovalCoversAMergedCanary(t *testing.T) {
	t.Parallel()
	for name, way := range map[string]string{"requested as a canary": "rw publish", "tried first": ""} {
		d := newDesk(t)
		d.publishYAML(d.k, "a: 1\nb: 1\n")
		ch := put(d.k, "a: 2\nb: 1\n")
		if way != "" {
			ch = asCanary(ch, "beta", "10.0.0.1")
		}
		_, err := d.ask(d.as("rw"), NewRequest{}, ch)
		d.must(errors.Join(err, d.do("vw approve")))
		d.publishYAML(d.k, "a: 1\nb: 2\n")
		if err := d.write("rw", asCanary(ch, "beta", "10.0.0.1")); fault.CodeOf(err) != CodeApproval {
			t.Errorf("%s: a canary without the later change returned %v, want a refusal", name, err)
		}
		if way != "" {
			d.must(d.do(way))
		}
		d.must(errors.Join(d.write("rw", asCanary(put(d.k, "a: 2\nb: 2\n"), "beta", "10.0.0.1,10.0.0.2")), d.do("rw publish")))
		if way != "" {
			d.must(d.do("rw promotes"))
		}
		d.expect(review.Published, "a: 2\nb: 2\n")
	}
}

func TestRolloutAndItsEditFollowAHotFix(t *testing.T) {
	r := newTrial(t)
	start := put(r.k, threeKeys("211"))
	guardedRollout(&start)
	q := r.schedule("rw", 0, start)
	r.must(errors.Join(r.write("rw", "113", nil), r.Requests.tend(t.Context(), q.ID, true)))
	edit := put(r.k, threeKeys("513"))
	edit.Gray = &config.GrayTarget{Name: canary.GrayPercent, Rule: r.d.Configs.Item(r.k).Gray(canary.GrayPercent).Rule}
	q = r.schedule("rw", 0, edit)
	r.must(errors.Join(r.write("rw", "114", nil), r.Requests.tend(t.Context(), q.ID, true)))
	r.want(rollout.Paused, rollout.Edited, "114")
	if got := string(r.Configs.current(r.k, canary.GrayPercent).clear()); got != threeKeys("514") {
		t.Errorf("the rollout has %q, want 514", got)
	}
}

func TestRequestForAStoppedCanaryCanBeUpdated(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	for _, step := range []string{"rwe widens", "rw asks for a canary", "rwe stops", "1s passes"} {
		d.must(d.do(step))
	}
	r := d.d.Requests.Get(1)
	if b := d.blockers(r); !d.Requests.IsStale(r) || b.Conflicts != nil || !strings.Contains(r.BlockedNotice(), string(StaleCanaryEnded)) {
		t.Errorf("stale: %t, with %+v and the notice %q; want that it can be updated", d.Requests.IsStale(r), b, r.BlockedNotice())
	}
	if err := d.do("vw approve"); fault.CodeOf(err) != config.CodeCAS {
		t.Errorf("the approval returned %v, want a conflict", err)
	}
	d.must(d.do("rw update"))
	_, err := d.Requests.Act(t.Context(), d.as("vw"), 1, review.Action{Name: review.ActApprove, Updates: 1})
	d.must(errors.Join(err, d.do("rw publish")))
	d.expect(review.Published, "old")
}

func TestRepeatFindsAMergedRequest(t *testing.T) {
	r := newTrial(t)
	first := r.schedule("rw", time.Hour, put(r.k, threeKeys("211")))
	r.must(r.write("rw", "113", nil))
	if again := r.schedule("rw", time.UnixMilli(first.PublishMs).Sub(r.now.Now()), put(r.k, threeKeys("213"))); again.ID != first.ID {
		t.Errorf("the repeat is request %d, want %d", again.ID, first.ID)
	}
}
