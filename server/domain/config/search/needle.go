package search

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"
)

// needle is a text prepared for case-insensitive search.
//
// Letters are equal according to Unicode simple folding, but only if both forms have the same length in
// bytes, so that a match is always as long as the text. The few letters whose forms differ in length (ß, the
// Kelvin and Ångström signs) match only themselves.
type needle struct {
	lower []byte // with A-Z in lowercase
	loose []bool // marks the bytes of the letters in `cased`; nil if none
	cased []letter

	anchor int    // index in `lower` of the byte that is searched for first
	values []byte // the bytes that can occur at anchor
}

// letter is a non-ASCII letter with several forms.
type letter struct {
	offset int
	forms  []string
}

// newNeedle prepares a text, which must not be empty.
func newNeedle(text string) *needle {
	n := &needle{lower: []byte(text)}
	forms := make([][]byte, len(text)) // the bytes that can occur at each position
	for i, r := range text {
		size := utf8.RuneLen(r)
		if r == utf8.RuneError && !strings.HasPrefix(text[i:], "\uFFFD") {
			size = 1 // an invalid UTF-8 byte
		}
		all := []string{text[i : i+size]}
		if size > 1 || r < utf8.RuneSelf {
			for f := unicode.SimpleFold(r); f != r; f = unicode.SimpleFold(f) {
				if utf8.RuneLen(f) == size {
					all = append(all, string(f))
				}
			}
		}
		for _, f := range all {
			for j := range size {
				if !bytes.Contains(forms[i+j], []byte{f[j]}) {
					forms[i+j] = append(forms[i+j], f[j])
				}
			}
		}
		if size == 1 {
			n.lower[i] = lower(text[i])
		} else if len(all) > 1 {
			if n.loose == nil {
				n.loose = make([]bool, len(text))
			}
			for j := range size {
				n.loose[i+j] = true
			}
			n.cased = append(n.cased, letter{i, all})
		}
	}
	best := 0
	for i, values := range forms {
		if c := cost(values); i == 0 || c < best {
			n.anchor, n.values, best = i, values, c
		}
	}
	return n
}

// frequent has the bytes of typical configurations in descending order of frequency. All others are rare.
const frequent = " e\ntraoinslcdpmu.:h-g/_=0\"byf1,v2wkx3#5E48679STARCONLDI\xe4\xe5\xe6\xe7\xe8\xe9jqzP'{}M\\()[]$U\r"

// cost estimates how often one of these bytes occurs in a content.
func cost(values []byte) int {
	sum := 0
	for _, b := range values {
		sum++
		if i := strings.IndexByte(frequent, b); i >= 0 {
			sum += len(frequent) - i
		} else if b >= utf8.RuneSelf {
			sum += len(frequent) / 8
		}
	}
	return sum
}

func lower(b byte) byte {
	if b >= 'A' && b <= 'Z' {
		return b + 'a' - 'A'
	}
	return b
}

// index returns the index of the first match in s, -1 if there is none.
func (n *needle) index(s []byte) int {
	last := len(s) - len(n.lower)
	if last < 0 {
		return -1
	}
	window := s[:last+n.anchor+1] // the range in which the anchor can be
	var next [4]int
	count := min(len(n.values), len(next))
	for i := range count {
		next[i] = after(window, n.values[i], n.anchor)
	}
	for {
		first := 0
		for i := 1; i < count; i++ {
			if next[i] < next[first] {
				first = i
			}
		}
		at := next[first]
		if at == len(window) {
			return -1
		}
		if n.at(s[at-n.anchor:]) {
			return at - n.anchor
		}
		next[first] = after(window, n.values[first], at+1)
	}
}

// after returns the index of the first b at or after i, len(s) if there is none.
func after(s []byte, b byte, i int) int {
	if j := bytes.IndexByte(s[i:], b); j >= 0 {
		return i + j
	}
	return len(s)
}

// at reports whether s starts with the text. s must be long enough.
func (n *needle) at(s []byte) bool {
	for i, want := range n.lower {
		if lower(s[i]) != want && (n.loose == nil || !n.loose[i]) {
			return false
		}
	}
	for i := range n.cased {
		if l := &n.cased[i]; !l.begins(s[l.offset:]) {
			return false
		}
	}
	return true
}

// begins reports whether s starts with a form of l.
func (l *letter) begins(s []byte) bool {
	for _, f := range l.forms {
		if string(s[:len(f)]) == f {
			return true
		}
	}
	return false
}

// in reports whether s contains the text. s may have any length.
func (n *needle) in(s string) bool { return n.index([]byte(s)) >= 0 }
