package ops

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/journal/journaltest"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/domain/rollout"
)

// overtake runs `theirs` just before the next command reaches the journal, as another node could.
func (r *rig) overtake(theirs func()) {
	r.useJournal(journaltest.Func(func(ctx context.Context, cmd journal.Command) (journal.Result, error) {
		r.useJournal(r.journal)
		theirs()
		return r.journal.Submit(ctx, cmd)
	}))
}

func TestRepeatedRolloutJoins(t *testing.T) {
	t.Parallel()
	doors := map[string]func(trial, Change) (Result, error){
		"Write": func(r trial, ch Change) (Result, error) { return r.Configs.Write(r.t.Context(), r.as("rw"), ch) },
		"Apply": func(r trial, ch Change) (Result, error) {
			plan, err := r.Configs.Apply(r.t.Context(), r.as("rw"), []Change{ch}, Options{}, "")
			if err != nil {
				return Result{}, err
			}
			return plan.Rows[0].Result, nil
		},
	}
	earlier := map[string]func(trial){
		"started at the same time": func(r trial) { r.overtake(func() { r.must(r.write("admin", "211", guardedRollout)) }) },
		"completed": func(r trial) {
			r.must(r.write("admin", "211", guardedRollout))
			r.must(r.act("admin", ActPromote))
		},
	}
	for door, write := range doors {
		for name, given := range earlier {
			t.Run(door+" of one that has "+name, func(t *testing.T) {
				r := newTrial(t)
				given(r)
				ch := put(r.k, threeKeys("211"))
				guardedRollout(&ch)
				out, err := write(r, ch)
				r.must(err)
				if all := r.d.Rollouts.Rollouts(); len(all) != 1 || !out.Joined || out.Rollout != all[0].ID {
					t.Errorf("the repeated change returned %+v and left %d rollouts, want it to join the only one", out, len(all))
				}
			})
		}
	}
}

func TestStopSparesACanaryThatWasJustReplaced(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", percentCanary(10)))
	stop := Removal(r.k, canary.GrayPercent, config.Note{})
	stop.IfRevision = r.Configs.current(r.k, canary.GrayPercent).Revision()
	r.overtake(func() { r.must(r.write("admin", "311", percentCanary(10))) })
	_, err := r.Configs.Write(t.Context(), r.as("rw"), stop)
	r.wantCode(err, config.CodeCAS)
	if got := string(r.Configs.current(r.k, canary.GrayPercent).clear()); got != threeKeys("311") {
		t.Errorf("after the stop, the canary has %q, want the colleague's content", got)
	}
}

func TestStopSparesARolloutThatHasJustStarted(t *testing.T) {
	r := newTrial(t)
	r.must(r.write("rw", "211", guardedRollout))
	r.overtake(func() {
		r.must(r.act("admin", ActStop))
		r.must(r.write("admin", "311", guardedRollout))
	})
	r.must(r.act("rw", ActStop))
	r.want(rollout.Running, rollout.Started, "111")
}

func TestRequestThatIsSentTwiceAtOnceIsOpenedOnce(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	var senders sync.WaitGroup
	for range 8 {
		senders.Go(func() {
			if _, err := d.ask(d.as("rw"), NewRequest{}, put(d.k, "new")); err != nil {
				t.Error(err)
			}
		})
	}
	senders.Wait()
	if n := len(d.d.Requests.All()); n != 1 {
		t.Errorf("eight senders opened %d requests, want 1", n)
	}
}

func TestResentRequestComparesItsTime(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	inHours := func(n time.Duration) int64 { return d.now.Now().Add(n * time.Hour).UnixMilli() }
	open := func(what string, publishMs int64, want uint64) {
		t.Helper()
		r, err := d.ask(d.as("rw"), NewRequest{PublishMs: publishMs}, put(d.k, "new"))
		d.must(err)
		if r.ID != want {
			t.Fatalf("%s got the number %d, want %d", what, r.ID, want)
		}
	}
	open("a request with a time", inHours(1), 1)
	open("the same again", inHours(1), 1)
	open("one with another time", inHours(2), 2)
	open("one without a time", 0, 3)
	for _, a := range []review.Action{{Name: review.ActApprove}, {Name: review.ActSchedule, PublishMs: inHours(3)}} {
		_, err := d.Requests.Act(t.Context(), d.as("vw"), 3, a)
		d.must(err)
	}
	open("the same after its reviewer has scheduled it", 0, 3)
}

func TestRepeatedRolloutWithPlaceholderJoins(t *testing.T) {
	r := newTrial(t)
	_, err := r.Configs.Write(t.Context(), r.as("rw"), put(r.k, "password: hunter2hunter2\nworkers: 1\n"))
	r.must(err)
	ch := put(r.k, "password: ((hidden))\nworkers: 2\n")
	guardedRollout(&ch)
	started, err := r.Configs.Write(t.Context(), r.as("vw"), ch)
	r.must(err)
	if again, err := r.Configs.Write(t.Context(), r.as("vw"), ch); err != nil || !again.Joined || again.Rollout != started.Rollout {
		t.Errorf("the repeated change returned %+v, %v, want it to join rollout %s", again, err, started.Rollout)
	}
}
