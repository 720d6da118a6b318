package diff

import (
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
)

// Place is a section of a comparison: either lines that both texts share, or a difference that can be applied on
// its own. A difference is one replaced line, or lines that are in only one of the texts.
type Place struct {
	// Same holds the common lines. If it is empty, Left holds the lines of the first text and Right those of the
	// second.
	Same, Left, Right []Line
}

// Differs reports whether the texts differ in this place.
func (p *Place) Differs() bool { return len(p.Same) == 0 }

// Places splits both texts into places, in order. Within a group of changes, it pairs the lines that set the
// same key and updates their Spans accordingly.
func (c *Comparison) Places() []Place {
	var out []Place
	var a, b parents
	left := mostSpanBytes
	for i := 0; i < len(c.Lines); {
		if c.Lines[i].Op == ' ' {
			end := run(c.Lines, i, ' ')
			for k := i; k < end; k++ {
				a.enter(c.Lines[k].Text)
				b.enter(c.Lines[k].Text)
			}
			out = append(out, Place{Same: c.Lines[i:end]})
			i = end
			continue
		}
		mid := run(c.Lines, i, '-')
		end := run(c.Lines, mid, '+')
		out = counterparts(out, c.Lines[i:mid], c.Lines[mid:end], a.known(c.Lines[i:mid]), b.known(c.Lines[mid:end]), &left)
		i = end
	}
	return out
}

// counterparts appends the places of one group of changes. knownA and knownB are the line identifiers that
// parents.known returned for a and b. `left` is the remaining budget in bytes for comparisons within lines.
func counterparts(out []Place, a, b []Line, knownA, knownB []string, left *int) []Place {
	ids := make(map[string]int, len(a)+len(b))
	s := diffIDs(intern(knownA, ids, Options{}), intern(knownB, ids, Options{}), wordBudget)
	i, j := 0, 0
	for i < len(a) || j < len(b) {
		nextA, nextB := i, j
		for nextA < len(a) && s.a[nextA] {
			nextA++
		}
		for nextB < len(b) && s.b[nextB] {
			nextB++
		}
		out = alone(out, a[i:nextA], b[j:nextB])
		if i, j = nextA, nextB; i < len(a) && j < len(b) {
			x, y := &a[i], &b[j]
			x.Spans, y.Spans = nil, nil
			if *left -= len(x.Text) + len(y.Text); *left > 0 && max(len(x.Text), len(y.Text)) <= mostLineBytes {
				x.Spans, y.Spans = within(x.Text, y.Text)
			}
			out = append(out, Place{Left: a[i : i+1], Right: b[j : j+1]})
			i, j = i+1, j+1
		}
	}
	return out
}

// alone appends lines whose key is missing from the other text. If both sides have the same number of lines
// and none has a key, as in plain text, it pairs them in order.
func alone(out []Place, a, b []Line) []Place {
	if len(a) == len(b) && keyless(a) && keyless(b) {
		for i := range a {
			out = append(out, Place{Left: a[i : i+1], Right: b[i : i+1]})
		}
		return out
	}
	for _, lines := range [][]Line{a, b} {
		for i := range lines {
			lines[i].Spans = nil
		}
	}
	if len(a) > 0 {
		out = append(out, Place{Left: a})
	}
	for len(b) > 0 {
		n := sameKind(b)
		out, b = append(out, Place{Right: b[:n]}), b[n:]
	}
	return out
}

// sameKind returns the number of lines at the start that either all add items to a list, or all don't. Items and new
// keys are different places, so that a user can take the keys and keep the list.
func sameKind(lines []Line) int {
	outer := -1    // the least indent so far
	inKey := false // the last line with that indent is a key, to which further items belong
	first := ""    // the list of the first line, "" if it is not an item
	for i := range lines {
		text := strings.TrimLeft(lines[i].Text, " \t")
		indent := len(lines[i].Text) - len(text)
		isItem := text == "-" || strings.HasPrefix(text, "- ")
		if text == "" || text[0] == '#' || outer >= 0 && (indent > outer || indent == outer && isItem && inKey) {
			continue
		}
		list, _, indexed := strings.Cut(keyOf(text), "[")
		switch {
		case isItem:
			list = "-"
		case !indexed:
			list = ""
		}
		if outer < 0 {
			first = list
		} else if list != first {
			return i
		}
		outer, inKey = indent, !isItem
	}
	return len(lines)
}

