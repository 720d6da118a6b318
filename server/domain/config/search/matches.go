package search

import (
	"bytes"
	"iter"
	"regexp"
	"slices"

	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// ContentMatch has what an action needs to know about a hit in a content. A match is a key with its value or, where the text belongs to no
// single value, a line. If a query has a key or a value, only these give matches, and its words just select configurations.
type ContentMatch struct {
	// Number is the position among the matches of the configuration, from 1. It is 0 for a hit that is no match.
	Number int
	// IsKey means that the match is the key Hit.Path with its value.
	IsKey bool
	// Value is the value of a key, shortened like Hit.Text. ValueFrom and ValueTo enclose the searched text in it.
	Value              string
	ValueFrom, ValueTo int
	// Start and End enclose the bytes of the content that belong to the match. They are equal if it has none, like an inherited key.
	Start, End int
}

// MatchesIn returns up to 100,000 matches of a query in a configuration, those of its canaries last, and the number of all.
// Placeholders of secrets match nothing. Only the conditions on contents count.
func MatchesIn(q Query, k config.Key, masked *config.Item) (hits []Hit, count int) {
	c := collector{matcher: newMatcher(q), most: maxHits}
	c.collect(k, masked, true)
	return c.hits, c.count
}

// Occurrences returns the offsets at which a search finds a text in a content, without overlaps. Each is as long as the text.
func Occurrences(text string, content []byte) iter.Seq[int] {
	return func(yield func(int) bool) {
		if text == "" {
			return
		}
		n := newNeedle(text)
		for at := n.next(content, 0); at < len(content) && yield(at); {
			at = n.next(content, at+len(text))
		}
	}
}

// next returns the offset of the first occurrence at or after `from`, len(s) if there is none.
func (n *needle) next(s []byte, from int) int {
	if i := n.index(s[from:]); i >= 0 {
		return from + i
	}
	return len(s)
}

// collector counts the matches of one configuration, and makes hits of the first ones.
type collector struct {
	*matcher
	most  int
	count int
	hits  []Hit

	// The current content: `shown` is for users, and `text` is the same without placeholders.
	gray        string
	syntax      syntax
	shown, text []byte
	lines       lineCursor
}

func (c *collector) collect(k config.Key, it *config.Item, isMasked bool) {
	if !c.q.SearchesContents() {
		return
	}
	contents(k, it, func(gray string, t syntax, content []byte) bool {
		c.gray, c.shown, c.text, c.lines = gray, content, content, lineCursor{}
		if isMasked {
			c.text = mask.Blank(content)
		}
		if c.pair != nil {
			c.collectPairs(t)
		} else {
			c.collectWords(t)
		}
		return false
	})
}

// collectPairs adds the keys that have the searched key and value.
func (c *collector) collectPairs(t syntax) {
	p := c.pair
	first := p.find(t, c.text)
	if !first.found {
		return
	}
	c.syntax = t.of(c.text)
	parsed, needsParser := parserFor(c.syntax, c.text)
	written := make(map[string]bool)
	before, beforeKey := c.count, c.count
	eachEntry(c.syntax, c.text, func(e *keyEntry) {
		if !e.continues {
			beforeKey = c.count
		}
		isRepeated := e.continues && p.value == nil || e.isJoined && c.count > beforeKey
		if e.isSection || isRepeated || !p.fits(e.path, e.value) {
			return
		}
		if needsParser {
			written[string(e.path)] = true
		}
		c.add(e, p.mark(), -1, e.isKey())
	})
	if needsParser {
		walkParsed(parsed, c.text, func(path, value []byte, start int) bool {
			if p.fits(path, value) && !written[string(path)] {
				c.add(&keyEntry{path: path, value: value, start: start, end: start}, p.mark(), -1, true)
			}
			return true
		})
	}
	if c.count == before {
		c.addPlace(first, p.mark())
	}
}

// wordScan is the progress of one word through a content.
type wordScan struct {
	*word
	next int // the offset of its next occurrence
	// inPaths and inEscapes mean that keys can have the word where it isn't written.
	inPaths, inEscapes bool
}

// collectWords adds the keys and lines that have one of the words.
func (c *collector) collectWords(t syntax) {
	var scans []wordScan
	for i := range c.words {
		if w := &c.words[i]; !w.onlyDataID && w.find(t, c.text).found {
			inPaths := w.path != nil && w.path.mayBeIn(c.text)
			scans = append(scans, wordScan{w, w.needle.next(c.text, 0), inPaths, w.escapable && hasEscapes(t, c.text)})
		}
	}
	if len(scans) == 0 {
		return
	}
	c.syntax = t.of(c.text)
	before, beforeKey, covered := c.count, c.count, 0
	eachEntry(c.syntax, c.text, func(e *keyEntry) {
		c.addLines(scans, covered, e.start)
		covered = max(covered, e.end)
		if !e.continues {
			beforeKey = c.count
		}
		if !e.isJoined || c.count == beforeKey {
			c.addEntry(scans, e)
		}
	})
	c.addLines(scans, covered, len(c.text))
	if c.count == before {
		c.addPlace(scans[0].find(t, c.text), scans[0].needle)
	}
}

// take returns the first occurrence that starts before `end`, and moves all scans there. It returns nil if there is none.
func (c *collector) take(scans []wordScan, end int) (first *word, at int) {
	for i := range scans {
		if s := &scans[i]; s.next < end {
			if first == nil || s.next < at {
				first, at = s.word, s.next
			}
			s.next = s.needle.next(c.text, end)
		}
	}
	return first, at
}

// addLines adds the lines with a word in a text that belongs to no key, such as comments.
func (c *collector) addLines(scans []wordScan, from, to int) {
	for {
		at := slices.MinFunc(scans, func(a, b wordScan) int { return a.next - b.next }).next
		if at >= to {
			return
		}
		from = min(from, at)
		line := keyEntry{start: from + bytes.LastIndexByte(c.text[from:at], '\n') + 1, end: after(c.text[:to], '\n', at+1)}
		w, _ := c.take(scans, line.end)
		c.add(&line, w.needle, at, false)
		from = line.end
	}
}

// addEntry adds an entry if it has a word. With the word only in a comment behind it, the match is the line and not the key.
func (c *collector) addEntry(scans []wordScan, e *keyEntry) {
	if w, at := c.take(scans, e.end); w != nil {
		inName := w.index(e.path) >= 0 && at < e.valueStart(c.syntax, c.text)
		c.add(e, w.needle, at, e.isKey() && (inName || w.index(e.value) >= 0))
		return
	}
	for i := range scans {
		s := &scans[i]
		inPath := e.isKey() && (s.inPaths && s.path.inPath(e.path) || s.inEscapes && s.index(e.path) >= 0)
		if inPath || s.inEscapes && !e.isSection && s.index(e.value) >= 0 {
			c.add(e, s.needle, -1, e.isKey())
			return
		}
	}
}

// addPlace adds a match that has no entry, such as a value that only a parser can read.
func (c *collector) addPlace(p place, mark *needle) {
	c.add(&keyEntry{path: []byte(p.path), start: p.offset, end: p.offset}, mark, -1, false)
}

var blanks = regexp.MustCompile("\x7f+")

// add counts a match. `at` is the offset of the searched text, or -1 if that isn't written in one piece.
func (c *collector) add(e *keyEntry, mark *needle, at int, isKey bool) {
	if c.count++; len(c.hits) >= c.most {
		return
	}
	h := Hit{Field: FieldContent, Gray: c.gray, Path: string(e.path)}
	h.ContentMatch = ContentMatch{Number: c.count, IsKey: isKey, Start: e.start, End: e.end}
	if at < 0 { // the searched text isn't in the key's name, so a replacement must leave that name alone
		h.Start = e.valueStart(c.syntax, c.text)
	}
	length := len(mark.lower)
	if at < 0 {
		at, length = c.locate(e, mark, h.Start)
	}
	start, end := c.lines.moveTo(c.text, at)
	h.Line = c.lines.number
	h.Text, h.From, h.To = cutText(bytes.TrimSuffix(c.shown[start:end], []byte{'\r'}), at-start, length)
	if isKey {
		h.Value, h.ValueFrom, h.ValueTo = cutValueAround(e.value, mark)
	}
	c.hits = append(c.hits, h)
}

// locate returns the text to highlight for an entry: the searched value or else the last part of the key, which is in this line.
func (c *collector) locate(e *keyEntry, mark *needle, valueStart int) (at, length int) {
	end := e.end
	if end == e.start {
		end = after(c.text[:min(len(c.text), e.start+maxPath)], '\n', e.start)
	}
	isValue := c.pair != nil && c.pair.value != nil
	if i := mark.index(c.text[valueStart:end]); isValue && i >= 0 {
		return valueStart + i, len(mark.lower)
	}
	text := c.text[e.start:end]
	if i := mark.index(text); i >= 0 {
		return e.start + i, len(mark.lower)
	}
	last := e.path[bytes.LastIndexByte(e.path, '.')+1:]
	if i := bytes.Index(text, last); i >= 0 {
		return e.start + i, len(last)
	}
	return end - len(bytes.TrimLeft(text, " \t")), 0
}

// cutValueAround is cutText for a value, whose secrets get their placeholder back.
func cutValueAround(value []byte, mark *needle) (text string, from, to int) {
	restore := func(part []byte) []byte {
		if bytes.IndexByte(part, 0x7f) < 0 {
			return part
		}
		return blanks.ReplaceAllLiteral(part, []byte(mask.Placeholder))
	}
	at := mark.index(value)
	if at < 0 {
		return cutText(restore(value), 0, 0)
	}
	head := restore(value[:at])
	return cutText(slices.Concat(head, restore(value[at:])), len(head), len(mark.lower))
}

// lineCursor finds the lines of offsets. It reads a content once if the offsets ascend.
type lineCursor struct{ number, start, end int }

func (l *lineCursor) moveTo(content []byte, at int) (start, end int) {
	if l.number == 0 || at < l.start {
		*l = lineCursor{number: 1, end: after(content, '\n', 0)}
	}
	if at > l.end {
		passed := content[l.end:at]
		l.number += bytes.Count(passed, []byte{'\n'})
		l.start = l.end + bytes.LastIndexByte(passed, '\n') + 1
		l.end = after(content, '\n', at)
	}
	return l.start, l.end
}
