package health

import (
	"math"
	"slices"
	"time"
)

// Signal is a symptom that a comparison of canary clients with other clients can find, such as more 5xx responses. The
// values are stored with rollouts, so they must not change.
type Signal string

// These are the symptoms that a comparison of canary clients with the control group can find.
const (
	ServerErrors   Signal = "serverErrors"
	LoggedErrors   Signal = "loggedErrors"
	ClientErrors   Signal = "clientErrors"
	Slower         Signal = "slower"
	Redirects      Signal = "redirects"
	LoggedWarnings Signal = "loggedWarnings"
	// Hanging means that open requests pile up.
	Hanging Signal = "hanging"
	// KeepsLogging means that a client logs errors at regular intervals, as it does when it can't apply a new
	// configuration. The Java SDK retries every 5 seconds and logs one error each time, which is too little to raise the
	// error rate of a busy application.
	KeepsLogging Signal = "keepsLogging"
	// ControlFails means that the baseline for the canary, usually the clients without the change, is failing itself, so
	// the comparison can't show that the change is safe.
	ControlFails Signal = "controlFails"
)

// measured lists the signals that are judged by comparing a rate per request, such as the share of 5xx responses.
var measured = []Signal{ServerErrors, LoggedErrors, ClientErrors, Slower, Redirects, LoggedWarnings}

// mayBeIntended reports whether the signal can be an intended effect of a change. For example, a stricter rate limit causes
// more 4xx responses on purpose.
func (s Signal) mayBeIntended() bool {
	return slices.Contains([]Signal{ClientErrors, Slower, Redirects, LoggedWarnings}, s)
}

// isUsualAfterStart reports whether the signal is normal for a process that has just started. Such a process is slow while
// it warms up, and its open requests grow as clients open long-lived streams.
func (s Signal) isUsualAfterStart() bool {
	return slices.Contains([]Signal{Slower, Hanging, KeepsLogging, LoggedWarnings}, s)
}

// isShare reports whether the signal's rate is a fraction of all responses, such as the share of 5xx, and so can't exceed 100%.
func (s Signal) isShare() bool { return s == ServerErrors || s == ClientErrors || s == Redirects }

// Gap names an aspect that the comparison of a canary could not test, such as response times. The values are stored with
// rollouts, so they must not change.
type Gap string

// These are the aspects that a comparison can leave untested. Wording.Gaps has the sentence that explains each to users.
const (
	GapEndpoints Gap = "endpoints"
	GapBefore    Gap = "before"
	GapBurst     Gap = "burst"
	GapTimes     Gap = "times"
	GapSlowBurst Gap = "slowBurst"
	GapHanging   Gap = "hanging"
	GapBacklog   Gap = "backlog"
	GapCold      Gap = "cold"
	GapLate      Gap = "late"
)

// Outcome is the verdict of comparing canary clients with the control group. The values are stored with rollouts, so they
// must not change.
type Outcome string

// These are the possible verdicts of comparing canary clients with the control group.
const (
	Passed   Outcome = "passed"
	Untested Outcome = "untested"
	// Accepted means that errors were found, but a user has accepted them by resuming the rollout. This outcome doesn't
	// count as a passed test.
	Accepted Outcome = "accepted"
	Doubtful Outcome = "doubtful"
	Worse    Outcome = "worse"
)

// Slot is the interval between two readings of the metrics. It has the requests and errors that the canary and the control
// group counted in that interval.
type Slot struct {
	At              time.Time
	Canary, Control Counts
}

// Process has the counters of one application process in the canary or in the control group.
type Process struct {
	// Before has the earlier counters of the process, for comparison. Before.Total was read at the start of the rollout
	// step. Before.Recent and Before.Streak date from before the process received the change. Before is zero if the
	// earlier counters are unknown.
	Before Reading
	Step   Counts
}

func sumBefore(group []Process) (sum Reading) {
	for i := range group {
		sum.Total = sum.Total.Plus(group[i].Before.Total)
		sum.Recent = sum.Recent.Plus(group[i].Before.Recent)
	}
	return sum
}

