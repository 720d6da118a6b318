package search

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config"
)

// Fields that a search can match.
const (
	FieldDataID  = "dataId"
	FieldGroup   = "group"
	FieldDesc    = "desc"
	FieldContent = "content"
)

// Hit is the position of one match.
type Hit struct {
	// Field is one of the constants above.
	Field string
	// Gray is the name of the canary whose content matched, "" for the formal content.
	Gray string
	// Line (from 1) and Path are only set for contents. Path is the key in that line. It is empty if there is
	// none, and may be if the content is larger than 1 MiB.
	Line int
	Path string
	// Text is the value of the field or the matching line, shortened to 200 bytes around the match.
	Text string
	// From and To are the byte offsets of the match in Text. If the path matched, they mark its last part.
	From, To int
}

const (
	maxText     = 200
	maxPathScan = 1 << 20
)

// hits returns the first match of each word, followed by the first match of the key and value.
func (m *matcher) hits(k config.Key, it *config.Item) []Hit {
	var out []Hit
	var seen *config.Item // the item as the user may see it; nil until needed
	in := func(mark *needle, find func(syntax, []byte) place) (Hit, bool) {
		if seen == nil {
			if seen = it; m.q.shown != nil {
				seen = m.q.shown(k, it)
			}
		}
		if seen == it {
			return hitIn(k, it, mark, find)
		}
		return hitIn(k, seen, mark, func(t syntax, content []byte) place { return find(t, mask.Blank(content)) })
	}
	for i := range m.words {
		w := &m.words[i]
		h, ok := w.hitName(k, it)
		if !ok {
			h, ok = in(w.needle, w.find)
		}
		if ok {
			out = append(out, h)
		}
	}
	if m.pair != nil {
		if h, ok := in(m.pair.mark(), m.pair.find); ok {
			out = append(out, h)
		}
	}
	return out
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

// hitIn returns the first match that the function `find` reports in the contents of an item.
func hitIn(k config.Key, it *config.Item, mark *needle, find func(syntax, []byte) place) (h Hit, ok bool) {
	contents(k, it, func(gray string, t syntax, content []byte) bool {
		if p := find(t, content); p.found {
			h, ok = hitAt(t, content, p, mark), true
			h.Gray = gray
		}
		return ok
	})
	return h, ok
}

func hitAt(t syntax, content []byte, p place, mark *needle) Hit {
	start := bytes.LastIndexByte(content[:p.offset], '\n') + 1
	line, _, _ := bytes.Cut(content[start:], []byte{'\n'})
	line = bytes.TrimSuffix(line, []byte{'\r'})
	h := Hit{Field: FieldContent, Path: p.path, Line: bytes.Count(content[:start], []byte{'\n'}) + 1}
	if p.exact && len(content) <= maxPathScan {
		h.Path = pathAt(t, content, p.offset)
	}
	from, length := min(p.offset-start, len(line)), len(mark.lower)
	if !p.exact {
		rest := line[from:]
		at := mark.index(rest)
		// The path matches. Highlight its last part, which is in this line.
		if at < 0 {
			last := []byte(h.Path[strings.LastIndexByte(h.Path, '.')+1:])
			at, length = bytes.Index(rest, last), len(last)
		}
		if at < 0 {
			at, length = len(rest)-len(bytes.TrimLeft(rest, " \t")), 0
		}
		from += at
	}
	h.Text, h.From, h.To = cutText(line, from, length)
	return h
}

// pathAt returns the path of the key to which the text at offset belongs.
func pathAt(t syntax, content []byte, offset int) string {
	var last []byte
	walk(t, content, func(path, _ []byte, start int) bool {
		if start <= offset {
			last = append(last[:0], path...)
		}
		return start <= offset
	})
	return string(last)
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
