package ops

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/schema"
)

// pair is a trial with a rollout of two files from "111" to "211".
type pair struct {
	trial
	other trial
}

func newPair(t *testing.T) pair {
	r := newTrial(t)
	p := pair{r, trial{r.rig, config.Key{Namespace: "public", Group: "g", DataID: "b.yaml"}}}
	p.must(p.other.write("admin", "111", nil))
	p.must(p.apply("211", "211", Options{}))
	return p
}

func (p pair) apply(a, b string, opts Options) error {
	want := []Change{put(p.k, threeKeys(a)), put(p.other.k, threeKeys(b))}
	guardedRollout(&want[0])
	guardedRollout(&want[1])
	_, err := p.Configs.Apply(p.t.Context(), p.as("rw"), want, opts, "")
	return err
}

// holds checks the published values of both files, each followed by those of its canaries.
func (p pair) holds(want string) {
	p.t.Helper()
	var files []string
	for _, k := range []config.Key{p.k, p.other.k} {
		text := p.text(k)
		for _, g := range cmp.Or(p.d.Configs.Item(k), &config.Item{}).Grays {
			text += "/" + string(g.Content)
		}
		files = append(files, regexp.MustCompile(`\w: |\n`).ReplaceAllString(text, ""))
	}
	if got := strings.Join(files, " "); got != want {
		p.t.Fatalf("the files are %q, want %q", got, want)
	}
}

func (r *rig) goBack(user string, to Target) error {
	preview, err := r.Configs.PlanRollback(r.t.Context(), r.as(user), to)
	if err == nil {
		_, err = r.Configs.Rollback(r.t.Context(), r.as(user), preview)
	}
	return err
}

func (p pair) step() {
	p.must(p.Rollouts.advance(p.t.Context(), p.latest(), rollout.Event{Cause: rollout.Passed}))
}

func TestUndoTakesBackAllFilesAtAnyStage(t *testing.T) {
	for steps := range 4 {
		for _, row := range []string{"first", "last"} {
			t.Run(fmt.Sprint(row, " row after ", steps), func(t *testing.T) {
				p := newPair(t)
				nid := p.lastChange(p.other.k)
				p.must(p.other.write("w", "113", nil))
				p.holds("111/211 113/213")
				p.restart()
				for range steps {
					p.step()
				}
				if steps == 3 {
					p.holds("211 213")
				}
				if row == "last" {
					nid = p.lastChange(p.k)
				}
				p.must(p.goBack("vw", Target{Kind: OneChange, NID: nid}))
				p.holds("111 113")
				if p.latest().IsActive() {
					t.Error("the rollout goes on")
				}
			})
		}
	}
}

func TestFilesOfARolloutEndTogether(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(pair) error
		want string
	}{
		"failures": {func(p pair) error {
			return p.Rollouts.rollBack(p.t.Context(), p.latest(), rollout.Event{State: rollout.RolledBack, Cause: rollout.Failures})
		}, "111 111"},
		"one canary stopped": {func(p pair) error { return p.writeAs("w", Removal(p.other.k, canary.GrayPercent, config.Note{})) }, "111 111"},
		"one file deleted":   {func(p pair) error { return p.writeAs("w", Removal(p.k, "", config.Note{})) }, " 111"},
		"paused, resumed and promoted": {func(p pair) error {
			return errors.Join(p.act("w", ActPause), p.act("w", ActResume), p.act("w", ActPromote))
		}, "211 211"},
		"applied again": {func(p pair) error { return p.apply("211", "211", Options{Exact: true}) }, "111/211 111/211"},
		"reverted":      {func(p pair) error { return p.apply("111", "111", Options{Exact: true}) }, "111 111"},
		"one reverted":  {func(p pair) error { return p.apply("111", "211", Options{Exact: true}) }, "111 111/211"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t)
			p.must(c.do(p))
			p.holds(c.want)
			if active := p.d.Rollouts.Select((*rollout.Record).IsActive); len(active) != min(1, strings.Count(c.want, "/")) {
				t.Errorf("%d rollouts are active", len(active))
			}
		})
	}
}

func TestRolloutRefusesBrokenSyntax(t *testing.T) {
	p := newPair(t)
	p.must(p.act("w", ActStop))
	if err := p.apply("211", "[11", Options{}); err == nil || !strings.Contains(err.Error(), "b.yaml is not valid yaml") {
		t.Errorf("broken YAML: %v", err)
	}
	p.must(p.apply("211", "111", Options{Exact: true}))
	p.holds("111/211 111")
}

func TestUndoFollowsAManualCanary(t *testing.T) {
	p := newPair(t)
	p.must(p.act("w", ActStop))
	p.must(p.writeAs("rw", asCanary(put(p.k, threeKeys("311")), "beta", "10.0.0.1")))
	start := p.lastChange(p.k)
	p.must(p.write("rw", "311", func(ch *Change) {
		percentCanary(20)(ch)
		ch.Replaces = "beta"
	}))
	p.must(p.write("rw", "341", percentCanary(20)))
	p.must(p.write("rw", "341", percentCanary(50)))
	p.must(p.goBack("rw", Target{Kind: LastChange, Key: p.k}))
	p.holds("111/311 111")
	p.must(p.goBack("rw", Target{Kind: OneChange, NID: start}))
	p.holds("111 111")
}

