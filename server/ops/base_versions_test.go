package ops

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

func withDescription(ch *Change) {
	ch.Give(config.FieldDesc, "new")
	ch.Keep &^= config.FieldDesc
}

// publishAgain publishes "111", and checks that this disturbs nothing. It then forgets what the node has in memory.
func (r trial) publishAgain(change func(*Change)) {
	r.t.Helper()
	ch := put(r.k, threeKeys("111"))
	if r.now.Add(time.Second); change != nil {
		change(&ch)
	}
	out, err := r.Configs.Write(r.t.Context(), r.as("rw"), ch)
	if r.must(err); out.Revision == 0 || out.Disturbs != nil {
		r.t.Errorf("publishing again gave the revision %d and disturbed %v, want a new revision and nothing", out.Revision, out.Disturbs)
	}
	r.restart()
	r.d.bases, r.d.stale = new(baseCache), new(staleCache)
}

func TestScheduleOutlastsAnIdenticalPublish(t *testing.T) {
	changeAndBack := func(r trial) { r.must(errors.Join(r.write("rw", "113", nil), r.write("rw", "111", nil))) }
	for _, tt := range []struct {
		name      string
		meanwhile func(trial)
		want      review.Status
		content   string
	}{
		{name: "identical", want: review.Published, content: "211", meanwhile: func(r trial) { r.publishAgain(nil) }},
		{name: "changed and back", want: review.Published, content: "211", meanwhile: changeAndBack},
		{name: "other value", want: review.Stale, content: "311", meanwhile: func(r trial) { r.must(r.write("rw", "311", nil)) }},
		{name: "other description", want: review.Published, content: "211", meanwhile: func(r trial) {
			r.must(r.write("rw", "111", withDescription))
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newTrial(t)
			n := NewRequest{Namespace: r.k.Namespace, Changes: []Change{put(r.k, threeKeys("211"))}, Direct: true}
			n.PublishMs = r.now.Now().Add(time.Hour).UnixMilli()
			first, err := r.Requests.Open(t.Context(), r.as("rw"), n)
			r.must(err)
			tt.meanwhile(r)
			if tt.want == review.Published {
				again, err := r.Requests.Open(t.Context(), r.as("rw"), n)
				if r.must(err); again.ID != first.ID {
					t.Errorf("the repeated request has the number %d, want %d", again.ID, first.ID)
				}
			}
			r.now.Add(time.Hour)
			r.must(r.Requests.tend(t.Context(), first.ID, true))
			if got := r.d.Requests.Get(first.ID).Status; got != tt.want || r.text(r.k) != threeKeys(tt.content) {
				t.Errorf("the schedule is %s with %q, want %s with %s", got, r.text(r.k), tt.want, tt.content)
			}
		})
	}
}

func TestRolloutOutlastsAPublishOfTheSameContent(t *testing.T) {
	for name, change := range map[string]func(*Change){"identical": nil, "other description": withDescription} {
		t.Run(name, func(t *testing.T) {
			r := newTrial(t)
			r.must(r.write("rw", "211", guardedRollout))
			for range r.latest().Plan.Steps {
				r.publishAgain(change)
				r.must(r.passStep(r.latest()))
			}
			r.want(rollout.Completed, rollout.Passed, "211")
		})
	}
}

func TestRolloutContinuesWhenAConflictingFixIsUndone(t *testing.T) {
	r := newTrial(t)
	r.must(errors.Join(r.write("rw", "211", guardedRollout), r.write("rw", "411", nil), r.passStep(r.latest())))
	r.want(rollout.Paused, rollout.Published, "411")
	r.must(r.write("rw", "111", nil))
	r.want(rollout.Running, rollout.Merged, "111")
}

func TestCanaryIsPromotedAfterAPublishOfTheSameContent(t *testing.T) {
	for name, change := range map[string]func(*Change){"identical": nil, "other description": withDescription} {
		for _, recorded := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", with a record: ", recorded), func(t *testing.T) {
				r := newTrial(t)
				ch := put(r.k, threeKeys("211"))
				if percentCanary(10)(&ch); recorded {
					r.must(r.writeAs("rw", ch))
				} else {
					_, err := r.d.Configs.Publish(t.Context(), journal.Actor{}, ch.PublishRequest)
					r.must(err)
				}
				r.publishAgain(change)
				_, err := r.Configs.Promote(t.Context(), r.as("rw"), CanaryPromotion{Key: r.k, Gray: canary.GrayPercent})
				r.must(err)
				e := r.Configs.formal(r.k)
				if string(e.Content) != threeKeys("211") || (e.Get(config.FieldDesc) == "new") != (change != nil) {
					t.Errorf("published %q with the description %q, want the canary with the latest one", e.Content, e.Get(config.FieldDesc))
				}
			})
		}
	}
}
