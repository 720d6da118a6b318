package ops

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/ops/ai"
)

func TestNamespaceRequiresRollouts(t *testing.T) {
	r := newTrial(t)
	r.must(r.Namespaces.SetAccess(t.Context(), r.as("admin"), r.k.Namespace, review.AccessChange{RequireRollout: new(true)}))
	r.wantCode(r.write("rw", "211", nil), CodeRollout)
	r.wantCode(r.write("rw", "211", percentCanary(100)), CodeRollout)
	_, err := r.Configs.Write(t.Context(), r.as("rw"), Removal(r.k, "", config.Note{}))
	r.wantCode(err, CodeRollout)
	_, err = r.Requests.Open(t.Context(), r.as("rw"), NewRequest{Namespace: r.k.Namespace, Changes: []Change{put(r.k, "a: 2")}})
	r.wantCode(err, CodeRollout)
	r.must(r.write("rw", "111", func(ch *Change) { ch.Attributes.AppName = "shop" }))

	r.must(r.write("rw", "211", guardedRollout))
	r.wantCode(r.act("rw", ActPromote), CodeRollout)
	r.must(r.act("rw", ActPause))
	r.must(r.act("rw", ActResume))
	r.must(r.write("rwe", "113", nil))
	for range 3 {
		r.must(r.passStep(r.latest()))
	}
	r.want(rollout.Completed, rollout.Passed, "213")

	back, err := r.Configs.PlanRollback(t.Context(), r.as("rw"), atTime(r.k.Namespace, r.now.Now().Add(-time.Second).UnixMilli()))
	r.must(err)
	_, err = r.Configs.Rollback(t.Context(), r.as("rw"), back)
	r.must(err)
	r.d.Observe = func(context.Context, []config.Key, *config.GrayTarget) *rollout.Observation {
		return new(rollout.Observation)
	}
	r.must(r.write("rw", "311", nil)) // it has no subscribers
}

func TestAIResourcesNeedNoRollout(t *testing.T) {
	t.Parallel()
	r := newAIRig(t) // all its files have subscribers
	r.must(r.Namespaces.SetAccess(t.Context(), r.as("admin"), "public", review.AccessChange{RequireRollout: new(true), RequireTest: new(true)}))
	for _, version := range []string{"1", "2"} {
		r.must(r.release("mine", serverOf(ai.Add, "mine", version, "")))
		r.must(r.releaseAgent("mine", "a", version))
	}
	index := trial{r, config.Key{Namespace: "public", Group: "agent", DataID: "a"}}
	if index.lastWasEmergency() {
		t.Error("a release is an emergency")
	}
	index.wantCode(r.writeAs("stores", put(index.k, r.text(index.k)+" ")), CodeRollout)
	r.must(r.AI.Delete(t.Context(), r.as("mine"), ai.Servers, "public", "mine", "", ""))
	r.must(r.AI.Delete(t.Context(), r.as("mine"), ai.Agents, "public", "a", "", ""))
}

func TestNamespaceRequiresTest(t *testing.T) {
	r := newTrial(t)
	r.must(r.Namespaces.SetAccess(t.Context(), r.as("admin"), r.k.Namespace, review.AccessChange{RequireTest: new(true)}))
	r.must(r.write("rw", "211", guardedRollout))
	for range 2 {
		r.must(r.passStep(r.latest()))
	}
	r.want(rollout.Paused, rollout.Untested, "111")
	r.wantCode(r.act("rw", ActPromote), CodeRollout)
	r.must(r.act("rwe", ActPromote))
}

func TestRolledBackContentIsRecognized(t *testing.T) {
	r := newTrial(t)
	isRecognized := func(values string) bool {
		plan, err := r.Configs.Plan(t.Context(), r.as("rw"), []Change{put(r.k, threeKeys(values))}, Options{})
		r.must(err)
		list := plan.Rows[0].Disturbs
		return len(list) == 1 && strings.Contains(list[0].String(), "was rolled back")
	}
	r.must(r.write("rw", "211", guardedRollout))
	r.must(r.failStep(r.latest(), 2))
	r.must(r.write("rw", "311", guardedRollout))
	r.must(r.failStep(r.latest(), 1))
	r.must(r.act("rw", ActStop))
	r.must(r.write("rw", "411", guardedRollout))
	r.must(r.act("rw", ActStop))
	r.must(r.write("rw", "611", guardedRollout))
	othersFail := rollout.Result{Comparison: health.Comparison{Outcome: health.Doubtful, Signals: []health.Signal{health.ControlFails}}}
	pause := rollout.Event{State: rollout.Paused, Cause: rollout.Doubtful, Evidence: &rollout.Evidence{Results: []rollout.Result{othersFail}}}
	r.must(r.d.Rollouts.Save(t.Context(), r.as("rw").actor(), r.d.Rollouts.Select((*rollout.Record).IsActive)[0].After(pause)))
	r.must(r.act("rw", ActStop))
	r.restart()
	for values, want := range map[string]bool{"211": true, "311": true, "411": false, "511": false, "611": false, "219": true, "129": false} {
		if isRecognized(values) != want {
			t.Errorf("%s: want %v", values, want)
		}
	}
	r.must(r.write("rw", "211", guardedRollout))
	r.must(r.act("rw", ActPromote))
	r.must(r.write("rw", "111", nil))
	if isRecognized("211") || isRecognized("219") {
		t.Error("a later rollout has completed with this content")
	}
}