// Sample has the requests and errors that the processes of one application counted during one step of a rollout.
type Sample struct {
	Slots           []Slot
	Canary, Control []Process
	// Capped means that a canary process has reached its limit of URIs in metrics, so the requests to some endpoints
	// aren't counted. LacksOpen means that a canary process doesn't report how many requests are in progress.
	Capped, LacksOpen bool
	// NoControl means that there is no control group. The canary is then compared with its own counts from just before the change.
	NoControl bool
	// ControlUnread means that there is a control group, but its metrics have not arrived. The control group may therefore
	// have the same errors as the canary.
	ControlUnread bool
	// Late means that some canary clients already had the change before this rollout step. Cold means that all canary
	// processes have just started.
	Late, Cold bool
	// Accepted has the doubtful results after which a user resumed the rollout.
	Accepted []Comparison
}

// Comparison is the result of Compare. It is immutable.
type Comparison struct {
	Outcome Outcome `json:"outcome"`
	// Signals lists the symptoms that led to the outcome. For the outcomes Passed and Accepted, it lists the symptoms that
	// a user has accepted.
	Signals []Signal `json:"signals,omitzero"`
	Canary  Counts   `json:"canary,omitzero"`
	Control Counts   `json:"control,omitzero"`
	// Before means that there is no control group, so the field Control has the canary's own counts from before the change.
	Before bool `json:"before,omitzero"`
	// Gaps lists what the comparison could not test. It is only set for the outcomes Passed and Untested.
	Gaps []Gap `json:"gaps,omitzero"`
	// Urgent means that a symptom, such as more 5xx responses, is statistically proven, so a rollout can act on the
	// outcome Doubtful before its step ends. Slower responses and warnings are never urgent. Open means that the outcome
	// is Doubtful, but that every symptom may still turn out to be a short burst in the next readings of the metrics.
	Urgent bool `json:"-"`
	Open   bool `json:"-"`
}

// Compare judges the canary clients of an application against its control group.
func Compare(s Sample) Comparison {
	c := s.sums()
	var worse, doubts, accepted []Signal
	c.Open = true
	for _, signal := range append(slices.Clip(measured), Hanging, KeepsLogging, ControlFails) {
		found := s.strength(signal, c)
		isFailure := found == proven && !signal.mayBeIntended()
		switch {
		case found == absent:
		case s.accepts(signal, c.Canary):
			accepted = append(accepted, signal)
		case isFailure && s.isNew(signal, c.Control) && s.isOnlyInCanary(signal, c) && s.isSteady(signal, c.Canary):
			worse = append(worse, signal)
		default:
			doubts = append(doubts, signal)
			// Slow responses and warnings may end by themselves, for example once a cache has filled, so they are never urgent.
			mayPass := signal == Slower || signal == LoggedWarnings
			c.Urgent = c.Urgent || found == proven && !mayPass
			c.Open = c.Open && found == emerging
		}
	}
	switch {
	case worse != nil:
		c.Outcome, c.Signals = Worse, worse
	case doubts != nil:
		c.Outcome, c.Signals = Doubtful, doubts
	case slices.ContainsFunc(accepted, func(s Signal) bool { return !s.mayBeIntended() }):
		c.Outcome, c.Signals = Accepted, accepted
	default:
		c.Signals = accepted
		c.Outcome, c.Gaps = s.coverage(c)
	}
	c.Open = c.Open && c.Outcome == Doubtful
	return c
}

func (s Sample) sums() (c Comparison) {
	for _, slot := range s.Slots {
		c.Canary = c.Canary.Plus(slot.Canary)
		c.Control = c.Control.Plus(slot.Control)
	}
	if s.NoControl {
		c.Control = sumBefore(s.Canary).Recent
		c.Before = true
	}
	return c
}

