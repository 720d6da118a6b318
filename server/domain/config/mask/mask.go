package mask

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/format"
)

// Placeholder replaces a hidden value in a content. If several values have the same key, as in a list, the
// placeholder is numbered: ((hidden-2)). In comparisons, ((hidden-changed)) marks a value that differs from the
// previous version.
const Placeholder = "((hidden))"

// CodeHidden is the fault code of content with a placeholder that can't be replaced.
const CodeHidden fault.Code = "hidden"

var (
	placeholderStart = []byte("((hidden")
	placeholders     = regexp.MustCompile(`\(\(hidden(?:-(\d+|changed))?\)\)`)
)

// either marks the types that Either returns.
const either = "either "

// Either returns a type that makes the search parse content twice: as t and as its detected format. Use it for
// content that may not be in format t, such as a canary whose configuration has since changed its type.
func Either(t format.Type) format.Type { return either + t }

// Has reports whether content contains a placeholder.
func Has(content []byte) bool { return bytes.Contains(content, placeholderStart) }

// Blank returns content with unprintable characters in place of placeholders, so that no search matches them. The length stays
// the same.
func Blank(content []byte) []byte {
	if !Has(content) {
		return content
	}
	return placeholders.ReplaceAllFunc(content, func(p []byte) []byte { return bytes.Repeat([]byte{0x7f}, len(p)) })
}

// secret is a hidden value.
type secret struct {
	id
	raw     []byte
	at, end int // its placeholder in the masked content
}

// id identifies a secret within a content.
type id struct {
	key    string
	number string // "" if the key is unique
}

