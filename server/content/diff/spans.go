package diff

import (
	"unicode"
	"unicode/utf8"
)

// Limits for the comparison within lines. Lines that exceed a limit get no spans, except that a line longer than
// mostLineBytes is compared by longSpans.
const (
	mostLineBytes = 4096      // per line
	mostRunLines  = 200       // per run of changed lines
	mostSpanBytes = 512 << 10 // for all compared lines together
	wordBudget    = 20_000    // steps per pair of lines
)

// spans finds the changes within replaced lines. It compares the first removed line of a run with the first
// added one, and so on.
func (c *Comparison) spans() {
	left, leftOfLong := mostSpanBytes, mostRefinedBytes
	for i := 0; i < len(c.Lines) && left > 0; {
		if c.Lines[i].Op == ' ' {
			i++
			continue
		}
		mid := run(c.Lines, i, '-')
		end := run(c.Lines, mid, '+')
		if mid-i <= mostRunLines && end-mid <= mostRunLines {
			for k := range min(mid-i, end-mid) {
				l, r := &c.Lines[i+k], &c.Lines[mid+k]
				if len(l.Text) > mostLineBytes || len(r.Text) > mostLineBytes {
					l.Spans, r.Spans = longSpans(l.Text, r.Text, &leftOfLong)
					continue
				}
				left -= len(l.Text) + len(r.Text)
				l.Spans, r.Spans = within(l.Text, r.Text)
			}
		}
		i = end
	}
}

// longSpans returns the differences between two long lines. Where one line only gains text, the other has an empty span.
func longSpans(a, b string, left *int) (inA, inB []Span) {
	for _, e := range joinClose(a, edits(a, b, left)) {
		inA, inB = append(inA, e.a), append(inB, e.b)
	}
	return inA, inB
}

// middle returns the spans between the common prefix and the common suffix of two lines.
func middle(a, b string) (inA, inB []Span) {
	from, most := 0, min(len(a), len(b))
	for from < most && a[from] == b[from] {
		from++
	}
	for from > 0 && (from < len(a) && !utf8.RuneStart(a[from]) || from < len(b) && !utf8.RuneStart(b[from])) {
		from--
	}
	end := 0
	for end < most-from && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	for end > 0 && !utf8.RuneStart(a[len(a)-end]) {
		end--
	}
	return []Span{{from, len(a) - end}}, []Span{{from, len(b) - end}}
}

// within returns the differences between two lines, nil if they have almost nothing in common.
func within(a, b string) (inA, inB []Span) {
	wa, wb := words(a), words(b)
	ids := make(map[string]int, len(wa))
	s := diffIDs(intern(wa, ids, Options{}), intern(wb, ids, Options{}), wordBudget)
	inA, inB = changedSpans(wa, s.a), changedSpans(wb, s.b)
	if changedBytes(inA)*5 > len(a)*4 && changedBytes(inB)*5 > len(b)*4 {
		return nil, nil
	}
	return inA, inB
}

func changedBytes(spans []Span) int {
	n := 0
	for _, s := range spans {
		n += s.To - s.From
	}
	return n
}

// words splits a line into runs of letters and digits, runs of white space, and single other characters.
func words(s string) []string {
	var out []string
	for len(s) > 0 {
		c, n := utf8.DecodeRuneInString(s)
		if k := kindOf(c); k != 0 {
			for n < len(s) {
				next, size := utf8.DecodeRuneInString(s[n:])
				if kindOf(next) != k {
					break
				}
				n += size
			}
		}
		out = append(out, s[:n])
		s = s[n:]
	}
	return out
}

func kindOf(c rune) int {
	switch {
	case unicode.Is(unicode.Han, c):
		return 0
	case unicode.IsLetter(c), unicode.IsDigit(c), c == '_':
		return 1
	case unicode.IsSpace(c):
		return 2
	}
	return 0
}

// changedSpans returns the byte ranges of changed words. The result is never nil.
func changedSpans(words []string, changed []bool) []Span {
	out := []Span{}
	at := 0
	for i, w := range words {
		if changed[i] {
			if n := len(out); n > 0 && out[n-1].To == at {
				out[n-1].To += len(w)
			} else {
				out = append(out, Span{at, at + len(w)})
			}
		}
		at += len(w)
	}
	return out
}
