package clock

import (
	"errors"
	"math"
	"regexp"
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

// The errors of ParsePast.
var (
	ErrNoTime = errors.New("not a time")
	// ErrRepeated means that the clocks show a time twice, because they are set back, and that the text has no offset.
	ErrRepeated = errors.New("the time occurs twice")
)

// ParsePast reads a time that a user typed, or copied from Nacre's output. It accepts a duration that counts backwards (20m, 1d ago),
// a time of day or a day without a year for its latest occurrence (14:05; 13 May, 06:00), a date with an optional time
// (2026-12-27 14:05), and RFC 3339. Seconds are optional. A date may be in the future, but not before 1970.
//
// The time is in the zone of `now`, unless the text ends with another: Z, UTC, UTC+8, UTC-03:30 or -0800. With ErrRepeated, `at` is
// the first occurrence.
func ParsePast(text string, now time.Time) (at time.Time, err error) {
	text = strings.TrimSpace(text)
	if ago, ok := ParseDuration(strings.TrimSuffix(text, " ago")); ok {
		if at = now.Add(-ago).Truncate(time.Second); ago == 0 || at.Unix() <= 0 {
			return time.Time{}, ErrNoTime
		}
		return at, nil
	}
	text, zone := cutZone(text, now.Location())
	for _, form := range pastForms {
		wall, err := time.Parse(form.layout, strings.Replace(text, "T", " ", 1))
		if err != nil {
			continue
		}
		at, isRepeated := form.latest(wall, now.In(zone))
		switch {
		case at.Unix() <= 0:
			return time.Time{}, ErrNoTime
		case isRepeated:
			return at, ErrRepeated
		}
		return at, nil
	}
	return time.Time{}, ErrNoTime
}

// pastForm is a way to write a time.
type pastForm struct {
	layout              string
	lacksDay, lacksYear bool
}

var pastForms = []pastForm{
	{layout: "15:04", lacksDay: true}, {layout: time.TimeOnly, lacksDay: true},
	{layout: time.DateOnly}, {layout: "2006-01-02 15:04"}, {layout: time.DateTime},
	// The console writes scheduled times in these forms.
	{layout: "2 Jan, 15:04", lacksYear: true}, {layout: "2 Jan 2006, 15:04"},
	{layout: "1月2日 15:04", lacksYear: true}, {layout: "2006年1月2日 15:04"},
}

// latest completes `wall` with what the form lacks, so that it isn't after `now`. The results are those of InZone.
func (f pastForm) latest(wall, now time.Time) (at time.Time, isRepeated bool) {
	var earlier time.Time
	switch {
	case f.lacksDay:
		wall = wall.AddDate(now.Year(), int(now.Month())-1, now.Day()-1)
		earlier = wall.AddDate(0, 0, -1)
	case f.lacksYear:
		earlier = wall.AddDate(now.Year()-1, 0, 0)
		wall = wall.AddDate(now.Year(), 0, 0)
	default:
		return InZone(wall, now.Location())
	}
	if at, isRepeated = InZone(wall, now.Location()); at.After(now) {
		return InZone(earlier, now.Location())
	}
	return at, isRepeated
}

// endsWithZone matches a time of day that is followed by a zone. Its groups are the text before the zone, and the offset's sign, hours and
// minutes.
var endsWithZone = regexp.MustCompile(`^(.*:\d\d(?:\.\d+)?) ?(?:Z|UTC|(?:UTC)?([+-])([01]?\d)(?::?([0-5]\d))?)$`)

// cutZone returns a text without its zone, and that zone or else `otherwise`.
func cutZone(text string, otherwise *time.Location) (string, *time.Location) {
	m := endsWithZone.FindStringSubmatch(text)
	if m == nil {
		return text, otherwise
	}
	hours, _ := strconv.Atoi(m[3]) // the pattern admits only digits, and "" is 0
	minutes, _ := strconv.Atoi(m[4])
	offset := 3600*hours + 60*minutes
	if m[2] == "-" {
		offset = -offset
	}
	return m[1], time.FixedZone("", offset)
}