// name returns the display name of a secret.
func (i id) name() string {
	if i.number == "" {
		return i.key
	}
	return i.key + " (" + i.number + ")"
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
func (r *Rules) Hide(t format.Type, content []byte) []byte {
	masked, _ := r.hide(t, content)
	return masked
}

// HideExcept is like Hide, but leaves one secret visible: the one whose name is `shown`. Pass "" to hide all. It
// also returns all secrets in order.
func (r *Rules) HideExcept(t format.Type, content []byte, shown string) ([]byte, []Secret) {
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

// KeyOf returns the key of the secret at a path, which is the path without list indexes. Several secrets can share
// a key.
func KeyOf(path string) string { return indexes.ReplaceAllLiteralString(path, "") }

// HidePair hides the secrets in two versions of a content. Secrets with the key KeyOf(shown) stay visible. A secret
// that changed gets a different placeholder in the second version. t is the type of one version; the other may have
// a different type.
func (r *Rules) HidePair(t format.Type, before, after []byte, shown string) (a, b []byte) {
	find := func(content []byte) []span {
		spans, _ := r.findEither(t, content)
		if shown == "" {
			return spans
		}
		return slices.DeleteFunc(spans, func(s span) bool { return s.key == KeyOf(shown) })
	}
	a, secrets := hide(find(before), before, nil)
	old := make(map[id][]byte, len(secrets))
	for _, s := range secrets {
		old[s.id] = s.raw
	}
	b, _ = hide(find(after), after, func(s id, raw []byte) bool {
		was, known := old[s]
		return known && !bytes.Equal(was, raw)
	})
	return a, b
}

// findEither returns the secrets of a content, parsed both as format t and as its detected format. Format t alone
// could miss some: many formats also parse as properties, which loses the nesting of values under a secret key.
func (r *Rules) findEither(t format.Type, content []byte) (spans []span, parsed bool) {
	spans, parsed = r.find(t, content)
	if own := format.Detect("", content); own != t {
		more, ownParsed := r.find(own, content)
		spans, parsed = merge(append(spans, more...)), parsed || ownParsed
	}
	return spans, parsed
}

// HideUnchanged hides the secrets in `edited` that have the same key and value in `stored`. New and changed secrets
// stay visible.
func (r *Rules) HideUnchanged(t format.Type, edited, stored []byte) []byte {
	_, secrets := r.hide(t, stored)
	spans, _ := r.find(t, edited)
	if len(secrets) == 0 || len(spans) == 0 {
		return edited
	}
	type value struct{ key, raw string }
	numbers := make(map[value]string, len(secrets))
	for _, s := range secrets {
		numbers[value{s.key, string(s.raw)}] = s.number
	}
	var out []byte
	at := 0
	for _, s := range spans {
		if number, same := numbers[value{s.key, string(edited[s.from:s.to])}]; same {
			out = append(append(out, edited[at:s.from]...), s.placeholder(number)...)
			at = s.to
		}
	}
	return append(out, edited[at:]...)
}

// placeholder returns the text that stands for the secret.
func (s *span) placeholder(number string) string {
	text := Placeholder
	if number != "" {
		text = "((hidden-" + number + "))"
	}
	if s.quoted {
		return `"` + text + `"`
	}
	return text
}

func (r *Rules) hide(t format.Type, content []byte) ([]byte, []secret) {
	spans, _ := r.find(t, content)
	return hide(spans, content, nil)
}

// hide replaces the given spans of the content with placeholders. The callback `changed` reports whether a secret
// differs from the one in another version of the content. If it is nil, no secret counts as changed.
func hide(spans []span, content []byte, changed func(id, []byte) bool) ([]byte, []secret) {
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
		one := id{key: s.key}
		if total[s.key] > 1 {
			count[s.key]++
			one.number = strconv.Itoa(count[s.key])
		}
		number := one.number
		if changed != nil && changed(one, raw) {
			number = "changed"
		}
		out = append(out, content[at:s.from]...)
		from := len(out)
		if at = s.to; isHidden(raw) {
			out = append(out, raw...)
		} else {
			out = append(out, s.placeholder(number)...)
		}
		secrets = append(secrets, secret{one, raw, from, len(out)})
	}
	return append(out, content[at:]...), secrets
}

// Restore replaces the placeholders in `edited` with the secrets in `stored`. `edited` must be derived from
// Hide(stored). Each placeholder gets the stored value with the same key. Restore returns an Invalid fault with
// CodeHidden if there is no such value, or if the placeholder is at a position where the value would be visible.
func (r *Rules) Restore(t format.Type, edited, stored []byte) ([]byte, error) {
	marks := placeholders.FindAllSubmatchIndex(edited, -1)
	if len(marks) == 0 {
		return edited, nil
	}
	masked, secrets := r.hide(t, stored)
	if bytes.Equal(masked, edited) {
		return stored, nil
	}
	spans, parsed := r.find(t, edited)
	values := r.byKey(t, masked, secrets, parsed)
	var out []byte
	var placed [][2]int
	at, next := 0, 0
	for _, m := range marks {
		for next < len(spans) && spans[next].to < m[1] {
			next++
		}
		if next == len(spans) || spans[next].from > m[0] || !isAlone(edited[spans[next].from:spans[next].to], edited[m[0]:m[1]]) {
			return nil, misplaced(edited, m[0], "stands for a hidden value, which can't be moved to this place or be part of a text; enter the value")
		}
		s := spans[next]
		number := ""
		if m[2] >= 0 {
			number = string(edited[m[2]:m[3]])
		}
		raw, known := values[id{s.key, number}]
		if !known {
			return nil, misplaced(edited, m[0], "stands for a hidden value of the published version, which has none for this key; enter the value")
		}
		out = append(out, edited[at:s.from]...)
		placed = append(placed, [2]int{len(out), len(out) + len(raw)})
		out = append(out, raw...)
		at = s.to
	}
	out = append(out, edited[at:]...)
	if i := r.visible(t, out, placed); i >= 0 {
		return nil, misplaced(edited, marks[i][0], "stands for a hidden value, which would be visible here; enter the value")
	}
	return out, nil
}

// byKey returns the values of the secrets, indexed by their keys in the masked content. These keys can differ from
// those in the original content if only one of the two can be parsed. If `parsed` is false, the keys come from a
// line-by-line search.
func (r *Rules) byKey(t format.Type, masked []byte, secrets []secret, parsed bool) map[id][]byte {
	spans := r.findLines(masked)
	if parsed {
		spans, _ = r.find(t, masked)
	}
	values := make(map[id][]byte, len(secrets))
	next := 0
	for _, s := range secrets {
		for next < len(spans) && spans[next].to <= s.at {
			next++
		}
		if next < len(spans) && spans[next].from <= s.at {
			values[id{spans[next].key, s.number}] = s.raw
		}
	}
	return values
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

// visible returns the index of the first byte range in `places` that Hide would leave visible, or -1 if there is
// none.
func (r *Rules) visible(t format.Type, content []byte, places [][2]int) int {
	spans, _ := r.find(t, content)
	next := 0
	for i, p := range places {
		for next < len(spans) && spans[next].to < p[1]-1 { // a span can leave out the quotes
			next++
		}
		if next == len(spans) || spans[next].from > p[0]+1 {
			return i
		}
	}
	return -1
}

func misplaced(content []byte, at int, problem string) error {
	return fault.New(fault.Invalid, "line %d: %s %s", bytes.Count(content[:at], []byte("\n"))+1, placeholders.Find(content[at:]), problem).WithCode(CodeHidden)
}
