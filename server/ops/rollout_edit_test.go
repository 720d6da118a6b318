package ops

import (
	"testing"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// wantCanary checks the content and the percentage of the canary.
func (r trial) wantCanary(values string, percent int) {
	r.t.Helper()
	g := r.d.Configs.Item(r.k).Gray(canary.GrayPercent)
	if string(g.Content) != threeKeys(values) || g.Rule != canary.PercentRule(percent) {
		r.t.Fatalf("%s has the canary %q at %s%%, want %s at %d%%", r.k.DataID, g.Content, g.Rule.Expr, values, percent)
	}
}

func TestEditReturnsRequiredRolloutToItsFirstStep(t *testing.T) {
	r := newTrial(t)
	r.requireRollouts()
	r.must(r.write("rw", "211", guardedRollout))
	first := r.latest().Last().Percent
	r.must(r.passStep(r.latest()))
	second := r.latest().Last().Percent
	r.must(r.write("rwe", "311", nil))
	r.want(rollout.Paused, rollout.Published, "311")

	r.wantCode(r.write("rw", "411", percentCanary(100)), CodeRollout)
	edit := put(r.k, threeKeys("411"))
	percentCanary(second)(&edit)
	edit.Base = r.Configs.formal(r.k).Revision
	out, err := r.Configs.Write(t.Context(), r.as("rw"), edit)
	if r.must(err); len(out.Disturbs) != 1 || out.Disturbs[0].Effect != Restarted || r.lastWasEmergency() {
		t.Errorf("the edit disturbs %v, and is an emergency: %v; want only a restart", out.Disturbs, r.lastWasEmergency())
	}
	r.wantCanary("411", first)
	r.must(r.write("rw", "411", percentCanary(second))) // a repeat doesn't widen it
	r.wantCanary("411", first)
	r.wantCode(r.act("rw", ActPromote), CodeRollout)

	r.must(r.act("rw", ActResume))
	r.wantCanary("411", first)
	for range 2 {
		r.must(r.passStep(r.latest()))
		r.want(rollout.Running, rollout.Passed, "311")
	}
	r.must(r.passStep(r.latest()))
	r.want(rollout.Completed, rollout.Passed, "411")
}

func TestApprovedEditReturnsAllFilesToTheFirstStep(t *testing.T) {
	r := newTrial(t)
	other := trial{r.rig, config.Key{Namespace: r.k.Namespace, Group: r.k.Group, DataID: "b.yaml"}}
	r.must(other.write("rw", "111", nil))
	r.requireRollouts()
	want := []Change{put(r.k, threeKeys("211")), put(other.k, threeKeys("121"))}
	guardedRollout(&want[0])
	guardedRollout(&want[1])
	_, err := r.Configs.Apply(t.Context(), r.as("rw"), want, Options{}, "")
	r.must(err)
	first := r.latest().Last().Percent
	r.must(r.passStep(r.latest()))
	r.must(r.passStep(r.latest()))
	r.must(r.act("rw", ActPause))
	r.must(r.Requests.SetPolicy(t.Context(), r.as("admin"), r.k.Namespace, true))

	edit := put(r.k, threeKeys("311"))
	percentCanary(r.latest().Last().Percent)(&edit)
	_, err = r.Configs.Write(t.Context(), r.as("rw"), edit)
	r.wantCode(err, CodeApproval)
	q, err := r.Requests.Open(t.Context(), r.as("rw"), NewRequest{Namespace: r.k.Namespace, Changes: []Change{edit}})
	r.must(err)
	for _, action := range []string{review.ActApprove, ActPublish} {
		_, err = r.Requests.Act(t.Context(), r.as("admin"), q.ID, review.Action{Name: action})
		r.must(err)
	}
	r.wantCanary("311", first)
	other.wantCanary("121", first)

	r.must(r.act("rw", ActResume))
	for range 3 {
		r.must(r.passStep(r.latest()))
	}
	r.want(rollout.Completed, rollout.Passed, "311")
	other.want(rollout.Completed, rollout.Passed, "121")
}

func TestEditKeepsTheStepWhereRolloutsAreOptional(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", guardedRollout))
	r.must(r.passStep(r.latest()))
	second := r.latest().Last().Percent
	r.must(r.write("rw", "311", percentCanary(second)))
	r.wantCanary("311", second)
}

func TestQuotasApplyToRolloutsAndCanariesByPercentage(t *testing.T) {
	r := newTrial(t)
	r.k.Namespace = "shop"
	r.must(r.write("rw", "111", nil))
	limits := config.CapacityLimits{Quota: new(int64(1)), MaxSize: new(int64(len(threeKeys("111"))))}
	r.must(r.d.Configs.SetCapacity(t.Context(), journal.Actor{}, "shop", "", limits))
	larger := func(as func(*Change)) func(*Change) {
		return func(ch *Change) {
			ch.Content = append(ch.Content, "d: 1\n"...)
			as(ch)
		}
	}
	r.wantCode(r.write("rw", "211", larger(guardedRollout)), config.CodeMaxSize)
	r.wantCode(r.write("rw", "211", larger(percentCanary(100))), config.CodeMaxSize)
	added := trial{r.rig, config.Key{Namespace: "shop", Group: "g", DataID: "b.yaml"}}
	r.wantCode(added.write("rw", "211", percentCanary(100)), config.CodeQuotaNamespace)
	r.must(r.write("rw", "211", percentCanary(100)))
	r.must(r.write("rw", "211", larger(func(ch *Change) { *ch = asCanary(*ch, "beta", "10.0.0.1") })))
}
