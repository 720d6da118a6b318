package clock

import "time"

// InZone returns the instant at which the clocks of a zone show `wall`, a date and time that is given in UTC. On the night of a clock
// change, it uses the offset from before the change, as browsers do: a skipped time moves forward, and a repeated one is its first
// occurrence. time.Date promises neither.
func InZone(wall time.Time, zone *time.Location) (at time.Time, isRepeated bool) {
	// withOffsetAt converts `wall` with the offset that the zone has at a time, and reports whether that offset applies to the result.
	withOffsetAt := func(t time.Time) (_ time.Time, applies bool) {
		_, offset := t.In(zone).Zone()
		at := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		_, actual := at.Zone()
		return at, actual == offset
	}
	before, beforeApplies := withOffsetAt(wall.AddDate(0, 0, -1))
	after, afterApplies := withOffsetAt(wall.AddDate(0, 0, 1))
	if afterApplies && !beforeApplies {
		return after, false
	}
	return before, beforeApplies && afterApplies && !before.Equal(after)
}
