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
	inBefore, _ := middle(before, after)
	from, to := inBefore[0].From, inBefore[0].To
	// A difference is marked as whole words, except within a very long one, such as a token.
	if start := wordStart(before, from); from-start <= mostWordBytes {
		from = start
	}
	if end := wordEnd(before, to); end-to <= mostWordBytes {
		to = end
	}
	prefix, suffix := before[:from], before[to:]
	a, b := before[from:to], after[from:len(after)-len(suffix)]
	pieces := appendPiece(nil, Piece{Same: prefix})
	if len(a) > mostLineBytes || len(b) > mostLineBytes {
		pieces = appendPiece(pieces, Piece{Before: a, After: b})
	} else {
		pieces = appendWords(pieces, ValueWords(a), ValueWords(b))
	}
	pieces = appendPiece(pieces, Piece{Same: suffix})
	same := 0
	for _, p := range pieces {
		same += len(p.Same)
	}
	// Printed separately and shortened, values with a long common start would look the same.
	if same == 0 || same*2 < min(len(before), len(after)) && len(prefix) <= mostWordBytes {
		return nil
	}
	return pieces
}

func appendWords(pieces []Piece, a, b []string) []Piece {
	ids := make(map[string]int, len(a))
	s := diffIDs(intern(a, ids, Options{}), intern(b, ids, Options{}), wordBudget)
	for i, j := 0, 0; i < len(a) || j < len(b); {
		switch {
		case i < len(a) && s.a[i]:
			pieces = appendPiece(pieces, Piece{Before: a[i]})
			i++
		case j < len(b) && s.b[j]:
			pieces = appendPiece(pieces, Piece{After: b[j]})
			j++
		default:
			pieces = appendPiece(pieces, Piece{Same: a[i]})
			i, j = i+1, j+1
		}
	}
	return pieces
}

// appendPiece joins p with the last piece if they are of one kind. Two changes with only a dot or a colon between them
// become one, so that an address such as 10.0.0.1:80 isn't torn apart.
func appendPiece(pieces []Piece, p Piece) []Piece {
	n := len(pieces)
	if p == (Piece{}) {
		return pieces
	}
	if p.Same == "" && n > 1 && (pieces[n-1].Same == "." || pieces[n-1].Same == ":") {
		joint := pieces[n-1].Same
		return appendPiece(pieces[:n-1], Piece{Before: joint + p.Before, After: joint + p.After})
	}
	if n == 0 || (pieces[n-1].Same == "") != (p.Same == "") {
		return append(pieces, p)
	}
	last := &pieces[n-1]
	last.Same, last.Before, last.After = last.Same+p.Same, last.Before+p.Before, last.After+p.After
	return pieces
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
