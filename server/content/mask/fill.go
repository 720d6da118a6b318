package mask

import (
	"bytes"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// This file puts secrets into an edited text. A secret keeps its spelling if the text then parses and gives the same value. Otherwise,
// it is quoted and escaped for its new place.

// slot is a value of the edited text with its placeholders, or one placeholder outside the values, as in a comment.
type slot struct {
	marks []*secret
	in    *scalar
	// parts has the value that the slot must get: visible texts and secrets in turns. It is nil if a secret isn't decoded.
	parts     []string
	isEscaped bool
}

// filled is the edited text with the secrets of some slots.
type filled struct {
	text []byte
	// placed has the ranges of the secrets of each slot.
	placed [][]span
}

// fill returns the text with the sources in place of the placeholders, if they keep their values and are all hidden there.
func (x *resolver) fill(marks []*secret) ([]byte, error) {
	copied := make(map[*secret]bool)
	for _, s := range marks {
		was := x.sources[s]
		if s.commented && copied[was] {
			return nil, x.refuseMark(s, errRepeated)
		}
		copied[was] = copied[was] || s.commented
	}
	values, isChecked := x.editedValues()
	slots := x.slotsOf(marks, values)
	if isChecked && !x.fits(slots) {
		if err := x.escapeMisfits(slots); err != nil {
			return nil, err
		}
		if !x.fits(slots) {
			return nil, x.refuseMisfit(slots[0])
		}
	}
	out := x.write(slots)
	spans, _ := x.find(x.Type, out.text)
	for i, sl := range slots {
		for j, p := range out.placed[i] {
			if !isCovered(out.text, spans, p) {
				return nil, x.refuseMark(sl.marks[j], problem("stands for a hidden value, which would be visible here"))
			}
		}
	}
	return out.text, nil
}

// editedValues parses the edited text. It returns false if there is nothing to check: the author publishes a syntax error anyway,
// the content is one bare secret, or it only looks like a format while its secrets are hidden.
func (x *resolver) editedValues() (scalars, bool) {
	if _, isBare := x.findNamed(x.Type.name, x.Text); isBare {
		return nil, false
	}
	parses := x.now.decode()
	if x.Type.isGuessed && (!parses || x.Type.declared != x.Now.Type.declared) {
		return nil, false
	}
	for _, h := range x.past {
		h.decode()
	}
	return readScalars(x.parsed.Of(x.Type.declared, x.Text))
}

func (x *resolver) slotsOf(marks []*secret, values scalars) (slots []*slot) {
	for _, s := range marks {
		in := values.around(s.from, s.to)
		if n := len(slots); n > 0 && in != nil && slots[n-1].in == in {
			slots[n-1].marks = append(slots[n-1].marks, s)
		} else {
			slots = append(slots, &slot{marks: []*secret{s}, in: in})
		}
	}
	for _, sl := range slots {
		sl.parts = x.partsOf(sl)
		sl.isEscaped = x.isAmbiguousInFlow(sl)
	}
	return slots
}

func (x *resolver) partsOf(sl *slot) (parts []string) {
	if sl.in == nil {
		return nil
	}
	visible := placeholders.Split(sl.in.value, -1)
	if s := sl.marks[0]; s.from == sl.in.from && s.to == sl.in.to {
		visible = []string{"", ""}
	}
	if len(visible) != len(sl.marks)+1 {
		return nil
	}
	for i, s := range sl.marks {
		if !x.sources[s].isDecoded {
			return nil
		}
		parts = append(parts, visible[i], x.sources[s].value)
	}
	return append(parts, visible[len(sl.marks)])
}

// isAmbiguousInFlow reports whether a secret without quotes moves into YAML's brackets, and has a character that only some parsers
// accept there.
func (x *resolver) isAmbiguousInFlow(sl *slot) bool {
	if x.Type.declared != format.YAML || sl.parts == nil || !isInFlow(x.Text, sl.in.to) {
		return false
	}
	isWhole := sl.parts[0] == "" && sl.parts[len(sl.parts)-1] == ""
	return slices.ContainsFunc(sl.marks, func(s *secret) bool {
		was := x.sources[s]
		written := x.Text[sl.in.from:]
		if isWhole {
			written = was.raw
		}
		return !was.inFlow && !isQuote(written[0]) && strings.ContainsAny(was.value, "?:")
	})
}

// fits reports whether the text parses with the secrets of these slots, and each slot has its value.
func (x *resolver) fits(slots []*slot) bool {
	out := x.write(slots)
	x.parsedBytes += len(out.text)
	values, ok := readScalars(x.parsed.Of(x.Type.declared, out.text))
	for i := 0; ok && i < len(slots); i++ {
		if p := out.placed[i][0]; slots[i].parts != nil {
			v := values.around(p.from, p.from+1)
			ok = v != nil && v.value == strings.Join(slots[i].parts, "")
		}
	}
	return ok
}

// maxParsedBytes limits the search for the slots that need escapes.
const maxParsedBytes = 1 << 20

// escapeMisfits finds the slots whose secrets don't fit as they are spelled, by halving the list, and escapes these. At the limit, it
// escapes all remaining slots that may need it.
func (x *resolver) escapeMisfits(slots []*slot) error {
	if len(slots) > 1 && x.parsedBytes < maxParsedBytes {
		for half := range slices.Chunk(slots, (len(slots)+1)/2) {
			if x.fits(half) {
				continue
			}
			if err := x.escapeMisfits(half); err != nil {
				return err
			}
		}
		return nil
	}
	for _, sl := range slots {
		// A single word fits anywhere, and quotes would turn a number into a string.
		isWord := keyLike.MatchString(strings.Join(sl.parts, ""))
		mayBeTheMisfit := len(slots) == 1 || !isWord
		sl.isEscaped = sl.isEscaped || sl.parts != nil && mayBeTheMisfit
	}
	if !x.fits(slots) {
		return x.refuseMisfit(slots[0])
	}
	return nil
}

func (x *resolver) refuseMisfit(sl *slot) error {
	name := strings.ToUpper(string(x.Type.declared))
	return x.refuseMark(sl.marks[0], problemf("stands for a hidden value, which would change or make the %s invalid here", name))
}

// write returns the edited text with the secrets of some slots.
func (x *resolver) write(slots []*slot) filled {
	out := filled{placed: make([][]span, len(slots))}
	at := 0
	keepUntil := func(from, to int) {
		out.text = append(out.text, x.Text[at:max(at, from)]...)
		at = to
	}
	place := func(i int, secret []byte) {
		out.placed[i] = append(out.placed[i], span{from: len(out.text), to: len(out.text) + len(secret)})
		out.text = append(out.text, secret...)
	}
	t := x.Type.declared
	var quote []byte
	if t != format.XML && t != format.Properties {
		quote = []byte(`"`)
	}
	for i, sl := range slots {
		if sl.isEscaped {
			keepUntil(sl.in.from, sl.in.to)
			out.text = append(out.text, quote...)
			for j, part := range sl.parts {
				if escaped := format.Escape(t, part); j%2 == 1 {
					place(i, []byte(escaped))
				} else {
					out.text = append(out.text, escaped...)
				}
			}
			out.text = append(out.text, quote...)
			continue
		}
		for _, s := range sl.marks {
			was := x.sources[s]
			if isQuote(s.raw[0]) {
				was = was.withQuotes()
			} else if was.quoted {
				s = s.withQuotes()
			}
			keepUntil(s.from, s.to)
			place(i, x.textFor(was, s))
		}
	}
	keepUntil(len(x.Text), len(x.Text))
	return out
}

// isCovered reports whether one of the spans hides a value. It may leave out the value's quotes and trailing blanks.
func isCovered(text []byte, spans []span, value span) bool {
	value.to = max(value.from+1, len(bytes.TrimRight(text[:value.to], " \t")))
	if value.to-value.from > 2 && isQuote(text[value.from]) && text[value.to-1] == text[value.from] {
		value.from, value.to = value.from+1, value.to-1
	}
	at := overlap(spans, value.from, value.to)
	return at >= 0 && spans[at].from <= value.from && spans[at].to >= value.to
}
