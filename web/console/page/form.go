package page

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/views/components"
	"github.com/nacre-server/nacre/views/login"
)

// FieldReason is the form field with the reason for publishing without an approval.
const FieldReason = "reason"

// FieldSkipRollout is the field of a review with the reason for skipping a required rollout. It skips no approval.
const FieldSkipRollout = "skipRollout"

// emergencyReason returns why the user skips an approval or a rollout, "" if they haven't asked to. The comment counts only
// with the button that publishes without approval.
func (r *Request) emergencyReason() string {
	reason := cmp.Or(strings.TrimSpace(r.Ctx.FormValue(FieldReason)), strings.TrimSpace(r.Ctx.FormValue(FieldSkipRollout)))
	if reason == "" && r.Ctx.FormValue("do") == "bypass" {
		return strings.ReplaceAll(r.Ctx.FormValue("comment"), "\r\n", "\n")
	}
	return reason
}

// FieldPublishAt is the form field with the time at which changes are published.
const FieldPublishAt = "publishAt"

// Value returns a value from the form, or from the query if the form doesn't have it.
func (r *Request) Value(name string) string {
	if r.HasForm() {
		if s := r.Ctx.FormValue(name); s != "" {
			return s
		}
	}
	return r.Ctx.Query(name)
}

// Values returns all form values with this name, for both multipart and URL-encoded forms.
func (r *Request) Values(name string) (list []string) {
	if form, err := r.Ctx.MultipartForm(); err == nil {
		return form.Value[name]
	}
	for _, b := range r.Ctx.Context().PostArgs().PeekMulti(name) {
		list = append(list, string(b))
	}
	return list
}

// Fields returns the names and values of all form fields. The fields of a multipart form are sorted by name.
func (r *Request) Fields() iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for name, value := range r.Ctx.Context().PostArgs().All() {
			if !yield(string(name), string(value)) {
				return
			}
		}
		form, err := r.Ctx.MultipartForm()
		if err != nil {
			return
		}
		for _, name := range slices.Sorted(maps.Keys(form.Value)) {
			for _, value := range form.Value[name] {
				if !yield(name, value) {
					return
				}
			}
		}
	}
}

// Revision returns a revision from the form or query, 0 if it is missing or invalid.
func (r *Request) Revision(name string) uint64 {
	n, _ := strconv.ParseUint(r.Value(name), 10, 64)
	return n
}

// Select marks the option with this value as selected.
func Select(value string, options ...components.Option) []components.Option {
	for i := range options {
		options[i].Selected = options[i].Value == value
	}
	return options
}

// SplitTags is like resource.SplitList, but also splits at the comma that Chinese keyboards type.
func SplitTags(text string) []string { return resource.SplitList(strings.ReplaceAll(text, "，", ",")) }

// TimeField returns a field for a date and time in the viewer's time zone.
func TimeField(c *fiber.Ctx, name, label string) components.Field {
	return components.Field{Name: name, Label: label + " (" + ZoneOf(c).String() + ")", Value: c.FormValue(name)}
}

// FormTime returns the time in a TimeField in ms since 1970, 0 if it is empty or invalid.
func FormTime(c *fiber.Ctx, name string) int64 {
	wall, err := time.Parse("2006-01-02T15:04", c.FormValue(name))
	if err != nil {
		return 0
	}
	at, _ := clock.InZone(wall, ZoneOf(c)) // the form's button has shown the offset
	return at.UnixMilli()
}

// PasswordField returns a field for a new password.
func PasswordField(r *Request, name, label, problem string) components.Field {
	return components.Field{Name: name, Label: label, Type: "password", Required: true, Autocomplete: "new-password",
		Hint: login.TextsIn(r.Words).PasswordRule, Error: problem}
}

// PasswordProblem explains why a new password was rejected.
func PasswordProblem(r *Request, password string) string {
	switch w := login.TextsIn(r.Words); {
	case utf8.RuneCountInString(password) < 12:
		return w.PasswordShort
	case len(password) > 72:
		return w.PasswordLong
	default:
		return w.PasswordCommon
	}
}
