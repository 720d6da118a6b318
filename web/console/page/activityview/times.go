package activityview

import (
	"time"

	views "github.com/nacre-server/nacre/views/activity"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/i18n"
	"github.com/nacre-server/nacre/web/console/page"
)

func sameDay(a, b time.Time) bool { return a.Year() == b.Year() && a.YearDay() == b.YearDay() }

// Day returns the heading of the rows of a day.
func Day(r *page.Request, ms int64) views.Day { return newBuilder(r).day(ms) }

func (b builder) day(ms int64) views.Day {
	at, now := b.Local(ms), b.Local(b.Now.UnixMilli())
	weekday, date := b.w.Weekdays[at.Weekday()], at.Format(b.w.Date)
	switch {
	case sameDay(at, now):
		return views.Day{Name: b.w.Today, Date: i18n.Fill(b.w.WeekdayDate, weekday, date)}
	case sameDay(at, now.AddDate(0, 0, -1)):
		return views.Day{Name: b.w.Yesterday, Date: i18n.Fill(b.w.WeekdayDate, weekday, date)}
	case at.Year() != now.Year():
		date = at.Format(b.w.DateWithYear)
	}
	return views.Day{Name: weekday, Date: date}
}

// clock returns a time as the rows show it: its minute if it is on the same day as dayMs, and otherwise its date.
func (b builder) clock(ms, dayMs int64) components.Moment {
	m, at := b.Moment(ms), b.Local(ms)
	m.Clock = at.Format("15:04")
	if !sameDay(at, b.Local(dayMs)) {
		m.Clock = at.Format(b.w.ShortDate)
	}
	return m
}

// minute formats a time without seconds, and without the date if it is today.
func (b builder) minute(ms int64) string {
	clock := b.Moment(ms).Clock
	return clock[:max(len(clock)-len(":00"), 0)]
}

func (b builder) duration(ms int64) string {
	return b.Words.Time.For(max(time.Duration(ms)*time.Millisecond, time.Second))
}
