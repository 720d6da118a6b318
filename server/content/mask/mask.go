package mask

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// Placeholder replaces a hidden value in a content. Where its key doesn't identify the value, as in a list, it has a
// number: a Ref in texts that can be edited, otherwise a position, as in ((hidden-2)). In comparisons,
// ((hidden-changed)) marks a value that differs from the previous version.
const Placeholder = "((hidden))"

// CodeHidden is the fault code of content with a placeholder that can't be replaced.
const CodeHidden fault.Code = "hidden"

var (
	placeholderStart = []byte("((hidden")
	placeholders     = regexp.MustCompile(`\(\(hidden(?:-(\d+|changed))?\)\)`)
)

// Type says how a content is searched for secrets. Two Types can be compared with ==. The constructors Either and Named
// copy their string arguments, because a cache may keep a Type for longer than the request that the strings came from.
type Type struct {
	declared format.Type
	// alsoDetected means that the content is parsed both in the declared format and in the format that is detected from
	// its text.
	alsoDetected bool
	// isGuessed means that neither the type nor the data ID names a format, so the content needn't be valid in the declared one.
	isGuessed bool
	// name is the key to assume if the whole content is a single value, such as the data ID store.db.password; see Named. It is
	// "" if there is none.
	name string
}

// Only returns a Type with which content is searched for secrets in the format t, and in no other format.
func Only(t format.Type) Type { return Type{declared: t} }

// Either returns a type that makes the search parse content twice: as t and as its detected format. Publishers choose
// the type, and the content may not be in that format.
func Either(t format.Type) Type {
	return Type{declared: format.Type(strings.Clone(string(t))), alsoDetected: true}
}

// Has reports whether content contains a placeholder.
func Has(content []byte) bool { return bytes.Contains(content, placeholderStart) }

// Count returns the number of placeholders in content.
func Count(content []byte) int { return bytes.Count(content, placeholderStart) }

// Blank returns content with unprintable characters in place of placeholders, so that no search matches them. The length stays
// the same.
func Blank(content []byte) []byte {
	if !Has(content) {
		return content
	}
	return placeholders.ReplaceAllFunc(content, func(p []byte) []byte { return bytes.Repeat([]byte{0x7f}, len(p)) })
}

// Plain returns content without the numbers in its placeholders.
func Plain(content []byte) []byte {
	return placeholders.ReplaceAllLiteral(content, []byte(Placeholder))
}

// secret is a hidden value.
type secret struct {
	span
	number  string // its position among the secrets with this key, "" if there are no others
	raw     []byte
	text    []byte // the whole content
	at, end int    // its placeholder in the masked content
	place
	origin
	decoded
}

// name returns the display name of a secret.
func (s *secret) name() string {
	if s.number == "" {
		return s.key
	}
	return s.key + " (" + s.number + ")"
}

// Secret is a secret in the result of HideExcept.
type Secret struct {
	// Name is its key, with a number if several secrets have the same key.
	Name string
	// From and To are the byte range of its placeholder, or of its value if Shown is set.
	From, To int
	Shown    bool
}

// Hide returns content with a placeholder for each secret. The result is content itself if there is none.
func (r *Rules) Hide(t Type, content []byte) []byte {
	masked, _ := r.hide(t, content)
	return masked
}

// HideExcept is like Hide, but leaves one secret visible: the one whose name is `shown`. Pass "" to hide all. It
// also returns all secrets in order.
func (r *Rules) HideExcept(t Type, content []byte, shown string) ([]byte, []Secret) {
	masked, secrets := r.hide(t, content)
	list := make([]Secret, len(secrets))
	out := make([]byte, 0, len(masked))
	at := 0
	for i, s := range secrets {
		out = append(out, masked[at:s.at]...)
		one, text := Secret{Name: s.name(), From: len(out)}, masked[s.at:s.end]
		if one.Shown = one.Name == shown; one.Shown {
			text = s.raw
		}
		out, at = append(out, text...), s.end
		one.To = len(out)
		list[i] = one
	}
	return append(out, masked[at:]...), list
}

// KeyOf returns the key of the secret at a path, which is the path without its document and list indexes. Several
// secrets can share a key.
func KeyOf(path string) string {
	if strings.Contains(path, "[") {
		path = indexes.ReplaceAllLiteralString(path, "")
	}
	return strings.TrimPrefix(path, "---.")
}

// HidePair hides the secrets in two versions of a content. Secrets with the key KeyOf(shown) stay visible. In the
// second version, a secret has the placeholder that it has in the first, unless it changed.
func (r *Rules) HidePair(before, after Version, shown string) (a, b []byte) {
	r = r.sharing(cmp.Or(before.Parsed, after.Parsed))
	var sheets [2]*sheet
	for i, v := range []Version{before, after} {
		spans, _ := r.find(v.Type, v.Text)
		sheets[i] = r.sheetOf(v, slices.DeleteFunc(spans, func(s span) bool { return shown != "" && s.key == KeyOf(shown) }))
	}
	was, now := sheets[0], sheets[1]
	if was.needsPlaces() || now.needsPlaces() { // otherwise, their keys pair the secrets
		r.align(r.withPlaces(was), r.withPlaces(now))
	}
	labels, used, count := make(map[int]string), make(map[int]bool), make(map[string]int)
	for _, by := range []func(*secret) group{(*secret).bySiblings, (*secret).byName, (*secret).byKey, func(s *secret) group { return group{key: s.key} }} {
		free := make(map[group][]int)
		for i := range was.secrets {
			if g := by(&was.secrets[i]); !used[i] && g.key != "" {
				free[g] = append(free[g], i)
			}
		}
		for i := range now.secrets {
			g := by(&now.secrets[i])
			if _, done := labels[i]; !done && len(free[g]) > 0 {
				old := &was.secrets[free[g][0]]
				used[free[g][0]], free[g], labels[i] = true, free[g][1:], old.number
				s := &now.secrets[i]
				if !bytes.Equal(old.raw, s.raw) && !was.isRespelled(old, now, s) {
					labels[i] = "changed"
				}
			}
		}
	}
	for i := range was.secrets {
		count[was.secrets[i].key]++
	}
	return was.masked, now.print(func(i int, s *secret) string {
		label, done := labels[i]
		switch {
		case isHidden(s.raw):
			return string(s.raw)
		case done:
		case count[s.key] == 0:
			label = s.number
		default:
			count[s.key]++
			label = strconv.Itoa(count[s.key])
		}
		return s.placeholder(label)
	})
}

