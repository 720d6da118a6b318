package ops

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/base/process"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// healthyObservation has 20 clients that are in sync.
func healthyObservation(_ context.Context, _ []config.Key, g *config.GrayTarget) *rollout.Observation {
	c := &rollout.Observation{Clients: make(map[process.ID]rollout.Client), Instances: make(map[string][]*health.Instance), Connections: 20}
	percent, _ := strconv.Atoi(cmp.Or(g, &config.GrayTarget{}).Rule.Expr)
	for i := range 20 {
		c.Clients[process.ID{IP: fmt.Sprint("10.1.0.", i)}] = rollout.Client{Percentile: 5 * i, Selected: 5*i < percent}
		c.AddInstance(fmt.Sprint("10.1.0.", i), &health.Instance{Service: naming.Key{Name: "shop"}, Port: 80, Registration: health.Serving})
	}
	return c
}

// passStep lets the leader find that the step of a rollout is over.
func (r *rig) passStep(of *rollout.Record) error {
	start := r.now.Now()
	return r.Rollouts.tend(r.t.Context(), of, rollout.NewWatch(of, start, false), start.Add(of.Plan.Step()))
}

// failStep lets the leader find that the first n clients of the observation have lost an instance for a minute.
func (r *rig) failStep(of *rollout.Record, n int) error {
	defer func() { r.d.Observe = healthyObservation }()
	r.d.Observe = func(ctx context.Context, k []config.Key, g *config.GrayTarget) *rollout.Observation {
		c := healthyObservation(ctx, k, g)
		c.AtMs = r.now.Now().UnixMilli()
		for i := range n {
			c.Instances[fmt.Sprint("10.1.0.", i)][0].Registration = health.Unhealthy
		}
		return c
	}
	start := r.now.Now()
	w := rollout.NewWatch(of, start, false)
	w.Check(r.d.Observe(r.t.Context(), of.Keys(), nil), of, r.d.Rollouts.Select, start)
	return r.Rollouts.tend(r.t.Context(), of, w, start.Add(time.Minute))
}

// trial has one configuration with three keys.
type trial struct {
	*rig
	k config.Key
}

func newTrial(t *testing.T) trial {
	t.Parallel()
	r := trial{newRig(t), config.Key{Namespace: "public", Group: "g", DataID: "a.yaml"}}
	r.must(r.write("admin", "111", nil))
	return r
}

func threeKeys(v string) string { return fmt.Sprintf("a: %c\nb: %c\nc: %c\n", v[0], v[1], v[2]) }

func (r trial) write(user, values string, change func(*Change)) error {
	ch := put(r.k, threeKeys(values))
	if r.now.Add(time.Second); change != nil {
		change(&ch)
	}
	_, err := r.Configs.Write(r.t.Context(), r.as(user), ch)
	return err
}

func guardedRollout(ch *Change) { ch.Rollout = rollout.DefaultPlan() }

func percentCanary(n int) func(*Change) {
	return func(ch *Change) { ch.Gray = &config.GrayTarget{Name: canary.GrayPercent, Rule: canary.PercentRule(n)} }
}

func (r trial) latest() *rollout.Record { return r.d.Rollouts.Rollouts()[0] }

func (r trial) act(user, action string) error {
	_, err := r.Rollouts.Act(r.t.Context(), r.as(user), r.latest().ID, Steering{Action: action})
	return err
}

func (r trial) wantCode(err error, code fault.Code) {
	r.t.Helper()
	if fault.CodeOf(err) != code {
		r.t.Fatalf("got %v, want the code %s", err, code)
	}
}

func (r trial) want(state rollout.State, cause rollout.Cause, published string) {
	r.t.Helper()
	if e, text := r.Rollouts.settled(r.latest()).Last(), string(r.Configs.formal(r.k).Content); e.State != state || e.Cause != cause || text != threeKeys(published) {
		r.t.Fatalf("%+v with\n%s", e, text)
	}
}

