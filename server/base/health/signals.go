package health

import (
	"math"
	"time"
)

const (
	// factor defines a rise: the canary's rate, such as its share of 5xx, must be more than `factor` times the
	// baseline's rate. Smaller differences also occur between healthy replicas. See largeRise for the exception.
	factor = 2
	// largeRise is an increase in the share of redirects, 4xx or 5xx that matters even if the share has not doubled, as
	// from 50% to 75%.
	largeRise = 0.2
	// rarerFactor defines "far fewer errors than the canary": an error rate below the canary's rate divided by rarerFactor.
	rarerFactor = 10
	// minBacklog is the smallest increase in open requests that can count as a sign of hanging requests.
	minBacklog = 5
	// minSlots is the number of measuring intervals in which a rate must be raised to count as a lasting rise, and not as
	// a short burst.
	minSlots = 7
	// burstSlots is the number of measuring intervals that a short burst of errors is assumed to last.
	burstSlots = 6
	// These are significance levels. A rise of a rate counts as certain, or as likely, if the probability that chance
	// alone caused it is at most this value.
	certain = 0.001
	likely  = 0.02
	// A control group counts as failing if its errors per request have more than doubled and have risen by at least
	// outageRate, or if its share of 5xx responses reaches brokenRate.
	outageRate = 0.1
	brokenRate = 0.5
	// retryGap is the longest pause between logged errors that still looks like an SDK retrying to apply a configuration.
	// The Java SDK retries every 5 seconds.
	retryGap = 15 * time.Second
)

// margins has, for each signal, the minimum absolute increase that a rate needs to count as a rise. Signal.exceeds has
// the further conditions. The margin of Slower is in milliseconds.
var margins = map[Signal]float64{ServerErrors: 0.001, LoggedErrors: 0.001, ClientErrors: 0.005, Slower: 20, Redirects: 0.1, LoggedWarnings: 0.1}

// strength grades the evidence that a rate, such as the share of 5xx, has risen in the canary.
type strength int

const (
	absent strength = iota
	// emerging means that a rate has risen, but not yet for long enough to rule out a short burst.
	emerging
	probable
	proven
)

// strength returns how strong the evidence is that the canary shows a signal.
func (s Sample) strength(signal Signal, c Comparison) strength {
	switch {
	case signal == ControlFails && s.controlFails(c):
		return probable
	case signal == ControlFails:
		return absent
	case s.Cold && signal.isUsualAfterStart():
		return absent
	case signal == KeepsLogging:
		return s.retries(c)
	case signal == Hanging:
		return s.backlog(c)
	case !signal.exceeds(c.Canary, c.Control), s.wasUneven(signal, c):
		return absent
	case s.NoControl:
		// Without a control group, the baseline is the small sample from just before the change. The totals since the
		// processes started are a second baseline, which can strengthen the evidence of a rise but never weaken it.
		return max(s.rise(signal, c.Canary, c.Control), s.rise(signal, c.Canary, sumBefore(s.Canary).Total))
	}
	return s.rise(signal, c.Canary, c.Control)
}

// wasUneven reports whether the canary's higher rate predates the change: the canary already had about this rate before, and
// the rate is only moderately above the control group's rate. Redirects and warnings aren't errors, so they may exceed the
// control group's rate by any amount. For slower responses, the result is always false.
func (s Sample) wasUneven(signal Signal, c Comparison) bool {
	before := sumBefore(s.Canary).Recent
	canary, control := c.Canary.Rate(signal), c.Control.Rate(signal)
	isSmall := signal != Slower && canary <= 2*factor*control && canary-control < largeRise
	isTolerable := isSmall || signal == Redirects || signal == LoggedWarnings
	return isTolerable && before.IsEnough() && !signal.exceeds(c.Canary, before)
}

// rise returns how strong the evidence is that the canary's rate of a signal is higher than the rate in the baseline `usual`.
func (s Sample) rise(signal Signal, canary, usual Counts) strength {
	hasTraffic := canary.IsEnough() && usual.IsEnough()
	// Log lines and response times are only compared if there are enough requests, because background jobs also write
	// logs, and the first responses are always slow.
	needsTraffic := !signal.isShare()
	if needsTraffic && !hasTraffic || !signal.exceeds(canary, usual) {
		return absent
	}
	var high, sinceHigh int
	for _, slot := range s.Slots {
		if signal.exceeds(slot.Canary, usual) {
			high++
			sinceHigh = 0
		} else if slot.Canary.Requests > 0 {
			sinceHigh++
		}
	}
	chance := signal.chance(canary, usual, s.burstiness(signal, canary))
	goesOn := sinceHigh < 2 && signal.chance(canary, usual, 1) <= likely
	switch {
	case high >= minSlots && chance <= certain:
		return proven
	case goesOn:
		return emerging
	case high >= minSlots && chance <= likely:
		return probable
	}
	return absent
}

