package format

import (
	"bytes"
	"cmp"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/fastjson"
)

// parseProperties parses the format of Java's Properties class. Each logical line has a key and a value and
// can span several natural lines. As in Spring Boot, #--- starts a new document.
func parseProperties(r *report, s *pairs) {
	p := &propParser{report: r, s: s, seen: make(map[string]propKey)}
	if r.tree != nil {
		r.tree.Values = []*Value{{Kind: Object}}
	}
	p.all()
}

func (p *propParser) all() {
	for _, p.at = p.body(); p.at < len(p.text); {
		p.logical()
	}
}

type propParser struct {
	*report
	s        *pairs
	at       int
	seen     map[string]propKey // keys of the current document, by canonical name
	document int                // number of the current document
	// dashes is the end offset of a comment since the last key that resembles a document separator, or 0.
	dashes    int
	inSection bool     // an INI section has begun
	outline   *Outline // receives the entries, nil if they aren't needed
}

// propKey is a key as it is written, with its offset.
type propKey struct {
	name string
	at   int
}

// nextLine returns the next natural line without its line break, and the offset at which it ends.
func (p *propParser) nextLine() (line []byte, end int) {
	line = p.text[p.at:]
	if i := bytes.IndexAny(line, "\r\n"); i >= 0 {
		line = line[:i]
	}
	end = p.at + len(line)
	if p.at = end + 1; bytes.HasPrefix(p.text[end:], []byte("\r\n")) {
		p.at++
	}
	return line, end
}

// propText is a logical line with its escapes decoded.
type propText struct {
	key, value []byte
	separated  bool // the separator contains = or :
	warned     bool // a lost backslash was already reported
	from       int  // offset of the value, 0 if it is empty
}

// logical parses one logical line.
func (p *propParser) logical() {
	var splitter PropertySplitter
	line, last := p.nextLine()
	l, ok := splitter.Split(line)
	if !ok {
		p.comment(last-len(line), last)
		return
	}
	if string(l.Text) == `\` && p.at < len(p.text) {
		return // after only a backslash, the next line is the first part of this logical line
	}
	var t propText
	key := last - len(l.Text)
	for p.decode(&t, l, last); splitter.continued; p.decode(&t, l, last) {
		if p.at >= len(p.text) {
			p.warn("propContinuation", last-1, last)
			break
		}
		end := last
		line, last = p.nextLine()
		p.checkContinued(end, line)
		l, _ = splitter.Split(line)
	}
	t.separated = splitter.separated
	trailing := last > key && isBlank(p.text[last-1]) && len(t.value) > 0
	if trailing && !toleratesSpace(&t) {
		start := last
		for isBlank(p.text[start-1]) {
			start--
		}
		p.warn("propTrailing", start, last)
	}
	p.pair(&t, key, last)
}

// comment processes a comment or blank line between two offsets, which may start a document.
func (p *propParser) comment(from, to int) {
	switch {
	case StartsDocument(p.text, from):
		p.document, p.dashes, p.seen = p.document+1, 0, make(map[string]propKey)
		if p.tree != nil {
			p.tree.Values = append(p.tree.Values, &Value{Kind: Object, From: from})
		}
		if p.outline != nil {
			p.outline.addDocument(p.startOfLine(from))
		}
	case len(p.seen) > 0 && bytes.HasPrefix(bytes.TrimLeft(p.text[from:to], " \t#!"), []byte("--")):
		p.dashes = to
	}
}

func (p *propParser) pair(t *propText, key, last int) {
	name := string(t.key)
	if !t.separated && len(t.value) == 0 {
		p.checkLoneKey(name, key, last)
	}
	if !p.errorsOnly {
		p.checkKey(name, key)
		p.checkValue(t, key, last)
	}
	if at, c := hidden(name, true); at >= 0 {
		p.warnHidden(key, at, c)
	} else if at, c := hidden(string(t.value), false); at >= 0 {
		p.warnHidden(key, at, c)
	}
	if p.s.wanted() {
		path := name
		if p.s.visit == nil {
			path = child(DocumentPath(p.document), name)
		}
		p.s.place(Pair{Key: path, Value: string(t.value), Line: p.line(key)}, cmp.Or(t.from, last), max(t.from, last))
	}
	if p.tree != nil {
		all := p.tree.Values[p.document]
		v := &Value{Kind: String, Text: string(t.value), Untyped: true, From: key, To: last}
		all.Members = append(all.Members, Member{name, key, min(key+len(name), last), v})
	}
	if p.outline != nil {
		p.outline.addProperty(name, string(t.value), key, last)
	}
}

// decode appends the key and value of a natural line to t. end is the offset at which the line ends.
func (p *propParser) decode(t *propText, l PropertyLine, end int) {
	from := end - len(l.Text)
	for i := from; i < from+len(l.Key); {
		t.key, i = p.appendChar(t.key, i, end)
	}
	for i := end - len(l.Value); i < end; {
		if i == end-1 && p.text[i] == '\\' {
			return // the backslash continues the line
		}
		if t.from == 0 {
			t.from = i
		}
		if p.text[i] == '\\' {
			p.checkBackslash(t, i)
		}
		t.value, i = p.appendChar(t.value, i, end)
	}
}

// checkBackslash warns about the backslash at i if the author probably meant a literal one, as in a Windows
// path or a regular expression.
func (p *propParser) checkBackslash(t *propText, i int) {
	c := p.text[i+1]
	drive := len(t.value) == 2 && isLetter(t.value[0]) && t.value[1] == ':'
	known := bytes.IndexByte([]byte("tnrfu"), c) >= 0
	if t.warned || known && !drive || !known && !isLetter(c) && (c < '0' || c > '9') && bytes.IndexByte([]byte(".[](){}*+?^$|"), c) < 0 {
		return
	}
	t.warned = true
	p.warn("propBackslash", i, i+2)
}

// appendChar appends the byte or the decoded escape sequence at i, and returns the offset after it. end is
// the end of the line. A backslash that continues the line is dropped.
func (p *propParser) appendChar(out []byte, i, end int) (_ []byte, next int) {
	switch {
	case p.text[i] != '\\':
		return append(out, p.text[i]), i + 1
	case i+1 == end:
		return out, end
	}
	c := p.text[i+1]
	switch c {
	case 't':
		c = '\t'
	case 'n':
		c = '\n'
	case 'r':
		c = '\r'
	case 'f':
		c = '\f'
	case 'u':
		r, n := fastjson.UnicodeEscape(p.text[i:end])
		if n == 0 {
			p.fail("propEscape", i, min(i+6, end))
			return out, i + 2
		}
		return utf8.AppendRune(out, r), i + n
	}
	return append(out, c), i + 2
}
