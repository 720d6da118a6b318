package page

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/views/publish"
)

// cookieZone is set by times.ts. It has the browser's offset from UTC in minutes and the name of its zone, such as
// 480:Asia/Shanghai.
const cookieZone = "nacre_zone"

var zoneCookie = regexp.MustCompile(`^(-?[0-9]{1,3}):([A-Za-z0-9_/+-]{0,64})$`)

// ZoneOf returns the viewer's time zone, UTC if it is unknown. If this server doesn't know the zone's name, it uses the
// offset.
func ZoneOf(c *fiber.Ctx) *time.Location {
	m := zoneCookie.FindStringSubmatch(c.Cookies("__Host-"+cookieZone, c.Cookies(cookieZone)))
	if m == nil {
		return time.UTC
	}
	if zone, err := time.LoadLocation(strings.Clone(m[2])); err == nil && m[2] != "" {
		return zone
	}
	minutes, _ := strconv.Atoi(m[1]) // the pattern admits only numbers
	return time.FixedZone(offsetName(60*minutes), 60*minutes)
}

// offsetName formats an offset in seconds, such as UTC, UTC+8 or UTC-3:30.
func offsetName(seconds int) string {
	sign := "+"
	if seconds < 0 {
		sign, seconds = "-", -seconds
	}
	name := fmt.Sprintf("UTC%s%d:%02d", sign, seconds/3600, seconds/60%60)
	return strings.TrimSuffix(strings.TrimSuffix(name, ":00"), "+0")
}

// Local returns a time in ms since 1970 in the viewer's zone.
func (f *Format) Local(ms int64) time.Time {
	if f.Zone == nil {
		return time.UnixMilli(ms).UTC()
	}
	return time.UnixMilli(ms).In(f.Zone)
}

// Appointment formats a planned time in ms since 1970 with the viewer's zone, as in "13 May, 06:00 UTC".
func (f *Format) Appointment(ms int64) string {
	w, at := publish.DecisionTextsIn(f.Words), f.Local(ms)
	layout := w.TimeLayout
	if at.Year() != f.Local(f.Now.UnixMilli()).Year() {
		layout = w.TimeLayoutWithYear
	}
	_, offset := at.Zone()
	return at.Format(layout) + " " + offsetName(offset)
}

// InZone shows the times in a text of the server in the viewer's zone.
func (f *Format) InZone(text string) string { return clock.ReplaceTimes(text, f.Appointment) }

// ParseTime reads a time that the viewer typed, in the viewer's zone, and returns it in ms since 1970. clock.ParsePast lists
// the forms. A time that occurs twice means its first occurrence, because the pages show it with its offset.
func (f *Format) ParseTime(text string) (ms int64, ok bool) {
	at, err := clock.ParsePast(text, f.Local(f.Now.UnixMilli()))
	if errors.Is(err, clock.ErrNoTime) {
		return 0, false
	}
	return at.UnixMilli(), true
}
