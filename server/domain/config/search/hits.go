package search

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/domain/config"
)

// Fields that a search can match.
const (
	FieldDataID  = "dataId"
	FieldGroup   = "group"
	FieldDesc    = "desc"
	FieldContent = "content"
)

// Hit is a place where a search has found something.
type Hit struct {
	// Field is one of the constants above.
	Field string
	// Gray is the name of the canary whose content matched, "" for the formal content.
	Gray string
	// Line (from 1) and Path are only set for contents. Path is the key in that line, "" for none.
	Line int
	Path string
	// Text is the value of the field or the matching line, shortened to 200 bytes around the match.
	Text string
	// From and To are the byte offsets of the match in Text. If the path matched, they mark its last part.
	From, To int
	ContentMatch
}

const (
	maxText = 200
	// maxHits is the default of Query.MaxHits, and FirstHits the number of matches that each row lists in any case.
	maxHits   = 100_000
	FirstHits = 3
)

// row returns a result with its hits, of which at most `most` are matches.
func (m *matcher) row(k config.Key, it *config.Item, most int) Row {
	row := Row{Key: k, Item: it}
	// Hiding secrets is slow, and needless if only names have the words.
	inContents := m.pair != nil || slices.ContainsFunc(m.words, func(w word) bool { return w.inContents(k, it) })
	seen := it
	if m.q.shown != nil && inContents {
		seen = m.q.shown(k, it)
	}
	for i := range m.words {
		w := &m.words[i]
		if h, ok := w.hitName(k, it); ok {
			row.Hits = append(row.Hits, h)
		} else if m.pair != nil { // the word gives no matches, but is a reason for the result
			first := collector{matcher: &matcher{q: m.q, words: m.words[i : i+1]}, most: 1}
			first.collect(k, seen, seen != it)
			for _, h := range first.hits {
				h.ContentMatch = ContentMatch{}
				row.Hits = append(row.Hits, h)
			}
		}
	}
	c := collector{matcher: m, most: most}
	if inContents {
		c.collect(k, seen, seen != it)
	}
	row.Hits, row.Matches = append(row.Hits, c.hits...), c.count
	return row
}

// hitName returns the match in the names or the description.
func (w *word) hitName(k config.Key, it *config.Item) (Hit, bool) {
	if from, to, ok := w.pattern.find([]byte(k.DataID)); ok {
		h := Hit{Field: FieldDataID}
		h.Text, h.From, h.To = cutText([]byte(k.DataID), from, to-from)
		return h, true
	}
	names := []Hit{{Field: FieldDataID, Text: k.DataID}, {Field: FieldGroup, Text: k.Group}}
	if it.Formal != nil && it.Formal.Desc != nil {
		names = append(names, Hit{Field: FieldDesc, Text: *it.Formal.Desc})
	}
	for _, h := range names {
		text := []byte(h.Text)
		if i := w.index(text); i >= 0 {
			h.Text, h.From, h.To = cutText(text, i, len(w.lower))
			return h, true
		}
	}
	return Hit{}, false
}

// mark returns the text to highlight in the matching line.
func (p *pair) mark() *needle {
	if p.value != nil {
		return p.value
	}
	return p.key.needle
}

// cutText returns the line, shortened around the match if it is long, and the position of the match in the returned
// text. `from` is the offset of the match in the original line.
func cutText(line []byte, from, length int) (text string, start, end int) {
	line = bytes.TrimRight(line, " \t")
	from = min(from, len(line))
	skip := 0
	for skip < from && (line[skip] == ' ' || line[skip] == '\t') {
		skip++
	}
	if len(line)-skip > maxText {
		skip = max(skip, min(from-maxText/4, len(line)-maxText))
		for skip < from && !utf8.RuneStart(line[skip]) {
			skip++
		}
	}
	line = line[skip:]
	if len(line) > maxText {
		cut := maxText
		for cut > 0 && !utf8.RuneStart(line[cut]) {
			cut--
		}
		line = line[:cut]
	}
	text = string(line)
	start = min(max(from-skip, 0), len(text))
	return text, start, min(start+length, len(text))
}
