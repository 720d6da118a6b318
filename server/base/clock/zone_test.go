package clock

import (
	"errors"
	"testing"
	"time"
)

func zoneNamed(t *testing.T, name string) *time.Location {
	t.Helper()
	zone, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return zone
}

// The wanted times are those of `new Date(wall)` in JavaScript.
func TestInZoneAgreesWithBrowsers(t *testing.T) {
	for _, c := range []struct {
		name, zone, wall, want string
		isRepeated             bool
	}{
		{name: "skipped hour in the west", zone: "America/New_York", wall: "2027-03-14 02:00", want: "2027-03-14T03:00:00-04:00"},
		{name: "skipped hour in the east", zone: "Europe/Berlin", wall: "2027-03-28 02:30", want: "2027-03-28T03:30:00+02:00"},
		{name: "skipped midnight", zone: "America/Santiago", wall: "2027-09-05 00:00", want: "2027-09-05T01:00:00-03:00"},
		{name: "repeated hour in the west", zone: "America/New_York", wall: "2027-11-07 01:30", want: "2027-11-07T01:30:00-04:00", isRepeated: true},
		{name: "repeated hour in the east", zone: "Europe/Berlin", wall: "2027-10-31 02:30", want: "2027-10-31T02:30:00+02:00", isRepeated: true},
		{name: "just after the repeated hour", zone: "Europe/Berlin", wall: "2027-10-31 03:00", want: "2027-10-31T03:00:00+01:00"},
		{name: "ordinary day", zone: "Asia/Shanghai", wall: "2027-10-31 02:30", want: "2027-10-31T02:30:00+08:00"},
	} {
		t.Run(c.name, func(t *testing.T) {
			wall, err := time.Parse("2006-01-02 15:04", c.wall)
			if err != nil {
				t.Fatal(err)
			}
			at, isRepeated := InZone(wall, zoneNamed(t, c.zone))
			if got := at.Format(time.RFC3339); got != c.want || isRepeated != c.isRepeated {
				t.Errorf("got %s, repeated: %t; want %s, %t", got, isRepeated, c.want, c.isRepeated)
			}
		})
	}
}

func TestParsePastNeedsAnOffsetInTheRepeatedHour(t *testing.T) {
	now := time.Date(2027, 10, 31, 9, 0, 0, 0, zoneNamed(t, "Europe/Berlin"))
	for _, text := range []string{"02:30", "2027-10-31 02:30:10"} {
		if _, err := ParsePast(text, now); !errors.Is(err, ErrRepeated) {
			t.Errorf("ParsePast(%q) returns the error %v, want ErrRepeated", text, err)
		}
	}
	if at, err := ParsePast("02:30 UTC+1", now); err != nil || now.Sub(at) != 390*time.Minute {
		t.Errorf("with an offset, got %v and the error %v, want the second 02:30", at, err)
	}
}
