package servertest

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nacre-server/nacre/internal/testutil/await"
	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/canary"
	"github.com/nacre-server/nacre/server/domain/notify"
	"github.com/nacre-server/nacre/server/domain/review"
	"github.com/nacre-server/nacre/server/ops"
	"github.com/nacre-server/nacre/server/storage/mariadbtest"
	"github.com/nacre-server/nacre/server/storage/postgrestest"
)

var waitingLength = flag.Int("waiting-steps", 3, "length of the sequences of TestWaitingChanges")

// TestWaitingChanges plays all short sequences of what can happen to a file for which changes wait. In each, what is published is what
// the approver saw, key for key; no other change is lost; and a change that won't go out says so before it is due, but no other does.
func TestWaitingChanges(t *testing.T) {
	t.Parallel()
	playWaiting(t, nil)
}

func TestWaitingChangesAcrossRestarts(t *testing.T) {
	t.Parallel()
	playWaiting(t, InDir(t.TempDir()))
}

func TestWaitingChangesOnMySQL(t *testing.T) {
	t.Parallel()
	playWaiting(t, OnMySQL(mariadbtest.Shared(t).Database(t)))
}

func TestWaitingChangesOnPostgres(t *testing.T) {
	t.Parallel()
	playWaiting(t, OnDatabase(postgrestest.Shared(t).Database(t)))
}

// TestWaitingChangesAcrossLeaders stops the leader when the last schedules become due. A follower takes the steps.
func TestWaitingChangesAcrossLeaders(t *testing.T) {
	t.Parallel()
	w := newWaitingWorld(t)
	c := Cluster(t, 3, OnClock(w.now), AdminPassword(loginPassword))
	leader := c.Leader()
	w.s = c.Nodes[(leader+1)%3]
	w.play(func(round int) {
		if round == w.lastRound {
			succeed(t, c.Nodes[leader].Stop())
		}
	})
}

func TestAuthorIsNotifiedOfAChangeThatWontGoOut(t *testing.T) {
	t.Parallel()
	now, h := clock.NewFixed(time.Date(2027, 1, 8, 12, 47, 0, 0, time.UTC)), newHook(t)
	s := Start(t, OnClock(now), AdminPassword(loginPassword), NotifyInterval(200*time.Millisecond))
	s.waitAdmin(t)
	target := notify.Target{Name: "ops", Kind: notify.Webhook, Events: []notify.Type{notify.ApprovalDecided}, Language: "en"}
	succeed(t, onlyError(s.Notify().Save(t.Context(), journal.Actor{}, target, notify.Secrets{URL: h.URL}, true)))
	wantComment := func(text string) {
		t.Helper()
		await.Until(t, func() error {
			h.mu.Lock()
			defer h.mu.Unlock()
			if got := fmt.Sprintf("%+v", h.got); !strings.Contains(got, text) {
				return fmt.Errorf("the target got %s, want %q", got, text)
			}
			return nil
		})
	}
	k := config.Key{Namespace: "public", Group: "g", DataID: "a"}
	s.mustPublish(t, k.DataID, "first")
	s.Propose(t, "nacos", ops.NewRequest{Changes: changeTo(k, "requested")})
	s.Propose(t, "nacos", ops.NewRequest{Changes: changeTo(k, "scheduled"), Direct: true, PublishMs: now.Now().Add(time.Hour).UnixMilli()})
	s.mustPublish(t, k.DataID, "second")
	wantComment("The change that nacos requested can't be published: it is stale.")
	wantComment("The change that nacos scheduled for 2027-01-08 13:47 UTC can't be published: it is stale.")
	now.Add(time.Hour)
	wantComment("The change that nacos scheduled for 2027-01-08 13:47 UTC was not published")
}

// playWaiting plays the sequences on one server. With a storage, the server restarts after each step.
func playWaiting(t *testing.T, storage Option) {
	w := newWaitingWorld(t)
	opts := []Option{OnClock(w.now), AdminPassword(loginPassword)}
	if storage != nil {
		opts = append(opts, storage)
	}
	startServer := func() {
		w.now.isReal.Store(true)
		defer w.now.isReal.Store(false)
		w.s = Start(t, opts...)
	}
	startServer()
	w.play(func(int) {
		if storage != nil {
			succeed(t, w.s.Stop())
			startServer()
		}
	})
}