// burstiness estimates how many of the canary's events, such as errors, occur together in one burst. The result is 1 for
// independent events. It is the variance of the counts over windows of burstSlots intervals, divided by the variance that
// independent events would have.
func (s Sample) burstiness(signal Signal, all Counts) float64 {
	rate := all.Rate(signal)
	excess := func(i int) float64 {
		if i < 0 || i >= len(s.Slots) {
			return 0
		}
		c := &s.Slots[i].Canary
		return float64(c.Of(signal)) - rate*float64(c.Requests)
	}
	var stretch, squares float64
	for i := range len(s.Slots) + burstSlots {
		stretch += excess(i) - excess(i-burstSlots)
		squares += stretch * stretch
	}
	return max(squares/burstSlots/float64(all.Of(signal)), 1)
}

// exceeds reports whether the signal's rate is notably higher in the counts `a` than in the counts `b`. The rate must have
// more than doubled, and have risen by at least the signal's margin. For a share of responses, an increase by largeRise is
// also enough.
func (s Signal) exceeds(a, b Counts) bool {
	rise := a.Rate(s) - b.Rate(s)
	hasDoubled := a.Rate(s) > factor*b.Rate(s) && rise >= margins[s]
	return hasDoubled || s.isShare() && rise >= largeRise
}

// chance returns an upper bound (Chernoff's) of the probability that the counts of a and b differ this much by chance, although
// their true rates are equal. `burst` is the number of events that occur together, and so count as one observation.
func (s Signal) chance(a, b Counts, burst float64) float64 {
	surprise := func(count func(Counts) int64) (sum float64) {
		rate := float64(count(a)+count(b)) / (a.exposure() + b.exposure())
		for _, c := range [...]Counts{a, b} {
			if n := float64(count(c)); n > 0 {
				sum += n * math.Log(n/(rate*c.exposure()))
			}
		}
		return sum
	}
	sum := surprise(func(c Counts) int64 { return c.Of(s) })
	// Also compare the numbers of the remaining responses, such as those that aren't 5xx. When the share of 5xx nears
	// 100%, the strongest evidence is that successful responses have disappeared.
	if s.isShare() && b.IsEnough() {
		sum += surprise(func(c Counts) int64 { return max(c.Requests-c.Of(s), 0) })
	}
	return math.Exp(-sum / burst)
}

// backlog returns how strong the evidence is that the canary's requests hang. Spring's actuator counts long polls and
// streams as open requests too. The number of open requests must therefore grow lastingly, and by more than the control
// group's growth and normal fluctuation explain.
func (s Sample) backlog(c Comparison) strength {
	begun := func(c Counts) float64 { return float64(max(c.Requests+c.Open, MinRequests)) }
	expected := float64(c.Control.Of(Hanging)) * begun(c.Canary) / begun(c.Control)
	usual := float64(sumBefore(s.Canary).Total.Open)
	if len(s.Control) > 0 {
		others := float64(sumBefore(s.Control).Total.Open + c.Control.Open)
		usual = max(usual, others*float64(len(s.Canary))/float64(len(s.Control)))
	}
	// This is the standard deviation of the difference between two readings of the number of open requests.
	deviation := math.Sqrt(2 * max(usual, 0))
	limit := max(factor*expected+4*deviation, minBacklog)

	var growth int64
	lasted := 0
	for _, slot := range s.Slots {
		growth += slot.Canary.Open
		lasted++
		if float64(growth) < limit {
			lasted = 0
		}
	}
	switch {
	case lasted >= minSlots:
		return probable
	case lasted > 0:
		return emerging
	}
	return absent
}

// retries returns how strong the evidence is that the canary keeps failing to apply the change: it has logged unusual
// errors at short intervals ever since it received the change. These errors are few, so the result is at most `probable`.
func (s Sample) retries(c Comparison) strength {
	if len(s.Slots) == 0 {
		return absent
	}
	logged := 0
	last := s.Slots[0].At
	for _, slot := range s.Slots {
		if slot.At.Sub(last) > retryGap {
			return absent
		}
		if slot.Canary.Errors > 0 {
			logged++
			last = slot.At
		}
	}
	expected := func(usual Counts) float64 {
		return float64(usual.Errors) * float64(max(c.Canary.Requests, MinRequests)) / float64(max(usual.Requests, MinRequests))
	}
	usual := max(expected(c.Control), expected(sumBefore(s.Control).Recent), expected(sumBefore(s.Canary).Recent))
	switch {
	case logged < 2, float64(logged) < 8*usual:
		return absent
	case logged < minSlots:
		return emerging
	}
	return probable
}

func (s Sample) controlFails(c Comparison) bool {
	isBroken := func(c Counts) bool { return c.IsEnough() && c.Rate(ServerErrors) >= brokenRate }
	// A canary with at least 50% 5xx responses never passes, even if the baseline is about as bad.
	hidesFailures := isBroken(c.Canary) && (!c.Control.IsEnough() || !ServerErrors.exceeds(c.Canary, c.Control))
	if s.NoControl {
		return hidesFailures
	}
	before := sumBefore(s.Control).Recent
	hasRisen := func(signal Signal) bool {
		rise := c.Control.Rate(signal) - before.Rate(signal)
		return rise >= outageRate && signal.exceeds(c.Control, before) && signal.chance(c.Control, before, 1) <= certain
	}
	isOutage := isBroken(c.Control) || hasRisen(ServerErrors) || hasRisen(LoggedErrors)
	return c.Control.IsEnough() && (isOutage || hidesFailures)
}
