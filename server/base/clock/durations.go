package clock

import "time"

// Durations tracks how long keys have been in some state, on the monotonic clock. Use it to delay deletions until
// the server has run for some time, so that a wrong wall clock can't delete data early. The zero value is not
// usable.
type Durations[K comparable] map[K]time.Time

// AtLeast updates d with the keys that are currently in the state, and returns those that have been in it for at
// least the given duration.
func (d Durations[K]) AtLeast(minimum time.Duration, keys []K) []K {
	now, before := Mono(), make(map[K]time.Time, len(d))
	for k, since := range d {
		before[k] = since
	}
	clear(d)
	var reached []K
	for _, k := range keys {
		since, known := before[k]
		if !known {
			since = now
		}
		if d[k] = since; now.Sub(since) >= minimum {
			reached = append(reached, k)
		}
	}
	return reached
}
