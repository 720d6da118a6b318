package clock

import "time"

// tickOrigin is the Unix epoch on the monotonic clock, so that setting the machine's time doesn't move the ticks.
var tickOrigin = func() time.Time {
	now := time.Now()
	return now.Add(-now.Sub(time.Unix(0, 0)))
}()

// NextTick returns a channel that receives at the next multiple of the interval, which is at most one interval away.
//
// Background work that runs all the time waits with it. All such work is then due at the same moments, and wakes the
// process once. With a ticker each, an idle server would spend more CPU time on waking up than on the work.
func NextTick(interval time.Duration) <-chan time.Time {
	return time.After(interval - time.Since(tickOrigin)%interval)
}