func TestPromoteKeepsHotFix(t *testing.T) {
	for name, recorded := range map[string]bool{"with a record": true, "without a record": false} {
		t.Run(name, func(t *testing.T) {
			r := newTrial(t)
			write := func(percent int) {
				ch := put(r.k, threeKeys("211"))
				if percentCanary(percent)(&ch); recorded {
					r.must(r.write("rw", "211", percentCanary(percent)))
					return
				}
				_, err := r.d.Configs.Publish(t.Context(), journal.Actor{}, ch.PublishRequest)
				r.must(err)
			}
			promote := func() error {
				_, err := r.Configs.Promote(t.Context(), r.as("rw"), CanaryPromotion{Key: r.k, Gray: canary.GrayPercent})
				return err
			}
			write(10)
			r.must(r.write("rw", "113", nil))
			write(50) // the canary has the higher revision again
			r.restart()
			r.wantCode(promote(), CodeOutdatedCanary)
			_, err := r.Rollouts.Update(t.Context(), r.as("rw"), r.k, canary.GrayPercent, "")
			r.must(err)
			if r.must(promote()); string(r.Configs.formal(r.k).Content) != threeKeys("213") {
				t.Errorf("published\n%s", r.Configs.formal(r.k).Content)
			}
		})
	}
}

func TestOneApprovalCoversRolloutAndHotFix(t *testing.T) {
	r := newTrial(t)
	r.must(r.Requests.SetPolicy(t.Context(), r.as("admin"), r.k.Namespace, true))
	r.wantCode(r.write("rw", "211", guardedRollout), CodeApproval)
	ch := put(r.k, threeKeys("211"))
	guardedRollout(&ch)
	q, err := r.Requests.Open(t.Context(), r.as("rw"), NewRequest{Namespace: r.k.Namespace, Changes: []Change{ch}, PublishMs: r.now.Now().Add(time.Hour).UnixMilli()})
	r.must(err)
	_, err = r.Requests.Act(t.Context(), r.as("rwe"), q.ID, review.Action{Name: review.ActApprove})
	r.must(err)
	r.wantCode(r.write("rw", "211", percentCanary(100)), CodeApproval)
	r.now.Add(time.Hour)
	r.must(r.Requests.tend(t.Context(), q.ID, true))
	r.want(rollout.Running, rollout.Started, "111")
	r.wantCode(r.act("rw", ActPromote), CodeApproval)
	r.wantCode(r.write("rw", "211", percentCanary(100)), CodeApproval)

	first := r.latest()
	r.must(r.passStep(first))
	r.must(r.passStep(first)) // a former leader
	if e := r.latest().Last(); len(r.latest().Events) != 2 || e.Step != 1 || e.Percent != 46 {
		t.Fatalf("%+v", r.latest().Events)
	}
	r.must(r.act("w", ActPause))
	r.must(r.act("w", ActResume))
	r.must(r.write("rwe", "113", nil))
	r.want(rollout.Running, rollout.Merged, "113")
	_, err = r.d.Configs.Publish(t.Context(), journal.Actor{}, put(r.k, threeKeys("114")).PublishRequest) // as Nacos does, without a merge
	r.must(err)
	r.must(r.passStep(r.latest()))
	r.want(rollout.Paused, rollout.Published, "114")
	r.wantCode(r.act("rw", ActResume), CodeOutdatedCanary)
	r.must(r.act("rw", ActUpdate))
	r.restart()
	r.must(r.passStep(r.latest()))
	r.must(r.passStep(r.latest()))
	r.want(rollout.Completed, rollout.Passed, "214")
}