func TestRolloutsOnTheSameClientsNameEachOther(t *testing.T) {
	r := newTrial(t)
	other := r
	other.k.DataID = "b.yaml"
	r.must(other.write("rw", "111", nil))
	r.must(r.write("rw", "211", guardedRollout))
	first := r.latest().ID
	r.must(other.write("rw", "211", guardedRollout))
	second := r.latest().ID
	check := func(id string, state rollout.State, reason string) {
		t.Helper()
		r.must(r.failStep(r.d.Rollouts.Record(id), 2))
		got, err := r.Rollouts.Get(r.as("rw"), id)
		if r.must(err); got.Last().State != state || !strings.Contains(got.Last().Reason(), reason) {
			t.Errorf("%s: %s", got.Last().State, got.Last().Reason())
		}
	}
	check(first, rollout.Paused, "the same clients: b.yaml.")
	check(second, rollout.RolledBack, "the same clients: a.yaml.")
	check(first, rollout.Paused, "b.yaml")
	r.now.Add(time.Minute)
	check(first, rollout.RolledBack, "2 of 2 canary clients failed")
}

func TestRolloutPublishesWhatItCannotTest(t *testing.T) {
	for _, tc := range []struct {
		name, files, subscribed string
		requireTest             bool
		want                    string
	}{
		{"new file", "a.yaml new.yaml", "a.yaml", false, "rollout, direct untested"},
		{"new file with subscribers", "new.yaml a.yaml", "a.yaml new.yaml", false, "direct untested, rollout"},
		{"one file without clients", "a.yaml b.yaml", "a.yaml", false, "rollout, rollout untested"},
		{"no clients", "a.yaml b.yaml", "", false, "direct untested, direct untested"},
		{"attributes", "a.yaml @b.yaml", "a.yaml b.yaml", true, "rollout, direct"},
		{"deletion without clients", "a.yaml -b.yaml", "a.yaml", false, "rollout, direct untested"},
		{"deletion with clients", "new.yaml -b.yaml", "b.yaml", false, "refused"},
		{"test required, new file", "a.yaml new.yaml", "a.yaml", true, "rollout, direct untested"},
		{"test required, new file with subscribers", "a.yaml new.yaml", "a.yaml new.yaml", true, "refused"},
		{"test required, no clients", "new.yaml a.yaml", "", true, "refused"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := newTrial(t)
			keyOf := func(name string) config.Key {
				return config.Key{Namespace: r.k.Namespace, Group: r.k.Group, DataID: strings.TrimLeft(name, "@-")}
			}
			r.must(trial{r.rig, keyOf("b.yaml")}.write("rw", "111", nil))
			r.must(r.Namespaces.SetAccess(t.Context(), r.as("admin"), r.k.Namespace, review.AccessChange{RequireRollout: new(true), RequireTest: &tc.requireTest}))
			r.d.Observe = func(ctx context.Context, keys []config.Key, g *config.GrayTarget) *rollout.Observation {
				if slices.ContainsFunc(keys, func(k config.Key) bool { return strings.Contains(tc.subscribed, k.DataID) }) {
					return healthyObservation(ctx, keys, g)
				}
				return new(rollout.Observation)
			}
			var want []Change
			for _, name := range strings.Fields(tc.files) {
				ch := put(keyOf(name), threeKeys("211"))
				switch name[0] {
				case '-':
					ch = Removal(ch.Key, "", config.Note{})
				case '@':
					ch.Content = []byte(threeKeys("111"))
					ch.Keep &^= config.FieldAppName
					ch.AppName = "shop"
				}
				guardedRollout(&ch)
				want = append(want, ch)
			}
			before := r.d.Configs.Revision()
			plan, err := r.Configs.Apply(t.Context(), r.as("rw"), want, Options{Exact: true}, "")
			if tc.want == "refused" {
				if err == nil || r.d.Configs.Revision() != before {
					t.Errorf("got %v and %d changes", err, r.d.Configs.Revision()-before)
				}
				return
			}
			r.must(err)
			var got []string
			for _, row := range plan.Rows {
				text := "direct"
				if r.Configs.rolloutOf(row.Key) != nil {
					text = "rollout"
				}
				if row.Untested != "" {
					text += " untested"
				}
				got = append(got, text)
			}
			if strings.Join(got, ", ") != tc.want || plan.Written != len(want) {
				t.Errorf("wrote %d: %s", plan.Written, strings.Join(got, ", "))
			}
		})
	}
}