// coverage decides between Passed and Untested for a comparison that has found no new symptom. It also returns the aspects
// that the comparison could not test.
func (s Sample) coverage(c Comparison) (_ Outcome, gaps []Gap) {
	// Without a control group, the canary is compared with its own responses from just before the change. If there were
	// too few of those, the canary can still pass, provided that it has no 5xx, has few 4xx and redirects, and served at
	// least MinRequests requests in total before this rollout step.
	hasFewOthers := max(c.Canary.Rate(ClientErrors), c.Canary.Rate(Redirects)) < largeRise
	isClean := c.Canary.Of(ServerErrors) == 0 && hasFewOthers && sumBefore(s.Canary).Total.IsEnough()
	switch {
	case s.Capped:
		return Untested, []Gap{GapEndpoints}
	case !c.Canary.IsEnough(), !c.Control.IsEnough() && !s.NoControl:
		return Untested, nil
	case !c.Control.IsEnough() && !isClean:
		return Untested, []Gap{GapBefore}
	}
	isUnexplained := func(signal Signal) bool {
		// A rise that chance could explain doesn't show that the change is safe either. A single error is ignored.
		isRepeated := c.Canary.Of(signal) > 1 && c.Control.IsEnough()
		isSignificant := signal.chance(c.Canary, c.Control, 1) <= likely
		isHigher := signal.exceeds(c.Canary, c.Control) && (isRepeated || isSignificant)
		return isHigher && !s.wasUneven(signal, c) && !slices.Contains(c.Signals, signal)
	}
	if slices.ContainsFunc([]Signal{ServerErrors, LoggedErrors, ClientErrors}, isUnexplained) {
		gaps = append(gaps, GapBurst)
	}
	switch {
	case s.Cold:
		return Passed, append(gaps, GapCold)
	case !c.Control.IsEnough(), c.Canary.TimeMs == 0:
		gaps = append(gaps, GapTimes)
	case c.Canary.Open >= minBacklog && c.Canary.Rate(Hanging) >= largeRise:
		// With many open requests, the mean response time proves nothing, because it covers only the requests that have ended.
		gaps = append(gaps, GapBacklog)
	case isUnexplained(Slower):
		gaps = append(gaps, GapSlowBurst)
	}
	if s.LacksOpen {
		gaps = append(gaps, GapHanging)
	}
	return Passed, gaps
}

// isNew reports whether most of the canary's errors come from processes that had no such errors before the change, or that
// have only just started.
func (s Sample) isNew(signal Signal, control Counts) bool {
	var all, fresh int64
	for _, p := range s.Canary {
		all += p.Step.Of(signal)
		hasNoPast := s.Cold && p.Before == Reading{}
		if hasNoPast || p.wasFreeOf(signal, control) {
			fresh += p.Step.Of(signal)
		}
	}
	return 2*fresh > all
}

// wasFreeOf reports whether the counters show that the process didn't have errors of the kind `signal` before the change.
// For example, it served so many requests without an error that the current error rate can't have applied then.
func (p Process) wasFreeOf(signal Signal, control Counts) bool {
	rate, recent := p.Step.Rate(signal), p.Before.Recent
	neverHadAny := p.Before.Total != Counts{} && p.Before.Total.Of(signal) == 0
	hadLongStreak := math.Exp(-rate*float64(p.Before.Streak.without(signal))) <= certain
	hadFarFewer := rarerFactor*recent.Rate(signal) < rate && signal.chance(p.Step, recent, 1) <= certain
	// A low earlier error rate isn't enough: errors that began seconds before the change also give a low average. The
	// earlier rate must therefore also be at most twice the control group's rate.
	wasLikeOthers := recent.Rate(signal) <= factor*control.Rate(signal)
	return neverHadAny || hadLongStreak || hadFarFewer && wasLikeOthers
}