func TestOtherChangesPauseOrStopRollout(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", guardedRollout))
	r.wantCode(r.write("rw", "311", guardedRollout), CodeOtherCanary)
	r.must(r.write("rw", "311", percentCanary(20)))
	r.want(rollout.Paused, rollout.Edited, "111")
	r.must(r.act("rw", ActResume))
	r.must(r.Requests.SetPolicy(t.Context(), r.as("admin"), r.k.Namespace, true))
	r.must(r.passStep(r.latest()))
	r.want(rollout.Paused, rollout.Refused, "111")
	r.wantCode(r.act("rw", ActResume), CodeApproval)
	r.must(r.act("rwe", ActResume))
	r.must(r.write("rwe", "411", nil))
	r.wantCode(r.act("rwe", ActUpdate), CodeCanaryConflict)
	_, err := r.d.Configs.Remove(t.Context(), journal.Actor{}, r.k, canary.GrayPercent, config.Note{})
	r.must(err)
	r.must(r.passStep(r.latest()))
	r.want(rollout.Stopped, rollout.Deleted, "411")
	r.now.Add(2 * time.Hour)
	if r.must(r.Rollouts.sweep(t.Context())); r.d.Rollouts.Len() != 0 {
		t.Errorf("%d old records", r.d.Rollouts.Len())
	}
}

func TestHotFixDoesNotHideFailures(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", guardedRollout))
	r.must(r.write("rw", "131", nil)) // on the next line
	r.must(r.failStep(r.latest(), 1))
	r.must(r.write("rw", "141", nil))
	r.must(r.write("rw", "131", nil))
	r.must(r.act("rw", ActUpdate))
	r.want(rollout.Paused, rollout.Failures, "131")
	r.must(r.failStep(r.latest(), 2))
	r.want(rollout.RolledBack, rollout.Failures, "131")
}

func TestRollbackWarnsOfKeysThatItRemoves(t *testing.T) {
	r := newTrial(t)
	for added, want := range map[string]bool{"": false, "d: 1\n": true} {
		ch := put(r.k, threeKeys("211")+added)
		guardedRollout(&ch)
		r.now.Add(time.Second)
		_, err := r.Configs.Write(t.Context(), r.as("rw"), ch)
		r.must(err)
		r.must(r.failStep(r.latest(), 2))
		r.want(rollout.RolledBack, rollout.Failures, "111")
		if reason := r.latest().Last().Reason(); strings.Contains(reason, "The rollback removed 1 key.") != want {
			t.Errorf("with %q: %s", added, reason)
		}
	}
}

func TestRollbackByUserNamesClientsThatStillFail(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", guardedRollout))
	r.must(r.failStep(r.latest(), 1))
	r.must(r.act("rw", ActStop))
	r.d.Observe = func(ctx context.Context, k []config.Key, g *config.GrayTarget) *rollout.Observation {
		c := healthyObservation(ctx, k, g)
		c.Instances["10.1.0.0"][0].Registration = health.Unhealthy
		return c
	}
	if !r.Rollouts.needsWatching(r.latest()) {
		t.Fatal("the clients are not checked again")
	}
	r.must(r.Rollouts.recheck(t.Context(), r.latest(), rollout.NewWatch(r.latest(), r.now.Now(), false)))
	status := r.Rollouts.Status(t.Context(), r.as("rw"), r.k)
	if reason := r.latest().Last().Reason(); len(status) != 1 || !strings.Contains(reason, "Still failing after the rollback: 10.1.0.0") {
		t.Errorf("%v: %s", status, reason)
	}
}

func TestLaterChangeOfAUsedFileIsNotHeldAgainstTheRollback(t *testing.T) {
	for changed, want := range map[string]string{"a.yaml": "the later change may be the cause", "shared.yaml": "the later change may be the cause", "unused.yaml": "Still failing"} {
		t.Run(changed, func(t *testing.T) {
			r := newTrial(t)
			r.must(r.write("rw", "211", guardedRollout))
			r.must(r.failStep(r.latest(), 2))
			shared, later := r.k, r
			shared.DataID, later.k.DataID = "shared.yaml", changed
			r.must(later.write("rw", "311", nil))

			r.d.Timeline = timeline.New()
			r.d.Timeline.Use(journaltest.New(r.d.Timeline.State), nil)
			shop := &timeline.Subject{Key: naming.Key{Name: "shop"}, Uses: []timeline.Use{{Key: shared}}}
			r.must(r.d.Timeline.Record(t.Context(), &timeline.Batch{Subjects: []*timeline.Subject{shop}}))
			r.d.Observe = func(ctx context.Context, k []config.Key, g *config.GrayTarget) *rollout.Observation {
				c := healthyObservation(ctx, k, g)
				c.Instances["10.1.0.0"][0].Registration = health.Unhealthy
				return c
			}
			r.must(r.Rollouts.recheck(t.Context(), r.latest(), rollout.NewWatch(r.latest(), r.now.Now(), false)))
			if reason := r.latest().Last().Reason(); !strings.Contains(reason, want) {
				t.Errorf("%s, want %s", reason, want)
			}
		})
	}
}

