// Package i18n contains the texts of the console in each language.
//
// Each text is a struct field, so that an unknown text doesn't compile and a test can find missing
// translations.
package i18n

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/language"
)

// Words contains the console's shared texts in one language. Texts can contain placeholders such as %s or %d,
// which Fill replaces with values.
type Words struct {
	// Tag is the language tag for the page's lang attribute. Name is the language's name in that language.
	Tag, Name string

	Frame    Frame
	Parts    Parts
	Time     Time
	Faults   Faults
	Clients  Clients
	Services Services
}

// Time contains the texts for elapsed times and durations. Plural texts such as Minutes have a placeholder
// for the number.
type Time struct {
	JustNow, Minute, Minutes, Hour, Hours, Day, Days string
	ForSeconds, ForMinutes, ForHours, ForDays        string
}

// All contains all languages. The first one is the default.
var All = []*Words{&english, &chinese}

var matcher = language.NewMatcher([]language.Tag{language.English, language.SimplifiedChinese})

// For returns the texts for the language tag in `choice`. If that language isn't supported, it falls back to the
// Accept-Language header.
func For(choice, acceptLanguage string) *Words {
	for _, w := range All {
		if w.Tag == choice {
			return w
		}
	}
	tags, _, err := language.ParseAcceptLanguage(acceptLanguage)
	if err != nil {
		return All[0]
	}
	_, i, _ := matcher.Match(tags...)
	return All[i]
}

// Ago formats an elapsed time, such as "5 min ago".
func (t *Time) Ago(d time.Duration) string {
	one := func(n int, single, many string) string {
		if n == 1 {
			return single
		}
		return fmt.Sprintf(many, n)
	}
	switch {
	case d < time.Minute:
		return t.JustNow
	case d < time.Hour:
		return one(int(d/time.Minute), t.Minute, t.Minutes)
	case d < 24*time.Hour:
		return one(int(d/time.Hour), t.Hour, t.Hours)
	}
	return one(int(d/(24*time.Hour)), t.Day, t.Days)
}

// For formats a duration, such as "5 min".
func (t *Time) For(d time.Duration) string {
	d = max(d, 0) // negative if the clock was set back
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf(t.ForSeconds, int(d/time.Second))
	case d < 2*time.Hour:
		return fmt.Sprintf(t.ForMinutes, int(d/time.Minute))
	case d < 48*time.Hour:
		return fmt.Sprintf(t.ForHours, int(d/time.Hour))
	}
	return fmt.Sprintf(t.ForDays, int(d/(24*time.Hour)))
}

// Has reports whether the language with this tag is supported.
func Has(tag string) bool {
	return slices.ContainsFunc(All, func(w *Words) bool { return w.Tag == tag })
}

// Fill inserts values into a text, like fmt.Sprintf.
func Fill(text string, values ...any) string { return fmt.Sprintf(plural(text, values), values...) }

// plural selects singular or plural forms. In "%s line{|s} {is|are} marked", the first form of each pair is used if
// the preceding value is 1.
func plural(text string, values []any) string {
	var out strings.Builder
	placeholders := 0
	for {
		before, rest, _ := strings.Cut(text, "{")
		one, rest, isPair := strings.Cut(rest, "|")
		many, rest, isClosed := strings.Cut(rest, "}")
		if !isPair || !isClosed {
			return out.String() + text
		}
		placeholders += strings.Count(before, "%s")
		out.WriteString(before)
		if placeholders > 0 && placeholders <= len(values) && fmt.Sprint(values[placeholders-1]) == "1" {
			out.WriteString(one)
		} else {
			out.WriteString(many)
		}
		text = rest
	}
}

// Number formats n with commas as thousands separators, which both languages use.
func (w *Words) Number(n int64) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// Size formats a number of bytes in a suitable unit.
func (w *Words) Size(n int64) string {
	const kib = 1 << 10
	switch {
	case n < kib:
		return strconv.FormatInt(n, 10) + " B"
	case n < kib*kib:
		return strconv.FormatFloat(float64(n)/kib, 'f', 1, 64) + " KiB"
	case n < kib*kib*kib:
		return strconv.FormatFloat(float64(n)/(kib*kib), 'f', 1, 64) + " MiB"
	}
	return strconv.FormatFloat(float64(n)/(kib*kib*kib), 'f', 1, 64) + " GiB"
}

// Texts contains the texts of a section in each language, in the order of All.
type Texts[T any] []*T

// In returns the texts in the language of w. The default language is used if a translation is missing.
func (t Texts[T]) In(w *Words) *T {
	for i, l := range All {
		if l.Tag == w.Tag && i < len(t) {
			return t[i]
		}
	}
	return t[0]
}

// sections contains the texts of all sections. Add fills it, and a test compares the languages.
var sections [][]any

// Add registers the texts of a section, in the order of All. It must only be called to initialize package
// variables.
func Add[T any](languages ...*T) Texts[T] {
	list := make([]any, len(languages))
	for i, t := range languages {
		list[i] = t
	}
	sections = append(sections, list)
	return languages
}

// Sections returns the texts of all sections, for the test that compares the languages.
func Sections() [][]any { return sections }
