package diff

import (
	"strings"
	"unicode/utf8"
)

// edit says that a range of the first text was replaced by a range of the second. One of them may be empty.
type edit struct{ a, b Span }

// Limits for the comparison of two long texts, which keep its time proportional to their length.
const (
	minChunkBytes = 64
	maxChunkBytes = 2048
	chunkBudget   = 1_000_000 // steps
	// The differing parts of both texts are compared item by item up to these two totals, and word by word up to the third.
	mostItemBytes    = 2 << 20
	mostItems        = 200_000
	mostRefinedBytes = 64 << 10
)

// edits returns the differences between two values or lines of any length, in order. Long texts are first compared in
// chunks, so that changes are found however far apart they are. `left` is the number of bytes that may still be compared
// word by word. A differing part that exceeds it becomes one edit.
func edits(a, b string, left *int) (list []edit) {
	whole := narrow(a, b, edit{Span{0, len(a)}, Span{0, len(b)}})
	parts := []edit{whole}
	if inA, inB := whole.texts(a, b); max(len(inA), len(inB)) > mostLineBytes {
		parts = whole.splitLong(a, b)
	}
	for _, part := range parts {
		part = narrow(a, b, part)
		inA, inB := part.texts(a, b)
		if size := len(inA) + len(inB); size <= *left {
			*left -= size
			list = append(list, part.split(ValueWords(inA), ValueWords(inB), wordBudget)...)
		} else if inA != inB {
			list = append(list, part)
		}
	}
	return list
}

// splitLong compares the texts of an edit in chunks, and the chunks that differ as lists of items.
func (e edit) splitLong(a, b string) (list []edit) {
	bytesLeft, itemsLeft := mostItemBytes, mostItems
	inA, inB := e.texts(a, b)
	for _, part := range e.split(chunks(inA), chunks(inB), chunkBudget) {
		inA, inB := part.texts(a, b)
		if size := len(inA) + len(inB); size <= bytesLeft {
			bytesLeft -= size
			itemsA, itemsB := listItems(inA), listItems(inB)
			if itemsLeft -= len(itemsA) + len(itemsB); itemsLeft >= 0 {
				list = append(list, part.split(itemsA, itemsB, wordBudget)...)
				continue
			}
		}
		list = append(list, part)
	}
	return list
}

// listItems splits a text after each character that usually separates the items of a list.
func listItems(s string) (list []string) {
	for s != "" {
		n := strings.IndexAny(s, ",;&| \n") + 1
		if n == 0 {
			n = len(s)
		}
		list, s = append(list, s[:n]), s[n:]
	}
	return list
}

func (e edit) texts(a, b string) (inA, inB string) { return a[e.a.From:e.a.To], b[e.b.From:e.b.To] }

// narrow removes the common start and end from an edit. It keeps changed words whole, except for very long ones, such as tokens.
func narrow(a, b string, e edit) edit {
	a, b = e.texts(a, b)
	inA, _ := middle(a, b)
	from, to := inA[0].From, inA[0].To
	if start := wordStart(a, from); from-start <= mostWordBytes {
		from = start
	}
	if end := wordEnd(a, to); end-to <= mostWordBytes {
		to = end
	}
	suffix := len(a) - to
	return edit{Span{e.a.From + from, e.a.To - suffix}, Span{e.b.From + from, e.b.To - suffix}}
}

// split returns the smaller edits within e, whose two texts consist of these tokens.
func (e edit) split(a, b []string, budget int) (list []edit) {
	ids := make(map[string]int, len(a))
	s := diffIDs(intern(a, ids, Options{}), intern(b, ids, Options{}), budget)
	atA, atB := e.a.From, e.b.From
	for i, j := 0, 0; i < len(a) || j < len(b); i, j = i+1, j+1 {
		fromA, fromB := atA, atB
		for ; i < len(a) && s.a[i]; i++ {
			atA += len(a[i])
		}
		for ; j < len(b) && s.b[j]; j++ {
			atB += len(b[j])
		}
		if atA > fromA || atB > fromB {
			list = append(list, edit{Span{fromA, atA}, Span{fromB, atB}})
		}
		if i < len(a) {
			atA += len(a[i])
			atB += len(a[i])
		}
	}
	return list
}

// chunks splits a text into parts of about 300 bytes. A hash of the last 32 bytes decides where a part ends, so that an
// insertion moves only the ends next to it. A part ends between two words, unless the word is very long.
func chunks(s string) (list []string) {
	const spread = 2654435761 // Knuth's multiplier
	var hash uint32
	from, due := 0, 0
	for i := 0; i < len(s)-1; i++ {
		hash = hash<<1 + uint32(s[i])*spread
		size := i + 1 - from
		if due == 0 && (size >= minChunkBytes && hash>>24 == 0 || size >= maxChunkBytes) {
			due = size
		}
		if due == 0 || !utf8.RuneStart(s[i+1]) {
			continue
		}
		if endsWord := s[i] < utf8.RuneSelf && isOutsideName(rune(s[i])); endsWord || size-due >= minChunkBytes {
			list = append(list, s[from:i+1])
			from, due = i+1, 0
		}
	}
	if from < len(s) {
		list = append(list, s[from:])
	}
	return list
}