func TestCanaryCannotOverrideHotFixOnAnotherLine(t *testing.T) {
	r := newTrial(t)
	write := func(text string, change func(*Change)) {
		ch := put(keyIn("public", "a.properties"), text)
		change(&ch)
		_, err := r.Configs.Write(t.Context(), r.as("rw"), ch)
		r.must(err)
	}
	write("a=1\nb=1\n", func(*Change) {})
	write("a=1\nb=1\ntimeout=1\n", guardedRollout)
	write("timeout=5\na=1\nb=1\n", func(*Change) {})
	r.wantCode(r.act("rw", ActUpdate), CodeCanaryConflict)
}

func TestNamespaceRollbackEndsRollout(t *testing.T) {
	r := newTrial(t)
	before := r.now.Now().UnixMilli()
	r.must(r.write("rw", "211", guardedRollout))
	preview, err := r.Configs.PlanRollback(t.Context(), r.as("rw"), atTime(r.k.Namespace, before))
	r.must(err)
	_, err = r.Configs.Rollback(t.Context(), r.as("rw"), preview)
	r.must(err)
	r.want(rollout.Stopped, rollout.Deleted, "111")
	r.must(r.write("rw", "311", percentCanary(20))) // before the leader has noticed
	r.must(r.passStep(r.latest()))
	r.want(rollout.Stopped, rollout.Deleted, "111")
}

func TestCheckFindsRolloutOfPublishedContent(t *testing.T) {
	r := newTrial(t)
	for values, want := range map[string]State{"111": Same, "211": Changed} {
		ch := put(r.k, threeKeys(values))
		guardedRollout(&ch)
		if plan, err := r.Configs.Plan(t.Context(), r.as("rw"), []Change{ch}, Options{}); err != nil || plan.Rows[0].State != want {
			t.Errorf("%s: %+v, %v", values, plan, err)
		}
	}
}

func TestPauseEndsWithItsCause(t *testing.T) {
	r := newTrial(t)
	stayCalm := func() {
		start := r.now.Now()
		w := rollout.NewWatch(r.latest(), start, false)
		r.must(r.Rollouts.tend(t.Context(), r.latest(), w, start))
		r.must(r.Rollouts.tend(t.Context(), r.latest(), w, start.Add(time.Minute)))
	}
	r.must(r.write("rw", "211", guardedRollout))
	r.must(r.failStep(r.latest(), 1))
	paused := r.latest()
	stayCalm()
	r.want(rollout.Running, rollout.Recovered, "111")
	if r.latest().Revision == paused.Revision {
		t.Error("the step has the same revision, so its watch wouldn't start again")
	}

	r.must(r.write("rw", "311", func(ch *Change) {
		ch.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.9.9.9")}
	}))
	stayCalm()
	stayCalm()
	r.want(rollout.Paused, rollout.OtherCanary, "111")
	_, err := r.Configs.Write(t.Context(), r.as("rw"), Removal(r.k, canary.GrayBeta, config.Note{}))
	r.must(err)
	stayCalm()
	r.want(rollout.Running, rollout.Recovered, "111")

	r.must(r.failStep(r.latest(), 1))
	r.must(r.act("rw", ActPause))
	stayCalm()
	r.want(rollout.Paused, rollout.ByUser, "111")
}