func TestRetiredSecretDoesNotReturnThroughAMerge(t *testing.T) {
	t.Parallel()
	const one, copied = "db:\n  password: Tulip4711\nport: 1\n", "replica:\n  password: Tulip4711\n"
	rotated := strings.ReplaceAll(one, "Tulip4711", "Rose0815")
	r, k := newRig(t), keyIn("dev", "a.yaml")
	r.publishYAML(k, one+copied)
	removal := r.publishYAML(k, one)
	ch := put(k, one+copied)
	q, err := r.Requests.Open(t.Context(), r.as("rw"), NewRequest{Namespace: "dev", Changes: []Change{ch}})
	r.must(err)
	guardedRollout(&ch)
	r.must(r.writeAs("rw", ch))

	plan, err := r.Configs.Plan(t.Context(), r.as("rw"), []Change{put(k, rotated)}, Options{})
	r.must(err)
	out, err := r.Configs.Write(t.Context(), r.as("rw"), put(k, rotated))
	r.must(err)
	if d := out.Disturbs; len(d) != 2 || d[0].Effect != Bypassed || d[1].Request != q.ID || !reflect.DeepEqual(d, plan.Rows[0].Disturbs) {
		t.Errorf("planned %v, got %v", plan.Rows[0].Disturbs, d)
	}
	byHand := put(k, r.Configs.current(k, canary.GrayPercent).String())
	percentCanary(10)(&byHand)
	byHand.Base = out.Revision
	_, updated := r.Rollouts.Update(t.Context(), r.as("rw"), k, canary.GrayPercent, "")
	_, rebased := r.Requests.Act(t.Context(), r.as("rw"), q.ID, review.Action{Name: review.ActUpdate})
	for way, err := range map[string]error{
		"canary": updated, "request": rebased, "by hand": r.writeAs("vw", byHand), "undo": r.goBack("rw", Target{Kind: OneChange, NID: removal}),
	} {
		if fault.KindOf(err) != fault.Conflict {
			t.Errorf("%s: %v", way, err)
		}
	}
}

func TestCommentingOutRetiresASecret(t *testing.T) {
	t.Parallel()
	const before = "password: Tulip4711\nport: 1\n"
	r := newRig(t)
	for added, want := range map[string]Effect{"pool: 2\n": Merged, "replica:\n  password: Tulip4711\n": Bypassed} {
		k := keyIn("dev", string(want)+".yaml")
		r.publishYAML(k, before)
		ch := put(k, before+added)
		guardedRollout(&ch)
		r.must(r.writeAs("rw", ch))
		out, err := r.Configs.Write(t.Context(), r.as("rw"), put(k, "password: Rose0815\n#"+before))
		r.must(err)
		if got := out.Disturbs[0].Effect; got != want {
			t.Errorf("a rollout that adds %q is %s, want %s", added, got, want)
		}
	}
}

func TestBlockedScheduleIsReportedOnce(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]string{"rwe fixes": "stale", "admin forbids all": "validation rule", "2h passes": "could not publish", "1s passes": ""} {
		d := newDesk(t)
		for _, step := range []string{"rwe skips later", cause, "1s passes", "1s passes"} {
			d.must(d.do(step))
		}
		r, count := d.d.Requests.Get(1), min(len(want), 1)
		if r.Status != review.Scheduled || len(r.Comments) != count || !strings.Contains(r.BlockedNotice(), want) {
			t.Errorf("%s: %+v", cause, r)
		}
		if list := d.Requests.Blocked(t.Context(), d.as("v"), ""); len(list) != count {
			t.Errorf("%s: %d are blocked", cause, len(list))
		}
	}
}

func TestLateApprovalPublishesNothing(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	_, err := d.ask(d.as("rw"), NewRequest{PublishMs: d.now.Now().UnixMilli() + 1000}, put(d.k, "new"))
	d.must(errors.Join(err, d.do("2s passes"), d.do("vw approve"), d.do("1s passes")))
	d.expect(review.Approved, "old")
}

func TestGeneratedSummaryIsNoReason(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	back := atTime("prod", d.now.Now().UnixMilli())
	d.must(errors.Join(d.do("1s passes"), d.do("rwe fixes")))
	if err := d.goBack("admin", back); fault.CodeOf(err) != CodeApproval {
		t.Error(err)
	}
}

func TestRulesJudgeFilesTogether(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, way := range []string{"set", "import", "request"} {
		r.saveRule(ruleFor(way, `{"required": ["server"]}`))
		publish := func(want ...Change) error {
			if way != "request" {
				plan, err := r.Configs.Apply(t.Context(), r.as("vw"), want, Options{Each: way == "import"}, "")
				return errors.Join(err, journal.ErrOf(plan.Rows[0].Fault))
			}
			q, err := r.Requests.Open(t.Context(), r.as("vw"), NewRequest{Namespace: way, Changes: want, Direct: true, PublishMs: r.now.Now().UnixMilli()})
			if err != nil {
				return err
			}
			return r.Requests.publish(t.Context(), Caller{}, r.d.Requests.Get(q.ID))
		}
		base, profile := keyIn(way, "shop.yaml"), keyIn(way, "shop-prod.yaml")
		r.must(publish(put(profile, "pool: 5"), put(base, "server: a")))
		if err := publish(put(profile, "pool: 6"), Removal(base, "", config.Note{})); fault.CodeOf(err) != schema.CodeBroken {
			t.Errorf("%s without the base: %v", way, err)
		}
	}
}

func TestMergedFixStaysDeliveredAfterALaterPublish(t *testing.T) {
	p := newPair(t)
	merged, err := p.Configs.Write(t.Context(), p.as("rw"), put(p.k, threeKeys("113")))
	p.must(err)
	conflicting, err := p.Configs.Write(t.Context(), p.as("rw"), put(p.k, threeKeys("413")))
	p.must(err)
	p.holds("413/213 111/211")
	if !p.Rollouts.deliverFix(t.Context(), p.as("rw"), &merged.Disturbs[0], merged.Revision) {
		t.Error("the merged fix counts as missing")
	}
	if d := conflicting.Disturbs[0]; d.Effect != Bypassed {
		t.Errorf("the conflicting fix is %s", d.Effect)
	}
}