// waitingWorld plays each sequence on a file of its own. All take one step per round, so that they share the clock and the restarts.
// In the last round, all requests are approved and become due.
type waitingWorld struct {
	t         *testing.T
	s         *Server
	now       *waitingClock
	start     time.Time
	lastRound int
	runs      []*waitingRun
}

type waitingRun struct {
	*waitingFile
	key   config.Key
	steps []waitingStep
}

const waitingRound = time.Minute

// waitingClock stands still in the future. It shows the real time while a server starts, which compares it with its database's.
type waitingClock struct {
	*clock.Fixed
	isReal atomic.Bool
}

func (c *waitingClock) Now() time.Time {
	if c.isReal.Load() {
		return time.Now()
	}
	return c.Fixed.Now()
}

func newWaitingWorld(t *testing.T) *waitingWorld {
	length := *waitingLength
	w := &waitingWorld{t: t, start: time.Now().Truncate(time.Hour).Add(2 * time.Hour), lastRound: length}
	w.now = &waitingClock{Fixed: clock.NewFixed(w.start)}
	for _, steps := range waitingSequences(length) {
		key := config.Key{Namespace: "public", Group: "g", DataID: nameOfSequence(steps)}
		steps = slices.Concat(steps, slices.Repeat([]waitingStep{stepNone}, length-len(steps)), []waitingStep{stepApprove})
		w.runs = append(w.runs, &waitingRun{waitingFile: newWaitingFile(), key: key, steps: steps})
	}
	t.Logf("%d sequences", len(w.runs))
	return w
}

func (w *waitingWorld) as(user string) ops.Caller {
	return w.s.Ops().CallerOf(w.s.Users().User(user), ops.Origin{})
}

// play calls `interrupt` in each round after the steps, and before the schedules become due.
func (w *waitingWorld) play(interrupt func(round int)) {
	w.s.waitAdmin(w.t)
	for _, user := range []string{"anna", "ben", "carl"} {
		succeed(w.t, w.s.Users().Accounts.AddUser(w.t.Context(), auth.Actor{User: "nacos"}, user, loginPassword, auth.RoleAdmin))
	}
	for _, r := range w.runs {
		succeed(w.t, w.write(r.change(r.published, false)))
	}
	for round := range w.lastRound + 1 {
		for _, r := range w.runs {
			if err := w.take(r, round); err != nil {
				w.t.Fatalf("%s, step %d: %v", r.key.DataID, round+1, err)
			}
		}
		w.check(fmt.Sprint("after step ", round+1))
		interrupt(round)
		w.now.Add(waitingRound)
		for _, r := range w.runs {
			r.endRound(round)
			r.noteTrouble()
		}
		w.check(fmt.Sprint("at the end of round ", round+1))
	}
}

func (r *waitingRun) change(v keyValues, forCanary bool) ops.Change {
	ch := ops.Change{PublishRequest: config.PublishRequest{Key: r.key, Content: []byte(v.text())}}
	ch.Type = "yaml"
	ch.Give(config.FieldDesc, r.description)
	if forCanary {
		ch.Gray = &config.GrayTarget{Name: canary.GrayBeta, Rule: canary.BetaRule("10.0.0.1")}
	}
	return ch
}

func (w *waitingWorld) write(ch ops.Change) error {
	return onlyError(w.s.Ops().Configs.Write(w.t.Context(), w.as("carl"), ch))
}

