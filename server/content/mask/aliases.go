package mask

import (
	"bytes"
	"regexp"
	"slices"
	"unicode"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/content/format"
)

// anchor matches a YAML anchor with a value in the same line.
var anchor = regexp.MustCompile(`[:-] +&([\w.-]+) +[^\s#]`)

// MayHaveAliases is a quick check of whether a text can have a YAML anchor and an alias.
func MayHaveAliases(text []byte) bool {
	for rest, found := text, true; found; {
		var before []byte
		before, rest, found = bytes.Cut(rest, []byte("&"))
		if found && (len(before) == 0 || !isAlphanumeric(before[len(before)-1])) { // unlike in a URL
			return bytes.IndexByte(text, '*') >= 0
		}
	}
	return false
}

// anchors returns the ranges of the values that have an anchor, by its name. It needs no valid YAML.
func anchors(text []byte) map[string][]span {
	if !bytes.Contains(text, []byte(" &")) {
		return nil
	}
	all := make(map[string][]span)
	lines := &scan{finder: &finder{text: text}, to: len(text)}
	for from, end := 0, 0; from < len(text); from = end + 1 {
		end = lineEnd(text, from, len(text))
		if bytes.IndexByte(text[from:end], '&') < 0 {
			continue
		}
		m := anchor.FindSubmatchIndex(text[from:end])
		if m == nil {
			continue
		}
		value := span{from: from + m[1] - 1}
		value.to = value.from + len(withoutComment(text[value.from:end]))
		if c := text[value.from]; c == '|' || c == '>' {
			end = lines.continued(from, value.from, end)
			value.to = len(bytes.TrimRight(text[:end], "\r"))
		}
		name := string(text[from+m[2] : from+m[3]])
		all[name] = append(all[name], value)
	}
	return all
}

// followAliases replaces each secret that is a YAML alias with the value of its anchor. The parser does that itself, but
// not in comments or after a syntax error.
func followAliases(text []byte, spans []span) []span {
	isAlias := func(s span) bool {
		before := bytes.TrimRight(text[:s.from], " ")
		return text[s.from] == '*' && len(before) < s.from && bytes.HasSuffix(before, []byte(":"))
	}
	if !slices.ContainsFunc(spans, isAlias) {
		return spans
	}
	values := anchors(text)
	var targets []span
	spans = slices.DeleteFunc(spans, func(s span) bool {
		if !isAlias(s) {
			return false
		}
		name := string(withoutComment(text[s.from+1 : s.to]))
		list, defined := values[name]
		for _, value := range list {
			if !isHarmless(string(text[value.from:value.to])) {
				targets = append(targets, span{from: value.from, to: value.to, key: s.key})
			}
		}
		if defined {
			values[name] = nil // each is added once
		}
		return defined
	})
	return append(spans, targets...)
}

// Unanchored returns the line in `after` of a YAML anchor whose value was hidden in `before` and is now visible, because no
// secret key refers to it any more. It returns 0 if there is none.
func (r *Rules) Unanchored(before, after Version) (line int) {
	was, now := anchors(before.Text), anchors(after.Text)
	if len(was) == 0 || len(now) == 0 || slices.Equal(aliasLines(before.Text), aliasLines(after.Text)) {
		return 0
	}
	hiddenBefore, _ := r.find(before.Type, before.Text)
	hiddenAfter, _ := r.find(after.Type, after.Text)
	first := len(after.Text)
	for name, values := range now {
		if len(was[name]) == 0 {
			continue
		}
		old, value := was[name][0], values[0]
		same := bytes.Equal(before.Text[old.from:old.to], after.Text[value.from:value.to])
		if same && overlap(hiddenBefore, old.from, old.to) >= 0 && overlap(hiddenAfter, value.from, value.to) < 0 {
			first = min(first, value.from)
		}
	}
	if first == len(after.Text) {
		return 0
	}
	return lineOf(after.Text, first)
}

// aliasLines returns the lines that may have an alias. Comparing them spares most publishes the search for secrets.
func aliasLines(text []byte) (lines []string) {
	for line := range bytes.Lines(text) {
		if bytes.IndexByte(line, '*') >= 0 {
			lines = append(lines, string(line))
		}
	}
	return lines
}

// checkAliases refuses a new YAML alias that makes a hidden value a key, which messages quote. Authors who may not read
// the value can't give it to an ordinary key, either: applications show such values, and rules could test them.
func (x *resolver) checkAliases() error {
	if !MayHaveAliases(x.Text) {
		return nil
	}
	uses, err := x.openUses(x.Text)
	if fault.KindOf(err) == fault.Limited && x.edited.syntax == format.YAML {
		x.refuseLine(1, "can't be checked, because the content has aliases and too many keys")
		return problem("the content has too many keys to check its aliases for hidden values; enter the values")
	}
	if len(uses) == 0 {
		return nil
	}
	// A use is known by its last name, so that its block can move.
	known := make(map[string]int)
	before, _ := x.openUses(x.now.masked)
	for _, p := range before {
		known[lastName(p.Key)]++
	}
	for i := range x.now.secrets {
		if s := &x.now.secrets[i]; s.commented && bytes.Contains(s.linePrefix(), []byte(" &")) {
			known[lastName(s.setting)]++
		}
	}
	for _, p := range uses {
		if name := lastName(p.Key); known[name] > 0 {
			known[name]--
		} else if !x.Reads || Has([]byte(p.Key)) {
			x.refuseLine(p.Line, "would give a hidden value through an alias to "+p.Key+", which is not a secret key")
			return fault.New(fault.Invalid, "line %d: an alias would give a hidden value to %s, which is not a secret key; "+
				"use it only for keys such as password", p.Line, p.Key).WithCode(CodeHidden)
		}
	}
	return nil
}

// openUses returns the pairs of a YAML text with a placeholder that their own key doesn't hide.
func (r *Rules) openUses(text []byte) ([]format.Pair, error) {
	pairs, err := format.Flatten(format.YAML, text)
	if err != nil {
		return nil, err
	}
	f, _ := r.findValues(format.YAML, text)
	hiding := make(map[string]bool)
	for _, s := range f.spans {
		hiding[s.key] = true
	}
	return slices.DeleteFunc(pairs, func(p format.Pair) bool {
		// A placeholder within a longer value, such as a URL, is hidden under any key.
		open := isHidden([]byte(p.Value)) && !hiding[KeyOf(p.Key)]
		return !open && !Has([]byte(p.Key))
	}), nil
}

func isAlphanumeric(c byte) bool {
	return c < unicode.MaxASCII && (unicode.IsLetter(rune(c)) || unicode.IsDigit(rune(c)))
}
