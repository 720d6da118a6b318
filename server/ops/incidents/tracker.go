package incidents

import (
	"cmp"
	"slices"
	"time"

	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/domain/timeline"
)

// An incident starts when at least half of a service's usual instances fail within health.FailureWindow, and stay failed for
// health.FailAfter. During health.ReconnectTime after a node has started, missing instances don't start an incident; only failed health
// checks do.
const (
	// It ends at recoveredPercent of the earlier number.
	recoveredPercent = 90
	// The usual number is the median of the last usualWindow.
	usualWindow = 20 * time.Minute
	// arrivalGap is the longest time between two instances of a service that is starting.
	arrivalGap = 15 * time.Second
	// A single instance that ends within jobTime is a job, unless its configuration changed.
	jobTime = 45 * time.Second
	// An incident within relapseWindow of the last one must stay recovered that long, so that flapping is one incident.
	relapseWindow = 10 * time.Minute
	// An incident expires if the remaining instances work for stableTime, and otherwise after abandonedTime.
	stableTime    = 30 * time.Minute
	abandonedTime = 24 * time.Hour
	// maxLevels limits tracker.levels.
	maxLevels = 200
)

// tracker follows the health of one service.
type tracker struct {
	// delay, if not 0, overrides how long a failure must last to become an incident; see RecorderConfig.Delay.
	delay time.Duration
	// serving is the number of healthy instances in the registry, of which `failing` fail a check.
	serving, failing int
	// levels are the values of serving within usualWindow.
	levels []step
	// lost are the instances that failed recently, and left those that left in order, unless they were replaced.
	lost, left steps
	// roseMs and movedMs are when the healthy instances last became more, and last changed.
	roseMs, movedMs int64
	// doubtedMs is the last time that an incident was kept open because too few of the listed instances were known to be alive.
	doubtedMs int64
	// changedMs is when one of its configurations last changed, as far as the leader has looked.
	changedMs int64

	// loss is a loss that isn't stored as an incident, nil for none. It is confirmed once it has lasted long enough.
	loss      *timeline.Incident
	confirmed bool
	low       int // lowest number of healthy instances since the last batch
	// startedMs and endedMs are the latest start and end of its stored incidents.
	startedMs, endedMs int64

	runs runs

	// examination is nil on a follower.
	*examination
}

type step struct {
	atMs int64
	n    int
}

// steps are numbers of instances, oldest first.
type steps []step

func (s steps) sum() (n int) {
	for _, x := range s {
		n += x.n
	}
	return n
}

func (s *steps) add(atMs int64, n int) {
	if n > 0 {
		*s = append(*s, step{atMs, n})
	}
}

// take removes up to n instances, and returns the rest of n.
func (s *steps) take(n int) int {
	for n > 0 && len(*s) > 0 {
		first := &(*s)[0]
		taken := min(n, first.n)
		first.n -= taken
		n -= taken
		if first.n == 0 {
			*s = (*s)[1:]
		}
	}
	return n
}

func (s *steps) forget(untilMs int64) {
	*s = slices.DeleteFunc(*s, func(x step) bool { return x.atMs <= untilMs })
}

func (t *tracker) healthy() int { return t.serving - t.failing }

// change records new numbers of instances. `left` healthy instances have left in order.
func (t *tracker) change(nowMs int64, serving, failing, left int) {
	gained := serving - failing - t.healthy() + left
	if serving > t.serving && t.isStarting(nowMs) {
		t.levels = t.levels[:len(t.levels)-1]
	}
	if serving != t.serving {
		t.levels = append(t.levels[max(len(t.levels)-maxLevels, 0):], step{nowMs, serving})
	}
	if gained != left {
		t.movedMs = nowMs
	}
	if gained > left {
		t.roseMs = nowMs
	}
	t.serving = serving
	t.failing = failing
	t.low = min(t.low, t.healthy())
	t.left.add(nowMs, left)
	t.lost.add(nowMs, -gained)
	t.left.take(t.lost.take(gained))
}

// dropLosses subtracts up to n from the number of instances that were recorded as lost at nowMs. It is used for instances
// that an incident has already counted, so that they don't start a second incident.
func (t *tracker) dropLosses(nowMs int64, n int) {
	last := len(t.lost) - 1
	if last < 0 || t.lost[last].atMs != nowMs {
		return
	}
	rest := t.lost[last].n - n
	t.lost = t.lost[:last]
	t.lost.add(nowMs, rest)
}

