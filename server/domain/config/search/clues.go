package search

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Clues says, without parsing, whether the keys and values of some contents can decide if a record matches. It is never wrong when
// it rules contents out. The zero value rules out nothing.
type Clues struct {
	terms []clue
	// needsAll means that the record can match only if the contents have all terms. Otherwise, one term is enough to matter.
	needsAll bool
}

// clue has the runs of letters and digits in a search term. Each must be written in a content that has the term, while the
// characters between them may come from its structure, as the dot in server.port does.
type clue []run

type run struct {
	*needle
	// isNumber means that the run may also be the index or the length of a list, or a number in a list that is written differently.
	isNumber bool
}

const (
	// addedWords can be in a value or a key without being written in its content.
	addedWords = "null true false NaN Infinity hidden changed"
	// maxCountDigits is the length of the numbers that a text about a value can have, as in "12 more".
	maxCountDigits = 3
)

// Clues returns the clues for the terms that r lacks, and for the excluded words. `labels` has the words that the caller adds to
// the keys and values of a record. Set isOnlySource if the contents in one call of MayBeIn are all that the record has.
func (x RecordMatcher) Clues(r *Record, labels string, isOnlySource bool) Clues {
	m := x.m
	var terms []clue
	add := func(n *needle) { terms = append(terms, newClue(string(n.lower), labels+" "+addedWords)) }
	for _, w := range m.words {
		if !r.has(w) {
			add(w.needle)
		}
	}
	if m.pair != nil && m.pair.key != nil {
		add(m.pair.key.needle)
	}
	if m.pair != nil && m.pair.value != nil {
		add(m.pair.value)
	}
	if len(terms) > 0 && isOnlySource {
		return Clues{terms: terms, needsAll: true}
	}
	for _, w := range m.not {
		add(w.needle)
	}
	return Clues{terms: terms}
}

// ipAddress matches a term that is taken for a value, because its short numbers alone would rule out nothing.
var ipAddress = regexp.MustCompile(`^[0-9]+(\.[0-9]+){3}$`)

func newClue(term, labels string) (c clue) {
	if ipAddress.MatchString(term) {
		return clue{{needle: newNeedle(term)}}
	}
	for text := range strings.FieldsFuncSeq(term, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		r := run{needle: newNeedle(text), isNumber: strings.Trim(text, "0123456789e") == ""}
		mayBeCount := r.isNumber && len(text) <= maxCountDigits
		if !mayBeCount && !r.in(labels) {
			c = append(c, r)
		}
	}
	return c
}

// MayBeIn reports whether the keys and values of the contents are worth reading.
func (c Clues) MayBeIn(contents ...[]byte) bool {
	if len(c.terms) == 0 {
		return true
	}
	isMissing := func(r run) bool { return !slices.ContainsFunc(contents, r.mayBeIn) }
	isPossible := func(term clue) bool { return !slices.ContainsFunc(term, isMissing) }
	if c.needsAll {
		return !slices.ContainsFunc(c.terms, func(term clue) bool { return !isPossible(term) })
	}
	return slices.ContainsFunc(c.terms, isPossible)
}

func (r run) mayBeIn(content []byte) bool {
	has := func(marks ...string) bool {
		return slices.ContainsFunc(marks, func(mark string) bool { return bytes.Contains(content, []byte(mark)) })
	}
	switch {
	case r.withDashes(content, nil):
		return true
	case r.isNumber && has("[", "<", "- ", "-\t", "-\n", "-\r"): // a list, or several documents
		return true
	case has("&#", "<!"): // in XML, an entity can stand for a letter, and a comment or CDATA can interrupt a word
		return true
	case !has(`\`):
		return false
	}
	// An escape can stand for a letter, join two lines, or precede a letter that stands for itself.
	return has(`\u`, `\U`, `\x`, "\\\n", "\\\r") || r.withDashes(bytes.ReplaceAll(content, []byte(`\`), nil), nil)
}
