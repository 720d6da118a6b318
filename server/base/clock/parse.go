package clock

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// longUnits are the units that time.ParseDuration lacks, in the order in which a duration has them.
var longUnits = []struct {
	letter string
	length time.Duration
}{
	{letter: "w", length: 7 * 24 * time.Hour},
	{letter: "d", length: 24 * time.Hour},
}

// ParseDuration reads a duration that a user typed, such as 90s, 20m, 1h30m, 1d12h or 2w. A day has 24 hours.
// It refuses a negative duration.
func ParseDuration(text string) (d time.Duration, ok bool) {
	text = strings.TrimSpace(text)
	for _, unit := range longUnits {
		number, rest, found := strings.Cut(text, unit.letter)
		if !found {
			continue
		}
		n, err := strconv.ParseUint(number, 10, 32)
		if err != nil || time.Duration(n) > (math.MaxInt64-d)/unit.length {
			return 0, false
		}
		d += time.Duration(n) * unit.length
		if rest == "" {
			return d, true
		}
		text = rest
	}
	short, err := time.ParseDuration(text)
	if err != nil || short < 0 || short > math.MaxInt64-d {
		return 0, false
	}
	return d + short, true
}

// ParsePast reads a time that a user typed, in the zone of `now`. It accepts a duration that counts backwards (20m, 1d ago),
// a time of day for its latest occurrence (14:05), a date with an optional time (2026-12-27 14:05), and RFC 3339. Seconds are
// optional. A date may be in the future, but not before 1970.
func ParsePast(text string, now time.Time) (at time.Time, ok bool) {
	text = strings.TrimSpace(text)
	if ago, ok := ParseDuration(strings.TrimSuffix(text, " ago")); ok {
		at = now.Add(-ago).Truncate(time.Second)
		return at, ago > 0 && at.Unix() > 0
	}
	for _, layout := range []string{"15:04", time.TimeOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			at = time.Date(now.Year(), now.Month(), now.Day(), t.Hour(), t.Minute(), t.Second(), 0, now.Location())
			if at.After(now) {
				at = at.AddDate(0, 0, -1)
			}
			return at, true
		}
	}
	text = strings.Replace(text, "T", " ", 1)
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.DateTime, "2006-01-02 15:04Z07:00", "2006-01-02 15:04:05Z07:00"} {
		if at, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return at, at.Unix() > 0
		}
	}
	return time.Time{}, false
}