// isStarting reports whether the first instances are still arriving, so that their number was never usual.
func (t *tracker) isStarting(nowMs int64) bool {
	last := len(t.levels) - 1
	isFirst := last == 0 || last > 0 && t.levels[last-1].n == 0
	return isFirst && nowMs-t.levels[last].atMs < arrivalGap.Milliseconds()
}

// usual returns the median number of instances while the service had any, before its current losses.
func (t *tracker) usual(nowMs int64) int {
	untilMs := nowMs
	if len(t.lost) > 0 {
		untilMs = t.lost[0].atMs
	}
	type period struct {
		n  int
		ms int64
	}
	var periods []period
	var totalMs int64
	for _, l := range slices.Backward(t.levels) {
		fromMs := max(l.atMs, nowMs-usualWindow.Milliseconds())
		if l.n > 0 && fromMs < untilMs {
			periods = append(periods, period{l.n, untilMs - fromMs})
			totalMs += untilMs - fromMs
		}
		untilMs = min(untilMs, fromMs)
	}
	slices.SortFunc(periods, func(a, b period) int { return cmp.Compare(a.n, b.n) })
	for _, p := range periods {
		totalMs -= 2 * p.ms
		if totalMs <= 0 {
			return p.n
		}
	}
	return t.healthy() + t.lost.sum()
}

// expected returns how many instances would be healthy without the recent failures. A surge doesn't raise it, because many
// applications don't deregister when a deployment stops them.
func (t *tracker) expected(nowMs int64) int {
	if len(t.lost) == 0 || t.wasJob() {
		return t.healthy()
	}
	return min(t.healthy()+t.lost.sum(), max(t.usual(nowMs), t.serving))
}

func (t *tracker) wasJob() bool {
	if len(t.levels) < 2 || t.serving > 0 || t.startedMs != 0 {
		return false
	}
	for i, l := range t.levels[:len(t.levels)-1] {
		if l.n > 1 || l.n == 1 && t.levels[i+1].atMs-l.atMs >= jobTime.Milliseconds() {
			return false
		}
	}
	return t.changedMs < t.levels[len(t.levels)-2].atMs
}

// check applies the definition of an incident.
func (t *tracker) check(nowMs int64, k naming.Key) {
	for len(t.levels) > 1 && nowMs-t.levels[1].atMs > usualWindow.Milliseconds() {
		t.levels = t.levels[1:]
	}
	if t.loss == nil {
		t.lost.forget(nowMs - health.FailureWindow.Milliseconds())
	}
	t.left.forget(nowMs - relapseWindow.Milliseconds())
	expected := t.expected(nowMs)
	halved := expected > t.healthy() && 2*t.healthy()+t.leftSinceLoss() <= expected
	switch {
	case t.confirmed:
	case !halved:
		t.loss = nil
		return
	case t.loss == nil:
		t.loss = &timeline.Incident{Key: k, StartMs: t.lost[len(t.lost)-1].atMs, Before: expected}
	}
	if t.failing > 0 {
		t.loss.Cause = timeline.FailedChecks // they may pass again before the incident is stored
	}
	t.loss.Lost = max(t.loss.Lost, t.loss.Before-t.healthy())
	t.confirmed = t.confirmed || nowMs-t.loss.StartMs >= cmp.Or(t.delay, health.FailAfter).Milliseconds()
}

// leftSinceLoss counts the instances that left in order with or after the latest loss. They don't make it a larger share.
func (t *tracker) leftSinceLoss() (n int) {
	for _, x := range t.left {
		if x.atMs >= t.lost[len(t.lost)-1].atMs {
			n += x.n
		}
	}
	return n
}

// blameDepartures counts the instances that left in order as lost, because something shows that they didn't mean to.
func (t *tracker) blameDepartures() {
	t.runs.failed = keepLatest(append(t.runs.failed, t.runs.withdrawn[max(len(t.runs.withdrawn)-t.left.sum(), 0):]...))
	t.runs.withdrawn = nil
	t.lost = append(t.lost, t.left...)
	t.left = nil
	slices.SortFunc(t.lost, func(a, b step) int { return cmp.Compare(a.atMs, b.atMs) })
}

// settle drops the losses up to a time, so that they don't start an incident.
func (t *tracker) settle(untilMs int64) {
	t.lost.forget(untilMs)
	t.left.forget(untilMs)
	if t.loss != nil && t.loss.StartMs <= untilMs {
		t.loss = nil
		t.confirmed = false
	}
}