// findEither returns the secrets of a content, parsed both as format t and as its detected format. Format t alone
// could miss some: many formats also parse as properties, which loses the nesting of values under a secret key.
func (r *Rules) findEither(t format.Type, content []byte) (spans []span, parsed bool) {
	spans, parsed = r.find(Only(t), content)
	if parsed && t != format.Properties && t != format.YAML { // the others accept no foreign syntax
		return spans, true
	}
	own := format.Detect("", content)
	if own == t || !parsed && own == format.Text {
		return spans, parsed
	}
	more, ownParsed := r.find(Only(own), content)
	if parsed && t == format.YAML && !ownParsed {
		return spans, true
	}
	spans = merge(append(more, spans...))
	for i := range spans {
		spans[i].unlisted = false // The content was parsed in two formats, and either may put the secret in a list.
	}
	return spans, parsed || ownParsed
}

// Exposes reports whether a content has a secret that is found with the type `was`, but not with the type t.
func (r *Rules) Exposes(was, t Type, content []byte) bool {
	r = r.sharing(nil)
	if r.parsed.Of(was.declared, content).Locate(func(format.Pair, int, int) {}) != nil || t.declared == format.Detect("", content) {
		return false
	}
	before, _ := r.find(was, content)
	after, _ := r.find(t, content)
	return slices.ContainsFunc(before, func(s span) bool { return overlap(after, s.from, s.to) < 0 })
}

// overlap returns the index of the first of the sorted spans that overlaps a range, or -1 if there is none.
func overlap(spans []span, from, to int) int {
	i := sort.Search(len(spans), func(i int) bool { return spans[i].to > from })
	if i == len(spans) || spans[i].from >= to {
		return -1
	}
	return i
}

// HideUnchanged hides the secrets in `edited` that have the same place and value in `stored`, as Show does. New and
// changed secrets stay visible.
func (r *Rules) HideUnchanged(edited, stored Version) []byte {
	return r.hideUnchanged(edited, stored, func(s *secret) string { return string(s.raw) })
}

// hideUnchanged is like HideUnchanged, and prints the new and changed secrets with `other`.
func (r *Rules) hideUnchanged(edited, stored Version, other func(*secret) string) []byte {
	r = r.sharing(cmp.Or(edited.Parsed, stored.Parsed))
	now, was := r.read(edited), r.read(stored)
	r.align(now, was)
	used := make(map[*secret]bool)
	return now.print(func(_ int, s *secret) string {
		for _, old := range was.same(now, s) {
			if used[old] {
				continue
			}
			used[old] = true
			if len(was.secrets) > 1 && len(was.renamesTo(now).claims(s, old)) > 0 { // the author has left the value with its key
				return s.placeholder(was.ref(old))
			}
			return s.placeholder(was.label(old))
		}
		return other(s)
	})
}

func placeholderOf(number string) string {
	if number == "" {
		return Placeholder
	}
	return "((hidden-" + number + "))"
}

// placeholder returns the text that stands for the secret.
func (s *span) placeholder(number string) string {
	if s.quoted {
		return `"` + placeholderOf(number) + `"`
	}
	return placeholderOf(number)
}

func (r *Rules) hide(t Type, content []byte) ([]byte, []secret) {
	spans, _ := r.find(t, content)
	return hide(spans, content)
}

// hide replaces the given spans of the content with placeholders that have positions.
func hide(spans []span, content []byte) ([]byte, []secret) {
	if len(spans) == 0 {
		return content, nil
	}
	total := make(map[string]int, len(spans))
	for _, s := range spans {
		total[s.key]++
	}
	count := make(map[string]int)
	secrets := make([]secret, 0, len(spans))
	out := make([]byte, 0, len(content))
	at := 0
	for _, s := range spans {
		raw := content[s.from:s.to]
		number := ""
		if total[s.key] > 1 {
			count[s.key]++
			number = strconv.Itoa(count[s.key])
		}
		out = append(out, content[at:s.from]...)
		from := len(out)
		if at = s.to; isHidden(raw) {
			out = append(out, raw...)
		} else {
			out = append(out, s.placeholder(number)...)
		}
		secrets = append(secrets, secret{span: s, number: number, raw: raw, text: content, at: from, end: len(out)})
	}
	return append(out, content[at:]...), secrets
}

// isHidden reports whether a value is a placeholder.
func isHidden(value []byte) bool {
	return Has(value) && isAlone(value, placeholders.Find(value))
}

// isAlone reports whether a value consists of the placeholder, possibly in quotes.
func isAlone(value, placeholder []byte) bool {
	if n := len(value); n > 2 && (value[0] == '"' || value[0] == '\'') && value[n-1] == value[0] {
		value = value[1 : n-1]
	}
	return bytes.Equal(value, placeholder)
}