// take makes the step of a round in the model and on the server.
func (w *waitingWorld) take(r *waitingRun, round int) error {
	ctx, requests, step := w.t.Context(), w.s.Ops().Requests, r.steps[round]
	if step == stepApprove {
		defer r.noteTrouble()
		for _, c := range r.changes {
			if err := w.approve(r, c, round); err != nil {
				return fmt.Errorf("request %d: %w", c.id, err)
			}
		}
		return nil
	}
	dueRound := w.lastRound
	if i := slices.Index(r.steps[round:], stepDue); i >= 0 {
		dueRound = round + i
	}
	r.take(step, round, dueRound)
	switch step {
	case stepRequest, stepSchedule:
		c := r.newest()
		due := w.start.Add(time.Duration(dueRound)*waitingRound + waitingRound/2)
		opened, err := requests.Open(ctx, w.as("anna"), ops.NewRequest{
			Namespace: r.key.Namespace, PublishMs: due.UnixMilli(), Direct: c.isDirect, Changes: []ops.Change{r.change(c.want, c.forCanary)},
		})
		if err == nil {
			c.id = opened.ID
		}
		return err
	case stepEdit:
		return requests.Resolve(ctx, w.as("anna"), r.newest().id, r.change(r.newest().want, false))
	case stepSameKey, stepOtherKey:
		return w.write(r.change(r.published, false))
	case stepStartCanary:
		return w.write(r.change(r.canary, true))
	case stepStopCanary:
		return w.write(ops.Removal(r.key, canary.GrayBeta, config.Note{}))
	}
	return nil
}

// approve has ben read and approve an open request. The approval of a stale one must fail.
func (w *waitingWorld) approve(r *waitingRun, c *waitingChange, round int) error {
	if c.status != review.Open {
		return nil
	}
	ctx, requests, ben := w.t.Context(), w.s.Ops().Requests, w.as("ben")
	shown, err := requests.Proposals(ctx, ben, c.id, 0, false)
	if err != nil {
		return err
	}
	_, err = requests.Act(ctx, ben, c.id, review.Action{Name: review.ActApprove, Updates: w.s.Requests().Get(c.id).Updates})
	if r.isStale(c) {
		if fault.CodeOf(err) != config.CodeCAS {
			return fmt.Errorf("approving a stale request returned %w, want a conflict", err)
		}
		return nil
	}
	p, result := shown[0], r.published.with(c.base.changesTo(c.want)).text()
	if string(p.Old) != r.published.text() || string(p.New) != result {
		return fmt.Errorf("the approver saw %q → %q, want %q → %q", p.Old, p.New, r.published.text(), result)
	}
	if c.forCanary && r.canary != nil && (p.OfCanary == nil || string(p.OfCanary.Old) != r.canary.text()) {
		return fmt.Errorf("the approver saw the canary as %q, want %q", p.OfCanary, r.canary.text())
	}
	if r.approve(c, round); err == nil && c.status == review.Published {
		_, err = requests.Act(ctx, ben, c.id, review.Action{Name: ops.ActPublish})
	}
	return err
}

// check waits until the leader has done its work, and the server agrees with the model on all files.
func (w *waitingWorld) check(when string) {
	w.t.Helper()
	left := slices.Clone(w.runs)
	await.Until(w.t, func() error {
		for ; len(left) > 0; left = left[1:] {
			if err := w.compare(left[0]); err != nil {
				return fmt.Errorf("%s, %s: %w", left[0].key.DataID, when, err)
			}
		}
		return nil
	})
}

func (w *waitingWorld) compare(r *waitingRun) error {
	it := w.s.Configs().Item(r.key)
	if got, desc := string(it.Formal.Content), it.Formal.Get(config.FieldDesc); got != r.published.text() || desc != r.description {
		return fmt.Errorf("clients get %q with the description %q, want %q and %q", got, desc, r.published.text(), r.description)
	}
	if g := it.Gray(canary.GrayBeta); (g == nil) != (r.canary == nil) || g != nil && string(g.Content) != r.canary.text() {
		return fmt.Errorf("the canary is %+v, want %v", g, r.canary)
	}
	for i, c := range r.changes {
		got := w.s.Requests().Get(c.id)
		isStale, wantStale := w.s.Ops().Requests.IsStale(got), !c.status.IsClosed() && r.isStale(c)
		switch {
		case got.Status != c.status || isStale != wantStale:
			return fmt.Errorf("request %d is %s (stale: %t), want %s (stale: %t)", c.id, got.Status, isStale, c.status, wantStale)
		case r.inTrouble(i) && !strings.Contains(got.BlockedNotice(), "can't be published"):
			return errors.New("the server doesn't say that a change won't go out")
		case !c.wasInTrouble && len(got.Comments) > 0:
			return fmt.Errorf("request %d has the comments %v, want none", c.id, got.Comments)
		}
	}
	return nil
}