// noteStored settles the losses that a stored incident covers.
func (t *tracker) noteStored(nowMs int64, i *timeline.Incident) {
	if i.StartMs > t.startedMs {
		t.startedMs = i.StartMs
		t.settle(cmp.Or(i.EndMs, nowMs))
	}
	if i.EndMs > t.endedMs {
		t.endedMs = i.EndMs
		t.levels = []step{{i.EndMs, max(t.serving, t.healthy()+t.lost.sum())}, {nowMs, t.serving}} // the outage was not usual
	}
}

// isNew reports whether the loss of instances `next` is a separate outage, rather than a fluctuation within the incident that is already
// open.
func (t *tracker) isNew(open, next *timeline.Incident) bool {
	// Two failures that begin within health.FailureWindow are one incident, unless the second is blamed on another change
	// that was made after the first began.
	if next.StartMs-open.StartMs < health.FailureWindow.Milliseconds() {
		return next.Blame != nil && next.Blame.AtMs > open.StartMs && !next.SharesCause(open)
	}
	deeper := t.loss.Before-t.loss.Lost < open.Before-open.Lost
	changed := t.changedMs > max(open.StartMs, t.roseMs) && t.changedMs <= t.loss.StartMs
	wasSteady := t.loss.StartMs-t.roseMs >= health.StartupTime.Milliseconds()
	return deeper || changed || wasSteady && !t.isRelapse(open)
}

// shownStart returns the start time to store for a new incident. That is normally loss.StartMs. But if the first instance
// began to fail its health checks up to promptTime earlier, it returns that earlier time, because the console has already
// shown it as the failure's start. The earlier time isn't used if, since then, a suspected change was made or another
// incident has started or ended.
func (t *tracker) shownStart(loss *timeline.Incident) int64 {
	firstMs, n := t.firstFailingCheck()
	isSameFailure := n > 0 && firstMs > max(t.startedMs, t.endedMs) && loss.StartMs-firstMs <= promptTime.Milliseconds()
	if !isSameFailure || slices.ContainsFunc(loss.AllSuspects(), func(s health.Blame) bool { return s.AtMs > firstMs }) {
		return loss.StartMs
	}
	return min(firstMs, loss.StartMs)
}

// isRelapse reports whether an incident began soon after the last one had ended, without a change since.
func (t *tracker) isRelapse(i *timeline.Incident) bool {
	pauseMs := i.StartMs - t.endedMs
	return t.endedMs != 0 && pauseMs >= 0 && pauseMs < relapseWindow.Milliseconds() && t.changedMs < t.endedMs
}

// hasRecovered reports whether enough instances are listed as healthy to end an incident. It includes instances whose clients no node is in
// contact with, so check isInDoubt before ending the incident.
func (t *tracker) hasRecovered(i *timeline.Incident) bool {
	return isRecovery(t.healthy(), i)
}

// isInDoubt reports whether a recovery can't be confirmed: some listed instances have no contact with any node, and the `confirmed`
// instances, which are known to be alive, are too few to end the incident.
func (t *tracker) isInDoubt(i *timeline.Incident, confirmed int) bool {
	return confirmed < t.serving && !isRecovery(confirmed-t.failing, i)
}

func isRecovery(healthy int, i *timeline.Incident) bool {
	return 100*healthy >= recoveredPercent*i.Before
}

// end ends an open incident if it is over. sinceMs is when this node began to observe the services. `confirmed` is the number of serving
// instances that are known to be alive.
func (t *tracker) end(nowMs, sinceMs int64, i *timeline.Incident, confirmed int) {
	stableMs := nowMs - max(t.movedMs, sinceMs, i.StartMs)
	isAbandoned := nowMs-i.StartMs >= abandonedTime.Milliseconds()
	inDoubt := t.isInDoubt(i, confirmed)
	switch {
	case inDoubt && !isAbandoned:
		t.doubtedMs = nowMs
	case t.examination != nil && t.undecided && !isAbandoned:
	case t.hasRecovered(i) && !inDoubt:
		if !t.isRelapse(i) || nowMs-t.roseMs >= relapseWindow.Milliseconds() {
			i.EndMs = max(t.roseMs, t.doubtedMs, i.StartMs)
		}
	case t.serving > 0 && t.failing == 0 && stableMs >= stableTime.Milliseconds(), isAbandoned:
		i.EndMs = nowMs
		i.Expired = true
	}
}

// isIdle reports whether the service is gone, and nothing about it needs to be remembered.
func (t *tracker) isIdle(nowMs int64) bool {
	return t.serving == 0 && t.loss == nil && nowMs-t.movedMs > relapseWindow.Milliseconds()
}