func keyless(lines []Line) bool {
	for i := range lines {
		if keyOf(lines[i].Text) != "" {
			return false
		}
	}
	return true
}

// keyOf returns the key that a line sets, which is the text before the first "=" or ":" without quotes. It
// returns "" if there is none.
func keyOf(line string) string {
	i := strings.IndexAny(line, "=:")
	if i < 0 || strings.TrimSpace(line[:i]) == "" {
		return ""
	}
	return strings.Trim(line[:i], " \t\"'")
}

// parents are the keys under which the current line is nested, according to its indentation. The outermost
// key comes first.
type parents []parent

type parent struct {
	indent int
	key    string
}

// enter processes the next line and returns its key.
func (p *parents) enter(line string) string {
	indent := len(line) - len(strings.TrimLeft(line, " \t"))
	if indent == len(line) {
		return "" // a blank line closes no parent
	}
	for len(*p) > 0 && (*p)[len(*p)-1].indent >= indent {
		*p = (*p)[:len(*p)-1]
	}
	key := keyOf(line)
	if key != "" {
		*p = append(*p, parent{indent, key})
	}
	return key
}

// known processes lines and returns an identifier for each. The identifier consists of the keys of the line's
// parents and its own key. For a line without a key, its text without a trailing comma is used instead.
func (p *parents) known(lines []Line) []string {
	list := make([]string, len(lines))
	var b strings.Builder
	for i := range lines {
		b.Reset()
		own := p.enter(lines[i].Text)
		for _, up := range *p {
			b.WriteString(format.Canonical(up.key))
			b.WriteByte(0)
		}
		if own == "" {
			b.WriteString(strings.TrimRight(lines[i].Text, ", \t"))
		}
		list[i] = b.String()
	}
	return list
}

// Commas fixes the commas at the ends of lines after a merge changed a JSON text: it adds missing ones between
// values and removes those before a closing bracket. It only supports texts with one value per line and
// leaves others unchanged.
func Commas(text []byte) []byte {
	lines := strings.Split(string(text), "\n")
	code := strings.Split(string(format.BlankJSONComments(text)), "\n")
	last := -1 // index of the last line with more than comments
	for i, line := range code {
		now := strings.TrimSpace(line)
		if now == "" {
			continue
		}
		if last >= 0 {
			before := strings.TrimRight(code[last], " \t\r")
			comment := lines[last][len(before):]
			closes := strings.ContainsRune("}]", rune(now[0]))
			switch ends := before[len(before)-1]; {
			case closes && ends == ',':
				lines[last] = lines[last][:len(before)-1] + comment
			case !closes && ends != ',' && !strings.ContainsRune("{[:", rune(ends)) && strings.ContainsRune("\"{[", rune(now[0])):
				lines[last] = lines[last][:len(before)] + "," + comment
			}
		}
		last = i
	}
	return []byte(strings.Join(lines, "\n"))
}

// withoutFinalCommas removes the commas that end lines of JSON, also before a comment.
func withoutFinalCommas(text []byte) []byte {
	lines := strings.Split(string(text), "\n")
	for i, code := range strings.Split(string(format.BlankJSONComments(text)), "\n") {
		if before, ok := strings.CutSuffix(strings.TrimRight(code, " \t"), ","); ok {
			lines[i] = lines[i][:len(before)] + lines[i][len(before)+1:]
		}
	}
	return []byte(strings.Join(lines, "\n"))
}