// isOnlyInCanary reports whether every process of the control group has far fewer errors of the kind `signal` than the
// canary. It returns false while the control group's metrics are missing. Without a control group, a failing dependency
// could be the cause, so the result is true only if the errors began right after the change.
func (s Sample) isOnlyInCanary(signal Signal, c Comparison) bool {
	hasThem := func(p Process) bool { return rarerFactor*p.Step.Rate(signal) >= c.Canary.Rate(signal) }
	if s.ControlUnread || slices.ContainsFunc(s.Control, hasThem) {
		return false
	}
	var first Counts
	for _, slot := range s.Slots[:min(len(s.Slots), minSlots)] {
		first = first.Plus(slot.Canary)
	}
	cameWithChange := !s.Late && signal.exceeds(first, c.Control)
	return !s.NoControl || cameWithChange
}

// isSteady reports whether the canary's errors have continued through the last minSlots measuring intervals that had
// traffic. This tells a lasting failure from several short bursts, between which the errors clearly stop.
func (s Sample) isSteady(signal Signal, canary Counts) bool {
	busy := slices.DeleteFunc(slices.Clone(s.Slots), func(slot Slot) bool { return slot.Canary.Requests <= 0 })
	hasStopped := func(slot Slot) bool {
		return rarerFactor*slot.Canary.Rate(signal) < canary.Rate(signal) && signal.chance(canary, slot.Canary, 1) <= certain
	}
	return !slices.ContainsFunc(busy[max(len(busy)-minSlots, 0):], hasStopped)
}

// accepts reports whether a user has already accepted a signal by resuming the rollout, and the signal's rate hasn't risen
// notably since then.
func (s Sample) accepts(signal Signal, canary Counts) bool {
	return slices.ContainsFunc(s.Accepted, func(shown Comparison) bool {
		// A stored comparison can lack some counts, so the rate that the user accepted can be unknown.
		// The signal then stays accepted, however high its rate is.
		isRate := slices.Contains(measured, signal) && shown.Canary.Of(signal) > 0
		return slices.Contains(shown.Signals, signal) && !(isRate && signal.exceeds(canary, shown.Canary))
	})
}

// ErrorsPassed reports whether the comparison has passed, and its errors are not inconclusive.
func (c Comparison) ErrorsPassed() bool {
	return c.Outcome == Passed && !slices.Contains(c.Gaps, GapBurst)
}

// IsOnlyAboutControl reports whether the comparison has found failures of the control group, and nothing that is worse in the canary.
func (c Comparison) IsOnlyAboutControl() bool {
	return !c.Before && slices.Equal(c.Signals, []Signal{ControlFails})
}

// Implicates reports whether a single process, with the counts `own`, shows one of the symptoms that the comparison found
// in the canary as a whole.
func (c Comparison) Implicates(own Counts) bool {
	return slices.ContainsFunc(c.Signals, func(s Signal) bool { return s != ControlFails && s.exceeds(own, c.Control) })
}

// Persists checks whether a process still shows the symptoms that the comparison found. It returns Down if the counts in
// `later` show them, Up if the symptoms are gone, and Unusable if there were too few requests to tell.
func (c Comparison) Persists(later Counts) Answer {
	// `telling` is the number of errors that must be expected before their absence shows a recovery. For example, if 10%
	// of the canary's requests failed, a process is judged after 80 requests. A lasting failure is then missed by chance
	// in only about 1 of 100 cases.
	const telling = 8
	answer := Up
	for _, s := range c.Signals {
		isKnown := c.Canary.Rate(s)*float64(later.Requests) >= telling
		goesOn := later.Rate(s) > (c.Canary.Rate(s)+2*c.Control.Rate(s))/3
		switch s {
		case ControlFails:
			continue
		case KeepsLogging:
			goesOn = later.Errors >= 3
			isKnown = goesOn || later.Errors == 0
		case Hanging:
			goesOn = later.Open >= minBacklog
			isKnown = isKnown || goesOn
		case Slower:
			isKnown = later.IsEnough()
		}
		if !isKnown {
			answer = Unusable
		} else if goesOn {
			return Down
		}
	}
	return answer
}
