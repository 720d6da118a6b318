package search

import (
	"bytes"
	"strings"

	"github.com/nacre-server/nacre/server/base/resource"
)

// isPattern reports whether a word has a star and could match a data ID, which /api/** can't.
func isPattern(word string) bool {
	return strings.Contains(word, "*") && resource.CheckName(resource.FieldDataID, strings.ReplaceAll(word, "*", "x")) == nil
}

// pattern matches whole data IDs, ignoring case. It has the texts around the stars, with nil for an empty one. A nil pattern
// matches nothing.
type pattern []*needle

func newPattern(word string) pattern {
	pieces := strings.Split(word, "*")
	p := make(pattern, len(pieces))
	for i, piece := range pieces {
		if piece != "" {
			p[i] = newNeedle(piece)
		}
	}
	return p
}

// find matches a data ID, and returns the range of the pattern's last text in it.
func (p pattern) find(dataID []byte) (from, to int, ok bool) {
	for i, piece := range p {
		if piece == nil {
			continue
		}
		if i == len(p)-1 {
			to = max(to, len(dataID)-len(piece.lower))
		}
		at := piece.index(dataID[to:])
		if at < 0 || i == 0 && at > 0 {
			return 0, 0, false
		}
		from = to + at
		to = from + len(piece.lower)
	}
	return from, to, p != nil
}

func (p pattern) matches(dataID []byte) bool {
	_, _, ok := p.find(dataID)
	return ok
}

// inNames reports whether the word matches the names of a configuration. They are separated by NUL, and the data ID is first.
func (w *word) inNames(names []byte) bool {
	if w.pattern != nil && w.pattern.matches(names[:bytes.IndexByte(names, 0)]) {
		return true
	}
	return !w.onlyDataID && w.index(names) >= 0
}