// lastWasEmergency reports whether the history marks the last change so, which the audit log and notifications follow.
func (r trial) lastWasEmergency() bool {
	list, err := r.d.Configs.Versions.List(r.t.Context(), r.k, 0, 1)
	r.must(err)
	return list[0].Emergency
}

func TestSkippingRolloutIsEmergency(t *testing.T) {
	r := newTrial(t)
	r.must(r.Namespaces.SetAccess(t.Context(), r.as("admin"), r.k.Namespace, review.AccessChange{RequireRollout: new(true)}))
	console := r.CallerOf(r.d.Users.User("rwe"), Origin{Via: journal.ByConsole})
	_, err := r.Configs.Write(t.Context(), console, put(r.k, "a: 2"))
	r.wantCode(err, CodeRollout)
	_, err = r.Configs.Write(t.Context(), console.Because("outage"), put(r.k, "a: 2"))
	if r.must(err); !r.lastWasEmergency() {
		t.Error("a publish is no emergency")
	}
	if r.must(r.write("rwe", "311", guardedRollout)); r.lastWasEmergency() {
		t.Error("a rollout is an emergency")
	}
	if r.must(r.act("rwe", ActPromote)); !r.lastWasEmergency() {
		t.Error("finishing early is no emergency")
	}
}

func TestRequestsWhereRolloutsAreRequired(t *testing.T) {
	r := newTrial(t)
	open := func(author string, changes ...Change) uint64 {
		q, err := r.Requests.Open(t.Context(), r.as(author), NewRequest{Namespace: r.k.Namespace, Title: "why", Changes: changes})
		r.must(err)
		return q.ID
	}
	publish := func(id uint64, reviewer string) error {
		_, err := r.Requests.Act(t.Context(), r.as(reviewer), id, review.Action{Name: review.ActApprove, Updates: r.d.Requests.Get(id).Updates})
		r.must(err)
		_, err = r.Requests.Act(t.Context(), r.as(reviewer), id, review.Action{Name: ActPublish})
		return err
	}
	earlier := open("rw", put(r.k, threeKeys("911")))
	r.must(r.Namespaces.SetAccess(t.Context(), r.as("admin"), r.k.Namespace, review.AccessChange{RequireRollout: new(true)}))
	r.wantCode(publish(earlier, "admin"), CodeRollout)

	guarded := put(r.k, threeKeys("211"))
	guardedRollout(&guarded)
	stale := open("rw", guarded)
	r.now.Add(time.Minute)
	if r.must(publish(open("rwe", put(r.k, threeKeys("113"))), "rw")); !r.lastWasEmergency() {
		t.Error("a request without a rollout is no emergency")
	}
	back, err := r.Configs.PlanRollback(t.Context(), r.as("rw"), atTime(r.k.Namespace, r.now.Now().Add(-time.Second).UnixMilli()))
	r.must(err)
	if r.must(publish(open("rw", back.Changes()...), "admin")); r.lastWasEmergency() {
		t.Error("going back is an emergency")
	}

	_, err = r.Requests.Act(t.Context(), r.as("rw"), stale, review.Action{Name: review.ActUpdate})
	r.must(err)
	r.must(publish(stale, "admin"))
	if r.Requests.RolledBack(r.as("rw"), r.d.Requests.Get(stale)) != nil {
		t.Error("rolled back while it runs")
	}
	r.must(r.failStep(r.latest(), 2))
	if e := r.Requests.RolledBack(r.as("rw"), r.d.Requests.Get(stale)); e == nil || e.Cause != rollout.Failures {
		t.Errorf("the request doesn't follow its rollout: %v", e)
	}
}

func TestStepSizesAreRecorded(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", guardedRollout))
	for range 3 {
		r.must(r.passStep(r.latest()))
		if got := r.latest().StepSizes(); !slices.Equal(got, []int{2, 10, 20}) {
			t.Fatal(got)
		}
	}
}

func TestRolloutDoesNotDependOnOptionalLogin(t *testing.T) {
	r := newTrial(t)
	r.d.Auth = false
	c := r.as("rw")
	c.from.OptionalLogin, c.from.Operator = true, "pipeline"
	ch := put(r.k, threeKeys("211"))
	guardedRollout(&ch)
	_, err := r.Configs.Write(t.Context(), c, ch)
	r.must(err)
	if f := r.Rollouts.lapsed(r.d.Rollouts.Select((*rollout.Record).IsActive)[0]); f != nil {
		t.Error(f)
	}
}
