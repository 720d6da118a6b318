package clock

import (
	"regexp"
	"time"
)

const readableLayout = "2006-01-02 15:04 UTC"

// Readable formats a time for a text whose reader's zone is unknown, as in "2027-01-08 13:47 UTC".
func Readable(ms int64) string { return time.UnixMilli(ms).UTC().Format(readableLayout) }

var timeInText = regexp.MustCompile(`\d{4}-\d\d-\d\d( \d\d:\d\d UTC|T\d\d:\d\d:\d\dZ)`)

// ReplaceTimes formats the times in a text of the server again. It finds those of Readable, and those in RFC 3339 that are in UTC.
func ReplaceTimes(text string, format func(ms int64) string) string {
	return timeInText.ReplaceAllStringFunc(text, func(found string) string {
		for _, layout := range []string{readableLayout, time.RFC3339} {
			if at, err := time.Parse(layout, found); err == nil {
				return format(at.UnixMilli())
			}
		}
		return found
	})
}
