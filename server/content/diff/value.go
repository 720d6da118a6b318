package diff

import (
	"strings"
	"unicode/utf8"
)

// Piece is a part of two values: text that both have, or else what the first and the second have in its place.
type Piece struct{ Same, Before, After string }

// mostWordBytes is the length of unchanged text up to which a changed word is marked as a whole.
const mostWordBytes = 24

// Value compares two values word by word. It returns nil if they have too little in common to be read as one text.
func Value(before, after string) []Piece {
	if before == after {
		return []Piece{{Same: before}}
	}
	left := mostRefinedBytes
	var pieces []Piece
	at := 0
	for _, e := range joinClose(before, edits(before, after, &left)) {
		if e.a.From > at {
			pieces = append(pieces, Piece{Same: before[at:e.a.From]})
		}
		removed, added := e.texts(before, after)
		pieces = append(pieces, Piece{Before: removed, After: added})
		at = e.a.To
	}
	if at < len(before) {
		pieces = append(pieces, Piece{Same: before[at:]})
	}
	same := 0
	for _, p := range pieces {
		same += len(p.Same)
	}
	// Printed separately and shortened, values with a long common start would look the same.
	if same == 0 || same*2 < min(len(before), len(after)) && len(pieces[0].Same) <= mostWordBytes {
		return nil
	}
	return pieces
}

// joinClose joins edits that have at most a dot or a colon between them, so that an address such as 10.0.0.1:80 isn't torn apart.
func joinClose(before string, list []edit) (joined []edit) {
	for _, e := range list {
		if n := len(joined); n > 0 {
			last := &joined[n-1]
			if between := before[last.a.To:e.a.From]; between == "" || between == "." || between == ":" {
				last.a.To, last.b.To = e.a.To, e.b.To
				continue
			}
		}
		joined = append(joined, e)
	}
	return joined
}

// ValueWords splits a value into names such as db-1, and single other characters. Parentheses belong to names, so that the
// placeholder of a secret is one word.
func ValueWords(s string) (list []string) {
	for len(s) > 0 {
		_, n := utf8.DecodeRuneInString(s)
		n = max(n, wordEnd(s, 0))
		list, s = append(list, s[:n]), s[n:]
	}
	return list
}

func isOutsideName(c rune) bool { return kindOf(c) != 1 && c != '-' && c != '(' && c != ')' }

// wordStart returns where the name begins that ends at or continues beyond a position.
func wordStart(s string, at int) int {
	return len(strings.TrimRightFunc(s[:at], func(c rune) bool { return !isOutsideName(c) }))
}

// wordEnd returns where the name ends that begins at or before a position.
func wordEnd(s string, at int) int {
	if n := strings.IndexFunc(s[at:], isOutsideName); n >= 0 {
		return at + n
	}
	return len(s)
}
